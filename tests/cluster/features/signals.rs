//! Presence and typing between two gateways.

use crate::support::accounts::{Person, closed};
use crate::support::harness::TWO_GATEWAYS;
use crate::support::http::Request;
use crate::support::streams::signals;
use serde_json::{Value, json};

#[test]
fn signals_cross_gateways_and_obey_the_rights_of_messages() {
    let (cluster, tokens) = closed(TWO_GATEWAYS);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), &tokens["member"]);
    ada.posts("general", &json!({ "text": "hello" }));
    let opened = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": [] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    let mut heard = signals(cluster.client_ports[1], bob);
    let bob_shows = |channel: &str| {
        let state = json!({ "active": false, "channel": channel, "people": ["ada"] });
        let reply =
            cluster.client(1).send(&Request::with_body("PUT", "/v1/me/clients/1", &state).with("Authorization", bob));
        reply.expect("an answer").json["active"].clone()
    };
    let types = |channel: &str| ada.does("POST", &format!("/v1/channels/{channel}/typing"), &Value::Null);
    assert_eq!(bob_shows(private), json!([]));

    let adas_stream = signals(cluster.client_ports[0], ada.1);
    types(private);
    let lasts = |path: &str| {
        ada.does("PUT", path, &json!({ "active": path.ends_with('1'), "lasting": true }))["lasting"].clone()
    };
    assert_eq!(lasts("/v1/me/clients/2"), Value::Null, "this client has no stream");
    assert_eq!(lasts("/v1/me/clients/1"), true);
    assert_eq!(heard.next(), Some(json!({ "type": "presence", "user": "ada", "active": true })));
    assert_eq!(bob_shows("general"), json!(["ada"]));
    types("general");
    assert_eq!(
        heard.next(),
        Some(json!({ "type": "typing", "user": "ada", "conversation": "general", "thread": null }))
    );
    drop(adas_stream);
    assert_eq!(heard.next(), Some(json!({ "type": "presence", "user": "ada", "active": false })));
}
