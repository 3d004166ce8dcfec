//! Only a taken ring counts. If no device takes one of a step's rings, the round's next step fires early.
//!
//! A ring counts all alerts that rang for its person then. So one record for each person covers a whole storm.
//!
//! A ring is *taken* if it was written to an open ntfy stream, or accepted by Pushover, another ntfy server, a push
//! service or a webhook that counts. Polling, email and the web app do not count. The next step fires if nothing is
//! taken within a minute, or if all devices refuse permanently. The timeline says "accepted" and never "delivered",
//! because a service also accepts a ring for a phone that is switched off.

use super::records::Duty;
use super::steps::{self, Cause};
use super::{find, rings, save, timeline};
use crate::on_call::{self, RingDelivery};
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, AwaitedRing, Happening};
use crate::types::ids::RingDeviceId;
use crate::types::names::UserName;
use crate::types::on_call::RingWay;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;

/// A delivery changes the alerts of this many rings. The others learn of it by their timers.
const CHANGED_MAX: usize = 20;

tagged! {
    #[derive(Default)]
    pub struct Delivered;
    /// The newest ring that a device has taken, and its way.
    Taken(taken: Option<(Timestamp, RingWay)>) = None,
    /// The last ring of each device, and whether it was accepted.
    Last(last: Vec<(Option<RingDeviceId>, Timestamp, bool)>) = Vec::new(),
}

pub(super) fn key(user: &UserName) -> Vec<u8> {
    compose(Family::Alert, &["delivered", user.as_str()], None)
}

fn of(store: &Overlay<'_>, user: &UserName) -> Result<Delivered> {
    Ok(store.read(&key(user))?.unwrap_or_default())
}

fn counting_devices(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Option<RingDeviceId>>> {
    let devices = on_call::pager(store, user)?.devices.into_iter().filter(|device| device.counts());
    let webhook = on_call::settings(store)?.has_counting_webhook().then_some(None);
    Ok(devices.map(|device| Some(device.id)).chain(webhook).collect())
}

/// The people whom the awaited step has rung.
fn rung(store: &Overlay<'_>, alert: &Alert, awaited: AwaitedRing) -> Result<Vec<UserName>> {
    let mut people = Vec::new();
    for user in &alert.ringing {
        if rings::going_on(store, user, alert.id)?.is_some_and(|ring| ring.id >= awaited.id) {
            people.push(user.clone());
        }
    }
    Ok(people)
}

fn have_all_refused(store: &Overlay<'_>, alert: &Alert, awaited: AwaitedRing) -> Result<bool> {
    for user in rung(store, alert, awaited)? {
        let last = of(store, &user)?.last;
        let has_refused = |device| {
            last.iter().any(|&(tried, ring, is_accepted)| tried == device && ring >= awaited.id && !is_accepted)
        };
        if !counting_devices(store, &user)?.into_iter().all(has_refused) {
            return Ok(false);
        }
    }
    Ok(true)
}

impl RingDelivery {
    /// Returns the device's former ring, or `None` if this delivery has no new information.
    fn store(&self, store: &mut Overlay<'_>) -> Result<Option<Timestamp>> {
        let devices = on_call::pager(store, &self.user)?.devices;
        let has_webhook = on_call::settings(store)?.has_counting_webhook();
        let exists =
            |id: Option<RingDeviceId>| id.map_or(has_webhook, |id| devices.iter().any(|device| device.id == id));

        let mut delivered = of(store, &self.user)?;
        let former = delivered.last.iter().find(|(device, ..)| *device == self.device).map(|(_, ring, _)| *ring);
        if !exists(self.device) || former >= Some(self.ring) {
            return Ok(None);
        }

        delivered.last.retain(|(device, ..)| *device != self.device && exists(*device));
        delivered.last.push((self.device, self.ring, self.is_accepted));
        if self.is_accepted {
            delivered.taken = delivered.taken.max(Some((self.ring, self.way)));
        }
        store.put(key(&self.user), encode(&delivered));
        Ok(Some(former.unwrap_or_default()))
    }

    pub(crate) fn record(&self, context: &mut Context<'_, '_, '_>) -> Result<()> {
        let mut counted = rings::of(context.store, rings::RINGING, &self.user)?;
        counted.retain(|(ring, _)| !ring.is_test && ring.id <= self.ring);
        if counted.is_empty() {
            return Ok(());
        }
        let Some(former) = self.store(context.store)? else { return Ok(()) };

        for (ring, _) in counted.into_iter().take(CHANGED_MAX).filter(|(ring, _)| ring.id > former) {
            let Some(mut alert) = find(context.store, ring.alert)? else { continue };
            let what = Happening::Delivery { user: self.user.clone(), way: self.way, is_accepted: self.is_accepted };
            timeline::add(context, &alert, what)?;

            if let Some(awaited) = alert.awaited.filter(|awaited| awaited.id <= ring.id) {
                if self.is_accepted {
                    alert.awaited = None;
                } else if have_all_refused(context.store, &alert, awaited)? {
                    alert.awaited = Some(AwaitedRing { due_at: Timestamp(0), ..awaited });
                }
            }
            save(context, alert)?;
        }
        Ok(())
    }
}

/// The time for the awaited rings is over. The caller saves the alert.
pub(super) fn judge(context: &mut Context<'_, '_, '_>, alert: &mut Alert, duty: &Duty) -> Result<()> {
    let Some(awaited) = alert.awaited.take() else { return Ok(()) };
    for user in rung(context.store, alert, awaited)? {
        if let Some((_, way)) = of(context.store, &user)?.taken.filter(|(ring, _)| *ring >= awaited.id) {
            return timeline::add(context, alert, Happening::Delivery { user, way, is_accepted: true });
        }
    }

    timeline::add(context, alert, Happening::Untaken)?;
    steps::advance(context, alert, duty, Cause::AtOnce)
}
