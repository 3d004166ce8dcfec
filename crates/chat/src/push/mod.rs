//! The devices that get a user's pushes, and the cluster's key for push services.
//!
//! A device belongs to the token that added it. So a sign-out, a new password and a disabled account end its pushes.

mod losses;

pub use losses::{OwnedDevice, ReadAllDevices};

use crate::accounts::{self, Token};
use crate::jobs::{self, JobName};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{self, compose};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::{PushDeviceId, TokenId};
use crate::types::names::{ChannelName, Label, PushUrl, UserName};
use crate::types::packed::Packed;
use serde::{Deserialize, Serialize};

/// A further device replaces the oldest one.
pub const DEVICES_MAX: usize = 20;
const KEY: &[u8] = Family::PushKey.prefix();

/// A browser's push subscription.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Subscribed {
    pub endpoint: PushUrl,
    /// The browser's public key and its secret, as RFC 8291 defines them.
    pub public_key: Packed,
    pub secret: Packed,
    pub name: Label,
    /// The id of the token. `None` for a user of a sign-in proxy.
    pub token: Option<TokenId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Device {
    /// Also the time of adding. The device gets no earlier item.
    pub id: PushDeviceId,
    pub subscribed: Subscribed,
}

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::PushDevices, &[user.as_str()], None)
}

fn stored(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Device>> {
    Ok(store.read(&key(user))?.unwrap_or_default())
}

/// The user's devices whose tokens are not revoked, the oldest first.
pub(crate) fn devices(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Device>> {
    let mut live = Vec::new();
    for device in stored(store, user)? {
        if device.subscribed.token.map_or(Ok(true), |id| store.has(&keys::token_of(user, id)))? {
            live.push(device);
        }
    }
    Ok(live)
}

pub(crate) fn token_of(store: &Overlay<'_>, user: &UserName, device: &Device) -> Result<Option<Token>> {
    let Some(id) = device.subscribed.token else { return Ok(None) };
    store.read(&keys::token_of(user, id))?.map_or(Ok(None), |hash| accounts::working_or_suspended_token(store, &hash))
}

pub(crate) fn put(store: &mut Overlay<'_>, user: &UserName, all: &[Device]) {
    store.set(key(user), (!all.is_empty()).then(|| encode(&all)));
}

/// Adds a device of the caller. It replaces one with the same endpoint. The timestamp of the write is its id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddDevice {
    /// Boxed to keep `Action` small.
    pub subscribed: Box<Subscribed>,
}

impl Operation for AddDevice {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// The write stores all devices of the user again.
    fn text_bytes(&self) -> usize {
        DEVICES_MAX * self.subscribed.endpoint.as_str().len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddDevice", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        accounts::require_accounts(store)?;
        accounts::require_active(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let mut all = devices(context.store, context.user)?;
        all.retain(|other| other.subscribed.endpoint != self.subscribed.endpoint);
        all.push(Device { id: PushDeviceId(context.at), subscribed: (*self.subscribed).clone() });
        losses::replace(context, context.user, &all[all.len().saturating_sub(DEVICES_MAX)..], None)?;
        jobs::begin(context, JobName::Push)?;
        Ok(context.done())
    }
}

/// Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RemoveDevice {
    pub user: UserName,
    pub id: PushDeviceId,
}

impl Operation for RemoveDevice {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"RemoveDevice", self)
    }

    fn right(&self) -> Right<'_> {
        Right::OwnerOrAdmin(&self.user)
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let mut all = devices(context.store, &self.user)?;
        all.retain(|device| device.id != self.id);
        let given_up = (*context.user == self.user).then_some(self.id);
        losses::replace(context, &self.user, &all, given_up)?;
        Ok(context.done())
    }
}

/// A user's devices, the oldest first. The answer has their secrets.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadDevices {
    pub user: UserName,
}

impl Read for ReadDevices {
    type Output = Vec<Device>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::OwnerOrAdmin(&self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Device>, Failure> {
        Ok(devices(store, &self.user)?)
    }
}

/// The private key with which gateways sign pushes, in the form of PKCS #8.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PushKey(pub Packed);

/// Stores the key, unless the cluster has one. It never changes, because each subscription is bound to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ProposePushKey {
    pub key: PushKey,
}

impl Operation for ProposePushKey {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        b"ProposePushKey".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        if !context.store.has(KEY)? {
            context.store.put(KEY.to_vec(), encode(&self.key));
        }
        Ok(context.done())
    }
}

/// The cluster's key for pushes, if it has one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPushKey;

impl Read for ReadPushKey {
    type Output = Option<PushKey>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<PushKey>, Failure> {
        Ok(store.read(KEY)?)
    }
}
