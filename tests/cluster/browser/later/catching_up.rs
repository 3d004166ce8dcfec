//! Threads, All unread, past mentions, and what Done does to a conversation.

use super::{Team, button_beside, inspect, link, wait_for_texts};
use crate::support::element::{button, css};
use crate::support::gate::eventually;
use serde_json::{Value, json};

const TEXTS: &str = ".inbox :is(.group-title, [data-testid=text], .answers > .link, .answers .context .cut)";
const BOLD: &str = ".section [data-unread=true] bdi";

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn threads_show_their_new_replies_first_and_keep_their_order() {
    let (team, mut audit) = Team::start();
    let busy = team.bob().posts("design", &json!({ "text": "Which cover?" }));
    for number in 1..=5 {
        team.ada().posts("design", &json!({ "text": format!("cover {number}"), "thread": busy }));
    }
    let calm = team.say("general", "Lunch?");
    team.bob().posts("general", &json!({ "text": "At noon", "thread": calm }));
    audit.browser.wait_for("a[href='/inbox'][aria-label='Inbox, 5 new for you']");
    audit.browser.click(link("/threads"));
    let unread = ["Unread", "Which cover?", "Show 2 earlier replies", "cover 3", "cover 4", "cover 5"];
    wait_for_texts(&mut audit, TEXTS, &[&unread[..], &["Read", "Lunch?", "At noon"]].concat());
    audit.browser.click(button_beside("Which cover?", "Reply"));
    inspect(&mut audit, "threads-next", ".item [data-testid=composer]");

    audit.browser.click(button_beside("Which cover?", "Mark as read"));
    team.ada().posts("general", &json!({ "text": "Fine", "thread": calm }));
    let steady = ["Unread", "Which cover?", "cover 5", "Read", "Lunch?", "Show 1 earlier reply", "Fine"];
    wait_for_texts(&mut audit, TEXTS, &steady);
    audit.browser.click(button("Mark all as read"));
    audit.browser.click("[data-testid=confirm] .primary");
    eventually("an empty inbox", || team.bob().inbox("").is_empty().then_some(()));
    audit.browser.click(button_beside("Lunch?", "More actions"));
    audit.browser.click(button("Unfollow"));
    wait_for_texts(&mut audit, TEXTS, &steady[..3]);
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn unread_messages_are_read_in_one_view_and_mentions_stay_listed() {
    let (team, mut audit) = Team::start();
    team.say("design", "@bob the only news");
    team.say("general", "Good morning");
    team.say("general", "@bob one of two");
    team.say("random", "A cat");
    wait_for_texts(&mut audit, BOLD, &["design", "general", "random"]);
    for text in ["one of two", "the only news"] {
        audit.browser.click(button_beside(text, "Done"));
    }
    wait_for_texts(&mut audit, BOLD, &["general", "random"]);

    audit.browser.click(link("/unread"));
    wait_for_texts(&mut audit, TEXTS, &["Good morning", "@bob one of two", "A cat"]);
    team.say("design", "Later news");
    team.say("random", "A dog");
    wait_for_texts(&mut audit, TEXTS, &["Good morning", "@bob one of two", "A cat", "A dog", "Later news"]);
    inspect(&mut audit, "all-unread", "[data-testid=item] .message");
    audit.browser.click(button_beside("A dog", "Mark as read"));
    wait_for_texts(&mut audit, BOLD, &["design", "general"]);
    audit.browser.click(button("Mark all as read"));
    audit.browser.click("[data-testid=confirm] .primary");
    audit.browser.wait_for(css("[data-testid=unread] .empty"));
    eventually("the stored positions", || {
        let own = team.bob().does("GET", "/v1/me", &Value::Null);
        own["conversations"].as_array()?.iter().all(|one| one["read"] == one["newest"]).then_some(())
    });

    team.say("random", "@bob a new one");
    audit.browser.click(link("/inbox"));
    audit.browser.click(link("/inbox?tab=mentions"));
    wait_for_texts(&mut audit, TEXTS, &["Today", "@bob a new one", "Read", "@bob one of two", "@bob the only news"]);
    inspect(&mut audit, "past-mentions", "[data-testid=item] .message");
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_card_asks_before_it_ends_a_mention_that_it_does_not_show() {
    let (team, mut audit) = Team::start();
    let thread = team.bob().posts("design", &json!({ "text": "Which cover?" }));
    for text in ["@bob urgent", "one", "two", "three"] {
        team.ada().posts("design", &json!({ "text": text, "thread": thread }));
    }
    for number in 0..20 {
        team.say("general", &format!("news {number}"));
    }
    team.say("general", "@bob sign this");
    audit.browser.wait_for("a[href='/inbox'][aria-label='Inbox, 5 new for you']");
    for (screen, shown, left) in [("/unread", "news 19", 4), ("/threads", "three", 0)] {
        audit.browser.click(link(screen));
        audit.browser.click(button_beside(shown, "Mark as read"));
        audit.browser.wait_for(css("[data-testid=confirm]").showing("takes 1 message out of your inbox"));
        audit.browser.click("[data-testid=confirm] .primary");
        eventually("a shorter inbox", || (team.bob().inbox("").len() == left).then_some(()));
    }
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn deleted_messages_leave_all_unread_and_threads() {
    let (team, mut audit) = Team::start();
    let first = team.bob().posts("design", &json!({ "text": "Which cover?" }));
    let reply = team.ada().posts("design", &json!({ "text": "The red one", "thread": first }));
    let wrong = team.say("general", "Wrong channel");
    team.say("general", "Good morning");
    for id in [reply, first, wrong] {
        team.ada().does("DELETE", &format!("/v1/messages/{id}"), &Value::Null);
    }
    let open = |path: &str| format!("http://{}{path}", team.cluster.client_ports[0]);
    audit.browser.open(&open("/unread"));
    wait_for_texts(&mut audit, "[data-group=general] :is(.tag, [data-testid=text])", &["1 new", "Good morning"]);
    audit.browser.open(&open("/threads"));
    audit.browser.wait_for("[data-testid=threads] .empty");
    wait_for_texts(&mut audit, TEXTS, &[]);
}
