//! at the candidate.

use super::*;
use crate::change::{Leave, LeaveCause, Reason, Suspicion, Symptom};
use crate::ids::{Attempt, Hash, Index, NodeId};
use crate::log_report::{CommitPoint, SlotInDoubt};
use crate::message::BallotAnswer;
use crate::testing::{all_sent, at, node, notes, observed, setup, suspicion, view, witness};

/// Node 3 in view 1 of {1, 2, 3} and w1, w2.
fn machine() -> Campaign {
    let mut campaign = Campaign::new(&setup(&node(3)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 2)) }));
    campaign
}

const V1: ViewNumber = ViewNumber(1);

fn stand(campaign: &mut Campaign) -> Effects {
    campaign.step(at(0), Input::Note(Note::Campaign { view: V1, suspicion: Some(suspicion()) }))
}

fn set_offline(campaign: &mut Campaign, who: u32) -> Effects {
    let reasons = vec![Reason::SetOffline { voter: node(who).voter, fault: LeaveCause::Storage }];
    campaign.step(at(0), Input::Note(Note::ChangeView { view: V1, reasons }))
}

fn trial_answer(campaign: &mut Campaign, from: &Peer, willing: bool) -> Effects {
    let number = campaign.campaigns;
    let (from, sign) = (from.clone(), willing.then_some(Symptom::Reset));
    campaign.step(
        at(1),
        Input::Peer(from, PeerMessage::TrialAnswer { view: V1, campaign: number, willing, promised: None, sign }),
    )
}

fn promised(campaign: &mut Campaign, from: &Peer, accepted: Option<(Ballot, View)>) -> Effects {
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    let answer = BallotAnswer::Yes(accepted);
    campaign.step(at(1), Input::Peer(from.clone(), PeerMessage::Promised { view: V1, ballot, answer }))
}

fn all_but_node_2_promise(campaign: &mut Campaign) {
    for from in [node(3), node(1), witness(1), witness(2)] {
        let _ = promised(campaign, &from, None);
    }
}

fn accepted(campaign: &mut Campaign, from: &Peer) -> Effects {
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    campaign.step(
        at(1),
        Input::Peer(from.clone(), PeerMessage::Accepted { view: V1, ballot, answer: BallotAnswer::Yes(None) }),
    )
}

fn addressed(effects: &Effects) -> Vec<String> {
    all_sent(effects).into_iter().map(|(to, _)| to).collect()
}

fn proposal(effects: &Effects) -> View {
    let peer_message = |(_, message)| match message {
        PeerMessage::Accept { proposal, .. } => Some(proposal),
        _ => None,
    };
    all_sent(effects).into_iter().find_map(peer_message).expect("a proposal")
}

/// Runs a primary's campaign until it asks the other voters for promises.
fn primary_gathers(campaign: &mut Campaign, who: u32) -> Effects {
    assert_eq!(addressed(&set_offline(campaign, who)), ["3"], "a primary asks only itself for leave");
    let own = trial_answer(campaign, &node(3), true);
    assert_eq!(addressed(&own), ["3"], "its own promise is durable first");
    promised(campaign, &node(3), None)
}

#[test]
fn r13_a_trial_that_nobody_supports_changes_nothing() {
    let mut campaign = machine();
    assert_eq!(addressed(&stand(&mut campaign)), ["1", "2", "3", "w1", "w2"]);
    for from in [node(1), node(2), witness(1), witness(2)] {
        assert!(all_sent(&trial_answer(&mut campaign, &from, false)).is_empty());
    }
    let effects = trial_answer(&mut campaign, &node(3), true);
    let [Note::CampaignFailed { cannot_lead, .. }] = notes(&effects)[..] else { panic!("{effects:?}") };
    assert!(!cannot_lead, "they answered: they only trust the primary");
}

#[test]
fn r12_a_candidate_whose_trial_came_too_early_can_still_lead() {
    let fails = |own: Option<Symptom>| {
        let mut campaign = machine();
        let _ = stand(&mut campaign);
        for from in [node(1), node(2), witness(1), witness(2)] {
            let _ = trial_answer(&mut campaign, &from, true);
        }
        let (view, number) = (V1, campaign.campaigns);
        let own = Input::Peer(
            node(3),
            PeerMessage::TrialAnswer { view, campaign: number, willing: false, promised: None, sign: own },
        );
        let effects = campaign.step(at(2), own);
        let [Note::CampaignFailed { cannot_lead, ref reason, .. }] = notes(&effects)[..] else { panic!("{effects:?}") };
        assert_eq!(reason.contains("history differs"), cannot_lead, "{reason}");
        cannot_lead
    };
    assert!(!fails(None), "its own heartbeat will tell it soon");
    assert!(fails(Some(Symptom::Reset)), "it suspects, and is unwilling: its history has diverged");
}

