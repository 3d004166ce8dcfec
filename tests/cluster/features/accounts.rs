//! Accounts on real processes: sign-in and revoked tokens. `rights.rs` tests the permissions of every route.

use crate::support::accounts::{Person, closed, create_channel, operator};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write as _};
use std::net::TcpStream;
use std::time::Duration;

#[test]
fn rights_a_revoked_token_is_refused_at_every_gateway_and_its_stream_ends() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    create_channel(&cluster, "general");
    let (admin, member) = (&tokens["admin"], &tokens["member"]);
    let post = |text: &str| {
        let body = json!({ "text": text });
        let request = Request::with_body("POST", "/v1/channels/general/messages", &body).with("Authorization", admin);
        let reply = cluster.client(0).send(&request).expect("an answer");
        assert_eq!((reply.status, &reply.json["message"]["user"]), (201, &json!("ada")));
    };
    let mut stream = TcpStream::connect(cluster.client_ports[1]).expect("a connection");
    stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a limit");
    write!(stream, "GET /v1/events HTTP/1.1\r\nHost: test\r\nAuthorization: {member}\r\n\r\n").expect("sent");
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    assert!(lines.by_ref().any(|line| line.starts_with("id: ")), "the stream has begun");
    post("before");
    assert!(lines.by_ref().any(|line| line.contains("before")));

    let read = Request::new("GET", "/v1/channels/general/messages").with("Authorization", member);
    assert_eq!(cluster.client(1).send(&read).expect("an answer").status, 200);
    let listed = operator(&cluster, &["token", "list", "bob"]);
    let all = listed["tokens"].as_array().expect("tokens");
    let id = all.iter().find(|token| token["name"] == "member").and_then(|token| token["id"].as_str());
    operator(&cluster, &["token", "revoke", "bob", id.expect("an id")]);
    for gateway in 0..2 {
        assert_eq!(cluster.client(gateway).send(&read).expect("an answer").status, 401, "gateway {gateway}");
    }
    post("after");
    // The last chunk of the answer has no bytes.
    let rest: Vec<_> = lines.take_while(|line| line != "0").filter(|line| line.starts_with("data: ")).collect();
    assert!(rest.len() == 1 && rest[0].contains("signed_out"), "{rest:?}");
}

/// Adds an account, and returns the secret of its password link.
fn add_user(cluster: &Cluster, arguments: &[&str]) -> String {
    let link = operator(cluster, &[&["user", "add"], arguments].concat());
    link["link"].as_str().and_then(|link| link.rsplit_once('/')).expect("a link").1.to_owned()
}

#[test]
fn rights_of_simultaneous_password_changes_one_succeeds_and_the_others_learn_why_not() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let by_link = json!({ "secret": add_user(&cluster, &["ada"]), "password": "correct horse battery" });
    let by_password = json!({ "old": "correct horse battery", "password": "another horse battery" });
    for (body, code) in [(by_link, "dead_link"), (by_password, "wrong_password")] {
        let request = &Request::with_body("POST", "/v1/password", &body).with("Lockstep-User", "ada");
        let mut answers = std::thread::scope(|scope| {
            let clients = [0, 1, 0, 1].map(|gateway| cluster.client(gateway));
            let sent = clients.map(|mut client| scope.spawn(move || client.send(request).expect("an answer")));
            sent.map(|thread| thread.join().expect("no panic"))
        });
        answers.sort_by_key(|answer| answer.status);
        assert_eq!(answers[0].status, 200);
        assert_eq!(answers[1..].iter().map(|answer| answer.code()).collect::<Vec<_>>(), [code; 3]);
    }
}

#[test]
fn rights_people_sign_in_with_a_password_and_keep_what_their_name_wrote_before() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let early = Request::post("/v1/channels/general/messages", "from the open cluster").with("Lockstep-User", "ada");
    assert_eq!(cluster.client(0).send(&early).expect("an answer").status, 201);
    let secret = add_user(&cluster, &["ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let ask = |path: &str, body: Value, cookie: &str| {
        let request = Request::with_body("POST", path, &body).with("Cookie", cookie);
        cluster.client(1).send(&request).expect("an answer")
    };
    let password = json!({ "secret": secret, "password": "correct horse battery" });
    let begun = ask("/v1/password", password.clone(), "");
    assert_eq!((begun.status, &begun.json["user"]), (200, &json!("ada")));
    assert_eq!(ask("/v1/password", password, "").code(), "dead_link", "a link works once");
    assert_eq!(ask("/v1/session", json!({ "handle": "ada", "password": "wrong" }), "").code(), "wrong_password");
    assert_eq!(ask("/v1/session", json!({ "handle": "ada" }), "").code(), "invalid_argument");
    let again = ask("/v1/session", json!({ "handle": "ada", "password": "correct horse battery" }), "");
    let cookie = again.header("set-cookie").and_then(|cookie| cookie.split(';').next()).expect("a cookie").to_owned();
    let star = |cookie: &str| {
        let read = Request::new("GET", "/v1/channels/general/messages").with("Cookie", cookie);
        let page = cluster.client(0).send(&read).expect("an answer");
        let id = page.json["messages"][0]["id"].as_str().unwrap_or("1700000000.000002").to_owned();
        let path = format!("/v1/messages/{id}/star");
        cluster.client(0).send(&Request::new("PUT", &path).with("Cookie", cookie)).expect("an answer")
    };
    let starred = star(&cookie);
    assert_eq!(starred.json["message"]["starred_by"], json!(["ada"]), "{starred:?}");
    assert_eq!(starred.json["message"]["text"], "from the open cluster");
    let out = cluster.client(0).send(&Request::new("DELETE", "/v1/session").with("Cookie", &cookie));
    assert_eq!(out.expect("an answer").status, 200);
    assert_eq!(star(&cookie).status, 401, "a session that was ended is over at every gateway");
}

#[test]
fn the_session_of_an_account_allows_edits_in_an_open_cluster() {
    let cluster = Cluster::ready(SMALL);
    operator(&cluster, &["user", "add", "ada"]);
    let made = operator(&cluster, &["token", "create", "ada", "laptop"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    let session = cluster.insist(&Request::new("GET", "/v1/session").with("Authorization", &bearer)).json;
    assert_eq!((&session["cluster"], &session["edits"]), (&json!("open"), &json!(true)));
}

#[test]
fn a_new_webhook_counts_as_never_used() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    ada.posts("general", &json!({ "text": "hello" }));
    ada.does("POST", "/v1/webhooks", &json!({ "channel": "general" }));
    let listed = ada.does("GET", "/v1/webhooks", &Value::Null);
    assert_eq!(
        (listed["webhooks"][0]["channel"].as_str(), listed["webhooks"][0]["used_at"].as_str()),
        (Some("general"), None)
    );
}
