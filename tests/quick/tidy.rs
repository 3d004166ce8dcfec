//! Checks the code itself: dependencies, file openings, function length, words, and a test for each protocol rule.
//!
//! Each check reads the sources as text, and lists the places to change.
//! Lints of the compiler and clippy are in `Cargo.toml` and `clippy.toml`.

use crate::repository::{self, read};
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::sync::LazyLock;

mod circles;
mod compat;
mod jobs;
pub mod source;
mod words;
use source::{Function, Source};

/// Lines from `fn` to the closing brace, both counted.
const FUNCTION_LINES_MAX: usize = 70;
/// Handlers in `api` and `peer` hold no rule: parse, ask, answer.
const HANDLER_LINES_MAX: usize = 20;
/// The rules of `docs/internals/protocol.md`: R-1 up to this one.
const RULES: usize = 38;

/// The machines: each a file (or a folder of that name) in `crates/protocol/src`. None may know another.
const MACHINES: &[&str] =
    &["replica", "coordinator", "lock", "read", "heartbeat", "election", "campaign", "sync", "bootstrap"];
/// Types that one machine defines, and all machines may use.
const VOCABULARY: &[&str] = &["lock::LockOwner", "lock::Mode", "lock::Resource"];

/// All files below these folders with one of these endings; paths are relative to the root, sorted.
fn files(folders: &[&str], endings: &[&str]) -> Vec<String> {
    let fits = |path: &&String| path.rsplit_once('.').is_some_and(|(_, ending)| endings.contains(&ending));
    let mut found = Vec::from_iter(folders.iter().flat_map(|folder| repository::below(folder)).filter(fits).cloned());
    found.sort();
    found
}

fn sources(folders: &[&str]) -> Vec<Source> {
    files(folders, &["rs"]).into_iter().map(|path| Source::new(&path, &read(&path))).collect()
}

fn all_sources() -> Vec<Source> {
    static ALL: LazyLock<Vec<Source>> = LazyLock::new(|| sources(&["actors", "crates", "src", "tests", "tools"]));
    assert!(ALL.len() > 20, "the sources are found, or this file checks nothing");
    ALL.clone()
}

/// Fails with every finding on a line of its own.
fn nothing_found(rule: &str, findings: &[String]) {
    assert!(findings.is_empty(), "{rule}\n  {}\n", findings.join("\n  "));
}

/// The names in a section of a manifest.
fn dependencies(manifest: &str, section: &str) -> BTreeSet<String> {
    let text = read(manifest);
    let lines = text.lines().skip_while(|line| *line != section).skip(1).take_while(|line| !line.starts_with('['));
    let names = lines.filter_map(|line| line.split(['.', ' ', '=']).next());
    names.filter(|name| !name.is_empty() && !name.starts_with('#')).map(str::to_owned).collect()
}

fn set(names: &[&str]) -> BTreeSet<String> {
    names.iter().map(|name| (*name).to_owned()).collect()
}

#[test]
fn every_file_opens_with_what_it_is() {
    let closed: Vec<_> = all_sources().into_iter().filter(|s| !s.text.starts_with("//! ")).map(|s| s.path).collect();
    nothing_found("These files do not open with `//!` and what they decide:", &closed);
}

#[test]
fn protocol_depends_on_nothing_that_does() {
    let pure = ["blake3", "fastrand", "postcard", "serde", "simdutf8", "thiserror", "xxhash-rust"];
    let of_protocol = dependencies("crates/protocol/Cargo.toml", "[dependencies]");
    let foreign: Vec<_> = of_protocol.iter().filter(|name| !pure.contains(&name.as_str())).collect();
    assert_eq!(foreign, ["lockstep-chat"], "`protocol` decides; I/O belongs into `actors` or `src`");
    let of_chat = dependencies("crates/chat/Cargo.toml", "[dependencies]");
    assert!(
        of_chat.iter().all(|name| pure.contains(&name.as_str())
            || ["lockstep-text", "serde_json", "smol_str"].contains(&name.as_str())),
        "`chat` knows nothing but its domain: {of_chat:?}"
    );
}

#[test]
fn protocol_reads_no_clock_and_touches_nothing() {
    // Ordered maps make it deterministic; time, randomness and durability are arguments and answers.
    let banned = [
        "HashMap",
        "HashSet",
        "Instant",
        "SystemTime",
        "std::thread",
        "std::fs",
        "std::net",
        "std::io",
        "std::env",
        "async",
        "actix",
        "tokio",
        "println",
        "eprintln",
    ];
    let mut findings = Vec::new();
    let sources = sources(&["crates/chat/src", "crates/protocol/src", "crates/sim/src"]);
    for source in sources.iter().filter(|source| source.path != "crates/sim/src/main.rs") {
        for (number, line) in source.code.lines().enumerate() {
            for word in banned.iter().filter(|word| has_word(line, word)) {
                findings.push(format!("{}:{}: {word}", source.path, number + 1));
            }
        }
    }
    nothing_found("`chat`, `protocol` and `sim` are pure; these are not:", &findings);
}

