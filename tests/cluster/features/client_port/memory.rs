//! One client with many connections holds little of a gateway's memory, and harms no other client.

use crate::support::accounts::{create_channel, operator};
use crate::support::client_port::{PASSWORD, admin, get, send};
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, SMALL};
use crate::support::memory::growth_mib;
use crate::support::web_socket::{TEXT, Wire, header};
use flate2::Compression;
use flate2::write::GzEncoder;
use serde_json::json;
use std::io::{Read, Write};
use std::net::TcpStream;

const MIB: usize = 1 << 20;
const MESSAGES: &str = "/v1/channels/general/messages";

/// A cluster with accounts, and the cookies of ada and eve.
fn closed() -> (Cluster, String, String) {
    let cluster = Cluster::ready(SMALL);
    create_channel(&cluster, "general");
    let (ada, eve) = (admin(&cluster, "ada"), admin(&cluster, "eve"));
    assert_eq!(cluster.post("general", "welcome").status, 201);
    operator(&cluster, &["auth", "on"]);
    assert_eq!(get(&cluster, MESSAGES, &[]).status, 401, "the gateway learns that the cluster is closed");
    for cookie in [&ada, &eve] {
        assert_eq!(get(&cluster, "/v1/me", &[("Cookie", cookie)]).status, 200);
    }
    (cluster, ada, eve)
}

/// Sends the bytes, or as many as the gateway takes.
fn stall(cluster: &Cluster, head: &str, body: &[u8]) -> TcpStream {
    let mut stream = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    stream.set_read_timeout(Some(WIDE)).expect("a timeout");
    let head = format!("{head}\r\nHost: {}\r\n\r\n", cluster.client_ports[0]);
    let _ = stream.write_all(head.as_bytes()).and_then(|()| stream.write_all(body));
    stream
}

fn gzip(text: &str) -> Vec<u8> {
    let mut packer = GzEncoder::new(Vec::new(), Compression::best());
    packer.write_all(text.as_bytes()).expect("memory");
    packer.finish().expect("memory")
}

fn post_long(cluster: &Cluster, cookie: &str, letter: &str) {
    let body = json!({ "text": letter.repeat(40_000) });
    assert_eq!(send(cluster, ("POST", MESSAGES), &body, &[("Cookie", cookie)]).status, 201);
}

#[test]
fn bodies_of_strangers_that_never_end_hold_little_and_people_still_sign_in() {
    let (cluster, ada, _) = closed();
    let mut held = Vec::new();
    let growth = growth_mib(&cluster, || {
        for path in [MESSAGES, "/v1/session", "/api/chat.postMessage"].repeat(70) {
            let head = format!("POST {path} HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: {MIB}");
            let head = if held.len() % 2 == 0 { head } else { head + "\r\nUpgrade: websocket" };
            held.push(stall(&cluster, &head, &vec![b' '; MIB - 1]));
        }
        post_long(&cluster, &ada, "x");
    });
    assert!(growth < 100, "{growth} MiB");
    let sign_in = json!({ "handle": "ada", "password": PASSWORD });
    assert_eq!(send(&cluster, ("POST", "/v1/session"), &sign_in, &[]).status, 200);
}

#[test]
#[ignore = "half a minute or more"]
fn a_user_who_reads_no_answers_is_refused_and_others_are_served() {
    let (cluster, ada, eve) = closed();
    // Each of these characters takes six bytes in JSON.
    (0..30).for_each(|_| post_long(&cluster, &eve, "\u{1}"));
    let mut held = Vec::new();
    let is_refused = (0..60).any(|_| {
        let (mut stream, mut status) =
            (stall(&cluster, &format!("GET {MESSAGES} HTTP/1.1\r\nCookie: {eve}"), &[]), [0; 12]);
        stream.read_exact(&mut status).expect("a status");
        held.push(stream);
        status.ends_with(b"429")
    });
    assert!(is_refused, "60 pages of 6 MiB wait");
    assert_eq!(get(&cluster, MESSAGES, &[("Cookie", &ada)]).status, 200);
    let other = format!(
        "Bearer {}",
        operator(&cluster, &["token", "create", "eve", "bot"])["token"].as_str().expect("a token")
    );
    assert_eq!(get(&cluster, MESSAGES, &[("Authorization", &other)]).status, 200, "her other token has room");
    drop(held);
    eventually("room", || (get(&cluster, MESSAGES, &[("Cookie", &eve)]).status == 200).then_some(()));
}

