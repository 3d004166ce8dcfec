//! Messages, reactions and deletions go out, also after a lost connection. Typed text survives each dialog.

use super::screens::{SCREENS, go, with_team};
use crate::support::browser::{ARROW_UP, Browser, ENTER, ESCAPE};
use crate::support::element::{POINT_AT_MESSAGES, button, css, script};
use crate::support::gate::eventually;
use crate::support::page::{LIVE, say, wait_for_messages};
use crate::support::team::{Team, row};
use serde_json::{Value, json};

const UPLOADING: &str = "[data-testid=message][data-state=uploading]";

const COUNT_KEPT: &str = r#"new Promise((done) => {
      indexedDB.open("lockstep-unsent").onsuccess = ({ target: { result: db } }) => {
        db.transaction("files").objectStore("files").count().onsuccess = ({ target }) => done(target.result);
        db.close();
      };
    })"#;

/// Chooses a file as with the paper clip, which has the focus then.
fn attach(ada: &mut Browser, name: &str, content: &str) {
    ada.run(&format!(
        r#"const [field, given] = [document.querySelector("[data-testid=files]"), new DataTransfer()];
        document.querySelector("[aria-label='Attach files']").focus();
        given.items.add(new File([{content:?}], {name:?}));
        field.files = given.files;
        field.dispatchEvent(new Event("change"))"#
    ));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn enter_sends_during_an_upload_and_across_a_reload() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    team.ada.wait_for("[data-testid=composer].rich:focus");
    a_message_waits_for_its_file(&mut team);
    enter_follows_the_typed_text(&mut team);
    an_unsaved_edit_is_a_draft(&mut team);
    a_recording_in_a_draft_has_a_player(&mut team);
}

fn a_message_waits_for_its_file(team: &mut Team) {
    let ada = &mut team.ada;
    ada.devtools("Network.enable", &json!({}));
    ada.devtools("Network.setBlockedURLs", &json!({ "urls": ["*plan.pdf"] }));
    ada.type_keys("look");
    attach(ada, "empty.txt", "");
    ada.wait_for(css(".composer .error-line").showing("Remove empty.txt to send"));
    ada.click(button("Remove empty.txt"));

    attach(ada, "plan.pdf", "the plan");
    ada.type_keys(&ENTER.to_string());
    ada.wait_for(css(UPLOADING).showing("safe on this device"));
    ada.click(button("Cancel"));
    ada.wait_for("[data-testid=attachment] progress");
    ada.type_keys(&ENTER.to_string());
    say(ada, "next");
    ada.wait_for(css("[data-testid=message][data-state=waiting]").showing("after your earlier message"));
    team.pictures("uploading");

    let ada = &mut team.ada;
    ada.reload();
    ada.until("live events", LIVE);
    ada.wait_for(UPLOADING);
    ada.devtools("Network.setBlockedURLs", &json!({ "urls": [] }));
    wait_for_messages(ada, &["hello", "look", "next"]);
    let content = r#"return fetch(`/v1/files/${document.querySelector("[data-testid=file]").dataset.id}`).then((it) => it.text())"#;
    assert_eq!(ada.until("the file", content), "the plan");
    ada.until("no kept bytes", &format!("return {COUNT_KEPT}.then((count) => count === 0)"));
}

fn enter_follows_the_typed_text(team: &mut Team) {
    team.ada.click_with_mouse("[data-testid=composer].rich");
    team.ada.type_keys("well done");
    team.ada.run("document.activeElement.blur()");
    team.ada.type_keys(&ENTER.to_string());
    team.wait_until_stored("general", "well done");

    // The text and the key come in one task, so the page draws nothing between them.
    team.ada.run(
        r#"const field = Object.assign(document.querySelector("[data-testid=composer]"), { value: "at once" });
        field.dispatchEvent(new Event("input"));
        field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", keyCode: 13, cancelable: true }))"#,
    );
    team.wait_until_stored("general", "at once");
}

fn an_unsaved_edit_is_a_draft(team: &mut Team) {
    team.ada.wait_for_no("[data-testid=message]:not([data-id])");
    team.ada.type_keys(&ARROW_UP.to_string());
    team.ada.wait_for("[data-testid=editor]:focus");
    team.ada.type_keys(" please");
    team.leave();
    team.ada.click("main a[href='/later/drafts']");
    team.ada.wait_for(css("[data-testid=entry]").showing("at once please"));
    team.ada.click(button("Continue"));
    team.ada.wait_for(css("main").showing("Your edit is not saved."));
}

fn a_recording_in_a_draft_has_a_player(team: &mut Team) {
    attach(&mut team.ada, "Voice message (0m02s).weba", "sound");
    team.ada.wait_for("[data-testid=attachment] [aria-label=Play]");
    team.pictures("recording-in-draft");
}

