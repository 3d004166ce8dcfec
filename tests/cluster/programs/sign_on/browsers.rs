//! Both ways of signing in, in a real browser.

use super::glewlwyd::Glewlwyd;
use super::{PASSWORD, link, oathtool, run, set_provider, team};
use crate::support::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use crate::support::element::{button, css, field};
use crate::support::gate::eventually;
use crate::support::page::{picture, text, wait_for_title};

fn continue_at_provider(browser: &mut Browser) {
    browser.click(button("Continue"));
}

/// A new database of Glewlwyd does not say whether an address is verified.
fn fail_with_an_unverified_address(browser: &mut Browser) {
    browser.wait_for(css("body").showing("Use a password instead"));
    picture(browser, "sso-sign-in");
    browser.click(button("Continue with Acme"));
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

    set_provider(&cluster, &provider.issuer, "--domain example.org --trust-addresses --sync-groups=chat-");
    browser.open(&format!("{first}/c/general"));
    browser.click(button("Continue with Acme"));
    browser.until("the provider", "return location.hostname === 'localhost'");
    cluster.gateways[0].kill();
    continue_at_provider(browser);
    wait_for_title(browser, "general");
    assert_eq!(browser.run("return location.href"), format!("{second}/c/general"));
    assert_eq!(browser.run("return fetch('/v1/session').then((one) => one.json())")["user"], "bob");
    browser.wait_for(css("body").showing("Bob Builder"));
    let groups = "return fetch('/v1/groups').then((one) => one.json()).then(({ groups }) => groups.map((one) => [one.handle, one.member_count]))";
    assert_eq!(browser.run(groups), serde_json::json!([["ops", 1], ["site-crew", 1]]));
    renew_an_old_session(browser, &second);

    run(&cluster, "user disable bob");
    browser.wait_for(css("body").showing("Continue with Acme"));
    browser.open(&link(&cluster, "ada"));
    browser.click(button("Use a password instead"));
    browser.fill(field("signin", "password"), PASSWORD);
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
    browser.fill(field("token", "name"), "script");
    browser.wait_for(css("body").showing("Sign in again"));
    picture(browser, "sso-again");
    browser.click(button("Continue with Acme"));
    continue_at_provider(browser);
    browser.fill(field("token", "name"), "script");
    assert!(text(browser, "secret").contains("lst_"));
}

fn connect_and_switch_passwords_off(browser: &mut Browser, url: &str) {
    browser.open(&format!("{url}/settings"));
    browser.click(button("Connect"));
    browser.fill(field("own-password", "password"), PASSWORD);
    continue_at_provider(browser);
    browser.wait_for(css("body").showing("Your account is connected."));
    browser.run("document.querySelector('[data-testid=connected]').scrollIntoView({ block: 'center' })");
    picture(browser, "sso-settings");
    browser.open(&format!("{url}/admin/sign-in"));
    assert_eq!(browser.until("the rule", "return document.querySelector('[name=passwords]:checked')?.value"), "on");
    browser.click("[name=sso_passkeys]:not(:checked)");
    browser.click(button("Allow"));
    browser.fill(field("own-password", "password"), PASSWORD);
    browser.wait_for("[data-setting=sso_passkeys][data-state=saved] :checked");
    browser.click("[name=passwords][value=off]");
    browser.click(button("Change"));
    browser.wait_for("[data-setting=passwords][data-state=saved]");
    picture(browser, "sso-admin");
}

fn enter_code(browser: &mut Browser, code: &str) {
    browser.fill(field("one-time-code", "one_time_code"), code);
}

fn enter_password(browser: &mut Browser) {
    browser.fill(field("signin", "handle"), "ada");
    browser.fill(field("signin", "password"), PASSWORD);
}

fn take_recovery_code(browser: &mut Browser) -> String {
    let codes = text(browser, "secret");
    assert_eq!(codes.lines().count(), 10);
    picture(browser, "factor-recovery");
    browser.click(button("Done"));
    codes.lines().take(1).collect()
}

#[test]
#[ignore = "needs oathtool and Chromium"]
fn oathtool_gives_the_codes_that_an_admin_requires() {
    let (cluster, browser) = (team(), &mut Browser::start(LAPTOP));
    let [first, second] = [0, 1].map(|gateway| format!("http://{}", cluster.client_ports[gateway]));
    browser.open(&link(&cluster, "ada"));
    browser.fill(field("signin", "password"), PASSWORD);
    assert_eq!(text(browser, "me"), "ada");
    browser.open(&format!("{first}/settings"));
    browser.click(button("Set up"));
    let secret = text(browser, "factor-secret");
    picture(browser, "factor-set-up");
    enter_code(browser, &oathtool(&secret, 0));
    browser.fill(field("one-time-code", "password"), PASSWORD);
    let recovery = take_recovery_code(browser);
    browser.click(button("Turn off"));
    browser.wait_for(css("body").showing("Your password alone"));
    browser.click(button("Turn off"));
    browser.fill(field("own-password", "password"), PASSWORD);
    enter_code(browser, &recovery);
    browser.wait_for(css("body").showing("Set up"));

    browser.open(&format!("{first}/admin/sign-in"));
    browser.click("[name=second_factor_required]");
    browser.click(button("Require it"));
    browser.fill(field("own-password", "password"), PASSWORD);
    browser.look_like(Look { is_dark: true, ..PHONE });
    enter_password(browser);
    let secret = text(browser, "factor-secret");
    picture(browser, "factor-required");
    enter_code(browser, &oathtool(&secret, 0));
    take_recovery_code(browser);
    browser.wait_for("[name=second_factor_required]:checked");

    browser.look_like(LAPTOP);
    browser.open(&link(&cluster, "ada").replace(&first, &second));
    browser.fill(field("signin", "password"), PASSWORD);
    enter_code(browser, "wrong");
    browser.wait_for(css("body").showing("This code is wrong"));
    picture(browser, "factor-code");
    enter_code(browser, &oathtool(&secret, 1));
    assert_eq!(text(browser, "me"), "ada");

    browser.open(&format!("{second}/admin/people"));
    browser.click("[data-handle=ada] [aria-haspopup]");
    browser.click(button("Reset two-factor authentication"));
    browser.click(button("Reset"));
    browser.fill(field("own-password", "password"), PASSWORD);
    enter_password(browser);
    browser.wait_for(css("body").showing("Your team requires it."));
}
