//! Stores the tables of `lockstep_protocol::storage` in the embedded engine fjall: one directory, one journal, and
//! several keyspaces (`tables.rs`).
//!
//! - A batch is one journal record. The journal is replayed up to the first torn record, so batches stay atomic and
//!   ordered after a crash.
//! - A flush is one `fdatasync` of the journal. Unflushed data may be lost when the process ends.
//! - Journals are checked before the engine reads them (`journal.rs`), and flushes are counted (`mark.rs`). A torn,
//!   unflushed end is dropped. A directory that lost flushed data is refused.
//! - The lists of tables are checked before the engine reads them, too (`manifests.rs`).
//! - `fault.rs` distinguishes damage from disk failures. [`Engine::watch`] notices a failure even if the engine hangs.
//! - A directory of an unknown engine version is refused before anything in it is changed (`version.rs`).
//! - A directory is locked while it is open. A half-created directory is created again.
//! - The bytes of files lie beside the engine (`crate::files`). `erasing.rs` makes it forget deleted data.
//! - On a full disk, the engine takes its space from the reserve (`reserve.rs`).
//! - The cache, the memtables and the journal that a start replays all have size limits.
//!
//! There is no repair: if its directory is refused, a node joins again with an empty one.
//! `storage/thread.rs` runs the thread.
//!
//! Source: Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020.

mod directory_lock;
pub(crate) mod erasing;
mod errors;
mod fault;
mod journal;
mod journal_space;
mod manifests;
mod mark;
pub(crate) mod reader;
pub(crate) mod reserve;
mod rows;
mod tables;
pub(crate) mod threads;
mod version;

use crate::files::{self, FileFolder};
use directory_lock::DirectoryLock;
use errors::{at, damaged_file};
use fault::engine_error;
use fjall::{CompressionType, Database, Guard, Keyspace, PersistMode, Readable, Snapshot};
use journal_space::JournalSpace;
use lockstep_chat::table::stamps::{SLOTS, Stamps};
use lockstep_chat::{CopyName, changes};
use lockstep_protocol::panic_boundaries::halting;
use lockstep_protocol::storage::kv::{Direction, KeyRange, Kv, ReadKv, Table, TableError, Visit, WriteBatch};
use mark::Mark;
use reserve::Reserve;
use rows::{ChangedRows, Rows};
use std::fmt;
use std::fs::{self, File};
use std::io;
use std::ops::Bound;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::sync::mpsc::RecvTimeoutError;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use tables::Tables;
use threads::Background;

/// Above this journal size, lagging keyspaces are written out. This limits the replay at a start.
const JOURNAL_BYTES_MAX: u64 = 128 << 20;
/// The usual number of journals, including the newest. More remain if a keyspace has no table as recent as they are.
const JOURNALS_USUAL: usize = 3;
/// Threads that write out memtables and compact tables. A second worker would cause two problems:
///
/// - The first worker spins while the second one compacts. That costs a quarter of the cluster's CPU time.
/// - One worker could seal a memtable after the other has flushed the journal. A table would then hold part of a batch
///   that the journal may still lose.
const WORKERS: usize = 1;
/// Retired log records are dropped only when they add up to this size.
const LOG_DROPPED_BYTES_MIN: u64 = 32 << 20;
/// The timeout of `write_out`.
const WRITE_OUT_TIMEOUT: Duration = Duration::from_secs(60);
const WATCH_INTERVAL: Duration = Duration::from_millis(500);
/// The mode of folders with data, which includes private messages and the hashes of passwords.
const PRIVATE: u32 = 0o700;
const OPEN_FILES_MAX: usize = 200;
/// The key in the meta table that counts flushes, including a flush in progress.
const FLUSHES: &[u8] = b"flushes";

/// Faults that tests inject into real processes. The default has none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FaultPlan {
    /// While this file exists, every flush fails. If it holds a number, each flush takes that many milliseconds instead.
    pub fail_flush_file: Option<PathBuf>,
}

/// Writes a backup of these tables and files into this data directory. An error is a sentence for the operator.
pub type Salvager = fn(&Frozen, &FileFolder, &Path) -> Result<(), String>;

