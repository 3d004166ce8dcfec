//! Answers queries: checks the caller, and calls the module for each kind. `history.rs` reads pages of messages.
//!
//! `protocol/src/read.rs` ensures that a query sees the last committed state.

use crate::kv::{Direction, KeyRange, Table, Visit};
use crate::messages::BlockRef;
use crate::retention::Age;
use crate::threads::HiddenReplies;
use crate::{
    Authorizer, Caller, Channel, ChannelName, Failure, Found, Overlay, Period, Proof, Query, ReadKv, Refusal, Result,
    Right, Timestamp, UserName, accounts, audit, channels, conversations, files, history, keys, messages, notes,
    period, require, retention, search, user_stars,
};

/// Checks the caller's permission, and answers the query.
pub fn query(kv: &dyn ReadKv, query: &Query) -> Result<Found, Failure> {
    let (caller, query) = query.split();
    let store = Overlay::new(kv);
    if let Some(right) = right(query, caller) {
        let anybody = UserName::anonymous();
        let caller = caller.map_or((&anybody, Proof::Claimed), |caller| (&caller.user, caller.proof));
        Authorizer::of(&store).check(caller, right)?;
    }
    answer_with_notes(
        kv,
        query,
        Reader::User(caller.filter(|caller| caller.proof != Proof::Claimed).map(|caller| &caller.user)),
    )
}

/// Decides which conversations a caller may see.
#[derive(Clone, Copy)]
pub(crate) enum Reader<'a> {
    /// `None` for a caller without a proof, who sees only public channels.
    User(Option<&'a UserName>),
    /// Sees every conversation, as an export does. The calling code must restrict access.
    Unrestricted,
}

impl Reader<'_> {
    pub(crate) fn may_see(self, store: &Overlay<'_>, channel: &ChannelName) -> Result<bool> {
        match self {
            Self::User(None) => Ok(!channel.is_private()),
            Self::User(Some(user)) => conversations::may_see(store, channel, user),
            Self::Unrestricted => Ok(true),
        }
    }

    /// The block of a message, if the message exists and the reader may see it.
    pub(crate) fn require_message(self, store: &Overlay<'_>, id: Timestamp) -> Result<BlockRef, Failure> {
        let block = messages::find_block(store, id)?.ok_or(Refusal::MessageNotFound(id))?;
        require(self.may_see(store, &block.channel)?, Refusal::MessageNotFound(id))?;
        Ok(block)
    }

    pub(crate) fn require_visible(self, store: &Overlay<'_>, name: &ChannelName) -> Result<Channel, Failure> {
        require(self.may_see(store, name)?, Refusal::ChannelNotFound(name.clone()))?;
        channels::require_known(store, name)
    }
}

/// The permission that a query needs. `None` if the query is public, or if only gateways send it.
fn right<'q>(query: &'q Query, caller: Option<&Caller>) -> Option<Right<'q>> {
    match query {
        Query::Access => caller.map(|_| Right::Read),
        Query::Token(_) | Query::Password(_) => None,
        Query::Joined(user) if caller.is_some_and(|caller| caller.user == *user) => Some(Right::Read),
        // `Right::OwnerOrAdmin` lets an admin list the private conversations of another user with `Joined`.
        // Only the gateways prevent that: they always send `Joined` with the caller's own name.
        Query::Tokens(user) | Query::Joined(user) => Some(Right::OwnerOrAdmin(user)),
        Query::Audit { .. } => Some(Right::Admin),
        Query::Expired(_) | Query::Due(_) | Query::PrivateChannels { .. } | Query::Imports(_) => Some(Right::Operator),
        Query::History { .. }
        | Query::Stars { .. }
        | Query::StarsOf { .. }
        | Query::Message { .. }
        | Query::Channels { .. }
        | Query::Channel { .. }
        | Query::Accounts { .. }
        | Query::Members { .. }
        | Query::WithoutHiddenReplies { .. }
        | Query::Replies { .. }
        | Query::Search { .. }
        | Query::File(_)
        | Query::FilePart(..)
        | Query::During(..)
        | Query::By(..) => Some(Right::Read),
    }
}

