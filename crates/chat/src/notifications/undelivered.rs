//! Reads all that one push or mail needs, from one state of the store: the receiver, and the user's new items.

use super::audience::wants_missed_mail;
use crate::access::ends;
use crate::accounts::attributes::Profile;
use crate::accounts::suspension;
use crate::accounts::{self, Token};
use crate::channels::conversations;
use crate::inbox::rules::{Item, Reason};
use crate::inbox::sources::{self, Wanted};
use crate::jobs::Receiver;
use crate::push::{self, Device};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, keys, scan};
use crate::team::{self, Team};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A read gives the conversations with the newest items. The inbox keeps the others.
const CONVERSATIONS_MAX: usize = 100;
const ITEMS_MAX: usize = 2_000;
/// A mail shows this many messages of a conversation, and a push one.
const MAILED_MAX: usize = 5;
/// This many characters fit into a push, even at four bytes each.
const EXCERPT_CHARS_MAX: usize = 400;
/// Only the beginning of a text is parsed, because one read has up to 500 excerpts.
const PARSED_BYTES_MAX: usize = 2 << 10;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Excerpt {
    pub id: Timestamp,
    /// The time of the post, or of the edit that added the mention.
    pub arrived_at: Timestamp,
    pub thread: Option<Timestamp>,
    pub reason: Reason,
    /// The display name.
    pub author: String,
    /// The beginning of the text, without markup.
    pub text: String,
}

/// The new items of one conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Missed {
    pub channel: ChannelName,
    /// `#general`, or the other members of a direct conversation.
    pub title: String,
    /// The last to arrive comes last. Never empty.
    pub excerpts: Vec<Excerpt>,
    pub has_more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Undelivered {
    pub profile: Profile,
    /// The gateway checks whether the token's session has ended.
    pub device: Option<(Device, Option<Token>)>,
    pub team: Team,
    /// The conversation with the newest item comes first.
    pub missed: Vec<Missed>,
}

/// The new items that arrived from `since` to `until`, without those of `@here`. `None` if the receiver is gone.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadUndelivered {
    pub receiver: Receiver,
    /// Empty for all conversations.
    pub channels: Vec<ChannelName>,
    pub since: Timestamp,
    pub until: Timestamp,
}

fn name_of(store: &Overlay<'_>, reader: &UserName, user: &UserName) -> Result<String> {
    let is_known = Reader::user(reader).knows(store, user)?;
    let name = accounts::find(store, user)?.and_then(|account| account.display_name);
    if is_known && let Some(name) = name {
        return Ok(name.to_string());
    }
    Ok(user.to_string())
}

fn title(store: &Overlay<'_>, channel: &ChannelName, reader: &UserName) -> Result<String> {
    if channel.is_direct() {
        let members = scan::all(store.kv(), &keys::members(channel, None), |key, _| keys::member_of(key))?;
        let others = members.iter().filter(|member| *member != reader).map(|member| name_of(store, reader, member));
        return Ok(others.collect::<Result<Vec<_>>>()?.join(", "));
    }
    let title = conversations::details(store, channel)?.title;
    let name = conversations::attributes(store, channel)?.name.unwrap_or_else(|| channel.clone());
    if channel.is_generated()
        && let Some(title) = title
    {
        return Ok(format!("#{}", title.as_str()));
    }
    Ok(format!("#{}", name.as_str()))
}

fn excerpt(store: &Overlay<'_>, reader: &UserName, item: &Item, arrived_at: Timestamp) -> Result<Excerpt> {
    let message = blocks::read(store, &item.channel, item.id)?;
    let stored = message.text.as_str();
    let (head, rest) = stored.split_at(stored.floor_char_boundary(PARSED_BYTES_MAX));
    let parts = lockstep_text::parse(head);
    let mut names = BTreeMap::new();
    for user in parts.mentions().into_iter().filter_map(|handle| UserName::new(handle).ok()) {
        names.insert(user.to_string(), name_of(store, reader, &user)?);
    }
    let mut text = parts.for_people(|handle| names.get(handle).map(String::as_str));
    if let Some((end, _)) = text.char_indices().nth(EXCERPT_CHARS_MAX) {
        text.replace_range(end.., "…");
    } else if !rest.is_empty() {
        text.push('…');
    }
    let author = name_of(store, reader, &message.user)?;
    let thread = item.thread.map(|(thread, _)| thread);
    Ok(Excerpt { id: item.id, arrived_at, thread, reason: item.reason, author, text })
}

impl ReadUndelivered {
    fn missed(&self, store: &Overlay<'_>, since: Timestamp, shown_max: usize) -> Result<Vec<Missed>> {
        let user = &self.receiver.user;
        let keeps = |item: &Item| {
            Ok((since..=self.until).contains(&item.arrived_at(store, user)?)
                && !item.is_for_active_only(store, user)?)
        };
        let wanted = Wanted {
            after: Timestamp(since.0.saturating_sub(1)),
            before: self.until.0.checked_add(1).map(Timestamp),
            channels: &self.channels,
            keeps: &keeps,
            of_each_source: shown_max + 1,
            in_all: ITEMS_MAX,
        };
        let mut grouped: BTreeMap<ChannelName, BTreeMap<Timestamp, Item>> = BTreeMap::new();
        for item in sources::collect(store, user, wanted)?.items.into_values() {
            grouped.entry(item.channel.clone()).or_default().insert(item.arrived_at(store, user)?, item);
        }
        let mut grouped = Vec::from_iter(grouped);
        grouped.sort_by_key(|(_, items)| std::cmp::Reverse(items.keys().next_back().copied()));
        let describe = |(channel, items): (ChannelName, BTreeMap<Timestamp, Item>)| {
            let shown = items.iter().skip(items.len().saturating_sub(shown_max));
            let excerpts = shown.map(|(at, item)| excerpt(store, user, item, *at)).collect::<Result<_>>()?;
            Ok(Missed { title: title(store, &channel, user)?, channel, excerpts, has_more: items.len() > shown_max })
        };
        grouped.into_iter().take(CONVERSATIONS_MAX).map(describe).collect()
    }
}

impl Read for ReadUndelivered {
    type Output = Option<Box<Undelivered>>;

    const COST: Cost = Cost::Inbox;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let Receiver { user, device } = &self.receiver;
        let Some(profile) = Profile::find(store, user)?.filter(|one| !one.account.is_disabled) else { return Ok(None) };
        if ends::has_passed(store, profile.attributes.ends_at) || suspension::is_paused(store, user)? {
            return Ok(None);
        }

        let (device, missed) = match *device {
            Some(id) => {
                let Some(device) = push::devices(store, user)?.into_iter().find(|one| one.id == id) else {
                    return Ok(None);
                };
                let token = push::token_of(store, user, &device)?;
                (Some((device, token)), self.missed(store, self.since.max(id.0), 1)?)
            }
            None if wants_missed_mail(&profile) => (None, self.missed(store, self.since, MAILED_MAX)?),
            None => return Ok(None),
        };
        Ok(Some(Box::new(Undelivered { profile, device, team: team::stored(store)?, missed })))
    }
}
