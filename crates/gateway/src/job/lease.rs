//! Lets one gateway at a time do a job, and stores the job's progress.
//!
//! A gateway takes the lease through the log. The operation names the lease that it replaces, so only one of two rivals
//! wins. The holder then sends a heartbeat signal each second, and another gateway takes over if it can reach the
//! primary but hears none. Each write of progress carries the lease's number. The cluster refuses a stale one, and that
//! gateway stops. A holder that cannot reach the outside offers its lease to the others by pausing its heartbeats.
//!
//! The lease has no expiry time, because timestamps stay ahead after a wrong clock. Heartbeats stay out of the log,
//! because they would push idle clients beyond the 10,000 entries from which a stream can resume. Two holders can
//! overlap for some seconds, which only repeats deliveries.

use super::until_stored;
use crate::error::ServiceError;
use crate::outgoing::Counts;
use crate::state::ClientApi;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    JobName, Label, LastError, Progress, ReadJobs, Refusal, SaveProgress, Saved, TakeLease, TypedRead, TypedWrite,
};
use lockstep_outgoing::OutgoingError;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::Panicked;
use std::cell::{Cell, RefCell};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const HEARTBEAT: Duration = Duration::from_secs(1);
/// Another gateway takes over after it has listened for this time without a heartbeat.
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(8);
/// A holder that offers its lease sends no heartbeat for this time.
const OFFER: Duration = Duration::from_secs(15);
/// A gateway waits this much longer for a lease that it has offered, so that a gateway without a try comes first.
const HEAD_START: Duration = Duration::from_secs(3);
/// A gateway that has delivered something within this time has a way out.
const SUCCESS_COUNTS_FOR: Duration = Duration::from_secs(300);
/// The time between two offers of a gateway without a way out.
const OFFER_PAUSE: Duration = Duration::from_secs(600);
const READ_RETRY: Duration = Duration::from_millis(500);
const LAG_RETRY: Duration = Duration::from_millis(5);
/// A lasting error is stored and logged again after this time.
const LAST_ERROR_RENEWAL_US: u64 = 60_000_000;
/// An error is forgotten after this time, if no delivery waits for a retry.
const LAST_ERROR_KEPT_US: u64 = 3_600_000_000;

/// Another gateway has taken the lease.
pub struct Lost;

/// A gateway's last offer of a job's lease.
#[derive(Clone, Copy)]
pub(super) struct Offer {
    item: Timestamp,
    at: Instant,
}

/// A job, while this gateway holds its lease.
pub struct Lease<'a> {
    pub api: &'a ClientApi,
    pub job: JobName,
    pub number: Timestamp,
    /// As the former holder left it.
    pub found: Progress,
    last_error: RefCell<Option<LastError>>,
    /// Whether the server of `last_error` has taken a delivery since its last fault.
    has_recovered: Cell<bool>,
    delivered_at: Cell<Option<Instant>>,
    /// It outlasts this lease.
    offer: &'a Cell<Option<Offer>>,
}

/// After a restart, a gateway replaces its own lease at once. Later, that name can only be a twin's.
pub(super) async fn acquire<'a>(
    api: &'a ClientApi,
    job: JobName,
    gateway: &Label,
    is_first: &mut bool,
    offer: &'a Cell<Option<Offer>>,
) -> Result<Option<Lease<'a>>, ServiceError> {
    let read = async || Ok::<_, ServiceError>(api.service.read_as_operator(ReadJobs).await?.remove(&job));
    let known = read().await?;
    // The first use of its feature begins a job, such as the first device. Until then, nothing is written for it.
    if known.is_none() && job != JobName::Mail {
        return Ok(None);
    }
    if job == JobName::Rings {
        api.watched.has_on_call.store(true, Ordering::Relaxed);
    }

    let current = known.and_then(|known| known.lease);
    let is_restart = std::mem::take(is_first);
    let has_offered = offer.get().is_some_and(|offer| offer.at.elapsed() < OFFER_PAUSE);
    let silence = if has_offered { HEARTBEAT_TIMEOUT + HEAD_START } else { HEARTBEAT_TIMEOUT };
    if let Some(current) = current.as_ref().filter(|current| !(is_restart && current.holder == *gateway))
        && !api.signals.falls_silent(job, current.number, silence).await
    {
        return Ok(None);
    }
    let take = TakeLease { job, holder: gateway.clone(), replaces: current.map(|current| current.number) };
    let number = api.service.write_as_operator(take).await?.at;
    let lease = |found: Progress| Lease {
        api,
        job,
        number,
        last_error: found.trouble.clone().into(),
        has_recovered: false.into(),
        delivered_at: None.into(),
        offer,
        found,
    };
    Ok(read().await?.map(|stored| lease(stored.progress)))
}

