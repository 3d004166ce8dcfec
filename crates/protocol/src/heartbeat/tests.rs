//!

use super::*;
use crate::ids::ViewNumber;
use crate::testing::{all_sent, at, node, notes, observed, sent_to, setup, view, witness};

const V1: ViewNumber = ViewNumber(1);

fn machine(me: &Peer) -> (Heartbeats, Effects) {
    let mut heartbeats = Heartbeats::new(&setup(me));
    let effects = heartbeats.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 1)) }));
    (heartbeats, effects)
}

fn answer(beat: u64, leads: bool) -> Input {
    let serving = leads.then_some((Index(4), Hash([4; 32])));
    Input::Peer(node(3), PeerMessage::HeartbeatAnswer { view: V1, beat, serving })
}

fn silent_voters(effects: &Effects) -> Vec<Voter> {
    let voter = |note| if let Note::Silent { voter, .. } = note { Some(voter) } else { None };
    notes(effects).into_iter().filter_map(voter).collect()
}

fn suspicion(effects: &Effects) -> bool {
    notes(effects).iter().any(|note| matches!(note, Note::Suspected { view: V1, .. }))
}

#[test]
fn r11_replicas_and_witnesses_beat_and_watch_from_the_view_on() {
    for me in [node(1), witness(1)] {
        let (mut heartbeats, effects) = machine(&me);
        assert!(matches!(sent_to(&effects, &node(3))[..], [PeerMessage::Heartbeat { beat: 1, .. }]));
        assert!(effects.as_slice().contains(&Effect::Watch(Some(node(3).address))));
        let interval = setup(&me).timing.heartbeat_interval_ms;
        let next = heartbeats.tick(at(interval));
        assert!(matches!(sent_to(&next, &node(3))[..], [PeerMessage::Heartbeat { beat: 2, .. }]));
        assert!(all_sent(&heartbeats.tick(at(interval + 1))).is_empty(), "once an interval");
    }
    let (mut primary, effects) = machine(&node(3));
    assert!(all_sent(&effects).is_empty() && effects.as_slice().contains(&Effect::Watch(None)));
    let later = primary.tick(at(setup(&node(3)).timing.heartbeat_interval_ms));
    assert!(all_sent(&later).iter().all(|(_, sent)| matches!(sent, PeerMessage::Ping { .. })), "{later:?}");
}

#[test]
fn r11_silence_is_suspected_after_the_timeout_and_trust_comes_back() {
    let (mut heartbeats, _) = machine(&node(1));
    let _ = heartbeats.step(at(100), answer(1, true));
    let timeout = setup(&node(1)).timing.heartbeat_timeout_ms;
    assert!(!suspicion(&heartbeats.tick(at(99 + timeout))));
    assert!(suspicion(&heartbeats.tick(at(100 + timeout))));
    assert!(!suspicion(&heartbeats.tick(at(101 + timeout))), "once");
    let effects = heartbeats.step(at(102 + timeout), answer(2, true));
    assert!(notes(&effects).contains(&Note::Trusted { view: V1 }));
}

#[test]
fn r11_a_late_copy_of_an_answer_renews_no_trust() {
    let (mut heartbeats, _) = machine(&node(1));
    let timeout = setup(&node(1)).timing.heartbeat_timeout_ms;
    let _ = heartbeats.step(at(10), answer(1, true));
    let _ = heartbeats.step(at(timeout), answer(1, true));
    assert!(suspicion(&heartbeats.tick(at(10 + timeout))), "a copy came before the timeout");
    assert!(notes(&heartbeats.step(at(11 + timeout), answer(1, true))).is_empty(), "another one after it");
    let (mut heartbeats, _) = machine(&node(1));
    assert!(suspicion(&heartbeats.tick(at(timeout))));
    assert!(
        notes(&heartbeats.step(at(timeout), answer(1, true))).is_empty(),
        "the only answer, and later than the timeout"
    );
}

#[test]
fn r11_a_replica_that_lacks_committed_entries_lets_itself_be_set_offline() {
    for (me, log_end, counts) in [(node(1), 3, false), (node(1), 4, true), (witness(1), 0, true)] {
        let (mut heartbeats, _) = machine(&me);
        let position = Note::LogPosition { log_end: Index(log_end), committed: Default::default() };
        let _ = heartbeats.step(at(1), Input::Note(position));
        let _ = heartbeats.step(at(2), answer(1, true));

        let next = heartbeats.tick(at(setup(&me).timing.heartbeat_interval_ms));
        let sent = sent_to(&next, &node(3));
        assert!(matches!(sent[..], [PeerMessage::Heartbeat { is_answered, .. }] if is_answered == counts), "{sent:?}");
    }
}

