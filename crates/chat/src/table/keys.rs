//! The key layout of this crate's records in the store table.
//!
//! A key consists of one letter for the kind, zero-terminated names, and timestamps as eight big-endian bytes. No name
//! contains a zero byte. Keys that are scanned newest first store the timestamp with inverted bits, because engines
//! scan forward faster than backward. The letter and the first fixed words of a key name its family (`family.rs`).
//!
//! - A *block* holds messages of one log entry in one channel.
//! - A *segment* holds all blocks of one range of ids (`blocks.rs`).
//! - A *hidden reply* appears only in its thread. A *run* is a sequence of consecutive hidden replies in a channel.
//!
//! | key | value |
//! | --- | --- |
//! | `c` channel | the user that created the channel, and when |
//! | `d` channel | the same for a private conversation |
//! | `d` `+`, channel | the channel's `Details`: title, topic, archive flag and retention period |
//! | `d` `-`, channel | the same for a private conversation |
//! | `C` `+`, channel | the channel's attributes; absent if it has none |
//! | `C` `-`, channel | the same for a private conversation |
//! | `h` channel, id | nothing: the channel has or had messages in the segment that begins with this id |
//! | `i` id | the segment and blocks of the messages of one log entry, under the newest id |
//! | `j` number | an entry of the audit log; the number of the newest one is under `j` alone |
//! | `l` channel | nothing: the channel is deleted, or was removed by an undo or before cluster version 10 |
//! | `m` segment, channel, id | a block of messages, without stars, under the oldest id |
//! | `o` channel, id | notes about the message: `types/notes.rs` |
//! | `p` user | the user's account |
//! | `D` user | the account's attributes; absent if it has none |
//! | `q` user, id | the hash of one of the user's tokens |
//! | `r` `m`, channel, user | the user is a member: the time of joining, or nothing if it is unknown |
//! | `r` `j`, user, channel | nothing: the same, by user |
//! | `s` channel, id | the bitmap of current stars (`stars`); absent if empty |
//! | `u` channel, user, id | nothing: this user stars it |
//! | `w` channel, id, part | some of the users who ever starred it, in order (`user_list.rs`) |
//! | `R` channel, id | the message's reactions: a bitmap of users for each name |
//! | `W` channel, id, part | some of the users who ever reacted to it, in order |
//! | `T` channel, id | the message's text after an edit |
//! | `A` channel, first id, id | a reply in the thread of the first message: its author, or nothing (`inbox/follows.rs`) |
//! | `H` channel, id | for a hidden reply, the oldest reply of its run (`threads`) |
//! | `B` channel, id | the newest reply of the run that begins with this id |
//! | `L` user, channel | the last message of the conversation that the user has read, and a revision (`channels/positions.rs`) |
//! | `M` user, channel, id | the message mentions the user: one byte, or nothing before cluster version 10 |
//! | `N` | the inbox: `inbox/keys.rs` |
//! | `S` `j`, job | its lease and progress; `S` `w`, job, user, device is a receiver that waits (`jobs`) |
//! | `S` `app`, name | an app; `S` `app-progress`, name is its position (`apps`) |
//! | `S` `app-late`, name, number | an event that the app has failed on (`apps/late.rs`) |
//! | `S` `v`, number | a record that no user may read (`metadata`) |
//! | `S` `d`, user | the user's devices; `S` `k` is the cluster's key for them (`push`) |
//! | `S` `a`, `i`, `l`, `q`, `r` or `x` | addresses, and mails with a link: `mail/mod.rs` |
//! | `E` channel, id | the extras of the message: a JSON object |
//! | `I` `f`, name | the local channel that imports this source channel |
//! | `I` `o`, channel | the name of its source channel |
//! | `I` `m`, channel, timestamp | the imported message that had this timestamp at its source |
//! | `I` `r`, timestamp | the archive whose import began then (`imports/records.rs`, as the next eleven) |
//! | `I` `p`, name | the account of this person of the source |
//! | `I` `g`, user | nothing: an import has seen this person as a guest |
//! | `I` `s`, channel | how far the channel follows its source |
//! | `I` `a`, channel | nothing: an import has brought the purpose and the bookmarks |
//! | `I` `b`, channel, user | nothing: the source lists this member |
//! | `I` `e`, channel, id | the time of an edit or a deletion that an import wrote |
//! | `I` `h`, channel, id | the time of an edit or a deletion that a user made before the message moved |
//! | `I` `d`, channel, id | the files that the source still has, after it has deleted one |
//! | `I` `v`, user, id | nothing: an import has saved this message for the user |
//! | `I` `x`, channel | the time at the source before which all imported messages have expired |
//! | `I` `u`, channel, id | an undo has emptied the message, or the time at which an import filled it again |
//! | `F` id | a file, without its parts; the total size of all files is under `F` alone |
//! | `P` id, offset | the part of a file that begins there |
//! | `K` id | the thumbnail of a file |
//! | `S` `file-text`, id | the beginning of a text file, for the search |
//! | `U` id | nothing: no message has this file yet |
//! | `O` | the number of the oldest entry of the audit log, once cluster version 10 has kept one for its age |
//! | `Q` channel, id | the users whom the message mentions, so that retention finds their records |
//! | `V` admin, user | the id of the last password link that this admin made for this user |
//! | `X` user | the ids and sizes of the user's unattached files (`uploads.rs`) |
//! | `Y` id | the file is incomplete; the value is the limit for all files together |
//! | `Z` user | how many conversations of each kind the user has (`memberships.rs`) |
//! | `Z` user, other user | how many group conversations the other user has begun with this one |
//! | `G` | the team's name and default channels |
//! | `G` `i` | the team's join link |
//! | `G` `n`, name | the key of the public channel that got this name by a rename |
//! | `G` `t`, name | when a public channel got this name by a rename, or was restored under it |
//! | `G` `sign-in` | single sign-on and second factors: `sign_in/mod.rs` |
//! | `G` `passkeys`, hash of the user | the user's passkeys |
//! | `G` `f`, user | the size of the files that the user has posted since cluster version 10 |
//! | `G` `b`, user, hash | the channel to which this name has led the user; their number is under the user alone |
//! | `G` `c`, user, channel | when the user closed this direct conversation |
//! | `G` `r`, channel | the former record of a removed channel, which lists then need not skip |
//! | `G` `h`, id | the manifest of a file whose bytes lie beside the store |
//! | `G` `o`, id | the manifest of a file whose bytes lie in the team's bucket |
//! | `G` `s`, user, id | when this session began, if that is not the time of its id |
//! | `G` `e` | the timestamp of the last request to erase deleted data |
//! | `G` `m` | nothing: mails have no texts of messages |
//! | `G` `reach`, user | the user's `Reach`, unless it is the whole team (`request/reach.rs`) |
//! | `G` `restriction`, channel | the channel was made private, or deleted (`request/restrictions.rs`) |
//! | `G` `restricted-at` | the time of the last change of these records |
//! | `G` `k`, user, id | the user who has made this token of another account |
//! | `G` `group` | groups and their members: `groups/mod.rs` |
//! | `G` `mention`, channel | no later message mentions a group; all direct conversations share the empty name |
//! | `G` `placeholder`, channel, id | nothing: the message has expired, but its thread has replies (`threads/expired.rs`) |
//! | `G` `recovery` | the ids of the files that a recovery may have lost |
//! | `G` `withheld`, user | what SCIM has taken in cluster version 13 (`provisioning/withheld.rs`) |
//! | `G` `suspension` | suspended accounts and tokens, and people who wait: `accounts/suspension.rs` |
//! | `G` `listed` | the people of the company's directory: `provisioning/mod.rs` |
//! | `G` `forward`, id | the copy that this message forwards (`messages/forwards.rs`) |
//! | `G` `preview`, id | the picture of the message's link preview; under `G` `previews`: the team has them on |
//! | `G` `emoji`, name | a custom emoji; its picture is under `G` `emoji-picture`, name (`emoji`) |
//! | `G` `calls` | the team's service for calls |
//! | `G` `vote`, channel, id as text, user | the options that the user has chosen in this poll (`polls`) |
//! | `G` `bookmarks`, channel | the conversation's bookmarks; absent if it has none (`bookmarks`) |
//! | `G` `grant`, user, id | the grant of this token; its last uses are under `G` `activity` (`accounts/grants.rs`) |
//! | `G` `assistants` | the assistants that the team allows |
//! | `S` `once`, user, bucket | the user's recent writes without a key (`messages/conditions.rs`) |
//! | `S` `call`, channel | the message of the conversation's running call (`calls`) |
//! | `S` `timer`, time, task | a timer that waits (`timers`) |
//! | `S` `later`, user, id | a scheduled message (`later`) |
//! | `S` `draft`, user, channel, thread | a draft (`drafts`) |
//! | `S` `sidebar`, user | the user's sections (`sidebar`) |
//! | `S` `stream`, id | the author of a streamed message whose timer waits (`messages/streams.rs`) |
//! | `S` `count`, list, owner | the length of a list that has a limit (`table/counts.rs`) |
//! | `S` `keywords`, user | nothing: the user has keywords; the time of the last change is under `S` `keywords-at` |
//! | `S` `on-call` | on-call teams, their sources and timers, and the devices that ring: `on_call/mod.rs` |
//! | `S` `alert` | the lists, timelines and rings of alerts: `alerts/mod.rs` |
//! | `S` `webhook`, id as text | the webhook's secret; with a bucket: the digests of its last deliveries (`code_hosts`) |
//! | `S` `host-card`, channel, webhook, subject | the card of a pull request or an issue; `S` `host-card-of`, id holds this key |
//! | `S` `moved-to`, id | for ever: the last id of a moved message, or its original id under a later one (`blocks::record_move`) |
//! | `S` `moved-by-time`, channel, time, id | nothing: a message that has moved here, under its time of posting |
//! | `S` `system`, channel, timestamp | the system messages of one operation (`system_messages`) |
//! | `J` id | a profile picture |
//! | `y` | nothing: the cluster is closed |
//! | `z` hash | the token that has this hash |
//!
//! The letters `a`, `b`, `e`, `f`, `g`, `k`, `n`, `t`, `v` and `x` belong to the crate `protocol`. A letter never
//! changes its meaning.

