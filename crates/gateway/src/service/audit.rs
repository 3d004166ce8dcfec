//! The entries of the audit log that a gateway reports, and the search in the trail.

use crate::error::ServiceError;
use crate::service::ClientService;
use lockstep_chat::{
    Act, AuditEntry, AuditPage, Label, PAGE_MAX, ReadAudit, ReadAuditOf, RecordAct, TokenId, UserName,
};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// Anybody can cause a sign-in pause with wrong passwords, and must not fill the store that way. The gateway's log
/// still has every wrong password.
const PAUSE_REPORT_INTERVAL: Duration = Duration::from_secs(10);

impl ClientService {
    /// Adds an act to the audit log.
    pub async fn record(&self, act: Act) -> Result<(), ServiceError> {
        self.write_as_operator(RecordAct { act: act.into() }).await.map(drop)
    }

    /// The store has recorded the sign-in itself. So a failure loses only the address.
    pub async fn report_sign_in(&self, user: &UserName, id: TokenId, address: Option<IpAddr>) {
        if let Some(address) = label(address) {
            let _ = self.record(Act::SignIn { user: user.clone(), id, address }).await;
        }
    }

    /// Reports in the background that wrong passwords began a pause. Needs an actix thread.
    pub fn report_pause(&self, user: &UserName, address: Option<IpAddr>) {
        static LAST: Mutex<Option<Instant>> = Mutex::new(None);
        let mut last = lock_cache(&LAST);
        let Some(address) = label(address) else { return };
        if last.is_some_and(|at| at.elapsed() < PAUSE_REPORT_INTERVAL) {
            return;
        }
        *last = Some(Instant::now());
        let (service, act) = (self.clone(), Act::SignInPause { user: Some(user.clone()), address }.into());
        actix_rt::spawn(async move { service.write_as_operator(RecordAct { act }).await });
    }
}

fn label(address: Option<IpAddr>) -> Option<Label> {
    Label::new(&address?.to_string()).ok()
}

/// An empty field admits all entries.
#[derive(Default, PartialEq, Eq)]
pub struct Filter {
    /// The actor, or the user that the entry is about.
    pub user: Option<UserName>,
    pub types: Vec<String>,
    pub since: Option<Timestamp>,
    /// Exclusive.
    pub until: Option<Timestamp>,
}

pub struct Matches {
    /// The newest first.
    pub entries: Vec<AuditEntry>,
    /// The number of the last entry that was looked at, if older ones may match.
    pub next: Option<u64>,
}

impl Filter {
    fn admits(&self, AuditEntry { at, by, change, .. }: &AuditEntry) -> bool {
        self.user.as_ref().is_none_or(|user| by == user || change.user() == Some(user))
            && (self.types.is_empty() || self.types.iter().any(|name| name == change.name()))
            && self.since.is_none_or(|since| *at >= since)
            && self.until.is_none_or(|until| *at < until)
    }

    /// A read that leaves out other users and types on the data node. `None` if the filter has neither.
    pub fn narrow(&self, page: &ReadAudit) -> Option<ReadAuditOf> {
        let Self { user, types, .. } = self;
        (user.is_some() || !types.is_empty()).then(|| ReadAuditOf {
            user: user.clone(),
            types: types.clone(),
            page: page.clone(),
        })
    }

    /// Looks at the entries before the number `next`, until it has `limit` of them or has made `reads_max` reads.
    pub async fn find<E>(
        &self,
        mut next: Option<u64>,
        limit: usize,
        reads_max: usize,
        read: impl AsyncFn(ReadAudit) -> Result<AuditPage, E>,
    ) -> Result<Matches, E> {
        let mut entries = Vec::new();
        let unfiltered = if *self == Self::default() { u32::try_from(limit).ok() } else { None };
        for _ in 0..reads_max {
            let page = read(ReadAudit { limit: unfiltered.unwrap_or(PAGE_MAX).min(PAGE_MAX), before: next }).await?;
            // A wrong clock can misplace some entries, so only a whole page of older ones ends the search.
            if self.since.is_some_and(|since| page.entries.iter().all(|entry| entry.at < since)) {
                return Ok(Matches { entries, next: None });
            }
            for entry in page.entries {
                if entries.len() == limit {
                    return Ok(Matches { entries, next });
                }
                next = Some(entry.number);
                entries.extend(self.admits(&entry).then_some(entry));
            }
            if !page.has_more {
                next = None;
            }
            if next.is_none() || entries.len() == limit {
                break;
            }
        }
        Ok(Matches { entries, next })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::AccountChange;

    /// A trail of 5,000 entries, in which each thousandth one is about ada.
    async fn trail(ReadAudit { limit, before }: ReadAudit) -> Result<AuditPage, ()> {
        let entry = |number: u64| {
            let user = UserName::new(if number.is_multiple_of(1_000) { "ada" } else { "bob" }).expect("a name");
            AuditEntry {
                number,
                at: Timestamp(number),
                by: UserName::operator(),
                change: AccountChange::Linked { user },
            }
        };
        let entries = Vec::from_iter((1..before.unwrap_or(5_001)).rev().take(limit as usize).map(entry));
        Ok(AuditPage { has_more: entries.last().is_some_and(|last| last.number > 1), entries })
    }

    #[tokio::test]
    async fn a_filter_reaches_past_a_thousand_entries_and_its_cursor_loses_none() {
        let found = async |filter: &Filter, next, limit, reads_max| {
            let Matches { entries, next } = filter.find(next, limit, reads_max, trail).await.expect("read");
            (Vec::from_iter(entries.iter().map(|entry| entry.number)), next)
        };
        let ada = Filter { user: UserName::new("ada").ok(), ..Filter::default() };
        assert_eq!(found(&ada, None, 2, 20).await, (vec![5_000, 4_000], Some(4_000)));
        assert_eq!(found(&ada, Some(4_000), 9, 2).await, (vec![3_000, 2_000], Some(2_000)));
        assert_eq!(found(&ada, Some(2_000), 9, 20).await, (vec![1_000], None));
        let spring = Filter { since: Some(Timestamp(2_000)), until: Some(Timestamp(4_000)), ..ada };
        assert_eq!(found(&spring, None, 9, 20).await, (vec![3_000, 2_000], None));
        assert_eq!(found(&Filter::default(), None, usize::MAX, usize::MAX).await.0.len(), 5_000);
        assert_eq!(
            found(&Filter { types: vec!["admin_made".into()], ..Filter::default() }, None, 9, 20).await.0,
            [0; 0]
        );
    }
}
