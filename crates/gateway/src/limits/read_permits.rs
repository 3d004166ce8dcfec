//! Limits how many large reads of one user are on their way to the primary.
//!
//! The reads of all users share one queue to a data node. So a user's further reads wait here, where they delay nobody.

use super::read_throttle::ReadThrottle;
use super::semaphore::KeyedSemaphore;
use super::table::{PAGES_MAX, PAGES_PER_LONG_QUERY, READ_COUNTED_MAX};
use lockstep_chat::{Cost, Proof, Query, UserName};
use lockstep_protocol::panic_boundaries::lock;
use std::sync::{Arc, Mutex};
use std::time::Instant;
use tokio::runtime::Handle;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::sleep;

#[derive(Debug, Default)]
pub struct ReadPermits {
    permits: KeyedSemaphore<UserName, PAGES_MAX>,
    /// The operator's scans wait behind users' scans at the primary. They have their own permits, so that they do not
    /// block the reads for escalation steps and rings.
    operator_scans: KeyedSemaphore<UserName, PAGES_MAX>,
    throttle: Option<Arc<Mutex<ReadThrottle>>>,
    /// Each permit that counts in `backlog()` holds a clone, so the reference count is their number plus one.
    backlog: Arc<()>,
}

/// The time for which a permit is held counts towards its user's throttle.
#[derive(Debug)]
pub struct ReadPermit {
    user: UserName,
    begun: Instant,
    throttle: Option<Arc<Mutex<ReadThrottle>>>,
    _permits: OwnedSemaphorePermit,
    _backlog: Option<Arc<()>>,
}

impl Drop for ReadPermit {
    fn drop(&mut self) {
        if let Some(throttle) = &self.throttle {
            lock(throttle).count(self.user.clone(), self.begun, Instant::now());
        }
    }
}

/// Holds the permit while `read` runs. If its caller leaves, the permit is kept until the read has counted in full.
/// Otherwise a client could escape its limits by leaving at once.
pub(crate) async fn counted_in_full<T>(permit: Option<ReadPermit>, read: impl Future<Output = T>) -> T {
    let mut unfinished = Unfinished(permit);
    let result = read.await;
    unfinished.0 = None;
    result
}

struct Unfinished(Option<ReadPermit>);

impl Drop for Unfinished {
    fn drop(&mut self) {
        // A runtime that shuts down drops its tasks, too.
        if let (Some(permit), Ok(runtime)) = (self.0.take(), Handle::try_current()) {
            runtime.spawn(async move {
                sleep(READ_COUNTED_MAX.saturating_sub(permit.begun.elapsed())).await;
                drop(permit);
            });
        }
    }
}

impl ReadPermits {
    pub(crate) fn throttled() -> Self {
        Self { throttle: Some(Arc::default()), ..Self::default() }
    }

    /// The reads that hold a permit now. Searches have their own thread at the primary, so they do not count. Neither
    /// do the operator's reads.
    pub fn backlog(&self) -> usize {
        Arc::strong_count(&self.backlog) - 1
    }

    /// Waits until the query may be sent. Keep the result until its response. Callers without a proof never wait,
    /// because nothing tells them apart.
    pub(crate) async fn take(&self, query: &Query) -> Option<ReadPermit> {
        let caller = query.split().0?;
        if !query.is_page() {
            return None;
        }
        let pages = if query.is_long() { PAGES_PER_LONG_QUERY } else { 1 };

        let mut permit = self.take_pages(caller.user.clone(), caller.proof, pages).await?;
        if query.cost() == Cost::Search {
            permit._backlog = None;
        }
        Some(permit)
    }

    /// For small reads that together cost as much as this many pages.
    pub async fn take_pages(&self, user: UserName, proof: Proof, pages: u32) -> Option<ReadPermit> {
        if proof == Proof::Claimed {
            return None;
        }
        let throttle = if proof == Proof::Operator { None } else { self.throttle.clone() };
        let is_operator_scan = proof == Proof::Operator && pages >= PAGES_PER_LONG_QUERY;
        let pool = if is_operator_scan { &self.operator_scans } else { &self.permits };
        let _permits = pool.take(user.clone(), pages).await?;
        let pause = throttle.as_ref().map(|throttle| lock(throttle).pause(&user, Instant::now()));
        if let Some(pause) = pause.filter(|pause| !pause.is_zero()) {
            sleep(pause).await;
        }

        let _backlog = (proof != Proof::Operator).then(|| self.backlog.clone());
        Some(ReadPermit { user, begun: Instant::now(), throttle, _permits, _backlog })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_chat::{By, Caller, ReadJoined};

    #[test]
    fn the_third_long_query_of_a_user_waits_and_that_of_another_user_does_not() {
        let permits = ReadPermits::default();
        let take = |name| {
            let user = UserName::new(name).expect("a name");
            let caller = Caller { user: user.clone(), proof: Proof::Gateway };
            permits.take(&By { caller, read: ReadJoined { user } }.into()).now_or_never()
        };
        let [first, second, third, other] = ["eve", "eve", "eve", "ada"].map(take);
        assert_eq!([&first, &second, &third, &other].map(Option::is_some), [true, true, false, true]);
        drop(first);
        assert!(take("eve").is_some());
    }

    #[actix_rt::test]
    async fn an_abandoned_read_keeps_its_permit_until_it_has_counted_in_full() {
        let permits = ReadPermits::default();
        let take_all = || permits.take_pages(UserName::anonymous(), Proof::Gateway, PAGES_MAX as u32);
        let begun = Instant::now();
        assert_eq!(counted_in_full(take_all().await, std::future::pending::<()>()).now_or_never(), None);

        take_all().await;
        assert!(begun.elapsed() >= READ_COUNTED_MAX);
    }

    #[test]
    fn the_scans_of_jobs_delay_no_page_of_a_job() {
        let permits = ReadPermits::default();
        let take = |pages| permits.take_pages(UserName::operator(), Proof::Operator, pages).now_or_never();
        let scans = [PAGES_PER_LONG_QUERY; 3].map(take);

        assert_eq!(scans.each_ref().map(Option::is_some), [true, true, false]);
        assert!(take(1).is_some());
    }

    #[test]
    fn the_backlog_has_the_live_permits_of_users() {
        let permits = ReadPermits::default();
        let take = |proof| permits.take_pages(UserName::anonymous(), proof, 1).now_or_never();
        let held = [Proof::Gateway, Proof::Gateway, Proof::Operator, Proof::Claimed].map(take);
        assert_eq!(permits.backlog(), 2);

        drop(held);
        assert_eq!(permits.backlog(), 0);
    }
}
