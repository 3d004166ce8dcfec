//! Stores the sources of alerts, with the index of their secrets and the deadlines of heartbeats.

use crate::on_call::{AlertSource, AlertTask, AlertTimer, id_key, range, secret_key};
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::keys::under;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::feature::Feature;
use crate::types::ids::{SourceId, TeamId};
use crate::types::names::UserName;
use crate::types::on_call::SourceFormat;
use crate::types::packed::Packed;
use crate::types::time::Timestamp;

pub(crate) fn source(store: &Overlay<'_>, id: SourceId) -> Result<Option<AlertSource>> {
    store.read(&id_key(Family::Source, id))
}

pub(super) fn source_by_secret(store: &Overlay<'_>, secret: &Packed) -> Result<Option<AlertSource>> {
    let Some(id) = store.read::<SourceId>(&secret_key(Family::SourceSecret, secret))? else { return Ok(None) };
    source(store, id)
}

/// The oldest first.
pub(crate) fn all_sources(store: &Overlay<'_>) -> Result<Vec<AlertSource>> {
    store.records(&range(Family::Source))
}

fn listed_key(source: &AlertSource) -> Vec<u8> {
    [&id_key(Family::SourceOfTeam, source.team)[..], &source.id.0.0.to_be_bytes()].concat()
}

/// The oldest first. A due step waits for this, so it reads nothing of other teams.
pub(super) fn sources_of(store: &Overlay<'_>, team: TeamId) -> Result<Vec<AlertSource>> {
    let mut sources = Vec::new();
    for id in store.records::<SourceId>(&under(&id_key(Family::SourceOfTeam, team), None))? {
        sources.extend(source(store, id)?);
    }
    Ok(sources)
}

pub(super) fn insert_source(store: &mut Overlay<'_>, source: &AlertSource) {
    store.put(listed_key(source), encode(&source.id));
    put_source(store, source);
}

pub(crate) fn put_source(store: &mut Overlay<'_>, source: &AlertSource) {
    store.put(id_key(Family::Source, source.id), encode(source));
}

/// Ends the former secret. The caller stores the source.
pub(super) fn set_secret(store: &mut Overlay<'_>, source: &mut AlertSource, secret: &Packed) -> Result<()> {
    store.delete_if_present(secret_key(Family::SourceSecret, &source.secret))?;
    store.put(secret_key(Family::SourceSecret, secret), encode(&source.id));
    source.secret = secret.clone();
    Ok(())
}

/// Runs after the caller has got a new secret of the source. Nobody else ever sees it.
pub(super) fn record_maker(context: &mut Context<'_, '_, '_>, source: &AlertSource) {
    if context.has(Feature::Suspensions) && source.format != SourceFormat::Problems {
        context.store.put(id_key(Family::SourceMaker, source.id), encode(context.user));
    }
}

/// The sources whose present secrets this user has got.
pub(super) fn made_by(store: &Overlay<'_>, user: &UserName) -> Result<Vec<AlertSource>> {
    let mut made = Vec::new();
    for source in all_sources(store)? {
        if store.read::<UserName>(&id_key(Family::SourceMaker, source.id))?.as_ref() == Some(user) {
            made.push(source);
        }
    }
    Ok(made)
}

/// Moves the timer of a heartbeat. The caller stores the source.
pub(crate) fn set_deadline(store: &mut Overlay<'_>, source: &mut AlertSource, due_at: Option<Timestamp>) {
    AlertTask::Heartbeat { source: source.id, team: source.team }.reschedule(store, source.due_at, due_at);
    source.due_at = due_at;
}

/// Returns whether there was such a record.
fn delete_all(store: &mut Overlay<'_>, family: Family, source: SourceId) -> Result<bool> {
    let records = store.pairs(&under(&id_key(family, source), None))?;
    let is_found = !records.is_empty();
    for key in records.into_keys() {
        store.delete(key);
    }
    Ok(is_found)
}

/// Removes the firings that wait, with their timers.
pub(crate) fn drop_held(store: &mut Overlay<'_>, id: SourceId) -> Result<()> {
    if delete_all(store, Family::HeldFiring, id)? {
        for timer in store.records::<AlertTimer>(&range(Family::AlertTimer))? {
            if matches!(timer.task, AlertTask::Release { source, .. } if source == id) {
                timer.cancel(store);
            }
        }
    }
    Ok(())
}

/// The source's alerts stay open.
pub(super) fn remove_source(store: &mut Overlay<'_>, mut source: AlertSource) -> Result<()> {
    set_deadline(store, &mut source, None);
    AlertTimer::at_once(AlertTask::Rearm { source: source.id }).cancel(store);

    drop_held(store, source.id)?;
    for family in [Family::EndedInstance, Family::EndedMember] {
        delete_all(store, family, source.id)?;
    }
    store.delete(secret_key(Family::SourceSecret, &source.secret));
    store.delete_if_present(id_key(Family::SourceMaker, source.id))?;
    store.delete(listed_key(&source));
    store.delete(id_key(Family::Source, source.id));
    Ok(())
}
