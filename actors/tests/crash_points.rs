//! Crash tests of the real storage.
//!
//! `crash/shim.c` records every file change of one process. For each change, `crash/replay.rs` rebuilds the directory
//! as a crash would leave it, and the real engine opens it. The directory must hold all acknowledged data, and show
//! nothing undecided (`crash/scenario.rs`).
//!
//! Other tests make the n-th change fail with an I/O error or a full disk. The process must report an error or continue
//! correctly.
//!
//! A normal test run checks an evenly spread sample. To check all points, run
//! `cargo test -p lockstep-actors --test crash_points -- --ignored --nocapture every_`. `CRASH_PART=2/8` selects every
//! eighth point, starting at number 2.

mod crash {
    pub mod files;
    pub mod replay;
    pub mod scenario;
}

use crash::files;
use crash::replay::{Change, Disk, Way, read};
use crash::scenario::{Found, History};
use std::collections::BTreeMap;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use tempfile::TempDir;

/// The sample size for each kind of crash.
const SOME: usize = 50;
/// The sample size for each kind of error.
const SOME_FAILURES: usize = 12;
/// A useful recording has more changes than this.
const CHANGES_MIN: usize = 500;
/// In a useful recording, merges remove more tables than this.
const MERGED_MIN: usize = 20;
/// The child's exit code after a reported storage error.
const FAILED: i32 = 3;
/// The environment variable that names the child's directory.
const BELOW: &str = "CRASH_BELOW";
/// If this environment variable is set, the child stores files instead of entries.
const FILES: &str = "CRASH_FILES";

/// Builds the recorder. Without a C compiler, prints a notice and returns `None`.
fn shim(folder: &Path) -> Option<PathBuf> {
    let (source, library) = (concat!(env!("CARGO_MANIFEST_DIR"), "/tests/crash/shim.c"), folder.join("shim.so"));
    let built = Command::new("cc").args(["-shared", "-fPIC", "-O1", "-Wall", "-o"]).arg(&library).arg(source).status();
    match built {
        Ok(status) => assert!(status.success(), "the recorder does not compile"),
        Err(_) => {
            // The output of `println!` is hidden when a test passes.
            let _ = std::io::stderr().write_all(b"SKIPPED crash points: there is no C compiler `cc`\n");
            return None;
        }
    }
    Some(library)
}

/// Parses `CRASH_PART` into a remainder and a divisor.
fn part() -> (usize, usize) {
    let Ok(text) = std::env::var("CRASH_PART") else { return (0, 1) };
    let numbers = text.split_once('/').and_then(|(part, of)| Some((part.parse().ok()?, of.parse().ok()?)));
    numbers.filter(|(part, of)| part < of).unwrap_or_else(|| panic!("CRASH_PART is {text:?}, and no part of a whole"))
}

/// Runs the scenario in a process of its own.
fn child(shim: &Path, below: &Path, variables: &[(&str, String)]) -> (ExitStatus, String) {
    std::fs::create_dir_all(below).expect("a folder");
    let mut command = Command::new(std::env::current_exe().expect("this test"));
    command.args(["--exact", "the_recorded_process", "--ignored", "--nocapture", "--test-threads=1"]);
    command.env("LD_PRELOAD", shim).env(BELOW, below).envs(variables.iter().cloned());
    let output = command.output().expect("it runs");
    (output.status, String::from_utf8_lossy(&output.stderr).into_owned())
}

#[test]
#[ignore = "run by the others, with a recorder"]
fn the_recorded_process() {
    let Some(below) = std::env::var_os(BELOW).map(PathBuf::from) else { return };
    let history = History::new(false);
    // The injected error may also hit the test's own writes.
    let fail = |what: &str, error: &dyn std::error::Error| -> ! {
        eprintln!("{what} failed: {error}");
        std::process::exit(FAILED)
    };
    let mut acks = std::fs::File::create(below.join("acks")).unwrap_or_else(|error| fail("the test", &error));
    let acknowledge = || acks.write_all(b".").unwrap_or_else(|error| fail("the test", &error));
    if std::env::var_os(FILES).is_some() {
        return files::run(&below, acknowledge).unwrap_or_else(|error| fail("the folder of files", &error));
    }
    if let Err(error) = history.run(&below.join("data"), acknowledge) {
        fail("the storage", &error);
    }
}

