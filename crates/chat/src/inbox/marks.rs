//! A user's records about single messages. They say what a position cannot say, and they go with their message.

use super::keys;
use crate::table::keys::under;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, encode};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A mention that a conversation's read position does not cover. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Pending {
    /// An edit added it at this time. The user may have seen only the earlier text, so no position covers it.
    Edit(Timestamp),
    /// It is in a hidden reply from before cluster version 10, whose thread the user does not follow.
    OldReply,
    /// It is no mention, but a streamed message that ended at this time. The user's position had passed it by then.
    Finished(Timestamp),
}

/// Writes a record that goes with the message `id`.
pub(crate) fn set(store: &mut Overlay<'_>, id: Timestamp, key: Vec<u8>, value: Option<Vec<u8>>) -> Result<()> {
    if value.is_some() || store.has(&key)? {
        store.set([keys::links(id), key.clone()].concat(), value.is_some().then(Vec::new));
        store.set(key, value);
    }
    Ok(())
}

pub(super) fn pending(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<Option<Pending>> {
    store.read(&keys::pending(user).key(id))
}

pub(super) fn set_pending(store: &mut Overlay<'_>, user: &UserName, id: Timestamp, to: Option<Pending>) -> Result<()> {
    set(store, id, keys::pending(user).key(id), to.as_ref().map(encode))
}

pub(super) fn is_done(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<bool> {
    store.has(&keys::done(user).key(id))
}

/// The record keeps a pending mention for an undo. Reads then need not skip it.
pub(super) fn set_done(store: &mut Overlay<'_>, user: &UserName, id: Timestamp, is_done: bool) -> Result<()> {
    let key = keys::done(user).key(id);
    match (store.read::<Option<Pending>>(&key)?, is_done) {
        (None, true) => {
            let kept = encode(&pending(store, user, id)?);
            set_pending(store, user, id, None)?;
            set(store, id, key, Some(kept))
        }
        (Some(kept), false) => {
            kept.map_or(Ok(()), |kept| set_pending(store, user, id, Some(kept)))?;
            set(store, id, key, None)
        }
        (None, false) | (Some(_), true) => Ok(()),
    }
}

pub(crate) fn set_saved(store: &mut Overlay<'_>, user: &UserName, id: Timestamp, is_saved: bool) -> Result<()> {
    set(store, id, keys::saved(user).key(id), is_saved.then(Vec::new))
}

pub(crate) fn has_saved(store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<bool> {
    store.has(&keys::saved(user).key(id))
}

/// Each key ends with the inverted id of a message.
pub(crate) fn all_saved(user: &UserName) -> KeyRange {
    keys::saved(user).all()
}

/// Removes the marks of all users.
pub(super) fn clear(store: &mut Overlay<'_>, id: Timestamp) -> Result<()> {
    let prefix = keys::links(id);
    for link in store.pairs(&under(&prefix, None))?.into_keys() {
        store.delete(link[prefix.len()..].to_vec());
        store.delete(link);
    }
    Ok(())
}
