//! An operator's requests and their answers: removal, drain, raising the cluster version, and preparing
//! a shutdown. These requests need the cluster's secret, and never use the client port.
//!
//! Not here: carrying them out (`coordinator/leaving.rs`, `coordinator/upgrade.rs`).

use crate::ids::Voter;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How long a node stays prepared for a shutdown. A forgotten preparation must not prevent failovers for ever.
pub const SHUTDOWN_MS: u64 = 15 * 60_000;

/// Every request is idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename = "OperatorCall")] // The fixtures of the releases know it by this name.
pub enum OperatorRequest {
    /// R-25, to the primary.
    Remove { voter: Voter },
    /// R-26, to the node itself: starts or ends its drain.
    Drain { on: bool },
    /// R-27, to the primary: raise the cluster version.
    Upgrade,
    /// R-32, to each replica: begin no view change, or do so again.
    PrepareShutdown { on: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperatorAnswer {
    /// The removal is committed on every replica. The voter leaves the view as soon as possible, and never returns.
    Removed,
    /// The node leaves the view as soon as possible, and stays out.
    Draining,
    /// The node may join again.
    DrainEnded,
    /// Nothing was changed.
    Refused(OperatorRefusal),
    /// The cluster has this version, on every replica.
    Upgraded { version: u16 },
    /// Whether the node is prepared for a shutdown now.
    Prepared { on: bool },
}

fn listed(processes: &BTreeMap<String, Option<u16>>) -> String {
    let one = |(name, known): (&String, &Option<u16>)| match known {
        Some(version) => format!("{name} knows version {version}"),
        None => format!("{name} does not answer"),
    };
    processes.iter().map(one).collect::<Vec<_>>().join(", ")
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum OperatorRefusal {
    /// Neither the view in force nor any view entry lists the voter.
    #[error("{voter} was never a member of this cluster")]
    Unknown { voter: Voter },
    #[error("{voter} holds the last copy")]
    LastCopy { voter: Voter },
    #[error("without {voter} there would be {left} copies, and replication.min_replicas is {needed}")]
    TooFew { voter: Voter, left: u32, needed: u32 },
    /// A witness needs no drain.
    #[error("{voter} holds no data: stop it whenever you like")]
    HoldsNothing { voter: Voter },
    /// these processes do not know version `needed`. Each has its own version, or `None` if it was not heard from
    /// recently.
    #[error(
        "not every process knows cluster version {needed} yet: {}. Restart each with the new program, or `lockstep remove` it",
        listed(processes)
    )]
    Behind { needed: u16, processes: BTreeMap<String, Option<u16>> },
}
