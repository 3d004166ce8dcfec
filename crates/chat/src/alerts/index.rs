//! Finds alerts by id, by their source's key, and by state.
//!
//! The lists are sorted by channel and team. So a reader skips a hidden channel with one seek, however long its history is.

use super::records::{OPEN_ALERTS_MAX, OPEN_PAGES_MAX, PAGES_QUOTA};
use super::{find, key, prefix};
use crate::request::context::Context;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, id_of, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::alerts::{Alert, AlertState};
use crate::types::ids::{AlertId, SourceId, TeamId};
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::on_call::OnCallRefusal;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use std::collections::BTreeSet;

pub(super) const OPEN: &str = "open";
pub(super) const DONE: &str = "done";

tagged! {
    /// Enough to count an alert without its note.
    pub struct Listed;
    Channel(channel: ChannelName),
    Team(team: TeamId),
    IsFiring(is_firing: bool) = false,
    IsUnanswered(is_unanswered: bool) = false,
    IsQuiet(is_quiet: bool) = false,
    /// 0 before cluster version 13.
    ChangedAt(changed_at: Timestamp) = Timestamp(0),
}

/// The prefix of a team's alerts in one channel.
pub(super) fn section(list: &str, channel: &ChannelName, team: TeamId) -> Vec<u8> {
    compose(Family::Alert, &[list, channel.as_str()], Some(team.0.0))
}

pub(super) fn key_in(section: &[u8], id: AlertId) -> Vec<u8> {
    [section, &(!id.0.0).to_be_bytes()].concat()
}

fn listed_key(list: &str, alert: &Alert) -> Vec<u8> {
    key_in(&section(list, &alert.channel, alert.team), alert.id)
}

/// A hash, so that an erasure need not change it.
pub(super) fn quota_owner(user: &UserName) -> u64 {
    xxhash_rust::xxh3::xxh3_64(user.as_str().as_bytes())
}

fn quota_key(team: TeamId, share: u64) -> Vec<u8> {
    [&key("share", team)[..], &share.to_be_bytes()].concat()
}

pub(super) fn members_key(id: AlertId) -> Vec<u8> {
    key("members", id)
}

fn count_key(team: TeamId, source: Option<SourceId>) -> Vec<u8> {
    [&key("count", team)[..], &source.unwrap_or_default().0.0.to_be_bytes()].concat()
}

fn fold_key(source: SourceId, hash: &[u8; 32]) -> Vec<u8> {
    [&key("fold", source)[..], &hash[..]].concat()
}

pub(super) fn acknowledged_key(id: AlertId) -> Vec<u8> {
    key("acknowledged", id)
}

pub(crate) fn hash_of(alert_key: &str) -> [u8; 32] {
    *blake3::hash(alert_key.as_bytes()).as_bytes()
}

pub(super) fn channel_of(store: &Overlay<'_>, id: AlertId) -> Result<Option<ChannelName>> {
    store.read(&key("at", id))
}

/// The open alert that a source names by this key.
pub(super) fn by_key(store: &Overlay<'_>, source: SourceId, alert_key: &str) -> Result<Option<Alert>> {
    by_hash(store, source, &hash_of(alert_key))
}

pub(super) fn by_hash(store: &Overlay<'_>, source: SourceId, hash: &[u8; 32]) -> Result<Option<Alert>> {
    let Some(id) = store.read(&fold_key(source, hash))? else { return Ok(None) };
    find(store, id)
}

pub(crate) fn has_open(store: &Overlay<'_>, team: TeamId) -> Result<bool> {
    Ok(!store.first_pairs(&under(&key("count", team), None), 1)?.is_empty())
}

pub(crate) fn open_in(store: &Overlay<'_>, channel: &ChannelName) -> Result<BTreeSet<Timestamp>> {
    let range = under(&compose(Family::Alert, &[OPEN, channel.as_str()], None), None);
    store.pairs(&range)?.keys().map(|key| id_of(key)).collect()
}

/// The newest entry of each section of a list.
pub(super) fn heads(store: &Overlay<'_>, list: &str) -> Result<Vec<Listed>> {
    let mut heads = Vec::new();
    let mut after = None;
    while let Some((key, value)) = store.first_pairs(&under(&prefix(list), after), 1)?.pop_first() {
        let head: Listed = decode(&key, &value)?;
        after = under(&section(list, &head.channel, head.team), None).to.max(Some(key));
        heads.push(head);
    }
    Ok(heads)
}

fn counted(store: &Overlay<'_>, key: &[u8]) -> Result<usize> {
    Ok(store.read::<u32>(key)?.unwrap_or_default() as usize)
}

pub(crate) fn require_capacity(store: &Overlay<'_>, team: TeamId, source: SourceId) -> Result<(), Failure> {
    require(counted(store, &count_key(team, Some(source)))? < OPEN_ALERTS_MAX, OnCallRefusal::TooManyAlerts.into())
}

/// Without a quota (`OldRule::NoPageQuotas`), all people have one limit.
pub(super) fn require_quota(store: &Overlay<'_>, team: TeamId, share: Option<u64>) -> Result<(), Failure> {
    let of_all = counted(store, &count_key(team, None))?;
    let own = share.map(|share| counted(store, &quota_key(team, share))).transpose()?;
    let is_within_quota = own.is_some_and(|own| own < PAGES_QUOTA) && of_all < OPEN_ALERTS_MAX;
    require(of_all < OPEN_PAGES_MAX || is_within_quota, OnCallRefusal::TooManyAlerts.into())
}

fn count(store: &mut Overlay<'_>, alert: &Alert, change: i32) -> Result<()> {
    let own = alert.share.map(|share| quota_key(alert.team, share));
    for key in own.into_iter().chain([count_key(alert.team, alert.source())]) {
        let count = store.read::<u32>(&key)?.unwrap_or_default().saturating_add_signed(change);
        store.set(key, (count > 0).then(|| encode(&count)));
    }
    Ok(())
}

/// Runs once for a new alert.
pub(super) fn add(store: &mut Overlay<'_>, alert: &Alert) -> Result<()> {
    store.put(key("at", alert.id), encode(&alert.channel));
    if let Some((source, hash)) = alert.source().zip(alert.key) {
        store.put(fold_key(source, &hash), encode(&alert.id));
    }
    count(store, alert, 1)
}

/// Runs for each change of an alert.
pub(super) fn list(context: &mut Context<'_, '_, '_>, alert: &Alert) {
    let listed = Listed {
        channel: alert.channel.clone(),
        team: alert.team,
        is_firing: alert.state() == AlertState::Firing,
        is_unanswered: alert.is_unanswered,
        is_quiet: alert.is_quiet(),
        changed_at: if context.replays(OldRule::AlertsRingOnce) { Timestamp(0) } else { alert.changed_at },
    };
    context.store.put(listed_key(if alert.resolved.is_some() { DONE } else { OPEN }, alert), encode(&listed));
}

/// Removes the records that only an open alert has.
pub(super) fn close(store: &mut Overlay<'_>, alert: &Alert) -> Result<()> {
    store.delete(listed_key(OPEN, alert));
    store.delete_if_present(acknowledged_key(alert.id))?;
    store.delete_if_present(members_key(alert.id))?;
    if let Some((source, hash)) = alert.source().zip(alert.key) {
        store.delete(fold_key(source, &hash));
    }
    count(store, alert, -1)
}

pub(super) fn remove(store: &mut Overlay<'_>, alert: &Alert) -> Result<()> {
    if alert.resolved.is_none() {
        close(store, alert)?;
    }
    store.delete(listed_key(DONE, alert));
    store.delete(key("at", alert.id));
    Ok(())
}
