//! The admin's screen in a real browser: people, webhooks, the team's settings and the audit trail.

use super::people::{accept, click, picture};
use crate::support::accounts::operator;
use crate::support::browser::{Browser, ENTER, LAPTOP, PHONE};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use serde_json::json;

pub const PASSWORD: &str = "correct horse battery";

pub fn one(selector: &str) -> String {
    format!("document.querySelector({selector:?})")
}

/// Clicks the button or link with this text, in the topmost dialog if there is one.
pub fn press(browser: &mut Browser, label: &str) {
    let within = r#"([...document.querySelectorAll("dialog[open]")].at(-1) ?? document.querySelector("main"))"#;
    let all = format!(r#"[...{within}.querySelectorAll("button, a")]"#);
    click(browser, label, &format!("{all}.find((one) => one.innerText.trim() === {label:?})"));
}

pub fn fill(browser: &mut Browser, selector: &str, text: &str) {
    let script = format!("const field = {}; field?.focus(); return document.activeElement === field", one(selector));
    browser.until(selector, &script);
    browser.type_keys(&format!("{text}{ENTER}"));
}

pub fn shows(browser: &mut Browser, selector: &str, text: &str) {
    browser.until(&format!("{text} in {selector}"), &format!("return {}?.innerText.includes({text:?})", one(selector)));
}

/// Gives the password, and returns the secret of the dialog that follows.
fn secret(browser: &mut Browser) -> String {
    fill(browser, "[data-testid=own-password] [name=password]", PASSWORD);
    let shown = browser.until("a secret", &format!("return {}?.innerText", one("dialog [data-testid=secret]")));
    press(browser, "Done");
    shown.as_str().expect("a text").to_owned()
}

pub fn pictures(browser: &mut Browser, name: &str) {
    browser.look_like(PHONE);
    picture(browser, &format!("{name}-phone"));
    browser.look_like(LAPTOP);
    picture(browser, name);
}

fn choose(browser: &mut Browser, row: &str, action: &str) {
    click(browser, "the menu", &one(&format!("{row} [aria-haspopup]")));
    press(browser, action);
}

fn manage_people(ada: &mut Browser) {
    let maria = "[data-testid=user][data-handle=maria]";
    fill(ada, "[data-testid=invite] [name=handle]", "Maria");
    assert!(secret(ada).contains("/invite#maria/"));
    shows(ada, maria, "Invited");
    pictures(ada, "admin-people");
    choose(ada, maria, "Make admin");
    fill(ada, "[data-testid=own-password] [name=password]", PASSWORD);
    shows(ada, maria, "Admin");
    choose(ada, maria, "End admin role");
    shows(ada, maria, "Member");
    choose(ada, maria, "Remove");
    shows(ada, "[data-testid=confirm]", "Remove maria?");
    press(ada, "Remove");
    shows(ada, maria, "Removed");
    choose(ada, maria, "Invite again");
    assert!(secret(ada).contains("/invite#maria/"));
    fill(ada, "main [type=search]", "MAR");
    ada.until("one row", r#"return document.querySelectorAll("[data-testid=user]").length === 1"#);
    shows(ada, maria, "Invited");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_manages_the_team_its_people_and_its_webhooks() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    cluster.insist(&Request::new("PUT", "/v1/channels/alerts"));
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let mut ada = Browser::start(LAPTOP);
    accept(&mut ada, &link, "ada");
    ada.open(&format!("http://{}/admin/team", cluster.client_ports[0]));
    fill(&mut ada, "[data-testid=team-name] [name=name]", "Larkfield");
    shows(&mut ada, "body", "Larkfield");
    fill(&mut ada, "[data-testid=default-channels] [name=channel]", "ale");
    shows(&mut ada, "[data-testid=default-channels] .pick", "alerts");
    press(&mut ada, "Save channels");
    shows(&mut ada, "[data-testid=toasts]", "default channels");
    pictures(&mut ada, "admin-team");

    press(&mut ada, "People");
    manage_people(&mut ada);
    let members = ada.run(r#"return fetch("/v1/channels/alerts/members").then((answer) => answer.json())"#);
    assert_eq!(members["members"], json!(["maria"]));

    press(&mut ada, "Webhooks");
    press(&mut ada, "New webhook");
    fill(&mut ada, "[data-testid=new-webhook] [name=channel]", "ale");
    shows(&mut ada, "[data-testid=new-webhook] .pick", "alerts");
    press(&mut ada, "Create");
    let address = url::Url::parse(&secret(&mut ada)).expect("an address");
    let post = || cluster.insist(&Request::post(address.path(), "The disk is full")).status;
    assert_eq!(post(), 200);
    shows(&mut ada, "[data-testid=webhook]", "alerts");
    pictures(&mut ada, "admin-webhooks");
    press(&mut ada, "Revoke");
    shows(&mut ada, "[data-testid=confirm]", "#alerts");
    press(&mut ada, "Revoke");
    shows(&mut ada, "main", "No webhooks yet");
    assert_eq!(post(), 404);

    press(&mut ada, "Audit log");
    shows(&mut ada, "[data-testid=audit-entry][data-type=admin_made]", "Made @maria an admin");
    pictures(&mut ada, "admin-audit");
    let faults: Vec<_> = ada.console().into_iter().filter(|entry| !entry.contains("Failed to load resource")).collect();
    assert!(faults.is_empty(), "{faults:?}");
}
