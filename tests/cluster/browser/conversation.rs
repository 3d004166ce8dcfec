//! The web page in real browsers, on a real cluster.

use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP, Look, TAB};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::{Client, Request};
use crate::support::page::{copies, enter, pictures, say, sign_in, url, wait_for_messages};
use crate::support::relay::{Relay, Sockets};
use serde_json::json;
use std::collections::BTreeSet;

/// A cluster with one message, a relay before its first gateway, and a browser.
fn behind_relay(sockets: Sockets, text: &str) -> (Cluster, Relay, Browser) {
    let cluster = Cluster::ready(DEMO);
    assert_eq!(cluster.post("general", text).status, 201);
    let relay = Relay::to(cluster.client_ports[0], sockets);
    (cluster, relay, Browser::start(LAPTOP))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_message_whose_answer_was_lost_is_stored_once() {
    let (cluster, relay, mut ada) = behind_relay(Sockets::Pass, "welcome");
    enter(&mut ada, relay.address, "ada", "general");
    relay.lose_answers();
    say(&mut ada, "only once");
    let stored = || {
        let reply = Client::new(cluster.client_ports[1]).get("/v1/channels/general/messages").ok()?;
        let messages = reply.json["messages"].as_array()?.clone();
        (messages.len() > 1).then_some(messages.len())
    };
    eventually("the message is stored", stored);
    relay.break_off();
    wait_for_messages(&mut ada, &["welcome", "only once"]);
    // By now the page has sent the message again, and got an answer.
    assert_eq!(copies(&mut ada), json!("3"));
    assert_eq!(stored(), Some(2));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn what_happens_while_the_page_opens_is_shown() {
    let (cluster, relay, mut ada) = behind_relay(Sockets::Wait, "before");
    sign_in(&mut ada, relay.address, "ada", "general");
    wait_for_messages(&mut ada, &["before"]);
    assert_eq!(cluster.post("general", "meanwhile").status, 201);
    relay.let_sockets_pass();
    wait_for_messages(&mut ada, &["before", "meanwhile"]);
}

/// With a toolbar in each row, a busy channel takes over 50 ms a frame.
#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn only_the_focused_message_has_a_toolbar() {
    const WITH_TOOLBAR: &str = r#"return [...document.querySelectorAll("[data-testid=message]")]
        .map((one) => one.querySelector(".toolbar")?.checkVisibility() ?? "none")"#;
    const IS_AT_REACT: &str = r#"return document.activeElement.textContent === "React""#;
    let cluster = Cluster::ready(DEMO);
    for text in ["one", "two"] {
        assert_eq!(cluster.post("general", text).status, 201);
    }
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    wait_for_messages(&mut ada, &["one", "two"]);
    ada.run(r#"document.querySelector("[data-testid=message]").focus()"#);
    ada.wait_for(".toolbar");
    assert_eq!(ada.run(WITH_TOOLBAR), json!([true, "none"]));
    ada.picture(&pictures().join("toolbar.png"));

    // The controls of the message's header come before its toolbar.
    let is_reached = (0..4).any(|_| {
        ada.type_keys(&TAB.to_string());
        ada.run(IS_AT_REACT) == true
    });
    assert!(is_reached, "Tab leads to the toolbar");
    ada.type_keys(&ENTER.to_string());
    ada.wait_for("[data-testid=picker]");
    ada.type_keys(&ESCAPE.to_string());
    ada.wait_for_no("[data-testid=picker]");
    assert_eq!(ada.run(IS_AT_REACT), true, "the dialog gives the focus back");

    say(&mut ada, "three");
    wait_for_messages(&mut ada, &["one", "two", "three"]);
    let stops = r#"return [...document.querySelectorAll("[data-testid=message]")].map((one) => one.tabIndex)"#;
    assert_eq!(ada.run(stops), json!([-1, -1, 0]), "Shift+Tab in the composer leads to the newest message");
}

/// As another tab would.
const SIGN_IN_AS_GRACE: &str = r#"fetch("/v1/session", { method: "POST", headers: { "Content-Type": "application/json" }, body: '{"handle": "grace"}' })
    .then(() => (window.isSignedIn = true))"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_tab_follows_a_sign_in_of_another_tab() {
    let (_cluster, relay, mut browser) = behind_relay(Sockets::Pass, "welcome");
    enter(&mut browser, relay.address, "ada", "general");
    browser.run(SIGN_IN_AS_GRACE);
    browser.until("the other name", "return window.isSignedIn");
    relay.break_off();
    browser.until("the new name", r#"return document.querySelector("[data-testid=me]")?.innerText === "grace""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_page_is_live_behind_a_proxy_without_web_sockets() {
    let (cluster, relay, mut ada) = behind_relay(Sockets::Refused, "before");
    enter(&mut ada, relay.address, "ada", "general");
    assert_eq!(cluster.post("general", "event").status, 201);
    wait_for_messages(&mut ada, &["before", "event"]);
    say(&mut ada, "answer");
    wait_for_messages(&mut ada, &["before", "event", "answer"]);
    assert_eq!(copies(&mut ada), json!("3"));
    // The stream breaks off, and goes on behind the last event.
    relay.break_off();
    assert_eq!(cluster.post("general", "later").status, 201);
    wait_for_messages(&mut ada, &["before", "event", "answer", "later"]);
    // The page shows the name "ada", so the message is stored under this name.
    ada.run(SIGN_IN_AS_GRACE);
    ada.until("the other name", "return window.isSignedIn");
    say(&mut ada, "own");
    wait_for_messages(&mut ada, &["before", "event", "answer", "later", "own"]);
    let newest = Client::new(cluster.client_ports[1]).get("/v1/channels/general/messages?limit=1").expect("an answer");
    assert_eq!(newest.json["messages"][0]["user"], "ada");
}

const TALK: &[(&str, &str)] = &[
    ("grace", "Good morning! The *new* build is on staging: `lockstep 0.2`"),
    ("ada", "Nice. I stopped the primary on purpose, and nobody noticed :tada:"),
    ("alan", "> nobody noticed\nI did: one message took 40 ms longer."),
    ("grace", "So we upgrade today?"),
    ("ada", "Yes, one node at a time. The steps are in https://example.com/notes"),
    ("ada", "```\nlockstep status --watch\n```"),
    ("alan", "I will look after the load balancer."),
];

/// Two channels that people have used, and an archived one.
fn post_talk(cluster: &Cluster) {
    cluster.post("random", "hello");
    cluster.post("release-1", "done");
    for (user, text) in TALK {
        let posted = cluster.insist(&Request::post("/v1/channels/general/messages", text).with("Lockstep-User", user));
        assert_eq!(posted.status, 201);
        if text.ends_with("today?") {
            let path = format!("/v1/messages/{}/star", posted.json["message"]["id"].as_str().expect("an id"));
            assert_eq!(cluster.insist(&Request::new("PUT", &path).with("Lockstep-User", "ada")).status, 200);
        }
    }
    let topic = json!({ "topic": "Releases, and everything that all of us have to know before lunch" });
    for (channel, change) in [("general", &topic), ("release-1", &json!({ "archived": true }))] {
        let path = format!("/v1/channels/{channel}");
        assert_eq!(cluster.insist(&Request::with_body("PATCH", &path, change)).status, 200);
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn every_screen_fits_its_window_and_asks_nobody_else() {
    let mut cluster = Cluster::ready(DEMO);
    post_talk(&cluster);
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();
    cluster.primary();
    cluster.node(primary).start();
    // This node has the highest id, so it takes over again.
    cluster.primary_among(&BTreeSet::from([primary]));
    cluster.wait_for_all();

    for (width, height) in [(1_280, 800), (390, 844)] {
        for is_dark in [false, true] {
            let look = Look { width, height, is_dark };
            let mut browser = Browser::start(look);
            browser.open(&url(cluster.client_ports[0]));
            browser.wait_for("[data-testid=signin]");
            let name = |screen: &str| {
                pictures().join(format!("{screen}-{width}-{}.png", if is_dark { "dark" } else { "light" }))
            };
            browser.picture(&name("signin"));
            enter(&mut browser, cluster.client_ports[0], "ada", "random");
            for screen in [
                "c/general",
                "c/release-1",
                "channels",
                "search?q=general",
                "stars",
                "cluster",
                "settings",
                "c/none",
                "people",
                "users",
                "invite",
            ] {
                browser.open(&format!("{}/{screen}", url(cluster.client_ports[0])));
                browser.wait_for("main h1, main .title");
                browser.until("an answer", r#"return document.querySelector("main").innerText.length > 20"#);
                let (file, _) = screen.split_once('?').unwrap_or((screen, ""));
                browser.picture(&name(&file.replace('/', "-")));
                let is_wide = browser.run("return document.documentElement.scrollWidth > innerWidth");
                assert_eq!(is_wide, json!(false), "{screen} at {look:?} scrolls sideways");
                let boxes = "return [...document.querySelectorAll('[type=checkbox]')]
                    .every((one) => one.offsetWidth < (one.role === 'switch' ? 40 : 30))";
                assert_eq!(browser.run(boxes), true, "{screen} stretches a checkbox");
                let others = "return performance.getEntriesByType('resource').map((one) => one.name).filter((name) => !name.startsWith(location.origin))";
                assert_eq!(browser.run(others), json!([]), "{screen} asks other servers");
            }
            browser.open(&format!("{}/cluster", url(cluster.client_ports[0])));
            browser.until("the failover", r#"return [...document.querySelectorAll("[data-testid=change]")].find((one) => / crashed/.test(one.innerText))?.querySelector("button").click() ?? document.querySelector("[data-testid=replay]") !== null"#);
            browser.until(
                "its end",
                r#"return document.querySelector("[data-testid=replay]").dataset.step === "serving""#,
            );
            browser.picture(&name("replay"));
            let console = browser.console();
            assert!(console.iter().all(|entry| entry.contains("/v1/channels/none")), "{console:#?}");
        }
    }
}
