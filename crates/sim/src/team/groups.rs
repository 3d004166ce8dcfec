//! The model of groups, and of the roles and channels that they give.

use super::{Team, need};
use lockstep_chat::{
    ChangeGroup, ChannelName, FollowClaim, GroupChange, GroupRole, NewGroup, Source, Timestamp, UserName,
};
use std::collections::BTreeSet;

#[derive(Clone, Debug)]
pub(super) struct Group {
    /// The first one is the key, and the last one the present handle.
    pub(super) handles: Vec<UserName>,
    pub(super) source: Source,
    id: String,
    pub(super) role: Option<GroupRole>,
    pub(super) channels: Vec<ChannelName>,
    pub(super) members: BTreeSet<UserName>,
    /// The changes that `Renew` brings to old members, and the time of the last one.
    has_new_role: bool,
    new_channels: Vec<ChannelName>,
    changed_at: Timestamp,
}

impl Team {
    pub(super) fn group_named(&self, handle: &UserName) -> Option<usize> {
        self.groups.iter().position(|group| group.handles.contains(handle))
    }

    fn group_from(&self, new: &NewGroup) -> Option<usize> {
        self.groups.iter().position(|group| group.source == new.origin.source && group.id == new.origin.id)
    }

    pub(super) fn groups_of(&self, user: &UserName) -> Vec<Group> {
        self.groups.iter().filter(|group| group.members.contains(user)).cloned().collect()
    }

    pub(super) fn add_group(&mut self, new: &NewGroup) -> Option<()> {
        let source = new.origin.source;
        need(self.has_accounts)?;
        need(if source == Source::Admin { self.is_free(&new.handle) } else { self.group_from(new).is_none() })?;

        let key = self.numbered(&new.handle)?;
        let index = self.groups.partition_point(|group| group.handles[0] < key);
        let group = Group {
            handles: vec![key],
            source,
            id: new.origin.id.clone(),
            role: None,
            channels: Vec::new(),
            members: BTreeSet::new(),
            has_new_role: false,
            new_channels: Vec::new(),
            changed_at: Timestamp(0),
        };
        self.groups.insert(index, group);
        Some(())
    }

    pub(super) fn change_group(&mut self, at: Timestamp, changed: &ChangeGroup) -> Option<()> {
        let index = self.group_named(&changed.group)?;
        let group = &mut self.groups[index];
        let is_source = group.source == changed.source;
        match &*changed.change {
            GroupChange::Handle(handle) => {
                need(group.handles.contains(handle) || self.is_free(handle))?;
                self.groups[index].handles.push(handle.clone());
            }
            GroupChange::Channels(names) => {
                group.new_channels.extend(names.iter().filter(|name| !group.channels.contains(name)).cloned());
                group.new_channels.retain(|name| names.contains(name));
                group.channels.clone_from(names);
                group.changed_at = at;
                need(names.iter().all(|name| !self.is_private(name) && self.exists(name)))?;
            }
            GroupChange::Role(role) => {
                group.has_new_role |= group.role != *role;
                group.role = *role;
                group.changed_at = at;
            }
            GroupChange::Renew(users) => users.iter().try_for_each(|user| self.renew(index, user))?,
            GroupChange::Renewed(last) if *last == group.changed_at => {
                group.has_new_role = false;
                group.new_channels.clear();
            }
            GroupChange::Renewed(_) => {}
            GroupChange::Describe(..) => need(is_source)?,
            GroupChange::Join(users) => {
                for user in users {
                    need(is_source && (!self.people.get(user)?.is_disabled || changed.source != Source::Admin))?;
                    self.join(index, user)?;
                }
            }
            GroupChange::Leave(users) => {
                need(is_source)?;
                users.iter().try_for_each(|user| self.leave(index, user))?;
            }
            GroupChange::Remove => {
                need(is_source || group.source == Source::Provider)?;
                group.members.clone().iter().try_for_each(|user| self.leave(index, user))?;
                self.groups.remove(index);
            }
            GroupChange::Release => unreachable!("`covers` leaves it out"),
        }
        Some(())
    }

