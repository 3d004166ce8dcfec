//! Alerts and shifts as lines for a terminal. An alert's texts come from outside, so each is escaped and indented.

use crate::cli::common::terminal::{field, join_non_empty, moment, safe};
use lockstep_actors::wall_clock;
use lockstep_gateway::json::instant;
use serde_json::Value;

pub fn items(list: &Value) -> &[Value] {
    list.as_array().map(Vec::as_slice).unwrap_or_default()
}

fn time(value: &Value, name: &str) -> String {
    moment(&field(value, name))
}

fn text_lines(text: &Value) -> Vec<String> {
    text.as_str().unwrap_or_default().lines().map(safe).collect()
}

fn people(list: &Value) -> String {
    let names = join_non_empty(items(list).iter().filter_map(Value::as_str).map(safe), ", ");
    if names.is_empty() { "nobody".to_owned() } else { names }
}

fn actor(deed: &Value) -> String {
    let otherwise = if deed["restore"] == true { "a restore" } else { "its source" };
    safe(deed["user"].as_str().unwrap_or(otherwise))
}

/// The id comes first, because scripts read the first word.
pub fn alert(alert: &Value) -> String {
    let [id, team, title] = ["id", "team", "title"].map(|name| field(alert, name));
    let state = match alert["state"].as_str() {
        Some("acknowledged") if alert["silence"]["kind"] == "snoozed" => {
            format!("snoozed by {} until {}", actor(&alert["acknowledged"]), time(&alert["silence"], "until"))
        }
        Some(state @ ("acknowledged" | "resolved")) => format!("{state} by {}", actor(&alert[state])),
        Some("firing") if alert["low"] == true => "firing, low".to_owned(),
        Some("firing") if alert["silence"].is_object() => {
            format!("firing, paused until {}", time(&alert["silence"], "until"))
        }
        Some("firing") if alert["unanswered"] == true => "firing, unanswered".to_owned(),
        Some("firing") => format!("firing, rings {}", people(&alert["ringing"])),
        _ => field(alert, "state"),
    };
    format!("{id}  {}  {team}  [{state}]  {title}", time(alert, "opened_at"))
}

/// The alert after an answer. An acknowledgement also covers the members that began to fire after the caller last looked.
pub fn answered(after: &Value) -> Vec<String> {
    let mut lines = vec![alert(after)];
    let members = items(&after["members"]);
    if after["state"] == "acknowledged" && !members.is_empty() {
        let names = join_non_empty(members.iter().map(|member| field(member, "name")), ", ");
        let unlisted = after["member_count"].as_u64().unwrap_or_default().saturating_sub(members.len() as u64);
        let rest = if unlisted > 0 { format!(", and {unlisted} more") } else { String::new() };
        lines.push(format!("    This covers {names}{rest}."));
    }
    lines
}

pub fn details(details: &Value) -> Vec<String> {
    let card = &details["alert"];
    let mut body = text_lines(&card["text"]);
    for (list, name, value) in [("labels", "name", "value"), ("links", "title", "url")] {
        body.extend(items(&card[list]).iter().map(|one| format!("{}: {}", field(one, name), field(one, value))));
    }

    let mut lines = vec![alert(card)];
    lines.extend(body.iter().map(|line| format!("    {line}")));
    lines.push(String::new());
    lines
        .extend(items(&details["timeline"]).iter().map(|one| format!("{}  {}", time(one, "at"), happening(one, card))));

    if let Some(step) = card.get("next_step") {
        let target = match step["target"].as_str() {
            Some("on_call") => "the person on call",
            Some("next") => "the next person of the rotation",
            Some("team") => "the person on call in another team",
            _ => "everybody",
        };
        let target = safe(step["user"].as_str().unwrap_or(target));
        lines.push(format!("{}  the next step will ring {target}", time(step, "at")));
    }
    lines
}

