//! Everything that crosses the peer port: read, and written again with the same bytes.
//!
//! Until an upgrade is finished, processes of the previous release talk to today's, and must be able to read every
//! byte. Older programs are refused, so their messages are not pinned.

use super::read;
use super::variants::{Seen, see};
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_actors::gateway::{BatchReplies, Leading, Maintenance, NodeReport, RequestBatch, SignalPage};
use lockstep_peer::files::repair::FileCheck;
use lockstep_peer::maintenance::Notice;
use lockstep_protocol::backup::{Copied, CopyFrom, Record};
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed};
use lockstep_protocol::ids::Hash;
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION};
use lockstep_protocol::verify::{FreezeAnswer, ScanAnswer};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

const PREVIOUS: u8 = 6;

fn bytes(hex: &str) -> Vec<u8> {
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).expect("ASCII"), 16).expect("hex digits");
    hex.as_bytes().chunks(2).map(byte).collect()
}

/// Reads a body, writes it again, and notes the variants in it.
fn same<T: Serialize + DeserializeOwned>(body: &[u8], seen: &mut Seen) -> Result<(), String> {
    let (value, rest): (T, _) = postcard::take_from_bytes(body).map_err(|error| format!("cannot be read: {error}"))?;
    let written = postcard::to_vec(&value).map_err(|error| format!("cannot be written: {error}"))?;
    see(&value, seen);
    if rest.is_empty() && written == body { Ok(()) } else { Err("is written with other bytes".to_owned()) }
}

/// A page of the feed ends with the users whom its events concern.
fn same_events(body: &[u8], seen: &mut Seen) -> Result<(), String> {
    let feed = Feed::decode(body).ok_or("cannot be read")?;
    see(&feed, seen);
    let is_same = postcard::to_vec(&feed.sendable()).is_ok_and(|written| written == body);
    if is_same { Ok(()) } else { Err("is written with other bytes".to_owned()) }
}

/// Checks every example in this file, and returns the variants in all of them.
fn checked(name: &str) -> Seen {
    let mut seen = Seen::default();
    for (place, line) in read(PREVIOUS, name).lines().enumerate() {
        let (kind, body) = line.split_once(' ').expect("a kind and a body");
        let (body, seen) = (bytes(body), &mut seen);
        let checked = match kind {
            "letters" => same::<Vec<Envelope>>(&body, seen),
            "calls" => same::<RequestBatch>(&body, seen),
            "replies" => same::<BatchReplies>(&body, seen),
            "leading" => same::<Leading>(&body, seen),
            "changes" => same::<Vec<Change>>(&body, seen),
            "freeze" => same::<FreezeAnswer>(&body, seen),
            "scan" => same::<ScanAnswer>(&body, seen),
            "chain" => same::<Option<Hash>>(&body, seen),
            "events" => same_events(&body, seen),
            "consumer" => same::<Consumer>(&body, seen),
            "signals" => same::<SignalPage>(&body, seen),
            "copy" => same::<CopyFrom>(&body, seen),
            "copied" => same::<Copied>(&body, seen),
            "backup" => same::<Record>(&body, seen),
            "file-request" => same::<FileRequest>(&body, seen),
            "file-answer" => same::<FileAnswer>(&body, seen),
            "file-check" => same::<FileCheck>(&body, seen),
            other => Err(format!("is of a kind without a test: {other}")),
        };
        checked.unwrap_or_else(|error| panic!("{name}, line {}: the {kind} {error}", place + 1));
    }
    seen
}

/// Whether `new` is `old`, perhaps with more fields. Old programs ignore fields that they do not know.
fn extends(new: &Value, old: &Value) -> bool {
    match (new, old) {
        (Value::Object(new), Value::Object(old)) => {
            old.iter().all(|(name, old)| new.get(name).is_some_and(|new| extends(new, old)))
        }
        (Value::Array(new), Value::Array(old)) => {
            new.len() == old.len() && new.iter().zip(old).all(|(new, old)| extends(new, old))
        }
        _ => new == old,
    }
}

#[test]
fn section_11_every_message_of_the_previous_release_is_written_with_the_same_bytes() {
    for name in ["wire.txt", "inherited/wire.txt"] {
        assert!(checked(name).len() > 100, "the examples in {name} are found");
    }
    assert_eq!(PROTOCOL_VERSION, 8, "old releases refuse every other version");
}

#[test]
fn section_11_the_report_of_the_previous_release_is_written_with_the_same_fields() {
    let report = read(PREVIOUS, "status.txt");
    let written = again::<NodeReport>(&report);
    assert!(extends(&written, &report.parse().expect("JSON")), "the report was\n{report}and today it is\n{written}");
}

/// Reads a body in JSON, and writes it again.
pub fn again<T: Serialize + DeserializeOwned>(body: &str) -> Value {
    let value: T = serde_json::from_str(body).unwrap_or_else(|error| panic!("{error}: {body}"));
    // A `Value` takes the 128 bits of a cluster's id only from text.
    serde_json::to_string(&value).expect("it can be written").parse().expect("JSON")
}

/// Checks a file with a kind and a body in JSON on each line. `again` gets both.
pub fn keeps_its_fields(release: u8, name: &str, again: fn(&str, &str) -> Value) {
    let lines = read(release, name);
    assert!(!lines.is_empty(), "the examples are found");

    for (kind, body) in lines.lines().map(|line| line.split_once(' ').expect("a kind and a body")) {
        let written = again(kind, body);
        let is_kept = extends(&written, &body.parse().expect("JSON"));
        assert!(is_kept, "release {release} wrote\n{body}\nand today it is\n{written}");
    }
}

#[test]
fn section_11_the_maintenance_of_the_previous_release_is_written_with_the_same_fields() {
    keeps_its_fields(PREVIOUS, "upkeep.txt", |_, body| again::<Maintenance>(body));
    keeps_its_fields(PREVIOUS, "inherited/upkeep.txt", |_, body| again::<Notice>(body));
}

/// The variants that the encoded enumerations have in this release.
fn variants(release: u8) -> Seen {
    let mut variants = Seen::default();
    for line in read(release, "variants.txt").lines() {
        let (name, listed) = line.split_once(' ').expect("a name and variants");
        let places = (0..).zip(listed.split(' '));
        variants.extend(places.map(|(place, variant)| (name.to_owned(), place, variant.to_owned())));
    }
    variants
}

#[test]
fn section_11_every_variant_that_the_previous_release_added_has_an_example_and_keeps_its_place() {
    let mut seen = checked("wire.txt");
    seen.extend(checked("inherited/wire.txt"));
    let added = &variants(PREVIOUS) - &variants(PREVIOUS - 1);
    assert!(added.len() > 20, "the variants are found");

    // These never cross the port. `log.txt` and `meta.txt` cover their bytes.
    let is_sent = |name: &str| !["StoredOutcome", "Revision"].contains(&name);
    let missing = Vec::from_iter(added.difference(&seen).filter(|(name, ..)| is_sent(name)));
    assert!(missing.is_empty(), "no example in wire.txt has these variants: {missing:#?}");
}
