//! The answers of release 2's store to repeated requests, and to every kind of query.

use crate::encoded;
use crate::history::History;
use crate::story::{Known, PRIVATE, hash, name, user};
use lockstep_protocol::ids::{Index, RequestId};
use lockstep_protocol::operation::{Caller, ChannelName, Found, OperationError, Outcome, Page, Proof, Query, Term};
use lockstep_protocol::storage::{StorageEvent, StorageRequest, Verdict};
use serde::Serialize;

/// The serialized form of [`Verdict`].
#[derive(Serialize)]
enum Said {
    Valid(ChannelName),
    Known(Outcome, Index),
    Failed(OperationError),
}

/// Lines of `questions.txt`: each request of the log again, with its key and an operator's proof.
pub fn repeated(history: &mut History) -> String {
    let mut lines = String::new();
    for operation in history.operations() {
        let said = match history.verdict(&operation) {
            Verdict::Valid(channel) => Said::Valid(channel),
            Verdict::Known(outcome, index) => Said::Known(outcome, index),
            Verdict::Failed(error) => Said::Failed(error),
        };
        lines += &format!("{} proven {} {}\n", history.records.len(), encoded(&operation), encoded(&said));
    }
    lines
}

pub fn queries(known: &Known) -> Vec<Query> {
    let (page, limit) = (Page { limit: 100, before: None, after: None, ascending: false }, 100);
    let by = |name, proof, query| Query::By(Caller { user: user(name), proof }, Box::new(query));
    let history = |channel| Query::History { channel: name(channel), page };
    let terms = vec![Term::Words("deploy".into()), Term::From(user("ada")), Term::In(name("general"))];
    let of_bob = [
        history("general"),
        history("moved"),
        history("again"),
        history(PRIVATE),
        history("typo"),
        Query::Stars { channel: name("general"), user: None, page },
        Query::Message { id: known.thread },
        Query::Channels { limit, after: None },
        Query::Channel { channel: name("general") },
        Query::StarsOf { user: user("bob"), page },
        Query::Access,
        Query::Joined(user("bob")),
        Query::Members { channel: name(PRIVATE), limit, after: None },
        Query::Tokens(user("bob")),
        Query::WithoutHiddenReplies { channel: name("general"), page },
        Query::Replies { id: known.thread, page },
        Query::Search { terms, page },
        Query::File(known.file),
        Query::FilePart(known.file, 3),
    ];
    let of_operator = [
        Query::Token(*hash(10)),
        Query::Password(user("bob")),
        Query::Accounts { limit, after: None },
        Query::Audit { limit, before: None },
        Query::Expired(known.thread),
    ];
    let mut queries = vec![history("general"), by("u1", Proof::Gateway, history(PRIVATE))];
    queries.extend(of_bob.map(|query| by("bob", Proof::Token(*hash(10)), query)));
    queries.extend(of_operator.map(|query| by("operator", Proof::Operator, query)));
    queries
}

/// Lines of `questions.txt`, and the results in them.
pub fn asked(history: &mut History, queries: &[Query]) -> (String, Vec<Found>) {
    let (mut lines, mut results) = (String::new(), Vec::new());
    for query in queries {
        let ask = StorageRequest::Query { request: RequestId(1), query: query.clone() };
        let mut events = history.storage.perform(vec![ask]).expect("reads");
        let Some(StorageEvent::Queried { found, .. }) = events.pop() else { panic!("it answers") };
        lines += &format!("{} query {} {}\n", history.records.len(), encoded(query), encoded(&found));
        results.extend(found);
    }
    (lines, results)
}
