//! A user's level for each conversation. It decides which messages reach the inbox.

use super::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Level {
    /// Every reason but `Reason::Channel`.
    #[default]
    Mentions,
    All,
    /// Only `Reason::Mention`.
    Mute,
    /// Like `All`, and the user follows each thread from its next reply on. It needs cluster version 14.
    AllWithReplies,
}

/// A reply looks up each person with `Level::AllWithReplies`, so a channel has at most this many.
pub(super) const THREAD_FOLLOWERS_MAX: usize = 200;

impl Level {
    /// Whether every message that the channel shows is an item.
    pub fn has_all_messages(self) -> bool {
        matches!(self, Self::All | Self::AllWithReplies)
    }
}

#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(super) struct Choice {
    pub(super) level: Level,
    pub(super) chosen_at: Timestamp,
    /// The items that a mute has dismissed do not come back.
    pub(super) unmuted_at: Timestamp,
}

pub(super) fn of(store: &Overlay<'_>, user: &UserName, channel: &ChannelName) -> Result<Choice> {
    Ok(store.read(&keys::choice(user, channel))?.unwrap_or_default())
}

pub(super) fn set(
    store: &mut Overlay<'_>,
    user: &UserName,
    channel: &ChannelName,
    level: Level,
    at: Timestamp,
) -> Result<()> {
    let old = of(store, user, channel)?;
    if old.level != level {
        let unmuted_at = if old.level == Level::Mute { at } else { old.unmuted_at };
        store.put(keys::choice(user, channel), encode(&Choice { level, chosen_at: at, unmuted_at }));
        store.set(keys::listeners(channel).key(user), level.has_all_messages().then(Vec::new));

        if [old.level, level].contains(&Level::AllWithReplies) {
            let mut followers = thread_followers(store, channel)?;
            followers.retain(|follower| follower != user);
            followers.extend((level == Level::AllWithReplies).then(|| user.clone()));
            store.set(keys::thread_followers(channel), (!followers.is_empty()).then(|| encode(&followers)));
        }
    }
    Ok(())
}

/// The users who have chosen `Level::AllWithReplies`. Some of them may have left the channel.
pub(super) fn thread_followers(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<UserName>> {
    Ok(store.read(&keys::thread_followers(channel))?.unwrap_or_default())
}
