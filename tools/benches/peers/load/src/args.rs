//! The command line.

use std::path::PathBuf;

use clap::{Parser, Subcommand, ValueEnum};
use serde::Serialize;

/// Drives and measures Lockstep and its peers. `run.sh` calls it.
#[derive(Parser)]
pub struct Args {
    #[command(subcommand)]
    pub command: Command,
}

/// The subcommands.
#[derive(Subcommand)]
pub enum Command {
    /// Measures one kind of work against a running cluster, and appends the figure to a file.
    Run(Run),
    /// Fills a channel with messages for the read workloads.
    Fill {
        #[arg(long)]
        target: Target,
        #[arg(long)]
        count: u64,
        #[command(flatten)]
        at: Addresses,
    },
    /// Waits until all replicas serve, and prints which address the primary has, counted from 1.
    Primary {
        #[arg(long)]
        target: Target,
        #[command(flatten)]
        at: Addresses,
    },
    /// Kills a process under 8 writers, and appends how long it takes until one succeeds again.
    Failover {
        #[arg(long)]
        target: Target,
        #[command(flatten)]
        at: Addresses,
        /// The process to kill.
        #[arg(long)]
        pid: u32,
        #[arg(long)]
        round: u32,
        #[arg(long)]
        out: PathBuf,
    },
    /// Prints free ports.
    Ports { count: usize },
}

/// One figure.
#[derive(clap::Args)]
pub struct Run {
    #[arg(long)]
    pub target: Target,
    #[arg(long)]
    pub work: Work,
    /// The number of concurrent clients. Each has one request in flight.
    #[arg(long)]
    pub clients: usize,
    /// The number of connections, if clients share them. The default depends on the system.
    #[arg(long)]
    pub connections: Option<usize>,
    /// The warm-up time, in milliseconds.
    #[arg(long, default_value_t = 1_000)]
    pub warm_ms: u64,
    /// The measured time, in milliseconds.
    #[arg(long, default_value_t = 4_000)]
    pub window_ms: u64,
    /// Threads of this process.
    #[arg(long, default_value_t = 1)]
    pub threads: usize,
    /// The servers' processes, whose CPU and memory are counted, their children's too.
    #[arg(long, value_delimiter = ',')]
    pub pids: Vec<u32>,
    #[arg(long, default_value_t = 1)]
    pub round: u32,
    #[arg(long)]
    pub out: PathBuf,
    #[command(flatten)]
    pub at: Addresses,
}

/// Where the servers listen.
#[derive(clap::Args)]
pub struct Addresses {
    /// Each host:port.
    #[arg(long, value_delimiter = ',', required = true)]
    pub at: Vec<String>,
}

/// The measured system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Target {
    Lockstep,
    Sockets,
    Etcd,
    Postgres,
}

impl Target {
    /// The best number of connections for `clients` clients, as measured on two cores.
    pub fn connections(self, clients: usize) -> usize {
        match self {
            Self::Sockets => crate::sockets::CONNECTIONS_MAX.min(clients),
            Self::Etcd => crate::etcd::CONNECTIONS_MAX.min(clients),
            Self::Postgres => crate::postgres::CONNECTIONS_MAX.min(clients),
            Self::Lockstep => clients,
        }
    }
}

/// The workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Work {
    /// One message of 256 bytes is stored.
    Post,
    /// The newest 100 messages of a channel.
    Newest,
    /// One message, by its id.
    One,
}
