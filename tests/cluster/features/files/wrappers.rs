//! A form or gzip around an upload is taken off, and the file itself is stored.

use crate::support::bots::Team;
use crate::support::files::noise;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::http::Request;
use crate::support::memory::growth_mib;
use crate::support::samples::GIF;
use crate::support::slack::call;
use crate::support::web_site::gzip;
use serde_json::{Value, json};
use std::io::{Read, Write};
use std::net::TcpStream;

const UPLOAD: &str = "POST /v1/channels/general/files?name=plan.txt";
const FORM: &str = "Content-Type: multipart/form-data; boundary=edge\r\n";
const GZIP: &str = "Content-Encoding: gzip\r\n";
const PART_BYTES: usize = lockstep_chat::PART_BYTES_MAX as usize;

fn form_of(fields: &[(&str, &str)]) -> Vec<u8> {
    let field = |(head, content): &(&str, &str)| {
        format!("--edge\r\nContent-Disposition: form-data; {head}\r\n\r\n{content}\r\n")
    };
    (String::from_iter(fields.iter().map(field)) + "--edge--\r\n").into_bytes()
}

/// As `curl -F file=@plan.txt` sends it.
fn form(content: &str) -> Vec<u8> {
    form_of(&[("name=\"file\"; filename=\"plan.txt\"\r\nContent-Type: text/plain", content)])
}

/// The headers and the body of each way to wrap a file.
fn wrapped(content: &str) -> [(String, Vec<u8>); 3] {
    [
        (FORM.to_owned(), form(content)),
        (format!("{GZIP}Content-Type: text/plain\r\n"), gzip(content.as_bytes())),
        (format!("{GZIP}{FORM}"), gzip(&form(content))),
    ]
}

/// Returns the status and the JSON of the response.
fn send(cluster: &Cluster, line: &str, headers: &str, body: &[u8]) -> (u16, Value) {
    let (host, length) = (cluster.client_ports[0], body.len());
    let head =
        format!("{line} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\nContent-Length: {length}\r\n{headers}\r\n");
    let mut stream = TcpStream::connect(host).expect("the gateway listens");
    let mut response = Vec::new();
    // A refusal may close the connection before the body is sent.
    let _ = stream.write_all(&[head.as_bytes(), body].concat());
    let _ = stream.read_to_end(&mut response);

    let response = String::from_utf8_lossy(&response);
    let (head, body) = response.split_once("\r\n\r\n").expect("a response");
    (head[9..12].parse().expect("a status"), serde_json::from_str(body).unwrap_or_default())
}

fn download(cluster: &Cluster, path: &str, bearer: &str) -> Option<String> {
    cluster.insist(&Request::new("GET", path).with("Authorization", bearer)).text()
}

fn path_of(file: &Value) -> String {
    format!("/v1/files/{}", file["file"]["id"].as_str().expect("an id"))
}

#[test]
fn the_file_in_a_form_or_in_gzip_is_stored_itself() {
    let team = Team::start();
    let signed = |headers: &str| format!("Authorization: {}\r\n{headers}", team.bob);
    for content in ["a\r\n--edg\r\n".to_owned(), noise(PART_BYTES), noise(5 * PART_BYTES + 1)] {
        for (way, (headers, body)) in wrapped(&content).into_iter().enumerate() {
            let headers = signed(&format!("{headers}Idempotency-Key: {way}-{}\r\n", content.len()));
            let (status, file) = send(&team.cluster, UPLOAD, &headers, &body);
            assert_eq!((status, &file["file"]["size"]), (201, &json!(content.len())), "{headers} {file}");
            assert_eq!(file["file"]["type"], "text/plain");
            assert!(download(&team.cluster, &path_of(&file), &team.bob).as_ref() == Some(&content), "{headers}");
            assert_eq!(send(&team.cluster, UPLOAD, &headers, &body), (201, file), "a retry gets the same file");
        }
    }

    let archive = gzip(b"an archive without Content-Encoding stays one");
    let (_, file) = send(&team.cluster, UPLOAD, &signed(""), &archive);
    assert_eq!(file["file"]["size"], archive.len());
}

