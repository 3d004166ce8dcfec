//! Clients that use the API as `docs/integrate/api.md` tells them, and count every answer that is no success as a failure.
//!
//! Each posts a text, stars it through another gateway, and reads it back. A connection that ends is no failure if its gateway was replaced
//! since the last answer: the client sends the same request, with the same key, to the next gateway.

use crate::support::gate::WIDE;
use crate::support::harness::Cluster;
use crate::support::http::{Client, Reply, Request};
use crate::support::load::Outcomes;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};

/// The channel to which all clients post.
pub const CHANNEL: &str = "upgrade";
const CLIENTS: usize = 4;
const PAUSE: Duration = Duration::from_millis(5);

/// State that the clients share with the test.
struct Shared {
    /// For each gateway, its client port and a counter that is odd while the gateway is being replaced.
    gateways: Vec<(SocketAddr, AtomicU64)>,
    /// The user that the cluster takes the clients for.
    user: &'static str,
    authorization: Option<String>,
    done: AtomicU64,
    stop: AtomicBool,
    failures: Mutex<Vec<String>>,
}

pub struct Clients {
    shared: Arc<Shared>,
    threads: Vec<JoinHandle<Outcomes>>,
}

impl Clients {
    /// Starts the clients, spread over the gateways. They send the cluster's `authorization`, which stands for `user`.
    pub fn start(cluster: &Cluster, user: &'static str) -> Self {
        let shared = Arc::new(Shared {
            gateways: cluster.client_ports.iter().map(|address| (*address, AtomicU64::new(0))).collect(),
            user,
            authorization: cluster.authorization.clone(),
            done: AtomicU64::new(0),
            stop: AtomicBool::new(false),
            failures: Mutex::default(),
        });
        let begin = |number| {
            let mut one = One::new(number, shared.clone());
            spawn(move || one.run())
        };
        Self { threads: (0..CLIENTS).map(begin).collect(), shared }
    }

    /// Runs `replace`, which ends a gateway and starts it again.
    pub fn while_replaced(&self, gateway: usize, replace: impl FnOnce()) {
        self.shared.gateways[gateway].1.fetch_add(1, Ordering::SeqCst);
        replace();
        self.shared.gateways[gateway].1.fetch_add(1, Ordering::SeqCst);
    }

    /// Waits until `texts` more texts were posted, starred and read.
    pub fn wait_for_more(&self, texts: u64) {
        let (end, begin) = (self.shared.done.load(Ordering::Relaxed) + texts, Instant::now());
        while self.shared.done.load(Ordering::Relaxed) < end {
            assert!(begin.elapsed() < WIDE, "the cluster did not serve {texts} more texts in {WIDE:?}");
            sleep(PAUSE);
        }
    }

    /// The answers `overloaded` so far no longer count as failures. The clients have repeated these requests.
    pub fn forget_overloads(&self) {
        self.shared.failures.lock().expect("no client panicked").retain(|failure| !failure.contains("overloaded"));
    }

    /// Lets each client finish its text. Fails if any request failed.
    pub fn finish(self) -> Outcomes {
        self.shared.stop.store(true, Ordering::Relaxed);
        let mut told = Outcomes::default();
        for thread in self.threads {
            let of_one = thread.join().expect("a client does not panic");
            told.acked.extend(of_one.acked);
            told.retries += of_one.retries;
            told.waits.extend(of_one.waits);
        }
        let failures = self.shared.failures.lock().expect("no client panicked");
        let first = failures.iter().take(20).map(String::as_str).collect::<Vec<_>>().join("\n");
        assert!(failures.is_empty(), "{} requests failed, the first of them:\n{first}", failures.len());
        told
    }
}

/// One client, with a connection to each gateway.
struct One {
    name: String,
    shared: Arc<Shared>,
    connections: Vec<Client>,
    /// Each gateway's counter at the time of the last request to it.
    asked: Vec<u64>,
    next: usize,
    told: Outcomes,
}

impl One {
    fn new(number: usize, shared: Arc<Shared>) -> Self {
        let connections = shared.gateways.iter().map(|(address, _)| Client::new(*address)).collect();
        let asked = vec![0; shared.gateways.len()];
        Self { name: format!("client{number}"), shared, connections, asked, next: number, told: Outcomes::default() }
    }

    fn run(&mut self) -> Outcomes {
        for number in 1.. {
            if self.shared.stop.load(Ordering::Relaxed) {
                break;
            }
            self.post(&format!("{}-{number:06}", self.name));
            self.shared.done.fetch_add(1, Ordering::Relaxed);
            sleep(PAUSE);
        }
        std::mem::take(&mut self.told)
    }

    fn post(&mut self, text: &str) {
        let begin = Instant::now();
        let path = format!("/v1/channels/{CHANNEL}/messages");
        let posted = self.ask(Request::post(&path, text).with("Idempotency-Key", text), text);
        let id = posted.json["message"]["id"].as_str().unwrap_or_default().to_owned();
        self.told.waits.push((begin, begin.elapsed()));
        let (path, key) = (format!("/v1/messages/{id}"), format!("star-{text}"));
        let star = format!("{path}/star");
        self.ask(Request::new("PUT", &star).with("Idempotency-Key", &key), &key);
        let read = self.ask(Request::new("GET", &path), &format!("read {text}"));
        let message = &read.json["message"];
        if message["text"] != text || message["starred_by"] != serde_json::json!([self.shared.user]) {
            self.fail(format!("{text} was read as {message}"));
        }
        self.told.acked.push((text.to_owned(), id));
    }

    /// Repeats one request until it succeeds, each time at the next gateway.
    fn ask(&mut self, request: Request<'_>, what: &str) -> Reply {
        let (begin, shared) = (Instant::now(), self.shared.clone());
        let request = shared.authorization.iter().fold(request, |request, value| request.with("Authorization", value));
        loop {
            self.next = (self.next + 1) % self.connections.len();
            let number = || self.shared.gateways[self.next].1.load(Ordering::SeqCst);
            let before = number();
            let sent = self.connections[self.next].send(&request);
            let now = number();
            let was_replaced = std::mem::replace(&mut self.asked[self.next], before) != now;
            match sent {
                Ok(reply) if reply.status < 300 => return reply,
                Ok(reply) => self.fail(format!("{what}: {} {}", reply.status, reply.json)),
                Err(_) if was_replaced || now % 2 == 1 => {}
                Err(error) => self.fail(format!("{what}: gateway {} ended a connection: {error}", self.next + 1)),
            }
            assert!(begin.elapsed() < WIDE, "{what}: no gateway served it in {WIDE:?}");
            self.told.retries += 1;
            sleep(PAUSE);
        }
    }

    fn fail(&self, what: String) {
        self.shared.failures.lock().expect("no client panicked").push(what);
    }
}