/// The page loses its connection, and each of its requests fails, until it is loaded again.
const CUT_OFF: &str = r#"window.fetch = () => Promise.reject(new TypeError("offline"));
    WebSocket.prototype.send = function () { this.close(); };
    window.WebSocket = class extends EventTarget { close() {} };"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_reaction_and_a_message_wait_across_a_reload_and_leave_nothing_unread() {
    let mut team = Team::start();
    let first = team.read_and_leave("general");
    team.ask("PUT", &format!("/v1/messages/{first}/reactions?name=tada"), &Value::Null);
    team.go("/c/general");
    team.ada.wait_for("[data-testid=reaction]");
    team.ada.run(CUT_OFF);
    team.ada.click("[data-testid=reaction]");
    team.ada.click_with_mouse("[data-testid=composer]");
    team.ada.type_keys(&format!("mine{ENTER}"));
    team.ada.wait_for("[data-state=waiting]");
    team.open("/c/elsewhere");
    let own = team.wait_until_stored("general", "mine")["id"].take();
    let path = format!("/v1/messages/{first}");
    eventually("the reaction", || {
        (team.ask("GET", &path, &Value::Null)["message"]["reactions"][0]["count"] == 2).then_some(())
    });
    eventually("the position", || (team.membership("general")["read"] == own).then_some(()));
    team.wait_until_unread("general", false);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_deletion_waits_across_a_reload_and_its_message_shows_until_then() {
    let mut team = Team::start();
    team.say("general", "hello");
    let id = team.say("general", "my password");
    team.join("general");
    team.act(&id, "Delete");
    team.ada.wait_for("[data-testid=confirm]");

    team.ada.run(CUT_OFF);
    team.ada.click("[data-testid=confirm] .primary");
    team.ada.wait_for(css(&row(&id)).showing("my password").showing("Others may still see this message."));
    team.pictures("waiting-deletion");

    team.open("/c/elsewhere");
    let path = format!("/v1/messages/{id}");
    eventually("the deletion", || team.ask("GET", &path, &Value::Null)["message"]["deleted_at"].as_str().map(drop));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn up_edits_no_older_message_while_the_last_one_waits() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    say(&mut team.ada, "stored");
    wait_for_messages(&mut team.ada, &["hello", "stored"]);

    team.ada.run(CUT_OFF);
    say(&mut team.ada, "waiting");
    team.ada.wait_for("[data-state=waiting]");
    team.ada.type_keys(&ARROW_UP.to_string());
    assert_eq!(team.ada.run(r#"return document.querySelector(".editor")"#), Value::Null);
}

/// A screen, and the button and the item of its menu that open a dialog with a field.
const FORMS: &[(&str, &[&str])] = &[
    ("/people", &["Your menu", "Set a status"]),
    ("/admin/people", &["Invite people", "Invite a member"]),
    ("/admin/people", &["Invite people", "Invite a guest"]),
    ("/admin/people", &["Invite people", "Invite from a list"]),
    ("/admin/groups", &["New group"]),
    ("/admin/apps", &["New app"]),
    ("/alerts/teams", &["Page somebody"]),
    ("/c/general", &["Channel actions", "Details"]),
    ("/c/general", &["More actions", "Forward"]),
];

const FIELD: &str = r#"[...document.querySelectorAll("dialog form :is(textarea, input):not([role=combobox])")]
    .find((it) => /^text/.test(it.type) && it.checkVisibility())"#;

fn open_form(ada: &mut Browser, buttons: &[&str]) {
    ada.run(POINT_AT_MESSAGES);
    for (name, kind) in buttons.iter().zip(["button", "[role=menuitem]"]) {
        // A state or a key may follow the name.
        ada.click(script(&format!(
            r#"[...document.querySelectorAll({kind:?})].findLast((it) => (it.ariaLabel ?? it.textContent).startsWith({name:?}))"#
        )));
    }
    ada.until("a field", &format!("{FIELD}.focus(); return true"));
}

fn press_escape(ada: &mut Browser) {
    ada.type_keys(&ESCAPE.to_string());
}

fn press_close(ada: &mut Browser) {
    ada.click(button("Close"));
}

fn press_back(ada: &mut Browser) {
    ada.run("history.back()");
}

/// The dialog keeps its text for the next time, or asks.
fn text_survives(ada: &mut Browser, buttons: &[&str]) {
    open_form(ada, buttons);
    ada.type_keys("words");
    let is_kept = ada.run(&format!(r#"return {FIELD}.matches("[data-kept]")"#)) == true;

    for leave in [press_escape, press_close, press_back] {
        leave(ada);
        if is_kept {
            ada.wait_for_no("dialog");
            open_form(ada, buttons);
        } else {
            ada.click(button("Keep editing"));
        }
        assert_eq!(ada.run(&format!(r#"return {FIELD}.value.includes("words")"#)), true, "{buttons:?}");
    }

    if buttons.contains(&"Details") {
        ada.click("dialog [role=tab][aria-selected=false]");
        ada.click(button("Keep editing"));
    }

    press_close(ada);
    if !is_kept {
        ada.click(button("Discard"));
    }
    ada.wait_for_no("dialog");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn typed_text_survives_each_screen_and_dialog() {
    with_team(|ada| {
        ada.click_with_mouse("[data-testid=composer].rich");
        ada.type_keys("a draft");
        for screen in SCREENS {
            go(ada, screen);
            ada.wait_for(screen.ready);
            for (_, buttons) in FORMS.iter().filter(|(path, _)| *path == screen.path) {
                text_survives(ada, buttons);
            }
        }
        assert_eq!(ada.run(r#"return document.querySelector("[data-testid=composer]").value"#), "a draft");
    });
}
