//! Reads messages with their stars, one by one or as pages. A page is limited both in items and in bytes.
//!
//! The cost of a page does not grow with its channel.

use crate::messages::answers::{MessageList, MessagePage};
use crate::request::read::Selection;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{Capacity, stop_if};
use crate::table::{blocks, keys};
use crate::threads::HiddenReplies;
use crate::types::model::{Message, PAGE_BYTES_MAX, Page};
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::page::{self, Messages};
use crate::types::time::Timestamp;
use crate::{messages, stars};
use std::ops::ControlFlow;

/// Adds the stars to a message. Also returns the number of bytes read for them.
pub(crate) fn with_stars(store: &Overlay<'_>, message: Message) -> Result<(Message, usize)> {
    let bitmap = stars::current(store, &message.channel, message.id)?;
    let (starred_by, bytes) = stars::names(store, (&message.channel, message.id), &bitmap)?;
    Ok((Message { starred_by, ..message }, bytes))
}

/// The minimum cost of a message that is read individually, because this takes several disk reads.
const SINGLE_BYTES: usize = 4 << 10;

pub(crate) fn page(
    store: &Overlay<'_>,
    channel: &ChannelName,
    page: &Page,
    mut hidden: HiddenReplies,
) -> Result<MessagePage> {
    let (mut shown, mut ids, mut space) = (Messages::new(channel.clone()), Vec::new(), Capacity::of(page.limit));
    let (mut has_edits, mut rest) = (false, *page);
    loop {
        let (mut skip_to, mut unread) = (None, None);
        blocks::walk(store.kv(), channel, &rest, &mut |record, packed| {
            let (id, _, text) = record;
            unread = hidden.rest_at(id, page);
            stop_if(unread.is_some())?;
            if hidden.has(id) {
                skip_to = hidden.end_of_long(id, page);
                return stop_if(skip_to.is_some());
            }
            space.take(packed.len())?;
            has_edits |= text.is_empty();
            shown.push(id, packed);
            ids.push(id);
            ControlFlow::Continue(())
        })?;
        match (unread, skip_to) {
            (Some(unread), _) => (rest, hidden) = (unread, HiddenReplies::of(store, channel, &unread)?),
            (None, Some(last)) => rest = page.beyond(last),
            (None, None) => break,
        }
    }
    let mut has_more = space.has_more;
    if has_edits {
        has_more |= fill_in_edits(store, channel, &mut shown, page.limit)?;
        ids.truncate(shown.len());
    }
    let (starred, full_at) = stars_of(store, channel, &ids, keys::direction(page))?;
    if let Some(id) = full_at {
        shown.cut_at(id);
        ids.truncate(shown.len());
        has_more = true;
    }
    for (id, users) in starred {
        shown.star(id, users);
    }
    let known = messages::notes_of_page(store.kv(), channel, ids)?;
    messages::with_notes(store, MessagePage::new(MessageList::OfChannel(shown), has_more), known)
}

/// Fills in the texts of edited messages. Returns whether the page became too long and was truncated.
fn fill_in_edits(store: &Overlay<'_>, channel: &ChannelName, shown: &mut Messages, limit: u32) -> Result<bool> {
    let (mut edited, mut space) = (Messages::new(channel.clone()), Capacity::of(limit));
    for message in shown.iter() {
        let later = if message.text.is_empty() { Some(blocks::edited_text(store, channel, message.id)?) } else { None };
        let text = later.as_ref().map_or(message.text, Text::as_str);
        let packed = page::pack(std::iter::once((message.id, message.user, text)));
        if space.take(packed.len()).is_break() {
            break;
        }
        edited.push(message.id, &packed);
    }
    *shown = edited;
    Ok(space.has_more)
}

/// Message ids, each with the users who star it.
type Starred = Vec<(Timestamp, Vec<UserName>)>;

/// Reads the stars of a page with one scan, in page order. Also returns the first message whose stars exceed the byte
/// limit. This is never the first message of the page.
fn stars_of(
    store: &Overlay<'_>,
    channel: &ChannelName,
    ids: &[Timestamp],
    direction: Direction,
) -> Result<(Starred, Option<Timestamp>)> {
    let (mut found, mut starred, mut bytes) = (Vec::new(), Vec::new(), 0);
    let (Some(first), Some(last)) = (ids.iter().min(), ids.iter().max()) else { return Ok((starred, None)) };
    let range = keys::starred_between(channel, *first, *last);
    store.kv().scan(Table::Store, &range, direction, &mut |key, value| {
        let id = keys::id_of(key)?;
        // The page may leave out replies. Its ids ascend or descend.
        if ids.binary_search_by(|other| if ids[0] == *first { other.cmp(&id) } else { id.cmp(other) }).is_ok() {
            found.push((id, decode(key, value)?));
        }
        Ok(ControlFlow::Continue(()))
    })?;
    for (id, bitmap) in found {
        let (users, read) = stars::names(store, (channel, id), &bitmap)?;
        bytes += read;
        if bytes > PAGE_BYTES_MAX && ids.first() != Some(&id) {
            return Ok((starred, Some(id)));
        }
        starred.push((id, users));
    }
    Ok((starred, None))
}

/// The page of the messages that a read has chosen, as far as they fit.
pub(crate) fn selected(store: &Overlay<'_>, selection: Selection) -> Result<MessagePage> {
    let Selection { channel, messages: chosen, has_more, stopped_at } = selection;
    let read = read_each(store, chosen.iter().map(|(id, channel)| blocks::read(store, channel, *id)))?;
    let is_cut = read.len() < chosen.len();
    let list = match channel {
        Some(channel) => MessageList::OfChannel(Messages::of(channel, &read)),
        None => MessageList::AcrossChannels(read),
    };
    // A page that was cut continues after its last message.
    let stopped_at = if is_cut { None } else { stopped_at };
    let page = MessagePage { stopped_at, ..MessagePage::new(list, has_more || is_cut) };
    // No scan of notes: a year of other messages can lie between two chosen ones.
    messages::with_notes(store, page, None)
}

/// Like `selected`, for messages that a read has loaded without their stars.
pub(crate) fn of_messages(store: &Overlay<'_>, chosen: Vec<Message>, has_more: bool) -> Result<MessagePage> {
    let count = chosen.len();
    let read = read_each(store, chosen.into_iter().map(Ok))?;
    let has_more = has_more || read.len() < count;
    messages::with_notes(store, MessagePage::new(MessageList::AcrossChannels(read), has_more), None)
}

/// Adds the stars to messages, up to the byte limit of a page.
fn read_each(store: &Overlay<'_>, mut wanted: impl Iterator<Item = Result<Message>>) -> Result<Vec<Message>> {
    let (mut messages, mut bytes) = (Vec::new(), 0);
    while bytes < PAGE_BYTES_MAX
        && let Some(message) = wanted.next()
    {
        let (message, read) = with_stars(store, message?)?;
        bytes += (message.text.as_str().len() + read).max(SINGLE_BYTES);
        messages.push(message);
    }
    Ok(messages)
}
