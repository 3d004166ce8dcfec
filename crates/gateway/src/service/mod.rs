//! A gateway's typed reads and writes, independent of the client's protocol.
//!
//! Not here: HTTP (`server`), the endpoints (`lockstep_api`), and retries while there is no primary
//! (`lockstep_actors::gateway`).

mod aborts;
mod activity;
pub mod admins;
pub mod audit;
pub(crate) mod batcher;
mod caller;
pub mod exposure;
pub mod files;
pub mod groups;
pub mod job_failures;
mod kept_pages;
pub mod metadata;
pub mod namesakes;
pub mod operator;
pub mod own_bot;
pub mod pages;
pub mod positions;
mod recent;
mod renames;
mod restrictions;
pub mod suspensions;
mod token_key;
pub mod tokens;
pub mod webhook_account;

pub use caller::{Asked, Caller};

use crate::error::ServiceError;
use crate::limits::event_bytes::{self, EventBytesLimit};
use crate::limits::fair_queues::FairQueues;
use crate::limits::read_permits::{ReadPermits, counted_in_full};
use crate::service::files::Shortage;
use crate::service::pages::{Pages, QueryResult, ReadResult, Reading};
use crate::service::positions::Positions;
use crate::service::tokens::{SessionLimits, Tokens};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{
    Outcome, Proof, Query, ReadAccess, ReadChannel, ReadHistory, ReadStars, Refusal, TypedRead, TypedWrite,
};
use lockstep_outgoing::http::Policy;
use lockstep_protocol::change::Change;
use lockstep_protocol::ids::{ClusterId, ViewNumber};
use lockstep_protocol::operation::{Answer, Operation, OperationError, Receipt, ScopedKey};
use lockstep_protocol::panic_boundaries::lock_cache;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::OnceCell;

/// The common base of all client APIs.
#[derive(Clone)]
pub struct ClientService {
    gateway: Arc<dyn GatewayHandle>,
    pages: Arc<Pages>,
    kept_pages: Arc<kept_pages::KeptPages>,
    read_permits: Arc<ReadPermits>,
    is_leaving: Arc<AtomicBool>,
    /// Whether the cluster is known to be closed. A cluster with accounts is never opened again.
    has_accounts: Arc<AtomicBool>,
    /// Whether the cluster is known to find word forms (`compat/v13.rs`).
    pub(crate) has_stemmer: Arc<AtomicBool>,
    pub tokens: Tokens,
    pub job_failures: job_failures::Ledger,
    pub(crate) positions: Positions,
    event_bytes: EventBytesLimit,
    pub(crate) fair_queues: Arc<FairQueues>,
    pub batcher: batcher::Batcher,
    recent: recent::RecentReport,
    unique_names: namesakes::UniqueNames,
    restrictions: restrictions::KnownRestrictions,
    activity: activity::Unrecorded,
    cluster_id: Arc<OnceCell<ClusterId>>,
    shortage: Arc<Mutex<Option<Shortage>>>,
    pub policy: Arc<Policy>,
}

/// A data node of a fitting version never causes this.
pub(crate) const BROKEN_PEER: ServiceError =
    ServiceError::Internal("the response of a data node does not match the request");

/// The pause between retries in `learn_access`.
const LEARN_PAUSE: Duration = Duration::from_secs(5);
/// How long `learn_of_accounts` waits. The web app and the cluster's state must also load while there is no primary.
const LEARN_TIMEOUT: Duration = Duration::from_secs(1);
/// `while_fit` waits in steps of this length.
const FIT_STEP: Duration = Duration::from_secs(1);
const FIT_STEPS_MAX: usize = 5;

impl ClientService {
    pub fn new(gateway: Arc<dyn GatewayHandle>, sessions: SessionLimits) -> Self {
        Self {
            gateway,
            pages: Arc::default(),
            kept_pages: Arc::default(),
            read_permits: Arc::default(),
            is_leaving: Arc::default(),
            has_accounts: Arc::default(),
            has_stemmer: Arc::default(),
            tokens: Tokens::new(sessions),
            positions: Positions::default(),
            event_bytes: EventBytesLimit::default(),
            fair_queues: Arc::default(),
            batcher: Default::default(),
            recent: Default::default(),
            unique_names: Default::default(),
            restrictions: Default::default(),
            job_failures: Default::default(),
            activity: Default::default(),
            cluster_id: Arc::default(),
            shortage: Arc::default(),
            policy: Arc::default(),
        }
    }

