//! The search index of a real data node. `crates/index/tests` compares the index with the scan.

use crate::support::accounts::{Person, closed};
use crate::support::files::Uploader;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use serde_json::{Value, json};

fn niceness(pid: u32, thread: &str) -> Option<i32> {
    let tasks = std::fs::read_dir(format!("/proc/{pid}/task")).ok()?.flatten();
    let mut stats = tasks.filter_map(|task| std::fs::read_to_string(task.path().join("stat")).ok());
    stats.find_map(|stat| stat.split_once(&format!("({thread}) "))?.1.split(' ').nth(16)?.parse().ok())
}

fn indexed(cluster: &Cluster) {
    eventually("the index is there", || {
        let mut files = cluster.data_dir(1).join("search").read_dir().ok()?.flatten();
        let has_terms = files.any(|file| file.path().extension().is_some_and(|end| end == "term"));
        (has_terms && cluster.node_metrics(1)?.contains("\nlockstep_search_index_behind 0")).then_some(())
    });
}

#[test]
fn a_search_stays_right_while_the_index_is_stale_deleted_or_damaged() {
    let (mut cluster, tokens) = closed(SMALL);
    let (token, folder) = (&tokens["admin"], cluster.data_dir(1).join("search"));
    let ids = ["deploy one", "lunch", "deploy failed"]
        .map(|text| Person(&cluster, token).posts("ops", &json!({ "text": text })));
    let check = |cluster: &Cluster| {
        let path = "/v1/search?q=depl+-failed+from:me+after:2020-01-01&time_zone=Asia/Tokyo&limit=1";
        let get = |more: &str| Person(cluster, token).does("GET", &format!("{path}{more}"), &Value::Null);
        let first = get("");
        let second = get(&format!("&cursor={}", first["next"].as_str().expect("a cursor")));
        assert_eq!([&first, &second].map(|page| &page["messages"][0]["text"]), ["deployed two", "deploy one"]);
        assert_eq!(second["has_more"], false);
        let in_no_conversation = Person(cluster, token).does("GET", "/v1/search?q=depl+in:@bob", &Value::Null);
        assert_eq!(in_no_conversation["messages"], json!([]));
    };
    cluster.node(1).stop();
    cluster.node(1).start();
    indexed(&cluster);
    for thread in ["indexer", "merge_thread_0"] {
        assert!(niceness(cluster.node(1).id(), thread) >= Some(10), "{thread} yields to requests");
    }
    Person(&cluster, token).does("PATCH", &format!("/v1/messages/{}", ids[1]), &json!({ "text": "deployed two" }));
    check(&cluster);
    std::fs::rename(&folder, cluster.path("deleted")).expect("moved");
    check(&cluster);
    indexed(&cluster);
    cluster.node(1).kill();
    folder
        .read_dir()
        .expect("a folder")
        .flatten()
        .for_each(|file| std::fs::write(file.path(), [7; 99]).expect("written"));
    cluster.node(1).start();
    check(&cluster);
    indexed(&cluster);
    check(&cluster);
    let metrics = cluster.node_metrics(1).expect("metrics");
    let is_empty = |place| metrics.contains(&format!("\nlockstep_search_index_bytes{{place=\"{place}\"}} 0\n"));
    assert!(is_empty("disk") && !is_empty("memory"), "{metrics}");
}

#[test]
fn pages_by_relevance_have_each_hit_once_while_messages_change() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let post = |text: &str| ada.posts("ops", &json!({ "text": text }));
    let path = "/v1/search?q=kampagne&words=loose&sort=relevance&limit=90";
    let get = |path: &str| ada.does("GET", path, &Value::Null);
    let ids_of = |page: &Value| {
        Vec::from_iter(
            page["messages"].as_array().expect("hits").iter().map(|hit| hit["id"].as_str().expect("an id").to_owned()),
        )
    };

    let [beyond_window, whole, beginning] = ["Kampagne", "Kampagne", "Kampagnen"].map(post);
    let mut inside = Vec::from_iter((0..198).map(|_| post("Frühjahrskampagne")));
    inside.reverse();
    assert_eq!(ids_of(&get("/v1/search?q=kampagne")), [beginning.clone(), whole.clone(), beyond_window.clone()]);

    let mut page = get(path);
    let mut found = ids_of(&page);
    post("Kampagne");
    ada.does("DELETE", &format!("/v1/messages/{}", inside.remove(100)), &Value::Null);
    ada.does("PATCH", &format!("/v1/messages/{}", inside[150]), &json!({ "text": "Kampagne" }));
    while let Some(cursor) = page["next"].as_str().map(str::to_owned) {
        let other_search = format!("/v1/search?q=other&sort=relevance&cursor={cursor}");
        assert_eq!(ada.asks("GET", &other_search, &Value::Null).status, 400);
        page = get(&format!("{path}&cursor={cursor}"));
        found.extend(ids_of(&page));
    }
    assert_eq!(found, [vec![whole, beginning], inside, vec![beyond_window]].concat());
}

#[test]
fn a_search_finds_word_forms_alternatives_poll_options_and_the_contents_of_text_files() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let attach = |channel: &str, content: &str| {
        let path = format!("/v1/channels/{channel}/files?name=a.log");
        let upload = Request::text(&path, content);
        let file = Uploader::at(cluster.client_ports.clone(), Some(tokens["admin"].clone())).send(upload);
        ada.posts(channel, &json!({ "text": "the log", "files": [file.json["file"]["id"]] }))
    };
    let migration = ada.posts("ops", &json!({ "text": "The migration is done" }));
    let house = ada.posts("ops", &json!({ "text": "Das Haus" }));
    let poll = ada.posts("ops", &json!({ "text": "Lunch?", "poll": { "options": ["Ramen", "Tacos"] } }));
    let log = attach("ops", &format!("\x1b]0;cut\nERROR \x1b[1;31mchecksum\x1b[0m\n{}beyond", "line\n".repeat(30_000)));
    attach("ops", "\0 checksum");
    ada.posts("board", &json!({ "text": "hello" }));
    attach("board", "checksum");
    ada.does("POST", "/v1/channels/board/members", &json!({ "handle": "ada" }));
    ada.does("PATCH", "/v1/channels/board", &json!({ "private": true }));

    let search = |query: &str| bob.does("GET", &format!("/v1/search?words=loose&q={query}"), &Value::Null);
    let assert_hits = |query: &str, expected: &[&String]| {
        let page = search(query);
        let ids = Vec::from_iter(page["messages"].as_array().expect("hits").iter().map(|hit| &hit["id"]));
        assert_eq!(json!(ids), json!(expected), "{query}");
    };
    let check = || {
        assert_hits("migrations", &[&migration]);
        assert_hits("H%C3%A4user&language=de", &[&house]);
        assert_hits("H%C3%A4user", &[]);
        assert_hits("tacos+OR+migrations", &[&poll, &migration]);
        assert_hits("checksum", &[&log]);
        assert_hits("beyond", &[]);
    };
    check();
    indexed(&cluster);
    check();
    assert_eq!(search("migrations")["forms"], json!(["migration"]));

    ada.does("DELETE", &format!("/v1/messages/{log}"), &Value::Null);
    assert_hits("checksum", &[]);
}
