//! The attributes of an account. A new one needs a line in the list, and its rules.

use crate::accounts::{self, Account};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

crate::types::attributes::attributes! {
    /// One attribute of an account. `None` removes it.
    pub enum AccountAttribute;
    /// All attributes of an account.
    pub struct AccountAttributes;

    /// An account without a kind is a person's.
    Kind(kind: AccountKind) since 10,
    /// The id of the profile picture. Only `SetPicture` sets it.
    Picture(picture: Timestamp) since 10,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AccountKind {
    Person,
    Bot,
}

/// The users who may set and see an attribute.
pub(crate) struct Rules {
    /// Otherwise the owner of the account may set it, too.
    pub(crate) needs_admin: bool,
    /// Otherwise only the owner sees it.
    pub(crate) is_public: bool,
}

impl AccountAttribute {
    pub(crate) fn rules(&self) -> Rules {
        match self {
            Self::Kind(_) => Rules { needs_admin: true, is_public: true },
            Self::Picture(_) => Rules { needs_admin: false, is_public: true },
        }
    }
}

/// An account with its attributes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    pub account: Account,
    pub attributes: AccountAttributes,
}

impl Profile {
    /// Includes the attributes that only the owner may see.
    pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Self>> {
        let Some(account) = accounts::find_account(store, user)? else { return Ok(None) };
        Ok(Some(Self { account, attributes: store.read(&keys::account_attributes(user))?.unwrap_or_default() }))
    }

    /// The profile as other users see it.
    pub(crate) fn public(self) -> Self {
        let attributes = self.attributes.listed().into_iter().filter(|attribute| attribute.rules().is_public);
        Self { attributes: attributes.collect(), ..self }
    }
}

#[cfg(test)]
mod tests;
