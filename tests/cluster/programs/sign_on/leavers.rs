//! The daily check at the provider notices a leaver, and an outage locks nobody out.

use super::glewlwyd::Glewlwyd;
use super::lemonldap::LemonLdap;
use super::provider::{Grants, Provider, token};
use super::tokens::{begin, finish};
use super::{PASSWORD, audited, cookie, link_secret, post, run, set_provider, team, user_of};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::{button, css, field};
use crate::support::harness::Cluster;
use crate::support::http::Request;
use crate::support::page::{picture, text};
use crate::support::peer_port::as_gateway;
use lockstep_actors::wall_clock::now;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_settings::Settings;
use serde_json::{Value, json};

/// Runs the check as a gateway would after these days. The error is the job's failure.
fn check_after(cluster: &Cluster, days: u64) -> Result<(), String> {
    let (settings, _) = Settings::load_any(&cluster.path("gateway-1.toml")).expect("settings");
    let then = Timestamp(now().0 + days * DAY_US);
    let result = as_gateway(cluster, &settings, async |api| lockstep_jobs::single_sign_on::review(api, then).await);
    result.map_err(|failure| format!("{failure:?}"))
}

fn sign_in(cluster: &Cluster, provider: &Provider) -> String {
    cookie(&finish(cluster, begin(cluster, (&provider.issuer, Some(&provider.key)), &json!({}), &json!({}))))
}

fn is_admitted(cluster: &Cluster, (header, value): (&str, &str)) -> bool {
    let status = cluster.insist(&Request::new("GET", "/v1/channels").with(header, value)).status;
    assert!([200, 401].contains(&status), "{status}");
    status == 200
}

fn is_admitted_after(cluster: &Cluster, session: &str, days: u64) -> Result<bool, String> {
    check_after(cluster, days).map(|()| is_admitted(cluster, ("Cookie", session)))
}

fn team_with(grants: Grants) -> (Cluster, Provider) {
    let (cluster, provider) = (team(), Provider::start());
    set_provider(&cluster, &provider.issuer, "--anyone");
    *provider.grants.lock().expect("the grants") = grants;
    (cluster, provider)
}

fn fail_with(provider: &Provider, error: Option<&'static str>) {
    provider.grants.lock().expect("the grants").error = error;
}

#[test]
fn a_person_whom_the_provider_refuses_is_paused_within_a_day_until_their_next_sign_in() {
    let (cluster, provider) = &team_with(Grants { refresh_token: Some(0), ..Grants::default() });
    post(cluster, (0, ""), "/v1/password", &json!({ "secret": link_secret(cluster, "bob"), "password": PASSWORD }));
    let session = sign_in(cluster, provider);
    let bearer = format!("Bearer {}", run(cluster, "token create bob script")["token"].as_str().expect("a token"));
    let access =
        || [("Cookie", &session), ("Authorization", &bearer)].map(|(name, text)| is_admitted(cluster, (name, text)));

    assert_eq!([1, 2, 30].map(|days| check_after(cluster, days)), [const { Ok(()) }; 3]);
    assert_eq!(provider.grants.lock().expect("the grants").refresh_token, Some(4), "each check uses the newest token");
    assert_eq!(access(), [true; 2]);

    fail_with(provider, Some("invalid_grant"));
    assert_eq!((check_after(cluster, 0), access()), (Ok(()), [true; 2]), "no check is due");
    assert_eq!((check_after(cluster, 1), access()), (Ok(()), [false; 2]));
    let with_password = post(cluster, (1, ""), "/v1/session", &json!({ "handle": "bob", "password": PASSWORD }));
    assert_eq!(with_password.code(), "sso_needed");

    fail_with(provider, None);
    sign_in(cluster, provider);
    assert_eq!(access(), [true; 2]);
    assert_eq!(["sso_paused", "sso_resumed"].map(|kind| audited(cluster, kind)), [1, 1]);
}

#[test]
fn a_person_who_has_left_the_allowed_group_is_paused_within_a_day() {
    let (cluster, provider) = &team_with(Grants { refresh_token: Some(0), ..Grants::default() });
    let session = sign_in(cluster, provider);
    set_provider(cluster, &provider.issuer, "--group staff --yes");

    let is_admitted_in = |group| {
        let claims = json!({
            "iss": provider.issuer, "aud": "lockstep", "sub": "1", "exp": 9_000_000_000_u64,
            "email": "bob@example.org", "email_verified": true, "groups": [group],
        });
        provider.grants.lock().expect("the grants").id_token = Some(token(&claims, Some(&provider.key)));
        is_admitted_after(cluster, &session, 1)
    };
    assert_eq!(["staff", "alumni"].map(is_admitted_in), [Ok(true), Ok(false)]);
}

