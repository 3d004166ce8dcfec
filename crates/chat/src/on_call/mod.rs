//! On-call teams, their sources, and the devices that ring people. The alerts themselves are in `alerts`.
//!
//! The store knows no time zones, so gateways work out who is on call. A *pager* holds the devices of one person.
//!
//! # Rules
//!
//! - Until the first on-call team exists, only admins see the feature.
//! - Paging one member of a team directly starts the team's policy after 5 minutes, or sooner if no device accepts the
//!   notification.
//! - If a step's target is somebody other than the person on call and cannot be paged, the step pages everybody.
//! - When a removed person leaves a rotation, another person's current shift stays. A notice in the channel mentions
//!   everybody in the rotation, names the person now on call, and counts the open alerts. The successor is paged as at
//!   a handover.
//! - Lockstep's bot notifies a person of changes to their shifts in the next 12 months or to their position in the
//!   rotation, and of the loss of their last device.
//! - Each person has 20 Pushover tests a day, and none while the quota is low. If Pushover has disabled a phone, the
//!   notification fails, the next step fires, and the device shows the failure until a notification succeeds.
//! - Changing a password keeps the person's devices unless they choose to remove them. A password reset removes them,
//!   and the calendar link.
//!
//! # Records
//!
//! | key, after `S` `on-call` | value |
//! | --- | --- |
//! | `team`, id | the team |
//! | `group`, id of a team | the `created_at` of its group |
//! | `source`, id | the source |
//! | `sources`, id of a team, id | the id of that source |
//! | `maker`, id of a source | the user who has got its present secret, if that is known |
//! | `secret`, hash | the id of the source that has this secret |
//! | `ended`, id of a source, slot | the hash of a key and an instance that the source has resolved in cluster version 12, and the time |
//! | `over`, id of a source, slot | the end of a member |
//! | `held`, id of a source, hash of a key | the firings that may be a twin's late copies |
//! | `review`, id of a team | the person on call at the last look, and the position among the team's open alerts |
//! | `pager`, user | the user's pager |
//! | `topic`, hash | the user whose pager has or had this topic |
//! | `calendar`, hash | the user whose pager has or had this code of a calendar |
//! | `timer`, time, task | a timer that waits |
//! | `key` | the key that encrypts the tokens of rings |
//! | `settings` | the settings for outside services |
//! | `monthly` | the time of the next monthly test |

pub(crate) mod hooks;
mod limits;
pub mod ops;
mod pagers;
pub mod reads;
pub mod records;
mod reviews;
mod sources;
mod teams;
mod timeouts;
mod timers;

pub use limits::*;
pub(crate) use pagers::*;
pub use records::*;
pub(crate) use reviews::*;
pub(crate) use sources::*;
pub(crate) use teams::*;
pub(crate) use timeouts::set_default_timeouts;
pub use timers::*;

use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::KeyRange;
use crate::types::packed::Packed;
use crate::types::time::Timestamp;

fn key(family: Family) -> Vec<u8> {
    compose(family, &[], None)
}

pub(crate) fn id_key(family: Family, id: impl Into<Timestamp>) -> Vec<u8> {
    compose(family, &[], Some(id.into().0))
}

/// The hash keeps the secret out of errors that quote a key, and out of the timing of a lookup.
fn secret_key(family: Family, secret: &Packed) -> Vec<u8> {
    [&key(family)[..], blake3::hash(&secret.0).as_bytes()].concat()
}

fn range(family: Family) -> KeyRange {
    under(&key(family), None)
}

#[cfg(test)]
mod tests;
