//! Files: uploads that go on at another gateway, large files, ranges, types and thumbnails.

mod backups;
mod commands;
mod copies;
mod erasing;
mod limits;
mod wrappers;

use crate::support::files::{self, Uploader, noise};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, SMALL};
use crate::support::http::{Client, Request};
use crate::support::memory::growth_mib;
use crate::support::samples::GIF;
use serde_json::{Value, json};
use std::io::Write as _;
use std::net::TcpStream;

const BYTES: usize = 10 << 20;
const LINE_BYTES: usize = 8;

fn content() -> String {
    (0..BYTES / LINE_BYTES).map(|number| format!("{number:07}\n")).collect()
}

/// The file, as another gateway has it.
fn stored(cluster: &Cluster, id: &str) -> Option<String> {
    let reply = Client::new(cluster.client_ports[1]).get(&format!("/v1/files/{id}")).expect("an answer");
    (reply.status == 200).then(|| reply.text().expect("text"))
}

#[test]
fn an_upload_goes_on_at_another_gateway_after_the_first_one_and_the_primary_died() {
    let mut cluster = Cluster::ready(DEMO);
    assert_eq!(cluster.post("general", "hi").status, 201);
    let (content, path) = (content(), "/v1/channels/general/files?name=..%2F..%2Fplan.txt");
    let mut first = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    let head = format!("POST {path} HTTP/1.1\r\nHost: x\r\nIdempotency-Key: plan\r\nContent-Length: {BYTES}\r\n\r\n");
    // The upload must continue, whether or not the gateway has stored this part.
    first.write_all(head.as_bytes()).and_then(|()| first.write_all(&content.as_bytes()[..BYTES / 2])).expect("sent");
    cluster.gateways[0].kill();
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();

    let upload = Request::text(path, &content).with("Idempotency-Key", "plan");
    let uploaded = cluster.insist(&upload);
    assert_eq!(uploaded.status, 201, "{uploaded:?}");
    let file = &uploaded.json["file"];
    assert_eq!((&file["name"], &file["size"]), (&json!("plan.txt"), &json!(BYTES)));
    let id = file["id"].as_str().expect("an id").to_owned();
    assert_eq!(cluster.insist(&upload).json["file"]["id"], json!(id), "a repeated upload is the same file");

    let other = Request::text(path, &content.replace("1310719", "another")).with("Idempotency-Key", "plan");
    assert_eq!(cluster.insist(&other).code(), "idempotency_key_reused", "the last line differs");

    let body = json!({ "text": "the plan", "files": [id] });
    let posted = cluster
        .insist(&Request::with_body("POST", "/v1/channels/general/messages", &body).with("Idempotency-Key", "p"));
    assert_eq!((posted.status, &posted.json["message"]["files"][0]["id"]), (201, &json!(id)), "{posted:?}");
    assert!(stored(&cluster, &id).is_some_and(|stored| stored == content), "the file is not what was sent");

    let again = json!({ "text": "once more", "files": [id] });
    let refused = cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &again));
    assert_eq!((refused.status, refused.code()), (422, "file_taken"));
}

