//! `lockstep prepare-stop` keeps the view while all machines stop. Otherwise the view shrinks with each
//! machine, and only the last ones to stop can start the cluster again.

use super::members::{Target, served};
use crate::cli::common::operator::Operator;
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_actors::Node;
use lockstep_actors::gateway::{ClusterReport, GatewayHandle};
use lockstep_console::output::say;
use lockstep_protocol::ids::{Peer, ViewNumber};
use lockstep_protocol::operator::{OperatorRequest, SHUTDOWN_MS};
use lockstep_protocol::outlook::MachineTolerance;
use lockstep_protocol::view::View;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Cancel the preparation
    #[arg(long)]
    end: bool,
    #[command(flatten)]
    target: Target,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    say(block_on(async {
        let operator = Operator::of(&arguments.target)?;
        if arguments.end { end(&operator).await } else { prepare(&operator).await }
    })?);
    Ok(ExitCode::SUCCESS)
}

async fn prepare(operator: &Operator) -> Result<String, CommandError> {
    let report = operator.report_when(|report| served(report).is_some()).await;
    let view = served(&report).ok_or_else(|| CommandError::unavailable(&report))?;
    if let Err(failure) = keep(operator, &view).await {
        drop(end(operator).await); // A node that misses this forgets the preparation by itself.
        return Err(CommandError::new(format!("{failure}. Nothing is prepared; repeat the command")));
    }
    Ok(format!(
        "Stop the machines within {} minutes, in any order. The chat stops with the first one. {}.\nTo cancel, run \
         `lockstep prepare-stop --end`.",
        SHUTDOWN_MS / 60_000,
        needed_for_start(&report, &view)
    ))
}

async fn keep(operator: &Operator, view: &View) -> Result<(), CommandError> {
    for Peer { voter, address, .. } in view.replica_peers() {
        operator.notify_node(&voter, &address, OperatorRequest::PrepareShutdown { on: true }).await?;
    }
    // A new view ends the preparation.
    let is_kept = served(&operator.gateway.cluster().await).is_some_and(|now| now.number == view.number);
    is_kept.then_some(()).ok_or_else(|| CommandError::new("the view has changed meanwhile"))
}

async fn end(operator: &Operator) -> Result<String, CommandError> {
    let report = operator.gateway.cluster().await;
    let mut notified = Vec::new();
    for node in report.reports().filter(|node| node.me.voter.node().is_some()) {
        operator.notify_node(&node.me.voter, &node.me.address, OperatorRequest::PrepareShutdown { on: false }).await?;
        notified.push(node.me.voter.to_string());
    }
    if notified.is_empty() {
        return Err(CommandError::unavailable(&report));
    }
    Ok(format!("The preparation has ended at {}. The cluster goes on without stopped machines.", notified.join(", ")))
}

/// Runs the stop of a server. Warns if the other machines have stopped before it, without a preparation.
pub async fn warn_of_last_copy(node: Option<Node>, stop: impl Future<Output = ()>) {
    let Some(node) = node else { return stop.await };
    let (status, ()) = tokio::join!(node.status(), stop);

    let me = node.me();
    let has_others = status.is_some_and(|status| status.members.data_addresses().any(|other| other != me.address));
    let is_last = node.leading(ViewNumber(0)).view.is_some_and(|view| view.replicas.len() == 1 && view.lists(me));
    if has_others && is_last {
        log::warn!("this machine has the only current copy of the data. The others cannot start the chat without it");
    }
}

fn needed_for_start(report: &ClusterReport, view: &View) -> String {
    let (live, copies_min) = report.live_voters(view);
    let machines = MachineTolerance::new(view, &live, copies_min);
    match machines {
        Some(MachineTolerance { count, at_once, .. }) if at_once > 0 => {
            format!("Afterwards, any {} of the {count} machines can start the chat", count - at_once)
        }
        Some(MachineTolerance { needed, .. }) => format!(
            "WARNING: afterwards, the chat needs {}. If a machine is missing or set aside now, cancel the \
             preparation, and repeat it when `lockstep status` says `healthy`",
            needed.join(" and ")
        ),
        None => "Afterwards, start all of them".to_owned(),
    }
}
