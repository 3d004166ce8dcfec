//! Records when each part of the store may have changed last. `changes/stamping.rs` assigns the keys to the parts.
//!
//! The *time* counts the writes of one process. The writer *stamps* a part with that time before one of its keys changes.
//! Stamps lie in tables of a fixed size, by the hash of a name. So a part can seem changed although it is not, but never the
//! reverse. Nothing is stored.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::{AcqRel, Acquire, Release};
use xxhash_rust::xxh3::xxh3_64;

/// Enough for about 200,000 conversations and 10,000 users.
pub const SLOTS: usize = 1 << 18;

/// The names of `Part::Team`.
pub(crate) const ALERTS: &str = "alerts";
pub(crate) const CHANNELS: &str = "channels";
pub(crate) const GROUPS: &str = "groups";
pub(crate) const GUESTS: &str = "guests";
pub(crate) const LISTINGS: &str = "listings";
pub(crate) const PEOPLE: &str = "people";
pub(crate) const REMOVALS: &str = "removals";
pub(crate) const STARS: &str = "stars";
pub(crate) const TITLES: &str = "titles";

/// This many consecutive entries of the audit log share a name of `Part::Team`.
pub(crate) const AUDIT_CHUNK_ENTRIES: u64 = 1 << 10;

pub(crate) fn audit_chunk(number: u64) -> String {
    format!("audit {}", number / AUDIT_CHUNK_ENTRIES)
}

/// A kind of data of one name. Each kind has its own table, so that posts do not make rare changes seem frequent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Part {
    /// All data of a conversation that a user's list or inbox depends on.
    Activity,
    /// A conversation's record, details, attributes, restriction and segments, and the members of a direct one.
    Head,
    /// All that the pages of a conversation show: its messages with their notes, stars and reactions.
    Pages,
    /// Like `Pages`, without the blocks of messages, so that a post leaves the starred list as it is. Each change of a
    /// message in its block also writes the key of that message's text.
    Starred,
    /// The notes of a conversation's messages whose time of posting is not their id, and the removal of any message.
    PostingTimes,
    /// A conversation's members.
    Members,
    /// A channel's messages for all members.
    Calls,
    /// A user's read positions.
    Positions,
    /// A user's own records in the inbox.
    Marks,
    /// A user's saved messages and reminders.
    Saved,
    /// A user's stars.
    Stars,
    /// The mentions of a user or a group. `Access` stamps it, too.
    Mentions,
    /// A user's conversations, closings, groups and reach.
    Access,
    /// A user's profile, without the time in `seen_at`.
    Person,
    /// A list of the whole team. This variant must stay the last one.
    Team,
}

pub struct Stamps {
    run: [u8; 16],
    now: AtomicU64,
    cleared: AtomicU64,
    tables: [Box<[AtomicU64]>; Part::Team as usize + 1],
}

impl Stamps {
    /// `run` must be random, so that no time of another process or another history counts here.
    /// `slots` is the size of the largest table.
    pub fn new(run: [u8; 16], slots: usize) -> Self {
        let mut sizes = [slots / 16; Part::Team as usize + 1];
        sizes[Part::Activity as usize] = slots;
        sizes[Part::Head as usize] = slots / 2;

        let tables = sizes.map(|size| (0..size.next_power_of_two()).map(|_| AtomicU64::new(0)).collect());
        Self { run, now: 0.into(), cleared: 0.into(), tables }
    }

    /// The time of a snapshot that is taken now, while no write is under way.
    pub fn now(&self) -> u64 {
        self.now.load(Acquire)
    }

    /// Stamps everything.
    pub fn before_clear(&self) {
        self.cleared.store(self.advance(), Release);
    }

    /// Returns the time of the next write.
    pub(crate) fn advance(&self) -> u64 {
        self.now.fetch_add(1, AcqRel) + 1
    }

    pub(crate) fn set(&self, part: Part, name: &[u8], now: u64) {
        self.slot(part, name).store(now, Release);
    }

    /// The part has not changed after this time.
    pub(crate) fn get(&self, part: Part, name: &str) -> u64 {
        self.slot(part, name.as_bytes()).load(Acquire).max(self.cleared.load(Acquire))
    }

    /// Differs for each run and each name.
    pub(crate) fn origin(&self, name: &str) -> [u8; 8] {
        xxh3_64(&[&self.run[..], name.as_bytes()].concat()).to_le_bytes()
    }

    fn slot(&self, part: Part, name: &[u8]) -> &AtomicU64 {
        let table = &self.tables[part as usize];
        &table[xxh3_64(name) as usize & (table.len() - 1)]
    }
}
