//! A start and a switch wait for no network, a switch builds almost nothing, and nothing passes to the next conversation.
//!
//! The tests assert counts, so a regression fails on any machine. `measure/page.rs` has the times.

use super::screens::{SCREENS, go, with_cluster};
use crate::support::axe::faults_of;
use crate::support::element::css;
use crate::support::gate::eventually;
use crate::support::page::{picture_in_each_look, wait_for_title};
use crate::support::team::{Team, row};
use nix::sys::signal::Signal;
use serde_json::{Value, json};

const CONTROL: u8 = 2;
const EDITOR: &str = "main [data-testid=composer].rich";

/// Clicks a link of the sidebar. It counts the new elements and texts of the drawing that the first paint shows.
const COUNTED_SWITCH: &str = r#"const before = new Set();
    const nodes = () => [...document.querySelectorAll("*")].flatMap((it) => [...it.childNodes]);
    const parts = () => [one("conversation"), one("composer"), one("composer").pmViewDesc.dom, one("conversation").firstChild];
    const old = parts();
    nodes().forEach((it) => before.add(it));
    one("sidebar").querySelector(`a[href="${path}"]`).click();
    return new Promise(queueMicrotask).then(() => ({
      built: nodes().filter((it) => !before.has(it)).length,
      stayed: parts().every((it, at) => it === old[at]),
      rows: all("message").length,
      builtRows: all("message").filter((it) => !before.has(it)).length,
      lists: all("messages").length,
    }));"#;

/// The server's joined script has each module in this table.
const MODULES: &str = r#"import(document.querySelector("script[type=module]").src).then((it) => it.$modules)"#;

/// Ada has read two channels of 60 messages, and has `one` open.
fn two_channels() -> Team {
    let mut team = Team::start();
    for channel in ["two", "one"] {
        let ids = Vec::from_iter((0..60).map(|number| team.say(channel, &format!("*{channel}* {number}"))));
        team.ask_as_ada("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": "ada" }));
        team.ask_as_ada("PUT", &format!("/v1/channels/{channel}/read?id={}", ids[59]), &Value::Null);
        eventually("the read position", || (team.membership(channel)["read"] == *ids[59]).then_some(()));
    }

    team.open("/c/two");
    team.ada.wait_for(EDITOR);
    wait_for_all_rows(&mut team, "two");
    switch(&mut team, "one");
    team
}

