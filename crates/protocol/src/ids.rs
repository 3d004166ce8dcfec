//! Newtypes for the protocol's numbers and names, so that a view is never mistaken for an index.

pub use lockstep_chat::{DECIMAL_TIMESTAMP_MAX, TIMESTAMP_MAX, Timestamp};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::sync::Arc;

macro_rules! display_as_inner {
    ($name:ident) => {
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

macro_rules! numbers {
    ($($(#[$doc:meta])* $name:ident,)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub u64);

        impl $name {
            /// Saturates at the largest number, which no cluster lives long enough to reach.
            #[must_use]
            pub fn next(self) -> Self {
                Self(self.0.saturating_add(1))
            }
        }

        display_as_inner!($name);
    )*};
}

numbers! {
    /// The number of a view; the first decided one is 1, and 0 stands for "knows none".
    ViewNumber,
    /// The position of an entry in the log, from 1. An empty log ends at 0.
    Index,
    /// Numbers the primary's vote requests, from 1 in each view (section 4). A resent request keeps its number.
    Attempt,
    /// Drawn at random when a data directory is created: a node that lost its disk is another voter (section 1).
    Incarnation,
    /// One transfer to a joining node (section 8), drawn at random by the primary.
    SessionId,
    /// A request of a client or an operator at one node; chosen by the actors, and unique while the process lives.
    RequestId,
    /// A pending write to the disk; unique within the machine that asked.
    WriteId,
    /// An instant, in milliseconds since the process started: monotonic, and never compared between processes.
    Millis,
}

impl Millis {
    #[must_use]
    pub fn plus(self, ms: u64) -> Self {
        Self(self.0.saturating_add(ms))
    }

    /// Milliseconds from `earlier` to this instant; 0 when `earlier` is later.
    pub fn since(self, earlier: Self) -> u64 {
        self.0.saturating_sub(earlier.0)
    }
}

impl Index {
    /// The previous index; 0 stays 0.
    #[must_use]
    pub fn before(self) -> Self {
        Self(self.0.saturating_sub(1))
    }
}

/// The id of a data node: positive, and its rank in Bully elections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct NodeId(pub u32);

display_as_inner!(NodeId);

/// Identifies a cluster for ever; drawn at random by its founder (section 9), or by `lockstep restore`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterId(pub u128);

impl fmt::Display for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl fmt::Debug for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ClusterId({self})")
    }
}

/// Where a node's peer port is, as `host:port`. To the machines it is only a name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Address(Arc<str>);

impl Address {
    /// Accepts any text. Only sending shows whether the address works.
    pub fn new(text: &str) -> Self {
        Self(text.into())
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

display_as_inner!(Address);

/// The name of the gateway in which the witness runs.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct WitnessName(Arc<str>);

impl WitnessName {
    /// Accepts any text. The settings check the name.
    pub fn new(text: &str) -> Self {
        Self(text.into())
    }
}

display_as_inner!(WitnessName);

/// A voter on views. Replicas sort first, by id.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Voter {
    /// A data node, whether or not a view lists it.
    Replica(NodeId),
    /// A voter that runs in a gateway, and has no log.
    Witness(WitnessName),
}

impl Voter {
    /// The name that the process gives to others. A witness uses its gateway's name.
    pub fn process_name(&self) -> String {
        match self {
            Self::Replica(id) => format!("node-{id}"),
            Self::Witness(name) => name.to_string(),
        }
    }

    /// The data node's id; none for a witness.
    pub fn node(&self) -> Option<NodeId> {
        match self {
            Self::Replica(id) => Some(*id),
            Self::Witness(_) => None,
        }
    }
}

impl fmt::Display for Voter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Replica(id) => write!(f, "node {id}"),
            Self::Witness(name) => write!(f, "witness {name}"),
        }
    }
}

/// A process as other nodes know it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Peer {
    pub voter: Voter,
    pub incarnation: Incarnation,
    pub address: Address,
}

/// A ballot of the campaign for the next view: higher rounds win, ids make it unique (section 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ballot {
    /// Counted up by candidates.
    pub round: u64,
    /// The candidate.
    pub node: NodeId,
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.round, self.node)
    }
}

/// The time of a step, by both clocks. Machines never read a clock themselves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Now {
    /// For timeouts and durations. It also advances the clock by which idempotency keys expire (section 4).
    pub elapsed: Millis,
    /// For the timestamps of operations and of view changes, and to seed a new cluster's id. It may jump.
    pub wall: Timestamp,
}

/// 32 bytes of BLAKE3.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Hash(pub [u8; 32]);

impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0[..4].iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}
