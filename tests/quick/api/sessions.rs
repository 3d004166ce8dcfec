//! The end of sessions and links, pauses after wrong passwords, and stored hashes. These tests set the times themselves.

use super::fake::{READ_RECEIPT, Server};
use argon2::{Argon2, PasswordHasher};
use awc::ws::{Frame, Message};
use futures_util::{SinkExt, StreamExt};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Found, Label, Password, Scope, Token, TokenId, TokenKind, UserName};
use lockstep_gateway::auth::passwords::{Attempt, Passwords, Verdict};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::limits::logins::{LoginKey, LoginThrottle};
use lockstep_protocol::feed::{Feed, Page, Position};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::Answer;
use serde_json::{Value, json};
use std::net::{IpAddr, Ipv4Addr};
use std::time::{Duration, Instant};

const HOUR_US: u64 = 3_600_000_000;
const DAY_US: u64 = 24 * HOUR_US;
const COOKIE: (&str, &str) = ("Cookie", "lockstep_token=lst_1");

fn ada() -> UserName {
    UserName::new("ada").expect("a name")
}

fn token(kind: TokenKind, age_us: u64, idle_us: u64) -> Token {
    Token {
        used_at: Some(Timestamp(now().0 - idle_us)),
        ..Token::new(ada(), TokenId(Timestamp(now().0 - age_us)), kind)
    }
}

fn store(server: &Server, token: Token) {
    *server.fake.token.lock().expect("token") = Some(token);
}

#[actix_rt::test]
async fn an_office_with_new_tokens_does_not_use_up_the_rate_of_its_address() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1")]);
    store(&server, token(TokenKind::Browser, 0, 0));
    for number in 0..20 {
        let cookie = format!("lockstep_token=lst_{number}");
        assert_eq!(server.send("GET", "/v1/session", &[("Cookie", &cookie)], b"").await.body["user"], "ada");
    }
}