#[test]
fn r13_the_own_answer_to_the_trial_is_awaited_so_that_no_ballot_is_used_twice() {
    let mut campaign = machine();
    let _ = stand(&mut campaign);
    for from in [node(1), witness(1), witness(2)] {
        assert!(trial_answer(&mut campaign, &from, true).as_slice().is_empty());
    }
    let before_the_restart = Ballot { round: 8, node: NodeId(3) };
    let promised = Some(before_the_restart);
    let answer =
        Input::Peer(node(3), PeerMessage::TrialAnswer { view: V1, campaign: 1, willing: true, promised, sign: None });
    let effects = campaign.step(at(1), answer);
    let ballot = Ballot { round: 9, node: NodeId(3) };
    assert_eq!(all_sent(&effects), [("3".to_owned(), PeerMessage::Promise { view: V1, ballot })]);
}

#[test]
fn r13_a_live_voter_is_not_left_out() {
    let mut campaign = machine();
    let effects = primary_gathers(&mut campaign, 1);
    assert_eq!(addressed(&effects), ["1", "2", "w1", "w2"]);
    for from in [witness(1), witness(2)] {
        assert!(promised(&mut campaign, &from, None).as_slice().is_empty(), "a quorum is not all");
    }
    let next = proposal(&promised(&mut campaign, &node(2), None));
    assert_eq!(next.replicas.keys().map(|id| id.0).collect::<Vec<_>>(), [2, 3]);
    assert_eq!(next.number, ViewNumber(2));
    assert_eq!(next.witnesses.len(), 1, "section 3: at most one witness less than replicas");
}

#[test]
fn r13_after_gather_timeout_a_quorum_is_enough() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    let _ = promised(&mut campaign, &node(2), None);
    let _ = promised(&mut campaign, &witness(2), None);
    let next = proposal(&campaign.tick(at(1 + setup(&node(3)).timing.gather_timeout_ms)));
    assert_eq!((next.replicas.len(), next.witnesses.len()), (2, 1));
    assert!(next.cause.to_string().ends_with("no answer from witness w1"), "{}", next.cause);
}

/// The replicas of the view that node 3 proposes for these faults, when only the witnesses promise.
fn replicas_after(faults: &[(u32, LeaveCause)], unreachable: Option<u32>) -> Vec<u32> {
    let mut campaign = machine();
    let reasons = faults.iter().map(|(id, fault)| Reason::SetOffline { voter: node(*id).voter, fault: *fault });
    let _ = campaign.step(at(0), Input::Note(Note::ChangeView { view: V1, reasons: reasons.collect() }));
    let _ = trial_answer(&mut campaign, &node(3), true);
    let mut effects = Effects::default();
    for from in [node(3), witness(1), witness(2)] {
        effects.append(promised(&mut campaign, &from, None));
    }
    if let Some(id) = unreachable {
        effects.append(campaign.step(at(2), Input::Unreachable { address: node(id).address }));
    }
    effects.append(campaign.tick(at(1 + setup(&node(3)).timing.gather_timeout_ms)));
    proposal(&effects).replicas.keys().map(|id| id.0).collect()
}

#[test]
fn r30_only_dead_nodes_leave_one_copy() {
    let (slow, dead) = (LeaveCause::Lagging { part: None, ms: 500 }, LeaveCause::Reset);
    assert_eq!(replicas_after(&[(1, dead)], None), [2, 3], "node 2 is only late with its promise");
    assert_eq!(replicas_after(&[(1, dead)], Some(2)), [3]);
    assert_eq!(replicas_after(&[(1, slow), (2, dead)], None), [1, 3]);
    assert_eq!(replicas_after(&[(1, slow), (2, slow)], None), [1, 3]);
    assert_eq!(replicas_after(&[(1, slow), (2, dead), (1, dead)], None), [3], "the slow one has died, too");
}

/// If the candidate gave up here, a primary that is cut off would never be replaced.
#[test]
fn r14_a_quorum_is_enough_when_votes_are_waited_for_no_longer_than_promises() {
    let mut setup = setup(&node(3));
    setup.timing.vote_timeout_ms = setup.timing.gather_timeout_ms / 2;
    let mut campaign = Campaign::new(&setup);
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 2)) }));
    let _ = primary_gathers(&mut campaign, 1);
    let _ = promised(&mut campaign, &witness(1), None);
    let _ = promised(&mut campaign, &witness(2), None);
    let next = proposal(&campaign.tick(at(1 + setup.timing.vote_timeout_ms)));
    assert_eq!(next.number, ViewNumber(2));
}

