//! A thread moves to another channel, and changes of a channel leave their traces, in real browsers.

use crate::support::browser::ENTER;
use crate::support::element::{button, css, field};
use crate::support::page::text;
use crate::support::team::Team;
use serde_json::json;

/// Ada is in `general` and `design`, and has `general` open. Returns the id of Bob's thread there.
fn with_thread(team: &mut Team) -> String {
    team.read_and_leave("design");
    let id = team.say("general", "Which cover?");
    team.post("general", &json!({ "text": "The tulip", "thread": id }));
    team.join("general");
    id
}

fn open_with_draft(team: &mut Team, thread: &str) {
    team.open(&format!("/c/general?thread={thread}"));
    team.ada.click_with_mouse("[data-testid=thread] [data-testid=composer][contenteditable]");
    team.ada.type_keys("Half a thought");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_moves_a_thread_and_its_old_link_follows() {
    let mut team = Team::start();
    let id = with_thread(&mut team);
    team.act(&id, "Move to another channel");
    team.ada.fill(field("move", "channel"), "des");
    team.ada.wait_for(css("[data-testid=move] .pick").showing("design"));
    team.pictures("move-thread");
    team.ada.click(button("Move"));

    team.until("no message", r#"return !message("Which cover?")"#);
    team.wait_until_unread("design", true);
    team.ada.wait_for(css("[data-testid=system-message] a").showing("moved a thread to #design"));
    team.pictures("thread-has-left");

    team.go("/unread");
    team.until("the unread thread", r#"return one("moved") && one("item").innerText.includes("The tulip")"#);
    team.pictures("moved-thread-unread");

    team.open(&format!("/c/general/{id}?thread={id}"));
    team.until("the new place", r#"return location.pathname.startsWith("/c/design/") && one("moved")"#);
    team.until("the reply", r#"return message("The tulip", one("thread"))"#);
    team.pictures("moved-thread");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_typed_name_is_enough_for_a_move() {
    let mut team = Team::start();
    let id = with_thread(&mut team);
    team.act(&id, "Move to another channel");
    team.ada.click(field("move", "channel"));
    team.ada.type_keys("#Design");
    team.ada.click(button("Move"));
    team.wait_until_stored("design", "The tulip");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_channel_is_read_again_when_its_unread_thread_leaves() {
    let mut team = Team::start();
    team.read_and_leave("design");
    let id = team.say("design", "Which cover?");
    team.wait_until_unread("design", true);
    team.ask("POST", &format!("/v1/messages/{id}/move"), &json!({ "channel": "elsewhere" }));
    team.wait_until_unread("design", false);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_reply_that_meets_a_move_continues_in_the_new_channel() {
    let mut team = Team::start();
    let id = team.read_and_leave("design");
    team.post("design", &json!({ "text": "The tulip", "thread": id }));
    team.ada.click("[data-testid=sidebar] a.unread[href='/unread']");
    team.ada.click(button("Reply in thread"));
    team.ada.click_with_mouse(".answers [data-testid=composer][contenteditable]");
    team.ada.type_keys("Half a thought");

    team.ask("POST", &format!("/v1/messages/{id}/move"), &json!({ "channel": "elsewhere" }));
    team.ada.type_keys(&ENTER.to_string());
    team.ada.wait_for(button("Continue in #elsewhere"));
    team.pictures("reply-to-moved-thread");
    team.ada.click(button("Continue in #elsewhere"));
    team.until("the draft", r#"return one("composer", one("thread"))?.innerText === "Half a thought""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_open_thread_moves_with_its_draft() {
    let mut team = Team::start();
    let id = with_thread(&mut team);
    open_with_draft(&mut team, &id);
    team.ask("POST", &format!("/v1/messages/{id}/move"), &json!({ "channel": "design" }));

    team.until("the new place", r#"return location.pathname.startsWith("/c/design/")"#);
    team.until("the draft", r#"return one("composer", one("thread")).innerText === "Half a thought""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_draft_stays_readable_when_its_thread_moves_out_of_reach() {
    let mut team = Team::start();
    let id = team.say("general", "Which cover?");
    let opened = team.ask("POST", "/v1/conversations", &json!({ "title": "Secret", "members": [] }));
    open_with_draft(&mut team, &id);
    team.ask("POST", &format!("/v1/messages/{id}/move"), &json!({ "channel": opened["channel"]["name"] }));

    assert!(text(&mut team.ada, "no-thread").contains("Half a thought"));
    team.pictures("thread-out-of-reach");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_added_person_gets_an_inbox_item_and_reads_the_changes_in_the_channel() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.say("design", "Sketches go here");
    team.join("general");
    team.go("/inbox");
    for handle in ["bob", "ada"] {
        team.ask("POST", "/v1/channels/design/members", &json!({ "handle": handle }));
    }
    assert!(text(&mut team.ada, "addition").contains("bob added you to #design"));
    team.pictures("added-to-channel");

    team.ada.click("[data-testid=addition] a");
    team.until("the line", r#"return all("system-message").some((it) => it.innerText.includes("bob added ada"))"#);
    team.ask("PATCH", "/v1/channels/design", &json!({ "topic": "Covers" }));
    team.until("the topic", r#"return all("system-message").at(-1).innerText.includes("bob changed the topic")"#);
    team.pictures("system-messages");

    team.go("/inbox");
    team.until("an empty inbox", r#"return document.querySelector("main .empty") && !one("addition")"#);
}
