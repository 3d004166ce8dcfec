//! Records which messages and display names have changed, so that a search index can follow them. New messages need no
//! record, because ids only grow.
//!
//! - The revisions follow from the keys that an entry writes. So no operation can forget them.
//! - They are local to the node, and reach its disk in one batch with their entry.
//! - They form a ring. An index that falls further behind is built anew.

use crate::table::family::Family;
use crate::table::kv::{ReadKv, Result, Table, WriteBatch};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{blocks, keys, notes};
use crate::types::ids::FileId;
use crate::types::names::UserName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use crate::{accounts, files};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const RECORDS_MAX: u64 = 1 << 16;
const PER_RECORD_MAX: usize = 32;
/// The key of the number of the next record, and the prefix of the records.
const NEXT: &[u8] = b"revisions";

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Revision {
    Message(Timestamp),
    Name(UserName),
}

fn key(number: u64) -> Vec<u8> {
    [NEXT, &(number % RECORDS_MAX).to_be_bytes()].concat()
}

pub fn next(kv: &dyn ReadKv) -> Result<u64> {
    kv.get(Table::Meta, NEXT)?.map_or(Ok(0), |bytes| decode(NEXT, &bytes))
}

/// The revisions from record `from` on, and the number of the record behind them. It stops after about `limit`
/// revisions. `None` if the ring has lost some.
pub fn since(kv: &dyn ReadKv, mut from: u64, limit: usize) -> Result<Option<(BTreeSet<Revision>, u64)>> {
    let (next, mut all) = (next(kv)?, Vec::new());
    while from < next && all.len() < limit {
        let Some(bytes) = kv.get(Table::Meta, &key(from))? else { return Ok(None) };
        if next - from > RECORDS_MAX {
            return Ok(None);
        }
        all.extend(decode::<Vec<Revision>>(NEXT, &bytes)?);
        from += 1;
    }
    Ok(Some((all.into_iter().collect(), from)))
}

/// Makes every index useless, because the store is about to be replaced.
pub fn lose_all(kv: &dyn ReadKv, batch: &mut WriteBatch) -> Result<()> {
    batch.put(Table::Meta, NEXT.to_vec(), encode(&next(kv)?.saturating_add(2 * RECORDS_MAX)));
    Ok(())
}

/// Adds the revisions of an entry to its batch. `last` is the highest timestamp before the entry.
pub fn record(kv: &dyn ReadKv, batch: &mut WriteBatch, last: Timestamp) -> Result<()> {
    let mut all = BTreeSet::new();
    for (_, key, value) in batch.writes.iter().filter(|(table, ..)| *table == Table::Store) {
        all.extend(of_write(kv, key, value.as_deref(), last)?);
    }
    if !all.is_empty() {
        let mut number = next(kv)?;
        for part in Vec::from_iter(all).chunks(PER_RECORD_MAX) {
            batch.put(Table::Meta, key(number), encode(&part));
            number += 1;
        }
        batch.put(Table::Meta, NEXT.to_vec(), encode(&number));
    }
    Ok(())
}

/// `table/keys.rs` explains the letters.
fn of_write(kv: &dyn ReadKv, key: &[u8], new: Option<&[u8]>, last: Timestamp) -> Result<Vec<Revision>> {
    let old = || kv.get(Table::Store, key);
    Ok(match key.first() {
        Some(b'm' | b'o' | b'T') if keys::id_of(key)? > last => Vec::new(),
        Some(b'T') => vec![Revision::Message(keys::id_of(key)?)],
        Some(b'm') => {
            let old = old()?.unwrap_or_default();
            let records = |block| blocks::records(key, block).map(|one| Ok(one?.0)).collect::<Result<BTreeSet<_>>>();
            let (old, new) = (records(&old)?, records(new.unwrap_or_default())?);
            old.difference(&new).map(|(id, ..)| Revision::Message(*id)).collect()
        }
        Some(b'o') => {
            let id = keys::id_of(key)?;
            let searched = |value: Option<&[u8]>| {
                let all: Vec<Note> = value.map_or(Ok(Vec::new()), |bytes| decode(key, bytes))?;
                Ok((notes::files(&all).to_vec(), notes::is_deleted(&all), notes::posted_at(id, &all)))
            };
            Vec::from_iter((searched(old()?.as_deref())? != searched(new)?).then_some(Revision::Message(id)))
        }
        Some(b'p') => {
            let name = |value: Option<&[u8]>| {
                value.map_or(Ok(None), |bytes| Ok(decode::<accounts::Record>(key, bytes)?.display_name))
            };
            let user = keys::name_of(key, 0, UserName::new)?;
            Vec::from_iter((name(old()?.as_deref())? != name(new)?).then_some(Revision::Name(user)))
        }
        // An import attaches a file before it uploads the bytes.
        _ if key.starts_with(Family::FileText.prefix()) && new.is_some() => {
            let file = files::find(&Overlay::new(kv), FileId(keys::id_of(key)?))?;
            Vec::from_iter(file.and_then(|file| file.message).map(Revision::Message))
        }
        _ => Vec::new(),
    })
}
