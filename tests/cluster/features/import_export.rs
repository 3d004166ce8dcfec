//! Teams move in, out and back: archives of Slack, exports, and backups.

use crate::support::accounts::{closed, lockstep, operator};
use crate::support::check::history;
use crate::support::harness::{Cluster, DEMO, Plan, SMALL};
use crate::support::http::Request;
use crate::support::load::Load;
use crate::support::process::{BINARY, Process};
use crate::support::samples::archive;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;

fn ts(n: u64) -> String {
    format!("{}.{:06}", 1_700_000_000 + n, n % 1_000_000)
}

/// All messages of a channel, without what every cluster gives anew.
fn messages(cluster: &Cluster, channel: &str) -> Vec<Value> {
    let path = format!("/v1/channels/{channel}/messages?order=asc&limit=1000");
    let page = cluster.client(0).send(&Request::new("GET", &path)).expect("an answer");
    let mut all = page.json["messages"].as_array().cloned().unwrap_or_else(|| panic!("{page:?}"));
    let ids: BTreeMap<_, _> =
        all.iter().enumerate().map(|(place, message)| (message["id"].to_string(), place)).collect();
    for message in &mut all {
        message["thread"] = json!(ids.get(&message["thread"].to_string()));
        message["id"].take();
        for file in message.get_mut("files").and_then(Value::as_array_mut).into_iter().flatten() {
            let path = format!("/v1/files/{}", file["id"].as_str().expect("an id"));
            let content = cluster.client(0).get(&path).expect("an answer").text().expect("a text");
            file["id"] = json!(blake3::hash(content.as_bytes()).to_string());
        }
    }
    all
}

