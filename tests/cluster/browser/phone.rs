//! The page as a phone's app: Back, the installation, and the hint for a silent device.

use super::later::closed_with_bob;
use super::screens::{with_cluster, with_team};
use crate::support::browser::{Browser, LAPTOP, Look, PHONE};
use crate::support::element::{button, css, named};
use crate::support::harness::{Plan, SMALL_WITH_EDITS};
use crate::support::page::{LIVE, picture_in_each_look, pictures_of_phone, url};
use crate::support::push_service::PushService;
use serde_json::{Value, json};

/// Waits until the page shows this screen, and the browser has its address. "/" is Home. A query has no value here.
fn is_at(phone: &mut Browser, address: &str) {
    let script = format!(
        r#"const isHome = document.querySelector(".app.home") !== null;
        const here = location.pathname + location.search.replace(/=.*/, "=");
        return here === {address:?} && isHome === (here === "/") && document.querySelector("main") !== null"#
    );
    phone.until(address, &script);
}

fn back_to(phone: &mut Browser, address: &str) {
    phone.run("history.back()");
    is_at(phone, address);
}

fn open_link(phone: &mut Browser, within: &str, address: &str) {
    phone.click(css(&format!("{within} a[href='{address}']")));
    is_at(phone, address);
}

fn open_inbox_item(phone: &mut Browser) {
    open_link(phone, ".dock", "/inbox");
    phone.click("[data-testid=item] a[href^='/c/']");
    phone.wait_for("[data-testid=conversation] [data-testid=message]");
}

