//! Requests as people's scripts, browsers and monitors send them. Each has the result that its sender expects.

use super::fake::{READ_RECEIPT, Reply, Server, operation, page, written};
use flate2::Compression;
use flate2::write::GzEncoder;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{Action, ChannelName, Found, Post, Query, ReadChannel, ReadHistory};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{Answer, OperationError};
use std::io::Write;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

const MESSAGES: &str = "/v1/channels/general/messages";
const FORM: &str = "application/x-www-form-urlencoded";

/// Posts this body. Returns the posted text.
async fn posted(kind: &str, body: &[u8]) -> String {
    let server = Server::start();
    let headers = [("Content-Type", kind)];
    let reply = server.will_answer(written()).send("POST", MESSAGES, &headers[..kind.len().min(1)], body).await;
    assert_eq!(reply.status, 201, "{kind}: {reply:?}");
    let calls = server.calls();
    let Action::Post(Post { text, .. }) = &operation(&calls[0]).action else { panic!("{calls:?}") };
    text.as_str().to_owned()
}

async fn refused(kind: &str, body: &[u8]) -> Reply {
    let server = Server::start();
    let reply = server.send("POST", MESSAGES, &[("Content-Type", kind)], body).await;
    assert_eq!(server.calls(), Vec::new(), "{kind}");
    reply
}

