//! `lockstep restore`: fills the first data node of a new cluster from a backup. The other nodes copy from it.
//!
//! The data is written to a folder inside the data directory, which may be a mount point, and moved when it is
//! complete. With `--replace`, that folder is beside the server's data, which stays unchanged until then. A server that
//! has had data refuses to start without it unless it can copy it from another machine, so an interrupted `--replace`
//! never leads to an empty team. Under `sudo`, the restored files belong to the owner of the settings file.
//!
//! A restore leaves the backups and the bucket folder of the former cluster alone, because that cluster may still be
//! running. The restored files move to a new folder of the bucket, which `lockstep set` shows.

mod access;
mod erasures;
mod installer;
mod newer;
mod origin;
mod scheduled;

pub use installer::{Installer, read_metadata};

use super::backup::describe;
use super::erase::leftovers::Leftover;
use super::repository::{self, Opening};
use crate::backup::Summary;
use crate::cli::cluster::process::DRAFT;
use crate::cli::cluster::recover::{VIEWS_SKIPPED, fresh_incarnation, single_node_view, write_vote};
use crate::cli::cluster::second_cluster::refuse_beside_others;
use crate::cli::common::confirmation::{Confirmation, announce};
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on};
use crate::node::Signals;
use crate::settings::{Changes, Role, Settings};
use access::Access;
use clap::Args;
use installer::NameConflict;
use lockstep_actors::engine::Engine;
use lockstep_chat::{Act, RecordAct};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::maintenance::chores::Chores;
use lockstep_parse::instants::instant;
use lockstep_protocol::change::Reason;
use lockstep_protocol::ids::{ClusterId, Incarnation, NodeId, ViewNumber};
use lockstep_protocol::log::Batch;
use lockstep_protocol::storage::PaxosState;
use lockstep_protocol::store;
use lockstep_protocol::view::{Seat, View};
use lockstep_setup::flags::Machine;
use lockstep_setup::folder::Folder;
use lockstep_setup::plan::Plan;
use lockstep_setup::portable::Portable;
use newer::Newer;
use origin::Origin;
use serde_json::json;
use std::collections::BTreeSet;
use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const REAL_SERVER: &str =
    "this makes a real server, which sends email, pages people and writes backups. For a trial, add --rehearsal";
const OTHER_TEAM: &str =
    "the data of this server have nothing in common with this backup. It may be the backup of another team";
const OTHER_NODES: &str = "Then start the other data nodes, each with an empty data directory.";

#[derive(Debug, Args)]
pub struct Restore {
    /// The location that was given to `lockstep set backups`, or a full backup followed by its incremental backups in
    /// order
    #[arg(required = true, value_name = "BACKUP", value_parser = typed_path())]
    files: Vec<PathBuf>,
    /// The settings of the new cluster's first data node. Its data directory must be empty [default: LOCKSTEP_CONFIG,
    /// else the only data node in /var/lib/lockstep, else a new server]
    #[arg(long, value_name = "FILE", value_parser = typed_path(), conflicts_with_all = ["dir", "rehearsal"])]
    config: Option<PathBuf>,
    /// For a stopped server of `serve` or `service`: move its data into a folder `before-…`
    #[arg(long)]
    replace: bool,
    /// Revoke all browser sessions and password links, and record the restore in the audit log
    ///
    /// Devices that receive on-call pages stay registered.
    #[arg(long)]
    sign_out: bool,
    /// Also restore accounts, credentials, memberships and settings as they were in the backup. This undoes a mistaken
    /// removal or an intruder's changes, but also every other change of access since the backup
    #[arg(long)]
    keep_access: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    /// Restore into a new test server that contacts nobody, and that only this machine can reach
    #[arg(long)]
    rehearsal: bool,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    opening: Opening,
    #[command(flatten, next_help_heading = "For a new server")]
    machine: Machine,
}

