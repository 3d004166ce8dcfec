//! Assigns each key to the parts of the store that depend on it. `table/keys.rs` and `inbox/keys.rs` have the keys.
//!
//! If a user's list, the inbox or a fact of the memo reads a further kind of key, that kind needs a line here.

use crate::accounts::Record;
use crate::table::kv::{ReadKv, Result, Table, WriteBatch};
use crate::table::notes;
use crate::table::overlay::{decode, encode};
use crate::table::stamps::{
    self, ALERTS, CHANNELS, GROUPS, GUESTS, LISTINGS, PEOPLE, Part, REMOVALS, STARS, Stamps, TITLES,
};

/// Runs before `kv` gets the batch. No snapshot may be taken between the two.
pub fn stamp(stamps: &Stamps, kv: &dyn ReadKv, batch: &WriteBatch) -> Result<()> {
    let stamper = Stamper { stamps, now: stamps.advance() };
    for (table, key, value) in &batch.writes {
        if *table == Table::Store && !moves_only_seen_at(kv, key, value.as_deref())? {
            stamper.key(key);
            stamper.posting_times(key, value.as_deref());
        }
    }
    Ok(())
}

/// The use of a token rewrites its account each hour. With a stamp for that, all people would have changed each morning.
fn moves_only_seen_at(kv: &dyn ReadKv, key: &[u8], value: Option<&[u8]>) -> Result<bool> {
    let ([b'p', ..], Some(new)) = (key, value) else { return Ok(false) };
    let Some(old) = kv.get(Table::Store, key)? else { return Ok(false) };
    let (Ok(old), Ok(mut new)) = (decode::<Record>(key, &old), decode::<Record>(key, new)) else { return Ok(false) };

    if old.seen_at.is_some() && new.seen_at.is_some() {
        new.seen_at = old.seen_at;
    }
    Ok(encode(&old) == encode(&new))
}

fn first_name(names: &[u8]) -> &[u8] {
    names.split(|byte| *byte == 0).next().unwrap_or_default()
}

fn later_names(names: &[u8]) -> &[u8] {
    names.get(first_name(names).len() + 1..).unwrap_or_default()
}

fn is_direct(names: &[u8]) -> bool {
    names.starts_with(b"D")
}

fn team_list_of(key: &[u8]) -> Option<&'static str> {
    const PREFIXES: [(&[u8], &str); 15] = [
        (b"p", PEOPLE),
        (b"D", PEOPLE),
        (b"c", CHANNELS),
        (b"l", CHANNELS),
        (b"d+\0", CHANNELS),
        (b"C+\0", CHANNELS),
        (b"Gr\0", CHANNELS),
        (b"Grestriction\0", CHANNELS),
        (b"dG", TITLES),
        (b"d-\0G", TITLES),
        (b"Greach\0", GUESTS),
        (b"Ggroup\0g\0", GROUPS),
        (b"Glisted\0p\0", LISTINGS),
        (b"Salert\0", ALERTS),
        (b"s", STARS),
    ];
    PREFIXES.iter().find(|(prefix, _)| key.starts_with(prefix)).map(|(_, list)| *list)
}

/// Each argument `names` is the rest of a key, from the name to stamp on.
struct Stamper<'s> {
    stamps: &'s Stamps,
    now: u64,
}

impl Stamper<'_> {
    fn key(&self, key: &[u8]) {
        self.pages(key);
        if let Some(list) = team_list_of(key) {
            self.set(Part::Team, list.as_bytes());
        }

        match key {
            [b'm', _, _, _, _, _, _, _, _, names @ ..]
            | [b'A' | b'H' | b'Q' | b'o', names @ ..]
            | [b'I', b'm', 0, names @ ..] => self.set(Part::Activity, names),
            [b'd' | b'C', b'+' | b'-', 0, names @ ..]
            | [b'c' | b'd' | b'h' | b'l', names @ ..]
            | [b'G', b'r', 0, names @ ..] => self.head(names),
            [b'u', names @ ..] => self.set(Part::Stars, later_names(names)),
            [b'L', names @ ..] => self.set(Part::Positions, names),
            [b'M', names @ ..] | [b'N', b'm', 0, names @ ..] => self.mention(names),
            [b'N', b'a', 0, names @ ..] => self.call(names),
            [b'N', b'c' | b'd' | b'e' | b'f' | b'q' | b'u', 0, names @ ..] => self.set(Part::Marks, names),
            [b'N', b'r' | b's', 0, names @ ..] => self.set(Part::Saved, names),
            [b'r', b'j', 0, names @ ..] | [b'G', b'c', 0, names @ ..] => self.access(names),
            [b'r', b'm', 0, names @ ..] => self.member(names),
            [b'D' | b'p', names @ ..] => self.set(Part::Person, names),
            [b'G', words @ ..] => self.team(words),
            [b'j', number @ ..] if let Ok(number) = number.try_into() => {
                self.set(Part::Team, stamps::audit_chunk(u64::from_be_bytes(number)).as_bytes());
            }
            _ => {}
        }
    }

    fn pages(&self, key: &[u8]) {
        match key {
            [b'm', _, _, _, _, _, _, _, _, names @ ..] | [b'h', names @ ..] => self.set(Part::Pages, names),
            [b'B' | b'E' | b'H' | b'R' | b'T' | b'W' | b'o' | b's' | b'u' | b'w', names @ ..] => {
                self.set(Part::Pages, names);
                self.set(Part::Starred, names);
            }
            _ => {}
        }
    }

    /// A message never loses a `Note::PostedAt`. Its removal deletes the key of its edited text, even if it has none.
    /// A deletion does so, too, which costs only a fresh read.
    fn posting_times(&self, key: &[u8], value: Option<&[u8]>) {
        match (key, value) {
            ([b'o', names @ ..], Some(new)) if notes::stored_posting_time(new).is_some() => {
                self.set(Part::PostingTimes, names);
            }
            ([b'T', names @ ..], None) => {
                self.set(Part::PostingTimes, names);
                self.set(Part::Team, REMOVALS.as_bytes());
            }
            _ => {}
        }
    }

    fn set(&self, part: Part, names: &[u8]) {
        self.stamps.set(part, first_name(names), self.now);
    }

    fn head(&self, names: &[u8]) {
        self.set(Part::Head, names);
        self.set(Part::Activity, names);
    }

    fn mention(&self, names: &[u8]) {
        self.set(Part::Mentions, names);
        self.set(Part::Activity, later_names(names));
    }

    fn call(&self, names: &[u8]) {
        self.set(Part::Activity, names);
        if !is_direct(names) {
            self.set(Part::Calls, names);
        }
    }

    fn access(&self, names: &[u8]) {
        self.set(Part::Access, names);
        self.set(Part::Mentions, names);
    }

    fn member(&self, names: &[u8]) {
        self.set(Part::Members, names);
        self.access(later_names(names));
        if is_direct(names) {
            self.head(names);
        }
    }

    fn team(&self, words: &[u8]) {
        if let Some(names) = words.strip_prefix(b"reach\0") {
            self.access(names);
            self.set(Part::Person, names);
        } else if let Some(names) = words.strip_prefix(b"group\0u\0") {
            self.access(names);
        } else if let Some(names) = words.strip_prefix(b"restriction\0") {
            self.head(names);
        }
    }
}
