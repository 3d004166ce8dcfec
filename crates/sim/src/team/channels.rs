//! The model of what members and guests see, and of who changes that.

use super::{Team, need};
use lockstep_chat::{ChannelName, Post, Timestamp, UserName};
use std::collections::BTreeSet;

#[derive(Clone, Debug)]
pub(super) struct Channel {
    creator: UserName,
    is_removed: bool,
    /// They stay while the channel is removed.
    members: BTreeSet<UserName>,
}

impl Team {
    pub(super) fn exists(&self, name: &ChannelName) -> bool {
        self.channels.get(name).is_some_and(|channel| !channel.is_removed)
    }

    fn is_member(&self, user: &UserName, name: &ChannelName) -> bool {
        self.exists(name) && self.channels[name].members.contains(user)
    }

    pub(crate) fn sees(&self, user: &UserName, name: &ChannelName) -> bool {
        self.is_member(user, name) || (self.exists(name) && !name.is_private() && !self.is_guest(user))
    }

    pub(super) fn joined(&self, user: &UserName) -> Vec<ChannelName> {
        self.channels.keys().filter(|name| self.is_member(user, name)).cloned().collect()
    }

    /// `None` for everybody.
    pub(super) fn known_people(&self, user: &UserName) -> Option<BTreeSet<UserName>> {
        need(self.is_guest(user))?;
        let mut known = BTreeSet::from([user.clone()]);
        for name in self.joined(user) {
            known.extend(self.channels[&name].members.iter().cloned());
        }
        Some(known)
    }

    pub(super) fn manages(&self, user: &UserName, name: &ChannelName) -> bool {
        !self.is_closed || self.is_admin(user) || self.channels.get(name).is_some_and(|known| known.creator == *user)
    }

    pub(super) fn set_member(&mut self, name: &ChannelName, user: &UserName, is_in: bool) {
        let Some(channel) = self.channels.get_mut(name).filter(|channel| !channel.is_removed) else { return };
        if is_in {
            channel.members.insert(user.clone());
        } else {
            channel.members.remove(user);
        }
    }

    pub(super) fn create(&mut self, by: &UserName, name: &ChannelName) {
        let new = Channel { creator: by.clone(), is_removed: false, members: BTreeSet::new() };
        let channel = self.channels.entry(name.clone()).or_insert(new);
        if channel.is_removed {
            channel.members.retain(|member| self.people.get(member).is_none_or(|person| !person.is_guest));
        }
        channel.is_removed = false;
    }

    /// A guest opens only direct conversations, with people whom the guest knows.
    pub(super) fn open(&mut self, by: &UserName, name: &ChannelName, members: &[UserName]) -> Option<()> {
        need(self.is_closed && members.contains(by) && members.iter().all(|member| self.is_active(member)))?;
        if let Some(known) = self.known_people(by) {
            need(name.is_direct() && members.iter().all(|member| known.contains(member)))?;
        }
        need(name.is_direct() || !self.exists(name))?;

        self.create(by, name);
        for member in members {
            self.set_member(name, member, true);
        }
        Some(())
    }

    pub(super) fn remove(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(!self.is_guest(by) && self.sees(by, name) && self.messages.values().all(|used| used != name))?;
        self.channels.get_mut(name)?.is_removed = true;
        Some(())
    }

    /// A guest adds nobody. Only an admin adds a guest to a public channel.
    pub(super) fn add_member(&mut self, by: &UserName, name: &ChannelName, member: &UserName) -> Option<()> {
        need(self.sees(by, name))?;
        if member == by {
            need(!name.is_private() || self.is_active(member))?;
        } else {
            need(!self.is_guest(by) && self.is_member(by, name) && self.is_active(member))?;
            need(name.is_private() || !self.is_guest(member) || self.is_admin(by))?;
        }
        self.set_member(name, member, true);
        Some(())
    }

    pub(super) fn remove_member(&mut self, by: &UserName, name: &ChannelName, member: &UserName) -> Option<()> {
        let has_owner = name.is_private() || lockstep_chat::Feature::CreatorsRemove.is_in(self.version);
        let is_creator = self.channels.get(name).is_some_and(|known| known.creator == *by);
        let is_owner = has_owner && is_creator && !self.is_guest(by);
        need(self.sees(by, name) && (member == by || is_owner || self.is_admin(by)))?;
        self.set_member(name, member, false);
        Some(())
    }

    pub(super) fn post(&mut self, by: &UserName, at: Timestamp, post: &Post) -> Option<()> {
        if post.create_channel && !post.channel.is_private() && !self.is_guest(by) {
            self.create(by, &post.channel);
        }
        self.messages.insert(at, post.channel.clone());
        need(self.sees(by, &post.channel))
    }
}