use crate::table::family::Family;
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::damaged;
use crate::types::caller::TokenHash;
use crate::types::ids::{FileId, PictureId, TokenId};
use crate::types::model::Page;
use crate::types::names::{ChannelName, Invalid, Label, UserName};
use crate::types::passkeys::PasskeyOwner;
use crate::types::time::Timestamp;

const ID_BYTES: usize = 8;

fn newest_first(id: Timestamp) -> u64 {
    !id.0
}

pub fn compose(family: Family, names: &[&str], last: Option<u64>) -> Vec<u8> {
    with_prefix(family.prefix(), names, last)
}

/// For the keys of the crate `protocol`, which belong to no family.
pub fn with_prefix(prefix: &[u8], names: &[&str], last: Option<u64>) -> Vec<u8> {
    let length = prefix.len() + names.iter().map(|name| name.len() + 1).sum::<usize>() + ID_BYTES;
    let mut key = Vec::with_capacity(length);
    key.extend_from_slice(prefix);
    for name in names {
        key.extend_from_slice(name.as_bytes());
        key.push(0);
    }
    if let Some(last) = last {
        key.extend_from_slice(&last.to_be_bytes());
    }
    key
}

fn message_key(family: Family, channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(family, &[channel.as_str()], Some(newest_first(id)))
}

