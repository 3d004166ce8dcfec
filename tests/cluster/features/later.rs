//! Reminders and scheduled messages, through the API and Slack's methods. `faults/timers.rs` adds the kills.

use crate::support::accounts::{Person, closed};
use crate::support::gate::eventually;
use crate::support::harness::{Plan, SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::push_service::PushService;
use crate::support::slack;
use crate::support::times::in_seconds;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;
const FAR_S: i64 = 86_400;

fn schedule(person: &Person<'_>, channel: &str, mut body: Value, seconds: i64) -> String {
    body["at"] = json!(in_seconds(seconds));
    let id = &person.does("POST", &format!("/v1/channels/{channel}/scheduled"), &body)["id"];
    format!("/v1/scheduled/{}", id.as_str().expect("an id"))
}

fn texts(person: &Person<'_>, path: &str, list: &str) -> Vec<String> {
    let page = person.does("GET", path, NONE);
    page[list].as_array().expect("a list").iter().map(|one| one["text"].as_str().expect("a text").to_owned()).collect()
}

fn history(person: &Person<'_>) -> Vec<String> {
    texts(person, "/v1/channels/general/messages?order=asc", "messages")
}

#[test]
fn messages_go_out_in_order_with_their_parts_and_only_when_due() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let thread = ada.posts("general", &json!({ "text": "first" }));
    let upload = Request::text("/v1/channels/general/files?name=a.txt", "abc").with("Authorization", bob.1);
    let file = cluster.insist(&upload).json["file"]["id"].clone();
    let [waiting, deleted, moved] =
        ["far", "deleted", "old"].map(|text| schedule(&bob, "general", json!({ "text": text }), FAR_S));
    assert_eq!(ada.asks("DELETE", &deleted, NONE).code(), "scheduled_not_found");
    bob.does("DELETE", &deleted, NONE);
    schedule(&bob, "general", json!({ "text": "one @ada", "thread": thread, "files": [file] }), -1);
    schedule(&bob, "general", json!({ "text": "two" }), 0);
    bob.does("PATCH", &moved, &json!({ "text": "three", "at": in_seconds(1) }));
    eventually("three messages", || (history(&ada).len() >= 4).then_some(()));
    assert_eq!(history(&ada), ["first", "one @ada", "two", "three"]);
    let reply = &ada.does("GET", "/v1/inbox", NONE)["items"][0];
    assert_eq!((&reply["reason"], &reply["message"]["files"][0]["id"]), (&json!("mention"), &file));
    assert_eq!(texts(&bob, "/v1/scheduled", "scheduled"), ["far"]);

    let send = format!("{waiting}/send");
    assert_eq!(bob.does("POST", &send, NONE)["message"]["text"], "far");
    assert_eq!(bob.asks("POST", &send, NONE).code(), "scheduled_not_found");
    let too_far = json!({ "text": "x", "at": in_seconds(400 * FAR_S) });
    assert_eq!(bob.asks("POST", "/v1/channels/general/scheduled", &too_far).json["field"], "at");
}

#[test]
fn a_message_that_is_refused_returns_to_its_author_with_a_notice() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    ada.posts("general", &json!({ "text": "first" }));
    let scheduled = schedule(&bob, "general", json!({ "text": "late" }), FAR_S);
    let archive = |is_archived| ada.does("PATCH", "/v1/channels/general", &json!({ "archived": is_archived }));
    archive(true);
    bob.does("PATCH", &scheduled, &json!({ "at": in_seconds(0) }));
    let notice = eventually("the notice", || bob.inbox("").pop());
    assert!(notice.starts_with("direct Your scheduled message was not sent: the channel was archived."), "{notice}");
    let kept = &bob.does("GET", "/v1/scheduled", NONE)["scheduled"];
    assert_eq!(
        (&kept[0]["text"], &kept[0]["failure"]["code"], &kept[1]),
        (&json!("late"), &json!("channel_archived"), NONE)
    );
    archive(false);
    bob.does("PATCH", &scheduled, &json!({ "at": in_seconds(0) }));
    eventually("the second try", || (history(&ada) == ["first", "late"]).then_some(()));
}

