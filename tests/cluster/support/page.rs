//! The steps on the web page that many tests take: signing in, writing, and waiting for what the page shows.

use super::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use super::element::{button, field};
use super::gate::WIDE;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Instant;

/// Id, state, copies and shown text of each message.
pub const MESSAGES: &str = r#"return [...document.querySelectorAll("[data-testid=message]")].map((one) =>
    [one.dataset.id ?? null, one.dataset.state, one.dataset.copies ?? null, one.querySelector("[data-testid=text]")?.innerText ?? ""])"#;

/// Whether events arrive, and the screen is drawn. Either can come first.
pub const LIVE: &str = r#"return document.querySelector("[data-testid=connection]")?.dataset.state === "live"
    && document.querySelector("main") !== null"#;

pub const PASSWORD: &str = "correct horse battery";

/// The button of the conversation's composer, once it can send.
pub const SEND: &str = "main [aria-label=Send]:enabled";

pub fn url(gateway: SocketAddr) -> String {
    format!("http://{gateway}")
}

/// Signs in to a cluster without accounts, joins and opens a channel, and waits until events are live.
pub fn enter(browser: &mut Browser, gateway: SocketAddr, user: &str, channel: &str) {
    sign_in(browser, gateway, user, channel);
    browser.until("live events", LIVE);
}

pub fn sign_in(browser: &mut Browser, gateway: SocketAddr, user: &str, channel: &str) {
    browser.open(&url(gateway));
    // Keys that are typed before the form is there are lost.
    browser.until(
        "the form",
        r#"const field = document.querySelector("[data-testid=signin] [name=handle]"); field?.focus();
        return field !== null && document.hasFocus()"#,
    );
    browser.type_keys(&format!("{user}{ENTER}"));
    browser.until("a name", r#"return document.querySelector("[data-testid=me]")?.innerText"#);
    browser.until("a screen", r#"return location.pathname !== "/""#);
    browser.run(&format!(
        r#"const name = "lockstep:joined:{user}";
        localStorage.setItem(name, JSON.stringify([...JSON.parse(localStorage.getItem(name)) ?? [], "{channel}"]))"#
    ));
    browser.open(&format!("{}/c/{channel}", url(gateway)));
}

/// Opens the link for a first password, and signs in.
pub fn accept(browser: &mut Browser, link: &Value, user: &str) {
    browser.open(link["link"].as_str().expect("a link"));
    browser.fill(field("signin", "password"), PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Signs in with the password.
pub fn sign_in_again(browser: &mut Browser, url: &str, user: &str) {
    browser.open(url);
    browser.fill(field("signin", "handle"), user);
    browser.fill(field("signin", "password"), PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Posts a text.
pub fn say(browser: &mut Browser, text: &str) {
    browser.until("the composer", r#"document.querySelector("[data-testid=composer]").focus(); return true"#);
    browser.type_keys(&format!("{text}{ENTER}"));
}

/// Waits until these texts, and no others, are shown as stored, in this order.
pub fn wait_for_messages(browser: &mut Browser, texts: &[&str]) {
    let (mut last, begun) = (Value::Null, Instant::now());
    while begun.elapsed() < WIDE {
        last = browser.run(MESSAGES);
        let messages = last.as_array().expect("a list");
        let shown: Vec<_> =
            messages.iter().filter(|one| one[1] == "stored").filter_map(|one| one[3].as_str()).collect();
        if shown == texts && messages.len() == texts.len() {
            return;
        }
    }
    panic!("waited in vain for {texts:?}: {last:#}");
}

/// Waits until the page shows the number of copies of its last message. The message's event can arrive before the
/// answer with this number.
pub fn copies(browser: &mut Browser) -> Value {
    browser.until("copies", r#"return [...document.querySelectorAll("[data-testid=message]")].at(-1).dataset.copies"#)
}

/// Waits until the open conversation has this title.
pub fn wait_for_title(browser: &mut Browser, title: &str) {
    let script =
        format!(r#"return document.querySelector("[data-testid=conversation] h1")?.innerText.trim() === {title:?}"#);
    browser.until(title, &script);
}

/// Waits until the cluster has stored that the user is in this channel. The sidebar shows it earlier.
pub fn wait_for_membership(browser: &mut Browser, channel: &str) {
    let script = format!(
        r#"return fetch("/v1/me").then((one) => one.json()).then((own) => own.conversations.some((one) => one.name === "{channel}"))"#
    );
    browser.until("the membership", &script);
}

/// Waits until the sidebar lists these conversations, and no others. That of the own bot can appear at any time.
pub fn wait_for_sidebar(browser: &mut Browser, names: &[&str]) {
    let script = format!(
        r#"const names = [...document.querySelectorAll("[data-testid=sidebar] a[href^='/c/']")].map((one) => one.innerText.trim());
           return JSON.stringify(names.filter((name) => !name.startsWith("Lockstep"))) === {:?}"#,
        json!(names).to_string()
    );
    browser.until(&format!("a sidebar with {names:?}"), &script);
}

/// Opens the details of the open channel, through its menu.
pub fn open_details(browser: &mut Browser) {
    browser.click(button("Channel actions"));
    browser.click(button("Details"));
    // The dialog loads on demand, and the page behind it has buttons of the same names.
    browser.wait_for("[data-testid=details]");
}

pub fn open_members(browser: &mut Browser) {
    open_details(browser);
    browser.click("[data-testid=details] [role=tab][id$=members]");
}

/// Types a name into the people picker of a form, takes the first match, and sends the form.
pub fn pick(browser: &mut Browser, form: &str, name: &str) {
    browser.fill(field(form, "person"), name);
    browser.until(name, r#"return Boolean(document.querySelector("dialog .pick"))"#);
    browser.type_keys(&ENTER.to_string());
    browser.until("the end of the form", &format!(r#"return !document.querySelector("[data-testid={form}]")"#));
}

pub fn text(browser: &mut Browser, testid: &str) -> String {
    let script = format!(r#"return document.querySelector("[data-testid={testid}]")?.innerText"#);
    browser.until(testid, &script).as_str().expect("a text").to_owned()
}

/// The folder for screenshots, for visual inspection.
pub fn pictures() -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("page");
    std::fs::create_dir_all(&folder).expect("a folder for pictures");
    folder
}

pub fn picture(browser: &mut Browser, name: &str) {
    browser.picture(&pictures().join(format!("{name}.png")));
}

/// Saves a screenshot as on a phone, and as on a laptop in dark and in light.
pub fn picture_in_each_look(browser: &mut Browser, name: &str) {
    for (look, end) in [(PHONE, "-phone"), (Look { is_dark: true, ..LAPTOP }, "-dark"), (LAPTOP, "")] {
        browser.look_like(look);
        // Colours fade from one scheme to the other.
        browser.run("document.getAnimations().forEach((one) => one instanceof CSSTransition && one.finish())");
        picture(browser, &format!("{name}{end}"));
    }
}

/// Saves a screenshot of a screen that only a phone has, in dark and in light.
pub fn pictures_of_phone(browser: &mut Browser, name: &str) {
    for (is_dark, end) in [(true, "-phone-dark"), (false, "-phone")] {
        browser.look_like(Look { is_dark, ..PHONE });
        browser.run("document.getAnimations().forEach((one) => one.cancel())");
        picture(browser, &format!("{name}{end}"));
    }
}