#[test]
fn r13_an_unreachable_voter_is_not_waited_for() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    let _ = promised(&mut campaign, &witness(1), None);
    let _ = promised(&mut campaign, &node(2), None);
    let _ = proposal(&campaign.step(at(1), Input::Unreachable { address: witness(2).address }));
}

/// Otherwise the primary would step down and be elected again, in an endless loop (`lockstep-sim --seed 8285`).
#[test]
fn r13_a_voter_to_be_set_offline_may_still_be_needed_for_the_quorum() {
    let mut campaign = machine();
    let reason = |voter| Reason::SetOffline { voter, fault: LeaveCause::Storage };
    let others = [node(1), node(2), witness(1), witness(2)];
    let reasons = others.iter().map(|peer| reason(peer.voter.clone())).collect();
    let _ = campaign.step(at(0), Input::Note(Note::ChangeView { view: V1, reasons }));
    let _ = trial_answer(&mut campaign, &node(3), true);
    let effects = promised(&mut campaign, &node(3), None);
    assert!(notes(&effects).is_empty(), "nobody was asked yet: {effects:?}");
    let _ = promised(&mut campaign, &others[0], None);
    let next = proposal(&promised(&mut campaign, &others[2], None));
    assert_eq!(next.replicas.keys().map(|id| id.0).collect::<Vec<_>>(), [3], "a quorum leaves them out");
}

#[test]
fn r14_the_accepted_view_of_the_highest_ballot_is_proposed() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    let ballot = |round| Ballot { round, node: NodeId(2) };
    let (old, newer) = (view(2, 2, &[1, 2], 0), view(2, 2, &[2, 3], 1));
    let _ = promised(&mut campaign, &witness(1), Some((ballot(4), newer.clone())));
    let _ = promised(&mut campaign, &witness(2), Some((ballot(3), old)));
    assert_eq!(proposal(&promised(&mut campaign, &node(2), None)), newer);
}

