//! A panic on any thread ends the whole process. Otherwise it would end only one task or actor, and the rest would go on.

use crate::node::EXIT_HALTED;

/// For a node or a gateway, which the process manager restarts.
pub fn halt_on_panic() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        report(info);
        // Not through the logger, which may be off, or may be the code that failed.
        eprintln!("invariant violated: {}; shutting down", info.payload_as_str().unwrap_or("see above"));
        std::process::exit(EXIT_HALTED);
    }));
}

/// For the other commands.
pub fn abort_on_panic() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        report(info);
        std::process::abort();
    }));
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::lock::{LockOwner, LockTable};
    use lockstep_protocol::machine::{Input, Machine, Note};
    use nix::sys::resource::{Resource, setrlimit};
    use nix::sys::signal::Signal;
    use std::os::unix::process::ExitStatusExt;
    use std::process::{Command, ExitStatus};

    fn violate_an_invariant() {
        let acquire = Input::Note(Note::Acquire { owner: LockOwner::Join(1), locks: Vec::new() });
        let mut table = LockTable::default();
        [acquire.clone(), acquire].into_iter().for_each(|input| drop(table.step(Default::default(), input)));
    }

    /// Runs the calling test again in a child process, where a thread panics. Returns the child's status and log.
    fn panic_in_a_child(set_hook: fn()) -> (ExitStatus, String) {
        const IS_CHILD: &str = "LOCKSTEP_TEST_VIOLATE";
        if std::env::var_os(IS_CHILD).is_some() {
            setrlimit(Resource::RLIMIT_CORE, 0, 0).expect("an abort leaves no core file");
            set_hook();
            let _ = std::thread::spawn(violate_an_invariant).join(); // Ignores the panic, as the runtime does for an actor.
            std::process::exit(0);
        }
        let test = std::thread::current();
        let mut child = Command::new(std::env::current_exe().expect("the test program"));
        child.args([test.name().expect("the test's name"), "--exact", "--nocapture"]).env(IS_CHILD, "1");
        let ended = child.output().expect("it runs");
        (ended.status, String::from_utf8_lossy(&ended.stderr).into_owned())
    }

    #[test]
    fn a_violated_invariant_is_named_and_ends_the_process() {
        let (status, log) = panic_in_a_child(halt_on_panic);
        assert!(log.contains("invariant violated: an owner asks for its locks once; shutting down"), "{log}");
        assert_eq!(status.code(), Some(EXIT_HALTED));
    }

    #[test]
    fn a_panic_on_another_thread_ends_a_command() {
        let (status, log) = panic_in_a_child(abort_on_panic);
        assert!(log.contains("an owner asks for its locks once"), "{log}");
        assert_eq!(status.signal(), Some(Signal::SIGABRT as i32), "{status}");
    }
}
