//! The traces that a change of a channel's members leaves.

use crate::support::accounts::{Person, closed};
use crate::support::harness::SMALL;
use serde_json::{Value, json};

#[test]
fn an_addition_leaves_a_system_message_and_an_item_for_the_added_person() {
    let (cluster, tokens) = closed(SMALL);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    ada.posts("design", &json!({ "text": "hello" }));
    for handle in ["ada", "bob"] {
        ada.does("POST", "/v1/channels/design/members", &json!({ "handle": handle }));
    }

    let page = bob.does("GET", "/v1/channels/design/system-messages?limit=1", &Value::Null);
    let newest = &page["system_messages"][0];
    assert_eq!(json!([newest["type"], newest["user"], newest["members"]]), json!(["members_added", "ada", ["bob"]]));
    let older = format!("/v1/channels/design/system-messages?cursor={}", page["next"].as_str().expect("a cursor"));
    assert_eq!(bob.does("GET", &older, &Value::Null)["system_messages"][0]["members"], json!(["ada"]));

    let additions = || bob.does("GET", "/v1/inbox/additions", &Value::Null)["additions"].take();
    assert_eq!(additions()[0]["channel"], "design");
    bob.does("DELETE", "/v1/inbox/additions/design", &Value::Null);
    assert_eq!(additions(), json!([]));
}
