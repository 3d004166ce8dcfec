//! The access record: all that a restore takes from newer data, and no message.
//!
//! A gateway reads it in pages while the store changes. The pages are one state of the store if they have its digest.

use super::{channels, families};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::{Family, Restored};
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table};
use crate::table::memory::MemoryTable;
use crate::table::overlay::Overlay;
use crate::table::scan::stop_if;
use crate::types::names::UserName;
use crate::types::packed::Packed;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

const PAGE_BYTES: usize = 256 << 10;

/// Stored beside the backups, in this form.
#[derive(Debug, Serialize, Deserialize)]
pub struct AccessRecord {
    /// The cluster version of the store. It comes first, so that a record of a later release is recognised.
    pub version: u16,
    /// The record knows all changes of access up to this time.
    pub at: Timestamp,
    table: MemoryTable,
}

/// It changes with each change of access, but not with each use of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessDigest(pub u64);

/// The next records in the order of their keys. An empty page is the last one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessPage(Vec<(Packed, Packed)>);

fn ranges() -> Vec<(Family, KeyRange)> {
    let copied =
        Family::ALL.iter().filter(|family| matches!(family.restored(), Restored::Access(_) | Restored::Mixed(_)));
    let mut ranges = Vec::from_iter(copied.map(|&family| (family, family.range())).chain(channels::ranges()));
    ranges.sort_by(|(_, one), (_, other)| one.from.cmp(&other.from));
    ranges
}

/// Visits the access in each record from this key on, in the order of the keys.
fn visit_access(
    kv: &dyn ReadKv,
    from: &[u8],
    mut visit: impl FnMut(Family, &[u8], Vec<u8>) -> ControlFlow<()>,
) -> Result<()> {
    let mut flow = ControlFlow::Continue(());
    for (family, range) in ranges() {
        let rest = KeyRange { from: range.from.max(from.to_vec()), to: range.to };
        if flow.is_break() || rest.is_empty() {
            continue;
        }

        kv.scan(Table::Store, &rest, Direction::Forward, &mut |key, value| {
            if let Some(access) = families::restored_value(family, key, None, Some(value))? {
                flow = visit(family, key, access);
            }
            Ok(flow)
        })?;
    }
    Ok(())
}

fn digest_of(kv: &dyn ReadKv) -> Result<AccessDigest> {
    let mut sum = 0_u64;
    visit_access(kv, &[], |family, key, value| {
        sum = sum.wrapping_add(xxh3_64_with_seed(families::significant(family, &value), xxh3_64(key)));
        ControlFlow::Continue(())
    })?;
    Ok(AccessDigest(sum))
}

impl AccessRecord {
    pub fn empty(version: u16, at: Timestamp) -> Self {
        Self { version, at, table: MemoryTable::default() }
    }

    /// The record of a store that does not change meanwhile.
    pub fn of(kv: &dyn ReadKv, version: u16, at: Timestamp) -> Result<Self> {
        let mut record = Self::empty(version, at);
        visit_access(kv, &[], |_, key, value| {
            record.table.0.insert(key.to_vec(), value);
            ControlFlow::Continue(())
        })?;
        Ok(record)
    }

    pub fn next_page(&self) -> ReadAccessPage {
        ReadAccessPage { after: self.table.0.last_key_value().map(|(key, _)| Packed(key.clone())) }
    }

    /// Returns whether more pages follow.
    pub fn add(&mut self, AccessPage(pairs): AccessPage) -> bool {
        let has_more = !pairs.is_empty();
        self.table.0.extend(pairs.into_iter().map(|(key, value)| (key.0, value.0)));
        has_more
    }

    pub fn digest(&self) -> Result<AccessDigest> {
        digest_of(&self.table)
    }

    pub fn kv(&self) -> &dyn ReadKv {
        &self.table
    }

    pub(super) fn store(&self) -> Overlay<'_> {
        Overlay::new(&self.table)
    }
}

/// For gateways. The answer is `None` only in a cluster that is too old for this read.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAccessDigest;

impl Read for ReadAccessDigest {
    type Output = Option<AccessDigest>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        Ok(Some(digest_of(store.kv())?))
    }
}

/// For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAccessPage {
    after: Option<Packed>,
}

impl Read for ReadAccessPage {
    type Output = AccessPage;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<AccessPage, Failure> {
        let from = self.after.as_ref().map(|key| KeyRange::after(&key.0).from).unwrap_or_default();
        let mut pairs = Vec::new();
        let mut bytes = 0;
        visit_access(store.kv(), &from, |_, key, value| {
            bytes += key.len() + value.len();
            pairs.push((Packed(key.to_vec()), Packed(value)));
            stop_if(bytes >= PAGE_BYTES)
        })?;
        Ok(AccessPage(pairs))
    }
}
