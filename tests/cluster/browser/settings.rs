//! A setting is saved when it is changed, and says so. A dangerous one asks first.

use super::screens::{SCREENS, go, with_team};
use crate::support::browser::{Browser, ENTER};
use crate::support::element::{button, css, field};
use serde_json::{Value, json};

const CONTROL: u8 = 2;

/// Gives each Save button, and in Settings and Admin each control whose change would be lost. A new token's scope is no setting.
const OFFENDERS: &str = r#"
    const all = (selector) => [...document.querySelectorAll(`main :is(${selector})`)];
    const saves = all("button").filter((one) => /^Save(?!d| for later)/.test(one.innerText));
    const isLoose = (one) => !one.closest("[data-setting], [readonly], [hidden], [type=search], [class*=-filters], [name=scope]")
        && (!one.form || one.matches("select, [type=checkbox], [type=radio]"));
    const loose = /^.(settings|admin)/.test(location.pathname) ? all("input, select, textarea").filter(isLoose) : [];
    return [...saves, ...loose].map((one) => one.outerHTML)"#;

fn stored(browser: &mut Browser, name: &str) -> Value {
    browser.run(r#"return fetch("/v1/team").then((answer) => answer.json())"#)[name].take()
}

fn a_dangerous_choice_asks_first(ada: &mut Browser) {
    ada.click("[name=policy][value=some]");
    ada.fill(field("assistant-hosts", "assistants"), "quill.example");
    ada.wait_for("[data-setting=policy][data-state=saved]");
    ada.click("[name=policy][value=off]");
    ada.click(button("Cancel"));
    ada.wait_for("[name=policy][value=some]:checked");
    assert_eq!(stored(ada, "assistants"), "quill.example");

    ada.click("[name=policy][value=off]");
    ada.click(button("Turn off"));
    ada.wait_for(css("[data-setting=policy]").showing("Saved"));
    assert_eq!(stored(ada, "assistants"), "off");
}

fn another_service_for_calls_needs_its_address(ada: &mut Browser) {
    ada.click("[name=calls][value=link]");
    ada.click(button("Cancel"));
    ada.click("[name=calls][value=link]:not(:checked)");
    ada.fill(field("call-service", "pattern"), "off");
    ada.wait_for(css("[data-testid=call-service]").showing("must begin with https://"));

    ada.fill(field("call-service", "pattern"), "https://meet.example/{room}");
    ada.wait_for("[data-setting=calls][data-state=saved]");
    assert_eq!(stored(ada, "calls"), "https://meet.example/{room}");
}

fn leaving_saves_typed_text(ada: &mut Browser) {
    ada.run(&format!("const one = {}; one.focus(); one.select()", field("team-name", "name")));
    ada.type_keys("Northwind");
    ada.wait_for(css("[data-setting=name]").showing("Not saved yet"));
    ada.click("main a[href='/admin/people']");
    ada.wait_for(css("[data-testid=toasts]").showing("Saved: Team name"));
    assert_eq!(stored(ada, "name"), "Northwind");
}

fn the_anchor_of_a_group_is_no_code_from_a_mail(ada: &mut Browser) {
    ada.key_with(CONTROL, "k", 75);
    ada.type_keys(&format!("keywords{ENTER}"));
    ada.wait_for(css("main h2:focus").showing("Keywords"));
    assert_eq!(ada.run("return location.hash"), "#Keywords");

    ada.run(&format!("location.hash = '{}'", "Ab-_".repeat(20)));
    ada.wait_for(css(".toast.bad").showing("This link is older than a day"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn every_setting_saves_itself() {
    with_team(|ada| {
        for screen in SCREENS {
            go(ada, screen);
            ada.wait_for(screen.ready);
            assert_eq!(ada.run(OFFENDERS), json!([]), "{}", screen.path);
        }

        go(ada, SCREENS.iter().find(|screen| screen.path == "/admin/team").expect("the tab is listed"));
        a_dangerous_choice_asks_first(ada);
        another_service_for_calls_needs_its_address(ada);
        leaving_saves_typed_text(ada);
        the_anchor_of_a_group_is_no_code_from_a_mail(ada);
    });
}
