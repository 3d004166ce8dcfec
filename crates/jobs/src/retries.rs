//! The back-off of one receiver whose deliveries fail.

use lockstep_actors::wall_clock;
use lockstep_chat::{JobName, Timestamp};
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::outgoing::Counts;
use lockstep_outgoing::{Next, OutgoingError, Step};
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::Instant;

const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(300);
/// A new message shortens the pause to this.
const HURRIED_MAX: Duration = Duration::from_secs(5);
pub(super) const RETRIED_FOR: Duration = Duration::from_secs(24 * 3_600);
/// If a server stays unreachable for this time, another gateway may get a try.
const UNREACHED_FOR: Duration = Duration::from_secs(10);

/// Counts as a waiting retry while it exists.
pub(super) struct Retry<'a> {
    counts: &'a Counts,
    first_at: Instant,
    pause: Duration,
    pub(super) due: Instant,
    hurried: Instant,
}

impl<'a> Retry<'a> {
    /// Records a fault. `None` if the delivery is given up. `item` is the time of its oldest content.
    pub(super) fn after(
        before: Option<Self>,
        fault: &OutgoingError,
        item: Timestamp,
        lease: &'a Lease<'_>,
    ) -> Option<Self> {
        lease.record_fault(fault);
        let counts = lease.counts();
        let now = Instant::now();
        let (first_at, pause) = before.map_or((now, PAUSE_MIN), |last| (last.first_at, PAUSE_MAX.min(2 * last.pause)));
        let (Next::Retry(wanted), true) = (fault.next, now - first_at < RETRIED_FOR) else {
            counts.given_up.fetch_add(1, Ordering::Relaxed);
            return None;
        };
        counts.retrying.fetch_add(1, Ordering::Relaxed);

        // Each new holder retries anew. So only a young item may move the lease, or its retries would never end.
        let is_young = Duration::from_micros(wall_clock::now().0.saturating_sub(item.0)) < RETRIED_FOR;
        if is_young && now - first_at >= UNREACHED_FOR && may_be_local(lease.job, fault) {
            lease.offer_if_cut_off();
        }

        // The jitter keeps the receivers of one server from coming back together.
        let jittered = pause.mul_f64(0.75 + fastrand::f64() / 4.0);
        let [due, hurried] = [jittered, jittered.min(HURRIED_MAX)].map(|pause| now + pause.max(wanted));
        Some(Self { counts, first_at, pause, due, hurried })
    }

    pub(super) fn hurry(&mut self) {
        self.due = self.hurried;
    }
}

/// Whether the cause may lie at this machine. A mail port behind a firewall counts as a server without an answer.
fn may_be_local(job: JobName, fault: &OutgoingError) -> bool {
    match fault.step {
        Step::Address | Step::Connection | Step::Tls => true,
        Step::SignIn | Step::Answer => job == JobName::Mail,
    }
}

impl Drop for Retry<'_> {
    fn drop(&mut self) {
        self.counts.retrying.fetch_sub(1, Ordering::Relaxed);
    }
}
