//! Drafts: one unsent text for each user and conversation or thread, for all of the user's devices.
//!
//! A write names the revision that its device has seen. So a device never replaces a text that it does not know.

use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::events::PersonalList;
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const DRAFTS_MAX: u32 = 200;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DraftLocation {
    pub channel: ChannelName,
    pub thread: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draft {
    pub place: DraftLocation,
    pub text: Text,
    /// The timestamp of its last write.
    pub revision: Timestamp,
    pub saved_at: Timestamp,
}

fn key(user: &UserName, DraftLocation { channel, thread }: &DraftLocation) -> Vec<u8> {
    compose(Family::Draft, &[user.as_str(), channel.as_str()], Some(thread.unwrap_or_default().0))
}

fn all_of(user: &UserName, after: Option<&DraftLocation>) -> KeyRange {
    under(&compose(Family::Draft, &[user.as_str()], None), after.map(|place| key(user, place)))
}

pub(crate) fn count(user: &UserName) -> Count {
    Count::of("drafts", user.as_str())
}

pub(crate) fn remove_all(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    for key in store.pairs(&all_of(user, None))?.into_keys() {
        store.delete(key);
        count(user).add(store, -1)?;
    }
    Ok(())
}

/// Replaces one of the caller's drafts. The timestamp of the operation becomes its revision.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SaveDraft {
    /// Boxed to keep `Action` small.
    pub place: Box<DraftLocation>,
    /// `None` removes the draft, also in a conversation that the caller has left.
    pub text: Option<Text>,
    pub replaces: Option<Timestamp>,
}

impl SaveDraft {
    /// Returns whether there is a draft already.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<bool, Failure> {
        let revision = store.read::<Draft>(&key(user, &self.place))?.map(|draft| draft.revision);
        if revision.is_none() || self.text.is_some() {
            conversations::require_visible(store, &self.place.channel, user)?;
        }
        require(revision == self.replaces || (revision, &self.text) == (None, &None), Refusal::ChangedMeanwhile)?;
        if revision.is_none() && self.text.is_some() {
            count(user).require_below(store, DRAFTS_MAX, Kept::Drafts)?;
        }
        Ok(revision.is_some())
    }
}

impl Operation for SaveDraft {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.place.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.text.as_ref().map_or(0, |text| text.as_str().len())
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SaveDraft", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let user = context.user;
        let was_there = self.check(context.store, user)?;
        let draft = |text| Draft { place: (*self.place).clone(), text, revision: context.at, saved_at: context.wall };
        let record = self.text.clone().map(|text| encode(&draft(text)));
        count(user).add(context.store, i32::from(record.is_some()) - i32::from(was_there))?;
        context.store.set(key(user, &self.place), record);
        context.emit_list(user, PersonalList::Drafts);
        Ok(context.done())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DraftPage {
    /// By location.
    pub drafts: Vec<Draft>,
    pub has_more: bool,
}

/// A page of a user's drafts. Only long texts need a second one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadDrafts {
    pub user: UserName,
    pub after: Option<DraftLocation>,
}

impl Read for ReadDrafts {
    type Output = DraftPage;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<DraftPage, Failure> {
        let range = all_of(&self.user, self.after.as_ref());
        let (drafts, has_more) =
            scan::page(store.kv(), &range, (DRAFTS_MAX, Direction::Forward), |key, value| decode(key, value))?;
        Ok(DraftPage { drafts, has_more })
    }
}

#[cfg(test)]
mod tests;
