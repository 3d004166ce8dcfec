//! Reads messages with their stars, one by one or as pages. A page is limited both in items and in bytes.
//!
//! The cost of a page does not grow with its channel.

use crate::messages::answers::{MessageList, MessagePage};
use crate::request::read::Selection;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::scan::{self, Capacity, stop_if};
use crate::table::{blocks, keys};
use crate::threads::HiddenReplies;
use crate::types::model::{Message, PAGE_BYTES_MAX, Page};
use crate::types::names::{ChannelName, Text};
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
    has_more |= add_stars(store, &mut shown, &ids)?;
    with_notes_of(store, MessagePage::new(MessageList::OfChannel(shown), has_more), channel, &ids)
}

/// `ids` may go on beyond the end of the page.
fn with_notes_of(
    store: &Overlay<'_>,
    page: MessagePage,
    channel: &ChannelName,
    ids: &[Timestamp],
) -> Result<MessagePage> {
    let ids = &ids[..page.messages.len()];
    let notes = scan::of_messages(store.kv(), ids, |id| keys::notes(channel, id))?;
    let known = ids.iter().zip(notes).filter_map(|(id, notes)| Some((*id, notes?))).collect();
    messages::with_notes(store, page, Some(known))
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

/// Returns whether the stars exceed the byte limit, so that the page was truncated. Its first message always stays.
fn add_stars(store: &Overlay<'_>, shown: &mut Messages, ids: &[Timestamp]) -> Result<bool> {
    let (channel, mut bytes) = (shown.channel().clone(), 0);
    for (id, names) in ids.iter().zip(stars::names_of_each(store, &channel, ids)?) {
        let (users, read) = names?;
        bytes += read;
        if bytes > PAGE_BYTES_MAX && !users.is_empty() && ids.first() != Some(id) {
            shown.cut_at(*id);
            return Ok(true);
        }
        shown.star(*id, users);
    }
    Ok(false)
}

/// The page of the messages that a read has chosen, as far as they fit.
pub(crate) fn selected(store: &Overlay<'_>, selection: Selection) -> Result<MessagePage> {
    let Selection { channel, messages: chosen, has_more, stopped_at } = selection;
    let page = |list: MessageList| {
        // A page that was cut continues after its last message.
        let is_cut = list.len() < chosen.len();
        MessagePage { stopped_at: if is_cut { None } else { stopped_at }, ..MessagePage::new(list, has_more || is_cut) }
    };

    let Some(channel) = channel else {
        let read = fitting(chosen.iter().map(|(id, channel)| with_stars(store, blocks::read(store, channel, *id)?)))?;
        return messages::with_notes(store, page(MessageList::AcrossChannels(read)), None);
    };

    let ids = Vec::from_iter(chosen.iter().map(|(id, _)| *id).take(PAGE_BYTES_MAX / SINGLE_BYTES));
    let both = blocks::read_each(store, &channel, &ids)?.into_iter().zip(stars::names_of_each(store, &channel, &ids)?);
    let read = fitting(
        both.map(|(message, names)| names.map(|(starred_by, bytes)| (Message { starred_by, ..message }, bytes))),
    )?;
    with_notes_of(store, page(MessageList::OfChannel(Messages::of(channel.clone(), &read))), &channel, &ids)
}

/// Like `selected`, for messages that a read has loaded without their stars.
pub(crate) fn of_messages(store: &Overlay<'_>, chosen: Vec<Message>, has_more: bool) -> Result<MessagePage> {
    let count = chosen.len();
    let read = fitting(chosen.into_iter().map(|message| with_stars(store, message)))?;
    let has_more = has_more || read.len() < count;
    messages::with_notes(store, MessagePage::new(MessageList::AcrossChannels(read), has_more), None)
}

/// Takes messages up to the byte limit of a page. Each comes with the bytes that were read for its stars.
fn fitting(mut wanted: impl Iterator<Item = Result<(Message, usize)>>) -> Result<Vec<Message>> {
    let (mut messages, mut bytes) = (Vec::new(), 0);
    while bytes < PAGE_BYTES_MAX
        && let Some(message) = wanted.next()
    {
        let (message, read) = message?;
        bytes += (message.text.as_str().len() + read).max(SINGLE_BYTES);
        messages.push(message);
    }
    Ok(messages)
}
