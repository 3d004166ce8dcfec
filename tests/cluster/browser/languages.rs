//! The page in other languages: the choice of a language, and room for longer texts.

use super::screens::{DIALOGS, SCREENS, Screen, with_team};
use crate::support::accounts::{Person, closed, operator};
use crate::support::browser::{Browser, ESCAPE, LAPTOP, PHONE};
use crate::support::call_page::{plug_in, team_in_browsers};
use crate::support::callers::CALL_SETTINGS;
use crate::support::element::{button, css, field, named};
use crate::support::harness::SMALL_WITH_EDITS;
use crate::support::page::{LIVE, PASSWORD, accept, url};
use serde_json::{Value, json};

/// The scripts for the steps of a call, from its ring on, and a selector of each result.
const CALL_SCREENS: &[(&[&str], &str)] = &[
    (&[], "[data-testid=ring]"),
    (&["press('Join the call')"], "[data-testid=call-dock][data-state=connected]"),
    (&["press('Expand the call')"], "[data-testid=stage] [data-user=ada]"),
    (&["press('Mute')", "press('Start camera')", "press('Share')"], "[data-testid=stage] .share.on"),
    (&["press('Minimise')"], "[data-testid=call][data-state=running]"),
];

/// `press` takes the English name. It compares names without the accents, doubled vowels and signs of `en-XA`.
const TOOLS: &str = r#"const bare = (text) => text.normalize("NFD").replace(/[^a-z]/gi, "").replace(/(.)\1+/g, "$1");
    const press = (name) => [...document.querySelectorAll("button, [role=menuitem]")]
      .findLast((it) => bare(it.ariaLabel ?? it.textContent).startsWith(bare(name))).click();
    const go = (href) => {
      const link = document.body.appendChild(Object.assign(document.createElement("a"), { href }));
      link.click();
      link.remove();
    };"#;

/// Defines `texts`, the visible text nodes. An element of one pixel is only for screen readers.
const TEXTS: &str = r#"document.getAnimations().forEach((it) => it.cancel());
    const around = (element) => element ? [element, ...around(element.parentElement)] : [];
    const isTiny = (it) => it.getClientRects().length > 0 && it.getBoundingClientRect().width <= 1;
    const describe = (node) => `${JSON.stringify(node.data)} in ` +
      around(node.parentElement).slice(0, 3).map((it) => [it.localName, ...it.classList].join(".")).join(" < ");
    const root = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body;
    const texts = [root, ...root.querySelectorAll("*")]
      .filter((it) => it.checkVisibility({ visibilityProperty: true }) && !around(it).some(isTiny))
      .flatMap((it) => [...it.childNodes].filter((node) => node instanceof Text && node.data.trim()));"#;

/// Lists the texts of controls that leave their control, a clipping box or the viewport.
/// A person can reach all of a box that scrolls sideways, unless that box is a whole screen or dialog.
const CUT_OFF: &str = r#"const CONTROLS = "button, a, summary, label, th, h1, [role=menuitem], [role=tab]";
    const isCut = (node) => {
      const range = new Range();
      range.selectNodeContents(node);
      const { left, right, top, bottom } = range.getBoundingClientRect();
      const control = node.parentElement.closest(CONTROLS);
      const frame = control.getBoundingClientRect();
      if (control.matches("button, .button") && (top < frame.top - 1 || bottom > frame.bottom + 1)) return true;
      for (const it of around(node.parentElement)) {
        const [{ overflowX, display, position, webkitLineClamp }, box] = [getComputedStyle(it), it.getBoundingClientRect()];
        if (display === "contents") continue;
        if (overflowX === "auto" && !it.matches(".scroll, dialog, dialog > *")) return false;
        const isFrame = it === control || it.matches(".call-dock") || overflowX !== "visible";
        if (isFrame && (left < box.left - 1 || right > box.right + 1)) return true;
        if (webkitLineClamp !== "none" && bottom > box.bottom + 2) return true;
        if (position === "fixed") break;
      }
      return left < -1 || right > document.documentElement.clientWidth + 1;
    };
    // The line above a result quotes a message, and is cut on purpose.
    return texts.filter((node) => /[[\]]/.test(node.data) && !node.parentElement.closest(".where"))
      .filter((node) => node.parentElement.closest(CONTROLS) && isCut(node))
      .map((node) => `cut off: ${describe(node)}`)"#;

/// Lists the texts with words outside all brackets. A sentence may span several nodes, so the depth carries over.
const UNTRANSLATED: &str = r#"const THEIRS = "code, kbd, time, .avatar, [data-testid=search] dt, [data-testid=text], " +
      "[data-testid=machine] :is(h2, h3), [data-testid=problem] [lang=en]";
    const NAMES = /\b(ada|bob|admin|operator|webhook|general|news|leads|Hallo|Danke|lockstep:bot|Lockstep)\b/gi;
    const dates = [...Array(12).keys()].flatMap((at) => ["long", "short"].flatMap((form) =>
      new Date(2024, at, at + 1).toLocaleDateString("en", { month: form, weekday: form }).split(" ")));
    const days = [...Array(7).keys()].flatMap((at) =>
      ["long", "short"].map((weekday) => new Date(2024, 0, at + 1).toLocaleDateString("en", { weekday })));
    const FROM_INTL = new Set([...dates, ...days, "Sept", "and", "UTC"]);
    let depth = 0;
    const outside = (text) => [...text].filter((sign) => (depth += (sign === "[") - (sign === "]")) === 0).join("");
    const hasWords = (text) => text.replace(NAMES, "").match(/[a-z]{3,}/gi)?.some((word) => !FROM_INTL.has(word));
    return texts.filter((node) => !node.parentElement.closest(THEIRS) && hasWords(outside(node.data)))
      .map((node) => `untranslated: ${describe(node)}`)"#;

