//! Backups, and Lockstep's own problems.

use crate::support::accounts::operate;
use crate::support::client_port::{get, restart_with};
use crate::support::gate::{eventually, eventually_after};
use crate::support::harness::{DEMO, Plan, SMALL, a_replica};
use crate::support::mock_server::allowing;
use crate::support::on_call::{OnCall, SETTINGS, group, has, text};
use crate::support::peer_port::as_operator;
use crate::support::phone::Phone;
use crate::support::ring_service::RingService;
use lockstep_chat::{AlertTask, ReadAlertTimers};
use lockstep_gateway::maintenance::findings::CALM;
use serde_json::{Value, json};

fn heartbeat_due_at(team: &OnCall) -> Option<u64> {
    let timers =
        as_operator(&team.cluster, async |service| service.read_as_operator(ReadAlertTimers { after: None }).await);
    timers.iter().find(|timer| matches!(timer.task, AlertTask::Heartbeat { .. })).map(|timer| timer.due_at.0)
}

#[test]
fn a_restore_rings_again_for_an_open_alert_and_a_rehearsal_for_none() {
    let webhook = RingService::start();
    webhook.state().is_down = true; // So the backup still owes the old ring.
    let mut team = OnCall::start(Plan { settings: allowing(&[webhook.address]), ..SMALL });
    let topic = Phone::of(&team.bob()).topic;
    team.ada().does("PATCH", SETTINGS, &json!({ "webhook_url": webhook.url() }));
    team.send(&team.add_source("heartbeat")["url"], &Value::Null);
    let was_due_at = heartbeat_due_at(&team).expect("a timer");
    let hook = team.add_source("alertmanager")["url"].take();
    team.send(&hook, &group("DiskFull", "firing"));
    let old = team.wait_for_alert("DiskFull");

    operate(&team.cluster, "backup night.backup").is(0, &[]);
    team.cluster.kill_all();
    team.cluster.wipe(1);
    operate(&team.cluster, "restore night.backup --yes").is(0, &[]);
    webhook.state().is_down = false;
    team.cluster.node(1).start();
    restart_with(&mut team.cluster, 0, &[]);

    let poll = format!("{topic}/json?poll=1&since=0");
    let is_silent = |team: &OnCall| get(&team.cluster, &poll, &[]).text().is_some_and(|lines| lines.is_empty());
    assert!(eventually("a new period", || heartbeat_due_at(&team)) > was_due_at);
    has(&webhook.wait_for(json!({ "status": 200 })), json!({ "type": "ring", "alert": old, "count": 1 }));
    assert_eq!(get(&team.cluster, &poll, &[]).json["title"], "DiskFull");

    team.cluster.gateways[0].set_variable("LOCKSTEP__OUTGOING__REHEARSAL", "true");
    restart_with(&mut team.cluster, 0, &[]);
    assert_eq!(team.bob().does("GET", "/v1/me/rings", &Value::Null)["count"], 0);
    assert!(is_silent(&team));
}

#[test]
#[ignore = "takes two minutes"]
fn a_dead_data_node_rings_the_team_until_it_is_back() {
    let mut team = OnCall::start(DEMO);
    let phone = Phone::of(&team.bob());
    team.add_source("problems");
    let node = a_replica(&mut team.cluster);
    team.cluster.node(node).kill();

    let id = team.wait_for_alert("Lockstep: ");
    // The stream may have ended with the node.
    let phone = Phone::listen(team.cluster.client_ports[0], &phone.topic, "");
    let alert = team.alert(&id);
    assert_eq!(alert["origin"], "problems");
    phone.rings(text(&alert["title"]));

    team.cluster.node(node).start();
    eventually_after(CALM, "the end of the problem", || (team.alert(&id)["state"] == "resolved").then_some(()));
}
