//! The keys, commands and gestures that people bring from Slack.

use crate::support::accounts::operator;
use crate::support::browser::{ENTER, ESCAPE, PHONE, SHIFT};
use crate::support::element::{button, css};
use crate::support::gate::eventually;
use crate::support::page::{pick, wait_for_title};
use crate::support::team::Team;
use serde_json::json;

/// A modifier for `key_with`.
const CONTROL: u8 = 2;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn slacks_keys_commands_and_gestures_work() {
    let mut team = Team::start();
    team.say("other", "the plan of others");
    let first = team.say("general", "the plan");
    let last = team.say("general", "we go live");
    team.join("general");

    commands_act_and_post_nothing(&mut team);
    one_toolbar_shows(&mut team, &first, &last);
    escape_closes_the_thread_and_then_marks_as_read(&mut team, &last);
    keys_find_actions_and_messages(&mut team);
    slacks_words_find_their_actions(&mut team);
    more_people_get_a_conversation_without_the_history(&mut team);
    a_tap_opens_the_thread(&mut team, &first);
}

fn command(team: &mut Team, text: &str) {
    team.ada.click_with_mouse("main [data-testid=composer]");
    team.ada.type_keys(&format!("{text}{ENTER}"));
    team.until("an empty box", r#"return one("composer").value === """#);
}

fn commands_act_and_post_nothing(team: &mut Team) {
    team.until("the messages", "return texts().length === 2");
    command(team, "+:thumbsup:");
    team.until("the reaction", r#"return one("reaction", message("we go live"))?.dataset.name === "+1""#);
    command(team, "/pin");
    team.ada.wait_for(css(".stars").showing("Pinned by you"));
    team.until("the count", r#"return one("star-count").innerText === "1""#);
    command(team, "/status at lunch");
    team.ada.wait_for(css(".toast").showing("Your status: at lunch"));

    assert_eq!(team.wait_until_stored("general", "we go live")["starred_by"], json!(["ada"]));
    team.pictures("habits-star");
}

fn one_toolbar_shows(team: &mut Team, pointed: &str, focused: &str) {
    team.ada.click_with_mouse(css(&format!("[data-id='{pointed}']")));
    let script = format!(
        r#"document.querySelector("[data-id='{focused}']").focus();
        const shown = [...document.querySelectorAll(".toolbar")].filter((it) => it.checkVisibility({{ opacityProperty: true }}));
        return shown.map((it) => it.parentElement.dataset.id).join() === "{pointed}""#
    );
    team.until("one toolbar", &script);
}

fn escape_closes_the_thread_and_then_marks_as_read(team: &mut Team, id: &str) {
    let is_unread = r#"return one("sidebar").querySelector("a[href='/c/general']").dataset.unread"#;
    team.ada.click(css(&format!("[data-id='{id}']")).tool("More actions"));
    team.ada.click(button("Mark as unread"));
    team.ada.wait_for("[data-testid=unread-line]");
    team.ada.click(css(&format!("[data-id='{id}']")).tool("Reply in thread"));
    team.ada.click_with_mouse("[data-testid=thread] [data-testid=composer]");

    team.ada.type_keys(&ESCAPE.to_string());
    team.ada.wait_for_no("[data-testid=thread]");
    assert_eq!(team.until("the row", is_unread), "true");

    team.ada.type_keys(&ESCAPE.to_string());
    team.until("a read channel", &format!(r#"{is_unread} === "false""#));
    eventually("the stored position", || (team.membership("general")["read"] == id).then_some(()));
}

fn keys_find_actions_and_messages(team: &mut Team) {
    team.ada.key_with(CONTROL, "k", 75);
    team.ada.type_keys("pin");
    team.pictures("habits-actions");
    team.ada.type_keys(&ENTER.to_string());
    team.ada.wait_for(css("main h1").showing("Pinned in #general"));

    team.go("/c/general");
    team.ada.key_with(CONTROL, "f", 70);
    team.ada.type_keys(&format!("plan{ENTER}"));
    team.until("one hit", r#"return location.pathname === "/search" && texts().join() === "the plan""#);
    team.ada.key_with(CONTROL | SHIFT, "M", 77);
    team.ada.wait_for("[data-testid=inbox]");
}

fn choose(team: &mut Team, words: &str, first: &str) {
    team.ada.key_with(CONTROL, "k", 75);
    team.ada.type_keys(words);
    team.ada.wait_for(css("[data-testid=switcher]").showing(&format!("Search for “{words}”")));
    assert_eq!(team.ada.wait_for("#place-0 bdi"), first);
    team.ada.type_keys(&ENTER.to_string());
    team.ada.wait_for_no("[data-testid=switcher]");
}

fn slacks_words_find_their_actions(team: &mut Team) {
    choose(team, "preferences", "Settings");
    team.ada.wait_for(css("main h1").showing("Settings"));
    for (words, first, shown) in [("sign out", "Sign out", "Sign out?"), ("away", "Set a status", "status")] {
        choose(team, words, first);
        team.ada.wait_for(css("dialog[open]").showing(shown));
        team.ada.type_keys(&ESCAPE.to_string());
        team.ada.wait_for_no("dialog[open]");
    }

    team.join("other");
    let row = "[data-testid=sidebar] a[href='/c/other']";
    choose(team, "mute", "Mute");
    team.ada.wait_for(css(&format!("{row}[aria-label*=muted]")));
    choose(team, "unmute", "Unmute");
    team.ada.wait_for(css(&format!("{row}:not([aria-label*=muted])")));
    choose(team, "leave", "Leave channel");
    team.ada.click("[data-testid=confirm] .primary");
    team.ada.wait_for_no(css(row));
}

fn more_people_get_a_conversation_without_the_history(team: &mut Team) {
    operator(&team.cluster, &["user", "add", "cyd"]);
    let opened = team.ask("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    let direct = opened["channel"]["name"].as_str().expect("a name");
    team.say(direct, "between us");
    team.open(&format!("/c/{direct}"));
    wait_for_title(&mut team.ada, "bob");

    team.ada.click_with_mouse("main h1");
    team.ada.wait_for("[data-testid=details]");
    team.ada.click(button("Add people"));
    team.pictures("habits-add-people");
    pick(&mut team.ada, "direct", "cyd");
    wait_for_title(&mut team.ada, "bob, cyd");
    team.until("no history", r#"return one("beginning") && texts().length === 0"#);
}

fn a_tap_opens_the_thread(team: &mut Team, id: &str) {
    team.ada.look_like(PHONE);
    team.ada.devtools("Emulation.setTouchEmulationEnabled", &json!({ "enabled": true }));
    team.open("/c/general");

    // The gestures load after the list, so the tap is repeated.
    let tap = format!(r#"one("text", message("the plan")).click(); return location.search === "?thread={id}""#);
    team.until("the thread", &tap);
}
