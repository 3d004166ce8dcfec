//! The key layout of replication state in the store table. The other keys are in `lockstep_chat::table::keys`.
//!
//! | key | value |
//! | --- | --- |
//! | `a` | how far the table is applied: [`super::State`] |
//! | `b` | the cluster version: [`crate::version`]; absent until the first upgrade |
//! | `e` entry | its events: [`super::events`]; from cluster version 9 on |
//! | `f` entry | the view that begins there; from version 9 on |
//! | `g` | the entry after which all events are stored; from version 9 on |
//! | `g` `s` | the number of shared entries: [`super::events`]; from version 10 on |
//! | `g` `t` | the last timestamp before version 10 |
//! | `g` `u` | the last timestamp before version 12 |
//! | `k` digest of user and key | the first result of an idempotency key |
//! | `n` voter, incarnation | a past or present voter: [`crate::member::Member`] |
//! | `t` timestamp, digest | like `k`, for a key that is a UUID of version 7, with the time from that UUID |
//! | `v` view | the record of the view change: [`crate::change::Change`] |
//! | `x` timestamp, entry | the expiry index: the idempotency keys that the entry added; the time is its `keys_at` |
//!
//! An idempotency key is stored in 19 bytes, so that the engine keeps it inline. At least 12 of them are a
//! cryptographic hash.
//!
//! Gateways generate UUIDs of version 7 (RFC 9562). Such keys are sorted by their time, so they arrive almost in key
//! order. Their writes and lookups stay local, and the engine need not merge them as it does random keys.

use crate::ids::{Incarnation, Index, Timestamp, ViewNumber, Voter};
use crate::operation::ScopedKey;
use lockstep_chat::Result;
use lockstep_chat::table::keys::{number_of, with_prefix};
use lockstep_chat::table::kv::KeyRange;
use lockstep_chat::table::overlay::{damaged, encode};

/// The letters of the table above.
pub(super) const PREFIXES: &[u8] = b"abefgkntvx";

pub(super) const STATE: &[u8] = b"a";

pub(crate) const VERSION: &[u8] = b"b";

pub(super) const KEPT_FROM: &[u8] = b"g";

const ID_BYTES: usize = 8;

/// The engine keeps keys of up to 20 bytes inline.
const STORED_KEY_BYTES: usize = 19;
/// The length of the timestamp in a UUID of version 7.
const UUID_TIME_BYTES: usize = 6;

/// The table key for an idempotency key.
pub(super) type StoredKey = [u8; STORED_KEY_BYTES];

pub(super) fn stored_key(owner: &ScopedKey) -> StoredKey {
    let digest = blake3::hash(&with_prefix(b"k", &[owner.user.as_str(), owner.key.as_str()], None));
    let mut stored_key = [b'k'; STORED_KEY_BYTES];
    let mut from = 1;
    if let Some(uuid_time_ms) = uuid_time_ms(owner.key.as_str()) {
        stored_key[0] = b't';
        from += UUID_TIME_BYTES;
        stored_key[1..from].copy_from_slice(&uuid_time_ms.to_be_bytes()[8 - UUID_TIME_BYTES..]);
    }
    stored_key[from..].copy_from_slice(&digest.as_bytes()[..STORED_KEY_BYTES - from]);
    stored_key
}

/// The timestamp in milliseconds, if the key is a UUID of version 7.
fn uuid_time_ms(key: &str) -> Option<u64> {
    let bytes = key.as_bytes();
    let is_uuid = bytes.len() == 36 && [8, 13, 18, 23].into_iter().all(|at| bytes[at] == b'-');
    let number = |digits| u64::from_str_radix(key.get(digits)?, 16).ok();
    if is_uuid && bytes[14] == b'7' { Some(number(0..8)? << 16 | number(9..13)?) } else { None }
}

/// The key of an entry in the expiry index.
pub(super) fn expiry(at: Timestamp, entry: Index) -> Vec<u8> {
    let mut key = expiry_from(at);
    key.extend_from_slice(&entry.0.to_be_bytes());
    key
}

/// The timestamp in a key of the expiry index.
pub(super) fn expiry_time_of(key: &[u8]) -> Result<Timestamp> {
    number_of(key.get(..=ID_BYTES).ok_or_else(|| damaged(key, "the key is too short for its time"))?).map(Timestamp)
}

pub(super) fn events(entry: Index) -> Vec<u8> {
    with_prefix(b"e", &[], Some(entry.0))
}

/// The events of this entry and of all later ones.
pub(super) fn events_from(entry: Index) -> KeyRange {
    KeyRange { from: events(entry), to: Some(b"f".to_vec()) }
}

/// Marks the first entry of a view.
pub(super) fn view_entry(entry: Index) -> Vec<u8> {
    with_prefix(b"f", &[], Some(entry.0))
}

/// The first entries of the views that are still kept, in order.
pub(super) fn view_entries() -> KeyRange {
    KeyRange { from: b"f".to_vec(), to: Some(b"g".to_vec()) }
}

pub(super) fn view(number: ViewNumber) -> Vec<u8> {
    with_prefix(b"v", &[], Some(number.0))
}

pub(super) fn views() -> KeyRange {
    KeyRange { from: b"v".to_vec(), to: Some(b"w".to_vec()) }
}

pub(super) fn member(voter: &Voter, incarnation: Incarnation) -> Vec<u8> {
    [b"n", encode(&(voter, incarnation)).as_slice()].concat()
}

pub(super) fn members() -> KeyRange {
    KeyRange { from: b"n".to_vec(), to: Some(b"o".to_vec()) }
}

/// The lower bound in the expiry index for `at` and later times.
pub(super) fn expiry_from(at: Timestamp) -> Vec<u8> {
    with_prefix(b"x", &[], Some(at.0))
}

/// The number of entries with an event that is not personal, since cluster version 10.
pub(super) const SHARED_ENTRIES: &[u8] = b"gs";
