//! The admin's screen in a real browser: people, webhooks, the team's settings and the audit trail.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::{button, css, field, named};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::page::{PASSWORD, accept, picture_in_each_look};
use serde_json::json;

/// Returns the secret of the next dialog, and closes it.
fn secret(browser: &mut Browser) -> String {
    let shown = browser.wait_for("dialog [data-testid=secret]");
    browser.click(button("Done"));
    shown
}

fn act_on(browser: &mut Browser, row: &str, action: &str) {
    browser.click(css(&format!("{row} [aria-haspopup]")));
    browser.click(button(action));
}

fn manage_people(ada: &mut Browser) {
    let maria = "[data-testid=user][data-handle=maria]";
    ada.click(button("Invite people"));
    ada.click(button("Invite a member"));
    ada.fill("[data-testid=invite] [name=handle]", "Maria");
    // The page remembers the password for the later steps.
    ada.fill("[data-testid=own-password] [name=password]", PASSWORD);
    assert!(secret(ada).contains("/invite#maria/"));
    ada.wait_for(css(maria).showing("Invited"));
    picture_in_each_look(ada, "admin-people");
    act_on(ada, maria, "Make admin");
    let role = css(&format!("{maria} .tag.good"));
    ada.wait_for(role.clone());
    act_on(ada, maria, "Revoke admin role");
    ada.wait_for_no(role);
    act_on(ada, maria, "Remove");
    ada.wait_for(css("[data-testid=confirm]").showing("Remove maria?"));
    ada.click(button("Remove person"));
    ada.wait_for(css(maria).showing("Removed"));
    act_on(ada, maria, "Bring back");
    ada.click(named("dialog button", "Bring back"));
    assert!(secret(ada).contains("/invite#maria/"));
    ada.fill("main [type=search]", "MAR");
    ada.until("one row", r#"return document.querySelectorAll("[data-testid=user]").length === 1"#);
    ada.wait_for(css(maria).showing("Invited"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_founder_who_has_chosen_a_username_is_the_only_member() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let link = operator(&cluster, &["user", "add", "admin", "--admin"]);
    operator(&cluster, &["auth", "on"]);

    let mut ada = Browser::start(LAPTOP);
    ada.open(link["link"].as_str().expect("a link"));
    ada.wait_for("[data-testid=signin] [name=handle]:read-write");
    ada.wait_for(css("main").showing("Say who you are, and choose a password."));
    ada.click(field("signin", "display_name"));
    ada.type_keys("Ada Lovelace");
    ada.fill(field("signin", "password"), PASSWORD);
    ada.wait_for("[data-testid=me]");

    ada.open(&format!("http://{}/admin/people", cluster.client_ports[0]));
    ada.wait_for("[data-testid=user][data-handle=ada]");
    assert_eq!(ada.run("return document.querySelectorAll('[data-testid=user]').length"), 1);
    assert_eq!(ada.wait_for(".admin-heading .meta"), "1");
    assert_eq!(ada.wait_for("main a[href='/admin/people'] .meta"), "1");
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
    ada.fill("[data-testid=team-name] [name=name]", "Larkfield");
    ada.wait_for(css("body").showing("Larkfield"));
    ada.fill("[data-testid=default-channels] [name=channel]", "ale");
    ada.wait_for(css("[data-testid=default-channels] .pick").showing("alerts"));
    ada.wait_for("[data-setting=default_channels][data-state=saved]");
    picture_in_each_look(&mut ada, "admin-team");

    ada.click("main a[href='/admin/people']");
    manage_people(&mut ada);
    let members = ada.run(r#"return fetch("/v1/channels/alerts/members").then((answer) => answer.json())"#);
    assert_eq!(members["members"], json!(["maria"]));

    ada.click(named("main a", "Integrations"));
    ada.click(named("main a", "Webhooks"));
    ada.click(button("New webhook"));
    ada.fill("[data-testid=new-webhook] [name=channel]", "ale");
    ada.wait_for(css("[data-testid=new-webhook] .pick").showing("alerts"));
    ada.click(button("Create"));
    let address = url::Url::parse(&secret(&mut ada)).expect("an address");
    let post = || cluster.insist(&Request::post(address.path(), "The disk is full")).status;
    assert_eq!(post(), 200);
    ada.wait_for(css("[data-testid=webhook]").showing("alerts"));
    picture_in_each_look(&mut ada, "admin-webhooks");
    ada.click(button("Set up"));
    ada.click(button("Save"));
    ada.wait_for(css("[data-testid=webhook]").showing("Change"));
    assert_eq!(post(), 403);
    ada.click(button("Change"));
    ada.click(button("Remove the secret"));
    ada.wait_for(css("[data-testid=confirm]").showing("address alone"));
    ada.click("[data-testid=confirm] .primary");
    ada.wait_for(css("[data-testid=webhook]").showing("Set up"));
    ada.click(button("Revoke"));
    ada.wait_for(css("[data-testid=confirm]").showing("#alerts"));
    ada.click(button("Revoke"));
    ada.wait_for(css("main").showing("No webhooks yet"));
    assert_eq!(post(), 404);

    ada.run(r#"return fetch("/v1/channels/alerts/files?name=a.txt", { method: "POST", body: new Blob(["x".repeat(5000)]) })"#);
    ada.click(named("main a", "Server"));
    ada.click(named("main a", "Storage"));
    ada.wait_for(css("[aria-label='Files by channel']").showing("#alerts"));
    ada.wait_for(css("[aria-label='Files by person']").showing("5 kB"));
    ada.wait_for(css("[aria-label=Disks]").showing("Node 1"));
    picture_in_each_look(&mut ada, "admin-storage");

    ada.click(named("main a", "Security"));
    ada.click(named("main a", "Audit log"));
    ada.wait_for(css("[data-testid=audit-entry][data-type=admin_made]").showing("Made @maria an admin"));
    picture_in_each_look(&mut ada, "admin-audit");
    let faults: Vec<_> = ada.console().into_iter().filter(|entry| !entry.contains("Failed to load resource")).collect();
    assert!(faults.is_empty(), "{faults:?}");
}
