//! The answers of release 1's store to requests and queries, before the first keys expire and at the end.
//!
//! The requests of the log are repeated with their keys. Then follow reused keys, and requests for data that does not
//! exist.

use crate::hex;
use crate::history::{name, post};
use lockstep_actors::engine::Engine;
use lockstep_protocol::ids::{Index, RequestId, Timestamp};
use lockstep_protocol::log::{Batch, LogRecord};
use lockstep_protocol::operation::{
    Action, ChannelName, KeyOwner, Operation, OperationError, Outcome, Page, Query, UserName,
};
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use serde::Serialize;

/// The serialized form of [`Verdict`].
#[derive(Serialize)]
enum Said {
    Valid(ChannelName),
    Known(Outcome, Index),
    Failed(OperationError),
}

fn encoded<T: Serialize>(value: &T) -> String {
    hex(&postcard::to_stdvec(value).expect("encodes"))
}

/// The operations of the log. A large entry contributes only its first one and its last two.
fn repeated(records: &[LogRecord]) -> Vec<Operation> {
    let mut found = Vec::new();
    for record in records {
        let Batch::Operations { operations, .. } = &record.entry.batch else { continue };
        let mut operations: Vec<_> = operations.iter().map(|logged| logged.operation.clone()).collect();
        if operations.len() > 5 {
            operations.drain(1..operations.len() - 2);
        }
        found.extend(operations);
    }
    found
}

fn others(famous: Timestamp) -> Vec<Operation> {
    let ask = |user, key, action| Operation { owner: KeyOwner::new(user, key).expect("a key"), action };
    let post_nowhere = Action::Post { channel: name("nowhere"), text: post_text(), create_channel: false };
    vec![
        ask("ada", "lost", post("general", "aborted, whatever it was")),
        ask("bob", "018bcfe5-6802-7000-8000-000000000003", post("general", "aborted")),
        ask("ada", "after", post("busy", "another text under a known key")),
        ask("ada", "new", Action::Star { id: famous }),
        ask("ada", "new", Action::Star { id: Timestamp(7) }),
        ask("ada", "new", Action::Unstar { id: Timestamp(7) }),
        ask("ada", "new", post_nowhere),
        ask("ada", "new", post("nowhere", "hello")),
        ask("ada", "new", Action::CreateChannel { channel: name("nowhere") }),
    ]
}

fn post_text() -> lockstep_protocol::operation::Text {
    lockstep_protocol::operation::Text::new("hello").expect("a text")
}

fn queries(first: Timestamp, famous: Timestamp) -> Vec<Query> {
    let page = |limit, ascending| Page { limit, before: None, after: None, ascending };
    let between = Page { before: Some(famous), after: Some(first), ..page(3, false) };
    let bob = Some(UserName::new("bob").expect("a name"));
    let history = |channel, page| Query::History { channel: name(channel), page };
    let stars = |channel, user, page| Query::Stars { channel: name(channel), user, page };
    vec![
        history("general", page(100, false)),
        history("general", page(5, true)),
        history("random", between),
        history("nowhere", page(100, false)),
        stars("general", None, page(100, false)),
        stars("general", bob, page(1, true)),
        stars("nowhere", None, page(100, false)),
        Query::Message { id: first },
        Query::Message { id: famous },
        Query::Message { id: Timestamp(7) },
        Query::Channels { limit: 2, after: None },
        Query::Channels { limit: 2, after: Some(name("general")) },
        Query::Channel { channel: name("random") },
        Query::Channel { channel: name("nowhere") },
    ]
}

fn examined(storage: &mut Storage<Engine>, operation: Operation) -> String {
    let question = encoded(&operation);
    let examine = StorageRequest::Examine { round: 1, operations: vec![operation] };
    let mut events = storage.perform(vec![examine]).expect("reads");
    let Some(StorageEvent::Examined { mut verdicts, .. }) = events.pop() else { panic!("it examines") };
    let said = match verdicts.pop().expect("one") {
        Verdict::Valid(channel) => Said::Valid(channel),
        Verdict::Known(outcome, index) => Said::Known(outcome, index),
        Verdict::Failed(error) => Said::Failed(error),
    };
    format!("examine {question} {}\n", encoded(&said))
}

fn queried(storage: &mut Storage<Engine>, query: Query) -> String {
    let question = encoded(&query);
    let ask = StorageRequest::Query { request: RequestId(1), query };
    let mut events = storage.perform(vec![ask]).expect("reads");
    let Some(StorageEvent::Queried { found, .. }) = events.pop() else { panic!("it answers") };
    format!("query {question} {}\n", encoded(&found))
}

/// `questions.txt`: a kind, the question, and the answer.
pub fn asked(storage: &mut Storage<Engine>, records: &[LogRecord]) -> String {
    let instants = |record: &LogRecord| match &record.entry.batch {
        Batch::Operations { operations, .. } => operations.iter().map(|logged| logged.at).collect(),
        _ => Vec::new(),
    };
    let posts: Vec<_> = records.iter().map(instants).filter(|instants| !instants.is_empty()).collect();
    let (first, famous) = (posts[2][0], posts[posts.len() - 2][0]);
    let operations = repeated(records).into_iter().chain(others(famous));
    let mut lines: String = operations.map(|operation| examined(storage, operation)).collect();
    lines.extend(queries(first, famous).into_iter().map(|query| queried(storage, query)));
    lines
}
