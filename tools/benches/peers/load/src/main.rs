//! `load` runs the same workloads against Lockstep and its peers, and measures all with the same code.
//!
//! `tools/benches/peers/run.sh` starts the servers, and calls this program once for each figure. A figure is one line of
//! JSON, and `tools/figures` turns these lines into a table. Each peer's module defines its requests and its number of
//! connections.

#![forbid(unsafe_code)]

mod args;
mod etcd;
mod failover;
mod http;
mod index;
mod lockstep;
mod measure;
mod ports;
mod postgres;
mod primary;
mod sockets;
mod usage;
mod work;

use std::io::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use clap::Parser as _;
use serde::Serialize;

use args::{Args, Cluster, Command, Target};
use measure::{Outcome, measure};

fn main() -> Result<()> {
    match Args::parse().command {
        Command::Run(run) => {
            let outcome = runtime(run.threads)?.block_on(measure_target(&run))?;
            append(&run.out, &outcome)
        }
        Command::Fill { target, cluster } => runtime(1)?.block_on(fill(target, &cluster)),
        Command::Primary { target, cluster } => runtime(1)?.block_on(primary::print(target, &cluster)),
        Command::Failover { target, cluster, pid, round, out } => {
            append(&out, &runtime(1)?.block_on(failover::measure(target, &cluster, pid, round))?)
        }
        Command::Index { at } => runtime(1)?.block_on(index::until_current(&at)),
        Command::Ports { count } => ports::print(count),
    }
}

/// One thread is usually best, because the servers share the cores. `run.sh` sets the exceptions.
fn runtime(threads: usize) -> Result<tokio::runtime::Runtime> {
    let mut builder = match threads {
        1 => tokio::runtime::Builder::new_current_thread(),
        _ => tokio::runtime::Builder::new_multi_thread(),
    };
    if threads > 1 {
        builder.worker_threads(threads);
    }
    builder.enable_all().build().context("the runtime does not start")
}

async fn fill(target: Target, cluster: &Cluster) -> Result<()> {
    match target {
        Target::Lockstep | Target::Unkept | Target::Sockets => lockstep::fill(cluster).await,
        Target::Etcd => etcd::fill(cluster).await,
        Target::Postgres => postgres::fill(cluster).await,
    }
}

async fn measure_target(run: &args::Run) -> Result<Outcome> {
    let (cluster, target) = (&run.cluster, run.target);
    let connections = run.connections.unwrap_or_else(|| target.connections(run.clients)).clamp(1, run.clients);
    match target {
        Target::Lockstep | Target::Unkept => {
            measure(run, async |count, _| lockstep::connect(cluster, count, target).await).await
        }
        Target::Sockets => measure(run, async |count, _| sockets::connect(cluster, count, connections).await).await,
        Target::Etcd => measure(run, async |count, _| etcd::connect(cluster, count, connections).await).await,
        Target::Postgres => measure(run, async |count, work| postgres::connect(cluster, count, work).await).await,
    }
}

/// Adds one line to the file of figures.
fn append(path: &Path, figure: &impl Serialize) -> Result<()> {
    let line = serde_json::to_string(figure)?;
    let mut file = std::fs::OpenOptions::new().create(true).append(true).open(path)?;
    writeln!(file, "{line}").with_context(|| format!("{}: cannot be written", path.display()))
}
