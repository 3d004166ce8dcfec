//! A panic outside of every boundary ends the whole process. Otherwise it would end only one task or actor, and the rest would go on.

use crate::node::EXIT_HALTED;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::ffi::OsString;
use std::fmt::Debug;
use std::sync::LazyLock;

/// The library of the search index turns a panic of these threads into an error of the indexer.
const INDEX_THREADS: [&str; 2] = ["merge_thread_", "thrd-tantivy-index"];

/// For a node or a gateway, which the process manager restarts.
pub fn halt_on_panic() {
    panic_boundaries::raise(planter);

    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        report(info);
        if let Some(boundary) = catching_boundary() {
            return lockstep_actors::panics::record(boundary);
        }

        // Not through the logger, which may be off, or may be the code that failed.
        eprintln!("invariant violated: {}; shutting down", info.payload_as_str().unwrap_or("see above"));
        eprintln!("If all data nodes halt like this again and again, see `lockstep abort-write --help`.");
        std::process::exit(EXIT_HALTED);
    }));
}

fn catching_boundary() -> Option<PanicBoundary> {
    let thread = std::thread::current();
    let name = thread.name().unwrap_or_default();
    if INDEX_THREADS.iter().any(|prefix| name.starts_with(prefix)) {
        Some(PanicBoundary::Index)
    } else {
        panic_boundaries::current()
    }
}

/// A test writes a place, a blank, and a part of the subject into the file.
fn planter(place: &str, subject: &dyn Debug) {
    static FILE: LazyLock<Option<OsString>> = LazyLock::new(|| std::env::var_os("LOCKSTEP_TEST_PANICS"));
    let Some(Ok(planted)) = FILE.as_ref().map(std::fs::read_to_string) else { return };
    let Some((planted_place, part)) = planted.split_once(' ') else { return };

    assert!(planted_place != place || !format!("{subject:?}").contains(part), "a planted panic: {place}");
}

/// For the other commands.
pub fn abort_on_panic() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        report(info);
        std::process::abort();
    }));
}

/// For a command that reproduces a node's panic on this thread, and catches it. Other threads keep their hook.
pub fn unwind_on_this_thread() {
    panic_boundaries::raise(planter);

    let thread = std::thread::current().id();
    let others = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |info| {
        if std::thread::current().id() == thread {
            lockstep_console::output::complain(info);
        } else {
            others(info);
        }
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
