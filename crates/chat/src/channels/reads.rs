//! Read channels and their members. A user's own list of conversations is in `unread`.

use crate::channels::attributes::ChannelAttributes;
use crate::channels::conversations::{self, Conversation, Details};
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, Capacity};
use crate::types::model::{Channel, PAGE_MAX};
use crate::types::names::{ChannelName, UserName};
use crate::{accounts, channels};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::{Bound, ControlFlow};

/// How many private channels a page for operators has, and how many members of each it names.
const OVERVIEW_MAX: (usize, usize) = (100, 20);

/// A channel with its changeable properties.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DescribedChannel {
    pub channel: Channel,
    /// Most channels have none.
    pub details: Option<Details>,
    pub attributes: ChannelAttributes,
}

impl DescribedChannel {
    pub(crate) fn of(store: &Overlay<'_>, channel: Channel) -> Result<Self> {
        let details = store.read(&keys::details(&channel.name))?;
        Ok(Self { details, attributes: conversations::shown_attributes(store, &channel.name)?, channel })
    }
}

/// One channel or private conversation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadChannel {
    pub channel: ChannelName,
}

impl Read for ReadChannel {
    type Output = DescribedChannel;

    const COST: Cost = Cost::Record;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<DescribedChannel, Failure> {
        Ok(DescribedChannel::of(store, channels::require_visible(store, reader, &self.channel)?)?)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChannelPage {
    /// Sorted by name.
    pub channels: Vec<DescribedChannel>,
    pub has_more: bool,
}

/// The public channels that the reader may see, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadChannels {
    pub limit: u32,
    pub after: Option<ChannelName>,
}

impl ReadChannels {
    fn among(&self, store: &Overlay<'_>, names: &[ChannelName]) -> Result<(Vec<Channel>, bool)> {
        let public = |name| if restrictions::is_private(store, name)? { Ok(None) } else { channels::find(store, name) };
        let later = names.iter().filter(|name| Some(*name) > self.after.as_ref());
        let mut rest = later.filter_map(|name| public(name).transpose());
        let page = rest.by_ref().take(self.limit.clamp(1, PAGE_MAX) as usize).collect::<Result<_>>()?;
        Ok((page, rest.next().is_some()))
    }
}

impl Read for ReadChannels {
    type Output = ChannelPage;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<ChannelPage, Failure> {
        let (channels, has_more) = match reader.limited_to(store)? {
            Some(own) => self.among(store, &own)?,
            None => public_channels(store, self.limit, self.after.as_ref())?,
        };
        let each = |key: fn(&ChannelName) -> Vec<u8>| Vec::from_iter(channels.iter().map(|channel| key(&channel.name)));
        let details = scan::each(store.kv(), &each(keys::details))?;
        let attributes = scan::each(store.kv(), &each(keys::channel_attributes))?;
        let channels = channels.into_iter().zip(details).zip(attributes).map(|((channel, details), attributes)| {
            DescribedChannel { channel, details, attributes: attributes.unwrap_or_default() }
        });
        Ok(ChannelPage { channels: channels.collect(), has_more })
    }
}

fn public_channels(store: &Overlay<'_>, limit: u32, after: Option<&ChannelName>) -> Result<(Vec<Channel>, bool)> {
    let kv = store.kv();
    let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 0, ChannelName::new);
    let mut hidden = BTreeSet::from_iter(scan::all(kv, &keys::all_removed(after), name_of)?);
    hidden.extend(restrictions::all(store)?.made_private().cloned());

    let mut channels = Vec::new();
    let mut space = Capacity::of(limit);
    kv.scan(Table::Store, &keys::channels(after), Direction::Forward, &mut |key, value| {
        let name = name_of(key, value)?;
        if hidden.contains(&name) {
            return Ok(ControlFlow::Continue(()));
        }
        let taken = space.take(value.len());
        if taken.is_continue() {
            channels.push(channels::named(name, decode(key, value)?));
        }
        Ok(taken)
    })?;
    Ok((channels, space.has_more))
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberPage {
    /// Sorted by name.
    pub members: Vec<UserName>,
    pub has_more: bool,
}

/// The members of a channel, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMembers {
    pub channel: ChannelName,
    pub limit: u32,
    pub after: Option<UserName>,
}

impl Read for ReadMembers {
    type Output = MemberPage;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<MemberPage, Failure> {
        channels::require_visible(store, reader, &self.channel)?;
        let (members, has_more) = conversations::members(store.kv(), &self.channel, self.limit, self.after.as_ref())?;
        Ok(MemberPage { members, has_more })
    }
}

/// A conversation in a list, with its attributes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedConversation {
    pub conversation: Conversation,
    pub attributes: ChannelAttributes,
}

/// The next private channels after this one, each with its first members who are not disabled. An empty list is the
/// end. For operators.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPrivateChannels {
    pub after: Option<ChannelName>,
}

impl Read for ReadPrivateChannels {
    type Output = Vec<ListedConversation>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<ListedConversation>, Failure> {
        let (channels_max, members_max) = OVERVIEW_MAX;
        let mut listed = Vec::new();
        let mut after = self.after.clone();
        let made_private = BTreeSet::from_iter(restrictions::all(store)?.made_private().cloned());
        while listed.len() < channels_max {
            let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 0, ChannelName::new);
            let titled = keys::titled_channels(after.as_ref());
            let generated = scan::first(store.kv(), &titled, Direction::Forward, name_of)?;
            let named =
                made_private.range((after.as_ref().map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
            after = generated.into_iter().chain(named.take(1).cloned()).min();
            let Some(name) = &after else { break };
            let Some(channel) = channels::find(store, name)? else { continue };
            let mut members = Vec::new();
            for member in scan::all(store.kv(), &keys::members(name, None), |key, _| keys::member_of(key))? {
                if members.len() < members_max && accounts::find_active(store, &member)?.is_some() {
                    members.push(member);
                }
            }
            let details = conversations::details(store, name)?;
            let conversation = Conversation { channel, details, members, newest: None, read: None, mentions: 0 };
            listed.push(ListedConversation { conversation, attributes: conversations::shown_attributes(store, name)? });
        }
        Ok(listed)
    }
}
