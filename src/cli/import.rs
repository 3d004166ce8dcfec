//! `lockstep import slack`: brings Slack's export archive into a running cluster.
//!
//! The cluster remembers each message by its channel and `ts` at Slack. So the command can run again after a crash, or
//! with a newer archive, and adds only new messages. One thread reads the archive while another one writes.
//!
//! Not here: the format of the archive (`crate::archive`).

mod cluster;

use super::terminal::print;
use super::{Failure, block_on};
use crate::api::caller;
use crate::api::conversations::direct_name;
use crate::archive::channels::{self, Kind, Source};
use crate::archive::files::Files;
use crate::archive::names::Names;
use crate::archive::people::label;
use crate::archive::report::Report;
use crate::archive::walk::{Step, Walk};
use clap::{Args, Subcommand};
use cluster::Cluster;
use lockstep_lab::output::complain;
use lockstep_lab::typed_path;
use lockstep_protocol::operation::{BeginImport, ChannelName, Outcome, Refusal, UserName};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// The most steps that wait for the cluster.
const STEPS_MAX: usize = 4;
/// The shortest pause between two lines about the progress.
const PROGRESS: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub struct Import {
    #[command(subcommand)]
    format: Format,
}

#[derive(Debug, Subcommand)]
enum Format {
    /// An export of Slack, as JSON: the zip, or the folder where it was unpacked
    Slack(Slack),
}

#[derive(Debug, Args)]
struct Slack {
    /// The archive
    #[arg(value_parser = typed_path())]
    archive: PathBuf,
    /// The settings file of any node or gateway, for the seeds and the secret
    #[arg(long, value_name = "FILE", required_unless_present = "dry_run", value_parser = typed_path())]
    config: Option<PathBuf>,
    /// Show a preview, without a cluster
    #[arg(long)]
    dry_run: bool,
    /// The user who made the export, and gets its stars
    #[arg(long, value_name = "HANDLE")]
    stars_of: Option<String>,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

/// Imports an archive. The exit code is 0 if everything came, 1 with losses, and 2 if the import stopped.
pub fn run(Import { format: Format::Slack(arguments) }: &Import) -> Result<ExitCode, Failure> {
    let report = match block_on(import(arguments)) {
        Ok(report) => report,
        Err(failure) => {
            complain(format_args!("lockstep: {failure}"));
            return Ok(ExitCode::from(2));
        }
    };
    print(arguments.json, &serde_json::to_value(&report).unwrap_or_default(), report.lines(arguments.dry_run));
    Ok(if report.is_complete() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

async fn import(Slack { archive, config, dry_run, stars_of, .. }: &Slack) -> Result<Report, Failure> {
    let files = Files::open(archive).map_err(|error| Failure::new(format!("{} {error}", archive.display())))?;
    let (mut walk, mut names) = (Walk::new(files), Names::default());
    let sources = channels::read(&mut walk);
    walk.stars_of = stars_of.as_deref().map(|handle| listed_user(&walk, handle)).transpose()?;
    let mut cluster = Cluster::new(config.as_deref().filter(|_| !dry_run))?;
    cluster.take(Step::People(std::mem::take(&mut walk.people.new))).await?;
    let mut channels = Vec::new();
    for source in sources {
        if let Some(channel) = begin(&cluster, &source, &mut names, &mut walk.report).await? {
            walk.report.channels += 1;
            walk.report.private += u64::from(channel.is_private());
            walk.ids.channels.insert(source.id, channel.clone());
            channels.push((source.folder, channel));
        }
    }
    let (sender, mut steps) = mpsc::channel(STEPS_MAX);
    let reading = std::thread::spawn(move || walk.run(&channels, &sender));
    let mut reported_at = Instant::now();
    while let Some(step) = steps.recv().await {
        cluster.take(step).await?;
        if reported_at.elapsed() > PROGRESS {
            complain(format_args!("{} messages so far", cluster.messages()));
            reported_at = Instant::now();
        }
    }
    let report = reading.join().ok().flatten().map(|report| cluster.complete(report));
    report.filter(Report::adds_up).ok_or_else(|| Failure::new("the import missed some messages; run it again"))
}

fn listed_user(walk: &Walk, handle: &str) -> Result<UserName, Failure> {
    let user = walk.ids.users.values().find(|user| user.as_str() == handle.trim_start_matches('@'));
    let unknown = || Failure::new(format!("--stars-of: the archive has no user {handle}; take a name from users.json"));
    user.cloned().ok_or_else(unknown)
}

/// A random name for a private channel.
fn private_name() -> Result<ChannelName, Failure> {
    Ok(ChannelName::of_private(caller::random().map_err(|error| Failure::new(error.to_string()))?))
}

/// Finds or creates the cluster's conversation for `source`. None if it is left out.
async fn begin(
    cluster: &Cluster,
    source: &Source,
    names: &mut Names,
    report: &mut Report,
) -> Result<Option<ChannelName>, Failure> {
    let mut origin = source.origin.clone();
    let mut channel = match source.kind {
        Kind::Public => names.channel(&source.folder, &source.id)?,
        Kind::Direct => direct_name(&origin.members),
        Kind::Private => private_name()?,
    };
    let channel = loop {
        if !channel.is_direct() && channel.as_str() != source.folder && origin.details.title.is_none() {
            origin.details.title = label(&source.title);
        }
        match cluster.write(BeginImport { channel: channel.clone(), origin: origin.clone().into() }).await? {
            Ok(Some(Outcome::Channel { channel, .. })) => break channel.name,
            Ok(_) => break channel,
            Err(Refusal::ChannelTaken(_)) if channel.is_private() => channel = private_name()?,
            Err(Refusal::ChannelTaken(_)) => channel = names.channel(&source.folder, &source.id)?,
            Err(refusal) => {
                report.lose(&format!("conversation that is left out: {refusal}"), &source.folder);
                return Ok(None);
            }
        }
    };
    if source.kind == Kind::Public && channel.as_str() != source.folder {
        report.renamed.insert(format!("#{}", source.folder), format!("#{channel}"));
    } else if source.kind == Kind::Direct && !channel.is_direct() {
        report.renamed.insert(source.folder.clone(), format!("the private channel \"{}\"", source.title));
    }
    Ok(Some(channel))
}
