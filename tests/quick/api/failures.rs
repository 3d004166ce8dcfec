//! Requests of which one step fails in the cluster: the client learns the true reason, and can retry.

use super::fake::{Fake, ID, READ_RECEIPT, RECEIPT, Server, operation, stored_channel};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Channel, ChannelName, Conversation, Details, Found, Label, Outcome, ReadMessage, ReadTokens, Refusal, Token,
    TokenId, TokenKind, UserName,
};
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{Answer, OperationError};
use std::sync::Arc;

const JSON: (&str, &str) = ("Content-Type", "application/json");
const SESSIONS: SessionLimits = SessionLimits { idle_hours: 720, lifetime_hours: 8_760 };
const PRIVATE: &str = "GAAAAAAAAAAAAAAAAAAAA";

fn ada() -> UserName {
    UserName::new("ada").expect("a name")
}

#[actix_rt::test]
async fn adding_another_user_to_a_public_channel_explains_the_rule() {
    let server = Server::start();
    for (channel, detail) in [("general", "only members can add people"), (PRIVATE, "there is no user ada")] {
        server.will_answer(Answer::Failed(OperationError::Refused(Refusal::UserNotFound(ada()))));
        let path = format!("/v1/channels/{channel}/members");
        let reply = server.send("POST", &path, &[JSON], br#"{"handle": "ada"}"#).await;
        assert!(reply.is_problem(404, "user_not_found").text.contains(detail), "{reply:?}");
    }
}

#[actix_rt::test]
async fn sign_out_succeeds_only_if_the_token_is_no_longer_valid() {
    let server = Server::start();
    let headers = [("Cookie", "lockstep_token=lst_1"), ("Origin", "http://localhost")];
    let revoked = OperationError::Refused(Refusal::Unauthenticated);
    for (error, status) in [(OperationError::Overloaded, 503), (revoked, 200)] {
        let reply = server.will_answer(Answer::Failed(error)).send("DELETE", "/v1/session", &headers, b"").await;
        assert_eq!((reply.status, reply.headers.contains_key("set-cookie")), (status, status == 200), "{reply:?}");
    }
}

#[actix_rt::test]
async fn an_upload_in_doubt_names_the_key_that_resumes_it() {
    let server = Server::start();
    server.will_answer(Answer::Written(Outcome::Done(ID), RECEIPT));
    for _ in 0..5 {
        server.will_answer(Answer::Failed(OperationError::OutcomeUnknown));
    }
    let reply = server.send("POST", "/v1/channels/general/files?name=plan.txt", &[], b"a plan").await;
    reply.is_problem(504, "outcome_unknown");
    assert_eq!(reply.body["idempotency_key"], operation(&server.calls()[0]).owner.key.as_str());
}

#[actix_rt::test]
async fn a_slack_post_to_a_title_reports_an_outage_as_temporary() {
    let server = Server::start();
    // The use of this token is recorded already, so the gateway writes nothing.
    let token = Token { used_at: Some(Timestamp(u64::MAX)), ..Token::new(ada(), TokenId(now()), TokenKind::Browser) };
    let channel = Channel { name: ChannelName::new(PRIVATE).expect("a name"), ..stored_channel() };
    let details = Details { title: Some(Label::new("plans").expect("a title")), ..Details::default() };
    let joined = Conversation { channel, details, members: Vec::new(), newest: None, read: None, mentions: 0 };
    server.will_answer(Answer::Read(Found::Token(token), READ_RECEIPT));
    server.will_answer(Answer::Read(Found::Binding(None), READ_RECEIPT));
    server.will_answer(Answer::Read(Found::Conversations(vec![joined]), READ_RECEIPT));
    server.will_answer(Answer::Failed(OperationError::Overloaded));
    let headers = [JSON, ("Authorization", "Bearer lst_1")];
    let reply = server.send("POST", "/api/chat.postMessage", &headers, br#"{"channel": "plans", "text": "hi"}"#).await;
    assert_eq!(reply.body["error"], "service_unavailable", "{reply:?}");
}

/// In a cluster that counts as closed, the gateway allows edits regardless of `channels.edit`.
#[actix_rt::test]
async fn a_query_that_always_needs_a_token_does_not_make_the_cluster_count_as_closed() {
    let fake = Arc::new(Fake::default());
    let service = ClientService::new(fake.clone(), SESSIONS);
    let refused = Answer::Failed(OperationError::Refused(Refusal::Unauthenticated));
    fake.answers.lock().expect("answers").extend([refused.clone(), refused]);
    assert!(service.read(ReadTokens { user: ada() }).await.is_err() && !service.has_accounts());
    assert!(service.read(ReadMessage { id: ID }).await.is_err() && service.has_accounts());
}