/// Two channels, one with a thread, and two messages of the same instant.
fn first_archive() -> [(&'static str, Value); 4] {
    [
        (
            "users.json",
            json!([{ "id": "U00000001", "team_id": "T1", "name": "ann" }, { "id": "U00000002", "team_id": "T1", "name": "bob" }]),
        ),
        (
            "channels.json",
            json!([{ "id": "C00000001", "name": "general", "creator": "U00000001" }, { "id": "C00000002", "name": "Random" }]),
        ),
        (
            "general/2023-11-14.json",
            json!([
                { "type": "message", "user": "U00000001", "text": "start <@U00000002|bob>", "ts": ts(1), "thread_ts": ts(1) },
                { "type": "message", "user": "U00000002", "text": "between", "ts": ts(2), "edited": { "user": "U00000002", "ts": ts(9) } },
                { "type": "message", "user": "U00000002", "text": "reply", "ts": ts(3), "thread_ts": ts(1),
                  "reactions": [{ "name": "tada", "users": ["U00000001"], "count": 1 }] },
                { "type": "message", "user": "U00000001", "text": "for all", "ts": ts(4), "thread_ts": ts(1), "subtype": "thread_broadcast" },
            ]),
        ),
        (
            "Random/2023-11-14.json",
            json!([{ "type": "message", "user": "U00000001", "text": "same instant", "ts": ts(1) }]),
        ),
    ]
}

#[test]
fn moves_an_archive_comes_in_once_and_goes_out_and_in_again_without_loss() {
    let cluster = Cluster::ready(SMALL);
    let path = archive(&cluster.path("archive"), &first_archive());
    let (code, trial) = lockstep(&cluster, &["import", "slack", &path, "--dry-run"]);
    assert_eq!((code, &trial["new"]), (Some(0), &json!(5)), "{trial}");
    assert_eq!(cluster.client(0).get("/v1/channels").expect("an answer").json["channels"], json!([]), "it was a trial");
    let (code, report) = lockstep(&cluster, &["import", "slack", &path]);
    assert_eq!((code, &report["new"], &report["known"]), (Some(0), &json!(5), &json!(0)), "{report}");

    archive(
        &cluster.path("archive"),
        &[("general/2023-11-15.json", json!([{ "user": "U00000001", "text": "later", "ts": ts(90_000) }]))],
    );
    let (code, again) = lockstep(&cluster, &["import", "slack", &path]);
    assert_eq!((code, &again["new"], &again["known"]), (Some(0), &json!(1), &json!(5)), "{again}");

    let general = messages(&cluster, "general");
    let texts: Vec<_> = general.iter().map(|message| message["text"].as_str().expect("a text")).collect();
    assert_eq!(texts, ["start <@UBOBZ9Z9Z9>", "between", "reply", "for all", "later"]);
    assert_eq!(
        (&general[0]["reply_count"], &general[2]["thread"], &general[3]["broadcast"]),
        (&json!(2), &json!(0), &json!(true))
    );
    assert_eq!(general[0]["posted_at"], "2023-11-14T22:13:21.000001Z");
    assert_eq!(messages(&cluster, "random").len(), 1);
    let page = cluster.client(0).get("/v1/channels/general/messages?order=asc").expect("an answer").json;
    let id = page["messages"][1]["id"].as_str().expect("an id").to_owned();
    let star = format!("/v1/messages/{id}/star");
    cluster.client(0).send(&Request::new("PUT", &star).with("Lockstep-User", "ann")).expect("an answer");

    let (out, before) = (cluster.path("out.zip").to_string_lossy().into_owned(), messages(&cluster, "general"));
    let (code, exported) = lockstep(&cluster, &["export", "slack", &out]);
    assert_eq!((code, &exported["messages"]), (Some(0), &json!(6)), "{exported}");
    let lines = cluster.path("out.jsonl");
    lockstep(&cluster, &["export", "jsonl", &lines.to_string_lossy(), "--channel", "random"]);
    let line: Value = serde_json::from_str(&std::fs::read_to_string(&lines).expect("lines")).expect("one line");
    assert_eq!(line["text"], "same instant");
    let kept = tempfile::tempdir().expect("a folder");
    let zip = kept.path().join("out.zip");
    std::fs::copy(&out, &zip).expect("copied");
    drop(cluster);

    let other = Cluster::ready(SMALL);
    let (code, report) = lockstep(&other, &["import", "slack", &zip.to_string_lossy()]);
    assert_eq!((code, &report["new"]), (Some(0), &json!(6)), "{report}");
    assert_eq!(messages(&other, "general"), before);
}

#[test]
fn moves_an_export_keeps_files_extras_names_and_typed_signs() {
    let (cluster, kept) = (Cluster::ready(SMALL), tempfile::tempdir().expect("a folder"));
    let send = |request: Request<'_>| {
        let reply = cluster.insist(&request.with("Lockstep-User", "Ada"));
        assert!(reply.status < 300, "{reply:?}");
        reply.json
    };
    let path = archive(&cluster.path("archive"), &first_archive());
    lockstep(&cluster, &["import", "slack", &path]);
    let content: String = (0..200_000).map(|number| format!("{number}\n")).collect();
    let files = [content.as_str(), "short"].map(|content| {
        send(Request::text("/v1/channels/general/files?name=channels.json", content))["file"]["id"].clone()
    });
    let post = json!({ "text": "a <b> & xoxo-1 <@UNOBODY>", "files": files, "extras": { "build": 7 } });
    let posted = send(Request::with_body("POST", "/v1/channels/general/messages", &post));
    let tada = format!("/v1/messages/{}/reactions?name=tada", posted["message"]["id"].as_str().expect("an id"));
    for user in 0..51 {
        assert_eq!(cluster.insist(&Request::new("PUT", &tada).with("Lockstep-User", &format!("u{user}"))).status, 200);
    }
    send(Request::with_body("PATCH", "/v1/channels/general", &json!({ "title": "Alle" })));
    send(Request::with_body("PATCH", "/v1/channels/general", &json!({ "archived": true })));
    operator(&cluster, &["user", "change", "ann", "--display-name", "Ann Ö"]);
    // A second import puts a message of an earlier day after the one of today.
    let late = json!([{ "user": "U00000001", "text": "late", "ts": ts(5) }]);
    archive(&cluster.path("archive"), &[("general/2023-11-15.json", late)]);
    lockstep(&cluster, &["import", "slack", &path]);
    let (zip, before) = (kept.path().join("out.zip").to_string_lossy().into_owned(), messages(&cluster, "general"));
    assert_eq!(lockstep(&cluster, &["export", "slack", &zip]).0, Some(0));
    drop(cluster);

    let other = Cluster::ready(SMALL);
    let by_time = |mut messages: Vec<Value>| {
        messages.sort_by_key(|message| message["posted_at"].to_string());
        messages
    };
    for new in [7, 0] {
        let (code, report) = lockstep(&other, &["import", "slack", &zip]);
        assert_eq!((code, &report["new"], &report["files"]), (Some(0), &json!(new), &json!(2)), "{report}");
        assert_eq!(by_time(messages(&other, "general")), by_time(before.clone()));
    }
    let channel = &other.client(0).get("/v1/channels").expect("an answer").json["channels"][0];
    assert_eq!((&channel["title"], &channel["archived"]), (&json!("Alle"), &json!(true)));
    assert!(operator(&other, &["user", "list"]).to_string().contains("Ann Ö"));
}

