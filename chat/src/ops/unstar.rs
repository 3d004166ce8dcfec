//! Unstar a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::{Changes, Context, Failure, Outcome, Result, Timestamp, UserName, messages, stars};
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
        Ok(messages::require_visible(store, self.id, user)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        stars::star(context, self.id, false)
    }
}
