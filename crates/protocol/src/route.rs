//! The only routing table for the machines' inputs. The actors and the simulator both use it.
//!
//! Peer messages, notes, storage events and network events become inputs of the machines concerned, in a fixed order.
//! Messages of other clusters or protocol versions are refused (section 11).
//!
//! Not here: any other decision of the protocol.

use crate::ids::{Address, ClusterId, Peer, RequestId, ViewNumber};
use crate::lock::LockOwner;
use crate::machine::{Input, Note};
use crate::message::{BallotAnswer, Envelope, PROTOCOL_VERSION, PeerMessage as P};
use crate::operation::Operation;
use crate::operator::OperatorRequest;
use crate::storage::{StorageEvent, Writer};
use crate::version::KnownVersions;
use crate::view::View;
use MachineName::{Bootstrap, Campaign, Coordinator, Election, Heartbeat, Locks, Reads, Replica, Sync};
use lockstep_chat::Query;

/// An input for one machine.
#[derive(Clone, Debug, PartialEq)]
pub struct Delivery {
    pub to: MachineName,
    pub input: Input,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MachineName {
    Replica,
    Coordinator,
    Locks,
    Reads,
    Heartbeat,
    Election,
    Campaign,
    Sync,
    Bootstrap,
}

impl MachineName {
    pub const ALL: [Self; 9] = [Replica, Coordinator, Locks, Reads, Heartbeat, Election, Campaign, Sync, Bootstrap];

    pub fn gets(self, input: Input) -> Delivery {
        Delivery { to: self, input }
    }
}

/// The actors that host a node's machines. An actor carries out all effects of a step before its next step. Other
/// actors may run between two effects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActorName {
    TransactionCoordinator,
    LockManager,
    Election,
    Heartbeat,
    Sync,
}

impl ActorName {
    pub const ALL: [Self; 5] =
        [Self::TransactionCoordinator, Self::LockManager, Self::Election, Self::Heartbeat, Self::Sync];

    pub fn hosting(machine: MachineName) -> Self {
        match machine {
            Replica | Coordinator | Reads => Self::TransactionCoordinator,
            Locks => Self::LockManager,
            Heartbeat => Self::Heartbeat,
            Election | Campaign | Bootstrap => Self::Election,
            Sync => Self::Sync,
        }
    }
}

/// Groups deliveries into one message per actor, so that they arrive together and in order.
pub fn by_actor(deliveries: Vec<Delivery>) -> Vec<(ActorName, Vec<Delivery>)> {
    if let [first, ..] = &deliveries[..]
        && deliveries.iter().all(|delivery| delivery.to == first.to)
    {
        return vec![(ActorName::hosting(first.to), deliveries)]; // The usual case needs no copy.
    }
    let mut groups: Vec<(ActorName, Vec<Delivery>)> = Vec::with_capacity(1);
    for delivery in deliveries {
        let actor = ActorName::hosting(delivery.to);
        match groups.iter_mut().find(|(name, _)| *name == actor) {
            Some((_, group)) => group.push(delivery),
            None => groups.push((actor, vec![delivery])),
        }
    }
    groups
}

/// Why a peer message is refused before any machine sees it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EnvelopeRefused {
    #[error("protocol version {theirs}, and this node speaks {PROTOCOL_VERSION}")]
    Version { theirs: u16 },
    #[error("cluster {theirs}, and this node belongs to {ours}")]
    Cluster { theirs: ClusterId, ours: ClusterId },
    /// Only `Hello` and `HelloAnswer` may come from, or go to, a node that knows no cluster.
    #[error("the sender or this node knows no cluster yet")]
    NoCluster,
    /// The message contains an invalid view or decision.
    #[error("malformed")]
    Malformed,
    /// The message came over the network, but names the receiver as its sender.
    #[error(
        "the sender has the id and the data directory of the receiver. Never start a copy of a data directory, and \
         write each node's address in one form everywhere"
    )]
    OwnIdentity,
}

/// This node's cluster and view, for the envelopes that it sends and receives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalView {
    pub cluster: Option<ClusterId>,
    /// The last decided view in force here; 0 for none.
    pub view: ViewNumber,
}

impl LocalView {
    /// Records that `view` has come into force on this node.
    pub fn learn(&mut self, view: &View) {
        self.cluster = Some(view.cluster);
        self.view = self.view.max(view.number);
    }
}