fn happening(entry: &Value, card: &Value) -> String {
    match entry["type"].as_str() {
        Some("fired") if card["source"].is_string() => format!("fired from {}", field(card, "source")),
        Some(kind @ ("rang" | "skipped")) => {
            let step = format!(
                "round {}, step {} rang {}",
                field(entry, "round"),
                field(entry, "step"),
                people(&entry["people"])
            );
            let skipped = (kind == "skipped").then(|| "no device was ready".to_owned());
            let escalated = entry["user"].as_str().map(|user| format!("escalated by {}", safe(user)));
            join_non_empty([step].into_iter().chain(skipped).chain(escalated), "; ")
        }
        Some(kind @ ("acknowledged" | "resolved")) => format!("{kind} by {}", actor(entry)),
        Some("repeated") => format!("fired again ({} x)", field(entry, "count")),
        Some("unanswered") => "the policy ended without an answer".to_owned(),
        Some(kind @ ("news" | "recovered")) => {
            let names = items(&entry["members"]).iter().filter_map(Value::as_str).map(safe);
            let rise = entry["severity"].as_str().map(|severity| format!("now {}", safe(severity)));
            format!("{kind}: {}", join_non_empty(names.chain(rise), "; "))
        }
        Some("restarted") => format!("the policy started again ({})", field(entry, "cause")),
        Some("snoozed") => format!("snoozed by {} until {}", actor(entry), time(entry, "until")),
        Some("paused") => format!("the source is paused until {}", time(entry, "until")),
        Some("low") => "the severity is low, so nobody was rung".to_owned(),
        Some("handover") => format!("a handover rang {}", people(&entry["people"])),
        Some("rang_owner") => format!("the news rang its owner {}", people(&entry["people"])),
        Some(kind @ ("accepted" | "refused")) => {
            format!("the ring for {} was {kind} by {}", people(&entry["people"]), people(&entry["ways"]))
        }
        Some("untaken") => "no device took the ring".to_owned(),
        _ => field(entry, "type"),
    }
}

pub fn export(answer: &Value) -> Vec<String> {
    text_lines(&answer["markdown"])
}

pub fn teams_now(answer: &Value) -> Vec<String> {
    let teams = items(&answer["teams"]);
    if teams.is_empty() {
        return vec!["You see no on-call team. An admin adds one on the page.".to_owned()];
    }

    let now = instant(wall_clock::now());
    teams.iter().flat_map(|one| team(one, &now)).collect()
}

/// The API's times have one length and one zone, so they compare as texts.
fn team(team: &Value, now: &str) -> Vec<String> {
    let person = |user: &Value| safe(user.as_str().unwrap_or("nobody"));
    let mut head = format!("{}  {}", field(team, "handle"), person(&team["on_call"]));

    // The cluster says who is on call. If this machine's clock disagrees, the line names no handover.
    let mut coming = items(&team["shifts"]).iter().filter(|shift| shift["until"].as_str() > Some(now));
    if coming.next().is_some_and(|shift| shift["user"] == team["on_call"])
        && let Some(next) = coming.find(|shift| shift["user"] != team["on_call"])
    {
        head.push_str(&format!("  until {} UTC, then {}", time(next, "from"), person(&next["user"])));
    }

    let mut lines = vec![head];
    for gap in items(&team["gaps"]) {
        let trouble = if gap["user"].is_string() { "cannot be rung" } else { "is on call" };
        let [from, until] = ["from", "until"].map(|name| time(gap, name));
        lines.push(format!("    gap: {} {trouble} from {from} to {until} UTC", person(&gap["user"])));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn day(number: u32) -> String {
        format!("2027-03-{number:02}T09:00:00.000000Z")
    }

    #[test]
    fn an_alert_names_its_owner_and_its_source_cannot_forge_a_line() {
        let shown = details(&json!({
            "alert": {
                "id": "1.2", "team": "ops", "opened_at": day(1), "state": "acknowledged", "acknowledged": { "user": "bob" },
                "title": "Disk\nfull", "text": "a\x1b[2J\nresolved by ada", "labels": [{ "name": "host", "value": "db\r" }],
            },
            "timeline": [
                { "at": day(1), "type": "skipped", "round": 1, "step": 2, "people": ["ada", "bob"], "user": "eve" },
                { "at": day(2), "type": "acknowledged" },
            ],
        }));

        let expected = [
            "1.2  2027-03-01 09:00:00  ops  [acknowledged by bob]  Disk\\u{a}full",
            "    a\\u{1b}[2J",
            "    resolved by ada",
            "    host: db\\u{d}",
            "",
            "2027-03-01 09:00:00  round 1, step 2 rang ada, bob; no device was ready; escalated by eve",
            "2027-03-02 09:00:00  acknowledged by its source",
        ];
        assert_eq!(shown, expected);
    }

    #[test]
    fn a_team_names_the_next_handover_to_another_person() {
        let shift = |from: u32, user: &str| json!({ "from": day(from), "until": day(from + 1), "user": user });
        let shifts = [shift(1, "eve"), shift(2, "ada"), shift(3, "ada"), shift(4, "bob")];
        let ops = json!({ "handle": "ops", "on_call": "ada", "shifts": shifts, "gaps": [shift(4, "bob")] });

        let expected = [
            "ops  ada  until 2027-03-04 09:00:00 UTC, then bob",
            "    gap: bob cannot be rung from 2027-03-04 09:00:00 to 2027-03-05 09:00:00 UTC",
        ];
        assert_eq!(team(&ops, &day(2)), expected);
        assert_eq!(team(&ops, &day(1))[0], "ops  ada", "with a wrong clock");
    }
}
