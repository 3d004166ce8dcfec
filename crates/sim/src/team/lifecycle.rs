//! The model of making a channel private, and of deleting, restoring and erasing one.

use super::channels::State;
use super::{Team, need};
use lockstep_chat::{ChannelName, UserName};

impl Team {
    fn is_default(&self, name: &ChannelName) -> bool {
        self.groups.iter().any(|group| group.channels.contains(name))
    }

    fn is_in_charge(&self, admin: &UserName, name: &ChannelName) -> bool {
        *admin == UserName::operator() || !self.is_private(name) || self.is_member(admin, name)
    }

    pub(super) fn make_private(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(self.is_closed && !self.is_guest(by) && self.sees(by, name) && self.manages(by, name))?;
        if self.is_private(name) {
            return Some(());
        }

        need(!self.is_default(name))?;
        if *by != UserName::operator() {
            self.set_member(name, by, true);
        }
        self.channels.get_mut(name)?.is_private = true;
        Some(())
    }

    pub(super) fn delete(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(self.is_closed && self.exists(name) && self.is_in_charge(by, name))?;
        need(!name.is_direct() && !self.is_default(name))?;
        self.channels.get_mut(name)?.state = State::Deleted;
        Some(())
    }

    pub(super) fn restore(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(self.state_of(name) == Some(State::Deleted) && self.is_in_charge(by, name))?;
        self.channels.get_mut(name)?.state = State::Present;
        Some(())
    }

    /// No simulated channel is large enough for a second step.
    pub(super) fn erase(&mut self, name: &ChannelName) -> Option<()> {
        let channel = self.channels.get_mut(name).filter(|channel| channel.state == State::Deleted)?;
        channel.state = State::Erased;
        channel.members.clear();
        self.messages.retain(|_, used| used != name);
        Some(())
    }
}
