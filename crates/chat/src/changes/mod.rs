//! Incremental sync: reads a user's conversations and inbox, and leaves out what the caller already has.
//!
//! A returning client needs the state of hundreds of conversations, few of which have changed. It sends the `since` of
//! its last response and gets a *difference*. The old response merged with the difference always equals the full
//! response. In any doubt, the response is full.
//!
//! # Stamps
//!
//! Each data node counts its writes, and *stamps* the affected parts of the store with that count (`stamping.rs`).
//! Stamps live only in memory, so a post writes no extra record. A stamp later than the `since` has this effect:
//!
//! | part | of | the next response has |
//! | --- | --- | --- |
//! | activity | a conversation | that conversation, with all its inbox items |
//! | positions | a user | the conversations whose read position has a higher revision |
//! | marks | a user | the full inbox, and the conversations with an unread mention |
//! | access | a user | the full state |
//! | person | a user | that username among the stale profiles |
//! | groups | the team | the groups, unless the `since` has their hash |
//!
//! Other parts serve only the memo (`table/memo.rs`). Pairs of a user and a conversation have no stamp, because they
//! would fill any table of a fixed size.
//!
//! # Differences
//!
//! A `since` holds the write count of its snapshot, the highest revision of the user's read positions, a hash of the
//! groups, and a hash of the user and a random number of the process. A log position would not do, because two restores
//! of one backup reuse the same positions. The price is one full response for each client after a failover.
//!
//! Inbox items outside the user's conversations come with every response, because a mention can arrive in any public
//! channel. More than 1,000 changed conversations give a full response. An inbox that a limit has truncated is full,
//! and so is the next one.
//!
//! The simulator merges differences after every entry of long histories, and compares the result with a full response
//! (`crates/sim/src/browsers.rs`). Run these tests with `cargo test --workspace --lib merged_changes`.

mod conversations;
mod lists;
mod since;
mod stamping;

pub use conversations::{OwnConversation, OwnPage, ReadOwnPage};
pub use lists::SmallLists;
pub use since::Since;
pub use stamping::stamp;

use crate::groups::reads::{FoundGroup, ReadGroups};
use crate::inbox::candidates::{self, Candidate};
use crate::inbox::reads::Summary;
use crate::request::reach;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::{Overlay, encode};
use crate::table::stamps::{GROUPS, Part};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use conversations::CONVERSATIONS_MAX;
use serde::{Deserialize, Serialize};
use since::Base;
use xxhash_rust::xxh3::xxh3_64;

/// How much of the caller's copy an answer replaces.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Extent {
    Whole,
    /// The conversations in the answer, and the whole inbox.
    WholeInbox,
    /// The conversations in the answer, their items, and the items outside the user's list. The levels stay.
    Difference,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unread {
    pub since: Since,
    pub extent: Extent,
    /// Only a whole answer has further pages.
    pub page: OwnPage,
    pub inbox: Summary,
}

impl Unread {
    fn whole(store: &Overlay<'_>, user: &UserName) -> Result<Self, Failure> {
        let mut all = candidates::all(store, user)?;
        candidates::read_positions(store, user, &mut all)?;

        let page = OwnPage::of(store, user, &Vec::from_iter(all.iter().filter(|one| one.is_joined)))?;
        let inbox = Summary::of(store, user, &all)?;
        let since = Since::now(store, user, highest_revision(&all), inbox.has_more);
        Ok(Self { since, extent: Extent::Whole, page, inbox })
    }

    /// `None` if the answer must be whole.
    fn after(store: &Overlay<'_>, user: &UserName, base: &Base<'_>) -> Result<Option<Self>, Failure> {
        if base.has_changed(Part::Access, user.as_str()) {
            return Ok(None);
        }
        let has_marked = base.has_changed(Part::Marks, user.as_str());
        // Conversations share the limits of an inbox, so reading one can uncover the items of another.
        let extent = if has_marked || base.since.is_cut { Extent::WholeInbox } else { Extent::Difference };

        let mut all = candidates::all(store, user)?;
        let mut unchanged = Vec::new();
        if extent == Extent::Difference && !base.has_changed(Part::Positions, user.as_str()) {
            unchanged.extend(all.extract_if(.., |one| one.is_joined && !base.is_active(one)));
        }
        candidates::read_positions(store, user, &mut all)?;
        let read_revision = highest_revision(&all).max(base.since.read_revision);

        // The number of unread mentions depends on the user's positions in threads.
        let has_changed =
            |one: &Candidate| base.is_active(one) || base.has_moved(one) || (has_marked && one.has_later_mention());
        if extent == Extent::Difference {
            unchanged.extend(all.extract_if(.., |one| one.is_joined && !has_changed(one)));
        }

        let changed = Vec::from_iter(all.iter().filter(|one| one.is_joined && has_changed(one)));
        let Some(page) = complete_page(store, user, &changed)? else { return Ok(None) };

        let mut inbox = Summary::of(store, user, &all)?;
        if extent == Extent::Difference {
            if inbox.has_more {
                return Ok(None);
            }
            leave_out(&mut inbox, unchanged);
        }
        Ok(Some(Self { since: Since::now(store, user, read_revision, inbox.has_more), extent, page, inbox }))
    }
}