#[test]
fn unfinished_messages_on_many_sockets_count_together() {
    let (cluster, _, _) = closed();
    let made = operator(&cluster, &["token", "create", "eve", "bot"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    let open = |_| Wire::open(cluster.client_ports[0], "/v1/socket?events=false", &[("Authorization", &bearer)]);
    let wires: Vec<_> = (0..200).map(open).collect();
    let unfinished = [header(TEXT, MIB), vec![b' '; MIB - 1]].concat();
    let growth = growth_mib(&cluster, || {
        for wire in &wires {
            let _ = wire.writer().write_all(&unfinished); // The gateway closes those that have no room.
        }
    });
    assert!(growth < 160, "{growth} MiB");
}

#[test]
fn a_revoked_token_takes_no_space_from_its_owner() {
    let (cluster, ada, _) = closed();
    let made = operator(&cluster, &["token", "create", "ada", "stolen"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    assert_eq!(get(&cluster, "/v1/me", &[("Authorization", &bearer)]).status, 200);
    operator(&cluster, &["token", "revoke", "ada", made["id"].as_str().expect("an id")]);
    let head = format!("POST {MESSAGES} HTTP/1.1\r\nAuthorization: {bearer}\r\nContent-Length: {MIB}");
    let mut status = [0; 12];
    stall(&cluster, &head, b"text=").read_exact(&mut status).expect("an answer before the body's end");
    assert!(status.ends_with(b"401"), "{}", String::from_utf8_lossy(&status));
    post_long(&cluster, &ada, "x");
}

#[test]
#[ignore = "half a minute or more"]
fn slacks_history_counts_in_the_budget_while_it_is_collected() {
    let (cluster, _, eve) = closed();
    let made = operator(&cluster, &["token", "create", "eve", "bot"]);
    (0..200).for_each(|_| post_long(&cluster, &eve, "x"));
    let token = made["token"].as_str().expect("a token");
    let head = format!("GET /api/conversations.history?channel=general&limit=999&token={token} HTTP/1.1");
    let mut held: Vec<_> = (0..20).map(|_| stall(&cluster, &head, &[])).collect();
    let is_served = |stream: &mut TcpStream| {
        let mut status = [0; 12];
        stream.read_exact(&mut status).expect("a status");
        status.ends_with(b"200")
    };
    let served = held.iter_mut().map(is_served).filter(|is_served| *is_served).count();
    assert!((1..=16).contains(&served), "{served} answers of 8 MB wait");
}

#[test]
fn pipelined_requests_wait_in_the_network_and_are_all_answered() {
    let cluster = Cluster::ready(SMALL);
    let head = |path: &str| format!("GET {path} HTTP/1.1\r\nHost: a\r\n\r\n");
    let many = head("/v1/openapi.json").repeat(60) + &head("/healthz").repeat(2_000);
    let mut held = Vec::new();
    let growth = growth_mib(&cluster, || {
        held.extend((0..20).map(|_| stall(&cluster, "GET /healthz HTTP/1.1", many.as_bytes())));
        held.iter_mut().for_each(|stream| stream.read_exact(&mut [0; 1_000]).expect("the first answers"));
    });
    assert!(growth < 40, "{growth} MiB");
    let post = format!("POST {MESSAGES} HTTP/1.1\r\nHost: a\r\nContent-Type: text/plain\r\n");
    let sized = format!("{post}Content-Length: 4\r\n\r\na\n\nb");
    let chunked = format!("{post}Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n4\r\nc\n\nd\r\n0\r\n\r\n");
    let mut answers = String::new();
    let mut stream = stall(&cluster, "GET /healthz HTTP/1.1", (sized.repeat(40) + &chunked).as_bytes());
    stream.read_to_string(&mut answers).expect("all answers");
    assert_eq!(answers.matches("HTTP/1.1 201").count(), 41);
}

#[test]
fn a_huge_header_name_is_refused() {
    let (cluster, mut status) = (Cluster::ready(SMALL), [0; 12]);
    let head = format!("GET /healthz HTTP/1.1\r\n{}: 1", "x".repeat(66_000));
    stall(&cluster, &head, b"").read_exact(&mut status).expect("an answer");
    assert_eq!((&status, get(&cluster, "/healthz", &[]).status), (b"HTTP/1.1 400", 200));
}

/// Fills the budget of this address without a token, and returns when it is over its limit.
fn fill_the_address(cluster: &Cluster) -> Vec<TcpStream> {
    let head = |framing: &str| format!("POST {MESSAGES} HTTP/1.1\r\nContent-Type: application/json\r\n{framing}");
    let large = |_| stall(cluster, &head(&format!("Content-Length: {MIB}")), &vec![b' '; MIB - MIB / 64]);
    let mut held: Vec<_> = (0..4).map(large).collect();
    eventually("a full budget", || {
        // A small body is never refused, so it passes the limit.
        held.push(stall(cluster, &head("Transfer-Encoding: chunked"), format!("1000\r\n{:4096}\r\n", "").as_bytes()));
        (get(cluster, "/v1/session", &[]).status == 429).then_some(())
    });
    held
}

#[test]
fn a_stranger_at_its_address_does_not_stop_a_webhook() {
    let (cluster, _, _) = closed();
    let made = operator(&cluster, &["webhook", "create", "general"]);
    let path = format!("/hooks/{}", made["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a secret"));
    let _held = fill_the_address(&cluster);
    assert_eq!(send(&cluster, ("POST", &path), &json!({ "text": "alert" }), &[]).status, 200);
}

#[test]
fn a_compressed_post_counts_with_its_whole_size() {
    let (cluster, _, _) = closed();
    let packed = gzip(&format!(r#"{{"text": "hello"{}}}"#, " ".repeat(MIB - 20)));
    let head = |bytes| format!("POST {MESSAGES} HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: {bytes}");
    let mut held = Vec::new();
    eventually("a refusal", || {
        // These fill the stranger's budget until less than 1 MiB is left.
        held.push(stall(&cluster, &head(MIB), &vec![b' '; MIB / 4]));
        let mut status = [0; 12];
        stall(&cluster, &head(packed.len()), &packed).read_exact(&mut status).expect("an answer");
        status.ends_with(b"429").then_some(())
    });
}

#[test]
fn an_error_quotes_little_of_its_request() {
    let (cluster, ada, _) = closed();
    let cut_short = format!("--b\r\nContent-Disposition: form-data; name=\"{}\"\r\n\r\nx", "\u{80}".repeat(100_000));
    let long_text = json!({ "members": "\u{80}".repeat(100_000) }).to_string();
    let (form, json) = ("multipart/form-data; boundary=b", "application/json");
    for (path, kind, body) in
        [("/api/auth.test", form, &cut_short), (MESSAGES, form, &cut_short), ("/v1/conversations", json, &long_text)]
    {
        let (body, mut answer) = (gzip(body), String::new());
        let head = format!(
            "POST {path} HTTP/1.1\r\nCookie: {ada}\r\nConnection: close\r\nContent-Type: {kind}\r\nContent-Length: {}",
            body.len()
        );
        stall(&cluster, &head, &body).read_to_string(&mut answer).expect("an answer");
        assert!(answer.contains('…') && answer.len() < 8 << 10, "{path}: {} bytes: {answer:.400}", answer.len());
    }
}

#[test]
fn a_strangers_costly_bodies_take_turns_with_the_posts_of_a_user() {
    let (cluster, ada, _) = closed();
    // The token is in the body, and ada has revoked it. So the work must count for the stranger's address.
    let made = operator(&cluster, &["token", "create", "ada", "stolen"]);
    let token = made["token"].as_str().expect("a token");
    assert_eq!(get(&cluster, "/v1/me", &[("Authorization", &format!("Bearer {token}"))]).status, 200);
    operator(&cluster, &["token", "revoke", "ada", made["id"].as_str().expect("an id")]);
    let body = gzip(&format!(r#"{{"token":"{token}","$":"{}"}}"#, "\u{1}".repeat(MIB - 200)));
    let head = format!("POST /api/no.such HTTP/1.1\r\nContent-Length: {}", body.len());
    let mut held: Vec<_> = (0..150).map(|_| stall(&cluster, &head, &body)).collect();
    held[0].read_exact(&mut [0; 12]).expect("a status");
    post_long(&cluster, &ada, "x");
    let waits = |stream: &TcpStream| stream.set_nonblocking(true).is_ok() && stream.peek(&mut [0]).is_err();
    assert!(held.iter().any(waits), "the post waited for all of them");
}

#[test]
fn a_users_costly_sockets_take_turns_with_the_posts_of_another_user() {
    let (cluster, ada, eve) = closed();
    let bearer = format!(
        "Bearer {}",
        operator(&cluster, &["token", "create", "eve", "bot"])["token"].as_str().expect("a token")
    );
    let open = |_| {
        let url =
            send(&cluster, ("POST", "/api/rtm.connect"), &json!({}), &[("Authorization", &bearer)]).json["url"].take();
        let ticket = url.as_str().and_then(|url| url.rsplit_once('/')).expect("a ticket").1;
        let mut wire = Wire::open(cluster.client_ports[0], &format!("/rtm/{ticket}"), &[]);
        wire.hear("hello");
        wire
    };
    let mut wires: Vec<_> = (0..200).map(open).collect();
    let costly = json!({ "text": "x", "extras": { "attachments": vec![0; 15_000] } });
    assert_eq!(send(&cluster, ("POST", MESSAGES), &costly, &[("Cookie", &eve)]).status, 201);
    let has_news = |wire: &Wire| {
        let stream = wire.writer();
        stream.set_nonblocking(true).is_ok() && stream.peek(&mut [0; 8]).is_ok_and(|bytes| bytes == 8)
    };
    eventually("the first event", || wires.iter().any(has_news).then_some(()));
    assert_eq!(get(&cluster, "/v1/limits", &[("Cookie", &ada)]).status, 200);
    wires.retain(|wire| !has_news(wire));
    assert!(!wires.is_empty(), "the request waited for all sockets");
}

#[test]
fn a_body_may_have_many_chunks_but_not_many_tiny_ones() {
    let cluster = Cluster::ready(SMALL);
    let head = format!(
        "POST {MESSAGES} HTTP/1.1\r\nContent-Type: text/plain\r\nTransfer-Encoding: chunked\r\nConnection: close"
    );
    for (chunk, count, is_posted) in
        [("1\r\nx\r\n", 2_000, true), ("8\r\neight xs\r\n", 4_000, true), ("1\r\nx\r\n", 4_000, false)]
    {
        let mut answer = String::new();
        let _ = stall(&cluster, &head, (chunk.repeat(count) + "0\r\n\r\n").as_bytes()).read_to_string(&mut answer);
        assert_eq!(answer.starts_with("HTTP/1.1 201"), is_posted, "{count} times {chunk:?}: {answer:.100}");
    }
}

#[test]
#[ignore = "half a minute or more"]
fn a_stream_that_is_far_behind_ends_with_its_token_and_shows_no_later_edit() {
    let (cluster, ada, eve) = closed();
    let made = operator(&cluster, &["token", "create", "eve", "stolen"]);
    let head = format!("GET /v1/events HTTP/1.0\r\nAuthorization: Bearer {}", made["token"].as_str().expect("a token"));
    let (mut stream, mut rest) = (stall(&cluster, &head, &[]), String::new());
    stream.read_exact(&mut [0; 12]).expect("a status");
    // Each has 240 kB as JSON, so together they exceed the buffers of the connection.
    (0..80).for_each(|_| post_long(&cluster, &eve, "\u{1}"));
    let posted = send(&cluster, ("POST", MESSAGES), &json!({ "text": "old" }), &[("Cookie", &ada)]).json;
    let mut watcher = Wire::open(cluster.client_ports[0], "/v1/socket", &[("Cookie", &ada)]);
    watcher.hear("hello");
    operator(&cluster, &["token", "revoke", "eve", made["id"].as_str().expect("an id")]);
    let path = format!("/v1/messages/{}", posted["message"]["id"].as_str().expect("an id"));
    assert_eq!(send(&cluster, ("PATCH", &path), &json!({ "text": "secret" }), &[("Cookie", &ada)]).status, 200);
    watcher.hear("message_edited");
    stream.read_to_string(&mut rest).expect("the end of the stream");
    assert!(rest.contains("signed_out") && !rest.contains("secret"));
}

#[test]
fn downloads_that_begin_at_once_need_space_for_their_parts() {
    let (cluster, _, eve) = closed();
    let head = format!("POST /v1/channels/general/files?name=a.bin HTTP/1.1\r\nCookie: {eve}\r\nConnection: close");
    let (size, mut answer) = (24 * MIB, String::new());
    let mut upload = stall(&cluster, &format!("{head}\r\nContent-Length: {size}"), &vec![7; size]);
    upload.read_to_string(&mut answer).expect("an answer");
    let id = answer.split(r#""id":""#).nth(1).and_then(|rest| rest.split('"').next()).expect(&answer);
    let head = format!("GET /v1/files/{id} HTTP/1.1\r\nCookie: {eve}");
    let mut held: Vec<_> = (0..160).map(|_| stall(&cluster, &head, &[])).collect();
    let is_served = |stream: &mut TcpStream| {
        let mut status = [0; 12];
        stream.read_exact(&mut status).expect("a status");
        status.ends_with(b"200")
    };
    let served = held.iter_mut().map(is_served).filter(|is_served| *is_served).count();
    assert!((1..=128).contains(&served), "{served} downloads hold 512 KiB each");
}

#[test]
fn the_allocator_asks_for_huge_pages_and_a_small_server_gets_none() {
    let cluster = Cluster::ready(SMALL);
    let read = |name| std::fs::read_to_string(format!("/proc/{}/{name}", cluster.gateways[0].id())).expect("a process");
    assert!(read("status").contains("THP_enabled:\t0"));

    // In the kernel's other modes, the allocator need not ask.
    let mode = std::fs::read_to_string("/sys/kernel/mm/transparent_hugepage/enabled").unwrap_or_default();
    if mode.contains("[madvise]") {
        assert!(read("smaps").lines().any(|line| line.starts_with("VmFlags:") && line.contains(" hg")));
    }
}
