//! Alerts and shifts as lines for a terminal. An alert's texts come from outside, so each is escaped and indented.

use crate::cli::common::terminal::{join_non_empty, moment, safe, safe_or_empty};
use lockstep_actors::wall_clock;
use lockstep_alerts::shifts::OnCallTeamJson;
use lockstep_alerts::v1::{AlertExport, OnCallJson};
use lockstep_gateway::json::alerts::{
    AlertDeed, AlertDetailsJson, AlertJson, AlertMoment, AlertStateJson, MomentType, NextStep, SilenceKindJson,
};
use lockstep_protocol::ids::Timestamp;

fn text_lines(text: &str) -> Vec<String> {
    text.lines().map(safe).collect()
}

fn listed(names: &[impl AsRef<str>]) -> String {
    let names = join_non_empty(names.iter().map(|name| safe(name.as_ref())), ", ");
    if names.is_empty() { "nobody".to_owned() } else { names }
}

fn actor(user: Option<&str>, is_restore: bool) -> String {
    safe(user.unwrap_or(if is_restore { "a restore" } else { "its source" }))
}

fn actor_of(deed: Option<&AlertDeed>) -> String {
    actor(deed.and_then(|deed| deed.user.as_deref()), deed.is_some_and(|deed| deed.restore))
}

fn state(alert: &AlertJson) -> String {
    match (alert.state, &alert.silence) {
        (AlertStateJson::Acknowledged, Some(silence)) if silence.kind == SilenceKindJson::Snoozed => {
            format!("snoozed by {} until {}", actor_of(alert.acknowledged.as_ref()), moment(silence.until))
        }
        (AlertStateJson::Acknowledged, _) => format!("acknowledged by {}", actor_of(alert.acknowledged.as_ref())),
        (AlertStateJson::Resolved, _) => format!("resolved by {}", actor_of(alert.resolved.as_ref())),
        (AlertStateJson::Firing, _) if alert.low => "firing, low".to_owned(),
        (AlertStateJson::Firing, Some(silence)) => format!("firing, paused until {}", moment(silence.until)),
        (AlertStateJson::Firing, None) if alert.unanswered => "firing, unanswered".to_owned(),
        (AlertStateJson::Firing, None) => format!("firing, rings {}", listed(&alert.ringing)),
    }
}

/// The id comes first, because scripts read the first word.
pub fn alert(alert: &AlertJson) -> String {
    format!(
        "{}  {}  {}  [{}]  {}",
        alert.id,
        moment(alert.opened_at),
        safe(&alert.team),
        state(alert),
        safe(&alert.title)
    )
}

/// The alert after an answer. An acknowledgement also covers the members that began to fire after the caller last looked.
pub fn answered(after: &AlertJson) -> Vec<String> {
    let mut lines = vec![alert(after)];
    if after.state == AlertStateJson::Acknowledged
        && let Some(members) = &after.members
    {
        let names = join_non_empty(members.iter().map(|member| safe(&member.name)), ", ");
        let unlisted = (after.member_count.unwrap_or_default() as usize).saturating_sub(members.len());
        let rest = if unlisted > 0 { format!(", and {unlisted} more") } else { String::new() };
        lines.push(format!("    This covers {names}{rest}."));
    }
    lines
}

pub fn details(AlertDetailsJson { alert: card, timeline }: &AlertDetailsJson) -> Vec<String> {
    let mut body = text_lines(&card.text);
    body.extend(card.labels.iter().map(|label| safe(&format!("{}: {}", label.name, label.value))));
    body.extend(card.links.iter().map(|link| safe(&format!("{}: {}", link.title, link.url))));

    let mut lines = vec![alert(card)];
    lines.extend(body.iter().map(|line| format!("    {line}")));
    lines.push(String::new());
    lines.extend(timeline.iter().map(|entry| format!("{}  {}", moment(entry.at), happening(entry, card))));
    lines.extend(card.next_step.as_ref().map(next_step));
    lines
}

fn next_step(step: &NextStep) -> String {
    let target = match &*step.target {
        "on_call" => "the person on call",
        "next" => "the next person of the rotation",
        "team" => "the person on call in another team",
        _ => "everybody",
    };
    format!("{}  the next step will ring {}", moment(step.at), safe(step.user.as_deref().unwrap_or(target)))
}

