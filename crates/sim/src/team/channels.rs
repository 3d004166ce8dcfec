//! The model of what members and guests see, and of who changes that.

use super::{Team, need};
use lockstep_chat::{ChannelName, Post, Timestamp, UserName};
use std::collections::BTreeSet;

#[derive(Clone, Debug)]
pub(super) struct Channel {
    creator: UserName,
    pub(super) state: State,
    pub(super) is_private: bool,
    /// They stay while the channel is removed or deleted.
    pub(super) members: BTreeSet<UserName>,
    /// It also counts the messages of an erased channel of this name.
    pub(super) was_used: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum State {
    Present,
    Removed,
    Deleted,
    Erased,
}

impl Team {
    pub(super) fn state_of(&self, name: &ChannelName) -> Option<State> {
        self.channels.get(name).map(|channel| channel.state)
    }

    pub(super) fn exists(&self, name: &ChannelName) -> bool {
        self.state_of(name) == Some(State::Present)
    }

    /// Whether the channel is in the lists of its members.
    fn is_listed(&self, name: &ChannelName) -> bool {
        matches!(self.state_of(name), Some(State::Present | State::Deleted))
    }

    pub(super) fn is_private(&self, name: &ChannelName) -> bool {
        self.channels.get(name).map_or(name.is_generated(), |channel| channel.is_private)
    }

    pub(super) fn is_member(&self, user: &UserName, name: &ChannelName) -> bool {
        self.is_listed(name) && self.channels[name].members.contains(user)
    }

    pub(crate) fn sees(&self, user: &UserName, name: &ChannelName) -> bool {
        self.exists(name) && (self.is_member(user, name) || (!self.is_private(name) && !self.is_guest(user)))
    }

    /// With the deleted channels.
    pub(super) fn joined(&self, user: &UserName) -> Vec<ChannelName> {
        self.channels.keys().filter(|name| self.is_member(user, name)).cloned().collect()
    }

    /// `None` for everybody.
    pub(super) fn known_people(&self, user: &UserName) -> Option<BTreeSet<UserName>> {
        need(self.is_guest(user))?;
        let mut known = BTreeSet::from([user.clone()]);
        for name in self.joined(user).into_iter().filter(|name| self.exists(name)) {
            known.extend(self.channels[&name].members.iter().cloned());
        }
        Some(known)
    }

    pub(super) fn manages(&self, user: &UserName, name: &ChannelName) -> bool {
        !self.has_accounts || self.is_admin(user) || self.channels.get(name).is_some_and(|known| known.creator == *user)
    }

    pub(super) fn set_member(&mut self, name: &ChannelName, user: &UserName, is_in: bool) {
        let may_change = if is_in { self.exists(name) } else { self.is_listed(name) };
        let (true, Some(channel)) = (may_change, self.channels.get_mut(name)) else { return };
        if is_in {
            channel.members.insert(user.clone());
        } else {
            channel.members.remove(user);
        }
    }

    pub(super) fn may_create(&self, name: &ChannelName) -> bool {
        !self.is_private(name) && self.state_of(name) != Some(State::Deleted)
    }

    /// A removed channel returns, and an erased one does not.
    pub(super) fn create(&mut self, by: &UserName, name: &ChannelName) {
        let new = Channel {
            creator: by.clone(),
            state: State::Present,
            is_private: name.is_generated(),
            members: BTreeSet::new(),
            was_used: false,
        };
        let channel = self.channels.entry(name.clone()).or_insert(new.clone());
        if channel.state == State::Erased {
            *channel = Channel { was_used: channel.was_used, ..new };
        } else if channel.state == State::Removed {
            channel.members.retain(|member| self.people.get(member).is_none_or(|person| !person.is_guest));
            channel.state = State::Present;
        }
    }

    /// A guest opens only direct conversations, with people whom the guest knows.
    pub(super) fn open(&mut self, by: &UserName, name: &ChannelName, members: &[UserName]) -> Option<()> {
        need(self.has_accounts && members.contains(by) && members.iter().all(|member| self.is_active(member)))?;
        if let Some(known) = self.known_people(by) {
            need(name.is_direct() && members.iter().all(|member| known.contains(member)))?;
        }
        need(name.is_direct() || !self.is_listed(name))?;

        self.create(by, name);
        for member in members {
            self.set_member(name, member, true);
        }
        Some(())
    }

    pub(super) fn remove(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(!self.is_guest(by) && self.sees(by, name) && !self.channels[name].was_used)?;
        self.channels.get_mut(name)?.state = State::Removed;
        Some(())
    }

    /// A guest adds nobody. Only an admin adds a guest to a public channel.
    pub(super) fn add_member(&mut self, by: &UserName, name: &ChannelName, member: &UserName) -> Option<()> {
        need(self.sees(by, name))?;
        if member == by {
            need(!self.is_private(name) || self.is_active(member))?;
        } else {
            need(!self.is_guest(by) && self.is_member(by, name) && self.is_active(member))?;
            need(self.is_private(name) || !self.is_guest(member) || self.is_admin(by))?;
        }
        self.set_member(name, member, true);
        Some(())
    }

    pub(super) fn remove_member(&mut self, by: &UserName, name: &ChannelName, member: &UserName) -> Option<()> {
        let has_owner = name.is_generated() || lockstep_chat::Feature::CreatorsRemove.is_in(self.version);
        let is_creator = self.channels.get(name).is_some_and(|known| known.creator == *by);
        let is_owner = has_owner && is_creator && !self.is_guest(by);
        need(self.sees(by, name) && (member == by || is_owner || self.is_admin(by)))?;
        self.set_member(name, member, false);
        Some(())
    }

    pub(super) fn post(&mut self, by: &UserName, at: Timestamp, post: &Post) -> Option<()> {
        let name = &post.channel;
        let is_gone = matches!(self.state_of(name), Some(State::Deleted | State::Erased));
        if post.create_channel && !self.is_private(name) && !is_gone && !self.is_guest(by) {
            self.create(by, name);
        }
        self.messages.insert(at, (name.clone(), by.clone()));
        self.channels.get_mut(name)?.was_used = true;
        need(self.sees(by, name))
    }
}