fn refusal(known: &LocalView, envelope: &Envelope) -> Option<EnvelopeRefused> {
    if envelope.version != PROTOCOL_VERSION {
        return Some(EnvelopeRefused::Version { theirs: envelope.version });
    }
    match (known.cluster, envelope.cluster) {
        (Some(ours), Some(theirs)) if ours != theirs => return Some(EnvelopeRefused::Cluster { theirs, ours }),
        (None, _) | (_, None) if !is_hello(&envelope.message) => return Some(EnvelopeRefused::NoCluster),
        (Some(_) | None, Some(_) | None) => {}
    }
    if let P::Victory { decision: Some(decision), .. } = &envelope.message
        && !decision.is_well_formed()
    {
        return Some(EnvelopeRefused::Malformed);
    }
    let view = match &envelope.message {
        P::Accept { proposal, .. } => Some(proposal),
        P::Promised { answer: BallotAnswer::Yes(accepted) | BallotAnswer::YesWithLog(accepted, _), .. } => {
            accepted.as_ref().map(|(_, view)| view)
        }
        message => decided_view(message),
    };
    match (view, known.cluster) {
        (Some(view), _) if !view.is_well_formed() => Some(EnvelopeRefused::Malformed),
        (Some(view), Some(ours)) if view.cluster != ours => {
            Some(EnvelopeRefused::Cluster { theirs: view.cluster, ours })
        }
        (Some(_) | None, Some(_) | None) => None,
    }
}

/// Whether a message from the network names `me` as its sender. A node delivers its own messages directly, so such a
/// message shows a copied directory or a second name of the node's address. `view` is the node's last view.
pub fn is_from_self(me: &Peer, view: Option<&View>, envelope: &Envelope) -> bool {
    // The bootstrap machine explains mistakes in the seeds, so it must see these.
    let is_bootstrap = is_hello(&envelope.message);
    // A node whose view has its earlier address reaches itself only over the network.
    let has_moved = view.and_then(|view| view.seat(&me.voter)).is_some_and(|seat| seat.address != me.address);
    envelope.from.voter == me.voter && envelope.from.incarnation == me.incarnation && !is_bootstrap && !has_moved
}

/// Routes a peer message. A refused message changes nothing.
pub fn peer_message(known: &LocalView, envelope: Envelope) -> Result<Vec<Delivery>, EnvelopeRefused> {
    if let Some(refusal) = refusal(known, &envelope) {
        return Err(refusal);
    }
    let Envelope { from, view: sender_view, message, cluster, .. } = envelope;
    let mut deliveries = Vec::with_capacity(2);
    // `ViewMismatch` is not needed if the message already brings the missing view, or asks for it.
    let resolves_mismatch = match &message {
        P::Victory { view, .. } | P::ViewIs { view } => view.number > known.view && view.number >= sender_view,
        P::AskView => sender_view < known.view,
        _ => false, // No other message does.
    };
    if sender_view != known.view && !resolves_mismatch && known.cluster.is_some() && cluster.is_some() {
        deliveries.push(Replica.gets(Input::ViewMismatch { from: from.clone(), view: sender_view }));
    }
    if let Some(view) = decided_view(&message) {
        deliveries.push(Replica.gets(Input::Note(Note::Learnt { view: view.clone() })));
    }
    if let P::Victory { view, decision: Some(decision) } = &message {
        deliveries.push(Coordinator.gets(Input::Note(Note::Decided { view: view.number, decision: decision.clone() })));
    }
    if let P::ViewIs { .. } = &message {
        deliveries.push(Campaign.gets(Input::Peer(from.clone(), message.clone())));
    }
    deliveries.push(receiver(&message).gets(Input::Peer(from, message)));
    Ok(deliveries)
}

fn is_hello(message: &P) -> bool {
    matches!(message, P::Hello { .. } | P::HelloAnswer { .. })
}

fn decided_view(message: &P) -> Option<&View> {
    match message {
        P::Election { view } | P::Victory { view, .. } | P::ViewIs { view } => Some(view),
        P::HelloAnswer { view, .. } => view.as_ref(),
        _ => None, // No other message carries one.
    }
}

