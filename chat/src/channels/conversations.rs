//! The members of conversations, and the titles and topics of channels.
//!
//! - Only members see a private channel or a direct conversation. For other users, it does not exist.
//! - All users see a public channel. Membership only puts the channel into the user's list.
//!
//! `memberships.rs` changes the members.

use crate::kv::Direction;
use crate::memberships::JOINED_MAX;
use crate::model::PAGE_MAX;
use crate::names::Topic;
use crate::overlay::{decode, encode};
use crate::query::Reader;
use crate::{
    Channel, ChannelName, Failure, Found, Label, Overlay, ReadKv, Refusal, Result, Timestamp, UserName, accounts,
    channels, keys, mentions, scan, threads,
};
use serde::{Deserialize, Serialize};

/// How many members a direct conversation has at most.
pub const DIRECT_MEMBERS_MAX: usize = 9;
/// How many private channels a page for operators has, and how many members of each it names.
const OVERVIEW_MAX: (usize, usize) = (100, 20);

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

/// Adds the [`Details`] of these channels to a result. The names must be sorted. Most channels have no details.
pub(crate) fn with_details(kv: &dyn ReadKv, found: Found, names: &[ChannelName]) -> Result<Found> {
    let (Some(first), Some(last)) = (names.first(), names.last()) else { return Ok(found) };
    let mut known = scan::all(kv, &keys::details_between(first, last), |key, details| {
        Ok((keys::name_of(key, 1, ChannelName::new)?, decode(key, details)?))
    })?;
    known.retain(|(name, _)| names.binary_search(name).is_ok()); // A removed channel can have details, too.
    Ok(if known.is_empty() { found } else { Found::WithDetails(Box::new(found), known.into_iter().collect()) })
}

pub(crate) fn put_details(store: &mut Overlay<'_>, channel: &ChannelName, details: &Details) {
    store.put(keys::details(channel), encode(details));
}

/// Replaces the details of a new or removed channel. The retention period stays, because only an operator may end it.
pub(crate) fn reset_details(store: &mut Overlay<'_>, channel: &ChannelName, new: Details) -> Result<()> {
    let new = Details { retention_us: details(store, channel)?.retention_us, ..new };
    store.set(keys::details(channel), (new != Details::default()).then(|| encode(&new)));
    Ok(())
}

pub(crate) fn is_member(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    store.has(&keys::member(channel, user))
}

/// Whether the user may see a conversation. Does not check that it exists.
pub(crate) fn may_see(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<bool> {
    Ok(!channel.is_private() || is_member(store, channel, user)?)
}

/// The conversation, if it exists and the user may see it.
pub(crate) fn require_visible(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<Channel, Failure> {
    // A `Reader` (`query.rs`) decides which conversations a caller may see.
    Reader::User(Some(user)).require_visible(store, channel)
}

pub(crate) fn require_unarchived(store: &Overlay<'_>, channel: &ChannelName) -> Result<(), Failure> {
    if details(store, channel)?.is_archived { Err(Refusal::ChannelArchived(channel.clone()).into()) } else { Ok(()) }
}

pub(crate) fn require_writable(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<(), Failure> {
    require_visible(store, channel, user)?;
    require_unarchived(store, channel)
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

/// The conversations that a user is in.
pub(crate) fn list(store: &Overlay<'_>, user: &UserName) -> Result<Found> {
    let mut conversations = Vec::new();
    let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 2, ChannelName::new);
    for name in scan::take(store.kv(), &keys::all_joined(user), (JOINED_MAX, Direction::Forward), name_of)? {
        let Some(channel) = channels::find(store, &name)? else { continue };
        let members = if name.is_direct() { members(store.kv(), &name, PAGE_MAX, None)?.0 } else { Vec::new() };
        let (details, newest) = (details(store, &name)?, threads::newest_shown(store, &name)?);
        let read = store.read(&keys::read_position(user, &name))?;
        let mentions = mentions::count_unread(store.kv(), user, &name, read)?;
        conversations.push(Conversation { channel, details, members, newest, read, mentions });
    }
    Ok(Found::Conversations(conversations))
}

/// The next private channels after this one, each with its first members who are not disabled. An empty list is the
/// end.
pub(crate) fn private_channels(store: &Overlay<'_>, after: Option<&ChannelName>) -> Result<Found> {
    let (channels_max, members_max) = OVERVIEW_MAX;
    let (mut listed, mut after) = (Vec::new(), after.cloned());
    while listed.len() < channels_max {
        let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 0, ChannelName::new);
        after = scan::first(store.kv(), &keys::titled_channels(after.as_ref()), Direction::Forward, name_of)?;
        let Some(name) = &after else { break };
        let Some(channel) = channels::find(store, name)? else { continue };
        let mut active = Vec::new();
        for member in scan::all(store.kv(), &keys::members(name, None), |key, _| keys::member_of(key))? {
            if active.len() < members_max && accounts::find_active(store, &member)?.is_some() {
                active.push(member);
            }
        }
        let details = details(store, name)?;
        listed.push(Conversation { channel, details, members: active, newest: None, read: None, mentions: 0 });
    }
    Ok(Found::Conversations(listed))
}
