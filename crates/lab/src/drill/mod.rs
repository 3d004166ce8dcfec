//! `lockstep drill`: starts a cluster, injects one fault after another under load, and checks that every promise was
//! kept.
//!
//! The cluster is like that of `lockstep demo`, with its own directory and loopback ports, and relays between the
//! processes. Clients post, star and read through all gateways, and every call is recorded. Other clients follow all
//! events. After each fault, every gateway must answer new writes within a time limit. At the end, the drill compares
//! the data of all gateways, and checks that the record is linearizable.
//!
//! Probations last at most 3 s, so that the next fault can follow soon. The nodes keep no disk reserve, so that a full
//! disk makes their writes fail.
//!
//! Reading order: `fault` and `nemesis` (faults), `cluster`, `links`, `disk` and `watch` (the cluster), `history`,
//! `answer` and `client` (the load and its record), `followers` (events), `accounts` and `guests` (a cluster with accounts),
//! `wire`, `scribe` (deletions, threads, extras and mentions), `alerts` (S9), `checker`, `stage` (the steps of a drill),
//! `finale`, `report` and `page`.
//!
//! Exit codes: 0 passed, 1 failed, 2 could not run.

mod accounts;
mod alerts;
mod answer;
mod checker;
mod client;
mod cluster;
mod disk;
mod fault;
mod finale;
mod followers;
mod guests;
mod history;
pub mod links;
mod nemesis;
mod page;
mod report;
mod scribe;
mod stage;
pub(crate) mod watch;
mod wire;

use crate::LabError;
use crate::local::layout::{GATEWAYS_MAX, Layout, NODES_MAX};
use crate::local::{lock, make_dir, refuse_survivors, write_secret};
use crate::random_hex;
use clap::Args;
use cluster::Cluster;
use fault::{KINDS, Kind};
use lockstep_chat::OPEN_ALERTS_MAX;
use lockstep_console::output::{complain, say, until_gone, write};
use lockstep_console::{Stops, typed_path};
use report::Report;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

/// The default of `--dir`.
const DIR: &str = "lockstep-drill";
/// This file marks a directory whose contents the next drill may delete.
const MARK: &str = "drill";
const EXIT_NOT_RUN: u8 = 2;

/// The options of a drill.
#[derive(Debug, Args)]
pub struct Arguments {
    /// How long to inject faults. The last fault and the final check take extra time
    #[arg(long, default_value_t = 5.0)]
    minutes: f64,
    /// The faults to inject, separated by commas [default: all but kill-primary, pause-primary and pause-gateway]
    ///
    /// The faults are kill, kill-several, kill-all, pause, stutter, cut, cut-one-way, delay, loss, slow-disk,
    /// failed-flush, full-disk, join, wipe, kill-gateway, rolling-restart, kill-primary, pause-primary and
    /// pause-gateway. full-disk needs root, and is skipped otherwise.
    #[arg(long, value_name = "LIST", value_delimiter = ',', value_parser = Kind::parse)]
    faults: Vec<Kind>,
    /// Stop after this many faults, even if time remains
    #[arg(long)]
    rounds: Option<u32>,
    /// The seed for the order of the faults [default: a random one, shown in the report]
    #[arg(long)]
    seed: Option<u64>,
    /// The directory for the drill's files. The files of an earlier drill in it are deleted
    #[arg(long, default_value = DIR, value_parser = typed_path())]
    dir: PathBuf,
    /// The number of data nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(2..i64::from(NODES_MAX)))]
    data_nodes: u32,
    /// The number of gateways
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=i64::from(GATEWAYS_MAX)))]
    gateways: u32,
    /// The number of clients
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u32).range(1..=200))]
    clients: u32,
    /// How soon after the end of a fault new writes must succeed through every gateway
    #[arg(long, value_name = "SECONDS", default_value_t = 10.0)]
    limit: f64,
    /// Require sign-in: all clients use tokens, and the drill checks that former members cannot read a private channel
    #[arg(long)]
    accounts: bool,
    /// Also send this many alerts with three steps each, and acknowledge a third of them. A step may be late by --limit
    /// plus 5 s. Implies --accounts
    #[arg(long, value_name = "COUNT", value_parser = clap::value_parser!(u32).range(1..=OPEN_ALERTS_MAX as i64))]
    alerts: Option<u32>,
    /// Print the report as JSON
    #[arg(long)]
    json: bool,
}

