//! Answers queries. A page of messages, stars or channels scans only the keys that it needs.
//!
//! The cost of a page does not grow with its channel, and star queries do not scan unstarred messages. Pages are
//! limited both in items and in bytes.
//!
//! `protocol/src/read.rs` ensures that a query sees the last committed state.

use crate::changes::{damaged, decode};
use crate::channels::ChannelRecord;
use crate::kv::{Direction, KeyRange, Table};
use crate::model::{PAGE_BYTES_MAX, PAGE_MAX};
use crate::page::Messages;
use crate::threads::LeftOut;
use crate::{
    Caller, Changes, ChannelName, Found, Gate, Message, Page, Proof, Query, ReadKv, Refusal, Result, Right, Text,
    Timestamp, UserName, accounts, audit, channels, conversations, everywhere, files, keys, messages, notes, page,
    retention, search, stars,
};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

type Answer = Result<Found, Refusal>;

/// Checks the caller's permission, and answers the query.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Answer> {
    let (caller, query) = query.split();
    let store = Changes::new(kv);
    if let Some(right) = right(query, caller) {
        let anybody = UserName::anonymous();
        let caller = caller.map_or((&anybody, Proof::Claimed), |caller| (&caller.user, caller.proof));
        if let Err(refusal) = Gate::of(&store).check(caller, right)? {
            return Ok(Err(refusal));
        }
    }
    if let Query::Access = query {
        return access(&store, caller).map(Ok);
    }
    find_all(kv, query, Reader::Is(caller.filter(|caller| caller.proof != Proof::Claimed).map(|caller| &caller.user)))
}

/// For whom a query is answered.
#[derive(Clone, Copy)]
pub(crate) enum Reader<'a> {
    /// `None` for a caller without a proof.
    Is(Option<&'a UserName>),
    /// A gateway sees everything, and filters it for each user.
    Gateway,
}

impl Reader<'_> {
    pub(crate) fn may_see(self, store: &Changes<'_>, channel: &ChannelName) -> Result<bool> {
        match self {
            Self::Is(user) => conversations::may_see(store, channel, user),
            Self::Gateway => Ok(true),
        }
    }
}

/// The permission that a query needs. `None` if the query is public, or if only gateways send it.
fn right<'q>(query: &'q Query, caller: Option<&Caller>) -> Option<Right<'q>> {
    match query {
        Query::Access => caller.map(|_| Right::Read),
        Query::Token(_) | Query::Password(_) => None,
        Query::Joined(user) if caller.is_some_and(|caller| caller.user == *user) => Some(Right::Read),
        Query::Tokens(user) | Query::Joined(user) => Some(Right::Own(user)),
        Query::Audit { .. } => Some(Right::Admin),
        Query::Expired(_) => Some(Right::Secret),
        Query::History { .. }
        | Query::Stars { .. }
        | Query::StarsOf { .. }
        | Query::Message { .. }
        | Query::Channels { .. }
        | Query::Channel { .. }
        | Query::Accounts { .. }
        | Query::Members { .. }
        | Query::WithoutReplies { .. }
        | Query::Replies { .. }
        | Query::Search { .. }
        | Query::File(_)
        | Query::FilePart(..)
        | Query::By(..) => Some(Right::Read),
    }
}

fn access(store: &Changes<'_>, caller: Option<&Caller>) -> Result<Found> {
    let proven = caller.filter(|caller| caller.proof != Proof::Claimed);
    let account = proven.map(|caller| accounts::one(store, &caller.user)).transpose()?.flatten();
    Ok(Found::Access { is_closed: accounts::is_closed(store)?, account })
}