struct Founded {
    cluster: ClusterId,
    former_folder: Option<String>,
    access: Access,
    /// Whether the data that the restore replaces are of the backup's team.
    is_own_team: bool,
    held_messages: usize,
    /// The settings that the new data needs. The earlier data would not start with them.
    changes: Changes,
}

pub fn run(arguments: &Restore) -> Result<ExitCode, CommandError> {
    block_on(arguments.restore())
}

impl Restore {
    /// The settings that the flags decide.
    pub fn keys(&self) -> Vec<&'static str> {
        let mut keys = self.machine.keys();
        keys.extend(self.rehearsal.then_some("outgoing.rehearsal"));
        keys
    }

    async fn restore(&self) -> Result<ExitCode, CommandError> {
        let opened = match &self.files[..] {
            [address] if repository::is_address(address) => {
                Some(self.opening.open_for_restore(address, &self.machine.outgoing).await?)
            }
            _ => None,
        };
        let portable = opened.as_ref().map(|opened| opened.settings()).transpose()?;
        let portable = portable.map(|portable| portable.restored(self.rehearsal));
        if portable.is_some() && !self.rehearsal && !self.replace {
            announce(&[REAL_SERVER.to_owned()]);
        }

        let config = &self.settings_file(portable.as_ref())?;
        let mut settings = Settings::load(Some(config), Role::Node)?;
        let server = Folder::of(config);
        let _lock = server.as_ref().map(Folder::lock).transpose()?;
        let directory = &settings.node.data_dir.clone();
        let (origin, last) = Origin::check(&self.files, opened, directory).await?;

        // A damaged backup or a declined question must change nothing. So the server's old data are moved away last.
        let remedy = match server {
            Some(_) => "add --replace, which moves the present data aside",
            None => "stop its node, and move its files away",
        };
        let replaced = match refuse_used(directory, remedy) {
            Err(_) if self.replace && server.is_some() => server.as_ref(),
            checked => checked.map(|()| None)?,
        };
        let has_team = directory.join("engine").exists();
        if has_team {
            refuse_beside_others(config).await?;
        }
        let draft = replaced.map_or(directory, |folder| &folder.0).join(DRAFT);
        let discard = |failure: CommandError| {
            let _ = remove(&draft); // The next restore tries again.
            failure.writing_in(directory)
        };
        let founded = self.bootstrap_in(&draft, &mut settings, config, &origin, &last).await.map_err(discard)?;

        let mut doubts = if settings.outgoing.rehearsal { Vec::new() } else { founded.access.doubts() };
        doubts.extend((has_team && !founded.is_own_team).then(|| OTHER_TEAM.to_owned()));
        self.confirm(&doubts).await.map_err(discard)?;

        if let Some(folder) = &server {
            clear_server(folder, &settings, replaced.is_some()).map_err(discard)?;
            folder.change_settings(&founded.changes)?;
        }
        move_into_place(&draft, directory, config)?;
        let differing = portable.map(|portable| differences(&portable, config)).transpose()?.flatten();
        self.report(&settings, config, &last, founded, differing);
        Ok(ExitCode::SUCCESS)
    }

    /// The draft exists by now. So Ctrl-C gives an error, after which the caller deletes it.
    ///
    /// The handlers stay afterwards, so no signal cuts the short move of the data.
    async fn confirm(&self, effects: &[String]) -> Result<(), CommandError> {
        let mut signals = Signals::new().map_err(CommandError::new)?;
        tokio::select! {
            answer = self.confirmation.require(effects) => answer,
            _ = signals.next() => Err(CommandError::new("the restore is stopped. Nothing was changed")),
        }
    }

    /// Writes the new cluster's data into `draft`. A server may get other settings for that.
    async fn bootstrap_in(
        &self,
        draft: &Path,
        settings: &mut Settings,
        config: &Path,
        origin: &Origin<'_>,
        last: &Summary,
    ) -> Result<Founded, CommandError> {
        let server = Folder::of(config);
        let mut changes = Changes::default();
        let mut installer = fill(settings, draft, origin)?;
        if let Some(NameConflict { cause, free_id, gateway }) = installer.name_conflict(settings)? {
            if server.is_none() {
                let next = format!("choose another node.id in the settings, such as {free_id}, and restore again");
                return Err(CommandError::new(format!("{cause}; {next}")));
            }
            complain(format_args!("lockstep: {cause}, so this server is node {free_id}"));
            changes.set("node.id", free_id);
            settings.node.id = free_id;
            if let Some(name) = gateway {
                changes.set("gateway.name", name.clone());
                settings.gateway.name = name;
            }
            drop(installer); // A data directory has its id from the beginning.
            installer = fill(settings, draft, origin)?;
        }

        let newer = Newer::find(installer.kv(), origin, last, settings, config).await?;
        installer.raise_old_version()?;
        let access = Access::decide(&mut installer, &newer.records, last.head.made_at, self.keep_access)?;
        let alerts = installer.restored()?.resume_alerts(&newer.ended_alerts)?;
        installer.change_store(alerts)?;

        let former_folder = origin.install_files(&mut installer).await?;
        if server.is_some() {
            forget_others(&mut installer, settings)?;
        }
        // Separate processes get exactly the content of a backup file, which `verify` can confirm.
        let made = origin.made(last.head.made_at);
        if server.is_some() || made.is_some() {
            installer.change_metadata(|backups: Backups| backups.restored(last.head.made_at, made))?;
        }

        let held_messages =
            scheduled::hold(&mut installer, settings.gateway_url().trim_end_matches('/'), &newer.outdated)?;

        let cluster = bootstrap(installer, settings, last, self.sign_out)?;
        // After a rehearsal, the real cluster still needs its folder.
        let former_folder = if settings.outgoing.rehearsal { None } else { former_folder };
        Ok(Founded { cluster, former_folder, access, is_own_team: newer.is_own_team, held_messages, changes })
    }

    /// On a machine without settings, first makes the folder of a server.
    fn settings_file(&self, portable: Option<&Portable>) -> Result<PathBuf, CommandError> {
        let folder = self.machine.folder();
        if self.machine.dir.is_none() && !self.rehearsal {
            match settings_file::find(self.config.as_deref(), Wanted::DataNode) {
                Err(_) if portable.is_some() && !settings_file::is_variable_set() && !folder.has_server() => {}
                found => return found,
            }
        }
        if !folder.has_server() {
            let portable = portable.cloned().unwrap_or_else(|| Portable::default().restored(self.rehearsal));
            let plan = Plan::restored(&self.machine, portable)?;
            let _lock = folder.lock()?;
            plan.write()?;
            folder.mark_founded()?; // A failed restore must not leave a server that starts with an empty team.
        } else if self.rehearsal && !Settings::load_any(&folder.settings())?.0.outgoing.rehearsal {
            let next = "For a rehearsal, name an empty folder with --dir";
            return Err(CommandError::new(format!("{} has a real server. {next}", folder.0.display())));
        }
        Ok(folder.settings())
    }

    fn report(
        &self,
        settings: &Settings,
        config: &Path,
        last: &Summary,
        Founded { cluster, former_folder, access, held_messages, .. }: Founded,
        differing: Option<String>,
    ) {
        let server = Folder::of(config);
        let mut lines = vec![format!("{} has {}.", settings.node.data_dir.display(), describe(last))];
        lines.extend(access.report());
        lines.extend(self.sign_out.then(|| "All browser sessions and password links are revoked.".to_owned()));
        if held_messages > 0 {
            lines.push(format!("Scheduled messages that return to their authors as drafts: {held_messages}."));
        }
        lines.extend(former_folder.clone().map(|place| format!("WARNING: {}.", Leftover::former_folder(place))));
        lines.extend(differing);
        lines.push(match server {
            Some(Folder(dir)) if settings.outgoing.rehearsal => format!(
                "This is a rehearsal, which contacts nobody. Start it with `lockstep serve --dir {dir:?}`, and open {}. \
                 Delete its folder afterwards: it has all private messages.",
                settings.gateway_url()
            ),
            Some(Folder(dir)) => format!(
                "Start the server with `sudo lockstep service install --dir {dir:?}`, or with `lockstep serve --dir \
                 {dir:?}`. The other machines are forgotten: they can join again with empty folders."
            ),
            None => format!(
                "Start the data node (`lockstep node --config {}`), then the gateways.\n{OTHER_NODES}",
                config.display()
            ),
        });
        let index = last.end.index.0;
        let answer = json!({
            "cluster": cluster.to_string(),
            "index": index,
            "signed_out": self.sign_out,
            "former_folder": former_folder,
            "access_known_until": instant(access.known_until),
            "access_changes": access.changes,
            "held_messages": held_messages,
        });
        print(self.json, &answer, lines);
    }
}

