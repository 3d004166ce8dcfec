//! The cluster screen in a browser, while data nodes fail.

use crate::support::accounts::{closed, operate, operator};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::client_port::restart_with;
use crate::support::element::button;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, SMALL};
use crate::support::page::{accept, enter, picture_in_each_look, pictures, say, url};
use crate::support::site::{STATUS, Site};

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
    ada.open(&format!("http://{}/cluster?details", cluster.client_ports[0]));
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

/// Opens the screen as a new admin.
fn admin_at_machines(site: &Site) -> Browser {
    site.wait_for(STATUS, 0, &[]);
    site.operate(&["auth", "on"]).is(0, &[]);
    let mut ada = newcomer(site, "ada", &["--admin"]);
    ada.open(&format!("https://{}:8080/cluster", site.host(1)));
    ada
}

fn newcomer(site: &Site, user: &str, flags: &[&str]) -> Browser {
    let added = site.operate(&[&["user", "add", user, "--json"], flags].concat());
    let link = serde_json::Deserializer::from_str(added.is(0, &[])).into_iter().next().expect("JSON").expect("JSON");
    let mut browser = Browser::start(LAPTOP);
    browser.devtools("Security.setIgnoreCertificateErrors", &serde_json::json!({ "ignore": true }));
    accept(&mut browser, &link, user);
    browser
}

/// Changes the answers about the machines, because no real disk here is slow for half an hour.
const SLOW_DISK: &str = r#"const real = fetch;
    window.fetch = async (url, options) => {
        const answer = await real(url, options);
        if (!url.endsWith("/v1/machines")) return answer;
        const list = await answer.json();
        const history = list.machines[2].flush_history_us.map((_, place) => place < 14 ? 2e3 : 6e5 + 1e4 * place);
        Object.assign(list.machines[2], { state: "set_aside", flush_us: 83e4, flush_history_us: history, lacking_files: 14 });
        list.problems.push({ id: "slow", kind: "slow", machine: list.machines[2].host, cause: "its disk is slow", remedy: "Replace it" });
        return Response.json(list);
    }"#;

fn wait_for_words(browser: &mut Browser, words: &str) {
    browser.until(words, &format!(r#"return document.querySelector("main")?.innerText.includes({words:?})"#));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_sees_machines_and_the_remedy_for_a_dead_one() {
    let mut site = Site::new(&[1, 2, 3], &[1, 2]);
    site.start(&["node-1", "node-2", "node-3", "gateway-1", "gateway-2"]);
    let mut ada = admin_at_machines(&site);
    site.operate(&["set", "backups", "vault"]).is(0, &[]);
    wait_for_words(&mut ada, ", complete");
    wait_for_words(&mut ada, "All is well. Lockstep runs on 3 machines.");
    wait_for_words(&mut ada, "Every file has 3 copies");
    let [mark, away] = ["vault/lockstep-backups.txt", "away"].map(|name| site.path(name));
    std::fs::rename(&mark, &away).expect("renamed");
    site.operate(&["backup", "--now"]).is(1, &[]);
    ada.wait_for(".dot.warn");
    std::fs::rename(&away, &mark).expect("renamed");
    site.operate(&["backup", "--now"]).is(0, &[]);
    ada.wait_for(".dot.ok");
    ada.run(SLOW_DISK);
    ada.until("ten slow periods", r#"return document.querySelectorAll(".flushes i.warn").length === 10"#);
    picture_in_each_look(&mut ada, "machines-slow");
    ada.reload();
    site.kill(&["node-2", "gateway-2"]);
    wait_for_words(&mut ada, "is not responding. Your team can work as usual.");
    wait_for_words(&mut ada, &format!("lockstep remove --machine {}", site.host(2)));
    ada.wait_for(".dot.warn");
    picture_in_each_look(&mut ada, "machines");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_single_server_is_well_and_only_suggests_a_backup() {
    let mut site = Site::new(&[1], &[1]);
    site.start(&["node-1", "gateway-1"]);
    let mut ada = admin_at_machines(&site);
    wait_for_words(&mut ada, "All is well. Lockstep runs on one machine.");
    picture_in_each_look(&mut ada, "machines-single");
    ada.click(button("Set up a backup"));
    ada.wait_for("dialog .operator-steps");
    site.operate(&["set", "backups", "vault"]).is(0, &[]);
    ada.wait_for_no("[data-testid=second-copy]");

    let post =
        r#"{ method: "POST", headers: { "Content-Type": "application/json" }, body: '{"text": "Who has chairs?"}' }"#;
    ada.run(r#"return fetch("/v1/channels/general", { method: "PUT" }).then((answer) => answer.status)"#);
    ada.run(&format!(r#"return fetch("/v1/channels/general/messages", {post}).then((answer) => answer.status)"#));
    let mut bob = newcomer(&site, "bob", &[]);
    bob.open(&format!("https://{}:8080/c/general", site.host(1)));
    say(&mut bob, "I have four in the car.");
    bob.wait_for(".receipt");
    bob.wait_for_no(".warn");
    picture_in_each_look(&mut bob, "machines-member");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_accepts_a_risk_and_takes_that_back() {
    let (mut cluster, _) = closed(SMALL);
    operate(&cluster, "set backups vault").is(0, &[]);
    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1")]);
    eventually("the risks", || operate(&cluster, "status").is(0, &[]).contains("own disk").then_some(()));

    let mut eve = Browser::start(LAPTOP);
    accept(&mut eve, &operator(&cluster, &["user", "add", "eve", "--admin"]), "eve");
    eve.open(&format!("{}/cluster", url(cluster.client_ports[0])));
    eve.click(button("Accept risk"));
    wait_for_words(&mut eve, "Accepted by @eve");
    eve.run(r#"document.querySelector(".risks").scrollIntoView()"#);
    picture_in_each_look(&mut eve, "machines-risks");

    eve.click(button("Undo"));
    eve.wait_for_no(".risks .accepted");
}
