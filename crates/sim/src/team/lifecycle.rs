//! The model of making a channel private, of deleting, restoring and erasing one, and of moving a thread.

use super::channels::State;
use super::{Team, need};
use lockstep_chat::{ChannelName, MOVED_REPLIES_MAX, MoveThread, Task, Timestamp, UserName};

impl Team {
    fn is_default(&self, name: &ChannelName) -> bool {
        self.groups.iter().any(|group| group.channels.contains(name))
    }

    fn is_in_charge(&self, admin: &UserName, name: &ChannelName) -> bool {
        *admin == UserName::operator() || !self.is_private(name) || self.is_member(admin, name)
    }

    pub(super) fn make_private(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(self.has_accounts && !self.is_guest(by) && self.sees(by, name) && self.manages(by, name))?;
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
        need(self.has_accounts && self.exists(name) && self.is_in_charge(by, name))?;
        need(!name.is_direct() && !self.is_default(name))?;
        self.channels.get_mut(name)?.state = State::Deleted;
        Some(())
    }

    pub(super) fn restore(&mut self, by: &UserName, name: &ChannelName) -> Option<()> {
        need(self.state_of(name) == Some(State::Deleted) && self.is_in_charge(by, name))?;
        self.channels.get_mut(name)?.state = State::Present;
        Some(())
    }

    /// The messages of this model have no replies.
    pub(super) fn move_thread(&mut self, by: &UserName, at: Timestamp, thread: &MoveThread) -> Option<()> {
        let (source, author) = self.messages.remove(&thread.id)?;
        let target = &thread.channel;
        need(self.sees(by, &source) && self.sees(by, target) && source != *target)?;
        need(!source.is_direct() && !target.is_direct())?;
        if author != *by {
            let is_new_guest =
                |user| self.is_guest(user) && self.is_member(user, target) && !self.is_member(user, &source);
            let has_other_readers =
                self.is_private(&source) || self.is_private(target) || self.people.keys().any(is_new_guest);
            need(!self.is_guest(by) && self.manages(by, &source))?;
            need(!has_other_readers || (thread.is_confirmed && (self.is_admin(by) || !self.has_accounts)))?;
        }

        let new_id = Timestamp(at.0 - MOVED_REPLIES_MAX as u64);
        for timer in &mut self.timers {
            if let Task::Remind(_, id) = &mut timer.task
                && *id == thread.id
            {
                *id = new_id;
            }
        }
        self.messages.insert(new_id, (target.clone(), author));
        self.channels.get_mut(target)?.was_used = true;
        Some(())
    }

    /// No simulated channel is large enough for a second step.
    pub(super) fn erase(&mut self, name: &ChannelName) -> Option<()> {
        let channel = self.channels.get_mut(name).filter(|channel| channel.state == State::Deleted)?;
        channel.state = State::Erased;
        channel.members.clear();
        self.messages.retain(|_, (used, _)| used != name);
        Some(())
    }
}