fn receiver(message: &P) -> MachineName {
    match message {
        P::Prepare { .. } | P::Commit { .. } | P::Confirm { .. } => Replica,
        P::Vote { .. } | P::Committed { .. } | P::TakeOver { .. } | P::LetMeGo { .. } => Coordinator,
        P::Stopping { .. } | P::RoomIs { .. } => Coordinator,
        P::Confirmed { .. } => Reads,
        P::Heartbeat { .. } | P::HeartbeatAnswer { .. } | P::ListMe { .. } | P::Removed { .. } => Heartbeat,
        P::Ping { .. } | P::Pong { .. } => Heartbeat,
        // Before a takeover, the election sends `AskView`. Each `ViewIs` shows that a voter is reachable.
        P::Election { .. } | P::Alive { .. } | P::Victory { .. } | P::ViewIs { .. } => Election,
        P::Trial { .. } | P::Promise { .. } | P::PromiseWithEntries { .. } | P::Accept { .. } | P::AskView => Replica,
        P::CommittedIs { .. } => Replica,
        P::TrialAnswer { .. } | P::Promised { .. } | P::Accepted { .. } => Campaign,
        P::BeginSync { .. } | P::GiveMeAllData { .. } | P::GiveEntries { .. } | P::EndSync { .. } => Sync,
        P::SyncOk { .. } | P::SyncRefused { .. } | P::Chunk { .. } | P::Entries { .. } => Sync,
        P::Follow { .. } => Sync,
        P::Hello { .. } | P::HelloAnswer { .. } => Bootstrap,
    }
}

/// Routes a note. The machines get it in the listed order.
pub fn note(note: Note) -> Vec<Delivery> {
    let machines: &[MachineName] = match note {
        // The election comes before the heartbeat. Otherwise the election still treats this node as primary, and drops
        // the heartbeat's suspicion.
        Note::ViewChanged { .. } => &[Coordinator, Reads, Election, Campaign, Bootstrap, Heartbeat, Sync],
        Note::NotServing { .. } => &[Reads, Election, Campaign, Heartbeat, Sync],
        // The machines that admit nodes come first, so they never admit a node that the coordinator knows as removed.
        Note::Members { .. } => &[Sync, Heartbeat, Campaign, Coordinator],
        Note::Serving { .. } => &[Reads, Heartbeat, Election, Sync],
        Note::Suspected { .. } | Note::Trusted { .. } => &[Replica, Election, Coordinator],
        Note::CampaignFailed { .. } => &[Coordinator, Election],
        Note::LogPosition { .. } | Note::Draining { .. } => &[Heartbeat, Sync],
        Note::Lead { .. } | Note::Silent { .. } | Note::HandOver { .. } | Note::Decided { .. } => &[Coordinator],
        Note::Raise => &[Coordinator],
        Note::Applying { .. } | Note::Pace { .. } | Note::SetAside { .. } | Note::DiskLevel { .. } => &[Coordinator],
        Note::IndexLags { .. } => &[Election],
        Note::Version { .. } => &[Replica, Coordinator],
        Note::Waited { .. } | Note::Flushed { .. } => &[Heartbeat],
        Note::Campaign { .. } | Note::ChangeView { .. } | Note::HandOverNow { .. } | Note::Behind { .. } => &[Campaign],
        Note::AddReplica { .. } | Note::AddWitness { .. } | Note::PrepareShutdown { .. } => &[Campaign],
        Note::Learnt { .. } | Note::CommitSeen { .. } | Note::TestDisk => &[Replica],
        Note::LogReported { .. } | Note::Proposed { .. } => &[Replica],
        Note::AskAccepted { .. } | Note::SyncBegan { .. } | Note::Synced { .. } => &[Replica],
        Note::AddFailed { .. } | Note::HasAccepted { .. } | Note::Diverged | Note::Clean { .. } => &[Sync],
        Note::AnswerWhenConfirmed { .. } => &[Reads],
        Note::Acquire { .. } | Note::Release { .. } => &[Locks],
        Note::Granted { owner: LockOwner::Ticket(_) } => &[Coordinator],
        Note::Granted { owner: LockOwner::Slot(_) } => &[Replica],
        Note::Granted { owner: LockOwner::Test(_) } => &[],
        Note::Granted { owner: LockOwner::Join(_) } => &[Sync],
    };
    to_each(machines, Input::Note(note))
}

/// The last machine gets the original, so an input for one machine is never cloned.
fn to_each(machines: &[MachineName], input: Input) -> Vec<Delivery> {
    std::iter::repeat_n(input, machines.len()).zip(machines).map(|(input, machine)| machine.gets(input)).collect()
}

