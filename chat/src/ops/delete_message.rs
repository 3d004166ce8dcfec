//! Delete a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::edits::MessageToChange;
use crate::{
    AccountChange, Change, Changes, Context, Failure, Outcome, Refusal, Result, Timestamp, UserName, accounts, audit,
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
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<MessageToChange, Failure> {
        let message = MessageToChange::find(store, self.id, user)?;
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

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let message = self.check(context.store, context.user)?;
        if !message.is_deleted() {
            let (channel, user) = (message.place.channel.clone(), message.author.clone());
            message.delete(context, self.id)?;
            if user != *context.user {
                audit::add(
                    context.store,
                    (context.user, context.at),
                    AccountChange::MessageDeleted { user, id: self.id },
                )?;
            }
            context.emit(Change::MessageDeleted { channel, id: self.id });
        }
        edits::outcome(context, self.id)
    }
}