/// The recording of a run without faults.
struct Recorded {
    history: History,
    changes: Vec<Change>,
    folder: TempDir,
}

fn record() -> Option<Recorded> {
    let folder = TempDir::new().expect("a directory");
    let shim = shim(folder.path())?;
    let (below, journal) = (folder.path().join("below"), folder.path().join("journal"));
    let (status, said) = child(&shim, &below, &[("CRASH_JOURNAL", journal.display().to_string())]);
    assert!(status.success(), "{status}: {said}");
    let history = History::new(true);
    let changes = read(&journal, &below);
    assert!(changes.len() > CHANGES_MIN, "only {} changes were recorded", changes.len());
    let mut disk = Disk::new();
    let mut merged = 0;
    for change in &changes {
        disk.apply(change);
        // The snapshot also removes tables, so only earlier removals count as merges.
        let is_merged = || disk.contents("acks").len() < history.steps_before_install();
        merged += usize::from(change.removes_table() && is_merged());
    }
    assert!(merged > MERGED_MIN, "only {merged} tables were merged with others");
    assert_eq!(disk.contents("acks").len(), history.steps.len(), "the replay sees what the process did");
    Some(Recorded { history, changes, folder })
}

/// The results of all disk images.
#[derive(Debug, Default)]
struct Tally {
    images: usize,
    findings: Vec<String>,
    refusals: BTreeMap<String, usize>,
}

/// Checks every kind of crash at each wanted point.
fn crash_at(recorded: &Recorded, wanted: impl Fn(usize) -> bool) -> Tally {
    let mut disk = Disk::new();
    let mut tally = Tally::default();
    for (at, change) in recorded.changes.iter().enumerate() {
        if wanted(at) && change.kind == b'w' {
            let mut torn = disk.clone();
            torn.apply_torn(change);
            look(recorded, &torn, Way::Tear, at, &mut tally);
        }
        disk.apply(change);
        if wanted(at) && change.has_effect() {
            look(recorded, &disk, Way::Stop, at, &mut tally);
            look(recorded, &disk, Way::Lose, at, &mut tally);
        }
    }
    tally
}

fn look(recorded: &Recorded, disk: &Disk, way: Way, at: usize, tally: &mut Tally) {
    let image = recorded.folder.path().join("image");
    disk.write_out("data", way, &image);
    let acknowledged = disk.contents("acks").len();
    tally.images += 1;
    // A panic of the engine counts as a finding.
    match std::panic::catch_unwind(|| Found::read(&image)) {
        Ok(Ok(found)) => {
            let objection = recorded.history.objection(&found, acknowledged);
            tally.findings.extend(objection.map(|why| format!("{way:?} at change {at}: {why}")));
        }
        Ok(Err(refused)) => {
            *tally.refusals.entry(refused.to_string().replace(&image.display().to_string(), "")).or_default() += 1;
            tally.findings.push(format!("{way:?} at change {at}, after {acknowledged} steps: refused, {refused}"));
        }
        Err(_) => tally.findings.push(format!("{way:?} at change {at}: a panic")),
    }
    std::fs::remove_dir_all(&image).expect("removes");
}

fn judge(tally: &Tally, of: usize) {
    println!(
        "{} images of {of} changes, {} findings, refusals {:?}",
        tally.images,
        tally.findings.len(),
        tally.refusals
    );
    let some: Vec<_> = tally.findings.iter().take(20).map(String::as_str).collect();
    assert!(some.is_empty(), "{} findings:\n  {}", tally.findings.len(), some.join("\n  "));
}

#[test]
fn section_9_a_crash_at_any_change_keeps_acknowledged_data() {
    let Some(recorded) = record() else { return };
    let count = recorded.changes.len();
    let step = (count / SOME).max(1);
    judge(&crash_at(&recorded, |at| at % step == step / 2), count);
}

#[test]
#[ignore = "every change in every way: minutes"]
fn every_change_may_be_the_last() {
    let Some(recorded) = record() else { return };
    let (part, of) = part();
    judge(&crash_at(&recorded, |at| at % of == part), recorded.changes.len());
}