#[test]
fn moves_private_conversations_come_into_a_closed_cluster_only() {
    let folder = tempfile::tempdir().expect("a folder");
    let group = |id| json!({ "id": id, "name": id, "members": ["U00000001", "U00000002"] });
    let said = json!([{ "user": "U00000001", "text": "secret", "ts": ts(1), "is_starred": true }]);
    archive(folder.path(), &first_archive());
    let groups = ("mpims.json", json!([group("G1"), group("G2")]));
    let path = archive(folder.path(), &[groups, ("G1/2023-11-14.json", said.clone()), ("G2/2023-11-14.json", said)]);
    let (code, report) = lockstep(&Cluster::ready(SMALL), &["import", "slack", &path]);
    assert_eq!((code, &report["new"], &report["left_out"]), (Some(1), &json!(5), &json!(2)), "{report}");

    let (cluster, tokens) = closed(SMALL);
    let (code, report) = lockstep(&cluster, &["import", "slack", &path, "--stars-of", "bob", "--match-handles"]);
    assert_eq!((code, &report["new"], &report["known_users"]), (Some(0), &json!(7), &json!(["bob"])), "{report}");
    for (path, token, count) in [("/v1/stars", "member", 2), ("/v1/search?q=secret", "admin", 0)] {
        let page = cluster.insist(&Request::new("GET", path).with("Authorization", &tokens[token])).json;
        assert_eq!(page["messages"].as_array().map(Vec::len), Some(count), "{page}");
    }
}

/// Every later release must restore these files. Never write them anew after this release.
#[test]
fn moves_the_backups_of_release_2_restore() {
    let mut cluster = Cluster::ready(SMALL);
    cluster.kill_all();
    cluster.wipe(1);
    std::fs::create_dir_all(cluster.data_dir(1).join("lost+found")).expect("a folder, as on a new disk");
    let file = |name| format!("{}/tests/fixtures/release2/{name}", env!("CARGO_MANIFEST_DIR"));
    assert_eq!(lockstep(&cluster, &["restore", &file("whole.backup"), &file("changes.backup")]).0, Some(0));
    cluster.node(1).start();
    cluster.gateways[0].start();
    cluster.wait_for_view_of(&[1].into());
    let expected: Value = std::fs::read_to_string(file("general.json")).expect("a file").parse().expect("JSON");
    let mut page = cluster.client(0).get("/v1/channels/general/messages").expect("an answer").json;
    for message in page["messages"].as_array_mut().into_iter().flatten().filter_map(Value::as_object_mut) {
        message.retain(|name, _| !name.contains("living_reply"));
    }
    assert_eq!(page["messages"], expected["messages"]);
}

/// A channel with so many messages.
fn large_archive(folder: PathBuf, days: u64, messages_a_day: u64) -> String {
    let mut files = vec![
        ("users.json".to_owned(), json!([{ "id": "U00000001", "team_id": "T1", "name": "ann" }])),
        ("channels.json".to_owned(), json!([{ "id": "C00000001", "name": "general" }])),
    ];
    for day in 0..days {
        let message = |n: u64| json!({ "user": "U00000001", "text": format!("m{}", day * messages_a_day + n), "ts": ts(day * 86_400 + n) });
        let all: Vec<_> = (0..messages_a_day).map(message).collect();
        files.push((format!("general/2024-{:02}-{:02}.json", 1 + day / 28, 1 + day % 28), json!(all)));
    }
    let files: Vec<_> = files.iter().map(|(name, content)| (name.as_str(), content.clone())).collect();
    archive(&folder, &files)
}

#[test]
fn moves_an_import_completes_the_accounts_of_a_killed_command() {
    const USERS: usize = 3_000;
    let cluster = Cluster::ready(SMALL);
    let user = |n| json!({ "id": format!("U{n:08}"), "name": format!("u{n}"), "real_name": "Gone", "deleted": true });
    let channels = json!([{ "id": "C00000001", "name": "general" }]);
    let files = [("users.json", (0..USERS).map(user).collect()), ("channels.json", channels)];
    let path = archive(&cluster.path("archive"), &files);
    let config = cluster.path("node-1.toml").to_string_lossy().into_owned();
    let accounts = || operator(&cluster, &["user", "list"])["users"].as_array().expect("users").clone();
    // The accounts take several writes.
    for _ in 0..2 {
        let next = USERS.min(accounts().len() + 1);
        let mut command = Process::new("import", &cluster.path(""), &["import", "slack", &path, "--config", &config]);
        command.start();
        crate::support::gate::eventually("more accounts", || (accounts().len() >= next).then_some(()));
        command.kill();
    }
    assert_eq!(lockstep(&cluster, &["import", "slack", &path]).0, Some(0));
    let is_complete = |account: &&Value| account["disabled"] == true && account["display_name"] == "Gone";
    assert_eq!(accounts().iter().filter(is_complete).count(), USERS);
}