/// Whether the text holds this path or word, not as part of a longer one.
fn has_word(text: &str, word: &str) -> bool {
    let is_part = |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() || c == '_');
    text.match_indices(word)
        .any(|(at, _)| !is_part(text[..at].chars().next_back()) && !is_part(text[at + word.len()..].chars().next()))
}

/// The machine to which this file belongs, if any.
fn machine_of(path: &str) -> Option<&'static str> {
    let inside = path.strip_prefix("crates/protocol/src/")?;
    MACHINES.iter().copied().find(|name| inside == format!("{name}.rs") || inside.starts_with(&format!("{name}/")))
}

#[test]
fn no_machine_knows_another() {
    let mut findings = Vec::new();
    for source in sources(&["crates/protocol/src"]) {
        let Some(own) = machine_of(&source.path) else { continue };
        let foreign = |path: &String| {
            let module = path.split("::").next().unwrap_or_default();
            MACHINES.contains(&module) && module != own && !VOCABULARY.iter().any(|word| path.starts_with(word))
        };
        findings
            .extend(source.crate_paths().into_iter().filter(foreign).map(|p| format!("{}: crate::{p}", source.path)));
    }
    nothing_found("Machines speak through `route.rs`; these reach around it:", &findings);
}

#[test]
fn peer_messages_import_no_machine() {
    let message = Source::new("crates/protocol/src/message.rs", &read("crates/protocol/src/message.rs"));
    let machines: Vec<_> =
        message.crate_paths().into_iter().filter(|path| MACHINES.iter().any(|m| path.starts_with(m))).collect();
    nothing_found("`message.rs` imports types, never machines:", &machines);
}

#[test]
fn actors_know_no_settings_and_no_http() {
    let banned = set(&["actix-web", "actix-http", "awc", "clap", "config", "toml", "serde_json", "url", "http"]);
    let found = dependencies("actors/Cargo.toml", "[dependencies]");
    let wrong: Vec<_> = found.intersection(&banned).cloned().collect();
    nothing_found("`actors` is handed plain values; these belong into `src`:", &wrong);
    let mut findings = Vec::new();
    for source in sources(&["actors/src"]) {
        for word in ["actix_web", "awc", "Settings", "settings", "HttpRequest", "HttpResponse", "StatusCode", "Url"] {
            if has_word(&source.code, word) {
                findings.push(format!("{}: {word}", source.path));
            }
        }
    }
    nothing_found("`actors` never sees settings, URLs or HTTP types:", &findings);
}

fn all_functions() -> Vec<(String, Function)> {
    let with_path = |s: Source| s.functions().into_iter().map(move |f| (s.path.clone(), f)).collect::<Vec<_>>();
    all_sources().into_iter().flat_map(with_path).collect()
}

#[test]
fn no_function_grows_too_long() {
    let long = all_functions().into_iter().filter(|(_, function)| function.lines > FUNCTION_LINES_MAX);
    let findings = long.map(|(path, f)| format!("{path}:{} {}: {} lines", f.line, f.name, f.lines));
    nothing_found("A function has at most 70 lines:", &Vec::from_iter(findings));
}

#[test]
fn http_handlers_hold_no_rule() {
    let mut findings = Vec::new();
    let mut endpoints = 0;
    for source in sources(&[
        "crates/alerts/src",
        "crates/api/src",
        "crates/gateway/src",
        "crates/jobs/src",
        "crates/slack/src",
        "crates/peer/src",
        "src/metrics",
    ]) {
        let handlers = Vec::from_iter(source.functions().into_iter().filter(|f| f.is_handler));
        endpoints += handlers.iter().filter(|f| f.name == "handle").count();
        let long = handlers.iter().filter(|f| f.lines > HANDLER_LINES_MAX);
        findings.extend(long.map(|f| format!("{}:{} {}: {} lines", source.path, f.line, f.name, f.lines)));
    }
    assert!(endpoints > 100, "only {endpoints} handlers of endpoints were found");
    nothing_found("A handler parses, asks, answers, in 20 lines:", &findings);
}