/// Makes each wanted change fail in a separate process, and checks the directory afterwards.
fn fail_at(recorded: &Recorded, wanted: impl Fn(usize) -> bool) {
    let shim = recorded.folder.path().join("shim.so");
    let mut ends: BTreeMap<String, usize> = BTreeMap::new();
    let mut findings = Vec::new();
    let count = |can_fail: fn(&Change) -> bool| recorded.changes.iter().filter(|change| can_fail(change)).count();
    for (name, number, count) in
        [("an I/O error", 5, count(Change::has_effect)), ("no space", 28, count(Change::needs_space))]
    {
        for at in (0..count).filter(|at| wanted(*at)) {
            let below = recorded.folder.path().join("failing");
            let variables = [("CRASH_FAIL_AT", at.to_string()), ("CRASH_ERRNO", number.to_string())];
            let (status, said) = child(&shim, &below, &variables);
            *ends.entry(format!("{name}: {status}")).or_default() += 1;
            let is_told = status.success() || status.code() == Some(FAILED);
            let acknowledged = std::fs::read(below.join("acks")).map_or(0, |acks| acks.len());
            let left = below.join("data");
            let objection = match std::panic::catch_unwind(|| Found::read(&left)) {
                Ok(Ok(found)) => recorded.history.objection(&found, acknowledged),
                Ok(Err(refused)) => Some(format!("refused: {refused}")),
                Err(_) => Some("a panic".to_owned()),
            };
            findings.extend(objection.map(|why| format!("{name} at change {at} ({status}): {why}")));
            findings.extend((!is_told).then(|| format!("{name} at change {at}: {status}, and no error: {said}")));
            std::fs::remove_dir_all(&below).expect("removes");
        }
    }
    println!("{ends:#?}");
    assert!(findings.is_empty(), "{} findings:\n  {}", findings.len(), findings.join("\n  "));
}

#[test]
fn section_9_a_change_that_fails_is_an_error_and_loses_nothing() {
    let Some(recorded) = record() else { return };
    let step = (recorded.changes.len() / SOME_FAILURES).max(1);
    fail_at(&recorded, |at| at % step == step / 2);
}

#[test]
#[ignore = "every change in two ways, a process each: most of an hour"]
fn every_change_may_fail() {
    let Some(recorded) = record() else { return };
    let (part, of) = part();
    fail_at(&recorded, |at| at % of == part);
}

#[test]
fn r34_a_crash_or_a_failure_at_any_change_keeps_confirmed_files() {
    let folder = TempDir::new().expect("a directory");
    let Some(shim) = shim(folder.path()) else { return };
    let [below, journal, image] = ["below", "journal", "image"].map(|name| folder.path().join(name));
    let record = |failing: Option<usize>| {
        let _ = (std::fs::remove_dir_all(&below), std::fs::remove_file(&journal)); // The first run finds neither.
        let mut variables = vec![(FILES, String::new()), ("CRASH_JOURNAL", journal.display().to_string())];
        variables.extend(
            failing.into_iter().flat_map(|at| [("CRASH_FAIL_AT", at.to_string()), ("CRASH_ERRNO", "5".into())]),
        );
        child(&shim, &below, &variables);
        read(&journal, &below)
    };
    let check = |disk: &Disk, what: &str| {
        for way in [Way::Stop, Way::Lose] {
            disk.write_out("data", way, &image);
            assert_eq!(files::objection(&image, disk.contents("acks").len()), None, "{way:?} after {what}");
            std::fs::remove_dir_all(&image).expect("removes");
        }
    };
    let (changes, mut disk) = (record(None), Disk::new());
    for (at, change) in changes.iter().enumerate() {
        disk.apply(change);
        check(&disk, &format!("change {at}"));
    }
    assert_eq!(disk.contents("acks").len(), files::COUNT, "the replay sees what the process did");
    for at in 0..changes.iter().filter(|change| change.has_effect()).count() {
        let mut disk = Disk::new();
        record(Some(at)).iter().for_each(|change| disk.apply(change));
        check(&disk, &format!("a failure of change {at}"));
    }
}
