//! Favourites, own sections, and the order of direct conversations.

use super::{Team, inspect, wait_for_texts};
use crate::support::accounts::operator;
use crate::support::browser::{Browser, PHONE};
use crate::support::element::{button, field};
use crate::support::gate::eventually;
use crate::support::page::picture;
use serde_json::{Value, json};

/// The headings and the rows of the sidebar.
const LINES: &str = ".section bdi";

fn middle(page: &mut Browser, selector: &str) -> Value {
    page.wait_for(selector);
    page.run(&format!(
        "const {{ x, y, height }} = document.querySelector({selector:?}).getBoundingClientRect(); return {{ x: x + 60, y: y + height / 3 }}"
    ))
}

fn mouse(page: &mut Browser, kind: &str, at: &Value, button: &str) {
    let event = json!({ "type": kind, "x": at["x"], "y": at["y"], "button": button, "clickCount": 1 });
    page.devtools("Input.dispatchMouseEvent", &event);
}

fn drag(page: &mut Browser, from: &str, to: &str) {
    let (from, to) = (middle(page, from), middle(page, to));
    mouse(page, "mouseMoved", &from, "none");
    page.until("the code for drags", r#"return import(document.querySelector("script").src.replace("main.js", "views/shell/drag.js")).then(() => true)"#);
    mouse(page, "mousePressed", &from, "left");
    for _ in 0..3 {
        mouse(page, "mouseMoved", &to, "left");
    }
    page.wait_for("[data-drop]");
    mouse(page, "mouseReleased", &to, "left");
}

fn stored(team: &Team) -> Value {
    team.bob().does("GET", "/v1/me/sidebar", &Value::Null)
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn sections_are_arranged_by_menu_drag_and_long_press_for_all_devices() {
    let (team, mut audit) = Team::start();
    audit.browser.wait_for(button("Change Channels"));
    let random = middle(&mut audit.browser, "[data-row=random]");
    mouse(&mut audit.browser, "mousePressed", &random, "right");
    mouse(&mut audit.browser, "mouseReleased", &random, "right");
    audit.browser.click(button("Add to Favourites"));
    for name in ["Actions for design", "Move to…", "New section…"] {
        audit.browser.click(button(name));
    }
    audit.browser.fill(field("section", "name"), "<b>Spring</b>");
    let own = ["Favourites", "random", "<b>Spring</b>", "design", "Channels", "general", "Direct messages"];
    wait_for_texts(&mut audit, LINES, &own);
    inspect(&mut audit, "sections", "[data-section=favourites]");

    drag(&mut audit.browser, "[data-row=general]", "[data-row=design]");
    drag(&mut audit.browser, "[data-section=direct] .heading", "[data-section=favourites] .heading");
    let dragged = ["Direct messages", "Favourites", "random", "<b>Spring</b>", "general", "design", "Channels"];
    wait_for_texts(&mut audit, LINES, &dragged);
    let mut other = eventually("the drags", || Some(stored(&team)).filter(|all| all["sections"][0]["id"] == "direct"));

    // Another device renames the section at the moment when this one folds it. Both changes stay.
    other["sections"][2]["name"] = json!("Summer");
    audit.browser.run(&format!(
        r#"const request = new XMLHttpRequest();
           request.open("PUT", "/v1/me/sidebar", false);
           request.setRequestHeader("Content-Type", "application/json");
           request.send({:?});
           document.querySelectorAll(".fold")[2].click()"#,
        other.to_string()
    ));
    eventually("the fold", || (stored(&team)["sections"][2]["folded"] == true).then_some(()));
    audit.browser.run("localStorage.removeItem('lockstep:snapshot'); Storage.prototype.setItem = () => {}");
    audit.browser.reload();
    mouse(&mut audit.browser, "mouseMoved", &json!({ "x": 600, "y": 20 }), "none");
    team.say("design", "news in a folded section");
    wait_for_texts(&mut audit, LINES, &["Direct messages", "Favourites", "random", "Summer", "design", "Channels"]);

    for name in ["Change Summer", "Remove section", "Remove"] {
        audit.browser.click(button(name));
    }
    audit.browser.look_like(PHONE);
    wait_for_texts(&mut audit, ".dock > *", &["Home", "Inbox", "Threads", "Later"]);
    audit.browser.click(button("Home"));
    let finger = middle(&mut audit.browser, "[data-row=random]");
    audit.browser.devtools("Input.dispatchTouchEvent", &json!({ "type": "touchStart", "touchPoints": [finger] }));
    audit.browser.wait_for("[data-testid=row-menu]");
    audit.browser.devtools("Input.dispatchTouchEvent", &json!({ "type": "touchEnd", "touchPoints": [] }));
    assert_eq!(audit.browser.run("return getComputedStyle(document.activeElement).outlineStyle"), "none");
    audit.browser.run("document.getAnimations().forEach((one) => one.finish())");
    picture(&mut audit.browser, "row-menu-phone");
    audit.browser.click(button("Remove from Favourites"));
    wait_for_texts(&mut audit, LINES, &["Direct messages", "Channels", "design", "general", "random"]);
    picture(&mut audit.browser, "home-phone");
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn direct_conversations_come_with_their_first_message_and_never_move_under_the_pointer() {
    const DIRECT: &str = "[data-section=direct] .nav bdi";
    let (team, mut audit) = Team::start();
    operator(&team.cluster, &["user", "add", "cy"]);
    let (pair, group) = (team.direct(&["bob"]), team.direct(&["bob", "cy"]));
    team.say(&group, "to both");
    wait_for_texts(&mut audit, DIRECT, &["ada, cy"]);
    team.say(&pair, "to you");
    wait_for_texts(&mut audit, DIRECT, &["ada", "ada, cy"]);

    let row = middle(&mut audit.browser, &format!("[data-row={pair}]"));
    mouse(&mut audit.browser, "mouseMoved", &row, "none");
    team.say(&group, "to both again");
    audit.browser.wait_for(&*format!("[data-row={group}] [data-mentions='2']"));
    wait_for_texts(&mut audit, DIRECT, &["ada", "ada, cy"]);
    mouse(&mut audit.browser, "mouseMoved", &json!({ "x": 600, "y": 20 }), "none");
    wait_for_texts(&mut audit, DIRECT, &["ada, cy", "ada"]);
}
