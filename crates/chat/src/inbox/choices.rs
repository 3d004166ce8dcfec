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
    (user, channel): (&UserName, &ChannelName),
    level: Level,
    at: Timestamp,
) -> Result<()> {
    let old = of(store, user, channel)?;
    if old.level != level {
        let unmuted_at = if old.level == Level::Mute { at } else { old.unmuted_at };
        store.put(keys::choice(user, channel), encode(&Choice { level, chosen_at: at, unmuted_at }));
        store.set(keys::listeners(channel).key(user), (level == Level::All).then(Vec::new));
    }
    Ok(())
}
