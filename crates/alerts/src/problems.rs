//! The problems of on-call teams, so that nobody learns of them from an alert that rings no phone.
//!
//! A team has at most one problem of each sort, because each one is a message to all admins.

use crate::shifts::{gaps, is_silent};
use lockstep_chat::{AlertSource, DeviceHealth, Responder, TeamView};
use lockstep_gateway::json::Instant;
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::problems::{Kind, Problem};
use lockstep_protocol::ids::Timestamp;

const NAMES_MAX: usize = 10;

pub fn all(stored: &Stored, now: Timestamp) -> Vec<Problem> {
    let mut all = Vec::from_iter(stored.on_call.iter().flat_map(|view| of_team(view, now)));
    if stored.unanswered > 0 {
        let cause =
            format!("alerts whose escalation policy has ended without an acknowledgement: {}", stored.unanswered);
        let remedy = "Reach the on-call team in another way. Each alert must be acknowledged or resolved";
        all.push(Problem::new(Kind::Unanswered, "", cause, remedy));
    }
    all
}

fn names(view: &TeamView, is_affected: &dyn Fn(&Responder) -> bool) -> Option<String> {
    let affected = view.people.iter().filter(|person| is_affected(person));
    let mut names = Vec::from_iter(affected.map(|person| person.user.as_str()));
    if names.len() > NAMES_MAX {
        names.truncate(NAMES_MAX);
        names.push("and others");
    }
    (!names.is_empty()).then(|| names.join(", "))
}

/// A source's id is the time of its creation.
fn has_never_begun(source: &AlertSource, now: Timestamp) -> bool {
    let is_overdue = |period_s: u32| now.0.saturating_sub(source.id.0.0) > u64::from(period_s) * 1_000_000;
    source.received_at.is_none() && source.pause_at(now).is_none() && source.period_s.is_some_and(is_overdue)
}

fn of_team(view: &TeamView, now: Timestamp) -> Vec<Problem> {
    let mut all = Vec::new();
    let mut add = |sort: &str, cause: &str, remedy: &str| {
        let cause = format!("the on-call team {} {cause}", view.handle);
        all.push(Problem::new(Kind::OnCall, &format!("{sort} {}", view.team.group), cause, remedy));
    };

    if let Some(gap) = gaps(view, now).first() {
        let begin = Instant(gap.from).to_string().replace('T', " ");
        let when = if gap.from <= now { "now".to_owned() } else { format!("from {begin:.16} UTC") };
        let remedy = "Give that shift to somebody with a device, or let its person add one";
        add("gap", &format!("has nobody on call who can be rung {when}"), remedy);
    }

    if let Some(names) = names(view, &|person| !person.can_ring) {
        let remedy = "Add them to the team's channel, or take them out of the team. Guests are never rung";
        add("access", &format!("has people who may not be rung: {names}"), remedy);
    }

    if let Some(names) = names(view, &|person| person.can_ring && !person.devices.iter().any(|device| device.counts)) {
        let remedy = "Ask them to add one under Settings, Alert devices, and to answer a test alert on it";
        add("no_device", &format!("has people without a device: {names}"), remedy);
    }

    let is_unsound = |device: &DeviceHealth| device.has_trouble || (device.counts && is_silent(device.heard_at, now));
    if let Some(names) = names(view, &|person| person.can_ring && person.devices.iter().any(is_unsound)) {
        let remedy = "Ask them to test or remove it under Settings, Alert devices";
        add("silent", &format!("has people with a device that fails or no longer listens: {names}"), remedy);
    }

    if let Some(source) = view.sources.iter().find(|source| has_never_begun(source, now)) {
        let remedy = "Let its job request its URL, or remove it. It watches nothing before its first ping";
        add("heartbeat", &format!("has a heartbeat that has never got a ping: {}", source.name), remedy);
    }

    if !view.has_group {
        add(
            "group",
            "has lost its group",
            "Its rotation still rings. Set up a team with another group, and remove this one",
        );
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, EscalationPolicy, Label, OnCallTeam, RingWay, Rotation, UserName};
    use lockstep_chat::{SourceFormat, SourceId, TeamId};

    const NOW: Timestamp = Timestamp(1_700_000_000_000_000);

    /// A team whose only person has one sound device.
    fn ready() -> TeamView {
        let [ada, ops] = ["ada", "ops"].map(|name| UserName::new(name).expect("a name"));
        let zone = Label::new("UTC").expect("a label");
        let team = OnCallTeam {
            id: TeamId(NOW),
            group: ops.clone(),
            channel: ChannelName::new("ops").expect("a name"),
            revision: NOW,
            rotation: Rotation { people: vec![ada.clone()], zone, first_day: 0, minute: 0, days: 7 },
            overrides: Vec::new(),
            policy: EscalationPolicy { steps: Vec::new(), round_s: 1, repeats: 0, until_answered: false },
            left: Vec::new(),
            acknowledged_s: None,
        };

        let device = DeviceHealth { way: RingWay::Ntfy, counts: true, has_trouble: false, heard_at: Some(NOW) };
        let people = vec![Responder { user: ada, is_member: true, can_ring: true, devices: vec![device] }];
        TeamView { team, handle: ops, title: None, has_group: true, may_edit: true, people, sources: Vec::new() }
    }

    fn ids(unanswered: u32, change: fn(&mut TeamView)) -> Vec<String> {
        let mut view = ready();
        change(&mut view);

        let stored = Stored { on_call: vec![view], unanswered, ..Stored::default() };
        all(&stored, NOW).into_iter().map(|problem| problem.id).collect()
    }

    #[test]
    fn each_reason_for_a_silent_phone_is_a_problem() {
        const GAP: &str = "on_call gap ops";
        assert_eq!(ids(2, |_| {}), ["unanswered"]);
        assert_eq!(ids(0, |view| view.team.rotation.people.clear()), [GAP]);
        assert_eq!(ids(0, |view| view.people[0].can_ring = false), [GAP, "on_call access ops"]);
        assert_eq!(ids(0, |view| view.people[0].devices[0].counts = false), [GAP, "on_call no_device ops"]);
        assert_eq!(ids(0, |view| view.people[0].devices[0].heard_at = Some(Timestamp(0))), [GAP, "on_call silent ops"]);
        assert_eq!(ids(0, |view| view.people[0].devices[0].has_trouble = true), ["on_call silent ops"]);
        assert_eq!(ids(0, |view| view.has_group = false), ["on_call group ops"]);
    }

    #[test]
    fn a_heartbeat_without_a_first_ping_is_a_problem_after_its_period() {
        fn add(view: &mut TeamView, period_s: u32, received_at: Option<Timestamp>) {
            let id = SourceId(Timestamp(NOW.0 - 100_000_000));
            let source =
                AlertSource::new(id, view.team.id, Label::new("dump").expect("a label"), SourceFormat::Heartbeat);
            view.sources.push(AlertSource { period_s: Some(period_s), received_at, ..source });
        }

        assert_eq!(ids(0, |view| add(view, 99, None)), ["on_call heartbeat ops"]);
        assert_eq!([ids(0, |view| add(view, 101, None)), ids(0, |view| add(view, 99, Some(NOW)))], [[""; 0]; 2]);
    }
}
