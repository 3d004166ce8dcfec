//! The rings of each person: those that are active, and those that a gateway has yet to send.
//!
//! A step stores its rings as owed in its own entry. So they survive the gateway that should have sent them (S9).

use super::prefix;
use super::records::AlertRing;
use crate::jobs::{self, JobName};
use crate::on_call::Pager;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{compose, name_of, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::Alert;
use crate::types::events::PersonalList;
use crate::types::ids::AlertId;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::on_call::RingWay;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeSet;

pub(super) const RINGING: &str = "ring";
pub(super) const OWED: &str = "owed";

/// A ring, with the channel of its alert. A test has none.
type Stored = (AlertRing, Option<ChannelName>);

fn key(list: &str, user: &UserName, alert: AlertId) -> Vec<u8> {
    compose(Family::Alert, &[list, user.as_str()], Some(alert.0.0))
}

fn range(list: &str, user: &UserName) -> KeyRange {
    under(&compose(Family::Alert, &[list, user.as_str()], None), None)
}

/// Newest first.
pub(super) fn of(store: &Overlay<'_>, list: &str, user: &UserName) -> Result<Vec<Stored>> {
    let mut all: Vec<Stored> = store.records(&range(list, user))?;
    all.sort_by_key(|(ring, _)| Reverse(ring.id));
    Ok(all)
}

/// The next user to whom a ring or a stop is owed.
pub(super) fn next_owed(store: &Overlay<'_>, after: Option<&UserName>) -> Result<Option<UserName>> {
    let rest = under(&prefix(OWED), after.and_then(|user| range(OWED, user).to));
    let Some((key, _)) = store.first_pairs(&rest, 1)?.pop_first() else { return Ok(None) };
    user_of(&key).map(Some)
}

pub(super) fn user_of(key: &[u8]) -> Result<UserName> {
    name_of(&key[..key.len().saturating_sub(size_of::<u64>())], 2, UserName::new)
}

pub(super) fn ways(pager: &Pager) -> Vec<RingWay> {
    let ways = pager.devices.iter().filter(|device| !device.is_gone).map(|device| device.address.way());
    Vec::from_iter(BTreeSet::from_iter(ways))
}

/// Without an alert, the ring is the test that this operation sends.
pub(super) fn start(context: &mut Context<'_, '_, '_>, user: &UserName, alert: Option<&Alert>) -> Result<()> {
    let id = alert.map_or(AlertId(context.at), |alert| alert.id);
    let ongoing = going_on(context.store, user, id)?;
    let former = if context.replays(OldRule::AlertsRingOnce) { None } else { ongoing };
    let ring = AlertRing {
        alert: id,
        id: context.at,
        at: context.wall,
        turn: alert.map_or(0, |alert| alert.turn),
        is_test: alert.is_none(),
        is_stop: false,
        first_id: former.map(|former| former.first_id.unwrap_or(former.id)),
    };

    let stored: Stored = (ring, alert.map(|alert| alert.channel.clone()));
    for list in [RINGING, OWED] {
        context.store.put(key(list, user, id), encode(&stored));
    }
    context.emit_list(user, PersonalList::Rings);
    Ok(())
}

pub(super) fn going_on(store: &Overlay<'_>, user: &UserName, alert: AlertId) -> Result<Option<AlertRing>> {
    Ok(store.read::<Stored>(&key(RINGING, user, alert))?.map(|(ring, _)| ring))
}

/// Stops a ring, if it is active. The stop replaces a ring that a gateway has yet to send.
pub(super) fn stop(context: &mut Context<'_, '_, '_>, user: &UserName, alert: AlertId, turn: u32) -> Result<()> {
    let Some((ring, channel)) = context.store.read::<Stored>(&key(RINGING, user, alert))? else { return Ok(()) };
    let stop = AlertRing { id: context.at, at: context.wall, turn, is_stop: true, ..ring };

    context.store.delete(key(RINGING, user, alert));
    context.store.put(key(OWED, user, alert), encode(&(stop, channel)));
    context.emit_list(user, PersonalList::Rings);
    Ok(())
}

/// Removes a ring, and owes no stop for it.
pub(super) fn remove(store: &mut Overlay<'_>, user: &UserName, alert: AlertId) {
    for list in [RINGING, OWED] {
        store.delete(key(list, user, alert));
    }
}

/// Records that a person's rings and stops were sent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SettleRings {
    pub settled: Box<Settled>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Settled {
    pub lease: Timestamp,
    pub user: UserName,
    /// The highest `AlertRing::id` that was sent. Newer rings and stops stay owed.
    pub through: Timestamp,
}

impl Operation for SettleRings {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SettleRings", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        jobs::require_lease(store, JobName::Rings, Some(self.settled.lease))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;

        let Settled { user, through, .. } = &*self.settled;
        for (ring, _) in of(context.store, OWED, user)? {
            if ring.id <= *through {
                context.store.delete(key(OWED, user, ring.alert));
            }
        }
        Ok(context.done())
    }
}
