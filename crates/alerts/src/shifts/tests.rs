//! Shifts across changes of the clock, overrides, gaps, and the JSON that clients send back.

use super::*;
use lockstep_chat::{
    ChannelName, DeviceHealth, EscalationPolicy, Label, OnCallTeam, Responder, RingWay, Rotation, ShiftOverride,
};
use lockstep_parse::instants::{DAY_US, HOUR_US, rfc_3339};
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

const PEOPLE: [&str; 3] = ["ada", "bob", "eve"];
const MINUTE_US: u64 = 60_000_000;

fn user(name: &str) -> UserName {
    UserName::new(name).expect("a name")
}

fn time(text: &str) -> Timestamp {
    rfc_3339(text).expect("a time")
}

fn january(day: u8) -> Timestamp {
    time(&format!("2025-01-{day:02}T00:00:00Z"))
}

/// It starts on a Sunday, the day on which clocks change.
fn rotation_json(every: &str, at: &str, zone: &str) -> Value {
    json!({ "people": PEOPLE, "every": every, "starts_on": "2025-01-05", "at": at, "time_zone": zone })
}

fn parse_rotation(json: Value) -> Result<Rotation, ApiError> {
    serde_json::from_value::<RotationJson>(json).expect("its fields").try_into()
}

fn team(every: &str, at: &str, zone: &str) -> OnCallTeam {
    OnCallTeam {
        id: lockstep_chat::TeamId(Timestamp(1)),
        group: user("ops"),
        channel: ChannelName::new("ops").expect("a name"),
        revision: Timestamp(1),
        rotation: parse_rotation(rotation_json(every, at, zone)).expect("a rotation"),
        overrides: Vec::new(),
        policy: EscalationPolicy { steps: Vec::new(), round_s: 60, repeats: 0, until_answered: false },
        left: Vec::new(),
        acknowledged_s: None,
    }
}

fn view(team: OnCallTeam, people: Vec<Responder>) -> TeamView {
    TeamView { team, handle: user("ops"), title: None, has_group: true, may_edit: true, people, sources: Vec::new() }
}

/// Also checks that they have no gap and no overlap, and that both ends of each ring its person.
fn seamless_shifts(team: &OnCallTeam, from: Timestamp, until: Timestamp) -> Vec<Shift> {
    let all = shifts(team, from, until);
    assert!(all[0].from <= from && until <= all[all.len() - 1].until);

    for pair in all.windows(2) {
        assert_eq!(pair[0].until, pair[1].from, "{:?}", team.rotation);
    }
    for shift in &all {
        for at in [shift.from, Timestamp(shift.until.0 - 1)] {
            assert_eq!(duty(team, at).on_call, shift.user, "{:?} at {at}", team.rotation);
        }
    }
    all
}

#[test]
fn a_year_of_handovers_has_no_gap_and_no_overlap_in_any_zone() {
    // Santiago changes its clocks at midnight, and Lord Howe by half an hour.
    let zones = [
        ("Europe/Berlin", "+01:00", 60),
        ("America/New_York", "-05:00", 60),
        ("America/Santiago", "-03:00", 60),
        ("Australia/Lord_Howe", "+11:00", 30),
    ];
    for (zone, january_offset, change_minutes) in zones {
        for (every, days) in [("day", 1), ("week", 7)] {
            for at in ["00:00", "01:45", "02:00", "02:15", "03:00", "09:00", "23:30"] {
                let team = team(every, at, zone);
                let start = time(&format!("2025-01-05T{at}:00{january_offset}"));
                let all = seamless_shifts(&team, start, Timestamp(start.0 + 364 * DAY_US));
                assert_eq!((all[0].from, all.len() as u64), (start, 364 / days), "{zone} {every} {at}");

                for (shift, name) in all.iter().zip(PEOPLE.iter().cycle()) {
                    assert_eq!(shift.user, Some(user(name)), "{zone} {every} {at}");
                }

                let usual = days * DAY_US;
                let change = change_minutes * MINUTE_US;
                let lengths = all.iter().map(|shift| shift.until.0 - shift.from.0);
                let mut odd = Vec::from_iter(lengths.filter(|length| *length != usual));
                odd.sort_unstable();
                assert_eq!(odd, [usual - change, usual + change], "{zone} {every} {at}");
            }
        }
    }
}

#[test]
fn a_handover_in_a_skipped_or_repeated_hour_happens_once() {
    for (zone, at, handover) in [
        // Skipped: later by the length of the jump.
        ("Europe/Berlin", "02:30", "2025-03-30T03:30:00+02:00"),
        ("America/New_York", "02:30", "2025-03-09T03:30:00-04:00"),
        ("America/Santiago", "00:00", "2025-09-07T01:00:00-03:00"),
        ("Australia/Lord_Howe", "02:15", "2025-10-05T02:45:00+11:00"),
        // Repeated: the first time, with the offset of the summer.
        ("Europe/Berlin", "02:30", "2025-10-26T02:30:00+02:00"),
        ("America/New_York", "01:30", "2025-11-02T01:30:00-04:00"),
        ("America/Santiago", "23:30", "2025-04-05T23:30:00-03:00"),
        ("Australia/Lord_Howe", "01:45", "2025-04-06T01:45:00+11:00"),
    ] {
        let team = team("day", at, zone);
        let handover = time(handover);

        let minutes = (0..360).map(|minute| Timestamp(handover.0 - 3 * HOUR_US + minute * MINUTE_US));
        let is_change = |at: &Timestamp| duty(&team, *at).on_call != duty(&team, Timestamp(at.0 - 1)).on_call;
        assert_eq!(Vec::from_iter(minutes.filter(is_change)), [handover], "{zone} {at}");
    }
}

