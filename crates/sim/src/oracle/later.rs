//! The model of scheduled messages: each is sent at most once, and stays until it is sent or deleted.
//!
//! Simulated clients play the gateways that fire the timers. Several of them race for one message, also with old
//! tickets.

use super::Oracle;
use fastrand::Rng;
use lockstep_chat::{
    Action, ChangeScheduled, ChannelName, Destination, PersonalList, Post, PostPart, RichPost, ScheduleMessage,
    ScheduledChange, ScheduledId, Text, Ticket, UserName,
};
use lockstep_protocol::feed::Change;
use lockstep_protocol::ids::{Index, Timestamp};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
struct Waiting {
    user: UserName,
    channel: ChannelName,
    scheduled_in: Index,
    /// The last one is the present one.
    revisions: Vec<Timestamp>,
    /// The entry that has sent or deleted it.
    ended_in: Option<Index>,
}

#[derive(Clone, Debug, Default)]
pub struct Later {
    all: BTreeMap<ScheduledId, Waiting>,
    /// The event of the last operation about the list. It follows `Oracle::change`, and the checker takes it.
    pub(crate) change: Option<Change>,
}

impl Later {
    fn waiting(&mut self, user: &UserName, id: ScheduledId) -> Option<&mut Waiting> {
        self.all.get_mut(&id).filter(|one| one.user == *user && one.ended_in.is_none())
    }

    fn notify(&mut self, user: &UserName) {
        self.change = Some(Change::ListChanged { user: user.clone(), list: PersonalList::Later });
    }

    pub(super) fn is_current(&mut self, Ticket { user, id, revision }: &Ticket) -> bool {
        self.waiting(user, *id).is_some_and(|one| one.revisions.last() == Some(revision))
    }

    pub(super) fn sent(&mut self, index: Index, Ticket { user, id, .. }: &Ticket) {
        self.waiting(user, *id).into_iter().for_each(|one| one.ended_in = Some(index));
        self.notify(user);
    }

    /// Returns false if the operation is aborted.
    pub(super) fn change(
        &mut self,
        (index, at): (Index, Timestamp),
        user: &UserName,
        changed: &ChangeScheduled,
    ) -> bool {
        let Some(one) = self.waiting(user, changed.id) else { return false };
        match *changed.change {
            ScheduledChange::Edit { .. } => one.revisions.push(at),
            ScheduledChange::Delete => one.ended_in = Some(index),
        }
        self.notify(user);
        true
    }

    /// Whether the store may lack this message in some state since `floor`. Otherwise it has lost it.
    pub(crate) fn may_be_missing(&self, id: ScheduledId, floor: Index) -> bool {
        self.all.get(&id).is_none_or(|one| one.scheduled_in > floor || one.ended_in.is_some())
    }

    /// Whether the ticket of this post can have met another revision.
    pub(crate) fn was_changed(&self, action: &Action) -> bool {
        let Action::RichPost(rich) = action else { return false };
        rich.ticket().and_then(|ticket| self.all.get(&ticket.id)).is_some_and(|one| one.revisions.len() > 1)
    }
}

impl Oracle {
    /// Schedules a message of the user, or sends or changes one of the user's last two. A post first creates the
    /// channel.
    pub(crate) fn draw_later(&self, rng: &mut Rng, user: &UserName, channel: ChannelName) -> Option<Action> {
        let text = Text::new(&format!("text {}", rng.u32(..))).ok()?;
        if self.channel_or_removed(&channel).is_none() {
            return Some(Post { channel, text, create_channel: true }.into());
        }
        let due_at = Timestamp(rng.u64(..1 << 50));
        let mut own = self.later.all.iter().rev().filter(|(_, one)| one.user == *user);
        let (id, one) = match own.nth(rng.usize(0..2)) {
            Some((&id, one)) if rng.u8(0..5) > 0 => (id, one),
            _ => {
                let destination = Destination::Conversation(channel, Vec::new()).into();
                return Some(ScheduleMessage { due_at, text, destination }.into());
            }
        };
        let change = match rng.u8(0..8) {
            0 => ScheduledChange::Delete,
            1 | 2 => ScheduledChange::Edit { text: None, due_at: Some(due_at) },
            _ => {
                let ticket = Ticket { user: user.clone(), id, revision: *rng.choice(&one.revisions)? };
                let post = Post { channel: one.channel.clone(), text, create_channel: false }.into();
                return Some(RichPost { post, with: vec![PostPart::Scheduled(ticket)] }.into());
            }
        };
        Some(ChangeScheduled { id, change: change.into() }.into())
    }

    /// Returns false if the operation is aborted.
    pub(super) fn schedule(&mut self, (index, at): (Index, Timestamp), user: &UserName, new: &ScheduleMessage) -> bool {
        let Destination::Conversation(channel, _) = &*new.destination else { return false };
        let may = self.may_write(channel, user, index);
        if may {
            let (user, channel) = (user.clone(), channel.clone());
            self.later.notify(&user);
            self.later.all.insert(
                ScheduledId(at),
                Waiting { user, channel, scheduled_in: index, revisions: vec![at], ended_in: None },
            );
        }
        may
    }
}
