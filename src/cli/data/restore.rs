//! `lockstep restore`: fills the first data node of a new cluster from a backup. The other nodes copy from it.
//!
//! The data is written to a folder inside the data directory, which may be a mount point, and moved when it is whole.

use super::backup::{check_chain, describe};
use crate::backup::{Summary, read};
use crate::cli::cluster::process::DRAFT;
use crate::cli::cluster::recover::{VIEWS_SKIPPED, fresh_incarnation, now, write_vote};
use crate::cli::common::Failure;
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::terminal::print;
use crate::settings::{Changes, Role, Settings};
use clap::Args;
use lockstep_actors::engine::{Engine, FaultPlan};
use lockstep_actors::wall_clock;
use lockstep_api::parse::names::fresh_key;
use lockstep_chat::{Act, ChannelName, RecordAct, UserName};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_protocol::backup::Record;
use lockstep_protocol::change::{Cause, Reason};
use lockstep_protocol::ids::{
    ClusterId, Hash, Incarnation, Index, NodeId, TIMESTAMP_MAX, Timestamp, ViewNumber, Voter, WriteId,
};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::storage::{PaxosState, Storage, StorageError, StorageEvent, StorageRequest};
use lockstep_protocol::store;
use lockstep_protocol::view::{Seat, View};
use lockstep_setup::folder::Folder;
use serde_json::json;
use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const WARNING: &str = "The accounts are as they were at the backup. Users who were disabled later are active again, and \
                       revoked tokens and replaced passwords work again.";
const REMEDY: &str =
    "disable these users and revoke these tokens again. Also correct the e-mail addresses that have changed.";
const OTHER_NODES: &str = "Then start the other data nodes, each with an empty data directory.";

#[derive(Debug, Args)]
pub struct Restore {
    /// A full backup, and then its incremental backups, in order
    #[arg(required = true, value_name = "BACKUP", value_parser = typed_path())]
    files: Vec<PathBuf>,
    /// The settings of the new cluster's first data node. Its data directory must be empty [default: LOCKSTEP_CONFIG,
    /// else the only data node in /var/lib/lockstep]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
    /// For a stopped server of `serve` or `service`: move its data into a folder `before-…` first
    #[arg(long)]
    replace: bool,
    /// End all browser sessions and password links, and add the restore to the audit trail
    #[arg(long)]
    sign_out: bool,
    /// Print the answer as JSON
    #[arg(long)]
    json: bool,
}

pub fn run(arguments: &Restore) -> Result<ExitCode, Failure> {
    let Restore { files, config, replace, sign_out, json } = arguments;
    let config = &settings_file::find(config.as_deref(), Wanted::DataNode)?;
    let (settings, server) = (Settings::load(Some(config), Role::Node)?, Folder::of(config));
    let _lock = server.as_ref().map(Folder::lock).transpose()?;
    let last = check_chain(files)?;
    let directory = &settings.node.data_dir;
    match &server {
        Some(folder) => clear_server(folder, &settings, *replace)?,
        None => refuse_used(directory, "stop its node, and move its files away")?,
    }
    let draft = directory.join(DRAFT);
    let mut installer = fill(&settings, &draft, files)?;
    let settings = &match server.as_ref().zip(installer.free_names(&settings)?) {
        Some((folder, (free, changes))) => {
            complain(format_args!(
                "lockstep: that cluster has removed {}, so this server is node {free}",
                settings.node_voter()
            ));
            folder.change_settings(&changes)?;
            let renamed = Settings::load(Some(config), Role::Node)?;
            drop(installer); // A data directory has its id from the beginning.
            installer = fill(&renamed, &draft, files)?;
            renamed
        }
        None => settings.clone(),
    };
    let (cluster, is_signed_out) = found(installer, settings, &last, *sign_out)?;
    let is_root = fs::metadata(&draft).is_ok_and(|made| made.uid() == 0);
    Engine::relocate(&draft, directory).map_err(StorageError::from)?;
    remove(&draft)?;
    if is_root {
        hand_over(directory, config).map_err(|error| {
            Failure::new(format!("{}: {error}; give the directory to the user that runs the node", directory.display()))
        })?;
    }
    let sessions = match (sign_out, is_signed_out) {
        (_, true) => "All browser sessions and password links are ended.",
        (true, false) => {
            "Browser sessions and password links of the backup work again: it is too old for --sign-out. `lockstep user disable` ends those of one user."
        }
        (false, false) => "Browser sessions and password links of the backup work again. --sign-out would end them.",
    };
    let first = match server {
        Some(_) => "Block the port for browsers in the firewall before you start the server. Then",
        None => "Before you start the gateways,",
    };
    let warning = format!("{WARNING} {first} {REMEDY}");
    let lines = [
        format!("{} has {}.", directory.display(), describe(&last)),
        format!("WARNING: {warning}"),
        sessions.to_owned(),
        match server {
            Some(_) => {
                "Start the server. Other machines must be removed, and join again with empty folders.".to_owned()
            }
            None => format!(
                "Start the data node (`lockstep node --config {}`), then the gateways.\n{OTHER_NODES}",
                config.display()
            ),
        },
    ];
    print(
        *json,
        &json!({ "cluster": cluster.to_string(), "index": last.end.index.0, "warning": warning, "signed_out": is_signed_out }),
        lines,
    );
    Ok(ExitCode::SUCCESS)
}

