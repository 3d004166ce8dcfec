//! Finds on-call teams and their people, and decides who may change a team.

use crate::accounts::{self, Record, attributes, suspension};
use crate::channels::conversations;
use crate::groups::{self, Group};
use crate::on_call::{OnCallSettings, OnCallTeam, id_key, key, range};
use crate::request::reach::{self, Reader};
use crate::request::right::Right;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::ids::TeamId;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use std::collections::BTreeSet;

/// Of a larger group, only this many members belong to the team, by name.
const MEMBERS_MAX: usize = 1_000;

pub(crate) fn team(store: &Overlay<'_>, id: TeamId) -> Result<Option<OnCallTeam>> {
    store.read(&id_key(Family::OnCallTeam, id))
}

/// The oldest first.
pub(crate) fn all_teams(store: &Overlay<'_>) -> Result<Vec<OnCallTeam>> {
    store.records(&range(Family::OnCallTeam))
}

pub(crate) fn put_team(store: &mut Overlay<'_>, team: &OnCallTeam) {
    store.put(id_key(Family::OnCallTeam, team.id), encode(team));
}

pub(crate) fn settings(store: &Overlay<'_>) -> Result<OnCallSettings> {
    Ok(store.read(&key(Family::OnCallSettings))?.unwrap_or_default())
}

/// A cluster that never had a team needs no scan for this.
pub(crate) fn has_teams(store: &Overlay<'_>) -> Result<bool> {
    Ok(store.has(&key(Family::RingKey))? && !store.first_pairs(&range(Family::OnCallTeam), 1)?.is_empty())
}

/// The teams whose schedule or policy names the user.
pub(crate) fn teams_naming(store: &Overlay<'_>, user: &UserName) -> Result<Vec<OnCallTeam>> {
    Ok(all_teams(store)?.into_iter().filter(|team| team.named_people().any(|named| named == user)).collect())
}

/// Whether the user is the only person whom a team's alerts in this channel can ring.
pub(crate) fn is_last_to_ring(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    for team in all_teams(store)?.iter().filter(|team| team.channel == *channel) {
        let mut ringable = Vec::new();
        for person in people(store, team)? {
            if can_ring(store, channel, &person)? {
                ringable.push(person);
            }
        }
        if ringable == std::slice::from_ref(user) {
            return Ok(true);
        }
    }
    Ok(false)
}

pub(crate) fn uses_channel(store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
    Ok(all_teams(store)?.iter().any(|team| team.channel == *channel))
}

/// `None` after the group's removal. A later group of that name must not inherit the team's rings and secrets.
pub(super) fn group_of(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Option<Group>> {
    let created_at: Option<Timestamp> = store.read(&id_key(Family::OnCallGroup, team.id))?;
    let group = groups::find(store, &team.group)?;
    Ok(group.filter(|group| group.key == team.group && Some(group.created_at) == created_at))
}

/// Without a group, the people of the rotation are the members.
fn listed_members(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Vec<UserName>> {
    match group_of(store, team)? {
        Some(group) => groups::all_members(store, &group.key),
        None => Ok(team.rotation.people.clone()),
    }
}

/// The members who can be rung, by name.
pub(crate) fn members(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Vec<UserName>> {
    let mut members = Vec::new();
    for user in BTreeSet::from_iter(listed_members(store, team)?) {
        if members.len() < MEMBERS_MAX && can_ring(store, &team.channel, &user)? {
            members.push(user);
        }
    }
    Ok(members)
}

/// Whether a member, or somebody whom the schedule or the policy names, is suspended.
pub(crate) fn has_suspended_person(store: &Overlay<'_>, id: TeamId) -> Result<bool> {
    let Some(team) = team(store, id)? else { return Ok(false) };
    for user in listed_members(store, &team)?.iter().chain(team.named_people()) {
        if suspension::exists(store, user)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The person who takes this user's shift: the user, or for a suspended one the next person of the rotation who can be
/// rung.
pub(crate) fn stand_in(store: &Overlay<'_>, id: TeamId, user: &UserName) -> Result<UserName> {
    if suspension::exists(store, user)?
        && let Some(team) = team(store, id)?
    {
        let people = &team.rotation.people;
        let place = people.iter().position(|other| other == user).unwrap_or_default();
        for other in people.iter().cycle().skip(place).take(people.len()) {
            if can_ring(store, &team.channel, other)? {
                return Ok(other.clone());
            }
        }
    }
    Ok(user.clone())
}

/// The admins who can be rung for an alert in this channel. Reads all accounts.
pub(crate) fn admins(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<UserName>> {
    let mut admins = Vec::new();
    for (key, value) in store.pairs(&keys::accounts(None))? {
        let user = keys::name_of(&key, 0, UserName::new)?;
        if decode::<Record>(&key, &value)?.is_admin && can_ring(store, channel, &user)? {
            admins.push(user);
        }
    }
    Ok(admins)
}

/// The members, and all whom the schedule or the policy names. Sorted by name.
pub(crate) fn people(store: &Overlay<'_>, team: &OnCallTeam) -> Result<Vec<UserName>> {
    let mut people = BTreeSet::from_iter(members(store, team)?);
    people.extend(team.named_people().cloned());
    Ok(Vec::from_iter(people))
}

pub(super) fn is_active_person(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(accounts::find_active(store, user)?.is_some() && !attributes::is_bot(store, user)?)
}

pub(crate) fn can_ring(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    Ok(is_active_person(store, user)?
        && !reach::is_guest(store, user)?
        && conversations::may_see(store, channel, user)?)
}

/// The log has no proofs, so only the name identifies an operator. But an account of an early release can have that name.
pub(super) fn is_operator(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(*user == UserName::operator() && accounts::find(store, user)?.is_none())
}

/// True for an operator, and for the admins and the group's people who see the channel.
pub(crate) fn may_edit(store: &Overlay<'_>, team: &OnCallTeam, user: &UserName) -> Result<bool> {
    if is_operator(store, user)? {
        return Ok(true);
    }
    if accounts::is_admin(store, user)? {
        return conversations::may_see(store, &team.channel, user);
    }

    let is_member = group_of(store, team)?.is_some() && groups::joined_at(store, &team.group, user)?.is_some();
    Ok(is_member && can_ring(store, &team.channel, user)?)
}

/// The right of a read that calls `widened`: the operator's name needs the operator's proof.
pub(crate) fn read_right(caller: Option<&UserName>) -> Right<'static> {
    if caller == Some(&UserName::operator()) { Right::Operator } else { Right::Read }
}

/// Lets the gateways' jobs see the teams of private channels.
pub(crate) fn widened(reader: Reader<'_>) -> Reader<'_> {
    if reader.name() == Some(&UserName::operator()) { Reader::Unrestricted } else { reader }
}
