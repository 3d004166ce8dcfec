//! Edits, deletions and reactions on the web page, in two browsers at two gateways.

use crate::support::accounts::operator;
use crate::support::browser::{ARROW_UP, Browser, ENTER, ESCAPE, LAPTOP};
use crate::support::element::{Element, button, script};
use crate::support::harness::{Cluster, TWO_GATEWAYS};
use crate::support::page::{LIVE, accept, pictures, say, wait_for_messages};
use serde_json::{Value, json};

/// The message at a place, counted from the newest.
fn message_at(place: usize) -> Element {
    script(&format!(r#"[...document.querySelectorAll("[data-testid=message]")].at(-{place})"#))
}

/// Opens the menu of a message, and returns its entries.
fn menu_of(browser: &mut Browser, place: usize) -> Value {
    browser.click(message_at(place).tool("More actions"));
    let entries = r#"const all = [...document.querySelectorAll("[role=menuitem]")]; return all.length > 0 && all.map((one) => one.innerText)"#;
    browser.until("its entries", entries)
}

/// Types another text into the open editor.
fn rewrite(browser: &mut Browser, text: &str) {
    // The page sets the cursor when it gives the editor the focus.
    let focused = r#"const one = document.querySelector("[data-testid=editor]");
                     if (!one || document.activeElement !== one) return false;
                     one.select(); return true"#;
    browser.until("the editor", focused);
    browser.type_keys(&format!("{text}{ENTER}"));
}

/// Ada picks a reaction, and bob joins in with a click.
fn react(ada: &mut Browser, bob: &mut Browser) {
    ada.click(message_at(2).tool("React"));
    ada.until("its field", r#"return document.activeElement === document.querySelector("[data-testid=picker] input")"#);
    ada.picture(&pictures().join("picker.png"));
    ada.type_keys(&format!("tad{ENTER}"));
    let reaction = |count: u8| {
        format!(
            r#"return document.querySelector("[data-testid=reaction][data-name=tada]")?.dataset.count === "{count}""#
        )
    };
    for browser in [&mut *ada, &mut *bob] {
        browser.until("the reaction", &reaction(1));
    }
    bob.click("[data-testid=reaction]");
    for browser in [&mut *ada, &mut *bob] {
        browser.until("both reactions", &reaction(2));
    }
    ada.picture(&pictures().join("reactions.png"));
}

/// An edit from another window is not overwritten without a warning.
fn edit_what_was_changed(ada: &mut Browser, bob: &mut Browser) {
    bob.run(r#"document.querySelector("[data-testid=composer]").focus()"#);
    bob.type_keys(&ARROW_UP.to_string());
    bob.until("the editor", r#"return document.querySelector("[data-testid=editor]")?.value === "a secret""#);
    bob.picture(&pictures().join("editor.png"));
    bob.run(
        r#"const id = [...document.querySelectorAll("[data-testid=message]")].at(-1).dataset.id;
           fetch(`/v1/messages/${id}`, { method: "PATCH", body: JSON.stringify({ text: "from a phone" }) })"#,
    );
    wait_for_messages(ada, &["welcome", "hello, all", "from a phone"]);
    rewrite(bob, "from a desk");
    let alert = r#"return document.querySelector(".editor [role=alert]:not([hidden])")?.innerText"#;
    let told = bob.until("a warning", alert);
    assert!(told.as_str().is_some_and(|told| told.contains("another window")), "{told}");
    rewrite(bob, "from a desk");
    wait_for_messages(ada, &["welcome", "hello, all", "from a desk"]);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn edits_deletions_and_reactions_are_live_on_both_sides_and_after_a_reload() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let links = [&["ada", "--admin"][..], &["bob"]].map(|user| operator(&cluster, &[&["user", "add"], user].concat()));
    assert_eq!(cluster.post("general", "welcome").status, 201);
    operator(&cluster, &["auth", "on"]);
    let url = |gateway: usize| format!("http://{}/c/general", cluster.client_ports[gateway]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    ada.open(&url(0));
    bob.open(&url(1));
    for browser in [&mut ada, &mut bob] {
        browser.until("live events", LIVE);
    }
    say(&mut bob, "helo");
    say(&mut bob, "a secret");
    wait_for_messages(&mut ada, &["welcome", "helo", "a secret"]);

    menu_of(&mut bob, 2);
    bob.click(button("Edit"));
    rewrite(&mut bob, "hello, all");
    for browser in [&mut ada, &mut bob] {
        wait_for_messages(browser, &["welcome", "hello, all", "a secret"]);
        browser.until("the mark", r#"return document.querySelector("[data-testid=edited]")?.innerText === "edited""#);
    }
    let entries = menu_of(&mut ada, 2);
    let has = |entry: &str| entries.as_array().is_some_and(|entries| entries.contains(&json!(entry)));
    assert!(has("Delete") && !has("Edit"), "only its author edits a message: {entries}");
    ada.type_keys(&ESCAPE.to_string());

    react(&mut ada, &mut bob);
    edit_what_was_changed(&mut ada, &mut bob);
    menu_of(&mut ada, 1);
    ada.click(button("Delete"));
    ada.wait_for("[data-testid=confirm]");
    ada.type_keys(&ENTER.to_string());
    let deleted = r#"return document.querySelector("[data-testid=message]") && !document.querySelector("[data-state=deleted]")
                     && !document.body.innerText.includes("from a desk")"#;
    for browser in [&mut ada, &mut bob] {
        browser.until("the deletion", deleted);
    }
    ada.picture(&pictures().join("deleted.png"));
    for browser in [&mut ada, &mut bob] {
        browser.reload();
        browser.until("the same after a reload", deleted);
    }
}
