//! A passkey from its creation to its removal, with the driver's virtual authenticator.

use crate::support::accounts::{closed, operator};
use crate::support::axe::faults_of;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::{button, css, field};
use crate::support::gate::eventually;
use crate::support::harness::SMALL;
use crate::support::page::{PASSWORD, accept, picture_in_each_look, sign_in_again, text, url};
use serde_json::{Value, json};

const FORM: &str = "[data-testid=passkey-sign-in]";
const ROW: &str = "[data-testid=passkey]";

fn plug_in_authenticator(browser: &mut Browser) {
    let device = json!({
        "protocol": "ctap2",
        "transport": "internal",
        "hasResidentKey": true,
        "hasUserVerification": true,
        "isUserVerified": true,
    });
    browser.ask("POST", "/webauthn/authenticator", &device);
}

fn add(ada: &mut Browser, name: &str) {
    ada.click(button("Add a passkey"));
    ada.fill(field("passkey-name", "name"), name);
    ada.fill(field("own-password", "password"), PASSWORD);
}

/// Ends at the sign-in, which leads back to the same screen.
fn lose_the_session(ada: &mut Browser) {
    // The driver's own command misses a cookie with another path.
    ada.devtools("Network.clearBrowserCookies", &json!({}));
    ada.reload();
    ada.wait_for(FORM);
}

fn a_device_gets_one_passkey(ada: &mut Browser) {
    add(ada, "Laptop");
    ada.wait_for(css(ROW).showing("Never used"));

    add(ada, "Twin");
    ada.wait_for(css("[data-testid=passkey-name]").showing("has a passkey for your account already"));
    assert_eq!(ada.run(&format!("return {}.value", field("passkey-name", "name"))), "Twin");
    ada.click(button("Cancel"));

    ada.click(button("Rename Laptop"));
    ada.fill(field("passkey-name", "name"), "Work <laptop>");
    ada.wait_for(button("Remove Work <laptop>"));
}

fn it_signs_in_without_a_name(ada: &mut Browser) {
    lose_the_session(ada);
    picture_in_each_look(ada, "passkey-sign-in");
    assert_eq!(faults_of(ada), json!([]));
    ada.click_with_mouse(button("Sign in with a passkey"));
    assert_eq!(text(ada, "me"), "ada");

    ada.wait_for(css(ROW).showing("Last used"));
    ada.run(&format!("{}.scrollIntoView({{ block: 'center' }})", css(ROW)));
    picture_in_each_look(ada, "passkeys");
    assert_eq!(faults_of(ada), json!([]));
}

fn it_ends_with_all_other_ways_in(ada: &mut Browser) {
    add(ada, "Spare");
    ada.wait_for(button("Remove Spare"));

    ada.click(button("Revoke all others"));
    assert!(text(ada, "lasting-tokens").contains("Spare"));
    ada.click("[data-testid=revoke-all] [type=submit]");
    ada.fill(field("own-password", "password"), PASSWORD);
    ada.wait_for_no("dialog");
    ada.wait_for_no(ROW);
    assert_eq!(ada.run("return fetch('/v1/me/passkeys').then((one) => one.json())")["passkeys"], json!([]));
}

fn a_removed_one_is_refused(ada: &mut Browser) {
    ada.click(button("Remove Work <laptop>"));
    ada.click("[data-testid=confirm] .primary");
    ada.fill(field("own-password", "password"), PASSWORD);
    ada.wait_for_no(ROW);

    lose_the_session(ada);
    ada.click_with_mouse(button("Sign in with a passkey"));
    ada.wait_for("[data-testid=passkey-sign-in] [role=alert]");
    assert_eq!(ada.run("return fetch('/v1/session').then((one) => one.json())")["user"], Value::Null);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and axe-core"]
fn a_passkey_signs_in_until_it_is_removed() {
    let (mut cluster, _) = closed(SMALL);
    let origin = format!("http://localhost:{}", cluster.client_ports[0].port());
    cluster.gateways[0].stop();
    cluster.gateways[0].set_variable("LOCKSTEP__GATEWAY__URL", &origin);
    cluster.gateways[0].start();
    eventually("the gateway", || cluster.client(0).get("/readyz").ok().filter(|reply| reply.status == 200));

    // An IP address can have no passkeys.
    let ada = &mut Browser::start(LAPTOP);
    ada.open(&url(cluster.client_ports[0]));
    ada.wait_for(field("signin", "password"));
    ada.wait_for_no(FORM);

    let reset = operator(&cluster, &["user", "reset", "ada"]);
    let path = reset["link"].as_str().and_then(|link| link.splitn(4, '/').last()).expect("a link");
    accept(ada, &json!({ "link": format!("{origin}/{path}") }), "ada");
    ada.open(&format!("{origin}/settings"));
    plug_in_authenticator(ada);

    a_device_gets_one_passkey(ada);
    it_signs_in_without_a_name(ada);
    a_removed_one_is_refused(ada);

    sign_in_again(ada, &format!("{origin}/admin/audit"), "ada");
    for words in ["Added a passkey", "Used a passkey", "Removed a passkey"] {
        ada.wait_for(css("main").showing(words));
    }

    ada.open(&format!("{origin}/settings"));
    it_ends_with_all_other_ways_in(ada);
}