#[test]
fn without_a_refresh_token_a_person_is_paused_after_a_week() {
    let (cluster, provider) = &team_with(Grants::default());
    let session = sign_in(cluster, provider);

    assert_eq!([6, 7].map(|days| is_admitted_after(cluster, &session, days)), [Ok(true), Ok(false)]);
}

#[test]
fn an_expired_client_secret_or_an_outage_pauses_nobody() {
    for refresh_token in [Some(0), None] {
        let (cluster, provider) = team_with(Grants { refresh_token, ..Grants::default() });
        let session = sign_in(&cluster, &provider);

        fail_with(&provider, Some("invalid_client"));
        assert!(check_after(&cluster, 30).is_err_and(|cause| cause.contains("invalid_client")));
        drop(provider);
        assert!(check_after(&cluster, 30).is_err_and(|cause| cause.contains("cannot connect")));
        assert_eq!(user_of(&cluster, &session), "bob");
    }
}

#[test]
fn a_sign_in_asks_for_offline_access_and_offers_a_fallback_without_it() {
    let (cluster, _provider) = &team_with(Grants::default());
    let begun = post(cluster, (0, ""), "/v1/sso", &json!({})).json;

    let [url, fallback] = ["url", "fallback_url"].map(|name| begun[name].as_str().expect("a URL"));
    assert_ne!(url, fallback);
    assert_eq!(url.replace("+offline_access", ""), fallback);
}

#[test]
#[ignore = "needs Chromium"]
fn the_web_app_sends_a_paused_person_to_the_provider_and_tries_again_without_offline_access() {
    let (cluster, provider) = &team_with(Grants::default());
    post(cluster, (0, ""), "/v1/password", &json!({ "secret": link_secret(cluster, "bob"), "password": PASSWORD }));
    let session = sign_in(cluster, provider);
    assert_eq!(is_admitted_after(cluster, &session, 7), Ok(false));

    let (browser, home) = (&mut Browser::start(LAPTOP), format!("http://{}", cluster.client_ports[0]));
    browser.open(&home);
    browser.click(button("Use a password instead"));
    browser.fill(field("signin", "handle"), "bob");
    browser.fill(field("signin", "password"), PASSWORD);
    browser.wait_for(css("body").showing("must confirm your account"));
    picture(browser, "sso-paused");

    browser.open(&home);
    browser.click(button("Continue with Acme"));
    assert!(text(browser, "sso-failure").contains("reached_without_offline_access"));
}

/// `authorize` is the person's visit at a real provider.
fn sign_in_through(cluster: &Cluster, authorize: impl Fn(&str) -> Value) -> String {
    let begun = post(cluster, (0, ""), "/v1/sso", &json!({}));
    cookie(&finish(cluster, (cookie(&begun), authorize(begun.json["url"].as_str().expect("a URL")))))
}

fn redirect(cluster: &Cluster) -> String {
    format!("http://{}/sso", cluster.client_ports[0])
}

#[test]
#[ignore = "needs LemonLDAP::NG"]
fn a_person_whom_lemonldap_no_longer_knows_is_paused_within_a_day() {
    let cluster = &team();
    let provider = LemonLdap::start(&redirect(cluster));
    set_provider(cluster, &provider.issuer, "--domain example.org --trust-addresses --scope offline_access");
    let session = sign_in_through(cluster, |url| provider.authorize(url));
    assert_eq!(is_admitted_after(cluster, &session, 30), Ok(true));

    provider.delete_robert();
    assert_eq!(is_admitted_after(cluster, &session, 1), Ok(false));
}

/// Glewlwyd refuses the refresh token with status 400, but names no error.
#[test]
#[ignore = "needs Glewlwyd"]
fn a_person_whom_glewlwyd_no_longer_knows_is_reported_and_paused_after_a_week() {
    let cluster = &team();
    let provider = Glewlwyd::start(&[redirect(cluster)]);
    set_provider(cluster, &provider.issuer, "--domain example.org --trust-addresses");
    let session = sign_in_through(cluster, |url| provider.authorize(url));
    assert_eq!(is_admitted_after(cluster, &session, 30), Ok(true));

    provider.delete_robert();
    assert!(is_admitted_after(cluster, &session, 1).is_err_and(|cause| cause.contains("did not confirm bob")));
    assert_eq!(is_admitted_after(cluster, &session, 7), Ok(false));
}
