//! Proxies that sign users in: which requests may name a user without a token.

use super::fake::{READ_RECEIPT, Server, page, written};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Caller, Found, Proof, Query, Refusal, UserName};
use lockstep_protocol::operation::Answer;

/// A gateway of a cluster with accounts, which has heard that it is closed.
async fn closed(trusted: &str) -> Server {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__SIGN_IN_PROXIES", trusted)]);
    *server.fake.has_accounts.lock().expect("access") = true;
    assert_eq!(server.get("/v1/session").await.body["cluster"], "closed");
    server
}

fn history() -> Answer {
    Answer::Read(Found::Messages { messages: page(&[]), has_more: false }, READ_RECEIPT)
}

#[actix_rt::test]
async fn rights_a_closed_cluster_believes_a_name_that_a_trusted_proxy_gives() {
    let (path, named) = ("/v1/channels/%23general/messages", [("Lockstep-User", "ada")]);
    for (trusted, is_believed) in [("127.0.0.1", true), ("10.0.0.0/8", false)] {
        let server = closed(trusted).await;
        server.will_answer(history()).send("GET", path, &named, b"").await;
        server.will_answer(written()).send("POST", path, &named, b"text=hi").await;
        let calls = server.calls();
        let [.., ClientRequest::Read(read), write] = &calls[..] else { panic!("{calls:?}") };
        let caller = Caller { user: UserName::new("ada").expect("a name"), proof: Proof::Gateway };
        let by_ada = matches!(read, Query::By(by, _) if *by == caller);
        let is_proven = matches!(write, ClientRequest::ProvenWrite(Proof::Gateway, _));
        assert_eq!((by_ada, is_proven), (is_believed, is_believed), "{trusted}: {calls:?}");
    }
}

#[actix_rt::test]
async fn rights_a_refused_write_tells_the_gateway_that_the_cluster_was_closed() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__SIGN_IN_PROXIES", "127.0.0.1")]);
    assert_eq!(server.get("/v1/session").await.body["cluster"], "open");
    *server.fake.has_accounts.lock().expect("access") = true;
    for answer in [Answer::Failed(Refusal::Unauthenticated.into()), written()] {
        let named = [("Lockstep-User", "ada")];
        server.will_answer(answer).send("POST", "/v1/channels/%23general/messages", &named, b"text=hi").await;
    }
    let calls = server.calls();
    assert!(matches!(calls.last(), Some(ClientRequest::ProvenWrite(Proof::Gateway, _))), "{calls:?}");
}

/// The proxy adds the name to every request of a browser that is signed in, whatever page sent it.
#[actix_rt::test]
async fn rights_a_page_of_another_website_cannot_write_through_a_trusted_proxy() {
    let server = closed("127.0.0.1").await;
    let headers = [("Lockstep-User", "ada"), ("Sec-Fetch-Site", "cross-site"), ("Content-Type", "application/json")];
    let refused = server.send("POST", "/v1/channels/general/messages", &headers, br#"{"text": "hi"}"#).await;
    assert_eq!((refused.status, &refused.body["code"]), (403, &"foreign_origin".into()), "{refused:?}");
}

#[actix_rt::test]
async fn the_rate_limit_counts_the_address_that_a_forwarding_proxy_names() {
    for (proxies, is_shared) in [("127.0.0.1", false), ("10.0.0.0/8", true)] {
        let limit = ("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1");
        let remote = ("LOCKSTEP__GATEWAY__ALLOW_REMOTE_WITHOUT_ACCOUNTS", "true");
        let server = Server::with(&[("LOCKSTEP__GATEWAY__FORWARDING_PROXIES", proxies), limit, remote]);
        let mut is_limited = false;
        for client in 0..50 {
            let named = format!("192.0.2.{client}");
            is_limited |= server.send("GET", "/v1/session", &[("X-Forwarded-For", &named)], b"").await.status == 429;
        }
        assert_eq!(is_limited, is_shared, "{proxies}");
    }
}
