//! The storage engine of the simulator and the tests: a disk in memory that can lose unflushed writes.
//!
//! The disk keeps the current tables, and an undo record for each unflushed batch. A crash undoes a random number of
//! the last batches. Batches are atomic and ordered, as in an engine with one journal. Such an engine drops everything
//! from a torn batch or a hole on, so these faults are covered too.

use lockstep_chat::CopyName;
use lockstep_chat::table::kv::{Direction, KeyRange, Kv, ReadKv, TABLES, Table, TableError, Visit, WriteBatch};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::ops::Bound;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

type Bytes = Arc<[u8]>;
type Pairs = BTreeMap<Bytes, Bytes>;

/// A handle to a disk in memory. Clones share the disk, so it outlives the `Storage` that used it.
#[derive(Clone, Default)]
pub struct SimDisk(Arc<Mutex<Disk>>);

/// The state before a write.
#[derive(Clone, Debug)]
enum Undo {
    Pair(Table, Bytes, Option<Bytes>),
    Table(Table, Arc<Pairs>),
}

#[derive(Clone, Debug, Default)]
struct Disk {
    /// Indexed by `Table`.
    tables: [Arc<Pairs>; TABLES.len()],
    pinned: Option<Arc<Pairs>>,
    /// The files beside the tables. They are flushed.
    copies: BTreeSet<CopyName>,
    /// The next flush drops the log's pairs before this key.
    retired: Option<Bytes>,
    /// One element for each unflushed batch, oldest first.
    undo: Vec<Vec<Undo>>,
    fault: Option<DiskFault>,
    failed: bool,
    full: bool,
    writes: u64,
    flushes: u64,
}

/// An injected fault. After it strikes, the disk keeps failing until a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskFault {
    /// The next batch is refused: no space, a device error.
    Write,
    /// The next flush fails. None, some or all of its batches are durable.
    Flush,
}

impl fmt::Debug for SimDisk {
    /// A hash of the contents and the undo records.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let disk = self.disk();
        let mut hasher = blake3::Hasher::new();
        for (key, value) in disk.tables.iter().flat_map(|pairs| pairs.iter()) {
            crate::store::digest_pair(&mut hasher, key, value);
        }
        let Disk { undo, retired, fault, failed, full, .. } = &*disk;
        hasher.update(format!("{undo:?} {retired:?} {fault:?} {failed} {full}").as_bytes());
        write!(f, "SimDisk({})", hasher.finalize().to_hex())
    }
}

impl SimDisk {
    fn disk(&self) -> MutexGuard<'_, Disk> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// An independent copy of the disk.
    #[must_use]
    pub fn duplicate(&self) -> Self {
        Self(Arc::new(Mutex::new(self.disk().clone())))
    }

    pub fn new() -> Self {
        Self::default()
    }

    /// Power loss or `kill -9`. Flushed batches survive, and so does a random prefix of the others.
    pub fn crash(&self, rng: &mut fastrand::Rng) {
        let unflushed = self.unflushed();
        self.crash_keeping(rng.usize(0..=unflushed));
    }

    /// A crash that the first `kept` unflushed batches survive.
    pub fn crash_keeping(&self, kept: usize) {
        let mut disk = self.disk();
        while disk.undo.len() > kept {
            let batch = disk.undo.pop().unwrap_or_default();
            batch.into_iter().rev().for_each(|undo| disk.revert(undo));
        }
        disk.undo.clear();
        (disk.pinned, disk.retired) = (None, None);
        disk.fault = None;
        disk.failed = false;
    }

    pub fn put_copy(&self, name: CopyName) {
        self.disk().copies.insert(name);
    }

    /// Replaces the disk with an empty one.
    pub fn wipe(&self) {
        *self.disk() = Disk::default();
    }

    /// Makes the next write or flush fail, and everything after it.
    pub fn fail_next(&self, fault: DiskFault) {
        self.disk().fault = Some(fault);
    }

    /// A full disk refuses every batch, even during a start.
    pub fn fill(&self, is_full: bool) {
        self.disk().full = is_full;
    }

    pub fn is_full(&self) -> bool {
        self.disk().full
    }

    pub fn failed_at_flush(&self) -> bool {
        let disk = self.disk();
        disk.failed && disk.fault == Some(DiskFault::Flush)
    }

    /// Flips one bit in a checksummed record of the vote or the log. Returns false if there is no record. The store is
    /// left alone, because the engine's own checksums protect it.
    pub fn flip_bit(&self, dice: u64) -> bool {
        let mut disk = self.disk();
        let mut rng = fastrand::Rng::with_seed(dice);
        let keys = |table| disk.table(table).keys().map(|key| (table, key.clone())).collect::<Vec<_>>();
        let mut records = keys(Table::Meta);
        if records.is_empty() || rng.bool() {
            records.extend(keys(Table::Log));
        }
        let Some((table, key)) = rng.choice(&records).cloned() else { return false };
        let Some(value) = disk.table(table).get(&key).filter(|value| !value.is_empty()).cloned() else { return false };
        let mut changed = value.to_vec();
        changed[rng.usize(0..value.len())] ^= 1 << rng.u8(0..8);
        disk.set(table, &key, Some(changed.into()));
        true
    }

