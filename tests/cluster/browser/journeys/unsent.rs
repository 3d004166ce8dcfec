//! A queued message that the server refuses is shown on every screen, until the user has dealt with it.

use crate::support::browser::ESCAPE;
use crate::support::element::{button, css};
use crate::support::harness::TWO_GATEWAYS;
use crate::support::page::say;
use crate::support::team::Team;
use serde_json::{Value, json};

const BAR: &str = "[data-testid=unsent]";

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_refused_message_is_shown_wherever_the_user_is() {
    let mut team = Team::on(TWO_GATEWAYS);
    write_while_both_channels_close(&mut team);
    team.ada.wait_for(css(BAR).showing("2 messages were not sent"));
    team.ada.reload();
    team.ada.wait_for(css(BAR).showing("The offer is signed"));
    team.pictures("unsent-bar");

    team.ada.click(button("Show"));
    let list = team.ada.wait_for("[data-testid=unsent-list]");
    for words in ["#incident", "The fix is out", "The channel is archived.", "You are no longer in this conversation"] {
        assert!(list.contains(words), "{words}: {list}");
    }
    team.pictures("unsent-list");
    team.ada.devtools("Browser.grantPermissions", &json!({ "permissions": ["clipboardReadWrite"] }));
    team.ada.click_with_mouse(button("Copy text"));
    team.ada.until("the copy", r#"return navigator.clipboard.readText().then((text) => text === "The fix is out")"#);
    team.ada.type_keys(&ESCAPE.to_string());

    // The composer of an archived channel takes no text, so the row offers no "Edit".
    team.open("/c/incident");
    team.ada.wait_for("[data-testid=archived]");
    let buttons = r#"return [...message("The fix is out").querySelectorAll(".row button")].map((it) => it.innerText)"#;
    assert_eq!(team.until("the buttons", buttons), json!(["Try again", "Copy text", "Discard"]));
    team.ada.click(button("Discard"));
    team.ada.wait_for(css("[data-testid=confirm]").showing("its text is lost"));
    team.ada.click("[data-testid=confirm] .primary");
    team.ada.wait_for(css(BAR).showing("1 message was not sent"));

    team.ada.click(button("Show"));
    team.ada.click(button("Discard"));
    team.ada.click("[data-testid=confirm] .primary");
    team.ada.wait_for_no("[data-testid=unsent], dialog");
}

/// While ada's gateway is down, bob archives one channel, and removes her from the other.
fn write_while_both_channels_close(team: &mut Team) {
    team.ask("PUT", "/v1/channels/incident", &Value::Null);
    let opened = team.ask("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["ada"] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    team.say("general", "hello");
    team.join("general");
    team.join("incident");
    team.ada.wait_for(css(&format!("[data-testid=sidebar] a[href='/c/{private}']")));

    team.cluster.gateways[0].kill();
    say(&mut team.ada, "The fix is out");
    team.go(&format!("/c/{private}"));
    say(&mut team.ada, "The offer is signed");
    team.go("/c/general");
    team.ask("PATCH", "/v1/channels/incident", &json!({ "archived": true }));
    team.ask("DELETE", &format!("/v1/channels/{private}/members?user=ada"), &Value::Null);
    team.cluster.gateways[0].start();
}
