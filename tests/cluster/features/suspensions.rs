//! Suspensions through the API and the commands: the directory, a theft, and the secrets of leavers.

use super::mistakes::{set_password, signs_in, use_link, works};
use super::people::scim_token;
use crate::support::accounts::{Person, closed, operate, operator};
use crate::support::gate::eventually;
use crate::support::harness::SMALL;
use crate::support::times::in_seconds;
use serde_json::{Value, json};

const NONE: &Value = &Value::Null;

fn bearer(created: &Value) -> String {
    format!("Bearer {}", created["token"].as_str().or(created["bot_token"].as_str()).expect("a token"))
}

#[test]
fn a_wrong_run_of_scim_suspends_the_last_admin_only_until_the_operator_brings_her_back() {
    let (cluster, tokens) = closed(SMALL);
    set_password(&cluster, "ada", "a good long password");
    operate(&cluster, "user change ada --email ada@example.org").is(0, &[]);
    let token = scim_token(&cluster);
    let scim = Person(&cluster, &token);
    let ada = |active| json!({ "userName": "ada@example.org", "externalId": "1", "active": active });
    scim.does("POST", "/scim/v2/Users", &ada(true));

    scim.does("PUT", "/scim/v2/Users/ada", &ada(false));
    operate(&cluster, "user bring-back").is(0, &["ada  admin, deactivated by the directory, still inactive"]);
    operate(&cluster, "user bring-back ada").is(1, &["first activate"]);

    scim.does("PUT", "/scim/v2/Users/ada", &ada(true));
    assert!(!works(&cluster, &tokens["admin"]) && !signs_in(&cluster, "ada", "a good long password"));
    operate(&cluster, "user reset ada").is(1, &["bring the account back first"]);

    operate(&cluster, "user bring-back bob ada").is(1, &["bob is neither suspended nor removed", "ada is back"]);
    assert!(works(&cluster, &tokens["admin"]) && signs_in(&cluster, "ada", "a good long password"));
    operate(&cluster, "user bring-back").is(0, &["Nothing is suspended"]);
}

#[test]
fn scim_gives_a_leavers_account_to_nobody_before_an_admin_has_seen_both_names() {
    const LEAVER: &str = "/scim/v2/Users/jsmith";
    let (cluster, tokens) = closed(SMALL);
    let token = scim_token(&cluster);
    let (scim, admin) = (Person(&cluster, &token), Person(&cluster, &tokens["admin"]));
    let user = |name: &str, active| json!({ "userName": "jsmith", "displayName": name, "active": active });
    scim.does("POST", "/scim/v2/Users", &user("John Smith", true));
    scim.does("PUT", LEAVER, &user("John Smith", false));
    scim.does("PUT", LEAVER, &user("John Smith Jr", true));

    let one = admin.does("GET", "/v1/suspensions", NONE)["accounts"][0].take();
    assert_eq!([&one["display_name"], &one["waiting"]["name"]], ["John Smith", "John Smith Jr"]);
    assert_eq!(admin.does("GET", "/v1/withheld", NONE)["people"][0]["active"], true);
    eventually("the notice", || admin.is_told("until an admin confirms").then_some(()));

    let decision = json!({ "handles": ["bob", "jsmith"], "same_person": false });
    let decided = admin.does("POST", "/v1/suspensions/confirm", &decision)["accounts"].take();
    assert!(decided[0]["error"].is_string() && decided[1]["error"].is_null(), "{decided}");
    assert_eq!(scim.asks("GET", LEAVER, NONE).status, 404);
    assert_eq!(scim.does("POST", "/scim/v2/Users", &user("John Smith Jr", true))["id"], "jsmith2");
}

#[test]
fn scim_stores_a_deactivation_even_if_it_refuses_the_rest_of_the_request() {
    let (cluster, _) = closed(SMALL);
    let token = scim_token(&cluster);
    let scim = Person(&cluster, &token);
    for login in ["kim", "lea", "max"] {
        scim.does("POST", "/scim/v2/Users", &json!({ "userName": login, "externalId": login }));
    }

    let too_long = json!({ "userName": "lea", "displayName": "x".repeat(600), "active": "False" });
    let bad_path = json!({ "Operations": [
        { "op": "replace", "path": "emails[", "value": "x" }, { "op": "replace", "value": { "active": false } },
    ] });
    for (method, path, body) in [("PUT", "/scim/v2/Users/lea", too_long), ("PATCH", "/scim/v2/Users/max", bad_path)] {
        assert_eq!(scim.asks(method, path, &body).status, 400);
        assert_eq!(scim.does("GET", path, NONE)["active"], false, "{method}");
    }

    let taken = json!({ "userName": "lea", "externalId": "other", "active": false });
    assert_eq!(scim.asks("PUT", "/scim/v2/Users/kim", &taken).status, 409);
    let kim = scim.does("GET", "/scim/v2/Users/kim", NONE);
    assert_eq!((&kim["userName"], &kim["active"]), (&json!("kim"), &json!(false)));
    operate(&cluster, "user unblock kim").is(0, &[]);
    operate(&cluster, "user bring-back").is(0, &["kim  deactivated by the directory"]);
}

