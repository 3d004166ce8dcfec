//! Reads a page of messages unless the caller has it already, as HTTP does with an ETag.
//!
//! A gateway keeps the JSON of a page, and names it by the hash of its content. The primary checks the caller's rights as
//! for any read, and answers "unchanged" only if the page that this caller would get now has that hash. So all people share
//! one copy, the read stays linearizable (S2), and a copy outlasts a failover.
//!
//! The memo keeps the hash until the channel's messages change, so most of these reads load no message.

use super::found::{Found, WireAnswer};
use super::{Query, TypedRead, complete};
use crate::channels;
use crate::messages::answers::MessagePage;
use crate::messages::forwards;
use crate::messages::reads::{ReadHistory, ReadWithoutHiddenReplies};
use crate::request::read::{Cost, Read, Reader};
use crate::stars::reads::ReadStars;
use crate::table::failure::Failure;
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, encode};
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use serde::{Deserialize, Serialize};
use std::cell::Cell;

/// The largest encoded page that comes with the answer. So these reads can travel in large batches, like those of one message.
pub const CHANGED_PAGE_BYTES_MAX: usize = 128 << 10;

/// A read of a page that depends only on the keys of `Part::Pages`. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PageQuery {
    History(ReadHistory),
    WithoutHiddenReplies(ReadWithoutHiddenReplies),
    Stars(ReadStars),
}

impl PageQuery {
    pub fn of(query: Query) -> Option<Self> {
        match query {
            Query::History(read) => Some(Self::History(read)),
            Query::WithoutHiddenReplies(read) => Some(Self::WithoutHiddenReplies(read)),
            Query::Stars(read) => Some(Self::Stars(read)),
            _ => None,
        }
    }

    fn channel(&self) -> &ChannelName {
        let (Self::History(ReadHistory { channel, .. })
        | Self::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, .. })
        | Self::Stars(ReadStars { channel, .. })) = self;
        channel
    }

    pub(super) fn channel_mut(&mut self) -> &mut ChannelName {
        let (Self::History(ReadHistory { channel, .. })
        | Self::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, .. })
        | Self::Stars(ReadStars { channel, .. })) = self;
        channel
    }

    fn fact(&self) -> Fact {
        match self {
            Self::History(_) | Self::WithoutHiddenReplies(_) => Fact::PageHash,
            Self::Stars(_) => Fact::StarredPageHash,
        }
    }

    fn read(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<MessagePage, Failure> {
        match self {
            Self::History(read) => complete(read, store, reader),
            Self::WithoutHiddenReplies(read) => complete(read, store, reader),
            Self::Stars(read) => complete(read, store, reader),
        }
    }
}

impl From<PageQuery> for Query {
    fn from(query: PageQuery) -> Self {
        match query {
            PageQuery::History(read) => read.into(),
            PageQuery::WithoutHiddenReplies(read) => read.into(),
            PageQuery::Stars(read) => read.into(),
        }
    }
}

impl TypedRead for PageQuery {
    type Answer = MessagePage;

    fn decode(found: Found) -> Option<MessagePage> {
        WireAnswer::decode(found)
    }
}

/// Users choose the content of a page, so the hash must resist collisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PageHash([u8; 32]);

impl PageHash {
    pub fn of(page: &MessagePage) -> Self {
        Self(*blake3::hash(&encode(page)).as_bytes())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConditionalPage {
    Unchanged,
    Changed(MessagePage),
    /// The page has changed, and the caller must read it with its plain query.
    TooLarge,
}

impl From<ConditionalPage> for Found {
    fn from(answer: ConditionalPage) -> Self {
        match answer {
            ConditionalPage::Unchanged => Self::Unchanged(),
            ConditionalPage::TooLarge => Self::TooLarge(),
            ConditionalPage::Changed(page) => page.into(),
        }
    }
}

impl WireAnswer for ConditionalPage {
    fn decode(found: Found) -> Option<Self> {
        match found {
            Found::Unchanged() => Some(Self::Unchanged),
            Found::TooLarge() => Some(Self::TooLarge),
            found => WireAnswer::decode(found).map(Self::Changed),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPageUnlessKnown {
    /// Boxed to keep `Query` small.
    pub query: Box<PageQuery>,
    pub known: PageHash,
}

/// A forward names its source channel only to those who may see it.
fn depends_on_reader(page: &MessagePage) -> bool {
    page.notes.values().flatten().any(|note| matches!(note, Note::Forward(_)))
}

impl Read for ReadPageUnlessKnown {
    type Output = ConditionalPage;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(self.query.channel())
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<ConditionalPage, Failure> {
        let channel = self.query.channel();
        channels::require_visible(store, reader, channel)?;

        let loaded = Cell::new(None);
        let name = format!("{channel}\0{}", encode(&self.query).escape_ascii());
        let common_hash = memo::recall(store.memo(), self.query.fact(), name.as_str(), || {
            let page = self.query.read(store, reader)?;
            let hash = (!depends_on_reader(&page)).then(|| PageHash::of(&page));
            loaded.set(Some(page));
            Ok::<_, Failure>(hash)
        })?;
        if common_hash == Some(self.known) {
            return Ok(ConditionalPage::Unchanged);
        }

        let mut page = loaded.take().map_or_else(|| self.query.read(store, reader), Ok)?;
        if common_hash.is_none() {
            page.notes.values_mut().try_for_each(|notes| forwards::hide_source(store, reader, notes))?;
            if PageHash::of(&page) == self.known {
                return Ok(ConditionalPage::Unchanged);
            }
        }
        let fits = encode(&page).len() <= CHANGED_PAGE_BYTES_MAX;
        Ok(if fits { ConditionalPage::Changed(page) } else { ConditionalPage::TooLarge })
    }
}
