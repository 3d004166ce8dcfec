//! Remembers facts about conversations and users across reads. Without it, a user's list costs hundreds of lookups.
//!
//! Each fact depends on one part of the store (`stamps.rs`). A remembered fact holds in a snapshot if that part has no stamp
//! since the older of the two. So a read with the memo gives the same answer as without.
//!
//! Each reading thread has a memo of its own, which is empty after a restart. A debug build reads each remembered fact
//! again, and compares the two. The facts of a direct conversation serve only its few members, so a list reads ahead: a
//! few scans fetch the records of all direct conversations with the same key prefix.

pub use crate::table::stamps::Stamps;

use crate::table::stamps::Part;
use crate::types::names::{ChannelName, UserName};
use serde::Serialize;
use serde::de::DeserializeOwned;
use smol_str::SmolStr;
use std::cell::RefCell;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Enough for about 200,000 conversations and 10,000 users.
pub const BYTES_MAX: usize = 96 << 20;
const ENTRY_BYTES: usize = 100;
/// A memo up to `SMALL_BYTES_MAX` has few buckets, because all of them take 6 MiB.
const BUCKETS_MIN: usize = 1 << 12;
const BUCKETS_MAX: usize = 1 << 18;
const SMALL_BYTES_MAX: usize = 1 << 20;
/// One large entry must not empty the memo.
const EVICTED_BUCKETS_MAX: usize = 256;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fact {
    /// See `unread/heads.rs`, as for the next one.
    Head,
    ReadAhead,
    /// The conversation as an event shows it.
    Subject,
    Restriction,
    NewestShown,
    LastPostTime,
    /// The newest message for all members. Not for a direct conversation.
    NewestCall,
    MemberCount,
    MemberHandles,
    Reach,
    Joined,
    JoinedGroups,
    Closings,
    /// The conversations with mentions of a user, or of the user's groups.
    Mentioned,
    /// The conversations in which a user watches a thread.
    Watching,
    Choices,
    NewestDone,
    NewestPending,
    NewestReminded,
    HasLaterMarks,
    Groups,
    Guests,
    /// The conversations in which a user has a star, each with the newest starred message.
    StarredIn,
    /// The ids of a user's saved messages.
    SavedIds,
    /// The ids of the starred messages. Its name is `STARS`, a zero byte, and a channel or nothing.
    StarredIds,
    /// See `reads/period.rs`.
    PostingSpans,
    /// Its name is `REMOVALS`, a zero byte, and the id of a message. See `search/ranked.rs`.
    MessageLocation,
    /// Its name comes from `stamps::audit_chunk`.
    AuditChunk,
    /// The accounts that are disabled, or unused and not in the company's directory.
    UnsettledAccounts,
    /// The people whom a source lists. Its name is `LISTINGS`, a zero byte, and the source.
    Listed,
    /// The email addresses in the listings of all sources.
    ListedAddresses,
    /// The names by which a search finds people. Its name is `PEOPLE`, a zero byte, and the filter.
    PeopleNames,
    /// See `directory/users.rs`.
    ChunkOfPeopleNames,
    /// The names by which a search finds public channels.
    ChannelNames,
    PrivateTitles,
    /// Its name is `ALERTS`, a zero byte, and a section of the list of open alerts.
    AlertCounts,
    /// Its name is a conversation, a zero byte, and the query (`reads/conditional.rs`), as for the next one.
    PageHash,
    StarredPageHash,
    /// Its name is a conversation, a zero byte, and the read (`messages/deleted_runs.rs`).
    DeletedRun,
}

