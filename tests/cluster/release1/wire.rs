//! Everything that crosses the peer port: read, and written again with the same bytes.
//!
//! Before an upgrade ends, old and new processes talk to each other: an old one must be able to read every byte of a new one.

use super::variants::{Seen, see};
use lockstep_actors::gateway::{CallReplies, CallRequest, Leading, NodeReport};
use lockstep_protocol::change::Change;
use lockstep_protocol::ids::Hash;
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION};
use lockstep_protocol::verify::{FreezeAnswer, ScanAnswer};
use serde::Serialize;
use serde::de::DeserializeOwned;

fn read(file: &str) -> String {
    let path = format!("{}/tests/release1/{file}", env!("CARGO_MANIFEST_DIR"));
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"))
}

fn bytes(hex: &str) -> Vec<u8> {
    let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).expect("ASCII"), 16).expect("hex digits");
    hex.as_bytes().chunks(2).map(byte).collect()
}

/// Reads a body, writes it again, and notes the variants in it.
fn same<T: Serialize + DeserializeOwned>(body: &[u8], seen: &mut Seen) -> Result<(), String> {
    let (value, rest): (T, _) = postcard::take_from_bytes(body).map_err(|error| format!("cannot be read: {error}"))?;
    let written = postcard::to_stdvec(&value).map_err(|error| format!("cannot be written: {error}"))?;
    see(&value, seen);
    if rest.is_empty() && written == body { Ok(()) } else { Err("is written with other bytes".to_owned()) }
}

/// Every example of `wire.txt`, and the variants in all of them.
fn checked() -> Seen {
    let mut seen = Seen::default();
    for (place, line) in read("wire.txt").lines().enumerate() {
        let (kind, body) = line.split_once(' ').expect("a kind and a body");
        let (body, seen) = (bytes(body), &mut seen);
        let checked = match kind {
            "letters" => same::<Vec<Envelope>>(&body, seen),
            "calls" => same::<CallRequest>(&body, seen),
            "replies" => same::<CallReplies>(&body, seen),
            "leading" => same::<Leading>(&body, seen),
            "changes" => same::<Vec<Change>>(&body, seen),
            "freeze" => same::<FreezeAnswer>(&body, seen),
            "scan" => same::<ScanAnswer>(&body, seen),
            "chain" => same::<Option<Hash>>(&body, seen),
            other => Err(format!("is of a kind without a test: {other}")),
        };
        checked.unwrap_or_else(|error| panic!("wire.txt, line {}: what release 1 sends as {kind} {error}", place + 1));
    }
    seen
}

/// The reports of `status.txt`.
pub fn reports() -> Vec<NodeReport> {
    let parse = |(place, line): (usize, &str)| {
        serde_json::from_str(line).unwrap_or_else(|error| panic!("status.txt, line {}: {error}", place + 1))
    };
    read("status.txt").lines().enumerate().map(parse).collect()
}

/// Writes each of them again, and returns the variants in all of them.
fn checked_reports() -> Seen {
    let mut seen = Seen::default();
    for (place, (report, line)) in reports().into_iter().zip(read("status.txt").lines()).enumerate() {
        let written = serde_json::to_string(&report).expect("a report can be written");
        assert!(written == line, "status.txt, line {}: is written as\n{written}\nand not as\n{line}", place + 1);
        see(&report, &mut seen);
    }
    seen
}

#[test]
fn section_11_every_message_of_release_1_is_written_with_the_same_bytes() {
    assert!(checked().len() > 100, "the examples are found");
    assert_eq!(PROTOCOL_VERSION, 8, "release 1 refuses every other version");
}

#[test]
fn section_11_every_report_of_release_1_is_written_with_the_same_bytes() {
    assert!(!checked_reports().is_empty(), "the examples are found");
}

#[test]
fn section_11_every_variant_of_release_1_has_an_example_and_keeps_its_place() {
    let mut seen = checked();
    seen.extend(checked_reports());
    let mut missing = Vec::new();
    for line in read("variants.txt").lines() {
        let (name, variants) = line.split_once(' ').expect("a name and variants");
        for (place, variant) in variants.split(' ').enumerate() {
            let place = u32::try_from(place).expect("few variants");
            if !seen.contains(&(name.to_owned(), place, variant.to_owned())) {
                missing.push(format!("{name}::{variant} at place {place}"));
            }
        }
    }
    assert!(missing.is_empty(), "no example in wire.txt or status.txt has these variants:\n{}", missing.join("\n"));
}
