//! Fuzzes the formats that users and admins send. The first byte picks one. No input causes a panic, or exceeds a limit.

#![no_main]

#[path = "../../../src/cli/accounts/emoji/files.rs"]
mod emoji_files;
/// `emoji_files` needs only `CommandError::new`.
mod cli {
    pub mod common {
        pub type CommandError = Box<String>;
    }
}

use futures_util::FutureExt;
use jiff::tz::TimeZone;
use libfuzzer_sys::fuzz_target;
use lockstep_chat::{PICTURE_BYTES_MAX, Text};
use lockstep_fuzz::client::NEWEST;
use lockstep_gateway::http::gzip;
use lockstep_outgoing::mail::is_sender;
use lockstep_outgoing::push::Subscription;
use lockstep_parse::file_type::{IMAGES, kind_of, served_type};
use lockstep_parse::markdown::{Sender, converted, text_of};
use lockstep_parse::media_type::MediaType;
use lockstep_parse::{days, instants, names, people_list};
use lockstep_slack::apps::manifest::Draft;
use std::io::Write;
use std::pin::pin;

fn markdown(text: &str) {
    for sender in [Sender::OfMarkdown, Sender::OfSlack, Sender::Bot] {
        assert!(converted(text, sender).unwrap_or_default().len() <= 8 * text.len());
    }
    assert!(Text::new(text).is_err() || text_of(text).is_ok(), "a valid text stays valid");
}

/// Files, emoji and profile pictures.
fn picture(bytes: &[u8]) {
    let Ok((kind, pixels)) = kind_of(bytes, MediaType("image/png")) else { panic!("every file has a type") };
    assert_eq!(IMAGES.contains(&served_type(kind.as_str())), pixels.is_some());
    assert!(pixels.is_none_or(|(width, height)| (1..=64_000_000).contains(&(u64::from(width) * u64::from(height)))));
}

fn emoji_zip(bytes: &[u8]) {
    let mut file = tempfile::NamedTempFile::new().expect("a file");
    file.write_all(bytes).expect("written");
    let Ok(mut source) = emoji_files::Source::open(file.path()) else { return };
    for index in 0..source.names().len() {
        assert!(source.read(index).unwrap_or_default().len() <= PICTURE_BYTES_MAX + 1);
    }
}

fn gzip(bytes: &[u8]) {
    const BYTES_MAX: usize = 4 << 10;
    // It only yields between its steps, so it needs no runtime.
    let mut unpacking = pin!(gzip::unpacked(bytes, BYTES_MAX, |_| Ok(())));
    let unpacked = std::iter::repeat_with(|| unpacking.as_mut().now_or_never()).flatten().next();
    assert!(unpacked.and_then(Result::ok).unwrap_or_default().len() <= BYTES_MAX);
}

fn people(list: &str) {
    for entry in people_list::entries(list).unwrap_or_default() {
        assert!(entry.line <= list.len(), "{}", entry.text());
        let _ = entry.person();
    }
}

fn field(text: &str) {
    let day = days::parse(text, &TimeZone::UTC, NEWEST);
    assert!(day.is_none_or(|day| day.start <= day.end));
    let _ = (instants::parse(text), instants::rfc_3339(text), names::time_zone(text));
    let _ = (names::guess_handle(text), names::email(text), is_sender(text));
}

fn push_key(public_key: &[u8]) {
    let is_valid = Subscription { endpoint: "", public_key, secret: &[0; 16] }.has_valid_keys();
    assert!(!is_valid || [33, 65].contains(&public_key.len()));
}

fuzz_target!(|data: &[u8]| {
    let Some((first, bytes)) = data.split_first() else { return };
    let text = String::from_utf8_lossy(bytes);
    match first % 8 {
        0 => markdown(&text),
        1 => picture(bytes),
        2 => emoji_zip(bytes),
        3 => gzip(bytes),
        4 => drop(Draft::of_manifest(&text)),
        5 => people(&text),
        6 => field(&text),
        _ => push_key(bytes),
    }
});
