//! Read a user's scheduled messages. Only that user and the operator may.

use super::{Scheduled, all_of, require_known};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Direction;
use crate::table::overlay::{Overlay, decode};
use crate::table::scan;
use crate::types::ids::ScheduledId;
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScheduledPage {
    /// By id, with the notices.
    pub all: Vec<Scheduled>,
    pub has_more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadScheduledPage {
    pub user: UserName,
    pub limit: u32,
    pub after: Option<ScheduledId>,
}

impl Read for ReadScheduledPage {
    type Output = ScheduledPage;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<ScheduledPage, Failure> {
        let range = all_of(&self.user, self.after);
        let (all, has_more) =
            scan::page(store.kv(), &range, (self.limit, Direction::Forward), |key, value| decode(key, value))?;
        Ok(ScheduledPage { all, has_more })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadScheduled {
    pub user: UserName,
    pub id: ScheduledId,
}

impl Read for ReadScheduled {
    type Output = Box<Scheduled>;

    const COST: Cost = Cost::Record;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Box<Scheduled>, Failure> {
        require_known(store, &self.user, self.id).map(Box::new)
    }
}
