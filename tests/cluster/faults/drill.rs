//! `lockstep drill` as a user runs it: a drill that passes, one that exceeds its limit, and one that cannot run.
//!
//! The checker has its own tests with corrupted records, in `crates/lab/src/drill/checker`.

use crate::support::gate;
use crate::support::process::BINARY;
use serde_json::Value;
use std::path::Path;
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// Returns the exit code, the report (null if there is none) and stderr.
fn drill(dir: &Path, more: &[&str]) -> (Option<i32>, Value, String) {
    drill_for("10", dir, more)
}

fn drill_for(minutes: &str, dir: &Path, more: &[&str]) -> (Option<i32>, Value, String) {
    let mut command = Command::new(BINARY);
    command.args(["drill", "--json", "--seed", "3", "--minutes", minutes, "--dir"]).arg(dir).args(more);
    let output = command.stdin(Stdio::null()).env_remove("RUST_LOG").output().expect("the binary starts");
    let report = serde_json::from_slice(&output.stdout).unwrap_or(Value::Null);
    (output.status.code(), report, String::from_utf8_lossy(&output.stderr).into_owned())
}

/// The drill makes a whole round of these checks after the last fault, so a slow machine has them too.
fn assert_checked(report: &Value, features: &[&str]) {
    let content = &report["content"];
    for feature in features {
        assert!(content["checked"][*feature].as_u64() > Some(0), "no check of {feature}: {content:#}");
    }
}

#[test]
#[ignore = "half a minute or more"]
fn a_short_drill_passes_and_leaves_nothing_behind_but_its_report() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-drill-").expect("a folder");
    let faults = ["--faults", "kill,cut-one-way,kill-all,kill-gateway", "--rounds", "4", "--limit", "60"];
    let (code, report, said) = drill(folder.path(), &faults);
    assert_eq!(code, Some(0), "{report:#} {said}");
    let rounds = report["rounds"].as_array().expect("rounds");
    let mut kinds: Vec<_> = rounds.iter().filter_map(|round| round["fault"].as_str()).collect();
    kinds.sort_unstable();
    assert_eq!(kinds, ["cut-one-way", "kill", "kill-all", "kill-gateway"], "each once");
    let posts = report["checked"]["post"].as_u64().expect("a count");
    assert!(posts > 0 && report["checked"]["history"].as_u64() > Some(0), "{report:#}");
    assert_checked(&report, &["deletions", "threads", "extras", "search"]);
    for shows in report["gateways"].as_array().expect("gateways") {
        assert!(shows["messages"].as_u64() >= Some(posts), "every acknowledged post was read: {report:#}");
    }
    let page = std::fs::read_to_string(folder.path().join("report.html")).expect("a page");
    assert!(page.contains("</svg>") && page.contains("cut-one-way"), "{page}");
    for member in ["node-1", "node-2", "node-3", "gateway-1", "gateway-2"] {
        let pid = std::fs::read_to_string(folder.path().join(member).join("pid")).unwrap_or_default();
        assert!(pid.is_empty() || !Path::new("/proc").join(pid.trim()).exists(), "{member} is left behind");
    }
}

#[test]
fn a_drill_with_accounts_shows_nothing_of_a_private_channel_to_former_members() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-drill-").expect("a folder");
    let faults = ["--accounts", "--faults", "kill", "--rounds", "1", "--limit", "60"];
    let (code, report, said) = drill(folder.path(), &faults);
    assert_eq!(code, Some(0), "{report:#} {said}");
    assert_checked(&report, &["deletions", "threads", "extras", "search", "mentions", "positions", "inbox"]);
    let private = &report["private"];
    assert!(private["removals"].as_u64() > Some(0) && private["requests"].as_u64() > Some(0), "{private}");
    assert!(report["checked"]["post"].as_u64() > Some(0), "the other promises are checked as well: {report:#}");
}

#[test]
#[ignore = "half a minute or more"]
fn a_drill_that_serves_again_only_after_its_limit_fails() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-drill-").expect("a folder");
    let (code, report, said) = drill(folder.path(), &["--faults", "kill", "--rounds", "1", "--limit", "0"]);
    assert_eq!(code, Some(1), "{report:#} {said}");
    assert_eq!(report["violations"], 0, "it was late, and nothing else: {report:#}");
}

#[test]
fn a_drill_deletes_no_cluster_that_is_not_its_own() {
    let folder = TempDir::with_prefix("lockstep-drill-").expect("a folder");
    let kept = folder.path().join("node-1");
    std::fs::create_dir(&kept).expect("a folder");
    let (code, _, said) = drill(folder.path(), &["--faults", "kill", "--rounds", "1"]);
    assert_eq!(code, Some(2), "{said}");
    assert!(kept.exists() && said.contains("holds a cluster that no drill has made"), "{said}");
}

#[test]
#[ignore = "half a minute or more"]
fn s9_a_drill_with_alerts_misses_and_doubles_no_step() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-drill-").expect("a folder");
    let faults = "kill-primary,pause-primary,kill-gateway,pause-gateway";
    let (code, report, said) =
        drill_for("0.5", folder.path(), &["--alerts", "60", "--faults", faults, "--limit", "60"]);
    assert_eq!(code, Some(0), "{report:#} {said}");

    let alerts = &report["alerts"];
    assert!(alerts["sent"] == 60 && alerts["acknowledged"] == 20, "{alerts}");
    assert!(alerts["steps"].as_u64() >= Some(3 * 60 + 20) && alerts["restarts"].as_u64() >= Some(20), "{alerts}");
}