#[test]
fn a_file_goes_with_its_message_and_a_bad_one_is_refused() {
    let cluster =
        Cluster::ready(Plan { settings: "[channels]\nedit = true\n[files]\nmax_file_bytes = 2000\n", ..SMALL });
    assert_eq!(cluster.post("general", "hi").status, 201);
    let path = "/v1/channels/general/files?name=page.html";
    let uploaded = cluster.insist(&Request::text(path, "<script>alert(1)</script>"));
    let id = uploaded.json["file"]["id"].as_str().expect("an id").to_owned();
    let read = || Client::new(cluster.client_ports[0]).get(&format!("/v1/files/{id}")).expect("an answer");
    let found = read();
    let header = |name: &str| found.header(name).unwrap_or_default().to_owned();
    assert_eq!(header("content-type"), "application/octet-stream", "a browser must not run it");
    assert_eq!(header("content-disposition"), r#"attachment; filename="page.html"; filename*=UTF-8''page%2Ehtml"#);
    assert!(header("content-security-policy").contains("sandbox"), "{found:?}");

    let body = json!({ "text": "see this", "files": [id], "extras": { "z": 1, "a": [2.50] } });
    let posted = cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body));
    assert_eq!(posted.json["message"]["extras"], json!({ "z": 1, "a": [2.50] }));
    let message = format!("/v1/messages/{}", posted.json["message"]["id"].as_str().expect("an id"));
    let deleted = cluster.insist(&Request::new("DELETE", &message));
    assert_eq!(
        (deleted.status, &deleted.json["message"]["files"], &deleted.json["message"]["extras"]),
        (200, &Value::Null, &Value::Null)
    );
    assert_eq!((read().status, read().code()), (404, "file_not_found"));

    let refused = |path: &str, content: &str| {
        let reply = cluster.insist(&Request::text(path, content));
        (reply.status, reply.code().to_owned(), reply.json["field"].clone())
    };
    let invalid = |field: &str| (400, "invalid_argument".to_owned(), json!(field));
    assert_eq!(refused(path, ""), invalid("body"));
    assert_eq!(refused("/v1/channels/general/files?name=..", "x"), invalid("name"));
    assert_eq!(refused("/v1/channels/general/files", "x"), invalid("name"));
    let created = cluster.insist(&Request::text("/v1/channels/new/files?name=x", "x"));
    assert_eq!(created.status, 201, "an upload creates its channel, as a post does");
    assert_eq!(cluster.insist(&Request::new("GET", "/v1/limits")).json["file_bytes_max"], 2_000);
    assert_eq!(cluster.insist(&Request::text(path, &"x".repeat(2_000))).status, 201);
    let large = cluster.insist(&Request::text(path, &"x".repeat(2_001)));
    assert!(large.status == 413 && large.json.to_string().contains("files.max_file_bytes"), "{large:?}");
}

/// Uploads a file of this declared type, and returns its path.
fn uploaded(cluster: &Cluster, name: &str, kind: &str, content: &str) -> String {
    let path = format!("/v1/channels/general/files?name={name}");
    let reply = cluster.client(0).send(&Request::text(&path, content).with("Content-Type", kind)).expect("an answer");
    format!("/v1/files/{}", reply.json["file"]["id"].as_str().unwrap_or_else(|| panic!("{reply:?}")))
}

/// The file has more than 100 parts.
#[test]
fn a_large_file_passes_a_gateway_in_little_memory() {
    let (cluster, content) = (Cluster::ready(SMALL), content().repeat(6));
    // The first file lets the gateway make its buffers.
    cluster.client(0).get(&uploaded(&cluster, "first", "text/plain", &content[..1 << 20])).expect("an answer");
    let growth = growth_mib(&cluster, || {
        let reply = cluster.client(0).get(&uploaded(&cluster, "large", "text/plain", &content)).expect("an answer");
        assert!(reply.text().is_some_and(|stored| stored == content), "the file is not what was sent");
    });
    println!("a file of 60 MiB took {growth} MiB");
    assert!(growth < 20, "{growth} MiB");
}

#[test]
fn a_range_selects_bytes_of_the_same_file() {
    const SIZE: usize = 1_200_000;
    let (cluster, content) = (Cluster::ready(SMALL), content());
    let path = uploaded(&cluster, "clip", "video/webm", &content[..SIZE]);
    let ask = |range, tag: Option<&str>| {
        let request = Request::new("GET", &path).with("Range", range);
        cluster.insist(&tag.into_iter().fold(request, |request, tag| request.with("If-Range", tag)))
    };
    let tag = ask("bytes=0-0", None).header("etag").expect("a tag").to_owned();
    for (range, first, last) in [
        ("bytes=0-0", 0, 0),
        ("bytes=0-", 0, SIZE - 1),
        ("bytes=524287-524288", 524_287, 524_288),
        ("bytes=524288-1048575", 524_288, 1_048_575),
        ("bytes=600001-99999999999", 600_001, SIZE - 1),
        ("bytes=-9", SIZE - 9, SIZE - 1),
        ("bytes=-99999999999", 0, SIZE - 1),
    ] {
        let (reply, told) = (ask(range, Some(&tag)), format!("bytes {first}-{last}/{SIZE}"));
        assert_eq!((reply.status, reply.header("content-range")), (206, Some(told.as_str())), "{range}");
        assert!(reply.text().is_some_and(|text| text == content[first..=last]), "{range}");
    }
    for range in ["bytes=1200000-", "bytes=-0", "bytes=18446744073709551615-"] {
        let reply = ask(range, None);
        assert_eq!((reply.status, reply.header("content-range")), (416, Some("bytes */1200000")), "{range}");
    }
    let weak = format!("W/{tag}");
    let stale = ["\"other\"", &weak, "Mon, 01 Jan 2024 00:00:00 GMT"].map(|tag| ("bytes=0-0", Some(tag)));
    for (range, tag) in ["bytes=0-1,5-6", "bytes=5-1", "lines=1-2"].map(|range| (range, None)).into_iter().chain(stale)
    {
        let reply = ask(range, tag);
        assert_eq!((reply.status, reply.header("content-length")), (200, Some("1200000")), "{range} {tag:?}");
    }
}

