//! Slack's methods and events as a bot gets them, beside the forms that plain tokens keep.

mod channels;
mod files;
mod messages;

use crate::support::accounts::operator;
use crate::support::bots::{BOT, Team};
use crate::support::slack::{Socket, send};
use serde_json::{Value, json};

/// Compares the named fields. Null stands for a missing one.
#[track_caller]
fn has(found: &Value, expected: Value) {
    for (path, value) in expected.as_object().expect("an object") {
        assert_eq!(found.pointer(&format!("/{path}")).unwrap_or(&Value::Null), value, "{path} of {found}");
    }
}

#[test]
fn a_bot_knows_itself_and_only_bots_see_addresses() {
    let team = Team::start();
    let me = send(&team.cluster, &team.bot.replace("lst_", "xoxb-lst_"), "auth.test", &json!({}));
    assert!(me.header("x-oauth-scopes").is_some_and(|all| all.contains(",chat:write,")));
    let id = &me.json["bot_id"];
    has(&team.ask("bots.info", json!({ "bot": id })), json!({ "bot/user_id": BOT, "bot/app_id": "ABOTZ9Z9Z9" }));
    has(&team.ask("users.profile.get", json!({})), json!({ "profile/bot_id": id }));
    assert_eq!(team.error("bots.info", json!({ "bot": "BEVEZ9Z9Z9" })), "bot_not_found");
    assert_eq!(team.ask("usergroups.list", json!({}))["usergroups"], json!([]));

    operator(&team.cluster, &["user", "add", "abe", "--email", "abe@example.org"]);
    let wanted = json!({ "email": "Abe@example.org" });
    has(&team.ask("users.lookupByEmail", wanted.clone()), json!({ "user/name": "abe", "user/is_bot": false }));
    assert_eq!(team.error_for(&team.ada, "users.lookupByEmail", wanted), "not_allowed_token_type");
    assert_eq!(team.error("users.lookupByEmail", json!({ "email": "x@example.org" })), "users_not_found");
    has(&team.bob_asks("users.list", json!({})), json!({ "members/0/name": "abe", "members/0/profile/email": null }));
    for number in 0..100 {
        team.own_api(&team.ada, ("POST", "/v1/users"), &json!({ "handle": format!("u{number}") }));
    }
    has(&team.ask("users.list", json!({})), json!({ "members/0/profile/email": "abe@example.org", "has_more": false }));
}

#[actix_rt::test]
async fn an_app_hears_of_users_who_come_and_go() {
    let team = Team::start();
    let app = operator(&team.cluster, &["app", "add", "greeter"]);
    let bearer = format!("Bearer {}", app["app_token"].as_str().expect("a token"));
    let mut socket = Socket::open(&team.cluster, &bearer, "apps.connections.open").await;
    for (command, kind, is_gone) in [("add", "team_join", false), ("disable", "user_change", true)] {
        operator(&team.cluster, &["user", command, "eve"]);
        let told = socket.until("/payload/event/type", kind).await;
        has(&told["payload"]["event"]["user"], json!({ "name": "eve", "deleted": is_gone }));
    }
}