    pub(super) fn follow_claim(&mut self, FollowClaim { user, groups }: &FollowClaim) -> Option<()> {
        need(self.is_active(user))?;
        for new in groups {
            if self.group_from(new).is_some() || self.add_group(new).is_some() {
                self.join(self.group_from(new)?, user)?;
            }
        }
        for index in 0..self.groups.len() {
            let is_claimed = groups.iter().any(|new| self.group_from(new) == Some(index));
            if self.groups[index].source == Source::Provider && !is_claimed {
                self.leave(index, user)?;
            }
        }
        Some(())
    }

    fn join(&mut self, index: usize, user: &UserName) -> Option<()> {
        if self.groups[index].members.insert(user.clone()) {
            self.follow_group(&self.groups[index].clone(), user)?;
        }
        Some(())
    }

    /// A guest stays a guest.
    fn leave(&mut self, index: usize, user: &UserName) -> Option<()> {
        let group = &mut self.groups[index];
        if group.members.remove(user) && group.role == Some(GroupRole::Admin) {
            self.settle_admin(user)?;
        }
        Some(())
    }

    fn renew(&mut self, index: usize, user: &UserName) -> Option<()> {
        let group = self.groups[index].clone();
        if !group.members.contains(user) || !self.is_active(user) {
            return Some(());
        }
        if group.has_new_role {
            self.settle_admin(user)?;
            if group.role == Some(GroupRole::Guest) {
                return self.follow_group(&group, user);
            }
        }
        self.give_channels(&group, &group.new_channels, user);
        Some(())
    }

    /// The groups of guests come first, so that a guest gets nothing from the others.
    pub(super) fn follow_all_groups(&mut self, user: &UserName) -> Option<()> {
        let (first, others): (Vec<_>, Vec<_>) =
            self.groups_of(user).into_iter().partition(|group| group.role == Some(GroupRole::Guest));
        first.iter().chain(&others).try_for_each(|group| self.follow_group(group, user))
    }

    fn follow_group(&mut self, group: &Group, user: &UserName) -> Option<()> {
        if self.is_active(user) {
            match group.role {
                Some(GroupRole::Guest) => self.demote(user)?,
                Some(GroupRole::Admin) => self.settle_admin(user)?,
                None => {}
            }
            self.give_channels(group, &group.channels, user);
        }
        Some(())
    }

    fn give_channels(&mut self, group: &Group, channels: &[ChannelName], user: &UserName) {
        if !self.is_guest(user) || group.role == Some(GroupRole::Guest) {
            for channel in channels {
                self.set_member(channel, user, true);
            }
        }
    }

    /// Of the public channels, the new guest keeps only those of the groups of guests.
    pub(super) fn demote(&mut self, user: &UserName) -> Option<()> {
        if self.is_guest(user) || self.is_last_admin(user) {
            return Some(());
        }
        let groups = self.groups_of(user);
        for name in self.joined(user) {
            let gives = |group: &Group| group.role == Some(GroupRole::Guest) && group.channels.contains(&name);
            if !self.is_private(&name) && !groups.iter().any(gives) {
                self.set_member(&name, user, false);
            }
        }
        self.set_guest(user, true, None)
    }

    /// A role from a group ends with the last such group, except for the last admin.
    pub(super) fn settle_admin(&mut self, user: &UserName) -> Option<()> {
        let has_group = self.groups_of(user).iter().any(|group| group.role == Some(GroupRole::Admin));
        let is_last = self.is_last_admin(user);
        let person = self.people.get_mut(user)?;
        if person.is_disabled {
            return Some(());
        }
        if has_group && !person.is_guest {
            person.is_admin_by_group |= !person.is_admin;
            person.is_admin = true;
        } else if person.is_admin_by_group {
            person.is_admin_by_group = false;
            person.is_admin = is_last;
        }
        Some(())
    }
}