/// An open data directory.
pub struct Engine {
    // Fields are dropped in order, and the directory lock must be released last.
    watch: Option<Background<()>>,
    _space_for_tables: Background<()>,
    pinned: Option<Frozen>,
    tables: Tables,
    database: Database,
    /// Held while a batch is written. See [`Freezer::freeze`].
    writing: Arc<Mutex<ChangedRows>>,
    pub(crate) stamps: Arc<Stamps>,
    rows: Rows,
    faults: FaultPlan,
    flush_times: Vec<Duration>,
    flushes: u64,
    /// Something was written since the last flush.
    is_dirty: bool,
    /// Log records before this key may be dropped. The number is their size in bytes.
    retired: Option<(Vec<u8>, u64)>,
    /// See [`Engine::begin_cut`].
    is_cutting: bool,
    pub files: Arc<FileFolder>,
    /// The format of backups belongs to the program.
    pub(crate) salvager: Option<Salvager>,
    /// The newest segment of messages that was written since the start.
    segment: Option<u64>,
    mark: Mark,
    pub(crate) reserve: Arc<Reserve>,
    journal_space: Option<JournalSpace>,
    directory: PathBuf,
    _lock: DirectoryLock,
}

impl fmt::Debug for Engine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Engine").field("path", &self.tables.meta.path()).finish_non_exhaustive()
    }
}

/// A snapshot of all tables. Data that the engine deletes or rewrites stays on disk until the snapshot is dropped.
#[derive(Clone)]
pub struct Frozen {
    snapshot: Snapshot,
    /// Its time by `Stamps`.
    pub(crate) as_of: u64,
    tables: Tables,
}

/// Takes snapshots of an open directory, on any thread.
pub struct Freezer {
    engine_folder: PathBuf,
    database: Database,
    tables: Tables,
    writing: Arc<Mutex<ChangedRows>>,
    stamps: Arc<Stamps>,
}

/// The size of the store.
#[derive(Clone, Copy, Debug)]
pub struct StoredBytes {
    pub files: u64,
    pub others: u64,
}

impl Freezer {
    /// May block while the disk hangs.
    pub fn stored_bytes(&self) -> StoredBytes {
        let files = self.tables.files().map_or(0, tables::bytes_of);
        let all: u64 = self.tables.all_of(Table::Store).into_iter().map(tables::bytes_of).sum();
        StoredBytes { files, others: all.saturating_sub(files) }
    }

    /// Takes a snapshot between two batches. The engine's own snapshots can show half a batch: whenever its worker
    /// finishes a table, all earlier sequence numbers become visible.
    pub fn freeze(&self) -> Frozen {
        let _writing = crate::lock(&self.writing);
        self.freeze_between_writes()
    }

    fn freeze_between_writes(&self) -> Frozen {
        Frozen { snapshot: self.database.snapshot(), as_of: self.stamps.now(), tables: self.tables.clone() }
    }
}

impl ReadKv for Frozen {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        let value = halting(|_| self.snapshot.get(self.tables.of(table, key), key)).map_err(engine_error)?;
        Ok(value.map(|value| value.to_vec()))
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
        let parts = self.tables.parts(table, range, direction);
        scan_pairs(parts, direction, visit, |keyspace, bounds| self.snapshot.range(keyspace, bounds))
    }
}

impl Engine {
    /// Moves the data of a closed directory to an empty one on the same disk. The engine moves last, in one step.
    pub fn relocate(from: &Path, to: &Path) -> Result<(), TableError> {
        if from.join(files::FOLDER).exists() {
            fs::rename(from.join(files::FOLDER), to.join(files::FOLDER)).map_err(at(to))?;
            sync_directory(to)?;
        }
        fs::rename(from.join("engine"), to.join("engine")).map_err(at(to))?;
        sync_directory(to)
    }