#[test]
fn r14_d10_it_accepts_itself_durably_before_it_asks_the_others() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    for from in [witness(1), witness(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    assert_eq!(addressed(&promised(&mut campaign, &node(2), None)), ["3"]);
    assert_eq!(addressed(&accepted(&mut campaign, &node(3))), ["1", "2", "w1", "w2"]);
    assert!(notes(&accepted(&mut campaign, &witness(1))).is_empty());
    let effects = accepted(&mut campaign, &witness(2));
    assert!(matches!(&notes(&effects)[..], [Note::Learnt { view }] if view.number == ViewNumber(2)));
    let victory = |(_, message): &(String, PeerMessage)| matches!(message, PeerMessage::Victory { .. });
    assert!(all_sent(&effects).iter().all(victory));
    assert_eq!(addressed(&effects), ["1", "2", "w1", "w2"], "who is left out hears it too");
}

#[test]
fn r14_an_acceptance_of_another_ballot_or_stranger_counts_for_nothing() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    for from in [witness(1), witness(2), node(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    let _ = accepted(&mut campaign, &node(3));
    let ballot = Ballot { round: 77, node: NodeId(3) };
    let answer = BallotAnswer::Yes(None);
    for from in [witness(1), witness(2), node(2)] {
        let late = Input::Peer(from, PeerMessage::Accepted { view: V1, ballot, answer: answer.clone() });
        assert!(campaign.step(at(2), late).as_slice().is_empty());
    }
    for from in [node(5), Peer { incarnation: crate::ids::Incarnation(9), ..node(2) }, witness(3)] {
        assert!(accepted(&mut campaign, &from).as_slice().is_empty());
    }
}

#[test]
fn r14_outbid_a_candidate_gives_up_and_a_primary_tries_higher() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    let answer = BallotAnswer::Outbid(Ballot { round: 6, node: NodeId(2) });
    let effects = campaign.step(at(1), Input::Peer(node(2), PeerMessage::Promised { view: V1, ballot, answer }));
    assert!(effects.as_slice().is_empty());
    let again = campaign.tick(at(campaign.deadline().expect("a try").0));
    assert_eq!(addressed(&again), ["3"]);
    let _ = trial_answer(&mut campaign, &node(3), true);
    assert_eq!(campaign.run.as_ref().expect("a campaign").ballot.round, 7);
}

#[test]
fn r15_a_voter_that_is_set_offline_is_left_out_even_if_it_promises() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    for from in [node(1), witness(1), witness(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    let next = proposal(&promised(&mut campaign, &node(2), None));
    assert!(!next.replicas.contains_key(&NodeId(1)));
}

#[test]
fn r17_a_hand_over_names_the_other_or_fails() {
    let mut campaign = machine();
    let _ = campaign
        .step(at(0), Input::Note(Note::HandOverNow { view: V1, to: NodeId(2), leaves: None, since: Millis(0) }));
    let _ = trial_answer(&mut campaign, &node(3), true);
    all_but_node_2_promise(&mut campaign);
    assert_eq!(proposal(&promised(&mut campaign, &node(2), None)).primary, NodeId(2));

    let mut campaign = machine();
    let _ = campaign
        .step(at(0), Input::Note(Note::HandOverNow { view: V1, to: NodeId(2), leaves: None, since: Millis(0) }));
    let _ = trial_answer(&mut campaign, &node(3), true);
    all_but_node_2_promise(&mut campaign);
    let effects = campaign.step(at(1), Input::Unreachable { address: node(2).address });
    assert!(matches!(notes(&effects)[..], [Note::CampaignFailed { cannot_lead: false, .. }]));
}

/// One slow flush would otherwise delay the takeover by `takeover_backoff_ms`.
#[test]
fn r13_a_takeover_waits_for_the_promise_of_the_next_primary_as_for_a_vote() {
    let timing = setup(&node(3)).timing;
    let waiting = |leaves| {
        let mut campaign = machine();
        let hand_over = Note::HandOverNow { view: V1, to: NodeId(2), leaves, since: Millis(0) };
        let _ = campaign.step(at(0), Input::Note(hand_over));
        let _ = trial_answer(&mut campaign, &node(3), true);
        all_but_node_2_promise(&mut campaign);
        campaign
    };
    let fails = |effects: Effects| matches!(notes(&effects)[..], [Note::CampaignFailed { cannot_lead: false, .. }]);
    let late = at(2 * timing.gather_timeout_ms);
    let mut campaign = waiting(None);
    assert!(!fails(campaign.tick(late)));
    assert_eq!(proposal(&promised(&mut campaign, &node(2), None)).primary, NodeId(2));
    assert!(fails(waiting(None).tick(at(2 * timing.vote_timeout_ms))), "the wait has a limit");
    assert!(fails(waiting(Some(Leave::Stops)).tick(late)), "a primary that stops cannot wait");
}

#[test]
fn r17_a_stopping_primary_leaves_the_view() {
    let mut campaign = machine();
    let _ = campaign.step(
        at(0),
        Input::Note(Note::HandOverNow { view: V1, to: NodeId(2), leaves: Some(Leave::Stops), since: Millis(0) }),
    );
    let _ = trial_answer(&mut campaign, &node(3), true);
    all_but_node_2_promise(&mut campaign);
    let next = proposal(&promised(&mut campaign, &node(2), None));
    assert_eq!(next.replicas.keys().map(|id| id.0).collect::<Vec<_>>(), [1, 2]);
    assert_eq!((next.primary, next.witnesses.len()), (NodeId(2), 1));
}

/// Otherwise the view's cause would name both successors (`lockstep-sim --seed 210870`).
#[test]
fn r17_the_view_records_only_the_last_of_two_hand_overs() {
    let mut campaign = machine();
    for to in [NodeId(1), NodeId(2)] {
        let _ = campaign.step(at(0), Input::Note(Note::HandOverNow { view: V1, to, leaves: None, since: Millis(0) }));
    }
    let _ = trial_answer(&mut campaign, &node(3), true);
    all_but_node_2_promise(&mut campaign);
    let next = proposal(&promised(&mut campaign, &node(2), None));
    assert_eq!(next.cause.reasons, [Reason::HandedOver { from: NodeId(3), to: NodeId(2), leaves: None }]);
}

#[test]
fn r22_a_join_counts_only_in_the_view_of_its_lock() {
    let mut campaign = machine();
    let _ = campaign.step(at(0), Input::Note(Note::AddReplica { view: V1, peer: node(4), locked_at: Millis(0) }));
    assert!(campaign.run.is_some());
    let effects = campaign.step(at(1), Input::Note(Note::ViewChanged { view: Arc::new(view(2, 3, &[2, 3], 1)) }));
    assert!(effects.as_slice().is_empty() && campaign.run.is_none(), "{effects:?}");
    let effects = campaign.step(at(2), Input::Note(Note::AddReplica { view: V1, peer: node(4), locked_at: Millis(0) }));
    assert_eq!(notes(&effects), [Note::AddFailed { view: V1, peer: node(4) }]);
}

#[test]
fn r22_d17_a_listed_id_is_not_added_again() {
    let mut campaign = machine();
    let wiped = Peer { incarnation: crate::ids::Incarnation(99), ..node(2) };
    let effects =
        campaign.step(at(0), Input::Note(Note::AddReplica { view: V1, peer: wiped.clone(), locked_at: Millis(0) }));
    assert_eq!(notes(&effects), [Note::AddFailed { view: V1, peer: wiped }]);
    assert!(campaign.run.is_none());
}

#[test]
fn r22_a_join_that_comes_to_nothing_is_told_and_forgotten() {
    let mut campaign = machine();
    let _ = campaign.step(at(0), Input::Note(Note::AddReplica { view: V1, peer: node(4), locked_at: Millis(0) }));
    let _ = trial_answer(&mut campaign, &node(3), true);
    let _ = promised(&mut campaign, &node(3), None);
    let effects = campaign.tick(at(10 * setup(&node(3)).timing.gather_timeout_ms));
    assert!(notes(&effects).contains(&Note::AddFailed { view: V1, peer: node(4) }), "{effects:?}");
    assert!(matches!(notes(&effects)[..], [_, Note::CampaignFailed { cannot_lead: true, .. }]));
    let _ = primary_gathers(&mut campaign, 1);
    for from in [witness(1), witness(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    assert!(!proposal(&promised(&mut campaign, &node(2), None)).replicas.contains_key(&NodeId(4)));
}

#[test]
fn r24_a_witness_is_listed_when_there_is_space() {
    let mut campaign = machine();
    let _ = campaign.step(at(0), Input::Note(Note::AddWitness { view: V1, peer: witness(3) }));
    assert!(campaign.run.is_none(), "two witnesses are as many as three replicas allow");
    let mut campaign = Campaign::new(&setup(&node(3)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 1)) }));
    let _ = campaign.step(at(0), Input::Note(Note::AddWitness { view: V1, peer: witness(3) }));
    assert!(campaign.run.is_some());
}

#[test]
fn r24_a_witness_on_a_machine_of_its_own_replaces_one_beside_a_replica() {
    let on = |n, address| Peer { address: crate::ids::Address::new(address), ..witness(n) };
    let ask = |view: &View, peer| {
        let (mut goals, all) = (Goals::default(), view.voters().map(|peer| peer.voter).collect());
        goals.add_witness(at(0), view, peer).then(|| goals.proposal(view, &node(2), &all, (*view.cause).clone()))?
    };
    let shared = ask(&view(1, 2, &[1, 2], 0), on(1, "1:2")).expect("a free place");
    assert_eq!(ask(&shared, on(2, "2:2")), None, "no more machines could fail");
    let spread = ask(&shared, on(3, "3:2")).expect("an exchange");
    assert_eq!(Vec::from_iter(spread.voters()), [node(1), node(2), on(3, "3:2")]);
    assert_eq!([on(1, "1:2"), on(4, "4:2")].map(|peer| ask(&spread, peer)), [None, None]);
}

/// Leaving out a slow replica would also remove the witness's place. Both would join again, in an endless loop
/// (`lockstep-sim --liveness --seed 66497`).
#[test]
fn r24_nobody_is_left_out_for_a_witness() {
    let mut campaign = Campaign::new(&setup(&node(3)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 1)) }));
    let begin = |campaign: &mut Campaign| {
        let _ = campaign.step(at(0), Input::Note(Note::AddWitness { view: V1, peer: witness(3) }));
        let _ = trial_answer(campaign, &node(3), true);
        for from in [node(3), node(2), witness(1)] {
            let _ = promised(campaign, &from, None);
        }
    };
    begin(&mut campaign);
    let late = campaign.tick(at(1 + setup(&node(3)).timing.gather_timeout_ms));
    assert!(matches!(notes(&late)[..], [Note::CampaignFailed { cannot_lead: false, .. }]), "{late:?}");
    begin(&mut campaign);
    let next = proposal(&promised(&mut campaign, &node(1), None));
    assert_eq!((next.replicas.len(), next.witnesses.len()), (3, 2));
}