#[test]
fn reminders_and_keywords_reach_the_inbox_and_the_phone() {
    let service = PushService::start();
    let (cluster, tokens) = closed(Plan { settings: service.settings(), ..SMALL });
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let id = ada.posts("general", &json!({ "text": "sign this :tada:" }));
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    service.subscribe(&bob, "phone");
    let reminder = format!("/v1/messages/{id}/reminder");
    bob.does("PUT", &reminder, &json!({ "at": in_seconds(FAR_S) }));
    let later = bob.does("GET", "/v1/later", NONE);
    assert_eq!((&later["saved"], &later["reminders"][0]["message"]), (&json!([id]), &json!(id)));
    bob.does("PUT", &reminder, &json!({ "at": in_seconds(0) }));
    assert_eq!(service.wait_for("phone", "sign this 🎉", 201).notification["title"], "Reminder: ada in #general");

    bob.does("POST", "/v1/reminders", &json!({ "text": "stretch", "at": in_seconds(0) }));
    service.wait_for("phone", "Reminder: stretch", 201);

    bob.does("PATCH", "/v1/me/notifications", &json!({ "keywords": ["Déploy"] }));
    for text in ["redeploy", "the DEPLOY is done"] {
        ada.posts("general", &json!({ "text": text }));
    }
    service.wait_for("phone", "the DEPLOY is done", 201);
    assert_eq!(
        bob.inbox(""),
        ["keyword the DEPLOY is done", "reminder Reminder: stretch", "reminder sign this :tada:"]
    );
    assert_eq!(bob.inbox("&list=mentions"), ["null the DEPLOY is done"]);
}

#[test]
fn a_reminder_repeats_in_a_channel_and_the_bot_tells_of_its_end_in_the_readers_language() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    let first = ada.posts("general", &json!({ "text": "first" }));
    bob.does("PATCH", "/v1/me/notifications", &json!({ "language": "de" }));

    let rule = json!({ "every": "day", "interval": 2, "time_zone": "Asia/Tokyo" });
    let body = json!({ "text": "Stand-up", "at": in_seconds(-5 * FAR_S), "channel": "general", "repeat": rule });
    for (field, value) in [("interval", json!(0)), ("weekdays", json!([1])), ("time_zone", json!("Mars"))] {
        let mut wrong = body.clone();
        wrong["repeat"][field] = value;
        assert_eq!(bob.asks("POST", "/v1/reminders", &wrong).json["field"], field);
    }

    // Three turns have passed, and one post stands for all.
    bob.does("POST", "/v1/reminders", &body);
    eventually("the post", || (history(&ada).len() > 1).then_some(()));
    let waiting = &bob.does("GET", "/v1/scheduled", NONE)["scheduled"][0];
    let second =
        |one: &Value| one["at"].as_str().expect("a text").parse::<jiff::Timestamp>().expect("a time").as_second();
    assert_eq!(second(waiting) / 60, (second(&body) + 6 * FAR_S) / 60);
    assert_eq!((&waiting["repeat"], &waiting["reminder"]), (&rule, &json!(true)));
    assert_eq!(history(&ada), ["first", "Erinnerung: Stand-up"]);

    let told = |words: &str| eventually("a notice", || bob.inbox("").into_iter().find(|item| item.contains(words)));
    bob.does("PUT", &format!("/v1/messages/{first}/reminder"), &json!({ "at": in_seconds(FAR_S) }));
    ada.does("DELETE", &format!("/v1/messages/{first}"), NONE);
    bob.does("PUT", &format!("/v1/messages/{first}/reminder"), &json!({ "at": in_seconds(0) }));
    told("die Nachricht dazu wurde gelöscht");

    let path = format!("/v1/scheduled/{}", waiting["id"].as_str().expect("an id"));
    ada.does("PATCH", "/v1/channels/general", &json!({ "archived": true }));
    bob.does("PATCH", &path, &json!({ "at": in_seconds(0) }));
    let notice = told("Der Channel wurde archiviert");
    assert!(["<#CGENERAL", "/later/drafts|Entwürfe>", "Stand-up"].iter().all(|part| notice.contains(part)), "{notice}");
}