fn wait_for_all_rows(team: &mut Team, channel: &str) {
    team.until("all rows", &format!(r#"return texts()[0] === "{channel} 0" && texts().includes("{channel} 59")"#));
}

fn switch(team: &mut Team, channel: &str) {
    team.go(&format!("/c/{channel}"));
    wait_for_title(&mut team.ada, channel);
    wait_for_all_rows(team, channel);
}

fn draft(team: &mut Team) -> Value {
    team.until("the draft", r#"return one("composer").value"#)
}

fn count_parses(team: &mut Team) -> Value {
    team.ada.run(&format!(r#"return {MODULES}.then((modules) => modules["text/parse.js"].countParses())"#))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_return_keeps_the_pane_and_the_editor_and_builds_no_row() {
    let mut team = two_channels();
    let parses = count_parses(&mut team);

    for channel in ["two", "one", "two"] {
        let counts = team.until("a switch", &format!("const path = '/c/{channel}';\n{COUNTED_SWITCH}"));
        println!("{counts}");
        assert_eq!((&counts["stayed"], &counts["lists"]), (&json!(true), &json!(1)));
        assert!(counts["builtRows"] == 0 && counts["rows"].as_u64() >= Some(10), "{counts}");
        // Usually 7. A date or the header's faces may add some, and a screen of rows has over 300.
        assert!(counts["built"].as_u64() <= Some(40), "{counts}");
        wait_for_all_rows(&mut team, channel);
    }

    assert_eq!(count_parses(&mut team), parses);
    assert_eq!(team.ada.console(), Vec::<String>::new());
    assert_eq!(faults_of(&mut team.ada), json!([]));
    team.ada.click_with_mouse("[data-testid=sidebar] a[href='/c/two']");
    team.until("the focus in the composer", r#"return document.activeElement === one("composer")"#);
    team.pictures("after-a-switch");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn no_draft_undo_step_file_or_scroll_position_passes_to_another_conversation() {
    let mut team = two_channels();
    team.ada.click_with_mouse(EDITOR);
    team.ada.type_keys("secret");
    team.ada.key_with(CONTROL, "a", 65);
    team.ada.key_with(0, "Backspace", 8);
    team.until("an empty field", r#"return one("composer").value === """#);
    team.until(
        "a file chooser, and an old message",
        r#"window.chooser = one("files"); one("messages").scrollTop = -500; return !one("jump-newest").hidden"#,
    );

    // Both drafts are empty, so only the switch can end the history.
    switch(&mut team, "two");
    team.ada.key_with(CONTROL, "z", 90);
    team.until(
        "a late file",
        r#"const data = new DataTransfer(); data.items.add(new File(["x"], "secret.txt"));
        chooser.files = data.files; chooser.dispatchEvent(new Event("change")); return true"#,
    );
    assert_eq!(draft(&mut team), "");
    assert_eq!(team.until("the place", r#"return one("messages").scrollTop"#), 0);
    assert!(!team.ada.wait_for("main").contains("secret"));

    // An input method has not finished its word.
    team.ada.type_keys("for two ");
    team.ada.devtools("Input.imeSetComposition", &json!({ "text": "ka", "selectionStart": 2, "selectionEnd": 2 }));
    team.until("the word", r#"return one("composer").value === "for two ka""#);
    switch(&mut team, "one");
    team.ada.type_keys("mine");
    assert_eq!(draft(&mut team), "mine");
    assert_eq!(team.until("the place", r#"return one("messages").scrollTop"#), 0);

    switch(&mut team, "two");
    assert_eq!(draft(&mut team), "for two ka");

    // Each draft keeps its own steps.
    team.ada.key_with(CONTROL, "a", 65);
    team.ada.type_keys("x");
    switch(&mut team, "one");
    team.ada.key_with(CONTROL, "z", 90);
    assert_eq!(draft(&mut team), "");
    team.leave();
    team.ada.wait_for_no(EDITOR);
    switch(&mut team, "two");
    assert_eq!(draft(&mut team), "x");
    team.ada.key_with(CONTROL, "z", 90);
    assert_eq!(draft(&mut team), "for two ka");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_kept_list_reads_nothing_and_catches_up_at_the_return() {
    let mut team = two_channels();
    let last = team.wait_until_stored("two", "*two* 59")["id"].as_str().expect("an id").to_owned();
    team.post("two", &json!({ "text": "a reply", "thread": last }));
    team.ask("PUT", &format!("/v1/messages/{last}/star"), &Value::Null);
    let news = team.say("two", "news");

    // The open list reads a later message, so the kept one has had its time.
    let seen = team.say("one", "seen");
    eventually("the read position", || (team.membership("one")["read"] == *seen).then_some(()));
    assert_eq!(team.membership("two")["read"], *last);
    assert_eq!(team.until("the open rows", r#"return texts().filter((it) => it.startsWith("two")).length"#), 0);

    switch(&mut team, "two");
    team.ada.wait_for(css(&format!("[data-testid=unread-line] + {}", row(&news))));
    team.ada.wait_for(css(&row(&last)).showing("1 reply").showing("Pinned"));
    eventually("the read position", || (team.membership("two")["read"] == *news).then_some(()));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_end_of_access_removes_a_kept_list() {
    let mut team = two_channels();
    let created = team.ask("POST", "/v1/conversations", &json!({ "title": "Plans", "members": ["ada"] }));
    let key = created["channel"]["name"].as_str().expect("a key").to_owned();
    team.say(&key, "a secret plan");
    team.go(&format!("/c/{key}"));
    team.until("the message", r#"return texts().includes("a secret plan")"#);

    switch(&mut team, "one");
    let is_there = r#"document.body.textContent.includes("a secret plan")"#;
    assert_eq!(team.ada.run(&format!("return {is_there}")), true);
    team.ask("DELETE", &format!("/v1/channels/{key}/members?user=ada"), &Value::Null);
    team.until("no trace", &format!("return !{is_there}"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_frame_needs_no_script_and_a_screen_needs_no_sheet() {
    with_cluster(|ada, _| {
        let sheets = r#"return [...document.querySelectorAll("link[rel=stylesheet]")].map((it) => it.href)"#;
        // Parts of messages have their own sheets, wherever they are shown.
        let is_of_part =
            |address: &&str| ["/composer/", "/conversation/", "/cards/"].iter().any(|it| address.contains(it));
        for screen in SCREENS {
            go(ada, screen);
            ada.wait_for(screen.ready);
        }
        let loaded = ada.run(sheets);
        let loaded = loaded.as_array().expect("a list").iter().filter_map(Value::as_str);
        assert_eq!(loaded.filter(|address| !is_of_part(address)).count(), 1, "{}", ada.run(sheets));

        let pane = r#"const { x, y, width, height } = document.querySelector(".pane").getBoundingClientRect();
            return [x, y, width, height]"#;
        let drawn = ada.run(pane);
        ada.devtools("Network.enable", &json!({}));
        ada.devtools("Network.setBypassServiceWorker", &json!({ "bypass": true }));
        ada.devtools("Network.setBlockedURLs", &json!({ "urls": ["*/main.js"] }));
        ada.reload();
        ada.wait_for("#frame");
        assert_eq!(ada.run(pane), drawn);
        picture_in_each_look(ada, "frame");
    });
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_mention_and_the_conversation_under_the_pointer_open_without_the_server() {
    let mut team = Team::start();
    for channel in ["mention", "pointed", "open"] {
        team.say(channel, &format!("first in {channel}"));
        team.ask_as_ada("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": "ada" }));
    }
    let mention = team.say("mention", "hello @ada");
    team.open("/c/open");

    let link = r#"one("sidebar").querySelector("a[href='/c/pointed']")"#;
    team.until(
        "the pointer",
        &format!(r#"return {link}.dispatchEvent(new Event("pointerover", {{ bubbles: true }}))"#),
    );
    let loaded = r#"[...modules["store/timelines.js"].timelines.values()].filter((it) => it.window.peek().ids.length)"#;
    team.until("three conversations", &format!("return {MODULES}.then((modules) => {loaded}.length === 3)"));

    let snapshot = team.ada.run(r#"dispatchEvent(new Event("pagehide")); return localStorage["lockstep:snapshot"]"#);
    assert_eq!(snapshot.as_str().expect("a snapshot").matches("first in").count(), 1);
    assert_eq!((team.inbox(), team.membership("pointed")["read"].take()), (vec![mention], Value::Null));

    team.cluster.gateways[0].signal(Signal::SIGSTOP);
    for channel in ["mention", "pointed"] {
        team.go(&format!("/c/{channel}"));
        team.until(channel, &format!(r#"return texts()[0] === "first in {channel}""#));
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_start_under_an_old_policy_reloads() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    team.until("the worker", "return navigator.serviceWorker.controller !== null");
    team.ada.run(
        r#"return caches.keys().then(([name]) => caches.open(name)).then(async (cache) => {
          const headers = { "Content-Type": "text/html", "Content-Security-Policy": "img-src 'none'" };
          await cache.put("/", new Response((await (await cache.match("/")).text()).replace("<body", "<body id=old"), { headers }));
        })"#,
    );

    team.open("/c/general");
    let has_reloaded = r#"performance.getEntriesByType("navigation")[0].type === "reload""#;
    team.until("a reload", &format!(r#"return {has_reloaded} && document.body.id === "" && texts()[0] === "hello""#));
}
