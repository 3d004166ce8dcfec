//! Read the accounts and the audit log.

use crate::accounts;
use crate::accounts::attributes::Profile;
use crate::accounts::audit::AuditEntry;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, KeyRange, Result, Table};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::stamps::{self, AUDIT_CHUNK_ENTRIES};
use crate::table::text_rows::TextRows;
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::UserName;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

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

/// The audit log, newest first. `before` is an entry number.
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

/// Like [`ReadAudit`], but only the entries by or about `user` that have one of the `types`. An empty field admits all.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAuditOf {
    pub user: Option<UserName>,
    pub types: Vec<String>,
    pub page: ReadAudit,
}

/// The number, the actor, the affected user and the type of each entry of the chunk that begins at `first`, newest first.
fn audit_rows(store: &Overlay<'_>, first: u64) -> Result<TextRows<4>> {
    memo::recall(store.memo(), Fact::AuditChunk, stamps::audit_chunk(first).as_str(), || {
        let mut rows = TextRows::default();
        let range = KeyRange { from: keys::audit(first), to: Some(keys::audit(first + AUDIT_CHUNK_ENTRIES)) };
        store.kv().scan(Table::Store, &range, Direction::Reverse, &mut |key, value| {
            let AuditEntry { number, by, change, .. } = decode(key, value)?;
            rows.push([&number.to_string(), by.as_str(), change.user().map_or("", UserName::as_str), change.name()]);
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(rows)
    })
}

impl Read for ReadAuditOf {
    type Output = AuditPage;

    const COST: Cost = Cost::Search;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        self.page.right(caller)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<AuditPage, Failure> {
        let first = store.read::<u64>(keys::FIRST_AUDIT_NUMBER)?.unwrap_or_default();
        let last = store.read::<u64>(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default();
        let last = self.page.before.map_or(last, |before| last.min(before.saturating_sub(1)));
        let user = self.user.as_ref().map(UserName::as_str);
        let only_type = if let [only] = self.types.as_slice() { only.as_str() } else { "" };

        let mut entries = Vec::new();
        for chunk in (first / AUDIT_CHUNK_ENTRIES..=last / AUDIT_CHUNK_ENTRIES).rev() {
            let rows = audit_rows(store, chunk * AUDIT_CHUNK_ENTRIES)?;
            for [number, by, about, name] in rows.containing(user.unwrap_or(only_type)) {
                if user.is_none_or(|user| user == by || user == about)
                    && (self.types.is_empty() || self.types.iter().any(|wanted| wanted == name))
                    && let Ok(number) = number.parse::<u64>()
                    && number <= last
                {
                    if entries.len() == self.page.limit.clamp(1, PAGE_MAX) as usize {
                        return Ok(AuditPage { entries, has_more: true });
                    }
                    entries.extend(store.read::<AuditEntry>(&keys::audit(number))?);
                }
            }
        }
        Ok(AuditPage { entries, has_more: false })
    }
}
