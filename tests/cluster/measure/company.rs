//! `lockstep bench --company` with a small company.

use crate::support::gate;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::process::Command;

#[test]
fn each_person_gets_each_message_once_while_a_gateway_and_the_primary_die() {
    let (_turn, folder) = (gate::enter_alone(), tempfile::tempdir().expect("a folder"));
    let mut command = Command::new(BINARY);
    command.args(["bench", "--company", "40", "--seconds", "1", "--rate", "20", "--json", "--dir"]).arg(folder.path());
    let foreign = folder.path().join("notes");
    std::fs::write(&foreign, "").expect("written");
    assert!(String::from_utf8_lossy(&command.output().expect("it starts").stderr).contains("take another --dir"));
    std::fs::remove_file(foreign).expect("it is still there");

    let output = command.output().expect("it starts");
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    assert_eq!(report["faults"], json!({}), "{}", String::from_utf8_lossy(&output.stderr));
    let phases = report["phases"].as_array().expect("phases");
    let count = |name: &str| phases.iter().filter_map(|phase| phase["times"][name]["count"].as_u64()).sum::<u64>();
    assert_eq!(["open the page", "follow again", "to everybody"].map(count), [40, 20, 1], "{report:#}");
    assert!(output.status.success() && count("to the last member") > 20, "{report:#}");
}

#[test]
#[ignore = "takes 3 minutes"]
fn a_second_run_in_the_same_folder_makes_a_new_company() {
    let _turn = gate::enter_alone();
    let folder = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(BINARY);
    command.args(["bench", "--company", "40", "--seconds", "1", "--rate", "20", "--dir"]).arg(folder.path());
    for _ in 0..2 {
        let output = command.output().expect("it starts");
        let progress = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{progress}");
        assert!(progress.contains("creating 40 people"), "{progress}");
    }
}
