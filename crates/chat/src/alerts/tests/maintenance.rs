//! Notices about leavers, the timers of tests, and the limit of a timeline.

use super::{Night, acknowledge, act, second};
use crate::alerts::trial::MONTH_SECONDS;
use crate::testing::prelude::*;

#[test]
fn the_channel_hears_of_leavers_once_and_an_outdated_notice_is_tried_again() {
    let mut night = Night::new();
    let left =
        |night: &Night| night.cluster.read("ada", ReadOnCallTeams { team: None }).expect("reads").remove(0).team.left;
    night.cluster.operate(DisableUser { user: user("bob") });

    let outdated = night.next_timer(0);
    night.race([("operator", DisableUser { user: user("eve") }.into()), ("operator", outdated.into())]);
    assert!(!night.cluster.changes().iter().any(|change| matches!(change, Change::MessagePosted { .. })));
    assert_eq!(left(&night), [user("bob"), user("eve")]);

    let id = night.tick(0);
    assert_eq!(night.cluster.read("ada", ReadMessage { id }).expect("posted").message.channel, night.channel);
    assert!(left(&night).is_empty() && night.timers().is_empty());
}

#[test]
fn a_notice_reaches_the_inbox_of_those_whom_it_mentions() {
    let mut night = Night::new();
    night.cluster.operate(DisableUser { user: user("bob") });
    let mut notice = night.next_timer(0);
    notice.due.mentions = vec![user("bob"), user("eve")];
    let id = night.cluster.operate(notice);

    let reason = |name: &str| {
        let read = ReadInbox { user: user(name), reasons: Vec::new(), limit: 10, before: None };
        night.cluster.read(name, read).expect("a page").by_id.get(&id).copied()
    };
    assert_eq!([reason("eve"), reason("ada")], [Some(Reason::Mention), None]);
}

#[test]
fn a_late_monthly_test_rings_everybody_once_and_plans_the_next_one() {
    let mut night = Night::new();
    let plan = |due_at| ChangeOnCallSettings { change: OnCallSetting::MonthlyTest(due_at).into() };
    night.by("ada", plan(Some(second(10))));

    let now_s = 3 * MONTH_SECONDS;
    let id = night.tick(now_s);
    let round = night.cluster.read("ada", ReadTestRound).expect("reads").round.expect("a round");
    assert_eq!((round.id, round.by), (id, None));
    assert_eq!(night.owed(), [user("bob"), user("eve")]);
    assert_eq!(night.due_times(), [now_s + TEST_SECONDS, now_s + TEST_SECONDS, now_s + MONTH_SECONDS]);

    night.by("ada", plan(None));
    assert_eq!(night.due_times(), [now_s + TEST_SECONDS; 2]);
}

#[test]
fn a_test_stops_ringing_with_the_last_team() {
    let mut night = Night::new();
    night.by("ada", SendTestAlert { whom: Tested::Everybody.into(), now: second(0) });
    night.use_source(SourceFormat::Grafana, None);
    assert_eq!(night.rings("eve").ringing.len(), 1);

    let removal = ChangeOnCallTeam { team: night.team, change: OnCallChange::Remove.into() };
    night.by("ada", removal);
    assert!(night.rings("eve").ringing.is_empty() && night.timers().is_empty());
    assert!(night.rings("eve").owed[0].is_stop);
}

#[test]
fn an_alert_with_a_full_timeline_still_rings_and_records_its_answers() {
    let mut night = Night::new();
    let id = night.fire("disk");
    let duty = night.duty(second(0));
    let mut last = id;
    for turn in 1..=500 {
        last = night.by("ada", act(id, AlertAct::Escalate { turn, duty: duty.clone() }));
    }
    assert_eq!(night.rings("bob").ringing[0].id, last);

    night.by("bob", acknowledge(id));
    assert!(night.timers().is_empty());
    let answer_of = |name: &str| Happening::Acknowledged(AlertActor::Person(user(name), RingWay::Page));
    assert_eq!(night.story(id).timeline[500].what, answer_of("bob"));

    let turns = (night.story(id).alert.turn..).step_by(2);
    for (name, turn) in ["bob"; 100].into_iter().chain(["eve"]).zip(turns) {
        night.by("ada", act(id, AlertAct::Escalate { turn, duty: duty.clone() }));
        night.by(name, acknowledge(id));
    }
    assert_eq!(night.story(id).timeline[599].what, answer_of("eve"));

    night.send("disk", AlertSignal::Resolve, &[]);
    assert_eq!(night.story(id).timeline[600].what, Happening::Resolved(AlertActor::Source));
}
