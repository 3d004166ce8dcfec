//! Carries out the effects of a node's machines. All actors of the node share one executor.
//!
//! Effects run in the order in which a step returned them. The one exception: the known view is updated first, so that
//! no peer message or refusal names an older view.
//!
//! The binary provides the network as an [`Outbox`], and `storage.rs` handles the disk.

use super::clock::Clock;
use super::heard::Heard;
use super::mailboxes::Mailboxes;
use super::observe::Observer;
use crate::lock;
use lockstep_protocol::ids::{Address, Peer, RequestId, ViewNumber};
use lockstep_protocol::machine::{Effect, Effects, Note};
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION, PeerMessage};
use lockstep_protocol::operation::Answer;
use lockstep_protocol::route::{self, Delivery, EnvelopeRefused, LocalView};
use lockstep_protocol::storage::StorageRequest;
use lockstep_protocol::view::View;
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::sync::oneshot;

/// Sends peer messages. The calls never block, and a message may be lost.
pub trait Outbox: Send + Sync {
    /// Messages of one lane to one address stay in order.
    fn send(&self, to: &Address, envelope: Envelope);

    /// Keeps one request open at this address, replacing the previous one. `None` closes it.
    fn watch(&self, address: Option<Address>);
}

pub type AskStorage = Box<dyn Fn(StorageRequest) + Send + Sync>;