/// Routes an answer of the storage.
pub fn storage(event: StorageEvent) -> Vec<Delivery> {
    let machine = match event {
        StorageEvent::Durable { by: Writer::Replica, .. } => Replica,
        StorageEvent::Durable { by: Writer::Sync, .. } | StorageEvent::Mismatch { .. } => Sync,
        StorageEvent::Backlog { .. } => Sync,
        StorageEvent::Pinned { .. } | StorageEvent::ChunkRead { .. } | StorageEvent::LogRead { .. } => Sync,
        StorageEvent::ViewApplied { .. } => Replica,
        StorageEvent::Queried { .. } => Reads,
        StorageEvent::Validated { .. } => Coordinator,
        StorageEvent::Applied { index, .. } => {
            let index_only = StorageEvent::Applied { index, outcomes: Vec::new() }; // Saves a copy of each outcome.
            return vec![Replica.gets(Input::Storage(index_only)), Coordinator.gets(Input::Storage(event))];
        }
        StorageEvent::Flushed { ms } => return note(Note::Flushed { ms }),
        StorageEvent::Members { members } => return note(Note::Members { members }),
        StorageEvent::Version { version } => return note(Note::Version { version }),
    };
    vec![machine.gets(Input::Storage(event))]
}

pub fn submit(request: RequestId, operation: Operation) -> Delivery {
    submit_all(vec![(request, operation)])
}

pub fn submit_all(writes: Vec<(RequestId, Operation)>) -> Delivery {
    Coordinator.gets(Input::Writes(writes))
}

pub fn query(request: RequestId, query: Query) -> Delivery {
    query_all(vec![(request, query)])
}

pub fn query_all(queries: Vec<(RequestId, Query)>) -> Delivery {
    Reads.gets(Input::Reads(queries))
}

pub fn operator(request: RequestId, call: OperatorRequest) -> Delivery {
    Coordinator.gets(Input::Operator { request, call })
}

pub fn upgrade(request: Option<RequestId>, versions: KnownVersions) -> Delivery {
    Coordinator.gets(Input::Upgrade { request, versions })
}

pub fn unreachable(address: &Address) -> Vec<Delivery> {
    to_each(&[Heartbeat, Election, Campaign, Coordinator, Sync], Input::Unreachable { address: address.clone() })
}

pub fn progress(address: &Address) -> Vec<Delivery> {
    vec![Coordinator.gets(Input::Progress { address: address.clone() })]
}

