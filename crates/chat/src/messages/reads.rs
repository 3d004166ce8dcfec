//! Read one message, or a page of a channel's messages.

use crate::channels;
use crate::messages::answers::{MessagePage, NotedMessage};
use crate::messages::{self, history};
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::threads::HiddenReplies;
use crate::types::model::Page;
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// One message. The store finds its channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMessage {
    pub id: Timestamp,
}

impl Read for ReadMessage {
    type Output = NotedMessage;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<NotedMessage, Failure> {
        Ok(messages::read(store, &reader.require_message(store, self.id)?, self.id, None)?)
    }
}

/// The messages of a channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadHistory {
    pub channel: ChannelName,
    pub page: Page,
}

impl Read for ReadHistory {
    type Output = MessagePage;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<MessagePage, Failure> {
        channels::require_visible(store, reader, &self.channel)?;
        Ok(history::page(store, &self.channel, &self.page, HiddenReplies::default())?)
    }
}

/// The messages of a channel, without the replies that only their threads show.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadWithoutHiddenReplies {
    pub channel: ChannelName,
    pub page: Page,
}

impl Read for ReadWithoutHiddenReplies {
    type Output = MessagePage;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn page_mut(&mut self) -> Option<&mut Page> {
        Some(&mut self.page)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<MessagePage, Failure> {
        let Self { channel, page } = self;
        channels::require_visible(store, reader, channel)?;
        Ok(history::page(store, channel, page, HiddenReplies::of(store, channel, page)?)?)
    }
}