#[test]
#[ignore = "a minute"]
fn moves_an_import_goes_on_after_the_primary_and_the_command_were_killed() {
    const DAYS: u64 = 100;
    const A_DAY: u64 = 1_000;
    let mut cluster = Cluster::ready(DEMO);
    let path = large_archive(cluster.path("archive"), DAYS, A_DAY);
    let config = cluster.path("gateway-1.toml").to_string_lossy().into_owned();
    let folder = cluster.path("");
    let import = ["import", "slack", path.as_str(), "--config", config.as_str()];
    let count = |cluster: &Cluster| {
        let page = cluster.client(1).get("/v1/channels/general/messages?limit=1").ok();
        let text = page.and_then(|page| page.json["messages"][0]["text"].as_str().map(str::to_owned));
        text.and_then(|text| text[1..].parse::<u64>().ok()).unwrap_or(0)
    };
    let mut command = Process::new("import-1", &folder, &import);
    command.start();
    crate::support::gate::eventually("the first messages", || (count(&cluster) > 0).then_some(()));
    command.kill();
    let (mut command, before) = (Process::new("import-2", &folder, &import), count(&cluster));
    command.start();
    let next = (before + 1_000).min(DAYS * A_DAY - 1);
    crate::support::gate::eventually("more messages", || (count(&cluster) >= next).then_some(()));
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();
    assert!(command.wait(crate::support::gate::WIDE).success(), "{}", command.lines());
    let texts: Vec<_> = history(&mut cluster.client(0), "general").into_iter().map(|(_, text)| text).collect();
    let expected: Vec<_> = (0..DAYS * A_DAY).map(|n| format!("m{n}")).collect();
    assert!(texts == expected, "{} messages", texts.len());
}

#[test]
fn moves_a_backup_of_a_busy_cluster_founds_a_new_one() {
    let mut cluster = Cluster::ready(Plan { witnesses: 0, ..DEMO });
    let load = Load::start(&cluster.client_ports, "busy", 2);
    load.wait_for_more(200);
    let [whole, changes] =
        ["whole.backup", "changes.backup"].map(|name| cluster.path(name).to_string_lossy().into_owned());
    let (code, made) = lockstep(&cluster, &["backup", &whole]);
    assert_eq!((code, &made["since"]), (Some(0), &Value::Null), "{made}");
    load.wait_for_more(200);
    let told = load.finish();
    let (code, later) = lockstep(&cluster, &["backup", &changes, "--since", &whole]);
    assert_eq!((code, &later["since"]), (Some(0), &made["index"]), "{later}");
    let before = history(&mut cluster.client(0), "busy");
    assert!(before.len() >= told.acked.len());

    cluster.kill_all();
    (1..=3).for_each(|id| cluster.wipe(id));
    let config = cluster.path("node-1.toml").to_string_lossy().into_owned();
    let restore = |files: &[&str]| {
        let output =
            Command::new(BINARY).arg("restore").args(files).args(["--config", &config]).output().expect("it runs");
        (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
    };
    assert!(restore(&[&changes]).1.contains("name the full backup before it first"));
    let (is_done, said) = restore(&[&whole]);
    assert!(is_done && said.contains(made["content"].as_str().expect("a digest")), "{said}");
    cluster.node(1).start();
    cluster.gateways.iter_mut().for_each(Process::start);
    cluster.wait_for_view_of(&[1].into());
    // Nodes 2 and 3 do not run yet, so the cluster as a whole cannot be compared.
    let (_, verified) = lockstep(&cluster, &["verify"]);
    let nodes = verified["nodes"].as_array().expect("the nodes");
    let restored = nodes.iter().find(|node| node["id"] == 1).unwrap_or_else(|| panic!("{verified}"));
    assert_eq!(restored["content"], made["content"], "{verified}");
    let why = cluster.client(0).get("/v1/cluster/changes").expect("an answer").json;
    assert!(why["changes"].to_string().contains("restored the backup of"), "{why}");
    assert!(restore(&[&whole]).1.contains("must be empty"));

    cluster.kill_all();
    cluster.wipe(1);
    assert!(restore(&[&whole, &changes]).0);
    cluster.node(1).start();
    cluster.gateways.iter_mut().for_each(Process::start);
    cluster.wait_for_view_of(&[1].into());
    assert!(history(&mut cluster.client(0), "busy") == before, "all messages are there, under their ids");
    let posted = cluster.post("busy", "it-goes-on");
    assert_eq!(posted.status, 201, "{posted:?}");
    cluster.node(2).start();
    cluster.wait_for_all();
}
