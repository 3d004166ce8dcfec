//! The screen Later, and reminders that come due.

use super::{Team, button_beside, inspect, link, wait_for_texts};
use crate::support::axe::Audit;
use crate::support::browser::{LAPTOP, Look, PHONE};
use crate::support::element::{button, css};
use crate::support::gate::eventually;
use crate::support::page::{picture, picture_in_each_look, say, wait_for_messages};
use serde_json::{Value, json};

const CONTROL: u8 = 2;
const TABS: &str = "[data-testid=later] .tabs a";
const PAST: &str = "2020-01-01T00:00:00Z";

/// Keeps the titles of the page's notifications in `told`.
const NOTIFICATIONS: &str = r#"window.told = [];
    localStorage.setItem("lockstep:notices", "true");
    Object.defineProperty(Notification, "permission", { value: "granted" });
    ServiceWorkerRegistration.prototype.showNotification = async (title) => void told.push(title);
    return navigator.serviceWorker.ready.then(() => true)"#;

fn in_days(audit: &mut Audit, days: u32) -> Value {
    audit.browser.run(&format!("return new Date(Date.now() + {days} * 86400000).toISOString()"))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_saved_card_gets_a_reminder_that_comes_to_the_inbox() {
    let (team, mut audit) = Team::start();
    let direct = team.direct(&["bob"]);
    let first = team.say(&direct, "hi");
    team.say(&direct, "Do you have ten minutes?");
    team.say("design", "@bob can you sign off?");
    for text in ["ten minutes", "sign off"] {
        audit.browser.click(button_beside(text, "Save for later"));
    }
    audit.browser.wait_for("[data-testid=inbox] .empty");
    wait_for_texts(&mut audit, ".sidebar .total", &["3"]);
    audit.browser.click(link("/later"));
    wait_for_texts(&mut audit, "[data-testid=item] .where", &["Mention in #design", "With ada · 2 messages"]);

    audit.browser.click(button_beside("ten minutes", "Remind me"));
    audit.browser.wait_for("[data-testid=times]");
    picture(&mut audit.browser, "later-times");
    audit.browser.click(css("[data-testid=times] .option:nth-child(4)").showing("Tomorrow"));
    audit.browser.wait_for(button_beside("ten minutes", "Change the reminder: Tomorrow, 9:00"));
    inspect(&mut audit, "later", "[data-testid=item] .message");
    let at = in_days(&mut audit, 3);
    team.bob().does("POST", "/v1/reminders", &json!({ "text": "water the plants", "at": at }));
    audit.browser.click(link("/later/reminders"));
    wait_for_texts(&mut audit, "[data-testid=entry] .words", &["hi", "water the plants"]);
    inspect(&mut audit, "later-reminders", "[data-testid=entry]");
    audit.browser.click(button_beside("water the plants", "Done"));
    wait_for_texts(&mut audit, TABS, &["Saved3", "Reminders1", "Scheduled", "Drafts"]);

    // The message is read and done. Its reminder comes nevertheless, and no read position ends it.
    audit.browser.run(NOTIFICATIONS);
    team.bob().does("PUT", &format!("/v1/messages/{first}/reminder"), &json!({ "at": PAST }));
    audit.browser.until("a notification", r#"return told.join() === "Reminder: ada""#);
    audit.browser.click(link(&format!("/c/{direct}")));
    wait_for_messages(&mut audit.browser, &["hi", "Do you have ten minutes?"]);
    wait_for_texts(&mut audit, ".sidebar .count", &["1"]);
    audit.browser.click(link("/inbox"));
    wait_for_texts(&mut audit, "[data-testid=item] .where", &["Reminder · With ada"]);
    inspect(&mut audit, "inbox-reminder", "[data-testid=item] .message");
    audit.browser.click(button_beside("hi", "Done"));
    wait_for_texts(&mut audit, ".sidebar :is(.count, .total)", &["2"]);

    team.bob().does("PATCH", "/v1/me/notifications", &json!({ "keywords": ["refund"] }));
    team.say("random", "Who takes the refund?");
    audit.browser.until("a notification", r#"return told.join() === "Reminder: ada,ada in #random""#);
    wait_for_texts(&mut audit, "[data-testid=item] .where", &["Keyword in #random"]);
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn scheduled_messages_are_edited_and_sent_and_a_failed_one_waits_with_the_drafts() {
    let (team, mut audit) = Team::start();
    let at = in_days(&mut audit, 2);
    let schedule = |channel: &str, text: &str| {
        team.bob().does("POST", &format!("/v1/channels/{channel}/scheduled"), &json!({ "text": text, "at": at }))
    };
    schedule("design", "Take *the tulip*");
    let doomed = schedule("random", "The review is on Friday");
    let thread = team.say("general", "A question");
    audit.browser.open(&format!("http://{}/c/general?thread={thread}", team.cluster.client_ports[0]));
    audit.browser.click_with_mouse("[data-testid=thread] [data-testid=composer]");
    audit.browser.type_keys("half an answer");
    audit.browser.click(link("/later"));
    audit.browser.wait_for("a[href='/c/general'][aria-label$=draft]");
    audit.browser.click(link("/later/scheduled"));
    wait_for_texts(&mut audit, TABS, &["Saved", "Reminders", "Scheduled2", "Drafts1"]);
    inspect(&mut audit, "later-scheduled", "[data-testid=entry]");

    audit.browser.click(button_beside("tulip", "More actions"));
    audit.browser.click(button("Change the time"));
    audit.browser.click(button("Choose a time…"));
    inspect(&mut audit, "later-choose-time", "[data-testid=choose-time]");
    audit.browser.click(button("Schedule"));
    let soon = || team.bob().does("GET", "/v1/scheduled", &Value::Null)["scheduled"][0]["at"].take();
    eventually("an earlier time", || {
        (soon().as_str().map(|at| &at[..10]) < at.as_str().map(|at| &at[..10])).then_some(())
    });
    audit.browser.click(button_beside("tulip", "Edit"));
    audit.browser.wait_for("dialog [data-testid=editor].rich:focus");
    audit.browser.type_keys(", @ada <3");
    for kind in ["mousePressed", "mouseReleased"] {
        let beside = json!({ "type": kind, "x": 2, "y": 2, "button": "left", "clickCount": 1 });
        audit.browser.devtools("Input.dispatchMouseEvent", &beside);
    }
    audit.check(&[], "[data-testid=edit-scheduled]");
    audit.browser.run("document.querySelector('dialog [data-testid=editor]').focus()");
    audit.browser.key_with(CONTROL, "Enter", 13);
    audit.browser.click(button_beside("<3", "Send now"));
    eventually("the post", || (team.ada().inbox("").len() == 1).then_some(()));

    team.ada().does("PATCH", "/v1/channels/random", &json!({ "archived": true }));
    let id = doomed["id"].as_str().expect("an id");
    team.bob().does("PATCH", &format!("/v1/scheduled/{id}"), &json!({ "at": PAST }));
    wait_for_texts(&mut audit, TABS, &["Saved", "Reminders", "Scheduled", "Drafts2"]);
    audit.browser.click(link("/later/drafts"));
    audit.browser.wait_for(css("[data-testid=entry]").showing("Not sent: "));
    inspect(&mut audit, "later-drafts", "[data-testid=entry]");
    audit.browser.click(button_beside("Friday", "Delete"));
    audit.browser.click("[data-testid=confirm] .danger");
    wait_for_texts(&mut audit, "[data-testid=entry] .words", &["half an answer"]);
    audit.browser.click(button_beside("half an answer", "Continue"));
    audit.browser.wait_for("[data-testid=thread] [data-testid=composer]");
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_repeating_reminder_shows_its_time_first_and_a_due_one_stays() {
    let (team, mut audit) = Team::start();
    let scheduled = || team.bob().does("GET", "/v1/scheduled", &Value::Null)["scheduled"].take();
    audit.browser.click(link("/c/general"));
    audit.browser.click_with_mouse("[data-testid=composer].rich");
    audit.browser.type_keys("/remind #design jeden Werktag um 9:30 Stand-up");
    audit.browser.wait_for(css("[data-testid=remind-line]").showing("Every weekday · To #design · Stand-up"));
    picture_in_each_look(&mut audit.browser, "remind-line");
    audit.browser.look_like(LAPTOP);
    assert_eq!(scheduled(), json!([]));

    say(&mut audit.browser, "");
    let set = eventually("the reminder", || scheduled().get(0).cloned());
    assert_eq!((&set["channel"], &set["repeat"]["weekdays"]), (&json!("design"), &json!([1, 2, 3, 4, 5])));

    audit.browser.click(link("/later"));
    audit.browser.click(link("/later/reminders"));
    audit.browser.click(button("Set a reminder"));
    inspect(&mut audit, "remind-dialog", "[data-testid=new-reminder]");
    audit.browser.run("document.querySelector('dialog [name=day]').stepUp()");
    audit.browser.fill("dialog [name=text]", "stretch");
    wait_for_texts(&mut audit, TABS, &["Saved", "Reminders2", "Scheduled", "Drafts"]);
    inspect(&mut audit, "later-repeating", "[data-testid=entry]");

    audit.browser.run(NOTIFICATIONS);
    let path = format!("/v1/scheduled/{}", scheduled()[1]["id"].as_str().expect("an id"));
    team.bob().does("PATCH", &path, &json!({ "at": PAST }));
    audit.browser.until("a notification", "return told.length > 0");
    audit.browser.click(link("/inbox"));
    audit.browser.click(button_beside("stretch", "Remind me"));
    audit.browser.click("[data-testid=times] .option");
    let inbox = || team.bob().does("GET", "/v1/inbox", &Value::Null).to_string();
    eventually("the item's end", || (!inbox().contains("stretch")).then_some(()));
    audit.browser.wait_for_no(css("[data-testid=item]").showing("stretch"));

    team.bob().does("PATCH", "/v1/me/notifications", &json!({ "language": "de" }));
    audit.browser.run(r#"localStorage["lockstep:language"] = '"de"'"#);
    audit.browser.look_like(Look { width: 360, ..PHONE });
    audit.browser.open(&format!("http://{}/later/drafts", team.cluster.client_ports[0]));
    wait_for_texts(&mut audit, TABS, &["Gespeichert1", "Erinnerungen2", "Geplant", "Entwürfe"]);
    let is_whole = "return document.querySelector('.bar .tabs [aria-current]').getBoundingClientRect().right <= 360";
    audit.browser.until("the whole tab", is_whole);
    picture(&mut audit.browser, "later-german-phone");
    audit.finish();
}