pub(crate) fn inclusive(first: Vec<u8>, last: &[u8]) -> KeyRange {
    KeyRange { from: first, to: Some(KeyRange::after(last).from) }
}

/// The keys with this prefix. With `after`, only the keys that follow it.
pub(crate) fn under(prefix: &[u8], after: Option<Vec<u8>>) -> KeyRange {
    KeyRange { from: after.map_or_else(|| prefix.to_vec(), |key| KeyRange::after(&key).from), to: Some(end_of(prefix)) }
}

/// An upper bound for all names and ids under a prefix.
fn end_of(prefix: &[u8]) -> Vec<u8> {
    [prefix, &[0xff; ID_BYTES + 1]].concat()
}

/// The number at the end of a key.
pub fn number_of(key: &[u8]) -> Result<u64> {
    key.last_chunk().copied().map(u64::from_be_bytes).ok_or_else(|| damaged(key, "the key is too short for its id"))
}

pub(crate) fn channel(name: &ChannelName) -> Vec<u8> {
    compose(if name.is_generated() { Family::PrivateChannel } else { Family::PublicChannel }, &[name.as_str()], None)
}

pub(crate) fn details(name: &ChannelName) -> Vec<u8> {
    compose(if name.is_generated() { Family::PrivateDetails } else { Family::PublicDetails }, &[name.as_str()], None)
}

pub(crate) fn bookmarks(name: &ChannelName) -> Vec<u8> {
    compose(Family::Bookmarks, &[name.as_str()], None)
}

pub(crate) fn channel_attributes(name: &ChannelName) -> Vec<u8> {
    compose(Family::ChannelAttributes, &[if name.is_generated() { "-" } else { "+" }, name.as_str()], None)
}

/// Covers both public and private conversations.
pub(crate) fn all_details() -> KeyRange {
    KeyRange { from: b"d+".to_vec(), to: Some(vec![b'd', b'-' + 1]) }
}

pub(crate) fn member(channel: &ChannelName, user: &UserName) -> Vec<u8> {
    compose(Family::Member, &[channel.as_str(), user.as_str()], None)
}

/// The members of a channel after this one, by name.
pub(crate) fn members(channel: &ChannelName, after: Option<&UserName>) -> KeyRange {
    under(&compose(Family::Member, &[channel.as_str()], None), after.map(|user| member(channel, user)))
}

/// The user in the key of [`member`].
pub(crate) fn member_of(key: &[u8]) -> Result<UserName> {
    name_of(key, 2, UserName::new)
}

pub(crate) fn joined(user: &UserName, channel: &ChannelName) -> Vec<u8> {
    compose(Family::Joined, &[user.as_str(), channel.as_str()], None)
}

/// All channels that a user is a member of.
pub(crate) fn all_joined(user: &UserName) -> KeyRange {
    under(&compose(Family::Joined, &[user.as_str()], None), None)
}

