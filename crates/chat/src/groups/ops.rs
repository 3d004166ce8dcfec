//! Add, change and remove a group, and follow the groups that the provider claims for a person.

use super::{
    Group, GroupOrigin, GroupRole, Pending, find_by_origin, find_released, joined_at, origin_key, records_of,
    released_key, require_known, require_space, roles,
};
use crate::accounts::{self, audit};
use crate::channels;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::team::DEFAULT_CHANNELS_MAX;
use crate::types::audit::AccountChange;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::people::{PeopleAct, PeopleRefusal, Source};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The most users in one list of an operation. Each may join 20 channels, and other writes wait meanwhile.
pub const GROUP_STEP_MAX: usize = 50;
/// The most groups of one person's claim.
pub const CLAIMED_GROUPS_MAX: usize = 200;
const FORMER_HANDLES_MAX: usize = 20;

fn right_of<'r>(source: Source) -> Right<'r> {
    if source == Source::Admin { Right::Admin } else { Right::Operator }
}

fn require_free(store: &Overlay<'_>, handle: &UserName) -> Result<(), Failure> {
    require(!handle.is_reserved(), Refusal::HandleReserved(handle.clone()))?;
    require(!accounts::is_taken(store, handle)?, PeopleRefusal::HandleTaken(handle.clone()).into())
}

/// A handle that an admin chooses must be free. A handle from a directory gets a number if it is taken.
///
/// SCIM and LDAP take back a released group with the same title. A new one beside it would lack its role.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NewGroup {
    pub handle: UserName,
    pub title: Option<Label>,
    pub origin: GroupOrigin,
}

impl NewGroup {
    fn free_handle(&self, store: &Overlay<'_>) -> Result<UserName, Failure> {
        accounts::require_accounts(store)?;
        require_space(store)?;
        if self.origin.source == Source::Admin {
            return require_free(store, &self.handle).map(|()| self.handle.clone());
        }
        let is_new = find_by_origin(store, self.origin.source, &self.origin.id)?.is_none();
        require(is_new, PeopleRefusal::Duplicate.into())?;
        accounts::free_handle(store, &self.handle)
    }

    fn create(&self, context: &mut Context<'_, '_, '_>) -> Result<Group, Failure> {
        let handle = self.free_handle(context.store)?;
        let is_from_directory = matches!(self.origin.source, Source::Scim | Source::Ldap);
        let title = if is_from_directory { self.title.as_ref() } else { None };
        let group = match title.map(|title| find_released(context.store, title)).transpose()?.flatten() {
            Some(released) => {
                context.store.put(origin_key(self.origin.source, &self.origin.id), encode(&released.key));
                audit::add(
                    context,
                    AccountChange::People { user: released.key.clone(), act: PeopleAct::GroupChanged },
                )?;
                Group { origin: self.origin.clone(), title: self.title.clone(), ..released }
            }
            None => Group::create(context, handle, self.title.clone(), self.origin.clone())?,
        };
        group.save(context);
        Ok(group)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddGroup {
    /// Boxed to keep `Action` small.
    pub group: Box<NewGroup>,
}

impl Operation for AddGroup {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddGroup", self)
    }

    fn right(&self) -> Right<'_> {
        right_of(self.group.origin.source)
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.group.free_handle(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.group.create(context).map(|_| context.done())
    }
}

/// Only the first `GROUP_STEP_MAX` users of a list count. Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum GroupChange {
    Handle(UserName),
    /// Any name of each public channel. Present members join with `Renew`.
    Channels(Vec<ChannelName>),
    /// Present members get or lose it with `Renew`.
    Role(Option<GroupRole>),
    /// Gives these members the role and the channels that are new since `Renewed`.
    Renew(Vec<UserName>),
    /// The title, and `GroupOrigin::data`.
    Describe(Option<Label>, String),
    Join(Vec<UserName>),
    Leave(Vec<UserName>),
    /// Let the members leave first. The remaining ones leave in this one step.
    Remove,
    /// Hands the group over to the admins.
    Release,
    /// Follows the last `Renew` of the change with this timestamp. It has no effect after a later change.
    Renewed(Timestamp),
}

impl GroupChange {
    /// The other changes are for admins, whatever the source of the group.
    fn is_for_source(&self) -> bool {
        !matches!(self, Self::Handle(_) | Self::Channels(_) | Self::Role(_) | Self::Renew(_) | Self::Renewed(_))
    }
}

/// Idempotent, except for `Remove` and `Release`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeGroup {
    /// Any of its handles.
    pub group: UserName,
    /// The source on whose behalf the caller acts.
    pub source: Source,
    /// Boxed to keep `Action` small.
    pub change: Box<GroupChange>,
}

