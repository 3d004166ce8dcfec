//! The list of risks, in `lockstep status`, in the API, and in the admins' inbox.

use crate::support::accounts::{Person, closed, operate};
use crate::support::gate::{eventually, eventually_after};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::peer_port::as_operator;
use crate::support::risks::{ids, run_job};
use lockstep_actors::wall_clock::now;
use lockstep_chat::UserName;
use lockstep_gateway::maintenance::findings::record::OldProblems;
use lockstep_gateway::maintenance::findings::{CALM, KnownFindings, ROUND};
use lockstep_gateway::maintenance::risks::{GRACE, RiskFacts};
use serde_json::{Value, json};

fn findings(cluster: &Cluster) -> KnownFindings {
    as_operator(cluster, async |service| service.read_findings().await)
}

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
    operate(&cluster, "status --strict").is(0, &["Lockstep is healthy.\n", "Risk: The team has one admin", "own disk"]);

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
#[ignore = "waits for the ten minutes of a risk's grace time"]
fn two_gateways_tell_an_admin_of_a_risk_once() {
    let (mut cluster, tokens) = closed(TWO_GATEWAYS);
    run_job(&mut cluster);
    eventually_after(GRACE, "the messages", || {
        std::thread::sleep(ROUND); // Saves work during the long wait.
        let findings = findings(&cluster);
        (findings.is_open("one_admin") && findings.outbox.is_empty()).then_some(())
    });

    let admin = Person(&cluster, &tokens["admin"]);
    let inbox = admin.does("GET", "/v1/inbox/summary", &Value::Null);
    let channel = inbox["items"][0]["channel"].as_str().expect("a conversation");
    let history = admin.does("GET", &format!("/v1/channels/{channel}/messages"), &Value::Null).to_string();
    assert_eq!(history.matches("*Risk:*").count(), 3, "{history}");
}

/// Writes the records of release 6, with the accepted risk `one_admin`, and the told problem `disk`.
fn write_old_records(cluster: &Cluster) {
    let records =
        [include_str!("../../fixtures/release6/vault.txt"), include_str!("../../fixtures/release4/vault.txt")].concat();
    let json = |name| records.lines().find_map(|line| line.strip_prefix(name)).expect("the record");
    let problems: OldProblems = serde_json::from_str(json("Alerts ")).expect("problems");
    let risks: RiskFacts = serde_json::from_str(json("Risks ")).expect("risks");
    as_operator(cluster, async |service| {
        service.change_metadata(|record: &mut OldProblems| record.clone_from(&problems)).await?;
        service.change_metadata(|record: &mut RiskFacts| record.clone_from(&risks)).await
    });
}

#[test]
fn the_findings_of_release_6_stay_in_its_records_until_the_upgrade_and_then_carry_over() {
    let mut cluster = Cluster::ready(SMALL);
    cluster.kill_all();
    cluster.wipe(1);
    operate(
        &cluster,
        concat!("restore --yes ", env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/release6/closed-whole.backup"),
    )
    .is(0, &[]);
    cluster.node(1).start(); // Without a gateway, no job changes the records.
    write_old_records(&cluster);
    let accept = |id: &str| {
        as_operator(&cluster, async |service| {
            service.change_findings(|all| all.accept_risk(id, UserName::new("bob").ok(), now())).await
        });
    };
    let old_risks = || json!(as_operator(&cluster, async |service| service.read_metadata::<RiskFacts>().await).known);
    let old_problems = || json!(as_operator(&cluster, async |service| service.read_metadata::<OldProblems>().await));

    accept("no_mail");
    assert_eq!([&old_risks()["one_admin"]["accepted_by"], &old_risks()["no_mail"]["accepted_by"]], ["ada", "bob"]);
    assert_eq!(Vec::from_iter(old_problems()["told"].as_object().expect("problems").keys()), ["disk"]);

    operate(&cluster, "upgrade --yes").is(0, &[]);
    accept("no_ping");
    let findings = findings(&cluster);
    let admins = ["one_admin", "no_mail", "no_ping"].map(|id| findings.accepted_by(id).map(UserName::as_str));
    assert_eq!(admins, ["ada", "bob", "bob"].map(Some));
    assert_eq!(Vec::from_iter(findings.reported_problems()), [("disk", "the disk is nearly full")]);
    assert!(findings.outbox.len() == 1 && old_risks()["no_ping"].is_null());
}

#[test]
fn an_acceptance_ends_with_its_risk() {
    let (mut cluster, tokens) = closed(SMALL);
    run_job(&mut cluster);
    eventually("the risks", || ids(&cluster, &tokens["admin"]).contains("one_admin").then_some(()));
    for risk in ["one_admin", "no_mail"] {
        Person(&cluster, &tokens["admin"]).does("PUT", &format!("/v1/risks/{risk}/acceptance"), &Value::Null);
    }

    operate(&cluster, "user change bob --admin true").is(0, &[]);
    run_job(&mut cluster);
    eventually_after(CALM, "the end", || {
        std::thread::sleep(ROUND / 5); // Saves work during the long wait.
        findings(&cluster).accepted_by("one_admin").is_none().then_some(())
    });
    assert!(findings(&cluster).accepted_by("no_mail").is_some());
}

#[test]
fn backups_only_in_files_are_a_risk_but_a_cluster_without_accounts_is_none() {
    let mut cluster = Cluster::ready(SMALL);
    operate(&cluster, "backup all.backup").is(0, &[]);
    run_job(&mut cluster);

    eventually("the risk", || {
        operate(&cluster, "status").text.contains("Risk: Lockstep makes no off-site backups").then_some(())
    });
    assert!(!operate(&cluster, "status").text.contains("Risk: The cluster is open"));
}