/// Those whose keys begin with these letters: `D` for direct conversations, and `G` for private channels.
pub(crate) fn joined_by_letter(user: &UserName, letters: std::ops::RangeInclusive<u8>) -> KeyRange {
    let with = |letter: u8| [compose(Family::Joined, &[user.as_str()], None), vec![letter]].concat();
    KeyRange { from: with(*letters.start()), to: Some(with(letters.end() + 1)) }
}

pub(crate) fn membership_counts(user: &UserName) -> Vec<u8> {
    compose(Family::MembershipCounts, &[user.as_str()], None)
}

pub(crate) fn groups_begun(user: &UserName, by: &UserName) -> Vec<u8> {
    compose(Family::MembershipCounts, &[user.as_str(), by.as_str()], None)
}

/// Parses the last name of a key, which has `skipped` names before it.
pub(crate) fn name_of<T>(key: &[u8], skipped: usize, parse: fn(&str) -> Result<T, Invalid>) -> Result<T> {
    let names = key.get(1..).and_then(|names| str::from_utf8(names).ok()?.strip_suffix('\0'));
    let name = names.and_then(|names| names.splitn(skipped + 1, '\0').nth(skipped));
    parse(name.unwrap_or_default()).map_err(|invalid| damaged(key, invalid))
}

/// The channels after this one, by name.
pub(crate) fn channels(after: Option<&ChannelName>) -> KeyRange {
    under(b"c", after.map(channel))
}

pub(crate) fn private_channels() -> KeyRange {
    // Private names begin with `D` or `G`.
    KeyRange { from: b"dD".to_vec(), to: Some(b"dH".to_vec()) }
}

/// The private conversations whose names begin with this text.
pub(crate) fn private_channels_with(prefix: &str) -> KeyRange {
    under(&[b"d", prefix.as_bytes()].concat(), None)
}

/// The channels that began as private ones, after this name of any kind.
pub(crate) fn titled_channels(after: Option<&ChannelName>) -> KeyRange {
    let KeyRange { from, to } = under(b"dG", None);
    let after = after.map(|name| KeyRange::after(&compose(Family::PrivateChannel, &[name.as_str()], None)).from);
    KeyRange { from: from.max(after.unwrap_or_default()).min(to.clone().unwrap_or_default()), to }
}

pub(crate) fn removed(name: &ChannelName) -> Vec<u8> {
    compose(Family::RemovedChannel, &[name.as_str()], None)
}

pub(crate) fn former_channel(name: &ChannelName) -> Vec<u8> {
    compose(Family::FormerChannel, &[name.as_str()], None)
}

/// The marks of removed channels after this one, by name.
pub(crate) fn all_removed(after: Option<&ChannelName>) -> KeyRange {
    under(b"l", after.map(removed))
}

/// The index record that locates the messages of one entry.
pub(crate) fn entry_index(newest: Timestamp) -> Vec<u8> {
    compose(Family::EntryIndex, &[], Some(newest.0))
}

/// The index records from the entry that posted `id` onwards.
pub(crate) fn entry_indexes_from(id: Timestamp) -> KeyRange {
    KeyRange { from: entry_index(id), to: Some(vec![b'i' + 1]) }
}

/// The newest message's id in the key of [`entry_index`].
pub(crate) fn newest_of_entry(key: &[u8]) -> Result<Timestamp> {
    let id = key.strip_prefix(b"i").and_then(|id| id.try_into().ok());
    id.map(|id| Timestamp(u64::from_be_bytes(id))).ok_or_else(|| damaged(key, "the key must hold exactly one id"))
}

/// Marks that a channel has had messages in a segment. The key stays when they expire.
pub(crate) fn segment(channel: &ChannelName, begins: Timestamp) -> Vec<u8> {
    message_key(Family::Segment, channel, begins)
}

/// A channel's segments that begin with this message or an older one.
pub(crate) fn segments(channel: &ChannelName, newest: Timestamp) -> KeyRange {
    KeyRange { from: segment(channel, newest), to: Some(end_of(&compose(Family::Segment, &[channel.as_str()], None))) }
}

/// The key prefix of a channel's blocks in a segment.
fn in_segment(segment: Timestamp, channel: &ChannelName) -> Vec<u8> {
    [Family::Block.prefix(), &segment.0.to_be_bytes(), channel.as_str().as_bytes(), &[0]].concat()
}

pub(crate) fn block(segment: Timestamp, channel: &ChannelName, oldest: Timestamp) -> Vec<u8> {
    let mut key = in_segment(segment, channel);
    key.extend_from_slice(&newest_first(oldest).to_be_bytes());
    key
}

/// The blocks of this message and of all older ones in the segment.
pub(crate) fn blocks(segment: Timestamp, channel: &ChannelName, newest: Timestamp) -> KeyRange {
    KeyRange { from: block(segment, channel, newest), to: Some(end_of(&in_segment(segment, channel))) }
}