#[actix_rt::test]
async fn a_socket_that_opens_with_a_new_token_counts_for_the_token_and_not_for_its_address() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1")]);
    store(&server, token(TokenKind::Browser, 0, 0));
    for number in 0..20 {
        let request = awc::Client::new().ws(format!("http://{}/v1/socket?events=false", server.address));
        let opened = request.header("Cookie", format!("lockstep_token=lst_{number}")).connect().await;
        let (_, mut socket) = opened.expect("the socket opens");
        socket.send(Message::Text(r#"{"n": 1, "path": "/v1/session"}"#.into())).await.expect("it is sent");
        let Some(Ok(Frame::Text(answer))) = socket.skip(1).next().await else { panic!("no answer after the hello") };
        assert_eq!(serde_json::from_slice::<Value>(&answer).expect("JSON")["status"], 200, "socket {number}");
    }
}

#[actix_rt::test]
async fn a_session_ends_when_it_is_idle_or_old() {
    let program = TokenKind::Program { name: Label::new("bot").expect("a name"), scope: Scope::All };
    let short = [("LOCKSTEP__SESSIONS__IDLE_HOURS", "2"), ("LOCKSTEP__SESSIONS__LIFETIME_HOURS", "8")];
    for (settings, token, is_valid) in [
        (&[][..], token(TokenKind::Browser, 364 * DAY_US, 29 * DAY_US), true),
        (&[], token(TokenKind::Browser, 31 * DAY_US, 31 * DAY_US), false),
        (&[], Token { used_at: None, ..token(TokenKind::Browser, 31 * DAY_US, 0) }, false),
        (&[], token(TokenKind::Browser, 366 * DAY_US, 0), false),
        (&[], token(program, 1_000 * DAY_US, 1_000 * DAY_US), true),
        (&short, token(TokenKind::Browser, 7 * HOUR_US, HOUR_US), true),
        (&short, token(TokenKind::Browser, 7 * HOUR_US, 3 * HOUR_US), false),
        (&short, token(TokenKind::Browser, 9 * HOUR_US, 0), false),
    ] {
        let server = Server::with(settings);
        store(&server, token.clone());
        let session = server.send("GET", "/v1/session", &[COOKIE], b"").await;
        assert_eq!(session.body["user"] == "ada", is_valid, "{token:?}");
        if !is_valid {
            server.send("GET", "/v1/channels", &[COOKIE], b"").await.is_problem(401, "unauthenticated");
            assert_eq!(server.get("/api/auth.test?token=lst_1").await.body["error"], "invalid_auth");
            assert_eq!(server.calls(), [], "neither a use nor the end is stored, so a wrong clock leaves no trace");
        }
    }
}

#[actix_rt::test]
async fn the_list_of_tokens_leaves_out_ended_sessions() {
    let server = Server::start();
    let valid = token(TokenKind::Browser, 0, 0);
    store(&server, valid.clone());
    let both = vec![valid.clone(), token(TokenKind::Browser, 40 * DAY_US, 40 * DAY_US)];
    server.will_answer(Answer::Read(Found::Tokens(both), READ_RECEIPT));
    let listed = server.send("GET", "/v1/tokens", &[COOKIE], b"").await.body;
    assert_eq!((&listed["tokens"][0]["id"], &listed["tokens"][1]), (&json!(valid.id.to_string()), &Value::Null));
}

/// Returns after `signed_out` and the end of the stream. False if the session had ended before the stream began.
async fn follow_to_the_end(path: &str, left_us: u64) -> bool {
    let server = Server::start();
    let through = Position::after_entry(ViewNumber(3), Index(10));
    server.fake.feeds.lock().expect("feeds").push_back(Feed::Page(Page { events: vec![], views: vec![], through }));
    server.will_answer(Answer::Read(Found::Visibility(Box::default()), READ_RECEIPT));
    let session = token(TokenKind::Browser, 365 * DAY_US - left_us, 0);
    store(&server, session.clone());
    let heard = if path == "/v1/events" {
        let reply = server.send("GET", path, &[COOKIE], b"").await;
        (reply.status == 200).then_some(reply.text)
    } else {
        let request = awc::Client::new().ws(format!("http://{}{path}", server.address)).header(COOKIE.0, COOKIE.1);
        let Ok((_, socket)) = request.connect().await else { return false };
        let frames = tokio::time::timeout(Duration::from_secs(60), socket.collect::<Vec<_>>()).await;
        Some(format!("{:?}", frames.expect("the socket ends")))
    };
    let Some(heard) = heard else { return false };
    assert!(heard.contains("signed_out") && now().0 >= session.id.0.0 + 365 * DAY_US, "{path}: {heard}");
    true
}

#[actix_rt::test]
async fn streams_and_sockets_end_with_their_session() {
    let follow = async |path| {
        // A busy machine needs more time to open the stream.
        for left_s in [1, 4, 15] {
            if follow_to_the_end(path, left_s * 1_000_000).await {
                return;
            }
        }
        panic!("{path} never opened");
    };
    futures_util::future::join_all(["/v1/events", "/v1/socket", "/v1/socket?events=false"].map(follow)).await;
}

#[actix_rt::test]
async fn a_link_ends_after_a_week_although_ids_are_ahead() {
    let server = Server::start();
    let secret = secrets::generate_link_secret().expect("a secret");
    assert!(secrets::link_created_at(&secret).is_some_and(|at| at <= now() && now().0 - at.0 < HOUR_US));
    store(&server, Token::new(ada(), TokenId(Timestamp(now().0 + 60 * DAY_US)), TokenKind::Link));
    let without_time = secrets::generate_token().expect("a secret");
    let old = format!("{without_time}{:016x}", now().0 - 8 * DAY_US);
    // A usable link gets as far as the check of the password.
    for (secret, code) in [(old, "dead_link"), (secret, "invalid_argument"), (without_time, "invalid_argument")] {
        let body = json!({ "secret": secret, "password": "short" }).to_string();
        let reply = server.send("POST", "/v1/password", &[("Content-Type", "application/json")], body.as_bytes()).await;
        assert_eq!(reply.body["code"], code);
    }
}

#[actix_rt::test]
async fn an_old_session_of_single_sign_on_creates_no_token_and_sets_no_address() {
    let server = Server::with(&[
        ("LOCKSTEP__MAIL__HOST", "localhost"),
        ("LOCKSTEP__MAIL__FROM", "chat@example.org"),
        ("LOCKSTEP__GATEWAY__URL", "http://localhost"),
    ]);
    server.fake.sign_in.lock().expect("a state").is_connected = true;
    // After a wrong clock, the id of an old session can look recent, and its start can lie in the future.
    store(&server, token(TokenKind::Browser, 0, 0));
    let headers = [COOKIE, ("Content-Type", "application/json")];
    for start_us in [now().0 + 60 * DAY_US, now().0 - HOUR_US / 6] {
        *server.fake.session_start.lock().expect("a time") = Some(Timestamp(start_us));
        server.send("POST", "/v1/tokens", &headers, br#"{"name": "x"}"#).await.is_problem(403, "sign_in_needed");
    }
    for found in [Found::ChannelName(super::fake::channel_name()), Found::Password(None)] {
        server.will_answer(Answer::Read(found, READ_RECEIPT));
    }
    server
        .send("PUT", "/v1/me/email", &headers, br#"{"email": "x@example.org"}"#)
        .await
        .is_problem(403, "sign_in_needed");
}

fn login(user: &str, address: u32) -> LoginKey {
    LoginKey { user: user.to_owned(), address: Some(IpAddr::from(Ipv4Addr::from_bits(address)).into()) }
}

#[test]
fn pauses_double_up_to_a_minute_and_end_with_a_right_password() {
    let mut throttle = LoginThrottle::default();
    let mut at = Instant::now();
    let ada = login("ada", 1);
    let pauses = [(); 12].map(|()| {
        let begins = throttle.wrong(&ada, at);
        let pause = throttle.pause(&ada, at);
        assert_eq!((begins, throttle.pause(&login("ada", 2), at)), (pause.as_secs() == 2, Duration::ZERO));
        at += pause;
        pause.as_secs()
    });
    assert_eq!(pauses, [0, 0, 0, 0, 0, 2, 4, 8, 16, 32, 60, 60]);
    throttle.right(&ada, at);
    throttle.wrong(&ada, at);
    assert_eq!(throttle.pause(&ada, at), Duration::ZERO);
}

#[test]
fn the_count_of_an_address_drains_and_right_passwords_renew_no_pause() {
    let mut throttle = LoginThrottle::default();
    let begun = Instant::now();
    let new = login("new", 1);
    throttle.right(&login("ada", 1), begun);
    for n in 0..101 {
        throttle.wrong(&login(&format!("user-{n}"), 1), begun);
    }
    assert_eq!(
        [throttle.pause(&new, begun), throttle.pause(&login("ada", 1), begun)].map(|pause| pause.as_secs()),
        [2, 0]
    );
    let later = begun + Duration::from_secs(2);
    throttle.right(&login("bob", 1), later);
    assert_eq!(throttle.pause(&new, later), Duration::ZERO);
    for minute in 1..1_000 {
        let at = begun + Duration::from_secs(60 * minute);
        throttle.wrong(&login(&format!("typo-{minute}"), 1), at);
        assert_eq!(throttle.pause(&new, at), Duration::ZERO, "minute {minute}");
    }
}

#[test]
fn guesses_from_many_addresses_pause_a_user_only_at_unfamiliar_ones() {
    let mut throttle = LoginThrottle::default();
    let at = Instant::now();
    throttle.right(&login("ada", 0), at);
    let tested = (1..1_000).take_while(|address| {
        let is_free = throttle.pause(&login("ada", *address), at).is_zero();
        throttle.wrong(&login("ada", *address), at);
        is_free
    });
    assert_eq!(tested.count(), 201);
    assert_eq!(throttle.pause(&login("ada", 0), at), Duration::ZERO);
}

fn attempt(typed: &str, stored: Option<Password>) -> Attempt {
    Attempt { user: ada(), address: None, typed: typed.to_owned(), stored }
}

#[actix_rt::test]
async fn hashes_of_passwords_as_they_were_typed_still_work() {
    let composed = "\u{e9}t\u{e9} 123456";
    let decomposed = "e\u{301}te\u{301} 123456";
    let mixed = "\u{e9}te\u{301} 123456";
    for (set, typed) in [(decomposed, composed), (mixed, mixed), ("1234567890", "1234567890")] {
        let hash = Argon2::default().hash_password_with_salt(set.as_bytes(), &[1; 16]).expect("a hash").to_string();
        let verdict = Passwords::default().check(attempt(typed, Password::new(&hash).ok())).await;
        assert_eq!(verdict, Ok(Verdict::Right), "{set:?}");
    }
}

#[actix_rt::test]
async fn tries_that_come_together_are_counted_one_by_one() {
    let passwords = Passwords::default();
    let verdicts = futures_util::future::join_all((0..20).map(|_| passwords.check(attempt("wrong", None)))).await;
    let tested = verdicts.iter().filter(|verdict| verdict.is_ok()).count();
    assert!((6..=8).contains(&tested), "{tested} of 20 were tested");
}
