//! Runs a command whose standard error is a terminal.

use super::process::Program;
use nix::pty::{OpenptyResult, openpty};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::fs::File;
use std::io::Read;
use std::process::{Command, Stdio};

pub struct Terminal {
    program: Program,
    screen: File,
    pub shown: String,
}

impl Terminal {
    pub fn run(mut command: Command) -> Self {
        let OpenptyResult { master: screen, slave: program_side } = openpty(None, None).expect("a terminal");
        let child = command.stdout(Stdio::null()).stderr(program_side).spawn().expect("the program starts");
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

    /// Waits for the countdown, and presses Ctrl-C. Returns all that the command has shown.
    pub fn interrupt(mut self) -> String {
        assert!(self.shows("Ctrl-C changes nothing"), "no countdown: {}", self.shown);
        kill(Pid::from_raw(self.program.0.id().cast_signed()), Signal::SIGINT).expect("it runs");
        assert!(!self.program.0.wait().expect("it ends").success());
        self.shown
    }

    /// Returns whether the command has succeeded without a countdown.
    pub fn ends_at_once(mut self) -> bool {
        !self.shows("Ctrl-C changes nothing") && self.program.0.wait().expect("it ends").success()
    }
}