/// A server that existed before the restore keeps its own settings.
fn differences(portable: &Portable, config: &Path) -> Result<Option<String>, CommandError> {
    let keys = Some(portable.differences(&Portable::of(config)?).join(", ")).filter(|keys| !keys.is_empty());
    Ok(keys.map(|keys| format!("The machine that made the backup had other values for these settings: {keys}.")))
}

fn move_into_place(draft: &Path, directory: &Path, config: &Path) -> Result<(), CommandError> {
    // A draft inside the directory keeps the node from starting with only a part of the data.
    let inside = directory.join(DRAFT);
    let created = fs::DirBuilder::new().recursive(true).mode(0o700).create(directory);
    let moved = created.and_then(|()| fs::rename(draft, &inside));
    moved.map_err(|error| CommandError::new(format!("{}: {error}; run the restore again", inside.display())))?;

    let draft = inside.as_path();
    let is_root = fs::metadata(draft).is_ok_and(|made| made.uid() == 0);
    Engine::relocate(draft, directory)?;
    remove(draft)?;
    if is_root {
        chown_tree(directory, config).map_err(|error| {
            CommandError::new(format!(
                "{}: {error}; give the directory to the user that runs the node",
                directory.display()
            ))
        })?;
    }
    Ok(())
}

/// Root gives the directory to the owner of the settings, because the node runs as that user.
fn chown_tree(path: &Path, config: &Path) -> std::io::Result<()> {
    let own = fs::symlink_metadata(path)?;
    let wanted = fs::metadata(config)?;
    if own.is_dir() {
        fs::read_dir(path)?.try_for_each(|entry| chown_tree(&entry?.path(), config))?;
    }
    if own.uid() == 0 && wanted.uid() != 0 && !path.ends_with("lost+found") {
        lchown(path, Some(wanted.uid()), Some(wanted.gid()))?;
    }
    Ok(())
}

