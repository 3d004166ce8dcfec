//! The records that nearly every request looks up, so that an engine can cache them. `keys.rs` has their layout.

/// The first letters of accounts, tokens, channels, and the mark of a closed cluster.
const KINDS: &[u8] = b"CDcdlpyz";
/// Other keys of this letter have large values.
const REACH: &[u8] = b"Greach\0";
/// Each read position looks up the last mention of a group. If it may pass one, it lists the groups of its user.
const MENTION: &[u8] = b"Gmention\0";
const GROUPS: &[u8] = b"Ggroup\0u\0";

/// Whether this key of the store has a small value that most requests read.
pub fn is_hot_key(key: &[u8]) -> bool {
    key.first().is_some_and(|kind| KINDS.contains(kind)) || key.starts_with(REACH) || key.starts_with(MENTION)
}

/// The prefix of the list that has this key, if many requests scan that list and it is often empty.
pub fn hot_list_of(key: &[u8]) -> Option<&[u8]> {
    let user = key.strip_prefix(GROUPS)?;
    key.get(..=GROUPS.len() + user.iter().position(|byte| *byte == 0)?)
}