pub(crate) fn notes(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::Notes, channel, id)
}

pub(crate) fn all_notes(channel: &ChannelName, page: &Page) -> KeyRange {
    ids(compose(Family::Notes, &[channel.as_str()], None), page)
}

pub(crate) fn extras(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::Extras, channel, id)
}

/// Maps the source of an import to its local channel.
pub(crate) fn import_of(source: &Label) -> Vec<u8> {
    compose(Family::Import, &["f", source.as_str()], None)
}

/// Maps a local channel to the source of its import.
pub(crate) fn origin(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Import, &["o", channel.as_str()], None)
}

/// An imported message, by its timestamp at the source.
pub(crate) fn imported(channel: &ChannelName, posted_at: Timestamp) -> Vec<u8> {
    compose(Family::Import, &["m", channel.as_str()], Some(posted_at.0))
}

pub(crate) fn moved_to(id: Timestamp) -> Vec<u8> {
    compose(Family::MovedTo, &[], Some(id.0))
}

/// Sorts the earliest message first.
pub(crate) fn moved_by_time(channel: &ChannelName, posted_at: Timestamp, id: Timestamp) -> Vec<u8> {
    [&compose(Family::MovedByTime, &[channel.as_str()], Some(posted_at.0))[..], &id.0.to_be_bytes()].concat()
}

/// The total size of all files.
pub(crate) const FILES: &[u8] = Family::File.prefix();

pub(crate) fn file(id: FileId) -> Vec<u8> {
    compose(Family::File, &[], Some(id.0.0))
}

pub(crate) fn all_files() -> KeyRange {
    KeyRange { from: file(FileId(Timestamp(0))), to: Some(vec![b'F' + 1]) }
}

pub(crate) fn file_part(id: FileId, offset: u32) -> Vec<u8> {
    let mut key = compose(Family::FilePart, &[], Some(id.0.0));
    key.extend_from_slice(&offset.to_be_bytes());
    key
}

pub(crate) const MANIFESTS: &[u8] = Family::Manifest.prefix();

pub(crate) fn manifest(id: FileId) -> Vec<u8> {
    [MANIFESTS, &id.0.0.to_be_bytes()].concat()
}

pub(crate) const MOVED_FILES: &[u8] = Family::MovedFile.prefix();

pub(crate) fn moved_file(id: FileId) -> Vec<u8> {
    [MOVED_FILES, &id.0.0.to_be_bytes()].concat()
}

/// Each data node compares its value with the last request that it has carried out.
pub const ERASE_REQUEST: &[u8] = Family::EraseRequest.prefix();

pub(crate) fn thumbnail(id: FileId) -> Vec<u8> {
    compose(Family::Thumbnail, &[], Some(id.0.0))
}

/// Marks a file that is not attached yet.
pub(crate) fn unattached_file(id: FileId) -> Vec<u8> {
    compose(Family::UnattachedFile, &[], Some(newest_first(id.0)))
}

/// The marks of unattached files with ids up to `newest`.
pub(crate) fn unattached_files(newest: Timestamp) -> KeyRange {
    KeyRange { from: unattached_file(FileId(newest)), to: Some(vec![b'U' + 1]) }
}

pub(crate) fn uploads_of(user: &UserName) -> Vec<u8> {
    compose(Family::Uploads, &[user.as_str()], None)
}

pub(crate) fn incomplete_file(id: FileId) -> Vec<u8> {
    compose(Family::IncompleteFile, &[], Some(newest_first(id.0)))
}

/// The marks of incomplete files with ids up to `newest`.
pub(crate) fn incomplete_files(newest: Timestamp) -> KeyRange {
    KeyRange { from: incomplete_file(FileId(newest)), to: Some(vec![b'Y' + 1]) }
}

pub(crate) fn text(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::EditedText, channel, id)
}

pub(crate) fn reply(channel: &ChannelName, first: Timestamp, id: Timestamp) -> Vec<u8> {
    let mut key = thread(channel, first);
    key.extend_from_slice(&newest_first(id).to_be_bytes());
    key
}

fn thread(channel: &ChannelName, first: Timestamp) -> Vec<u8> {
    message_key(Family::Reply, channel, first)
}

pub(crate) fn replies(channel: &ChannelName, first: Timestamp, page: &Page) -> KeyRange {
    ids(thread(channel, first), page)
}

/// The replies of all threads. With `after`, only of the threads that follow it.
pub(crate) fn threads(after: Option<(&ChannelName, Timestamp)>) -> KeyRange {
    let from = after.map_or_else(|| b"A".to_vec(), |(channel, first)| end_of(&thread(channel, first)));
    KeyRange { from, to: Some(b"B".to_vec()) }
}