impl Fact {
    fn part(self) -> Part {
        match self {
            Self::Head | Self::Subject | Self::Restriction => Part::Head,
            Self::NewestShown | Self::LastPostTime => Part::Activity,
            Self::NewestCall => Part::Calls,
            Self::PageHash => Part::Pages,
            Self::StarredPageHash | Self::DeletedRun => Part::Starred,
            Self::StarredIn => Part::Stars,
            Self::MemberCount | Self::MemberHandles => Part::Members,
            Self::Reach | Self::Joined | Self::JoinedGroups | Self::Closings => Part::Access,
            Self::HasLaterMarks | Self::SavedIds => Part::Saved,
            Self::PostingSpans => Part::PostingTimes,
            Self::ChunkOfPeopleNames => Part::Person,
            Self::Mentioned => Part::Mentions,
            Self::Watching | Self::Choices | Self::NewestDone | Self::NewestPending | Self::NewestReminded => {
                Part::Marks
            }
            Self::Groups
            | Self::Guests
            | Self::StarredIds
            | Self::MessageLocation
            | Self::AuditChunk
            | Self::UnsettledAccounts
            | Self::Listed
            | Self::ListedAddresses
            | Self::PeopleNames
            | Self::ChannelNames
            | Self::PrivateTitles
            | Self::AlertCounts
            | Self::ReadAhead => Part::Team,
        }
    }

    fn bucket(self, name: &str, buckets: usize) -> usize {
        xxh3_64_with_seed(name.as_bytes(), self as u64) as usize % buckets.max(1)
    }
}

/// The thing that a fact is about.
pub(crate) trait Name {
    fn text(&self) -> &str;
}

impl Name for ChannelName {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl Name for UserName {
    fn text(&self) -> &str {
        self.as_str()
    }
}

impl Name for str {
    fn text(&self) -> &str {
        self
    }
}

struct Entry {
    fact: Fact,
    name: SmolStr,
    as_of: u64,
    encoded: Box<[u8]>,
}

impl Entry {
    fn is(&self, fact: Fact, name: &str) -> bool {
        self.fact == fact && self.name.as_str() == name
    }

    fn bytes(&self) -> usize {
        ENTRY_BYTES + self.name.len() + self.encoded.len()
    }
}

#[derive(Default)]
struct Entries {
    buckets: Vec<Vec<Entry>>,
    bytes: usize,
}

impl Entries {
    fn grow(&mut self) {
        let count = if self.bytes > SMALL_BYTES_MAX { BUCKETS_MAX } else { BUCKETS_MIN };
        if self.buckets.len() >= count {
            return;
        }

        let former = std::mem::take(&mut self.buckets);
        self.buckets.resize_with(count, Vec::new);
        for entry in former.into_iter().flatten() {
            let bucket_index = entry.fact.bucket(&entry.name, count);
            self.buckets[bucket_index].push(entry);
        }
    }

    /// A full memo drops the entries of this bucket and of the next ones, until the new entry fits.
    fn insert(&mut self, new: Entry, bytes_max: usize) {
        self.grow();
        let bucket_index = new.fact.bucket(&new.name, self.buckets.len());
        for old in self.buckets[bucket_index].extract_if(.., |old| old.is(new.fact, &new.name)) {
            self.bytes -= old.bytes();
        }

        for next in (bucket_index..self.buckets.len()).chain(0..bucket_index).take(EVICTED_BUCKETS_MAX) {
            if self.bytes + new.bytes() <= bytes_max {
                break;
            }
            self.bytes -= std::mem::take(&mut self.buckets[next]).iter().map(Entry::bytes).sum::<usize>();
        }

        if self.bytes + new.bytes() <= bytes_max {
            self.bytes += new.bytes();
            self.buckets[bucket_index].reserve_exact(1);
            self.buckets[bucket_index].push(new);
        }
    }
}

/// The facts of one thread.
pub struct Memo {
    pub(crate) stamps: Arc<Stamps>,
    /// The time of the snapshot that is being read.
    pub as_of: u64,
    /// Whether each remembered fact is read again and compared, as in a debug build. Tests that count reads turn it off.
    pub is_checked: bool,
    entries: RefCell<Entries>,
    bytes_max: usize,
}

impl Memo {
    pub fn new(stamps: Arc<Stamps>, bytes_max: usize) -> Self {
        Self { stamps, as_of: 0, is_checked: cfg!(debug_assertions), entries: RefCell::default(), bytes_max }
    }

    pub fn clear(&self) {
        self.entries.take();
    }

    /// Whether it can take facts that no read has asked for yet.
    pub(crate) fn has_free_space(&self) -> bool {
        self.entries.borrow().bytes < self.bytes_max / 2
    }

