//! Messages and their pages, as the callers of reads and writes get them.

use crate::types::model::Message;
use crate::types::notes::{Note, Notes};
use crate::types::page::{MessageRef, Messages};
use crate::types::time::Timestamp;
use serde::Serialize;

/// A message with its metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotedMessage {
    pub message: Message,
    pub notes: Vec<Note>,
}

/// One page of messages, in the requested order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MessagePage {
    pub messages: MessageList,
    pub notes: Notes,
    pub has_more: bool,
    /// The id at which a scan ended early. The page may then be empty, although more messages follow.
    pub stopped_at: Option<Timestamp>,
}

impl MessagePage {
    /// A page without notes.
    pub fn new(messages: MessageList, has_more: bool) -> Self {
        Self { messages, notes: Notes::new(), has_more, stopped_at: None }
    }

    /// The id beyond which the next page begins. `None` for the last page.
    pub fn next(&self) -> Option<Timestamp> {
        if self.has_more { self.stopped_at.or(self.messages.last()) } else { None }
    }

    pub fn notes_of(&self, id: Timestamp) -> &[Note] {
        self.notes.get(&id).map_or(&[], Vec::as_slice)
    }
}

/// The messages of a page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum MessageList {
    OfChannel(Messages),
    AcrossChannels(Vec<Message>),
}

impl MessageList {
    pub fn iter(&self) -> impl Iterator<Item = MessageRef<'_>> {
        let (mut packed, mut plain) = match self {
            Self::OfChannel(messages) => (Some(messages.iter()), [].iter()),
            Self::AcrossChannels(messages) => (None, messages.iter()),
        };
        std::iter::from_fn(move || match &mut packed {
            Some(packed) => packed.next(),
            None => plain.next().map(MessageRef::from),
        })
    }

    /// About the size of the texts and names.
    pub fn bytes(&self) -> usize {
        match self {
            Self::OfChannel(messages) => messages.bytes(),
            Self::AcrossChannels(messages) => messages.iter().map(|message| message.text.as_str().len()).sum(),
        }
    }

    pub fn len(&self) -> usize {
        match self {
            Self::OfChannel(messages) => messages.len(),
            Self::AcrossChannels(messages) => messages.len(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn last(&self) -> Option<Timestamp> {
        match self {
            Self::OfChannel(messages) => messages.last(),
            Self::AcrossChannels(messages) => messages.last().map(|message| message.id),
        }
    }

    /// Removes message `id` and all that follow it.
    pub(crate) fn cut_at(&mut self, id: Timestamp) {
        match self {
            Self::OfChannel(messages) => messages.cut_at(id),
            Self::AcrossChannels(messages) => {
                messages.truncate(messages.iter().take_while(|message| message.id != id).count());
            }
        }
    }
}
