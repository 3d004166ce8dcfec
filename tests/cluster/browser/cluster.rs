//! The cluster screen in a browser, while data nodes fail.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::button;
use crate::support::harness::{Cluster, DEMO};
use crate::support::page::{enter, pictures};

const TOOLS: &str = r#"const all = (id) => [...document.querySelectorAll(`[data-testid=${id}]`)];
    const states = () => all("node").map((node) => node.dataset.state).sort().join();
    const level = () => all("outlook")[0].closest("[data-level]").dataset.level;"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_failover_is_replayed_and_the_last_node_is_a_warning() {
    let mut cluster = Cluster::ready(DEMO);
    assert_eq!(cluster.post("general", "hello").status, 201);
    let mut ada = Browser::start(LAPTOP);
    let until = |ada: &mut Browser, what: &str, script: &str| ada.until(what, &format!("{TOOLS} return {script}"));
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.open(&format!("http://{}/cluster", cluster.client_ports[0]));
    let whole = r#"states() === "primary,replica,replica" && level() === "ok" && all("change").length > 0
        && all("witness").map((it) => it.dataset.state).join() === "voting,voting""#;
    until(&mut ada, "a healthy cluster", whole);
    ada.click(button("Send test writes"));
    until(&mut ada, "a write", r#"all("write")[0].dataset.copies === "3""#);

    let (_, first) = cluster.primary();
    cluster.node(first).kill();
    until(&mut ada, "a write after the failover", r#"all("write").at(-1).dataset.copies === "2""#);
    ada.click(button("Stop"));
    until(&mut ada, "no missing write", r#"all("write").every((it) => it.dataset.ms)"#);
    let replayed = r#"all("replay")[0].dataset.step === "serving" && all("replay")[0].dataset.view === all("view")[0].dataset.number
        && all("replay")[0].innerText"#;
    let told = until(&mut ada, "the end of the replay", replayed);
    assert!(told.as_str().is_some_and(|told| told.contains(&format!("Node {first} was lost"))), "{told}");
    ada.picture(&pictures().join("replay.png"));

    let (_, second) = cluster.primary();
    cluster.node(second).kill();
    let last = r#"states() === "offline,offline,primary" && all("outlook")[0].innerText.startsWith("No more data") && level()"#;
    assert_eq!(until(&mut ada, "the last node", last), "warn");

    let (_, third) = cluster.primary();
    cluster.node(third).kill();
    ada.reload();
    until(&mut ada, "the screen without a primary", r#"states() === "offline,offline,offline" && level() === "bad""#);
}
