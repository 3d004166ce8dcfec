//! The conversations in an answer, and the further pages of a whole one.

use crate::channels::closing::{Closings, ReadClosings};
use crate::channels::reads::ListedConversation;
use crate::inbox::candidates::{self, Candidate};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use crate::unread::heads;
use crate::unread::reads::describe_one;
use serde::{Deserialize, Serialize};

pub(super) const CONVERSATIONS_MAX: usize = PAGE_MAX as usize;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnConversation {
    pub listed: ListedConversation,
    /// `None` without a read position, or for one from before cluster version 12.
    pub read_revision: Option<Timestamp>,
    pub is_closed: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnPage {
    /// By key.
    pub conversations: Vec<OwnConversation>,
    /// The `after` of the next page, if there is one.
    pub next: Option<ChannelName>,
}

impl OwnPage {
    /// The first page of these candidates.
    pub(super) fn of(store: &Overlay<'_>, user: &UserName, all: &[&Candidate]) -> Result<Self, Failure> {
        let shown = &all[..all.len().min(CONVERSATIONS_MAX)];
        let next = if shown.len() < all.len() { shown.last().map(|last| last.channel.clone()) } else { None };

        let has_direct = shown.iter().any(|one| one.channel.is_direct());
        let closings = if has_direct { closings(store, user)? } else { Closings::default() };
        heads::read_ahead(store, shown.iter().map(|one| &one.channel))?;

        let mut conversations = Vec::with_capacity(shown.len());
        for candidate in shown {
            let Some(listed) = describe_one(store, user, candidate)? else { continue };
            let is_closed = closings.hides(&candidate.channel, listed.conversation.newest);
            conversations.push(OwnConversation { listed, read_revision: candidate.read_revision, is_closed });
        }
        Ok(Self { conversations, next })
    }
}

fn closings(store: &Overlay<'_>, user: &UserName) -> Result<Closings, Failure> {
    memo::recall(store.memo(), Fact::Closings, user, || ReadClosings.answer(store, Reader::user(user)))
}

/// A further page of a whole answer to `ReadChanges`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadOwnPage {
    pub user: UserName,
    pub after: ChannelName,
}

impl Read for ReadOwnPage {
    type Output = OwnPage;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<OwnPage, Failure> {
        let Self { user, after } = self;
        let later = candidates::joined(store, user)?.into_iter().filter(|name| name > after);

        let mut all = candidates::named(store, user, later.take(CONVERSATIONS_MAX + 1).collect())?;
        candidates::read_positions(store, user, &mut all)?;
        OwnPage::of(store, user, &Vec::from_iter(&all))
    }
}
