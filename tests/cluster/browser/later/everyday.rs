//! Long pastes, Slack's commands, and the choices for the sidebar and the clock.

use super::{Team, inspect, wait_for_texts};
use crate::support::axe::Audit;
use crate::support::browser::{ENTER, Look, PHONE};
use crate::support::element::{button, css};
use crate::support::gate::eventually;
use serde_json::{Value, json};

const COMPOSER: &str = "[data-testid=composer]";

fn open(team: &Team, audit: &mut Audit, path: &str) {
    audit.browser.open(&format!("http://{}{path}", team.cluster.client_ports[0]));
}

/// Returns once the formatted field has the focus.
fn in_design() -> (Team, Audit) {
    let (team, mut audit) = Team::start();
    open(&team, &mut audit, "/c/design");
    audit.browser.wait_for(css(&format!("{COMPOSER}[contenteditable]:focus")));
    (team, audit)
}

fn paste(audit: &mut Audit, text: &str) {
    audit.browser.run(&format!(
        r#"const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", {});
        document.querySelector("{COMPOSER}").dispatchEvent(new ClipboardEvent("paste", {{ clipboardData, bubbles: true, cancelable: true }}))"#,
        json!(text)
    ));
}

fn log_of(lines: usize) -> String {
    (0..lines)
        .map(|line| format!("12:00:{line:03} *worker_1* <main> lost the lock on __jobs__ & tried again\n"))
        .collect()
}

fn newest_in(team: &Team, channel: &str) -> Value {
    team.bob().does("GET", &format!("/v1/channels/{channel}/messages?limit=1"), &Value::Null)["messages"][0].take()
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_long_paste_becomes_code_and_is_folded() {
    let (team, mut audit) = in_design();
    audit.browser.type_keys("The log:");
    paste(&mut audit, &log_of(60));
    inspect(&mut audit, "long-paste", "[data-testid=long-paste]");
    audit.browser.click(button("Format as code"));
    audit.browser.wait_for_no("[data-testid=long-paste]");
    audit.browser.click(button("Send"));

    let text = eventually("the post", || {
        newest_in(&team, "design")["text"].as_str().filter(|text| *text != "welcome").map(str::to_owned)
    });
    assert_eq!(text, format!("The log:\n```\n{}```", log_of(60)));
    audit.browser.wait_for(css(".unfold").showing("Show all 61 lines"));
    assert_eq!(
        audit.browser.run(r#"return document.querySelector(".text code").textContent.trim().split("\n").length"#),
        11
    );
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_paste_above_the_limit_is_counted_as_it_was_copied_and_goes_as_a_file() {
    let (team, mut audit) = in_design();
    let log = log_of(1_000);
    paste(&mut audit, &log);
    audit.browser.wait_for(css(".error-line").showing(&format!("This text has {},000 characters", log.len() / 1_000)));
    audit.browser.wait_for_no(button("Format as code"));
    audit.browser.click(button("Send as a file"));
    audit.browser.click(".send:not(:disabled)");

    let file = eventually("the file", || newest_in(&team, "design")["files"].get(0).cloned());
    assert_eq!((&file["name"], &file["size"]), (&json!("pasted.txt"), &json!(log.len())));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn the_commands_of_slack_work() {
    let (team, mut audit) = in_design();
    team.ada().does("PUT", "/v1/channels/plans", &Value::Null);
    let mut run = |command: &str, place: &str, result: &str| {
        audit
            .browser
            .until("an empty field", &format!("return document.querySelector('{COMPOSER}:focus')?.value === ''"));
        audit.browser.type_keys(&format!("{command} {ENTER}"));
        audit.browser.wait_for(css(place).showing(result));
    };

    run("/topic Covers", "body", "The topic of #design is changed.");
    run("/away", "body", "Your status: Away");
    run("/mute", "body", "The conversation is muted.");
    run("/msg @ada Hello there", "[data-testid=message] [data-testid=text]", "Hello there");
    run("/join #plans", ".nav[aria-current=page]", "plans");
    let own = team.bob().does("GET", "/v1/me", &Value::Null)["conversations"].to_string();
    assert!(own.contains("plans") && own.contains("Covers"), "{own}");
    assert_eq!(team.ada().inbox("").len(), 1);
    assert_eq!(newest_in(&team, "design")["text"], "welcome");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn the_sidebar_shows_only_unread_conversations_and_marks_a_section_as_read() {
    const ROWS: &str = "[data-section=channels] .nav bdi";
    let (team, mut audit) = Team::start();
    team.say("random", "A cat");
    audit.browser.wait_for(".nav.unread[href='/unread']");
    audit.browser.click(".sidebar .switch");
    audit.browser.click(button("Show only unread conversations"));
    wait_for_texts(&mut audit, ROWS, &["random"]);
    inspect(&mut audit, "only-unread", ".filter-note");

    audit.browser.click(button("Change Channels"));
    audit.browser.click(button("Mark section as read"));
    wait_for_texts(&mut audit, ROWS, &[]);
    audit.browser.click(button("Show all"));
    wait_for_texts(&mut audit, ROWS, &["design", "general", "random"]);
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn the_clock_has_the_chosen_format_and_the_field_half_of_a_small_phone() {
    let (team, mut audit) = Team::start();
    open(&team, &mut audit, "/settings");
    audit.browser.until(
        "the setting",
        r#"const select = document.querySelector("select[name=clock]");
        if (select) select.value = "h23";
        return select?.dispatchEvent(new Event("change", { bubbles: true }))"#,
    );

    audit.browser.look_like(Look { width: 360, ..PHONE });
    open(&team, &mut audit, "/c/design");
    let time = audit.browser.wait_for(".message time");
    assert!(time.contains(':') && !time.contains('M'), "{time}");
    let width = audit.browser.until("the field", &format!("return document.querySelector('{COMPOSER}')?.offsetWidth"));
    assert!(width.as_u64() >= Some(180), "{width}");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn the_creator_removes_a_member_from_a_public_channel() {
    let (team, mut audit) = Team::start();
    team.bob().does("PUT", "/v1/channels/plans", &Value::Null);
    for handle in ["bob", "ada"] {
        team.bob().does("POST", "/v1/channels/plans/members", &json!({ "handle": handle }));
    }

    open(&team, &mut audit, "/c/plans");
    audit.browser.wait_for(css(&format!("{COMPOSER}[contenteditable]:focus")));
    audit.browser.type_keys(&format!("/topic {ENTER}"));
    audit.browser.click("dialog [role=tab][aria-selected=false]");
    audit.browser.click(button("Remove ada"));
    audit.browser.wait_for(css("[data-testid=confirm]").showing("everybody in the team can still read it"));
    audit.browser.click("[data-testid=confirm] .primary");
    eventually("one member", || {
        (team.bob().does("GET", "/v1/channels/plans/members", &Value::Null)["members"] == json!(["bob"])).then_some(())
    });
}