/// Root gives the directory to the owner of the settings, because the node runs as that user.
fn hand_over(path: &Path, config: &Path) -> std::io::Result<()> {
    let (own, wanted) = (fs::symlink_metadata(path)?, fs::metadata(config)?);
    if own.is_dir() {
        fs::read_dir(path)?.try_for_each(|entry| hand_over(&entry?.path(), config))?;
    }
    if own.uid() == 0 && wanted.uid() != 0 && !path.ends_with("lost+found") {
        lchown(path, Some(wanted.uid()), Some(wanted.gid()))?;
    }
    Ok(())
}

/// From here on, the server does not start until a restore has succeeded. Its witness belongs to the former cluster.
fn clear_server(folder: &Folder, settings: &Settings, replace: bool) -> Result<(), Failure> {
    let mut old = vec![settings.witness.data_dir.as_path()];
    match refuse_used(&settings.node.data_dir, "add --replace, which moves the present data aside") {
        Err(_) if replace => old.insert(0, &settings.node.data_dir),
        checked => checked?,
    }
    folder.mark_founded()?;
    if let Some(aside) = folder.set_aside(&old)? {
        complain(format_args!("lockstep: the earlier data are now in {}", aside.display()));
    }
    Ok(folder.forget_other_seeds(settings)?)
}

fn refuse_used(directory: &Path, remedy: &str) -> Result<(), Failure> {
    // An interrupted restore may have moved its files already. Its engine moves last.
    if directory.join(DRAFT).join("engine").exists() && !directory.join("engine").exists() {
        remove(&directory.join(lockstep_actors::files::FOLDER))?;
    }
    let mut names = fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.file_name());
    match names.all(|name| name == DRAFT || name == "lost+found") {
        true => Ok(()),
        false => Err(Failure::new(format!("{} must be empty: {remedy}", directory.display()))),
    }
}

fn remove(folder: &Path) -> Result<(), Failure> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(Failure::new(format!("{}: {error}", folder.display())))
        }
        _ => Ok(()),
    }
}

/// A data directory that is being filled.
pub struct Installer {
    pub storage: Storage<Engine>,
    incarnation: Incarnation,
    writes: u64,
}

impl Installer {
    /// Creates the storage of `voter` in `directory`, and begins to install a snapshot.
    pub fn begin(directory: &Path, voter: Voter, incarnation: Incarnation, limits: &Limits) -> Result<Self, Failure> {
        let engine = Engine::open(directory, FaultPlan::default()).map_err(StorageError::from)?;
        let (mut storage, _) = Storage::open(engine, voter, incarnation, limits)?;
        storage.perform(vec![StorageRequest::InstallBegin]).map_err(StorageError::from)?;
        Ok(Self { storage, incarnation, writes: 0 })
    }

