//! An app made with Bolt, `tests/clients/approvals.py`, used from real browsers. The app is at another gateway than the
//! people. axe-core checks each screen on the way.
//!
//! This test needs Chromium, and `slack_bolt` and `axe-playwright-python` in the Python of `LOCKSTEP_TEST_PYTHON`.

use crate::support::accounts::operator;
use crate::support::axe::Audit;
use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP, TAB};
use crate::support::element::{button, css, field, last};
use crate::support::gate::{enter_alone, free_address};
use crate::support::harness::{Cluster, DEMO, Plan};
use crate::support::page::{LIVE, PASSWORD, accept, picture, say, text};
use crate::support::process::{Helper, script};
use serde_json::json;
use std::net::SocketAddr;
use std::process::Command;

const MODAL: &str = "[data-testid=modal]";
const MESSAGE: &str = "[data-testid=message]";
const EPHEMERAL: &str = "[data-testid=ephemeral]";
const COMPOSER: &str = "[data-testid=composer]";
const QUESTION: &str = "[data-testid=confirm]";

/// Waits until the last element of this kind has these words.
fn sees(browser: &mut Browser, selector: &str, words: &str) {
    let script = format!("const it = {}; return (it?.value || it?.innerText)?.includes({words:?})", last(selector));
    browser.until(&format!("{words:?} in {selector}"), &script);
}

/// Types over the text of an element. A line break is Enter.
fn keys(browser: &mut Browser, selector: &str, typed: &str) {
    let script =
        format!("const it = {}; it?.focus(); it?.select?.(); return document.activeElement === it", last(selector));
    browser.until(selector, &script);
    browser.type_keys(&typed.replace('\n', &ENTER.to_string()));
}

fn open(browser: &mut Browser, cluster: &Cluster, path: &str) {
    browser.open(&format!("http://{}{path}", cluster.client_ports[0]));
    browser.until("live events", LIVE);
}

fn start_app(cluster: &Cluster, variables: &str, address: Option<SocketAddr>) -> Helper {
    let mut command = Command::new(std::env::var("LOCKSTEP_TEST_PYTHON").unwrap_or_else(|_| "python3".to_owned()));
    command.arg(script("approvals.py"));
    command.args(address.map(|address| address.port().to_string()));
    command.envs(variables.lines().filter_map(|line| line.split_once('=')));
    command.env("SLACK_API_URL", format!("http://{}/api/", cluster.client_ports[1]));
    Helper::start(command, address.as_slice())
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's slack_bolt and axe-playwright-python"]
fn a_bolt_app_works_over_socket_mode_and_over_http() {
    // An app has 3 s for each answer.
    let _alone = enter_alone();
    let address = free_address();
    let settings = format!("[outgoing]\nallowed_hosts = [\"{address}\"]\n").leak();
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, settings, ..DEMO });
    assert_eq!(cluster.post("general", "one-two-three").status, 201);
    let links = [operator(&cluster, &["user", "add", "ada", "--admin"]), operator(&cluster, &["user", "add", "bob"])];
    operator(&cluster, &["auth", "on"]);
    let (mut ada, mut bob) = (Audit::start(), Browser::start(LAPTOP));
    accept(&mut ada.browser, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    open(&mut bob, &cluster, "/c/general");
    open(&mut ada.browser, &cluster, "/admin/apps");
    let variables = an_admin_pastes_the_manifest(&mut ada);
    an_admin_lets_guests_use_the_app(&mut ada.browser);

    let app = start_app(&cluster, &variables, None);
    sees(&mut ada.browser, "[data-testid=app-state]", "Connected");
    open(&mut ada.browser, &cluster, "/c/general");
    shortcuts_reach_the_app(&mut ada);
    each_control_sends_its_value(&mut ada);
    a_deploy_is_approved(&mut ada, &mut bob, "billing");
    bob.wait_for_no(EPHEMERAL);
    a_command_without_an_answer_stays(&mut ada.browser);
    drop(app);

    open(&mut ada.browser, &cluster, "/admin/apps/approvals");
    ada.check(&["press('Edit settings')"], "[data-testid=app-settings]");
    ada.browser.fill(field("app-settings", "url"), &format!("http://{address}/slack/events"));
    ada.browser.fill(field("own-password", "password"), PASSWORD);
    sees(&mut ada.browser, ".toast", "saved");
    let _app = start_app(&cluster, &variables, Some(address));
    open(&mut ada.browser, &cluster, "/c/general");
    a_deploy_is_approved(&mut ada, &mut bob, "search");

    open(&mut ada.browser, &cluster, "/admin/apps");
    ada.check(&[], "[data-testid=app]");
    ada.browser.click(last("[data-testid=app] a"));
    for label in ["App actions", "Remove", "Remove"] {
        ada.browser.click(button(label));
    }
    sees(&mut ada.browser, "main", "No apps yet");
    an_unknown_command_needs_a_yes(&mut bob);
    assert_eq!(bob.console(), Vec::<String>::new());
    ada.finish();
}

