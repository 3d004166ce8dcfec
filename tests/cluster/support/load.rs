//! Writer threads that post uniquely numbered texts, each with its own idempotency key.
//!
//! A writer retries a post through the gateways in turn until it knows the outcome. So in the end every text is
//! acknowledged, aborted, or unknown because the writer had to stop.

use super::gate::WIDE;
use super::http::{Client, Reply, Request};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};

/// The shortest pause of a writer between two posts.
const PAUSE_MIN: Duration = Duration::from_millis(5);

/// The outcomes of the writers' posts.
#[derive(Debug, Default)]
pub struct Told {
    /// The text and the id of each acknowledged post, in order for each writer.
    pub acked: Vec<(String, String)>,
    /// Texts that must never appear.
    pub aborted: Vec<String>,
    /// Texts that may appear.
    pub unknown: Vec<String>,
    /// Retryable answers and broken connections.
    pub retries: u64,
    /// When each acknowledged post was first tried, and how long it then took.
    pub waits: Vec<(Instant, Duration)>,
}

impl Told {
    /// The longest that any post took.
    pub fn longest_stall(&self) -> Duration {
        self.waits.iter().map(|(_, took)| *took).max().unwrap_or_default()
    }

    fn add(&mut self, other: Self) {
        self.acked.extend(other.acked);
        self.aborted.extend(other.aborted);
        self.unknown.extend(other.unknown);
        self.retries += other.retries;
        self.waits.extend(other.waits);
    }
}

pub struct Load {
    stop: Arc<AtomicBool>,
    done: Arc<AtomicU64>,
    writers: Vec<JoinHandle<Told>>,
}

#[derive(Clone)]
struct Writer {
    name: String,
    path: String,
    gateways: Vec<SocketAddr>,
    interval: Duration,
}

impl Load {
    /// Starts the writers on one channel, spread over the gateways.
    pub fn start(gateways: &[SocketAddr], channel: &str, writers: usize) -> Self {
        Self::with_interval(gateways, channel, writers, Duration::ZERO)
    }

    /// Like `start`, but each writer posts once per `interval`. A writer that has fallen behind catches up.
    pub fn with_interval(gateways: &[SocketAddr], channel: &str, writers: usize, interval: Duration) -> Self {
        let (stop, done) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicU64::new(0)));
        let begin = |number: usize| {
            let mut gateways = gateways.to_vec();
            let first = number % gateways.len();
            gateways.rotate_left(first);
            let name = format!("{channel}-w{number}");
            let path = format!("/v1/channels/{channel}/messages");
            let writer = Writer { name, path, gateways, interval };
            let stop = Arc::downgrade(&stop);
            let done = done.clone();
            spawn(move || writer.run(&stop, &done))
        };
        let writers = (0..writers).map(begin).collect();
        Self { stop, done, writers }
    }

    /// How many posts were acknowledged so far.
    pub fn acked(&self) -> u64 {
        self.done.load(Ordering::Relaxed)
    }

    /// Waits for `posts` more acknowledgements, which show that the cluster serves.
    pub fn wait_for_more(&self, posts: u64) {
        let (end, begin) = (self.acked() + posts, Instant::now());
        while self.acked() < end {
            assert!(begin.elapsed() < WIDE, "{} of {posts} more posts in {WIDE:?}", posts - (end - self.acked()));
            sleep(Duration::from_millis(5));
        }
    }

    /// Lets each writer finish its current post, and returns all outcomes.
    pub fn finish(self) -> Told {
        self.stop.store(true, Ordering::Relaxed);
        let mut told = Told::default();
        for writer in self.writers {
            told.add(writer.join().expect("a writer meets no answer that it does not know"));
        }
        assert!(!told.acked.is_empty(), "nothing was acknowledged, so nothing was tested");
        told
    }
}

/// A dropped load has stopped, too. Otherwise the writers of a failed test would post to the next cluster at that address.
pub fn is_stopped(stop: &Weak<AtomicBool>) -> bool {
    stop.upgrade().is_none_or(|stop| stop.load(Ordering::Relaxed))
}

/// The outcome of one try.
enum Verdict {
    Acked(String),
    Aborted,
    Again,
}

impl Writer {
    fn run(&self, stop: &Weak<AtomicBool>, done: &AtomicU64) -> Told {
        let mut told = Told::default();
        let mut clients: Vec<_> = self.gateways.iter().map(|address| Client::new(*address)).collect();
        let (mut number, begun) = (0, Instant::now());
        while !is_stopped(stop) {
            number += 1;
            let text = format!("{}-{number:06}", self.name);
            let begin = Instant::now();
            match self.insist(&mut clients, &text, stop, &mut told.retries) {
                Verdict::Acked(id) => {
                    told.acked.push((text, id));
                    told.waits.push((begin, begin.elapsed()));
                    done.fetch_add(1, Ordering::Relaxed);
                }
                Verdict::Aborted => told.aborted.push(text),
                Verdict::Again => told.unknown.push(text),
            }
            sleep((self.interval * number).saturating_sub(begun.elapsed()).max(PAUSE_MIN));
        }
        told
    }

    /// Retries one post until its outcome is known. Gives up `WIDE` after `stop` is set.
    fn insist(&self, clients: &mut [Client], text: &str, stop: &Weak<AtomicBool>, retries: &mut u64) -> Verdict {
        let request = Request::post(&self.path, text).with("Idempotency-Key", text);
        let mut stopped_at = None;
        loop {
            let reply = clients[0].send(&request);
            let verdict = reply.map_or(Verdict::Again, |reply| judge(&reply));
            if !matches!(verdict, Verdict::Again) {
                return verdict;
            }
            *retries += 1;
            clients.rotate_left(1);
            let is_late = is_stopped(stop) && stopped_at.get_or_insert_with(Instant::now).elapsed() > WIDE;
            if is_late || stop.strong_count() == 0 {
                return Verdict::Again;
            }
            sleep(Duration::from_millis(20));
        }
    }
}

/// Anything but these answers is a bug, and fails the test.
fn judge(reply: &Reply) -> Verdict {
    match reply.status {
        201 => Verdict::Acked(reply.json["message"]["id"].as_str().expect("an id").to_owned()),
        409 if reply.code() == "aborted" => Verdict::Aborted,
        429 | 503 | 504 => Verdict::Again,
        status => panic!("a post was answered with {status}: {}", reply.json),
    }
}
