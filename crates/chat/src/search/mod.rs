//! Text search, newest messages first.
//!
//! A search word matches the beginning of a word: `deploy` finds `deployed`. In scripts without spaces, it matches
//! anywhere.
//!
//! Reading order: `matcher` and `filters` (what matches), `walk` (the scan), `ranked` (the order, and the use of an index).
//! `documents` and `revisions` supply the crate `index`.

pub mod documents;
mod filters;
mod matcher;
pub(crate) mod ranked;
pub mod reads;
pub mod revisions;
mod walk;

pub use walk::SCANNED_MAX;
pub(crate) use walk::find;

use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A search condition. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Term {
    /// A phrase, normalized by [`lockstep_text::fold`].
    Words(Box<str>),
    From(UserName),
    In(ChannelName),
    /// A folded phrase that the message must not have.
    Without(Box<str>),
    HasFile,
    /// An address of the web.
    HasLink,
    /// The star of anybody.
    HasStar,
    /// A reply, or a message with replies.
    InThread,
    /// By the reader.
    Saved,
    /// A message of somebody else that mentions the reader, or is in a direct conversation.
    ToMe,
    /// A [`lockstep_text::LooseWord`], normalized by [`lockstep_text::fold_but_umlauts`].
    Loose(Box<str>),
    /// One of these messages.
    Among(Vec<Timestamp>),
}

impl Term {
    /// The word or the phrase that a hit must have.
    pub fn words(&self) -> Option<&str> {
        if let Self::Words(words) | Self::Loose(words) = self { Some(words) } else { None }
    }
}

/// The channel that the search is limited to.
fn channel_of(terms: &[Term]) -> Option<&ChannelName> {
    terms.iter().find_map(|term| if let Term::In(channel) = term { Some(channel) } else { None })
}

#[cfg(test)]
mod tests;
