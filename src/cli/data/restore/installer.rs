//! Fills a data directory from the records of a backup, without a running node.

use crate::cli::common::CommandError;
use crate::settings::Settings;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_actors::wall_clock;
use lockstep_chat::files::stored;
use lockstep_chat::restoring::{AccessRecord, RestoredStore};
use lockstep_chat::{
    Action, ChannelName, Manifest, Packed, Proof, ReadMetadata, SealFile, UserName, WriteMetadata, export,
};
use lockstep_console::output::complain;
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::service::files::bucket::BucketChoice;
use lockstep_gateway::service::metadata::ClusterMetadata;
use lockstep_protocol::backup::Record;
use lockstep_protocol::ids::{Hash, Incarnation, Index, TIMESTAMP_MAX, Timestamp, Voter, WriteId};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::storage::kv::{Kv, ReadKv, WriteBatch};
use lockstep_protocol::storage::{Storage, StorageEvent, StorageRequest, Verdict};
use lockstep_protocol::store::{self, Hints};
use lockstep_protocol::version::OLDEST_SERVED;
use std::path::Path;

/// The manifest of the largest file has 64 KiB.
const SEALS_PER_ENTRY: usize = 32;

/// Reads a record of the cluster metadata from the store of a stopped node. Also returns when it was written.
pub fn read_metadata<T: ClusterMetadata>(tables: &dyn ReadKv) -> Result<Option<(T, Timestamp)>, CommandError> {
    let read = export::read(tables, &ReadMetadata { name: T::NAME })?;
    let Ok(Some(record)) = read else { return Ok(None) };
    let content = serde_json::from_slice(&record.content.0)
        .map_err(|_| CommandError::new("a later release has written this data"))?;
    Ok(Some((content, record.written_at)))
}

/// The settings have a name that the restored cluster cannot use.
pub(super) struct NameConflict {
    pub(super) cause: String,
    /// No process of the former cluster had this number.
    pub(super) free_id: u32,
    /// A free name, if the gateway needs one, too.
    pub(super) gateway: Option<String>,
}

/// A data directory that is being filled.
pub struct Installer {
    pub storage: Storage<Engine>,
    pub(super) incarnation: Incarnation,
    writes: u64,
    /// The newer data may have ids up to this time.
    taken_until: Timestamp,
}

impl Installer {
    /// Creates the storage of `voter` in `directory`, and begins to install a snapshot.
    pub fn begin(
        directory: &Path,
        voter: Voter,
        incarnation: Incarnation,
        limits: &Limits,
    ) -> Result<Self, CommandError> {
        let engine = Engine::open(directory, FaultPlan::default())?;
        let (mut storage, _) = Storage::open(engine, voter, incarnation, limits)?;
        storage.perform(vec![StorageRequest::InstallBegin])?;
        Ok(Self { storage, incarnation, writes: 0, taken_until: Timestamp(0) })
    }

    /// Adds a record of a backup.
    pub fn put(&mut self, record: Record) -> Result<(), CommandError> {
        match record {
            Record::Pairs(pairs) => self.write(|write| StorageRequest::InstallChunk { write, pairs: pairs.to_vec() }),
            Record::Entries(entries) => self.write(|write| StorageRequest::WriteCommitted { write, entries }),
            Record::Piece(chunk, bytes, is_last) => {
                let files = &self.storage.kv_mut().files;
                let written = files.write(chunk.copy.id, chunk.number, &bytes.0);
                written
                    .and_then(|()| if is_last { files.rename_draft(&chunk.copy) } else { Ok(()) })
                    .map_err(files_failed)
            }
            Record::Head(_) | Record::End(_) => Ok(()),
        }
    }

    /// Finishes the installation of a full backup.
    pub fn end(&mut self, (index, hash): (Index, Hash)) -> Result<(), CommandError> {
        self.write(|write| StorageRequest::InstallEnd { write, index, hash })
    }

    /// the backup's own entries have applied by the rules of their version. All that follows needs today's.
    pub(super) fn raise_old_version(&mut self) -> Result<(), CommandError> {
        let version = store::version(self.storage.kv_mut())?;
        if version < OLDEST_SERVED {
            self.append(Batch::Upgrade(OLDEST_SERVED))?;
            complain(format_args!(
                "lockstep: the backup has cluster version {version}. The restored data are raised to version {OLDEST_SERVED}"
            ));
        }
        Ok(())
    }

