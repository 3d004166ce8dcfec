//! Change the text of a message.

use super::{Examined, MESSAGE_WEIGHT, Operation};
use crate::changes::encode;
use crate::edits::Changeable;
use crate::{Change, Changes, Extras, Outcome, Refusal, Result, Text, Timestamp, Turn, UserName, conversations, edits};
use serde::{Deserialize, Serialize};

/// Only the author may edit a message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct EditMessage {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub text: Box<Text>,
    /// An optional precondition: the time of the last edit. A later edit causes a refusal. `Some(None)` means never
    /// edited.
    pub known_edit: Option<Option<Timestamp>>,
    /// `None` keeps the old extras, and `Some(None)` removes them. Boxed to keep `Action` small.
    pub extras: Option<Box<Option<Extras>>>,
}

impl EditMessage {
    fn check(&self, store: &Changes<'_>, user: &UserName) -> Result<Result<Changeable, Refusal>> {
        let id = self.id;
        Changeable::find(store, (id, user), |message| {
            let channel = &message.place.channel;
            Ok(match self.known_edit {
                _ if message.is_deleted() => Some(Refusal::MessageDeleted(id)),
                _ if message.author != *user => Some(Refusal::NotAuthor(id)),
                _ if conversations::details(store, channel)?.is_archived => {
                    Some(Refusal::ChannelArchived(channel.clone()))
                }
                Some(known) if known != message.edited_at() => Some(Refusal::EditedMeanwhile(id)),
                Some(_) | None => None,
            })
        })
    }
}

impl Operation for EditMessage {
    const NAME: &'static str = "edit_message";
    const SINCE: u16 = 9;

    fn text_bytes(&self) -> usize {
        let extras = self.extras.as_deref().and_then(Option::as_ref);
        self.text.as_str().len() + extras.map_or(0, |extras| extras.as_str().len())
    }

    fn weight(&self) -> usize {
        self.text_bytes() + MESSAGE_WEIGHT
    }

    fn request(&self) -> Vec<u8> {
        let beside = encode(&(self.known_edit, &self.extras));
        [&b"x"[..], &self.id.0.to_be_bytes(), &beside, self.text.as_str().as_bytes()].concat()
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.check(store, user)?.map(|message| message.place.channel))
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        let Ok(message) = self.check(turn.store, turn.user)? else { return Ok(Outcome::Aborted) };
        let channel = message.place.channel.clone();
        message.edit(turn, self.id, (&self.text, self.extras.as_deref()))?;
        turn.tell(Change::MessageEdited { channel, id: self.id });
        edits::outcome(turn, self.id)
    }
}