const HAS_GERMAN_SESSION: &str =
    r#"return fetch("/v1/session").then((it) => it.json()).then((it) => it.browser_language === "de")"#;

fn german_browser() -> Browser {
    Browser::start_with(LAPTOP, &["--accept-lang=de-DE,de"])
}

fn wait_for_language(browser: &mut Browser, tag: &str) {
    browser.until(tag, &format!("return document.documentElement.lang === {tag:?}"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_page_takes_the_language_of_the_browser_and_then_that_of_the_account() {
    let (cluster, _) = closed(SMALL_WITH_EDITS);
    let address = url(cluster.client_ports[0]);
    let mut first = german_browser();
    accept(&mut first, &operator(&cluster, &["user", "reset", "bob"]), "bob");
    first.open(&format!("{address}/settings"));
    first.wait_for(css("main h1").showing("Einstellungen"));
    first.until("the browser's language in the session", HAS_GERMAN_SESSION);

    first.until("the choice", r#"return document.querySelector("[name=language]")?.checkVisibility()"#);
    first.run(r#"Object.assign(document.querySelector("[name=language]"), { value: "ja" }).dispatchEvent(new Event("change"))"#);
    first.click("[data-testid=confirm] .primary");
    first.wait_for(css("main h1").showing("設定"));
    drop(first);

    let mut second = german_browser();
    second.open(&format!("{address}/settings"));
    second.fill(field("signin", "handle"), "bob");
    second.fill(field("signin", "password"), "not the password");
    second.wait_for(css("[data-testid=signin]").showing("Der Benutzername oder das Passwort ist falsch."));
    // Enter in the name's field would send the wrong password again, and a busy form ignores the next Enter.
    second.fill(field("signin", "password"), PASSWORD);
    wait_for_language(&mut second, "ja");
    second.wait_for(css("main h1").showing("設定"));

    // The server refuses in English, so the Japanese words must come from the page.
    second.click(button("パスワードを変更"));
    second.wait_for("[name=old]");
    second.run(r#"document.querySelector("[name=old]").value = "not the password""#);
    second.fill("form:has([name=old]) [autocomplete=new-password]", "another horse battery");
    second.wait_for(css("form:has([name=old])").showing("パスワードが正しくありません。"));
}

/// Runs the scripts, waits for `selector`, and returns the faults of the page's texts.
fn faults_after(browser: &mut Browser, scripts: &[&str], selector: &str) -> Vec<String> {
    for script in scripts {
        browser.until(script, &format!("{TOOLS}\n{script}; return true"));
    }
    browser.wait_for(selector);
    let found = [CUT_OFF, UNTRANSLATED].map(|check| browser.run(&format!("{TEXTS}\n{check}")));
    let found = found.iter().flat_map(|list| list.as_array().expect("a list")).filter_map(Value::as_str);
    found.map(|fault| format!("{scripts:?}: {fault}")).collect()
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn longer_texts_fit_their_controls_and_none_is_untranslated() {
    with_team(walk_with_longer_texts);
}

fn walk_with_longer_texts(browser: &mut Browser) {
    browser.run(r#"localStorage["lockstep:language"] = '"en-XA"'"#);

    let mut report = Vec::new();
    for look in [LAPTOP, PHONE] {
        browser.look_like(look);
        browser.reload();
        wait_for_language(browser, "en-XA");
        browser.until("live events", LIVE);
        let mut faults = Vec::new();
        for Screen { path, ready } in SCREENS {
            faults.extend(faults_after(browser, &[&format!("go('{path}')")], ready));
        }
        for (scripts, selector) in DIALOGS {
            faults.extend(faults_after(browser, scripts, selector));
            browser.type_keys(&ESCAPE.to_string());
            browser.wait_for_no("dialog");
        }
        report.extend(faults.iter().map(|fault| format!("{} px, {fault}", look.width)));
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn longer_texts_fit_in_a_call_and_none_is_untranslated() {
    let (cluster, [mut ada, mut bob], token) = team_in_browsers(CALL_SETTINGS);
    let direct = Person(&cluster, &token).does("POST", "/v1/conversations", &json!({ "members": ["bob"] }));
    let direct = direct["channel"]["name"].as_str().expect("a name");
    ada.click(format!("[data-row={direct:?}] a").as_str());
    ada.wait_for(named("main", "bob"));
    bob.run(r#"localStorage["lockstep:language"] = '"en-XA"'"#);
    bob.open(&format!("{}/c/{direct}", url(cluster.client_ports[0])));
    wait_for_language(&mut bob, "en-XA");
    bob.until("live events", LIVE);
    plug_in(&mut bob, 900, "#00ff00");
    ada.click(button("Start a call"));
    bob.wait_for("[data-testid=call][data-state=running]");

    let mut report = Vec::new();
    for (scripts, selector) in CALL_SCREENS {
        bob.look_like(LAPTOP);
        report.extend(faults_after(&mut bob, scripts, selector));
        bob.look_like(PHONE);
        report.extend(faults_after(&mut bob, &[], "main").iter().map(|fault| format!("phone, {selector}, {fault}")));
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
}
