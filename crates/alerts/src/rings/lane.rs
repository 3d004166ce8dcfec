//! The deliveries to one target, in order, with their retries. A lane that fails delays no other one.

use super::pacer::{Move, Pacer};
use super::situation::{Asker, Situation, note, note_delivery, read_rings};
use super::token::Target;
use super::ways::Ways;
use lockstep_chat::{DeviceUpdate, RingDelivery, RingDevice, RingWay, Rings};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::job_failures::BUG;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::{Next, OutgoingError, Step};
use lockstep_protocol::ids::Index;
use lockstep_protocol::panic_boundaries::PanicBoundary;
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// Pushover allows no shorter pause. It does not grow, because a late ring is worth little.
const PAUSE: Duration = Duration::from_secs(5);
/// The longest `Retry-After` that counts.
const PAUSE_MAX: Duration = Duration::from_secs(60);
const RING_RETRIED_FOR: Duration = Duration::from_secs(600);
/// If a ring's server stays unreachable for this time, another gateway gets a try.
const UNREACHED_FOR: Duration = Duration::from_secs(10);
/// The timeout for refreshing `Latest` before a retry. It matters while the cluster has no primary.
const READ_WAIT: Duration = Duration::from_secs(2);
const STOP_RETRIED_FOR: Duration = Duration::from_secs(60);

/// A person's rings, devices and settings, as last read from the cluster. All lanes of the person share this cache.
pub(super) struct Latest {
    pub situation: RefCell<Rc<Situation>>,
    /// Whether the cache may be stale: a device was updated since the last read, or a refresh has failed.
    pub is_outdated: Cell<bool>,
}

impl Latest {
    pub(super) fn get(&self) -> Rc<Situation> {
        self.situation.borrow().clone()
    }

    /// Devices and settings are read only if the rings have changed, or if `is_wanted`. Returns whether they were.
    pub(super) async fn renew(&self, api: &ClientApi, is_wanted: bool) -> Result<bool, ServiceError> {
        let known = self.get();
        let (rings, _) = read_rings(api, &known.user, Index::default(), Asker::Job).await?;
        if !is_wanted && rings == known.rings {
            return Ok(false);
        }

        let situation = Situation::read(api, &known.user, rings).await?;
        self.situation.replace(Rc::new(situation));
        Ok(true)
    }
}

pub(super) struct Lane {
    pub target: Target,
    pub is_for_tests: bool,
    pub pacer: RefCell<Pacer>,
    pub is_running: Cell<bool>,
}

/// Counts as a waiting retry while it exists, because the loss of the lease cancels the wait.
struct Retrying<'a>(&'a AtomicU64);

impl<'a> Retrying<'a> {
    fn new(count: &'a AtomicU64) -> Self {
        count.fetch_add(1, Ordering::Relaxed);
        Self(count)
    }
}

impl Drop for Retrying<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Lane {
    pub(super) fn new(target: Target, is_for_tests: bool, rings: &Rings) -> Self {
        Self { target, is_for_tests, pacer: Pacer::inheriting(is_for_tests, rings).into(), is_running: false.into() }
    }

    /// Pushover repeats a ring by itself. So this lane outlives its device, until it has stopped all rings.
    pub(super) fn is_winding_down(&self, situation: &Situation) -> bool {
        self.target.way == RingWay::Pushover && situation.has_lost(self.target)
    }

    /// An email cannot be stopped, so its stops are done at once.
    pub(super) fn next_move(&self, situation: &Situation) -> Option<Move> {
        let silence = Rings::default();
        let rings = if self.is_winding_down(situation) { &silence } else { &situation.rings };
        let mut pacer = self.pacer.borrow_mut();
        loop {
            let next = pacer.next_move(rings, Instant::now())?;
            if self.target.way != RingWay::Mail || matches!(next, Move::Ring(_)) {
                return Some(next);
            }
            pacer.finish(&next, Instant::now());
        }
    }

    /// Returns when no move is due. Each try begins with the latest situation, so a stop ends the retries of its ring.
    pub(super) async fn run(self: Rc<Self>, ways: &Ways<'_>, latest: &Latest) {
        let mut tried: Option<(Move, Instant)> = None;
        while self.next_move(&latest.get()).is_some() {
            let permits = ways.permits(self.target.way, self.is_for_tests).await;
            let situation = latest.get();
            let is_wanted = ways.targets(&situation).contains(&self.target) || self.is_winding_down(&situation);
            let Some(next) = self.next_move(&situation) else { break };
            if !is_wanted {
                break;
            }
            let since = tried.filter(|(last, _)| *last == next).map_or_else(Instant::now, |(_, since)| since);

            let sent = self.send(ways, &situation, &next).await;
            drop(permits);
            let pause = sent.as_ref().err().and_then(|fault| retry_pause(&next, fault, since.elapsed()));
            report(ways, self.target.way, &next, sent.as_ref().err(), pause.is_none());
            if pause.is_none() {
                self.pacer.borrow_mut().finish(&next, Instant::now());
            } else if let (Move::Ring(ring), Err(fault)) = (&next, &sent)
                && is_unreached(fault)
                && since.elapsed() >= UNREACHED_FOR
            {
                ways.lease.offer(ring.id);
            }

            if pause.is_none()
                && let Some(delivery) = self.delivery(&situation, &next, sent.is_ok())
            {
                note_delivery(ways.lease.api, delivery).await;
            }
            if let Some(device) = self.target.device.and_then(|id| situation.device(id)) {
                for news in updates_of(device, &next, sent) {
                    note(ways.lease.api, &situation.user, device.id, news).await;
                    latest.is_outdated.set(true);
                }
            }

            if let Some(pause) = pause {
                let _retrying = Retrying::new(&ways.lease.counts().retrying);
                sleep(pause).await;
                // The ring may have been acknowledged while this gateway was frozen. If the refresh fails, it rings.
                let _ = timeout(READ_WAIT, latest.renew(ways.lease.api, false)).await;
            }
            tried = Some((next, since));
        }
        self.is_running.set(false);
    }

