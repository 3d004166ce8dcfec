//! A channel is made private, deleted and restored, in real browsers.

use crate::support::element::button;
use crate::support::page::{open_details, text, wait_for_sidebar};
use crate::support::team::Team;
use serde_json::{Value, json};

const SHOWS_OFFER: &str = r#"document.body.innerText.includes("the offer")"#;

/// Ada has bob's channel `sales` open.
fn in_sales(is_member: bool) -> Team {
    let mut team = Team::start();
    team.say("sales", "the offer for @ada");
    if is_member {
        team.join("sales");
    }
    team.open("/c/sales");
    team.until("the message", &format!("return {SHOWS_OFFER}"));
    team
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_makes_a_channel_private_and_it_keeps_its_name() {
    let mut team = in_sales(true);
    open_details(&mut team.ada);
    team.pictures("details-of-admin");
    team.ada.click(button("Make private"));
    assert!(text(&mut team.ada, "confirm").contains("It cannot become public again."));
    team.pictures("make-private");
    team.ada.click("[data-testid=confirm] .primary");

    team.until("the private channel", r#"return document.body.innerText.includes("Only its members can see it.")"#);
    team.until("its name", r#"return document.querySelector("main h1").innerText.includes("sales")"#);
    assert_eq!(team.membership("sales")["private"], true);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_open_page_loses_the_messages_and_inbox_items_of_a_channel_that_is_made_private() {
    let mut team = in_sales(false);
    team.ask("PATCH", "/v1/channels/sales", &json!({ "private": true }));

    team.until("no message", &format!("return !{SHOWS_OFFER}"));
    team.pictures("lost-channel");
    team.go("/inbox");
    team.until("an empty inbox", &format!(r#"return document.querySelector("main .empty") && !{SHOWS_OFFER}"#));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_deletes_a_channel_and_restores_it() {
    let mut team = in_sales(true);
    team.say("general", "hello");
    team.join("general");
    team.open("/c/sales");
    open_details(&mut team.ada);
    team.ada.click(button("Delete channel"));
    assert!(text(&mut team.ada, "confirm").contains("30 days"));
    team.pictures("delete-channel");
    team.ada.click("[data-testid=confirm] .primary");
    wait_for_sidebar(&mut team.ada, &["general"]);
    team.until("another channel", r#"return location.pathname === "/c/general""#);

    team.open("/admin/channels");
    assert!(text(&mut team.ada, "deleted-channel").contains("Will be erased on"));
    team.pictures("deleted-channels");
    team.ada.click("[data-testid=deleted-channel] button");
    team.until("no deleted channel", r#"return !one("deleted-channel")"#);

    team.go("/c/sales");
    team.until("the message", &format!("return {SHOWS_OFFER}"));
    wait_for_sidebar(&mut team.ada, &["general", "sales"]);
    assert_eq!(team.ask("GET", "/v1/channels/sales", &Value::Null)["channel"]["name"], "sales");
}
