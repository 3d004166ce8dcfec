//! A person creates a webhook in their settings, in a real browser.

use crate::support::element::{button, css, field};
use crate::support::page::{PASSWORD, text};
use crate::support::team::Team;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_person_creates_a_webhook_after_an_admin_has_allowed_it() {
    let mut team = Team::start();
    team.say("deploys", "hello");
    team.join("deploys");
    team.open("/admin/team");
    team.ada.click("[name=member_webhooks]");
    team.until("the setting", r#"return fetch("/v1/team").then((it) => it.json()).then((it) => it.member_webhooks)"#);
    team.pictures("admin-member-webhooks");

    team.open("/settings");
    team.ada.click(button("Create a webhook"));
    team.ada.fill(field("new-webhook", "channel"), "dep");
    team.ada.wait_for(css("[data-testid=new-webhook] .pick").showing("deploys"));
    team.pictures("own-webhook");
    team.ada.click(button("Create"));
    team.ada.fill(field("own-password", "password"), PASSWORD);

    assert!(text(&mut team.ada, "secret").contains("/services/"));
    team.ada.wait_for(css("[data-testid=own-token]").showing("Webhook for #deploys"));
}
