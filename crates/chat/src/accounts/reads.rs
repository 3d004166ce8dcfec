//! Read the accounts and the audit trail.

use crate::accounts;
use crate::accounts::attributes::Profile;
use crate::accounts::audit::AuditEntry;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccountPage {
    /// Sorted by name.
    pub profiles: Vec<Profile>,
    pub has_more: bool,
}

/// The accounts, by name, with their public attributes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAccounts {
    pub limit: u32,
    pub after: Option<UserName>,
}

impl Read for ReadAccounts {
    type Output = AccountPage;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<AccountPage, Failure> {
        if let Some(known) = reader.known_people(store)? {
            let mut rest = known.iter().filter(|user| Some(*user) > self.after.as_ref());
            let users = rest.by_ref().take(self.limit.clamp(1, PAGE_MAX) as usize);
            let profiles = users.filter_map(|user| Profile::find(store, user).transpose());
            let profiles = profiles.map(|profile| profile.map(Profile::public)).collect::<Result<_>>()?;
            return Ok(AccountPage { profiles, has_more: rest.next().is_some() });
        }
        let range = keys::accounts(self.after.as_ref());
        let page = (self.limit, Direction::Forward);
        let (accounts, has_more) = scan::page(store.kv(), &range, page, |key, value| {
            Ok(decode::<accounts::Record>(key, value)?.named(keys::name_of(key, 0, UserName::new)?))
        })?;
        let keys = Vec::from_iter(accounts.iter().map(|account| keys::account_attributes(&account.user)));
        let profiles = accounts.into_iter().zip(scan::each(store.kv(), &keys)?);
        let profiles = profiles
            .map(|(account, attributes)| Profile { account, attributes: attributes.unwrap_or_default() }.public());
        Ok(AccountPage { profiles: profiles.collect(), has_more })
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditPage {
    /// Newest first.
    pub entries: Vec<AuditEntry>,
    pub has_more: bool,
}

/// The audit trail, newest first. `before` is an entry number.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAudit {
    pub limit: u32,
    pub before: Option<u64>,
}

impl Read for ReadAudit {
    type Output = AuditPage;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<AuditPage, Failure> {
        let range = keys::audits(self.before);
        let page = (self.limit, Direction::Reverse);
        let (entries, has_more) = scan::page(store.kv(), &range, page, |key, value| decode(key, value))?;
        Ok(AuditPage { entries, has_more })
    }
}
