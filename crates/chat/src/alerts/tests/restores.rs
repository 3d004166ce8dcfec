//! A restore keeps the monitoring connected, and lets no alert fall silent.

use super::news::{DB1, roster};
use super::{Night, act};
use crate::on_call;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;

#[test]
fn an_open_alert_rings_again_although_it_was_acknowledged() {
    for is_acknowledged in [false, true] {
        let mut night = Night::upgraded();
        let id = night.take(0, roster(1, &[DB1], &[]));
        if is_acknowledged {
            night.acknowledge("bob", id, None);
        }

        night.cluster.restore(&night.cluster.backup());
        assert!(!night.is_rung("bob"), "no ring of the backup goes on");
        night.pass(1);
        assert!(night.is_rung("bob") && night.state(id) == AlertState::Firing, "acknowledged: {is_acknowledged}");
    }
}

#[test]
fn an_alert_that_has_ended_since_the_backup_rings_nobody() {
    let mut night = Night::upgraded();
    let id = night.take(0, roster(1, &[DB1], &[]));
    let backup = night.cluster.backup();
    night.by("bob", act(id, AlertAct::Resolve { way: RingWay::Page }));

    night.cluster.restore(&backup);
    night.pass(1);
    assert!(!night.is_rung("bob") && night.state(id) == AlertState::Resolved);
}

#[test]
fn a_newer_source_works_and_a_lost_phone_stays_removed() {
    let mut night = Night::upgraded();
    let backup = night.cluster.backup();
    night.use_source(SourceFormat::Heartbeat, Some(60));
    night.send("", AlertSignal::Resolve, &[]);
    let device = on_call::pager(&Overlay::new(&night.cluster.disk), &user("bob")).expect("reads").devices[0].id;
    night.by("bob", ChangePager { user: user("bob"), change: PagerChange::RemoveDevice(device).into() });

    night.cluster.restore(&backup);
    assert!(on_call::pager(&Overlay::new(&night.cluster.disk), &user("bob")).expect("reads").devices.is_empty());
    night.pass(1_000);
    assert_eq!(night.due_times(), [1_060], "the heartbeat gets a whole period");
}
