//! A crowd at the client port: the line of arrivals, and an office behind one address.

use super::fake::{READ_RECEIPT, Reply, Server};
use futures_util::FutureExt;
use futures_util::future::join_all;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Found, Proof, Refusal, Token, TokenId, TokenKind, UserName};
use lockstep_gateway::limits::arrivals::Joined;
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::limits::read_permits::ReadPermit;
use lockstep_gateway::limits::table::BACKLOG_MAX;
use lockstep_protocol::operation::Answer;
use std::future::{pending, ready};
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::sleep;

const SLOW: [(&str, &str); 1] = [("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1")];
const COOKIE: (&str, &str) = ("Cookie", "lockstep_token=lst_1");
const FIRST: (&str, &str) = ("Lockstep-Arrival", "first");
const OFFICE: usize = 30;

fn user(name: &str) -> UserName {
    UserName::new(name).expect("a name")
}

fn token() -> Token {
    Token { used_at: Some(now()), ..Token::new(user("ada"), TokenId(now()), TokenKind::Browser) }
}

/// A gateway that hears its primary. Each token is ada's.
fn serving(settings: &[(&str, &str)]) -> Server {
    let server = Server::with(settings);
    *server.fake.ready.lock().expect("a flag") = true;
    *server.fake.token.lock().expect("token") = Some(token());
    server
}

async fn session(server: &Server, headers: &[(&str, &str)]) -> Reply {
    server.send("GET", "/v1/session", headers, b"").await
}

/// Sends a request for the session, and does not wait for its answer.
async fn begin(server: &Server, headers: &str) -> TcpStream {
    let mut stream = TcpStream::connect(server.address).await.expect("connects");
    let request = format!("GET /v1/session HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{headers}\r\n\r\n");
    stream.write_all(request.as_bytes()).await.expect("it is sent");
    stream
}

/// A full backlog, and a line of over three minutes. Both end when they are dropped.
async fn crowd(server: &Server) -> (Vec<Option<ReadPermit>>, Vec<Joined<'_>>) {
    let users = Vec::from_iter((0..1_900).map(|number| user(&format!("u{number}"))));
    let permits = server.api.service.read_permits();
    let reads = users.iter().take(BACKLOG_MAX).map(|user| permits.take_pages(user.clone(), Proof::Gateway, 1));
    let reads = join_all(reads).await;

    let places = users.iter().map(|user| server.api.arrivals.join(user, BACKLOG_MAX, Instant::now())).collect();
    (reads, places)
}

/// Returns when the gateway holds a request of ada.
async fn held(server: &Server) -> TcpStream {
    let stream = begin(server, "Cookie: lockstep_token=lst_1\r\nLockstep-Arrival: again").await;
    let begun = Instant::now();
    while !server.api.arrivals.holds(&user("ada")) {
        assert!(begun.elapsed() < Duration::from_secs(20), "the request is not held");
        sleep(Duration::from_millis(1)).await;
    }
    stream
}

#[actix_rt::test]
async fn only_a_signed_in_page_that_asks_for_it_waits_for_its_turn() {
    let server = serving(&[]);
    assert_eq!(session(&server, &[COOKIE, FIRST]).await.status, 200);

    let crowd = crowd(&server).await;
    assert_eq!(session(&server, &[COOKIE, FIRST]).await.is_problem(429, "wait_your_turn").header("retry-after"), "1");
    assert_eq!(session(&server, &[COOKIE]).await.status, 200);
    assert_eq!(session(&server, &[("Lockstep-User", "ada"), FIRST]).await.status, 200);
    assert!(server.get("/metrics").await.text.contains("\nlockstep_arrivals_deferred_total 1\n"));

    let mut again = held(&server).await;
    drop(crowd);
    assert_eq!(Server::reply(&mut again).await.body["user"], "ada");
}