/// For any engine. The user is in #general, which has a thread, and has an item in the inbox.
pub(super) fn back_leads_to_the_list_and_then_leaves(phone: &mut Browser, origin: &str) {
    phone.open(&format!("{origin}/v1/me"));
    phone.open(&format!("{origin}/c/general"));
    phone.click("main [data-testid=replies]");
    is_at(phone, "/c/general?thread=");
    back_to(phone, "/c/general");
    back_to(phone, "/");

    open_inbox_item(phone);
    back_to(phone, "/inbox");
    open_link(phone, ".dock", "/threads");
    open_link(phone, ".dock", "/later");
    back_to(phone, "/");

    // A closed menu leaves no step.
    open_link(phone, ".sidebar", "/c/general");
    phone.click(button("Channel actions"));
    phone.wait_for("dialog [role=menuitem]");
    phone.run("history.back()");
    phone.wait_for_no("dialog");
    phone.click(button("Channel actions"));
    phone.click(button("Files"));
    is_at(phone, "/files/general");
    phone.click(".bar .back[aria-label=Back]");
    is_at(phone, "/c/general");
    phone.click(".bar .back");
    is_at(phone, "/");

    phone.reload();
    is_at(phone, "/");
    phone.run("history.back()");
    phone.until("the page before", r#"return location.pathname === "/v1/me""#);
}

/// The second tap comes before the browser has moved back to Home.
fn quick_taps_keep_their_order(phone: &mut Browser) {
    phone.wait_for(".bar .back");
    phone.run(r#"[".bar .back", ".sidebar a[href='/inbox']"].forEach((it) => document.querySelector(it).click())"#);
    is_at(phone, "/inbox");
    back_to(phone, "/");
}

fn the_way_home_outlasts_a_turn_of_the_phone(phone: &mut Browser) {
    open_link(phone, ".sidebar", "/c/general");
    phone.look_like(Look { width: PHONE.height, height: PHONE.width, ..PHONE });
    open_link(phone, ".sidebar", "/threads");
    phone.look_like(PHONE);
    phone.click(".dock button");
    is_at(phone, "/");
    assert_eq!(phone.run("return navigation.canGoBack"), false);
}

/// Back could not skip an unused step there, because an installed page has no entry before Home.
fn a_menu_at_home_leaves_no_step(phone: &mut Browser) {
    phone.click(".sidebar .switch");
    phone.wait_for("dialog [role=menuitem]");
    phone.run(r#"document.querySelector("dialog").close()"#);
    phone.until("the first entry", "return !navigation.canGoBack");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn back_ends_at_home() {
    with_cluster(|phone, cluster| {
        let origin = url(cluster.client_ports[0]);
        phone.look_like(PHONE);
        back_leads_to_the_list_and_then_leaves(phone, &origin);

        phone.open("about:blank");
        phone.open(&format!("{origin}/c/general"));
        quick_taps_keep_their_order(phone);
        the_way_home_outlasts_a_turn_of_the_phone(phone);
        a_menu_at_home_leaves_no_step(phone);
    });
}

fn the_manifest_has_the_name_of_the_team(phone: &mut Browser) {
    phone.until("the worker", "return navigator.serviceWorker.controller !== null");
    phone.run(
        r#"const headers = { "Content-Type": "application/json" };
        fetch("/v1/team", { method: "PATCH", headers, body: '{"name": "Lark & Field"}' })"#,
    );
    phone.until("the new address", r#"return document.querySelector("link[rel=manifest]").href.includes("Lark")"#);

    let manifest = phone.devtools("Page.getAppManifest", &json!({}));
    let fields: Value = manifest["data"].as_str().expect("a manifest").parse().expect("JSON");
    assert_eq!((&fields["name"], &manifest["errors"]), (&json!("Lark & Field"), &json!([])));
}

/// A script that keeps the browser's own offers from the page.
const NO_OFFERS: &str =
    r#"addEventListener("beforeinstallprompt", (event) => event.isTrusted && event.stopImmediatePropagation(), true)"#;

/// A test cannot answer the browser's dialog, so it replaces the real offer.
fn the_button_takes_the_offer_of_the_browser(phone: &mut Browser) {
    phone.wait_for("[data-testid=install]");
    phone.run(NO_OFFERS);
    phone.run(
        r#"const prompt = async () => window.prompts = (window.prompts ?? 0) + 1;
        dispatchEvent(Object.assign(new Event("beforeinstallprompt"), { prompt }))"#,
    );
    phone.click(button("Install"));
    phone.wait_for_no("[data-testid=install]");
    assert_eq!(phone.run("return [prompts, document.activeElement.dataset.testid]"), json!([1, "sidebar"]));
}

fn an_iphone_gets_a_guide(phone: &mut Browser) {
    let agent = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Version/18.4 Mobile/15E148 Safari/604.1";
    phone.devtools("Emulation.setUserAgentOverride", &json!({ "userAgent": agent }));
    phone.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": NO_OFFERS }));
    phone.reload();
    phone.wait_for("[data-testid=install]");
    pictures_of_phone(phone, "install");

    phone.click(button("Install"));
    phone.wait_for(css("[data-testid=install-guide]").showing("Add to Home Screen"));
    pictures_of_phone(phone, "install-guide");
    phone.click(button("Done"));
    phone.click(button("Not now"));
    phone.reload();
    is_at(phone, "/");
    assert_eq!(phone.run(r#"return document.querySelector("[data-testid=install]")"#), Value::Null);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_page_offers_to_become_an_app() {
    with_team(|phone| {
        phone.look_like(PHONE);
        the_manifest_has_the_name_of_the_team(phone);
        phone.click(".bar .back");
        is_at(phone, "/");
        the_button_takes_the_offer_of_the_browser(phone);
        an_iphone_gets_a_guide(phone);
    });
}

/// The browser has no push service here. This one fails while `isDown` is set.
const PUSH_SERVICE: &str = r#"window.isDown = true;
    PushManager.prototype.subscribe = async () => {
      if (isDown) throw new Error("push service error");
      return { toJSON: () => window.subscription };
    }"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_inbox_calls_a_device_silent_until_pushes_work() {
    let service = PushService::start();
    let mut page = Browser::start(LAPTOP);
    let (_cluster, _) = closed_with_bob(Plan { settings: service.settings(), ..SMALL_WITH_EDITS }, &mut page);
    page.until("live events", LIVE);
    page.devtools("Browser.grantPermissions", &json!({ "permissions": ["notifications"] }));
    page.run(&format!("{PUSH_SERVICE}; window.subscription = {}", PushService::subscription(&service.endpoint("bob"))));

    page.click(".sidebar a[href='/inbox']");
    page.click(named("[data-testid=silent] a", "Turn on notifications"));
    page.click("[name=notices]");
    page.wait_for(css("main").showing("could not reach its own push service"));
    picture_in_each_look(&mut page, "push-failed");
    page.click(".sidebar a[href='/inbox']");
    page.wait_for(css("[data-testid=silent]").showing("while Lockstep is closed"));

    page.run("isDown = false");
    page.click("[data-testid=silent] a");
    page.click("[name=notices]:checked");
    page.click("[data-state=saved] [name=notices]:not(:checked)");
    page.click(".sidebar a[href='/inbox']");
    page.wait_for("[data-testid=inbox]:not(:has([data-testid=silent]))");
}