/// From here on, the server does not start until a restore has succeeded. Its witness belongs to the former cluster.
fn clear_server(folder: &Folder, settings: &Settings, has_data: bool) -> Result<(), CommandError> {
    let mut old = vec![settings.witness.data_dir.as_path()];
    if has_data {
        old.insert(0, &settings.node.data_dir);
    }
    folder.mark_founded()?;
    if let Some(aside) = folder.set_aside(&old)? {
        complain(format_args!("lockstep: the earlier data are now in {}", aside.display()));
    }
    Ok(folder.forget_other_nodes(settings)?)
}

fn refuse_used(directory: &Path, remedy: &str) -> Result<(), CommandError> {
    // An interrupted restore may have moved its files already. Its engine moves last.
    if directory.join(DRAFT).join("engine").exists() && !directory.join("engine").exists() {
        remove(&directory.join(lockstep_actors::files::FOLDER))?;
    }
    let mut names = fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.file_name());
    match names.all(|name| name == DRAFT || name == "lost+found") {
        true => Ok(()),
        false => Err(CommandError::new(format!("{} must be empty: {remedy}", directory.display()))),
    }
}

fn remove(folder: &Path) -> Result<(), CommandError> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(CommandError::new(format!("{}: {error}", folder.display())))
        }
        _ => Ok(()),
    }
}

