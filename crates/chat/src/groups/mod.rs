//! Groups of people. A group has a handle for mentions, default channels, and may give its members a role.
//!
//! A group keeps its first handle as its *key*, and its former handles go on working. Its source decides its title and its
//! members, and admins decide the rest. The mentions are in `inbox/group_mentions.rs`.
//!
//! | key, after `G` `group` | value |
//! | --- | --- |
//! | `g`, key | the group |
//! | `h`, handle | the key of the group that has or had this handle |
//! | `x`, source, hash | the key of the group that has this id at its source |
//! | `m`, key, user | nothing: the user is a member |
//! | `u`, user, key | when the user became a member |
//! | `a`, user | nothing: the user is an admin only because of a group |
//! | `r`, hash of a title | the key and the `created_at` of a group that a directory has handed over to the admins |

pub mod ops;
pub mod reads;
pub(crate) mod roles;

use crate::accounts::audit;
use crate::request::context::Context;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::{scan, stamps};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::people::{PeopleAct, PeopleRefusal, Source};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const TEAM_GROUPS_MAX: usize = 2_000;

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum GroupRole {
    Admin,
    Guest,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    pub key: UserName,
    pub handle: UserName,
    former_handles: Vec<UserName>,
    pub title: Option<Label>,
    pub created_at: Timestamp,
    pub origin: GroupOrigin,
    /// The keys of the public channels that a new member joins.
    pub channels: Vec<ChannelName>,
    pub role: Option<GroupRole>,
    pub member_count: u32,
    pending: Pending,
}

/// The changes that some present members may still lack. Only these reach them, so an admin's exceptions stay.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Pending {
    has_role: bool,
    channels: Vec<ChannelName>,
    /// The timestamp of the last of these changes.
    changed_at: Timestamp,
}

