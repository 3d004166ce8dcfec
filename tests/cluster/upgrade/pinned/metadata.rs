//! The settings of the team and the state of their jobs, which lie in the cluster metadata as JSON.
//!
//! Most of their fields have a default. So a renamed field would fail nowhere, and its value would be lost.

use super::wire::{again, keeps_its_fields};
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::directory::Directory;
use lockstep_gateway::maintenance::findings::record::OldProblems;
use lockstep_gateway::maintenance::risks::RiskFacts;
use lockstep_gateway::maintenance::settings::TeamSettings;
use lockstep_gateway::service::files::bucket::{BucketCheck, BucketChoice, FileKey};
use lockstep_gateway::service::job_failures::JobFailures;
use serde_json::Value;

fn record_again(name: &str, body: &str) -> Value {
    match name {
        "Settings" => again::<TeamSettings>(body),
        "Backups" => again::<Backups>(body),
        "Alerts" => again::<OldProblems>(body),
        "Bucket" => again::<BucketChoice>(body),
        "Directory" => with_dropped_field(again::<Directory>(body), "takeovers", body),
        "FileKey" => again::<FileKey>(body),
        "BucketCheck" => again::<BucketCheck>(body),
        "Setbacks" => again::<JobFailures>(body),
        "Risks" => with_dropped_field(again::<RiskFacts>(body), "session_hours", body),
        other => panic!("vault.txt has a record without a test: {other}"),
    }
}

/// For a field that this release drops on purpose, and whose absence the earlier releases accept.
fn with_dropped_field(mut written: Value, field: &str, body: &str) -> Value {
    written[field] = body.parse::<Value>().expect("JSON")[field].take();
    written
}

#[test]
fn section_11_the_metadata_of_an_old_release_is_written_with_the_same_fields() {
    for release in [4, 5, 6] {
        keeps_its_fields(release, "vault.txt", record_again);
    }
}
