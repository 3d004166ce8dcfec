//! Only the folders `compat` know what the previous release lacks. The data nodes ask a `Feature` instead.

use super::source::Source;
use super::{files, nothing_found, sources};
use lockstep_protocol::version::NEWEST;
use regex_lite::Regex;

/// Tests and the simulator run every version.
const EXEMPT: &[&str] = &["/compat/", "/test", "crates/sim/"];
/// These files carry the cluster version, or the refusal of an old one. They know no single version.
const MECHANISM: &[&str] = &[
    "actors/src/gateway/judge.rs",
    "actors/src/gateway/metrics.rs",
    "crates/gateway/src/error/mod.rs",
    "crates/peer/src/requests.rs",
    "crates/protocol/src/coordinator.rs",
    "crates/slack/src/methods/refused.rs",
];
/// The code of the data nodes.
const WITH_FEATURES: &[&str] = &["actors/", "crates/chat/", "crates/peer/", "crates/protocol/"];

fn checks_of_versions(sources: &[Source]) -> Vec<String> {
    let [refusal, feature, comparison] = [
        r"OperationError::UpgradeUnfinished",
        r"\bFeature::",
        r"(version|speaks|since)(\(\))? ([<>]=?|[=!]=) \d| [<>]=? [\w:]*SINCE|SINCE [<>]",
    ]
    .map(|pattern| Regex::new(pattern).expect("a pattern"));

    let mut findings = Vec::new();
    for source in sources.iter().filter(|source| !EXEMPT.iter().any(|part| source.path.contains(part))) {
        let is_among = |places: &[&str]| places.iter().any(|place| source.path.starts_with(place));
        let product_lines = source.text.lines().count() - source.tests().lines().count();

        for (line, number) in source.code.lines().take(product_lines).zip(1..) {
            if comparison.is_match(line)
                || (refusal.is_match(line) && !is_among(MECHANISM))
                || (feature.is_match(line) && !is_among(WITH_FEATURES))
            {
                findings.push(format!("{}:{number}", source.path));
            }
        }
    }
    findings
}

#[test]
fn each_kind_of_check_is_found_outside_of_compat() {
    let text = "if version >= 11 {}\nif v < Post::SINCE {}\nErr(OperationError::UpgradeUnfinished) => {}\nFeature::Calls.is_in(v);\n// version < 9\n";
    let count = |path| checks_of_versions(&[Source::new(path, text)]).len();

    assert_eq!(["crates/api/src/a.rs", "crates/chat/src/a.rs", "crates/api/src/compat/v13.rs"].map(count), [4, 3, 0]);
}

#[test]
fn only_compat_knows_old_versions() {
    let findings = checks_of_versions(&sources(&["src", "actors", "crates"]));
    nothing_found("Move these checks of the cluster version into a folder `compat`, or ask a `Feature`:", &findings);
}

/// The files in folders `compat` that are neither their `mod.rs` nor named for this cluster version.
fn outdated(paths: &[String], previous: u16) -> Vec<String> {
    let allowed = ["mod".to_owned(), format!("v{previous}")];
    let is_outdated = |path: &&String| {
        let name = path.split_once("/compat/").and_then(|(_, below)| below.split(['.', '/']).next());
        name.is_some_and(|name| !allowed.iter().any(|one| one == name))
    };
    paths.iter().filter(is_outdated).cloned().collect()
}

#[test]
fn a_file_for_an_earlier_version_is_found() {
    let paths = ["a/compat/v12.rs", "a/compat/v1.test.js", "a/compat/v13.rs", "a/compat/mod.rs", "a/v12.rs"];
    let paths = paths.map(str::to_owned);

    assert_eq!(outdated(&paths, 13), paths[..2]);
}

/// Each release has one cluster version, so the first change of a release makes this test fail.
#[test]
fn compat_serves_only_the_previous_release() {
    let findings = outdated(&files(&["src", "actors", "crates"], &["rs", "js"]), NEWEST - 1);
    nothing_found("The program serves only the cluster version of the previous release. Delete:", &findings);
}
