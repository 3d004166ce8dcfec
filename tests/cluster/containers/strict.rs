//! Clients that count every failed request, to measure a rolling restart.
//!
//! A client knows both gateways and keeps one connection open. Two cases are no failure, because nothing was sent:
//!
//! - It cannot connect, and goes to the other gateway.
//! - It finds its idle connection closed, and opens a new one.
//!
//! Any error status, or a connection that ends during a request, is a failure. The request is then retried with its
//! key, so that the final check knows its outcome.

use crate::support::http::{Client, Request};
use crate::support::load::{Told, is_stopped};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};

/// The connect timeout. A stopped container does not refuse connections; it stays silent.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(50);
/// Between two requests of one client.
const PAUSE: Duration = Duration::from_millis(5);

/// The results of one client, or of all.
#[derive(Debug, Default)]
pub struct Met {
    /// The input of the final check.
    pub told: Told,
    /// Each failed request, and how.
    pub failed: Vec<String>,
    /// Connections that could not be made.
    pub turned_away: u64,
}

pub struct StrictLoad {
    stop: Arc<AtomicBool>,
    clients: Vec<JoinHandle<Met>>,
}

impl StrictLoad {
    /// Starts the clients on one channel, spread over the gateways.
    pub fn start(gateways: &[SocketAddr], channel: &str, clients: usize) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let begin = |number: usize| {
            let mut gateways = gateways.to_vec();
            let stop = Arc::downgrade(&stop);
            let first = number % gateways.len();
            gateways.rotate_left(first);
            let (channel, name) = (channel.to_owned(), format!("{channel}-w{number}"));
            spawn(move || run(&gateways, &channel, &name, &stop))
        };
        let clients = (0..clients).map(begin).collect();
        Self { stop, clients }
    }

    /// Lets each client finish its request, and returns the combined results.
    pub fn finish(self) -> Met {
        self.stop.store(true, Ordering::Relaxed);
        let mut all = Met::default();
        for client in self.clients {
            let met = client.join().expect("a client meets nothing that it does not know");
            all.told.acked.extend(met.told.acked);
            all.told.waits.extend(met.told.waits);
            all.failed.extend(met.failed);
            all.turned_away += met.turned_away;
        }
        all.told.retries = all.turned_away;
        all
    }
}

fn run(gateways: &[SocketAddr], channel: &str, name: &str, stop: &Weak<AtomicBool>) -> Met {
    let mut met = Met::default();
    let mut clients: Vec<_> = gateways.iter().map(|address| Client::new(*address)).collect();
    let path = format!("/v1/channels/{channel}/messages");
    let mut number = 0;
    while !is_stopped(stop) {
        number += 1;
        let text = format!("{name}-{number:06}");
        let request = Request::post(&path, &text).with("Idempotency-Key", &text);
        let begin = Instant::now();
        let Some(id) = insist(&mut clients, &request, &text, stop, &mut met) else { break };
        met.told.waits.push((begin, begin.elapsed()));
        met.told.acked.push((text, id));
        sleep(PAUSE);
    }
    met
}

/// `None` if the load was dropped.
fn insist(
    clients: &mut [Client],
    request: &Request<'_>,
    text: &str,
    stop: &Weak<AtomicBool>,
    met: &mut Met,
) -> Option<String> {
    while stop.strong_count() > 0 {
        if clients[0].reach(CONNECT_TIMEOUT).is_err() {
            met.turned_away += 1;
            clients.rotate_left(1);
            continue;
        }
        match clients[0].send(request) {
            Ok(reply) if reply.status == 201 => {
                return Some(reply.json["message"]["id"].as_str().expect("an id").to_owned());
            }
            Ok(reply) => met.failed.push(format!("{text}: {} {}", reply.status, reply.json)),
            Err(error) => met.failed.push(format!("{text}: {error}")),
        }
        clients.rotate_left(1);
    }
    None
}
