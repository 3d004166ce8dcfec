//! Star or unstar a message, and refuse if nothing would change.

use super::{Examined, MESSAGE_WEIGHT, Operation, Star, Unstar};
use crate::{Changes, Context, Failure, Outcome, Refusal, Result, Timestamp, UserName, keys, stars};
use serde::{Deserialize, Serialize};

/// Like [`Star`] or [`Unstar`], but refused if it would change nothing. Slack's clients expect this.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeStar {
    pub id: Timestamp,
    pub on: bool,
}

impl Operation for ChangeStar {
    const NAME: &'static str = "change_star";
    const SINCE: u16 = 9;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        [&b"j"[..], &self.id.0.to_be_bytes(), &[u8::from(self.on)]].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let Self { id, on } = *self;
        let channel = if on { Star { id }.examine(store, user)? } else { Unstar { id }.examine(store, user)? };
        let is_change = store.has(&keys::user_star(&channel, user, id))? != on;
        if is_change { Ok(channel) } else { Err(Refusal::NothingToChange(id).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        self.examine(context.store, context.user)?;
        stars::star(context, self.id, self.on)
    }
}