#[actix_rt::test]
async fn a_page_that_closes_leaves_the_line() {
    let server = serving(&[]);
    let _crowd = crowd(&server).await;
    let mut page = held(&server).await;

    page.shutdown().await.expect("it closes its side");
    Server::reply(&mut page).await.is_problem(429, "wait_your_turn");
    assert!(!server.api.arrivals.holds(&user("ada")));
    assert_eq!(server.api.arrivals.deferred.get(), 0, "it did not wait until its time was over");
}

#[actix_rt::test]
async fn a_gateway_that_stops_or_has_no_primary_holds_nobody() {
    for stops in [true, false] {
        let server = serving(&[]);
        let _crowd = crowd(&server).await;
        let mut page = held(&server).await;

        if stops {
            server.api.service.leave();
        } else {
            *server.fake.ready.lock().expect("a flag") = false;
        }
        assert_eq!(Server::reply(&mut page).await.status, 200);
    }
}

#[actix_rt::test]
async fn a_revoked_token_takes_no_further_place_of_its_owner() {
    let server = serving(&[]);
    let _crowd = crowd(&server).await;
    let _page = held(&server).await;

    *server.fake.token.lock().expect("token") = None;
    server.will_answer(Answer::Failed(Refusal::Unauthenticated.into()));
    assert_eq!(session(&server, &[COOKIE, FIRST]).await.status, 200);
}

/// Sends `OFFICE` unseen tokens before the primary gives this answer to any. Returns how many requests were served.
async fn served_at_once(lookup: Answer) -> usize {
    // On a stalled machine, the user exceeds their quota of time. The gateway then confirms a valid token once more.
    let lookups_max = if matches!(lookup, Answer::Failed(_)) { 1 } else { 2 };
    let server = Server::with(&SLOW);
    let gate = server.fake.gate.lock().await;
    let mut streams = Vec::new();
    for number in 0..OFFICE {
        for _ in 0..lookups_max {
            server.will_answer(lookup.clone());
        }
        streams.push(begin(&server, &format!("Cookie: lockstep_token=lst_{number}")).await);
    }
    server.get("/healthz").await; // The port takes its connections in order.
    drop(gate);

    let replies = join_all(streams.iter_mut().map(Server::reply)).await;
    let served = replies.iter().filter(|reply| reply.status == 200).count();
    let lookups = server.calls().len();
    assert!((served..=lookups_max * served).contains(&lookups), "{lookups} lookups for {served} served requests");
    served
}

#[actix_rt::test]
async fn an_office_comes_at_once_and_made_up_tokens_stay_limited() {
    assert_eq!(served_at_once(Answer::Read(Found::Token(token()), READ_RECEIPT)).await, OFFICE);
    assert!(served_at_once(Answer::Failed(Refusal::Unauthenticated.into())).await < OFFICE);
}

#[actix_rt::test]
async fn a_session_does_not_share_the_time_of_its_address() {
    let server = serving(&SLOW);
    let cpu = server.api.cpu().expect("the limit is on");
    let address = || ClientKey::Address { network: "127.0.0.1/32".parse().ok(), is_cluster_closed: false };
    cpu.run(address, ready(()), pin!(async { std::thread::sleep(Duration::from_millis(500)) })).await;

    // This work stays the first in the address's queue, so later work of the address would never go on.
    let work = pin!(pending::<()>());
    let mut paused = pin!(cpu.run(address, ready(()), work));
    assert!(paused.as_mut().now_or_never().is_none());
    assert_eq!(session(&server, &[COOKIE]).await.body["user"], "ada");
}

#[actix_rt::test]
async fn a_slow_read_is_awaited_while_the_primary_is_heard() {
    let fit = serving(&[]);
    let unfit = Server::start();
    let slow = fit.api.service.while_fit(sleep(Duration::from_millis(1_200)));
    let hung = unfit.api.service.while_fit(pending::<()>());

    assert_eq!(tokio::join!(slow, hung), (Some(()), None));
}
