//! The trait of all reads, and their common results.

pub use crate::request::reach::Reader;

use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::types::model::Page;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use std::collections::BTreeMap;

/// One kind of read.
pub trait Read {
    /// The result: a [`Selection`], or a type that `reads/found.rs` can send.
    type Output;

    const COST: Cost;

    /// For a read that some arguments make cheaper than `COST`.
    fn cost(&self) -> Cost {
        Self::COST
    }

    /// The cluster version that the values in the read need, if that can be later than the read's own.
    fn content_since(&self) -> u16 {
        0
    }

    /// The permission that the caller needs. `None` if the read is public, or if only gateways send it.
    fn right(&self, _caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Read)
    }

    /// The one channel that the read covers, if it names one.
    fn channel(&self) -> Option<&ChannelName> {
        None
    }

    /// The bounds of a read for a page of messages. A period can limit such a read.
    fn page_mut(&mut self) -> Option<&mut Page> {
        None
    }

    /// Runs on the primary, after the check of `right`.
    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure>;
}

/// The size of a read's answer and work. Nodes and gateways schedule reads by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cost {
    /// A few records.
    Record,
    /// A list or a part of a file. Texts, stars and notes have separate budgets of `PAGE_BYTES_MAX`.
    Page,
    /// A page that may read far more than it returns, such as all channels. It must not delay writes.
    Scan,
    /// A scan whose work grows with the unread messages. It yields to plain scans.
    Inbox,
    /// A scan whose work grows with the whole team. It must not delay other scans, which people need to open the page.
    Search,
}

/// The messages that a read has chosen, in the order of their page. The caller gets as many as fit on a page.
pub struct Selection {
    /// Set if the read covers only this channel. Such a page stays packed.
    pub(crate) channel: Option<ChannelName>,
    pub(crate) messages: Vec<(Timestamp, ChannelName)>,
    pub(crate) has_more: bool,
    /// The id at which the scan ended early.
    pub(crate) stopped_at: Option<Timestamp>,
}

impl Selection {
    pub(crate) fn across_channels(messages: Vec<(Timestamp, ChannelName)>, has_more: bool) -> Self {
        Self { channel: None, messages, has_more, stopped_at: None }
    }

    /// A page of the messages that an index of one channel lists. Each key ends with an inverted id.
    pub(crate) fn from_index(
        store: &Overlay<'_>,
        channel: &ChannelName,
        page: &Page,
        range: &KeyRange,
    ) -> Result<Self> {
        let entry = |key: &[u8], _: &[u8]| Ok((keys::id_of(key)?, channel.clone()));
        let (messages, has_more) = scan::page(store.kv(), range, (page.limit, keys::direction(page)), entry)?;
        Ok(Self { channel: Some(channel.clone()), messages, has_more, stopped_at: None })
    }
}

/// A page of messages, with one more value for each of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Annotated<P, T> {
    pub page: P,
    pub by_id: BTreeMap<Timestamp, T>,
}