#[test]
fn r13_only_a_replica_of_the_view_stands() {
    let mut campaign = Campaign::new(&setup(&node(4)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 2)) }));
    assert!(stand(&mut campaign).as_slice().is_empty());
    assert!(set_offline(&mut campaign, 1).as_slice().is_empty());
}

#[test]
fn r14_nothing_is_begun_between_a_decision_and_its_view() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    for from in [witness(1), witness(2), node(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    let _ = accepted(&mut campaign, &node(3));
    let _ = accepted(&mut campaign, &witness(1));
    let effects = accepted(&mut campaign, &witness(2));
    assert!(matches!(notes(&effects)[..], [Note::Learnt { .. }]));
    assert!(set_offline(&mut campaign, 2).as_slice().is_empty(), "it would fail, and the primary step down");
    let effects = campaign.step(at(9), Input::Note(Note::ViewChanged { view: Arc::new(view(2, 3, &[2, 3], 1)) }));
    assert_eq!(addressed(&effects), ["3"], "what is still wanted goes on in the next view");
}

#[test]
fn r13_a_slow_disk_is_waited_for_as_long_as_for_a_vote() {
    let mut campaign = machine();
    let _ = primary_gathers(&mut campaign, 1);
    let timing = setup(&node(3)).timing;
    let effects = campaign.tick(at(1 + timing.gather_timeout_ms));
    assert!(notes(&effects).is_empty(), "no quorum yet, and no reason to give up: {effects:?}");
    let effects = campaign.tick(at(1 + timing.vote_timeout_ms));
    assert!(matches!(notes(&effects)[..], [Note::CampaignFailed { cannot_lead: true, .. }]));
}

#[test]
fn alone_in_its_view_it_needs_nobody() {
    let mut campaign = Campaign::new(&setup(&node(3)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[3], 0)) }));
    let _ = stand(&mut campaign);
    let _ = trial_answer(&mut campaign, &node(3), true);
    let next = proposal(&promised(&mut campaign, &node(3), None));
    assert_eq!((next.primary, next.replicas.len()), (NodeId(3), 1));
    assert!(matches!(&notes(&accepted(&mut campaign, &node(3)))[..], [Note::Learnt { view }] if *view == next));
}

