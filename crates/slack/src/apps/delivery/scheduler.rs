//! Decides which events may begin over HTTP. It knows an event by its number in the queue.
//!
//! An event waits for the earlier ones of its conversation. Then it needs one of the slots of the user who has caused it.
//! Reading stops only when all slots are taken, which one user cannot do.

use lockstep_chat::{ChannelName, UserName};
use std::collections::{HashMap, VecDeque};

const SLOTS: usize = 100;
pub(super) const SLOTS_OF_USER: usize = SLOTS / 2;

#[derive(Default)]
pub(super) struct Scheduler {
    conversations: HashMap<ChannelName, VecDeque<(u64, UserName)>>,
    /// The first event of each conversation. The first `SLOTS_OF_USER` of each user have begun.
    firsts: HashMap<UserName, VecDeque<u64>>,
}

impl Scheduler {
    pub(super) fn is_full(&self) -> bool {
        self.firsts.values().map(|all| all.len().min(SLOTS_OF_USER)).sum::<usize>() >= SLOTS
    }

    /// Returns whether the event may begin.
    pub(super) fn enter(&mut self, number: u64, conversation: &ChannelName, user: &UserName) -> bool {
        let waiting = self.conversations.entry(conversation.clone()).or_default();
        waiting.push_back((number, user.clone()));
        if waiting.len() > 1 {
            return false;
        }
        self.take_slot(number, user.clone()).is_some()
    }

    /// Returns the events that may begin now.
    pub(super) fn leave(&mut self, number: u64, conversation: &ChannelName) -> Vec<u64> {
        let Some(waiting) = self.conversations.get_mut(conversation) else { return Vec::new() };
        let Some((_, user)) = waiting.pop_front_if(|(first, _)| *first == number) else { return Vec::new() };
        let next = waiting.front().cloned();

        let mut begun = Vec::from_iter(self.free_slot(number, &user));
        match next {
            Some((next, user)) => begun.extend(self.take_slot(next, user)),
            None => drop(self.conversations.remove(conversation)),
        }
        begun
    }

    /// Returns the event, unless it must wait for a slot.
    fn take_slot(&mut self, number: u64, user: UserName) -> Option<u64> {
        let firsts = self.firsts.entry(user).or_default();
        firsts.push_back(number);
        (firsts.len() <= SLOTS_OF_USER).then_some(number)
    }

    /// Returns the event that gets the slot.
    fn free_slot(&mut self, number: u64, user: &UserName) -> Option<u64> {
        let firsts = self.firsts.get_mut(user)?;
        let index = firsts.iter().position(|first| *first == number)?;
        let next = if index < SLOTS_OF_USER { firsts.get(SLOTS_OF_USER).copied() } else { None };

        firsts.remove(index);
        if firsts.is_empty() {
            self.firsts.remove(user);
        }
        next
    }
}
