//! The members of conversations, and the titles and topics of channels.
//!
//! - Only members see a private channel or a direct conversation. For other users, it does not exist.
//! - Most users see every public channel (`request/reach.rs`). For them, membership only puts it into their list.
//!
//! `memberships.rs` changes the members.

use crate::channels::attributes::ChannelAttributes;
use crate::request::read::Reader;
use crate::request::restrictions;
use crate::table::failure::{Failure, require};
use crate::table::kv::{Direction, ReadKv, Result};
use crate::table::overlay::{Overlay, encode};
use crate::table::{keys, scan};
use crate::types::events::ChannelEdit;
use crate::types::model::Channel;
use crate::types::names::{ChannelName, Label, Topic, UserName};
use crate::types::people::PeopleRefusal;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, channels};
use serde::{Deserialize, Serialize};

/// How many members a direct conversation has at most.
pub const DIRECT_MEMBERS_MAX: usize = 9;
/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ChannelChange {
    /// `None` removes the title.
    Title(Option<Label>),
    Topic(Option<Topic>),
    /// An archived channel accepts no posts.
    Archived(bool),
    /// The retention period in microseconds. `None` keeps messages forever. Only operators may change it.
    Retention(Option<u64>),
}

impl ChannelChange {
    /// `None` if bots would see no difference.
    pub fn edit(&self, channel: &ChannelName, old: &Details) -> Option<ChannelEdit> {
        match self {
            Self::Title(title) => (channel.is_generated() && *title != old.title).then_some(ChannelEdit::Name),
            Self::Topic(topic) => (*topic != old.topic).then_some(ChannelEdit::Topic),
            Self::Archived(on) => (*on != old.is_archived).then_some(ChannelEdit::Archived(*on)),
            Self::Retention(_) => None,
        }
    }
}

/// The changeable properties of a channel, stored apart from its record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Details {
    pub title: Option<Label>,
    pub topic: Option<Topic>,
    pub is_archived: bool,
    /// The retention period. `None` keeps messages forever.
    pub retention_us: Option<u64>,
}

impl Details {
    /// The total length of title and topic.
    pub fn bytes(&self) -> usize {
        let title = self.title.as_ref().map_or(0, |title| title.as_str().len());
        title + self.topic.as_ref().map_or(0, |topic| topic.as_str().len())
    }
}

/// A conversation in a user's list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conversation {
    pub channel: Channel,
    pub details: Details,
    /// Filled only for a direct conversation.
    pub members: Vec<UserName>,
    /// The newest message that is not a hidden reply.
    pub newest: Option<Timestamp>,
    /// The last message that the user has read.
    pub read: Option<Timestamp>,
    /// The number of unread messages that mention the user, capped at 100.
    pub mentions: u32,
}

pub(crate) fn details(store: &Overlay<'_>, channel: &ChannelName) -> Result<Details> {
    Ok(store.read(&keys::details(channel))?.unwrap_or_default())
}

pub(crate) fn put_details(store: &mut Overlay<'_>, channel: &ChannelName, details: &Details) {
    store.put(keys::details(channel), encode(details));
}

/// Replaces the details of a new or removed channel, and removes its attributes and bookmarks. The retention period
/// stays, because only an operator may end it.
pub(crate) fn reset_details(store: &mut Overlay<'_>, channel: &ChannelName, new: Details) -> Result<()> {
    let new = Details { retention_us: details(store, channel)?.retention_us, ..new };
    store.set(keys::details(channel), (new != Details::default()).then(|| encode(&new)));
    // A channel with bookmarks always has an attribute.
    if store.delete_if_present(keys::channel_attributes(channel))? {
        store.delete_if_present(keys::bookmarks(channel))?;
    }
    Ok(())
}

pub(crate) fn is_member(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    store.has(&keys::member(channel, user))
}

/// Whether the user may see a conversation. Does not check that it exists.
pub(crate) fn may_see(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    Reader::user(user).may_see(store, channel)
}

/// The conversation, if it exists and the user may see it.
pub(crate) fn require_visible(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<Channel, Failure> {
    channels::require_visible(store, Reader::user(user), channel)
}

/// Refuses a user who may not change the conversation. The members of a direct conversation are equals, so its creator
/// has no such right.
pub(crate) fn require_changeable(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<(), Failure> {
    let is_creator = require_visible(store, channel, user)?.created_by == *user && !channel.is_direct();
    require(is_creator || accounts::may_manage(store, user)?, Refusal::AdminNeeded)
}

pub(crate) fn require_unarchived(store: &Overlay<'_>, channel: &ChannelName) -> Result<(), Failure> {
    if details(store, channel)?.is_archived { Err(Refusal::ChannelArchived(channel.clone()).into()) } else { Ok(()) }
}

pub(crate) fn require_writable(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<(), Failure> {
    require_visible(store, channel, user)?;
    require_unarchived(store, channel)
}

/// Refuses a post of a person who is no admin to a read-only channel. Returns whether the channel is read-only.
pub(crate) fn check_read_only(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool, Failure> {
    let is_read_only = !channel.is_direct() && attributes(store, channel)?.read_only.is_some();
    let may_post = !is_read_only || accounts::is_admin(store, user)? || accounts::attributes::is_bot(store, user)?;
    require(may_post, PeopleRefusal::ReadOnly(channel.clone()).into()).map(|()| is_read_only)
}

/// A page of members, by name.
pub(crate) fn members(
    kv: &dyn ReadKv,
    channel: &ChannelName,
    limit: u32,
    after: Option<&UserName>,
) -> Result<(Vec<UserName>, bool)> {
    scan::page(kv, &keys::members(channel, after), (limit, Direction::Forward), |key, _| keys::member_of(key))
}

pub(crate) fn attributes(store: &Overlay<'_>, channel: &ChannelName) -> Result<ChannelAttributes> {
    Ok(store.read(&keys::channel_attributes(channel))?.unwrap_or_default())
}

/// The attributes for an answer.
pub(crate) fn shown_attributes(store: &Overlay<'_>, channel: &ChannelName) -> Result<ChannelAttributes> {
    let is_made_private = !channel.is_generated() && restrictions::of(store, channel)?.is_private;
    Ok(ChannelAttributes { made_private: is_made_private.then_some(()), ..attributes(store, channel)? })
}

pub(crate) fn put_attributes(store: &mut Overlay<'_>, channel: &ChannelName, attributes: &ChannelAttributes) {
    store.set(keys::channel_attributes(channel), (!attributes.is_empty()).then(|| encode(attributes)));
}