pub fn watch_ended(address: &Address) -> Vec<Delivery> {
    vec![Heartbeat.gets(Input::WatchEnded { address: address.clone() })]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::change::LIST_MAX;
    use crate::ids::{Ballot, NodeId};
    use crate::testing::{decision, node, view};
    use std::sync::Arc;

    /// Inboxes are filled in this order, and the heartbeat may react before the last one is filled.
    #[test]
    fn r11_a_suspicion_does_not_come_to_an_election_that_still_leads() {
        let view = Arc::new(view(2, 3, &[1, 2, 3], 1));
        let stops = Note::NotServing { view: view.number, can_lead: false };
        for told in [Note::ViewChanged { view }, stops] {
            let order: Vec<MachineName> = note(told).iter().map(|delivery| delivery.to).collect();
            let place = |machine| order.iter().position(|name| *name == machine);
            assert!(place(MachineName::Election) < place(MachineName::Heartbeat), "{order:?}");
            assert!(place(MachineName::Campaign) < place(MachineName::Heartbeat), "of the same actor: {order:?}");
        }
    }

    #[test]
    fn section_12_each_actor_gets_its_deliveries_together_and_in_order() {
        let told = note(Note::ViewChanged { view: Arc::new(view(2, 3, &[1, 2, 3], 1)) });
        let groups = by_actor(told.clone());
        let actors: Vec<ActorName> = groups.iter().map(|(actor, _)| *actor).collect();
        let each = [ActorName::TransactionCoordinator, ActorName::Election, ActorName::Heartbeat, ActorName::Sync];
        assert_eq!(actors, each, "one message to each");
        for (actor, heard) in groups {
            let is_its = |delivery: &&Delivery| ActorName::hosting(delivery.to) == actor;
            assert_eq!(heard, told.iter().filter(is_its).cloned().collect::<Vec<_>>());
        }
    }

    const OURS: ClusterId = ClusterId(7);
    const BALLOT: Ballot = Ballot { round: 1, node: NodeId(1) };

    fn known(view: u64) -> LocalView {
        LocalView { cluster: Some(OURS), view: ViewNumber(view) }
    }

    /// From node 1, which knows this view.
    fn envelope(view: u64, message: P) -> Envelope {
        let (version, cluster) = (PROTOCOL_VERSION, Some(OURS));
        Envelope { version, cluster, from: node(1), view: ViewNumber(view), message }
    }

    #[test]
    fn section_11_messages_of_another_version_or_cluster_or_of_none_are_refused() {
        let theirs = ClusterId(8);
        let hello = || P::Hello { round: 1, seeds: Vec::new() };
        let refusal = |known: &LocalView, cluster: Option<ClusterId>, message| {
            peer_message(known, Envelope { cluster, ..envelope(1, message) }).err()
        };
        let newer = Envelope { version: PROTOCOL_VERSION + 1, ..envelope(1, hello()) };
        let version = EnvelopeRefused::Version { theirs: PROTOCOL_VERSION + 1 };
        assert_eq!(peer_message(&known(1), newer).err(), Some(version));
        for message in [hello(), P::AskView] {
            let other = EnvelopeRefused::Cluster { theirs, ours: OURS };
            assert_eq!(refusal(&known(1), Some(theirs), message), Some(other));
        }
        let newborn = LocalView { cluster: None, view: ViewNumber(0) };
        for (known, cluster) in [(&newborn, Some(OURS)), (&known(1), None), (&newborn, None)] {
            assert_eq!(refusal(known, cluster, P::AskView), Some(EnvelopeRefused::NoCluster));
            assert_eq!(refusal(known, cluster, hello()), None, "so that it learns of one");
        }
        assert_eq!(refusal(&known(1), Some(OURS), P::AskView), None);
    }

    #[test]
    fn section_11_a_malformed_or_foreign_view_is_refused() {
        let good = view(2, 3, &[1, 2, 3], 1);
        let headless = View { primary: NodeId(9), ..good.clone() };
        let foreign = View { cluster: ClusterId(8), ..good.clone() };
        let other = EnvelopeRefused::Cluster { theirs: ClusterId(8), ours: OURS };
        for (view, refused) in [(&good, None), (&headless, Some(EnvelopeRefused::Malformed)), (&foreign, Some(other))] {
            let carriers = [
                P::Election { view: view.clone() },
                P::Victory { view: view.clone(), decision: None },
                P::ViewIs { view: view.clone() },
                P::HelloAnswer { round: 1, seeds: Vec::new(), view: Some(view.clone()) },
                P::Accept { view: ViewNumber(1), ballot: BALLOT, proposal: view.clone() },
                P::Promised {
                    view: ViewNumber(1),
                    ballot: BALLOT,
                    answer: BallotAnswer::Yes(Some((BALLOT, view.clone()))),
                },
            ];
            for message in carriers {
                assert_eq!(peer_message(&known(1), envelope(1, message.clone())).err(), refused, "{message:?}");
            }
        }
    }

    #[test]
    fn section_12_a_decision_goes_to_the_primary_unless_it_is_malformed() {
        let told = |voters: usize| {
            let promised = (1..).take(voters).map(|n| node(n).voter).collect();
            let decision = decision(promised, [node(1).voter].into());
            let victory = P::Victory { view: view(2, 3, &[1, 2, 3], 1), decision: Some(decision) };
            peer_message(&known(1), envelope(1, victory))
        };
        let is_told = |delivery: &Delivery| {
            matches!(delivery, Delivery { to: Coordinator, input: Input::Note(Note::Decided { .. }) })
        };
        assert!(told(3).is_ok_and(|deliveries| deliveries.iter().any(is_told)));
        assert_eq!(told(LIST_MAX + 1), Err(EnvelopeRefused::Malformed));
    }

    #[test]
    fn section_11_a_differing_view_is_reported_unless_the_message_resolves_it() {
        let asks = || P::ListMe { view: ViewNumber(2) };
        let tells = |number| P::ViewIs { view: view(number, 3, &[1, 2, 3], 1) };
        let victory = |number| P::Victory { view: view(number, 3, &[1, 2, 3], 1), decision: None };
        // Our view, the sender's view, the message, and whether `ViewMismatch` is delivered.
        let table = [
            (2, 2, asks(), false, "both know the same"),
            (3, 2, asks(), true, "the sender is behind"),
            (2, 3, asks(), true, "this node is behind"),
            (3, 2, P::AskView, false, "it is behind, and asks"),
            (2, 3, P::AskView, true, "it asks, and knows more"),
            (2, 3, tells(3), false, "it brings what this node lacks"),
            (2, 1, victory(3), false, "the same, of a view that the sender has just decided"),
            (2, 4, tells(3), true, "it knows a later one still"),
            (3, 2, victory(3), true, "the sender is behind, and tells what is known"),
            (3, 1, tells(2), true, "the sender is behind, and tells old news"),
        ];
        for (ours, theirs, message, is_heard, why) in table {
            let deliveries = peer_message(&known(ours), envelope(theirs, message)).expect("taken");
            let heard = Replica.gets(Input::ViewMismatch { from: node(1), view: ViewNumber(theirs) });
            assert_eq!(deliveries.contains(&heard), is_heard, "{why}");
            assert!(deliveries.len() > usize::from(is_heard), "and is opened: {why}");
        }
    }
}
