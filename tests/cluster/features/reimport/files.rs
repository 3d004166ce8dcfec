//! Archives that are damaged or packed in another way, and an export that is interrupted.

use super::{channel, said, users, with};
use crate::support::accounts::lockstep;
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::{BINARY, Process};
use crate::support::samples::archive;
use nix::sys::signal::Signal;
use serde_json::{Value, json};
use std::io::{Cursor, Write};
use std::path::Path;
use std::process::Command;

fn small_archive(folder: &Path) -> String {
    let day = ("general/2023-11-14.json", json!([said("ann", 1, "one")]));
    archive(folder, &[users(&["ann"]), ("channels.json", json!([channel("general", &[])])), day])
}

/// The exit code, the report and the errors of a preview without a cluster.
fn preview(path: &Path) -> (Option<i32>, Value, String) {
    let empty = tempfile::tempdir().expect("a folder");
    let mut command = Command::new(BINARY);
    command.args(["import", "slack", "--dry-run", "--json"]).arg(path).current_dir(&empty).env("HOME", empty.path());
    let output = command.output().expect("it runs");
    let report = serde_json::from_slice(&output.stdout).unwrap_or_default();
    (output.status.code(), report, String::from_utf8_lossy(&output.stderr).into_owned())
}

#[track_caller]
fn assert_stops(path: &Path, cause: &str) {
    let (code, _, errors) = preview(path);
    assert!(code == Some(2) && errors.contains(cause), "{code:?}: {errors}");
}

fn zip_of(name: &str, content: &[u8]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    zip.start_file(name, zip::write::SimpleFileOptions::default()).expect("begun");
    zip.write_all(content).expect("written");
    zip.finish().expect("written").into_inner()
}

#[test]
fn an_unreadable_list_stops_the_import() {
    for (name, cause) in
        [("users.json", "a users.json"), ("channels.json", "a channels.json"), ("general/2023-11-14.json", "day files")]
    {
        let folder = tempfile::tempdir().expect("a folder");
        small_archive(folder.path());
        let whole = std::fs::read(folder.path().join(name)).expect("a file");
        std::fs::write(folder.path().join(name), &whole[..whole.len() - 5]).expect("written");
        assert_stops(folder.path(), cause);
    }
}

#[test]
fn an_unreadable_list_of_private_conversations_stops_the_import() {
    for name in ["groups.json", "mpims.json", "dms.json"] {
        let folder = tempfile::tempdir().expect("a folder");
        small_archive(folder.path());
        std::fs::write(folder.path().join(name), r#"[{"id": "G1", "mem"#).expect("written");
        assert_stops(folder.path(), &format!("a {name} that is empty, cut short"));
    }
}

#[test]
fn every_file_of_a_channel_is_read_or_reported() {
    let folder = tempfile::tempdir().expect("a folder");
    small_archive(folder.path());
    let copy = ("general/2023-11-14 (1).json", json!([said("ann", 1, "one"), said("ann", 2, "two")]));
    let upper = ("general/2023-11-15.JSON", json!([said("ann", 90_000, "three")]));
    archive(folder.path(), &[copy, upper, ("general/monday.json", json!([]))]);
    std::fs::write(folder.path().join("general/2023-11-16.json"), "").expect("written");
    let (code, report, _) = preview(folder.path());
    assert_eq!((code, &report["new"], &report["known"]), (Some(1), &json!(3), &json!(1)), "{report}");
    let places: Vec<_> = report["losses"].as_object().expect("losses").values().map(|loss| &loss["places"]).collect();
    assert_eq!(json!(places), json!([["general/2023-11-16.json"], ["general/monday.json"]]));
}

#[test]
fn a_huge_count_of_reactions_does_not_overflow() {
    let (folder, reaction) = (tempfile::tempdir().expect("a folder"), json!({ "name": "a", "count": u64::MAX }));
    small_archive(folder.path());
    let message = with(said("ann", 1, "one"), "reactions", json!([reaction, reaction]));
    archive(folder.path(), &[("general/2023-11-14.json", json!([message]))]);
    assert_eq!(preview(folder.path()).1["losses"]["reaction whose user is unknown"]["count"], u64::MAX);
}

#[test]
fn another_packing_is_named() {
    const BZIP2: u8 = 12;
    let (folder, plain) = (tempfile::tempdir().expect("a folder"), zip_of("channels.json", b"[]"));
    let mut rare = plain.clone();
    for (header, method_at) in [(b"PK\x03\x04", 8), (b"PK\x01\x02", 10)] {
        rare[plain.windows(4).position(|bytes| bytes == header).expect("a header") + method_at] = BZIP2;
    }
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(b"a tar archive").expect("written");
    for (content, cause) in [
        (rare, "bzip2 or LZMA, which this command cannot read: unpack it"),
        (gzip.finish().expect("written"), "a gzip file, which this command cannot read: unpack it"),
        (zip_of("export.zip", &plain), "holds a zip: unpack it"),
        (b"[]".to_vec(), "a single JSON file"),
    ] {
        std::fs::write(folder.path().join("export"), content).expect("written");
        assert_stops(&folder.path().join("export"), cause);
    }
}

#[test]
fn an_archive_that_gains_its_users_is_not_imported_twice() {
    let cluster = Cluster::ready(SMALL);
    let path = small_archive(&cluster.path("export"));
    std::fs::remove_file(cluster.path("export/users.json")).expect("removed");
    assert_eq!(lockstep(&cluster, &["import", "slack", &path]).1["new"], 1);
    small_archive(&cluster.path("export"));
    let (_, report) = lockstep(&cluster, &["import", "slack", &path]);
    assert_eq!((&report["new"], &report["known"]), (&json!(0), &json!(1)), "{report}");
}

#[test]
fn an_interrupted_export_leaves_no_file() {
    let (mut cluster, folder) = (Cluster::ready(SMALL), tempfile::tempdir().expect("a folder"));
    let [out, config] =
        [folder.path().join("out.zip"), cluster.path("node-1.toml")].map(|path| path.display().to_string());
    let names = || -> Vec<_> {
        let entries = std::fs::read_dir(folder.path()).expect("a folder");
        entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect()
    };
    // The export waits for the frozen node.
    cluster.node(1).signal(Signal::SIGSTOP);
    let mut export = Process::new("export", &cluster.path(""), &["export", "slack", &out, "--config", &config]);
    export.start();
    eventually("the copy", || names().iter().any(|name| name.starts_with("lockstep-export-")).then_some(()));
    export.signal(Signal::SIGINT);
    assert!(!export.wait(WIDE).success());
    assert_eq!(names(), [""; 0]);
    cluster.node(1).signal(Signal::SIGCONT);
    cluster.wait_for_all();
    export.start();
    assert!(export.wait(WIDE).success() && export.lines().contains("copying the store"), "{}", export.lines());
    assert_eq!(names(), ["out.zip"]);
}