/// The channel and the first message in the key of a reply.
pub(crate) fn thread_of(key: &[u8]) -> Result<(ChannelName, Timestamp)> {
    let without_ids = |count: usize| &key[..key.len().saturating_sub(count * ID_BYTES)];
    Ok((name_of(without_ids(2), 0, ChannelName::new)?, id_of(without_ids(1))?))
}

pub(crate) fn placeholder(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Placeholder, &[channel.as_str()], Some(newest_first(id)))
}

pub(crate) fn placeholders(channel: &ChannelName) -> KeyRange {
    under(&compose(Family::Placeholder, &[channel.as_str()], None), None)
}

/// Holds the newest reply of the hidden run that begins at `oldest`.
pub(crate) fn hidden_run_end(channel: &ChannelName, oldest: Timestamp) -> Vec<u8> {
    message_key(Family::HiddenRunEnd, channel, oldest)
}

/// Marks a reply that the channel does not show.
pub(crate) fn hidden(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::HiddenReply, channel, id)
}

pub(crate) fn all_hidden(channel: &ChannelName, page: &Page) -> KeyRange {
    ids(compose(Family::HiddenReply, &[channel.as_str()], None), page)
}

pub(crate) fn stars(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::Stars, channel, id)
}

/// One part of a message's user list (`user_list.rs`).
pub(crate) fn user_list(family: Family, channel: &ChannelName, id: Timestamp, part: u8) -> Vec<u8> {
    let mut key = message_key(family, channel, id);
    key.push(part);
    key
}

/// `None` for a key of another kind.
pub(crate) fn message_of_user_list(key: &[u8]) -> Result<Option<(ChannelName, Timestamp)>> {
    let [b'w' | b'W', message @ .., _part] = key else { return Ok(None) };
    Ok(Some((channel_at_start(key, message)?, id_of(message)?)))
}

/// `None` for a key of another kind.
pub(crate) fn message_of_notes(key: &[u8]) -> Result<Option<(ChannelName, Timestamp)>> {
    let [b'o', message @ ..] = key else { return Ok(None) };
    Ok(Some((channel_at_start(key, message)?, id_of(message)?)))
}

/// `None` for a key of another kind.
pub(crate) fn channel_of_block(key: &[u8]) -> Result<Option<ChannelName>> {
    let Some(rest) = key.strip_prefix(b"m") else { return Ok(None) };
    channel_at_start(key, rest.get(ID_BYTES..).unwrap_or_default()).map(Some)
}

fn channel_at_start(key: &[u8], rest: &[u8]) -> Result<ChannelName> {
    let name = rest.split(|byte| *byte == 0).next().and_then(|name| str::from_utf8(name).ok());
    ChannelName::new(name.unwrap_or_default()).map_err(|invalid| damaged(key, invalid))
}

pub(crate) fn reactions(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::Reactions, channel, id)
}

pub(crate) fn starred(channel: &ChannelName, page: &Page) -> KeyRange {
    ids(compose(Family::Stars, &[channel.as_str()], None), page)
}

/// The stars of one channel's messages, or of all messages.
pub(crate) fn all_starred(channel: Option<&ChannelName>) -> KeyRange {
    under(&compose(Family::Stars, channel.map(ChannelName::as_str).as_slice(), None), None)
}

pub(crate) fn user_star(channel: &ChannelName, user: &UserName, id: Timestamp) -> Vec<u8> {
    compose(Family::StarOfUser, &[channel.as_str(), user.as_str()], Some(newest_first(id)))
}

pub(crate) fn user_starred(channel: &ChannelName, user: &UserName, page: &Page) -> KeyRange {
    ids(compose(Family::StarOfUser, &[channel.as_str(), user.as_str()], None), page)
}

/// All users' stars in the channels after this one, by name.
pub(crate) fn user_stars(after: Option<&ChannelName>) -> KeyRange {
    // Names end with a zero byte. So this key sorts after all keys of the channel, and before the next channel.
    let from = after.map_or_else(|| vec![b'u'], |name| [b"u", name.as_str().as_bytes(), &[1]].concat());
    KeyRange { from, to: Some(vec![b'u' + 1]) }
}

/// The channel in the key of a user's star.
pub(crate) fn channel_of_user_star(key: &[u8]) -> Result<ChannelName> {
    name_of(key.split_inclusive(|byte| *byte == 0).next().unwrap_or(key), 0, ChannelName::new)
}

/// The last timestamp before cluster version 10. The crate `protocol` writes it at the upgrade.
pub const LAST_OF_VERSION_9: &[u8] = b"gt";
/// The same before cluster version 12.
pub const LAST_OF_VERSION_11: &[u8] = b"gu";
/// Present if the cluster is closed.
pub(crate) const CLOSED: &[u8] = Family::HasAccounts.prefix();
/// The number of the newest entry of the audit log.
pub(crate) const LAST_AUDIT_NUMBER: &[u8] = Family::Audit.prefix();
/// The number of its oldest entry.
pub(crate) const FIRST_AUDIT_NUMBER: &[u8] = Family::FirstAuditNumber.prefix();