#[test]
fn r11_a_dead_process_is_noticed_at_once() {
    for input in [Input::WatchEnded { address: node(3).address }, Input::Unreachable { address: node(3).address }] {
        let (mut heartbeats, _) = machine(&node(1));
        assert!(suspicion(&heartbeats.step(at(5), input)));
    }
    let (mut heartbeats, _) = machine(&node(1));
    assert!(!suspicion(&heartbeats.step(at(5), Input::Unreachable { address: node(2).address })));
}

#[test]
fn r10_d12_not_primary_is_a_suspicion() {
    let (mut heartbeats, _) = machine(&node(1));
    assert!(suspicion(&heartbeats.step(at(5), answer(1, false))));
}

#[test]
fn r10_a_former_primary_answers_not_primary_and_suspects_itself() {
    let (mut heartbeats, _) = machine(&node(3));
    let beat = || {
        Input::Peer(
            node(1),
            PeerMessage::Heartbeat {
                view: V1,
                beat: 7,
                log_end: Index(1),
                commit_index: Index(1),
                hash: Hash::default(),
                is_answered: true,
            },
        )
    };
    let leads = |effects: &Effects| {
        matches!(sent_to(effects, &node(1))[..], [PeerMessage::HeartbeatAnswer { beat: 7, serving: Some(_), .. }])
    };
    assert!(leads(&heartbeats.step(at(1), beat())), "from the view's beginning on");
    assert!(suspicion(&heartbeats.step(at(2), Input::Note(Note::NotServing { view: V1, can_lead: false }))));
    assert!(!leads(&heartbeats.step(at(3), beat())));
}

#[test]
fn r11_the_answer_tells_what_is_committed() {
    let (mut heartbeats, _) = machine(&node(1));
    let effects = heartbeats.step(at(1), answer(1, true));
    assert_eq!(notes(&effects), [Note::CommitSeen { index: Index(4), hash: Hash([4; 32]) }]);
    assert!(heartbeats.step(at(1), answer(9, true)).as_slice().is_empty(), "an answer to a beat that was never sent");
}

#[test]
fn r11_the_primary_reports_silent_voters() {
    let (mut heartbeats, _) = machine(&node(3));
    let timeout = setup(&node(3)).timing.heartbeat_timeout_ms;
    for from in [node(1), witness(1)] {
        let (commit_index, hash) = (Index(0), Hash::default());
        let log_end = Index(0);
        let beat = Input::Peer(
            from,
            PeerMessage::Heartbeat { view: V1, beat: 1, log_end, commit_index, hash, is_answered: true },
        );
        let _ = heartbeats.step(at(10), beat);
    }
    let effects = heartbeats.tick(at(timeout));
    assert_eq!(silent_voters(&effects), [node(2).voter]);
}

/// Otherwise, after a freeze of all nodes, the first one to wake would set all others offline.
#[test]
fn r11_a_node_that_was_frozen_gives_the_others_more_time() {
    let Timing { heartbeat_interval_ms: interval, heartbeat_timeout_ms: timeout, .. } = setup(&node(3)).timing;
    let (mut primary, _) = machine(&node(3));
    let silent = |primary: &mut Heartbeats, ms| silent_voters(&primary.tick(at(ms))).len();
    let woke = timeout + interval;
    assert_eq!(silent(&mut primary, woke), 0);
    assert_eq!(silent(&mut primary, woke + 2 * interval - 1), 0);
    assert_eq!(silent(&mut primary, woke + 2 * interval), 3, "who is silent still is dead");
    let (mut replica, _) = machine(&node(1));
    assert!(!suspicion(&replica.tick(at(woke))));
    assert!(!suspicion(&replica.tick(at(woke + interval))));
    assert!(suspicion(&replica.tick(at(woke + 3 * interval))), "late again is no excuse");
}

#[test]
fn r11_a_voter_that_gets_no_answers_is_set_offline_despite_its_heartbeats() {
    let (mut deaf, _) = machine(&witness(1));
    let (mut primary, _) = machine(&node(3));
    let Timing { heartbeat_interval_ms: interval, heartbeat_timeout_ms: timeout, .. } = setup(&node(3)).timing;
    let mut silent = Vec::new();
    for now in (interval..=3 * timeout).step_by(usize::try_from(interval).expect("small")) {
        for peer_message in sent_to(&deaf.tick(at(now)), &node(3)) {
            let PeerMessage::Heartbeat { view, beat, log_end, commit_index, hash, is_answered } = peer_message else {
                continue;
            };
            let from = witness(1);
            let beat =
                Input::Peer(from, PeerMessage::Heartbeat { view, beat, log_end, commit_index, hash, is_answered });
            let _lost = primary.step(at(now), beat);
        }
        silent.extend(notes(&primary.tick(at(now))));
    }
    let is_it = |note: &Note| matches!(note, Note::Silent { voter, .. } if *voter == witness(1).voter);
    assert!(silent.iter().any(is_it), "{silent:?}");
}

