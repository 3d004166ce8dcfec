//! The future events of a run.
//!
//! Not here: the effect of an event (`world.rs`).

use super::plan::Fault;
use lockstep_protocol::feed::Feed;
use lockstep_protocol::ids::Address;
use lockstep_protocol::lock::LockOwner;
use lockstep_protocol::message::Envelope;
use lockstep_protocol::operation::Answer;

#[derive(Debug)]
pub(super) enum Event {
    /// A machine of this node has its turn.
    Turn { node: usize, life: u32 },
    /// A machine of this node has its deadline.
    Wake { node: usize, life: u32 },
    /// The pause of an executor ends.
    Resume { node: usize, life: u32 },
    /// The disk serves some pending requests.
    Disk { node: usize, life: u32 },
    /// The node has fetched a lacking file, if another one has it.
    Fetch { node: usize, life: u32 },
    /// A peer message arrives. `life` is the sender's.
    Packet { from: usize, life: u32, to: usize, envelope: Box<Envelope> },
    /// A connection was refused or reset.
    Unreachable { node: usize, life: u32, address: Address },
    /// The connection of a watch was closed.
    WatchEnded { node: usize, life: u32, watch: u32 },
    /// A process starts, unless it lives.
    Start { node: usize },
    /// The process dies, unless the node has restarted meanwhile.
    Die { node: usize, life: u32, away_us: u64 },
    /// The plan's next fault.
    Fault(Fault),
    /// A cut or a partition of these links ends.
    Heal(Vec<(usize, usize)>),
    /// A slow disk or node returns to normal speed.
    RestoreSpeed { node: usize },
    /// A full disk has space again.
    FreeDisk { node: usize },
    /// The first of `times` more crashes. `round` must match `Node::flapping`. `cycle` is `(up_us, away_us)`.
    Flap { node: usize, round: u32, cycle: (u64, u64), times: u32 },
    /// The lock of a `Fault::HoldLock` is released.
    Unlock { node: usize, life: u32, owner: LockOwner },
    /// The node's links to the core are cut or healed. `round` and `cycle` are as in `Flap`.
    Blink { node: usize, round: u32, cycle: (u64, u64), is_cut: bool },
    /// A call begins.
    PlannedRequest { call: usize },
    /// A post begins at the gateway beside this node (`bars.rs`).
    #[cfg(test)]
    Probe { host: usize },
    /// A copy of a request reaches a node.
    Ask { call: usize, attempt: u32, node: usize },
    /// An answer reaches its client; none for a connection that broke.
    Answered { call: usize, attempt: u32, answer: Option<Box<Answer>> },
    /// A client's retry timer expires.
    Retry { call: usize, attempt: u32 },
    /// The operator asks the primary to remove a node, `times` more times.
    Remove { node: usize, times: u8 },
    /// Each primary is told to raise the cluster to the oldest served version, until the log has that entry.
    Raise,
    /// The operator asks for the next cluster version, at most `times` more times.
    Upgrade { times: u8 },
    /// An operator ends a drain.
    EndDrain { node: usize, life: u32 },
    /// A gateway asks its data node for events.
    Follow { gateway: usize },
    /// The answer reaches the gateway. `None` if the data node is dead.
    FeedArrives { gateway: usize, feed: Option<Box<Feed>> },
    /// The gateways look for due timers of alerts.
    ProposeSteps,
    /// The periodic check of the cluster's recovery.
    CheckRecovery,
}
