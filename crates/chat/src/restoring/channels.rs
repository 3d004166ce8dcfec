//! Gives each channel its newer members. The members of a direct conversation never change.

use crate::accounts::{Token, attributes};
use crate::channels::conversations::{self, Details};
use crate::channels::{self, memberships};
use crate::request::restrictions;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::caller::TokenKind;
use crate::types::model::Channel;
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;
use crate::{lifecycle, on_call};
use std::collections::BTreeSet;

/// The records that this file reads in the newer data. The keys of direct conversations, which begin with `D`, are left out.
pub(super) fn ranges() -> [(Family, KeyRange); 8] {
    let part = |family: Family, from: &[u8], to: &[u8]| {
        let with = |start: &[u8]| [family.prefix(), start].concat();
        (family, KeyRange { from: with(from), to: Some(with(to)) })
    };
    [
        (Family::PublicChannel, Family::PublicChannel.range()),
        (Family::PublicDetails, Family::PublicDetails.range()),
        (Family::RemovedChannel, Family::RemovedChannel.range()),
        (Family::ImportedMember, Family::ImportedMember.range()),
        part(Family::PrivateChannel, b"G", b"H"),
        part(Family::PrivateDetails, b"G", b"H"),
        part(Family::Member, b"", b"D"),
        part(Family::Member, b"E", b"\xff"),
    ]
}

/// Returns the names of the channels whose members have changed. A channel that the newer data lack stays as it is.
pub(super) fn take_members(store: &mut Overlay<'_>, newer: &Overlay<'_>, now: Timestamp) -> Result<BTreeSet<String>> {
    let targets = targets_of_programs(newer)?;
    let mut changed = BTreeSet::new();
    for channel in all_channels(newer)? {
        let name = &channel.name;
        let details = conversations::details(newer, name)?;
        let is_in_use = channels::find(newer, name)?.is_some();
        match channels::find_including_deleted(store, name)? {
            Some(old) if old.created_at == channel.created_at => {
                keep_longer_retention(store, name, &details)?;
                // Otherwise the backup's deletion would erase a channel that an admin has restored since.
                if is_in_use && restrictions::of(store, name)?.is_restorable() {
                    lifecycle::undelete(store, name, now)?;
                }
            }
            None if is_in_use && (targets.contains(name) || has_bot(newer, name)?) => {
                create_empty(store, &channel, &details)?;
                let restriction = restrictions::of(newer, name)?;
                if restriction != restrictions::of(store, name)? {
                    restrictions::put(store, name, &restriction, now);
                }
            }
            Some(_) | None => continue,
        }

        replace_imported_members(store, newer, name)?;
        if replace_members(store, newer, name)? {
            changed.insert(details.title.map_or_else(|| format!("#{name}"), |title| format!("\"{title}\"")));
        }
    }
    Ok(changed)
}

/// With the deleted ones, whose members may have changed before their deletion.
fn all_channels(store: &Overlay<'_>) -> Result<Vec<Channel>> {
    let mut all = Vec::new();
    for range in [keys::channels(None), keys::titled_channels(None)] {
        for (key, record) in store.pairs(&range)? {
            all.push(channels::named(keys::name_of(&key, 0, ChannelName::new)?, decode(&key, &record)?));
        }
    }
    Ok(all)
}

/// The channels to which sources of alerts and webhooks post. Monitoring must go on after a restore.
fn targets_of_programs(store: &Overlay<'_>) -> Result<BTreeSet<ChannelName>> {
    let mut targets = BTreeSet::from_iter(on_call::all_teams(store)?.into_iter().map(|team| team.channel));
    for token in store.records::<Token>(&keys::all_tokens())? {
        if let TokenKind::Webhook { channel } = token.kind {
            targets.insert(channel);
        }
    }
    Ok(targets)
}

/// Without its channel, each post of an app would fail.
fn has_bot(store: &Overlay<'_>, name: &ChannelName) -> Result<bool> {
    for member in memberships::all_members(store, name)? {
        if attributes::is_bot(store, &member)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The backup's period would delete messages that the team has decided to keep. A shorter newer period may be the mistake
/// that the restore undoes.
fn keep_longer_retention(store: &mut Overlay<'_>, name: &ChannelName, newer: &Details) -> Result<()> {
    let details = conversations::details(store, name)?;
    if details.retention_us.is_some_and(|period| newer.retention_us.is_none_or(|later| later > period)) {
        conversations::put_details(store, name, &Details { retention_us: newer.retention_us, ..details });
    }
    Ok(())
}

/// The backup may have the channel as a removed one.
fn create_empty(store: &mut Overlay<'_>, channel: &Channel, details: &Details) -> Result<()> {
    let name = &channel.name;
    store.delete(keys::removed(name));
    store.delete(keys::former_channel(name));
    for member in memberships::all_members(store, name)? {
        memberships::remove_member(store, name, &member)?;
    }

    store.put(keys::channel(name), encode(&(channel.created_at, &channel.created_by)));
    conversations::put_details(store, name, details);
    Ok(())
}

/// Returns whether somebody has joined or left.
fn replace_members(store: &mut Overlay<'_>, newer: &Overlay<'_>, name: &ChannelName) -> Result<bool> {
    let range = keys::members(name, None);
    let (olds, news) = (store.pairs(&range)?, newer.pairs(&range)?);

    for key in olds.keys().filter(|key| !news.contains_key(*key)) {
        memberships::remove_member(store, name, &keys::member_of(key)?)?;
    }
    for (key, joined_at) in news.iter().filter(|(key, joined_at)| olds.get(*key) != Some(joined_at)) {
        memberships::add_member(store, name, &keys::member_of(key)?)?;
        store.put(key.clone(), joined_at.clone());
    }
    Ok(!olds.keys().eq(news.keys()))
}

/// An import adds only the members that its source did not list before. So it does not undo an admin's removal.
fn replace_imported_members(store: &mut Overlay<'_>, newer: &Overlay<'_>, name: &ChannelName) -> Result<()> {
    let range = keys::under(&keys::compose(Family::ImportedMember, &[name.as_str()], None), None);
    for key in store.pairs(&range)?.into_keys() {
        store.delete(key);
    }
    for (key, value) in newer.pairs(&range)? {
        store.put(key, value);
    }
    Ok(())
}