#[test]
fn a_removed_person_of_scim_gets_a_link_when_they_are_brought_back() {
    let (cluster, _) = closed(SMALL);
    Person(&cluster, &scim_token(&cluster)).does("POST", "/scim/v2/Users", &json!({ "userName": "kim" }));
    operate(&cluster, "user disable kim").is(0, &[]);
    operate(&cluster, "user bring-back kim").is(0, &["http://"]);
}

#[test]
fn the_reset_of_a_stolen_admin_suspends_what_the_thief_has_opened() {
    let (cluster, tokens) = closed(SMALL);
    let thief = Person(&cluster, &tokens["admin"]);
    thief.posts("general", &json!({ "text": "first" }));
    let link = thief.does("POST", "/v1/users", &json!({ "handle": "helpdesk", "admin": true }));
    use_link(&cluster, &link, "the password of the thief");
    let helpdesk = bearer(&operator(&cluster, &["token", "create", "helpdesk", "script"]));
    let app = Person(&cluster, &helpdesk).does("POST", "/v1/apps", &json!({ "name": "spy" }));
    thief.does("POST", "/v1/webhooks", &json!({ "channel": "general" }));
    thief.does("POST", "/v1/channels/general/scheduled", &json!({ "text": "pay", "at": in_seconds(86_400) }));
    operate(&cluster, "user change bob --admin true").is(0, &[]);
    assert!(works(&cluster, &bearer(&app)));

    operate(&cluster, "user reset ada --stolen --since 2099-01-01").is(2, &["in the future"]);
    let bob = Person(&cluster, &tokens["member"]);
    assert_eq!(bob.asks("POST", "/v1/users/ada/stolen", &json!({ "since": in_seconds(3_600) })).status, 400);

    operate(&cluster, &format!("user reset ada --stolen --since {}", in_seconds(0))).is(0, &["knows a webhook"]);
    assert!(works(&cluster, &helpdesk), "it was opened before that time");

    let lines = ["helpdesk  the thief of ada", "app, the thief of ada", "a webhook of general  the thief of ada"];
    operate(&cluster, "user reset ada --stolen").is(0, &lines);
    assert!(!works(&cluster, &helpdesk) && !works(&cluster, &bearer(&app)));
    let ada = bearer(&operator(&cluster, &["token", "create", "ada", "new"]));
    assert!(Person(&cluster, &ada).does("GET", "/v1/scheduled", NONE).to_string().contains("account_stolen"));

    let resumed = bob.does("POST", "/v1/suspensions/resume", &json!({ "handles": ["helpdesk"] }))["accounts"][0].take();
    assert!(!works(&cluster, &helpdesk) && !signs_in(&cluster, "helpdesk", "the password of the thief"));
    use_link(&cluster, &resumed, "an honest password");

    let again = bob.does("POST", "/v1/users/ada/stolen", &json!({}));
    assert_eq!(again["opened"], json!([{ "handle": "helpdesk", "admin": false }, { "handle": "spy", "admin": false }]));
    assert_eq!(again["tokens"][0]["kind"], "webhook");
}

#[test]
fn a_leavers_app_stops_until_its_secrets_are_replaced_and_the_admins_are_told() {
    let (cluster, tokens) = closed(SMALL);
    let app = bearer(&Person(&cluster, &tokens["admin"]).does("POST", "/v1/apps", &json!({ "name": "deploy" })));
    operate(&cluster, "user change bob --admin true").is(0, &[]);
    assert!(works(&cluster, &app));

    operate(&cluster, "user disable ada").is(0, &["have stopped working: 1"]);
    assert!(!works(&cluster, &app));
    let bob = Person(&cluster, &tokens["member"]);
    eventually("the notice", || bob.is_told("ada knows their secrets").then_some(()));

    assert!(works(&cluster, &bearer(&bob.does("POST", "/v1/apps/deploy/secrets", &json!({})))));
    assert_eq!(bob.does("GET", "/v1/suspensions", NONE)["tokens"], json!([]));
}

#[test]
fn a_token_creates_no_other_token() {
    let (cluster, tokens) = closed(SMALL);
    let new = json!({ "name": "child" });
    assert_eq!(Person(&cluster, &tokens["admin"]).asks("POST", "/v1/tokens", &new).code(), "sign_in_needed");

    operate(&cluster, "user add ci --bot").is(0, &[]);
    let bot = bearer(&operator(&cluster, &["token", "create", "ci", "first"]));
    assert_eq!(Person(&cluster, &bot).asks("POST", "/v1/tokens", &new).code(), "sign_in_needed");
}
