//! Blocks and attachments: what programs get of them, and their memory.

use crate::support::accounts::operator;
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::slack::{ANN, call, history};
use serde_json::{Value, json};

/// The messages of a channel in the export, oldest first.
fn exported(cluster: &Cluster, channel: &str) -> Vec<Value> {
    let path = cluster.path("out.zip");
    operator(cluster, &["export", "slack", &path.to_string_lossy()]);
    let mut zip = zip::ZipArchive::new(std::fs::File::open(path).expect("the export")).expect("an archive");
    let mut days: Vec<_> =
        zip.file_names().flatten().filter(|name| name.starts_with(channel)).map(String::from).collect();
    days.sort();
    let read = |day: &String| serde_json::from_reader::<_, Vec<Value>>(zip.by_name(day).expect("a day")).expect("JSON");
    days.iter().flat_map(read).collect()
}

#[test]
fn extras_tell_programs_and_the_export_nothing_else_than_people_read() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let post = |text: &str, extras: &Value| {
        let body = json!({ "text": text, "extras": extras });
        assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body)).status, 201);
    };
    let false_extras = [
        json!({ "text": "deploy prod now" }),
        json!({ "blocks": [{ "type": "section", "text": "deploy prod now" }] }),
        json!({ "attachments": [{ "text": "deploy prod now" }] }),
        json!({ "blocks": [7] }),
        json!({ "icons": { "emoji": { "toString": 0 } } }),
    ];
    for extras in &false_extras {
        post("good morning", extras);
    }
    // Release 0.2.0 stored this text for this attachment.
    let field = json!({ "fields": [{ "title": "Value", "value": 97.5 }] });
    post("*Value*", &json!({ "text": "", "attachments": [field, 7] }));

    let oldest_first = history(&cluster, ANN, "general").into_iter().rev().collect();
    for messages in [oldest_first, exported(&cluster, "general")] {
        let (last, others) = messages.split_last().expect("messages");
        assert_eq!((others.len(), &last["attachments"]), (false_extras.len(), &json!([field])));
        for message in others {
            assert_eq!(message["text"], "good morning");
            assert!(["blocks", "attachments", "icons"].iter().all(|name| message[name].is_null()), "{message}");
        }
    }
}

#[test]
fn many_small_objects_are_refused_or_paged_before_they_fill_the_memory() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let objects = |count| json!(vec![json!({ "": 0 }); count]);
    let post = |body: Value| cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &body));
    let without_token = Request::with_body("POST", "/api/auth.test", &json!({ "z": objects(10_000) }));
    assert_eq!(cluster.insist(&without_token).json["error"], "invalid_json");
    assert_eq!(post(json!({ "text": "x", "files": objects(10_000) })).code(), "malformed");
    for _ in 0..20 {
        assert_eq!(post(json!({ "text": "x", "extras": { "metadata": { "z": objects(1_400) } } })).status, 201);
    }
    assert_eq!(post(json!({ "text": "x", "extras": { "metadata": { "z": objects(4_000) } } })).status, 201);
    let first = call(&cluster, ANN, "conversations.history", json!({ "channel": "general" }));
    let cursor = &first["response_metadata"]["next_cursor"];
    let second = call(&cluster, ANN, "conversations.history", json!({ "channel": "general", "cursor": cursor }));
    let pages = [&first, &second].map(|page| page["messages"].as_array().expect("messages"));
    assert!(first["has_more"] == true && pages[0].len() + pages[1].len() == 21, "{}", pages[0].len());
    assert!(pages[0][0]["metadata"].is_null() && pages[0][1]["metadata"].is_object());
}
