"""A slow disk for any program: the kernel asks this process before each `fsync` and `fdatasync` (seccomp).

Run as a script, this file installs the filter, passes it to its parent, and becomes the program.
"""

import ctypes
import fcntl
import os
import platform
import select
import socket
import struct
import subprocess
import sys
import threading
import time
from contextlib import suppress
from dataclasses import dataclass
from typing import IO

# The numbers of seccomp, fsync and fdatasync.
SYSTEM_CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}
PR_SET_NO_NEW_PRIVS = 38
SET_MODE_FILTER = 1
FLAG_NEW_LISTENER = 8
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, NOTIFY = 0x7FFF0000, 0x7FC00000
NOTIFICATION_RECEIVE, NOTIFICATION_SEND = 0xC0502100, 0xC0182101
NOTIFICATION_BYTES = 80
FLAG_CONTINUE = 1


@dataclass
class Disk:
    flush_s: float = 0.0
    # By the monotonic clock.
    hangs_until: float = 0.0

    def start(self, command: list[str], log: IO[bytes]) -> subprocess.Popen[bytes]:
        ours, theirs = socket.socketpair()
        with ours, theirs:
            launcher = [sys.executable, __file__, str(theirs.fileno()), *command]
            process = subprocess.Popen(launcher, pass_fds=[theirs.fileno()], stdout=log, stderr=log)
            theirs.close()
            listener = socket.recv_fds(ours, 1, 1)[1][0]
        threading.Thread(target=self.serve, args=(listener,), daemon=True).start()
        return process

    def serve(self, listener: int) -> None:
        poll = select.poll()
        poll.register(listener)
        while not poll.poll()[0][1] & select.POLLHUP:
            notification = bytearray(NOTIFICATION_BYTES)
            with suppress(OSError):  # A signal has interrupted the call, which then begins again.
                fcntl.ioctl(listener, NOTIFICATION_RECEIVE, notification)
                delay_s = max(self.flush_s, self.hangs_until - time.monotonic())
                if delay_s > 0:
                    threading.Timer(delay_s, release, (listener, notification)).start()
                else:
                    release(listener, notification)


def release(listener: int, notification: bytearray) -> None:
    with suppress(OSError):
        fcntl.ioctl(listener, NOTIFICATION_SEND, bytes(notification[:8]) + struct.pack("qiI", 0, 0, FLAG_CONTINUE))


def become(parent: int, command: list[str]) -> None:
    seccomp, fsync, fdatasync = SYSTEM_CALLS[platform.machine()]
    steps = [
        (LOAD, 0, 0, 0),
        (JUMP_IF_EQUAL, 2, 0, fsync),
        (JUMP_IF_EQUAL, 1, 0, fdatasync),
        (RETURN, 0, 0, ALLOW),
        (RETURN, 0, 0, NOTIFY),
    ]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    listener = libc.syscall(seccomp, SET_MODE_FILTER, FLAG_NEW_LISTENER, program)
    if listener < 0:
        raise OSError(ctypes.get_errno(), "seccomp")
    with socket.socket(fileno=parent) as link:
        socket.send_fds(link, [b"."], [listener])
    os.execvp(command[0], command)


if __name__ == "__main__":
    become(int(sys.argv[1]), sys.argv[2:])
