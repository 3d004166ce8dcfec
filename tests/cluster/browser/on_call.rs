//! On call in the page: the set-up of a team, an alert from its ring to its end, and changes of the schedule.

use super::later::inspect;
use crate::support::accounts::{closed, operator};
use crate::support::axe::Audit;
use crate::support::browser::{Browser, ENTER, LAPTOP, PHONE};
use crate::support::element::{Element, button, css, field, named};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::on_call::{OnCall, act, column, group, has, path_of};
use crate::support::page::{LIVE, PASSWORD, accept, picture, picture_in_each_look, url};
use crate::support::phone::{self, Phone};
use serde_json::json;

const DOCK: &str = ".sidebar [data-testid=alert-ring]";
const WHOLE_SCREEN: &str = "dialog [data-testid=alert-ring]";
const RINGS_TAB: &str = "main a[href='/settings/rings']";
const ALERTS_ROW: &str = ".sidebar a[href='/alerts']";

/// Keeps the audio context of each sound in `sounds`, and that of the first gesture in `unlocked`.
const LISTEN: &str = "window.sounds = [];
    const { start } = OscillatorNode.prototype;
    const { resume } = AudioContext.prototype;
    OscillatorNode.prototype.start = function () { sounds.push(this.context); start.call(this); };
    AudioContext.prototype.resume = function () {
      if (window.event instanceof UIEvent) window.unlocked ??= this;
      return resume.call(this);
    };";

fn arrive(browser: &mut Browser, cluster: &Cluster, user: &str, path: &str) {
    accept(browser, &operator(cluster, &["user", "reset", user]), user);
    browser.open(&format!("{}{path}", url(cluster.client_ports[0])));
    browser.until("live events", LIVE);
}

/// A button, once it takes clicks.
fn ready(within: &str, name: &str) -> Element {
    named(&format!("{within} button:not([aria-disabled=true], [aria-busy=true])"), name)
}

/// Takes a picture of the open menu.
fn choose(audit: &mut Audit, menu: impl Into<Element>, item: &str, name: &str) {
    audit.browser.click(menu);
    audit.browser.wait_for(css("dialog [role=menu]").showing(item));
    picture_in_each_look(&mut audit.browser, name);
    audit.browser.look_like(LAPTOP);
    audit.browser.click(named("dialog [role=menuitem]", item));
}

fn finish(mut audit: Audit) {
    let mut faults = audit.browser.console();
    // A new password ends the session, and the socket may try once more before the page has its new cookie.
    let is_refusal =
        |entry: &str| ["Failed to load resource", "HTTP Authentication"].iter().any(|part| entry.contains(part));
    faults.retain(|entry| entry.contains("SEVERE") && !is_refusal(entry));
    assert!(faults.is_empty(), "{faults:?}");
    audit.finish();
}

