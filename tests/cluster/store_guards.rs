//! Guards of the store, through a gateway and the operator's commands: files, dates, accounts and the audit trail.

use crate::accounts::{closed, operator};
use crate::gate::eventually;
use crate::harness::{Cluster, DEMO, Plan};
use crate::http::{Reply, Request};
use crate::process::BINARY;
use serde_json::{Value, json};
use std::process::Command;

const SMALL: Plan = Plan { nodes: 1, gateways: 1, witnesses: 0, ..DEMO };

fn ask(cluster: &Cluster, token: &str, (method, path): (&str, &str), body: &Value) -> Reply {
    cluster.client(0).send(&Request::with_body(method, path, body).with("Authorization", token)).expect("an answer")
}

/// Runs a command with a token, or as the operator. Returns whether it succeeded, and all that it printed.
fn command(cluster: &Cluster, token: Option<&str>, arguments: &[&str]) -> (bool, String) {
    let mut command = Command::new(BINARY);
    command.args(arguments);
    match token {
        Some(token) => command
            .args(["--gateway", &format!("http://{}", cluster.client_ports[0])])
            .env("LOCKSTEP_TOKEN", token.trim_start_matches("Bearer ")),
        None => command.arg("--config").arg(cluster.path("node-1.toml")),
    };
    let output = command.output().expect("the binary starts");
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

/// Posts a file with the command, and returns the file as the API describes it.
fn posted_file(cluster: &Cluster, token: &str, name: &str, content: &[u8]) -> Value {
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
fn a_token_that_may_only_post_uploads_with_a_key_and_into_a_new_channel() {
    let (cluster, tokens) = closed(SMALL);
    let upload = |token: &str| {
        let request = Request::text("/v1/channels/new/files?name=a.txt", "content").with("Idempotency-Key", "k");
        cluster.client(0).send(&request.with("Authorization", token)).expect("an answer")
    };
    assert_eq!(upload(&tokens["read"]).status, 403);
    let (first, again) = (upload(&tokens["post"]), upload(&tokens["post"]));
    assert_eq!((first.status, &first.json), (201, &again.json), "{first:?}");
    let id = first.json["file"]["id"].as_str().expect("an id");
    let download = |role: &str| ask(&cluster, &tokens[role], ("GET", &format!("/v1/files/{id}")), &Value::Null).status;
    assert_eq!(["member", "post", "admin"].map(download), [200, 403, 404], "only the uploader reads an unposted file");

    let posted =
        ask(&cluster, &tokens["post"], ("POST", "/v1/channels/new/messages"), &json!({ "text": "x", "files": [id] }));
    let message = format!("/v1/messages/{}", posted.json["message"]["id"].as_str().expect("an id"));
    assert_eq!(ask(&cluster, &tokens["member"], ("DELETE", &message), &Value::Null).status, 200);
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

#[test]
fn an_operator_finds_people_and_channels_by_the_names_that_people_use() {
    let (cluster, tokens) = closed(SMALL);
    let says = |arguments: &[&str], is_expected: bool, part: &str| {
        let (is_done, said) = command(&cluster, None, arguments);
        assert!(is_done == is_expected && said.contains(part), "{arguments:?}: {said}");
    };
    says(&["user", "reset", "Bob"], true, "bob sets a password");
    says(&["user", "add", "cleo", "--display-name", "Cléo"], true, "cleo sets a password");
    says(&["user", "list"], true, "cleo  Cléo");
    says(&["user", "add", "operator"], false, "choose another handle");
    let opened = ask(&cluster, &tokens["member"], ("POST", "/v1/conversations"), &json!({ "title": "Contracts" }));
    let name = opened.json["channel"]["name"].as_str().expect("a name");
    says(&["webhook", "create", "contracts", "--user", "bob"], false, &format!("name it as {name}"));
    says(&["webhook", "create", name], false, "name a member with --user");
    assert!(!command(&cluster, None, &["user", "list"]).1.contains("webhook"), "a refused command writes nothing");
    says(&["webhook", "create", "#alerts"], true, "/services/");
    says(&["retain", "#alerts", "30"], true, "alerts keeps its messages for 30 days");
    says(&["user", "disable", "bob"], true, &format!("Contracts ({name}) has lost its last member"));
    says(&["user", "change", "bob", "--display-name", "B"], false, "bob is disabled; `lockstep user reset bob`");
    says(&["user", "channels"], true, &format!("{name}  Contracts  no active member"));
    says(&["user", "admit", "ada", "nowhere"], false, "`lockstep user channels`");
    says(&["user", "admit", "ada", "contracts"], true, &format!("ada is a member of {name}"));
    says(&["audit"], true, &format!("operator  member admitted  ada  {name}"));
    let entries = operator(&cluster, &["audit"])["entries"].as_array().expect("entries").clone();
    let of_type = |kind: &str| entries.iter().find(|entry| entry["type"] == kind).expect(kind);
    assert_eq!(of_type("retention_set")["retention_days"], 30);
    assert!(of_type("token_created")["token"].is_string() && of_type("token_created")["channel"] == "alerts");
}

#[test]
fn the_secret_of_a_webhook_is_no_token_elsewhere() {
    let (cluster, _) = closed(SMALL);
    let made = operator(&cluster, &["webhook", "create", "alerts"]);
    let secret = made["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("an address");
    let (token, message) = (format!("Bearer lst_{secret}"), json!({ "channel": "alerts", "text": "hi" }));
    assert_eq!(ask(&cluster, "", ("POST", &format!("/hooks/{secret}")), &message).status, 200);
    for path in ["/v1/channels/new/messages", "/v1/channels/alerts/files?name=a"] {
        assert_eq!(ask(&cluster, &token, ("POST", path), &message).code(), "token_too_weak", "{path}");
    }
    assert_eq!(ask(&cluster, &token, ("POST", "/api/chat.postMessage"), &message).json["error"], "missing_scope");
}

#[test]
fn links_name_a_gateway_that_runs() {
    let (mut cluster, _) = closed(Plan { gateways: 2, ..SMALL });
    cluster.gateways[0].kill();
    let alive = format!(":{}/", cluster.client_ports[1].port());
    eventually("a link to the other gateway", || {
        operator(&cluster, &["user", "reset", "bob"])["link"].as_str()?.contains(&alive).then_some(())
    });
}

#[test]
fn the_audit_trail_has_sign_ins_backups_exports_and_a_restore_that_ends_sessions() {
    let (mut cluster, tokens) = closed(SMALL);
    let link = operator(&cluster, &["user", "reset", "bob"]);
    let secret = link["link"].as_str().and_then(|link| link.rsplit('/').next()).expect("a link");
    let signed_in =
        ask(&cluster, "", ("POST", "/v1/password"), &json!({ "secret": secret, "password": "plum kettle orbit" }));
    let cookie = signed_in.header("set-cookie").and_then(|cookie| cookie.split(';').next()).expect("a cookie");
    let entry = |cluster: &Cluster, kind: &str| {
        eventually(kind, || {
            operator(cluster, &["audit"])["entries"].as_array()?.iter().find(|entry| entry["type"] == kind).cloned()
        })
    };
    assert_eq!(entry(&cluster, "signed_in")["address"], "127.0.0.1");
    let wrong = json!({ "handle": "typed-in-the-wrong-field", "password": "wrong" });
    eventually("a pause", || (ask(&cluster, "", ("POST", "/v1/session"), &wrong).status == 429).then_some(()));
    let paused = entry(&cluster, "sign_in_paused");
    assert_eq!(
        (&paused["address"], &paused["user"]),
        (&json!("127.0.0.1"), &Value::Null),
        "an unknown name is not kept"
    );

    let [backup, zip] = ["a.backup", "a.zip"].map(|name| cluster.path(name).to_string_lossy().into_owned());
    operator(&cluster, &["export", "slack", &zip, "--private"]);
    operator(&cluster, &["backup", &backup]);
    cluster.kill_all();
    cluster.wipe(1);
    assert_eq!(operator(&cluster, &["restore", &backup, "--sign-out"])["signed_out"], true);
    cluster.node(1).start();
    cluster.gateways[0].start();
    for kind in ["private_export_started", "backup_started", "backup_restored"] {
        assert_eq!(entry(&cluster, kind)["by"], "operator");
    }
    let status = |name, value| cluster.insist(&Request::new("GET", "/v1/me").with(name, value)).status;
    assert_eq!([status("Cookie", cookie), status("Authorization", &tokens["member"])], [401, 200]);
}