/// The validated options of a drill. [`Arguments`] describes them.
pub struct Plan {
    kinds: Vec<Kind>,
    lasts: Duration,
    rounds: u32,
    seed: u64,
    clients: u32,
    limit: Duration,
    has_accounts: bool,
    alerts: Option<u32>,
    /// Prints no progress.
    quiet: bool,
}

/// Runs a drill and prints the report. Fails if a promise was broken.
pub fn run(arguments: &Arguments) -> ExitCode {
    match drill(arguments) {
        Ok(report) => tell(arguments, &report),
        Err(failure) => {
            complain(format_args!("lockstep: the drill could not be run: {failure}"));
            ExitCode::from(EXIT_NOT_RUN)
        }
    }
}

fn drill(arguments: &Arguments) -> Result<Report, LabError> {
    let plan = plan(arguments)?;
    make_dir(&arguments.dir)?;
    let dir = arguments.dir.canonicalize().map_err(|e| LabError::new(format!("{}: {e}", arguments.dir.display())))?;
    let layout = Layout::new(&dir, arguments.data_nodes, arguments.gateways, 0);
    let _lock = lock(&layout)?;
    refuse_survivors(&layout)?;
    clear(&layout)?;
    write_secret(&layout.secret())?;
    actix_rt::System::new().block_on(async {
        let mut cluster = Cluster::new(&dir, arguments.data_nodes, arguments.gateways)?;
        let mut stops = Stops::new()?;
        tokio::select! {
            report = stage::run(&mut cluster, &plan) => report,
            () = stops.next() => Err(LabError::new("it was told to stop")),
            () = until_gone() => Err(LabError::new("nobody reads what it prints any more")),
        }
    })
}

fn plan(arguments: &Arguments) -> Result<Plan, LabError> {
    let seconds = |name: &str, seconds: f64| {
        Duration::try_from_secs_f64(seconds).map_err(|e| LabError::new(format!("{name} {seconds}: {e}")))
    };
    let drawn = || Ok::<_, LabError>(u64::from_str_radix(&random_hex(4)?, 16).unwrap_or_default());
    let kinds = if arguments.faults.is_empty() { KINDS.to_vec() } else { arguments.faults.clone() };
    Ok(Plan {
        kinds,
        lasts: seconds("--minutes", arguments.minutes * 60.0)?,
        rounds: arguments.rounds.unwrap_or(u32::MAX),
        seed: arguments.seed.map_or_else(drawn, Ok)?,
        clients: arguments.clients,
        limit: seconds("--limit", arguments.limit)?,
        has_accounts: arguments.accounts || arguments.alerts.is_some(),
        alerts: arguments.alerts,
        quiet: arguments.json,
    })
}

/// Deletes the files of an earlier drill. Refuses to delete a cluster that another command created.
fn clear(layout: &Layout) -> Result<(), LabError> {
    let dir = layout.dir.display();
    let wrong = |e: std::io::Error| LabError::new(format!("{dir} cannot be cleared: {e}"));
    let mark = layout.dir.join(MARK);
    if !mark.exists() && layout.members.iter().any(|member| layout.dir.join(&member.name).exists()) {
        return Err(LabError::new(format!("{dir} holds a cluster that no drill has made: take another --dir")));
    }
    std::fs::write(&mark, "What lies here is deleted by the next drill.\n").map_err(wrong)?;
    layout.clear().map_err(wrong)
}

fn tell(arguments: &Arguments, report: &Report) -> ExitCode {
    let path = arguments.dir.join("report.html");
    let written = std::fs::write(&path, page::page(report));
    match (arguments.json, serde_json::to_string_pretty(report)) {
        (true, Ok(text)) => say(text),
        (true, Err(error)) => complain(format_args!("lockstep: the report cannot be written: {error}")),
        (false, _) => write(format_args!("\n{report}")),
    }
    report_page(&path, written.err());
    if report.failures().is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn report_page(path: &Path, error: Option<std::io::Error>) {
    match error {
        None => complain(format_args!("The same as a page, with a timeline: {}", path.display())),
        Some(error) => complain(format_args!("lockstep: {} cannot be written: {error}", path.display())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_deletes_what_a_drill_kept_and_nothing_else() {
        let dir = tempfile::tempdir().expect("a directory");
        let layout = Layout::new(dir.path(), 3, 2, 0);
        let kept = dir.path().join("node-1");
        std::fs::create_dir(&kept).expect("made");
        assert!(clear(&layout).is_err_and(|why| why.to_string().ends_with("take another --dir")));
        assert!(kept.exists());
        std::fs::write(dir.path().join(MARK), "").expect("written");
        assert_eq!(clear(&layout), Ok(()));
        assert!(!kept.exists());
    }
}
