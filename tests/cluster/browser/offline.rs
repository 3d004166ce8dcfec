//! The page opens without a network, shows the recent messages, and sends the outbox later.

use super::screens::{SCREENS, Screen, go, with_cluster};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::css;
use crate::support::fill::fill;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{LIVE, enter, picture_in_each_look, say, wait_for_messages};
use serde_json::json;

const NEEDS_CONNECTION: &str = "[data-testid=loading][data-state=offline]";
const OFFLINE: &str = "[data-testid=connection][data-state=offline]";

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

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn every_screen_opens_offline_after_one_visit() {
    with_cluster(|ada, cluster| {
        ada.until("the worker", "return navigator.serviceWorker.controller !== null");
        cluster.gateways[0].kill();
        ada.devtools("Network.clearBrowserCache", &json!({}));
        ada.reload();
        ada.wait_for(OFFLINE);
        ada.wait_for("[data-testid=composer].rich");

        // The stand-in for a screen's code is no `main`. The cluster's screen says that its state is not known.
        for screen in SCREENS {
            go(ada, screen);
            ada.wait_for(css(&format!("{}, main {NEEDS_CONNECTION}, main .health[data-level=bad]", screen.ready)));
        }

        let people = Screen { path: "/people", ready: "[data-testid=person]" };
        go(ada, &people);
        ada.wait_for(NEEDS_CONNECTION);
        picture_in_each_look(ada, "offline-people");
        cluster.gateways[0].start();
        ada.wait_for(people.ready);
    });
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_screen_that_did_not_load_tries_again_without_a_worker() {
    let mut cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    let mut ada = Browser::start(LAPTOP);
    let source = "delete Navigator.prototype.serviceWorker";
    ada.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": source }));
    enter(&mut ada, cluster.client_ports[0], "ada", "general");

    let people = Screen { path: "/people", ready: "main[data-testid=people] .empty" };
    ada.run("window.isFirstLoad = true");
    ada.devtools("Network.enable", &json!({}));
    ada.devtools("Network.setBlockedURLs", &json!({ "urls": ["*/people/directory.js"] }));
    go(&mut ada, &people);
    ada.until("a reload", "return !window.isFirstLoad");
    ada.wait_for("[data-testid=loading][data-state=failed]");
    ada.devtools("Network.setBlockedURLs", &json!({ "urls": [] }));
    ada.click("[data-testid=loading] button");
    ada.wait_for(people.ready);

    // The page has used up its reload, so a failed import would stay.
    let stars = Screen { path: "/stars", ready: "[data-testid=stars] .empty" };
    cluster.gateways[0].kill();
    ada.wait_for(OFFLINE);
    go(&mut ada, &stars);
    ada.wait_for(NEEDS_CONNECTION);
    cluster.gateways[0].start();
    ada.wait_for(stars.ready);
}
