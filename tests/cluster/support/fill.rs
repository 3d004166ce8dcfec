//! Fills channels with many messages, from several connections.

use super::harness::Cluster;
use super::http::{Client, Request};
use serde_json::Value;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread::scope;

const WRITERS: usize = 64;

/// Posts `count` messages, with all writers at once. `message` gives the body of each.
pub fn fill(cluster: &Cluster, channel: &str, count: u32, message: impl Fn(u32) -> Value + Sync) {
    fill_all(cluster, count, |number| (channel.to_owned(), message(number)));
}

/// The same with a channel for each message.
pub fn fill_all(cluster: &Cluster, count: u32, message: impl Fn(u32) -> (String, Value) + Sync) {
    let next = AtomicU32::new(0);
    scope(|scope| {
        for writer in 0..WRITERS {
            let (next, message) = (&next, &message);
            let gateway = cluster.client_ports[writer % cluster.client_ports.len()];
            scope.spawn(move || {
                let mut client = Client::new(gateway);
                loop {
                    let number = next.fetch_add(1, Ordering::Relaxed);
                    if number >= count {
                        return;
                    }
                    let (channel, body) = message(number);
                    let path = format!("/v1/channels/{channel}/messages");
                    let request = Request::with_body("POST", &path, &body);
                    let reply = client.send(&request).expect("an answer");
                    assert_eq!(reply.status, 201);
                }
            });
        }
    });
}
