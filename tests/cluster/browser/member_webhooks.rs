//! A person creates a webhook in their settings, in a real browser.

use crate::support::element::{button, css, field};
use crate::support::http::Request;
use crate::support::page::{PASSWORD, text};
use crate::support::team::Team;
use serde_json::json;

/// Returns the text of the dialog that shows the webhook's URL.
fn create_for_deploys(team: &mut Team) -> String {
    team.open("/settings");
    team.ada.click(button("Create a webhook"));
    team.ada.fill(field("new-webhook", "channel"), "dep");
    team.ada.wait_for(css("[data-testid=new-webhook] .pick").showing("deploys"));
    team.pictures("own-webhook");
    team.ada.click(button("Create"));
    team.ada.fill(field("own-password", "password"), PASSWORD);
    text(&mut team.ada, "secret")
}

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

    assert!(create_for_deploys(&mut team).contains("/services/"));
    team.ada.wait_for(css("[data-testid=own-token]").showing("Webhook for #deploys"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_post_of_ones_own_webhook_is_unread() {
    let mut team = Team::start();
    team.read_and_leave("deploys");
    team.ask_as_ada("PATCH", "/v1/team", &json!({ "member_webhooks": true }));
    let shown = create_for_deploys(&mut team);
    let path = shown[shown.find("/services/").expect("a URL")..].split_whitespace().next().expect("a path");

    team.cluster.arrange(&Request::with_body("POST", path, &json!({ "text": "The build has failed" })));
    team.say("elsewhere", "A later event");
    team.wait_until_unread("elsewhere", true);
    team.wait_until_unread("deploys", true);
}