#[test]
fn r24_a_witness_that_is_not_listed_asks_to_be_and_the_primary_passes_it_on() {
    let (mut heartbeats, effects) = machine(&witness(2));
    let [PeerMessage::Heartbeat { view, beat, .. }] = sent_to(&effects, &node(3))[..] else { panic!("{effects:?}") };
    let (mut primary, _) = machine(&node(3));
    let serving = Some((Index(0), Hash::default()));
    let answer = Input::Peer(node(3), PeerMessage::HeartbeatAnswer { view, beat, serving });
    let effects = heartbeats.step(at(1), answer);
    assert_eq!(sent_to(&effects, &node(3)), [PeerMessage::ListMe { view: V1 }]);
    assert!(!suspicion(&heartbeats.tick(at(100_000))), "who does not vote suspects nobody");
    let effects = primary.step(at(1), Input::Peer(witness(2), PeerMessage::ListMe { view: V1 }));
    assert_eq!(notes(&effects), [Note::AddWitness { view: V1, peer: witness(2) }]);
    assert!(
        notes(&primary.step(at(1), Input::Peer(witness(1), PeerMessage::ListMe { view: V1 }))).is_empty(),
        "it is listed"
    );
    let behind = Input::Peer(witness(2), PeerMessage::ListMe { view: ViewNumber(0) });
    assert!(notes(&primary.step(at(1), behind)).is_empty(), "it does not keep up with views");
}

/// Such a witness learns views from other nodes. Two of them would be listed and set offline in turn, for ever
/// (`lockstep-sim --liveness --seed 5626`).
#[test]
fn r24_a_witness_that_the_primary_never_answers_does_not_ask_to_be_listed() {
    let (mut heartbeats, _) = machine(&witness(2));
    let interval_ms = setup(&node(3)).timing.heartbeat_interval_ms;
    for (beats, number) in (1..20).zip(2..) {
        let now = at(beats * interval_ms);
        let known = Input::Note(Note::ViewChanged { view: Arc::new(view(number, 3, &[1, 2, 3], 1)) });
        let mut effects = heartbeats.step(now, known);
        effects.append(heartbeats.tick(now));
        let peer_messages = sent_to(&effects, &node(3));
        assert!(matches!(peer_messages[0], PeerMessage::Heartbeat { .. }));
        assert!(
            !peer_messages.iter().any(|peer_message| matches!(peer_message, PeerMessage::ListMe { .. })),
            "{peer_messages:?}"
        );
    }
}

#[test]
fn a_node_that_lost_its_primary_asks_others_for_the_view() {
    let (mut heartbeats, _) = machine(&node(1));
    let effects = heartbeats.step(at(5), Input::WatchEnded { address: node(3).address });
    assert!(all_sent(&effects).iter().any(|(_, message)| *message == PeerMessage::AskView), "{effects:?}");
}

#[test]
fn section_12_a_silence_lasts_through_views_whose_primary_never_answered() {
    let (mut heartbeats, _) = machine(&node(1));
    let _ = heartbeats.step(at(100), answer(1, true));
    let timeout = setup(&node(1)).timing.heartbeat_timeout_ms;
    let told = |effects: &Effects| {
        let suspicion = |note: &Note| match note {
            Note::Suspected { suspicion, .. } => Some((suspicion.sign, suspicion.served_at.0)),
            _ => None,
        };
        notes(effects).iter().find_map(suspicion)
    };
    assert_eq!(told(&heartbeats.tick(at(100 + timeout))), Some((Symptom::Silent { ms: timeout }, 100)));
    let _ = heartbeats.step(at(5_000), Input::Note(Note::ViewChanged { view: Arc::new(view(2, 2, &[1, 2], 1)) }));
    let effects = heartbeats.step(at(5_100), Input::WatchEnded { address: node(2).address });
    assert_eq!(told(&effects), Some((Symptom::Reset, 100)), "2 never said that it leads");
    let (from, view, beat, serving) = (node(2), ViewNumber(2), heartbeats.beats, Some(Default::default()));
    let answers = Input::Peer(from, PeerMessage::HeartbeatAnswer { view, beat, serving });
    let _ = heartbeats.step(at(5_200), answers);
    let effects = heartbeats.step(at(5_300), Input::WatchEnded { address: node(2).address });
    assert_eq!(told(&effects), Some((Symptom::Reset, 5_300)));
}