#[test]
fn section_12_the_cause_lists_what_each_voter_saw_and_the_decision_who_voted() {
    let mut campaign = Campaign::new(&setup(&node(2)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(view(1, 3, &[1, 2, 3], 2)) }));
    let suspicion = Suspicion { sign: Symptom::Reset, served_at: Millis(40), saw_start: true, noticed_at: Millis(40) };
    let _ = campaign.step(at(50), Input::Note(Note::Campaign { view: V1, suspicion: Some(suspicion) }));
    let trial = |from: Peer, ms: Option<u64>| {
        let sign = Some(ms.map_or(Symptom::Reset, |ms| Symptom::Silent { ms }));
        Input::Peer(from, PeerMessage::TrialAnswer { view: V1, campaign: 1, willing: true, promised: None, sign })
    };
    let _ = campaign.step(at(60), trial(node(2), None));
    let _ = campaign.step(at(60), trial(node(1), None));
    let _ = campaign.step(at(61), trial(witness(1), Some(3_000)));
    let _ = campaign.step(at(62), trial(witness(2), None));
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    let promise = |from| Input::Peer(from, PeerMessage::Promised { view: V1, ballot, answer: BallotAnswer::Yes(None) });
    let _ = campaign.step(at(70), Input::Unreachable { address: node(3).address });
    let _ = campaign.step(at(70), promise(node(2)));
    let _ = campaign.step(at(70), Input::Unreachable { address: node(3).address });
    for from in [node(1), witness(1)] {
        let _ = campaign.step(at(75), promise(from));
    }
    let next = proposal(&campaign.step(at(80), promise(witness(2))));
    let seen = "connection reset, seen by 1, 2, w2; no answer for 3000 ms, seen by w1";
    assert_eq!(next.cause.to_string(), format!("node 3 stopped or crashed ({seen})"));
    assert_eq!((next.cause.asked_by, next.cause.at), (NodeId(2), at(40).wall), "when it was noticed");
    let accept = |from| Input::Peer(from, PeerMessage::Accepted { view: V1, ballot, answer: BallotAnswer::Yes(None) });
    let _ = campaign.step(at(81), accept(node(2)));
    let _ = campaign.step(at(82), accept(node(1)));
    let _ = campaign.step(at(85), accept(witness(1)));
    let other = Ballot { round: 9, ..ballot };
    let of_another =
        Input::Peer(node(3), PeerMessage::Accepted { view: V1, ballot: other, answer: BallotAnswer::Yes(None) });
    let _ = campaign.step(at(85), of_another);
    let of_the_next =
        Input::Peer(node(3), PeerMessage::Accepted { view: V1.next(), ballot, answer: BallotAnswer::Yes(None) });
    let _ = campaign.step(at(85), of_the_next);
    let _ = campaign.step(at(85), accept(node(9)));
    let _ = campaign.step(at(86), accept(witness(2)));
    let effects = campaign.step(at(90), Input::Note(Note::ViewChanged { view: Arc::new(next) }));
    let [Note::Decided { view: ViewNumber(2), decision }] = &notes(&effects)[..] else { panic!("{effects:?}") };
    let phases = [decision.suspect_ms, decision.trial_ms, decision.promise_ms, decision.accept_ms, decision.stalled_ms];
    assert_eq!(phases, [0, 21, 19, 5, 50], "till 40, 61, 80, 85; and told at 90");
    assert_eq!((decision.votes, decision.promised.len(), decision.accepted.len()), (5, 4, 4), "the late one too");
}