    /// Opens or creates a data directory. Fails if another process has it open.
    pub fn open(directory: &Path, faults: FaultPlan) -> Result<Self, TableError> {
        create_private(directory).map_err(at(directory))?;
        let lock = DirectoryLock::take(directory)?;
        let reserve = Arc::new(Reserve::of(directory));
        let reserved_bytes = reserve.held_bytes();
        let engine_folder = directory.join("engine");
        if !engine_folder.try_exists().map_err(at(&engine_folder))? {
            reserve.make_space(0);
            create(directory, &engine_folder)?;
        }
        version::check(&engine_folder)?;
        // Earlier releases left the data readable for all. The directory above may be the operator's, and stays as it is.
        if let Err(error) = fs::set_permissions(&engine_folder, fs::Permissions::from_mode(PRIVATE)) {
            log::warn!("{}: other users may be able to read the data: {error}", engine_folder.display());
        }
        manifests::check(&engine_folder)?;
        let torn = journal::renew(&engine_folder, &reserve)?;
        // The worker may write tables at once.
        reserve.make_space(0);
        let database = open_database(&engine_folder)?;
        let tables = Tables::open(&database)?;
        let space_for_tables = keep_space_for_tables(&reserve, &database, &tables)?;
        let mark = Mark::open(directory)?;
        let flushes = flushes(&tables.meta)?;
        mark.check(flushes)?;
        if torn {
            log::info!("{}: the end of the journal was torn, and was never flushed", directory.display());
        }
        journal::remove_torn(&engine_folder)?;
        let files = FileFolder::open(directory).map_err(at(directory))?.into();
        if !is_worker_busy(&database, &tables) {
            // Otherwise another program would take what the start has left.
            reserve.end_claim();
            let _ = reserve.resize(reserved_bytes);
        }

        Ok(Self {
            watch: None,
            _space_for_tables: space_for_tables,
            pinned: None,
            tables,
            database,
            writing: Arc::default(),
            stamps: new_stamps()?.into(),
            rows: Rows::default(),
            faults,
            flush_times: Vec::new(),
            flushes,
            is_dirty: false,
            retired: None,
            is_cutting: false,
            files,
            salvager: None,
            segment: None,
            mark,
            reserve,
            journal_space: JournalSpace::of_newest(&engine_folder),
            directory: directory.to_owned(),
            _lock: lock,
        })
    }

    /// Calls `on_failure` once, on another thread, when a write or the engine's worker fails.
    ///
    /// A write blocks while four full memtables, or 30 unmerged tables, wait for the worker. If the worker fails, for
    /// example on a full disk, the write never returns. A graceful stop would hang too, so the process must end.
    pub fn watch(&mut self, on_failure: impl FnOnce(TableError) + Send + 'static) -> Result<(), TableError> {
        let Freezer { database, tables, .. } = self.freezer();
        self.watch = Some(Background::start("storage-watch", move |stop| {
            while stop.recv_timeout(WATCH_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                // The engine refuses this after any failure. Otherwise it costs a small write at most, and no flush.
                if let Err(error) = database.persist(PersistMode::Buffer) {
                    return on_failure(fault::cause(engine_error(error), &tables));
                }
            }
        })?);
        Ok(())
    }

    /// Finds the real cause of an error. A compaction of damaged tables looks like a disk failure at first.
    pub fn cause(&self, error: TableError) -> TableError {
        fault::cause(error, &self.tables)
    }

    /// The duration of each flush since the previous call. A write that begins a new segment adds a flush.
    pub fn take_flush_times(&mut self) -> impl Iterator<Item = Duration> {
        self.flush_times.drain(..)
    }

    /// Writes out full memtables and drops obsolete data. This work can wait until a flush has been reported. Does
    /// nothing while there are unflushed writes. On a full disk, it waits until a memtable overflows, because another
    /// program may take the space for the tables.
    ///
    /// # Errors
    /// When the engine fails. The caller must not retry.
    pub fn tidy(&mut self) -> Result<(), TableError> {
        let drops_log =
            !self.is_cutting && self.retired.as_ref().is_some_and(|(_, bytes)| *bytes >= LOG_DROPPED_BYTES_MIN);
        if self.is_dirty || !(drops_log || self.tables.has_full()) {
            return Ok(());
        }
        if self.reserve.is_disk_full() && !self.tables.has_overflowing() {
            return Ok(());
        }

        self.reserve.make_space(self.tables.full_bytes());
        if let Some((before, _)) = self.retired.take_if(|_| drops_log) {
            self.tables.drop_log_before(&before)?;
        }
        // `journal_count` blocks while the worker deletes a journal. The count grows only after a write-out.
        if self.tables.write_out_full()? && self.database.journal_count() > JOURNALS_USUAL {
            self.tables.mark_idle()?;
        }
        Ok(())
    }

