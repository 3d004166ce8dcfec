//! Keeps a restored cluster from ringing for the alerts, tests and heartbeats of its backup.

use super::trial::{self, MONTH_SECONDS};
use super::{find, index, prefix, rings, seconds_after, steps};
use crate::on_call::{self, AlertTask, AlertTimer};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys::{id_of, under};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::alerts::AlertActor;
use crate::types::ids::AlertId;
use crate::types::names::{ChannelName, UserName};
use serde::{Deserialize, Serialize};

/// Resolves all alerts, because a silent open one would swallow the next firing of its key. Devices stay.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SilenceAlerts;

/// A restored cluster has no clients yet, so it needs no events.
fn resolve_all(context: &mut Context<'_, '_, '_>) -> Result<()> {
    let events = context.events.len();
    for key in context.store.pairs(&under(&prefix(index::OPEN), None))?.into_keys() {
        if let Some(alert) = find(context.store, AlertId(id_of(&key)?))? {
            steps::resolve(context, alert, AlertActor::Restore)?;
            context.events.truncate(events);
        }
    }
    Ok(())
}

/// No held firing rings, and each heartbeat gets a whole period from the time when the cluster serves again.
fn calm_sources(store: &mut Overlay<'_>) -> Result<()> {
    for mut source in on_call::all_sources(store)? {
        on_call::drop_held(store, source.id)?;
        if source.due_at.is_some() {
            on_call::set_deadline(store, &mut source, None);
            on_call::put_source(store, &source);
            AlertTimer::at_once(AlertTask::Rearm { source: source.id }).start(store);
        }
    }
    Ok(())
}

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
        calm_sources(context.store)?;
        resolve_all(context)?;
        for list in [rings::RINGING, rings::OWED] {
            for key in context.store.pairs(&under(&prefix(list), None))?.into_keys() {
                context.store.delete(key);
            }
        }

        trial::cancel_timers(context.store)?;
        if on_call::monthly(context.store)?.is_some() {
            on_call::set_monthly(context.store, Some(seconds_after(context.wall, MONTH_SECONDS)))?;
        }
        Ok(context.done())
    }
}
