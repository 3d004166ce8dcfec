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
use crate::support::load::Outcomes;
use crate::support::writers::{Writer, Writers};
use std::net::SocketAddr;
use std::thread::sleep;
use std::time::{Duration, Instant};

/// The connect timeout. A stopped container does not refuse connections; it stays silent.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(50);
/// Between two requests of one client.
const PAUSE: Duration = Duration::from_millis(5);

/// The results of one client, or of all.
#[derive(Debug, Default)]
pub struct Met {
    /// The input of the final check.
    pub told: Outcomes,
    /// Each failed request, and how.
    pub failed: Vec<String>,
    /// Connections that could not be made.
    pub turned_away: u64,
}

pub struct StrictLoad(Writers<Met>);

impl StrictLoad {
    /// Starts the clients on one channel, spread over the gateways.
    pub fn start(gateways: &[SocketAddr], channel: &str, clients: usize) -> Self {
        Self(Writers::start(gateways, channel, clients, run))
    }

    /// Lets each client finish its request, and returns the combined results.
    pub fn finish(self) -> Met {
        let mut all = Met::default();
        for met in self.0.finish() {
            all.told.add(met.told);
            all.failed.extend(met.failed);
            all.turned_away += met.turned_away;
        }
        all.told.retries = all.turned_away;
        all
    }
}

fn run(writer: &Writer) -> Met {
    let mut met = Met::default();
    let mut clients = writer.clients();
    let mut number = 0;
    while !writer.is_stopped() {
        number += 1;
        let text = writer.text(number);
        let request = Request::post(&writer.path, &text).with("Idempotency-Key", &text);
        let begin = Instant::now();
        let Some(id) = insist(writer, &mut clients, &request, &text, &mut met) else { break };
        met.told.waits.push((begin, begin.elapsed()));
        met.told.acked.push((text, id));
        sleep(PAUSE);
    }
    met
}

/// `None` if the load was dropped.
fn insist(writer: &Writer, clients: &mut [Client], request: &Request<'_>, text: &str, met: &mut Met) -> Option<String> {
    while !writer.is_dropped() {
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
