//! Accounts, and the tokens that authenticate their users. Permissions are in `access`.
//!
//! - An account never changes its name. It owns the messages and stars that are stored under this name.
//! - Only the hash of a token is stored. Password links and browser sessions are tokens, too.
//! - A disabled account has no token that a request can find. So most requests need only the token's record.

pub mod attributes;
pub mod audit;
pub mod grants;
pub mod join_link;
pub(crate) mod links;
pub mod ops;
pub mod own_bot;
pub mod pictures;
pub mod reads;
pub mod suspension;

use crate::request::context::Context;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, Label, Password, UserName};
use crate::types::old_rule::OldRule;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// How long a password link is valid.
const LINK_LIFETIME_US: u64 = 7 * 24 * 3_600 * 1_000_000;

/// A taken handle gets a number up to this one.
const NUMBER_MAX: u32 = 9_999;

/// A token, without its secret.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Token {
    pub user: UserName,
    /// Also the time of creation.
    pub id: TokenId,
    pub kind: TokenKind,
    /// The last use, accurate to one hour.
    pub used_at: Option<Timestamp>,
}

impl Token {
    pub fn new(user: UserName, id: TokenId, kind: TokenKind) -> Self {
        Self { user, id, kind, used_at: None }
    }

    /// Only links expire.
    pub fn expires_at(&self) -> Option<Timestamp> {
        (self.kind == TokenKind::Link).then_some(Timestamp(self.id.0.0.saturating_add(LINK_LIFETIME_US)))
    }

