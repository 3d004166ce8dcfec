//! The priority of background threads: the chat comes first, but they must not starve.

/// On a busy core, such a thread gets about a tenth of the time of an ordinary one.
const NICENESS: i32 = 10;

/// Lowers the priority of this thread, and of the threads that it starts.
pub fn lower() {
    // It fails if the whole process has a lower priority already.
    let _ = rustix::process::setpriority_process(Some(rustix::thread::gettid()), NICENESS);
}
