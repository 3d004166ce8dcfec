//! Accounts on the web page, in real browsers: invitation, password, removal.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP};
use crate::support::element::{button, css, field};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::page::{
    LIVE, PASSWORD, accept, open_members, pick, picture, say, text, wait_for_membership, wait_for_messages,
    wait_for_sidebar, wait_for_title,
};
use serde_json::Value;

/// A private channel, which bob sees once he is a member; and a direct conversation.
fn talk_in_private(ada: &mut Browser, bob: &mut Browser, first: &str, second: &str) {
    ada.open(&format!("{first}/channels"));
    ada.click(button("Create channel"));
    ada.click("[name=private]");
    ada.fill(field("new-channel", "name"), "Größere Pläne");
    wait_for_title(ada, "Größere Pläne");
    ada.wait_for("a[aria-label='Größere Pläne, private']");
    let secret = ada.run("return location.pathname").as_str().expect("a path").to_owned();
    bob.open(&format!("{second}{secret}"));
    bob.until("nothing", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);
    say(ada, "hush");
    wait_for_messages(ada, &["hush"]);
    open_members(ada);
    ada.click(button("Add people"));
    pick(ada, "add-member", "bob");
    ada.until("bob", r#"return document.querySelector("[data-testid=member][data-handle=bob]")?.innerText"#);
    picture(ada, "members");
    let link = css(&format!("[data-testid=sidebar] a[href='{secret}']"));
    bob.click(link.clone());
    wait_for_messages(bob, &["hush"]);
    // Their events do not say that bob did it.
    bob.run(
        r#"const message = `/v1/messages/${document.querySelector("[data-testid=message]").dataset.id}`;
           for (const path of ["star", "reactions?name=tada"]) fetch(`${message}/${path}`, { method: "PUT" })"#,
    );
    for mark in [".stars", "[data-testid=reaction]"] {
        ada.until(mark, &format!(r#"return Boolean(document.querySelector("{mark}"))"#));
    }
    bob.click(button("New message"));
    pick(bob, "direct", "ada");
    wait_for_title(bob, "ada");
    say(bob, "psst");
    wait_for_messages(bob, &["psst"]);
    picture(bob, "direct");
    ada.click(button("Remove bob"));
    ada.until("a question", r#"return Boolean(document.activeElement.closest("[data-testid=confirm]"))"#);
    ada.type_keys(&ENTER.to_string());
    bob.wait_for_no(link);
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
    wait_for_messages(&mut bob, &["welcome", "hello"]);

    ada.open(&url("/settings"));
    ada.fill(field("display-name", "display_name"), "Ада Лавлейс");
    ada.until("the name", r#"return document.querySelector(".me").innerText.startsWith("Ада Лавлейс")"#);
    assert_eq!(text(&mut ada, "me"), "ada");
    let author = r#"return [...document.querySelectorAll("[data-testid=author]")].at(-1).innerText === "Ада Лавлейс""#;
    bob.until("the new name", author);
    picture(&mut bob, "names");
    for typed in ["лавл", "ada"] {
        bob.click(".find");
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
    ada.fill(field("signin", "password"), "short");
    let refusal = ada.until("an error", r#"return document.querySelector("[role=alert]:not([hidden])")?.innerText"#);
    assert!(refusal.as_str().is_some_and(|text| text.contains("10 to 200 characters")), "{refusal}");
    picture(&mut ada, "invitation");
    ada.fill(field("signin", "password"), PASSWORD);
    assert_eq!(text(&mut ada, "me"), "ada");

    accept(&mut bob, &operator(&cluster, &["user", "add", "bob"]), "bob");
    bob.open(&format!("{second}/c/general"));
    bob.until("no channel", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);

    // The first screen of an empty cluster suggests this name.
    ada.open(&format!("{first}/channels"));
    ada.fill(field("new-channel", "name"), "");
    wait_for_title(&mut ada, "general");
    ada.until("live events", LIVE);
    say(&mut ada, "hello bob");
    wait_for_messages(&mut ada, &["hello bob"]);
    // The second gateway has another port, and browsers keep cookies by host alone.
    bob.open(&format!("{second}/c/general"));
    bob.until("live events", LIVE);
    say(&mut bob, "hello ada");
    for browser in [&mut ada, &mut bob] {
        wait_for_messages(browser, &["hello bob", "hello ada"]);
    }
    talk_in_private(&mut ada, &mut bob, &first, &second);

    bob.open(&format!("{second}/settings"));
    let tokens = bob.until("tokens", r#"return document.querySelectorAll("[data-testid=own-token]").length || null"#);
    assert_eq!(tokens, Value::from(1));
    picture(&mut bob, "settings");

    operator(&cluster, &["user", "disable", "bob"]);
    bob.fill(field("signin", "handle"), "bob");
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
    ada.fill(field("token", "name"), "backup");
    ada.fill(field("own-password", "password"), "wrong");
    ada.until("a refusal", r#"return document.querySelector("dialog [role=alert]:not([hidden])")?.innerText"#);
    picture(&mut ada, "own-password");
    ada.fill(field("own-password", "password"), PASSWORD);
    assert!(text(&mut ada, "secret").starts_with("lst_"));
    picture(&mut ada, "new-token");
    assert!(operator(&cluster, &["token", "list", "ada"]).to_string().contains(r#""scope":"post""#));
    ada.type_keys(&ESCAPE.to_string());

    let programs = || operator(&cluster, &["token", "list", "ada"]).to_string().matches(r#""program""#).count();
    ada.click(button("Change password"));
    ada.run(&format!(r#"document.querySelector("[name=old]").value = "{PASSWORD}""#));
    ada.fill(field("password", "password"), "another horse battery");
    assert!(text(&mut ada, "lasting-tokens").contains("backup"));
    picture(&mut ada, "lasting-tokens");
    ada.click(button("Keep them"));
    assert_eq!(programs(), 1);

    accept(&mut ada, &operator(&cluster, &["user", "reset", "ada"]), "ada");
    ada.click(button("Revoke all"));
    ada.wait_for_no("dialog");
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
    browser.wait_for(".avatar canvas");
    browser.fill(field("signin", "password"), PASSWORD);
    text(&mut browser, "first-channels");
    browser.click(button("plans"));
    wait_for_membership(&mut browser, "plans");

    accept(&mut browser, &links[0], "ada");
    browser.open(&url("/people?q=tom+beck"));
    browser.click("[data-testid=person]:only-child[data-handle=tb] button");
    browser.until("his picture", IS_CUT);
    browser.run("history.back()");
    browser.until("no card", r#"return !document.querySelector("dialog") && location.pathname === "/people""#);
    browser.click(button("New message"));
    pick(&mut browser, "direct", "Tom Becker");
    wait_for_title(&mut browser, "Tom Becker");
}