fn step(entry: &AlertMoment) -> String {
    let [round, step] = [entry.round, entry.step].map(Option::unwrap_or_default);
    let mut parts = vec![format!("round {round}, step {step} rang {}", listed(&entry.people))];
    parts.extend((entry.r#type == MomentType::Skipped).then(|| "no device was ready".to_owned()));
    parts.extend(entry.user.as_ref().map(|user| format!("escalated by {}", safe(user))));
    parts.join("; ")
}

fn members(entry: &AlertMoment) -> String {
    let names = entry.members.iter().flatten().map(|name| safe(name));
    join_non_empty(names.chain(entry.severity.as_ref().map(|severity| format!("now {}", safe(severity)))), "; ")
}

fn happening(entry: &AlertMoment, card: &AlertJson) -> String {
    let by = actor(entry.user.as_deref(), entry.restore);
    let until = entry.until.map(moment).unwrap_or_default();
    let people = listed(&entry.people);
    match entry.r#type {
        MomentType::Fired => {
            card.source.as_ref().map_or("fired".to_owned(), |name| format!("fired from {}", safe(name)))
        }
        MomentType::Rang | MomentType::Skipped => step(entry),
        MomentType::Acknowledged => format!("acknowledged by {by}"),
        MomentType::Resolved => format!("resolved by {by}"),
        MomentType::Repeated => format!("fired again ({} x)", entry.count.unwrap_or_default()),
        MomentType::Unanswered => "the policy ended without an answer".to_owned(),
        MomentType::News => format!("got worse: {}", members(entry)),
        MomentType::Recovered => format!("recovered: {}", members(entry)),
        MomentType::Restarted => format!("the policy started again ({})", safe_or_empty(entry.cause.as_ref())),
        MomentType::Snoozed => format!("snoozed by {by} until {until}"),
        MomentType::Paused => format!("the source is paused until {until}"),
        MomentType::Low => "the severity is low, so nobody was paged".to_owned(),
        MomentType::Handover => format!("a handover rang {people}"),
        MomentType::RangOwner => format!("the update rang its owner {people}"),
        MomentType::Accepted => format!("the ring for {people} was accepted by {}", listed(&entry.ways)),
        MomentType::Refused => format!("the ring for {people} was refused by {}", listed(&entry.ways)),
        MomentType::Untaken => "no device took the ring".to_owned(),
        MomentType::Unknown => "an event of a later release".to_owned(),
    }
}

pub fn export(export: &AlertExport) -> Vec<String> {
    text_lines(&export.markdown)
}

pub fn teams_now(OnCallJson { teams }: &OnCallJson) -> Vec<String> {
    if teams.is_empty() {
        return vec!["You see no on-call team. An admin adds one in the web app.".to_owned()];
    }

    let now = wall_clock::now();
    teams.iter().flat_map(|one| team(one, now)).collect()
}

fn team(team: &OnCallTeamJson, now: Timestamp) -> Vec<String> {
    let person = |user: &Option<String>| safe(user.as_deref().unwrap_or("nobody"));
    let mut head = format!("{}  {}", safe(&team.handle), person(&team.on_call));

    // The cluster says who is on call. If this machine's clock disagrees, the line names no handover.
    let mut coming = team.shifts.iter().filter(|shift| shift.until.0 > now);
    if coming.next().is_some_and(|shift| shift.user == team.on_call)
        && let Some(next) = coming.find(|shift| shift.user != team.on_call)
    {
        head.push_str(&format!("  until {} UTC, then {}", moment(next.from), person(&next.user)));
    }

    let mut lines = vec![head];
    for gap in &team.gaps {
        let problem = if gap.user.is_some() { "cannot be paged" } else { "is on call" };
        lines.push(format!(
            "    gap: {} {problem} from {} to {} UTC",
            person(&gap.user),
            moment(gap.from),
            moment(gap.until)
        ));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::common::responses::decode;
    use lockstep_parse::instants::rfc_3339;
    use serde_json::json;

    fn day(number: u32) -> String {
        format!("2027-03-{number:02}T09:00:00.000000Z")
    }

    #[test]
    fn the_source_of_an_alert_cannot_forge_a_line() {
        let id = "1700000000.000001";
        let response = json!({
            "alert": {
                "id": id, "revision": id, "channel": "ops", "team": "ops", "origin": "page", "count": 1, "turn": 1,
                "opened_at": day(1), "fired_at": day(1), "ringing": [], "links": [],
                "state": "acknowledged", "acknowledged": { "at": day(2), "user": "bob" },
                "title": "Disk\nfull", "text": "a\x1b[2J\nresolved by ada", "labels": [{ "name": "host", "value": "db\r" }],
            },
            "timeline": [
                { "at": day(1), "type": "skipped", "round": 1, "step": 2, "people": ["ada", "bob"], "ways": [], "user": "eve" },
                { "at": day(2), "type": "acknowledged", "people": [], "ways": [] },
            ],
        });

        let expected = [
            "1700000000.000001  2027-03-01 09:00:00  ops  [acknowledged by bob]  Disk\\u{a}full",
            "    a\\u{1b}[2J",
            "    resolved by ada",
            "    host: db\\u{d}",
            "",
            "2027-03-01 09:00:00  round 1, step 2 rang ada, bob; no device was ready; escalated by eve",
            "2027-03-02 09:00:00  acknowledged by its source",
        ];
        assert_eq!(details(&decode(&response).expect("an alert")), expected);
    }

    #[test]
    fn a_team_names_the_next_handover_to_another_person() {
        let shift = |from: u32, user: &str| json!({ "from": day(from), "until": day(from + 1), "user": user });
        let response = json!({
            "team": "ops", "handle": "ops", "title": "Ops", "channel": "ops", "may_edit": true, "members": [],
            "rotation": { "people": [], "every": "day", "starts_on": "2027-03-01", "at": "09:00", "time_zone": "UTC" },
            "overrides": [], "policy": { "steps": [], "round_s": 60, "repeats": 0 }, "days": [], "unreachable": [],
            "on_call": "ada", "gaps": [shift(4, "bob")],
            "shifts": [shift(1, "eve"), shift(2, "ada"), shift(3, "ada"), shift(4, "bob")],
        });
        let ops = decode(&response).expect("a team");
        let on_day = |number| team(&ops, rfc_3339(&day(number)).expect("a time"));

        let expected = [
            "ops  ada  until 2027-03-04 09:00:00 UTC, then bob",
            "    gap: bob cannot be paged from 2027-03-04 09:00:00 to 2027-03-05 09:00:00 UTC",
        ];
        assert_eq!(on_day(2), expected);
        assert_eq!(on_day(1)[0], "ops  ada", "with a wrong clock");
    }
}
