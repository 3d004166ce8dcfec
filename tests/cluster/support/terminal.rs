//! Runs a command whose standard input and standard error are a terminal.

use super::process::Program;
use nix::fcntl::OFlag;
use nix::libc::O_NOCTTY;
use nix::pty::{grantpt, posix_openpt, ptsname_r, unlockpt};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::File;
use std::io::{Read, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::OpenOptionsExt;
use std::process::{Command, Stdio};

const QUESTION: &str = "[y/N]";

pub struct Terminal {
    program: Program,
    screen: File,
    pub shown: String,
}

impl Terminal {
    pub fn run(mut command: Command) -> Self {
        // The processes of other tests must inherit neither side, or the screen would never end.
        let screen = posix_openpt(OFlag::O_RDWR | OFlag::O_NOCTTY | OFlag::O_CLOEXEC).expect("a terminal");
        let path =
            grantpt(&screen).and_then(|()| unlockpt(&screen)).and_then(|()| ptsname_r(&screen)).expect("its name");
        let program_side =
            File::options().read(true).write(true).custom_flags(O_NOCTTY).open(path).expect("its other side");
        let screen = screen.as_fd().try_clone_to_owned().expect("a copy");

        let input = program_side.try_clone().expect("a copy");
        let child =
            command.stdin(input).stdout(Stdio::null()).stderr(program_side).spawn().expect("the program starts");
        Self { program: Program(child), screen: screen.into(), shown: String::new() }
    }

    /// Returns false if the program has ended without these words.
    pub fn shows(&mut self, words: &str) -> bool {
        let mut bytes = [0; 1_024];
        while !self.shown.contains(words) {
            let Ok(count @ 1..) = self.screen.read(&mut bytes) else { return false };
            self.shown += &String::from_utf8_lossy(&bytes[..count]);
        }
        true
    }

    /// Waits for the question, and ends the command. Returns all that it has shown.
    ///
    /// The command handles no signal, so SIGTERM ends it as Ctrl-C does. A test in the background inherits an ignored SIGINT.
    pub fn interrupt(mut self) -> String {
        assert!(self.shows(QUESTION), "no question: {}", self.shown);
        kill(Pid::from_raw(self.program.0.id().cast_signed()), Signal::SIGTERM).expect("it runs");
        assert!(!self.program.0.wait().expect("it ends").success());
        self.shown
    }

    /// Waits for the question, and types a line. Returns whether the command has then succeeded.
    pub fn answer(mut self, line: &str) -> bool {
        assert!(self.shows(QUESTION), "no question: {}", self.shown);
        writeln!(self.screen, "{line}").expect("typed");
        self.program.0.wait().expect("it ends").success()
    }

    /// Returns whether the command has succeeded without a question.
    pub fn ends_at_once(mut self) -> bool {
        !self.shows(QUESTION) && self.program.0.wait().expect("it ends").success()
    }
}
