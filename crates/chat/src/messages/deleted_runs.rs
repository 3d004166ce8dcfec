//! Finds the end of a run of deleted messages, so that a list without them need not read each one.

use crate::channels;
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::scan::{self, stop_if};
use crate::table::{blocks, keys, notes};
use crate::threads::deleted::living_replies;
use crate::types::model::Page;
use crate::types::names::ChannelName;
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A read examines this many messages at once, and stops after `STEPS_MAX` steps.
const STEP: usize = 200;
const STEPS_MAX: usize = 25;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedRun {
    /// The read's `after` if no deleted message follows it.
    pub last: Timestamp,
}

/// The deleted messages that follow `after` in a list. One with living replies ends the run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadDeletedRun {
    pub channel: ChannelName,
    /// With a thread, the list is that of its replies. Without, it is the channel without its hidden replies.
    pub thread: Option<Timestamp>,
    pub after: Timestamp,
    pub ascending: bool,
}

impl ReadDeletedRun {
    fn next_ids(&self, store: &Overlay<'_>, after: Timestamp) -> Result<Vec<Timestamp>> {
        let page = Page { limit: STEP as u32, before: None, after: None, ascending: self.ascending }.beyond(after);
        if let Some(thread) = self.thread {
            let replies = keys::replies(&self.channel, thread, &page);
            return scan::take(store.kv(), &replies, (STEP, keys::direction(&page)), |key, _| keys::id_of(key));
        }

        let mut ids = Vec::new();
        blocks::walk(store.kv(), &self.channel, &page, &mut |(id, ..), _| {
            ids.push(id);
            stop_if(ids.len() == STEP)
        })?;
        Ok(ids)
    }

    fn is_skipped(&self, own: &[Note]) -> bool {
        let is_hidden = self.thread.is_none() && notes::thread(own).is_some_and(|(_, is_shown)| !is_shown);
        is_hidden || (notes::is_deleted(own) && living_replies(own).is_none_or(|(count, _)| count == 0))
    }

    fn last(&self, store: &Overlay<'_>) -> Result<Timestamp> {
        let mut last = self.after;
        for _ in 0..STEPS_MAX {
            let ids = self.next_ids(store, last)?;
            let all = scan::of_messages::<Vec<Note>>(store.kv(), &ids, |id| keys::notes(&self.channel, id))?;
            let count = all.iter().take_while(|own| own.as_deref().is_some_and(|own| self.is_skipped(own))).count();

            last = ids[..count].last().copied().unwrap_or(last);
            if count < STEP {
                break;
            }
        }
        Ok(last)
    }
}

impl Read for ReadDeletedRun {
    type Output = DeletedRun;

    const COST: Cost = Cost::Page;

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<DeletedRun, Failure> {
        channels::require_visible(store, reader, &self.channel)?;
        let name = format!("{}\0{self:?}", self.channel);
        Ok(DeletedRun { last: memo::recall(store.memo(), Fact::DeletedRun, name.as_str(), || self.last(store))? })
    }
}