#[test]
fn section_12_a_recovery_is_recorded_by_the_first_view_that_serves() {
    let mut campaign = Campaign::new(&setup(&node(3)));
    let mut made = view(1_007, 3, &[3], 0);
    let reason = Reason::Recovered { from: ViewNumber(7), made: ViewNumber(1_007) };
    made.cause = crate::change::Cause::new(crate::ids::Timestamp(1), NodeId(3), vec![reason]).into();
    let number = made.number;
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(made) }));
    let _ = campaign.step(at(0), Input::Note(Note::Campaign { view: number, suspicion: Some(suspicion()) }));
    let sign = Some(Symptom::Restarted);
    let answer = Input::Peer(
        node(3),
        PeerMessage::TrialAnswer { view: number, campaign: 1, willing: true, promised: None, sign },
    );
    let _ = campaign.step(at(1), answer);
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    let answer = BallotAnswer::Yes(None);
    let next =
        proposal(&campaign.step(at(1), Input::Peer(node(3), PeerMessage::Promised { view: number, ballot, answer })));
    assert_eq!(next.cause.to_string(), "an operator recovered node 3 from view 7");
    let _ = campaign.step(at(2), Input::Note(Note::ViewChanged { view: Arc::new(next.clone()) }));
    let _ = campaign.step(at(3), Input::Note(Note::Campaign { view: next.number, suspicion: Some(suspicion()) }));
    let cause = campaign.goals.cause(&next, &node(3), &BTreeSet::new(), &Default::default());
    assert!(cause.to_string().starts_with("node 3 restarted"), "once: {cause}");
}

#[test]
fn r12_a_campaign_begins_only_on_request_and_only_once() {
    let mut campaign = machine();
    assert!(campaign.tick(at(100_000)).as_slice().is_empty());
    let _ = stand(&mut campaign);
    assert!(stand(&mut campaign).as_slice().is_empty());
    assert_eq!(campaign.campaigns, 1);
}

#[test]
fn section_11_a_campaign_repeats_requests_to_voters_that_have_not_answered() {
    let mut campaign = machine();
    let _ = stand(&mut campaign);
    let _ = trial_answer(&mut campaign, &node(1), true);
    let due = campaign.deadline().expect("letters are lost").0;
    assert!(campaign.tick(at(due - 1)).as_slice().is_empty());
    assert_eq!(addressed(&campaign.tick(at(due))), ["2", "3", "w1", "w2"]);
    assert!(campaign.tick(at(due)).as_slice().is_empty(), "once each time");
}

#[test]
fn r24_where_there_is_space_for_one_witness_the_one_that_is_listed_stays() {
    let mut known = view(1, 3, &[1, 2, 3], 2);
    known.witnesses.remove(&crate::ids::WitnessName::new("w1"));
    let mut campaign = Campaign::new(&setup(&node(3)));
    let _ = campaign.step(at(0), Input::Note(Note::ViewChanged { view: Arc::new(known) }));
    let _ = campaign.step(at(0), Input::Note(Note::AddWitness { view: V1, peer: witness(1) }));
    let _ = set_offline(&mut campaign, 1);
    let _ = trial_answer(&mut campaign, &node(3), true);
    let mut effects = promised(&mut campaign, &node(3), None);
    for from in [node(2), witness(2)] {
        effects.append(promised(&mut campaign, &from, None));
    }
    let listed: Vec<String> = proposal(&effects).witnesses.keys().map(ToString::to_string).collect();
    assert_eq!(listed, ["w2"]);
}

