//! The mailboxes of one node's actors. Sending never blocks, because two actors could deadlock on each other's
//! mailboxes.
//!
//! - **Peer messages and client requests** are dropped if the mailbox is full. The sender gets an error, or retries.
//! - **Notes, storage events and network reports** must not be lost, or a machine would wait forever. They enter even a
//!   full mailbox, and the overflow is logged.
//! - **State updates** (the log position) do not wake an actor. Each write sends two of them to two threads, and a
//!   wake-up costs more than the step. They wait for the actor's next message or tick, and arrive before it. Only the
//!   latest is kept.
//!
//! `lockstep_protocol::route` decides which machine gets which input.

use crate::lock;
use actix::dev::SendError;
use actix::{Message, Recipient};
pub use lockstep_protocol::route::ActorName;
use lockstep_protocol::route::{Delivery, by_actor};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

/// Far more than the protocol has in flight, so a full mailbox means overload.
pub const MAILBOX_MESSAGES_MAX: usize = 8_192;

/// Limits the logging of overflows, so that it does not add to the load.
const OVERFLOWS_PER_LINE: u64 = 1_000;

/// Inputs for the machines of one actor, in order.
#[derive(Message, Debug)]
#[rtype(result = "()")]
pub struct Deliver(pub Vec<Delivery>);

#[derive(Debug)]
pub struct Mailboxes {
    recipients: [Recipient<Deliver>; 5],
    /// Waiting state updates. The lock is held while they enter the mailbox, so that later ones cannot overtake them.
    states: [Mutex<Vec<Delivery>>; 5],
    overflows: AtomicU64,
}

impl Mailboxes {
    /// In the order of [`ActorName::ALL`].
    pub fn new(recipients: [Recipient<Deliver>; 5]) -> Self {
        Self { recipients, states: Default::default(), overflows: AtomicU64::new(0) }
    }

    /// Delivers inputs that must not be lost. Each actor gets its inputs in one message, in order.
    pub fn deliver(&self, deliveries: Vec<Delivery>) {
        for (actor, deliveries) in by_actor(deliveries) {
            let mut states = lock(&self.states[actor as usize]);
            if states.is_empty() {
                // The woken actor may need this lock next.
                drop(states);
                self.push(actor, deliveries);
                continue;
            }
            states.extend(deliveries);
            self.push(actor, std::mem::take(&mut states));
        }
    }

    /// Keeps state updates until the next message to their actor. Only the latest for each machine is kept.
    pub fn deliver_with_next(&self, deliveries: Vec<Delivery>) {
        for delivery in deliveries {
            let mut states = lock(&self.states[ActorName::hosting(delivery.to) as usize]);
            states.retain(|earlier| earlier.to != delivery.to);
            states.push(delivery);
        }
    }

    /// Moves the actor's waiting state updates into its mailbox. Returns false if there were none.
    pub fn deliver_states(&self, actor: ActorName) -> bool {
        let mut states = lock(&self.states[actor as usize]);
        let all = std::mem::take(&mut *states);
        let is_any = !all.is_empty();
        if is_any {
            self.push(actor, all);
        }
        is_any
    }

    fn push(&self, actor: ActorName, deliveries: Vec<Delivery>) {
        let recipient = &self.recipients[actor as usize];
        match recipient.try_send(Deliver(deliveries)) {
            Ok(()) => {}
            Err(SendError::Full(deliver)) => {
                self.count_overflow(actor, "a note was queued above the limit");
                #[allow(clippy::disallowed_methods, reason = "the one place that may ignore the capacity")]
                recipient.do_send(deliver);
            }
            Err(SendError::Closed(_)) => log::debug!("{actor:?} has stopped; a note for it was dropped"),
        }
    }

    /// Delivers inputs that may be lost. Returns false if any was dropped: a mailbox is full, or the node is stopping.
    pub fn try_deliver(&self, deliveries: Vec<Delivery>) -> bool {
        let mut is_complete = true;
        for (actor, deliveries) in by_actor(deliveries) {
            // State updates go separately, because they must not be lost.
            self.deliver_states(actor);
            let sent = self.recipients[actor as usize].try_send(Deliver(deliveries));
            if let Err(SendError::Full(_)) = sent {
                self.count_overflow(actor, "a peer message or a call was dropped");
            }
            is_complete &= sent.is_ok();
        }
        is_complete
    }

