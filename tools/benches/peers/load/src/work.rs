//! The workload for all servers: texts of 256 bytes, and the common interface of the clients.

use anyhow::Result;

use crate::args::Work;

pub const TEXT_BYTES: usize = 256;
/// The number of messages in a page.
pub const PAGE: usize = 100;
/// Each client prepares this number of texts, so that generating them is not measured.
const TEXTS: usize = 64;

/// A client with one request in flight at a time.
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
