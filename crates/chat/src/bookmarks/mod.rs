//! The links at the top of a conversation. Everybody who may post there changes them, except for guests.
//!
//! They are one record, and name no author. The attribute `BookmarkedAt` tells clients whether to read it, so lists of
//! conversations stay small. The server never fetches an address.

use crate::channels::{self, conversations};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::Change;
use crate::types::ids::BookmarkId;
use crate::types::names::{BOOKMARK_BYTES_MAX, BookmarkUrl, ChannelName, Label, UserName};
use crate::types::refusal::{Kept, Refusal};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const BOOKMARKS_MAX: usize = 30;

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub struct Bookmark;

    Id(id: BookmarkId),
    Title(title: Label),
    Url(url: BookmarkUrl),
}

pub(crate) fn of(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<Bookmark>> {
    Ok(store.read(&keys::bookmarks(channel))?.unwrap_or_default())
}

pub(crate) fn put(context: &mut Context<'_, '_, '_>, channel: &ChannelName, all: &[Bookmark]) -> Result<()> {
    let mut attributes = conversations::attributes(context.store, channel)?;
    attributes.bookmarked_at = (!all.is_empty()).then_some(context.at);

    context.store.set(keys::bookmarks(channel), (!all.is_empty()).then(|| encode(&all)));
    conversations::put_attributes(context.store, channel, &attributes);
    Ok(())
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum BookmarkChange {
    Add {
        title: Label,
        url: BookmarkUrl,
    },
    /// `None` keeps a value.
    Edit {
        id: BookmarkId,
        title: Option<Label>,
        url: Option<BookmarkUrl>,
    },
    Remove(BookmarkId),
}

/// The timestamp of an addition is the id of its bookmark.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeBookmarks {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub change: Box<BookmarkChange>,
}

impl ChangeBookmarks {
    /// The list after the change.
    fn changed(&self, store: &Overlay<'_>, user: &UserName, new_id: BookmarkId) -> Result<Vec<Bookmark>, Failure> {
        conversations::require_writable(store, &self.channel, user)?;
        conversations::check_read_only(store, &self.channel, user)?;

        let mut all = of(store, &self.channel)?;
        match (*self.change).clone() {
            BookmarkChange::Add { title, url } => {
                require(all.len() < BOOKMARKS_MAX, Refusal::TooManyKept(Kept::Bookmarks))?;
                all.push(Bookmark { id: new_id, title, url });
            }
            BookmarkChange::Edit { id, title, url } => {
                let one = all.iter_mut().find(|one| one.id == id).ok_or(Refusal::BookmarkNotFound(id))?;
                one.title = title.unwrap_or_else(|| one.title.clone());
                one.url = url.unwrap_or_else(|| one.url.clone());
            }
            BookmarkChange::Remove(id) => {
                let index = all.iter().position(|one| one.id == id).ok_or(Refusal::BookmarkNotFound(id))?;
                all.remove(index);
            }
        }
        Ok(all)
    }
}

impl Operation for ChangeBookmarks {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeBookmarks", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    /// Each change writes the whole list.
    fn text_bytes(&self) -> usize {
        BOOKMARKS_MAX * BOOKMARK_BYTES_MAX
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.changed(store, user, BookmarkId(Timestamp(0)))?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        let all = self.changed(context.store, context.user, BookmarkId(context.at))?;
        put(context, &self.channel, &all)?;
        context.emit(Change::ChannelChanged { channel: self.channel.clone() });
        Ok(context.done())
    }
}

/// The bookmarks of a conversation, the oldest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadBookmarks {
    pub channel: ChannelName,
}

impl Read for ReadBookmarks {
    type Output = Vec<Bookmark>;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<Bookmark>, Failure> {
        channels::require_visible(store, reader, &self.channel)?;
        Ok(of(store, &self.channel)?)
    }
}

#[cfg(test)]
mod tests;
