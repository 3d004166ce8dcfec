//! Retention in a thread whose replies are younger than its first message.

use crate::support::accounts::Person;
use crate::support::bots::Team;
use crate::support::harness::Cluster;
use crate::support::http::Request;
use crate::support::peer_port::as_operator;
use lockstep_chat::{ChangeChannel, ChannelChange, ChannelName, ExpireAt, Timestamp};
use serde_json::{Value, json};

/// Lets the messages of `general` expire up to this one, as the job of a gateway would.
fn expire_through(cluster: &Cluster, id: &str) {
    let channel = ChannelName::new("general").expect("a name");
    let now = Timestamp(Timestamp::parse(id).expect("an id").0 + 1);
    as_operator(cluster, async |service| {
        let change = ChannelChange::Retention(Some(1)).into();
        service.write_as_operator(ChangeChannel { channel: channel.clone(), change }).await?;
        service.write_as_operator(ExpireAt { channel, now }).await
    });
}

fn texts(page: &Value) -> Vec<&str> {
    page["messages"].as_array().expect("messages").iter().map(|one| one["text"].as_str().expect("a text")).collect()
}

#[test]
fn young_replies_stay_readable_and_open_after_their_first_message_has_expired() {
    let team = Team::start();
    let (ada, bob) = (Person(&team.cluster, &team.ada), Person(&team.cluster, &team.bob));
    let get = |path: &str| bob.does("GET", path, &Value::Null);
    let upload = Request::text("/v1/channels/general/files?name=secret.txt", "secret").with("Authorization", bob.1);
    let file = team.cluster.insist(&upload).json["file"]["id"].take();
    let first = bob.posts("general", &json!({ "text": "a secret", "files": [file] }));
    ada.does("PUT", &format!("/v1/messages/{first}/reactions?name=secret"), &Value::Null);
    let old = ada.posts("general", &json!({ "text": "an old secret", "thread": first }));
    ada.posts("general", &json!({ "text": "young", "thread": first }));

    expire_through(&team.cluster, &old);
    let history = get("/v1/channels/general/messages");
    let placeholder = &get(&format!("/v1/messages/{first}"))["message"];
    assert!(placeholder["deleted_at"].is_string() && placeholder["reply_count"] == 1, "{placeholder}");
    assert!(history.to_string().contains(&first) && !history.to_string().contains("secret"), "{history}");
    assert_eq!(bob.asks("GET", &format!("/v1/files/{}", file.as_str().expect("an id")), &Value::Null).status, 404);
    assert!(get("/v1/threads").to_string().contains(&first));

    bob.posts("general", &json!({ "text": "later", "thread": first }));
    let last = team.post(json!({ "text": "from Slack", "thread_ts": first }))["ts"].take();
    let replies = get(&format!("/v1/messages/{first}/replies"));
    assert_eq!(texts(&replies).len(), 3, "{replies}");
    let in_slack = team.ask("conversations.history", json!({}));
    assert_eq!((&in_slack["messages"][0]["ts"], &in_slack["messages"][0]["reply_count"]), (&json!(first), &json!(3)));
    assert_eq!(
        texts(&team.ask("conversations.replies", json!({ "ts": first })))[1..],
        ["young", "later", "from Slack"]
    );

    expire_through(&team.cluster, last.as_str().expect("an id"));
    assert!(texts(&get("/v1/channels/general/messages")).is_empty());
    assert_eq!(bob.asks("GET", &format!("/v1/messages/{first}"), &Value::Null).status, 404);
}
