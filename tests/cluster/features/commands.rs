//! The operator's commands for accounts, channels and webhooks, and their entries in the audit log.

use crate::support::accounts::{closed, command, create_channel, get, operator, send};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::http::Request;
use serde_json::{Value, json};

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
    says(&["user", "add", "operator"], false, "choose another username");
    let opened = send(&cluster, &tokens["member"], ("POST", "/v1/conversations"), json!({ "title": "Contracts" }));
    let name = opened.json["channel"]["name"].as_str().expect("a name");
    says(&["webhook", "create", "contracts", "--user", "bob"], false, &format!("name it as {name}"));
    says(&["webhook", "create", name], false, "name a member with --user");
    assert!(!command(&cluster, None, &["user", "list"]).1.contains("webhook"), "a refused command writes nothing");
    create_channel(&cluster, "alerts");
    says(&["webhook", "create", "#alerts"], true, "/services/");
    says(&["retain", "#alerts", "30"], true, "alerts keeps its messages for 30 days");
    says(&["user", "disable", "bob"], true, &format!("Contracts ({name}) has lost its last member"));
    says(&["user", "change", "bob", "--display-name", "B"], false, "bob is disabled; `lockstep user bring-back bob`");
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
fn a_post_or_a_file_for_the_title_of_a_private_channel_creates_no_public_channel() {
    let (cluster, tokens) = closed(SMALL);
    let bob = tokens["member"].as_str();
    let opened = send(&cluster, bob, ("POST", "/v1/conversations"), json!({ "title": "Hiring" }));
    let name = opened.json["channel"]["name"].as_str().expect("a name");

    for path in ["/v1/channels/hiring/messages", "/v1/channels/hiring/files?name=offer.json"] {
        let reply = send(&cluster, bob, ("POST", path), json!({ "text": "the offer" }));
        assert_eq!(reply.code(), "channel_not_found", "{path}: {}", reply.json);
        assert!(reply.json.to_string().contains(name), "{path}: {}", reply.json);
    }
    let (is_done, said) = command(&cluster, Some(bob), &["post", "hiring", "the offer"]);
    assert!(!is_done && said.contains(&format!("post to {name}")), "{said}");

    assert_eq!(get(&cluster, bob, "/v1/channels")["channels"], json!([]));
    assert_eq!(get(&cluster, bob, &format!("/v1/channels/{name}/messages"))["messages"], json!([]));
}

#[test]
fn the_secret_of_a_webhook_is_no_token_elsewhere() {
    let (cluster, _) = closed(SMALL);
    create_channel(&cluster, "alerts");
    let made = operator(&cluster, &["webhook", "create", "alerts"]);
    let secret = made["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("an address");
    let (token, message) = (format!("Bearer lst_{secret}"), json!({ "channel": "alerts", "text": "hi" }));
    assert_eq!(send(&cluster, "", ("POST", &format!("/hooks/{secret}")), message.clone()).status, 200);
    for path in ["/v1/channels/new/messages", "/v1/channels/alerts/files?name=a"] {
        assert_eq!(send(&cluster, &token, ("POST", path), message.clone()).code(), "token_too_weak", "{path}");
    }
    assert_eq!(send(&cluster, &token, ("POST", "/api/chat.postMessage"), message).json["error"], "missing_scope");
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
        send(&cluster, "", ("POST", "/v1/password"), json!({ "secret": secret, "password": "plum kettle orbit" }));
    let cookie = signed_in.header("set-cookie").and_then(|cookie| cookie.split(';').next()).expect("a cookie");
    let entry = |cluster: &Cluster, kind: &str| {
        eventually(kind, || {
            operator(cluster, &["audit"])["entries"].as_array()?.iter().find(|entry| entry["type"] == kind).cloned()
        })
    };
    assert_eq!(entry(&cluster, "signed_in")["address"], "127.0.0.1");
    let wrong = json!({ "handle": "typed-in-the-wrong-field", "password": "wrong" });
    eventually("a pause", || (send(&cluster, "", ("POST", "/v1/session"), wrong.clone()).status == 429).then_some(()));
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
    assert_eq!(operator(&cluster, &["restore", &backup, "--sign-out", "--yes"])["signed_out"], true);
    cluster.node(1).start();
    cluster.gateways[0].start();
    for kind in ["private_export_started", "backup_started", "backup_restored"] {
        assert_eq!(entry(&cluster, kind)["by"], "operator");
    }
    let status = |name, value| cluster.insist(&Request::new("GET", "/v1/me").with(name, value)).status;
    assert_eq!([status("Cookie", cookie), status("Authorization", &tokens["member"])], [401, 200]);
}
