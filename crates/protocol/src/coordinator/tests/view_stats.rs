//! Section 12: the primary logs how its view began, without delaying clients.

use super::*;
use crate::change::{Decision, Suspicion, ViewStats};
use crate::lock::{Mode, Resource};

fn decision(stalled_ms: u64) -> Decision {
    let at_once = crate::testing::decision(Default::default(), Default::default());
    Decision { suspect_ms: 5, trial_ms: 1, promise_ms: 2, accept_ms: 3, stalled_ms, ..at_once }
}

/// When the courses are due, for a view that began to serve at 10 ms.
fn due() -> u64 {
    10 + setup(&node(3)).timing.resend_ms
}

fn told(primary: &Primary) -> Option<Vec<ViewStats>> {
    match &primary.machine.flight.as_ref()?.entry.batch {
        Batch::ViewStats(logged) => Some(logged.clone()),
        Batch::Operations { .. } | Batch::Abort { .. } | Batch::View(_) | Batch::Remove(_) | Batch::Upgrade(_) => None,
    }
}

#[test]
fn section_12_the_stats_entry_is_logged_when_the_primary_is_idle() {
    let mut machine = Coordinator::new(&setup(&node(3)));
    let _ = machine.step(at(0), Input::Note(Note::Decided { view: ViewNumber(2), decision: decision(40) }));
    let mut primary = Primary::leading(machine, view(2, 3, &[1, 3], 0), Vec::new(), (Index(0), Hash::default()));
    let _ = primary.complete();
    assert_eq!((primary.machine.deadline(), told(&primary)), (Some(Millis(due())), None), "not at once");
    let effects = primary.machine.tick(at(due()));
    let locks = |note: &Note| matches!(note, Note::Acquire { locks, .. } if *locks == [(Resource::Store, Mode::IntentExclusive)]);
    assert!(notes(&effects).iter().any(locks) && prepares(&effects).is_empty(), "{effects:?}");
    let [stats] = &told(&primary).expect("the course")[..] else { panic!("one") };
    assert_eq!((stats.view, stats.decision.clone()), (ViewNumber(2), Some(decision(40))));
    assert_eq!((stats.finish_ms, stats.serve_ms, stats.stall_ms), (0, 10, Some(10)), "the clock began at 0");
    let _ = primary.complete();
    assert!(primary.machine.flight.is_none() && primary.machine.deadline().is_none(), "once");
}

#[test]
fn section_12_a_write_goes_before_the_stats_entry() {
    let mut primary = Primary::new(&[1, 3]);
    let _ = primary.submit(1, post("a"));
    let _ = primary.machine.tick(at(due()));
    assert_eq!(told(&primary), None);
    let effects = primary.complete();
    assert!(is_written(&answers(&effects), 1));
    assert_eq!(told(&primary), None, "it is told at its time, and not at once");
    let _ = primary.machine.tick(at(due()));
    assert!(told(&primary).is_some());
}

#[test]
fn section_12_the_stats_entry_obeys_the_limit_on_unacknowledged_entries() {
    let mut primary = Primary::new(&[1, 3]);
    primary.leave_unacknowledged();
    let _ = primary.machine.tick(at(due()));
    assert_eq!(told(&primary), None);
    assert!(primary.machine.deadline() > Some(Millis(due())), "nor does it wake for it again and again");
    let _ = primary.applied();
    for id in [1, 3] {
        let _ = primary.acknowledge(id);
    }
    let _ = primary.machine.tick(at(due()));
    assert!(told(&primary).is_some());
}

#[test]
fn section_12_the_stats_entry_is_logged_even_under_constant_load() {
    let mut primary = Primary::new(&[1, 3]);
    let timing = setup(&node(3)).timing;
    let late = at(10 + 10 * timing.resend_ms);
    let _ = primary.submit(1, post("a"));
    let asked = primary.machine.step(at(11), write_input(2, post("b")));
    let _ = primary.settle(asked);
    let effects = primary.vote_all();
    assert!(answers(&effects).is_empty());
    let _ = primary.machine.step(late, Input::Note(Note::Applying { index: primary.committing().1.index }));
    assert!(told(&primary).is_some(), "the second write waits for one entry");
    assert!(is_written(&answers(&primary.complete()), 1));
    let effects = primary.complete();
    let _ = primary.settle(effects);
    assert!(matches!(primary.flight().1.batch, Batch::Operations { .. }));
}

