//! Shows the harmful effects of a command before its first write.
//!
//! A command must not hang a script, and scripts can have terminals. So it asks nothing: on a terminal it counts down,
//! and Ctrl-C ends it with nothing changed. Without a terminal, or without an effect, it does not wait.

use super::terminal::safe;
use clap::Args;
use lockstep_console::output::complain;
use std::io::{IsTerminal, Write, stderr};
use std::time::Duration;

const SECONDS: u64 = 20;

#[derive(Debug, Args)]
pub struct Countdown {
    /// Do not count down before a change that loses something
    #[arg(long, global = true)]
    yes: bool,
}

impl Countdown {
    /// Each effect is a sentence without its full stop. The caller must not have changed anything yet.
    pub async fn announce(&self, effects: &[String]) {
        for effect in effects {
            complain(format_args!("lockstep: {}.", safe(effect)));
        }
        if effects.is_empty() || self.yes || !stderr().is_terminal() {
            return;
        }

        for left in (1..=SECONDS).rev() {
            let _ = write!(stderr(), "\rThis begins in {left:2} s. Ctrl-C changes nothing, and --yes skips the wait. ");
            tokio::time::sleep(Duration::from_secs(1)).await;
        }
        complain("");
    }
}
