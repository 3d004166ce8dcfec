//! Publishes a node's last view, and whether it serves. The reasons for view changes are in the store.
//!
//! The notes of the machines update this state. The peer port, the probes of gateways and the hand-over read it, but
//! the machines never do. Their own state is fetched only on demand, so it does not slow down writes.

use crate::gateway::Leading;
use lockstep_protocol::ids::{ClusterId, ViewNumber};
use lockstep_protocol::machine::Note;
use lockstep_protocol::version::FIRST;
use lockstep_protocol::view::View;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU16, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::watch;

#[derive(Debug)]
pub struct Observer {
    seen: Mutex<Seen>,
    view: watch::Sender<Option<Arc<View>>>,
    version: AtomicU16,
}

#[derive(Debug, Default)]
struct Seen {
    serving: Option<ViewNumber>,
    /// The last view that came into force in this process.
    last: ViewNumber,
    /// The last view that `changes` has counted. Starts at the view that was found on disk.
    counted: ViewNumber,
    /// The number of view changes in this process, by the kind of their cause.
    changes: BTreeMap<&'static str, u64>,
}

impl Observer {
    /// `view` is the view that was found on disk, if any.
    pub fn new(view: Option<Arc<View>>) -> Self {
        let counted = view.as_ref().map_or(ViewNumber(0), |view| view.number);
        let seen = Seen { counted, ..Seen::default() };
        Self { seen: Mutex::new(seen), view: watch::Sender::new(view), version: AtomicU16::new(FIRST) }
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The cluster version in this node's store.
    pub fn version(&self) -> u16 {
        self.version.load(Ordering::Relaxed)
    }

    /// The last decided view that this node knows.
    pub fn view(&self) -> Option<Arc<View>> {
        self.view.borrow().clone()
    }

    pub fn views(&self) -> watch::Receiver<Option<Arc<View>>> {
        self.view.subscribe()
    }

    /// The number of view changes in this process, by the kind of their cause. Views that the node missed do not count.
    pub fn view_changes(&self) -> BTreeMap<&'static str, u64> {
        self.seen().changes.clone()
    }

    /// Answers a probe. Includes the view if it is later than `known`.
    pub fn leading(&self, known: ViewNumber) -> Leading {
        let view = self.view();
        let cluster: Option<ClusterId> = view.as_ref().map(|view| view.cluster);
        Leading { cluster, serving: self.seen().serving, view: view.filter(|view| view.number > known) }
    }

    /// Called with each note before the machines get it.
    pub fn hear(&self, note: &Note) {
        match note {
            Note::ViewChanged { view } => self.on_view(view),
            Note::Serving { view } => self.seen().serving = Some(*view),
            Note::NotServing { .. } => self.seen().serving = None,
            Note::Version { version } => self.version.store(*version, Ordering::Relaxed),
            _ => {} // No other note changes the published state.
        }
    }

    fn on_view(&self, view: &Arc<View>) {
        let is_new = self.seen().on_view(view);
        if is_new || self.view.borrow().is_none() {
            self.view.send_replace(Some(view.clone()));
        }
    }
}

impl Seen {
    fn on_view(&mut self, view: &View) -> bool {
        let is_new = view.number > self.last;
        if is_new {
            self.last = view.number;
            self.serving = self.serving.filter(|serving| *serving >= view.number);
        }
        if view.number > self.counted {
            self.counted = view.number;
            *self.changes.entry(view.cause.kind()).or_default() += 1;
        }
        is_new
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_protocol::change::Cause;
    use lockstep_protocol::ids::{Address, Incarnation, NodeId, Timestamp};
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