    /// Sets the rules for connections to the bucket for files.
    #[must_use]
    pub fn with_policy(self, policy: Arc<Policy>) -> Self {
        Self { policy, ..self }
    }

    /// Limits each user's time for pages. Call it before the first clone.
    pub(crate) fn with_read_throttle(self) -> Self {
        Self { read_permits: ReadPermits::throttled().into(), ..self }
    }

    /// Executes a write. An error means that the write had no effect, or that its outcome is unknown.
    pub async fn write<W: TypedWrite>(
        &self,
        owner: ScopedKey,
        proof: Proof,
        write: W,
    ) -> Result<(W::Answer, Receipt), ServiceError> {
        let (outcome, receipt) = self.execute_for_client(Operation::new(owner, write).with_proof(proof)).await?;
        Ok((W::decode(outcome).ok_or(BROKEN_PEER)?, receipt))
    }

    /// Not generic, so that it is compiled once.
    async fn execute_for_client(&self, operation: Operation) -> Result<(Outcome, Receipt), ServiceError> {
        let permit = self.event_bytes.acquire(&operation).await;
        let _turn = self.fair_queues.of_request(&operation.owner.user, operation.proof).await?;
        let (outcome, receipt) = self.execute_by_any_name(operation).await?;
        if let Some(permit) = permit {
            event_bytes::release(permit, &outcome);
        }
        Ok((outcome, receipt))
    }

    async fn execute(&self, operation: Operation) -> Result<(Outcome, Receipt), ServiceError> {
        match self.gateway.call(ClientRequest::write(operation)).await {
            Answer::Written(Outcome::Aborted, _) => Err(ServiceError::Operation(OperationError::Aborted)),
            Answer::Written(outcome, receipt) => Ok((outcome, receipt)),
            Answer::Failed(error) => {
                if let OperationError::Refused(refusal) = &error {
                    self.note_shortage(refusal);
                }
                let failure = ServiceError::Operation(error);
                if failure.is_unauthenticated() {
                    // The cluster may just have been closed. Boxed to keep the usual future small.
                    Box::pin(self.refresh_has_accounts()).await;
                }
                Err(failure)
            }
            Answer::Read(..) | Answer::Operator(_) => Err(BROKEN_PEER),
        }
    }

    fn note_shortage(&self, refusal: &Refusal) {
        if *refusal == Refusal::FilesFull {
            *lock_cache(&self.shortage) = Some(Shortage::Limit);
        } else if *refusal == Refusal::NoRoomForFiles {
            *lock_cache(&self.shortage) = Some(Shortage::Disk);
        }
    }

    /// Why an upload has found no space since the last call, if one has.
    pub fn take_shortage(&self) -> Option<Shortage> {
        lock_cache(&self.shortage).take()
    }

    /// Concurrent requests for the same page share one read if they have no caller. Needs an actix thread.
    pub async fn read<R: TypedRead>(&self, read: R) -> Result<R::Answer, ServiceError> {
        self.fetch(read).await?.answer()
    }

    /// Like `read`, with the receipt.
    pub async fn fetch<R: TypedRead>(&self, read: R) -> Result<Reading<R>, ServiceError> {
        self.share_by_any_name(read.into()).await.map(Reading::new)
    }

    /// For a read that does not go through this service.
    pub fn read_permits(&self) -> &ReadPermits {
        &self.read_permits
    }

    async fn share(&self, query: Query) -> ReadResult {
        if !query.is_page() {
            return self.ask(query).await;
        }
        if query.split().0.is_some() {
            let permit = self.read_permits.take(&query).await;
            return counted_in_full(permit, self.ask(query)).await;
        }
        let service = self.clone();
        self.pages.get(query, async move |query| service.ask(query).await).await
    }