/// Why a node ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End<'a> {
    /// The node must stop before it does harm. No further effect is carried out.
    Halted(&'a str),
    /// The node was removed for good and has left the view, so there is no hurry. Reported repeatedly.
    Removed(&'a str),
}

/// Called when the node is to end.
pub type OnEnd = Arc<dyn Fn(End<'_>) + Send + Sync>;

pub struct Executor {
    pub me: Peer,
    pub clock: Clock,
    known: Mutex<LocalView>,
    pub mailboxes: Mailboxes,
    ask_storage: AskStorage,
    outbox: Arc<dyn Outbox>,
    pub pending: OpenRequests,
    pub observer: Observer,
    on_end: OnEnd,
    /// Set after a hand-over, shortly before the stop. The node then sends nothing, in particular no request to join.
    is_silent: AtomicBool,
    pub heard: Heard,
}

impl Executor {
    /// `view` is the view that was found on disk, if any.
    pub fn new(
        me: Peer,
        seeds: &[Address],
        view: Option<Arc<View>>,
        mailboxes: Mailboxes,
        ask_storage: AskStorage,
        outbox: Arc<dyn Outbox>,
        on_end: OnEnd,
    ) -> Self {
        let mut known = LocalView { cluster: None, view: ViewNumber(0) };
        view.iter().for_each(|view| known.learn(view));
        Self {
            heard: Heard::new(seeds.iter().filter(|seed| **seed != me.address).cloned().collect()),
            me,
            clock: Clock::default(),
            known: Mutex::new(known),
            mailboxes,
            ask_storage,
            outbox,
            pending: OpenRequests::default(),
            observer: Observer::new(view),
            on_end,
            is_silent: AtomicBool::new(false),
        }
    }

    /// Drops all outgoing peer messages from now on, as in a crash.
    pub fn stop_sending(&self) {
        self.is_silent.store(true, Ordering::Relaxed);
    }

    pub fn known(&self) -> MutexGuard<'_, LocalView> {
        lock(&self.known)
    }

    /// Turns a peer message into inputs for the machines, or refuses it unread.
    pub fn open(&self, envelope: Envelope) -> Result<Vec<Delivery>, EnvelopeRefused> {
        route::peer_message(&self.known(), envelope)
    }

    /// Carries out effects, in order.
    pub fn perform(&self, effects: Effects) {
        effects.views().for_each(|view| self.known().learn(view));
        for effect in effects {
            match effect {
                Effect::Send { to, message } => self.send(&to, message),
                Effect::Tell(note) => self.notify(note),
                Effect::Storage(request) => (self.ask_storage)(request),
                Effect::Answer { request, answer } => self.pending.answer(request, answer),
                Effect::Watch(address) => self.outbox.watch(address),
                Effect::Log(text) => log::info!("{text}"),
                Effect::Retire(why) => {
                    log::error!("{why}");
                    (self.on_end)(End::Removed(&why));
                }
                Effect::Halt(why) => {
                    // The remaining effects depend on a broken invariant.
                    self.halt(&why);
                    return;
                }
            }
        }
    }

    pub fn halt(&self, why: &str) {
        log::error!("invariant violated: {why}; shutting down");
        (self.on_end)(End::Halted(why));
    }

    /// Ends the node for a cause that its operator can remove.
    pub fn fail(&self, why: &str) {
        log::error!("{why}");
        (self.on_end)(End::Halted(why));
    }

    /// Sends a note to the node's machines.
    pub fn notify(&self, note: Note) {
        self.observer.hear(&note);
        let bootstraps =
            matches!(&note, Note::Learnt { view } if view.number == ViewNumber(1) && view.is_primary(&self.me));
        if bootstraps && self.known().cluster.is_none() && self.heard.seeds_know_newest() {
            // the coordinator must know this before it leads.
            self.mailboxes.deliver(vec![route::upgrade(None, self.heard.versions())]);
        }
        match note.is_state() {
            true => self.mailboxes.deliver_with_next(route::note(note)),
            false => self.mailboxes.deliver(route::note(note)),
        }
    }

    fn send(&self, to: &Address, message: PeerMessage) {
        let LocalView { cluster, view } = *self.known();
        let envelope = Envelope { version: PROTOCOL_VERSION, cluster, from: self.me.clone(), view, message };
        if *to != self.me.address {
            if !self.is_silent.load(Ordering::Relaxed) {
                self.outbox.send(to, envelope);
            }
            return;
        }
        match self.open(envelope) {
            Ok(deliveries) => self.mailboxes.deliver(deliveries),
            Err(refused) => log::error!("this node refused its own peer message: {refused}"),
        }
    }
}

/// Clients' requests that wait for their answer.
#[derive(Debug, Default)]
pub struct OpenRequests {
    last: AtomicU64,
    waiting: Mutex<HashMap<RequestId, oneshot::Sender<Answer>>>,
}

impl OpenRequests {
    pub fn open(&self) -> (RequestId, oneshot::Receiver<Answer>) {
        let request = RequestId(self.last.fetch_add(1, Ordering::Relaxed) + 1);
        let (sender, receiver) = oneshot::channel();
        lock(&self.waiting).insert(request, sender);
        (request, receiver)
    }

    /// Only the first answer to a request counts.
    pub fn answer(&self, request: RequestId, answer: Answer) {
        let sender = lock(&self.waiting).remove(&request);
        if let Some(sender) = sender {
            let _ = sender.send(answer); // The caller may have gone.
        }
    }

    pub fn forget(&self, request: RequestId) {
        lock(&self.waiting).remove(&request);
    }

    pub fn count(&self) -> usize {
        lock(&self.waiting).len()
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_protocol::ids::{ClusterId, Incarnation, NodeId, Voter};
    use lockstep_protocol::operation::OperationError;

    /// Records the effects in order.
    #[derive(Clone, Default)]
    pub(crate) struct Probe {
        pub(crate) done: Arc<Mutex<Vec<String>>>,
        pub(crate) envelopes: Arc<Mutex<Vec<Envelope>>>,
    }

    impl Probe {
        fn note(&self, text: String) {
            self.done.lock().expect("no panic").push(text);
        }
    }

    impl Outbox for Probe {
        fn send(&self, to: &Address, envelope: Envelope) {
            self.note(format!("send {to}"));
            self.envelopes.lock().expect("no panic").push(envelope);
        }

        fn watch(&self, address: Option<Address>) {
            self.note(format!("watch {}", address.map_or_else(String::new, |address| address.to_string())));
        }
    }

    pub(crate) fn peer(id: u32) -> Peer {
        let address = Address::new(&format!("127.0.0.1:{id}"));
        Peer { voter: Voter::Replica(NodeId(id)), incarnation: Incarnation(u64::from(id)), address }
    }

    pub(crate) fn executor(probe: &Probe) -> Arc<Executor> {
        let (storage, halt) = (probe.clone(), probe.clone());
        Arc::new(Executor::new(
            peer(1),
            &[],
            Some(crate::runtime::observe::tests::view(1, 1)),
            crate::runtime::mailboxes::tests::closed(),
            Box::new(move |_| storage.note("storage".into())),
            Arc::new(probe.clone()),
            Arc::new(move |end| {
                let (End::Halted(why) | End::Removed(why)) = end;
                halt.note(format!("halt {why}"));
            }),
        ))
    }

    #[test]
    fn section_11_no_peer_message_names_an_older_view() {
        let probe = Probe::default();
        let executor = executor(&probe);
        let view = crate::runtime::observe::tests::view(5, 3);
        let mut effects = Effects::default();
        effects.send(&Address::new("127.0.0.1:2"), PeerMessage::AskView);
        effects.notify(Note::ViewChanged { view });
        executor.perform(effects);
        let envelopes = probe.envelopes.lock().expect("no panic");
        assert_eq!((envelopes[0].view, envelopes[0].cluster), (ViewNumber(5), Some(ClusterId(9))));
    }

    #[test]
    fn nothing_is_done_after_a_halt() {
        let probe = Probe::default();
        let executor = executor(&probe);
        let mut effects = Effects::default();
        effects.storage(StorageRequest::DropTail);
        effects.halt("two views");
        effects.send(&Address::new("127.0.0.1:2"), PeerMessage::AskView);
        executor.perform(effects);
        assert_eq!(*probe.done.lock().expect("no panic"), ["storage", "halt two views"]);
    }

    #[test]
    fn a_peer_message_to_oneself_does_not_leave_the_node() {
        let probe = Probe::default();
        let executor = executor(&probe);
        let mut effects = Effects::default();
        effects.send(&executor.me.address, PeerMessage::AskView);
        executor.perform(effects);
        assert!(probe.envelopes.lock().expect("no panic").is_empty());
    }

    #[test]
    fn a_request_is_answered_once() {
        let pending = OpenRequests::default();
        let (request, mut receiver) = pending.open();
        let answer = Answer::Failed(OperationError::Aborted);
        pending.answer(request, answer.clone());
        pending.answer(request, Answer::Failed(OperationError::Overloaded));
        assert_eq!(receiver.try_recv(), Ok(answer));
        let (forgotten, _) = pending.open();
        assert_ne!(request, forgotten);
        pending.forget(forgotten);
        assert_eq!(pending.count(), 0);
    }
}
