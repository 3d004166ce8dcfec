//! Changes the ways to ring a person. An admin may remove another person's devices, but never add one.

use crate::on_call::{self, DeviceAddress, Pager, RING_DEVICES_MAX, RingDevice, limits, pagers, teams};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::RingDeviceId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

const PUSH_KEYS_BYTES_MAX: usize = 256;

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PagerChange {
    /// The write returns the device's id. A known device keeps its id.
    AddDevice {
        name: Label,
        address: DeviceAddress,
    },
    RemoveDevice(RingDeviceId),
    /// Removes all devices.
    RemoveAll,
    Calendar(Option<Packed>),
    SkipsMail(bool),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangePager {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<PagerChange>,
}

impl ChangePager {
    fn is_removal(&self) -> bool {
        matches!(*self.change, PagerChange::RemoveDevice(_) | PagerChange::RemoveAll)
    }
}

impl Operation for ChangePager {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        let mut request = self.clone();
        if let PagerChange::AddDevice { address: DeviceAddress::Ntfy { topic: drawn }, .. }
        | PagerChange::Calendar(Some(drawn)) = &mut *request.change
        {
            drawn.0.clear();
        }
        whole_request(b"ChangePager", &request)
    }

    fn right(&self) -> Right<'_> {
        if self.is_removal() { Right::OwnerOrAdmin(&self.user) } else { Right::Write }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        if !self.is_removal() {
            require(self.user == *user, Refusal::TokenTooWeak)?;
            limits::require_valid(on_call::has_teams(store)?, "there is no on-call team yet; ask an admin to add one")?;
            limits::require_valid(
                teams::is_active_person(store, user)?,
                "only people are rung; use a person's account",
            )?;
        }

        match &*self.change {
            PagerChange::AddDevice { address, .. } => check_device(store, user, address)?,
            PagerChange::Calendar(Some(code)) => require_unused(store, Family::PagerCalendar, code)?,
            PagerChange::RemoveDevice(_)
            | PagerChange::RemoveAll
            | PagerChange::Calendar(None)
            | PagerChange::SkipsMail(_) => {}
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        context.require_newest()?;

        let mut pager = on_call::pager(context.store, &self.user)?;
        let mut done = context.done();
        match (*self.change).clone() {
            PagerChange::AddDevice { name, address } => {
                done.at = add_device(&mut pager, RingDevice::new(RingDeviceId(context.at), name, address)).0;
            }
            PagerChange::RemoveDevice(id) => pager.devices.retain(|device| device.id != id),
            PagerChange::RemoveAll => pager.devices.clear(),
            PagerChange::Calendar(code) => pager.calendar = code,
            PagerChange::SkipsMail(skips_mail) => pager.skips_mail = skips_mail,
        }

        pagers::replace_pager(context, &self.user, pager)?;
        Ok(done)
    }
}

fn check_device(store: &Overlay<'_>, user: &UserName, address: &DeviceAddress) -> Result<(), Failure> {
    match address {
        DeviceAddress::WebPush(push) => {
            let fits = push.public_key.0.len() + push.secret.0.len() <= PUSH_KEYS_BYTES_MAX;
            limits::require_valid(fits, "the keys of a push subscription have at most 256 bytes; subscribe again")?;
        }
        DeviceAddress::Ntfy { topic } => require_unused(store, Family::PagerTopic, topic)?,
        DeviceAddress::ForeignNtfy { url: text } | DeviceAddress::Pushover { key: text } => {
            limits::check_address(&text.0)?
        }
    }

    let devices = on_call::pager(store, user)?.devices;
    let others = devices.iter().filter(|device| !device.address.is_same_device(address)).count();
    limits::require_valid(others < RING_DEVICES_MAX, "a person has at most 10 devices that ring; remove one first")
}

fn require_unused(store: &Overlay<'_>, index: Family, secret: &Packed) -> Result<(), Failure> {
    limits::check_secret(secret)?;
    limits::require_valid(pagers::owner_of(store, index, secret)?.is_none(), "this topic or code is in use; try again")
}

fn add_device(pager: &mut Pager, new: RingDevice) -> RingDeviceId {
    if let Some(known) = pager.devices.iter_mut().find(|known| known.address.is_same_device(&new.address)) {
        known.name = new.name;
        known.address = new.address;
        known.is_gone = false;
        return known.id;
    }

    let id = new.id;
    pager.devices.push(new);
    id
}