    async fn ask(&self, query: Query) -> ReadResult {
        let _turn = match query.split().0 {
            Some(caller) => self.fair_queues.of_request(&caller.user, caller.proof).await?,
            None => None,
        };

        match self.gateway.call(ClientRequest::Read(query.clone())).await {
            Answer::Read(found, receipt) => {
                if matches!(query.split().1, Query::Access(_)) {
                    let has_accounts = ReadAccess::decode(found.clone()).is_some_and(|access| access.has_accounts);
                    self.has_accounts.fetch_or(has_accounts, Ordering::Relaxed);
                }
                Ok(Arc::new(QueryResult::new(found, receipt)))
            }
            Answer::Failed(error) => {
                let failure = ServiceError::Operation(error);
                let has_proof = query.split().0.is_some_and(|caller| caller.proof != Proof::Claimed);
                if failure.is_unauthenticated() && !has_proof && needs_no_account(query.split().1) {
                    self.has_accounts.store(true, Ordering::Relaxed);
                }
                Err(failure)
            }
            Answer::Written(..) | Answer::Operator(_) => Err(BROKEN_PEER),
        }
    }

    /// Asks whether the cluster is closed, and retries until it answers.
    pub async fn learn_access(&self) {
        while self.ask(ReadAccess.into()).await.is_err() {
            tokio::time::sleep(LEARN_PAUSE).await;
        }
    }

    /// Like `refresh_has_accounts`, but does not wait for a failover.
    pub async fn learn_of_accounts(&self) -> bool {
        self.has_accounts() || tokio::time::timeout(LEARN_TIMEOUT, self.refresh_has_accounts()).await.unwrap_or(false)
    }

    /// Whether the cluster is closed now. An open one may have been closed since it was asked last.
    pub async fn refresh_has_accounts(&self) -> bool {
        if !self.has_accounts() {
            let _ = self.ask(ReadAccess.into()).await; // Without an answer, the cached state applies.
        }
        self.has_accounts()
    }

    /// Whether the cluster is known to be closed.
    pub fn has_accounts(&self) -> bool {
        self.has_accounts.load(Ordering::Relaxed)
    }

    /// The cluster as the gateway sees it now.
    pub async fn cluster(&self) -> ClusterReport {
        self.gateway.cluster().await
    }

    /// A running gateway never changes its cluster, so the nodes are asked only once.
    pub async fn cluster_id(&self) -> Option<ClusterId> {
        let ask = async || self.cluster().await.view.map(|view| view.cluster).ok_or(());
        self.cluster_id.get_or_try_init(ask).await.ok().copied()
    }

    /// The last view changes, the newest last. Fails if no node answers.
    pub async fn view_changes(&self, limit: usize) -> Result<Vec<Change>, ServiceError> {
        self.gateway.view_changes(limit).await.ok_or_else(no_primary)
    }

    /// Fails if no primary is known, or if the gateway is about to stop.
    pub async fn ready(&self) -> Result<(), ServiceError> {
        let is_ready = !self.is_leaving() && self.gateway.ready().await;
        is_ready.then_some(()).ok_or_else(no_primary)
    }

    /// False if people would be served better by another machine.
    pub async fn is_fit(&self) -> bool {
        self.gateway.fit().await
    }

    /// For a read that its caller can do without. Waits 1 s, and up to 5 s for a primary that is only busy.
    pub async fn while_fit<T>(&self, read: impl Future<Output = T>) -> Option<T> {
        let mut read = pin!(read);
        for _ in 0..FIT_STEPS_MAX {
            if let Ok(answer) = tokio::time::timeout(FIT_STEP, read.as_mut()).await {
                return Some(answer);
            }
            if !self.is_fit().await {
                break;
            }
        }
        None
    }

    pub(crate) fn is_leaving(&self) -> bool {
        self.is_leaving.load(Ordering::Relaxed)
    }

    /// Makes `ready` fail from now on. Requests are still served.
    pub fn leave(&self) {
        self.is_leaving.store(true, Ordering::Relaxed);
    }
}

pub fn no_primary() -> ServiceError {
    ServiceError::Operation(OperationError::NotPrimary { view: ViewNumber::default(), primary: None })
}

/// Whether a cluster without accounts answers this read for everybody. It refuses some others as unauthenticated, too.
fn needs_no_account(query: &Query) -> bool {
    match query {
        Query::History(ReadHistory { channel, .. })
        | Query::Stars(ReadStars { channel, .. })
        | Query::Channel(ReadChannel { channel }) => !channel.is_generated(),
        Query::PageUnlessKnown(_) => query.channel().is_some_and(|channel| !channel.is_generated()),
        other => matches!(other, Query::Message(_) | Query::Channels(_) | Query::Access(_)),
    }
}