impl Group {
    /// All handles that name the group. One may come twice.
    pub fn handles(&self) -> impl Iterator<Item = &UserName> {
        [&self.key, &self.handle].into_iter().chain(&self.former_handles)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GroupOrigin {
    pub source: Source,
    /// The stable id at the source. Empty for an admin's group.
    pub id: String,
    /// Further data that the source wants back. Only gateways understand it.
    pub data: String,
}

impl GroupOrigin {
    pub fn admin() -> Self {
        Self { source: Source::Admin, id: String::new(), data: String::new() }
    }
}

fn key(kind: &str, names: &[&UserName]) -> Vec<u8> {
    let names = std::iter::once(kind).chain(names.iter().map(|name| name.as_str()));
    compose(Family::Group, &Vec::from_iter(names), None)
}

fn origin_key(source: Source, id: &str) -> Vec<u8> {
    [&compose(Family::Group, &["x", source.name()], None)[..], blake3::hash(id.as_bytes()).as_bytes()].concat()
}

fn released_key(title: &Label) -> Vec<u8> {
    [&key("r", &[])[..], blake3::hash(title.as_str().to_lowercase().as_bytes()).as_bytes()].concat()
}

/// The group that had this title in a directory, and that the admins have now.
fn find_released(store: &Overlay<'_>, title: &Label) -> Result<Option<Group>> {
    let Some((group, created_at)) = store.read::<(UserName, Timestamp)>(&released_key(title))? else { return Ok(None) };
    Ok(find(store, &group)?.filter(|group| group.created_at == created_at && group.origin.source == Source::Admin))
}

fn member_range(group: &UserName, after: Option<&UserName>) -> KeyRange {
    under(&key("m", &[group]), after.map(|user| key("m", &[group, user])))
}

/// By any of its handles.
pub(crate) fn find(store: &Overlay<'_>, handle: &UserName) -> Result<Option<Group>> {
    let Some(group) = key_of(store, handle)? else { return Ok(None) };
    store.read(&key("g", &[&group]))
}

pub(crate) fn key_of(store: &Overlay<'_>, handle: &UserName) -> Result<Option<UserName>> {
    store.read(&keys::group_handle(handle))
}

pub(crate) fn require_known(store: &Overlay<'_>, handle: &UserName) -> Result<Group, Failure> {
    find(store, handle)?.ok_or_else(|| PeopleRefusal::GroupNotFound(handle.clone()).into())
}

fn find_by_origin(store: &Overlay<'_>, source: Source, id: &str) -> Result<Option<Group>> {
    store.read::<UserName>(&origin_key(source, id))?.map_or(Ok(None), |group| find(store, &group))
}

pub(crate) fn all(store: &Overlay<'_>) -> Result<Vec<Group>> {
    memo::recall(store.memo(), Fact::Groups, stamps::GROUPS, || store.records(&under(&key("g", &[]), None)))
}

fn require_space(store: &Overlay<'_>) -> Result<(), Failure> {
    require(store.pairs(&under(&key("g", &[]), None))?.len() < TEAM_GROUPS_MAX, PeopleRefusal::TooManyGroups.into())
}

/// The keys of a user's groups, each with the time of joining.
pub(crate) fn of_user(store: &Overlay<'_>, user: &UserName) -> Result<Vec<(UserName, Timestamp)>> {
    memo::recall(store.memo(), Fact::JoinedGroups, user, || {
        let all = store.pairs(&under(&key("u", &[user]), None))?;
        all.iter().map(|(key, value)| Ok((keys::name_of(key, 3, UserName::new)?, decode(key, value)?))).collect()
    })
}

pub(crate) fn records_of(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Group>> {
    of_user(store, user)?.iter().filter_map(|(group, _)| find(store, group).transpose()).collect()
}

/// `None` if the user is no member.
pub(crate) fn joined_at(store: &Overlay<'_>, group: &UserName, user: &UserName) -> Result<Option<Timestamp>> {
    store.read(&key("u", &[user, group]))
}

/// Unlike `members`, it also sees the changes of the current entry.
pub(crate) fn all_members(store: &Overlay<'_>, group: &UserName) -> Result<Vec<UserName>> {
    store.pairs(&member_range(group, None))?.keys().map(|key| keys::name_of(key, 3, UserName::new)).collect()
}

/// The next members, by name.
pub(crate) fn members(
    store: &Overlay<'_>,
    group: &UserName,
    after: Option<&UserName>,
    limit: usize,
) -> Result<Vec<UserName>> {
    let name = |key: &[u8], _: &[u8]| keys::name_of(key, 3, UserName::new);
    scan::take(store.kv(), &member_range(group, after), (limit, Direction::Forward), name)
}

impl Group {
    /// `handle` must be free.
    fn create(
        context: &mut Context<'_, '_, '_>,
        handle: UserName,
        title: Option<Label>,
        origin: GroupOrigin,
    ) -> Result<Self> {
        context.store.put(keys::group_handle(&handle), encode(&handle));
        if origin.source != Source::Admin {
            context.store.put(origin_key(origin.source, &origin.id), encode(&handle));
        }
        audit::add(context, AccountChange::People { user: handle.clone(), act: PeopleAct::GroupAdded })?;
        Ok(Self {
            key: handle.clone(),
            handle,
            former_handles: Vec::new(),
            title,
            created_at: context.wall,
            origin,
            channels: Vec::new(),
            role: None,
            member_count: 0,
            pending: Pending::default(),
        })
    }

    fn save(&self, context: &mut Context<'_, '_, '_>) {
        context.store.put(key("g", &[&self.key]), encode(self));
        context.emit(Change::GroupChanged { group: self.key.clone() });
    }

    /// The group's settings must be stored already. Returns whether this changed anything, and then needs `save`.
    fn set_member(&mut self, context: &mut Context<'_, '_, '_>, user: &UserName, is_in: bool) -> Result<bool, Failure> {
        if joined_at(context.store, &self.key, user)?.is_some() == is_in {
            return Ok(false);
        }
        context.store.set(key("m", &[&self.key, user]), is_in.then(Vec::new));
        context.store.set(key("u", &[user, &self.key]), is_in.then(|| encode(&context.at)));
        self.member_count = if is_in { self.member_count + 1 } else { self.member_count.saturating_sub(1) };
        context.emit_rights_of(user);
        if is_in {
            roles::give(context, self, user)?;
        } else if self.role == Some(GroupRole::Admin) {
            roles::settle_admin(context, user)?;
        }
        Ok(true)
    }

    fn remove(mut self, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
        for user in all_members(context.store, &self.key)? {
            self.set_member(context, &user, false)?;
        }
        for handle in self.former_handles.iter().chain([&self.handle]) {
            context.store.delete(keys::group_handle(handle));
        }
        context.store.delete(origin_key(self.origin.source, &self.origin.id));
        context.store.delete(key("g", &[&self.key]));
        context.emit(Change::GroupChanged { group: self.key.clone() });
        Ok(audit::add(context, AccountChange::People { user: self.key, act: PeopleAct::GroupRemoved })?)
    }
}

/// Takes a user out of the chosen groups.
pub(crate) fn leave(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    is_chosen: impl Fn(&Group) -> bool,
) -> Result<(), Failure> {
    for mut group in records_of(context.store, user)?.into_iter().filter(is_chosen) {
        group.set_member(context, user, false)?;
        group.save(context);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
