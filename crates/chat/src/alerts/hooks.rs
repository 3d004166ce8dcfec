//! Follows the removal of a message or a team, the end of a person's access, and the erasure of a person.
//!
//! These functions write nothing unless their records exist. So entries of earlier cluster versions apply as they did.

use super::records::alert_of;
use super::timeline::{self, Line};
use super::{deliveries, index, prefix, rings, steps, trial};
use crate::on_call;
use crate::request::context::Context;
use crate::table::keys::under;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::alerts::{Alert, AlertActor, Happening};
use crate::types::ids::AlertId;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::on_call::StepTarget;
use crate::types::time::Timestamp;

/// Removes the records of an alert that has stopped. The caller removes the note.
pub(crate) fn remove(store: &mut Overlay<'_>, alert: &Alert) -> Result<()> {
    for key in store.pairs(&timeline::range(alert.id))?.into_keys() {
        store.delete(key);
    }
    index::remove(store, alert)
}

/// Runs when the message with these notes is deleted. The erasure of its author deletes even an open alert.
pub(crate) fn stop_and_remove(context: &mut Context<'_, '_, '_>, notes: &[Note]) -> Result<()> {
    let Some(mut alert) = alert_of(notes).cloned() else { return Ok(()) };
    steps::move_timers(context.store, Some(&alert), None);
    steps::stop(context, &mut alert)?;
    remove(context.store, &alert)
}

/// Stops the rings of a person whose access has ended, and removes their test.
pub(crate) fn forget(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    for (ring, _) in rings::of(context.store, rings::RINGING, user)? {
        rings::stop(context, user, ring.alert, ring.turn)?;
    }
    context.store.delete_if_present(deliveries::key(user))?;
    trial::remove(context.store, user).map(drop)
}

/// Gateways fire no timers after the removal of the last team, so a test would ring for ever.
pub(crate) fn end_tests_without_teams(context: &mut Context<'_, '_, '_>) -> Result<()> {
    if !on_call::has_teams(context.store)? {
        for key in context.store.pairs(&under(&prefix(rings::RINGING), None))?.into_keys() {
            forget(context, &rings::user_of(&key)?)?;
        }
    }
    Ok(())
}

/// Returns whether the user was among the names.
fn anonymize(mut names: Vec<&mut UserName>, user: &UserName) -> bool {
    names.retain(|name| **name == *user);
    let is_found = !names.is_empty();
    for name in names {
        *name = UserName::anonymous();
    }
    is_found
}

fn actor_name(actor: &mut AlertActor) -> Option<&mut UserName> {
    if let AlertActor::Person(name, _) = actor { Some(name) } else { None }
}

fn target_name(target: &mut StepTarget) -> Option<&mut UserName> {
    if let StepTarget::Person(name) = target { Some(name) } else { None }
}

fn names_in(what: &mut Happening) -> Vec<&mut UserName> {
    match what {
        Happening::Step { target, rung, by, .. } => {
            rung.iter_mut().map(|(name, _)| name).chain(target_name(target)).chain(by.as_mut()).collect()
        }
        Happening::Acknowledged(actor) | Happening::Resolved(actor) | Happening::Snoozed { by: actor, .. } => {
            Vec::from_iter(actor_name(actor))
        }
        Happening::Rang { user, .. } | Happening::Delivery { user, .. } => vec![user],
        Happening::Opened
        | Happening::Repeated(_)
        | Happening::Unanswered
        | Happening::News { .. }
        | Happening::Recovered { .. }
        | Happening::Restarted(_)
        | Happening::Untaken
        | Happening::Paused(_)
        | Happening::Low => Vec::new(),
    }
}

/// Returns whether the alert named the user.
pub(crate) fn erase_from_note(alert: &mut Alert, user: &UserName) -> bool {
    let was_ringing = alert.ringing.contains(user);
    alert.ringing.retain(|other| other != user);

    let actors = alert.acknowledged.iter_mut().chain(&mut alert.resolved).filter_map(|(actor, _)| actor_name(actor));
    let targets = alert.policy.steps.iter_mut().filter_map(|step| target_name(&mut step.target));
    anonymize(actors.chain(targets).collect(), user) || was_ringing
}

pub(crate) fn erase_from_timeline(store: &mut Overlay<'_>, id: Timestamp, user: &UserName) -> Result<()> {
    for (key, value) in store.pairs(&timeline::range(AlertId(id)))? {
        let mut line: Line = decode(&key, &value)?;
        if anonymize(names_in(&mut line.entry.what), user) {
            store.put(key, encode(&line));
        }
    }
    Ok(())
}

pub(crate) fn erase_from_round(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    if let Some(mut round) = trial::round(store)?
        && anonymize(round.people.iter_mut().chain(&mut round.by).collect(), user)
    {
        trial::put_round(store, &round);
    }
    Ok(())
}

/// The alert's message, if this pair of the store is an entry of a timeline that names the user.
pub(crate) fn trace_in(key: &[u8], value: &[u8], user: &UserName) -> Result<Option<(ChannelName, Timestamp)>> {
    if !key.starts_with(&prefix(timeline::LINE)) {
        return Ok(None);
    }

    let Line { channel, alert, mut entry } = decode(key, value)?;
    Ok(anonymize(names_in(&mut entry.what), user).then_some((channel, alert.0)))
}
