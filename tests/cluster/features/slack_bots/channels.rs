//! A bot that is no admin runs its own channels.

use super::has;
use crate::support::bots::{ADA, BOB, BOT, Team};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::slack::{ANN, Socket, call, webhook};
use serde_json::json;

#[actix_rt::test]
async fn each_change_of_a_channel_has_its_event() {
    let team = Team::start();
    let mut socket = Socket::open(&team.cluster, &team.bot, "rtm.connect").await;
    let mut plain = Socket::open(&team.cluster, &team.bob, "rtm.connect").await;
    for (kind, letter, first) in [("channel", "C", "channel_created"), ("group", "G", "group_joined")] {
        let id = &team.ask("conversations.create", json!({ "name": "fire", "is_private": kind == "group" }))["channel"]
            ["id"];
        has(&socket.until("/type", first).await, json!({ "channel/name": "fire" }));
        has(&socket.json().await, json!({ "type": "member_joined_channel", "user": BOT, "channel_type": letter }));
        let fields =
            json!({ "channel": id, "users": BOB, "user": BOB, "topic": "a\nb", "purpose": "c", "name": "out" });
        for (method, pointer, value, expected) in [
            ("invite", "/text", format!("<@{BOB}> has joined the channel"), json!({ "inviter": BOT })),
            ("setTopic", "/subtype", "channel_topic".into(), json!({ "topic": "a b", "user": BOT })),
            ("setPurpose", "/subtype", "channel_purpose".into(), json!({ "purpose": "c" })),
            ("rename", "/type", format!("{kind}_rename"), json!({ "channel/id": id, "channel/name": "out" })),
            ("archive", "/type", format!("{kind}_archive"), json!({ "channel": id })),
            ("unarchive", "/type", format!("{kind}_unarchive"), json!({ "user": BOT })),
            ("kick", "/type", "member_left_channel".into(), json!({ "user": BOB })),
        ] {
            let bearer = if (method, kind) == ("kick", "channel") { &team.ada } else { &team.bot };
            call(&team.cluster, bearer, &format!("conversations.{method}"), fields.clone());
            has(&socket.until(pointer, &value).await, expected);
        }
        has(
            &team.ask("conversations.info", fields)["channel"],
            json!({ "topic/creator": BOT, "purpose/creator": BOT }),
        );
        let key = if kind == "group" { id.as_str().unwrap_or("fire") } else { "fire" };
        let path = format!("/v1/channels/{key}");
        team.cluster.insist(&crate::support::http::Request::new("DELETE", &path).with("Authorization", &team.bot));
        has(&socket.until("/type", &format!("{kind}_deleted")).await, json!({ "channel": id }));
    }
    team.typed("Last");
    assert_eq!(plain.until("/type", "member_joined_channel").await["channel_type"], "channel");
    assert_eq!(plain.until("/type", "message").await["text"], "Last", "a plain token gets no notices");
}

#[test]
fn members_come_and_go_with_slacks_errors() {
    let team = Team::start();
    call(&team.cluster, &team.ada, "conversations.create", json!({ "name": "ops" }));
    let with = |users: &str| json!({ "channel": "ops", "users": users, "user": users, "name": "general" });
    for (method, users, error, members) in [
        ("join", "", None, vec![BOT]),
        ("invite", "UBOBZ9Z9Z9,UEVEZ9Z9Z9", Some("user_not_found"), vec![BOT]),
        ("invite", BOT, Some("cant_invite_self"), vec![BOT]),
        ("kick", BOB, Some("not_in_channel"), vec![BOT]),
        ("invite", BOB, None, vec![BOB, BOT]),
        ("invite", BOB, Some("already_in_channel"), vec![BOB, BOT]),
        ("kick", BOB, Some("restricted_action"), vec![BOB, BOT]),
        ("kick", BOT, Some("cant_kick_self"), vec![BOB, BOT]),
        ("leave", "", None, vec![BOB]),
    ] {
        assert_eq!(team.error(&format!("conversations.{method}"), with(users)), json!(error), "{method} {users}");
        assert_eq!(team.ask("conversations.members", with(""))["members"], json!(members), "{method} {users}");
    }
    assert_eq!(team.bob_asks("conversations.members", with(""))["members"], json!([ADA, BOB, BOT]));
    assert_eq!(team.error_for(&team.ada, "conversations.rename", with("")), "name_taken");
    team.bob_asks("conversations.create", json!({ "name": "secret", "is_private": true }));
    let of = |user: &str| {
        team.ask("users.conversations", json!({ "user": user, "types": "public_channel,private_channel" })).to_string()
    };
    assert_eq!([of(BOB).contains("ops"), of(BOB).contains("secret"), of(BOT).contains("ops")], [true, false, false]);
    let open = |only_look| {
        team.error("conversations.open", json!({ "channel": "", "users": BOB, "prevent_creation": only_look }))
    };
    assert_eq!(json!([true, false, true].map(open)), json!(["channel_not_found", null, null]));
    assert_eq!(team.error("conversations.open", json!({ "channel": "" })), "users_list_not_supplied");
}

#[test]
fn a_caller_without_an_account_is_a_member_once() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    webhook(&cluster, &["alerts"]);
    let page = |cursor: &str| {
        call(&cluster, ANN, "conversations.members", json!({ "channel": "alerts", "limit": 1, "cursor": cursor }))
    };
    has(&page(""), json!({ "members": ["UANNZ9Z9Z9"], "response_metadata/next_cursor": "UANNZ9Z9Z9" }));
    has(&page("UANNZ9Z9Z9"), json!({ "members": ["UWEBHOOKZ9"], "has_more": false }));
}
