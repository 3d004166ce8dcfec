//! The list of messages: looking without joining, the scroll anchor, the keyboard, and a finger.

use crate::support::browser::{PHONE, TAB};
use crate::support::element::button;
use crate::support::gate::eventually;
use crate::support::page::say;
use crate::support::team::Team;
use serde_json::{Value, json};

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_list_serves_visitors_keyboards_and_fingers() {
    let mut team = Team::start();
    let ids: Vec<_> =
        (0..130).map(|number| team.say("old", &format!("*old* {number} <https://a.example|link>"))).collect();
    a_link_into_history_joins_nothing(&mut team, &ids);
    the_list_is_one_tab_stop_with_plain_names(&mut team);
    nothing_moves_under_a_reader(&mut team, &ids);
    a_message_can_be_marked_as_unread(&mut team, &ids);
    a_mention_offers_to_add_an_absent_person(&mut team);
    a_tap_reaches_a_link_and_a_long_press_opens_the_sheet(&mut team);
    team.ask_as_ada("PATCH", "/v1/channels/old", &json!({ "archived": true }));
    team.until("the archived channel", r#"return one("archived") && one("composer").readOnly"#);
}

fn wait_until_read(team: &mut Team, id: &str) {
    eventually("the read position in the cluster", || (team.membership("old")["read"] == id).then_some(()));
}

fn a_link_into_history_joins_nothing(team: &mut Team, ids: &[String]) {
    team.open(&format!("/c/old/{}", ids[60]));
    team.until("a preview", r#"return one("preview") && isInView(message("old 60 link")) && texts().length === 130"#);
    assert_eq!(team.membership("old"), Value::Null);
    team.ada.click(button("Join"));
    wait_until_read(team, &ids[129]);
}

fn the_list_is_one_tab_stop_with_plain_names(team: &mut Team) {
    let stops = r#"return [...document.querySelector("[role=feed]").querySelectorAll("*")].filter((it) => it.tabIndex >= 0).map((it) => it.tagName)"#;
    assert_eq!(team.until("the tab stops", stops), json!(["ARTICLE"]));
    let name = team.until("the focus", r#"message("old 60 link").focus(); return document.activeElement.ariaLabel"#);
    assert!(name.as_str().is_some_and(|name| name.starts_with("bob, ") && name.ends_with(", old 60 link")), "{name}");
    team.ada.type_keys(&TAB.to_string());
    assert_eq!(team.until("the link", "return document.activeElement.innerText"), "link");
}

fn nothing_moves_under_a_reader(team: &mut Team, ids: &[String]) {
    let top = r#"return message("old 60 link").getBoundingClientRect().top"#;
    let before = team.until("the position", top);
    for id in [&ids[1], &ids[100]] {
        team.ask("PUT", &format!("/v1/messages/{id}/reactions?name=tada"), &Value::Null);
    }
    team.say("old", "news");
    team.until(
        "the changes",
        r#"return all("reaction").length === 2 && one("jump-newest").innerText.trim() === "1 new""#,
    );
    assert_eq!(team.until("the position", top), before);
}

fn a_message_can_be_marked_as_unread(team: &mut Team, ids: &[String]) {
    team.until("the focus", r#"message("old 60 link").focus(); return true"#);
    team.ada.type_keys("u");
    team.until("the line", r#"return one("unread-line").nextElementSibling === message("old 60 link")"#);
    wait_until_read(team, &ids[59]);
}

fn a_mention_offers_to_add_an_absent_person(team: &mut Team) {
    say(&mut team.ada, "@bob and @nobody, look.");
    let question = team.until("the question", r#"return one("absent").querySelector("p").innerText"#);
    assert_eq!(question, "bob is not in this channel. Add them?");
    team.ada.click(button("Add"));
    let members = || team.ask("GET", "/v1/channels/old/members", &Value::Null)["members"].clone();
    eventually("the new member", || (members() == json!(["ada", "bob"])).then_some(()));
}

fn a_tap_reaches_a_link_and_a_long_press_opens_the_sheet(team: &mut Team) {
    team.ada.look_like(PHONE);
    team.ada.devtools("Emulation.setTouchEmulationEnabled", &json!({ "enabled": true }));
    let finger = team.until(
        "the link",
        r#"const link = message("old 129 link").querySelector("a");
        link.onclick = (event) => { event.preventDefault(); window.isTapped = true; };
        const { x, y, width, height } = link.getBoundingClientRect();
        return isInView(link) && !link.closest("[data-moved]") && [{ x: x + width / 2, y: y + height / 2 }]"#,
    );
    let (down, up) =
        (json!({ "type": "touchStart", "touchPoints": finger }), json!({ "type": "touchEnd", "touchPoints": [] }));
    team.ada.devtools("Input.dispatchTouchEvent", &down);
    team.ada.devtools("Input.dispatchTouchEvent", &up);
    team.until("the tap", "return window.isTapped");
    team.ada.devtools("Input.dispatchTouchEvent", &down);
    team.until("the sheet", r#"return one("actions").innerText.includes("Reply in thread")"#);
    team.ada.devtools("Input.dispatchTouchEvent", &up);
    team.ada.click(button("Pin to channel"));
    team.until("the star", r#"return message("old 129 link").dataset.starred === "true" && !one("actions")"#);
}
