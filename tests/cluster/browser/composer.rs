//! Writing on the web page: the rules of Enter, suggestions, formats, drafts and the emoji picker.

use crate::support::accounts::operator;
use crate::support::browser::{ARROW_UP, Browser, ENTER, ESCAPE, LAPTOP, SHIFT, TAB};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::page::{enter, pictures, say};
use serde_json::{Value, json};

const ARROW_DOWN: char = '\u{e015}';
/// The bits of DevTools for held keys.
const CONTROL: u8 = 2;

const TOOLS: &str = r#"const one = (id) => document.querySelector(`[data-testid=${id}]`);
    const field = one("composer");
    const marked = (it) => document.getElementById(it.getAttribute("aria-activedescendant"))?.dataset.name;
    const offered = () => [...document.getElementById(field.getAttribute("aria-controls")).children].map((it) => it.dataset.name);"#;

struct Writer {
    browser: Browser,
    cluster: Cluster,
}

impl Writer {
    fn until(&mut self, what: &str, script: &str) -> Value {
        self.browser.until(what, &format!("{TOOLS}\n{script}"))
    }

    fn holds(&mut self, text: &str) {
        self.until(text, &format!("return field.value === {}", json!(text)));
    }

    /// Waits until the newest message of a channel has this stored text.
    fn sent(&self, channel: &str, text: &str) {
        eventually(text, || {
            let page = self.cluster.client(0).get(&format!("/v1/channels/{channel}/messages?order=asc")).ok()?.json;
            (page["messages"].as_array()?.last()?["text"] == text).then_some(())
        });
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_composer_sends_what_was_meant() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    operator(&cluster, &["user", "add", "tom"]);
    operator(&cluster, &["user", "add", "anna.tomlin"]);
    for channel in ["general", "random"] {
        assert_eq!(cluster.post(channel, channel).status, 201);
    }
    let mut browser = Browser::start(LAPTOP);
    enter(&mut browser, cluster.client_ports[0], "ada", "general");
    let mut ada = Writer { browser, cluster };
    the_picker_has_keys(&mut ada);
    suggestions_are_ranked_and_take_no_enter_unasked(&mut ada);
    enter_and_formats(&mut ada);
    pasted_links_and_the_limit(&mut ada);
    a_draft_stays_in_its_conversation(&mut ada);
    assert_eq!(ada.browser.console(), Vec::<String>::new());
}

fn the_picker_has_keys(ada: &mut Writer) {
    let open = |ada: &mut Writer| {
        ada.until("the button", r#"document.querySelector(".write [aria-label=Emoji]").click(); return true"#);
        ada.until("the search", r#"return one("picker").contains(document.activeElement)"#);
    };
    open(ada);
    ada.browser.type_keys(&format!("hea{ESCAPE}"));
    ada.until("no picker after one Esc", r#"return !one("picker") && document.activeElement === field"#);
    open(ada);
    ada.browser.type_keys(&format!("heart{ENTER}"));
    ada.holds(":heart: ");
    open(ada);
    ada.until("the last choice", r#"return marked(document.activeElement) === "heart""#);
    ada.browser.picture(&pictures().join("emoji.png"));
    ada.browser.type_keys(&format!("{ARROW_DOWN}{ENTER}"));
    ada.holds(":heart: :grinning: ");
    ada.browser.type_keys(&ENTER.to_string());
    ada.sent("general", ":heart: :grinning: ");
}

fn suggestions_are_ranked_and_take_no_enter_unasked(ada: &mut Writer) {
    say(&mut ada.browser, "good one :D");
    ada.sent("general", "good one :D");
    ada.browser.type_keys("thanks @tom");
    ada.until("people from the server", r#"return offered().join() === "tom,anna.tomlin" && marked(field) === "tom""#);
    ada.until("an open combobox", r#"return field.closest("[role=combobox]").ariaExpanded === "true""#);
    ada.browser.picture(&pictures().join("suggestions.png"));
    ada.browser.type_keys(&ENTER.to_string());
    ada.sent("general", "thanks @tom");

    ada.browser.type_keys("see #ran");
    ada.until("the channel", r#"return marked(field) === "random""#);
    ada.browser.type_keys(&format!("{ENTER}:tad{TAB}@to{ESCAPE}{ENTER}"));
    ada.sent("general", "see #random :tada: @to");

    ada.until("the stored message", r#"return !document.querySelector("[data-testid=message]:not([data-id])")"#);
    ada.browser.type_keys(&ARROW_UP.to_string());
    ada.until("the editor", r#"return document.activeElement === one("editor")"#);
    ada.browser.type_keys(&format!("m{ARROW_DOWN}{ENTER}{ENTER}"));
    ada.sent("general", "see #random :tada: @anna.tomlin ");
    ada.until("the composer", r#"field.focus(); return !one("editor")"#);
}

fn enter_and_formats(ada: &mut Writer) {
    ada.browser.type_keys("1. ");
    ada.browser.key_with(CONTROL, "b", 66);
    ada.browser.type_keys("one");
    ada.browser.key_with(CONTROL, "b", 66);
    ada.browser.key_with(SHIFT, "Enter", 13);
    ada.holds("1. *one*\n2. ");
    ada.browser.key_with(SHIFT, "Enter", 13);
    ada.browser.type_keys(&format!("```{ENTER}ls"));
    ada.holds("1. *one*\n```\nls\n```");
    ada.browser.key_with(CONTROL, "Enter", 13);
    ada.sent("general", "1. *one*\n```\nls\n```");

    ada.browser.type_keys("x");
    for sign in ["isComposing: true", "keyCode: 229"] {
        let event = format!(r#"new KeyboardEvent("keydown", {{ key: "Enter", {sign}, cancelable: true }})"#);
        assert_eq!(ada.until(sign, &format!("return String(field.dispatchEvent({event}))")), "true");
    }
    ada.holds("x");
}

fn pasted_links_and_the_limit(ada: &mut Writer) {
    let paste = r#"const clipboardData = new DataTransfer();
        clipboardData.setData("text/plain", " read the plan");
        clipboardData.setData("text/html", '<b> read</b> the <a href="https://a.example/">plan</a>');
        field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true })); return true"#;
    ada.until("the paste", paste);
    ada.holds("x *read* the [plan](https://a.example/)");

    ada.until("a long text", r#"field.value = "a".repeat(40001); return field.dispatchEvent(new Event("input"))"#);
    ada.browser.type_keys(&ENTER.to_string());
    let refused = r#"return field.value.length === 40001 && field.closest(".write").innerText.includes("has 40,001")"#;
    ada.until("the limit", refused);
}

fn a_draft_stays_in_its_conversation(ada: &mut Writer) {
    ada.until("the selection", "field.select(); return true");
    ada.browser.type_keys("half a thought");
    let gateway = ada.cluster.client_ports[0];
    ada.browser.open(&format!("http://{gateway}/c/random"));
    say(&mut ada.browser, "elsewhere");
    ada.sent("random", "elsewhere");
    ada.until("the way back", r#"one("sidebar").querySelector("a[href='/c/general']").click(); return true"#);
    ada.holds("half a thought");
}
