//! Small actions wait without a connection, also across a reload. The keys and the names of these actions.

use crate::support::browser::{ARROW_DOWN, ARROW_UP, PHONE};
use crate::support::element::{button, css};
use crate::support::gate::eventually;
use crate::support::page::{LIVE, say};
use crate::support::team::{Team, row};
use serde_json::{Value, json};

fn stored(team: &Team, id: &str) -> Value {
    team.ask("GET", &format!("/v1/messages/{id}"), &Value::Null)["message"].take()
}

/// Presses a key on a message, as after Shift+Tab, and waits for the result.
fn press_on(team: &mut Team, id: &str, key: &str, result: &str) {
    team.ada.wait_for(css(&row(id)).tool("More actions"));
    team.ada.run(&format!("document.querySelector({:?}).focus()", row(id)));
    team.ada.type_keys(key);
    team.ada.wait_for(css(&format!("{} {result}", row(id))));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn stars_saves_and_done_wait_offline_and_cover_nothing_that_came_later() {
    let mut team = Team::start();
    let id = team.say("general", "Keep this");
    team.join("general");
    let direct = team.ask("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    let direct = direct["channel"]["name"].as_str().expect("a name").to_owned();
    team.say(&direct, "Seen");
    team.go("/inbox");
    team.ada.wait_for("[data-testid=item][aria-label='With bob, bob, Seen']");
    team.ada.until("the worker", "return navigator.serviceWorker.controller !== null");

    team.cluster.gateways[0].kill();
    team.ada.wait_for("[data-testid=connection][data-state=offline]");
    team.ada.run("navigator.storage.persist = async () => window.wasAsked = true");
    team.ada.read_cards();
    team.ada.type_keys("d");
    team.ada.wait_for("[data-testid=inbox] .empty");
    team.ada.until("a focus on the screen", r#"return document.activeElement.closest("main") !== null"#);
    team.ada.until("the request for lasting storage", "return window.wasAsked");

    team.go("/c/general");
    press_on(&mut team, &id, "p", ".stars");
    team.ada.wait_for(css(".announcer").showing("Pinned"));
    press_on(&mut team, &id, "s", "[data-testid=saved]");
    team.ada.wait_for(css(".announcer").showing("Saved"));

    // Release 5 has left a reaction.
    let old = format!(r#"[{{ id: "{id}", name: "tada", isOn: true, at: Date.now() }}]"#);
    team.ada.run(&format!(r#"localStorage["lockstep:reactions:ada"] = JSON.stringify({old})"#));
    team.ada.reload();
    for mark in [".stars", "[data-testid=saved]", "[data-name=tada]"] {
        team.ada.wait_for(css(&format!("{} {mark}", row(&id))));
    }

    // No page is open while the next message arrives.
    team.ada.open("about:blank");
    team.cluster.gateways[0].start();
    let unseen = team.say(&direct, "Not seen");
    team.open("/later");
    team.ada.wait_for(css("[data-testid=item]").showing("Keep this"));
    eventually("the reaction", || (stored(&team, &id)["reactions"][0]["name"] == "tada").then_some(()));
    assert_eq!(stored(&team, &id)["starred_by"], json!(["ada"]));
    assert_eq!(team.inbox(), [unseen]);
    team.wait_until_unread(&direct, true);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn unsaving_and_closing_have_an_undo() {
    let mut team = Team::start();
    let direct = team.ask("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    let direct = direct["channel"]["name"].as_str().expect("a name").to_owned();
    let id = team.say(&direct, "Keep this");
    team.ask_as_ada("PUT", &format!("/v1/messages/{id}/saved"), &Value::Null);
    team.open(&format!("/c/{direct}"));

    team.ada.wait_for("[data-testid=saved]");
    team.ada.click(css(&row(&id)).tool("Save for later"));
    team.ada.wait_for_no("[data-testid=saved]");
    team.ada.click(button("Undo"));
    team.ada.wait_for("[data-testid=saved]");

    let link = css(&format!("[data-testid=sidebar] a[href='/c/{direct}']"));
    team.ada.click(button("Conversation actions"));
    team.ada.click(button("Close conversation"));
    team.ada.wait_for_no(link.clone());
    team.ada.click(button("Undo"));
    team.ada.wait_for(link);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_edit_and_a_message_say_that_they_wait() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    say(&mut team.ada, "Lunch");
    team.wait_until_stored("general", "Lunch");
    team.ada.wait_for_no("[data-testid=message]:not([data-id])");
    team.ada.until("live events", LIVE);

    team.ada.run("navigator.storage.persist = async () => window.wasAsked = true");
    team.cluster.gateways[0].kill();
    team.ada.type_keys(&ARROW_UP.to_string());
    team.ada.fill("[data-testid=editor]", "Dinner");
    team.ada.wait_for(css(".editor [role=status]").showing("Waiting for the connection"));
    team.pictures("waiting-edit");

    team.ada.fill("[data-testid=composer]", "Later");
    team.ada.until("the request for lasting storage", "return window.wasAsked");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_deleted_reply_counts_nowhere_and_down_enters_the_results() {
    let mut team = Team::start();
    let first = team.say("general", "Any objections?");
    let replies = ["One", "Two"].map(|text| team.post("general", &json!({ "text": text, "thread": first })));
    team.join("general");
    team.ada.wait_for("[data-testid=replies][data-count='2']");

    team.ask("DELETE", &format!("/v1/messages/{}", replies[1]), &Value::Null);
    team.ada.wait_for("[data-testid=replies][data-count='1']");
    team.ask("DELETE", &format!("/v1/messages/{}", replies[0]), &Value::Null);
    team.ada.wait_for_no("[data-testid=replies]");
    team.open(&format!("/c/general?thread={first}"));
    team.ada.wait_for(css("[data-testid=thread]").showing("No replies yet"));

    team.open("/search?q=objections");
    assert!(!team.ada.wait_for("[data-testid=result]").contains("repl"));
    team.ada.type_keys(&ARROW_DOWN.to_string());
    team.ada.wait_for("[data-testid=result]:focus");
    team.ada.type_keys(&ARROW_UP.to_string());
    team.ada.wait_for("[name=q]:focus");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_stars_label_is_cut_before_the_name_of_the_author() {
    let mut team = Team::start();
    team.ask("PATCH", "/v1/me", &json!({ "display_name": "Bartholomew Fitzgerald" }));
    let id = team.say("general", "Keep this");
    team.ask("PUT", &format!("/v1/messages/{id}/star"), &Value::Null);
    team.join("general");
    team.ada.wait_for(css(".stars").showing("Bartholomew"));
    team.pictures("star-label");

    team.ada.look_like(PHONE);
    let is_cut = r#"return [one("author"), one("message").querySelector(".stars .cut")].map((it) => {
        const words = document.createRange();
        words.selectNodeContents(it);
        return words.getBoundingClientRect().width > it.getBoundingClientRect().width + 0.05;
    })"#;
    assert_eq!(team.until("the header", is_cut), json!([false, true]));
}
