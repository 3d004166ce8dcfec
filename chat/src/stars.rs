//! The stars of messages. Pages of starred messages are in `history.rs`.
//!
//! Stars are a bitmap (`places.rs`). The stored answer for a retry (`recall.rs`) copies this bitmap instead of the
//! names.

use crate::changes::encode;
use crate::places::UserList;
use crate::reactions::NAME_BYTES;
use crate::{Changes, ChannelName, MessageKey, Places, Result, Timestamp, UserName, keys};

/// The current stars of a message.
pub(crate) fn current(store: &Changes<'_>, channel: &ChannelName, id: Timestamp) -> Result<Places> {
    Ok(store.read(&keys::stars(channel, id))?.unwrap_or_default())
}

/// Everybody who ever starred a message.
pub(crate) fn user_list(message: MessageKey<'_>) -> UserList<'_> {
    UserList { letter: b'w', message }
}

fn names_of(users: &[UserName], places: &Places) -> Vec<UserName> {
    let mut names: Vec<_> = places.of(users).cloned().collect();
    names.sort_unstable();
    names
}

/// The sorted names of the users in `places`. Also returns the bytes read, which may be far more than these names.
pub(crate) fn names(store: &Changes<'_>, message: MessageKey<'_>, places: &Places) -> Result<(Vec<UserName>, usize)> {
    if places.is_empty() {
        return Ok((Vec::new(), 0));
    }
    let users = user_list(message).users(store, places)?;
    let bytes = users.iter().map(|user| NAME_BYTES + user.as_str().len()).sum();
    Ok((names_of(&users, places), bytes))
}

/// Returns the sorted users who star the message afterwards, and whether anything changed. `None` if the user list is
/// full.
pub(crate) fn set(
    store: &mut Changes<'_>,
    (channel, id): MessageKey<'_>,
    user: &UserName,
    starred: bool,
) -> Result<Option<(Vec<UserName>, bool)>> {
    let mut places = current(store, channel, id)?;
    let mut users = user_list((channel, id)).users(store, &places)?;
    let known = users.iter().position(|known| known == user);
    let place = known.unwrap_or(users.len());
    if places.has(place) == starred {
        return Ok(Some((names_of(&users, &places), false)));
    }
    if known.is_none() && !user_list((channel, id)).add(store, &mut users, user) {
        return Ok(None);
    }
    places.set(place, starred);
    store.set(keys::user_star(channel, user, id), starred.then(Vec::new));
    store.set(keys::stars(channel, id), (!places.is_empty()).then(|| encode(&places)));
    Ok(Some((names_of(&users, &places), true)))
}

pub(crate) fn clear(store: &mut Changes<'_>, (channel, id): MessageKey<'_>) -> Result<()> {
    let (users, _) = names(store, (channel, id), &current(store, channel, id)?)?;
    for user in users {
        store.delete(keys::user_star(channel, &user, id));
    }
    store.delete(keys::stars(channel, id));
    user_list((channel, id)).clear(store)
}
