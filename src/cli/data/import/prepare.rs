//! Compares an archive and the operator's choices with the cluster. Writes nothing, so a preview is the same.

use super::arguments::Common;
use super::cluster::{Cluster, at_once};
use super::plan::{Planner, Target};
use super::reassign;
use crate::cli::common::CommandError;
use crate::cli::common::progress::Phase;
use crate::cli::common::terminal::safe;
use lockstep_chat::{ChannelName, FoundGroup, ImportLink, ImportedArchive, ImportedPerson, Reach, UserName};
use lockstep_console::output::complain;
use lockstep_import::export::{Earlier, Export, Histories, Kind, Source, split};
use lockstep_import::names::label;
use lockstep_import::report::Program;
use lockstep_import::state::State;
use lockstep_import::state::people::{Directory, Person};
use lockstep_protocol::ids::Timestamp;
use lockstep_slack::methods::TEAM;
use std::collections::{BTreeMap, BTreeSet};

const HISTORIES_AT_ONCE: usize = 8;

pub struct Prepared {
    /// None if this run continues or repeats the latest import of its workspace.
    pub record: Option<ImportedArchive>,
    pub targets: Vec<Target>,
    /// The name of each conversation, with its channel unless it is left out.
    pub channels: Vec<(String, Option<ChannelName>)>,
}

/// Shows the earlier imports to the reader, and returns their conversations and people.
async fn recognize(
    cluster: &Cluster,
    export: &mut dyn Export,
) -> Result<(Vec<ImportLink>, Vec<ImportedPerson>), CommandError> {
    let links = cluster.links().await?;
    let report = &export.state().report;
    let own = links.iter().filter(|link| !report.program.has_ids() && split(&link.source).0 == report.workspace);
    let private = Vec::from_iter(own.clone().filter(|link| link.channel.is_generated() && link.is_current));
    let read = async |link: &ImportLink| cluster.imported(&link.channel).await.map(|all| (link.source.clone(), all));

    // During a move, two conversations have the messages of one source.
    let mut histories = Histories::new();
    for (source, messages) in at_once(HISTORIES_AT_ONCE, own, read).await? {
        let history = histories.entry(source).or_default();
        history.extend(messages.into_iter().map(|(posted_at, _)| posted_at));
        history.sort_unstable();
        history.dedup();
    }

    let mut own_readers = BTreeMap::new();
    for ImportLink { source, channel, .. } in private {
        if histories[source].is_empty() && cluster.has_messages(channel).await? {
            let readers = [cluster.members(channel, false).await?, cluster.members(channel, true).await?];
            own_readers.insert(source.clone(), readers.concat());
        }
    }

    let earlier = Earlier { links, people: cluster.people().await?, histories, own_readers };
    export.recognize(&earlier).map_err(CommandError::new)?;
    Ok((earlier.links, earlier.people))
}

pub async fn prepare(cluster: &Cluster, export: &mut dyn Export, arguments: &Common) -> Result<Prepared, CommandError> {
    let (links, imported) = recognize(cluster, export).await?;
    let archives = cluster.archives().await?;

    let people = export.people();
    let state = export.state();
    let workspace = state.report.workspace.clone();
    let own: Vec<_> = links.iter().filter(|link| split(&link.source).0 == workspace).collect();
    let earlier = archives.iter().map(|(_, archive)| archive).filter(|archive| archive.workspace.as_str() == workspace);
    let times = own.iter().filter_map(|link| link.progress.map(|progress| progress.as_of).or(link.newest));
    let newest = earlier.clone().map(|archive| archive.as_of).chain(times).max().unwrap_or_default();
    let this = archive_record(state, arguments);
    let record = this.clone().filter(|record| earlier.clone().next_back() != Some(record));
    if workspace != TEAM {
        // Of equally old archives, this takes the one that was imported last.
        let latest = earlier.filter(|archive| Some(*archive) != this.as_ref()).max_by_key(|archive| archive.as_of);
        state.report.notes.extend(order_note(state.as_of, newest, latest, arguments.newest));
    }
    if arguments.newest {
        state.as_of = state.as_of.max(Timestamp(newest.0.saturating_add(1)));
    }
    let is_outdated = state.as_of < newest;
    state.is_outdated = is_outdated;
    state.file_bytes_max = cluster.file_limits().await?.max_file_bytes;
    let has_import_without_ids = own.iter().any(|link| link.progress.is_none_or(|one| one.linked_at == Timestamp(0)));
    let program = state.report.program;
    let directory = directory(cluster, program, people.as_slice(), arguments).await?;
    let imported = imported.into_iter().map(|person| (person.source.clone(), person)).collect();
    state.find_accounts(&people, Directory { imported, is_outdated, has_import_without_ids, ..directory });

    let sources = export.conversations();
    let state = export.state();
    if !is_outdated && workspace != TEAM {
        note_missing(state, &own, &sources);
    }
    let is_newest = state.as_of > newest;
    reassign::check(cluster, state, &own, &sources, is_newest).await?;
    let chosen = chosen_channels(program, &sources, arguments)?;
    let mut planner = Planner::new(cluster, &links, &chosen, state.as_of, &mut state.report).await?;
    let phase = Phase::of("comparing conversations", sources.len());
    planner.look_ahead(&sources).await?;
    let mut targets = Vec::new();
    let mut channels = Vec::new();
    for source in sources {
        let target = planner.plan(&source).await?;
        let channel = target.as_ref().map(|target| target.channel.clone());
        state.ids.channels.extend(channel.clone().map(|channel| (source.id, channel)));
        channels.push((source.name, channel));
        let Source { description, read_until, .. } = source;
        targets.extend(target.map(|target| Target { description, read_until, ..target }));
        phase.advance(1);
    }
    drop(phase);

    let losses = planner.losses;
    state.report.notes.extend(losses.clone());
    if !arguments.dry_run && !state.report.needs_confirmation() {
        arguments.confirmation.require(&losses).await?;
        state.report.taken_channel_lines().for_each(|line| complain(format_args!("lockstep: {}", safe(&line))));
    }
    Ok(Prepared { record, targets, channels })
}