#[test]
fn section_12_a_suspicion_says_whether_this_node_saw_the_start_of_the_outage() {
    let reset = || Input::WatchEnded { address: node(3).address };
    let late = 10 * setup(&node(1)).timing.heartbeat_timeout_ms;
    for (case, was_answered, (ms, input), start) in [
        ("a crash", true, (200, reset()), Some(200)),
        ("this node has just started", false, (200, reset()), None),
        ("this node was frozen", true, (late, reset()), Some(100)),
        ("the primary has stepped down", true, (200, answer(1, false)), None),
    ] {
        let (mut heartbeats, _) = machine(&node(1));
        if was_answered {
            let _ = heartbeats.step(at(100), answer(1, true));
        }
        let effects = heartbeats.step(at(ms), input);
        let [Note::Suspected { suspicion, .. }] = &notes(&effects)[..] else { panic!("{case}: {effects:?}") };
        assert_eq!(suspicion.saw_start.then_some(suspicion.served_at.0), start, "{case}");
    }
}

fn removed(peer: &Peer) -> Input {
    let member = crate::member::Member { peer: peer.clone(), removed: true };
    Input::Note(Note::Members { members: crate::member::Members::new(vec![member]) })
}

#[test]
fn r25_a_removed_witness_is_told_by_a_primary_that_serves_and_never_listed() {
    let (mut primary, _) = machine(&node(3));
    let _ = primary.step(at(1), removed(&witness(2)));
    let asks = || Input::Peer(witness(2), PeerMessage::ListMe { view: V1 });
    let effects = primary.step(at(1), asks());
    assert!(notes(&effects).is_empty() && all_sent(&effects).is_empty(), "it does not serve yet");
    let _ = primary.step(at(2), Input::Note(Note::Serving { view: V1 }));
    let effects = primary.step(at(2), asks());
    let told = PeerMessage::Removed { incarnation: witness(2).incarnation };
    assert_eq!(sent_to(&effects, &witness(2)), [told]);
    assert!(notes(&effects).is_empty());
    let emptied = Peer { incarnation: witness(2).incarnation.next(), ..witness(2) };
    let effects = primary.step(at(3), Input::Peer(emptied.clone(), PeerMessage::ListMe { view: V1 }));
    assert_eq!(notes(&effects), [Note::AddWitness { view: V1, peer: emptied }], "another disk may come");
}

#[test]
fn r25_removed_ends_the_process_unless_it_is_listed_or_another_incarnation() {
    let retires = |effects: &Effects| effects.as_slice().iter().any(|effect| matches!(effect, Effect::Retire(_)));
    for me in [node(4), witness(2)] {
        let (mut heartbeats, _) = machine(&me);
        assert!(
            !retires(&heartbeats.step(at(1), removed(&me))),
            "its own store is no reason: it may be the only one that knows"
        );
        assert!(!retires(
            &heartbeats.step(at(1), Input::Peer(node(3), PeerMessage::Removed { incarnation: me.incarnation.next() }))
        ));
        assert!(retires(
            &heartbeats.step(at(1), Input::Peer(node(3), PeerMessage::Removed { incarnation: me.incarnation }))
        ));
    }
    let (mut listed, _) = machine(&node(1));
    assert!(
        !retires(&listed.step(at(1), Input::Peer(node(3), PeerMessage::Removed { incarnation: node(1).incarnation }))),
        "it votes, till it is left out"
    );
}

#[test]
fn r26_a_drained_replica_asks_to_be_let_go_with_each_beat_and_outside_asks_on() {
    let (mut heartbeats, _) = machine(&node(1));
    let effects = heartbeats.step(at(1), Input::Note(Note::Draining { on: true }));
    let asks = |effects: &Effects, view| sent_to(effects, &node(3)).contains(&PeerMessage::LetMeGo { view });
    assert!(asks(&effects, V1), "at once");
    let interval = setup(&node(1)).timing.heartbeat_interval_ms;
    assert!(asks(&heartbeats.tick(at(1 + interval)), V1));
    let without = Arc::new(view(2, 3, &[2, 3], 1));
    assert!(
        asks(&heartbeats.step(at(1_500), Input::Note(Note::ViewChanged { view: without })), ViewNumber(2)),
        "so it hears of later views"
    );
    let _ = heartbeats.step(at(1_600), Input::Note(Note::Draining { on: false }));
    assert!(!asks(&heartbeats.tick(at(10_000)), ViewNumber(2)));
    let (mut primary, _) = machine(&node(3));
    assert!(
        all_sent(&primary.step(at(1), Input::Note(Note::Draining { on: true }))).is_empty(),
        "a primary hands over"
    );
}

