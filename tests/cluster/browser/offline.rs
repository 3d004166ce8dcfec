//! The page opens without a network, shows the recent messages, and sends the outbox later.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::css;
use crate::support::fill::fill;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{LIVE, enter, say, wait_for_messages};
use serde_json::json;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_installed_page_opens_without_a_gateway_and_sends_later() {
    let mut cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    wait_for_messages(&mut ada, &["welcome"]);
    ada.until("the worker", "return navigator.serviceWorker.controller !== null");
    assert_eq!(ada.devtools("Page.getAppManifest", &json!({}))["errors"], json!([]));
    assert_eq!(ada.devtools("Page.getInstallabilityErrors", &json!({}))["installabilityErrors"], json!([]));

    cluster.gateways[0].kill();
    ada.devtools("Network.clearBrowserCache", &json!({}));
    ada.reload();
    wait_for_messages(&mut ada, &["welcome"]);
    say(&mut ada, "written in a tunnel");
    ada.reload();
    ada.until("the unsent message", r#"return document.body.innerText.includes("written in a tunnel")"#);
    cluster.gateways[0].start();
    wait_for_messages(&mut ada, &["welcome", "written in a tunnel"]);

    // The browser keeps fewer messages than are unread.
    let link = |path| css(&format!("[data-testid=sidebar] a[href='{path}']"));
    ada.until("live events", LIVE);
    ada.click(link("/stars"));
    fill(&cluster, "general", 60, |number| json!({ "text": number.to_string() }));
    assert_eq!(cluster.post("general", "newest").status, 201);
    ada.until(
        "the copy",
        r#"dispatchEvent(new Event("pagehide")); return localStorage["lockstep:snapshot"].includes('"text":"newest"')"#,
    );
    cluster.gateways[0].kill();
    ada.reload();
    ada.click(link("/c/general"));
    ada.until("the kept messages", r#"return document.querySelector("[role=feed]").innerText.includes("newest")"#);
}
