//! The whole way of a push in a real Firefox. Only the relay is ours: `tests/clients/push_relay.py`.

use crate::support::accounts::{Person, closed, operator};
use crate::support::browser::{Browser, program};
use crate::support::gate::{self, eventually};
use crate::support::harness::{DEMO, Plan};
use crate::support::http::Client;
use crate::support::page::{LIVE, accept};
use crate::support::process::Helper;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::process::Command;

const SHOWN: &str = r#"navigator.serviceWorker.getRegistration("/").then((worker) => worker.getNotifications())
    .then((all) => window.shown = all.map((one) => `${one.title}: ${one.body}`));"#;

fn firefox(relay: SocketAddr) -> Browser {
    let preferences = json!({
        "dom.push.serverURL": format!("ws://{relay}/"),
        "dom.push.testing.allowInsecureServerURL": true,
        "dom.push.connection.enabled": true,
        "permissions.default.desktop-notification": 1,
        "network.manage-offline-status": false,
        "alerts.useSystemBackend": false,
    });
    let options = json!({ "binary": program("LOCKSTEP_TEST_FIREFOX"), "args": ["-headless"], "prefs": preferences });
    Browser::drive(Command::new("geckodriver"), |_| json!({ "moz:firefoxOptions": options }))
}

fn shows(browser: &mut Browser, expected: &Value) {
    browser.until(
        &format!("{expected}"),
        &format!("{SHOWN} return JSON.stringify(window.shown) === JSON.stringify({expected})"),
    );
}

#[test]
#[ignore = "needs Firefox, and a Python with PyJWT"]
fn a_mention_shows_as_a_notification_while_the_page_is_closed() {
    let (relay, mut command) = (gate::free_address(), Command::new(program("LOCKSTEP_TEST_PYTHON")));
    command.args([concat!(env!("CARGO_MANIFEST_DIR"), "/tests/clients/push_relay.py"), &relay.port().to_string()]);
    let _relay = Helper::start(command, &[relay]);
    let settings = format!("[outgoing]\nallowed_hosts = [\"{relay}\"]\n").leak();
    let (cluster, tokens) = closed(Plan { nodes: 1, gateways: 1, witnesses: 0, settings, ..DEMO });
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let (url, browser) = (format!("http://{}", cluster.client_ports[0]), &mut firefox(relay));
    ada.posts("general", &json!({ "text": "hello" }));
    accept(browser, &operator(&cluster, &["user", "reset", "bob"]), "bob");
    browser.until("live events", LIVE);
    browser.open(&format!("{url}/settings/notifications"));
    browser.until("the choice", r#"document.querySelector("[name=notices]").click(); return true"#);
    browser.until(
        "the device",
        r#"return document.querySelector("[data-testid=device]").innerText.includes("Firefox on Linux")"#,
    );

    // This address has the page's origin, and none of its scripts.
    browser.open(&format!("{url}/worker.js"));
    let is_away =
        || ada.does("PUT", "/v1/me/clients/1", &json!({ "active": false, "people": ["bob"] }))["active"] == json!([]);
    eventually("bob is away", || is_away().then_some(()));
    let id = ada.posts("general", &json!({ "text": "@bob <b>look</b> 你好" }));
    eventually("Firefox's verdict", || (Client::new(relay).get("/acks").ok()?.json[0] == 100).then_some(()));
    shows(browser, &json!(["ada in #general: @bob <b>look</b> 你好"]));

    bob.does("PUT", &format!("/v1/channels/general/read?id={id}"), &Value::Null);
    ada.posts("other", &json!({ "text": "@bob next" }));
    shows(browser, &json!(["ada in #other: @bob next"]));
    browser.open(&format!("{url}/c/other"));
    shows(browser, &json!([]));

    browser.open(&format!("{url}/settings/notifications"));
    browser.until("the test's button", r#"document.querySelector("[data-testid=device] button").click(); return true"#);
    shows(browser, &json!(["Test notification: Notifications reach this device."]));
    browser.run(r#"document.querySelector("[name=notices]").click()"#);
    eventually("no device", || (bob.does("GET", "/v1/me/devices", &Value::Null)["devices"] == json!([])).then_some(()));
}