#[test]
fn media_keep_their_type_and_only_images_open_in_a_browser() {
    const UNKNOWN: &str = "application/octet-stream";
    let cluster = Cluster::ready(SMALL);
    for (name, declared, served) in [
        ("a", "video/webm;codecs=vp8", "video/webm"),
        ("a", "audio/x-m4a", "audio/mp4"),
        ("a.MP3", UNKNOWN, "audio/mpeg"),
        ("a.mp4", "text/html", UNKNOWN),
        ("a", "image/svg+xml", UNKNOWN),
        ("a", "IMAGE/PNG", UNKNOWN),
        ("a", "video/webm,text/html", UNKNOWN),
        ("a", "audio/mpegurl", UNKNOWN),
    ] {
        let reply = cluster.insist(&Request::new("GET", &uploaded(&cluster, name, declared, "<script></script>")));
        let header = |name| reply.header(name).unwrap_or_default();
        assert_eq!([header("content-type"), header("x-content-type-options")], [served, "nosniff"], "{declared}");
        assert!(header("content-disposition").starts_with("attachment;"), "{declared}");
    }
}

#[test]
fn a_thumbnail_is_a_small_image_and_a_file_without_one_stands_for_it() {
    let (cluster, image) = (Cluster::ready(SMALL), format!("{GIF} and more"));
    let path = uploaded(&cluster, "a.gif", "image/gif", &image) + "/thumbnail";
    let get = |tag| cluster.insist(&Request::new("GET", &path).with("If-None-Match", tag));
    let put = |body: &str| cluster.insist(&Request::new("PUT", &path).spelt(body.to_owned())).status;
    let whole = get("\"none\"");
    assert_eq!(whole.text(), Some(image));
    assert_eq!(["<svg/>", &GIF.replacen("\x01\0", "\x01\x04", 1), GIF].map(put), [400, 400, 200]);
    let small = get(whole.header("etag").expect("a tag"));
    assert_eq!((small.text().as_deref(), small.header("content-type")), (Some(GIF), Some("image/gif")));
    assert_eq!(get(small.header("etag").expect("a tag")).status, 304);
}

#[test]
fn a_refused_upload_leaves_no_copy_however_often_it_is_repeated() {
    let cluster = Cluster::ready(Plan { settings: "[files]\nmax_bytes = 3000000\n", ..SMALL });
    let (uploader, path) = (Uploader::of(&cluster), "/v1/channels/files/files?name=a");
    let mut first = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    let head = format!(
        "POST {path} HTTP/1.1\r\nHost: x\r\nIdempotency-Key: k\r\nLockstep-User: eve\r\nContent-Length: 2000000\r\n\r\n"
    );
    first.write_all((head + &noise(1_900_000)).as_bytes()).expect("sent");
    eventually("a draft", || files::stored(&cluster, 1).pop_first());
    drop(first);
    uploader.post(2_000_000);
    for _ in 0..3 {
        let again = Request::text(path, &noise(2_000_000)).with("Idempotency-Key", "k").with("Lockstep-User", "eve");
        assert_eq!(cluster.insist(&again).code(), "files_full");
    }
    assert_eq!(files::stored(&cluster, 1).keys().filter(|name| !name.ends_with(".part")).count(), 1);
}

#[test]
fn a_browser_with_a_session_stores_no_file() {
    let cluster = Cluster::ready(SMALL);
    let file = uploaded(&cluster, "a.gif", "image/gif", GIF);

    for path in [format!("{file}/thumbnail"), file] {
        let answer = cluster.insist(&Request::new("GET", &path).with("Cookie", "any=1"));
        assert_eq!((answer.status, answer.header("cache-control")), (200, Some("private, no-store")));
        assert_eq!(cluster.insist(&Request::new("GET", &path)).header("cache-control"), Some("private, no-cache"));
    }
}