/// Answers a query without checking the caller's permission. `reader` still limits the visible channels.
pub(crate) fn find_all(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Answer> {
    match answer(kv, query, reader)? {
        Ok(found) => {
            notes::of_found(kv, found, matches!(query.split().1, Query::Stars { .. } | Query::Replies { .. })).map(Ok)
        }
        refused => Ok(refused),
    }
}

fn answer(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Answer> {
    let store = Changes::new(kv);
    match query {
        Query::History { channel, page } => {
            within(&store, reader, channel, || history(&store, channel, page, &LeftOut::default()))
        }
        Query::WithoutReplies { channel, page } => {
            within(&store, reader, channel, || history(&store, channel, page, &LeftOut::of(&store, channel, page)?))
        }
        Query::Replies { id, page } => match messages::locate(kv, *id)? {
            Some(channel) if reader.may_see(&store, &channel)? => {
                listed(&store, &channel, page, &keys::replies(&channel, *id, page)).map(Ok)
            }
            Some(_) | None => Ok(Err(Refusal::MessageNotFound(*id))),
        },
        Query::Stars { channel, user, page } => {
            within(&store, reader, channel, || starred(&store, channel, user.as_ref(), page))
        }
        Query::Search { terms, page } => match search::channel_of(terms) {
            Some(channel) => within(&store, reader, channel, || search::find(&store, reader, terms, page)),
            None => search::find(&store, reader, terms, page).map(Ok),
        },
        Query::StarsOf { user, page } => stars_of_user(&store, reader, user, page).map(Ok),
        Query::Expired(now) => retention::expired(kv, *now).map(Ok),
        Query::File(id) => files::state(&store, *id, |channel| reader.may_see(&store, channel)),
        Query::FilePart(id, offset) => files::part(&store, (*id, *offset), |channel| reader.may_see(&store, channel)),
        Query::Message { id } => {
            let found = match find(&store, *id)? {
                Some(message) if reader.may_see(&store, &message.channel)? => Some(message),
                Some(_) | None => None,
            };
            Ok(found.map(Found::Message).ok_or(Refusal::MessageNotFound(*id)))
        }
        Query::Channels { limit, after } => {
            let found = list(kv, *limit, after.as_ref())?;
            conversations::described(&store, found).map(Ok)
        }
        Query::Channel { channel } => within(&store, reader, channel, || {
            let found = channels::find(&store, channel)?;
            let found = found.ok_or_else(|| damaged(&keys::channel(channel), "was there a moment ago"))?;
            conversations::described(&store, Found::Channel(found))
        }),
        Query::Joined(user) => conversations::list(&store, user).map(Ok),
        Query::Members { channel, limit, after } => within(&store, reader, channel, || {
            let (members, has_more) = conversations::members(kv, channel, *limit, after.as_ref())?;
            Ok(Found::Members { members, has_more })
        }),
        Query::Token(hash) => Ok(accounts::token(&store, hash)?.map(Found::Token).ok_or(Refusal::Unauthenticated)),
        Query::Password(user) => {
            let account = accounts::find_active(&store, user)?;
            Ok(Ok(Found::Password(account.and_then(|account| account.password))))
        }
        Query::Accounts { limit, after } => accounts::list(kv, *limit, after.as_ref()).map(Ok),
        Query::Tokens(user) => accounts::tokens(&store, user).map(|tokens| Ok(Found::Tokens(tokens))),
        Query::Audit { limit, before } => audit::list(kv, *limit, *before).map(Ok),
        Query::Access => access(&store, None).map(Ok),
        Query::By(_, query) => answer(kv, query, reader),
    }
}

/// The answer of an empty store.
pub fn nothing(query: &Query) -> Answer {
    match query {
        Query::History { channel, .. }
        | Query::WithoutReplies { channel, .. }
        | Query::Stars { channel, .. }
        | Query::Channel { channel } => Err(Refusal::ChannelNotFound(channel.clone())),
        Query::Message { id } | Query::Replies { id, .. } => Err(Refusal::MessageNotFound(*id)),
        Query::Channels { .. } => Ok(Found::Channels { channels: Vec::new(), has_more: false }),
        Query::Search { terms, .. } => match search::channel_of(terms) {
            Some(channel) => Err(Refusal::ChannelNotFound(channel.clone())),
            None => Ok(Found::MessagesOfAll { messages: Vec::new(), has_more: false }),
        },
        Query::StarsOf { .. } => Ok(Found::MessagesOfAll { messages: Vec::new(), has_more: false }),
        Query::Expired(_) => Ok(Found::Names(Vec::new())),
        Query::File(id) | Query::FilePart(id, _) => Err(Refusal::FileNotFound(*id)),
        Query::By(_, query) => nothing(query),
        Query::Access => Ok(Found::Access { is_closed: false, account: None }),
        Query::Token(_) => Err(Refusal::Unauthenticated),
        Query::Password(_) => Ok(Found::Password(None)),
        Query::Accounts { .. } => Ok(Found::Accounts { accounts: Vec::new(), has_more: false }),
        Query::Tokens(_) => Ok(Found::Tokens(Vec::new())),
        Query::Joined(_) => Ok(Found::Conversations(Vec::new())),
        Query::Members { channel, .. } => Err(Refusal::ChannelNotFound(channel.clone())),
        Query::Audit { .. } => Ok(Found::Audit { entries: Vec::new(), has_more: false }),
    }
}

fn within(
    store: &Changes<'_>,
    reader: Reader<'_>,
    channel: &ChannelName,
    read: impl FnOnce() -> Result<Found>,
) -> Result<Answer> {
    match channels::find(store, channel)? {
        Some(_) if reader.may_see(store, channel)? => read().map(Ok),
        Some(_) | None => Ok(Err(Refusal::ChannelNotFound(channel.clone()))),
    }
}

/// A message with its stars.
pub(crate) fn find(store: &Changes<'_>, id: Timestamp) -> Result<Option<Message>> {
    let Some(place) = messages::place(store, id)? else { return Ok(None) };
    Ok(Some(with_stars(store, messages::read_at(store, &place, id)?)?.0))
}

/// Adds the stars to a message. Also returns the number of bytes read for them.
fn with_stars(store: &Changes<'_>, message: Message) -> Result<(Message, usize)> {
    let places = stars::now(store, &message.channel, message.id)?;
    let (starred_by, bytes) = stars::names(store, (&message.channel, message.id), &places)?;
    Ok((Message { starred_by, ..message }, bytes))
}

/// The minimum cost of a message that is read individually, because this takes several disk reads.
const SINGLE_BYTES: usize = 4 << 10;

/// The remaining capacity of a page.
struct Room {
    items: usize,
    bytes: usize,
    has_more: bool,
}

impl Room {
    fn of(limit: u32) -> Self {
        Self { items: limit.clamp(1, PAGE_MAX) as usize, bytes: PAGE_BYTES_MAX, has_more: false }
    }

    /// Counts one item. If the page is full already, sets `has_more` and breaks.
    fn take(&mut self, bytes: usize) -> ControlFlow<()> {
        if self.items == 0 || self.bytes == 0 {
            self.has_more = true;
            return ControlFlow::Break(());
        }
        self.items -= 1;
        self.bytes = self.bytes.saturating_sub(bytes);
        ControlFlow::Continue(())
    }
}

/// One page of a range: the pairs, and whether there are more.
pub(crate) fn page_of<T>(
    kv: &dyn ReadKv,
    range: &KeyRange,
    (limit, direction): (u32, Direction),
    mut read: impl FnMut(&[u8], &[u8]) -> Result<T>,
) -> Result<(Vec<T>, bool)> {
    let (mut found, mut room) = (Vec::new(), Room::of(limit));
    kv.scan(Table::Store, range, direction, &mut |key, value| {
        let taken = room.take(value.len());
        if taken.is_continue() {
            found.push(read(key, value)?);
        }
        Ok(taken)
    })?;
    Ok((found, room.has_more))
}

pub(crate) fn id_of(key: &[u8]) -> Result<Timestamp> {
    keys::id_of(key).ok_or_else(|| damaged(key, "ends with no id"))
}

fn history(store: &Changes<'_>, channel: &ChannelName, page: &Page, left_out: &LeftOut) -> Result<Found> {
    let (mut shown, mut ids, mut room) = (Messages::new(channel.clone()), Vec::new(), Room::of(page.limit));
    let (mut has_edits, mut rest) = (false, *page);
    loop {
        let mut passed = None;
        messages::walk(store.kv(), channel, &rest, &mut |record, packed| {
            let (id, _, text) = record;
            if left_out.has(id) {
                passed = left_out.end_of_long(id, page);
                return if passed.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) };
            }
            room.take(packed.len())?;
            has_edits |= text.is_empty();
            shown.push(id, packed);
            ids.push(id);
            ControlFlow::Continue(())
        })?;
        let Some(last) = passed else { break };
        rest = page.beyond(last);
    }
    let mut has_more = room.has_more;
    if has_edits {
        has_more |= edit(store, channel, &mut shown, page.limit)?;
        ids.truncate(shown.len());
    }
    let (starred, full_at) = stars_of(store, channel, &ids, left_out, keys::direction(page))?;
    if let Some(id) = full_at {
        shown.cut_at(id);
        has_more = true;
    }
    for (id, users) in starred {
        shown.star(id, users);
    }
    Ok(Found::Messages { messages: shown, has_more })
}

