//! One word has one meaning in all identifiers.

use super::source::Source;
use super::{all_sources, has_word, nothing_found};

/// Words that identifiers must not contain, with their replacements.
const BANNED_WORDS: &[(&str, &str)] = &[
    ("slave", "replica"),
    ("master", "primary"),
    ("leader", "primary"),
    ("epoch", "view"),
    ("checkpoint", "snapshot"),
    ("persisted", "durable"),
    ("router", "gateway"),
    ("giver", "source"),
    ("taker", "joiner"),
    ("birth", "bootstrap"),
    ("room", "conversation, call, space or disk level"),
    ("patience", "timeout"),
    ("upkeep", "maintenance"),
    ("bulletin", "admin notification"),
    ("setback", "job failure"),
    ("setbacks", "job failures"),
    ("vault", "metadata"),
    ("walls", "panic boundaries"),
];
/// The names of libraries, and those that the fixtures of a release pin.
const EXEMPT: &[&str] = &["UNIX_EPOCH", "NoRoom", "NoRoomForFiles", "NoRoomForTexts", "RoomIs", "Vault"];

/// Each word names only the types in these files.
const TYPE_NAMES: &[(&str, &str, &[&str])] = &[
    // `lockstep_client::Call` is public, and so keeps its name.
    ("Call", "people talk", &["crates/media/src/call.rs", "crates/client/src/call.rs"]),
    ("Failure", "the store refuses an operation, or is damaged", &["crates/chat/src/table/failure.rs"]),
    ("Fault", "the simulator breaks something", &["crates/sim/src/plan.rs"]),
    ("Ring", "an alert wakes a person, which is `AlertRing`", &[]),
];

#[test]
fn one_word_has_one_meaning() {
    let mut findings = Vec::new();
    for source in all_sources() {
        for identifier in source.identifiers() {
            let words = words_of(&identifier);
            for (banned, instead) in BANNED_WORDS.iter().filter(|(banned, _)| words.iter().any(|w| w == banned)) {
                if !EXEMPT.contains(&identifier.as_str()) {
                    findings.push(format!("{}: `{identifier}` says {banned}, say {instead}", source.path));
                }
            }
        }
    }
    nothing_found("These words have another name here:", &findings);
}

#[test]
fn a_common_word_names_one_type() {
    let mut findings = Vec::new();
    for source in all_sources() {
        for (name, meaning, homes) in TYPE_NAMES {
            let declares = |kind| has_word(&source.code, &format!("{kind} {name}"));
            if ["struct", "enum", "trait"].into_iter().any(declares) && !homes.contains(&source.path.as_str()) {
                findings.push(format!("{}: `{name}` means that {meaning}", source.path));
            }
        }
    }
    nothing_found("These types need a name of their own:", &findings);
}

#[test]
fn a_condition_is_an_if() {
    let hides_one = |source: &&Source| source.code.contains(".filter(|_|");
    let findings = Vec::from_iter(all_sources().iter().filter(hides_one).map(|source| source.path.clone()));
    nothing_found("These files have a `filter` that ignores its argument. Write `if`:", &findings);
}

/// `setOffline`, `SET_OFFLINE` and `set_offline` are `set`, `offline`; a plural is its singular.
fn words_of(identifier: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut was_lower = false;
    for c in identifier.chars() {
        if c.is_uppercase() && was_lower {
            spaced.push('_');
        }
        was_lower = c.is_lowercase();
        spaced.extend(c.to_lowercase());
    }
    spaced.split('_').map(|word| word.strip_suffix('s').unwrap_or(word).to_owned()).collect()
}
