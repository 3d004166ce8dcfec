//! The list of risks, in `lockstep status`, in the API, and in the admins' inbox.

use crate::support::accounts::{Person, closed, operate};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::peer_port::as_operator;
use crate::support::risks::{ids, run_job};
use lockstep_gateway::upkeep::risks::RiskRecord;
use lockstep_protocol::ids::Timestamp;
use serde_json::Value;

#[test]
fn a_risk_ends_with_its_cause_or_is_accepted_and_changes_no_exit_code() {
    let (mut cluster, tokens) = closed(SMALL);
    let token = &tokens["admin"];
    let printed = operate(&cluster, "set backups vault");
    std::fs::write(cluster.path("key"), printed.is(0, &["AGE-SECRET-KEY-1"])).expect("written");
    assert_eq!(ids(&cluster, token), "", "a trial");

    run_job(&mut cluster);

    eventually("all risks", || {
        (ids(&cluster, token) == "one_admin own_disk untested_key no_mail no_ping").then_some(())
    });
    operate(&cluster, "status --strict").is(0, &[": healthy\n", "Risk: The team has one admin", "own disk"]);

    operate(&cluster, "user change bob --admin true").is(0, &[]);
    operate(&cluster, "verify --all --key-file key").is(0, &["was decrypted and read"]);
    assert_eq!(ids(&cluster, token), "own_disk no_mail no_ping");

    let admin = Person(&cluster, token);
    for _ in 0..2 {
        assert_eq!(admin.does("PUT", "/v1/risks/own_disk/acceptance", &Value::Null)["risks"][0]["accepted_by"], "ada");
    }
    assert!(!operate(&cluster, "status").is(0, &["Accepted risks: 1"]).contains("own disk"));

    admin.does("DELETE", "/v1/risks/own_disk/acceptance", &Value::Null);
    operate(&cluster, "status").is(0, &["own disk"]);

    let trail = admin.does("GET", "/v1/audit?types=risk_accepted,risk_reopened", &Value::Null);
    let entries = Vec::from_iter(
        trail["entries"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|one| format!("{} {} {}", one["by"], one["type"], one["name"])),
    );
    assert_eq!(entries, [r#""ada" "risk_reopened" "own_disk""#, r#""ada" "risk_accepted" "own_disk""#]);
}

#[test]
fn two_gateways_tell_an_admin_of_a_risk_once() {
    let (mut cluster, tokens) = closed(TWO_GATEWAYS);
    let record = |cluster: &Cluster| as_operator(cluster, async |service| service.read_vault::<RiskRecord>().await);
    run_job(&mut cluster);
    eventually("the first look", || record(&cluster).known.contains_key("one_admin").then_some(()));

    let age = |record: &mut RiskRecord| record.known.values_mut().for_each(|known| known.since = Timestamp(0));
    as_operator(&cluster, async |service| service.change_vault(age).await);
    let untold = record(&cluster);

    // The second round stands for a gateway that has died between its posts and its record of them.
    for _ in 0..2 {
        as_operator(&cluster, async |service| {
            service.change_vault(|record: &mut RiskRecord| record.clone_from(&untold)).await
        });
        run_job(&mut cluster);
        eventually("the messages", || record(&cluster).known.values().all(|known| known.is_told).then_some(()));
    }

    let admin = Person(&cluster, &tokens["admin"]);
    let inbox = admin.does("GET", "/v1/inbox/summary", &Value::Null);
    let channel = inbox["items"][0]["channel"].as_str().expect("a conversation");
    let history = admin.does("GET", &format!("/v1/channels/{channel}/messages"), &Value::Null).to_string();
    assert_eq!(history.matches("*Risk:*").count(), 3, "{history}");
}

#[test]
fn an_open_cluster_and_backups_only_in_files_are_risks() {
    let mut cluster = Cluster::ready(SMALL);
    operate(&cluster, "backup all.backup").is(0, &[]);
    run_job(&mut cluster);

    eventually("the first risk", || {
        operate(&cluster, "status").text.contains("Risk: The cluster is open").then_some(())
    });
    operate(&cluster, "status").is(0, &["Risk: Lockstep sends no backup to another place"]);
}