/// Fills in the texts of edited messages. Returns whether the page became too long and was truncated.
fn edit(store: &Changes<'_>, channel: &ChannelName, shown: &mut Messages, limit: u32) -> Result<bool> {
    let (mut edited, mut room) = (Messages::new(channel.clone()), Room::of(limit));
    for message in shown.iter() {
        let later =
            if message.text.is_empty() { Some(messages::later_text(store, channel, message.id)?) } else { None };
        let text = later.as_ref().map_or(message.text, Text::as_str);
        let packed = page::pack(std::iter::once((message.id, message.user, text)));
        if room.take(packed.len()).is_break() {
            break;
        }
        edited.push(message.id, &packed);
    }
    *shown = edited;
    Ok(room.has_more)
}

/// Message ids, each with the users who star it.
type Starred = Vec<(Timestamp, Vec<UserName>)>;

/// Reads the stars of a page with one scan, in page order. Also returns the first message whose stars exceed the byte
/// limit. This is never the first message of the page.
fn stars_of(
    store: &Changes<'_>,
    channel: &ChannelName,
    ids: &[Timestamp],
    left_out: &LeftOut,
    direction: Direction,
) -> Result<(Starred, Option<Timestamp>)> {
    let (mut found, mut starred, mut bytes) = (Vec::new(), Vec::new(), 0);
    let (Some(first), Some(last)) = (ids.iter().min(), ids.iter().max()) else { return Ok((starred, None)) };
    let range = keys::starred_between(channel, *first, *last);
    store.kv().scan(Table::Store, &range, direction, &mut |key, value| {
        let id = id_of(key)?;
        if !left_out.has(id) {
            found.push((id, decode(key, value)?));
        }
        Ok(ControlFlow::Continue(()))
    })?;
    for (id, places) in found {
        let (users, read) = stars::names(store, (channel, id), &places)?;
        bytes += read;
        if bytes > PAGE_BYTES_MAX && ids.first() != Some(&id) {
            return Ok((starred, Some(id)));
        }
        starred.push((id, users));
    }
    Ok((starred, None))
}

