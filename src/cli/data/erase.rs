//! `lockstep erase`: makes every data node remove deleted data from its disk now, and waits for them.
//!
//! Not here: the erasing itself (`storage/eraser.rs` in the crate `actors`).

mod backups;
mod channels;
pub mod leftovers;
mod replaced;

use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::{NODE_TIMEOUT, Operator, POLL_INTERVAL};
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{print, safe};
use clap::Args;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_chat::{Act, RecordAct};
use lockstep_gateway::service::files::bucket::BucketChoice;
use lockstep_protocol::ids::{NodeId, Timestamp};
use lockstep_protocol::status::Role;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::time::{Duration, Instant};

const BACKUPS: &str =
    "Backup files and exports keep what they hold. Make a new full backup, and delete the earlier ones.";

#[derive(Debug, Args)]
pub struct Arguments {
    #[command(flatten)]
    config: SettingsFile,
    /// How long to wait for the data nodes. They continue erasing after the timeout
    #[arg(long = "patience", value_name = "SECONDS", default_value_t = 3_600)]
    timeout: u64,
    /// Also fail if deleted data may remain elsewhere, such as in the backups or in a former folder of the bucket
    #[arg(long)]
    strict: bool,
    /// Afterwards, make a new backup at the location of `lockstep set backups`, and permanently delete this cluster's
    /// earlier ones
    #[arg(long)]
    delete_earlier_backups: bool,
    /// Print the result as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum State {
    Erased,
    Working,
    Absent,
    Failed(String),
}

impl State {
    fn of(report: &ClusterReport, id: NodeId, request: Timestamp) -> Self {
        let node = report.reports().find(|node| node.me.voter.node() == Some(id));
        let Some(maintenance) = node.and_then(|node| node.maintenance.as_ref()) else { return Self::Absent };
        match &maintenance.erase_failure {
            _ if maintenance.backlog.as_ref().is_some_and(|backlog| backlog.erased >= request) => Self::Erased,
            Some(failure) if failure.request >= request => Self::Failed(safe(&failure.reason)),
            _ if node.is_some_and(|node| node.status.role == Role::Drained) => Self::Absent,
            Some(_) | None => Self::Working,
        }
    }

    fn name(&self) -> &'static str {
        match self {
            Self::Erased => "erased",
            Self::Working => "working",
            Self::Absent => "absent",
            Self::Failed(_) => "failed",
        }
    }

    fn text(&self) -> String {
        match self {
            Self::Erased => "erased".to_owned(),
            Self::Working => "NOT DONE YET. Run this command again later".to_owned(),
            Self::Absent => {
                "NOT ERASED: it is absent, and erases before it joins again. If it is gone for good, destroy its \
                             disk, and run `lockstep remove`"
                    .to_owned()
            }
            Self::Failed(reason) => format!("NOT ERASED: {reason}. Then run this command again"),
        }
    }
}

pub async fn run(arguments: Arguments) -> Result<ExitCode, CommandError> {
    let timeout = Duration::from_secs(arguments.timeout);
    let config = arguments.config.find()?;
    let operator = Operator::new(&config, timeout.min(Duration::from_secs(60)))?;
    if arguments.delete_earlier_backups {
        arguments.confirmation.require(backups::effect(&operator).await?.as_slice()).await?;
    }

    let deleted = replaced::offer_to_delete(&config, &arguments.confirmation).await?;
    let kept_channels = channels::offer_to_erase(&operator, &arguments.confirmation).await?;

    let request = operator.write(RecordAct { act: Act::Erase.into() }).await?;
    let states = wait(&operator, request, timeout).await;
    let bucket = sweep_bucket(&operator).await.err().map(|failure| safe(&failure.text));
    let deletion = if arguments.delete_earlier_backups { Some(backups::delete_earlier(&operator).await) } else { None };
    let are_backups_new = deletion == Some(Ok(()));
    let backups_failure = deletion.and_then(Result::err).map(|failure| safe(&failure.text));
    let mut leftovers = leftovers::all(&operator, &config, are_backups_new).await;
    // The report of this machine's node may be older than the deletion.
    leftovers.retain(|leftover| !deleted.contains(&leftover.place));
    let has_remainder =
        bucket.is_some() || !kept_channels.is_empty() || leftovers.iter().any(|leftover| leftover.is_replaced_data);
    leftovers.extend(kept_channels);

    let is_erased = !has_remainder && !states.is_empty() && states.values().all(|state| *state == State::Erased);
    let nodes = Vec::from_iter(
        states.iter().map(|(id, state)| json!({ "id": id, "state": state.name(), "detail": state.text() })),
    );
    let head = if is_erased {
        "Deleted texts and files are erased from all data nodes."
    } else if has_remainder {
        "NOT EVERYTHING is erased."
    } else {
        "NOT ALL data nodes have erased."
    };
    let lines = states.iter().map(|(id, state)| format!("node {id}: {}", state.text()));
    let lines = std::iter::once(head.to_owned())
        .chain(lines)
        .chain(bucket.iter().map(|why| format!("NOT ERASED: {why}")))
        .chain(deleted.iter().map(|folder| format!("The folder {} is deleted.", safe(folder))))
        .chain(are_backups_new.then(|| "This cluster's earlier nightly backups are deleted.".to_owned()))
        .chain(backups_failure.iter().map(|why| format!("The earlier backups are NOT DELETED: {why}")))
        .chain(leftovers.iter().map(|leftover| format!("NOT CLEANED: {leftover}")))
        .chain([BACKUPS.to_owned()]);
    let answer = json!({
        "erased": is_erased,
        "nodes": nodes,
        "bucket_failure": bucket,
        "backups_failure": backups_failure,
        "leftovers": leftovers,
    });
    print(arguments.json, &answer, lines);

    let is_enough = is_erased && backups_failure.is_none() && (leftovers.is_empty() || !arguments.strict);
    Ok(if is_enough { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

async fn sweep_bucket(operator: &Operator) -> Result<(), CommandError> {
    let service = operator.service();
    let choice: BucketChoice = service.read_metadata().await?;
    if choice.settings.is_some() {
        service.bucket(&choice)?.sweep(choice.phase).await?;
    }
    Ok(())
}

/// A node counts as absent only after it was silent for a while, because one report may be late.
async fn wait(operator: &Operator, request: Timestamp, timeout: Duration) -> BTreeMap<NodeId, State> {
    let begun = Instant::now();
    let mut states = BTreeMap::new();
    let mut busy_at = begun;
    loop {
        let report = operator.gateway.cluster().await;
        let members = report.members().into_iter().flat_map(|members| members.iter().filter(|member| !member.removed));
        for id in
            BTreeSet::from_iter(members.filter_map(|member| member.peer.voter.node()).chain(states.keys().copied()))
        {
            let known = states.entry(id).or_insert(State::Working);
            if *known != State::Erased {
                *known = State::of(&report, id, request);
            }
        }
        if states.values().any(|state| *state == State::Working) {
            busy_at = Instant::now();
        }
        let is_settled =
            !states.is_empty() && states.values().all(|state| matches!(state, State::Erased | State::Failed(_)));
        if is_settled || busy_at.elapsed() >= NODE_TIMEOUT || begun.elapsed() >= timeout {
            return states;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
