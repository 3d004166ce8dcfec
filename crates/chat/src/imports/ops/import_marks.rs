//! Imports the stars and the saved marks of messages that are here already.

use super::{IMPORT_ITEMS_MAX, Imported};
use crate::imports::{self, records, require_imported};
use crate::inbox::marks;
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::Reader;
use crate::request::right::Right;
use crate::stars;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Stored in the log: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ImportedMark {
    Star,
    /// Only for a user who may read the message.
    Saved,
}

/// Each mark arrives once, so one that its user has removed here stays away. Refused if no mark is new.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportMarks {
    pub channel: ChannelName,
    pub kind: ImportedMark,
    /// Each with the time of its message at the source.
    pub marks: Box<[(Timestamp, UserName)]>,
}

impl ImportMarks {
    fn is_new(&self, store: &Overlay<'_>, user: &UserName, id: Timestamp) -> Result<bool> {
        match self.kind {
            ImportedMark::Star => {
                let current = stars::current(store, &self.channel, id)?;
                Ok(!stars::user_list((&self.channel, id)).users(store, &current)?.contains(user))
            }
            ImportedMark::Saved => {
                let may_read = Failure::separate_fatal(Reader::user(user).require_message(store, id))?.is_ok();
                Ok(may_read && !store.has(&records::saved(user, id))?)
            }
        }
    }

    /// Each with the id of its message.
    fn new_marks(&self, store: &Overlay<'_>) -> Result<BTreeSet<(&UserName, Timestamp)>> {
        let mut new = BTreeSet::new();
        for (posted_at, user) in self.marks.iter().take(IMPORT_ITEMS_MAX) {
            if let Some(id) = imports::id_if_kept(store, &self.channel, *posted_at)?
                && !notes::is_deleted(&notes::of(store, &self.channel, id)?)
                && self.is_new(store, user, id)?
            {
                new.insert((user, id));
            }
        }
        Ok(new)
    }
}

impl Operation for ImportMarks {
    type Output = Imported;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// Each mark weighs like a short text, because it writes several records.
    fn text_bytes(&self) -> usize {
        self.marks.len() * 256
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ImportMarks", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let channel = require_imported(store, &self.channel)?;
        require(!self.new_marks(store)?.is_empty(), Refusal::NothingToChange(Timestamp(0)))?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Imported, Failure> {
        let channel = require_imported(context.store, &self.channel)?;
        let mut savers = BTreeSet::new();
        let mut count = 0;
        for (user, id) in self.new_marks(context.store)? {
            match self.kind {
                ImportedMark::Star => {
                    count += u32::from(stars::set(context.store, (&channel, id), user, true)?.is_some())
                }
                ImportedMark::Saved => {
                    marks::set(context.store, id, records::saved(user, id), Some(Vec::new()))?;
                    marks::set_saved(context.store, user, id, true)?;
                    savers.insert(user);
                    count += 1;
                }
            }
        }

        for user in savers {
            context.emit(Change::InboxChanged { user: user.clone() });
        }
        if self.kind == ImportedMark::Star && count > 0 {
            context.emit(Change::MessagesImported { channel });
        }
        Ok(Imported { count })
    }
}
