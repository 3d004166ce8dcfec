//! A node's status for operators: a summary of the machines' state. No machine reads it back.

use crate::delay::{NodeDelays, Stall};
use crate::disk_level::DiskLevel;
use crate::ids::{Address, Index, Millis, NodeId, SessionId, ViewNumber, Voter};
use crate::member::Members;
use crate::tally::Tally;
use crate::view::View;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// A data node that knows no view yet.
    #[default]
    Waiting,
    /// Serves as primary, or is handing over.
    Primary,
    /// A data node that its view lists, and that does not serve as primary.
    Replica,
    /// A data node that its view does not list. It joins, or waits to join.
    Syncing,
    /// A witness, whether or not a view lists it.
    Witness,
    /// A drained data node that its view no longer lists.
    Drained,
}

/// The primary's record of another voter's last heartbeat. A new view or a reported silence also resets `heard_at`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerStatus {
    pub log_end: Index,
    pub commit_index: Index,
    pub heard_at: Millis,
}

/// The step of a join. It travels as its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "&str")]
pub enum SyncPhase {
    /// Only at the source.
    Beginning,
    Snapshot,
    Entries,
    /// Only at the source, during a probation.
    Learning,
    Ending,
}

impl SyncPhase {
    const ALL: [Self; 5] = [Self::Beginning, Self::Snapshot, Self::Entries, Self::Learning, Self::Ending];
    /// The machine-readable names, in the order of the phases.
    pub const NAMES: [&str; 5] = ["beginning", "snapshot", "entries", "learning", "ending"];

    pub fn name(self) -> &'static str {
        Self::NAMES[self as usize]
    }
}

impl From<SyncPhase> for &str {
    fn from(phase: SyncPhase) -> Self {
        phase.name()
    }
}

impl TryFrom<String> for SyncPhase {
    type Error = &'static str;

    fn try_from(name: String) -> Result<Self, Self::Error> {
        Self::ALL.into_iter().find(|phase| phase.name() == name).ok_or("an unknown phase of a join")
    }
}

/// A running join, as its source or its joiner sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SyncStatus {
    pub session: SessionId,
    /// The joiner.
    pub node: NodeId,
    pub phase: SyncPhase,
    /// Bytes of the snapshot that were sent or received. The source counts a repeated chunk again.
    pub bytes: u64,
    /// The estimated size of the snapshot. It is 0 at the joiner, without a snapshot, or if the size is unknown.
    pub bytes_total: u64,
    /// The last entry that the joiner is known to have.
    pub index: Index,
}

/// The reason why a node waits. `Display` completes the sentence "The node waits for ...".
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "String", into = "String")]
pub enum Wait {
    #[default]
    Nothing,
    /// The node is prepared for a shutdown, and begins no view change.
    Shutdown,
    /// Any other cause, in words that only people read.
    Described(String),
}

/// The form in which [`Wait::Shutdown`] travels. Other releases look for it, so it never changes.
const SHUTDOWN_ON_WIRE: &str = "a stop; `lockstep prepare-stop --end` takes that back";

impl From<String> for Wait {
    fn from(text: String) -> Self {
        match text.as_str() {
            "" => Self::Nothing,
            SHUTDOWN_ON_WIRE => Self::Shutdown,
            _ => Self::Described(text),
        }
    }
}

impl From<Wait> for String {
    fn from(wait: Wait) -> Self {
        match wait {
            Wait::Nothing => Self::new(),
            Wait::Shutdown => SHUTDOWN_ON_WIRE.to_owned(),
            Wait::Described(words) => words,
        }
    }
}

impl std::fmt::Display for Wait {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Nothing => "",
            Self::Shutdown => "a shutdown, which `lockstep prepare-stop --end` cancels",
            Self::Described(words) => words,
        })
    }
}

/// One node, as it sees itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    pub role: Role,
    /// The last decided view that the node knows.
    pub view: Option<Arc<View>>,
    /// The view in which the node serves as primary. It stays set during a hand-over.
    pub serving: Option<ViewNumber>,
    pub log_end: Index,
    pub commit_index: Index,
    /// The last entry that the store has applied. A joiner's progress is in `sync` instead, until it sends `EndSync`.
    pub applied: Index,
    /// Only on the primary. Serialized as a list of pairs, because JSON keys must be strings.
    #[serde(with = "as_pairs")]
    pub peers: BTreeMap<Voter, PeerStatus>,
    pub sync: Option<SyncStatus>,
    /// Writes that wait or are in flight.
    pub writes_waiting: u64,
    pub reads_waiting: u64,
    pub locks_held: u64,
    pub locks_waiting: u64,
    /// A serving primary may also wait, for a next view.
    pub waiting_for: Wait,
    /// Counters for this node's metrics. They are zero in a status that came from another process.
    #[serde(skip)]
    pub tally: Tally,
    /// The members in the applied store; empty on a witness.
    pub members: Members,
    /// This node's setting `replication.min_replicas`.
    pub replicas_min: u32,
    /// Only on the primary.
    #[serde(default)]
    pub delays: Vec<NodeDelays>,
    /// The last stalls while this process was primary, the newest first.
    #[serde(default)]
    pub stalls: Vec<Stall>,
    /// How full this node's disk is.
    #[serde(default)]
    #[serde(rename = "room")]
    pub disk_level: DiskLevel,
    /// Only on the primary, and not sent: a joiner that is not on probation. Uploads go to this node, too.
    #[serde(skip)]
    pub joiner: Option<Address>,
}

mod as_pairs {
    use super::{BTreeMap, PeerStatus, Voter};
    use serde::{Deserialize, Deserializer, Serializer};

    pub fn serialize<S: Serializer>(peers: &BTreeMap<Voter, PeerStatus>, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(peers)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<BTreeMap<Voter, PeerStatus>, D::Error> {
        Ok(Vec::<(Voter, PeerStatus)>::deserialize(from)?.into_iter().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{node, view, witness};

    #[test]
    fn r32_a_prepared_shutdown_travels_as_release_6_sends_it() {
        let sent = postcard::to_vec("a stop; `lockstep prepare-stop --end` takes that back").expect("encodes");
        assert_eq!(postcard::from_bytes::<Wait>(&sent).expect("decodes"), Wait::Shutdown);
        assert_eq!(postcard::to_vec(&Wait::Shutdown).expect("encodes"), sent);
    }

    #[test]
    fn a_status_survives_serialization() {
        let heard = |n| PeerStatus { log_end: Index(n), commit_index: Index(n - 1), heard_at: Millis(1_000 * n) };
        let status = NodeStatus {
            role: Role::Primary,
            view: Some(Arc::new(view(2, 3, &[1, 3], 1))),
            serving: Some(ViewNumber(2)),
            peers: [(node(1).voter, heard(7)), (witness(1).voter, heard(2))].into(),
            ..NodeStatus::default()
        };
        let bytes = postcard::to_vec(&status).expect("encodes");
        assert_eq!(postcard::from_bytes::<NodeStatus>(&bytes).expect("decodes"), status);
    }
}