#[test]
fn section_12_an_interrupted_stats_entry_is_logged_in_the_next_view() {
    let mut primary = Primary::new(&[1, 3]);
    let _ = primary.machine.tick(at(due()));
    assert!(told(&primary).is_some());
    let committed = primary.machine.last_decided;
    let effects = primary.next_view(view(2, 3, &[1, 3], 0), Vec::new(), committed);
    assert!(matches!(primary.flight().1.batch, Batch::View(_)), "it was in no log: {effects:?}");
    assert!(notes(&effects).iter().any(|note| matches!(note, Note::Release { .. })), "its lock goes");
    let _ = primary.complete();
    let _ = primary.machine.tick(at(due()));
    let views: Vec<_> = told(&primary).expect("both").iter().map(|stats| stats.view.0).collect();
    assert_eq!(views, [1, 2]);
}

#[test]
fn section_12_r16_a_stats_entry_that_another_primary_told_is_committed_again_and_never_aborted() {
    let stats = ViewStats { view: ViewNumber(1), decision: None, finish_ms: 0, serve_ms: 0, stall_ms: None };
    let found = Arc::new(Entry::new(Index(1), Hash::default(), Batch::ViewStats(vec![stats])));
    let machine = Coordinator::new(&setup(&node(3)));
    let mut primary =
        Primary::leading(machine, view(2, 3, &[1, 3], 0), vec![found.clone()], (Index(0), Hash::default()));
    let owner = primary.machine.flight.as_ref().and_then(|flight| flight.entry_lock).expect("it takes its lock");
    assert_eq!(prepares(&primary.machine.step(at(1), Input::Note(Note::Granted { owner }))).len(), 2);
    let _ = primary.vote(1, Some(Refusal::LockTimeout));
    assert_eq!(primary.flight().1, found, "asked again");
}

#[test]
fn section_12_r17_a_hand_over_does_not_wait_for_a_stats_entry_that_waits_for_a_join() {
    let mut primary = Primary::new(&[1, 2, 3]);
    let _ = primary.machine.tick(at(due()));
    assert!(told(&primary).is_some(), "it waits for its lock");
    let effects = primary.machine.step(at(due()), Input::Note(Note::HandOver { to: None }));
    assert!(notes(&effects).iter().any(|note| matches!(note, Note::Release { .. })));
    assert!(notes(&effects).iter().any(|note| matches!(note, Note::HandOverNow { .. })), "{effects:?}");
}

#[test]
fn section_12_r17_a_hand_over_waits_for_a_stats_entry_that_is_out_for_votes() {
    let mut primary = Primary::new(&[1, 2, 3]);
    let _ = primary.machine.tick(at(due()));
    let owner = primary.machine.flight.as_ref().and_then(|flight| flight.entry_lock).expect("it takes its lock");
    assert_eq!(prepares(&primary.machine.step(at(due()), Input::Note(Note::Granted { owner }))).len(), 3);
    assert_eq!(handed_over(&primary.machine.step(at(due()), Input::Note(Note::HandOver { to: None }))), None);
    assert!(told(&primary).is_some(), "a replica may hold it already");
    assert_eq!(handed_over(&primary.complete()), Some((NodeId(2), Some(Leave::Stops))));
}

#[test]
fn section_12_the_time_without_service_begins_with_the_batch_that_the_view_change_interrupted() {
    let mut primary = Primary::new(&[1, 2, 3]);
    let _ = primary.submit(1, post("a"));
    let (_, sent) = primary.flight();
    let committed = primary.machine.last_decided;
    let next = view(2, 3, &[1, 3], 0);
    let _ = primary.machine.step(at(19), Input::Note(Note::Decided { view: ViewNumber(2), decision: decision(2) }));
    let _ = primary.next_view(next, vec![sent], committed);
    // `complete` always answers at 10 ms, so the view entry gets its answers below, at later times.
    let _ = primary.complete();
    let attempt = primary.flight().0;
    assert!(attempt > Attempt(0));
    let index = primary.flight().1.index;
    for id in [1, 3] {
        let _ = primary.machine.step(
            at(25),
            Input::Peer(node(id), PeerMessage::Vote { view: ViewNumber(2), attempt, index, refusal: None }),
        );
    }
    let _ = primary.apply();
    for id in [1, 3] {
        let _ = primary
            .machine
            .step(at(30), Input::Peer(node(id), PeerMessage::Committed { view: ViewNumber(2), attempt, index }));
    }
    let _ = primary.machine.tick(at(30 + setup(&node(3)).timing.resend_ms));
    let logged = told(&primary).expect("both views");
    assert_eq!(logged.last().and_then(|stats| stats.stall_ms), Some(20), "sent at 10, served at 30");
}

