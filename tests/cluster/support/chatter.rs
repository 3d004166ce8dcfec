//! A person who posts all the time, through each gateway in turn. No post may fail.

use super::harness::Cluster;
use super::http::{Client, Request};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;

pub const TEXT: &str = "chatter";
const PAUSE: Duration = Duration::from_millis(100);

pub struct Chatter {
    /// Dropping it ends the thread.
    running: Sender<()>,
    thread: JoinHandle<()>,
}

impl Chatter {
    pub fn start(cluster: &Cluster, bearer: &str) -> Self {
        super::accounts::create_channel(cluster, "chatter");
        let ports = cluster.client_ports.clone();
        let bearer = bearer.to_owned();
        let (running, ended) = mpsc::channel();
        let thread = std::thread::spawn(move || {
            for port in ports.iter().cycle() {
                let post = Request::post("/v1/channels/chatter/messages", TEXT).with("Authorization", &bearer);
                let reply = Client::new(*port).send(&post).expect("an answer");
                assert_eq!(reply.status, 201, "{}", reply.json);
                if ended.recv_timeout(PAUSE) == Err(RecvTimeoutError::Disconnected) {
                    return;
                }
            }
        });
        Self { running, thread }
    }

    pub fn finish(self) {
        drop(self.running);
        self.thread.join().expect("no post has failed");
    }
}
