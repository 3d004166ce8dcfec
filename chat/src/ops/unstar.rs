//! Unstar a message.

use super::{Examined, MESSAGE_WEIGHT, Operation, seen_by};
use crate::{Changes, Outcome, Refusal, Result, Timestamp, Turn, UserName, messages, stars};
use serde::{Deserialize, Serialize};

/// Removes the caller's star, if there is one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Unstar {
    pub id: Timestamp,
}

impl Operation for Unstar {
    const NAME: &'static str = "unstar";
    const SINCE: u16 = 8;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        [&b"u"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let channel = messages::locate(store.kv(), self.id)?;
        Ok(seen_by(store, channel, user)?.ok_or(Refusal::MessageNotFound(self.id)))
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        stars::star(turn, self.id, false)
    }
}
