//! Runs the golden scripts `tests/scripts/*.txt`. Each shows one rule or one counterexample.
//!
//! A script has comments (`#`), commands and expectations. After `---` follows the transcript of all nodes. A line that
//! repeats after the same command is only counted. The real machines and `route.rs` run on the simulator's `Stage`,
//! which checks S1 to S5.
//!
//! In a file name, `rNN-` is a rule, and `dNN-` a counterexample that the first draft of the rules allowed. `sN-` is a
//! section without numbered rules.
//!
//! `LOCKSTEP_SCRIPTS=write` rewrites the transcripts, except for scripts whose expectations fail. Read the changes
//! before you commit them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

mod scripts {
    pub mod expect;
    pub mod play;
    pub mod words;
}
use scripts::play::Play;

const RULES: usize = 32;
const COUNTEREXAMPLES: usize = 18;
const STORIES_MIN: usize = 50;
const FENCE: &str = "\n---\n";

fn stories() -> BTreeMap<String, PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/scripts");
    let paths = fs::read_dir(folder).expect("the folder of stories").map(|entry| entry.expect("an entry").path());
    let stories = paths.filter(|path| path.extension().is_some_and(|ending| ending == "txt"));
    stories.map(|path| (path.file_stem().expect("a name").to_string_lossy().into_owned(), path)).collect()
}

/// Returns the transcript, or the failing line and the reason.
fn play(script: &str) -> Result<String, String> {
    let mut play = Play::new();
    let mut expectations = 0;
    for (number, line) in script.lines().enumerate() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        expectations += usize::from(line.starts_with("expect "));
        play.command(line).map_err(|why| {
            let last: Vec<&str> = play.lines.iter().rev().take(40).rev().map(String::as_str).collect();
            format!("line {}: {line}\n    {why}\n    the last lines:\n      {}", number + 1, last.join("\n      "))
        })?;
    }
    if expectations == 0 {
        return Err("the script has no `expect` line".to_owned());
    }
    if !play.halted.is_empty() {
        return Err(format!("these nodes halted, and no line expects it: {:?}", play.halted));
    }
    Ok(folded(&play.lines))
}

/// Drops duplicate lines after each command, because peer messages are repeated until they are answered.
fn folded(lines: &[String]) -> String {
    let (mut told, mut known, mut again) = (Vec::new(), BTreeSet::new(), 0);
    for line in lines {
        if line.starts_with('>') {
            told.extend((again > 0).then(|| format!("(and {again} times more what is told above)")));
            (known, again) = (BTreeSet::new(), 0);
            told.push(line.clone());
        } else if known.insert(line) {
            told.push(line.clone());
        } else {
            again += 1;
        }
    }
    told.extend((again > 0).then(|| format!("(and {again} times more what is told above)")));
    told.join("\n")
}

fn check(path: &Path, writes: bool) -> Result<(), String> {
    let text = fs::read_to_string(path).map_err(|error| error.to_string())?;
    let (script, golden) = text.split_once(FENCE).unwrap_or((text.trim_end(), ""));
    let played = catch_unwind(AssertUnwindSafe(|| play(script)));
    let told = played.unwrap_or_else(|_| Err("a machine panicked".to_owned()))?;
    if writes {
        return fs::write(path, format!("{script}{FENCE}{told}\n")).map_err(|error| error.to_string());
    }
    let mut lines = golden.trim_end().lines().zip(told.lines()).enumerate();
    match lines.find(|(_, (wanted, got))| wanted != got) {
        Some((at, (wanted, got))) => {
            Err(format!("transcript line {}\n    wanted: {wanted}\n    got:    {got}", at + 1))
        }
        None if golden.trim_end().lines().count() != told.lines().count() => {
            Err("the transcript has more or fewer lines than the script's file".to_owned())
        }
        None => Ok(()),
    }
}

#[test]
fn every_story_goes_as_it_is_told() {
    let writes = std::env::var("LOCKSTEP_SCRIPTS").is_ok_and(|mode| mode == "write");
    let only = std::env::var("LOCKSTEP_SCRIPTS_ONLY").unwrap_or_default();
    let mut failed = Vec::new();
    let chosen: Vec<_> = stories().into_iter().filter(|(name, _)| name.starts_with(&only)).collect();
    assert!(!chosen.is_empty(), "LOCKSTEP_SCRIPTS_ONLY: no file name in tests/scripts begins with {only:?}");
    for (name, path) in chosen {
        if let Err(why) = check(&path, writes) {
            failed.push(format!("{name}: {why}"));
        }
    }
    assert!(failed.is_empty(), "{} stories fail:\n  {}\n", failed.len(), failed.join("\n  "));
}

#[test]
fn every_rule_and_every_counterexample_has_a_story() {
    let stories = stories();
    let has = |prefix: String| stories.keys().any(|name| name.split('-').any(|part| *part == prefix));
    let rules = (1..=RULES).map(|rule| format!("r{rule:02}"));
    let counterexamples = (1..=COUNTEREXAMPLES).map(|number| format!("d{number:02}"));
    let missing: Vec<String> = rules.chain(counterexamples).filter(|prefix| !has(prefix.clone())).collect();
    assert!(missing.is_empty(), "no story is named for: {}", missing.join(" "));
    assert!(stories.len() >= STORIES_MIN, "{} stories", stories.len());
}

#[test]
fn a_story_with_a_wrong_expectation_fails() {
    let begin = "cluster 1 2\nwrite k \"a\" at 2\nstep\n";
    assert!(play(&format!("{begin}expect k: done")).is_ok());
    for wrong in ["expect k: aborted", "expect primary 1", "expect never Commit", "expect store of 1: \"b\"", "expect"]
    {
        assert!(play(&format!("{begin}{wrong}")).is_err(), "{wrong:?} passed");
    }
    assert!(play(begin).is_err(), "a story without an expectation passed");
}
