//! Accounts on the web page, in real browsers: invitation, password, removal.

use super::conversation::{LIVE, pictures, say, wait_for};
use crate::support::accounts::operator;
use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use serde_json::{Value, json};

pub const PASSWORD: &str = "correct horse battery";

/// Types into a field of a form, and sends the form.
pub fn fill(browser: &mut Browser, form: &str, field: &str, text: &str) {
    let script = format!(
        r#"const field = document.querySelector("[data-testid={form}] [name={field}]"); field?.focus(); field?.select();
           return Boolean(field) && document.activeElement === field"#
    );
    browser.until(&format!("the field {field}"), &script);
    browser.type_keys(&format!("{text}{ENTER}"));
}

/// Clicks the element that the expression finds.
pub fn click(browser: &mut Browser, what: &str, element: &str) {
    browser.until(what, &format!("const one = {element}; one?.click(); return Boolean(one)"));
}

/// A button of the topmost dialog, else of the page.
pub fn button(label: &str) -> String {
    format!(
        r#"[...([...document.querySelectorAll("dialog")].at(-1) ?? document).querySelectorAll("button")].find((one) => one.innerText === "{label}" || one.ariaLabel === "{label}")"#
    )
}

/// Opens the details or the members of the open channel, through its menu.
pub fn channel_action(browser: &mut Browser, label: &str) {
    click(browser, "the channel's menu", &button("Channel actions"));
    click(browser, label, &button(label));
    // The dialog loads on demand, and the page behind it has buttons of the same names.
    browser.until("the dialog", r#"return document.querySelector("[data-testid=details]") !== null"#);
}

/// Types a name into the people picker of a form, takes the first match, and sends the form.
pub fn pick(browser: &mut Browser, form: &str, name: &str) {
    fill(browser, form, "person", name);
    browser.until(name, r#"return Boolean(document.querySelector("dialog .pick"))"#);
    browser.type_keys(&ENTER.to_string());
    browser.until("the end of the form", &format!(r#"return !document.querySelector("[data-testid={form}]")"#));
}

/// Waits until the open conversation has this title.
pub fn wait_for_title(browser: &mut Browser, title: &str) {
    let script =
        format!(r#"return document.querySelector("[data-testid=conversation] h1")?.innerText.trim() === {title:?}"#);
    browser.until(title, &script);
}

pub fn text(browser: &mut Browser, testid: &str) -> String {
    let script = format!(r#"return document.querySelector("[data-testid={testid}]")?.innerText"#);
    browser.until(testid, &script).as_str().expect("a text").to_owned()
}

pub fn picture(browser: &mut Browser, name: &str) {
    browser.picture(&pictures().join(format!("{name}.png")));
}

/// A private channel, which bob sees once he is a member; and a direct conversation.
fn talk_in_private(ada: &mut Browser, bob: &mut Browser, first: &str, second: &str) {
    ada.open(&format!("{first}/channels"));
    click(ada, "the dialog", &button("Create channel"));
    click(ada, "the form", r#"document.querySelector("[name=private]")"#);
    fill(ada, "new-channel", "name", "Größere Pläne");
    wait_for_title(ada, "Größere Pläne");
    ada.until(
        "a private channel",
        r#"return document.querySelector("a[aria-label='Größere Pläne, private']") !== null"#,
    );
    let secret = ada.run("return location.pathname").as_str().expect("a path").to_owned();
    bob.open(&format!("{second}{secret}"));
    bob.until("nothing", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);
    say(ada, "hush");
    wait_for(ada, &["hush"]);
    channel_action(ada, "Members");
    click(ada, "the picker", &button("Add people"));
    pick(ada, "add-member", "bob");
    ada.until("bob", r#"return document.querySelector("[data-testid=member][data-handle=bob]")?.innerText"#);
    picture(ada, "members");
    let link = format!(r#"document.querySelector("[data-testid=sidebar] a[href='{secret}']")"#);
    click(bob, "the new channel", &link);
    wait_for(bob, &["hush"]);
    // Their events do not say that bob did it.
    bob.run(
        r#"const message = `/v1/messages/${document.querySelector("[data-testid=message]").dataset.id}`;
           for (const path of ["star", "reactions?name=tada"]) fetch(`${message}/${path}`, { method: "PUT" })"#,
    );
    for mark in [".stars", "[data-testid=reaction]"] {
        ada.until(mark, &format!(r#"return Boolean(document.querySelector("{mark}"))"#));
    }
    click(bob, "a new message", &button("New message"));
    pick(bob, "direct", "ada");
    wait_for_title(bob, "ada");
    say(bob, "psst");
    wait_for(bob, &["psst"]);
    picture(bob, "direct");
    click(ada, "bob's removal", &button("Remove bob"));
    ada.until("a question", r#"return Boolean(document.activeElement.closest("[data-testid=confirm]"))"#);
    ada.type_keys(&ENTER.to_string());
    bob.until("no private channel", &format!("return !{link}"));
}

/// Opens the link for a first password, and signs in.
pub fn accept(browser: &mut Browser, link: &Value, user: &str) {
    browser.open(link["link"].as_str().expect("a link"));
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Signs in with the password.
pub fn sign_in_again(browser: &mut Browser, url: &str, user: &str) {
    browser.open(url);
    fill(browser, "signin", "handle", user);
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Waits until the cluster has stored that the user is in this channel. The sidebar shows it earlier.
pub fn wait_for_membership(browser: &mut Browser, channel: &str) {
    let script = format!(
        r#"return fetch("/v1/me").then((one) => one.json()).then((own) => own.conversations.some((one) => one.name === "{channel}"))"#
    );
    browser.until("the membership", &script);
}

/// Waits until the sidebar lists these conversations, and no others.
pub fn wait_for_sidebar(browser: &mut Browser, names: &[&str]) {
    let script = format!(
        r#"const names = [...document.querySelectorAll("[data-testid=sidebar] a[href^='/c/']")].map((one) => one.innerText.trim());
           return JSON.stringify(names) === {:?}"#,
        json!(names).to_string()
    );
    browser.until(&format!("a sidebar with {names:?}"), &script);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn people_are_shown_by_the_names_that_they_chose() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let links = ["ada", "bob"].map(|user| operator(&cluster, &["user", "add", user]));
    assert_eq!(cluster.post("general", "welcome").status, 201);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    wait_for_membership(&mut bob, "general");
    ada.open(&url("/c/general"));
    ada.until("live events", LIVE);
    say(&mut ada, "hello");
    bob.open(&url("/c/general"));
    bob.until("live events", LIVE);
    wait_for(&mut bob, &["welcome", "hello"]);

    ada.open(&url("/settings"));
    fill(&mut ada, "display-name", "display_name", "Ада Лавлейс");
    ada.until("the name", r#"return document.querySelector(".me").innerText.startsWith("Ада Лавлейс")"#);
    assert_eq!(text(&mut ada, "me"), "ada");
    let author = r#"return [...document.querySelectorAll("[data-testid=author]")].at(-1).innerText === "Ада Лавлейс""#;
    bob.until("the new name", author);
    picture(&mut bob, "names");
    for typed in ["лавл", "ada"] {
        click(&mut bob, "the switcher", r#"document.querySelector(".find")"#);
        bob.until("the field", r#"return document.activeElement?.ariaLabel === "Go to""#);
        bob.type_keys(typed);
        bob.until("ada", r#"return /^Ада Лавлейс\s+@?ada$/.test(document.querySelector("[role=option]")?.innerText)"#);
        bob.type_keys(&ENTER.to_string());
        wait_for_title(&mut bob, "Ада Лавлейс");
        bob.open(&url("/c/general"));
        wait_for_sidebar(&mut bob, &["general", "Ада Лавлейс"]);
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn people_are_invited_talk_and_are_removed() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let added = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    let [first, second] = [cluster.client_ports[0], cluster.client_ports[1]].map(|port| format!("http://{port}"));

    ada.open(added["link"].as_str().expect("a link"));
    fill(&mut ada, "signin", "password", "short");
    let refusal = ada.until("an error", r#"return document.querySelector("[role=alert]:not([hidden])")?.innerText"#);
    assert!(refusal.as_str().is_some_and(|text| text.contains("10 to 200 characters")), "{refusal}");
    picture(&mut ada, "invitation");
    fill(&mut ada, "signin", "password", PASSWORD);
    assert_eq!(text(&mut ada, "me"), "ada");

    accept(&mut bob, &operator(&cluster, &["user", "add", "bob"]), "bob");
    bob.open(&format!("{second}/c/general"));
    bob.until("no channel", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);

    // The first screen of an empty cluster suggests this name.
    ada.open(&format!("{first}/channels"));
    fill(&mut ada, "new-channel", "name", "");
    wait_for_title(&mut ada, "general");
    ada.until("live events", LIVE);
    say(&mut ada, "hello bob");
    wait_for(&mut ada, &["hello bob"]);
    // The second gateway has another port, and browsers keep cookies by host alone.
    bob.open(&format!("{second}/c/general"));
    bob.until("live events", LIVE);
    say(&mut bob, "hello ada");
    for browser in [&mut ada, &mut bob] {
        wait_for(browser, &["hello bob", "hello ada"]);
    }
    talk_in_private(&mut ada, &mut bob, &first, &second);

    bob.open(&format!("{second}/settings"));
    let tokens = bob.until("tokens", r#"return document.querySelectorAll("[data-testid=own-token]").length || null"#);
    assert_eq!(tokens, Value::from(1));
    picture(&mut bob, "settings");

    operator(&cluster, &["user", "disable", "bob"]);
    fill(&mut bob, "signin", "handle", "bob");
    picture(&mut bob, "signed-out");
    let faults: Vec<_> = ada.console().into_iter().filter(|entry| !entry.contains("Failed to load resource")).collect();
    assert!(faults.is_empty(), "{faults:?}");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_token_needs_the_password_and_a_new_password_offers_to_revoke_it() {
    let cluster = Cluster::ready(SMALL);
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let mut ada = Browser::start(LAPTOP);
    accept(&mut ada, &link, "ada");
    ada.open(&format!("http://{}/settings", cluster.client_ports[0]));
    fill(&mut ada, "token", "name", "backup");
    fill(&mut ada, "own-password", "password", "wrong");
    ada.until("a refusal", r#"return document.querySelector("dialog [role=alert]:not([hidden])")?.innerText"#);
    picture(&mut ada, "own-password");
    fill(&mut ada, "own-password", "password", PASSWORD);
    assert!(text(&mut ada, "secret").contains("Bearer lst_"));
    ada.type_keys(&ESCAPE.to_string());

    let programs = || operator(&cluster, &["token", "list", "ada"]).to_string().matches(r#""program""#).count();
    ada.run(&format!(r#"document.querySelector("[name=old]").value = "{PASSWORD}""#));
    fill(&mut ada, "password", "password", "another horse battery");
    assert!(text(&mut ada, "lasting-tokens").contains("backup"));
    picture(&mut ada, "lasting-tokens");
    click(&mut ada, "the way to keep them", &button("Keep them"));
    assert_eq!(programs(), 1);

    accept(&mut ada, &operator(&cluster, &["user", "reset", "ada"]), "ada");
    click(&mut ada, "the offer", &button("Revoke all"));
    ada.until("no dialog", r#"return !document.querySelector("dialog")"#);
    assert_eq!(programs(), 0);
}

/// Gives the form's file field a picture of 900 by 300 pixels: red, green and blue from left to right.
const CHOOSE_PICTURE: &str = r#"const canvas = new OffscreenCanvas(900, 300), pen = canvas.getContext("2d");
    ["red", "lime", "blue"].forEach((colour, at) => { pen.fillStyle = colour; pen.fillRect(at * 300, 0, 300, 300) });
    return canvas.convertToBlob().then((bytes) => {
      const [field, chosen] = [document.querySelector("[type=file]"), new DataTransfer()];
      chosen.items.add(new File([bytes], "flag.png"));
      field.files = chosen.files;
      return field.dispatchEvent(new Event("change"));
    })"#;

/// Whether the profile card has a square picture with only the green middle.
const IS_CUT: &str = r#"const image = document.querySelector("[data-testid=profile] img"), pen = new OffscreenCanvas(256, 256).getContext("2d");
    pen.drawImage(image, 0, 0);
    return image.naturalWidth === 256 && image.naturalHeight === 256 && [8, 248].every((x) => pen.getImageData(x, 8, 1, 1).data[1] > 240)"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_newcomer_brings_a_name_and_a_picture_and_is_found_by_that_name() {
    let cluster = Cluster::ready(SMALL);
    let links = ["ada", "tb", "becker"].map(|user| operator(&cluster, &["user", "add", user]));
    assert_eq!([cluster.post("general", "welcome").status, cluster.post("plans", "hello").status], [201, 201]);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let mut browser = Browser::start(LAPTOP);
    browser.open(links[1]["link"].as_str().expect("a link"));
    browser.until("the name's field", r#"return document.activeElement.name === "display_name""#);
    browser.type_keys("Tom Becker");
    browser.run(CHOOSE_PICTURE);
    browser.until("the preview", r#"return Boolean(document.querySelector(".avatar canvas"))"#);
    fill(&mut browser, "signin", "password", PASSWORD);
    text(&mut browser, "first-channels");
    click(&mut browser, "a first channel", &button("plans"));
    wait_for_membership(&mut browser, "plans");

    accept(&mut browser, &links[0], "ada");
    browser.open(&url("/people?q=tom+beck"));
    click(&mut browser, "Tom", r#"document.querySelector("[data-testid=person]:only-child[data-handle=tb] button")"#);
    browser.until("his picture", IS_CUT);
    browser.run("history.back()");
    browser.until("no card", r#"return !document.querySelector("dialog") && location.pathname === "/people""#);
    click(&mut browser, "a new message", &button("New message"));
    pick(&mut browser, "direct", "Tom Becker");
    wait_for_title(&mut browser, "Tom Becker");
}