    /// The store may then get records of the newer data, which have their formats and their ids.
    pub(super) fn follow(&mut self, newer: &AccessRecord) -> Result<(), CommandError> {
        self.taken_until = newer.at;
        if store::version(self.kv())? < newer.version { self.append(Batch::Upgrade(newer.version)) } else { Ok(()) }
    }

    pub(super) fn kv(&mut self) -> &Engine {
        self.storage.kv_mut()
    }

    fn next_timestamp(&mut self) -> Result<Timestamp, CommandError> {
        let last = store::state(self.kv())?.last_timestamp.max(self.taken_until);
        Ok(wall_clock::now().max(Timestamp(last.0.saturating_add(1))))
    }

    pub(super) fn restored(&mut self) -> Result<RestoredStore<'_>, CommandError> {
        let now = self.next_timestamp()?;
        Ok(RestoredStore { version: store::version(self.kv())?, kv: self.kv(), now })
    }

    /// Changes the store past the log, which is safe because later replicas begin with a copy of the store.
    ///
    /// An entry follows, so that no position of the log stands for two states.
    pub(super) fn change_store(&mut self, writes: WriteBatch) -> Result<(), CommandError> {
        if writes.writes.is_empty() {
            return Ok(());
        }

        self.storage.kv_mut().write(writes)?;
        let (backups, written_at) = read_metadata::<Backups>(self.kv())?.unzip();
        self.write_metadata(&backups.unwrap_or_default(), written_at)
    }

    /// A removed name cannot return. A rehearsal takes no former name, because it would call that name's former address.
    pub(super) fn name_conflict(&mut self, settings: &Settings) -> Result<Option<NameConflict>, CommandError> {
        let members = store::members(self.storage.kv_mut())?;
        let is_rehearsal = settings.outgoing.rehearsal;
        let is_taken = |voter: &Voter| members.has_left(voter) || (is_rehearsal && members.knows(voter));
        let node = Some(settings.node_voter()).filter(is_taken);
        let witness = settings.witness_voter().filter(is_taken);
        let cause = match (node, &witness) {
            (Some(node), _) if !is_rehearsal => format!("{node} was removed from that cluster for good"),
            (Some(node), _) => format!("a rehearsal cannot be {node} of the real cluster"),
            (None, Some(witness)) if is_rehearsal => format!("a rehearsal cannot be {witness} of the real cluster"),
            (None, _) => return Ok(None),
        };
        let names = members.iter().map(|member| member.peer.voter.process_name());
        let numbers = names.filter_map(|name| name.rsplit('-').next()?.parse::<u32>().ok());
        let free_id = numbers.max().unwrap_or(0).saturating_add(1);
        let gateway = witness.map(|_| format!("gateway-{free_id}"));
        Ok(Some(NameConflict { cause, free_id, gateway }))
    }

    pub(super) fn flush_files(&mut self) -> Result<(), CommandError> {
        self.storage.kv_mut().files.flush_all().map_err(files_failed)
    }

    /// Appends an entry to the log, as if the cluster had committed it.
    pub(super) fn append(&mut self, batch: Batch) -> Result<(), CommandError> {
        let state = store::state(self.storage.kv_mut())?;
        self.put(Record::Entries(vec![Entry::new(state.index.next(), state.hash, batch).into()]))
    }

    /// Appends an operator's write.
    pub(super) fn operate(&mut self, action: Action) -> Result<(), CommandError> {
        self.operate_all([action])
    }

    /// Appends a user's write, after the checks of a primary. The inner error says why it is refused.
    pub(super) fn write_as(&mut self, user: &UserName, action: Action) -> Result<Result<(), String>, CommandError> {
        let kv = self.storage.kv_mut();
        if store::version(kv)? < action.since() {
            return Ok(Err("the backup is too old for it".to_owned()));
        }

        let operation = operation_of(user, action)?.with_proof(Proof::Operator);
        let verdicts = store::validate(kv, std::slice::from_ref(&operation), &Hints::default());
        match verdicts?.pop() {
            Some(Verdict::Valid(channel, _)) => self.append_operations(vec![(operation, channel)]).map(Ok),
            Some(Verdict::Failed(error)) => Ok(Err(error.to_string())),
            Some(Verdict::Known(..)) | None => Ok(Ok(())),
        }
    }

    fn operate_all(&mut self, actions: impl IntoIterator<Item = Action>) -> Result<(), CommandError> {
        let locked = |action| Ok((operation_of(&UserName::operator(), action)?, ChannelName::accounts()));
        self.append_operations(actions.into_iter().map(locked).collect::<Result<_, CommandError>>()?)
    }

    fn append_operations(&mut self, locked: Vec<(Operation, ChannelName)>) -> Result<(), CommandError> {
        let state = store::state(self.storage.kv_mut())?;
        let first = self.next_timestamp()?;
        let mut operations = Vec::new();
        for (number, (operation, channel)) in (0..).zip(locked) {
            let at = Timestamp(first.0.saturating_add(number)).min(TIMESTAMP_MAX);
            operations.push(LoggedOperation { operation, channel, at });
        }
        self.append(Batch::Operations { operations, keys_at: state.keys_at, expire_keys_before: Timestamp(0) })
    }

    /// Changes a record of the cluster metadata, if the backup has it.
    pub(super) fn change_metadata<T: ClusterMetadata>(
        &mut self,
        change: impl FnOnce(T) -> T,
    ) -> Result<(), CommandError> {
        let Some((old, written_at)) = read_metadata::<T>(self.storage.kv_mut())? else { return Ok(()) };
        self.write_metadata(&change(old), Some(written_at))
    }

    fn write_metadata<T: ClusterMetadata>(&mut self, new: &T, replaces: Option<Timestamp>) -> Result<(), CommandError> {
        let content = Packed(serde_json::json!(new).to_string().into_bytes());
        self.operate(WriteMetadata { name: T::NAME, replaces, content }.into())
    }

    /// The objects in the bucket belong to the former cluster, which may delete them. So the files move there anew.
    /// Returns the address of the former folder.
    pub(super) fn leave_former_bucket(&mut self) -> Result<Option<String>, CommandError> {
        let mut moved = Vec::new();
        stored::for_each_moved(self.storage.kv_mut(), |manifest| moved.push(manifest))?;
        for manifests in moved.chunks(SEALS_PER_ENTRY) {
            for manifest in manifests {
                self.storage.kv_mut().files.renew(&manifest.name()).map_err(files_failed)?;
            }
            // A file without a copy is then named as lost.
            let seal = |manifest: &Manifest| SealFile {
                manifest: manifest.clone().into(),
                holders: Box::default(),
                is_operator: true,
            };
            self.operate_all(manifests.iter().map(|manifest| seal(manifest).into()))?;
        }

        let series = u64::from_le_bytes(lockstep_setup::random()?);
        let mut former = None;
        self.change_metadata(|choice: BucketChoice| {
            former = choice.settings.as_ref().map(|settings| format!("{}/{}", settings.address, choice.folder()));
            BucketChoice { series, trouble: None, ..choice }
        })?;
        Ok(former)
    }

    /// Performs a write, and checks that it is durable.
    fn write(&mut self, request: impl FnOnce(WriteId) -> StorageRequest) -> Result<(), CommandError> {
        self.writes += 1;
        let write = WriteId(self.writes);
        let events = self.storage.perform(vec![request(write)])?;
        // Without this, the engine would keep the whole store in its write buffers.
        self.storage.kv_mut().tidy()?;
        let is_done =
            |event: &StorageEvent| matches!(event, StorageEvent::Durable { write: done, .. } if *done == write);
        if events.iter().any(is_done) {
            Ok(())
        } else {
            Err(CommandError::new("the backup is inconsistent; use another backup"))
        }
    }
}

fn operation_of(user: &UserName, action: Action) -> Result<Operation, CommandError> {
    Ok(Operation::new(ScopedKey::new(user.as_str(), &fresh_key())?, action))
}

fn files_failed(error: std::io::Error) -> CommandError {
    CommandError::of_io(&error, format!("the files cannot be written: {error}"))
}
