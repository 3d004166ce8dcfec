//! `lockstep bench --company` with a small company.

use crate::support::gate;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::path::Path;
use std::process::{Command, Output};

fn bench(folder: &Path, more: &[&str]) -> Output {
    let mut command = Command::new(BINARY);
    command.args(["bench", "--company", "40", "--seconds", "1", "--rate", "20", "--json", "--dir"]).arg(folder);
    command.args(more).output().expect("it starts")
}

fn progress(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The report of a run without faults.
fn report_of(output: &Output) -> Value {
    let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    assert_eq!(report["faults"], json!({}), "{}", progress(output));
    assert!(output.status.success());
    report
}

/// How often this was timed in all phases.
fn count(report: &Value, name: &str) -> u64 {
    report["phases"].as_array().expect("phases").iter().filter_map(|phase| phase["times"][name]["count"].as_u64()).sum()
}

#[test]
fn each_person_gets_each_message_once_while_a_gateway_and_the_primary_die() {
    let _turn = gate::enter_alone();
    let folder = tempfile::tempdir().expect("a folder");
    let report = report_of(&bench(folder.path(), &["--parts", "arrival,talk,failover"]));

    let counts = ["open the page", "follow again", "to everybody"].map(|name| count(&report, name));
    assert_eq!(counts, [40, 20, 1], "{report:#}");
    assert!(count(&report, "to the last member") > 20, "{report:#}");
}

#[test]
fn a_foreign_folder_a_missing_program_and_too_few_people_are_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("notes"), "").expect("written");
    let missing = folder.path().join("missing").display().to_string();

    assert!(progress(&bench(folder.path(), &[])).contains("take another --dir"));
    assert!(progress(&bench(folder.path(), &["--program", &missing])).contains("cannot be started"));
    assert!(progress(&bench(folder.path(), &["--conversations", "600"])).contains("raise --company"));
}

#[test]
#[ignore = "takes over a minute"]
fn a_whole_run_has_all_costs_and_the_next_one_reuses_its_data() {
    let _turn = gate::enter_alone();
    let folder = tempfile::tempdir().expect("a folder");
    let first = bench(folder.path(), &[]);
    let report = report_of(&first);
    assert!(progress(&first).contains("creating 40 people"));
    for name in ["new_page", "returning_page", "reconnection", "delivery", "read_position"] {
        assert!(report["costs"][name]["net_us"].is_number(), "{name}: {report:#}");
    }
    assert_eq!(count(&report, "difference"), 20, "each returning browser gets one");

    let second = bench(folder.path(), &["--parts", "rush", "--program", BINARY]);
    assert!(!progress(&second).contains("creating"));
    assert_eq!(count(&report_of(&second), "open the page"), 40);
    let saved = std::fs::read(folder.path().join("report.json")).expect("a file");
    assert_eq!(saved, second.stdout.trim_ascii_end());
}