    /// The fact also depends on the same part of `others`.
    pub(crate) fn get<T: DeserializeOwned>(&self, fact: Fact, name: &str, others: &[&str]) -> Option<T> {
        let entries = self.entries.borrow();
        let bucket = entries.buckets.get(fact.bucket(name, entries.buckets.len()))?;
        let entry = bucket.iter().find(|entry| entry.is(fact, name))?;

        let has_changed = |name: &str| self.stamps.get(fact.part(), name) > entry.as_of.min(self.as_of);
        let subject = name.split_once('\0').map_or(name, |(subject, _)| subject);
        if has_changed(subject) || others.iter().copied().any(has_changed) {
            return None;
        }
        postcard::from_bytes(&entry.encoded).ok()
    }

    pub(crate) fn put(&self, fact: Fact, name: &str, value: &impl Serialize) {
        let entry = Entry { fact, name: name.into(), as_of: self.as_of, encoded: encoded(value) };
        self.entries.borrow_mut().insert(entry, self.bytes_max);
    }
}

fn encoded(value: &impl Serialize) -> Box<[u8]> {
    postcard::to_vec(value).unwrap_or_default().into()
}

/// The result of `read`, which must use only the keys of this fact's part.
pub(crate) fn recall<T: Serialize + DeserializeOwned, E>(
    memo: Option<&Memo>,
    fact: Fact,
    name: &(impl Name + ?Sized),
    read: impl Fn() -> Result<T, E>,
) -> Result<T, E> {
    recall_with(memo, fact, name.text(), &[], read)
}

/// Like `recall`, for a fact that also depends on the same part of other names.
pub(crate) fn recall_with<T: Serialize + DeserializeOwned, E>(
    memo: Option<&Memo>,
    fact: Fact,
    name: &str,
    others: &[&str],
    read: impl Fn() -> Result<T, E>,
) -> Result<T, E> {
    let Some(memo) = memo else { return read() };
    if let Some(known) = memo.get::<T>(fact, name, others) {
        if memo.is_checked {
            assert!(encoded(&known) == encoded(&read()?), "{fact:?} of {name} has changed without a stamp");
        }
        return Ok(known);
    }

    let value = read()?;
    memo.put(fact, name, &value);
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fact_holds_only_between_two_writes_of_its_keys() {
        let stamps = Arc::new(Stamps::new([1; 16], 1 << 12));
        let mut memo = Memo::new(stamps.clone(), BYTES_MAX);
        let mut was_known = |as_of| {
            memo.as_of = as_of;
            let was_known = memo.get::<u8>(Fact::Head, "ops", &[]).is_some();
            assert_eq!(recall(Some(&memo), Fact::Head, "ops", || Ok::<u8, ()>(7)), Ok(7));
            was_known
        };

        stamps.set(Part::Activity, b"ops", stamps.advance());
        assert_eq!([0, 1].map(&mut was_known), [false, true]);

        stamps.set(Part::Head, b"ops", stamps.advance());
        assert_eq!([2, 2, 1, 2, 2].map(&mut was_known), [false, true, false, false, true]);

        stamps.before_clear();
        assert!(!was_known(3));
    }

    #[test]
    fn a_full_memo_still_takes_new_facts() {
        let bytes_max = 100_000;
        let memo = Memo::new(Stamps::new([1; 16], 16).into(), bytes_max);
        for name in (0..3_000).map(|number| format!("c{number:04}")) {
            memo.put(Fact::Head, &name, &7u8);
            assert_eq!(memo.get::<u8>(Fact::Head, &name, &[]), Some(7), "{name}");
        }
        assert!(memo.entries.borrow().bytes <= bytes_max);
    }

    #[test]
    fn a_memo_keeps_its_facts_when_it_gets_more_buckets() {
        let memo = Memo::new(Stamps::new([1; 16], 16).into(), BYTES_MAX);
        memo.put(Fact::Head, "ops", &7u8);
        memo.put(Fact::Head, "large", &"x".repeat(SMALL_BYTES_MAX));
        memo.put(Fact::Head, "dev", &8u8);

        assert_eq!(memo.entries.borrow().buckets.len(), BUCKETS_MAX);
        assert_eq!(["ops", "dev"].map(|name| memo.get::<u8>(Fact::Head, name, &[])), [Some(7), Some(8)]);
    }
}
