//! Find the channels that need a cleanup. For operators.

use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::retention::{self, Age};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The channels that need `ExpireAt` at this time. Messages are stored in groups, called blocks (`table/blocks.rs`).
/// A channel is listed if all messages in its oldest block have expired, or an imported one has.
/// If uploads are abandoned, the channel of one
/// such upload is listed, too.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadDue {
    pub now: Timestamp,
}

impl Read for ReadDue {
    type Output = Vec<ChannelName>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<ChannelName>, Failure> {
        Ok(retention::expired(store.kv(), self.now, Age::SincePosted)?)
    }
}

/// Like [`ReadDue`], for the operation `Expire` of cluster version 9. No gateway sends it, but it keeps its number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadExpired {
    pub now: Timestamp,
}

impl Read for ReadExpired {
    type Output = Vec<ChannelName>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<ChannelName>, Failure> {
        Ok(retention::expired(store.kv(), self.now, Age::SinceId)?)
    }
}
