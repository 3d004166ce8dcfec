//! The final check of a test. Every replica must hold every acknowledged message once, in the same order, and no
//! aborted one.
//!
//! The check reads through the gateways first. Then it kills all processes and reads each data directory. Log entries
//! that a disk has not marked as committed count too: without load, and with all nodes at one index, they are
//! committed.

use super::http::{Client, Request};
use super::load::Outcomes;
use lockstep_chat::{Action, Caller, ChannelName, Found, Page, Post, Proof, Query, ReadHistory, UserName};
use lockstep_protocol::ids::{Hash, Incarnation, Index, NodeId, Timestamp, Voter};
use lockstep_protocol::log::{Batch, LogRecord};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::storage::{StorageEvent, StorageRequest};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::mpsc::channel;

/// Id and text, oldest first.
pub type History = Vec<(String, String)>;

/// One channel through one gateway, page by page.
pub fn history(client: &mut Client, channel: &str) -> History {
    history_as(client, channel, None)
}

fn history_as(client: &mut Client, channel: &str, authorization: Option<&str>) -> History {
    let mut found = History::new();
    let mut cursor = String::new();
    loop {
        let path = format!("/v1/channels/{channel}/messages?order=asc&limit=1000{cursor}");
        let request = authorization
            .into_iter()
            .fold(Request::new("GET", &path), |request, value| request.with("Authorization", value));
        let reply = client.send(&request).expect("a history");
        assert_eq!(reply.status, 200, "{path}: {}", reply.json);
        let text = |message: &Value, field: &str| message[field].as_str().expect("text").to_owned();
        let messages = reply.json["messages"].as_array().expect("messages");
        found.extend(messages.iter().map(|message| (text(message, "id"), text(message, "text"))));
        match reply.json["next"].as_str() {
            Some(next) if reply.json["has_more"] == true => cursor = format!("&cursor={next}"),
            Some(_) | None => return found,
        }
    }
}

/// A cluster of processes or of containers.
pub trait Checked {
    /// One client for each gateway.
    fn clients(&self) -> Vec<Client>;

    /// The header `Authorization`, if the cluster is closed.
    fn authorization(&self) -> Option<&str> {
        None
    }

    /// Waits until all running data nodes are at one index.
    fn come_to_rest(&mut self);

    /// Kills everything. Returns the directories of the data nodes that ran, by id.
    fn end(&mut self) -> BTreeMap<u32, PathBuf>;
}

/// Waits until all running data nodes are at one index, and then checks the gateways and the disks. Ends the cluster.
pub fn all_is_there_once_on_every_replica(mut cluster: impl Checked, channel: &str, told: &Outcomes) {
    cluster.come_to_rest();
    let through = |mut client: Client| history_as(&mut client, channel, cluster.authorization());
    let mut histories: Vec<_> = cluster.clients().into_iter().map(through).collect();
    let seen = histories.pop().expect("there is a gateway");
    assert!(histories.iter().all(|other| *other == seen), "two gateways show different histories");
    agrees_with_outcomes(&seen, told);
    let disks: BTreeMap<u32, Disk> =
        cluster.end().into_iter().map(|(id, path)| (id, Disk::read(&path, id, channel))).collect();
    let ids: Vec<_> = disks.keys().collect();
    // A node may have seen another die, and logged a view. Only such entries may follow the shortest log.
    let shortest = disks.values().map(Disk::end).min().expect("there is a replica");
    for (id, disk) in &disks {
        assert!(disk.chain.contains(&shortest), "node {id}'s log does not hold {shortest:?}: {:?}", disk.chain);
        assert!(disk.history == seen, "node {id}'s disk holds another history than clients saw");
    }
    println!(
        "{} acknowledged, {} aborted, {} retries, longest stall {:?}; {} messages on each of {ids:?}",
        told.acked.len(),
        told.aborted.len(),
        told.retries,
        told.longest_stall(),
        seen.len(),
    );
}

