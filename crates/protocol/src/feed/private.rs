//! Tracks the conversations whose events a client may see only as a member.
//!
//! Memberships are read when the client begins to follow, and again after a change of its account. Membership events
//! update them in log order. So a user sees nothing that was posted after the user's removal.

use super::Change;
use crate::ids::Index;
use lockstep_chat::events::ACCOUNTS;
use lockstep_chat::{ChannelName, UserName};
use std::collections::BTreeSet;

/// The private conversations of one client. For a client with a limited reach, also the public ones.
#[derive(Clone, Debug, Default)]
pub struct Memberships {
    /// `None` for a caller that has not authenticated (`Proof::Claimed`).
    user: Option<UserName>,
    channels: BTreeSet<ChannelName>,
    is_limited: bool,
    /// `channels` already includes all changes up to this entry.
    as_of: Index,
}

impl Memberships {
    /// `channels` are the user's conversations after entry `as_of`. Public ones are ignored.
    pub fn new(user: UserName, channels: impl Iterator<Item = ChannelName>, as_of: Index) -> Self {
        Self {
            user: Some(user),
            channels: channels.filter(ChannelName::is_generated).collect(),
            is_limited: false,
            as_of,
        }
    }

    /// For a user who sees no other public channel.
    pub fn limited(user: UserName, channels: impl Iterator<Item = ChannelName>, as_of: Index) -> Self {
        Self { user: Some(user), channels: channels.collect(), is_limited: true, as_of }
    }

    fn is_open(&self, channel: &ChannelName) -> bool {
        !channel.is_generated() && (!self.is_limited || *channel == *ACCOUNTS)
    }

    pub fn channels(&self) -> impl Iterator<Item = &ChannelName> {
        self.channels.iter()
    }

    /// Whether the client may see this conversation, as of the last event that was passed.
    pub fn has(&self, channel: &ChannelName) -> bool {
        self.is_open(channel) || self.channels.contains(channel)
    }

    /// Whether the client may see this event. Only one user sees a personal event, also in a public channel.
    /// Events must be passed in log order.
    pub fn admits(&mut self, entry: Index, change: &Change) -> bool {
        assert!(self.user.is_some() || self.channels.is_empty(), "only a proven user has private conversations");
        if change.only_for().is_some_and(|user| self.user.as_ref() != Some(user)) {
            return false;
        }
        let channel = change.channel();
        if self.is_open(channel) {
            return true;
        }

        let Some(user) = &self.user else { return false };
        let (is_added, is_removed) = match change {
            Change::ConversationOpened { members, .. } => (members.contains(user), false),
            Change::MemberAdded { member, .. } => (member == user, false),
            Change::MemberRemoved { member, .. } => (false, member == user),
            _ => (false, false),
        };
        if entry > self.as_of && is_added {
            self.channels.insert(channel.clone());
        } else if entry > self.as_of && is_removed {
            return self.channels.remove(channel);
        }
        self.channels.contains(channel)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::Timestamp;

    #[test]
    fn s6_a_member_gets_the_events_between_addition_and_removal() {
        let name = |text: &str| UserName::new(text).expect("a name");
        let channel = ChannelName::new("GABCDEFGHIJKLMNOPQRST").expect("a name");
        let posted = || Change::MessagePosted { channel: channel.clone(), is_first: false };
        let added = |member: &str| Change::MemberAdded { channel: channel.clone(), member: name(member) };
        let read = |reader: &str| Change::ConversationRead {
            channel: channel.clone(),
            reader: name(reader),
            id: Timestamp(5),
        };
        let removed = |member: &str| Change::MemberRemoved { channel: channel.clone(), member: name(member) };
        let mut bob = Memberships::new(name("bob"), std::iter::empty(), Index(5));
        let story = [
            (4, added("bob"), false), // Bob was removed again before entry 5.
            (6, posted(), false),
            (7, added("eve"), false),
            (8, added("bob"), true),
            (9, posted(), true),
            (9, read("bob"), true),
            (9, read("eve"), false),
            (9, Change::ConversationClosed { channel: channel.clone(), by: name("bob"), is_closed: true }, true),
            (9, Change::ConversationClosed { channel: channel.clone(), by: name("eve"), is_closed: true }, false),
            (10, removed("eve"), true),
            (11, removed("bob"), true),
            (12, posted(), false),
            (13, removed("bob"), false),
        ];
        for (entry, change, is_told) in story {
            assert_eq!(bob.admits(Index(entry), &change), is_told, "{entry} {change:?}");
        }
        assert!(!Memberships::default().admits(Index(9), &posted()), "nobody in particular");
        let in_public = |reader: &str| Change::ConversationRead {
            channel: ChannelName::new("general").expect("a name"),
            reader: name(reader),
            id: Timestamp(5),
        };
        assert_eq!(["bob", "eve"].map(|reader| bob.admits(Index(14), &in_public(reader))), [true, false]);
    }
}
