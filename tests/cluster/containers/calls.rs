//! A call through the ports that the compose file publishes.

use super::harness::Cluster;
use crate::support::callers::Dial;
use crate::support::gate::eventually;
use crate::support::http::Request;
use serde_json::json;

#[test]
#[ignore = "needs an engine; docker/test.sh"]
fn a_call_passes_the_published_ports_and_outlasts_its_container() {
    let cluster = Cluster::ready();
    let tokens = ["ada", "bob"].map(|user| {
        cluster.operate(&["user", "add", user, "--admin"]);
        format!("Bearer {}", cluster.operate(&["token", "create", user, "test"]).trim())
    });
    let team = Request::with_body("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
    for request in [team, Request::post("/v1/channels/general/messages", "hello")] {
        let reply = cluster.client(0).send(&request.with("Authorization", &tokens[0])).expect("an answer");
        assert!(reply.status < 300, "{}", reply.json);
    }
    for gateway in [0, 1] {
        let both = [0, 1].map(|mark| {
            let dial = Dial { gateway, bearer: &tokens[usize::from(mark)], channel: "general", mark };
            eventually("an answer", || dial.try_at(cluster.client(gateway), json!({})).ok())
        });
        both[0].hears(&[1]);
        both[1].hears(&[0]);
        assert_eq!(both[0].call["number"], 1 + gateway);
        cluster.tell("kill", &[format!("gateway-{}", gateway + 1)]);
    }
}