fn fill(settings: &Settings, draft: &Path, origin: &Origin<'_>) -> Result<Installer, CommandError> {
    remove(draft)?;
    let mut installer = Installer::begin(draft, settings.node_voter(), fresh_incarnation()?, &settings.limits())?;
    origin.install_store(&mut installer).map(|()| installer)
}

/// Removes the other machines of the former cluster, and the results of all chores. This server reports its own again.
fn forget_others(installer: &mut Installer, settings: &Settings) -> Result<(), CommandError> {
    let kv = installer.storage.kv_mut();
    let members = store::members(kv)?;
    let mut others = BTreeSet::from_iter(members.iter().filter(|one| !one.removed).map(|one| one.peer.voter.clone()));
    others.retain(|voter| *voter != settings.node_voter() && Some(voter) != settings.witness_voter().as_ref());
    others.into_iter().try_for_each(|voter| installer.append(Batch::Remove(voter)))?;
    installer.change_metadata(|_| Chores::default())
}

/// Returns the new cluster.
fn bootstrap(
    mut installer: Installer,
    settings: &Settings,
    last: &Summary,
    sign_out: bool,
) -> Result<ClusterId, CommandError> {
    // The entry is in the log from the start, so that no session works even for a moment.
    if sign_out {
        installer.operate(RecordAct { act: Act::Restore.into() }.into())?;
    }
    let view = first_view(settings, installer.incarnation, last)?;
    let cluster = view.cluster;
    write_vote(&mut installer.storage, PaxosState { view, promised: None, accepted: None })?;
    Ok(cluster)
}

fn first_view(settings: &Settings, incarnation: Incarnation, last: &Summary) -> Result<View, CommandError> {
    let cluster = u128::from_le_bytes(lockstep_setup::random()?);
    let me = NodeId(settings.node.id);
    let address = settings.node_address();
    // Event positions name a view, but no cluster. The gap in view numbers gives `reset` to clients that followed the
    // old cluster beyond the backup (`docs/internals/protocol.md`, section 13).
    let made = ViewNumber(last.head.view.0.saturating_add(VIEWS_SKIPPED));
    let reason = Reason::Restored { backup: last.head.made_at, made };
    Ok(single_node_view(ClusterId(cluster), made, me, Seat { incarnation, address }, reason))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::Writer;
    use crate::cli::data::backup::check_chain;
    use lockstep_protocol::backup::{Head, Record};
    use lockstep_protocol::log::Entry;

    #[test]
    fn root_gives_the_restored_files_to_the_owner_of_the_settings() {
        let folder = tempfile::tempdir().expect("a folder");
        let (config, file) = (folder.path().join("lockstep.toml"), folder.path().join("data/engine/LOCK"));
        fs::create_dir_all(folder.path().join("data/engine")).expect("folders");
        [&config, &file].iter().for_each(|path| fs::write(path, "").expect("a file"));
        // This fails unless root runs the test. The owner of the settings is then the test's own user.
        let _ = lchown(&config, Some(65_534), None);
        chown_tree(&folder.path().join("data"), &config).expect("changed");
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
        let mut writer = Writer::create(&files[1], &head, None).expect("a file");
        writer.put(&Record::Entries(vec![removal.clone().into()])).expect("written");
        writer.finish((removal.index, removal.hash), None).expect("written");
        check_chain(&files).expect("the backups follow each other");
        let mut installer = fill(&settings, &folder.path().join(DRAFT), &Origin::Files(&files)).expect("filled");
        let conflict = installer.name_conflict(&settings).expect("the members").expect("node 1 was removed");
        assert!(conflict.cause.ends_with("was removed from that cluster for good"), "{}", conflict.cause);
        assert!(conflict.free_id > settings.node.id, "{}", conflict.free_id);
    }
}
