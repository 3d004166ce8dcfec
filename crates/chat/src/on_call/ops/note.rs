//! Stores what a gateway has learned about a source, a device or a ring.

use crate::on_call::{self, RingDelivery, RingDevice};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::{AlertId, RingDeviceId, SourceId};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const TEXT_CHARS_MAX: usize = 300;
/// A further receipt replaces the device's oldest one.
const RECEIPTS_MAX: usize = 20;

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum OnCallNote {
    SourceError { source: SourceId, error: String },
    Device { user: UserName, device: RingDeviceId, at: Timestamp, news: DeviceUpdate },
    Delivery(RingDelivery),
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename = "DeviceNews")] // The fixtures of the releases know it by this name.
pub enum DeviceUpdate {
    /// An ntfy app listens.
    Heard,
    /// Ends the device's error. A receipt comes with the id of its alert.
    Rang {
        receipt: Option<(AlertId, String)>,
    },
    Failed(String),
    Gone,
    ReceiptEnded(String),
    /// Like `Rang` with a receipt, whose acknowledgement covers the alerts up to the revision `seen`.
    RangAndShown {
        alert: AlertId,
        receipt: String,
        seen: Timestamp,
    },
}

/// Has no effect if the source or the device is gone. Only a delivery emits events.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NoteOnCall {
    /// Boxed to keep `Action` small.
    pub note: Box<OnCallNote>,
}

impl Operation for NoteOnCall {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"NoteOnCall", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        match &*self.note {
            OnCallNote::SourceError { source, error } => {
                if let Some(mut source) = on_call::source(context.store, *source)? {
                    source.error = Some((context.wall, cut(error)));
                    on_call::put_source(context.store, &source);
                }
            }
            OnCallNote::Device { user, device, at, news } => {
                let mut pager = on_call::pager(context.store, user)?;
                if let Some(device) = pager.devices.iter_mut().find(|known| known.id == *device) {
                    learn(device, *at, news);
                    on_call::put_pager(context.store, user, &pager);
                    on_call::hooks::follow_devices(context, user)?;
                }
            }
            OnCallNote::Delivery(_) => {} // It changes alerts, so `ops/effects.rs` applies it.
        }
        Ok(context.done())
    }
}

fn learn(device: &mut RingDevice, at: Timestamp, news: &DeviceUpdate) {
    match news {
        DeviceUpdate::Heard => device.heard_at = Some(at),
        DeviceUpdate::Rang { receipt } => {
            device.rang_at = Some(at);
            device.trouble = None;
            if let Some((alert, receipt)) = receipt {
                device.receipts.retain(|(_, known)| known != receipt);
                device.receipts.push((*alert, cut(receipt)));
            }
            if device.receipts.len() > RECEIPTS_MAX {
                device.receipts.remove(0);
            }
        }
        DeviceUpdate::RangAndShown { alert, receipt, seen } => {
            learn(device, at, &DeviceUpdate::Rang { receipt: Some((*alert, receipt.clone())) });
            device.shown.retain(|(_, known)| known != receipt);
            device.shown.push((*seen, cut(receipt)));
        }
        DeviceUpdate::Failed(cause) => device.trouble = Some((at, cut(cause))),
        DeviceUpdate::Gone => device.is_gone = true,
        DeviceUpdate::ReceiptEnded(receipt) => device.receipts.retain(|(_, known)| known != receipt),
    }

    let RingDevice { receipts, shown, .. } = device;
    shown.retain(|(_, receipt)| receipts.iter().any(|(_, open)| open == receipt));
}

fn cut(text: &str) -> String {
    text.chars().take(TEXT_CHARS_MAX).collect()
}