pub(crate) fn mentioned_by(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    message_key(Family::Mentioned, channel, id)
}

pub(crate) fn mention(user: &UserName, channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    compose(Family::Mention, &[user.as_str(), channel.as_str()], Some(newest_first(id)))
}

/// The mentions of a user in a conversation, within the bounds of a page.
pub(crate) fn mentions(user: &UserName, channel: &ChannelName, page: &Page) -> KeyRange {
    ids(compose(Family::Mention, &[user.as_str(), channel.as_str()], None), page)
}

pub(crate) fn all_mentions(user: &UserName) -> KeyRange {
    under(&compose(Family::Mention, &[user.as_str()], None), None)
}

/// Direct conversations are many, and rarely mention a group. One key for all of them stays in the engine's cache.
pub(crate) fn last_group_mention(channel: &ChannelName) -> Vec<u8> {
    compose(Family::GroupMention, &[if channel.is_direct() { "" } else { channel.as_str() }], None)
}

/// How far a user has read a conversation.
pub(crate) fn read_position(user: &UserName, channel: &ChannelName) -> Vec<u8> {
    compose(Family::ReadPosition, &[user.as_str(), channel.as_str()], None)
}

pub(crate) fn account(user: &UserName) -> Vec<u8> {
    compose(Family::Account, &[user.as_str()], None)
}

pub(crate) fn account_attributes(user: &UserName) -> Vec<u8> {
    compose(Family::AccountAttributes, &[user.as_str()], None)
}

pub(crate) fn picture(id: PictureId) -> Vec<u8> {
    compose(Family::Picture, &[], Some(id.0.0))
}

pub(crate) const TEAM: &[u8] = Family::Team.prefix();
pub(crate) const JOIN_LINK: &[u8] = Family::JoinLink.prefix();
pub(crate) const MAIL_TEXT_HIDDEN: &[u8] = Family::MailTextHidden.prefix();

pub(crate) fn name_taken(name: &ChannelName) -> Vec<u8> {
    compose(Family::NameTaken, &[name.as_str()], None)
}

pub(crate) fn posted_bytes(user: &UserName) -> Vec<u8> {
    compose(Family::PostedBytes, &[user.as_str()], None)
}

pub(crate) fn further_name(name: &ChannelName) -> Vec<u8> {
    compose(Family::FurtherName, &[name.as_str()], None)
}

pub(crate) fn closed_conversation(user: &UserName, channel: &ChannelName) -> Vec<u8> {
    compose(Family::ClosedConversation, &[user.as_str(), channel.as_str()], None)
}

pub(crate) fn closed_conversations(user: &UserName) -> KeyRange {
    under(&compose(Family::ClosedConversation, &[user.as_str()], None), None)
}

/// The accounts after this one, by name.
pub(crate) fn accounts(after: Option<&UserName>) -> KeyRange {
    under(b"p", after.map(account))
}

pub(crate) fn token(hash: &TokenHash) -> Vec<u8> {
    [Family::Token.prefix(), &hash.0[..]].concat()
}

pub(crate) fn token_of(user: &UserName, id: TokenId) -> Vec<u8> {
    compose(Family::TokenOfUser, &[user.as_str()], Some(newest_first(id.0)))
}

pub(crate) fn passkeys(owner: PasskeyOwner) -> Vec<u8> {
    [&compose(Family::Passkeys, &[], None)[..], &owner.0].concat()
}

pub(crate) fn session_start(user: &UserName, id: TokenId) -> Vec<u8> {
    compose(Family::SessionStart, &[user.as_str()], Some(id.0.0))
}

pub(crate) fn token_maker(user: &UserName, id: TokenId) -> Vec<u8> {
    compose(Family::TokenMaker, &[user.as_str()], Some(id.0.0))
}

pub(crate) fn token_makers() -> KeyRange {
    under(&compose(Family::TokenMaker, &[], None), None)
}

pub(crate) fn webhook_secret(webhook: TokenId) -> Vec<u8> {
    compose(Family::WebhookSecret, &[&webhook.0.0.to_string()], None)
}

pub(crate) fn webhook_digests(webhook: TokenId, bucket: u64) -> Vec<u8> {
    compose(Family::WebhookSecret, &[&webhook.0.0.to_string()], Some(bucket))
}

/// The secret and all digests.
pub(crate) fn of_webhook(webhook: TokenId) -> KeyRange {
    under(&webhook_secret(webhook), None)
}

pub(crate) fn host_card(channel: &ChannelName, webhook: TokenId, subject: u64) -> Vec<u8> {
    compose(Family::HostCard, &[channel.as_str(), &webhook.0.0.to_string()], Some(subject))
}

pub(crate) fn host_card_of(id: Timestamp) -> Vec<u8> {
    compose(Family::HostCardOf, &[], Some(id.0))
}

