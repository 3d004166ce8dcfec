//! Read positions on their way from a request to the cluster.

use super::fake::{Fake, ID, RECEIPT, Server, channel_name, operation};
use futures_util::future::join_all;
use lockstep_chat::{
    Action, Caller, MoveResult, Outcome, PositionMove, Proof, Refusal, RefusedMove, StorePositions, StoredMoves,
    UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_protocol::operation::Answer;
use serde_json::json;
use std::sync::Arc;

const JSON: (&str, &str) = ("Content-Type", "application/json");
const READ: &str = "1700000000.000002";

fn reader(name: &str) -> Caller {
    Caller { user: UserName::new(name).expect("a name"), proof: Proof::Gateway }
}

fn batch(names: &[&str]) -> Action {
    let moves = names.iter().map(|name| PositionMove { reader: reader(name), channel: channel_name(), id: ID });
    StorePositions { moves: moves.collect() }.into()
}

fn stored(exceptions: &[(usize, MoveResult)]) -> Answer {
    Answer::Written(Outcome::Moves(StoredMoves { at: ID, exceptions: exceptions.iter().copied().collect() }), RECEIPT)
}

fn refused(place: usize) -> Answer {
    Answer::Failed(Refusal::Moves(vec![RefusedMove { place, refusal: Box::new(Refusal::TokenTooWeak) }]).into())
}

/// Returns the errors of ada and bob, and the writes. All tasks share one thread, so both queue before the first write.
async fn mark_together(answers: Vec<Answer>) -> (Vec<Option<ServiceError>>, Vec<Action>) {
    let fake = Arc::new(Fake::default());
    fake.answers.lock().expect("answers").extend(answers);
    let service = ClientService::new(fake.clone(), SessionLimits { idle_hours: 720, lifetime_hours: 8_760 });

    let results = join_all(["ada", "bob"].map(|name| service.mark_read(reader(name), channel_name(), ID))).await;
    let writes = fake.calls.lock().expect("calls").iter().map(|call| operation(call).action.clone()).collect();
    (results.into_iter().map(Result::err).collect(), writes)
}

#[actix_rt::test]
async fn readers_share_one_write_and_a_refused_one_fails_alone() {
    let (errors, writes) = mark_together(vec![refused(0), stored(&[])]).await;
    assert_eq!(errors, [Some(ServiceError::Operation(Refusal::TokenTooWeak.into())), None]);
    assert_eq!(writes, [batch(&["ada", "bob"]), batch(&["bob"])]);
}

#[actix_rt::test]
async fn a_refusal_of_a_move_that_was_not_sent_ends_the_write() {
    let (errors, _) = mark_together(vec![refused(2)]).await;
    assert!(errors.iter().all(|error| matches!(error, Some(ServiceError::Internal(_)))), "{errors:?}");
}

#[actix_rt::test]
async fn the_answer_has_each_channel_as_it_was_sent() {
    let server = Server::start();
    server.will_answer(stored(&[(1, MoveResult::ChannelNotFound)]));
    let body = json!({ "positions": [{ "channel": "gone", "read": READ }, { "channel": "#General", "read": READ }] });

    let reply = server.send("PUT", "/v1/me/read", &[JSON], body.to_string().as_bytes()).await;
    let expected = json!({
        "positions": [{ "channel": "#General", "read": READ, "read_revision": "1700000000.000123" }],
        "refused": [{ "channel": "gone", "code": "channel_not_found" }],
    });
    assert_eq!(reply.body, expected);
}

#[actix_rt::test]
async fn a_wrong_list_of_positions_stores_nothing() {
    let server = Server::start();
    let one = |channel: &str, read: &str| json!({ "channel": channel, "read": read });
    let wrong = [
        (Vec::new(), "positions"),
        (Vec::from_iter((0..1_001).map(|number| one(&format!("c{number}"), READ))), "positions"),
        (vec![one("general", READ), one("#general", READ)], "positions"),
        (vec![one("general", READ), one("ops", "soon")], "read"),
    ];

    for (positions, field) in wrong {
        let body = json!({ "positions": positions }).to_string();
        server.send("PUT", "/v1/me/read", &[JSON], body.as_bytes()).await.names_field(field);
    }
    assert!(server.calls().is_empty());
}