#[actix_rt::test]
async fn json_is_posted_whatever_its_type_says() {
    for kind in [
        "",
        FORM,
        "application/json",
        "Application/JSON;charset=\"utf8\"",
        "application/json; charset=latin1",
        "application/json;",
        "text/json",
        "text/plain",
        "image/png",
    ] {
        assert_eq!(posted(kind, br#" {"text": "hi"}"#).await, "hi", "{kind}");
    }
}

#[actix_rt::test]
async fn a_form_is_posted_as_curl_sends_it() {
    for (body, text) in [
        ("text=hi", "hi"),
        ("text=1+%2B+1%3D2+%26+more", "1 + 1=2 & more"),
        ("text=Gr%C3%BC%C3%9Fe", "Gr\u{fc}\u{df}e"),
        ("text=C++ is 100%25 fun", "C++ is 100%25 fun"),
        ("text=a=b", "a=b"),
        ("text=R&D: see http://x/?a=1&b=2 now", "R&D: see http://x/?a=1&b=2 now"),
        ("broadcast=false&text=salt & pepper", "salt & pepper"),
        ("text=AT&T is down", "AT&T is down"),
    ] {
        assert_eq!(posted(FORM, body.as_bytes()).await, text, "{body}");
    }
    assert_eq!(posted("", b"text=hi").await, "hi", "without a type");
    assert_eq!(posted("text/plain; charset=utf-8", b"deploy ok\n").await, "deploy ok\n");
}

#[actix_rt::test]
async fn a_form_in_parts_is_posted_as_curl_sends_it() {
    let part =
        |name: &str, text: &str| format!("--xyz\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{text}\r\n");
    let kind = "multipart/form-data; boundary=xyz";
    let body = part("broadcast", "false") + &part("text", "a & b\r\n+ c") + "--xyz--\r\n";
    assert_eq!(posted(kind, body.as_bytes()).await, "a & b\r\n+ c");
    let twice = part("text", "a") + &part("text", "b") + "--xyz--\r\n";
    refused(kind, twice.as_bytes()).await.is_problem(400, "invalid_argument").names_field("text");
    refused(kind, b"--xyz\r\n").await.is_problem(400, "malformed");
    refused("multipart/form-data", body.as_bytes()).await.is_problem(400, "malformed");
}

#[actix_rt::test]
async fn a_body_without_a_text_says_what_to_send() {
    refused(FORM, b"message=hi").await.is_problem(400, "invalid_argument").names_field("text");
    refused(FORM, b"text=a&text=b").await.is_problem(400, "invalid_argument").names_field("text");
    refused("image/png", b"\x89PNG text").await.is_problem(400, "malformed");
    for (kind, body, code, hint) in [
        (FORM, "text=AT&T", "malformed", "--data-urlencode"),
        (FORM, "", "malformed", "\"text\""),
        ("application/xml", "<text>hi</text>", "unsupported_media_type", "\"text\""),
        (FORM, "text=%ff", "malformed", "UTF-8"),
    ] {
        let reply = refused(kind, body.as_bytes()).await;
        let detail = reply.body["detail"].as_str().unwrap_or_default();
        assert!(reply.body["code"] == code && detail.contains(hint), "{body}: {reply:?}");
    }
}

#[actix_rt::test]
async fn a_body_is_read_in_the_encoding_that_it_has() {
    let json = "{\"text\": \"Gr\u{fc}\u{df}e\"}";
    let utf_16: Vec<u8> = ["\u{feff}", json].concat().encode_utf16().flat_map(u16::to_le_bytes).collect();
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(json.as_bytes()).expect("a Vec takes all");
    let gzip = encoder.finish().expect("a Vec takes all");
    for body in [["\u{feff}", json].concat().into_bytes(), utf_16, gzip] {
        assert_eq!(posted("application/json", &body).await, "Gr\u{fc}\u{df}e", "{body:?}");
    }
}

#[actix_rt::test]
async fn a_body_that_is_packed_in_another_way_is_415() {
    let server = Server::start();
    let reply = server.send("POST", MESSAGES, &[("Content-Encoding", "br")], b"\x0b\x07\x80{}\xff").await;
    assert!(
        reply.is_problem(415, "unsupported_media_type").body["detail"]
            .as_str()
            .is_some_and(|text| text.contains("gzip"))
    );
    let plain =
        server.will_answer(written()).send("POST", MESSAGES, &[("Content-Encoding", "br")], br#"{"text": "hi"}"#);
    assert_eq!(plain.await.status, 201, "it is not packed at all");
}

#[actix_rt::test]
async fn gzip_that_unpacks_to_more_than_a_body_may_have_is_413() {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(&vec![b' '; 50 << 20]).expect("a Vec takes all");
    let gzip = encoder.finish().expect("a Vec takes all");
    refused("application/json", &gzip).await.is_problem(413, "too_large");
}

#[actix_rt::test]
async fn only_cross_site_requests_without_a_preflight_are_refused() {
    let server = Server::with(&[("LOCKSTEP__GATEWAY__ALLOWED_ORIGINS", "https://friend.example")]);
    for (mark, kind, is_refused) in [
        (("Sec-Fetch-Site", "cross-site"), "text/plain", true),
        (("Origin", "https://other.example"), FORM, true),
        (("Origin", "https://friend.example"), FORM, false),
        (("Origin", "http://localhost"), FORM, false),
        (("Sec-Fetch-Site", "same-origin"), "text/plain", false),
        (("Sec-Fetch-Site", "cross-site"), "application/json", false),
    ] {
        let headers = [mark, ("Content-Type", kind)];
        if is_refused {
            let reply = server.send("POST", MESSAGES, &headers, br#"{"text": "spam"}"#).await;
            reply.is_problem(415, "unsupported_media_type");
            assert!(
                reply.body["detail"].as_str().is_some_and(|detail| detail.contains("another website")),
                "{reply:?}"
            );
        } else {
            let reply = server.will_answer(written()).send("POST", MESSAGES, &headers, br#"{"text": "hi"}"#).await;
            assert_eq!(reply.status, 201, "{mark:?}: {reply:?}");
        }
    }
}

/// A browser sends such a request without a preflight, and a cluster without accounts takes files from anybody.
#[actix_rt::test]
async fn a_page_of_another_website_cannot_upload_a_file() {
    let headers = [("Sec-Fetch-Site", "cross-site"), ("Content-Type", "text/plain")];
    let server = Server::start();
    server.send("POST", "/v1/channels/general/files?name=a", &headers, b"x").await.is_problem(403, "foreign_origin");
}

#[actix_rt::test]
async fn pages_of_allowed_origins_may_call_the_api_without_cookies() {
    let server =
        Server::with(&[("LOCKSTEP__GATEWAY__ALLOWED_ORIGINS", "https://Friend.example/,http://localhost:3000")]);
    let ask = |origin| {
        [
            ("Origin", origin),
            ("Access-Control-Request-Method", "POST"),
            ("Access-Control-Request-Headers", "content-type"),
        ]
    };
    let allowed = server.send("OPTIONS", MESSAGES, &ask("https://friend.example"), b"").await;
    assert_eq!(allowed.status, 204, "{allowed:?}");
    assert_eq!(allowed.header("access-control-allow-origin"), "https://friend.example");
    assert_eq!(allowed.header("access-control-allow-methods"), "GET, HEAD, POST");
    for header in ["Lockstep-User", "Last-Event-ID"] {
        assert!(allowed.header("access-control-allow-headers").contains(header), "{allowed:?}");
    }
    let read = server.send("GET", "/healthz", &[("Origin", "http://localhost:3000")], b"").await;
    assert_eq!((read.status, read.header("access-control-allow-origin")), (200, "http://localhost:3000"));
    assert!(read.header("access-control-expose-headers").contains("Lockstep-Index"), "{read:?}");

    let others = [
        server.send("OPTIONS", MESSAGES, &ask("https://other.example"), b"").await,
        server.send("GET", "/healthz", &[("Origin", "https://other.example")], b"").await,
        Server::start().send("OPTIONS", MESSAGES, &ask("https://friend.example"), b"").await,
    ];
    for reply in others.iter().chain([&allowed, &read]) {
        assert_eq!(reply.header("access-control-allow-credentials"), "", "{reply:?}");
    }
    for reply in others {
        assert_eq!(reply.header("access-control-allow-origin"), "", "{reply:?}");
    }
}

/// With `*`, every page that an employee opens could read all messages.
#[test]
fn an_allowed_origin_names_one_website() {
    for origin in ["*", "chat.example.com", "https://chat.example.com/page"] {
        let variables = [("LOCKSTEP__GATEWAY__ALLOWED_ORIGINS".to_owned(), origin.to_owned())];
        let error = Settings::from_layers(None, Role::Gateway, variables).expect_err("refused").to_string();
        assert!(error.contains("gateway.allowed_origins") && error.contains("https://"), "{error}");
    }
}

#[actix_rt::test]
async fn extra_slashes_change_nothing() {
    for path in
        ["/v1/channels/general/messages/", "//v1/channels/general/messages", "/v1//channels/general//messages//"]
    {
        let server = Server::start();
        assert_eq!(
            server.will_answer(written()).send("POST", path, &[], br#"{"text": "hi"}"#).await.status,
            201,
            "{path}"
        );
    }
}

#[actix_rt::test]
async fn head_is_answered_like_get_without_a_body() {
    let server = Server::start();
    *server.fake.ready.lock().expect("ready") = true;
    let found = Found::Messages { messages: page(&[]), has_more: false };
    server.will_answer(Answer::Read(found, READ_RECEIPT));
    for path in ["/healthz", "/readyz", "/metrics", "/v1/cluster", MESSAGES] {
        let request = format!("HEAD {path} HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n");
        let reply = server.raw(request.as_bytes()).await;
        assert_eq!((reply.status, reply.text.as_str()), (200, ""), "{path}");
        assert!(reply.header("content-length").parse::<usize>().is_ok_and(|length| length > 0), "{path}: {reply:?}");
    }
    let nowhere = server.send("HEAD", "/nowhere", &[], b"").await;
    assert_eq!((nowhere.status, nowhere.text.as_str()), (404, ""));
}

#[actix_rt::test]
async fn a_channel_is_found_by_the_name_that_people_write() {
    for name in ["%23general", "General", "%23GENERAL"] {
        let server = Server::start();
        let path = format!("/v1/channels/{name}/messages");
        let reply = server.will_answer(written()).send("POST", &path, &[], br#"{"text": "hi"}"#).await;
        assert_eq!(reply.body["message"]["channel"], "general", "{name}");
        let calls = server.calls();
        assert!(
            matches!(&operation(&calls[0]).action, Action::Post(Post { channel, .. }) if channel.as_str() == "general")
        );
    }
    // The name of a private conversation keeps its case.
    let channel = ChannelName::new("GABCDEFGHIJKLMNOPQRST").expect("a name");
    let error = OperationError::ChannelNotFound { channel: channel.clone() };
    let server = Server::start();
    let private = server.will_answer(Answer::Failed(error)).get("/v1/channels/GABCDEFGHIJKLMNOPQRST").await;
    private.is_problem(404, "channel_not_found");
    assert_eq!(server.calls(), [ClientRequest::Read(Query::Channel(ReadChannel { channel }))]);
}

#[actix_rt::test]
async fn unknown_parameters_and_fields_are_refused_by_name() {
    let server = Server::start();
    let star = "/v1/messages/1700000000.000123/star";
    for (reply, name) in [
        (server.get(&format!("{MESSAGES}?limit=5&Limit=3")).await, "Limit"),
        (refused("application/json", br#"{"text": "hi", "a\r\nb": 1}"#).await, "a\r\nb"),
        (refused(FORM, b"text=hi&channel=general").await, "channel"),
        (server.send("PUT", star, &[], br#"{"user": "bob"}"#).await, "user"),
    ] {
        assert_eq!((reply.status, reply.body["field"].as_str()), (400, Some(name)), "{reply:?}");
    }
    assert_eq!(server.calls(), []);
    assert_eq!(server.send("GET", "/healthz?from=balancer", &[], b"ping").await.status, 200);
}

#[actix_rt::test]
async fn a_page_begins_and_ends_at_instants_as_people_write_them() {
    let server = Server::start();
    for instant in ["1700000000", "1700000000.000000", "2023-11-14T22:13:20Z", "2023-11-14T23:13:20+01:00"] {
        let found = Found::Messages { messages: page(&[]), has_more: false };
        server.will_answer(Answer::Read(found, READ_RECEIPT));
        let reply = server.get(&format!("{MESSAGES}?after={instant}&before=2023-11-15T00:00:00Z")).await;
        assert_eq!(reply.status, 200, "{reply:?}");
    }
    for call in server.calls() {
        let ClientRequest::Read(Query::During(period, query)) = &call else { panic!("{call:?}") };
        let Query::History(ReadHistory { page, .. }) = &**query else { panic!("{call:?}") };
        // Numbers select by id, and dates by the time of posting.
        assert_eq!(page.after.xor(period.after), Some(Timestamp(1_700_000_000_000_000)));
        assert_eq!((page.before, period.before), (None, Some(Timestamp(1_700_006_400_000_000))));
    }
}

#[actix_rt::test]
async fn one_address_and_one_client_cannot_take_everything() {
    let server = Server::with(&[
        ("LOCKSTEP__GATEWAY__CONNECTIONS_PER_ADDRESS_MAX", "2"),
        ("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1"),
    ]);
    let connect = || TcpStream::connect(server.address);
    let (first, second) = (connect().await.expect("connects"), connect().await.expect("connects"));
    let mut third = connect().await.expect("the system accepts it");
    assert_eq!(third.read(&mut [0; 16]).await.unwrap_or(0), 0, "closed without a word");
    drop((first, second));
    // The port notices the end of a connection a moment later.
    let refused = loop {
        let Ok(mut stream) = connect().await else { continue };
        let _ = stream.write_all(b"GET /v1/session HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n").await;
        let mut answer = String::new();
        let _ = stream.read_to_string(&mut answer).await;
        if answer.starts_with("HTTP/1.1 429") {
            break answer;
        }
    };
    assert!(refused.contains("too_many_requests") && refused.to_lowercase().contains("retry-after: 1"), "{refused}");
    assert_eq!(server.get("/healthz").await.status, 200, "health checks are not counted");
}

#[actix_rt::test]
async fn each_route_and_each_unknown_path_counts_for_the_rate_and_the_page_does_not() {
    for (path, is_counted) in [("/archives/C1", true), ("/nowhere/at/all", true), ("/", false)] {
        let server = Server::with(&[("LOCKSTEP__GATEWAY__REQUESTS_PER_SECOND_MAX", "1")]);
        let mut statuses = Vec::new();
        for _ in 0..200 {
            statuses.push(server.get(path).await.status);
        }
        assert_eq!(statuses.contains(&429), is_counted, "{path}: {statuses:?}");
    }
}