pub(crate) fn reach(user: &UserName) -> Vec<u8> {
    compose(Family::Reach, &[user.as_str()], None)
}

pub(crate) fn all_reaches() -> KeyRange {
    under(&compose(Family::Reach, &[], None), None)
}

pub(crate) fn listing(user: &UserName) -> Vec<u8> {
    compose(Family::Listing, &["p", user.as_str()], None)
}

/// Holds the key of the group that has or had this handle.
pub(crate) fn group_handle(handle: &UserName) -> Vec<u8> {
    compose(Family::Group, &["h", handle.as_str()], None)
}

pub(crate) fn pager(user: &UserName) -> Vec<u8> {
    compose(Family::Pager, &[user.as_str()], None)
}

pub(crate) fn tokens_of(user: &UserName) -> KeyRange {
    under(&compose(Family::TokenOfUser, &[user.as_str()], None), None)
}

pub(crate) fn link_by(admin: &UserName, user: &UserName) -> Vec<u8> {
    compose(Family::LinkByAdmin, &[admin.as_str(), user.as_str()], None)
}

pub(crate) fn links_by(admin: &UserName) -> KeyRange {
    under(&compose(Family::LinkByAdmin, &[admin.as_str()], None), None)
}

/// The tokens of all users, by hash. A hash can begin with any bytes.
pub(crate) fn all_tokens() -> KeyRange {
    Family::Token.range()
}

pub(crate) fn audit(number: u64) -> Vec<u8> {
    compose(Family::Audit, &[], Some(number))
}

/// The entries of the audit log before this one.
pub(crate) fn audits(before: Option<u64>) -> KeyRange {
    KeyRange { from: audit(0), to: Some(before.map_or_else(|| vec![b'j' + 1], audit)) }
}

/// The scan direction of a page over keys that sort newest first.
pub(crate) fn direction(page: &Page) -> Direction {
    if page.ascending { Direction::Reverse } else { Direction::Forward }
}

/// Decodes the inverted id at the end of a key.
pub(crate) fn id_of(key: &[u8]) -> Result<Timestamp> {
    Ok(Timestamp(!number_of(key)?))
}

/// The keys under a prefix whose ids lie strictly between the page's bounds.
pub(crate) fn ids(prefix: Vec<u8>, page: &Page) -> KeyRange {
    let with = |last: u64| [prefix.as_slice(), &last.to_be_bytes()].concat();
    let to = match page.after {
        Some(after) => with(newest_first(after)),
        None => end_of(&prefix),
    };
    let from = match page.before {
        Some(Timestamp(0)) => to.clone(),
        Some(before) => with(newest_first(before) + 1),
        None => with(0),
    };
    KeyRange { from, to: Some(to) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(text: &str) -> ChannelName {
        ChannelName::new(text).expect("a name")
    }

    #[test]
    fn section_4_the_key_ranges_of_channels_do_not_overlap() {
        let names = ["a", "a-", "a0", "aa", "b"];
        for range_of in names {
            let range = blocks(Timestamp(5), &name(range_of), Timestamp(u64::MAX));
            for key_of in names {
                for id in [0, 1, u64::MAX] {
                    let key = block(Timestamp(5), &name(key_of), Timestamp(id));
                    let inside = range.from <= key && Some(&key) < range.to.as_ref();
                    assert_eq!(inside, key_of == range_of, "{key_of} {id} in {range_of}");
                }
            }
        }
    }

    #[test]
    fn section_4_names_come_back_out_of_keys() {
        let channel_of = |key: &[u8]| name_of(key, 0, ChannelName::new).ok();
        assert_eq!(channel_of(&channel(&name("general"))), Some(name("general")));
        assert_eq!(id_of(&stars(&name("general"), Timestamp(9))), Ok(Timestamp(9)));
        assert_eq!(newest_of_entry(&entry_index(Timestamp(9))), Ok(Timestamp(9)));
        assert_eq!(newest_of_entry(b"i\0").ok(), None);
        for damaged in [&b"x"[..], b"c", b"", b"c\0", b"cA\0"] {
            assert_eq!(channel_of(damaged), None);
        }
    }

    #[test]
    fn api_page_bounds_are_exclusive_and_may_be_empty() {
        let bounds = |before: Option<u64>, after: Option<u64>| {
            let page = Page { limit: 1, before: before.map(Timestamp), after: after.map(Timestamp), ascending: true };
            starred(&name("a"), &page)
        };
        assert!(bounds(None, Some(9)).to == Some(stars(&name("a"), Timestamp(9))));
        assert!(bounds(Some(0), None).is_empty());
        assert!(bounds(Some(5), Some(5)).is_empty());
        assert!(bounds(Some(5), Some(4)).is_empty());
        assert!(!bounds(Some(5), Some(3)).is_empty());
        assert!(bounds(None, Some(u64::MAX)).is_empty());
    }
}
