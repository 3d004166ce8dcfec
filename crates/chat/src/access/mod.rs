//! Permissions. The primary checks them first, for each read and each write.
//! The conversations and people that a caller then sees are in `request/reach.rs`.
//!
//! A cluster is open until its operator closes it. A cluster without accounts accepts every name without a proof. But changes to
//! tokens, passwords and accounts always need a proof, because they stay valid after the cluster is closed.
//!
//! The account `webhook` is in private channels, so no person may enter it. It gets no session, and its sessions and
//! password links from earlier releases do not count. This check is not part of `apply`, so it needs no cluster version.
//! No token at all works for the program's own bot, so nobody can forge or delete its notifications under that name.

pub(crate) mod ends;
pub mod ops;
pub mod reads;

use crate::accounts::grants::{self, GrantTerms};
use crate::accounts::{self, Token};
use crate::request::operation::MessageToChange;
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::hints::Hints;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::agents::AgentRefusal;
use crate::types::caller::{Proof, Scope, TokenHash, TokenKind};
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use std::collections::btree_map::{BTreeMap, Entry};

/// Checks callers against one state of the table, and caches the records that they share.
pub struct Authorizer<'s> {
    pub(crate) store: &'s Overlay<'s>,
    hints: Option<&'s Hints>,
    has_accounts: Option<bool>,
    tokens: BTreeMap<TokenHash, Option<Token>>,
}

impl<'s> Authorizer<'s> {
    pub fn of(store: &'s Overlay<'s>) -> Self {
        Self { store, hints: None, has_accounts: None, tokens: BTreeMap::new() }
    }

    /// The hints know most authors as no guests, which saves a post one lookup.
    pub fn with_hints(store: &'s Overlay<'s>, hints: &'s Hints) -> Self {
        Self { hints: Some(hints), ..Self::of(store) }
    }

    fn has_accounts(&mut self) -> Result<bool> {
        let has_accounts = self.has_accounts.map_or_else(|| accounts::has_accounts(self.store), Ok)?;
        Ok(*self.has_accounts.insert(has_accounts))
    }

    fn token(&mut self, hash: TokenHash) -> Result<Option<Token>> {
        Ok(match self.tokens.entry(hash) {
            Entry::Occupied(known) => known.get().clone(),
            Entry::Vacant(new) => new.insert(usable_token(self.store, &hash)?).clone(),
        })
    }

    pub(crate) fn is_program(&mut self, proof: Proof) -> Result<bool> {
        let Proof::Token(hash) = proof else { return Ok(false) };
        Ok(self.token(hash)?.is_some_and(|token| matches!(token.kind, TokenKind::Program { .. })))
    }

    /// The terms of the caller's grant, if the caller is an assistant. It is refused if the grant does not hold now.
    /// `check` does not look at the conversations, so its callers must.
    pub(crate) fn terms(&mut self, proof: Proof) -> Result<Option<GrantTerms>, Failure> {
        let Proof::Token(hash) = proof else { return Ok(None) };
        let Some(Token { user, id, kind: TokenKind::Assistant(_), .. }) = self.token(hash)? else { return Ok(None) };
        let grant = grants::find(self.store, &user, id)?.ok_or(Refusal::Unauthenticated)?;
        require(grants::policy(self.store)?.allows(&grant.host), AgentRefusal::Forbidden.into())?;
        Ok(Some(grant.terms))
    }

