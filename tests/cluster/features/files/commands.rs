//! Files that `lockstep post --file` uploads.

use crate::support::accounts::{closed, command, create_channel, send};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use serde_json::{Value, json};

/// Posts a file with the command, and returns the file as the API describes it.
fn posted_file(cluster: &Cluster, token: &str, name: &str, content: &[u8]) -> Value {
    create_channel(cluster, "photos");
    let path = cluster.path("files").join(name);
    std::fs::create_dir_all(cluster.path("files")).and_then(|()| std::fs::write(&path, content)).expect("a file");
    let (is_done, said) =
        command(cluster, Some(token), &["post", "photos", "look", "--json", "--file", &path.to_string_lossy()]);
    assert!(is_done, "{said}");
    serde_json::from_str::<Value>(&said).expect("JSON")["message"]["files"][0].clone()
}

/// The head of a JPEG of 800 by 600 pixels, with this EXIF orientation.
fn jpeg(orientation: u8) -> Vec<u8> {
    let exif = [b"Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0", &[orientation][..], &[0; 6]].concat();
    let frame = b"\xff\xc0\0\x0b\x08\x02\x58\x03\x20\x01\x01\x11\0\xff\xd9";
    [&[0xff, 0xd8, 0xff, 0xe1, 0, exif.len() as u8 + 2], &exif[..], frame].concat()
}

#[test]
fn a_token_that_may_only_post_uploads_with_a_key() {
    let (cluster, tokens) = closed(SMALL);
    create_channel(&cluster, "new");
    let upload = |token: &str| {
        let request = Request::text("/v1/channels/new/files?name=a.txt", "content").with("Idempotency-Key", "k");
        cluster.client(0).send(&request.with("Authorization", token)).expect("an answer")
    };
    assert_eq!(upload(&tokens["read"]).status, 403);
    let (first, again) = (upload(&tokens["post"]), upload(&tokens["post"]));
    assert_eq!((first.status, &first.json), (201, &again.json), "{first:?}");
    let id = first.json["file"]["id"].as_str().expect("an id");
    let download = |role: &str| send(&cluster, &tokens[role], ("GET", &format!("/v1/files/{id}")), Value::Null).status;
    assert_eq!(["member", "post", "admin"].map(download), [200, 403, 404], "only the uploader reads an unposted file");

    let posted =
        send(&cluster, &tokens["post"], ("POST", "/v1/channels/new/messages"), json!({ "text": "x", "files": [id] }));
    let message = format!("/v1/messages/{}", posted.json["message"]["id"].as_str().expect("an id"));
    assert_eq!(send(&cluster, &tokens["member"], ("DELETE", &message), Value::Null).status, 200);
    let (anew, again) = (upload(&tokens["post"]), upload(&tokens["post"]));
    assert_eq!((anew.status, &anew.json), (201, &again.json), "a retry after the file was removed: {anew:?}");
}

#[test]
fn files_are_described_as_browsers_show_them() {
    let (cluster, tokens) = closed(SMALL);
    let token = &tokens["member"];
    let size = |file: &Value| (file["width"].as_u64(), file["height"].as_u64());
    assert_eq!(size(&posted_file(&cluster, token, "level.jpg", &jpeg(1))), (Some(800), Some(600)));
    let turned = posted_file(&cluster, token, "turned.jpg", &jpeg(6));
    assert_eq!(size(&turned), (Some(600), Some(800)));
    let huge = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR\0\0\xea\x60\0\0\xea\x60\x08\x02\0\0\0\0\0\0\0";
    assert_eq!(size(&posted_file(&cluster, token, "huge.png", huge)), (None, None));
    assert_eq!(posted_file(&cluster, token, "plan\u{202e}fdp.exe", b"x")["name"], "planfdp.exe");

    let long = format!("/v1/channels/photos/files?name={}", "%E6%96%87".repeat(90));
    let named = cluster.client(0).send(&Request::text(&long, "x").with("Authorization", token)).expect("an answer");
    assert_eq!(named.json["file"]["name"], "\u{6587}".repeat(90), "{named:?}");

    let id = turned["id"].as_str().expect("an id");
    let (path, tags) = (format!("/v1/files/{id}"), format!("\"other\", W/\"{id}\""));
    let cached = Request::new("GET", &path).with("Authorization", token).with("If-None-Match", &tags);
    assert_eq!(cluster.client(0).send(&cached).expect("an answer").status, 304);

    let large = cluster.path("large.bin");
    std::fs::File::create(&large).and_then(|file| file.set_len((100 << 20) + 1)).expect("a file");
    let (is_done, said) =
        command(&cluster, Some(token), &["post", "photos", "look", "--file", &large.to_string_lossy()]);
    assert!(!is_done && said.contains("large.bin is larger than the limit of 100 MiB"), "{said}");
}
