//! The work for all systems: a team, its messages, and the common interface of the clients.

use std::path::PathBuf;

use anyhow::Result;

use crate::args::Work;

pub const TEXT_BYTES: usize = 256;
/// The number of messages in a page.
pub const PAGE: usize = 100;
/// Each channel begins with this many messages. Every second one before the newest page has a star.
pub const MESSAGES_OF_CHANNEL: u64 = 3 * PAGE as u64;
/// Each client prepares this number of texts, so that generating them is not measured.
const TEXTS: usize = 64;

/// The data with which each system begins. Its messages are numbered from 0, and go to the channels in turn.
#[derive(Clone, clap::Args)]
pub struct Team {
    #[arg(long, default_value_t = 1)]
    pub channels: u64,
    /// The folder with Lockstep's files `tokens` and `ids`. Without it, Lockstep's clients do not sign in.
    #[arg(long)]
    pub team_folder: Option<PathBuf>,
}

impl Team {
    pub fn messages(&self) -> u64 {
        self.channels * MESSAGES_OF_CHANNEL
    }

    pub fn channel_of(&self, message: u64) -> u64 {
        message % self.channels
    }

    pub fn is_starred(&self, message: u64) -> bool {
        let place = message / self.channels;
        place < 2 * PAGE as u64 && place.is_multiple_of(2)
    }

    pub fn any_channel(&self) -> u64 {
        fastrand::u64(..self.channels)
    }

    pub fn any_message(&self) -> u64 {
        fastrand::u64(..self.messages())
    }
}

/// One person, with one request in flight at a time.
pub trait Client: Send + 'static {
    /// Sends one request. Any unexpected answer is an error.
    fn call(&mut self, work: Work) -> impl Future<Output = Result<()>> + Send;
}

/// Random texts, taken in turn: no server gains by storing the same one twice.
pub struct Texts {
    texts: Vec<String>,
    next: usize,
}

impl Texts {
    /// Letters and digits only, so that no encoding makes them longer.
    pub fn new() -> Self {
        let text = || (0..TEXT_BYTES).map(|_| fastrand::alphanumeric()).collect();
        Self { texts: (0..TEXTS).map(|_| text()).collect(), next: 0 }
    }

    pub fn take(&mut self) -> &str {
        self.next = (self.next + 1) % TEXTS;
        &self.texts[self.next]
    }
}