#[test]
fn r15_a_voter_that_is_still_listed_is_set_offline_in_the_next_view_for_its_first_fault() {
    let mut campaign = machine();
    let _ = set_offline(&mut campaign, 1);
    let voter = node(1).voter;
    let again = Reason::SetOffline { voter: voter.clone(), fault: LeaveCause::Reset };
    let _ = campaign.step(at(0), Input::Note(Note::ChangeView { view: V1, reasons: vec![again] }));
    let next = view(2, 3, &[1, 2, 3], 2);
    assert_eq!(
        addressed(&campaign.step(at(1), Input::Note(Note::ViewChanged { view: Arc::new(next.clone()) }))),
        ["3"]
    );
    let cause = campaign.goals.cause(&next, &node(3), &BTreeSet::new(), &Default::default());
    assert_eq!(cause.reasons, [Reason::SetOffline { voter, fault: LeaveCause::Storage }]);
}

#[test]
fn r15_the_goals_of_a_primary_end_with_its_lead() {
    let mut campaign = machine();
    let _ = set_offline(&mut campaign, 1);
    let effects = campaign.step(at(1), Input::Note(Note::ViewChanged { view: Arc::new(view(2, 2, &[1, 2, 3], 2)) }));
    assert!(effects.as_slice().is_empty() && campaign.run.is_none(), "{effects:?}");
}

#[test]
fn section_12_a_candidate_says_what_it_waits_for() {
    let waits = |campaign: &Campaign| observed(|status| campaign.observe(status)).waiting_for.to_string();
    let mut campaign = machine();
    assert_eq!(waits(&campaign), "");
    let _ = stand(&mut campaign);
    assert_eq!(waits(&campaign), "a quorum for the next view");
}

fn promised_with(campaign: &mut Campaign, from: u32, is_verified: bool, in_doubt: Vec<SlotInDoubt>) -> Effects {
    let ballot = campaign.run.as_ref().expect("a campaign").ballot;
    let log = LogReport { committed: CommitPoint::default(), in_doubt, is_verified };
    let answer = BallotAnswer::YesWithLog(None, Box::new(log));
    campaign.step(at(1), Input::Peer(node(from), PeerMessage::Promised { view: V1, ballot, answer }))
}

/// Node 3 has the promises of a quorum without another replica, and node 2 refuses connections.
fn gathering(is_verified: bool) -> Campaign {
    let mut campaign = machine();
    let _ = stand(&mut campaign);
    for from in [node(3), witness(1), witness(2)] {
        let _ = trial_answer(&mut campaign, &from, true);
    }
    let _ = promised_with(&mut campaign, 3, is_verified, Vec::new());
    for from in [witness(1), witness(2)] {
        let _ = promised(&mut campaign, &from, None);
    }
    let _ = campaign.step(at(1), Input::Unreachable { address: node(2).address });
    campaign
}

fn proposes(effects: &Effects) -> bool {
    all_sent(effects).iter().any(|(_, message)| matches!(message, PeerMessage::Accept { .. }))
}

fn slot_in_doubt() -> Vec<SlotInDoubt> {
    vec![SlotInDoubt { index: Index(1), hash: Hash([1; 32]), stamp: (V1, Attempt(1)), entry: None }]
}

#[test]
fn r37_an_ordinary_failover_neither_waits_nor_fetches() {
    assert!(proposes(&promised_with(&mut gathering(true), 1, true, slot_in_doubt())));
}

#[test]
fn r37_after_a_restart_a_candidate_waits_five_seconds_for_a_replica_that_refuses_connections() {
    let mut campaign = gathering(false);
    assert!(!proposes(&promised_with(&mut campaign, 1, false, Vec::new())));
    assert!(!proposes(&campaign.tick(at(4_900))));
    assert!(proposes(&campaign.tick(at(5_001))));
}

#[test]
fn r37_after_a_restart_a_candidate_never_proposes_without_an_entry_that_a_replica_has_named() {
    let mut campaign = gathering(false);
    let asked = all_sent(&promised_with(&mut campaign, 1, false, slot_in_doubt()));
    assert!(matches!(&asked[..], [(to, PeerMessage::PromiseWithEntries { .. })] if to == "1"), "{asked:?}");

    let told = notes(&campaign.tick(at(5_001)));
    assert!(matches!(told[..], [Note::CampaignFailed { cannot_lead: true, .. }]), "{told:?}");
}