#[test]
fn thumbnails_pictures_emoji_and_the_upload_url_of_slack_take_both_wrappers() {
    let team = Team::start();
    let (cluster, ada) = (&team.cluster, &team.ada);
    let signed = |headers: &str| format!("Authorization: {ada}\r\n{headers}");
    for (way, (headers, body)) in wrapped(GIF).into_iter().enumerate() {
        let put = |path: &str| {
            let (status, said) = send(cluster, &format!("PUT {path}"), &signed(&headers), &body);
            assert!(status < 300, "{path} {headers} {said}");
            said
        };

        let (_, file) = send(cluster, UPLOAD, &signed(""), format!("{GIF} and more").as_bytes());
        let thumbnail = path_of(&file) + "/thumbnail";
        put(&thumbnail);
        let picture = put("/v1/me/picture")["picture"].as_str().expect("a path").to_owned();
        let emoji = format!("/v1/emoji/dot{way}");
        put(&emoji);
        for path in [thumbnail, picture, emoji + "/picture"] {
            assert_eq!(download(cluster, &path, ada).as_deref(), Some(GIF), "{path} {headers}");
        }
    }

    let content = noise(3 * PART_BYTES);
    let among_others = form_of(&[("name=\"a\"", "1"), ("name=\"b\"; filename=\"b\"", &content), ("name=\"c\"", "3")]);
    let without_name = form_of(&[("name=\"body\"", &content)]);
    for (headers, body) in wrapped(&content).into_iter().chain([among_others, without_name].map(|it| (FORM.into(), it)))
    {
        let made =
            call(cluster, ada, "files.getUploadURLExternal", json!({ "filename": "a", "length": content.len() }));
        let path = |url: &Value| url::Url::parse(url.as_str().expect("a URL")).expect("a URL").path().to_owned();
        assert_eq!(send(cluster, &format!("POST {}", path(&made["upload_url"])), &headers, &body).0, 200, "{headers}");

        let shared = json!({ "files": [{ "id": made["file_id"] }], "channels": "general" });
        let done = call(cluster, ada, "files.completeUploadExternal", shared);
        assert!(
            download(cluster, &path(&done["files"][0]["url_private"]), ada).as_ref() == Some(&content),
            "{headers}"
        );
    }
}

#[test]
fn a_body_that_is_not_one_whole_file_within_the_limit_is_refused_with_the_reason() {
    const BYTES_MAX: usize = 2 << 20;
    let cluster = Cluster::ready(Plan { settings: "[files]\nmax_file_bytes = 2097152\n", ..SMALL });
    assert_eq!(cluster.post("general", "hi").status, 201);
    let refused = |headers: &str, body: &[u8], status: u16, words: &str| {
        let answer = send(&cluster, UPLOAD, headers, body);
        assert!(answer.0 == status && answer.1.to_string().contains(words), "{headers} {words}: {answer:?}");
    };

    refused("", b"", 400, "is empty");
    for (headers, body) in wrapped("") {
        refused(&headers, &body, 400, "is empty");
    }
    for (headers, body) in wrapped(&"x".repeat(BYTES_MAX + 1)) {
        refused(&headers, &body, 413, "at most 2097152 bytes");
    }
    for (headers, body) in wrapped(&noise(BYTES_MAX)) {
        assert_eq!(send(&cluster, UPLOAD, &headers, &body).0, 201, "the wrappers do not count");
        refused(&headers, &body[..body.len() - 6], 400, "malformed");
    }

    for encoding in ["br", "deflate", "gzip, gzip"] {
        refused(&format!("Content-Encoding: {encoding}\r\n"), b"abc", 415, "is gzip");
    }
    refused(GZIP, b"this is no gzip", 400, "damaged gzip");
    let two = form_of(&[("name=\"a\"; filename=\"a\"", "1"), ("name=\"b\"; filename=\"b\"", "2")]);
    refused(FORM, &two, 400, "`a` and `b`");
    refused(FORM, &form_of(&[("name=\"a\"\r\nContent-Transfer-Encoding: base64", "YQ==")]), 415, "not be encoded");
    refused(&format!("{FORM}{GZIP}"), &gzip(&[b'-'; BYTES_MAX]), 400, "beside its file");
}

#[test]
fn a_gateway_holds_only_a_part_of_a_wrapped_file() {
    const BYTES: usize = 80 << 20;
    let cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.post("general", "hi").status, 201);
    let body = gzip(&form(&"x".repeat(BYTES)));

    let upload = || assert_eq!(send(&cluster, UPLOAD, &format!("{FORM}{GZIP}"), &body).1["file"]["size"], BYTES);
    let growth = growth_mib(&cluster, upload);
    assert!(growth < 40, "{growth} MiB");
}
