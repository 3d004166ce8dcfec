//! The team's custom emoji. Texts and reactions hold only names, so older messages show an emoji from the moment of its adding.
//!
//! The store does not know the standard names, because their table changes between releases. The gateway checks them.

use crate::accounts;
use crate::accounts::pictures::Picture;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, decode, encode};
use crate::table::scan;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Emoji, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::PeopleRefusal;
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const EMOJI_MAX: u32 = 5_000;
/// Admins and operators have only the team's limit.
const OF_MEMBER_MAX: u32 = 500;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CustomEmoji {
    pub name: Emoji,
    /// A standard emoji, or a custom one that has a picture.
    pub alias_of: Option<Emoji>,
    /// `None` in the answer for a guest who does not know that user.
    pub added_by: Option<UserName>,
    pub added_at: Timestamp,
}

fn key(name: &Emoji) -> Vec<u8> {
    compose(Family::Emoji, &[name.as_str()], None)
}

fn picture_key(name: &Emoji) -> Vec<u8> {
    compose(Family::EmojiPicture, &[name.as_str()], None)
}

fn all() -> KeyRange {
    under(&compose(Family::Emoji, &[], None), None)
}

fn count() -> Count {
    Count::of("emoji", "")
}

/// The emoji that a user has added, less those that were removed. Changes before cluster version 12 do not count.
fn count_of(user: &UserName) -> Count {
    Count::of("emoji", user.as_str())
}

fn add_to_counts(context: &mut Context<'_, '_, '_>, emoji: &CustomEmoji, change: i32) -> Result<()> {
    if !context.replays(OldRule::NoUserQuotas)
        && let Some(user) = &emoji.added_by
    {
        count_of(user).add(context.store, change)?;
    }
    count().add(context.store, change)
}

fn require_known(store: &Overlay<'_>, name: &Emoji) -> Result<CustomEmoji, Failure> {
    Ok(store.read(&key(name))?.ok_or_else(|| Refusal::EmojiNotFound(name.clone()))?)
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum EmojiChange {
    /// The gateway limits the picture.
    Add(Picture),
    AliasOfCustom(Emoji),
    AliasOfStandard(Emoji),
    /// For the user who has added it, and for admins. Its aliases go with it.
    Remove,
}

/// Guests change no emoji.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangeEmoji {
    pub name: Emoji,
    /// Boxed to keep `Action` small.
    pub change: Box<EmojiChange>,
}

impl ChangeEmoji {
    /// The emoji that a new alias stands for.
    fn target(&self, store: &Overlay<'_>) -> Result<Option<Emoji>, Failure> {
        Ok(match &*self.change {
            EmojiChange::AliasOfCustom(of) => require_known(store, of)?.alias_of.or_else(|| Some(of.clone())),
            EmojiChange::AliasOfStandard(of) => Some(of.clone()),
            EmojiChange::Add(_) | EmojiChange::Remove => None,
        })
    }

    fn remove(&self, context: &mut Context<'_, '_, '_>) -> Result<()> {
        for (key, value) in context.store.pairs(&all())? {
            let one: CustomEmoji = decode(&key, &value)?;
            if one.name == self.name || one.alias_of.as_ref() == Some(&self.name) {
                context.store.delete(key);
                add_to_counts(context, &one, -1)?;
            }
        }
        context.store.delete(picture_key(&self.name));
        Ok(())
    }
}

impl Operation for ChangeEmoji {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsFileIf(|emoji| matches!(*emoji.change, EmojiChange::Add(_)));
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        if let EmojiChange::Add(picture) = &*self.change { picture.content.0.len() } else { 0 }
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangeEmoji", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        require(!reach::is_guest(store, user)?, PeopleRefusal::Restricted.into())?;
        if *self.change == EmojiChange::Remove {
            let is_own = require_known(store, &self.name)?.added_by.as_ref() == Some(user);
            require(is_own || *user == UserName::operator() || accounts::is_admin(store, user)?, Refusal::AdminNeeded)?;
        } else {
            require(!store.has(&key(&self.name))?, Refusal::EmojiTaken(self.name.clone()))?;
            self.target(store)?;
            count().require_below(store, EMOJI_MAX, Kept::Emoji)?;
            if *user != UserName::operator() && !accounts::may_manage(store, user)? {
                count_of(user).require_below(store, OF_MEMBER_MAX, Kept::OwnEmoji)?;
            }
        }
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        if let EmojiChange::Add(picture) = &*self.change {
            context.store.put(picture_key(&self.name), encode(picture));
        }
        if *self.change == EmojiChange::Remove {
            self.remove(context)?;
        } else {
            let alias_of = self.target(context.store)?;
            let added_by = Some(context.user.clone());
            let added = CustomEmoji { name: self.name.clone(), alias_of, added_by, added_at: context.at };
            context.store.put(key(&self.name), encode(&added));
            add_to_counts(context, &added, 1)?;
        }
        context.emit(Change::EmojiChanged);
        Ok(context.done())
    }
}

/// All custom emoji, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadEmoji;

impl Read for ReadEmoji {
    type Output = Vec<CustomEmoji>;

    const COST: Cost = Cost::Scan;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Vec<CustomEmoji>, Failure> {
        let mut all: Vec<CustomEmoji> = scan::all(store.kv(), &all(), |key, value| decode(key, value))?;
        if let Some(known) = reader.known_people(store)? {
            for one in &mut all {
                one.added_by.take_if(|user| !known.contains(user));
            }
        }
        Ok(all)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadEmojiPicture {
    pub name: Emoji,
}

impl Read for ReadEmojiPicture {
    type Output = Picture;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Picture, Failure> {
        Ok(store.read(&picture_key(&self.name))?.ok_or_else(|| Refusal::EmojiNotFound(self.name.clone()))?)
    }
}

#[cfg(test)]
mod tests;
