//! The reads that gateways need to identify a caller, and the list of a user's tokens.

use crate::accounts::attributes::Profile;
use crate::accounts::{self, Token};
use crate::request::read::{Cost, Read, Reader, Target};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::caller::TokenHash;
use crate::types::names::{Password, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// Whether callers must authenticate.
    pub is_closed: bool,
    /// The caller's own account, with all its attributes.
    pub profile: Option<Profile>,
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

    fn target(&self) -> Target<'_> {
        Target::Unlocked
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Access, Failure> {
        let profile = if let Reader::User(Some(user)) = reader { Profile::find(store, user)? } else { None };
        Ok(Access { is_closed: accounts::is_closed(store)?, profile })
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

    fn target(&self) -> Target<'_> {
        Target::Unlocked
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Token, Failure> {
        Ok(accounts::token(store, &self.hash)?.ok_or(Refusal::Unauthenticated)?)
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

    fn target(&self) -> Target<'_> {
        Target::Unlocked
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

    fn target(&self) -> Target<'_> {
        Target::Unlocked
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Token>, Failure> {
        Ok(accounts::tokens(store, &self.user)?)
    }
}
