//! Runs long histories on the reference alone, and shows that the draws reach every operation.

use crate::alerts::Corner;
use crate::browsers::Browsers;
use crate::node::WALL_AT_START;
use crate::plan::{MS, Plan, Shape, Workload};
use crate::reference::Reference;
use crate::trace::Trace;
use crate::world::World;
use fastrand::Rng;
use lockstep_chat::{Applier, ChannelName, Hints, OperationKind as Kind, Outcome, Timestamp, UserName};
use lockstep_protocol::invariant::{Checked, Violation};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::operation::LoggedOperation;
use lockstep_protocol::store;
use lockstep_protocol::version::{NEWEST, OLDEST_SERVED};
use std::collections::BTreeSet;

#[derive(Default)]
struct Seen {
    done: BTreeSet<Kind>,
    odd: BTreeSet<Kind>,
    refused: BTreeSet<Kind>,
    corners: BTreeSet<Corner>,
    /// For one history.
    browsers: Option<Browsers>,
}

fn decide(reference: &mut Reference, batch: Batch, browsers: Option<&mut Browsers>) -> Result<Vec<Outcome>, Violation> {
    let entry = Entry::new(reference.state.index.next(), reference.state.hash, batch);
    let Some(browsers) = browsers else { return reference.apply(&entry) };

    let trial = store::apply(reference.store(), &reference.state, &entry, &[], &mut Hints::default()).expect("applies");
    browsers.before_write(reference.store(), &trial.changes);
    let outcomes = reference.apply(&entry)?;
    browsers.check(reference.store());
    Ok(outcomes)
}

/// Plays the primary: validates a few operations against one state, and applies them as one entry.
fn history(workload: Workload, seed: u64, version: u16, seen: &mut Seen) -> Checked {
    let rng = &mut Rng::with_seed(seed);
    let reference = &mut Reference::new(workload, seed).expect("the oracle does not check it");
    Applier::forbid_late_refusals();
    decide(reference, Batch::Upgrade(version), None)?;

    let mut at = Timestamp(WALL_AT_START);
    for _ in 0..100 {
        let mut operations = Vec::new();
        let mut kinds = Vec::new();
        for _ in 0..rng.u8(1..8) {
            at.0 += 50 * MS;
            let Some((mut operation, is_odd)) = super::write(rng, reference, &at.to_string(), at) else { continue };
            let drawn = operation.action.kind();
            seen.odd.extend(is_odd.then_some(drawn));
            if !reference.accepts(&operation, at)? {
                seen.refused.insert(drawn);
                continue;
            }
            operation.action.enrich((rng.u8(..8) == 0).then_some(Timestamp(at.0 - MS)));
            kinds.push([drawn, operation.action.kind()]);
            operations.push(LoggedOperation { operation, channel: ChannelName::accounts(), at });
        }

        if !operations.is_empty() {
            let batch = Batch::Operations { operations, keys_at: at, expire_keys_before: Timestamp(0) };
            let outcomes = decide(reference, batch, seen.browsers.as_mut())?.into_iter().zip(kinds);
            seen.done.extend(outcomes.filter(|(outcome, _)| *outcome != Outcome::Aborted).flat_map(|(_, kinds)| kinds));
        }
    }
    seen.corners.extend(reference.alerts.iter().flat_map(|model| &model.corners));
    Ok(())
}

fn histories(workload: Workload, version: u16, count: u64) -> Seen {
    let mut seen = Seen::default();
    for seed in 0..count {
        assert_eq!(history(workload, seed, version, &mut seen), Ok(()), "seed {seed} of version {version}");
    }
    seen
}

fn missing(all: &[Kind], seen: &BTreeSet<Kind>) -> Vec<Kind> {
    all.iter().copied().filter(|kind| !seen.contains(kind)).collect()
}

#[test]
fn every_operation_takes_effect_and_gets_odd_arguments() {
    let mut seen = histories(Workload::Everything, NEWEST, 60);
    seen.odd.extend([Kind::CloseCluster, Kind::DeleteFirstAccount, Kind::PrepareOwnBot, Kind::SilenceAlerts]);

    // Some operations need a rare state. Each new draw changes the seeds that reach it.
    let mut seeds = 60..400;
    while seen.done.len().min(seen.odd.len()) < Kind::ALL.len()
        && let Some(seed) = seeds.next()
    {
        assert_eq!(history(Workload::Everything, seed, NEWEST, &mut seen), Ok(()), "seed {seed}");
    }

    assert_eq!(missing(Kind::ALL, &seen.done), [], "these never took effect");
    assert_eq!(missing(Kind::ALL, &seen.odd), [], "these have arguments, and never got an odd one");
}

