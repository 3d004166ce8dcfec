//! A gateway's check for expired messages: its requests at each cluster version, and its report of a failure.

use super::fake::{Fake, ID, READ_RECEIPT, RECEIPT};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Action, ChannelName, Expire, ExpireAt, Found, Outcome, Query, ReadDue, ReadExpired};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_jobs::retention::check;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{Answer, OperationError};
use std::sync::{Arc, Mutex};

const DAY_US: u64 = 24 * 3_600 * 1_000_000;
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
async fn retention_works_at_each_cluster_version_and_reports_each_failure() {
    let general = || ChannelName::new("general").expect("a name");
    let due = |channels| Answer::Read(Found::ChannelsToExpire(channels), READ_RECEIPT);
    let done = |at| Answer::Written(Outcome::Done(at), RECEIPT);
    let too_old = || Answer::Failed(OperationError::UpgradeUnfinished);
    let ask = || Asked::Read(Query::Due(ReadDue { now: ID }));
    let ask_9 = || Asked::Read(Query::Expired(ReadExpired { now: ID }));
    let expire_9 = |channel| Asked::Write(Expire { channel }.into());
    let probe = || expire_9(ChannelName::accounts());

    let calls = calls_of(Some(ID), vec![due(vec![general()]), done(ID), due(Vec::new())], None).await;
    assert_eq!(calls, [ask(), Asked::Write(ExpireAt { channel: general(), now: ID }.into()), ask()], "version 10");
    let calls =
        calls_of(Some(ID), vec![too_old(), due(vec![general()]), done(ID), done(ID), due(Vec::new())], None).await;
    assert_eq!(calls, [ask(), ask_9(), probe(), expire_9(general()), ask_9()], "version 9");
    assert_eq!(calls_of(Some(ID), vec![too_old(), too_old()], None).await, [ask(), ask_9()], "version 8");

    let answers = vec![too_old(), due(vec![general()]), done(Timestamp(ID.0 + DAY_US))];
    let calls = calls_of(Some(ID), answers, Some("ids are ahead of the clock; run `lockstep upgrade`")).await;
    assert_eq!(calls, [ask(), ask_9(), probe()], "version 9 would remove young messages");
    let answers = vec![due(vec![general()]), Answer::Failed(OperationError::Overloaded)];
    calls_of(Some(ID), answers, Some(&format!("were not removed: {}", OperationError::Overloaded))).await;
    assert_eq!(calls_of(None, Vec::new(), Some("clock jumped forward")).await, []);
}