    /// Adds a record of a backup.
    pub fn put(&mut self, record: Record) -> Result<(), Failure> {
        match record {
            Record::Pairs(pairs) => {
                let pairs = pairs.iter().map(|(key, value)| (key.to_vec(), value.to_vec())).collect();
                self.write(|write| StorageRequest::InstallChunk { write, pairs })
            }
            Record::Entries(entries) => self.write(|write| StorageRequest::WriteCommitted { write, entries }),
            Record::Piece(piece, bytes, is_last) => {
                let files = &self.storage.kv_mut().files;
                let written = files.write(piece.copy.id, piece.number, &bytes.0);
                written
                    .and_then(|()| if is_last { files.rename_draft(&piece.copy) } else { Ok(()) })
                    .map_err(files_failed)
            }
            Record::Head(_) | Record::End(_) => Ok(()),
        }
    }

    /// Finishes the installation of a full backup.
    pub fn end(&mut self, (index, hash): (Index, Hash)) -> Result<(), Failure> {
        self.write(|write| StorageRequest::InstallEnd { write, index, hash })
    }

    /// If the backup's cluster has removed this node: an unused number, and the settings that take it.
    fn free_names(&mut self, settings: &Settings) -> Result<Option<(u32, Changes)>, Failure> {
        let members = store::members(self.storage.kv_mut()).map_err(StorageError::from)?;
        let numbers =
            members.iter().filter_map(|one| one.peer.voter.process_name().rsplit('-').next()?.parse::<u32>().ok());
        let (free, mut changes) = (numbers.max().unwrap_or(0).saturating_add(1), Changes::default());
        changes.set("node.id", free);
        if settings.witness_voter().is_some_and(|witness| members.has_left(&witness)) {
            changes.set("gateway.name", format!("gateway-{free}"));
        }
        Ok(members.has_left(&settings.node_voter()).then_some((free, changes)))
    }

    /// Performs a write, and checks that it is durable.
    fn write(&mut self, request: impl FnOnce(WriteId) -> StorageRequest) -> Result<(), Failure> {
        self.writes += 1;
        let write = WriteId(self.writes);
        let events = self.storage.perform(vec![request(write)]).map_err(StorageError::from)?;
        // Without this, the engine would keep the whole store in its write buffers.
        self.storage.kv_mut().tidy().map_err(StorageError::from)?;
        let is_done =
            |event: &StorageEvent| matches!(event, StorageEvent::Durable { write: done, .. } if *done == write);
        if events.iter().any(is_done) {
            Ok(())
        } else {
            Err(Failure::new("the backup is inconsistent; use another backup"))
        }
    }
}

fn files_failed(error: std::io::Error) -> Failure {
    Failure::new(format!("the files cannot be written: {error}"))
}

fn fill(settings: &Settings, draft: &Path, files: &[PathBuf]) -> Result<Installer, Failure> {
    remove(draft)?;
    let mut installer = Installer::begin(draft, settings.node_voter(), fresh_incarnation()?, &settings.limits())?;
    for file in files {
        let part = read(file, |record| installer.put(record))?;
        if part.head.since.is_none() {
            installer.end((part.end.index, part.end.hash))?;
        }
    }
    installer.storage.kv_mut().files.flush_all().map_err(files_failed)?;
    Ok(installer)
}

/// Returns the new cluster, and whether everybody was signed out.
fn found(
    mut installer: Installer,
    settings: &Settings,
    last: &Summary,
    sign_out: bool,
) -> Result<(ClusterId, bool), Failure> {
    if let Some((free, _)) = installer.free_names(settings)? {
        let voter = settings.node_voter();
        return Err(Failure::new(format!(
            "{voter} was removed from that cluster for good; choose another node.id in the settings, such as {free}, and restore again"
        )));
    }
    let is_signed_out = sign_out && record_restore(&mut installer)?;
    let view = first_view(settings, installer.incarnation, last)?;
    let cluster = view.cluster;
    write_vote(&mut installer.storage, PaxosState { view, promised: None, accepted: None })?;
    Ok((cluster, is_signed_out))
}

