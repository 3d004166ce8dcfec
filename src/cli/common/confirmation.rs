//! Asks before a command destroys data, or does something else that cannot be undone.
//!
//! Such a command first prints its effects. On a terminal it then asks, and the default answer is no. Without a terminal
//! it refuses, unless `--yes` is given. A command that can be undone only [`announce`]s its effects.

use super::CommandError;
use super::terminal::safe;
use clap::Args;
use lockstep_console::output::complain;
use std::io::{BufRead, IsTerminal, Read, Write, stderr, stdin};
use tokio::sync::oneshot;

const ANSWER_BYTES_MAX: u64 = 4_096;

// A doc comment would become the command's help.
#[derive(Debug, Args)]
pub struct Confirmation {
    #[arg(from_global)]
    yes: bool,
}

impl Confirmation {
    pub fn is_given(&self) -> bool {
        self.yes
    }

    /// Fails unless the user agrees to the effects, or there are none. The caller must not have changed anything yet.
    pub async fn require(&self, effects: &[String]) -> Result<(), CommandError> {
        announce(effects);
        if effects.is_empty() || self.yes {
            return Ok(());
        }

        if !stdin().is_terminal() || !stderr().is_terminal() {
            return Err(CommandError::usage(
                "this command needs a confirmation, but it has no terminal to ask on. Nothing was changed. Add \
                 --yes to continue",
            ));
        }
        if ask().await { Ok(()) } else { Err(CommandError::new("the answer was not yes. Nothing was changed")) }
    }

    /// For a step that the command can leave out. Without a terminal, only `--yes` agrees.
    pub async fn offer(&self, effects: &[String]) -> bool {
        let can_agree = self.yes || (stdin().is_terminal() && stderr().is_terminal());
        !effects.is_empty() && can_agree && self.require(effects).await.is_ok()
    }
}

/// Each effect is a sentence without its full stop.
pub fn announce(effects: &[String]) {
    for effect in effects {
        complain(format_args!("lockstep: {}.", safe(effect)));
    }
}

/// Reads on a thread of its own, so that the command's connections and signal handlers keep working meanwhile.
async fn ask() -> bool {
    if write!(stderr(), "Do you want to continue? [y/N] ").is_err() {
        return false;
    }

    let (sender, answer) = oneshot::channel();
    std::thread::spawn(move || {
        let mut line = String::new();
        let read = stdin().lock().take(ANSWER_BYTES_MAX).read_line(&mut line);
        sender.send(read.map(|_| line.trim().to_lowercase()))
    });
    matches!(answer.await, Ok(Ok(word)) if word == "y" || word == "yes")
}