#[test]
fn a_skipped_day_has_no_shift() {
    let team = team("day", "09:00", "Pacific/Apia");
    let all = seamless_shifts(&team, time("2011-12-29T09:00:00-10:00"), time("2012-01-01T09:00:00+14:00"));

    assert_eq!(Vec::from_iter(all.iter().map(|shift| shift.until.0 - shift.from.0)), [DAY_US; 2]);
}

#[test]
fn the_later_override_wins_and_the_rotation_fills_the_rest() {
    let mut team = team("week", "00:00", "UTC");
    for (name, from, until) in [("hidden", 8, 9), ("kim", 7, 16), ("lee", 13, 14)] {
        team.overrides.push(ShiftOverride { user: user(name), from: january(from), until: january(until) });
    }

    let all = seamless_shifts(&team, january(6), january(20));
    let expected = [
        (5, "ada", None),
        (7, "kim", Some("ada")),
        (13, "lee", Some("bob")),
        (14, "kim", Some("bob")),
        (16, "bob", None),
        (19, "eve", None),
    ];
    assert_eq!(
        Vec::from_iter(all.into_iter().map(|shift| (shift.from, shift.user, shift.instead_of))),
        expected.map(|(day, name, instead_of)| (january(day), Some(user(name)), instead_of.map(user)))
    );
}

#[test]
fn somebody_is_on_call_before_the_first_day_and_with_odd_stored_values() {
    let mut team = team("week", "00:00", "UTC");
    assert_eq!(duty(&team, january(4)).on_call, Some(user("eve")));

    team.rotation.zone = Label::new("Mars/Olympus").expect("a label");
    assert_eq!(shift_at(&team, january(6)).from, january(5));

    for (first_day, days) in [(i32::MIN, 0), (i32::MAX, u8::MAX)] {
        team.rotation = Rotation { first_day, days, minute: u16::MAX, ..team.rotation.clone() };
        for now in [Timestamp(0), january(6), Timestamp(u64::MAX)] {
            let shown = json!(OnCallTeamJson::of(&view(team.clone(), Vec::new()), now));
            assert!(shown["on_call"].is_string(), "{shown}");
        }
    }
}

#[test]
fn a_new_rotation_begins_at_the_last_handover_that_has_passed() {
    for (now, monday) in [("2025-01-13T08:59:59+13:00", "2025-01-06"), ("2025-01-13T09:00:00+13:00", "2025-01-13")] {
        let rotation = default_rotation(Label::new("Pacific/Auckland").expect("a label"), time(now));
        assert_eq!(json!(RotationJson::from(&rotation))["starts_on"], monday);
    }
}

#[test]
fn a_shift_of_the_next_two_weeks_is_a_gap_unless_a_device_would_ring() {
    let now = january(5);
    let person = |name: &str, can_ring, counts, silence_us: u64| {
        let heard_at = Some(Timestamp(now.0 - silence_us));
        let devices = vec![DeviceHealth { way: RingWay::Ntfy, counts, has_trouble: false, heard_at }];
        Responder { user: user(name), is_member: true, can_ring, devices }
    };
    let people = vec![
        person("ada", true, true, 2 * HOUR_US),
        person("bob", true, true, 2 * HOUR_US + 1),
        person("eve", true, false, 0),
        person("kim", false, true, 0),
    ];
    let mut view = view(team("week", "00:00", "UTC"), people);
    let starts = |view: &TeamView| Vec::from_iter(gaps(view, now).iter().map(|gap| gap.from));

    assert_eq!(unreachable(&view, now), ["bob", "eve", "kim"].map(user));
    assert_eq!(starts(&view), [january(12)]);

    view.team.rotation.people.clear();
    assert_eq!(starts(&view), [january(5), january(12)]);
}

#[test]
fn a_rotation_comes_back_as_it_was_sent_and_an_error_names_its_field() {
    let sent = rotation_json("week", "09:30", "Europe/Berlin");
    assert_eq!(json!(RotationJson::from(&parse_rotation(sent.clone()).expect("a rotation"))), sent);

    for (field, value) in [("every", "month"), ("starts_on", "2025-02-30"), ("at", "24:00"), ("time_zone", "Berlin")] {
        let mut wrong = sent.clone();
        wrong[field] = json!(value);
        assert_eq!(parse_rotation(wrong).expect_err("a refusal").field(), Some(field));
    }
}

#[test]
fn only_the_target_user_names_a_person() {
    for (step, is_valid) in [
        (json!({ "after_s": 0, "target": "on_call" }), true),
        (json!({ "after_s": 0, "target": "everybody" }), true),
        (json!({ "after_s": 0, "target": "user", "user": "ada" }), true),
        (json!({ "after_s": 0, "target": "user" }), false),
        (json!({ "after_s": 0, "target": "on_call", "user": "ada" }), false),
    ] {
        let sent = json!({ "steps": [step], "round_s": 60, "repeats": 1 });
        let policy =
            EscalationPolicy::try_from(serde_json::from_value::<PolicyJson>(sent.clone()).expect("its fields"));
        assert_eq!(policy.ok().map(|policy| json!(PolicyJson::from(&policy))), is_valid.then_some(sent));
    }
}