    /// How many batches a crash could undo.
    pub fn unflushed(&self) -> usize {
        self.disk().undo.len()
    }

    /// How many batches were written and how many flushes succeeded, ever.
    pub fn counts(&self) -> (u64, u64) {
        let disk = self.disk();
        (disk.writes, disk.flushes)
    }
}

impl Disk {
    fn table(&self, table: Table) -> &Arc<Pairs> {
        &self.tables[table as usize]
    }

    fn table_mut(&mut self, table: Table) -> &mut Arc<Pairs> {
        &mut self.tables[table as usize]
    }

    /// Sets or removes a pair, and returns the old value.
    fn set(&mut self, table: Table, key: &Bytes, value: Option<Bytes>) -> Option<Bytes> {
        // Copies the table when it is pinned, once.
        let pairs = Arc::make_mut(self.table_mut(table));
        match value {
            Some(value) => pairs.insert(Arc::clone(key), value),
            None => pairs.remove(key),
        }
    }

    fn revert(&mut self, undo: Undo) {
        match undo {
            Undo::Pair(table, key, old) => drop(self.set(table, &key, old)),
            Undo::Table(table, pairs) => *self.table_mut(table) = pairs,
        }
    }

    fn refuse(&mut self, fault: DiskFault) -> Result<(), TableError> {
        self.failed |= self.fault == Some(fault);
        if self.full && fault == DiskFault::Write {
            return Err(TableError::Engine("simulated fault: no space".to_owned()));
        }
        if self.failed { Err(TableError::Engine(format!("simulated fault: {fault:?}"))) } else { Ok(()) }
    }
}

fn visit_range(pairs: &Pairs, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
    if range.is_empty() {
        return Ok(());
    }
    let to = range.to.as_deref().map_or(Bound::Unbounded, Bound::Excluded);
    let mut found = pairs.range::<[u8], _>((Bound::Included(range.from.as_slice()), to));
    loop {
        let next = match direction {
            Direction::Forward => found.next(),
            Direction::Reverse => found.next_back(),
        };
        let Some((key, value)) = next else { return Ok(()) };
        if visit(key, value)?.is_break() {
            return Ok(());
        }
    }
}

impl ReadKv for SimDisk {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        Ok(self.disk().table(table).get(key).map(|value| value.to_vec()))
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
        // The lock must be free during the visits, because a search reads other records from there.
        let pairs = Arc::clone(self.disk().table(table));
        visit_range(&pairs, range, direction, visit)
    }
}

impl Kv for SimDisk {
    fn write(&mut self, batch: WriteBatch) -> Result<(), TableError> {
        let mut disk = self.disk();
        disk.refuse(DiskFault::Write)?;
        let mut undo = Vec::with_capacity(batch.writes.len());
        for (table, key, value) in batch.writes {
            let key: Bytes = key.into();
            let old = disk.set(table, &key, value.map(Into::into));
            undo.push(Undo::Pair(table, key, old));
        }
        disk.undo.push(undo);
        disk.writes += 1;
        Ok(())
    }

    fn clear(&mut self, table: Table) -> Result<(), TableError> {
        let mut disk = self.disk();
        disk.refuse(DiskFault::Write)?;
        let old = std::mem::take(disk.table_mut(table));
        disk.retired.take_if(|_| table == Table::Log);
        disk.undo.push(vec![Undo::Table(table, old)]);
        Ok(())
    }

    fn retire_log(&mut self, before: Vec<u8>, _: u64) {
        self.disk().retired = Some(before.into());
    }

    fn flush(&mut self) -> Result<(), TableError> {
        let mut disk = self.disk();
        disk.refuse(DiskFault::Flush)?;
        disk.undo.clear();
        if let Some(before) = disk.retired.take() {
            let log = Arc::make_mut(disk.table_mut(Table::Log));
            *log = log.split_off(&before);
        }
        disk.flushes += 1;
        Ok(())
    }

    fn pin(&mut self) -> Result<(), TableError> {
        let mut disk = self.disk();
        disk.pinned = Some(Arc::clone(disk.table(Table::Store)));
        Ok(())
    }

    fn scan_pinned(&self, range: &KeyRange, visit: Visit<'_>) -> Result<(), TableError> {
        let pinned = self.disk().pinned.clone();
        pinned.map_or(Ok(()), |pairs| visit_range(&pairs, range, Direction::Forward, visit))
    }

    fn unpin(&mut self) {
        self.disk().pinned = None;
    }

    fn has_copy(&self, name: &CopyName) -> bool {
        self.disk().copies.contains(name)
    }

    fn store_bytes(&self) -> u64 {
        self.disk().table(Table::Store).iter().map(|(key, value)| (key.len() + value.len()) as u64).sum()
    }
}
