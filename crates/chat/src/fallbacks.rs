//! The items that the fallbacks of gateways and commands for cluster versions below 13 still use.

use crate::channels::memberships::JOINED_MAX;
use crate::prelude::{
    ChangeEmoji, EraseProfile, EraseTraces, ImportMarks, ImportedDetail, ListedConversation, PrepareOwnBot,
    ReadJoinedPage,
};

macro_rules! since {
    ($($operation:ident $version:literal),*) => {
        $(impl $operation {
            pub const SINCE: u16 = $version;
        })*
    };
}

since!(PrepareOwnBot 11, ChangeEmoji 11, EraseProfile 11, EraseTraces 11, ImportMarks 12);

impl ImportedDetail {
    /// Only the version of a reaction's name is asked for.
    pub fn since(&self) -> u16 {
        if matches!(self, Self::Reaction(name, _) if !name.as_str().is_ascii()) { 12 } else { 0 }
    }
}

impl ReadJoinedPage {
    /// The same page out of the answer to `ReadJoined`, for cluster version 9.
    pub fn select(&self, all: Vec<ListedConversation>) -> Vec<ListedConversation> {
        let is_wanted = |ListedConversation { conversation: one, .. }: &ListedConversation| {
            Some(&one.channel.name) > self.after.as_ref() && self.filter.admits(&one.channel.name, &one.details)
        };
        all.into_iter().filter(is_wanted).take((self.limit as usize).min(JOINED_MAX) + 1).collect()
    }
}