    /// Writes out the messages before a batch begins a new segment. A channel's keys descend within a segment, but
    /// segments ascend. So a table with both segments would overlap all tables of the older one, and the engine would
    /// rewrite them.
    fn split_at_new_segment(&mut self, batch: &WriteBatch) -> Result<(), TableError> {
        let newest = batch.writes.iter().filter_map(|(table, key, _)| tables::segment_of(*table, key)).max();
        let is_new = self.segment.is_some() && newest > self.segment;
        self.segment = self.segment.max(newest);
        if is_new && self.tables.has_many_messages() && !self.reserve.is_disk_full() {
            self.flush()?;
            self.tables.write_out_messages()?;
        }
        Ok(())
    }

    /// Runs before a write of this many bytes to the journal.
    fn allocate_journal(&mut self, bytes: u64) {
        if let Some(space) = &mut self.journal_space {
            space.before_write(&self.reserve, bytes);
        }
    }

    /// Takes a cheap snapshot that another thread can read.
    pub fn freeze(&self) -> Frozen {
        Frozen { snapshot: self.database.snapshot(), as_of: self.stamps.now(), tables: self.tables.clone() }
    }

    /// The directory stays open while the returned value lives.
    pub fn freezer(&self) -> Freezer {
        Freezer {
            engine_folder: self.directory.join("engine"),
            database: self.database.clone(),
            tables: self.tables.clone(),
            writing: self.writing.clone(),
            stamps: self.stamps.clone(),
        }
    }

    /// For tests: writes out all memtables, even if they are not full. Fails if that takes more than a minute.
    pub fn write_out(&self) -> Result<(), TableError> {
        for keyspace in self.tables.all() {
            keyspace.rotate_memtable().map_err(engine_error)?;
        }
        // A memtable that is sealed while an older one still waits could be written out before the journal has its
        // data.
        let begun = Instant::now();
        while self.tables.all().any(|keyspace| keyspace.sealed_memtable_count() > 0) {
            if begun.elapsed() > WRITE_OUT_TIMEOUT {
                return Err(TableError::Engine("the memtables were not written out within 60 s".into()));
            }
            std::thread::sleep(Duration::from_millis(1));
            // Fails if the worker has failed.
            self.database.persist(PersistMode::Buffer).map_err(engine_error)?;
        }
        Ok(())
    }
}

fn is_worker_busy(database: &Database, tables: &Tables) -> bool {
    database.active_compactions() > 0 || tables.all().any(|keyspace| keyspace.sealed_memtable_count() > 0)
}

/// Starts the thread that releases the reserve chunk by chunk while the worker writes tables to a full disk.
fn keep_space_for_tables(
    reserve: &Arc<Reserve>,
    database: &Database,
    tables: &Tables,
) -> Result<Background<()>, TableError> {
    let (reserve, database, tables) = (reserve.clone(), database.clone(), tables.clone());
    Background::start("storage-space", move |stop| {
        let pause = || reserve::pause_for(reserve::free_bytes(&reserve.directory));
        while stop.recv_timeout(pause()) == Err(RecvTimeoutError::Timeout) {
            if is_worker_busy(&database, &tables) {
                reserve.make_space(0);
            }
        }
    })
}

fn new_stamps() -> Result<Stamps, TableError> {
    let mut run = [0; 16];
    getrandom::fill(&mut run)
        .map_err(|error| TableError::Engine(format!("no random numbers from the system: {error}")))?;
    Ok(Stamps::new(run, SLOTS))
}