    pub fn check(&mut self, (user, proof): (&UserName, Proof), right: Right<'_>) -> Result<(), Failure> {
        let store = self.store;
        let kind = match proof {
            Proof::Operator => return Ok(()),
            Proof::Claimed => None,
            Proof::Token(hash) | Proof::Signed(hash) => {
                let is_valid = |token: &Token| token.user == *user && !ends::has_passed(store, token.expires_at());
                let token = self.token(hash)?.filter(is_valid).ok_or(Refusal::Unauthenticated)?;
                if matches!((proof, &token.kind), (Proof::Token(_), TokenKind::Webhook { .. }))
                    && matches!(right, Right::Post(_))
                {
                    require(!store.has(&keys::webhook_secret(token.id))?, Refusal::TokenTooWeak)?;
                }
                Some(token.kind)
            }
            Proof::Gateway => accounts::find_active(store, user)?.map(|_| TokenKind::Browser),
        };
        let Some(kind) = kind else {
            let is_enough = matches!(right, Right::Read | Right::Write | Right::Post(_) | Right::ContinueUpload)
                && !self.has_accounts()?;
            return require(is_enough, Refusal::Unauthenticated);
        };
        if !self.hints.is_some_and(|hints| hints.reaches_team(user)) {
            ends::require_access(store, user)?;
        }

        let allowed = match (right, &kind) {
            (Right::Link(link), TokenKind::Link) => proof == Proof::Token(*link),
            (_, TokenKind::Link) => return Err(Refusal::Unauthenticated.into()),
            (Right::Operator, _) => return Err(Refusal::AdminNeeded.into()),
            (Right::Token(token), _) => proof == Proof::Token(*token),
            (Right::Link(_), _) => false,
            (Right::Gateway, _) => proof == Proof::Gateway && admits_people(user),
            (Right::Read, TokenKind::Assistant(_)) => self.terms(proof)?.is_some(),
            (Right::Write | Right::Post(_), TokenKind::Assistant(_)) => {
                self.terms(proof)?.is_some_and(|terms| terms.may_write)
            }
            (_, TokenKind::Assistant(_)) => false,
            (Right::Read, TokenKind::Program { scope, .. }) => *scope != Scope::Post,
            (Right::Post(channel), TokenKind::Webhook { channel: own }) => {
                channel == own || !(restrictions::is_private(store, own)? || restrictions::is_private(store, channel)?)
            }
            (Right::Post(_) | Right::ContinueUpload, TokenKind::Program { scope, .. }) => *scope != Scope::Read,
            (_, TokenKind::Program { scope: Scope::Read | Scope::Post, .. } | TokenKind::Webhook { .. }) => false,
            (Right::OwnerOrAdmin(owner), _) if owner == user => true,
            (Right::OwnerOrAdmin(_) | Right::Admin, _) => {
                return require(accounts::is_admin(store, user)?, Refusal::AdminNeeded);
            }
            (Right::Read | Right::Write | Right::Post(_) | Right::ContinueUpload, _) => true,
        };
        require(allowed, Refusal::TokenTooWeak)
    }
}

fn admits_people(user: &UserName) -> bool {
    *user != UserName::webhook() && *user != UserName::own_bot()
}

/// The token with this hash, if a caller may use it.
fn usable_token(store: &Overlay<'_>, hash: &TokenHash) -> Result<Option<Token>> {
    let Some(token) = accounts::token(store, hash)? else { return Ok(None) };
    let is_usable = match token.kind {
        TokenKind::Browser | TokenKind::Link => admits_people(&token.user),
        TokenKind::Program { .. } | TokenKind::Webhook { .. } => token.user != UserName::own_bot(),
        TokenKind::Assistant(_) => grants::find(store, &token.user, token.id)?
            .is_some_and(|grant| !grant.has_ended && !ends::has_passed(store, Some(grant.terms.ends_at))),
    };
    Ok(is_usable.then_some(token))
}

/// Checks the admin role again when an operation is applied, because an earlier operation may have ended that role.
/// The log has no proofs, so only the name can identify an operator.
pub(crate) fn check_role(store: &Overlay<'_>, user: &UserName, right: Right<'_>) -> Result<(), Failure> {
    let needs_admin = right == Right::Admin || matches!(right, Right::OwnerOrAdmin(owner) if owner != user);
    require(!needs_admin || *user == UserName::operator() || accounts::is_admin(store, user)?, Refusal::AdminNeeded)
}

/// Finds a message for a change that only its author or an admin may make.
pub(crate) fn require_author_or_admin(
    store: &Overlay<'_>,
    id: Timestamp,
    user: &UserName,
) -> Result<MessageToChange, Failure> {
    let message = MessageToChange::find(store, id, user)?;
    require(message.author == *user || accounts::is_admin(store, user)?, Refusal::NotAuthor(id))?;
    Ok(message)
}

#[cfg(test)]
mod tests;
