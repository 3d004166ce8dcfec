//! Polls and bookmarks.

use crate::support::browser::ARROW_DOWN;
use crate::support::element::{button, css, field, last};
use crate::support::team::Team;
use serde_json::{Value, json};

/// The counts of the newest poll, with a star at the user's vote.
fn wait_for_counts(team: &mut Team, counts: &str) {
    let one = r#"(it) => it.querySelector("b").innerText + (it.dataset.own === "true" ? "*" : "")"#;
    team.until(counts, &format!(r#"return all("poll-option", all("poll").at(-1)).map({one}).join() === {counts:?}"#));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_poll_is_asked_answered_and_closed() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");

    team.ada.click(button("New poll"));
    for (name, text) in [("question", "Which cover?"), ("option-0", "<b>The tulip</b>"), ("option-1", "The lark")] {
        team.ada.fill(field("new-poll", name), text);
    }
    team.ada.click(field("new-poll", "anonymous"));
    team.pictures("poll-dialog");
    team.open("/c/general");
    team.ada.click(button("New poll"));
    team.ada.click(button("Post poll"));

    let message = team.wait_until_stored("general", "Which cover?");
    assert_eq!(message["poll"]["anonymous"], true, "the dialog has kept all choices");
    team.ada.wait_for(css("[data-testid=poll]").showing("<b>The tulip</b>"));
    // Tab passes the options of a message without the focus.
    team.ada.wait_for("[data-testid=poll] input[tabindex='-1']");
    let path = format!("/v1/messages/{}/vote", message["id"].as_str().expect("an id"));
    team.ask("PUT", &path, &json!({ "options": [1] }));
    wait_for_counts(&mut team, "0,1");

    // An arrow only moves, also past the last option. Space votes.
    team.ada.run(r#"document.querySelector("[data-testid=poll] input").focus()"#);
    team.ada.type_keys(&ARROW_DOWN.to_string().repeat(2));
    assert_eq!(
        team.until("the options", r#"return all("poll-option").map((it) => it.dataset.own)"#),
        json!(["false", "false"])
    );
    team.ada.type_keys(" ");
    wait_for_counts(&mut team, "1*,1");
    team.ada.click(last("[data-testid=poll] input"));
    wait_for_counts(&mut team, "0,2*");
    team.open("/c/general");
    wait_for_counts(&mut team, "0,2*");

    team.ada.click(button("Close the poll"));
    team.ada.click(css("[data-testid=confirm] .primary"));
    team.ada.wait_for(css("[data-testid=poll][data-state=closed]").showing("Your vote"));

    team.post("general", &json!({ "text": "When?", "poll": { "options": ["Monday", "Friday"], "multiple": true } }));
    team.ada.click(css("[data-testid=poll] input"));
    team.ada.click(last("[data-testid=poll] input"));
    wait_for_counts(&mut team, "1*,1*");
    team.pictures("polls");
    team.ada.click(button("1 vote"));
    team.ada.wait_for(css("[data-testid=voters] li"));
    team.ada.click(button("Close"));
    team.ada.click(button("Take back my vote"));
    wait_for_counts(&mut team, "0,0");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_bar_shows_while_a_conversation_has_bookmarks() {
    const PATH: &str = "/v1/channels/general/bookmarks";
    const BAR: &str = "[data-testid=bookmarks]";
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");

    team.ada.click(button("Channel actions"));
    team.ada.click(button("Add a bookmark"));
    team.ada.fill(field("bookmark", "url"), "example.org/plan");
    team.ada.wait_for(css(&format!("{BAR} a[href='https://example.org/plan']")).showing("example.org"));

    let listed = team.ask("GET", PATH, &Value::Null);
    let id = listed["bookmarks"][0]["id"].as_str().expect("an id");
    team.ask("PATCH", &format!("{PATH}/{id}"), &json!({ "title": "Launch plan" }));
    team.ada.wait_for(css(BAR).showing("Launch plan"));
    team.open("/c/general");
    team.ada.wait_for(css(BAR).showing("Launch plan"));
    team.pictures("bookmarks");

    team.ada.click(button("Edit a bookmark"));
    team.ada.click(button("Launch plan"));
    team.ada.click(button("Remove this bookmark"));
    team.ada.click(css("[data-testid=confirm] .primary"));
    team.ada.wait_for_no(css(BAR));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_poll_shows_its_options_in_all_unread_and_in_a_search() {
    let mut team = Team::start();
    team.read_and_leave("general");
    team.post("general", &json!({ "text": "Lunch?", "poll": { "options": ["Ramen", "Tacos"] } }));

    team.go("/unread");
    team.ada.click(last("[data-testid=poll-option]").showing("Tacos"));
    wait_for_counts(&mut team, "0,1*");
    team.pictures("poll-unread");

    team.open("/search?q=tacos");
    team.ada.wait_for(css(".hits mark").showing("Tacos"));
    team.pictures("poll-hit");
}