/// The numbers of the lines on which a sentence of a `//` comment begins with a vague subject.
fn vague_sentences(text: &str) -> Vec<usize> {
    let mut found = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let mut is_start = true;
        for word in line.split_whitespace().skip_while(|word| !["//", "///", "//!"].contains(word)) {
            if is_start && ["Who", "What", "Whoever", "Whatever"].iter().any(|subject| has_word(word, subject)) {
                found.push(number + 1);
            }
            is_start = word.trim_end_matches([')', '*', '"']).ends_with(['.', '?', '!', ':'])
                || !word.contains(char::is_alphanumeric);
        }
    }
    found
}

#[test]
fn comments_name_their_subject() {
    let sample = "/// What is.\nf();\t// Done. Who asks\n// Whole, or what is left.\nWhat";
    assert_eq!(vague_sentences(sample), [1, 2]);
    let scripts = files(&["crates/web", "tests"], &["js"]);
    let mut findings = Vec::new();
    for path in all_sources().into_iter().map(|source| source.path).chain(scripts) {
        findings.extend(vague_sentences(&read(&path)).iter().map(|line| format!("{path}:{line}")));
    }
    nothing_found("Begin these sentences with a named subject, such as \"the primary\":", &findings);
}

#[test]
fn the_project_speaks_of_itself_alone() {
    // Written in halves, so that this file does not find itself.
    let banned = [
        concat!("/wo", "rk/"),
        concat!("/ro", "ot/"),
        concat!("/ho", "me/"),
        concat!("session", " issue"),
        concat!("issue", " text"),
        concat!("helper", " A"),
        concat!("integ", "rator"),
        concat!("work", "tree"),
    ];
    let folders = ["actors", "config", "crates", "docker", "docs", "src", "tests", "tools", ".ci"];
    let mut paths = files(&folders, &["rs", "md", "toml", "sh", "yaml", "yml", "json", "html", "js", "css", "txt"]);
    paths.extend(
        ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "Cargo.toml", ".ci/full", ".ci/quick", ".ci/run"]
            .map(str::to_owned),
    );
    let mut findings = Vec::new();
    for path in paths {
        for (number, line) in read(&path).lines().enumerate() {
            for word in banned.iter().filter(|word| line.contains(**word)) {
                findings.push(format!("{path}:{}: {word:?}", number + 1));
            }
        }
    }
    nothing_found("Of interest only where it was written:", &findings);
}

/// The text of all test modules, test files and golden scripts.
fn test_text() -> String {
    let mut text = String::new();
    for source in sources(&["crates/protocol", "crates/sim", "tests"])
        .iter()
        .filter(|source| !source.path.starts_with("tests/quick/tidy"))
    {
        text.push_str(source.tests());
        text.push('\n');
    }
    for path in files(&["tests"], &["txt", "golden", "script"]) {
        text.push_str(&read(&path));
        text.push('\n');
    }
    text
}

#[test]
fn every_rule_of_the_protocol_has_a_test() {
    let text = test_text();
    let cites = |rule: usize| {
        let (name, comment) = (format!("r{rule}_"), format!("R-{rule}"));
        let part = |c: Option<char>| c.is_some_and(char::is_alphanumeric);
        let named = text.match_indices(&name).any(|(at, _)| !part(text[..at].chars().next_back()));
        let said = text
            .match_indices(&comment)
            .any(|(at, _)| !text[at + comment.len()..].starts_with(|c: char| c.is_ascii_digit()));
        named || said
    };
    let mut missing = String::new();
    for rule in (1..=RULES).filter(|rule| !cites(*rule)) {
        write!(missing, " R-{rule}").expect("a String takes all");
    }
    assert!(missing.is_empty(), "no test is named for these rules (`r9_...`), nor cites them in a comment:{missing}");
}

/// The patches of `tests/audit`, each with its path.
fn wrong_changes() -> Vec<(String, String)> {
    let changes: Vec<_> =
        files(&["tests/audit"], &["patch"]).into_iter().map(|path| (path.clone(), read(&path))).collect();
    assert!(changes.len() >= 31, "the wrong changes are found, or their checks look at nothing");
    changes
}

/// The path and the original text of each hunk of a patch.
fn hunks(patch: &str) -> Vec<(String, String)> {
    let (mut hunks, mut path) = (Vec::new(), String::new());
    for line in patch.lines() {
        if let Some(old) = line.strip_prefix("--- a/") {
            path = old.to_owned();
        } else if line.starts_with("@@ ") {
            hunks.push((path.clone(), String::new()));
        } else if let (Some((_, text)), Some(kept)) = (hunks.last_mut(), line.strip_prefix([' ', '-'])) {
            text.push_str(kept);
            text.push('\n');
        }
    }
    hunks
}