#[test]
fn r11_the_primary_alone_says_how_the_others_stand() {
    let told = |heartbeats: &Heartbeats| observed(|status| heartbeats.observe(status)).peers;
    let (mut primary, _) = machine(&node(3));
    let (log_end, commit_index, hash) = (Index(9), Index(8), Hash::default());
    let beat = |from, view| {
        Input::Peer(from, PeerMessage::Heartbeat { view, beat: 1, log_end, commit_index, hash, is_answered: true })
    };
    let _ = primary.step(at(10), beat(node(1), V1));
    let _ = primary.step(at(11), beat(node(2), ViewNumber(2)));
    let _ = primary.step(at(11), beat(witness(2), V1));
    let peers = told(&primary);
    assert_eq!(peers.get(&node(2).voter), Some(&PeerStatus::default()), "it spoke of another view");
    assert!(!peers.contains_key(&witness(2).voter), "it is not listed");
    assert_eq!(peers.get(&node(1).voter), Some(&PeerStatus { log_end, commit_index, heard_at: Millis(10) }));
    assert_eq!(peers.len(), 3, "those who have not spoken yet, too");
    assert!(told(&machine(&node(1)).0).is_empty());
}

#[test]
fn r11_an_answer_to_a_beat_of_another_life_says_nothing() {
    let (mut heartbeats, _) = machine(&node(1));
    for leads in [true, false] {
        assert!(heartbeats.step(at(1), answer(9, leads)).as_slice().is_empty());
    }
    assert!(!notes(&heartbeats.step(at(2), answer(1, true))).is_empty(), "the awaited one counts as before");
}

#[test]
fn r26_the_end_of_a_drain_waits_for_the_next_beat() {
    let (mut heartbeats, _) = machine(&node(1));
    let _ = heartbeats.step(at(1), Input::Note(Note::Draining { on: true }));
    assert!(all_sent(&heartbeats.step(at(2), Input::Note(Note::Draining { on: false }))).is_empty());
    let interval = setup(&node(1)).timing.heartbeat_interval_ms;
    let next = heartbeats.tick(at(1 + interval));
    assert!(matches!(sent_to(&next, &node(3))[..], [PeerMessage::Heartbeat { .. }]), "and asks for nothing: {next:?}");
}

/// While a node is away, all nodes that it knows may be replaced (`lockstep-sim --seed 819375`).
#[test]
fn r18_a_primary_sends_its_view_to_unlisted_members() {
    let member = |peer: Peer, removed| crate::member::Member { peer, removed };
    let members = [(node(1), false), (node(2), false), (node(3), false), (node(4), true), (witness(2), false)];
    let members = Members::new(members.map(|(peer, removed)| member(peer, removed)).into());
    let interval = setup(&node(3)).timing.heartbeat_interval_ms;
    let view = Arc::new(view(5, 3, &[3], 1));
    let told = |machine: &mut Heartbeats, beat: u64| {
        let effects = machine.tick(at(beat * interval));
        let told = all_sent(&effects).into_iter().map(|(to, peer_message)| {
            assert_eq!(peer_message, PeerMessage::ViewIs { view: view.as_ref().clone() });
            to
        });
        told.collect::<Vec<_>>()
    };
    let mut primary = Heartbeats::new(&setup(&node(3)));
    let _ = primary.step(at(0), Input::Note(Note::ViewChanged { view: view.clone() }));
    let _ = primary.step(at(0), Input::Note(Note::Members { members }));
    assert!(told(&mut primary, 1).is_empty(), "it does not serve yet");
    let _ = primary.step(at(interval), Input::Note(Note::Serving { view: view.number }));
    assert_eq!(primary.deadline(), Some(Millis(2 * interval)));
    let all: Vec<_> = (2..=5).flat_map(|beat| told(&mut primary, beat)).collect();
    assert_eq!(
        all,
        [node(1), node(2), witness(2), node(1)].map(|peer| peer.address.to_string()),
        "one an interval, in turns"
    );
    assert_eq!(primary.deadline(), Some(Millis(6 * interval)));
    let _ = primary.step(at(5 * interval), Input::Note(Note::NotServing { view: view.number, can_lead: false }));
    let effects = primary.tick(at(6 * interval));
    assert!(!all_sent(&effects).iter().any(|(_, peer_message)| matches!(peer_message, PeerMessage::ViewIs { .. })));
}
