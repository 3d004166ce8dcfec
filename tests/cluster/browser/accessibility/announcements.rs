//! The announcements and names that a screen reader gets from the page.

use crate::support::element::button;
use crate::support::page::say;
use crate::support::team::{Team, row};
use serde_json::{Value, json};

/// Keeps each sentence, because the page removes it again. A region behind a dialog is silent.
const LISTEN: &str = r#"window.heard = [];
    new MutationObserver((changes) => {
      const top = [...document.querySelectorAll("dialog")].at(-1) ?? document;
      const spoken = changes.filter(({ target }) => target.matches("[aria-live]") && top.contains(target));
      heard.push(...spoken.flatMap(({ addedNodes }) => [...addedNodes].map((line) => line.textContent)));
    }).observe(document.body, { childList: true, subtree: true })"#;

/// The sentence comes, and no other one before it.
fn hears(team: &mut Team, sentence: &str) {
    assert_eq!(team.until(sentence, "return heard.length > 0 && heard.splice(0)"), json!([sentence]));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn news_and_own_posts_are_announced_once() {
    let mut team = Team::start();
    team.say("news", "old news for @ada");
    team.say("general", "hello");
    team.join("general");
    team.ada.wait_for("[href='/inbox'] .count");
    team.ada.run(LISTEN);

    say(&mut team.ada, "good morning");
    hears(&mut team, "Message sent");
    team.say("general", "here, @ada");
    hears(&mut team, "bob: here, @ada");
    team.say("news", "not for her");
    team.say("news", "there, @ada");
    hears(&mut team, "New for you in #news, from bob: there, @ada");

    team.ada.click(button("New message"));
    team.ada.wait_for("dialog[open]");
    let direct = team.ask("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    team.say(direct["channel"]["name"].as_str().expect("a name"), "psst");
    hears(&mut team, "Direct message from bob: psst");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_name_of_a_message_has_its_marks() {
    let mut team = Team::start();
    let poll = team.post("general", &json!({ "text": "When?", "poll": { "options": ["Monday", "Friday"] } }));
    let id = team.say("general", "draft");
    team.ask("PATCH", &format!("/v1/messages/{id}"), &json!({ "text": "final" }));
    team.ask("PUT", &format!("/v1/messages/{id}/star"), &Value::Null);
    team.ada.run(&format!(r#"return fetch("/v1/messages/{id}/saved", {{ method: "PUT" }}).then(() => true)"#));
    team.join("general");

    team.ada.wait_for(format!("{}[aria-label$='When?, Poll']", row(&poll)).as_str());
    team.ada.wait_for(format!("{}[aria-label$='final, edited, pinned, Saved']", row(&id)).as_str());
}
