//! Delete a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::edits::Changeable;
use crate::{
    AccountChange, Change, Changes, Failure, Outcome, Refusal, Result, Timestamp, Turn, UserName, accounts, audit,
    edits, require,
};
use serde::{Deserialize, Serialize};

/// Removes the content of a message, and leaves a placeholder. Allowed for the author, and for admins who may read the
/// channel. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteMessage {
    pub id: Timestamp,
}

impl DeleteMessage {
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<Changeable, Failure> {
        let message = Changeable::find(store, self.id, user)?;
        require(message.author == *user || accounts::is_admin(store, user)?, Refusal::NotAuthor(self.id))?;
        Ok(message)
    }
}

impl Operation for DeleteMessage {
    const NAME: &'static str = "delete_message";
    const SINCE: u16 = 9;

    fn weight(&self) -> usize {
        MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        [&b"z"[..], &self.id.0.to_be_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.check(store, user)?.place.channel)
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let message = self.check(turn.store, turn.user)?;
        if !message.is_deleted() {
            let (channel, user) = (message.place.channel.clone(), message.author.clone());
            message.delete(turn, self.id)?;
            if user != *turn.user {
                audit::add(turn.store, (turn.user, turn.at), AccountChange::MessageDeleted { user, id: self.id })?;
            }
            turn.tell(Change::MessageDeleted { channel, id: self.id });
        }
        edits::outcome(turn, self.id)
    }
}
