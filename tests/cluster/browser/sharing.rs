//! Forwards, quotes and link previews, and the other actions on a message.

use crate::support::axe::Audit;
use crate::support::browser::{ESCAPE, PHONE};
use crate::support::element::{POINT_AT_MESSAGES, button, css, field, last, named, script};
use crate::support::gate::eventually;
use crate::support::harness::{Plan, SMALL};
use crate::support::page::{LIVE, say, sign_in_again, url};
use crate::support::team::{Team, row};
use crate::support::times::in_seconds;
use crate::support::web_site::WebSite;
use serde_json::{Value, json};

/// A private channel of bob and these people.
fn private(team: &Team, title: &str, members: &[&str]) -> String {
    let opened = team.ask("POST", "/v1/conversations", &json!({ "title": title, "members": members }));
    opened["channel"]["name"].as_str().expect("a key").to_owned()
}

fn link(team: &Team, channel: &str, id: &str) -> String {
    format!("{}/c/{channel}/{id}", url(team.cluster.client_ports[0]))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_linked_message_is_quoted_only_for_its_readers_and_opens_in_the_same_page() {
    let mut team = Team::start();
    let (secret, shared) = (private(&team, "secret", &[]), private(&team, "shared", &["ada"]));
    let sources = [("support", "<b>in the open</b>"), (&secret, "the budget"), (&shared, "the plan")];
    let ids = sources.map(|(channel, text)| team.say(channel, text));
    for ((channel, _), id) in sources.iter().zip(&ids) {
        team.say("general", &format!("see {}", link(&team, channel, id)));
    }
    team.join("general");
    let hidden = format!("see {}", link(&team, &secret, &ids[1]));
    team.until("two quotes", &format!("return texts().join() === {:?}", format!("see,{hidden},see")));
    team.until(
        "their texts",
        r#"const [open, plan] = all("quote").map((it) => it.innerText);
        return open.includes("<b>in the open</b>") && plan.includes("the plan") && !document.body.innerText.includes("budget")"#,
    );
    team.pictures("quotes");

    team.ask("DELETE", &format!("/v1/channels/{shared}/members?user=ada"), &Value::Null);
    team.until("no quote of a channel that she has left", r#"return all("quote").length === 1"#);
    team.ask("PATCH", &format!("/v1/messages/{}", ids[0]), &json!({ "text": "edited" }));
    team.until("the edit", r#"return one("quote").innerText.includes("edited")"#);

    team.ada.run("window.isSamePage = true");
    team.ada.click("[data-testid=quote]");
    team.until("the message", r#"return window.isSamePage && message("edited").matches(".target")"#);
    team.ada.run("history.back()");
    team.ada.click("[data-testid=text] a");
    team.until("the refusal, in the same page", r#"return window.isSamePage && one("missing")"#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_forward_is_a_copy_and_one_from_a_private_conversation_asks_first() {
    let mut team = Team::start();
    team.read_and_leave("launch");
    let hiring = private(&team, "hiring", &["ada"]);
    let (open, closed) = (team.say("support", "@ada does the code work on gift cards?"), team.say(&hiring, "an offer"));
    team.say("launch", "not seen yet");
    team.open("/c/support");
    team.act(&open, "Forward");
    team.ada.fill(field("forward", "find"), "laun");
    team.ada.wait_for(button("Forward to #launch"));
    team.pictures("forward");
    team.ada.fill(field("forward", "comment"), "a < b");
    let commented = team.wait_until_stored("launch", "a < b");
    assert_eq!(commented["forwarded"]["id"], *open);
    team.ada.wait_for_no("[data-testid=forward]");

    team.go(&format!("/c/{hiring}"));
    team.act(&closed, "Forward");
    team.ada.click(named("label.option", "launch"));
    for answer in ["Cancel", "Forward"] {
        team.ada.click(button("Forward to #launch"));
        team.ada.wait_for(css("[data-testid=confirm]").showing("from #hiring"));
        team.ada.click(button(answer));
        team.ada.wait_for_no("[data-testid=confirm]");
    }
    team.wait_until_stored("launch", "Forwarded message");
    team.wait_until_unread("launch", true);
    team.go("/c/launch");
    team.until(
        "both cards",
        r##"const [open, closed, more] = all("forwarded").map((it) => it.innerText);
        return open.includes("Forwarded from #support") && closed.includes("an offer") && !closed.includes("hiring") && !more
          && texts().join() === "first,not seen yet,a < b""##,
    );
    team.pictures("forwarded");

    team.act(commented["id"].as_str().expect("an id"), "Forward");
    team.until("the inner text", r#"return all("forward").some((it) => it.textContent.includes("gift cards"))"#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn files_go_along_with_a_forward_and_one_is_removed_from_its_message() {
    let mut team = Team::start();
    team.read_and_leave("launch");
    let files = ["a.json", "b.json"].map(|name| {
        team.ask("POST", &format!("/v1/channels/elsewhere/files?name={name}"), &json!([1]))["file"]["id"].clone()
    });
    let id = team.post("elsewhere", &json!({ "text": "a.json, b.json", "files": files }));

    team.act(&id, "Forward");
    team.ada.click(named("label.option", "launch"));
    team.pictures("forward-files");
    team.ada.run(
        r#"const send = fetch;
        window.isHeld = () => !dispatchEvent(new Event("beforeunload", { cancelable: true }));
        window.fetch = (url, options) => {
          if (`${url}`.includes("/copies")) window.wasHeld = isHeld();
          return send(url, options);
        }"#,
    );
    team.ada.click(button("Forward to #launch"));
    team.ada.wait_for_no("[data-testid=forward]");
    assert_eq!(
        team.ada.run("return [wasHeld, isHeld()]"),
        json!([true, false]),
        "only a running forward holds the tab"
    );

    team.act(&id, "Remove a file");
    team.ada.wait_for(button("Remove b.json"));
    team.pictures("remove-file");
    team.ada.click(button("Remove b.json"));
    team.ada.click(named("[data-testid=confirm] button", "Remove"));
    team.wait_until_stored("elsewhere", "a.json");
    team.until("one file", r#"return all("file").length === 1 && texts().join() === "hello""#);

    team.go("/c/launch");
    team.until(
        "both copies",
        r#"return all("file").length === 2 && !/not forwarded/.test(one("forwarded").innerText)"#,
    );
    team.pictures("forwarded-files");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_message_is_saved_in_private_and_shows_its_reminder() {
    let mut team = Team::start();
    let id = team.say("general", "sign this");
    team.join("general");
    team.ada.click(css(&row(&id)).tool("Save for later"));
    team.until("the mark", r#"return one("saved").innerText === "Saved""#);
    team.act(&id, "Remind me");
    team.ada.click(script(
        r#"[...document.querySelectorAll("[data-testid=times] .option")].find((it) => it.innerText.startsWith("Tomorrow"))"#,
    ));
    team.until("the time", r#"return /^Saved · Tomorrow, 9:00/.test(one("saved").innerText)"#);
    assert_eq!(team.wait_until_stored("general", "sign this")["starred_by"], json!([]));
    team.ada.click_with_mouse(css(&row(&id)));
    team.ada.click_with_mouse(css(&format!("{} .to-more", row(&id))));
    team.ada.wait_for("[data-testid=actions]");
    team.pictures("message-menu");
    team.ada.click(button("Pin to channel"));
    team.ada.click(css(&row(&id)).tool("Save for later"));
    team.until("a star, and no mark", r#"return !one("saved") && message("sign this").dataset.starred === "true""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_mention_in_a_thread_has_a_way_to_it_and_a_reply_can_be_unread_again() {
    let mut team = Team::start();
    let first = team.read_and_leave("general");
    let replies =
        ["@ada look", "two", "three"].map(|text| team.post("general", &json!({ "text": text, "thread": first })));
    team.go("/c/general");
    team.ada.wait_for(css("[data-testid=replies]").showing("3 new"));
    team.ada.wait_for(css("[data-testid=in-threads]").showing("1 mention in a thread"));
    team.pictures("mention-in-thread");
    team.ada.click("[data-testid=in-threads] a");
    eventually("the thread is read", || team.inbox().is_empty().then_some(()));
    team.act(&replies[1], "Mark as unread");
    team.until("the line", r#"return one("unread-line", one("thread")).nextElementSibling === message("two")"#);
    team.ada.click("[data-testid=thread] .bar .wide-only[aria-label='Close the thread']");
    team.ada.wait_for(css("[data-testid=replies]").showing("2 new"));
    assert_eq!(team.inbox(), [replies[2].clone(), replies[1].clone()]);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn skimming_to_the_end_reads_all_but_an_unseen_mention_and_back_returns_to_the_place() {
    let mut team = Team::start();
    team.read_and_leave("general");
    let text = |number| if number == 50 { "@ada here".to_owned() } else { format!("new {number}") };
    let ids: Vec<_> = (0..95).map(|number| team.say("general", &text(number))).collect();
    team.go("/c/general");
    team.until("the count", r#"return one("unread-line").innerText === "95 new messages" && texts().length === 96"#);
    team.ada.wait_for(button("Next mention"));
    team.pictures("many-new");
    team.ada.click_with_mouse("[data-testid=composer]");
    team.ada.run(r#"document.querySelector("[data-testid=messages]").scrollTop = 0"#);
    eventually("the position", || {
        let read = team.membership("general")["read"].as_str()?.to_owned();
        (read >= ids[49] && read < ids[50]).then_some(())
    });
    assert_eq!(team.inbox(), [ids[50].clone()]);
    team.ada.wait_for(css(".unread-above").showing("1 mention above"));
    team.ada.click(button("Go there"));
    eventually("the mention is seen", || team.inbox().is_empty().then_some(()));
    team.ada.run(r#"document.querySelector("[data-testid=messages]").scrollTop = 0"#);
    team.wait_until_unread("general", false);

    let top = r#"Math.round(message("new 20").getBoundingClientRect().top)"#;
    team.until(
        "the scrolling",
        r#"message("new 20").scrollIntoView({ block: "center" }); return !one("jump-newest").hidden"#,
    );
    let before = team.until("the place", &format!("return {top}"));
    team.go("/c/elsewhere");
    team.until("the other channel", r#"return message("hello")"#);
    team.ada.run("history.back()");
    team.until("the same place", &format!("return texts().length === 96 && {top} === {before}"));
    team.go("/c/elsewhere");
    team.go("/c/general");
    team.until("the end, after a click", r#"return isInView(message("new 94"))"#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_deleted_message_has_no_row_unless_it_has_replies_and_leaves_nothing_unread() {
    let mut team = Team::start();
    team.read_and_leave("general");
    let ids = ["alone", "answered", "kept", "last"].map(|text| team.say("general", text));
    team.post("general", &json!({ "text": "a reply", "thread": ids[1] }));
    for id in [&ids[0], &ids[1], &ids[3]] {
        team.ask("DELETE", &format!("/v1/messages/{id}"), &Value::Null);
    }
    team.wait_until_unread("general", true);
    team.go("/c/general");
    team.until(
        "three rows",
        r#"return all("message").map((it) => it.dataset.state).join() === "stored,deleted,stored""#,
    );
    team.wait_until_unread("general", false);
    team.open(&format!("/c/general/{}", ids[0]));
    team.ada.wait_for(css(&row(&ids[0])).showing("This message was deleted"));
}

/// Puts a finger on an element, and moves it to the right by `across` pixels.
fn drag(team: &mut Team, selector: &str, across: i32) {
    let place = format!("return document.querySelector({selector:?}).getBoundingClientRect().toJSON()");
    let place = team.until(selector, &place);
    let middle =
        |start: &str, size: &str| place[start].as_f64().unwrap_or(0.0) + place[size].as_f64().unwrap_or(0.0) / 2.0;
    for step in 0..if across == 0 { 1 } else { 5 } {
        let point = json!({ "x": middle("x", "width") + f64::from(across * step / 4), "y": middle("y", "height") });
        let kind = if step == 0 { "touchStart" } else { "touchMove" };
        team.ada.devtools("Input.dispatchTouchEvent", &json!({ "type": kind, "touchPoints": [point] }));
    }
}

fn lift(team: &mut Team) {
    team.ada.devtools("Input.dispatchTouchEvent", &json!({ "type": "touchEnd", "touchPoints": [] }));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_finger_swipes_into_a_thread_and_back_and_finds_who_reacted() {
    let mut team = Team::start();
    let id = team.say("general", "lunch?");
    team.ask("PUT", &format!("/v1/messages/{id}/reactions?name=tada"), &Value::Null);
    team.ada.look_like(PHONE);
    team.ada.devtools("Emulation.setTouchEmulationEnabled", &json!({ "enabled": true }));
    team.join("general");
    drag(&mut team, "[data-testid=reaction]", 0);
    team.ada.wait_for(css("[data-testid=reactors]").showing("bob"));
    lift(&mut team);
    team.ada.type_keys(&ESCAPE.to_string());
    team.ada.wait_for_no("dialog");

    drag(&mut team, &row(&id), -40);
    lift(&mut team);
    assert_eq!(team.ada.run("return location.search"), "", "a short swipe does nothing");
    drag(&mut team, &row(&id), -120);
    lift(&mut team);
    team.ada.wait_for("[data-testid=thread] [data-testid=message]");
    drag(&mut team, "[data-testid=thread] [data-testid=message]", 120);
    lift(&mut team);
    team.ada.wait_for_no("[data-testid=thread]");
    drag(&mut team, &row(&id), 120);
    lift(&mut team);
    team.until("the list of conversations", r#"return one("sidebar").checkVisibility()"#);
    let gestures = team.until("the list", r#"return getComputedStyle(one("messages")).touchAction"#);
    assert_eq!(gestures, "pan-y pinch-zoom", "the browser must not take a long swipe as Back");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and axe-core"]
fn axe_finds_nothing_in_what_a_message_brings_and_in_its_dialogs() {
    let mut team = Team::start();
    let first = team.read_and_leave("general");
    let text = format!("see {}", link(&team, "general", &first));
    let id = team.post("general", &json!({ "text": text, "forward": first }));
    team.post("general", &json!({ "text": "@ada look", "thread": first }));
    team.ask("PUT", &format!("/v1/messages/{id}/reactions?name=tada"), &Value::Null);
    team.ask_as_ada("PUT", &format!("/v1/messages/{id}/reminder"), &json!({ "at": in_seconds(3_600) }));
    let address = format!("{}/c/general", url(team.cluster.client_ports[0]));
    drop(team.ada);
    let mut audit = Audit::start();
    sign_in_again(&mut audit.browser, &address, "ada");
    audit.browser.until("live events", LIVE);
    let (menu, close) = (r#"press("More actions")"#, r#"one("dialog").close()"#);
    for _ in 0..2 {
        audit.check(&[], "main:has([data-testid=quote]):has([data-testid=forwarded]):has([data-testid=in-threads])");
        audit.check(&[POINT_AT_MESSAGES, menu], "[data-testid=actions]");
        audit.check(&[r#"press("Forward")"#, r#"one("dialog [name=to]").click()"#], "[data-testid=forward] :checked");
        audit.browser.run(r#"document.querySelector("dialog").close()"#);
        audit.check(&[menu, r#"press("Who reacted")"#], "[data-testid=reactors]");
        audit.check(&[close], "body:not(:has(dialog))");
    }
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_preview_is_plain_text_from_this_server_and_can_be_removed() {
    let site = WebSite::start();
    let mut team = Team::on(Plan { settings: site.settings(), ..SMALL });
    team.ask_as_ada("PATCH", "/v1/team", &json!({ "link_previews": true }));
    team.say("general", &site.link("/markup"));
    team.join("general");
    say(&mut team.ada, &format!("proofs: {} ok", site.link("/page?/picture.gif")));
    team.until(
        "both previews",
        r#"const [odd, plain] = all("preview"), picture = plain.querySelector("img");
        return odd.querySelector("b").innerText.startsWith("<img src=x> *@bob*") && !odd.querySelector("img")
          && plain.innerText.includes("About") && picture.naturalWidth === 1 && picture.src.startsWith(location.origin)"#,
    );
    team.pictures("previews");
    assert_eq!(site.requests().len(), 3, "only the server asks the site");
    team.ada.click(last("[aria-label='Remove the preview']"));
    team.ada.click(named("[data-testid=confirm] button", "Remove"));
    team.until("one preview", r#"return all("preview").length === 1"#);
    let newest = || team.ask("GET", "/v1/channels/general/messages?limit=1", &Value::Null)["messages"][0].take();
    eventually("the removal", || newest()["preview"].is_null().then_some(()));

    // The preview of an imported message is in its stored text, too.
    let attachment = json!({ "from_url": "https://a.example", "title": "News", "text": "Not my words" });
    let extras = json!({ "text": "my words", "attachments": [attachment] });
    team.post("general", &json!({ "text": "my words\nNews\nNot my words", "extras": extras }));
    team.ada.wait_for(css("[data-testid=card]").showing("Not my words"));
    team.ada.devtools("Network.enable", &json!({}));
    team.ada.devtools("Network.setBypassServiceWorker", &json!({ "bypass": true }));
    team.ada.devtools("Network.setBlockedURLs", &json!({ "urls": ["*/cards/cards.js"] }));
    team.ada.reload();
    team.until("only the author's words, while the card loads", r#"return texts().at(-1) === "my words""#);
}