#[test]
fn every_wrong_change_of_the_audit_still_fits() {
    let mut findings = Vec::new();
    for (path, patch) in wrong_changes() {
        let hunks = hunks(&patch);
        let fits = |(source, text): &(String, String)| repository::has(source) && read(source).contains(text);
        if hunks.is_empty() || !hunks.iter().all(fits) {
            findings.push(path);
        }
    }
    nothing_found(
        "The sources have moved on below these: make the change anew (`tests/audit/run.sh --only NAME`):",
        &findings,
    );
}

#[test]
fn every_wrong_change_names_its_rule() {
    let changes = wrong_changes();
    let unnamed = changes.iter().filter(|(_, patch)| !patch.starts_with("R-") && !patch.starts_with("Section "));
    nothing_found("The first line must name the rule:", &unnamed.map(|(path, _)| path.clone()).collect::<Vec<_>>());
}

#[test]
fn the_rules_are_all_written_down() {
    let page = read("docs/internals/protocol.md");
    let missing: Vec<_> = (1..=RULES)
        .filter(|rule| !page.lines().any(|line| line.starts_with(&format!("R-{rule} "))))
        .map(|rule| format!("R-{rule}"))
        .collect();
    nothing_found("`docs/internals/protocol.md` lacks a line that begins with:", &missing);
    let next = format!("\nR-{} ", RULES + 1);
    assert!(!page.contains(&next), "a new rule: raise RULES, and give it a test");
}

#[test]
fn code_cites_only_rules_that_exist() {
    let mut findings = Vec::new();
    for source in all_sources() {
        for (at, _) in source.text.match_indices("R-") {
            let digits: String = source.text[at + 2..].chars().take_while(char::is_ascii_digit).collect();
            if digits.parse::<usize>().is_ok_and(|rule| rule == 0 || rule > RULES) {
                findings.push(format!("{}: R-{digits}", source.path));
            }
        }
    }
    nothing_found("There are no such rules:", &findings);
}

#[test]
fn the_readme_and_ci_run_the_same_tests() {
    for path in ["README.md", ".ci/run"] {
        assert!(read(path).contains("cargo test --workspace"), "{path} names the test command");
    }
}

#[test]
fn the_image_is_built_with_the_rust_that_the_manifest_names() {
    let manifest = read("Cargo.toml");
    let version = manifest.lines().find_map(|line| line.strip_prefix("rust-version = ")).expect("it names one");
    let builder = format!("\nARG BUILDER=rust:{}-", version.trim_matches('"'));
    assert!(read("docker/Dockerfile").contains(&builder), "docker/Dockerfile lacks the line {builder}");
}

#[test]
fn what_the_sources_point_to_is_there() {
    let mut findings = Vec::new();
    let texts = all_sources().into_iter().map(|source| (source.path, source.text));
    for (path, text) in
        texts.chain(["README.md", "docs/internals/architecture.md"].map(|path| (path.to_owned(), read(path))))
    {
        for (at, _) in text.match_indices("docs/") {
            let name: String =
                text[at..].chars().take_while(|c| c.is_ascii_alphanumeric() || "/-._".contains(*c)).collect();
            let name = name.trim_end_matches('.');
            if name.ends_with(".md") && !repository::has(name) {
                findings.push(format!("{path}: {name}"));
            }
        }
    }
    nothing_found("There are no such pages:", &findings);
}

/// The parts of a line of Markdown that stand between backticks.
fn code_spans(line: &str) -> impl Iterator<Item = &str> {
    line.split('`').skip(1).step_by(2)
}

#[test]
fn the_files_and_functions_in_contributing_exist() {
    let page = read("CONTRIBUTING.md");
    let is_path = |span: &&str| {
        !span.contains(' ') && !span.starts_with("target/") && (span.contains('/') || span.ends_with(".md"))
    };
    let paths = page.lines().flat_map(code_spans).filter(is_path);
    let mut findings: Vec<_> = paths.filter(|path| !repository::has(path)).map(str::to_owned).collect();
    let mut checked = 0;
    for row in page.lines() {
        let cells: Vec<_> = row.split('|').collect();
        let [.., file, names, ""] = cells[..] else { continue };
        let Some(path) = code_spans(file).find(|path| repository::files().contains(*path)) else { continue };
        let functions = Source::new(path, &read(path)).functions();
        for name in code_spans(names) {
            checked += 1;
            if !functions.iter().any(|function| function.name == name) {
                findings.push(format!("{path}: {name}"));
            }
        }
    }
    nothing_found("CONTRIBUTING.md names these, but they do not exist:", &findings);
    assert!(checked >= 20, "only {checked} functions were checked: rows must end with a file and its functions");
}
