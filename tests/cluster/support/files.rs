//! Posts and deletes files, and compares them with the downloads and with the disks of the data nodes.

use super::gate::eventually;
use super::harness::Cluster;
use super::http::{Client, Reply, Request};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Lets the users of a cluster without accounts delete their messages.
pub const EDITS: &str = "[channels]\nedit = true\n";

/// A file whose message was confirmed.
#[derive(Clone)]
pub struct Posted {
    pub id: String,
    pub message: String,
    pub content: String,
}

/// Retries each request at all gateways. It can work on another thread while a test kills processes.
#[derive(Clone)]
pub struct Uploader {
    gateways: Vec<SocketAddr>,
    authorization: Option<String>,
}

/// A text that cannot be compressed much, and that occurs nowhere else.
pub fn noise(bytes: usize) -> String {
    std::iter::repeat_with(fastrand::alphanumeric).take(bytes).collect()
}

impl Uploader {
    pub fn of(cluster: &Cluster) -> Self {
        Self::at(cluster.client_ports.clone(), cluster.authorization.clone())
    }

    pub fn at(gateways: Vec<SocketAddr>, authorization: Option<String>) -> Self {
        Self { gateways, authorization }
    }

    pub fn send(&self, request: Request<'_>) -> Reply {
        let key = noise(16);
        let request = request.with("Idempotency-Key", &key);
        let request = self.authorization.iter().fold(request, |request, value| request.with("Authorization", value));
        eventually("an answer from any gateway", || {
            let mut replies = self.gateways.iter().filter_map(|address| Client::new(*address).send(&request).ok());
            replies.find(|reply| reply.status < 500)
        })
    }

    /// Returns the id of the created thing.
    fn create(&self, request: Request<'_>, thing: &str) -> String {
        let mut reply = self.send(request.clone());
        if reply.lacks_channel() {
            self.send(Request::new("PUT", "/v1/channels/files"));
            reply = self.send(request);
        }
        reply.json[thing]["id"].as_str().unwrap_or_else(|| panic!("no {thing}: {}", reply.json)).to_owned()
    }

    pub fn post_message(&self, body: &Value) -> String {
        self.create(Request::with_body("POST", "/v1/channels/files/messages", body), "message")
    }

    pub fn post(&self, bytes: usize) -> Posted {
        self.post_content(noise(bytes))
    }

    /// The store keeps no copy of a binary file's beginning for the search.
    pub fn post_binary(&self, bytes: usize) -> Posted {
        self.post_content(noise(MARK_BYTES) + "\0" + &noise(bytes - MARK_BYTES - 1))
    }

    fn post_content(&self, content: String) -> Posted {
        let id = self.create(Request::text("/v1/channels/files/files?name=a.txt", &content), "file");
        Posted { message: self.post_message(&json!({"text": "a file", "files": [id]})), id, content }
    }

    pub fn delete(&self, message: &str) {
        let reply = self.send(Request::new("DELETE", &format!("/v1/messages/{message}")));
        assert_eq!(reply.status, 200, "{}", reply.json);
    }

    pub fn downloads(&self, files: &[Posted]) {
        for Posted { id, content, .. } in files {
            let reply = self.send(Request::new("GET", &format!("/v1/files/{id}")));
            assert!(reply.text().as_ref() == Some(content), "file {id} is not what was sent: {}", reply.json);
        }
    }
}

/// The drafts and copies on a node's disk, by their names.
pub fn stored(cluster: &Cluster, node: u32) -> BTreeMap<String, PathBuf> {
    let entries = std::fs::read_dir(cluster.data_dir(node).join("files")).into_iter().flatten().flatten();
    entries.map(|entry| (entry.file_name().to_string_lossy().into_owned(), entry.path())).collect()
}

pub fn copy_of(cluster: &Cluster, node: u32, file: &Posted) -> Option<PathBuf> {
    let is_copy = |name: &str| name.rsplit_once('.').is_some_and(|(id, rest)| id == file.id && rest != "part");
    stored(cluster, node).into_iter().find(|(name, _)| is_copy(name)).map(|(_, path)| path)
}

pub fn has_whole(cluster: &Cluster, node: u32, file: &Posted) -> bool {
    copy_of(cluster, node, file)
        .and_then(|path| std::fs::read(path).ok())
        .is_some_and(|bytes| bytes == file.content.as_bytes())
}

/// Waits until each running data node has these files whole, and nothing else.
pub fn wait_until_disks_have_only(cluster: &mut Cluster, files: &[Posted]) {
    for node in cluster.running() {
        eventually(&format!("node {node} has the {} files, and no other", files.len()), || {
            let is_exact = stored(cluster, node).len() == files.len();
            (is_exact && files.iter().all(|file| has_whole(cluster, node, file))).then_some(())
        });
    }
}

pub const MARK_BYTES: usize = 60;

/// The files in a folder that have any part of these marks.
///
/// The engine compresses its tables with LZ4. That leaves random text as it is, except for a few chance repetitions, so
/// some short part stays whole. The search index has its own test.
pub fn found(folder: &Path, marks: &[&str]) -> String {
    let parts = marks.iter().flat_map(|mark| (0..MARK_BYTES).step_by(12).map(|at| format!("-e{}", &mark[at..at + 12])));
    let output = Command::new("grep").arg("-rlaF").args(parts).arg(folder).output();
    String::from_utf8(output.expect("grep runs").stdout).expect("paths")
}
