//! The part of a person's export about on call: their devices, their last test, and their places in schedules.
//!
//! It has no topic, key, push address or calendar link. The holder of a topic could read and acknowledge alerts.

use lockstep_actors::engine::Frozen;
use lockstep_alerts::shifts::OverrideJson;
use lockstep_chat::export::read;
use lockstep_chat::{
    OnCallTeam, PagerBy, ReadOnCallTeams, ReadPagers, ReadRings, RingDevice, StepTarget, TestRing, UserName,
};
use lockstep_gateway::json::alerts::way_name;
use lockstep_gateway::json::instant;
use lockstep_protocol::storage::kv::TableError;
use serde_json::{Value, json};

pub fn of(kv: &Frozen, user: &UserName) -> Result<Value, TableError> {
    let found = read(kv, &ReadPagers { by: PagerBy::User(user.clone()) })?.unwrap_or_default().pop();
    let pager = found.map(|(_, pager)| pager).unwrap_or_default();
    let last_test = read(kv, &ReadRings { user: user.clone() })?.ok().and_then(|rings| rings.test);
    let views = read(kv, &ReadOnCallTeams { team: None })?.unwrap_or_default();

    Ok(json!({
        "devices": Vec::from_iter(pager.devices.iter().map(device)),
        "mail": !pager.skips_mail,
        "has_calendar_link": pager.calendar.is_some(),
        "last_test": last_test.as_ref().map(test_ring),
        "teams": Vec::from_iter(views.iter().filter_map(|view| duties(&view.team, user))),
    }))
}

/// The text of a failure can quote the address, so only its time is here.
fn device(device: &RingDevice) -> Value {
    json!({
        "name": device.name,
        "kind": way_name(device.address.way()),
        "added_at": instant(device.id.0),
        "tested_at": device.tested_at.map(instant),
        "rang_at": device.rang_at.map(instant),
        "heard_at": device.heard_at.map(instant),
        "failed_at": device.trouble.as_ref().map(|(at, _)| instant(*at)),
        "gone": device.is_gone,
    })
}

fn test_ring(ring: &TestRing) -> Value {
    json!({
        "rang_at": instant(ring.sent_at),
        "answered_at": ring.answer.map(|(at, _)| instant(at)),
        "way": ring.answer.map(|(_, way)| way_name(way)),
    })
}

/// `None` if neither the schedule nor the policy names the person.
fn duties(team: &OnCallTeam, user: &UserName) -> Option<Value> {
    let in_rotation = team.rotation.people.contains(user);
    let in_policy = team.policy.steps.iter().any(|step| matches!(&step.target, StepTarget::Person(one) if one == user));
    let overrides = Vec::from_iter(team.overrides.iter().filter(|one| one.user == *user).map(OverrideJson::from));
    if !in_rotation && !in_policy && overrides.is_empty() {
        return None;
    }

    Some(json!({ "team": team.group, "in_rotation": in_rotation, "in_policy": in_policy, "overrides": overrides }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::RingDeviceId;
    use lockstep_chat::{
        ChannelName, DeviceAddress, EscalationPolicy, Label, Packed, Rotation, ShiftOverride, Timestamp,
    };

    #[test]
    fn an_exported_device_has_no_secret() {
        let url = "https://ntfy.example/secret";
        let shown = device(&RingDevice {
            id: RingDeviceId(Timestamp(1)),
            name: Label::new("Phone").expect("a label"),
            address: DeviceAddress::ForeignNtfy { url: Packed(url.as_bytes().to_vec()) },
            tested_at: None,
            rang_at: None,
            heard_at: None,
            trouble: Some((Timestamp(2), format!("{url} answered 500"))),
            is_gone: false,
            receipts: vec![(lockstep_chat::AlertId(Timestamp(3)), "secret".to_owned())],
            shown: vec![(Timestamp(3), "secret".to_owned())],
        });

        assert!(shown["name"] == "Phone" && shown["kind"] == "ntfy" && shown["failed_at"].is_string(), "{shown}");
        assert!(!shown.to_string().contains("secret"), "{shown}");
    }

    #[test]
    fn an_exported_schedule_names_nobody_else() {
        let name = |text: &str| UserName::new(text).expect("a name");
        let shift = |user: &str| ShiftOverride { user: name(user), from: Timestamp(1), until: Timestamp(2) };
        let zone = Label::new("UTC").expect("a label");
        let team = OnCallTeam {
            id: lockstep_chat::TeamId(Timestamp(1)),
            group: name("ops"),
            channel: ChannelName::new("ops").expect("a name"),
            revision: Timestamp(1),
            rotation: Rotation { people: vec![name("bob")], zone, first_day: 0, minute: 0, days: 7 },
            overrides: vec![shift("bob"), shift("ada")],
            policy: EscalationPolicy { steps: Vec::new(), round_s: 60, repeats: 0, until_answered: false },
            left: Vec::new(),
            acknowledged_s: None,
        };

        let shown = duties(&team, &name("ada")).expect("she has an override");
        assert_eq!(shown["overrides"][0]["user"], "ada");
        assert!(!shown.to_string().contains("bob"), "{shown}");
        assert_eq!(duties(&team, &name("eve")), None);
    }
}