/// Creates the engine's directory under a temporary name, and renames it when it is complete.
fn create(directory: &Path, engine_folder: &Path) -> Result<(), TableError> {
    let draft = directory.join("engine.new");
    match fs::remove_dir_all(&draft) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(at(&draft)(error)),
        Ok(()) | Err(_) => {}
    }
    let database = open_database(&draft)?;
    let keyspaces = Tables::open(&database)?;
    database.persist(PersistMode::SyncAll).map_err(engine_error)?;
    drop((keyspaces, database));
    sync_folders(&draft)?;
    fs::rename(&draft, engine_folder).map_err(at(engine_folder))?;
    sync_directory(directory)?;
    // The data directory itself may be new, too.
    directory.parent().filter(|parent| !parent.as_os_str().is_empty()).map_or(Ok(()), sync_directory)
}

/// Creates a missing directory for its owner alone. Its parents get the usual mode, because others may share them.
fn create_private(directory: &Path) -> io::Result<()> {
    directory.parent().map_or(Ok(()), fs::create_dir_all)?;
    fs::DirBuilder::new().recursive(true).mode(PRIVATE).create(directory)
}

fn sync_directory(path: &Path) -> Result<(), TableError> {
    File::open(path).and_then(|directory| directory.sync_all()).map_err(at(path))
}

fn flushes(meta: &Keyspace) -> Result<u64, TableError> {
    let Some(bytes) = meta.get(FLUSHES).map_err(engine_error)? else { return Ok(0) };
    let damaged = || TableError::Damaged { place: "flushes".into(), reason: "the count is not 8 bytes".into() };
    Ok(u64::from_be_bytes(bytes.as_ref().try_into().map_err(|_| damaged())?))
}

/// Flushes all folders. The engine does not flush the parent folder of its keyspaces, so a power loss could lose them.
fn sync_folders(folder: &Path) -> Result<(), TableError> {
    for found in fs::read_dir(folder).map_err(at(folder))? {
        let path = found.map_err(at(folder))?.path();
        if path.is_dir() {
            sync_folders(&path)?;
        }
    }
    sync_directory(folder)
}

fn open_database(path: &Path) -> Result<Database, TableError> {
    Database::builder(path)
        .cache_size(crate::memory::shares().cache_bytes)
        .max_cached_files(Some(OPEN_FILES_MAX))
        .max_journaling_size(JOURNAL_BYTES_MAX)
        .worker_threads(WORKERS)
        // The data soon moves to the tables, which are compressed.
        .journal_compression(CompressionType::None)
        // Batches may stay in the engine's buffer until the flush, because nothing is promised earlier. Direct keyspace
        // operations still reach the journal at once: a clear must be there before its files are deleted.
        .manual_journal_persist(true)
        .open()
        .map_err(engine_error)
}

/// Visits the pairs of a range, part by part. `pairs` returns the pairs of one part in order.
fn scan_pairs<I: DoubleEndedIterator<Item = Guard>>(
    parts: Vec<(&Keyspace, KeyRange)>,
    direction: Direction,
    visit: Visit<'_>,
    pairs: impl Fn(&Keyspace, (Bound<Vec<u8>>, Bound<Vec<u8>>)) -> I,
) -> Result<(), TableError> {
    halting(|caller| {
        for (keyspace, KeyRange { from, to }) in parts {
            let mut pairs = pairs(keyspace, (Bound::Included(from), to.map_or(Bound::Unbounded, Bound::Excluded)));
            let mut next = || match direction {
                Direction::Forward => pairs.next(),
                Direction::Reverse => pairs.next_back(),
            };
            while let Some(pair) = next() {
                let (key, value) = pair.into_inner().map_err(engine_error)?;
                if caller.run(|| visit(&key, &value))?.is_break() {
                    return Ok(());
                }
            }
        }
        Ok(())
    })
}

impl ReadKv for Engine {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, TableError> {
        let read = || {
            let value = self.tables.of(table, key).get(key).map_err(engine_error)?;
            Ok(value.map(|value| value.to_vec()))
        };
        halting(|_| self.rows.get(table, key, read))
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<(), TableError> {
        // A pair that cannot be read counts, too. The scan then reports the error.
        let has_pair = |list: &[u8]| self.tables.of(table, list).prefix(list).next().is_some();
        if halting(|_| self.rows.is_empty(table, range, has_pair)) {
            return Ok(());
        }
        scan_pairs(self.tables.parts(table, range, direction), direction, visit, Keyspace::range)
    }
}

impl Kv for Engine {
    const KEEPS_REVISIONS: bool = true;

