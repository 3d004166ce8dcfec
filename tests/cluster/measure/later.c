// With LD_PRELOAD, a process sees a wall clock that is DAYS ahead. It allocates nothing, so an allocator may call it.

#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = syscall(SYS_clock_gettime, clock, now);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        now->tv_sec += DAYS * 86400L;
    }
    return result;
}
