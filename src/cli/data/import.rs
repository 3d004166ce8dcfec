//! `lockstep import`: brings the export of another program into a running cluster, and removes it again.
//!
//! The cluster remembers people, conversations and messages by their ids at the source. So the command can run again
//! after a crash, or with another archive, and writes only the differences.
//!
//! Reading order: `sources`, `cluster` (the requests), `prepare`, `reassign` and `plan` (all decisions, before the
//! first write), `fetch`, `writer`, `descriptions`, `personal`, `positions`, `undo`.
//!
//! Not here: the format of the archive (`lockstep_import`).

mod arguments;
pub mod cluster;
mod descriptions;
mod fetch;
mod files;
mod personal;
mod plan;
mod positions;
mod prepare;
mod reassign;
mod sources;
mod undo;
mod writer;

use crate::cli::common::progress::Phase;
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on};
use arguments::{Common, Mattermost, Slack};
use clap::{Args, Subcommand};
use cluster::{Cluster, REQUESTS_AT_ONCE, at_once};
use lockstep_chat::{Act, ChannelName, DisableUser, IMPORT_ITEMS_MAX, ImportGuests, ImportPeople, RecordImport};
use lockstep_console::output::complain;
use lockstep_import::export::Export;
use lockstep_import::report::{Mode, Report};
use lockstep_import::state::State;
use plan::Target;
use prepare::Prepared;
use std::process::ExitCode;
use tokio::sync::mpsc;
use writer::Writer;

/// The most steps that wait for the cluster.
const STEPS_MAX: usize = 4;
/// Each of these conversations has the ids of all its messages in memory.
const MARKED_AT_ONCE: usize = 32;
/// The exit code of a command that stopped.
const STOPPED: u8 = 2;

#[derive(Debug, Args)]
pub struct Import {
    #[command(subcommand)]
    command: ImportCommand,
}

#[derive(Debug, Subcommand)]
enum ImportCommand {
    /// Import a Slack export in JSON format: the zip, or the folder where it was unpacked
    ///
    /// If the export is a .tar.gz, or a zip that uses bzip2 or LZMA, unpack it first.
    Slack(Slack),
    /// Import a Mattermost bulk export: the zip, the folder where it was unpacked, or its import.jsonl
    ///
    /// For a bare import.jsonl, files are read from the directories `data` and `exported_emoji` beside it.
    Mattermost(Mattermost),
    /// List the cluster's imports
    List(undo::List),
    /// Remove the messages of an import. Accounts, and messages written in Lockstep, are kept
    Undo(undo::Undo),
}

/// The exit code is 0 if everything came, 1 with losses, and 2 if the command stopped.
pub fn run(Import { command }: &Import) -> Result<ExitCode, CommandError> {
    let ended = match command {
        ImportCommand::Slack(arguments) => block_on(sources::slack(arguments)),
        ImportCommand::Mattermost(arguments) => block_on(sources::mattermost(arguments)),
        ImportCommand::List(arguments) => undo::list(arguments).map(|()| ExitCode::SUCCESS),
        ImportCommand::Undo(arguments) => undo::undo(arguments).map(|()| ExitCode::SUCCESS),
    };
    Ok(ended.unwrap_or_else(|failure| {
        complain(format_args!("lockstep: {failure}"));
        ExitCode::from(STOPPED)
    }))
}

fn show(arguments: &Common, report: &Report, mode: Mode) -> ExitCode {
    print(arguments.json, &serde_json::to_value(report).unwrap_or_default(), report.lines(mode));
    if report.needs_confirmation() {
        complain(
            "lockstep: some usernames already have accounts here. Confirm or change them with --user or \
             --match-handles",
        );
        return ExitCode::from(STOPPED);
    }
    if report.is_complete() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

async fn import(
    cluster: &Cluster,
    mut export: Box<dyn Export>,
    prepared: Prepared,
    arguments: &Common,
) -> Result<Report, CommandError> {
    let mut writer = Writer::new(cluster);
    if arguments.dry_run {
        let moves = prepared.targets.iter().filter_map(|to| Some((to.channel.clone(), to.former.first()?.clone())));
        writer.unmoved = moves.collect();
        return messages(writer, export, prepared.channels, "comparing").await;
    }

    let state = export.state();
    if state.report.needs_confirmation() {
        return Ok(std::mem::take(&mut state.report));
    }

    cluster.record(Act::Import).await;
    people_and_conversations(cluster, &writer, state, &prepared).await?;
    descriptions::write(cluster, &prepared.targets, &mut state.report).await?;
    let report = messages(writer, export, prepared.channels, "importing").await?;

    let phase = Phase::of("marking conversations as read", prepared.targets.len());
    let mark = async |target: &Target| positions::mark_read(cluster, target).await.map(|()| phase.advance(1));
    at_once(MARKED_AT_ONCE, &prepared.targets, mark).await?;
    Ok(report)
}

/// Runs before the first new message, so that a removed member cannot read it.
async fn people_and_conversations(
    cluster: &Cluster,
    writer: &Writer<'_>,
    state: &mut State,
    Prepared { record, targets, .. }: &Prepared,
) -> Result<(), CommandError> {
    if let Some(archive) = record {
        cluster.write(RecordImport { archive: archive.clone().into() }).await?;
    }
    let (leavers, people) = (std::mem::take(&mut state.people.leavers), std::mem::take(&mut state.people.new));
    let phase = Phase::of("importing people", leavers.len() + people.len());
    // The record of a person says that the account was disabled, so it comes second.
    for user in leavers {
        cluster.write(DisableUser { user }).await?;
        phase.advance(1);
    }
    for guests in state.people.guests.chunks(IMPORT_ITEMS_MAX) {
        cluster.write(ImportGuests(ImportPeople { people: guests.to_vec() })).await?;
    }
    for people in people.chunks(IMPORT_ITEMS_MAX) {
        writer.people(people).await?;
        phase.advance(people.len());
    }
    drop(phase);
    let phase = Phase::of("importing conversations", targets.len());
    let (plain, moving): (Vec<_>, Vec<_>) = targets.iter().partition(|to| to.former.is_empty() && !to.is_taken_over);
    let as_of = state.as_of;
    at_once(REQUESTS_AT_ONCE, plain, async |target| {
        writer.conversation(target, as_of).await.map(|()| phase.advance(1))
    })
    .await?;
    for target in moving {
        writer.conversation(target, as_of).await?;
        writer.archive(&target.to_archive).await?;
        for former in &target.former {
            writer.move_messages(former, &target.channel).await?;
        }
        writer.archive(&target.to_archive).await?;
        phase.advance(1);
    }
    Ok(())
}

/// One thread reads the archive while this one writes.
async fn messages(
    mut writer: Writer<'_>,
    mut export: Box<dyn Export>,
    channels: Vec<(String, Option<ChannelName>)>,
    verb: &str,
) -> Result<Report, CommandError> {
    let (total, unit) = export.size();
    let phase = Phase::of(format!("{verb} {unit}"), total);
    writer.is_outdated = export.state().is_outdated;
    export.state().done = phase.done.clone();
    let (sender, mut steps) = mpsc::channel(STEPS_MAX);
    let reading = std::thread::spawn(move || export.run(&channels, &mut |step| sender.blocking_send(step).ok()));
    while let Some(step) = steps.recv().await {
        writer.take(step).await?;
    }
    writer.flush_all().await?;
    let report = reading.join().ok().flatten().map(|report| writer.complete(report));
    report.filter(Report::adds_up).ok_or_else(|| CommandError::new("the import missed some messages; run it again"))
}