/// Appends the entry that ends all sessions, so that none works even for a moment. Returns false if the cluster version
/// of the backup has no such entry.
fn record_restore(installer: &mut Installer) -> Result<bool, Failure> {
    let kv = installer.storage.kv_mut();
    if store::version(kv).map_err(StorageError::from)? < RecordAct::SINCE {
        return Ok(false);
    }
    let state = store::state(kv).map_err(StorageError::from)?;
    let owner = ScopedKey::new(UserName::operator().as_str(), &fresh_key())?;
    let operation = Operation::new(owner, RecordAct { act: Act::Restore.into() });
    let at = wall_clock::now().max(Timestamp(state.last_timestamp.0.saturating_add(1))).min(TIMESTAMP_MAX);
    let operations = vec![LoggedOperation { operation, channel: ChannelName::accounts(), at }];
    let batch = Batch::Operations { operations, keys_at: state.keys_at, expire_keys_before: Timestamp(0) };
    installer.put(Record::Entries(vec![Entry::new(state.index.next(), state.hash, batch).into()]))?;
    Ok(true)
}

fn first_view(settings: &Settings, incarnation: Incarnation, last: &Summary) -> Result<View, Failure> {
    let cluster = u128::from_le_bytes(lockstep_setup::random()?);
    let (me, address) = (NodeId(settings.node.id), settings.node_address());
    // Event positions name a view, but no cluster. The gap in view numbers gives `reset` to clients that followed the
    // old cluster beyond the backup (`docs/internals/protocol.md`, section 13).
    let made = ViewNumber(last.head.view.0.saturating_add(VIEWS_SKIPPED));
    let reason = Reason::Restored { backup: last.head.made_at, made };
    Ok(View {
        cluster: ClusterId(cluster),
        number: made,
        primary: me,
        replicas: [(me, Seat { incarnation, address })].into(),
        witnesses: Default::default(),
        cause: Cause::new(now()?, me, vec![reason]).into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::Writer;
    use lockstep_protocol::backup::Head;
    use lockstep_protocol::version::NEWEST;

    #[test]
    fn root_gives_the_restored_files_to_the_owner_of_the_settings() {
        let folder = tempfile::tempdir().expect("a folder");
        let (config, file) = (folder.path().join("lockstep.toml"), folder.path().join("data/engine/LOCK"));
        fs::create_dir_all(folder.path().join("data/engine")).expect("folders");
        [&config, &file].iter().for_each(|path| fs::write(path, "").expect("a file"));
        // This fails unless root runs the test. The owner of the settings is then the test's own user.
        let _ = lchown(&config, Some(65_534), None);
        hand_over(&folder.path().join("data"), &config).expect("handed over");
        let owner = |path: &Path| fs::metadata(path).expect("a file").uid();
        assert_eq!([owner(&file), owner(&folder.path().join("data"))], [owner(&config); 2]);
    }

    #[test]
    fn r25_a_node_that_an_incremental_backup_removes_is_not_restored() {
        let (root, folder) = (Path::new(env!("CARGO_MANIFEST_DIR")), tempfile::tempdir().expect("a folder"));
        let settings = Settings::from_layers(Some(&root.join("config/node-1.toml")), Role::Node, []).expect("settings");
        let files = [root.join("tests/fixtures/release2/whole.backup"), folder.path().join("removal.backup")];
        let Summary { head, end } = check_chain(&files[..1]).expect("a full backup");
        let removal = Entry::new(end.index.next(), end.hash, Batch::Remove(settings.node_voter()));
        let head = Head { since: Some((end.index, end.hash)), ..head };
        let mut writer = Writer::create(&files[1], (&head, NEWEST), None).expect("a file");
        writer.put(&Record::Entries(vec![removal.clone().into()])).expect("written");
        writer.finish((removal.index, removal.hash), None).expect("written");
        let last = check_chain(&files).expect("the backups follow each other");
        let installer = fill(&settings, &folder.path().join(DRAFT), &files).expect("filled");
        let refused = found(installer, &settings, &last, false).expect_err("node 1 was removed");
        assert!(refused.to_string().contains("choose another node.id"), "{refused}");
    }
}
