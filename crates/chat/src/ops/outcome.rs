//! The result of a write as it crosses the wire, and its conversions from and to the typed results.

use crate::channels::ops::WrittenChannel;
use crate::imports::ops::Imported;
use crate::messages;
use crate::messages::answers::NotedMessage;
use crate::messages::forwards;
use crate::messages::ops::PostedMessage;
use crate::request::operation::{ChangedMessage, Done};
use crate::request::reach::Reader;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::ids::AlertId;
use crate::types::model::{Channel, Message};
use crate::types::names::UserName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use crate::unread::ops::StoredMoves;
use serde::{Deserialize, Serialize};
use std::fmt::Debug;

/// The result of a write. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// The message after the write.
    Message(Message),
    /// `created` is false if the channel existed already. For an import, it says whether the import is new.
    Channel { channel: Channel, created: bool },
    /// The write had no effect, and never will.
    Aborted,
    /// A post that created its channel.
    FirstMessage(Message),
    /// Wraps an outcome with the metadata of its message.
    WithNotes(Box<Self>, Vec<Note>),
    /// The timestamp of the write. If the write created something, this is its id. A repeated request gets the id of
    /// its message here if the message has expired, or if the user may no longer see it.
    Done(Timestamp),
    /// The number of newly imported messages. The others existed already.
    Imported(u32),
    /// The read positions of `StorePositions`.
    Moves(StoredMoves),
}

impl Outcome {
    pub(crate) fn with_notes(self, notes: Vec<Note>) -> Self {
        if notes.is_empty() { self } else { Self::WithNotes(Box::new(self), notes) }
    }

    /// The outcome as this caller may see it. No outcome is stored in this form.
    pub(crate) fn shown_to(mut self, store: &Overlay<'_>, user: &UserName) -> Result<Self> {
        if let Self::WithNotes(_, notes) = &mut self {
            forwards::hide_source(store, Reader::user(user), notes)?;
        }
        Ok(self)
    }

    pub fn message(&self) -> Option<&Message> {
        match self {
            Self::Message(message) | Self::FirstMessage(message) => Some(message),
            Self::WithNotes(outcome, _) => outcome.message(),
            Self::Channel { .. } | Self::Aborted | Self::Done(_) | Self::Imported(_) | Self::Moves(_) => None,
        }
    }

    /// Unwraps `WithNotes`.
    pub fn split(self) -> (Self, Vec<Note>) {
        match self {
            Self::WithNotes(outcome, notes) => (*outcome, notes),
            outcome => (outcome, Vec::new()),
        }
    }
}

/// The caller's result of a post, or of a change to a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WrittenMessage {
    pub id: Timestamp,
    /// `None` for a repeated request, if the message has expired or the user may no longer see it.
    pub message: Option<NotedMessage>,
    /// Whether a post created its channel.
    pub created_channel: bool,
}

impl WrittenMessage {
    fn decode(outcome: Outcome) -> Option<Self> {
        let (message, created_channel, notes) = match outcome.split() {
            (Outcome::Message(message), notes) => (message, false, notes),
            (Outcome::FirstMessage(message), notes) => (message, true, notes),
            (Outcome::Done(id), _) => return Some(Self { id, message: None, created_channel: false }),
            _ => return None,
        };
        Some(Self { id: message.id, message: Some(NotedMessage { message, notes }), created_channel })
    }
}

/// A result that `Operation::apply` may return.
pub trait Output {
    /// The result as the caller gets it.
    type Answer: Clone + Debug + Send + Sync + 'static;

    /// The assumed size of the outcome in bytes, if the size of the request does not cover it.
    const WEIGHT: usize = 0;

    /// Runs after the operation's writes, so it cannot refuse.
    fn into_outcome(self, store: &Overlay<'_>) -> Result<Outcome>;

    fn decode(outcome: Outcome) -> Option<Self::Answer>;
}

/// The alert that a report concerns. The id 0 stands for none.
impl Output for Option<AlertId> {
    type Answer = Self;

    fn into_outcome(self, _: &Overlay<'_>) -> Result<Outcome> {
        Ok(Outcome::Done(self.unwrap_or_default().0))
    }

    fn decode(outcome: Outcome) -> Option<Self> {
        let Outcome::Done(id) = outcome else { return None };
        Some((id != Timestamp(0)).then_some(AlertId(id)))
    }
}

impl Output for PostedMessage {
    type Answer = WrittenMessage;

    fn into_outcome(self, _: &Overlay<'_>) -> Result<Outcome> {
        let Self { message, notes, is_first } = self;
        Ok(if is_first { Outcome::FirstMessage(message) } else { Outcome::Message(message) }.with_notes(notes))
    }

    fn decode(outcome: Outcome) -> Option<WrittenMessage> {
        WrittenMessage::decode(outcome)
    }
}

impl Output for ChangedMessage {
    type Answer = WrittenMessage;

    const WEIGHT: usize = 4 << 10;

    fn into_outcome(self, store: &Overlay<'_>) -> Result<Outcome> {
        let NotedMessage { message, notes } = messages::read(store, &self.block, self.id, self.starred_by)?;
        Ok(Outcome::Message(message).with_notes(notes))
    }

    fn decode(outcome: Outcome) -> Option<WrittenMessage> {
        WrittenMessage::decode(outcome)
    }
}

impl Output for StoredMoves {
    type Answer = Self;

    fn into_outcome(self, _: &Overlay<'_>) -> Result<Outcome> {
        Ok(Outcome::Moves(self))
    }

    fn decode(outcome: Outcome) -> Option<Self> {
        if let Outcome::Moves(stored) = outcome { Some(stored) } else { None }
    }
}

/// Implements [`Output`] for results that have the same fields as their variant of [`Outcome`].
macro_rules! plain_outputs {
    ($($output:ident $fields:tt = $variant:ident $content:tt,)*) => {$(
        impl Output for $output {
            type Answer = Self;

            fn into_outcome(self, _: &Overlay<'_>) -> Result<Outcome> {
                let Self $fields = self;
                Ok(Outcome::$variant $content)
            }

            fn decode(outcome: Outcome) -> Option<Self> {
                if let Outcome::$variant $content = outcome { Some(Self $fields) } else { None }
            }
        }
    )*};
}

plain_outputs! {
    Done { at } = Done(at),
    WrittenChannel { channel, created } = Channel { channel, created },
    Imported { count } = Imported(count),
}