/// Goes from the team's warning to a phone that has answered a test.
fn add_phone(ada: &mut Audit, cluster: &Cluster) -> Phone {
    ada.browser.click(button("Add a device"));
    ada.check(&[], "[aria-label='Add: The ntfy app']");
    ada.browser.click(button("Add: The ntfy app"));
    inspect(ada, "on-call-device", "[data-testid=ring-device]");

    let setup = ada.browser.run("return fetch('/v1/me/ring-setup').then((answer) => answer.json())");
    let phone = Phone::listen(cluster.client_ports[0], path_of(&setup["devices"][0]["url"]), "");
    ada.browser.click(button("Send a test"));
    ada.browser.wait_for(css(DOCK).showing("This is a test"));

    let ring = phone.rings("Test alert");
    assert_eq!(cluster.insist(&Request::new("POST", path_of(phone::button(&ring)))).status, 200);
    phone.clears(&ring);
    ada.browser.wait_for_no(DOCK);
    ada.browser.wait_for(css("main").showing("You can be paged on 1 device"));
    phone
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn an_admin_sets_a_team_up_and_is_rung_and_a_member_sees_nothing_before() {
    let (cluster, _) = closed(SMALL_WITH_EDITS);
    let mut bob = Browser::start(LAPTOP);
    arrive(&mut bob, &cluster, "bob", "/settings/rings");
    bob.wait_for("[data-testid=display-name]");
    bob.wait_for_no(css(&format!("{RINGS_TAB}, {ALERTS_ROW}, link[href$='alerts.css']")));

    let mut ada = Audit::start();
    arrive(&mut ada.browser, &cluster, "ada", "/admin/on-call");
    ada.check(&[], "[data-testid=admin] .empty");
    ada.check(&["press('New on-call team')"], "[data-testid=new-on-call-team]");
    ada.browser.fill(field("new-on-call-team", "name"), "Ops");
    ada.browser.wait_for(css("[data-testid=on-call-notice]").showing("You cannot be paged yet"));
    bob.wait_for(RINGS_TAB);
    bob.click(ALERTS_ROW);

    let phone = add_phone(&mut ada, &cluster);
    ada.check(&["go('/admin/on-call')"], "main:has([data-testid=team-row]) [name=pushover_token]");
    picture_in_each_look(&mut ada.browser, "on-call-admin");
    ada.browser.look_like(LAPTOP);
    ada.check(&["go('/alerts/teams/ops')", "press('Add a source')"], "[data-testid=source]");
    ada.browser.click(button("Create"));
    ada.check(&[], "[data-testid=source-address]");
    let address = json!(ada.browser.wait_for("dialog [data-testid=secret]"));
    ada.browser.click(button("Done"));
    ada.browser.wait_for_no("[data-testid=on-call-notice]");
    inspect(&mut ada, "on-call-team", "[data-testid=source-row][data-kind=alertmanager]");
    choose(&mut ada, "[data-testid=source-row] [aria-haspopup=menu]", "Pause for 1 h", "on-call-pause");
    ada.browser.wait_for(css("[data-testid=source-row]").showing("Paused until"));
    choose(&mut ada, "[data-testid=source-row] [aria-haspopup=menu]", "End the pause", "on-call-paused");
    ada.browser.wait_for(css("[data-testid=source-row]").showing("Nothing received yet"));

    let firing = Request::with_body("POST", path_of(&address), &group("DiskFull", "firing"));
    assert_eq!(cluster.insist(&firing).status, 200);
    let ring = phone.hears(json!({ "event": "message", "priority": 5 }));
    ada.browser.wait_for(css(DOCK).showing("DiskFull"));
    let announced = "return document.querySelector('[aria-live=assertive]').textContent.includes('DiskFull')";
    ada.browser.until("the ring's announcement", announced);
    inspect(&mut ada, "on-call-ring", DOCK);
    bob.reload();
    bob.wait_for(css("[data-testid=alert-row]").showing("Ringing ada"));
    bob.wait_for_no(DOCK);

    ada.browser.click_with_mouse(ready(DOCK, "Acknowledge"));
    phone.clears(&ring);
    ada.browser.wait_for_no(DOCK);

    ada.check(&["press('Send a test alert')"], "[data-testid=test-alert]");
    ada.browser.look_like(LAPTOP);
    ada.browser.click(button("Send a test"));
    ada.browser.click(ready(DOCK, "Acknowledge"));
    ada.browser.wait_for(css("main").showing("1 of 1 person answered"));
    inspect(&mut ada, "on-call-test", "[data-testid=test-row][data-user=ada]");
    finish(ada);
}

fn search_the_history(bob: &mut Audit) {
    let search = |words: &str| {
        format!(
            "const input = document.querySelector('.alert-search input');
            input.value = '{words}';
            input.dispatchEvent(new Event('input'));"
        )
    };

    bob.browser.run(&search("site mail"));
    bob.browser.wait_for(css("main").showing("No resolved alert has these words"));
    bob.browser.run(&search("DOWN site"));
    inspect(bob, "alert-history", "[data-testid=alert-row][data-state=resolved]");
}

/// A ring takes the whole screen. If another person takes that alert, the next one follows.
fn answer_on_a_phone(bob: &mut Audit, team: &OnCall) {
    bob.browser.look_like(PHONE);
    let first = team.page("Mail is slow");
    bob.browser.wait_for(css(WHOLE_SCREEN).showing("Mail is slow"));
    let second = team.page("Search is slow");
    bob.browser.wait_for(css(WHOLE_SCREEN).showing("1 more alert waits").showing("Mail is slow"));
    let announced = "return document.querySelector('[aria-live=assertive]').textContent.includes('1 more alert waits')";
    bob.browser.until("the second ring's announcement", announced);
    bob.checks |= 1; // Every second look is a phone.
    bob.check(&[], WHOLE_SCREEN);
    picture(&mut bob.browser, "on-call-whole-screen");

    act(&team.ada(), "acknowledge", &first);
    bob.browser.wait_for(css(WHOLE_SCREEN).showing("Search is slow"));
    bob.browser.click_with_mouse(ready(WHOLE_SCREEN, "Acknowledge"));
    bob.browser.wait_for_no("dialog");
    has(&team.alert(&second)["acknowledged"], json!({ "user": "bob", "way": "page" }));
    bob.browser.until("the alert's thread", &format!("return location.search === '?thread={second}'"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn the_command_for_a_script_opens_an_alert() {
    let team = OnCall::start(SMALL_WITH_EDITS);
    let mut ada = Audit::start();
    arrive(&mut ada.browser, &team.cluster, "ada", "/alerts/teams/ops");
    ada.browser.click(button("Add a source"));
    ada.browser.until(
        "the choice",
        "const kind = document.querySelector('dialog [name=kind]'); return kind && (kind.value = 'script')",
    );
    ada.browser.click(button("Create"));
    inspect(&mut ada, "on-call-script", "[data-testid=source-address]");

    let command = ada.browser.wait_for("dialog [data-testid=secret]");
    let address = json!(command.split(' ').nth(1).expect("an address"));
    let event: serde_json::Value = serde_json::from_str(command.split('\'').nth(3).expect("a body")).expect("JSON");
    assert_eq!(team.cluster.insist(&Request::with_body("POST", path_of(&address), &event)).status, 202);
    finish(ada);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_page_rings_and_its_card_and_timeline_follow_it_to_its_end() {
    let team = OnCall::start(SMALL_WITH_EDITS);
    team.set_policy(&[(0, "on_call"), (3_600, "everybody")], 7_200);
    team.bob().does("POST", "/v1/channels/incidents/members", &json!({ "handle": "bob" }));
    let mut bob = Audit::start();
    arrive(&mut bob.browser, &team.cluster, "bob", "/c/incidents");
    // A new password ends a person's devices, so the phone comes after it.
    let _phone = Phone::of(&team.bob());
    bob.browser.reload();
    bob.browser.until("live events", LIVE);
    bob.browser.wait_for(css("[data-testid=on-call-now]").showing("On call: bob"));

    bob.browser.run(LISTEN);
    bob.browser.click_with_mouse("[data-testid=composer]");
    bob.browser.type_keys("/page The site is down");
    bob.browser.wait_for(css("[data-testid=page-line]").showing("This rings bob, who is on call"));
    bob.browser.type_keys(&ENTER.to_string());
    let id = team.wait_for_alert("The site is down");
    bob.browser.until("a sound that a gesture has allowed", "return sounds.includes(window.unlocked)");
    bob.browser.wait_for(css("[data-testid=alert-card]").showing("Ringing you"));
    bob.browser.wait_for_no(DOCK);
    inspect(&mut bob, "alert-card", "[data-testid=alert-card][data-state=firing]");

    bob.browser.click("[data-testid=alert-card] a");
    for name in ["Escalate", "Acknowledge"] {
        bob.browser.click(ready("[data-testid=thread]", name));
        bob.browser.wait_for(css("[data-testid=alert-timeline]").showing("Escalated by bob"));
    }
    bob.browser.wait_for("[data-testid=alerts-count][data-state=acknowledged]");
    team.ada().posts("incidents", &json!({ "text": "Rolling back", "thread": id }));
    bob.browser.wait_for(css("[data-type=acknowledged] ~ [data-testid=message]").showing("Rolling back"));
    inspect(&mut bob, "alert-timeline", "[data-testid=alert-timeline]");

    choose(&mut bob, ready("[data-testid=thread]", "Snooze"), "1 h", "alert-snooze");
    bob.browser.wait_for(css("[data-testid=thread]").showing("Snoozed"));

    bob.browser.click(ready("[data-testid=thread]", "Resolve"));
    bob.browser.wait_for(css("[data-testid=alert-moment][data-type=resolved]").showing("bob resolved it"));
    bob.browser.wait_for_no("[data-testid=alerts-count]");
    assert_eq!(team.timeline(&id), "fired rang rang acknowledged snoozed resolved");

    bob.check(&["go('/alerts/history')"], "[data-testid=alert-row][data-state=resolved]");
    search_the_history(&mut bob);
    answer_on_a_phone(&mut bob, &team);
    bob.browser.click(ALERTS_ROW);
    inspect(&mut bob, "alerts", "[data-testid=alert-row][data-state=acknowledged]");
    bob.check(&["press('Page somebody')"], "[data-testid=page-somebody]");
    bob.browser.run(
        "const person = document.querySelector('[name=person]');
        person.value = 'ada';
        person.dispatchEvent(new Event('change'));",
    );
    bob.browser.wait_for(css("[data-testid=page-line]").showing("This rings ada"));
    inspect(&mut bob, "on-call-page", "[data-testid=page-somebody]");
    bob.browser.fill(field("page-somebody", "title"), "A <b>bold</b> claim");
    bob.browser.wait_for(css("[data-testid=alert-row][data-state=firing]").showing("A <b>bold</b> claim"));
    assert_eq!(team.alert(&team.wait_for_alert("claim"))["ringing"][0], "ada");
    finish(bob);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_member_overrides_and_swaps_shifts() {
    let team = OnCall::start(SMALL_WITH_EDITS);
    let stored = || team.get("/v1/on-call")["teams"][0].take();
    let on_call = |user: &str| css("[data-testid=step]").showing(&format!("{user}, right now"));
    let own_shift = "one('button[data-testid=shift][data-user=bob]').click()";
    let mut bob = Audit::start();
    arrive(&mut bob.browser, &team.cluster, "bob", "/alerts/teams");
    bob.check(&[], "[data-testid=team-row]");
    bob.browser.click("[data-testid=team-row] a");
    bob.browser.wait_for(on_call("bob"));

    bob.check(&[own_shift], "dialog [role=menuitem]");
    bob.browser.click(button("Override a part of it…"));
    bob.check(&[], "[data-testid=override]");
    bob.browser.click(button("Save"));
    bob.browser.wait_for(on_call("ada"));
    bob.browser.wait_for_no("dialog");
    assert_eq!(column(&stored()["overrides"], "user"), ["ada"]);

    bob.browser.click("button[data-testid=shift][data-user=ada]");
    bob.browser.click(button("Remove the override"));
    bob.browser.wait_for(on_call("bob"));
    assert_eq!(stored()["overrides"], json!([]));

    bob.check(&[own_shift, "press('Swap with somebody')"], "[data-testid=swap]");
    bob.browser.click(button("Swap shifts"));
    bob.browser.wait_for(on_call("ada"));
    bob.browser.wait_for(css("button[data-testid=shift][data-user=bob]").showing("Override for ada"));
    inspect(&mut bob, "on-call-swap", "body:not(:has(dialog))");

    let overrides = stored()["overrides"].take();
    assert_eq!(column(&overrides, "user"), ["ada", "bob"]);
    assert_eq!(overrides[0]["until"], overrides[1]["from"]);
    finish(bob);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_rings_link_shows_the_runbook_and_acknowledges_without_a_sign_in() {
    let team = OnCall::start(SMALL_WITH_EDITS);
    let phone = Phone::of(&team.bob());
    let mut firing = group("DiskFull", "firing");
    firing["commonAnnotations"] = json!({ "runbook_url": "https://wiki.example.org/disk" });
    firing["alerts"][0]["labels"]["instance"] = json!("db1");
    team.send(&team.add_source("alertmanager")["url"], &firing);
    let ring = phone.rings("DiskFull");

    let mut bob = Audit::start();
    bob.browser.open(&format!("{}{}", url(team.cluster.client_ports[0]), path_of(&ring["click"])));
    bob.browser.wait_for(css("[data-testid=ring-preview]").showing("db1"));
    inspect(&mut bob, "on-call-ring-link", "[data-testid=ring-preview] a[href='https://wiki.example.org/disk']");

    let id = team.wait_for_alert("DiskFull");
    assert_eq!(team.alert(&id)["state"], "firing");
    bob.browser.click(button("Acknowledge"));
    has(&team.wait_for_state(&id, "acknowledged")["acknowledged"], json!({ "user": "bob" }));
    finish(bob);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn one_click_answers_all_alerts_and_a_new_password_keeps_the_phone() {
    let team = OnCall::start(SMALL_WITH_EDITS);
    let mut bob = Audit::start();
    arrive(&mut bob.browser, &team.cluster, "bob", "/settings");
    let _phone = Phone::of(&team.bob());

    bob.browser.click(button("Change password"));
    bob.browser.wait_for(css("dialog").showing("ntfy"));
    inspect(&mut bob, "on-call-password", "dialog [name=keep]:checked");
    bob.browser.run(&format!(r#"document.querySelector("[name=old]").value = "{PASSWORD}""#));
    bob.browser.fill(field("password", "password"), "another horse battery");
    bob.browser.click(button("Keep them"));
    assert_eq!(column(&team.bob().does("GET", "/v1/me/ring-setup", &json!(null))["devices"], "kind"), ["ntfy"]);

    bob.browser.click(ALERTS_ROW);
    for (within, titles) in [(DOCK, ["Mail is slow", "Search is slow"]), ("main", ["Disk is full", "Queue is long"])] {
        let ids = titles.map(|title| team.page(title));
        bob.browser.wait_for(ready(within, "Acknowledge all 2"));
        picture(&mut bob.browser, "on-call-all");
        bob.browser.click_with_mouse(ready(within, "Acknowledge all 2"));
        for id in &ids {
            team.wait_for_state(id, "acknowledged");
        }
        bob.browser.wait_for_no(named("button", "Acknowledge all 2"));
    }

    bob.browser.click(ready("main", "Resolve all"));
    bob.browser.wait_for(css("dialog").showing("Resolve 4 alerts?"));
    bob.browser.click(ready("dialog", "Resolve all"));
    eventually("no open alert", || team.alerts("open").is_empty().then_some(()));
    finish(bob);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn open_alerts_hold_still_under_the_pointer_and_no_action_on_them_waits() {
    const ROWS: &str = r#"[...document.querySelectorAll(".alert-open [data-testid=alert-row]")]"#;
    let mut team = OnCall::start(SMALL_WITH_EDITS);
    let bob = &mut Browser::start(LAPTOP);
    arrive(bob, &team.cluster, "bob", "/alerts");
    // A resting pointer aims without end, so the speed of the machine does not matter.
    bob.run(
        r#"const start = setTimeout; window.setTimeout = (run, ms) => start(run, run.name === "endAim" ? 1e6 : ms)"#,
    );
    let shows = |bob: &mut Browser, states: &str| {
        bob.until(states, &format!("return {ROWS}.map((row) => row.dataset.state).join() === {states:?}"));
    };

    let first = team.page("Mail is slow");
    act(&team.ada(), "acknowledge", &first);
    shows(bob, "acknowledged");
    bob.click_with_mouse(".alert-open h2");
    team.page("Disk is full");
    shows(bob, "acknowledged,firing");
    bob.click_with_mouse("h1");
    shows(bob, "firing,acknowledged");

    team.cluster.gateways[0].kill();
    bob.click(ready("main", "Acknowledge"));
    bob.wait_for(css("[data-testid=toasts]").showing("The server is not responding"));
    assert_eq!(bob.run(r#"return Object.keys(localStorage).some((name) => name.includes(":action:"))"#), false);
}
