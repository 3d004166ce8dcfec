//! Reads on-call teams, with the readiness of their people.

use crate::on_call::{self, AlertSource, OnCallTeam, RingDevice, sources, teams};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::TeamId;
use crate::types::names::{Label, UserName};
use crate::types::on_call::{RingWay, StepTarget};
use crate::types::people::Reach;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TeamView {
    pub team: OnCallTeam,
    /// The group's present handle.
    pub handle: UserName,
    pub title: Option<Label>,
    /// False after the group's removal. The team goes on ringing.
    pub has_group: bool,
    pub may_edit: bool,
    /// The members who can be rung, and all whom the schedule or the policy can ring. Sorted by name.
    pub people: Vec<Responder>,
    /// Their secrets are empty without `may_edit`.
    pub sources: Vec<AlertSource>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Responder {
    pub user: UserName,
    /// Whether a step for everybody rings this person.
    pub is_member: bool,
    pub can_ring: bool,
    pub devices: Vec<DeviceHealth>,
}

/// A device as other people see it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeviceHealth {
    pub way: RingWay,
    pub counts: bool,
    /// The last delivery has failed, or the device is gone.
    pub has_trouble: bool,
    /// The last sign of life. Only a topic that the gateways serve has one.
    pub heard_at: Option<Timestamp>,
}

impl DeviceHealth {
    const WEBHOOK: Self = Self { way: RingWay::Webhook, counts: true, has_trouble: false, heard_at: None };

    pub fn of(device: &RingDevice) -> Self {
        Self {
            way: device.address.way(),
            counts: device.counts(),
            has_trouble: device.trouble.is_some() || device.is_gone,
            heard_at: device.address.own_topic().and(device.heard_at.max(device.tested_at)),
        }
    }
}

/// The teams whose channels the caller sees, the oldest first. A guest gets none, and an operator all.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadOnCallTeams {
    /// Only this team.
    pub team: Option<TeamId>,
}

impl Read for ReadOnCallTeams {
    type Output = Vec<TeamView>;

    const COST: Cost = Cost::Scan;

    fn cost(&self) -> Cost {
        if self.team.is_some() { Cost::Page } else { Self::COST }
    }

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(on_call::read_right(caller))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<TeamView>, Failure> {
        let reader = on_call::widened(reader);
        if reader.reach(store)? == Reach::Guest {
            return Ok(Vec::new());
        }

        let teams = match self.team {
            Some(id) => Vec::from_iter(on_call::team(store, id)?),
            None => on_call::all_teams(store)?,
        };

        let mut views = Vec::new();
        for team in teams {
            if reader.may_see(store, &team.channel)? {
                views.push(view(store, reader, team)?);
            }
        }
        Ok(views)
    }
}

fn view(store: &Overlay<'_>, reader: Reader<'_>, team: OnCallTeam) -> Result<TeamView> {
    let may_edit = match reader {
        Reader::User(Some(user)) => on_call::may_edit(store, &team, user)?,
        Reader::Unrestricted => true,
        Reader::User(None) | Reader::Assistant(..) => false,
    };

    let mut sources = sources::sources_of(store, team.id)?;
    if !may_edit {
        for source in &mut sources {
            source.secret.0.clear();
        }
    }

    let group = teams::group_of(store, &team)?;
    Ok(TeamView {
        handle: group.as_ref().map_or(&team.group, |group| &group.handle).clone(),
        has_group: group.is_some(),
        title: group.and_then(|group| group.title),
        may_edit,
        people: responders(store, &team)?,
        sources,
        team,
    })
}

/// The people in the schedules of the other teams that the policy names.
fn borrowed_people(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Vec<UserName>> {
    let mut people = Vec::new();
    for step in &team.policy.steps {
        if let StepTarget::Team(id, _) = step.target
            && let Some(other) = on_call::team(store, id)?
        {
            people.extend(other.rotation.people);
            people.extend(other.overrides.into_iter().map(|shift| shift.user));
        }
    }
    Ok(people)
}

fn responders(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Vec<Responder>> {
    let members = on_call::members(store, team)?;
    let borrowed = borrowed_people(store, team)?;
    let has_webhook = on_call::settings(store)?.has_counting_webhook();
    let webhook = has_webhook.then_some(DeviceHealth::WEBHOOK);

    let mut people = Vec::new();
    for user in BTreeSet::from_iter(members.iter().chain(team.named_people()).chain(&borrowed)) {
        let is_member = members.binary_search(user).is_ok();
        people.push(Responder {
            user: user.clone(),
            is_member,
            can_ring: is_member || on_call::can_ring(store, &team.channel, user)?,
            devices: on_call::pager(store, user)?.devices.iter().map(DeviceHealth::of).chain(webhook.clone()).collect(),
        });
    }
    Ok(people)
}
