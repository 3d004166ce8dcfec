//! The copy that a forwarding message carries. It mentions nobody.

use crate::request::context::Context;
use crate::request::read::Reader;
use crate::request::restrictions;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, decode, encode};
use crate::table::{blocks, notes};
use crate::types::names::{Text, UserName};
use crate::types::notes::{Forward, Note};
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The text of a forward without a comment. No text may be empty, and older clients show this one. Log entries depend on it.
pub const NO_COMMENT: &str = "Forwarded message";

/// Names a text in the log without its words.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TextHash([u8; 32]);

impl TextHash {
    pub fn of(text: &str) -> Self {
        Self(*blake3::hash(text.as_bytes()).as_bytes())
    }
}

pub(crate) fn key(id: Timestamp) -> Vec<u8> {
    compose(Family::Forward, &[], Some(id.0))
}

/// The id of the message whose copy of a text of `author` this pair of the store holds.
pub fn forward_in(stored_key: &[u8], value: &[u8], author: &UserName) -> Result<Option<Timestamp>> {
    let Some(id) = stored_key.last_chunk().map(|id| Timestamp(u64::from_be_bytes(*id))) else { return Ok(None) };
    if stored_key.first() != Some(&b'G') || stored_key != key(id) {
        return Ok(None);
    }
    Ok((decode::<Forward>(stored_key, value)?.user == *author).then_some(id))
}

/// Stores the copy for the caller's new message.
pub(super) fn put(context: &mut Context<'_, '_, '_>, mut copy: Forward) {
    // The bot repeats any text as a reminder, and people trust its name.
    if !context.replays(OldRule::ForwardNamesOwnBot) && copy.user == UserName::own_bot() {
        copy.user = context.user.clone();
    }
    context.store.put(key(context.at), encode(&copy));
}

pub(super) fn stored(store: &Overlay<'_>, id: Timestamp) -> Result<Forward> {
    store.read(&key(id))?.ok_or_else(|| damaged(&key(id), "the copy of a forwarded message is missing"))
}

/// Takes the channel out of a message's copy, unless the reader may see that channel.
pub(crate) fn hide_source(store: &Overlay<'_>, reader: Reader<'_>, notes: &mut [Note]) -> Result<()> {
    for note in notes {
        if let Note::Forward(copy) = note
            && let Some(channel) = &copy.channel
            && !reader.may_see(store, channel)?
        {
            copy.channel = None;
        }
    }
    Ok(())
}

/// A message's text as search sees it: followed by the copy, if the message has one.
pub(crate) fn with_copy<'t>(store: &Overlay<'_>, id: Timestamp, text: &'t str, notes: &[Note]) -> Result<Cow<'t, str>> {
    if !notes.contains(&Note::HasForward) {
        return Ok(text.into());
    }
    Ok([text, stored(store, id)?.text.as_str()].join("\n\n").into())
}

/// A copy holds no other copy, so the inner one becomes a quote. Its end is cut if both are too long.
fn with_quote(comment: Text, inner: &Forward) -> Text {
    let both = format!("{comment}\n> @{}: {}", inner.user, inner.text.as_str().replace('\n', "\n> "));
    Text::cut(&both).unwrap_or(comment)
}

/// Copies a message that the user may read. A forward without a comment passes its own copy on.
pub(super) fn copy(
    store: &Overlay<'_>,
    user: &UserName,
    id: Timestamp,
    seen: Option<TextHash>,
) -> Result<Forward, Failure> {
    let block = Reader::user(user).require_message(store, id)?;
    let notes = notes::of(store, &block.channel, id)?;
    require(!notes::is_deleted(&notes), Refusal::MessageDeleted(id))?;
    let message = blocks::read_at(store, &block, id)?;
    require(seen.is_none_or(|seen| seen == TextHash::of(message.text.as_str())), Refusal::SourceChanged(id))?;

    let text = match notes.contains(&Note::HasForward).then(|| stored(store, id)).transpose()? {
        Some(inner) if message.text.as_str() == NO_COMMENT => return Ok(inner),
        Some(inner) => with_quote(message.text, &inner),
        None => message.text,
    };
    Ok(Forward {
        id,
        channel: (!restrictions::is_private(store, &message.channel)?).then_some(message.channel),
        user: message.user,
        posted_at: notes::posted_at(id, &notes),
        text,
        file_count: notes::files(&notes).len().try_into().unwrap_or(u32::MAX),
    })
}