#[test]
fn guests_groups_timers_and_ends_agree_with_their_model() {
    histories(Workload::Team, OLDEST_SERVED, 5);
    let seen = histories(Workload::Team, NEWEST, 20);
    assert_eq!(missing(crate::team::KINDS, &seen.done), [], "these never took effect");
    assert_eq!(missing(crate::team::KINDS, &seen.refused), [], "these were never refused");
}

const RACES: [Corner; 4] = [Corner::Folded, Corner::SecondTimer, Corner::TimerAfterStop, Corner::SecondAcknowledgement];

#[test]
fn s9_alerts_agree_with_their_model() {
    histories(Workload::Alerts, OLDEST_SERVED, 5);
    let seen = histories(Workload::Alerts, NEWEST, 60);
    let others = [
        Corner::Held,
        Corner::Released,
        Corner::FiredAgain,
        Corner::NewsRang,
        Corner::NewsJoined,
        Corner::NewsUnseen,
        Corner::MemberStays,
        Corner::CohortEnded,
        Corner::TimedOut,
        Corner::SnoozeHeld,
        Corner::Quiet,
        Corner::Handover,
        Corner::Untaken,
        Corner::Taken,
        Corner::MissedHeartbeat,
        Corner::Escalated,
        Corner::Skipped,
        Corner::Unanswered,
        Corner::NewerRingStays,
        Corner::RungLeaver,
    ];
    assert_eq!(seen.corners, BTreeSet::from_iter(RACES.into_iter().chain(others)), "the draws reach each corner");
}

#[test]
fn s9_each_alert_is_answered_or_runs_out_despite_faults() {
    let mut corners = BTreeSet::new();
    let plans = (0..400).map(|seed| Plan::new(seed, Shape::default()));
    for plan in plans.filter(|plan| plan.workload == Workload::Alerts) {
        let mut world = World::new(plan, Trace::Off);
        assert_eq!(world.run(), Ok(()), "seed {}", world.plan.seed);
        corners.extend(world.checker.reference.and_then(|reference| reference.alerts).expect("a model").corners);
    }
    assert!(RACES.iter().chain(&[Corner::Unanswered]).all(|corner| corners.contains(corner)), "only {corners:?}");
}

/// Returns the number of differences, and that of the uses of kept pages.
fn history_with_browsers(seed: u64) -> (usize, usize) {
    let users = ["u0", "u1", "u2", "u3"].map(|name| UserName::new(name).expect("a name"));
    let workload = if seed.is_multiple_of(4) { Workload::Team } else { Workload::Everything };
    let mut seen = Seen { browsers: Some(Browsers::new(seed, &users)), ..Seen::default() };

    assert_eq!(history(workload, seed, NEWEST, &mut seen), Ok(()), "seed {seed}");
    seen.browsers.map_or((0, 0), |browsers| (browsers.differences, browsers.kept_pages.uses))
}

#[test]
fn merged_changes_and_kept_pages_equal_fresh_reads_under_all_operations() {
    let (differences, uses): (Vec<_>, Vec<_>) = (0..12).map(history_with_browsers).unzip();
    assert!(differences.iter().sum::<usize>() >= 10, "differences occur");
    assert!(uses.iter().sum::<usize>() >= 100, "kept pages are used");
}

#[test]
#[ignore = "takes minutes"]
fn many_histories_keep_every_promise() {
    histories(Workload::Everything, NEWEST, 500);
    histories(Workload::Team, NEWEST, 200);
    histories(Workload::Alerts, NEWEST, 200);
    (12..150).map(history_with_browsers).for_each(drop);
}

#[test]
fn both_workloads_get_far_under_faults() {
    for (workload, kinds_min) in [(Workload::Team, 20), (Workload::Everything, 50)] {
        let mut done = BTreeSet::new();
        let plans = (0..200).map(|seed| Plan::new(seed, Shape::default()));
        for plan in plans.filter(|plan| plan.workload == workload).take(12) {
            let mut world = World::new(plan, Trace::Off);
            assert_eq!(world.run(), Ok(()), "seed {}", world.plan.seed);
            let reference = world.checker.reference.expect("the oracle does not check it");
            done.extend(reference.effects.iter().map(|effect| effect.action.kind()));
        }
        assert!(done.len() >= kinds_min, "only these took effect in {workload:?}: {done:?}");
    }
}
