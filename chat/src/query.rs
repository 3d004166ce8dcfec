//! Answers queries. A page of messages, stars or channels scans only the keys that it needs.
//!
//! The cost of a page does not grow with its channel, and star queries do not scan unstarred messages. Pages are
//! limited both in items and in bytes.
//!
//! `protocol/src/read.rs` ensures that a query sees the last committed state.

use crate::changes::decode;
use crate::kv::{Direction, KeyRange, Table, Visit};
use crate::model::PAGE_BYTES_MAX;
use crate::page::Messages;
use crate::scan::{Room, stop_if};
use crate::threads::LeftOut;
use crate::{
    Caller, Changes, Channel, ChannelName, Failure, Found, Gate, Message, Page, Proof, Query, ReadKv, Refusal, Result,
    Right, Text, Timestamp, UserName, accounts, audit, channels, conversations, everywhere, files, keys, messages,
    notes, page, require, retention, scan, search, stars,
};
use std::ops::ControlFlow;

/// Checks the caller's permission, and answers the query.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Found, Failure> {
    let (caller, query) = query.split();
    let store = Changes::new(kv);
    if let Some(right) = right(query, caller) {
        let anybody = UserName::anonymous();
        let caller = caller.map_or((&anybody, Proof::Claimed), |caller| (&caller.user, caller.proof));
        Gate::of(&store).check(caller, right)?;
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
            Self::Is(None) => Ok(!channel.is_private()),
            Self::Is(Some(user)) => conversations::may_see(store, channel, user),
            Self::Gateway => Ok(true),
        }
    }

    fn require_visible(self, store: &Changes<'_>, name: &ChannelName) -> Result<Channel, Failure> {
        let channel = channels::require_known(store, name)?;
        if self.may_see(store, name)? { Ok(channel) } else { Err(Refusal::ChannelNotFound(name.clone()).into()) }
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

/// Answers a query without checking the caller's permission. `reader` still limits the visible channels.
pub(crate) fn find_all(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Found, Failure> {
    let is_sparse = matches!(query.split().1, Query::Stars { .. } | Query::Replies { .. });
    Ok(notes::of_found(kv, answer(kv, query, reader)?, is_sparse)?)
}

fn answer(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Found, Failure> {
    let store = &Changes::new(kv);
    Ok(match query {
        Query::History { channel, page } => {
            reader.require_visible(store, channel)?;
            history(store, channel, page, &LeftOut::default())?
        }
        Query::WithoutReplies { channel, page } => {
            reader.require_visible(store, channel)?;
            history(store, channel, page, &LeftOut::of(store, channel, page)?)?
        }
        Query::Replies { id, page } => {
            let channel = messages::locate(kv, *id)?.ok_or(Refusal::MessageNotFound(*id))?;
            require(reader.may_see(store, &channel)?, Refusal::MessageNotFound(*id))?;
            listed(store, &channel, page, &keys::replies(&channel, *id, page))?
        }
        Query::Stars { channel, user, page } => {
            reader.require_visible(store, channel)?;
            let of_user = user.as_ref().map(|user| keys::user_starred(channel, user, page));
            listed(store, channel, page, &of_user.unwrap_or_else(|| keys::starred(channel, page)))?
        }
        Query::Search { terms, page } => {
            if let Some(channel) = search::channel_of(terms) {
                reader.require_visible(store, channel)?;
            }
            search::find(store, reader, terms, page)?
        }
        Query::StarsOf { user, page } => everywhere::starred_by(store, reader, user, page)?,
        Query::Expired(now) => retention::expired(kv, *now)?,
        Query::File(id) => files::state(store, reader, *id)?,
        Query::FilePart(id, offset) => files::part(store, reader, *id, *offset)?,
        Query::Message { id } => {
            let message = find(store, *id)?;
            require(reader.may_see(store, &message.channel)?, Refusal::MessageNotFound(*id))?;
            Found::Message(message)
        }
        Query::Channels { limit, after } => channels::list(kv, *limit, after.as_ref())?,
        Query::Channel { channel } => {
            conversations::described(store, Found::Channel(reader.require_visible(store, channel)?), channel, channel)?
        }
        Query::Joined(user) => conversations::list(store, user)?,
        Query::Members { channel, limit, after } => {
            reader.require_visible(store, channel)?;
            let (members, has_more) = conversations::members(kv, channel, *limit, after.as_ref())?;
            Found::Members { members, has_more }
        }
        Query::Token(hash) => Found::Token(accounts::token(store, hash)?.ok_or(Refusal::Unauthenticated)?),
        Query::Password(user) => Found::Password(accounts::find_active(store, user)?.and_then(|found| found.password)),
        Query::Accounts { limit, after } => accounts::list(kv, *limit, after.as_ref())?,
        Query::Tokens(user) => Found::Tokens(accounts::tokens(store, user)?),
        Query::Audit { limit, before } => audit::list(kv, *limit, *before)?,
        Query::Access => {
            let account = if let Reader::Is(Some(user)) = reader { accounts::one(store, user)? } else { None };
            Found::Access { is_closed: accounts::is_closed(store)?, account }
        }
        Query::By(_, query) => answer(kv, query, reader)?,
    })
}

/// The answer of an empty store.
pub fn nothing(query: &Query) -> Result<Found, Refusal> {
    Failure::split(answer(&Empty, query, Reader::Gateway)).expect("an empty table has no engine and no damaged record")
}

struct Empty;

impl ReadKv for Empty {
    fn get(&self, _: Table, _: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(None)
    }

    fn scan(&self, _: Table, _: &KeyRange, _: Direction, _: Visit<'_>) -> Result<()> {
        Ok(())
    }
}

/// A message with its stars.
pub(crate) fn find(store: &Changes<'_>, id: Timestamp) -> Result<Message, Failure> {
    let place = messages::place(store, id)?.ok_or(Refusal::MessageNotFound(id))?;
    Ok(with_stars(store, messages::read_at(store, &place, id)?)?.0)
}

/// Adds the stars to a message. Also returns the number of bytes read for them.
fn with_stars(store: &Changes<'_>, message: Message) -> Result<(Message, usize)> {
    let places = stars::now(store, &message.channel, message.id)?;
    let (starred_by, bytes) = stars::names(store, (&message.channel, message.id), &places)?;
    Ok((Message { starred_by, ..message }, bytes))
}

/// The minimum cost of a message that is read individually, because this takes several disk reads.
const SINGLE_BYTES: usize = 4 << 10;

fn history(store: &Changes<'_>, channel: &ChannelName, page: &Page, left_out: &LeftOut) -> Result<Found> {
    let (mut shown, mut ids, mut room) = (Messages::new(channel.clone()), Vec::new(), Room::of(page.limit));
    let (mut has_edits, mut rest) = (false, *page);
    loop {
        let mut passed = None;
        messages::walk(store.kv(), channel, &rest, &mut |record, packed| {
            let (id, _, text) = record;
            if left_out.has(id) {
                passed = left_out.end_of_long(id, page);
                return stop_if(passed.is_some());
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
        let id = keys::id_of(key)?;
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

/// A page of the messages that an index lists.
fn listed(store: &Changes<'_>, channel: &ChannelName, page: &Page, range: &KeyRange) -> Result<Found> {
    let (ids, has_more) =
        scan::page(store.kv(), range, (page.limit, keys::direction(page)), |key, _| keys::id_of(key))?;
    let messages = read_each(store, ids.iter().map(|id| (*id, channel)))?;
    let has_more = has_more || messages.len() < ids.len();
    Ok(Found::Messages { messages: Messages::of(channel.clone(), &messages), has_more })
}

/// A page of these messages, as far as they fit.
pub(crate) fn page_across_channels(
    store: &Changes<'_>,
    found: &[(Timestamp, ChannelName)],
    has_more: bool,
) -> Result<Found> {
    let messages = read_each(store, found.iter().map(|(id, channel)| (*id, channel)))?;
    let has_more = has_more || messages.len() < found.len();
    Ok(Found::MessagesOfAll { messages, has_more })
}

/// Reads messages with their stars, up to the byte limit of a page.
fn read_each<'a>(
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
