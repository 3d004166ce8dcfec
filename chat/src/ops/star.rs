//! Star a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::{Changes, Context, Failure, Outcome, Refusal, Result, Timestamp, UserName, messages, stars};
use serde::{Deserialize, Serialize};

/// Stars a message for the caller. A second star changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Star {
    pub id: Timestamp,
}

impl Operation for Star {
    const NAME: &'static str = "star";
    const SINCE: u16 = 8;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        [&b"s"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let channel = messages::require_visible(store, self.id, user)?.channel;
        let has_place = stars::user_list((&channel, self.id)).has_place_for(store, user)?;
        if has_place { Ok(channel) } else { Err(Refusal::TooManyStars(self.id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        stars::star(context, self.id, true)
    }
}
