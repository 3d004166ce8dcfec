//! The small lists that a page needs at its start. They have no stamps, because some depend on other users' messages.

use crate::calls::reads::{Calls, ReadCalls};
use crate::drafts::{self, DraftPage, ReadDrafts};
use crate::inbox::reminders::{LaterMarks, ReadLaterMarks};
use crate::later;
use crate::later::reads::{ReadScheduledPage, ScheduledPage};
use crate::request::read::{Read, Reader};
use crate::sidebar::{ReadSidebar, Sidebar};
use crate::table::failure::Failure;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};

const LIST_BYTES_MAX: usize = 64 << 10;
/// The usual page of the list's own route.
const SCHEDULED_MAX: u32 = 100;

/// `None` for a list that is too long, and needs its own read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SmallLists {
    pub sidebar: Option<Sidebar>,
    pub later: Option<LaterMarks>,
    pub scheduled: Option<ScheduledPage>,
    pub drafts: Option<DraftPage>,
    pub calls: Option<Calls>,
}

impl SmallLists {
    pub(super) fn of(store: &Overlay<'_>, reader: Reader<'_>, user: &UserName) -> Result<Self, Failure> {
        // The lookup of a length costs less than the scan of an empty list.
        let scheduled = if later::count(user).get(store)? == 0 {
            ScheduledPage::default()
        } else {
            ReadScheduledPage { user: user.clone(), limit: SCHEDULED_MAX, after: None }.answer(store, reader)?
        };
        let drafts = if drafts::count(user).get(store)? == 0 {
            DraftPage::default()
        } else {
            ReadDrafts { user: user.clone(), after: None }.answer(store, reader)?
        };

        Ok(Self {
            sidebar: if_small(ReadSidebar { user: user.clone() }.answer(store, reader)?),
            later: if_small(ReadLaterMarks { user: user.clone() }.answer(store, reader)?),
            scheduled: if_small(scheduled).filter(|page| !page.has_more),
            drafts: if_small(drafts).filter(|page| !page.has_more),
            calls: if_small(ReadCalls.answer(store, reader)?),
        })
    }
}

fn if_small<T: Serialize>(list: T) -> Option<T> {
    (encode(&list).len() <= LIST_BYTES_MAX).then_some(list)
}
