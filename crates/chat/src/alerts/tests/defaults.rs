//! Since cluster version 14, an alert does not fall silent by default, and ends with its sender's last member.

use super::Night;
use super::news::{DB1, DB2, Host, ended, roster};
use crate::on_call::set_default_timeouts;
use crate::testing::prelude::*;

fn night_of(version: u16) -> Night {
    let mut night = Night::upgraded();
    night.cluster.upgrade(version);
    night
}

#[test]
fn the_upgrade_gives_a_timeout_to_an_acknowledgement_that_had_none() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.acknowledge("bob", id, None);

    night.cluster.migrate(14, set_default_timeouts);
    night.assert_rings_again_after("bob", id, 14_400);
}

#[test]
fn a_repeat_starts_an_ended_policy_again_but_not_a_running_one() {
    for (version, restarts) in [(13, false), (14, true)] {
        let mut night = night_of(version);
        let id = night.take(0, roster(1, &[DB1], &[]));
        night.take(1, roster(1, &[DB1], &[]));
        assert_eq!(night.steps(id).len(), 1);

        for now_s in [60, 120, 300, 360, 420, 600] {
            night.pass(now_s);
        }
        assert!(night.story(id).alert.is_unanswered);

        night.take(700, roster(1, &[DB1], &[]));
        assert_eq!(night.steps(id).last() == Some(&(0, 0)), restarts, "version {version}");
    }
}

#[test]
fn a_senders_last_end_also_ends_its_inhibited_member() {
    for (version, state) in [(13, AlertState::Firing), (14, AlertState::Resolved)] {
        let mut night = night_of(version);
        let id = night.take(0, roster(1, &[DB1], &[]));
        night.take(30, roster(1, &[DB2], &[]));

        night.take(100, roster(1, &[], &[ended(DB2, 100)]));
        assert_eq!(night.state(id), state, "version {version}");
    }
}

#[test]
fn a_senders_last_end_leaves_the_member_of_another_sender() {
    let mut night = night_of(14);
    let id = night.take(0, roster(1, &[DB1], &[]));
    night.take(30, roster(2, &[DB2], &[]));

    night.take(100, roster(2, &[], &[ended(DB2, 100)]));
    assert_eq!((night.state(id), night.story(id).alert.member_count), (AlertState::Firing, 1));
}

#[test]
fn only_its_own_sender_ends_a_member_before_its_start() {
    const FUTURE: Host = (1, 3_600, 0);
    for (version, sender, state) in
        [(13, 1, AlertState::Firing), (14, 2, AlertState::Firing), (14, 1, AlertState::Resolved)]
    {
        let mut night = night_of(version);
        let id = night.take(0, roster(1, &[FUTURE], &[]));

        night.take(100, roster(sender, &[], &[(1, 100, 100)]));
        assert_eq!(night.state(id), state, "version {version}, sender {sender}");
    }
}
