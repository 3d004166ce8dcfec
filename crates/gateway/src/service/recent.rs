//! Shares the reports of the cluster among clients. Each report costs two requests to every process.
//!
//! Open web apps take the last report. A client that needs a fresh one shares the next report that has not begun.
//! That one does not wait for the end of the report before it, which takes seconds if a node is silent.

use super::ClientService;
use futures_util::future::{BoxFuture, FutureExt, Shared};
use lockstep_actors::gateway::ClusterReport;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use tokio::time::sleep_until;

const AGE_MAX: Duration = Duration::from_secs(1);
/// The shortest time between the beginnings of two fresh reports.
const PAUSE: Duration = Duration::from_millis(50);

type Report = Shared<BoxFuture<'static, Arc<ClusterReport>>>;

/// A report, and the earliest time of its beginning.
type Kept = Arc<Mutex<Option<(Instant, Report)>>>;

#[derive(Clone, Default)]
pub(super) struct RecentReport {
    last: Kept,
    next: Kept,
}

/// Returns the kept report if it begins after `now`. Otherwise `plan` makes one that begins at the given time.
fn share_next<R: Clone>(kept: &mut Option<(Instant, R)>, now: Instant, plan: impl FnOnce(Instant) -> R) -> R {
    let begun = kept.take_if(|(begins_at, _)| *begins_at <= now);
    let begins_at = begun.map_or(now, |(begun_at, _)| now.max(begun_at + PAUSE));
    kept.get_or_insert_with(|| (begins_at, plan(begins_at))).1.clone()
}

impl ClientService {
    /// Like `cluster`, up to `AGE_MAX` earlier.
    pub fn recent_cluster(&self) -> Report {
        let mut kept = lock_cache(&self.recent.last);
        kept.take_if(|(asked_at, _)| asked_at.elapsed() > AGE_MAX);
        kept.get_or_insert_with(|| (Instant::now(), self.gateway.cluster().map(Arc::new).boxed().shared())).1.clone()
    }

    /// Like `cluster`, up to `PAUSE` later. The nodes are asked after this call.
    pub fn next_cluster(&self) -> Report {
        let gateway = self.gateway.clone();
        let mut kept = lock_cache(&self.recent.next);
        share_next(&mut kept, Instant::now(), |begins_at| {
            let report = async move {
                sleep_until(begins_at.into()).await;
                Arc::new(gateway.cluster().await)
            };
            report.boxed().shared()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn callers_share_the_next_report_and_never_one_that_has_begun() {
        let start = Instant::now();
        let mut kept = None;
        let reports = [0, 1, 49, 50, 400].map(|asked_ms| {
            let now = start + Duration::from_millis(asked_ms);
            share_next(&mut kept, now, |begins_at| (asked_ms, (begins_at - start).as_millis()))
        });

        assert_eq!(reports, [(0, 0), (1, 50), (1, 50), (50, 100), (400, 400)]);
    }
}
