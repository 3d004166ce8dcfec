//! Two people keep talking while the primary and a gateway die.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::Client;
use crate::support::page::{MESSAGES, copies, enter, say, url, wait_for_messages};
use serde_json::json;
use std::collections::BTreeSet;

/// The console entries, except those about an unreachable server.
fn faults(browser: &mut Browser) -> Vec<String> {
    // The last one is the browser's own look for a newer service worker.
    let signs = ["WebSocket connection to", "Failed to load resource", "when fetching the script"];
    let is_outage = |entry: &String| signs.iter().any(|sign| entry.contains(sign));
    browser.console().into_iter().filter(|entry| !is_outage(entry)).collect()
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn two_browsers_at_two_gateways_while_servers_die() {
    let mut cluster = Cluster::ready(DEMO);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    let [first, second] = [cluster.client_ports[0], cluster.client_ports[1]];
    let (mut ada, mut grace) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    enter(&mut ada, first, "ada", "general");
    enter(&mut grace, second, "grace", "general");

    let mut texts = vec!["welcome", "<img src=x onerror=alert(1)>"];
    say(&mut ada, texts[1]);
    wait_for_messages(&mut ada, &texts);
    assert_eq!(copies(&mut ada), json!("3"));
    wait_for_messages(&mut grace, &texts);
    assert_eq!((ada.console(), grace.console()), (Vec::new(), Vec::new()), "nothing fails while all is well");

    // The message is on its way while the primary dies.
    let (_, primary) = cluster.primary();
    say(&mut grace, "still there?");
    cluster.node(primary).kill();
    say(&mut ada, "yes");
    let both = eventually("both messages", || {
        let shown = ada.run(MESSAGES);
        let stored = shown.as_array()?.iter().filter(|one| one[1] == "stored");
        let shown: Vec<_> = stored.filter_map(|one| Some(one[3].as_str()?.to_owned())).collect();
        (shown.len() == 4).then_some(shown)
    });
    texts.extend(both[2..].iter().map(String::as_str));
    assert_eq!(texts[2..].iter().collect::<BTreeSet<_>>(), BTreeSet::from([&"still there?", &"yes"]));
    wait_for_messages(&mut ada, &texts);
    wait_for_messages(&mut grace, &texts);

    // The gateway dies: the page names the other one, keeps what is typed, and sends it once when the gateway is back.
    cluster.gateways[0].kill();
    let bar = r#"const bar = document.querySelector("[data-testid=connection]"); return bar.dataset.state === "offline" && bar.innerHTML"#;
    let led = ada.until("a way out", &format!(r#"{bar}.includes("{}")"#, url(second)));
    assert_eq!(led, json!(true));
    say(&mut ada, "typed without a gateway");
    cluster.gateways[0].start();
    texts.push("typed without a gateway");
    wait_for_messages(&mut ada, &texts);
    wait_for_messages(&mut grace, &texts);
    let reply = Client::new(second).get("/v1/channels/general/messages?order=asc").expect("an answer");
    let stored: Vec<_> =
        reply.json["messages"].as_array().expect("messages").iter().filter_map(|one| one["text"].as_str()).collect();
    assert_eq!(stored, texts);
    assert_eq!((faults(&mut ada), faults(&mut grace)), (Vec::new(), Vec::new()));
}
