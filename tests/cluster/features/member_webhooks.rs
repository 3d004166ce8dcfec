//! The webhooks that members create for their own channels.

use crate::support::accounts::{Person, closed, operator};
use crate::support::client_port::{PASSWORD, cookie, send};
use crate::support::harness::SMALL;
use serde_json::{Value, json};

#[test]
fn a_member_creates_a_webhook_for_an_own_channel_only_while_the_team_allows_it() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let link = operator(&cluster, &["user", "add", "eve"])["link"].take();
    let secret = link.as_str().and_then(|link| link.rsplit('/').next()).expect("a link");
    let session =
        cookie(&send(&cluster, ("POST", "/v1/password"), &json!({ "secret": secret, "password": PASSWORD }), &[]));
    let as_eve = |request, body: Value| send(&cluster, request, &body, &[("Cookie", &session)]);
    let create = |path| as_eve(("POST", path), json!({ "password": PASSWORD }));

    ada.posts("deploys", &json!({ "text": "hello" }));
    ada.posts("sales", &json!({ "text": "hello" }));
    as_eve(("POST", "/v1/channels/deploys/members"), json!({ "handle": "eve" }));
    assert_eq!(create("/v1/channels/deploys/webhooks").code(), "admin_needed");

    ada.does("PATCH", "/v1/team", &json!({ "member_webhooks": true }));
    assert_eq!(create("/v1/channels/sales/webhooks").code(), "admin_needed");
    let by_token = Person(&cluster, &tokens["member"]).asks("POST", "/v1/channels/deploys/webhooks", &json!({}));
    assert_eq!(by_token.code(), "sign_in_needed");

    let webhook = create("/v1/channels/deploys/webhooks").json;
    let url = webhook["url"].as_str().expect("an address");
    let post = || {
        send(&cluster, ("POST", &url[url.find("/services/").expect("a path")..]), &json!({ "text": "@eve v2" }), &[])
    };
    assert_eq!(post().status, 200);
    let newest = ada.does("GET", "/v1/channels/deploys/messages", &Value::Null)["messages"][0].take();
    assert_eq!([&newest["user"], &newest["text"]], ["eve", "@eve v2"]);
    assert_eq!(as_eve(("GET", "/v1/inbox"), Value::Null).json["items"][0]["message"]["id"], newest["id"]);
    assert_eq!(ada.does("GET", "/v1/webhooks", &Value::Null)["webhooks"][0]["id"], webhook["id"]);

    let path = format!("/v1/tokens/{}", webhook["id"].as_str().expect("an id"));
    send(&cluster, ("DELETE", &path), &Value::Null, &[("Cookie", &session)]);
    assert_eq!(post().status, 404);
}
