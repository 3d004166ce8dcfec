//! Single properties of the measure. `crates/sim/src/bars.rs` tests the verdicts on whole clusters.

use super::accounts::{Kind, Measure};
use super::*;
use crate::machine::{Effects, Note};
use crate::testing::{at, node, notes, setup, view};

#[test]
fn r28_overlapping_waits_count_once_beyond_the_allowance_and_fade() {
    let (mut measure, timing) = (Measure::new(node(1), None), Timing::default());
    assert!(!measure.add_round_trip(Millis(0), Millis(80), &timing));
    assert!(!measure.add_wait(Kind::Writes, Millis(100), Millis(230), &timing), "within the limit");
    for from in [1_000, 1_200] {
        assert!(measure.add_wait(Kind::Writes, Millis(from), Millis(2_080), &timing));
    }
    assert_eq!(measure.ms(Kind::Writes), 1_000);
    (0..20).for_each(|_| measure.fade());
    assert!((340..380).contains(&measure.ms(Kind::Writes)), "{}", measure.ms(Kind::Writes));
}

#[test]
fn r31_a_restart_adds_no_delay_but_begins_the_clean_period_again() {
    let mut measure = Measure::new(node(1), Some(30_000));
    assert!(!measure.add_report(Millis(1), OwnDelays { process: 1, disk_ms: 9_000, pauses_ms: 0 }), "from the past");
    assert!(measure.add_report(Millis(2), OwnDelays { process: 1, disk_ms: 9_100, pauses_ms: 0 }));
    assert!(!measure.add_report(Millis(3), OwnDelays { process: 2, disk_ms: u64::MAX, pauses_ms: 0 }));
    assert_eq!((measure.ms(Kind::Disk), measure.clean_since), (100, Some(Millis(3))));
}

#[test]
fn r28_a_pause_of_the_primary_is_no_delay_of_a_link() {
    let (mut meter, mut out) = (Meter::new(&setup(&node(3))), Effects::default());
    meter.on_view(at(0), &view(1, 3, &[1, 2, 3], 2).into());
    meter.on_deadline(at(1), &mut out);
    meter.before_step(at(5_000), meter.deadline());
    meter.on_pong(at(5_000), &node(1), Millis(1), OwnDelays::default(), None);
    assert!(meter.report().iter().all(|delays| delays.link_ms == 0));
}

#[test]
fn r29_the_primary_suspects_its_own_link_if_its_only_secondary_and_the_learner_are_late() {
    let named = |late: &[u32], best_link_ms| {
        let mut meter = Meter::new(&setup(&node(3)));
        meter.on_view(at(0), &view(1, 3, &[2, 3], 1).into());
        meter.nodes.insert(NodeId(1), Measure::new(node(1), Some(30_000)));
        for id in late {
            let measure = meter.nodes.get_mut(&NodeId(*id)).expect("a measure");
            assert!(measure.add_wait(Kind::Link, Millis(0), Millis(9_000), &Timing::default()));
            measure.best_link_ms = Some(best_link_ms);
        }
        meter.on_deadline(at(9_001), &mut Effects::default());
        let replicas = meter.report().into_iter().filter(|delays| delays.probation_ms.is_none());
        Vec::from_iter(replicas.filter(|delays| delays.slowness.is_some()).map(|delays| delays.node.0))
    };
    assert_eq!(named(&[1, 2], 0), [3]);
    assert_eq!(named(&[1, 2], 9_000), [2, 3], "all links are late");
    assert_eq!(named(&[2], 0), [2]);
}

#[test]
fn r29_the_empty_accounts_of_a_newcomer_make_no_replica_stand_out() {
    let mut meter = Meter::new(&setup(&node(3)));
    let mut out = Effects::default();
    meter.on_view(at(0), &view(1, 3, &[1, 2, 3], 2).into());
    for secondary in [1, 2] {
        let measure = meter.nodes.get_mut(&NodeId(secondary)).expect("a measure");
        assert!(measure.add_wait(Kind::Link, Millis(0), Millis(9_000), &Timing::default()));
    }
    meter.on_view(at(9_000), &view(2, 3, &[1, 2, 3, 4], 2).into());
    meter.on_deadline(at(9_001), &mut out);
    assert!(!notes(&out).iter().any(|note| matches!(note, Note::SetAside { .. })), "{out:?}");
}

#[test]
fn r31_no_probation_is_longer_than_a_first_one_while_the_floor_keeps_a_slow_replica() {
    let periods = |replicas: &[u32]| {
        let mut meter = Meter::new(&setup(&node(3)));
        meter.on_view(at(0), &view(1, 3, replicas, 1).into());
        meter.nodes.insert(NodeId(9), Measure::new(node(9), Some(900_000)));
        let measure = meter.nodes.get_mut(&NodeId(2)).expect("a measure");
        assert!(measure.add_wait(Kind::Link, Millis(0), Millis(9_000), &Timing::default()));
        meter.on_deadline(at(9_001), &mut Effects::default());
        Vec::from_iter(meter.report().into_iter().filter_map(|delays| Some(delays.probation_ms?.0)))
    };
    assert_eq!(periods(&[2, 3]), [30_000]);
    assert_eq!(periods(&[1, 2, 3]), [900_000], "the slow replica can be spared");
}
