//! The reads that gateways need to identify a caller, and the lists of tokens.

use crate::accounts::attributes::Profile;
use crate::accounts::{self, Token};
use crate::channels::{self, conversations, renames};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, Password, UserName};
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::ControlFlow;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// Whether callers must authenticate.
    pub has_accounts: bool,
    /// The caller's own account, with all its attributes.
    pub profile: Option<Profile>,
}

impl Access {
    pub fn reach(&self) -> Reach {
        self.profile.as_ref().and_then(|profile| profile.attributes.reach).unwrap_or_default()
    }

    pub fn is_guest(&self) -> bool {
        self.reach() == Reach::Guest
    }
}

/// Whether callers must authenticate. If the query has a caller, the caller is checked as for any other read.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAccess;

impl Read for ReadAccess {
    type Output = Access;

    const COST: Cost = Cost::Record;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        caller.map(|_| Right::Read)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Access, Failure> {
        let profile = if let Reader::User(Some(user)) = reader { Profile::find(store, user)? } else { None };
        Ok(Access { has_accounts: accounts::has_accounts(store)?, profile })
    }
}

/// Whether the cluster has no accounts. For gateways. Clusters that still serve remote clients without accounts are too
/// old to know this read.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadLacksAccounts;

impl Read for ReadLacksAccounts {
    type Output = bool;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<bool, Failure> {
        Ok(!accounts::has_accounts(store)?)
    }
}

/// Checks that the caller may write, for a signal, which never reaches the log. Answers with the key of `channel`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CheckWriter {
    /// `ChannelName::accounts` for no conversation.
    pub channel: ChannelName,
}

impl Read for CheckWriter {
    type Output = ChannelName;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Write)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<ChannelName, Failure> {
        let key = renames::key_of(store, &self.channel)?;
        if key != ChannelName::accounts() {
            let is_visible = channels::find(store, &key)?.is_some() && reader.may_see(store, &key)?;
            require(is_visible, Refusal::ChannelNotFound(self.channel.clone()))?;
            conversations::require_unarchived(store, &key)?;
        }
        Ok(key)
    }
}

/// The token with this hash. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadToken {
    pub hash: TokenHash,
}

impl Read for ReadToken {
    type Output = Token;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Token, Failure> {
        let token = super::usable_token(store, &self.hash)?.ok_or(Refusal::Unauthenticated)?;
        super::ends::require_access(store, &token.user)?;
        Ok(token)
    }
}

/// When the session with this hash began, by the primary's clock. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSessionStart {
    pub hash: TokenHash,
}

impl Read for ReadSessionStart {
    type Output = Timestamp;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Timestamp, Failure> {
        let token = ReadToken { hash: self.hash }.answer(store, reader)?;
        Ok(store.read(&keys::session_start(&token.user, token.id))?.unwrap_or(token.id.0))
    }
}

/// The stored password of a user. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPassword {
    pub user: UserName,
}

impl Read for ReadPassword {
    type Output = Option<Password>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<Password>, Failure> {
        Ok(accounts::find_active(store, &self.user)?.and_then(|account| account.password))
    }
}

/// A user's tokens without their secrets, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTokens {
    pub user: UserName,
}

impl Read for ReadTokens {
    type Output = Vec<Token>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::OwnerOrAdmin(&self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Token>, Failure> {
        Ok(accounts::tokens(store, &self.user)?)
    }
}

/// The webhooks of all users without their secrets, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadWebhooks {
    pub limit: u32,
    pub before: Option<TokenId>,
}

impl Read for ReadWebhooks {
    type Output = Vec<Token>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    /// Returns one more than `limit` if there are more.
    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Token>, Failure> {
        let mut newest = BTreeMap::new();
        store.kv().scan(Table::Store, &keys::all_tokens(), Direction::Forward, &mut |key, value| {
            let token: Token = decode(key, value)?;
            if matches!(token.kind, TokenKind::Webhook { .. }) && self.before.is_none_or(|before| token.id < before) {
                newest.insert(token.id, token);
                if newest.len() > self.limit.min(PAGE_MAX) as usize + 1 {
                    newest.pop_first();
                }
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(newest.into_values().rev().collect())
    }
}
