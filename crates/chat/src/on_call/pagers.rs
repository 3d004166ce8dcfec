//! Stores pagers, and finds them by their secrets.
//!
//! `accounts::revoke_all` deletes a pager without its index entries. So a lookup trusts only the pager itself.

use crate::on_call::{Pager, secret_key};
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::PersonalList;
use crate::types::names::UserName;
use crate::types::packed::Packed;
use std::collections::BTreeSet;

pub(crate) fn pager(store: &Overlay<'_>, user: &UserName) -> Result<Pager> {
    Ok(store.read(&keys::pager(user))?.unwrap_or_default())
}

/// Only for changes that keep all topics and the calendar.
pub(crate) fn put_pager(store: &mut Overlay<'_>, user: &UserName, pager: &Pager) {
    store.put(keys::pager(user), encode(pager));
}

/// Also updates the index, and notifies the user's devices. Writes nothing if the pager is as before.
pub(super) fn replace_pager(context: &mut Context<'_, '_, '_>, user: &UserName, mut new: Pager) -> Result<()> {
    let old = pager(context.store, user)?;
    if new == old {
        return Ok(());
    }

    for key in index_keys(&old) {
        context.store.delete(key);
    }
    for key in index_keys(&new) {
        context.store.put(key, encode(user));
    }

    if old == Pager::default() {
        new.since = context.at;
    }
    put_pager(context.store, user, &new);
    context.emit_list(user, PersonalList::Rings);
    Ok(())
}

fn index_keys(pager: &Pager) -> BTreeSet<Vec<u8>> {
    let topics = pager.devices.iter().filter_map(|device| device.address.own_topic());
    let calendar = pager.calendar.as_ref().map(|code| secret_key(Family::PagerCalendar, code));
    topics.map(|topic| secret_key(Family::PagerTopic, topic)).chain(calendar).collect()
}

/// `index` is `Family::PagerTopic` or `Family::PagerCalendar`.
pub(super) fn owner_of(store: &Overlay<'_>, index: Family, secret: &Packed) -> Result<Option<UserName>> {
    let key = secret_key(index, secret);
    let Some(user) = store.read::<UserName>(&key)? else { return Ok(None) };
    Ok(index_keys(&pager(store, &user)?).contains(&key).then_some(user))
}
