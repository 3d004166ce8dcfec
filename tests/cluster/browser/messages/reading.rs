//! A conversation opens at the right message, without a gap, and counts as read only as far as the user says.

use crate::support::browser::ESCAPE;
use crate::support::gate::eventually;
use crate::support::team::Team;
use serde_json::{Value, json};

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn conversations_open_at_the_right_message() {
    let mut team = Team::start();
    fall_behind(&mut team);
    the_last_read_message_stays_in_the_list(&mut team);
    shift_escape_marks_up_to_the_newest_message(&mut team);
    a_link_to_a_reply_shows_and_marks_the_reply(&mut team);
    a_first_direct_conversation_is_new_from_its_beginning(&mut team);
}

/// Posts `new 0`, `new 1` and so on. Returns the ids.
fn post_many(team: &Team, channel: &str, count: usize, thread: Option<&str>) -> Vec<String> {
    let post = |number| {
        let mut body = json!({ "text": format!("new {number}") });
        if let Some(thread) = thread {
            body["thread"] = json!(thread);
        }
        team.post(channel, &body)
    };
    (0..count).map(post).collect()
}

/// Ada reads three messages of `general`, and leaves. Then several pages of messages come, and she returns.
fn fall_behind(team: &mut Team) {
    team.say("general", "one");
    team.join("general");
    team.say("general", "two");
    team.say("general", "last read");
    team.until("the messages", r#"return texts().length === 3"#);
    team.wait_until_unread("general", false);
    team.leave();
    post_many(team, "general", 330, None);
    team.wait_until_unread("general", true);
    team.go("/c/general");
    team.until("the line", r#"return isInView(one("unread-line"))"#);
}

fn the_last_read_message_stays_in_the_list(team: &mut Team) {
    assert_eq!(team.until("the texts", "return texts().slice(0, 4)"), json!(["one", "two", "last read", "new 0"]));
    team.ada.run(r#"document.querySelector("[data-testid=messages]").scrollTop -= 200"#);
    team.pictures("last-read");

    team.until("the jump", r#"one("jump-newest").click(); return true"#);
    team.until("the end", r#"return isInView(message("new 329"))"#);
    team.until(
        "Go there",
        r#"const button = [...document.querySelectorAll("button")].find((it) => it.innerText === "Go there" && it.checkVisibility());
        button.click(); return true"#,
    );
    let texts = team.until(
        "the line",
        r#"return isInView(one("unread-line")) && one("beginning") && texts().length >= 100 && texts().slice(3, 100)"#,
    );
    assert_eq!(texts, json!((0..97).map(|number| format!("new {number}")).collect::<Vec<_>>()));
}

fn shift_escape_marks_up_to_the_newest_message(team: &mut Team) {
    let newest = team.ask("GET", "/v1/channels/general/messages?limit=1", &Value::Null)["messages"][0]["id"].clone();
    team.wait_until_unread("general", true);
    for kind in ["keyDown", "keyUp"] {
        let shift_escape = json!({ "type": kind, "key": "Escape", "windowsVirtualKeyCode": 27, "modifiers": 8 });
        team.ada.devtools("Input.dispatchKeyEvent", &shift_escape);
    }
    team.wait_until_unread("general", false);
    eventually("the read position in the cluster", || (team.membership("general")["read"] == newest).then_some(()));
}

fn a_link_to_a_reply_shows_and_marks_the_reply(team: &mut Team) {
    let first = team.say("help", "question");
    let replies = post_many(team, "help", 130, Some(&first));
    let is_marked = r#"const colour = (text) => getComputedStyle(message(text, one("thread"))).backgroundColor;
        return isInView(message("new 6", one("thread"))) && colour("new 6") !== colour("new 5") && colour("new 6") !== colour("question")"#;
    team.open("/search?q=%22new+6%22+in:help");
    let hit = format!(r#"all("result").find((it) => it.dataset.id === "{}")"#, replies[6]);
    team.until("the hit", &format!("{hit}.click(); return true"));
    team.until("the marked reply", is_marked);
    team.ada.reload();
    team.until("the same after a reload", is_marked);
    team.pictures("reply");
    team.ada.type_keys(&ESCAPE.to_string());
    team.until("the channel alone", r#"return !one("thread") && texts().join() === "question""#);
}

fn a_first_direct_conversation_is_new_from_its_beginning(team: &mut Team) {
    team.open("/settings");
    let opened = team.ask("POST", "/v1/conversations", &json!({ "members": ["ada"] }));
    let direct = opened["channel"]["name"].as_str().expect("a name");
    let ids = post_many(team, direct, 130, None);
    team.open(&format!("/c/{direct}"));
    team.until("the beginning", r#"return isInView(one("unread-line")) && isInView(message("new 0"))"#);
    team.pictures("first-direct");
    let read =
        eventually("the read position in the cluster", || team.membership(direct)["read"].as_str().map(str::to_owned));
    assert!(ids[..60].contains(&read), "only the messages on the screen are read");
    team.wait_until_unread(direct, true);
}
