//! The one rule for what a caller sees. Every read, write and stream asks it.
//!
//! A member of a conversation sees it. An account with [`Reach::Team`] also sees all public channels. A guest knows only
//! the members of the guest's conversations, and every other account knows all people. An assistant sees what its person
//! sees, within the conversations that the person has chosen. A thing that a caller may not see gets
//! the same refusal as something that does not exist. Nobody sees a deleted channel.
//!
//! Each operation declares in `GUESTS` whether a limited account may use it. That check runs first, so that no other
//! refusal reveals what exists. `tests/cluster/features/reach.rs` tries every endpoint, Slack method, stream and tool.
//!
//! Three places cache the result, and each has a rule that keeps it correct:
//!
//! - The hints that skip the validation of a post are removed by the operation that changes a reach, or makes a channel
//!   read-only.
//! - An event stream reads `ReadVisibility` again after each event about its account. A guest's stream also follows the
//!   members who join and leave.
//! - The search of a limited reader names all of that reader's conversations, so no cursor reveals a match elsewhere.
//!
//! # Known leaks
//!
//! - The cursor of a search without the index can hold the time of a hidden message.
//! - Log positions let a guest count the team's writes.
//! - Without a primary, a gateway cannot distinguish a guest from a member, and shows both the state of the cluster.
//! - On-call problems name a team and its people to all admins, even if its channel is private.

use crate::request::restrictions;
use crate::table::blocks::{self, BlockRef};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::{keys, scan, stamps};
use crate::types::events::ACCOUNTS;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub(crate) fn of(store: &Overlay<'_>, user: &UserName) -> Result<Reach> {
    memo::recall(store.memo(), Fact::Reach, user, || Ok(store.read(&keys::reach(user))?.unwrap_or_default()))
}

pub(crate) fn is_guest(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(of(store, user)? == Reach::Guest)
}

/// All guests, also the disabled ones.
pub(crate) fn guests(store: &Overlay<'_>) -> Result<Vec<UserName>> {
    memo::recall(store.memo(), Fact::Guests, stamps::GUESTS, || {
        let mut guests = Vec::new();
        for (key, value) in store.pairs(&keys::all_reaches())? {
            if decode::<Reach>(&key, &value)? == Reach::Guest {
                guests.push(keys::name_of(&key, 1, UserName::new)?);
            }
        }
        Ok(guests)
    })
}

/// The conversations of a grant, as far as its person may see them. Stored: add new variants at the end.
/// The first two have the bytes of the `None` and `Some` that cluster version 11 stored.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Granted {
    All,
    Only(Vec<ChannelName>),
    /// All public channels, also later ones.
    Public,
}

impl Granted {
    pub(crate) fn covers(&self, store: &Overlay<'_>, key: &ChannelName) -> Result<bool> {
        Ok(match self {
            Self::All => true,
            Self::Only(keys) => keys.contains(key),
            Self::Public => *key != *ACCOUNTS && !restrictions::is_private(store, key)?,
        })
    }

    /// The conversations that the person has chosen one by one. An empty list says nothing about the access.
    pub fn named(&self) -> &[ChannelName] {
        match self {
            Self::Only(names) => names,
            Self::All | Self::Public => &[],
        }
    }
}

/// The caller of a read, or of a write that reads.
#[derive(Clone, Copy)]
pub enum Reader<'a> {
    /// `None` for a caller without a proof, who sees only public channels. No limited account exists in a cluster without accounts.
    User(Option<&'a UserName>),
    /// Sees every conversation, as an export does. The calling code must restrict access.
    Unrestricted,
    /// An assistant of this user, with the conversations of its grant.
    Assistant(&'a UserName, &'a Granted),
}

impl<'a> Reader<'a> {
    pub(crate) fn user(user: &'a UserName) -> Self {
        Self::User(Some(user))
    }

