//! Publishes a node's last view, and whether it serves. The reasons for view changes are in the store.
//!
//! The notes of the machines update this state. The peer port, the probes of gateways and the hand-over read it, but
//! the machines never do. Their own state is fetched only on demand, so it does not slow down writes.

use crate::gateway::Leading;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::ids::{Peer, ViewNumber};
use lockstep_protocol::machine::Note;
use lockstep_protocol::member::Members;
use lockstep_protocol::version::{FIRST, OLDEST_SERVED};
use lockstep_protocol::view::View;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use tokio::sync::watch;

#[derive(Debug)]
pub struct Observer {
    state: watch::Sender<State>,
    version: AtomicU16,
}

/// A node's last view, and the members in its store. A witness has no members.
pub type Membership = (Arc<View>, Members);

#[derive(Debug, Default)]
struct State {
    view: Option<Arc<View>>,
    members: Members,
    serving: Option<ViewNumber>,
    disk_level: DiskLevel,
    changes: BTreeMap<&'static str, u64>,
}

impl Observer {
    /// `view` is the view that was found on disk, if any.
    pub fn new(view: Option<Arc<View>>) -> Self {
        Self { state: watch::Sender::new(State { view, ..State::default() }), version: AtomicU16::new(FIRST) }
    }

    /// The cluster version in this node's store.
    pub fn version(&self) -> u16 {
        self.version.load(Ordering::Relaxed)
    }

    /// The last decided view that this node knows.
    pub fn view(&self) -> Option<Arc<View>> {
        self.state.borrow().view.clone()
    }

    /// How full this node's disk is.
    pub fn disk_level(&self) -> DiskLevel {
        self.state.borrow().disk_level
    }

    /// Completes when the last view has another primary than `me`.
    pub async fn deposed(&self, me: &Peer) {
        let is_deposed = |state: &State| state.view.as_ref().is_none_or(|view| !view.is_primary(me));
        let _ = self.state.subscribe().wait_for(is_deposed).await; // Cannot fail: `self` holds the sender.
    }

    /// Completes when the node leads. Returns whether its cluster's version is too old to be served.
    pub async fn leads_unserved_version(&self) -> bool {
        let _ = self.state.subscribe().wait_for(|state| state.serving.is_some()).await; // `self` holds the sender.
        self.version() < OLDEST_SERVED
    }

    /// Completes when the node has a view, and its membership differs from `last`.
    pub async fn membership_other_than(&self, last: Option<&Membership>) -> Membership {
        let mut state = self.state.subscribe();
        loop {
            let current = state.borrow_and_update().membership();
            if let Some(current) = current.filter(|current| Some(current) != last) {
                return current;
            }
            let _ = state.changed().await; // Cannot fail: `self` holds the sender.
        }
    }

    /// The number of view changes in this process, by the kind of their cause. Views that the node missed do not count.
    pub fn view_changes(&self) -> BTreeMap<&'static str, u64> {
        self.state.borrow().changes.clone()
    }

    /// Answers a probe. Includes the view if it is later than `known`.
    pub fn leading(&self, known: ViewNumber) -> Leading {
        let State { view, serving, .. } = &*self.state.borrow();
        let cluster = view.as_ref().map(|view| view.cluster);
        let serving = if self.version() >= OLDEST_SERVED { *serving } else { None };
        Leading { cluster, serving, view: view.clone().filter(|view| view.number > known) }
    }

    /// Called with each note before the machines get it.
    pub fn hear(&self, note: &Note) {
        match note {
            Note::ViewChanged { view } => self.state.send_modify(|state| state.on_view(view)),
            Note::Serving { view } => self.state.send_modify(|state| state.serving = Some(*view)),
            Note::NotServing { .. } => self.state.send_modify(|state| state.serving = None),
            Note::DiskLevel { disk_level } => self.state.send_modify(|state| state.disk_level = *disk_level),
            Note::Members { members } => self.state.send_modify(|state| state.members = members.clone()),
            Note::Version { version } => self.version.store(*version, Ordering::Relaxed),
            _ => {} // No other note changes the published state.
        }
    }
}

impl State {
    fn membership(&self) -> Option<Membership> {
        Some((self.view.clone()?, self.members.clone()))
    }

    fn on_view(&mut self, view: &Arc<View>) {
        if self.view.as_ref().is_none_or(|last| view.number > last.number) {
            self.view = Some(view.clone());
            self.serving.take_if(|serving| *serving < view.number);
            *self.changes.entry(view.cause.kind()).or_default() += 1;
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_protocol::change::Cause;
    use lockstep_protocol::ids::{Address, ClusterId, Incarnation, NodeId, Timestamp};
    use lockstep_protocol::view::Seat;

    pub(crate) fn view(number: u64, primary: u32) -> Arc<View> {
        let seat = |id: u32| Seat { incarnation: Incarnation(1), address: Address::new(&format!("127.0.0.1:{id}")) };
        Arc::new(View {
            cluster: ClusterId(9),
            number: ViewNumber(number),
            primary: NodeId(primary),
            replicas: (1..=3).map(|id| (NodeId(id), seat(id))).collect(),
            witnesses: std::collections::BTreeMap::new(),
            cause: Cause::new(Timestamp(0), NodeId(primary), Vec::new()).into(),
        })
    }

    #[test]
    fn a_view_is_counted_once_and_the_one_on_disk_not_at_all() {
        let observer = Observer::new(Some(view(3, 1)));
        for number in [3, 4, 4, 6] {
            observer.hear(&Note::ViewChanged { view: view(number, 1) });
        }
        assert_eq!(observer.view_changes(), BTreeMap::from([("election", 2)]));
    }

    #[test]
    fn a_new_view_ends_serving_in_the_old_one() {
        let observer = Observer::new(None);
        observer.hear(&Note::ViewChanged { view: view(1, 1) });
        observer.hear(&Note::Serving { view: ViewNumber(1) });
        observer.hear(&Note::ViewChanged { view: view(2, 2) });
        assert_eq!(observer.leading(ViewNumber(0)).serving, None);
        assert_eq!(observer.view().map(|view| view.number), Some(ViewNumber(2)));
    }
}
