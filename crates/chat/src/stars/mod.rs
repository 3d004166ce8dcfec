//! The stars of messages.
//!
//! Stars are a bitmap (`user_list.rs`). The stored answer for a retry (`recall.rs`) copies this bitmap instead of the
//! names.

pub mod ops;
pub mod reads;

use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::scan;
use crate::table::user_list::{UserBitmap, UserList};
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::NAME_OVERHEAD_BYTES;
use crate::types::time::Timestamp;

/// The current stars of a message.
pub(crate) fn current(store: &Overlay<'_>, channel: &ChannelName, id: Timestamp) -> Result<UserBitmap> {
    Ok(store.read(&keys::stars(channel, id))?.unwrap_or_default())
}

/// Everybody who ever starred a message.
pub(crate) fn user_list(message: MessageKey<'_>) -> UserList<'_> {
    UserList { family: Family::StarUsers, message }
}

fn names_of(users: &[UserName], bitmap: &UserBitmap) -> Vec<UserName> {
    let mut names: Vec<_> = bitmap.of(users).cloned().collect();
    names.sort_unstable();
    names
}

/// The sorted names of the users in `bitmap`. Also returns the bytes read, which may be far more than these names.
pub(crate) fn names(
    store: &Overlay<'_>,
    message: MessageKey<'_>,
    bitmap: &UserBitmap,
) -> Result<(Vec<UserName>, usize)> {
    if bitmap.is_empty() {
        return Ok((Vec::new(), 0));
    }
    Ok(names_with_bytes(&user_list(message).users(store, bitmap)?, bitmap))
}

fn names_with_bytes(users: &[UserName], bitmap: &UserBitmap) -> (Vec<UserName>, usize) {
    (names_of(users, bitmap), users.iter().map(|user| NAME_OVERHEAD_BYTES + user.as_str().len()).sum())
}

/// Like `names`, for each of a channel's messages. Their ids ascend or descend. A long list is read only when it is taken.
pub(crate) fn names_of_each(
    store: &Overlay<'_>,
    channel: &ChannelName,
    ids: &[Timestamp],
) -> Result<impl Iterator<Item = Result<(Vec<UserName>, usize)>>> {
    let bitmaps = scan::of_messages::<UserBitmap>(store.kv(), ids, |id| keys::stars(channel, id))?;
    let starred = Vec::from_iter(ids.iter().zip(&bitmaps).filter(|(_, bitmap)| bitmap.is_some()).map(|(id, _)| *id));
    let mut first_parts = scan::of_messages(store.kv(), &starred, |id| user_list((channel, id)).key(0))?.into_iter();

    Ok(ids.iter().zip(bitmaps).map(move |(id, bitmap)| {
        let Some(bitmap) = bitmap else { return Ok((Vec::new(), 0)) };
        let first_part = first_parts.next().flatten().unwrap_or_default();
        Ok(names_with_bytes(&user_list((channel, *id)).users_from(store, first_part, &bitmap)?, &bitmap))
    }))
}

/// Returns the sorted users who star the message afterwards, and whether anything changed. `None` if the user list is
/// full.
pub(crate) fn set(
    store: &mut Overlay<'_>,
    (channel, id): MessageKey<'_>,
    user: &UserName,
    starred: bool,
) -> Result<Option<(Vec<UserName>, bool)>> {
    let mut bitmap = current(store, channel, id)?;
    let mut users = user_list((channel, id)).users(store, &bitmap)?;
    let known = users.iter().position(|known| known == user);
    let index = known.unwrap_or(users.len());
    if bitmap.has(index) == starred {
        return Ok(Some((names_of(&users, &bitmap), false)));
    }
    if known.is_none() && !user_list((channel, id)).add(store, &mut users, user) {
        return Ok(None);
    }
    bitmap.set(index, starred);
    store.set(keys::user_star(channel, user, id), starred.then(Vec::new));
    store.set(keys::stars(channel, id), (!bitmap.is_empty()).then(|| encode(&bitmap)));
    Ok(Some((names_of(&users, &bitmap), true)))
}

pub(crate) fn relocate(store: &mut Overlay<'_>, from: MessageKey<'_>, to: MessageKey<'_>) -> Result<()> {
    user_list(from).move_to(store, to)?;
    if store.rename(keys::stars(from.0, from.1), keys::stars(to.0, to.1))? {
        for user in names(store, to, &current(store, to.0, to.1)?)?.0 {
            store.rename(keys::user_star(from.0, &user, from.1), keys::user_star(to.0, &user, to.1))?;
        }
    }
    Ok(())
}

pub(crate) fn clear(store: &mut Overlay<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    let (users, _) = names(store, (channel, id), &current(store, channel, id)?)?;
    for user in users {
        store.delete(keys::user_star(channel, &user, id));
    }
    store.delete(keys::stars(channel, id));
    user_list((channel, id)).clear(store)
}

#[cfg(test)]
mod tests;