fn suspected(view: u64, served_at: u64, saw_start: bool) -> Input {
    let suspicion = Suspicion { served_at: Millis(served_at), saw_start, ..crate::testing::suspicion() };
    Input::Note(Note::Suspected { view: ViewNumber(view), suspicion })
}

/// Node 3 as a replica of view 1.
fn replica() -> Primary {
    let (mut machine, view) = (Coordinator::new(&setup(&node(3))), view(1, 2, &[1, 2, 3], 0));
    let _ = machine.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view.clone()) }));
    Primary { machine, view }
}

impl Primary {
    /// Begins to lead the next view. Its decision says that writes stopped at `stalled_at`.
    fn win(&mut self, stalled_at: u64) {
        let (next, committed) = (view(self.view.number.0 + 1, 3, &[1, 3], 0), self.machine.last_decided);
        let (view, known) = (next.number, Arc::new(next.clone()));
        self.view = next;
        let lead = Note::Lead { view: known.clone(), tail: Vec::new(), committed, last_timestamp: Timestamp(0) };
        let decided = Note::Decided { view, decision: decision(10 - stalled_at) };
        for note in [Note::ViewChanged { view: known }, decided, lead] {
            let _ = self.machine.step(at(10), Input::Note(note));
        }
    }

    /// Serves at 10 ms, and returns the logged time without service.
    fn stall_ms(self) -> Option<u64> {
        let mut primary = self.serving();
        let _ = primary.machine.tick(at(due()));
        told(&primary).and_then(|mut logged| logged.pop()).expect("the statistics").stall_ms
    }
}

#[test]
fn section_12_the_time_without_service_follows_the_own_suspicion() {
    let trusted = Input::Note(Note::Trusted { view: ViewNumber(1) });
    for (inputs, stall_ms) in [
        (vec![suspected(1, 3, true)], Some(7)),
        (vec![suspected(1, 3, false)], None),
        (vec![suspected(1, 3, false), trusted], Some(1)),
    ] {
        let mut primary = replica();
        inputs.into_iter().for_each(|input| drop(primary.machine.step(at(5), input)));
        primary.win(9);
        assert_eq!(primary.stall_ms(), stall_ms);
    }
}

#[test]
fn section_12_an_outage_continues_through_a_view_that_never_served() {
    for (suspicion, stall_ms) in [(None, Some(6)), (Some(suspected(1, 3, false)), None)] {
        let mut primary = replica();
        let _ = suspicion.map(|input| primary.machine.step(at(5), input));
        primary.win(4);
        primary.win(9);
        assert_eq!(primary.stall_ms(), stall_ms);
    }
}

#[test]
fn section_12_an_outage_ends_with_the_first_service() {
    let mut primary = replica();
    let _ = primary.machine.step(at(5), suspected(1, 3, false));
    primary.win(4);
    let mut primary = primary.serving();
    primary.win(9);
    assert_eq!(primary.stall_ms(), Some(1));
}

#[test]
fn section_12_the_time_without_service_begins_with_the_entry_that_a_step_down_interrupted() {
    let mut primary = Primary::new(&[1, 2, 3]);
    let _ = primary.submit(1, post("a"));
    primary.machine.flight.as_mut().expect("the write is in flight").sent_at = Some(Millis(2));
    primary.machine.step_down("no quorum", &mut Effects::default());
    let _ = primary.machine.step(at(10), suspected(1, 8, true));
    primary.win(8);
    assert_eq!(primary.stall_ms(), Some(8));
}