/// Explains an order of archives that `--newest` decides, or could decide. `newest` is the time that the cluster
/// follows, and `latest` is the other archive with the newest content.
fn order_note(
    as_of: Timestamp,
    newest: Timestamp,
    latest: Option<&ImportedArchive>,
    is_declared: bool,
) -> Option<String> {
    const KEPT: &str = "so known conversations keep their members and privacy";
    match latest {
        // `name` has the newest content, but an earlier `--newest` may have overruled it. So it is not recommended.
        Some(ImportedArchive { name, as_of: other, .. }) if is_declared && *other >= as_of => Some(format!(
            "--newest overrules the members and the privacy of all earlier archives, also of {name}. To take that back, \
             import the archive that has the right members with --newest"
        )),
        _ if is_declared || as_of >= newest => None,
        Some(other) if other.as_of <= as_of && other.as_of < newest => Some(format!(
            "An import with --newest outranks this archive, {KEPT}. If that was a mistake, add --newest to this one"
        )),
        Some(_) | None => {
            Some(format!("This archive is older than an earlier one, {KEPT}. If it is the newest, add --newest"))
        }
    }
}

fn archive_record(state: &State, Common { archive, .. }: &Common) -> Option<ImportedArchive> {
    let name = archive.file_name().and_then(|name| label(&name.to_string_lossy())).or_else(|| label("archive"))?;
    Some(ImportedArchive { workspace: label(&state.report.workspace)?, name, as_of: state.as_of })
}

/// The accounts and the groups of the cluster.
async fn accounts(cluster: &Cluster) -> Result<Directory, CommandError> {
    let profiles = cluster.profiles().await?;
    let mut directory = Directory::default();
    let guests = profiles.iter().filter(|profile| profile.attributes.reach == Some(Reach::Guest));
    directory.guests = cluster.has_accounts().await?.then(|| guests.map(|guest| guest.account.user.clone()).collect());
    let users = Vec::from_iter(profiles.iter().map(|profile| profile.account.user.clone()));
    directory.addresses = cluster.addresses(&users).await?;

    for FoundGroup { group, .. } in cluster.groups().await? {
        directory.groups.extend(group.handles().map(|handle| (handle.to_string(), group.key.clone())));
    }
    for profile in profiles {
        directory.attributes.insert(profile.account.user.clone(), profile.attributes);
        directory.accounts.insert(profile.account.user.clone(), profile.account);
    }
    Ok(directory)
}

async fn directory(
    cluster: &Cluster,
    program: Program,
    people: &[Person],
    arguments: &Common,
) -> Result<Directory, CommandError> {
    let mut directory = accounts(cluster).await?;
    for (theirs, ours) in &arguments.user {
        let wrong = |problem: &str| CommandError::new(format!("--user {theirs}={ours}: {problem}"));
        if !people.iter().any(|person| [&person.id, &person.handle].contains(&theirs)) {
            return Err(wrong(&format!(
                "the archive has no such user; take a name or an id from {}",
                program.users_file()
            )));
        }
        if [UserName::operator(), UserName::webhook()].iter().any(|reserved| reserved.as_str() == ours) {
            return Err(wrong("this username is reserved; choose another one"));
        }
        let existing = UserName::new(ours).ok().filter(|user| directory.accounts.contains_key(user));
        let user = existing.map_or_else(|| UserName::handle(ours), Ok).map_err(|invalid| wrong(&invalid.reason))?;
        if directory.groups.contains_key(user.as_str()) {
            return Err(wrong("a group has this name; choose another one"));
        }
        directory.chosen.insert(theirs.clone(), user);
    }
    Ok(Directory { matches_handles: arguments.match_handles, ..directory })
}

fn chosen_channels(
    program: Program,
    sources: &[Source],
    arguments: &Common,
) -> Result<BTreeMap<String, ChannelName>, CommandError> {
    let mut chosen = BTreeMap::new();
    for (theirs, ours) in &arguments.channel {
        let wrong = |problem: &str| CommandError::new(format!("--channel {theirs}={ours}: {problem}"));
        let named: Vec<_> = sources.iter().filter(|source| [&source.id, &source.name].contains(&theirs)).collect();
        let [Source { kind: Kind::Public, id, .. }] = named[..] else {
            return Err(wrong(&format!("the first name must be {}", program.channel_rule())));
        };
        let channel = ChannelName::new(ours).map_err(|invalid| wrong(&invalid.reason))?;
        if channel.is_generated() || chosen.values().any(|other| *other == channel) {
            return Err(wrong("the second name must be a public channel that takes no other channel of the archive"));
        }
        chosen.insert(id.clone(), channel);
    }
    Ok(chosen)
}

/// An export of public channels does not tell whether a missing one was deleted or made private.
fn note_missing(state: &mut State, links: &[&ImportLink], sources: &[Source]) {
    let program = state.report.program;
    let listed: BTreeSet<_> = sources.iter().map(|source| &source.origin.source).collect();
    let public = links.iter().filter(|link| link.is_current && !link.is_removed && !link.channel.is_generated());
    for ImportLink { channel, .. } in public.filter(|link| !listed.contains(&link.source)) {
        let note =
            format!("#{channel} is not in this archive, and stays public. It may be private or deleted at {program}");
        state.report.notes.push(note);
    }
}
