//! Brings on call back into service after a restore. Open alerts ring again, and heartbeats and tests begin a new period.

use super::trial::{self, MONTH_SECONDS};
use super::{find, index, prefix, rings, save, seconds_after, steps, timeline};
use crate::on_call::records::AlertSource;
use crate::on_call::{self, AlertTask, AlertTimer};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{id_of, under};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertActor, Happening, RestartCause, SilenceKind};
use crate::types::ids::AlertId;
use crate::types::names::{ChannelName, UserName};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

fn open_alerts(store: &Overlay<'_>) -> Result<Vec<AlertId>> {
    store.pairs(&under(&prefix(index::OPEN), None))?.keys().map(|key| id_of(key).map(AlertId)).collect()
}

/// The open alerts of the backup that the newer store has resolved.
pub(crate) fn ended(backup: &Overlay<'_>, newer: &Overlay<'_>) -> Result<BTreeSet<AlertId>> {
    let mut ended = BTreeSet::new();
    for id in open_alerts(backup)? {
        if find(newer, id)?.is_some_and(|alert| alert.resolved.is_some()) {
            ended.insert(id);
        }
    }
    Ok(ended)
}

/// The teams and sources may be newer than the alerts and timers.
pub(crate) fn resume(context: &mut Context<'_, '_, '_>, ended: &BTreeSet<AlertId>) -> Result<()> {
    for id in open_alerts(context.store)? {
        let Some(alert) = find(context.store, id)? else { continue };
        // A team is removed, or moved to another channel, only after all its alerts have ended.
        match on_call::team(context.store, alert.team)? {
            Some(team) if team.channel == alert.channel && !ended.contains(&id) => {
                ring_again(context, Alert { policy: team.policy, ..alert })?;
            }
            Some(_) | None => steps::resolve(context, alert, AlertActor::Restore)?,
        }
    }

    for team in on_call::all_teams(context.store)? {
        on_call::request_review(context, team.id)?;
        if !team.left.is_empty() {
            AlertTimer::at_once(AlertTask::TellLeft { team: team.id }).start(context.store);
        }
    }
    rearm_heartbeats(context.store)?;
    drop_rings_and_tests(context)
}

/// Only a gateway knows who is on call, so a timer fires the first step. Nobody knows whether an acknowledgement still holds.
fn ring_again(context: &mut Context<'_, '_, '_>, mut alert: Alert) -> Result<()> {
    if alert.is_quiet() {
        return Ok(());
    }

    steps::stop(context, &mut alert)?;
    if alert.acknowledged.take().is_some() {
        timeline::add(context, &alert, Happening::Restarted(RestartCause::End(SilenceKind::Acknowledged)))?;
    }
    save(context, Alert { round: 0, next_step: 0, due_at: Some(context.wall), ..alert })
}

/// That includes a heartbeat that has fired since the backup, because its alert is gone.
fn rearm_heartbeats(store: &mut Overlay<'_>) -> Result<()> {
    for timer in store.records::<AlertTimer>(&Family::AlertTimer.range())? {
        if matches!(timer.task, AlertTask::Heartbeat { .. }) {
            timer.cancel(store);
        }
    }
    calm_sources(store, |source| source.period_s.is_some() && source.received_at.is_some())
}

/// No held firing rings, and each chosen heartbeat gets a whole period from the time when the cluster serves again.
fn calm_sources(store: &mut Overlay<'_>, is_armed: fn(&AlertSource) -> bool) -> Result<()> {
    for mut source in on_call::all_sources(store)? {
        on_call::drop_held(store, source.id)?;
        if source.due_at.is_some() || is_armed(&source) {
            on_call::set_deadline(store, &mut source, None);
            on_call::put_source(store, &source);
            AlertTimer::at_once(AlertTask::Rearm { source: source.id }).start(store);
        }
    }
    Ok(())
}

fn drop_rings_and_tests(context: &mut Context<'_, '_, '_>) -> Result<()> {
    for list in [rings::RINGING, rings::OWED] {
        for key in context.store.pairs(&under(&prefix(list), None))?.into_keys() {
            context.store.delete(key);
        }
    }

    trial::cancel_timers(context.store)?;
    if on_call::monthly(context.store)?.is_some() {
        on_call::set_monthly(context.store, Some(seconds_after(context.wall, MONTH_SECONDS)))?;
    }
    Ok(())
}

/// Resolves all alerts. The restores of earlier releases have logged it, so it remains for their log entries.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SilenceAlerts;

impl Operation for SilenceAlerts {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        b"SilenceAlerts".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        calm_sources(context.store, |_| false)?;

        let events = context.events.len();
        for id in open_alerts(context.store)? {
            if let Some(alert) = find(context.store, id)? {
                steps::resolve(context, alert, AlertActor::Restore)?;
                context.events.truncate(events);
            }
        }

        drop_rings_and_tests(context)?;
        Ok(context.done())
    }
}
