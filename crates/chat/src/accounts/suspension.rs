//! The records of suspended accounts and tokens. `suspensions` has the rule, and `leavers/suspend.rs` changes the state.
//!
//! A suspended account is a disabled one that has a [`Suspension`], so every check of a disabled account covers it.
//! A suspended token moves to another key, where no request looks for it. So a request needs no further lookup.
//!
//! | key, after `G` `suspension` | value |
//! | --- | --- |
//! | `a`, user | the account's suspension |
//! | `t`, hash | a suspended token |
//! | `p`, user | since when the user is paused (`suspensions/pauses.rs`) |
//! | `w`, user | the person of single sign-on who waits for this account (`sign_in/waiting.rs`) |
//! | `c`, user | nothing: an admin has confirmed that the account's email address identifies its owner |

use crate::accounts::{self, Token};
use crate::table::family::Family;
use crate::table::keys::{self, compose, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, decode, encode};
use crate::types::caller::{Scope, TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SuspensionReason {
    /// The company's directory has deactivated or deleted the person.
    Directory,
    /// The directory has matched an unused account with private conversations by its email address alone.
    Unconfirmed,
    /// The thief of this user's account may hold the suspended one.
    Theft(UserName),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Suspension {
    pub(crate) user: UserName,
    pub(crate) reasons: BTreeSet<SuspensionReason>,
    /// When the account is removed.
    pub(crate) until: Option<Timestamp>,
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum TokenCause {
    /// The token's own account is suspended, or paused until its next single sign-on.
    Account,
    /// The token can read messages, and this user, who has seen its secret, is suspended or removed.
    Maker(UserName),
    /// The thief of this user's account may know the secret. Such a token never works again.
    Theft(UserName),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SuspendedToken {
    pub token: Token,
    pub cause: TokenCause,
}

fn prefix(kind: &str) -> Vec<u8> {
    compose(Family::Suspension, &[kind], None)
}

pub(crate) fn key(kind: &str, user: &UserName) -> Vec<u8> {
    compose(Family::Suspension, &[kind, user.as_str()], None)
}

pub(super) fn token_key(hash: &TokenHash) -> Vec<u8> {
    [&prefix("t")[..], &hash.0].concat()
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Suspension>> {
    store.read(&key("a", user))
}

pub(crate) fn exists(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    store.has(&key("a", user))
}

pub(crate) fn all(store: &Overlay<'_>) -> Result<Vec<Suspension>> {
    store.records(&under(&prefix("a"), None))
}

pub(crate) fn put(store: &mut Overlay<'_>, suspension: &Suspension) {
    store.put(key("a", &suspension.user), encode(suspension));
}

pub(crate) fn delete(store: &mut Overlay<'_>, user: &UserName) {
    store.delete(key("a", user));
}

pub(crate) fn pauses(store: &Overlay<'_>) -> Result<Vec<(UserName, Timestamp)>> {
    let all = store.pairs(&under(&prefix("p"), None))?;
    all.iter().map(|(key, since)| Ok((keys::name_of(key, 2, UserName::new)?, decode(key, since)?))).collect()
}

pub(crate) fn is_paused(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    store.has(&key("p", user))
}

pub(crate) fn put_pause(store: &mut Overlay<'_>, user: &UserName, at: Timestamp) {
    store.put(key("p", user), encode(&at));
}

/// Returns whether there was one.
pub(crate) fn delete_pause(store: &mut Overlay<'_>, user: &UserName) -> Result<bool> {
    store.delete_if_present(key("p", user))
}

/// Whether the account is disabled for good, and not only suspended.
pub(crate) fn is_removed(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(accounts::find(store, user)?.is_some_and(|account| account.is_disabled) && !exists(store, user)?)
}

pub(super) fn token(store: &Overlay<'_>, hash: &TokenHash) -> Result<Option<SuspendedToken>> {
    store.read(&token_key(hash))
}

pub(crate) fn all_tokens(store: &Overlay<'_>) -> Result<Vec<SuspendedToken>> {
    store.records(&under(&prefix("t"), None))
}

/// The account and the id of each token that one account has made for another, with that maker.
pub(crate) fn made_tokens(store: &Overlay<'_>) -> Result<Vec<(UserName, TokenId, UserName)>> {
    let mut all = Vec::new();
    for (key, maker) in store.pairs(&keys::token_makers())? {
        let (names, id) = key.split_last_chunk().ok_or_else(|| damaged(&key, "the key has no id"))?;
        let id = TokenId(Timestamp(u64::from_be_bytes(*id)));
        all.push((keys::name_of(names, 1, UserName::new)?, id, decode(&key, &maker)?));
    }
    Ok(all)
}

/// The cause that follows from the present state of the token's account and of its maker.
fn cause_of(store: &Overlay<'_>, token: &Token) -> Result<Option<TokenCause>> {
    if matches!(token.kind, TokenKind::Program { scope: Scope::All | Scope::Read, .. })
        && let Some(maker) = store.read::<UserName>(&keys::token_maker(&token.user, token.id))?
        && maker != UserName::operator()
        && accounts::find(store, &maker)?.is_some_and(|account| account.is_disabled)
    {
        return Ok(Some(TokenCause::Maker(maker)));
    }

    let awaits_sign_in = token.kind.acts_as_person() && is_paused(store, &token.user)?;
    Ok((awaits_sign_in || exists(store, &token.user)?).then_some(TokenCause::Account))
}

/// Suspends or resumes a token, as its causes demand. `stolen` adds the cause of a theft.
///
/// Returns true if the token has worked before, and no longer does.
pub(crate) fn settle_token(
    store: &mut Overlay<'_>,
    user: &UserName,
    id: TokenId,
    stolen: Option<&UserName>,
) -> Result<bool> {
    let Some(hash) = store.read::<TokenHash>(&keys::token_of(user, id))? else { return Ok(false) };
    let (token, former) = match (accounts::token(store, &hash)?, token(store, &hash)?) {
        (Some(token), _) => (token, None),
        (None, Some(SuspendedToken { cause: TokenCause::Theft(_), .. }) | None) => return Ok(false),
        (None, Some(SuspendedToken { token, cause })) => (token, Some(cause)),
    };

    let cause = match stolen {
        Some(stolen) => Some(TokenCause::Theft(stolen.clone())),
        None => cause_of(store, &token)?,
    };
    if cause == former {
        return Ok(false);
    }

    store.set(keys::token(&hash), cause.is_none().then(|| encode(&token)));
    store.set(token_key(&hash), cause.map(|cause| encode(&SuspendedToken { token, cause })));
    Ok(former.is_none())
}

pub(crate) fn settle_own_tokens(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    for token in accounts::tokens(store, user)? {
        settle_token(store, user, token.id, None)?;
    }
    Ok(())
}
