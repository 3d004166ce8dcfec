//! Reactions: a name such as `tada` on a message, and the users who added it.
//!
//! They are stored like stars, with one bit per user. A note marks messages with reactions, so other messages cost no
//! extra read.

pub mod ops;

use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::user_list::{UserBitmap, UserList};
use crate::types::model::{MessageKey, STARS_MAX};
use crate::types::names::{EMOJI_BYTES_MAX, Emoji, UserName};
use crate::types::notes::{NAME_OVERHEAD_BYTES, Reaction};

/// Distinct reactions per message.
pub const NAMES_MAX: usize = 50;
/// A user with this many reactions to a message adds no new name, so that some remain for the others.
pub(crate) const NAMES_OF_USER_MAX: usize = 40;
/// Users shown per reaction.
pub const USERS_SHOWN_MAX: usize = 50;

/// The budget for the user names in the reactions of a message that is read individually.
pub const USERS_BYTES_MAX: usize = 8 << 10;
/// The maximum size of one message's reaction names.
pub const NAMES_BYTES_MAX: usize = NAMES_MAX * (EMOJI_BYTES_MAX + NAME_OVERHEAD_BYTES);
/// The stored form: the users of each reaction, oldest reaction first.
type Stored = Vec<(Emoji, UserBitmap)>;

pub(crate) fn user_list(message: MessageKey<'_>) -> UserList<'_> {
    UserList { family: Family::ReactionUsers, message }
}

fn stored(store: &Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<Stored> {
    Ok(store.read(&keys::reactions(channel, id))?.unwrap_or_default())
}

/// Whether a user has given this reaction.
pub(crate) fn has(store: &Overlay<'_>, message: MessageKey<'_>, user: &UserName, name: &Emoji) -> Result<bool> {
    let stored = stored(store, message)?;
    let Some((_, bitmap)) = stored.iter().find(|(known, _)| known == name) else { return Ok(false) };
    let users = user_list(message).users(store, &UserBitmap::default())?;
    Ok(users.iter().position(|known| known == user).is_some_and(|index| bitmap.has(index)))
}

/// Those of these users who lack this reaction and have room for it. Leaves out users who took back all their reactions.
pub(crate) fn lacking<'u>(
    store: &Overlay<'_>,
    message: MessageKey<'_>,
    name: &Emoji,
    users: &'u [UserName],
) -> Result<Vec<&'u UserName>> {
    let all = stored(store, message)?;
    let known = user_list(message).users(store, &UserBitmap::default())?;
    let given = all.iter().find(|(other, _)| other == name).map(|(_, bitmap)| bitmap);
    if given.is_none() && all.len() >= NAMES_MAX {
        return Ok(Vec::new());
    }
    let is_lacking = |user: &&UserName| match known.iter().position(|known| known == *user) {
        Some(index) => given.is_none_or(|given| !given.has(index)) && all.iter().any(|(_, bitmap)| bitmap.has(index)),
        None => known.len() < STARS_MAX,
    };
    Ok(users.iter().filter(is_lacking).collect())
}

/// Whether there is room for this user and this name. `NAMES_OF_USER_MAX` counts only with `has_quotas`.
pub(crate) fn has_space_for(
    store: &Overlay<'_>,
    message: MessageKey<'_>,
    user: &UserName,
    name: &Emoji,
    has_quotas: bool,
) -> Result<bool> {
    let all = stored(store, message)?;
    let is_new = all.iter().all(|(known, _)| known != name);
    if is_new && all.len() >= NAMES_MAX {
        return Ok(false);
    }

    if is_new && has_quotas && all.len() >= NAMES_OF_USER_MAX {
        let users = user_list(message).users(store, &UserBitmap::default())?;
        if let Some(index) = users.iter().position(|known| known == user) {
            return Ok(all.iter().filter(|(_, bitmap)| bitmap.has(index)).count() < NAMES_OF_USER_MAX);
        }
    }
    user_list(message).has_space_for(store, user)
}

/// The result of `set`.
pub(crate) struct Update {
    pub(crate) is_changed: bool,
    /// Whether the message has any reaction now.
    pub(crate) has_any: bool,
}

/// Adds or removes a reaction. `None` if the limit of names or users is reached.
pub(crate) fn set(
    store: &mut Overlay<'_>,
    message: MessageKey<'_>,
    user: &UserName,
    name: &Emoji,
    on: bool,
) -> Result<Option<Update>> {
    let mut all = stored(store, message)?;
    let mut users = user_list(message).users(store, &UserBitmap::default())?;
    let known = users.iter().position(|known| known == user);
    let index = known.unwrap_or(users.len());
    let at = all.iter().position(|(known, _)| known == name);
    if at.is_some_and(|at| all[at].1.has(index)) == on {
        return Ok(Some(Update { is_changed: false, has_any: !all.is_empty() }));
    }
    if at.is_none() && all.len() >= NAMES_MAX || known.is_none() && !user_list(message).add(store, &mut users, user) {
        return Ok(None);
    }
    let at = at.unwrap_or_else(|| {
        all.push((name.clone(), UserBitmap::default()));
        all.len() - 1
    });
    all[at].1.set(index, on);
    all.retain(|(_, bitmap)| !bitmap.is_empty());
    store.set(keys::reactions(message.0, message.1), (!all.is_empty()).then(|| encode(&all)));
    Ok(Some(Update { is_changed: true, has_any: !all.is_empty() }))
}

pub(crate) fn relocate(store: &mut Overlay<'_>, from: MessageKey<'_>, to: MessageKey<'_>) -> Result<()> {
    store.rename(keys::reactions(from.0, from.1), keys::reactions(to.0, to.1))?;
    user_list(from).move_to(store, to)
}

pub(crate) fn clear(store: &mut Overlay<'_>, message: MessageKey<'_>) -> Result<()> {
    store.delete(keys::reactions(message.0, message.1));
    user_list(message).clear(store)
}

/// The reactions of a message. Each lists up to `users_max` users, until the byte budget `space` is used up.
pub(crate) fn shown(
    store: &Overlay<'_>,
    message: MessageKey<'_>,
    users_max: usize,
    space: &mut usize,
) -> Result<Vec<Reaction>> {
    let users = if *space == 0 { Vec::new() } else { user_list(message).users(store, &UserBitmap::default())? };
    let shown = stored(store, message)?.into_iter().map(|(name, bitmap)| {
        let count = bitmap.count();
        let first = bitmap.of(&users).take(users_max).take_while(|user| {
            let bytes = NAME_OVERHEAD_BYTES + user.as_str().len();
            let fits = *space >= bytes;
            *space = space.saturating_sub(bytes);
            fits
        });
        let users = first.cloned().collect();
        Reaction { name, count, users }
    });
    Ok(shown.collect())
}

/// The reactions of a message, with all their users.
pub(crate) fn all(store: &Overlay<'_>, message: MessageKey<'_>) -> Result<Vec<Reaction>> {
    let mut unlimited = usize::MAX;
    shown(store, message, usize::MAX, &mut unlimited)
}

#[cfg(test)]
mod tests;
