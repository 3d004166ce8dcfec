//! Search, and the jump to a date, on the web page.

use crate::support::accounts::lockstep;
use crate::support::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use crate::support::element::{button, field, last};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::page::{LIVE, enter, picture, pictures};
use crate::support::samples::archive;
use crate::support::team::Team;
use serde_json::{Value, json};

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
    let cluster = Cluster::ready(TWO_GATEWAYS);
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
    finds(&mut ada, "cafes", &["Café deployed"], &["Café"]);
    ada.click(button("In"));
    ada.fill(field("finder", "find"), "gen");
    let none = r#"return document.querySelector("[name=q]").value === "cafes in:general" && Boolean(document.querySelector(".empty"))"#;
    ada.until("nothing in that channel", none);
    finds(&mut ada, "nothing-like-this", &[], &[]);
    ada.until("a sentence", r#"return document.querySelector("main").innerText.includes("No results")"#);

    let count = |n: u32| format!(r#"return document.querySelectorAll("main [data-testid=result]").length === {n}"#);
    finds(&mut ada, "deploy-7", &["deploy-7"], &["deploy-7"]);
    ada.reload();
    ada.until("the same after a reload", &count(1));
    ada.open(&format!("http://{}/search?q=deploy", cluster.client_ports[1]));
    ada.until("a first page", &count(20));
    ada.click(button("Search further back"));
    ada.until("all", &count(26));
    ada.click(last("[data-testid=result]"));
    ada.until("its place", r#"return document.querySelector(".target [data-testid=text]")?.innerText === "deploy-0""#);

    let mut phone = Browser::start(Look { width: 390, height: 800, is_dark: true });
    enter(&mut phone, cluster.client_ports[0], "grace", "general");
    phone.open(&format!("http://{}/search?q=deploy", cluster.client_ports[0]));
    phone.until("a first page", &count(20));
    phone.picture(&pictures().join("search-phone.png"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn word_forms_are_found_and_hits_can_come_by_relevance() {
    const LINKED: &str = "Frühjahrskampagne https://wiki.example/plan";
    let cluster = Cluster::ready(SMALL);
    for text in ["Kampagne von Müller", LINKED] {
        assert_eq!(cluster.insist(&Request::post("/v1/channels/general/messages", text)).status, 201);
    }
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.open(&format!("http://{}/search", cluster.client_ports[0]));
    finds(&mut ada, "Mueller", &["Kampagne von Müller"], &["Müller"]);
    finds(&mut ada, "kampagne", &[LINKED, "Kampagne von Müller"], &["kampagne", "Kampagne"]);

    ada.click(button("Newest first"));
    ada.click(button("Most relevant first"));
    ada.until("the whole word first", r#"return document.querySelector(".hits mark")?.innerText === "Kampagne""#);
    picture(&mut ada, "search-relevance");
    ada.click(button("More filters"));
    ada.click(button("Has link"));
    has_search(&mut ada, "kampagne has:link", 1, 1);

    finds(&mut ada, "has:reaction", &[], &[]);
    ada.until("a sentence", r#"return document.querySelector(".results").innerText.includes("has no filter")"#);
    ada.look_like(PHONE);
    ada.until("a field for a finger", r#"return document.querySelector("main [name=q]").offsetHeight >= 44"#);
}

/// A cluster whose `general` has one message of today. Behind it are `count` imported ones for each of three days.
/// Their texts name the day of November 2023 in Tokyo, where it is one day later than in UTC.
fn with_history(count: u64) -> Cluster {
    let cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.insist(&Request::post("/v1/channels/general/messages", "note today")).status, 201);
    let said = |day: u64, n: u64| {
        let ts = format!("{}.000100", 1_700_000_000 + (day - 15) * 86_400 + n);
        json!({ "user": "U00000001", "text": format!("note day{day} {n}"), "ts": ts })
    };
    let messages: Value = [15, 16, 20].into_iter().flat_map(|day| (0..count).map(move |n| said(day, n))).collect();
    let files = [
        ("users.json", json!([{ "id": "U00000001", "team_id": "T1", "name": "ann" }])),
        ("channels.json", json!([{ "id": "C00000001", "name": "general" }])),
        ("general/2023-11-14.json", messages),
    ];
    let path = archive(&cluster.path("archive"), &files);
    assert_eq!(lockstep(&cluster, &["import", "slack", &path, "--channel", "general=general"]).1["new"], 3 * count);
    cluster
}

fn ada_in_tokyo(cluster: &Cluster) -> Browser {
    let mut ada = Browser::start(LAPTOP);
    ada.devtools("Emulation.setTimezoneOverride", &json!({ "timezoneId": "Asia/Tokyo" }));
    // The page would let a newcomer begin at the end, with nothing unread.
    ada.open(&format!("http://{}", cluster.client_ports[0]));
    ada.run(r#"localStorage.setItem("lockstep:joined:ada", '["general"]')"#);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada
}

/// The keys of a date field depend on the browser's language, so this sets its value.
fn set_day(browser: &mut Browser, field: &str, day: &str) {
    browser.until(field, &format!(r#"return document.querySelector("dialog [name={field}]").value = "{day}""#));
}

/// Waits for the text of the search, and for the numbers of active chips and of results.
fn has_search(browser: &mut Browser, query: &str, chips: u32, results: u32) {
    let script = format!(
        r#"const count = (selector) => document.querySelectorAll(selector).length;
        return document.querySelector("main [name=q]").value === {query:?} && count(".results :is(.hits, .empty)") === 1
            && count(".chip[aria-pressed=true]") === {chips} && count("main [data-testid=result]") === {results}"#
    );
    browser.until(query, &script);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn filters_are_typed_or_chosen_and_days_count_in_the_browsers_zone() {
    let cluster = with_history(1);
    let mut ada = ada_in_tokyo(&cluster);
    ada.open(&format!("http://{}/search", cluster.client_ports[0]));
    finds(&mut ada, r#"note -day16 -"day20 0""#, &["note today", "note day15 0"], &["note"; 2]);
    finds(&mut ada, "note on:2023-11-15", &["note day15 0"], &["note"]);
    ada.click(".chip[aria-pressed=true]");
    has_search(&mut ada, "note", 0, 4);

    ada.click(button("Any time"));
    ada.click(button("Choose days"));
    set_day(&mut ada, "first", "2023-11-16");
    set_day(&mut ada, "last", "2023-11-20");
    ada.click(button("Search"));
    has_search(&mut ada, "note after:2023-11-15 before:2023-11-21", 1, 2);
    picture(&mut ada, "search-days");
    ada.click(button("Has file"));
    has_search(&mut ada, "note after:2023-11-15 before:2023-11-21 has:file", 2, 0);

    let narrow = "note from:me in:general on:yesterday has:file -day15";
    finds(&mut ada, narrow, &[], &[]);
    has_search(&mut ada, narrow, 4, 0);
    ada.until("the user's name", &format!("return Boolean({})", button("From ada")));
    ada.click(".empty a");
    has_search(&mut ada, "note", 0, 4);
}

/// Chooses a day in the open menu of dates.
fn choose_date(browser: &mut Browser, day: &str) {
    browser.click(button("Choose a date"));
    set_day(browser, "day", day);
    browser.click(button("Jump"));
}

/// Waits until this message has the focus, and is on the screen.
fn lands_at(browser: &mut Browser, text: &str) {
    let script = format!(
        r#"const row = document.activeElement.closest("article");
        const [own, list] = [row, row.closest("[data-testid=messages]")].map((one) => one.getBoundingClientRect());
        return row.querySelector("[data-testid=text]").innerText === {text:?} && own.top >= list.top && own.bottom <= list.bottom"#
    );
    browser.until(text, &script);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_jump_to_a_date_finds_imported_days_and_leaves_skipped_messages_unread() {
    const DIVIDER: &str = "[data-testid=day]";
    let cluster = with_history(150);
    let mut ada = ada_in_tokyo(&cluster);
    ada.click(DIVIDER);
    choose_date(&mut ada, "2023-11-16");
    lands_at(&mut ada, "note day16 0");
    picture(&mut ada, "jump-date");

    ada.run(&format!("{}.focus()", button("Channel actions")));
    for (keys, menu) in [("", "[role=menu]"), ("j", "[data-testid=dates]")] {
        ada.type_keys(&format!("{keys}{ENTER}"));
        ada.until(menu, &format!(r#"return Boolean(document.activeElement.closest("{menu}"))"#));
    }
    // The next item with this letter is "The beginning".
    ada.type_keys(&format!("t{ENTER}"));
    lands_at(&mut ada, "note today");

    ada.look_like(PHONE);
    for (day, text, note) in [("2023-11-18", "note day20 0", "on"), ("2999-01-01", "note day20 149", "since")] {
        ada.click(DIVIDER);
        choose_date(&mut ada, day);
        lands_at(&mut ada, text);
        let toasts = r#"document.querySelector("[data-testid=toasts]").innerText"#;
        ada.until("the note", &format!(r#"return {toasts}.includes("No messages {note}")"#));
    }
    // A message counts as seen after half a second.
    ada.run("return new Promise((done) => setTimeout(done, 1000))");
    ada.until("the way to the skipped messages", &format!("return Boolean({})", button("Go there")));
    picture(&mut ada, "jump-date-phone");
}

/// Makes each answer short, as that of a node without an index. The fifth request waits for `release()`.
const SHORT_ANSWERS: &str = r#"const { send } = WebSocket.prototype;
    let count = 0;
    WebSocket.prototype.send = function (text) {
      if (!text.includes("/v1/search")) return send.call(this, text);
      window.release = () => send.call(this, text.replace("limit=20", "limit=1"));
      window.isHeld = ++count === 5;
      if (!isHeld) release();
    }"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_slow_search_shows_its_first_hits_and_says_that_it_is_incomplete() {
    let cluster = Cluster::ready(SMALL);
    let texts = ["hay-6", "hay-5", "hay-4", "hay-3", "hay-2", "hay-1"];
    for text in texts.iter().rev() {
        assert_eq!(cluster.post("general", text).status, 201);
    }
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.open(&format!("http://{}/search", cluster.client_ports[0]));
    ada.until("live events", LIVE);
    ada.run(SHORT_ANSWERS);
    let status = r#"document.querySelector("main .found-head").innerText"#;

    finds(&mut ada, "hay", &texts[..4], &["hay"; 4]);
    ada.until("the note", &format!("return isHeld && {status}.includes('incomplete')"));
    picture(&mut ada, "search-incomplete");

    ada.run("release()");
    ada.until("all hits", &format!("return {status}.includes('6 results') && !{status}.includes('incomplete')"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_search_marks_word_forms_and_alternatives() {
    let mut team = Team::start();
    team.say("general", "The migration is done, or nearly");
    team.post("general", &json!({ "text": "Lunch?", "poll": { "options": ["Ramen", "Tacos"] } }));
    team.open("/search?q=migrations+OR+tacos");

    team.until("both hits", r#"return document.querySelectorAll("[data-testid=result]").length === 2"#);
    let marked = team.ada.run(r#"return [...document.querySelectorAll(".hits mark")].map((one) => one.innerText)"#);
    team.pictures("search-forms");
    assert_eq!(marked, json!(["Tacos", "migration"]));
}
