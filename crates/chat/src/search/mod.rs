//! Text search, newest messages first.
//!
//! A search word matches the beginning of a word: `deploy` finds `deployed`. In scripts without spaces, it matches
//! anywhere.
//!
//! Reading order: `attached`, `matcher` and `filters` (what matches), `walk` (the scan), `ranked` (the order, and the use of an index).
//! `documents` and `revisions` supply the crate `index`.

mod attached;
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
use lockstep_text::{LooseWord, Pattern, Stem, fold};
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
    /// At least one of these words or phrases. It needs cluster version 14.
    AnyOf(Vec<Wording>),
}

/// One alternative of [`Term::AnyOf`]. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Wording {
    /// As in [`Term::Words`].
    Words(Box<str>),
    /// As in [`Term::Loose`].
    Loose(Box<str>),
    /// Any grammatical form of a word, in a language such as `de`.
    FormOf { word: Box<str>, language: Box<str> },
}

impl Wording {
    /// The words are folded again, because a gateway of an earlier release folds less.
    pub fn pattern(&self) -> Option<Pattern> {
        match self {
            Self::Words(words) => Some(Pattern::Phrase(fold(words))),
            Self::Loose(word) => Some(Pattern::Loose(LooseWord::new(word))),
            Self::FormOf { word, language } => Stem::of(&fold(word), language).map(Pattern::Stem),
        }
    }
}

impl Term {
    /// A hit has at least one of these. Empty for a filter or an excluded phrase.
    pub fn wordings(&self) -> Vec<Wording> {
        match self {
            Self::Words(words) => vec![Wording::Words(words.clone())],
            Self::Loose(word) => vec![Wording::Loose(word.clone())],
            Self::AnyOf(wordings) => wordings.clone(),
            Self::From(_) | Self::In(_) | Self::Without(_) | Self::HasFile | Self::HasLink | Self::HasStar => {
                Vec::new()
            }
            Self::InThread | Self::Saved | Self::ToMe | Self::Among(_) => Vec::new(),
        }
    }

    pub fn patterns(&self) -> Vec<Pattern> {
        self.wordings().iter().filter_map(Wording::pattern).collect()
    }
}

/// The cluster version that these terms need.
fn version_of(terms: &[Term]) -> u16 {
    if terms.iter().any(|term| matches!(term, Term::AnyOf(_))) { 14 } else { 0 }
}

/// The channel that the search is limited to.
fn channel_of(terms: &[Term]) -> Option<&ChannelName> {
    terms.iter().find_map(|term| if let Term::In(channel) = term { Some(channel) } else { None })
}

#[cfg(test)]
mod tests;