/// Answers a query without checking the caller's permission. `reader` still limits the visible channels.
pub(crate) fn answer_with_notes(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Found, Failure> {
    if let Query::During(period, query) = query.split().1 {
        return period::find(kv, reader, *period, query);
    }
    let is_sparse = matches!(query.split().1, Query::Stars { .. } | Query::Replies { .. });
    Ok(notes::add_to_found(kv, answer(kv, query, reader)?, is_sparse)?)
}

fn answer(kv: &dyn ReadKv, query: &Query, reader: Reader<'_>) -> Result<Found, Failure> {
    let store = &Overlay::new(kv);
    Ok(match query {
        Query::History { channel, page } => {
            reader.require_visible(store, channel)?;
            history::page(store, channel, page, &HiddenReplies::default())?
        }
        Query::WithoutHiddenReplies { channel, page } => {
            reader.require_visible(store, channel)?;
            history::page(store, channel, page, &HiddenReplies::of(store, channel, page)?)?
        }
        Query::Replies { id, page } => {
            let channel = reader.require_message(store, *id)?.channel;
            history::page_from_index(store, &channel, page, &keys::replies(&channel, *id, page))?
        }
        Query::Stars { channel, user, page } => {
            reader.require_visible(store, channel)?;
            let of_user = user.as_ref().map(|user| keys::user_starred(channel, user, page));
            history::page_from_index(store, channel, page, &of_user.unwrap_or_else(|| keys::starred(channel, page)))?
        }
        Query::Search { terms, page } => search::find(store, reader, terms, Period::default(), page)?,
        Query::StarsOf { user, page } => user_stars::starred_by(store, reader, user, page)?,
        Query::Expired(now) => retention::expired(kv, *now, Age::SinceId)?,
        Query::Due(now) => retention::expired(kv, *now, Age::SincePosted)?,
        Query::PrivateChannels { after } => conversations::private_channels(store, after.as_ref())?,
        Query::Imports(query) => crate::imports::query::answer(store, query)?,
        Query::File(id) => files::state(store, reader, *id)?,
        Query::FilePart(id, offset) => files::part(store, reader, *id, *offset)?,
        Query::Message { id } => {
            let block = reader.require_message(store, *id)?;
            Found::Message(history::with_stars(store, messages::read_at(store, &block, *id)?)?.0)
        }
        Query::Channels { limit, after } => channels::list(kv, *limit, after.as_ref())?,
        Query::Channel { channel } => {
            let found = Found::Channel(reader.require_visible(store, channel)?);
            conversations::with_details(kv, found, std::slice::from_ref(channel))?
        }
        Query::Joined(user) => conversations::list(store, user)?,
        Query::Members { channel, limit, after } => {
            reader.require_visible(store, channel)?;
            let (members, has_more) = conversations::members(kv, channel, *limit, after.as_ref())?;
            Found::Members { members, has_more }
        }
        Query::Token(hash) => Found::Token(accounts::token(store, hash)?.ok_or(Refusal::Unauthenticated)?),
        Query::Password(user) => Found::Password(accounts::find_active(store, user)?.and_then(|found| found.password)),
        Query::Accounts { limit, after } => accounts::list(kv, *limit, after.as_ref())?,
        Query::Tokens(user) => Found::Tokens(accounts::tokens(store, user)?),
        Query::Audit { limit, before } => audit::list(kv, *limit, *before)?,
        Query::Access => {
            let account =
                if let Reader::User(Some(user)) = reader { accounts::find_account(store, user)? } else { None };
            Found::Access { is_closed: accounts::is_closed(store)?, account }
        }
        // `answer_with_notes` applies the period.
        Query::By(_, query) | Query::During(_, query) => answer(kv, query, reader)?,
    })
}

/// The answer of an empty store, without a permission check. A joiner's storage gives it while it installs a
/// snapshot. No client sees this answer: `protocol/src/read.rs` drops it, because the node does not serve.
pub fn query_empty(query: &Query) -> Result<Found, Refusal> {
    Failure::separate_fatal(answer(&Empty, query, Reader::Unrestricted))
        .expect("an empty table has no engine and no damaged record")
}

struct Empty;

impl ReadKv for Empty {
    fn get(&self, _: Table, _: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(None)
    }

    fn scan(&self, _: Table, _: &KeyRange, _: Direction, _: Visit<'_>) -> Result<()> {
        Ok(())
    }
}
