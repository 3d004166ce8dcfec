//! Search on the web page.

use super::browser::{Browser, ENTER, LAPTOP, Look};
use super::harness::{Cluster, DEMO, Plan};
use super::http::Request;
use super::page::{enter, pictures};
use super::people_page::{button, click, fill};
use serde_json::json;

/// Types a search, and waits until the page shows these texts, with these pieces marked.
fn finds(browser: &mut Browser, words: &str, texts: &[&str], marks: &[&str]) {
    browser.until(
        "the search",
        r#"const one = document.querySelector("main [name=q]"); one?.select(); one?.focus(); return Boolean(one)"#,
    );
    browser.type_keys(&format!("{words}{ENTER}"));
    let all =
        |place: &str| format!(r#"[...document.querySelectorAll("main .hits {place}")].map((one) => one.innerText)"#);
    let shown = format!(
        "return JSON.stringify([{}, {}]) === {:?}",
        all("[data-testid=text]"),
        all("mark"),
        json!([texts, marks]).to_string()
    );
    browser.until(words, &shown);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_found_message_opens_among_its_neighbours() {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    for n in 0..25 {
        assert_eq!(cluster.post("general", &format!("deploy-{n}")).status, 201);
    }
    let cafe = Request::post("/v1/channels/random/messages", "Café deployed");
    assert_eq!(cluster.insist(&cafe).status, 201);
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.open(&format!("http://{}/search", cluster.client_ports[0]));
    finds(&mut ada, "cafe", &["Café deployed"], &["Café"]);
    finds(
        &mut ada,
        "deploy-2 in:#general",
        &["deploy-24", "deploy-23", "deploy-22", "deploy-21", "deploy-20", "deploy-2"],
        &["deploy-2"; 6],
    );
    ada.picture(&pictures().join("search-found.png"));
    finds(&mut ada, "deployed", &["Café deployed"], &["deployed"]);
    click(&mut ada, "the filter", &button("In"));
    fill(&mut ada, "finder", "find", "gen");
    let none = r#"return document.querySelector("[name=q]").value === "deployed in:general" && Boolean(document.querySelector(".empty"))"#;
    ada.until("nothing in that channel", none);
    finds(&mut ada, "nothing-like-this", &[], &[]);
    ada.until("a sentence", r#"return document.querySelector("main").innerText.includes("No results")"#);

    let count = |n: u32| format!(r#"return document.querySelectorAll("main [data-testid=result]").length === {n}"#);
    finds(&mut ada, "deploy-7", &["deploy-7"], &["deploy-7"]);
    ada.reload();
    ada.until("the same after a reload", &count(1));
    ada.open(&format!("http://{}/search?q=deploy", cluster.client_ports[1]));
    ada.until("a first page", &count(20));
    click(&mut ada, "more", &button("Search further back"));
    ada.until("all", &count(26));
    click(&mut ada, "the oldest", r#"[...document.querySelectorAll("[data-testid=result]")].at(-1)"#);
    ada.until("its place", r#"return document.querySelector(".target [data-testid=text]")?.innerText === "deploy-0""#);

    let mut phone = Browser::start(Look { width: 390, height: 800, is_dark: true });
    enter(&mut phone, cluster.client_ports[0], "grace", "general");
    phone.open(&format!("http://{}/search?q=deploy", cluster.client_ports[0]));
    phone.until("a first page", &count(20));
    phone.picture(&pictures().join("search-phone.png"));
}