#[test]
fn a_keyword_in_a_thread_reaches_the_inbox() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let thread = ada.posts("general", &json!({ "text": "first" }));
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    bob.does("PATCH", "/v1/me/notifications", &json!({ "keywords": ["deploy"] }));

    ada.posts("general", &json!({ "text": "the deploy is done", "thread": thread }));
    eventually("the item", || (bob.inbox("") == ["keyword the deploy is done"]).then_some(()));
}

#[test]
fn a_burst_of_posts_with_keywords_loses_no_item() {
    const POSTS: usize = 60;
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = Person(&cluster, &tokens["member"]);
    ada.posts("general", &json!({ "text": "first" }));
    bob.does("POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    bob.does("PATCH", "/v1/me/notifications", &json!({ "keywords": ["deploy"] }));

    // Scheduled messages fire together, so a page of events has more of them than their author's quota.
    let post = json!({ "text": "deploy", "at": in_seconds(3) });
    for _ in 0..POSTS {
        ada.does("POST", "/v1/channels/general/scheduled", &post);
    }
    eventually("an item for each post", || (bob.inbox("&list=mentions").len() == POSTS).then_some(()));
}

#[test]
fn slacks_methods_schedule_list_and_delete() {
    let (cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    bob.posts("general", &json!({ "text": "first" }));
    let call = |method, fields| slack::call(&cluster, bob.1, method, fields);
    let error = |method, fields| slack::send(&cluster, bob.1, method, &fields).json["error"].clone();
    let now = jiff::Timestamp::now().as_second();
    let message = |post_at: i64| json!({ "channel": "general", "text": "later", "post_at": post_at });
    let errors = [now - 60, now + 121 * FAR_S].map(|post_at| error("chat.scheduleMessage", message(post_at)));
    assert_eq!(errors, ["time_in_past", "time_too_far"]);
    let daily = json!({ "text": "tea", "time": "600", "recurrence": { "frequency": "daily" } });
    assert_eq!(error("reminders.add", daily), "cannot_parse");
    assert_eq!(error("reminders.add", json!({ "text": "tea", "time": "1.5 hours" })), "cannot_parse");
    let id = call("chat.scheduleMessage", message(now + FAR_S))["scheduled_message_id"].clone();
    let reminder = call("reminders.add", json!({ "text": "tea", "time": "600" }))["reminder"].clone();
    let listed = call("chat.scheduledMessages.list", json!({ "channel": "general" }))["scheduled_messages"].clone();
    assert_eq!((&listed[0]["id"], &listed[0]["post_at"], &listed[1]), (&id, &json!(now + FAR_S), NONE));
    assert_eq!(call("reminders.list", json!({}))["reminders"], json!([reminder]));
    assert_eq!(call("reminders.info", json!({ "reminder": reminder["id"] }))["reminder"], reminder);
    call("reminders.delete", json!({ "reminder": reminder["id"] }));
    let delete = json!({ "channel": "general", "scheduled_message_id": id });
    call("chat.deleteScheduledMessage", delete.clone());
    assert_eq!(error("chat.deleteScheduledMessage", delete), "invalid_scheduled_message_id");
    assert_eq!(texts(&bob, "/v1/scheduled", "scheduled"), [""; 0]);
    call("chat.meMessage", json!({ "channel": "general", "text": "waves" }));
    assert_eq!(history(&bob), ["first", "_waves_"]);
}