pub fn agrees_with_outcomes(history: &History, told: &Outcomes) {
    let in_order = history.windows(2).all(|pair| pair[0].0 < pair[1].0);
    assert!(in_order, "ids do not grow in the order of posting");
    let mut places: BTreeMap<&str, usize> = BTreeMap::new();
    for (place, (_, text)) in history.iter().enumerate() {
        assert!(places.insert(text, place).is_none(), "{text} is there twice");
    }
    for (text, id) in &told.acked {
        let place = places.get(text.as_str()).unwrap_or_else(|| panic!("{text} was acknowledged and is lost"));
        assert_eq!(&history[*place].0, id, "{text} has another id than was told");
    }
    for text in &told.aborted {
        assert!(!places.contains_key(text.as_str()), "{text} was told aborted and is there");
    }
    writers_kept_their_order(history);
    nobody_else_wrote(history, told);
}

/// A writer posts one after the other, so its numbers grow.
fn writers_kept_their_order(history: &History) {
    let mut last: BTreeMap<&str, &str> = BTreeMap::new();
    for (_, text) in history {
        let Some((writer, number)) = text.rsplit_once('-') else { continue };
        let before = last.insert(writer, number);
        assert!(before.is_none_or(|before| before < number), "{text} stands after {before:?} of the same writer");
    }
}

fn nobody_else_wrote(history: &History, told: &Outcomes) {
    let known: BTreeSet<&str> =
        told.acked.iter().map(|(text, _)| text.as_str()).chain(told.unknown.iter().map(String::as_str)).collect();
    let strange = history.iter().find(|(_, text)| !known.contains(text.as_str()));
    assert!(strange.is_none(), "{strange:?} was never posted");
}

/// The contents of one data directory.
struct Disk {
    /// The index and the chain hash of the last log entries, in order.
    chain: Vec<(Index, Hash)>,
    history: History,
}

impl Disk {
    /// Opens a dead node's directory as the node itself would.
    fn read(directory: &Path, id: u32, channel_name: &str) -> Self {
        let (say, said) = channel();
        let (storage, recovered) = lockstep_actors::storage::start(
            directory,
            Voter::Replica(NodeId(id)),
            Incarnation(0),
            &Limits::default(),
            Box::new(move |events| drop(say.send(events))),
            Box::new(|error| panic!("the storage failed: {error}")),
        )
        .unwrap_or_else(|error| panic!("{}: {error}", directory.display()));
        let mut history = History::new();
        let mut after = None;
        loop {
            storage.ask(StorageRequest::Query { request: Default::default(), query: page(channel_name, after) });
            let events = said.recv().expect("the storage answers");
            if !read_page(&events, &mut history, &mut after) {
                break;
            }
        }
        storage.stop();
        let tail = recovered.tail.iter();
        history.extend(tail.clone().flat_map(|record| posts(record, channel_name)));
        let mut chain = recovered.recent.clone();
        chain.push(recovered.committed);
        chain.extend(tail.map(|record| (record.entry.index, record.entry.hash)));
        Self { chain, history }
    }

    fn end(&self) -> (Index, Hash) {
        self.chain.last().copied().unwrap_or_default()
    }
}

fn page(channel: &str, after: Option<Timestamp>) -> Query {
    let channel = ChannelName::new(channel).expect("a channel's name");
    let history =
        Query::History(ReadHistory { channel, page: Page { limit: 1_000, before: None, after, ascending: true } });
    Query::By(Caller { user: UserName::operator(), proof: Proof::Operator }, Box::new(history))
}

/// Appends a page to `history`. Returns whether there are more.
fn read_page(events: &[StorageEvent], history: &mut History, after: &mut Option<Timestamp>) -> bool {
    let Some(StorageEvent::Queried { found: Ok(Found::Messages { messages, has_more }), .. }) = events.first() else {
        panic!("the storage was asked for a history and said {events:?}");
    };
    history.extend(messages.iter().map(|message| (message.id.to_string(), message.text.to_owned())));
    *after = messages.last();
    *has_more
}

fn posts(record: &LogRecord, channel: &str) -> History {
    let Batch::Operations { operations, .. } = &record.entry.batch else { return History::new() };
    let of_channel = operations.iter().filter(|operation| operation.channel.as_str() == channel);
    let post = |operation: &lockstep_protocol::operation::LoggedOperation| match &operation.operation.action {
        Action::Post(Post { text, .. }) => Some((operation.at.to_string(), text.as_str().to_owned())),
        _ => None, // No other operation posts.
    };
    of_channel.filter_map(post).collect()
}