fn highest_revision(all: &[Candidate]) -> Option<Timestamp> {
    all.iter().filter_map(|one| one.read_revision).max()
}

/// `None` if they need several pages, or if one of them was removed.
fn complete_page(store: &Overlay<'_>, user: &UserName, changed: &[&Candidate]) -> Result<Option<OwnPage>, Failure> {
    if changed.len() > CONVERSATIONS_MAX {
        return Ok(None);
    }

    let page = OwnPage::of(store, user, changed)?;
    Ok((page.conversations.len() == changed.len()).then_some(page))
}

/// Removes the parts that the caller keeps: the levels, and the pending mentions and reminders of these conversations.
fn leave_out(inbox: &mut Summary, mut unchanged: Vec<Candidate>) {
    unchanged.sort_by(|one, other| one.channel.cmp(&other.channel));
    inbox.items.retain(|item| unchanged.binary_search_by(|one| one.channel.cmp(&item.channel)).is_err());
    inbox.levels.clear();
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnChanges {
    pub unread: Unread,
    /// `None` if they are unchanged.
    pub groups: Option<Vec<FoundGroup>>,
    /// Those of `ReadChanges::people` whose profile may have changed.
    pub stale_people: Vec<UserName>,
    pub lists: Option<SmallLists>,
}

/// An assistant may not send it, because grants have no stamps.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadChanges {
    pub user: UserName,
    /// Boxed to keep `Query` small.
    pub since: Option<Box<Since>>,
    pub has_lists: bool,
    /// The profiles that the caller has read after the answer `people_since`.
    pub people: Vec<UserName>,
    pub people_since: Option<Box<Since>>,
}

impl ReadChanges {
    /// Without lists and people.
    pub fn of(user: UserName, since: Option<Since>) -> Self {
        Self { user, since: since.map(Box::new), has_lists: false, people: Vec::new(), people_since: None }
    }

    /// A guest gets all back. Stamps would reveal strangers, and would miss people whom the guest no longer knows.
    fn stale_people(&self, store: &Overlay<'_>) -> Result<Vec<UserName>, Failure> {
        let mut stale = self.people.clone();
        if let Some(base) = Base::of(store, &self.user, self.people_since.as_deref())
            && !reach::is_guest(store, &self.user)?
        {
            stale.retain(|person| base.has_changed(Part::Person, person.as_str()));
        }
        Ok(stale)
    }
}

impl Read for ReadChanges {
    type Output = Box<OwnChanges>;

    /// An opening page waits for it, so it does not yield as other inboxes do.
    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let user = &self.user;
        let base = Base::of(store, user, self.since.as_deref());
        let mut unread = if let Some(base) = &base
            && let Some(difference) = Unread::after(store, user, base)?
        {
            difference
        } else {
            Unread::whole(store, user)?
        };

        let may_differ =
            unread.extent == Extent::Whole || base.is_some_and(|base| base.has_changed(Part::Team, GROUPS));
        let groups = if may_differ { Some(ReadGroups::All.answer(store, reader)?) } else { None };
        // A team may have thousands of groups, and after a failover everybody gets a whole answer.
        let known = self.since.as_ref().map(|since| since.groups);
        let hash = groups.as_ref().map(|groups| xxh3_64(&encode(groups)).to_le_bytes());
        // Without a memo, a `Since` holds nowhere.
        if store.memo().is_some() {
            unread.since.groups = hash.or(known).unwrap_or_default();
        }
        let groups = if hash == known { None } else { groups };

        let lists = if self.has_lists { Some(SmallLists::of(store, reader, user)?) } else { None };
        Ok(Box::new(OwnChanges { unread, groups, stale_people: self.stale_people(store)?, lists }))
    }
}

#[cfg(test)]
mod tests;