/// Returns the app's variables.
fn an_admin_pastes_the_manifest(ada: &mut Audit) -> String {
    let paste = format!("one('[name=manifest]').value = {}", json!(include_str!("../../clients/approvals.yaml")));
    ada.check(&["press('New app')", &paste], "[data-testid=new-app]");
    ada.browser.click(button("Create"));
    ada.browser.fill(field("own-password", "password"), PASSWORD);
    let variables = text(&mut ada.browser, "secret");
    ada.check(&["press('Done')"], "[data-testid=app-command]");
    // A new app sees only the channels that a member has added it to.
    for handle in ["ada", "approvals"] {
        let add = format!(
            r#"return fetch("/v1/channels/general/members", {{ method: "POST", body: '{{"handle":"{handle}"}}',
                headers: {{ "Content-Type": "application/json" }} }})
                .then((answer) => answer.json())"#
        );
        let answer = ada.browser.run(&add);
        assert!(answer["code"].is_null(), "{handle}: {answer}");
    }
    variables
}

/// The page still remembers the password.
fn an_admin_lets_guests_use_the_app(ada: &mut Browser) {
    ada.click(button("App actions"));
    ada.click(button("Let guests use the app"));
    let admits =
        "return fetch('/v1/apps').then((answer) => answer.json()).then(({ apps }) => apps[0].guests !== false)";
    ada.until("the app admits guests", admits);
}

fn shortcuts_reach_the_app(ada: &mut Audit) {
    keys(&mut ada.browser, COMPOSER, "/req");
    ada.check(&[], ".suggestions [role=option]");
    let ada = &mut ada.browser;
    ada.type_keys(&TAB.to_string());
    keys(ada, "[data-block=service] input", &format!("typed{ESCAPE}"));
    ada.click(button("Discard"));
    ada.wait_for_no(MODAL);
    keys(ada, MESSAGE, "");
    ada.click(button("More actions"));
    sees(ada, "[role=menu]", "Count words");
    keys(ada, "[role=menuitem]:has(bdi)", "\n");
    sees(ada, EPHEMERAL, "It has 3 words.");
    ada.click(button("Dismiss"));
    ada.wait_for_no(EPHEMERAL);
}

fn each_control_sends_its_value(ada: &mut Audit) {
    say(&mut ada.browser, "/controls");
    sees(&mut ada.browser, EPHEMERAL, "This part cannot be shown.");
    keys(&mut ada.browser, "[data-action=echo_multi_static_select] button", "\ngre\n");
    ada.check(&[], "[data-testid=options] .pick");
    ada.browser.click(button("Done"));
    sees(&mut ada.browser, EPHEMERAL, "Got green.");
    for (control, typed, value) in [
        ("external_select", "\nbug\n", "bug-1"),
        ("channels_select", "\ngen\n", "CGENERALZ9"),
        ("datepicker", "\n0505\n", "2030-05-05"),
        ("overflow", "\nb\n", "blue"),
        ("checkboxes", " ", "documented"),
        ("radio_buttons", " ", "tomorrow"),
    ] {
        keys(&mut ada.browser, &format!("[data-action=echo_{control}] :is(button, input)"), typed);
        sees(&mut ada.browser, EPHEMERAL, &format!("Got {value}."));
    }
    ada.check(&[], EPHEMERAL);
}

fn a_deploy_is_approved(audit: &mut Audit, bob: &mut Browser, service: &str) {
    let (ada, field) = (&mut audit.browser, "[data-block=service] input");
    say(ada, "/deploy WRONG");
    sees(ada, field, "WRONG");
    ada.type_keys(&ENTER.to_string());
    sees(ada, "[data-block=stage]:focus-within", "required");
    ada.type_keys(&format!("{ENTER}p{ENTER}{TAB}{ENTER}bob{ENTER}"));
    sees(ada, "[data-block=reviewer]", "bob");
    ada.click(button("Review"));
    sees(ada, "[data-block=service]:focus-within", "Use small letters.");
    audit.check(&[], MODAL);
    let ada = &mut audit.browser;
    keys(ada, field, service);
    ada.click(button("More"));
    sees(ada, MODAL, "Notes");
    for label in ["Review", "Back", "Review", "Post"] {
        ada.click(button(label));
    }
    ada.wait_for_no(MODAL);
    ada.wait_for_no(css(&format!("{COMPOSER}:not(:placeholder-shown, .blank)")));
    sees(bob, MESSAGE, &format!("Deploy {service} to production, @bob?"));
    picture(bob, "app-card");
    keys(bob, "[data-action=approve] button", "\n");
    bob.click(button("Deploy"));
    sees(bob, "article:focus", "Approved by @bob");
    sees(ada, MESSAGE, service);
    sees(ada, MESSAGE, "Approved by @bob");
    ada.wait_for_no("[data-action=approve]");
}

fn a_command_without_an_answer_stays(ada: &mut Browser) {
    say(ada, "/silent please");
    sees(ada, ".error-line", "3 s");
    sees(ada, COMPOSER, "/silent please");
    keys(ada, COMPOSER, "/etc/hosts is a path\n");
    sees(ada, "[data-state=stored]", "/etc/hosts is a path");
}

fn an_unknown_command_needs_a_yes(bob: &mut Browser) {
    say(bob, "/depoly secret");
    sees(bob, QUESTION, "/depoly is not a command");
    bob.type_keys(&ENTER.to_string());
    bob.wait_for_no(QUESTION);
    bob.type_keys(&format!(" no more{ENTER}"));
    bob.click(button("Send as message"));
    sees(bob, "[data-state=stored]", "/depoly secret no more");
}
