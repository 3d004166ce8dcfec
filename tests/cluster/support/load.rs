//! Writer threads that post uniquely numbered texts, each with its own idempotency key.
//!
//! A writer retries a post through the gateways in turn until it knows the outcome. So in the end every text is
//! acknowledged, aborted, or unknown because the writer had to stop.

use super::gate::WIDE;
use super::http::{Client, Reply, Request};
use super::writers::{Writer, Writers};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The shortest pause of a writer between two posts.
const PAUSE_MIN: Duration = Duration::from_millis(5);

/// The outcomes of the writers' posts.
#[derive(Debug, Default)]
pub struct Outcomes {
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

impl Outcomes {
    /// The longest that any post took.
    pub fn longest_stall(&self) -> Duration {
        self.waits.iter().map(|(_, took)| *took).max().unwrap_or_default()
    }

    pub fn add(&mut self, other: Self) {
        self.acked.extend(other.acked);
        self.aborted.extend(other.aborted);
        self.unknown.extend(other.unknown);
        self.retries += other.retries;
        self.waits.extend(other.waits);
    }
}

pub struct Load {
    done: Arc<AtomicU64>,
    writers: Writers<Outcomes>,
}

impl Load {
    /// Starts the writers on one channel, spread over the gateways.
    pub fn start(gateways: &[SocketAddr], channel: &str, writers: usize) -> Self {
        Self::with_interval(gateways, channel, writers, Duration::ZERO)
    }

    /// Like `start`, but each writer posts once per `interval`. A writer that has fallen behind catches up.
    pub fn with_interval(gateways: &[SocketAddr], channel: &str, writers: usize, interval: Duration) -> Self {
        Self::up_to(gateways, channel, writers, interval, || u64::MAX)
    }

    /// Like `with_interval`, but the writers pause while they have as many acknowledgements as `limit` returns.
    pub fn up_to(
        gateways: &[SocketAddr],
        channel: &str,
        writers: usize,
        interval: Duration,
        limit: impl Fn() -> u64 + Clone + Send + 'static,
    ) -> Self {
        let done = Arc::new(AtomicU64::new(0));
        let counter = done.clone();
        let writers = Writers::start(gateways, channel, writers, move |writer| run(writer, interval, &limit, &counter));
        Self { done, writers }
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
    pub fn finish(self) -> Outcomes {
        let mut told = Outcomes::default();
        for own in self.writers.finish() {
            told.add(own);
        }
        assert!(!told.acked.is_empty(), "nothing was acknowledged, so nothing was tested");
        told
    }
}

/// The outcome of one try.
enum Verdict {
    Acked(String),
    Aborted,
    Again,
}

fn run(writer: &Writer, interval: Duration, limit: &impl Fn() -> u64, done: &AtomicU64) -> Outcomes {
    let mut told = Outcomes::default();
    let mut clients = writer.clients();
    let (mut number, begun) = (0, Instant::now());
    while !writer.is_stopped() {
        if done.load(Ordering::Relaxed) >= limit() {
            sleep(PAUSE_MIN);
            continue;
        }
        number += 1;
        let text = writer.text(number);
        let begin = Instant::now();
        match insist(writer, &mut clients, &text, &mut told.retries) {
            Verdict::Acked(id) => {
                told.acked.push((text, id));
                told.waits.push((begin, begin.elapsed()));
                done.fetch_add(1, Ordering::Relaxed);
            }
            Verdict::Aborted => told.aborted.push(text),
            Verdict::Again => told.unknown.push(text),
        }
        sleep((interval * number).saturating_sub(begun.elapsed()).max(PAUSE_MIN));
    }
    told
}

/// Retries one post until its outcome is known. Gives up `WIDE` after the writer was stopped.
fn insist(writer: &Writer, clients: &mut [Client], text: &str, retries: &mut u64) -> Verdict {
    let request = Request::post(&writer.path, text).with("Idempotency-Key", text);
    let mut stopped_at = None;
    loop {
        let reply = clients[0].send(&request);
        let verdict = reply.map_or(Verdict::Again, |reply| judge(&reply));
        if !matches!(verdict, Verdict::Again) {
            return verdict;
        }
        *retries += 1;
        clients.rotate_left(1);
        let is_late = writer.is_stopped() && stopped_at.get_or_insert_with(Instant::now).elapsed() > WIDE;
        if is_late || writer.is_dropped() {
            return Verdict::Again;
        }
        sleep(Duration::from_millis(20));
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
