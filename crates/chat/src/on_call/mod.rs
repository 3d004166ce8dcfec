//! On-call teams, their sources, and the devices that ring people. The alerts themselves are in `alerts`.
//!
//! The store knows no time zones, so gateways work out who is on call. A *pager* holds the devices of one person.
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
//! | `review`, id of a team | the person on call at the last look, and the place among the team's open alerts |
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