    fn write(&mut self, batch: WriteBatch) -> Result<(), TableError> {
        self.split_at_new_segment(&batch)?;
        self.allocate_journal(journal_space::bytes_of(&batch));
        self.is_dirty = true;
        for (table, key, value) in &batch.writes {
            let make_space = || self.reserve.make_space(0);
            if *table == Table::Store && value.is_some() && self.tables.create_for(&self.database, key, make_space)? {
                sync_folders(&self.directory.join("engine"))?;
            }
        }
        let mut writing = crate::lock(&self.writing);
        changes::stamp(&self.stamps, &*self, &batch)?;
        let mut writes = self.database.batch();
        for (table, key, value) in batch.writes {
            self.rows.forget(table, &key);
            writing.add(table, &key);
            let keyspace = self.tables.of(table, &key);
            match value {
                Some(value) => writes.insert(keyspace, key, value),
                None => writes.remove(keyspace, key),
            }
        }
        writes.commit().map_err(engine_error)
    }

    fn clear(&mut self, table: Table) -> Result<(), TableError> {
        self.allocate_journal(0);
        self.reserve.make_space(0); // For the new lists of tables.
        self.is_dirty = true;
        let _compaction = self.tables.exclude_compaction();
        let mut writing = crate::lock(&self.writing);
        *writing = ChangedRows::All;
        self.stamps.before_clear();
        self.rows = Rows::default();
        self.retired.take_if(|_| table == Table::Log);
        // At a start, the engine continues from the highest sequence number in its data, and cleared data does not
        // count. This write to a table that is never cleared prevents the reuse of numbers that are in the journal.
        self.tables.meta.insert(FLUSHES, self.flushes.to_be_bytes()).map_err(engine_error)?;
        self.tables.all_of(table).into_iter().try_for_each(Tables::clear)
    }

    fn retire_log(&mut self, before: Vec<u8>, bytes: u64) {
        let retired = self.retired.take().map_or(0, |(_, bytes)| bytes);
        self.retired = Some((before, retired + bytes));
    }

    fn flush(&mut self) -> Result<(), TableError> {
        let begun = Instant::now();
        if let Some(fault) = self.faults.fail_flush_file.as_ref().and_then(|file| std::fs::read_to_string(file).ok()) {
            let ms = fault
                .trim()
                .parse()
                .map_err(|_| TableError::Engine("a flush failed because of an injected fault".into()))?;
            std::thread::sleep(Duration::from_millis(ms));
        }
        let flushes = self.flushes + 1;
        self.allocate_journal(journal_space::record_bytes([FLUSHES.len() + size_of_val(&flushes)]));
        self.tables.meta.insert(FLUSHES, flushes.to_be_bytes()).map_err(engine_error)?;
        self.database.persist(PersistMode::SyncData).map_err(engine_error)?;
        // The kernel reports a write error to only one flush. This checks whether the engine's worker got such an
        // error.
        self.database.persist(PersistMode::Buffer).map_err(engine_error)?;
        self.flushes = flushes;
        self.mark.set(flushes)?;
        self.is_dirty = false;
        self.flush_times.push(begun.elapsed());
        Ok(())
    }

    fn pin(&mut self) -> Result<(), TableError> {
        self.pinned = Some(self.freeze());
        Ok(())
    }

    fn scan_pinned(&self, range: &KeyRange, visit: Visit<'_>) -> Result<(), TableError> {
        let Some(pinned) = &self.pinned else { return Ok(()) };
        pinned.scan(Table::Store, range, Direction::Forward, visit)
    }

    fn unpin(&mut self) {
        self.pinned = None;
    }

    fn salvage(&mut self) -> Result<(), TableError> {
        let Some(salvager) = self.salvager else { return Ok(()) };
        salvager(&self.freeze(), &self.files, &self.directory).map_err(TableError::Engine)
    }

    fn has_copy(&self, name: &CopyName) -> bool {
        self.files.has_copy(name)
    }

    fn store_bytes(&self) -> u64 {
        self.tables.all_of(Table::Store).into_iter().map(Keyspace::disk_space).sum()
    }
}

#[cfg(test)]
mod tests;
