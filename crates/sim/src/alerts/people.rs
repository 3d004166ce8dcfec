//! The model of each person's devices and rings, and of the rule that only a taken ring counts.

use super::steps::Cause;
use super::{Alerts, Corner};
use lockstep_chat::{
    AlertId, ChangePager, DeviceAddress, Duty, PagerChange, RingDelivery, RingDeviceId, Timestamp, UserName,
};
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, Default)]
struct Device {
    needs_test: bool,
    is_gone: bool,
    /// Its last ring with a known fate, and whether it was accepted.
    last: Option<(Timestamp, bool)>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Person {
    devices: BTreeMap<RingDeviceId, Device>,
    /// The id of the last ring of each alert that still rings.
    pub(super) rings: BTreeMap<AlertId, Timestamp>,
    /// For each alert, the id of the ring that is not sent yet, and whether it is a stop.
    pub(super) owed: BTreeMap<AlertId, (Timestamp, bool)>,
    /// The newest ring that a device has taken.
    taken: Timestamp,
}

impl Person {
    fn counting(&self) -> impl Iterator<Item = &Device> {
        self.devices.values().filter(|device| !device.needs_test && !device.is_gone)
    }

    /// Returns whether the person has a device that counts.
    pub(super) fn ring(&mut self, alert: AlertId, at: Timestamp) -> bool {
        self.rings.insert(alert, at);
        self.owed.insert(alert, (at, false));
        self.counting().next().is_some()
    }

    pub(super) fn stop(&mut self, alert: AlertId, at: Timestamp) {
        if self.rings.remove(&alert).is_some() {
            self.owed.insert(alert, (at, true));
        }
    }
}

impl Alerts {
    pub(super) fn person(&mut self, user: &UserName) -> &mut Person {
        self.people.entry(user.clone()).or_default()
    }

    pub(super) fn change_devices(&mut self, changed: &ChangePager, id: RingDeviceId) {
        let devices = &mut self.person(&changed.user).devices;
        match &*changed.change {
            PagerChange::AddDevice { address, .. } => {
                let needs_test = matches!(address, DeviceAddress::Ntfy { .. } | DeviceAddress::ForeignNtfy { .. });
                devices.entry(id).or_insert(Device { needs_test, ..Device::default() }).is_gone = false;
            }
            PagerChange::RemoveDevice(device) => {
                devices.remove(device);
            }
            PagerChange::RemoveAll => devices.clear(),
            PagerChange::Calendar(_) | PagerChange::SkipsMail(_) => {}
        }
    }

    pub(super) fn lose_device(&mut self, user: &UserName, id: RingDeviceId) {
        self.person(user).devices.entry(id).and_modify(|device| device.is_gone = true);
    }

    /// `None` if the person does not have it.
    pub(super) fn prove_device(&mut self, user: &UserName, id: Option<RingDeviceId>) -> Option<()> {
        if let Some(id) = id {
            self.person(user).devices.get_mut(&id)?.needs_test = false;
        }
        Some(())
    }

    pub(super) fn settle(&mut self, user: &UserName, through: Timestamp) {
        let owed = &mut self.person(user).owed;
        owed.retain(|_, (id, _)| *id > through);

        let owes_ring = owed.values().any(|(_, is_stop)| !is_stop);
        self.note_if(owes_ring, Corner::NewerRingStays);
    }

    /// A leaver's devices and rings do not come back with the account.
    pub(super) fn forget_rings(&mut self, user: &UserName) {
        let stop = (self.at, true);
        let person = self.person(user);
        let Person { rings, mut owed, .. } = std::mem::take(person);
        owed.extend(rings.keys().map(|alert| (*alert, stop)));
        person.owed = owed;
        self.note_if(!rings.is_empty(), Corner::RungLeaver);
    }

    fn rung_since(&self, alert: AlertId, step: Timestamp) -> impl Iterator<Item = &Person> {
        self.people.values().filter(move |person| person.rings.get(&alert).is_some_and(|ring| *ring >= step))
    }

    pub(super) fn deliver(&mut self, delivery: &RingDelivery) {
        let RingDelivery { ring, is_accepted, .. } = *delivery;
        let person = self.person(&delivery.user);
        let counted = Vec::from_iter(person.rings.clone().into_iter().filter(|(_, id)| *id <= ring));
        let Some(device) = delivery.device.and_then(|id| person.devices.get_mut(&id)) else { return };
        let former = device.last.map(|(ring, _)| ring).unwrap_or_default();
        if counted.is_empty() || former >= ring {
            return;
        }

        device.last = Some((ring, is_accepted));
        if is_accepted {
            person.taken = person.taken.max(ring);
        }
        for (alert, id) in counted.into_iter().filter(|(_, id)| *id > former) {
            let Some((step, _)) = self.incidents[&alert].awaited.filter(|(step, _)| *step <= id) else { continue };
            let has_refused =
                |device: &Device| device.last.is_some_and(|(ring, is_accepted)| ring >= step && !is_accepted);
            let is_hopeless = self.rung_since(alert, step).flat_map(Person::counting).all(has_refused);

            self.note_if(is_accepted, Corner::Taken);
            if is_accepted || is_hopeless {
                let awaited = (!is_accepted).then_some((step, Timestamp(0)));
                self.incidents.entry(alert).and_modify(|incident| incident.awaited = awaited);
            }
        }
    }

    pub(super) fn judge_rings(&mut self, alert: AlertId, duty: &Duty) -> Option<()> {
        let (step, _) = self.incidents.get_mut(&alert)?.awaited.take()?;
        if self.rung_since(alert, step).all(|person| person.taken < step) {
            self.corners.insert(Corner::Untaken);
            self.advance(alert, Cause::AtOnce, duty)?;
        }
        Some(())
    }
}
