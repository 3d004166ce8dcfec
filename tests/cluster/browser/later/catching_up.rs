//! Threads, All unread, past mentions, and what Done does to a conversation.

use super::{Team, button_beside, inspect, link, wait_for_texts};
use crate::support::browser::ENTER;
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

fn unread_threads(team: &Team) -> usize {
    team.bob().does("GET", "/v1/threads/unread", &Value::Null)["threads"].as_array().expect("a list").len()
}

/// Bob has read a message of ada in this channel, and does not follow its thread.
fn old_thread(team: &Team, channel: &str, text: &str) -> String {
    let id = team.say(channel, text);
    team.bob().does("PUT", &format!("/v1/channels/{channel}/read?id={id}"), &Value::Null);
    id
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn all_unread_shows_each_of_150_messages_in_12_channels_and_20_threads() {
    let (team, mut audit) = Team::start();
    let channels = Vec::from_iter((0..12).map(|number| format!("team-{number}")));
    for channel in &channels {
        team.bob().does("PUT", &format!("/v1/channels/{channel}"), &Value::Null);
        team.bob().does("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": "bob" }));
    }

    // The last two channels have nothing new but replies.
    let mut threads = Vec::from_iter(channels.iter().map(|channel| (channel, old_thread(&team, channel, "Old"))));
    for number in 0..106 {
        let channel = &channels[number % 10];
        let id = team.say(channel, &format!("news {number}"));
        threads.extend((number < 8).then_some((channel, id)));
    }
    for (number, (channel, thread)) in (106..150).zip(threads.iter().cycle()) {
        team.ada().posts(channel, &json!({ "text": format!("news {number}"), "thread": thread }));
    }

    audit.browser.click(link("/unread"));
    let shown = r#"return new Set(document.querySelector(".inbox")?.innerText.match(/news \d+/g)).size === 150"#;
    audit.browser.until("all new messages", shown);
    audit.browser.click(button("Mark all as read"));
    audit.browser.click("[data-testid=confirm] .primary");
    audit.browser.wait_for(css("[data-testid=unread] .empty"));
    eventually("no unread thread", || (unread_threads(&team) == 0).then_some(()));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_thread_in_all_unread_takes_a_reply_and_a_reaction_and_marking_it_can_be_undone() {
    let (team, mut audit) = Team::start();
    let thread = old_thread(&team, "design", "Which cover?");
    let reply = team.ada().posts("design", &json!({ "text": "The red one", "thread": thread }));
    let lunch = team.say("general", "Lunch?");
    team.ada().posts("general", &json!({ "text": "At noon", "thread": lunch }));
    team.say("general", "The build is green");
    team.ada().does("PUT", &format!("/v1/messages/{reply}/reactions?name=eyes"), &Value::Null);
    let general = ["Lunch?", "At noon", "The build is green"];
    let all = [&["Which cover?", "The red one"][..], &general].concat();
    const SHOWN: &str = ".inbox [data-testid=text]";

    audit.browser.click(link("/unread"));
    wait_for_texts(&mut audit, SHOWN, &all);
    inspect(&mut audit, "all-unread-threads", "[data-thread] .message");
    audit.browser.click(button_beside("The red one", "Mark as read"));
    wait_for_texts(&mut audit, SHOWN, &general);
    eventually("one unread thread", || (unread_threads(&team) == 1).then_some(()));
    audit.browser.click(button("Undo"));
    wait_for_texts(&mut audit, SHOWN, &[&general[..], &all[..2]].concat());
    eventually("both unread threads", || (unread_threads(&team) == 2).then_some(()));

    audit.browser.click("[data-testid=reaction][data-name=eyes]");
    audit.browser.wait_for("[data-testid=reaction][data-count='2']");
    audit.browser.click(button_beside("The red one", "Reply in thread"));
    audit.browser.wait_for("[data-thread] [data-testid=composer]:focus");
    audit.browser.type_keys(&format!("Agreed{ENTER}"));
    eventually("the reply in its thread", || {
        let replies = team.ada().does("GET", &format!("/v1/messages/{thread}/replies"), &Value::Null);
        replies.to_string().contains("Agreed").then_some(())
    });
    wait_for_texts(&mut audit, "[data-group=design] [data-testid=text]", &["Which cover?", "The red one", "Agreed"]);
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_channel_marks_a_thread_with_new_replies_until_it_is_read() {
    let (team, mut audit) = Team::start();
    let thread = old_thread(&team, "design", "Which cover?");
    team.ada().posts("design", &json!({ "text": "The red one", "thread": thread }));

    audit.browser.open(&format!("http://{}/c/design", team.cluster.client_ports[0]));
    audit.browser.click(css("[data-testid=replies]").showing("New replies"));
    audit.browser.wait_for_no("[data-testid=replies] .fresh");
    eventually("the stored position", || (unread_threads(&team) == 0).then_some(()));
    assert_eq!(team.bob().does("GET", &format!("/v1/messages/{thread}/follow"), &Value::Null)["following"], false);
}
