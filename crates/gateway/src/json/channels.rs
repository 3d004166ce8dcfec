//! The JSON of a channel.

use super::Instant;
use lockstep_chat::{Channel, ChannelName, DescribedChannel, Details, Label, Purpose, Topic};
use lockstep_parse::instants::DAY_US;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Channel)]
pub struct ChannelJson<'a> {
    /// The channel's key. A rename does not change it.
    pub name: &'a str,
    /// The name to show, after a rename.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub current_name: Option<&'a str>,
    pub created_at: Instant,
    pub created_by: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topic: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub purpose: Option<&'a str>,
    /// The channel was made private. A channel that began as a private one has a name that begins with `G` instead.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub private: bool,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub archived: bool,
    /// Only admins and apps post.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub read_only: bool,
    /// Present while the channel has bookmarks. It changes with them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bookmarked_at: Option<Instant>,
    /// How long messages are kept, if not forever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retention_days: Option<u64>,
}

impl<'a> From<&'a DescribedChannel> for ChannelJson<'a> {
    fn from(described: &'a DescribedChannel) -> Self {
        let purpose = described.attributes.purpose.as_ref().map(Purpose::as_str);
        let current_name = described.attributes.name.as_ref().map(ChannelName::as_str);
        let read_only = described.attributes.read_only.is_some();
        let bookmarked_at = described.attributes.bookmarked_at.map(Instant);
        Self {
            purpose,
            current_name,
            read_only,
            private: described.attributes.made_private.is_some(),
            bookmarked_at,
            ..Self::of(&described.channel, described.details.as_ref())
        }
    }
}

impl<'a> ChannelJson<'a> {
    pub fn of(channel: &'a Channel, details: Option<&'a Details>) -> Self {
        Self {
            name: channel.name.as_str(),
            created_at: Instant(channel.created_at),
            created_by: channel.created_by.as_str(),
            title: details.and_then(|details| details.title.as_ref()).map(Label::as_str),
            topic: details.and_then(|details| details.topic.as_ref()).map(Topic::as_str),
            purpose: None,
            current_name: None,
            read_only: false,
            private: false,
            bookmarked_at: None,
            archived: details.is_some_and(|details| details.is_archived),
            retention_days: details.and_then(retention_days),
        }
    }
}

/// How many days a channel keeps its messages. None means forever.
pub fn retention_days(details: &Details) -> Option<u64> {
    details.retention_us.map(|us| us / DAY_US)
}
