//! Both ways of signing in, in a real browser.

use super::glewlwyd::Glewlwyd;
use super::{PASSWORD, link, oathtool, run, set_provider, team};
use crate::browser::people::{button, click, fill, picture, text, wait_for_title};
use crate::support::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use crate::support::gate::eventually;

fn press(browser: &mut Browser, label: &str) {
    click(browser, label, &button(label));
}

fn shows(browser: &mut Browser, words: &str) {
    browser.until(words, &format!("return document.body.innerText.includes({words:?})"));
}

fn continue_at_provider(browser: &mut Browser) {
    let button = r#"[...document.querySelectorAll("button")].find((one) => one.innerText.trim() === "Continue")"#;
    click(browser, "the provider's button", button);
}

/// A new database of Glewlwyd does not say whether an address is verified.
fn fail_with_an_unverified_address(browser: &mut Browser) {
    shows(browser, "Use a password instead");
    picture(browser, "sso-sign-in");
    press(browser, "Continue with Acme");
    for (field, typed) in [("username", "robert".to_owned()), ("password", format!("{PASSWORD}{ENTER}"))] {
        browser.until(
            field,
            &format!("document.getElementById({field:?})?.focus(); return document.activeElement.id === {field:?}"),
        );
        browser.type_keys(&typed);
    }
    continue_at_provider(browser);
    assert!(text(browser, "sso-failure").contains("has not verified"));
    picture(browser, "sso-failure");
}

#[test]
#[ignore = "needs Glewlwyd and Chromium"]
fn glewlwyd_signs_in_with_the_callback_at_another_gateway() {
    let mut cluster = team();
    let [first, second] = [0, 1].map(|gateway| format!("http://{}", cluster.client_ports[gateway]));
    // Cookies ignore ports. So this is like one name for both gateways.
    cluster.gateways[0].stop();
    cluster.gateways[0].set_variable("LOCKSTEP__GATEWAY__URL", &second);
    cluster.gateways[0].start();
    eventually("the gateway", || cluster.client(0).get("/readyz").ok().filter(|reply| reply.status == 200));
    let (provider, browser) = (Glewlwyd::start(&[format!("{second}/sso")]), &mut Browser::start(LAPTOP));
    set_provider(&cluster, &provider.issuer, "--domain example.org");
    browser.open(&first);
    fail_with_an_unverified_address(browser);

    set_provider(&cluster, &provider.issuer, "--domain example.org --trust-addresses");
    browser.open(&format!("{first}/c/general"));
    press(browser, "Continue with Acme");
    browser.until("the provider", "return location.hostname === 'localhost'");
    cluster.gateways[0].kill();
    continue_at_provider(browser);
    wait_for_title(browser, "general");
    assert_eq!(browser.run("return location.href"), format!("{second}/c/general"));
    assert_eq!(browser.run("return fetch('/v1/session').then((one) => one.json())")["user"], "bob");
    shows(browser, "Bob Builder");
    renew_an_old_session(browser, &second);

    run(&cluster, "user disable bob");
    shows(browser, "Continue with Acme");
    browser.open(&link(&cluster, "ada"));
    press(browser, "Use a password instead");
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), "ada");
    connect_and_switch_passwords_off(browser, &second);
    assert_eq!(run(&cluster, "auth show")["passwords"], "off");
}

/// The refusal is a mock, because a real one takes ten minutes.
fn renew_an_old_session(browser: &mut Browser, url: &str) {
    browser.open(&format!("{url}/settings"));
    browser.run(
        r#"const real = fetch;
           const refusal = Response.json({ code: "sign_in_needed", detail: "too old" }, { status: 403 });
           fetch = async (path, more) => path === "/v1/tokens" && more.method === "POST" ? refusal : real(path, more)"#,
    );
    fill(browser, "token", "name", "script");
    shows(browser, "Sign in again");
    picture(browser, "sso-again");
    press(browser, "Continue with Acme");
    continue_at_provider(browser);
    fill(browser, "token", "name", "script");
    assert!(text(browser, "secret").contains("lst_"));
}

fn connect_and_switch_passwords_off(browser: &mut Browser, url: &str) {
    browser.open(&format!("{url}/settings"));
    press(browser, "Connect");
    fill(browser, "own-password", "password", PASSWORD);
    continue_at_provider(browser);
    shows(browser, "Your account is connected.");
    browser.run("document.querySelector('[data-testid=connected]').scrollIntoView({ block: 'center' })");
    picture(browser, "sso-settings");
    browser.open(&format!("{url}/admin/sign-in"));
    assert_eq!(browser.until("the rule", "return document.querySelector('[name=passwords]:checked')?.value"), "on");
    click(browser, "nobody", "document.querySelector('[name=passwords][value=off]')");
    press(browser, "Save");
    fill(browser, "own-password", "password", PASSWORD);
    shows(browser, "The rule is saved.");
    picture(browser, "sso-admin");
}

fn enter_code(browser: &mut Browser, code: &str) {
    fill(browser, "one-time-code", "one_time_code", code);
}

fn enter_password(browser: &mut Browser) {
    fill(browser, "signin", "handle", "ada");
    fill(browser, "signin", "password", PASSWORD);
}

fn take_recovery_code(browser: &mut Browser) -> String {
    let codes = text(browser, "secret");
    assert_eq!(codes.lines().count(), 10);
    picture(browser, "factor-recovery");
    press(browser, "Done");
    codes.lines().take(1).collect()
}

#[test]
#[ignore = "needs oathtool and Chromium"]
fn oathtool_gives_the_codes_that_an_admin_requires() {
    let (cluster, browser) = (team(), &mut Browser::start(LAPTOP));
    let [first, second] = [0, 1].map(|gateway| format!("http://{}", cluster.client_ports[gateway]));
    browser.open(&link(&cluster, "ada"));
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), "ada");
    browser.open(&format!("{first}/settings"));
    press(browser, "Set up");
    let secret = text(browser, "factor-secret");
    picture(browser, "factor-set-up");
    enter_code(browser, &oathtool(&secret, 0));
    fill(browser, "one-time-code", "password", PASSWORD);
    let recovery = take_recovery_code(browser);
    press(browser, "Turn off");
    shows(browser, "Your password alone");
    press(browser, "Turn off");
    fill(browser, "own-password", "password", PASSWORD);
    enter_code(browser, &recovery);
    shows(browser, "Set up");

    browser.open(&format!("{first}/admin/sign-in"));
    press(browser, "Require it");
    fill(browser, "own-password", "password", PASSWORD);
    browser.look_like(Look { is_dark: true, ..PHONE });
    enter_password(browser);
    let secret = text(browser, "factor-secret");
    picture(browser, "factor-required");
    enter_code(browser, &oathtool(&secret, 0));
    take_recovery_code(browser);
    shows(browser, "Make it optional");

    browser.look_like(LAPTOP);
    browser.open(&link(&cluster, "ada").replace(&first, &second));
    fill(browser, "signin", "password", PASSWORD);
    enter_code(browser, "wrong");
    shows(browser, "This code is wrong");
    picture(browser, "factor-code");
    enter_code(browser, &oathtool(&secret, 1));
    assert_eq!(text(browser, "me"), "ada");

    browser.open(&format!("{second}/admin/people"));
    click(browser, "the menu", "document.querySelector('[data-handle=ada] [aria-haspopup]')");
    press(browser, "Reset second factor");
    press(browser, "Reset");
    fill(browser, "own-password", "password", PASSWORD);
    enter_password(browser);
    shows(browser, "Your team requires it.");
}
