//! Unread messages, mentions and notifications on the web page.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use crate::support::element::script;
use crate::support::fill::fill;
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::http::Request;
use crate::support::page::{LIVE, accept, enter, pictures, say, sign_in_again, wait_for_membership, wait_for_messages};
use serde_json::json;

/// Records notifications instead of showing them.
const RECORD: &str = r#"window.notices = [];
    window.Notification = class { constructor(title, { body }) { window.notices.push(`${title}: ${body}`); } };
    window.Notification.permission = "granted";
    localStorage.setItem("lockstep:notices", "true")"#;

fn notices(browser: &mut Browser, expected: &[&str]) {
    let expected = json!(expected).to_string();
    browser.until(&expected, &format!("return JSON.stringify(window.notices) === {expected:?}"));
}

/// Waits until the sidebar shows the channel `general` like this.
fn general(browser: &mut Browser, is_unread: bool, mentions: u32) {
    let what = format!("unread: {is_unread}, mentions: {mentions}");
    let script = format!(
        r#"const {{ unread, mentions }} = document.querySelector("[data-testid=sidebar] a[href='/c/general']")?.dataset ?? {{}};
           return unread === "{is_unread}" && mentions === "{mentions}""#
    );
    browser.until(&what, &script);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn mentions_are_told_and_what_one_browser_reads_is_read_in_the_other() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let links = [&["ada", "--admin"][..], &["bob"]].map(|user| operator(&cluster, &[&["user", "add"], user].concat()));
    assert_eq!([cluster.post("general", "welcome").status, cluster.post("random", "hello").status], [201, 201]);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let [mut ada, mut phone, mut bob] = [(); 3].map(|()| Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    for browser in [&mut ada, &mut bob] {
        wait_for_membership(browser, "general");
    }
    ada.open(&url("/c/general"));
    ada.until("live events", LIVE);
    say(&mut ada, "lunch?");
    wait_for_messages(&mut ada, &["welcome", "lunch?"]);
    sign_in_again(&mut phone, &url("/"), "ada");
    for browser in [&mut ada, &mut phone] {
        browser.open(&url("/c/random"));
        browser.until("live events", LIVE);
        general(browser, false, 0);
        browser.run(RECORD);
    }

    bob.open(&url("/c/general"));
    bob.until("live events", LIVE);
    say(&mut bob, "no idea");
    bob.type_keys("@ad");
    let note = r#"document.querySelector("[role=option][data-name=ada]").innerText"#;
    bob.until("ada as a member", &format!(r#"return !{note}.includes("Not in channel")"#));
    bob.type_keys(&"\u{e003}".repeat(3)); // Backspace
    say(&mut bob, "perhaps @Ada, perhaps @adam");
    for browser in [&mut ada, &mut phone] {
        general(browser, true, 1);
        notices(browser, &["bob in #general: perhaps @ada, perhaps @adam"]);
        browser.until("the title", r#"return document.title.startsWith("(1) ")"#);
    }
    ada.picture(&pictures().join("mentions.png"));
    ada.click("[data-testid=sidebar] a[href='/c/general']");
    for browser in [&mut ada, &mut phone] {
        general(browser, false, 0);
    }
    ada.picture(&pictures().join("mentioned.png"));

    // A reply in a thread of hers, while she looks at another channel.
    bob.click(script(LUNCH).tool("Reply in thread"));
    bob.until("the composer", r#"const one = document.querySelector("[data-testid=thread] [data-testid=composer]"); one?.focus(); return Boolean(one)"#);
    bob.type_keys(&format!("at noon{ENTER}"));
    notices(&mut phone, &["bob in #general: perhaps @ada, perhaps @adam", "bob in #general: at noon"]);
    phone.until("the reply in the title", r#"return document.title.startsWith("(1) ")"#);
    general(&mut phone, false, 0);

    bob.run(
        r#"const body = JSON.stringify({ text: "<@UADAZ9Z9Z9> *FIRING* <https://x.example|Errors> :fire:", extras: { username: "Alerts" } });
        fetch("/v1/channels/general/messages", { method: "POST", body })"#,
    );
    let last = phone.until("a mention in Slack's form", "return window.notices[2]");
    assert_eq!(last, "Alerts (bob) in #general: @ada FIRING Errors 🔥");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn turning_the_phone_keeps_the_readers_place() {
    let cluster = Cluster::ready(SMALL);
    let post = |_| cluster.insist(&Request::post("/v1/channels/general/messages", &"some more words ".repeat(30)));
    let id = (0..60).map(post).collect::<Vec<_>>()[8].json["message"]["id"].clone();
    let mut ada = Browser::start(PHONE);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.open(&format!("http://{}/c/general/{}", cluster.client_ports[0], id.as_str().expect("an id")));
    let is_shown = format!(
        r#"await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
           const {{ top, bottom }} = document.querySelector('[data-id={id}]').getBoundingClientRect();
           return document.querySelectorAll("[data-testid=message]").length === 60 && bottom > 0 && top < innerHeight"#
    );
    for look in [PHONE, Look { width: 700, ..PHONE }, PHONE] {
        ada.look_like(look);
        ada.until("the same message", &format!("return (async () => {{ {is_shown} }})()"));
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_new_members_first_visit_reads_only_what_it_shows() {
    let cluster = Cluster::ready(SMALL);
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    fill(&cluster, "long", 130, |number| json!({ "text": number.to_string() }));
    operator(&cluster, &["auth", "on"]);
    let mut ada = Browser::start(LAPTOP);
    accept(&mut ada, &link, "ada");
    ada.until("live events", LIVE);
    ada.run(
        r#"const headers = { "Content-Type": "application/json" };
        fetch("/v1/channels/long/members", { method: "POST", headers, body: '{"handle": "ada"}' })"#,
    );
    let row = r#"document.querySelector("[data-testid=sidebar] a[href='/c/long']")"#;
    ada.click(script(row));
    ada.wait_for(".unread-above");
    assert_eq!(ada.run(&format!("return {row}.dataset.unread")), "true");
}

/// The message that begins the thread.
const LUNCH: &str = r#"[...document.querySelectorAll("[data-testid=message]")]
    .find((one) => one.querySelector("[data-testid=text]").innerText === "lunch?")"#;
