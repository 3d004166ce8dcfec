//! The export and the erasure of one person's data, and their entries in the audit log.

use crate::support::accounts::{Person, closed, operate};
use crate::support::files::{MARK_BYTES, Uploader, found, noise};
use crate::support::gate::eventually;
use crate::support::harness::SMALL;
use serde_json::{Value, json};
use std::io::Read;

fn unzipped(path: &std::path::Path) -> String {
    let mut zip = zip::ZipArchive::new(std::fs::File::open(path).expect("a file")).expect("a zip");
    let mut all = String::new();
    for index in 0..zip.len() {
        zip.by_index(index).expect("an entry").read_to_string(&mut all).expect("text");
    }
    all
}

/// Returns the text of a reminder that the bot has written to the person.
fn due_reminder(person: &Person<'_>) -> String {
    let words = noise(MARK_BYTES);
    person.does("POST", "/v1/reminders", &json!({ "text": words, "at": jiff::Timestamp::now().to_string() }));
    eventually("the reminder", || person.is_told(&words).then_some(()));
    words
}

#[test]
fn a_person_gets_only_their_own_data_and_then_none_of_it_stays() {
    let (mut cluster, tokens) = closed(SMALL);
    cluster.authorization = Some(tokens["member"].clone());
    let file = Uploader::of(&cluster).post(1_000);
    let [ada, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    let [public, private, name, others, draft, later] = [(); 6].map(|()| noise(MARK_BYTES));
    operate(&cluster, &format!("user change bob --display-name {name}")).is(0, &[]);
    let root = bob.posts("files", &json!({ "text": public }));
    let reply = ada.posts("files", &json!({ "text": others, "thread": root }));
    bob.does("PUT", &format!("/v1/messages/{reply}/reactions?name=tada"), &Value::Null);
    let direct = bob.does("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    bob.posts(direct["channel"]["name"].as_str().expect("a name"), &json!({ "text": private, "forward": reply }));
    bob.does("PUT", "/v1/channels/files/draft", &json!({ "text": draft }));
    let tomorrow = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24);
    bob.does("POST", "/v1/channels/files/scheduled", &json!({ "text": later, "at": tomorrow.to_string() }));
    assert_eq!(ada.does("GET", "/v1/users/bob/removal", &Value::Null)["scheduled"], 1);

    operate(&cluster, "user export bob bob.zip").is(0, &["3 messages and 1 files of bob"]);
    let all = unzipped(&cluster.path("bob.zip"));
    assert!(
        [&public, &private, &name, &draft, &later, &file.content, "tada", "token_created"]
            .iter()
            .all(|part| all.contains(part)),
        "{all}"
    );
    assert!(!all.contains(&others));

    let [kept, reminder] = [&ada, &bob].map(due_reminder);
    operate(&cluster, "user erase bob").is(2, &["Add --yes"]);
    operate(&cluster, "user erase bob --yes").is(0, &["erased from 4 messages"]);
    operate(&cluster, "user erase bob --yes").is(0, &["erased from 0 messages"]);
    assert_eq!(bob.asks("GET", "/v1/channels", &Value::Null).status, 401);
    let history = ada.does("GET", "/v1/channels/files/messages", &Value::Null).to_string();
    let thread = ada.does("GET", &format!("/v1/messages/{reply}"), &Value::Null).to_string();
    assert!(thread.contains(&others) && !thread.contains("bob") && !history.contains("bob"), "{history} {thread}");
    operate(&cluster, "erase").is(0, &[]);
    assert_eq!(found(&cluster.data_dir(1), &[&public, &private, &name, &draft, &later, &reminder, &file.content]), "");
    assert!(ada.is_told(&kept), "the bot's messages to others stay");

    let types = |query: &str| {
        let page = ada.does("GET", &format!("/v1/audit?{query}"), &Value::Null);
        Vec::from_iter(page["entries"].as_array().expect("entries").iter().map(|entry| entry["type"].clone()))
    };
    assert_eq!(
        types("user=bob&types=user_export_started,user_erase_started"),
        ["user_erase_started", "user_erase_started", "user_export_started"]
    );
    assert!(types("user=ada&types=user_erase_started").is_empty() && types("until=2001-01-01").is_empty());
    assert_eq!(
        operate(&cluster, "audit --all --user @bob --type user_export_started").is(0, &[]).matches("started").count(),
        1
    );
    operate(&cluster, "audit --user nobody").is(0, &["no entry matches"]);
}