    fn count_overflow(&self, actor: ActorName, what: &str) {
        let count = self.overflows.fetch_add(1, Ordering::Relaxed);
        if count.is_multiple_of(OVERFLOWS_PER_LINE) {
            log::error!("the mailbox of {actor:?} is full: {what} (overflow {})", count + 1);
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_protocol::ids::{Address, ViewNumber};
    use lockstep_protocol::lock;
    use lockstep_protocol::machine::{Input, Note};
    use lockstep_protocol::route::{self, MachineName};

    #[test]
    fn every_actor_has_its_place() {
        for (place, actor) in ActorName::ALL.into_iter().enumerate() {
            assert_eq!(actor as usize, place);
        }
    }

    #[test]
    fn one_note_is_one_message_an_actor_in_order() {
        let groups = by_actor(route::unreachable(&Address::new("127.0.0.1:1")));
        let actors: Vec<_> = groups.iter().map(|(actor, group)| (*actor, group.len())).collect();
        assert_eq!(actors.iter().map(|(_, len)| len).sum::<usize>(), 5);
        assert_eq!(actors.iter().find(|(actor, _)| *actor == ActorName::Election).map(|(_, len)| *len), Some(2));
    }

    /// An actor that records its inputs.
    struct Recorder(std::sync::mpsc::Sender<Vec<Delivery>>);

    /// The mailboxes of actors that have stopped.
    pub(crate) fn closed() -> Mailboxes {
        let (sender, _) = actix::dev::channel::channel::<Recorder>(1);
        Mailboxes::new(std::array::from_fn(|_| actix::Addr::new(sender.clone()).recipient()))
    }

    impl actix::Actor for Recorder {
        type Context = actix::Context<Self>;
    }

    impl actix::Handler<Deliver> for Recorder {
        type Result = ();

        fn handle(&mut self, Deliver(deliveries): Deliver, _: &mut Self::Context) {
            self.0.send(deliveries).expect("the test listens");
        }
    }

    #[actix_rt::test]
    async fn a_state_update_wakes_no_actor_and_arrives_before_later_inputs() {
        use actix::Actor;
        use lockstep_protocol::ids::{Hash, Index};
        let (kept, got) = std::sync::mpsc::channel();
        let recorder = Recorder(kept).start();
        let mailboxes = Mailboxes::new(std::array::from_fn(|_| recorder.clone().recipient()));
        let position = |at| {
            let position = Note::LogPosition { log_end: Index(at), committed: (Index(at), Hash::default()) };
            route::note(position)
        };
        let heard_by_heartbeat = |at| position(at).remove(0);
        mailboxes.deliver_with_next(position(1));
        mailboxes.deliver_with_next(position(2));
        actix_rt::task::yield_now().await;
        assert_eq!(got.try_iter().count(), 0);
        let serving = MachineName::Heartbeat.gets(Input::Note(Note::Serving { view: ViewNumber(1) }));
        mailboxes.deliver(vec![serving.clone()]);
        assert!(!mailboxes.deliver_states(ActorName::Heartbeat), "they are on their way");
        assert!(mailboxes.deliver_states(ActorName::Sync));
        actix_rt::time::sleep(std::time::Duration::from_millis(10)).await;
        let got: Vec<_> = got.try_iter().collect();
        assert_eq!(got, [vec![heard_by_heartbeat(2), serving], vec![position(2).remove(1)]]);
    }

    #[actix_rt::test]
    async fn a_full_mailbox_drops_only_inputs_that_may_be_lost() {
        use actix::Actor;
        let (kept, got) = std::sync::mpsc::channel();
        let recorder = Recorder(kept).start();
        let mailboxes = Mailboxes::new(std::array::from_fn(|_| recorder.clone().recipient()));
        let serving = |n| vec![MachineName::Reads.gets(Input::Note(Note::Serving { view: ViewNumber(n) }))];
        // The actor does not run until this test awaits.
        let space = (1..=MAILBOX_MESSAGES_MAX as u64).take_while(|n| mailboxes.try_deliver(serving(*n))).count();
        let space = space as u64;
        assert!(space < MAILBOX_MESSAGES_MAX as u64, "it is full");
        (1..=9).for_each(|n| mailboxes.deliver(serving(space + n)));
        assert!(!mailboxes.try_deliver(serving(1)));
        actix_rt::time::sleep(std::time::Duration::from_millis(10)).await;
        let expected: Vec<_> = (1..=space + 9).map(serving).collect();
        assert_eq!(got.try_iter().collect::<Vec<_>>(), expected, "all of them, in order");
    }

    #[test]
    fn order_within_an_actor_is_kept() {
        let owner = lock::LockOwner::Ticket(7);
        let serving = |n| MachineName::Reads.gets(Input::Note(Note::Serving { view: ViewNumber(n) }));
        let deliveries = vec![serving(1), MachineName::Locks.gets(Input::Note(Note::Release { owner })), serving(2)];
        let groups = by_actor(deliveries);
        assert_eq!(groups[0], (ActorName::TransactionCoordinator, vec![serving(1), serving(2)]));
        assert_eq!(groups[1].0, ActorName::LockManager);
    }
}