    /// The user, or the person of an assistant.
    pub(crate) fn name(self) -> Option<&'a UserName> {
        match self {
            Self::User(user) => user,
            Self::Assistant(user, _) => Some(user),
            Self::Unrestricted => None,
        }
    }

    /// Whether a grant hides all private conversations.
    pub(crate) fn is_public_only(self) -> bool {
        matches!(self, Self::Assistant(_, Granted::Public))
    }

    /// For a read of the user's own lists, which hold only what the user may see.
    pub(crate) fn is_granted(self, store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
        match self {
            Self::Assistant(_, granted) => granted.covers(store, channel),
            Self::User(_) | Self::Unrestricted => Ok(true),
        }
    }

    pub(crate) fn reach(self, store: &Overlay<'_>) -> Result<Reach> {
        self.name().map_or(Ok(Reach::Team), |user| of(store, user))
    }

    /// Does not check that the conversation exists. Files without a conversation belong to `ACCOUNTS`.
    pub(crate) fn may_see(self, store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
        let user = match self {
            Self::Unrestricted => return Ok(true),
            Self::User(user) => user,
            Self::Assistant(user, _) => Some(user),
        };
        let restriction = restrictions::of(store, channel)?;
        if restriction.deletion.is_some() || !self.is_granted(store, channel)? {
            return Ok(false);
        }

        let is_public = !channel.is_generated() && !restriction.is_private;
        let Some(user) = user else { return Ok(is_public) };
        let is_open = is_public && (of(store, user)? == Reach::Team || *channel == *ACCOUNTS);
        Ok(is_open || store.has(&keys::member(channel, user))?)
    }

    /// The block of a message, if the message exists and the reader may see it. Only a reader of its new channel learns
    /// that it has moved.
    pub(crate) fn require_message(self, store: &Overlay<'_>, id: Timestamp) -> Result<BlockRef, Failure> {
        if let Some(block) = self.visible_block(store, id)? {
            return Ok(block);
        }
        match blocks::moved_to(store, id)? {
            Some(to) if self.visible_block(store, to)?.is_some() => Err(Refusal::MessageMoved { id, to }.into()),
            Some(_) | None => Err(Refusal::MessageNotFound(id).into()),
        }
    }

    fn visible_block(self, store: &Overlay<'_>, id: Timestamp) -> Result<Option<BlockRef>> {
        let Some(block) = blocks::find_block(store, id)? else { return Ok(None) };
        Ok(self.may_see(store, &block.channel)?.then_some(block))
    }

    /// All conversations that the reader sees, by key. `None` if the reader also sees all public channels.
    pub(crate) fn limited_to(self, store: &Overlay<'_>) -> Result<Option<Vec<ChannelName>>> {
        match self {
            Self::User(Some(user)) if of(store, user)? != Reach::Team => conversations(store, user).map(Some),
            Self::User(_) | Self::Unrestricted => Ok(None),
            Self::Assistant(user, Granted::All | Granted::Public) => {
                let own = Self::user(user).limited_to(store)?;
                own.map(|own| scan::filtered(own, |channel| self.is_granted(store, channel))).transpose()
            }
            Self::Assistant(_, Granted::Only(granted)) => {
                scan::filtered(granted.clone(), |channel| self.may_see(store, channel)).map(Some)
            }
        }
    }

    /// All people whom the reader knows. `None` if the reader knows everybody.
    pub(crate) fn known_people(self, store: &Overlay<'_>) -> Result<Option<BTreeSet<UserName>>> {
        let Some(guest) = self.as_guest(store)? else { return Ok(None) };
        let mut people = BTreeSet::from([guest.clone()]);
        for channel in undeleted_conversations(store, guest)? {
            people.extend(scan::all(store.kv(), &keys::members(&channel, None), |key, _| keys::member_of(key))?);
        }
        Ok(Some(people))
    }

    /// Does not check that the account exists. Unlike `known_people`, it also sees the changes of the current entry.
    pub(crate) fn knows(self, store: &Overlay<'_>, other: &UserName) -> Result<bool> {
        let Some(guest) = self.as_guest(store)?.filter(|guest| *guest != other) else { return Ok(true) };
        for channel in undeleted_conversations(store, guest)? {
            if store.has(&keys::member(&channel, other))? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn as_guest(self, store: &Overlay<'_>) -> Result<Option<&'a UserName>> {
        let Some(user) = self.name() else { return Ok(None) };
        Ok(is_guest(store, user)?.then_some(user))
    }
}

pub(crate) fn undeleted_conversations(store: &Overlay<'_>, user: &UserName) -> Result<Vec<ChannelName>> {
    scan::filtered(conversations(store, user)?, |channel| Ok(!restrictions::is_deleted(store, channel)?))
}

/// The conversations in a user's list, by key. A deleted channel stays in it until it is erased.
pub(crate) fn conversations(store: &Overlay<'_>, user: &UserName) -> Result<Vec<ChannelName>> {
    memo::recall(store.memo(), Fact::Joined, user, || {
        store.pairs(&keys::all_joined(user))?.keys().map(|key| keys::name_of(key, 2, ChannelName::new)).collect()
    })
}
