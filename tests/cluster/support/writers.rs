//! Starts and stops the threads of a load. `load.rs` and `containers/strict.rs` decide how they post.

use super::http::Client;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::thread::{JoinHandle, spawn};

/// Dropped writers stop, too. Otherwise those of a failed test would post to the next cluster at that address.
pub struct Writers<T> {
    stop: Arc<AtomicBool>,
    threads: Vec<JoinHandle<T>>,
}

impl<T: Send + 'static> Writers<T> {
    /// Starts `count` writers on one channel, spread over the gateways.
    pub fn start(
        gateways: &[SocketAddr],
        channel: &str,
        count: usize,
        run: impl Fn(&Writer) -> T + Clone + Send + 'static,
    ) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let begin = |number: usize| {
            let mut writer = Writer {
                path: format!("/v1/channels/{channel}/messages"),
                name: format!("{channel}-w{number}"),
                gateways: gateways.to_vec(),
                stop: Arc::downgrade(&stop),
            };
            writer.gateways.rotate_left(number % gateways.len());

            let run = run.clone();
            spawn(move || run(&writer))
        };

        let threads = (0..count).map(begin).collect();
        Self { stop, threads }
    }

    /// Lets each writer finish its current post, and returns their results.
    pub fn finish(self) -> Vec<T> {
        self.stop.store(true, Ordering::Relaxed);
        self.threads.into_iter().map(|thread| thread.join().expect("a writer meets only known answers")).collect()
    }
}

pub struct Writer {
    pub path: String,
    name: String,
    gateways: Vec<SocketAddr>,
    stop: Weak<AtomicBool>,
}

impl Writer {
    /// One for each gateway, beginning with this writer's own.
    pub fn clients(&self) -> Vec<Client> {
        self.gateways.iter().copied().map(Client::new).collect()
    }

    /// No other writer has this text, so it also serves as the idempotency key.
    pub fn text(&self, number: u32) -> String {
        format!("{}-{number:06}", self.name)
    }

    /// A stopped writer begins no further post.
    pub fn is_stopped(&self) -> bool {
        self.stop.upgrade().is_none_or(|stop| stop.load(Ordering::Relaxed))
    }

    /// A dropped writer also gives up its current post.
    pub fn is_dropped(&self) -> bool {
        self.stop.strong_count() == 0
    }
}