fn starred(store: &Changes<'_>, channel: &ChannelName, user: Option<&UserName>, page: &Page) -> Result<Found> {
    let range = match user {
        Some(user) => keys::user_starred(channel, user, page),
        None => keys::starred(channel, page),
    };
    listed(store, channel, page, &range)
}

/// A page of the messages that an index lists.
fn listed(store: &Changes<'_>, channel: &ChannelName, page: &Page, range: &KeyRange) -> Result<Found> {
    let (ids, has_more) = page_of(store.kv(), range, (page.limit, keys::direction(page)), |key, _| id_of(key))?;
    let messages = read_each(store, ids.iter().map(|id| (*id, channel)))?;
    let has_more = has_more || messages.len() < ids.len();
    Ok(Found::Messages { messages: Messages::of(channel.clone(), &messages), has_more })
}

fn stars_of_user(store: &Changes<'_>, reader: Reader<'_>, user: &UserName, page: &Page) -> Result<Found> {
    let may_see = |channel: &ChannelName| reader.may_see(store, channel);
    let (starred, has_more) = everywhere::starred_by(store.kv(), user, page, &may_see)?;
    let messages = read_each(store, starred.iter().map(|(id, channel)| (*id, channel)))?;
    let has_more = has_more || messages.len() < starred.len();
    Ok(Found::MessagesOfAll { messages, has_more })
}

/// Reads messages with their stars, up to the byte limit of a page.
pub(crate) fn read_each<'a>(
    store: &Changes<'_>,
    wanted: impl Iterator<Item = (Timestamp, &'a ChannelName)>,
) -> Result<Vec<Message>> {
    let (mut messages, mut bytes) = (Vec::new(), 0);
    for (id, channel) in wanted {
        if bytes >= PAGE_BYTES_MAX {
            break;
        }
        let (message, read) = with_stars(store, messages::read(store, channel, id)?)?;
        bytes += (message.text.as_str().len() + read).max(SINGLE_BYTES);
        messages.push(message);
    }
    Ok(messages)
}

fn list(kv: &dyn ReadKv, limit: u32, after: Option<&ChannelName>) -> Result<Found> {
    let mut removed = BTreeSet::new();
    kv.scan(Table::Store, &keys::all_removed(after), Direction::Forward, &mut |key, _| {
        removed.insert(key[1..].to_vec());
        Ok(ControlFlow::Continue(()))
    })?;
    let (mut channels, mut room) = (Vec::new(), Room::of(limit));
    kv.scan(Table::Store, &keys::channels(after), Direction::Forward, &mut |key, value| {
        if removed.contains(&key[1..]) {
            return Ok(ControlFlow::Continue(()));
        }
        let taken = room.take(value.len());
        if taken.is_continue() {
            let name = keys::channel_of(key).ok_or_else(|| damaged(key, "names no channel"))?;
            channels.push(decode::<ChannelRecord>(key, value)?.named(name));
        }
        Ok(taken)
    })?;
    Ok(Found::Channels { channels, has_more: room.has_more })
}
