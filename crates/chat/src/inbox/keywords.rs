//! Keywords. A message with a user's keyword counts like a mention, unless the conversation is muted.
//!
//! A job of the gateways compares the texts, because replicas with different Unicode tables could disagree. So a post
//! costs no more, and its item comes a moment later.

use super::choices::{self, Level};
use super::{follows, mentions, senders};
use crate::accounts::{self, attributes};
use crate::channels::memberships;
use crate::jobs::{self, JobName};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, notes, scan};
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const KEYWORDS_MAX: usize = 50;
/// The most users of one `NoteKeywords`, and of one `ReadKeywords`.
pub const KEYWORD_USERS_MAX: usize = 200;
/// The most users whom the keywords of one message reach. Each read of that message's item decodes their list.
const REACHED_MAX: usize = 1_000;
const CHANGED_AT: &[u8] = Family::KeywordsChangedAt.prefix();

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::Keywords, &[user.as_str()], None)
}

/// Runs after a user has set or removed the attribute.
pub(crate) fn index(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    let has_any = attributes::of(context.store, user)?.keywords.is_some();
    if !has_any && !context.store.has(&key(user))? {
        return Ok(());
    }
    context.store.set(key(user), has_any.then(Vec::new));
    context.store.put(CHANGED_AT.to_vec(), encode(&context.at));
    jobs::begin(context, JobName::Posts)
}

/// When any user last changed their keywords.
pub(crate) fn changed_at(store: &Overlay<'_>) -> Result<Option<Timestamp>> {
    store.read(CHANGED_AT)
}

/// Puts a message into the inboxes of those of these users who are in its channel, except its sender. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NoteKeywords {
    pub id: Timestamp,
    /// Only the first `KEYWORD_USERS_MAX` count.
    pub users: Vec<UserName>,
}

struct Reached {
    channel: ChannelName,
    thread: Option<Timestamp>,
    /// The users who have an item for the message already.
    named: Vec<UserName>,
    /// The users who get a new item.
    users: Vec<UserName>,
}

impl NoteKeywords {
    /// Before `Feature::NamedSenders`, only the job left out the author.
    fn reached(&self, store: &Overlay<'_>, skips_sender: bool) -> Result<Reached, Failure> {
        let id = self.id;
        let block = blocks::find_block(store, id)?.ok_or(Refusal::MessageNotFound(id))?;
        let channel = block.channel.clone();
        let notes = notes::of(store, &channel, id)?;
        require(!notes::is_deleted(&notes), Refusal::MessageDeleted(id))?;

        let named = mentions::named_by(store, (&channel, id))?.unwrap_or_default();
        let mut users = Vec::new();
        for user in self.users.iter().take(KEYWORD_USERS_MAX).filter(|user| !named.contains(user)) {
            let is_reached = memberships::joined_at(store, &channel, user)?.is_some_and(|joined_at| joined_at < id)
                && choices::of(store, user, &channel)?.level != Level::Mute
                && accounts::find_active(store, user)?.is_some();
            users.extend(is_reached.then(|| user.clone()));
        }
        if skips_sender {
            let sender = senders::of(store, &blocks::read_at(store, &block, id)?.user, (&channel, id))?;
            users.retain(|user| *user != sender);
        }
        users.truncate(REACHED_MAX.saturating_sub(named.len()));
        require(!users.is_empty(), Refusal::NothingToChange(id))?;

        Ok(Reached { channel, thread: notes::thread(&notes).map(|(thread, _)| thread), named, users })
    }
}

/// The inbox finds a reply behind the channel's read position only in a followed thread.
fn follow(store: &mut Overlay<'_>, user: &UserName, thread: MessageKey<'_>, reply: Timestamp) -> Result<()> {
    let follow = follows::of(store, user, thread.1)?;
    if follow.covers(reply) {
        return Ok(());
    }
    follows::wake(store, user, thread, reply.max(follow.active_at))?;
    follows::settle(store, user, thread)
}

impl Operation for NoteKeywords {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    /// Each user weighs like a short text.
    fn text_bytes(&self) -> usize {
        self.users.len() << 8
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"NoteKeywords", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.reached(store, true).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let Reached { channel, thread, mut named, users } =
            self.reached(context.store, context.has(Feature::NamedSenders))?;
        for user in users {
            if let Some(thread) = thread
                && context.has(Feature::KeywordsInReplies)
            {
                follow(context.store, &user, (&channel, thread), self.id)?;
            }
            context.store.put(keys::mention(&user, &channel, self.id), mentions::KEYWORD.to_vec());
            context.emit(Change::ItemArrived { user: user.clone(), channel: channel.clone(), arrived_at: self.id });
            named.push(user);
        }
        context.store.put(keys::mentioned_by(&channel, self.id), encode(&named));
        Ok(context.done())
    }
}

/// The keywords of the next `KEYWORD_USERS_MAX` users who have some. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadKeywords {
    pub after: Option<UserName>,
}

impl Read for ReadKeywords {
    type Output = Vec<(UserName, Vec<Label>)>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let range = under(&compose(Family::Keywords, &[], None), self.after.as_ref().map(key));
        let page = (KEYWORD_USERS_MAX, Direction::Forward);
        let users = scan::take(store.kv(), &range, page, |key, _| keys::name_of(key, 1, UserName::new))?;
        let mut all = Vec::new();
        for user in users {
            let keywords = attributes::of(store, &user)?.keywords.unwrap_or_default();
            all.push((user, keywords));
        }
        Ok(all)
    }
}