impl ChangeGroup {
    /// The group with its new settings.
    fn changed(&self, store: &Overlay<'_>) -> Result<Group, Failure> {
        let mut group = require_known(store, &self.group)?;
        // The provider never says that a group is gone, so admins may remove its groups.
        let is_left_over = *self.change == GroupChange::Remove && group.origin.source == Source::Provider;
        let may_change = !self.change.is_for_source() || group.origin.source == self.source || is_left_over;
        require(may_change, PeopleRefusal::Managed(group.handle.clone()).into())?;
        match &*self.change {
            GroupChange::Handle(handle) => rename(store, &mut group, handle)?,
            GroupChange::Channels(names) => {
                require(names.len() <= DEFAULT_CHANNELS_MAX, PeopleRefusal::TooManyChannels.into())?;
                let channels = channels::public_keys(store, names)?;
                let is_new = |key: &&ChannelName| !group.channels.contains(key) || group.pending.channels.contains(key);
                group.pending.channels = channels.iter().filter(is_new).cloned().collect();
                group.channels = channels;
            }
            GroupChange::Role(role) => {
                group.pending.has_role |= group.role != *role;
                group.role = *role;
            }
            GroupChange::Renewed(at) if *at == group.pending.changed_at => group.pending = Pending::default(),
            GroupChange::Describe(title, data) => {
                group.title.clone_from(title);
                group.origin.data.clone_from(data);
            }
            GroupChange::Join(users) => {
                users.iter().take(GROUP_STEP_MAX).try_for_each(|user| self.require_eligible(store, user))?;
            }
            GroupChange::Renew(_) | GroupChange::Renewed(_) => {}
            GroupChange::Leave(_) | GroupChange::Remove | GroupChange::Release => {}
        }
        Ok(group)
    }

    /// A directory also lists the people who have no access at present.
    fn require_eligible(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        let require = if self.source == Source::Admin { accounts::require_active } else { accounts::require_known };
        require(store, user).map(drop)
    }
}

fn rename(store: &Overlay<'_>, group: &mut Group, handle: &UserName) -> Result<(), Failure> {
    if super::key_of(store, handle)?.as_ref() != Some(&group.key) {
        require_free(store, handle)?;
        require(group.former_handles.len() < FORMER_HANDLES_MAX, PeopleRefusal::TooManyHandles.into())?;
    }
    group.former_handles.push(std::mem::replace(&mut group.handle, handle.clone()));
    group.former_handles.retain(|former| former != handle);
    Ok(())
}

impl Operation for ChangeGroup {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeGroup", self)
    }

    fn right(&self) -> Right<'_> {
        right_of(self.source)
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.changed(store).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let mut group = self.changed(context.store)?;
        match &*self.change {
            GroupChange::Remove => return group.remove(context).map(|()| context.done()),
            GroupChange::Renew(users) => return renew(context, &group, users).map(|()| context.done()),
            GroupChange::Renewed(_) => {
                group.save(context);
                return Ok(context.done());
            }
            GroupChange::Handle(handle) => context.store.put(keys::group_handle(handle), encode(&group.key)),
            GroupChange::Join(users) | GroupChange::Leave(users) => {
                for user in users.iter().take(GROUP_STEP_MAX) {
                    group.set_member(context, user, matches!(*self.change, GroupChange::Join(_)))?;
                }
            }
            GroupChange::Release => {
                context.store.delete(origin_key(group.origin.source, &group.origin.id));
                if let Some(title) = &group.title {
                    context.store.put(released_key(title), encode(&(&group.key, group.created_at)));
                }
                group.origin = GroupOrigin::admin();
            }
            GroupChange::Channels(_) | GroupChange::Role(_) => group.pending.changed_at = context.at,
            GroupChange::Describe(..) => {}
        }
        group.save(context);
        let makes_admins = *self.change == GroupChange::Role(Some(GroupRole::Admin)) && group.pending.has_role;
        let act = if makes_admins && context.has(Feature::Suspensions) {
            PeopleAct::GroupMadeAdmins
        } else {
            PeopleAct::GroupChanged
        };
        audit::add(context, AccountChange::People { user: group.key, act })?;
        Ok(context.done())
    }
}

fn renew(context: &mut Context<'_, '_, '_>, group: &Group, users: &[UserName]) -> Result<(), Failure> {
    for user in users.iter().take(GROUP_STEP_MAX) {
        if joined_at(context.store, &group.key, user)?.is_none() {
            continue;
        }
        if group.pending.has_role {
            roles::settle_admin(context, user)?;
        }
        if group.pending.has_role && group.role == Some(GroupRole::Guest) {
            roles::give(context, group, user)?;
        } else if roles::is_active_person(context.store, user)? {
            roles::give_channels(context, group, &group.pending.channels, user)?;
        }
    }
    Ok(())
}

/// Makes a person a member of exactly these groups of the provider. It adds the missing ones, up to the limit on
/// groups.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FollowClaim {
    pub user: UserName,
    /// Only the first `CLAIMED_GROUPS_MAX` count.
    pub groups: Box<[NewGroup]>,
}

impl Operation for FollowClaim {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never; // The provider decides the size of a sign-in.
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.groups.iter().map(|group| 2 * group.origin.id.len()).sum()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FollowClaim", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_active(store, &self.user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let claimed = &self.groups[..self.groups.len().min(CLAIMED_GROUPS_MAX)];
        // Joining comes first, so that a move between two groups of admins does not end the role for a moment.
        for new in claimed {
            let known = find_by_origin(context.store, Source::Provider, &new.origin.id)?;
            let Ok(mut group) = Failure::separate_fatal(known.map_or_else(|| new.create(context), Ok))? else {
                continue;
            };
            if group.set_member(context, &self.user, true)? {
                group.save(context);
            }
        }
        for mut group in records_of(context.store, &self.user)? {
            if group.origin.source == Source::Provider && claimed.iter().all(|new| new.origin.id != group.origin.id) {
                group.set_member(context, &self.user, false)?;
                group.save(context);
            }
        }
        Ok(context.done())
    }
}
