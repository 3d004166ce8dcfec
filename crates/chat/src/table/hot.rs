//! The records that nearly every request looks up, so that an engine can cache them. `keys.rs` has their layout.

/// The first letters of accounts, tokens, channels, and the mark of a cluster with accounts.
const KINDS: &[u8] = b"CDcdlpyz";
/// A user's reach, a channel's last mention of a group, its further names, its restriction, and its members.
/// Other keys of the letter `G` have large values.
const PREFIXES: [&[u8]; 5] = [b"Greach\0", b"Grestrict", b"Gmention\0", b"Gn\0", b"rm\0"];
/// A read position that may pass a mention of a group lists the groups of its user.
const GROUPS: &[u8] = b"Ggroup\0u\0";

/// Whether this key of the store has a small value that most requests read.
pub fn is_hot_key(key: &[u8]) -> bool {
    key.first().is_some_and(|kind| KINDS.contains(kind)) || PREFIXES.iter().any(|prefix| key.starts_with(prefix))
}

/// The prefix of the list that has this key, if many requests scan that list and it is often empty.
pub fn hot_list_of(key: &[u8]) -> Option<&[u8]> {
    let user = key.strip_prefix(GROUPS)?;
    key.get(..=GROUPS.len() + user.iter().position(|byte| *byte == 0)?)
}
