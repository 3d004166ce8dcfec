//! Channels on the web page, in real browsers: the list of all, joining, details and the archive.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, ESCAPE, LAPTOP};
use crate::support::element::{button, field};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::page::{
    LIVE, accept, enter, open_details, open_members, pick, picture, say, sign_in_again, text, wait_for_membership,
    wait_for_messages, wait_for_sidebar, wait_for_title,
};
use crate::support::slack::webhook;
use serde_json::json;

const COMPOSER: &str = r#"const one = document.querySelector("[data-testid=composer]"); return JSON.stringify([one?.readOnly, one?.value])"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_channel_is_described_and_archived_while_others_watch() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let links = [&["ada", "--admin"][..], &["bob"]].map(|user| operator(&cluster, &[&["user", "add"], user].concat()));
    assert_eq!([cluster.post("general", "welcome").status, cluster.post("random", "hello").status], [201, 201]);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    for browser in [&mut ada, &mut bob] {
        wait_for_membership(browser, "general");
        browser.open(&url("/c/general"));
        browser.until("live events", LIVE);
        wait_for_sidebar(browser, &["general"]);
    }

    // Another tab of this browser has a draft.
    bob.run(r#"localStorage.setItem("lockstep:draft:bob:general", '"from a tab"')"#);
    open_details(&mut ada);
    ada.fill(field("describe", "title"), "Für alle");
    open_details(&mut ada);
    ada.fill(field("describe", "topic"), "<b>Releases</b> and lunch");
    let topic = r#"return document.querySelector("[data-testid=topic]")?.innerText === "<b>Releases</b> and lunch""#;
    bob.until("the topic", topic);
    wait_for_sidebar(&mut bob, &["Für alle"]);
    wait_for_title(&mut bob, "Für alle");
    open_details(&mut bob);
    let details = text(&mut bob, "details");
    assert!(details.contains("#general") && !details.contains("Archive"), "{details}");
    bob.type_keys(&ESCAPE.to_string());

    bob.click(".team .switch");
    bob.click(button("Pinned"));
    bob.until("the stars", r#"return document.querySelector("main h1")?.innerText === "Pinned""#);
    assert_eq!(bob.run(r#"return localStorage.getItem("lockstep:draft:bob:general")"#), r#""from a tab""#);
    bob.run(r#"localStorage.removeItem("lockstep:draft:bob:general")"#);
    bob.open(&url("/c/general"));
    bob.until("live events", LIVE);

    bob.run(r#"document.querySelector("[data-testid=composer]").focus()"#);
    bob.type_keys("half a tho");
    open_details(&mut ada);
    picture(&mut ada, "details");
    webhook(&cluster, &["general"]);
    operator(&cluster, &["app", "add", "deploy", "--reach", "team"]);
    let add = r#"return fetch("/v1/channels/general/members", { method: "POST",
        headers: { "Content-Type": "application/json" }, body: '{"handle": "deploy"}' }).then((answer) => answer.status)"#;
    assert_eq!(ada.run(add), 201);
    ada.click(button("Archive channel"));
    let question = text(&mut ada, "confirm");
    assert!(
        question.contains("cuts off the webhook “webhook” from") && question.contains("app “deploy”"),
        "{question}"
    );
    picture(&mut ada, "archive-question");
    ada.click("[data-testid=confirm] .primary");
    let is = |state: &str| format!("{COMPOSER} === {:?}", state);
    bob.until("a composer that takes no text", &is(r#"[true,"half a tho"]"#));
    wait_for_sidebar(&mut bob, &[]);
    picture(&mut bob, "archived");
    assert_eq!(text(&mut bob, "archived"), "This channel is archived. Nobody can write here.");
    bob.open(&url("/channels"));
    let archive = r#"return /^Für alle\s+#general.*<b>Releases<.b> and lunch$/.test(document.querySelector("[data-testid=archive]").innerText)"#;
    bob.until("the archive", archive);
    picture(&mut bob, "channels");
    bob.open(&url("/c/general"));
    bob.until("the draft", &is(r#"[true,"half a tho"]"#));
    open_details(&mut ada);
    ada.click(button("Unarchive channel"));
    bob.until("a composer", &is(r#"[false,"half a tho"]"#));
    wait_for_sidebar(&mut bob, &["Für alle"]);
}

/// Holds back the socket's next answer to `GET /v1/me/changes`, until the test calls `release()`.
const HOLD_OWN_CONVERSATIONS: &str = r#"const { send } = WebSocket.prototype;
    WebSocket.prototype.send = function (text) {
      const { n, path } = JSON.parse(text);
      if (path?.startsWith("/v1/me/changes")) {
        WebSocket.prototype.send = send;
        this.addEventListener("message", (event) => {
          if (window.isHeld || JSON.parse(event.data).n !== n) return;
          event.stopImmediatePropagation();
          window.release = () => this.dispatchEvent(new MessageEvent("message", { data: event.data }));
          window.isHeld = true;
        }, { capture: true });
      }
      send.call(this, text);
    }"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_second_browser_shows_the_channels_that_the_first_one_joined() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let link = operator(&cluster, &["user", "add", "ada"]);
    for channel in ["general", "plans", "random"] {
        assert_eq!(cluster.post(channel, channel).status, 201);
    }
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut first, mut second) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    // The cluster is still open, so this browser keeps the list.
    enter(&mut first, cluster.client_ports[0], "ada", "random");
    wait_for_sidebar(&mut first, &["general", "random"]);
    operator(&cluster, &["auth", "on"]);
    // The page reloads itself now, which would cancel the next navigation.
    text(&mut first, "signin");
    accept(&mut first, &link, "ada");
    wait_for_membership(&mut first, "general");
    wait_for_membership(&mut first, "random");
    first.open(&url("/c/general"));
    wait_for_sidebar(&mut first, &["general", "random"]);

    sign_in_again(&mut second, &url("/"), "ada");
    wait_for_sidebar(&mut second, &["general", "random"]);
    second.until("live events", LIVE);
    second.open(&url("/c/plans"));
    second.click(button("Join"));
    wait_for_sidebar(&mut first, &["general", "plans", "random"]);
    open_details(&mut first);
    first.click(button("Leave channel"));
    wait_for_sidebar(&mut second, &["plans", "random"]);

    // The second browser joins a channel while an older list of its channels is on the way.
    second.until("live events", LIVE);
    second.run(HOLD_OWN_CONVERSATIONS);
    second.run(r#"fetch("/v1/channels/random/members?user=ada", { method: "DELETE" })"#);
    second.until("the older list", "return window.isHeld === true");
    second.run(r#"history.pushState(null, "", "/c/general"); dispatchEvent(new Event("popstate"))"#);
    second.click(button("Join"));
    wait_for_sidebar(&mut first, &["general", "plans"]);
    // Events come in order, so this message shows that the event of the join has arrived.
    first.open(&url("/c/general"));
    say(&mut first, "joined");
    wait_for_messages(&mut second, &["general", "joined"]);
    second.run("release()");
    wait_for_sidebar(&mut second, &["general", "plans"]);
}

/// Waits until the list of channels shows these, and no others.
fn wait_for_list(browser: &mut Browser, names: &[&str]) {
    let all = r#"[...document.querySelectorAll("[data-testid=result]")].map((one) => one.innerText.trim())"#;
    let script = format!("return JSON.stringify({all}) === {:?}", json!(names).to_string());
    browser.until(&format!("a list with {names:?}"), &script);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_list_of_channels_is_renewed_on_focus_and_a_creator_looks_after_a_channel() {
    let cluster = Cluster::ready(SMALL);
    let links = ["ada", "bob"].map(|user| operator(&cluster, &["user", "add", user]));
    assert_eq!(cluster.post("general", "welcome").status, 201);
    operator(&cluster, &["auth", "on"]);
    let mut ada = Browser::start(LAPTOP);
    accept(&mut ada, &links[0], "ada");
    wait_for_membership(&mut ada, "general");
    ada.open(&format!("http://{}/channels", cluster.client_ports[0]));
    ada.until("live events", LIVE);
    wait_for_list(&mut ada, &["general"]);
    ada.run(r#"return fetch("/v1/channels/lunch", { method: "PUT" }).then(({ status }) => status)"#);
    ada.run(r#"dispatchEvent(new Event("focus"))"#);
    wait_for_list(&mut ada, &["general", "lunch"]);
    ada.run(r#"document.querySelector("main [type=search]").focus()"#);
    ada.type_keys("lun");
    wait_for_list(&mut ada, &["lunch"]);

    ada.click(button("Create channel"));
    ada.fill(field("new-channel", "name"), "Design Thinking");
    wait_for_title(&mut ada, "design-thinking");
    open_details(&mut ada);
    ada.fill(field("describe", "name"), "lunch");
    ada.until("a refusal at the name", r#"return document.querySelector("[name=name]").ariaInvalid === "true""#);
    ada.fill(field("describe", "name"), "design");
    wait_for_sidebar(&mut ada, &["design", "general"]);
    open_members(&mut ada);
    ada.click(button("Add people"));
    pick(&mut ada, "add-member", "Bob");
    ada.wait_for("[data-testid=member][data-handle=bob]");
}