    /// The gateway checks this, because this crate has no clock.
    pub fn is_expired(&self, now: Timestamp) -> bool {
        self.expires_at().is_some_and(|end| now > end)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Account {
    pub user: UserName,
    pub added_at: Timestamp,
    pub is_admin: bool,
    /// A disabled user is suspended or removed, and cannot sign in.
    pub is_disabled: bool,
    pub has_password: bool,
    pub display_name: Option<Label>,
    /// The last use of any token of the user, accurate to one hour.
    pub seen_at: Option<Timestamp>,
}

impl Account {
    /// False for an account that was only added or imported.
    pub fn was_used(&self) -> bool {
        self.has_password || self.seen_at.is_some()
    }
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum UserChange {
    /// With `None`, clients show the handle.
    DisplayName(Option<Label>),
    Admin(bool),
}

/// The stored form of an account. The name is in the key.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Record {
    added_at: Timestamp,
    pub(crate) is_admin: bool,
    pub(crate) is_disabled: bool,
    pub(crate) password: Option<Password>,
    pub(crate) display_name: Option<Label>,
    pub(crate) seen_at: Option<Timestamp>,
}

impl Record {
    pub(crate) fn new(added_at: Timestamp, is_admin: bool) -> Self {
        Self { added_at, is_admin, is_disabled: false, password: None, display_name: None, seen_at: None }
    }

    pub(crate) fn named(&self, user: UserName) -> Account {
        let Self { added_at, is_admin, is_disabled, ref password, ref display_name, seen_at } = *self;
        let has_password = password.is_some();
        let display_name = display_name.clone();
        Account { user, added_at, is_admin, is_disabled, has_password, display_name, seen_at }
    }
}

/// Whether callers must authenticate.
pub(crate) fn has_accounts(store: &Overlay<'_>) -> Result<bool> {
    store.has(keys::CLOSED)
}

pub(crate) fn require_accounts(store: &Overlay<'_>) -> Result<(), Failure> {
    require(has_accounts(store)?, Refusal::ClusterOpen)
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Record>> {
    store.read(&keys::account(user))
}

pub(crate) fn find_active(store: &Overlay<'_>, user: &UserName) -> Result<Option<Record>> {
    Ok(find(store, user)?.filter(|account| !account.is_disabled))
}

/// People and groups share one namespace, because a mention names either.
pub(crate) fn is_taken(store: &Overlay<'_>, handle: &UserName) -> Result<bool> {
    Ok(store.has(&keys::account(handle))? || store.has(&keys::group_handle(handle))?)
}

/// The wish, or the wish with the lowest free number. The wish must leave room for four digits.
pub(crate) fn free_handle(store: &Overlay<'_>, wish: &UserName) -> Result<UserName, Failure> {
    let numbered = (2..=NUMBER_MAX).filter_map(|number| UserName::handle(&format!("{wish}{number}")).ok());
    for handle in std::iter::once(wish.clone()).chain(numbered) {
        if !handle.is_keyword() && !is_taken(store, &handle)? {
            return Ok(handle);
        }
    }
    Err(Refusal::UserExists(wish.clone()).into())
}

pub(crate) fn require_known(store: &Overlay<'_>, user: &UserName) -> Result<Record, Failure> {
    find(store, user)?.ok_or_else(|| Refusal::UserNotFound(user.clone()).into())
}

pub(crate) fn require_active(store: &Overlay<'_>, user: &UserName) -> Result<Record, Failure> {
    find_active(store, user)?.ok_or_else(|| Refusal::UserNotFound(user.clone()).into())
}

pub(crate) fn put(store: &mut Overlay<'_>, user: &UserName, record: &Record) {
    store.put(keys::account(user), encode(record));
}

/// Whether a user may manage the channels of others. In a cluster without accounts, every user may.
pub(crate) fn may_manage(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(!has_accounts(store)? || is_admin(store, user)?)
}

pub(crate) fn is_admin(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(find_active(store, user)?.is_some_and(|account| account.is_admin))
}

pub(crate) fn is_last_admin(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(is_admin(store, user)? && !has_other_admin(store, user)?)
}

/// Disabled admins do not count.
pub(crate) fn has_other_admin(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    for (key, value) in store.pairs(&keys::accounts(None))? {
        let record: Record = decode(&key, &value)?;
        if record.is_admin && !record.is_disabled && keys::account(user) != key {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Finds no suspended token.
pub(crate) fn token(store: &Overlay<'_>, hash: &TokenHash) -> Result<Option<Token>> {
    store.read(&keys::token(hash))
}

pub(crate) fn working_or_suspended_token(store: &Overlay<'_>, hash: &TokenHash) -> Result<Option<Token>> {
    match token(store, hash)? {
        Some(token) => Ok(Some(token)),
        None => Ok(suspension::token(store, hash)?.map(|suspended| suspended.token)),
    }
}

pub(crate) fn put_token(store: &mut Overlay<'_>, hash: TokenHash, token: &Token) {
    store.put(keys::token(&hash), encode(token));
    store.put(keys::token_of(&token.user, token.id), encode(&hash));
}

/// Stores a token whose secret the caller sees. The removal of the caller then names it.
pub(crate) fn put_new_token(context: &mut Context<'_, '_, '_>, user: &UserName, hash: TokenHash, kind: TokenKind) {
    if !context.replays(OldRule::NoTokenMakers) && context.user != user {
        context.store.put(keys::token_maker(user, TokenId(context.at)), encode(context.user));
    }
    put_token(context.store, hash, &Token::new(user.clone(), TokenId(context.at), kind));
}

/// Returns false if the token does not exist.
pub(crate) fn revoke(store: &mut Overlay<'_>, user: &UserName, id: TokenId) -> Result<bool> {
    let key = keys::token_of(user, id);
    let Some(hash) = store.read::<TokenHash>(&key)? else { return Ok(false) };
    if working_or_suspended_token(store, &hash)?.is_some_and(|token| matches!(token.kind, TokenKind::Webhook { .. })) {
        for key in store.pairs(&keys::of_webhook(id))?.into_keys() {
            store.delete(key);
        }
    }

    store.delete(keys::token(&hash));
    store.delete_if_present(suspension::token_key(&hash))?;
    store.delete(key);
    let of_grant = [grants::key(user, id), grants::activity_key(user, id)];
    for key in [keys::session_start(user, id), keys::token_maker(user, id)].into_iter().chain(of_grant) {
        store.delete_if_present(key)?;
    }
    Ok(true)
}

/// The devices that ring outlive their sessions. They end with all sessions, because a thief may have added one.
pub(crate) fn revoke_all(
    store: &mut Overlay<'_>,
    user: &UserName,
    is_chosen: impl Fn(&TokenKind) -> bool,
) -> Result<()> {
    if is_chosen(&TokenKind::Browser) {
        store.delete_if_present(keys::pager(user))?;
    }
    revoke_tokens(store, user, is_chosen)
}

fn revoke_tokens(store: &mut Overlay<'_>, user: &UserName, is_chosen: impl Fn(&TokenKind) -> bool) -> Result<()> {
    for token in tokens(store, user)?.iter().filter(|token| is_chosen(&token.kind)) {
        revoke(store, user, token.id)?;
    }
    Ok(())
}

/// Ends the sessions, grants and password links of all users. Reads every token, so only a restore does this.
pub(crate) fn sign_out_everybody(store: &mut Overlay<'_>) -> Result<()> {
    let suspended = suspension::all_tokens(store)?.into_iter().map(|suspended| suspended.token);
    for token in store.records::<Token>(&keys::all_tokens())?.into_iter().chain(suspended) {
        if token.kind == TokenKind::Link || token.kind.is_of_session() {
            revoke(store, &token.user, token.id)?;
        }
    }
    Ok(())
}

/// The webhooks of a channel, with the suspended ones. Reads every token.
pub(crate) fn webhooks_of(store: &Overlay<'_>, channel: &ChannelName) -> Result<Vec<Token>> {
    let mut all = store.records::<Token>(&keys::all_tokens())?;
    all.extend(suspension::all_tokens(store)?.into_iter().map(|suspended| suspended.token));
    all.retain(|token| matches!(&token.kind, TokenKind::Webhook { channel: own } if own == channel));
    Ok(all)
}

/// A user's tokens, the newest first. It includes the suspended ones.
pub(crate) fn tokens(store: &Overlay<'_>, user: &UserName) -> Result<Vec<Token>> {
    let mut found = Vec::new();
    for hash in store.records::<TokenHash>(&keys::tokens_of(user))? {
        found.extend(working_or_suspended_token(store, &hash)?);
    }
    Ok(found)
}

pub(crate) fn find_account(store: &Overlay<'_>, user: &UserName) -> Result<Option<Account>> {
    Ok(find(store, user)?.map(|record| record.named(user.clone())))
}

#[cfg(test)]
mod tests;