    /// The delivery to record for a move. `None` if no escalation step waits for that move.
    fn delivery(&self, situation: &Situation, done: &Move, is_accepted: bool) -> Option<RingDelivery> {
        let Move::Ring(ring) = done else { return None };
        let Target { way, device } = self.target;
        let counts = device.is_some() || (way == RingWay::Webhook && situation.setup.settings.webhook_counts);
        let user = situation.user.clone();
        (counts && !ring.is_test).then_some(RingDelivery { user, way, device, ring: ring.id, is_accepted })
    }

    async fn send(&self, ways: &Ways<'_>, situation: &Situation, next: &Move) -> Result<Option<String>, OutgoingError> {
        if let Move::Ring(ring) = next {
            self.pacer.borrow_mut().may_show(ring);
        }

        let mut sending = Box::pin(ways.send(situation, self.target, next));
        PanicBoundary::Job
            .around(sending.as_mut())
            .await
            .unwrap_or_else(|_| Err(OutgoingError::new("the gateway", Step::Answer, BUG)))
    }
}

/// Whether a request has failed on the way to its server. The cause may then lie at this machine.
fn is_unreached(fault: &OutgoingError) -> bool {
    !matches!(fault.step, Step::SignIn | Step::Answer)
}

/// The pause before the next try of a failed move. `None` if the move is not retried.
pub(super) fn retry_pause(failed: &Move, fault: &OutgoingError, tried_for: Duration) -> Option<Duration> {
    let Next::Retry(wanted) = fault.next else { return None };
    let limit = match failed {
        Move::Ring(_) => RING_RETRIED_FOR,
        Move::Stop(..) => STOP_RETRIED_FOR,
    };

    (tried_for < limit).then(|| wanted.clamp(PAUSE, PAUSE_MAX))
}

/// A failed stop says nothing of a device: an old ntfy server rings, but knows no stops.
fn updates_of(device: &RingDevice, tried: &Move, sent: Result<Option<String>, OutgoingError>) -> Vec<DeviceUpdate> {
    match (tried, sent) {
        (Move::Ring(ring), Ok(Some(receipt))) => {
            vec![DeviceUpdate::RangAndShown { alert: ring.alert, receipt, seen: ring.id }]
        }
        (Move::Ring(_), Ok(None)) => vec![DeviceUpdate::Rang { receipt: None }],
        (Move::Stop(ring, _), Ok(_)) => {
            let ended = device.receipts.iter().filter(|(alert, _)| *alert == ring.alert);
            ended.map(|(_, receipt)| DeviceUpdate::ReceiptEnded(receipt.clone())).collect()
        }
        (_, Err(fault)) if fault.next == Next::Forget => vec![DeviceUpdate::Gone],
        (Move::Ring(_), Err(fault)) if device.trouble.is_none() => vec![DeviceUpdate::Failed(fault.to_string())],
        (Move::Ring(_) | Move::Stop(..), Err(_)) => Vec::new(),
    }
}

/// Counts a try. The failed rings of the team's own services also become problems.
fn report(ways: &Ways<'_>, way: RingWay, tried: &Move, fault: Option<&OutgoingError>, is_last: bool) {
    let lease = ways.lease;
    if let Some(fault) = fault {
        lease.record_fault(fault);
        lease.counts().given_up.fetch_add(u64::from(is_last), Ordering::Relaxed);
    } else {
        lease.counts().sent.fetch_add(1, Ordering::Relaxed);
    }

    let service = match way {
        RingWay::Pushover => "rings by Pushover",
        RingWay::Mail => "rings by mail",
        RingWay::Webhook => "rings by webhook",
        RingWay::WebPush | RingWay::Ntfy | RingWay::Page | RingWay::Api => return,
    };
    let is_spared_test = matches!(tried, Move::Ring(ring) if ring.is_test)
        && way == RingWay::Pushover
        && fault.is_some_and(|fault| fault.step == Step::Address && fault.next == Next::GiveUp);
    if matches!(tried, Move::Stop(..)) || is_spared_test {
        return;
    }

    let job_failures = &lease.api.service.job_failures;
    let Some(fault) = fault.filter(|fault| fault.next != Next::Forget) else { return job_failures.clear(service) };
    if is_last {
        job_failures.fails_finally(service, format!("a ring is lost: {fault}"));
    } else {
        job_failures.fails(service, fault.to_string());
    }
}
