//! The command line.

use std::path::PathBuf;

use clap::{Parser, Subcommand, ValueEnum};
use serde::Serialize;

use crate::work::Team;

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
    /// Stores the messages and stars with which the team begins.
    Fill {
        #[arg(long)]
        target: Target,
        #[command(flatten)]
        cluster: Cluster,
    },
    /// Waits until all replicas serve, and prints which address the primary has, counted from 1.
    Primary {
        #[arg(long)]
        target: Target,
        #[command(flatten)]
        cluster: Cluster,
    },
    /// Kills a process under 8 writers, and appends how long it takes until one succeeds again.
    Failover {
        #[arg(long)]
        target: Target,
        #[command(flatten)]
        cluster: Cluster,
        /// The process to kill.
        #[arg(long)]
        pid: u32,
        #[arg(long)]
        round: u32,
        #[arg(long)]
        out: PathBuf,
    },
    /// Waits until Lockstep's search indexes are current.
    Index {
        /// The metrics ports of the data nodes.
        #[arg(long, value_delimiter = ',', required = true)]
        at: Vec<String>,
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
    /// Tells this figure from others of the same work.
    #[arg(long, default_value = "")]
    pub case: String,
    /// Other people post at this rate meanwhile.
    #[arg(long, default_value_t = 0)]
    pub posts_per_s: u32,
    /// The metrics ports of Lockstep's data nodes. The run then also measures the work that their search indexes have left.
    #[arg(long, value_delimiter = ',')]
    pub indexes_at: Vec<String>,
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
    pub cluster: Cluster,
}

/// Where the servers listen, and what they hold.
#[derive(Clone, clap::Args)]
pub struct Cluster {
    /// Each host:port.
    #[arg(long, value_delimiter = ',', required = true)]
    pub at: Vec<String>,
    #[command(flatten)]
    pub team: Team,
}

/// The measured system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Target {
    Lockstep,
    /// Lockstep, where no two requests ask for the same page.
    Unkept,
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
            Self::Lockstep | Self::Unkept | Self::Postgres => clients,
        }
    }
}

/// The workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Work {
    /// One message of 256 bytes is stored.
    Post,
    /// A message gets the client's star.
    Star,
    /// The newest 100 messages of a channel.
    Newest,
    /// The newest 100 starred messages of a channel.
    Starred,
    /// One message, by its id.
    One,
}
