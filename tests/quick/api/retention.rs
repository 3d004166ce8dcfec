//! A gateway's check for expired messages: its requests, and its report of a failure.

use super::fake::{Fake, ID, READ_RECEIPT, RECEIPT};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Action, ChannelName, ExpireAt, Found, Outcome, Query, ReadDue};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_jobs::retention::check;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{Answer, OperationError};
use std::sync::{Arc, Mutex};

const SESSIONS: SessionLimits = SessionLimits { idle_hours: 1, lifetime_hours: 1 };

#[derive(Debug, PartialEq)]
enum Asked {
    Read(Query),
    Write(Action),
}

/// Runs one check with these answers. Asserts that it fails with this warning, or else not at all.
async fn calls_of(now: Option<Timestamp>, answers: Vec<Answer>, warning: Option<&str>) -> Vec<Asked> {
    let fake = Arc::new(Fake { answers: Mutex::new(answers.into()), ..Fake::default() });
    match check(&ClientService::new(fake.clone(), SESSIONS), now).await {
        Ok(()) => assert_eq!(warning, None),
        Err(cause) => assert!(warning.is_some_and(|part| cause.contains(part)), "{cause}"),
    }

    let calls = fake.calls.lock().expect("calls");
    let plain = |call: &ClientRequest| match call {
        ClientRequest::Read(query) => Asked::Read(query.split().1.clone()),
        write => Asked::Write(write.operation().expect("a write").action.clone()),
    };
    calls.iter().map(plain).collect()
}

#[actix_rt::test]
async fn retention_removes_what_is_due_and_reports_each_failure() {
    let general = || ChannelName::new("general").expect("a name");
    let due = |channels| Answer::Read(Found::ChannelsToExpire(channels), READ_RECEIPT);
    let done = |at| Answer::Written(Outcome::Done(at), RECEIPT);
    let ask = || Asked::Read(Query::Due(ReadDue { now: ID }));

    let calls = calls_of(Some(ID), vec![due(vec![general()]), done(ID), due(Vec::new())], None).await;
    assert_eq!(calls, [ask(), Asked::Write(ExpireAt { channel: general(), now: ID }.into()), ask()]);

    let answers = vec![due(vec![general()]), Answer::Failed(OperationError::Overloaded)];
    calls_of(Some(ID), answers, Some(&format!("were not removed: {}", OperationError::Overloaded))).await;
    assert_eq!(calls_of(None, Vec::new(), Some("clock jumped forward")).await, []);
}
