//! Imports the purpose and the bookmarks of a conversation. The usual operations refuse a private or archived one.

use crate::bookmarks::{self, BOOKMARKS_MAX, Bookmark};
use crate::channels::conversations;
use crate::imports::ops::Imported;
use crate::imports::{records, require_imported};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::ids::BookmarkId;
use crate::types::names::{BOOKMARK_BYTES_MAX, BookmarkUrl, ChannelName, Label, Purpose, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportedDescription {
    pub purpose: Option<Purpose>,
    pub bookmarks: Vec<(Label, BookmarkUrl)>,
}

/// Replaces nothing that people have set here. A description arrives once, so the parts that they remove stay away.
///
/// Returns the number of bookmarks that have found no place.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportDescription {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub description: Box<ImportedDescription>,
}

impl Operation for ImportDescription {
    type Output = Imported;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.description.bookmarks.len() * BOOKMARK_BYTES_MAX
    }

    fn id_count(&self) -> u64 {
        self.description.bookmarks.len().clamp(1, BOOKMARKS_MAX) as u64
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ImportDescription", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let channel = require_imported(store, &self.channel)?;
        require(!store.has(&records::described(&channel))?, Refusal::NothingToChange(Timestamp(0)))?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Imported, Failure> {
        context.require_newest()?;
        let channel = self.validate(context.store, context.user)?;
        context.store.put(records::described(&channel), Vec::new());

        let mut attributes = conversations::attributes(context.store, &channel)?;
        if attributes.purpose.is_none() {
            attributes.purpose.clone_from(&self.description.purpose);
            conversations::put_attributes(context.store, &channel, &attributes);
        }

        let mut all = bookmarks::of(context.store, &channel)?;
        let mut id = Timestamp(context.at.0.saturating_sub(self.id_count()));
        let mut count = 0;
        for (title, url) in &self.description.bookmarks {
            if all.iter().any(|known| known.url == *url) {
                continue;
            }
            if all.len() < BOOKMARKS_MAX {
                id = Timestamp(id.0 + 1);
                all.push(Bookmark { id: BookmarkId(id), title: title.clone(), url: url.clone() });
            } else {
                count += 1;
            }
        }

        bookmarks::put(context, &channel, &all)?;
        context.emit(Change::ChannelChanged { channel });
        Ok(Imported { count })
    }
}
