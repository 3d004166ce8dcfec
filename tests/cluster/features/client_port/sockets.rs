//! Web sockets and streams: their memory, their callers, and their ends.

use crate::support::accounts::{closed, create_channel, operator};
use crate::support::client_port::{get, restart_with, send};
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, SMALL};
use crate::support::memory::growth_mib;
use crate::support::web_socket::{FIRST_FRAGMENT, LAST_FRAGMENT, NEXT_FRAGMENT, PING, TEXT, Wire, frame, header};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;

const MIB: usize = 1 << 20;
const QUIET: &str = "/v1/socket?events=false";

/// Sends 200 MiB, or as much as the gateway takes. Returns the close code, or the status of a refused handshake.
fn flood(mut wire: Wire, (first, repeated): &(Vec<u8>, Vec<u8>)) -> u16 {
    let mut writer = wire.writer();
    std::thread::scope(|scope| {
        scope.spawn(|| {
            writer.write_all(first)?;
            (0..200 * MIB / repeated.len()).try_for_each(|_| writer.write_all(repeated))
        });
        if wire.status == 101 { wire.close_code() } else { wire.status }
    })
}

#[test]
fn a_message_of_200_mib_takes_less_than_10_mib() {
    let cluster = Cluster::ready(SMALL);
    operator(&cluster, &["user", "add", "ada"]);
    let made = operator(&cluster, &["token", "create", "ada", "bot"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    let token = [("Authorization", bearer.as_str())];
    let floods = [
        (header(TEXT, 200 * MIB), vec![b'x'; MIB]),
        (frame(FIRST_FRAGMENT, b"x"), frame(NEXT_FRAGMENT, &[b'x'; 60_000])),
        (frame(FIRST_FRAGMENT, b""), frame(NEXT_FRAGMENT, b"").repeat(10_000)),
    ];
    let open = |place: &str, headers: &[(&str, &str)]| {
        if place.starts_with("/v1/") {
            return Wire::open(cluster.client_ports[0], place, headers);
        }
        let headers = if headers.is_empty() { &[("Authorization", "Bearer open-ada")] } else { headers };
        let url = send(&cluster, ("POST", place), &Value::Null, headers).json["url"].take();
        let ticket = url.as_str().and_then(|url| url.rsplit_once('/')).expect("a ticket").1;
        Wire::open(cluster.client_ports[0], &format!("/rtm/{ticket}"), &[])
    };
    let places = ["/v1/socket", QUIET, "/api/rtm.connect", "/api/apps.connections.open"];
    // The first use of each path makes its buffers.
    for place in places {
        open(place, &token).hear("hello");
    }
    let try_all = |places: &[&str], headers: &[(&str, &str)], expected: u16| {
        for (place, kind) in places.iter().flat_map(|place| (0..floods.len()).map(move |kind| (place, kind))) {
            let mut code = 0;
            let growth = growth_mib(&cluster, || code = flood(open(place, headers), &floods[kind]));
            assert!(growth < 10 && code == expected, "{place}, flood {kind}: {growth} MiB, code {code}");
        }
    };
    try_all(&places, &[], 1009);
    operator(&cluster, &["auth", "on"]);
    try_all(&places, &token, 1009);
    try_all(&["/v1/socket", QUIET], &[], 401);
}

#[test]
fn a_socket_joins_fragments_and_closes_with_the_code_of_the_fault() {
    let cluster = Cluster::ready(SMALL);
    let open = || Wire::open(cluster.client_ports[0], QUIET, &[]);
    let request = br#"{"n": 1, "path": "/healthz"}"#;
    let padded = |bytes: usize| [&request[..], &vec![b' '; bytes - request.len()]].concat();
    let in_fragments = |message: &[u8]| {
        let (first, last) = message.split_at(10);
        [frame(FIRST_FRAGMENT, first), frame(PING, b"between"), frame(LAST_FRAGMENT, last)].concat()
    };
    let mut wire = open();
    for bytes in [frame(TEXT, &padded(MIB)), in_fragments(&padded(MIB)), in_fragments(request)] {
        wire.write(&bytes);
        assert_eq!(wire.hear("answer")["status"], 200);
    }
    for (bytes, code) in [
        (frame(TEXT, b"\xff"), 1007),
        (in_fragments(b"half of an \xc3"), 1007),
        (header(TEXT, MIB + 1), 1009),
        ([frame(FIRST_FRAGMENT, b"x"), header(LAST_FRAGMENT, MIB)].concat(), 1009),
        (frame(LAST_FRAGMENT, b"no first one"), 1002),
        (header(PING, 126), 1002),
    ] {
        let mut wire = open();
        wire.write(&bytes);
        assert_eq!(wire.close_code(), code);
    }
    wire.say(&json!({ "n": 2, "path": format!("/healthz?{}", "x".repeat(20_000)) }));
    assert_eq!(wire.hear("answer")["status"], 431);
}

#[test]
fn a_socket_that_does_not_read_holds_few_pages() {
    const PAGES: u64 = 100;
    let cluster = Cluster::ready(SMALL);
    let (path, text) = ("/v1/channels/general/messages", json!({ "text": "x".repeat(40_000) }));
    (0..27).for_each(|_| assert_eq!(send(&cluster, ("POST", path), &text, &[]).status, 201));
    let page = |n: u64| format!("{path}?limit={}", 100 + n);
    get(&cluster, &page(0), &[]);
    let mut wire = Wire::open(cluster.client_ports[0], QUIET, &[]);
    let growth = growth_mib(&cluster, || {
        (0..PAGES).for_each(|n| wire.say(&json!({ "n": n, "path": page(n) })));
        // Meanwhile the cluster has the time for the reads of the socket.
        (0..10).for_each(|_| assert_eq!(get(&cluster, &page(0), &[]).status, 200));
        (0..PAGES).for_each(|_| assert_eq!(wire.hear("answer")["status"], 200));
    });
    assert!(growth < 60, "{growth} MiB for {PAGES} pages of 1 MiB");
}

fn revoke(cluster: &Cluster, name: &str) {
    let listed = operator(cluster, &["token", "list", "bob"]);
    let token = listed["tokens"].as_array().and_then(|all| all.iter().find(|token| token["name"] == name));
    operator(cluster, &["token", "revoke", "bob", token.and_then(|token| token["id"].as_str()).expect("an id")]);
}

#[test]
fn a_socket_without_events_needs_a_token_and_a_slot() {
    let (mut cluster, tokens) = closed(SMALL);
    restart_with(&mut cluster, 0, &[("connections_max", "8")]);
    let open = |role: &str| Wire::open(cluster.client_ports[0], QUIET, &[("Authorization", &tokens[role])]);
    assert_eq!(Wire::open(cluster.client_ports[0], QUIET, &[("Lockstep-User", "ada")]).status, 401);
    let mut wires = ["post", "read", "member", "admin", "admin", "admin"].map(open);
    assert!(wires.iter().all(|wire| wire.status == 101));
    assert_eq!(open("admin").status, 503);
    revoke(&cluster, "post");
    wires[0].hear("signed_out");
    assert_eq!(wires[0].close_code(), 1008);
    eventually("a free slot", || (open("post").status == 401).then_some(()));
    wires[1].say(&json!({ "n": 1, "path": "/v1/channels" }));
    assert_eq!(wires[1].hear("answer")["status"], 200);
}

#[test]
fn a_revoked_token_cannot_queue_a_read_position() {
    let (cluster, tokens) = closed(SMALL);
    create_channel(&cluster, "general");
    let member = [("Authorization", tokens["member"].as_str())];
    let posted = send(&cluster, ("POST", "/v1/channels/general/messages"), &json!({ "text": "hi" }), &member);
    let path = format!("/v1/channels/general/read?id={}", posted.json["message"]["id"].as_str().expect("an id"));
    let mark = || send(&cluster, ("PUT", &path), &Value::Null, &member).status;
    assert_eq!([mark(), mark()], [202, 202]);
    revoke(&cluster, "member");
    assert_eq!(mark(), 401);
}

#[test]
fn events_answer_head_and_http_1_0() {
    let cluster = Cluster::ready(SMALL);
    let lines_until = |request: &str, last: &str| {
        let mut stream = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
        stream.set_read_timeout(Some(WIDE)).and_then(|()| stream.write_all(request.as_bytes())).expect("sent");
        let lines = BufReader::new(stream).lines().map(|line| line.expect("a line in time"));
        lines.take_while(|line| !line.starts_with(last)).collect::<Vec<_>>()
    };
    let old = lines_until("GET /v1/events HTTP/1.0\r\n\r\n", "id: ");
    assert!(old[0].contains("200") && !old.concat().contains("chunked") && old.ends_with(&[String::new()]), "{old:?}");
    let two =
        "HEAD /v1/events HTTP/1.1\r\nHost: a\r\n\r\nGET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    let both = lines_until(two, "{");
    assert_eq!(both.iter().filter(|line| *line == "HTTP/1.1 200 OK").count(), 2, "{both:?}");
    assert!(both.contains(&"content-type: text/event-stream".to_owned()), "{both:?}");
}

/// A repeated post is answered with the message's present text.
#[test]
#[ignore = "half a minute or more"]
fn repeated_posts_that_a_client_does_not_read_stay_within_the_space_for_answers() {
    const REPEATS: usize = 400;
    let mut cluster = Cluster::ready(SMALL);
    cluster.gateways[0].set_variable("LOCKSTEP__CHANNELS__EDIT", "true");
    restart_with(&mut cluster, 0, &[]);
    let (path, body) = ("/v1/channels/general/messages", json!({ "text": "a" }));
    let posted = send(&cluster, ("POST", path), &body, &[("Idempotency-Key", "k")]);
    let message = format!("/v1/messages/{}", posted.json["message"]["id"].as_str().expect("an id"));
    // Each of these characters takes six bytes in JSON.
    assert_eq!(send(&cluster, ("PATCH", &message), &json!({ "text": "\u{1}".repeat(40_000) }), &[]).status, 200);
    let mut wire = Wire::open(cluster.client_ports[0], QUIET, &[]);
    (0..REPEATS).for_each(|n| wire.say(&json!({ "n": n, "method": "POST", "path": path, "key": "k", "body": body })));
    let answered = || {
        let metrics = cluster.gateway_metrics(0).expect("metrics");
        let count = metrics
            .lines()
            .find_map(|line| line.strip_prefix(r#"lockstep_request_seconds_count{call="post",class="2xx"} "#));
        count.and_then(|count| count.parse::<usize>().ok()).expect("a count")
    };
    eventually("the first answers", || (answered() > 32).then_some(()));
    // A later write passes the cluster after all repeated ones.
    assert_eq!(send(&cluster, ("PUT", "/v1/channels/later"), &Value::Null, &[]).status, 201);
    assert!(answered() < REPEATS / 2, "{} answers wait for the client", answered());
    for _ in 0..REPEATS {
        assert_eq!(wire.hear("answer")["body"]["message"]["text"].as_str().map(str::len), Some(40_000));
    }
}

#[test]
fn calls_about_accounts_work_on_a_socket_and_have_receipts() {
    let (cluster, tokens) = closed(SMALL);
    let mut wire = Wire::open(cluster.client_ports[0], QUIET, &[("Authorization", &tokens["admin"])]);
    let mut ask = |method: &str, path: &str, body: Value| {
        wire.say(&json!({ "n": 1, "method": method, "path": path, "body": body }));
        wire.hear("answer")
    };
    let changed = ask("PATCH", "/v1/me", json!({ "display_name": "Ada L." }));
    assert_eq!((&changed["status"], &changed["copies"]), (&json!(200), &json!(1)), "{changed}");
    assert_eq!(ask("GET", "/v1/session", Value::Null)["body"]["display_name"], "Ada L.");
    let opened = ask("POST", "/v1/conversations", json!({ "title": "plans" }));
    let members = format!("/v1/channels/{}/members", opened["body"]["channel"]["name"].as_str().expect("a name"));
    for path in ["/v1/me", "/v1/users", "/v1/audit", &members] {
        let (on_socket, over_http) =
            (ask("GET", path, Value::Null), get(&cluster, path, &[("Authorization", &tokens["admin"])]));
        assert!(on_socket["status"] == 200 && on_socket["index"].as_u64() >= opened["index"].as_u64(), "{on_socket}");
        assert!(
            over_http.header("lockstep-index").is_some() && over_http.header("lockstep-copies").is_none(),
            "{path}"
        );
    }
    assert_eq!(ask("DELETE", "/v1/session", Value::Null)["body"]["detail"], "this endpoint works over HTTP only");
}

#[test]
fn a_socket_that_begins_in_the_future_does_not_outlive_its_token() {
    let (cluster, tokens) = closed(SMALL);
    create_channel(&cluster, "general");
    let admin = [("Authorization", tokens["admin"].as_str())];
    let post = || send(&cluster, ("POST", "/v1/channels/general/messages"), &json!({ "text": "secret" }), &admin);
    let posted = post();
    let [view, index] = ["lockstep-view", "lockstep-index"].map(|name| posted.header(name).expect("a receipt"));
    let path = format!("/v1/socket?after={view}-{}", index.parse::<u64>().expect("a number") + 10);
    let mut wire = Wire::open(cluster.client_ports[0], &path, &[("Authorization", &tokens["read"])]);
    wire.hear("hello");
    revoke(&cluster, "read");
    (0..20).for_each(|_| assert_eq!(post().status, 201));
    wire.hear("signed_out");
}