impl Lease<'_> {
    /// Sends heartbeats until another gateway has taken the lease.
    pub(super) async fn hold(&self) {
        while self.api.signals.last_holder(self.job) <= Some(self.number) {
            if self.offer.get().is_none_or(|offer| offer.at.elapsed() >= OFFER) {
                self.api.signals.holds(self.job, self.number);
            }
            sleep(HEARTBEAT).await;
        }
    }

    /// Lets another gateway take over, because it may reach what this one cannot. The job goes on until one has.
    ///
    /// A takeover repeats deliveries. So a gateway offers once for each `item` that fails, and never for an older one.
    pub fn offer(&self, item: Timestamp) {
        if self.offer.get().is_none_or(|last| last.item < item) {
            log::info!("{}: this gateway offers its lease to the others", self.job.as_str());
            self.offer.set(Some(Offer { item, at: Instant::now() }));
        }
    }

    /// Like `offer`, for a job whose deliveries wait for hours. It offers only while nothing arrives, but repeatedly.
    pub fn offer_if_cut_off(&self) {
        let has_way_out = self.delivered_at.get().is_some_and(|at| at.elapsed() < SUCCESS_COUNTS_FOR);
        if !has_way_out && self.offer.get().is_none_or(|last| last.at.elapsed() >= OFFER_PAUSE) {
            self.offer(now());
        }
    }

    /// The position in the events at which the former holder has stopped.
    pub fn found_position(&self) -> Option<Position> {
        self.found.position.as_ref()?.as_str().parse().ok()
    }

    /// Retries until the primary answers from a state that includes `entry`. Replicas can report an entry earlier.
    pub async fn read<R: TypedRead>(&self, read: R, entry: Index) -> R::Answer {
        loop {
            match self.read_for_item(read.clone(), entry).await {
                Ok(answer) => return answer,
                Err(Panicked) => sleep(READ_RETRY).await,
            }
        }
    }

    /// Like `read`, but fails if the read has panicked at the primary.
    pub async fn read_for_item<R: TypedRead>(&self, read: R, entry: Index) -> Result<R::Answer, Panicked> {
        loop {
            match self.api.service.fetch_as_operator(read.clone()).await {
                Ok((answer, receipt)) if receipt.index >= entry => return Ok(answer),
                Ok(_) => sleep(LAG_RETRY).await,
                Err(ServiceError::Operation(OperationError::Panicked)) => return Err(Panicked),
                Err(_) => sleep(READ_RETRY).await,
            }
        }
    }

    /// Like `write`. Returns the timestamp of the write.
    pub async fn save(&self, saved: Saved) -> Result<Option<Timestamp>, Lost> {
        let done = self.write(SaveProgress { job: self.job, lease: self.number, saved: saved.into() }).await?;
        Ok(done.map(|done| done.at))
    }

    /// Retries a write that names this lease. `None` if a bug refuses it.
    ///
    /// The job then keeps its lease, because a new holder would repeat all deliveries since the last write.
    pub async fn write<W: TypedWrite + Clone>(&self, write: W) -> Result<Option<W::Answer>, Lost> {
        let once = async || match self.api.service.write_as_operator(write.clone()).await {
            Err(ServiceError::Operation(OperationError::Refused(Refusal::LeaseLost))) => Ok(Err(Lost)),
            written => written.map(Ok),
        };
        until_stored(&self.api.service, self.job.as_str(), once).await.transpose()
    }

    pub fn counts(&self) -> &Counts {
        &self.api.outgoing.counts[self.job as usize]
    }

    /// The deliveries that wait for a retry, and the last error.
    pub fn report(&self) -> (u32, Option<LastError>) {
        let retrying = self.counts().retrying.load(Ordering::Relaxed).try_into().unwrap_or(u32::MAX);
        let is_current = |last_error: &LastError| {
            retrying > 0 || (!self.has_recovered.get() && now().0.abs_diff(last_error.at.0) < LAST_ERROR_KEPT_US)
        };
        (retrying, self.last_error.borrow().clone().filter(is_current))
    }

    pub fn record_success(&self, host: &str) {
        self.counts().sent.fetch_add(1, Ordering::Relaxed);
        self.delivered_at.set(Some(Instant::now()));
        if self.last_error.borrow().as_ref().is_some_and(|last_error| last_error.host == host) {
            self.has_recovered.set(true);
        }
    }

    pub fn record_fault(&self, fault: &OutgoingError) {
        self.counts().failed.fetch_add(1, Ordering::Relaxed);
        let mut last_error = self.last_error.borrow_mut();
        self.has_recovered.set(false);
        // A changed cause is stored sooner, because an operator may be trying settings.
        let kept_us = |known: &LastError| LAST_ERROR_RENEWAL_US / if known.cause == fault.cause { 1 } else { 12 };
        if last_error.as_ref().is_none_or(|known| now().0.abs_diff(known.at.0) > kept_us(known)) {
            log::warn!("{}: {fault}", self.job.as_str());
            *last_error = Some(LastError { at: now(), host: fault.host.clone(), cause: fault.cause.clone() });
        }
    }
}
