//! Remove the messages of a channel that are too old.

use super::{Examined, Operation, channel_request};
use crate::apply::Turn;
use crate::changes::Changes;
use crate::kv::{ReadKv, TableError};
use crate::model::{Outcome, Refusal};
use crate::names::{ChannelName, UserName};
use crate::rights::Right;
use crate::{channels, retention};
use serde::{Deserialize, Serialize};

/// Removes a limited number of messages that are beyond the retention period at the timestamp of this operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Expire {
    pub channel: ChannelName,
}

impl Operation for Expire {
    const NAME: &'static str = "expire";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"k", &self.channel, "")
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine<K: ReadKv>(&self, store: &Changes<'_, K>, _: &UserName) -> Examined {
        let channel = self.channel.clone();
        let is_there = channels::find(store, &channel)?.is_some();
        Ok(if is_there { Ok(channel) } else { Err(Refusal::ChannelNotFound(channel)) })
    }

    fn apply<'e, K: ReadKv>(&'e self, turn: &mut Turn<'_, '_, 'e, K>) -> Result<Outcome, TableError> {
        if self.examine(turn.store, turn.user)?.is_err() {
            return Ok(Outcome::Aborted);
        }
        retention::remove_old(turn.store, &self.channel, turn.at)?;
        Ok(Outcome::Done(turn.at))
    }

    #[cfg(feature = "sim")]
    const DRAWS: u8 = 1;

    #[cfg(feature = "sim")]
    fn draw(_: &mut fastrand::Rng, scene: &super::draw::Scene<'_>) -> Option<Self> {
        Some(Self { channel: scene.channel.clone() })
    }
}
