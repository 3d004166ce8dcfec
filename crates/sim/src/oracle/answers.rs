//! The model of promise S8: an item gets one answer, and no answer overlooks a reply.
//!
//! Simulated clients play the copies of one agent. They race for the same items, while others reply.

use super::{Oracle, Posted};
use fastrand::Rng;
use lockstep_chat::{Action, AgentRefusal, ChannelName, Post, PostPart, RichPost, Text, UserName};
use lockstep_protocol::ids::{Index, Timestamp};

impl Oracle {
    fn replies_to(&self, thread: Timestamp) -> impl DoubleEndedIterator<Item = &Posted> {
        self.messages.values().filter(move |posted| posted.thread.is_some_and(|(first, _)| first == thread))
    }

    fn thread_of(&self, id: Timestamp) -> Option<Timestamp> {
        Some(self.messages.get(&id)?.thread.map_or(id, |(first, _)| first))
    }

    /// Whether the conditions of a post hold just before it.
    pub(super) fn may_answer(&self, index: Index, user: &UserName, post: &RichPost) -> bool {
        let is_open = |item: Timestamp| {
            let is_seen = |posted: &Posted| self.access.sees(&posted.message.channel, user, index);
            self.messages.get(&item).is_some_and(|posted| posted.is_there(index) && is_seen(posted))
                && !self.inboxes.is_done(user, item, index)
        };
        let thread = post.with.iter().find_map(|part| match part {
            PostPart::Reply { to, .. } => self.thread_of(*to),
            _ => None,
        });
        let has_moved = |(thread, last_seen)| {
            let newest = self.replies_to(thread).rfind(|reply| reply.is_there(index));
            newest.is_some_and(|reply| reply.message.id != last_seen)
        };
        post.item().is_none_or(is_open) && !thread.zip(post.last_seen()).is_some_and(has_moved)
    }

    /// Whether this refusal is justified in some state since `floor`.
    pub(crate) fn explains_to_agent(&self, refusal: &AgentRefusal, user: &UserName, floor: Index) -> bool {
        match refusal {
            AgentRefusal::ThreadMoved { thread, last_seen } => {
                self.replies_to(*thread).any(|reply| reply.message.id > *last_seen)
            }
            AgentRefusal::ItemDone(item) => self.inboxes.was_done_since(user, *item, floor),
            _ => false,
        }
    }

    /// Draws a question, a reply, or an answer to a recent message by an agent that has read its thread a moment ago.
    pub(crate) fn draw_answer(&self, rng: &mut Rng, channel: ChannelName) -> Option<Action> {
        let text = Text::new(&format!("text {} @u0", rng.u32(..))).ok()?;
        let item = match self.messages.values().rev().nth(rng.usize(0..3)) {
            Some(recent) if rng.u8(0..6) > 0 => &recent.message,
            _ => return Some(Post { channel, text, create_channel: true }.into()),
        };
        let thread = self.thread_of(item.id)?;
        let newest = self.replies_to(thread).rev().nth(usize::from(rng.u8(0..4) == 0));
        let last_seen = PostPart::LastSeen(newest.map_or(thread, |reply| reply.message.id));
        let mut with = vec![PostPart::Reply { to: item.id, is_shown: false }];
        with.extend(rng.bool().then_some(last_seen));
        with.extend(rng.bool().then_some(PostPart::Answers(item.id)));
        let post = Post { channel: item.channel.clone(), text, create_channel: false }.into();
        Some(RichPost { post, with }.into())
    }
}
