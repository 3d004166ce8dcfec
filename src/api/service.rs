//! A gateway's typed reads and writes, independent of the client's protocol.
//!
//! Not here: HTTP (`v1.rs`), parsing and answers (`calls.rs`), and retries while there is no primary
//! (`lockstep_actors::gateway`).

use crate::api::instants::now;
use crate::api::names;
use crate::api::pages::{Pages, QueryResult, ReadResult};
use crate::api::positions::Positions;
use lockstep_actors::gateway::{ClientCall, ClusterReport, GatewayHandle};
use lockstep_protocol::change::Change;
use lockstep_protocol::ids::ViewNumber;
use lockstep_protocol::operation::{
    Answer, Found, Operation, OperationError, Outcome, Proof, Query, Receipt, RecordTokenUse, Refusal, Token,
    TokenHash, TokenKind,
};
use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Why a read or a write has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The cluster did not execute the call, or the outcome is unknown.
    Operation(OperationError),
    /// The gateway itself failed.
    Internal(&'static str),
}

impl Failure {
    /// Whether the caller must sign in, or send another token.
    pub fn is_unauthenticated(&self) -> bool {
        matches!(self, Self::Operation(OperationError::Refused(Refusal::Unauthenticated)))
    }
}

/// The common base of all client APIs.
#[derive(Clone)]
pub struct ClientService {
    gateway: Arc<dyn GatewayHandle>,
    pages: Arc<Pages>,
    is_leaving: Arc<AtomicBool>,
    /// Whether the cluster is known to be closed. A closed cluster is never opened again.
    is_closed: Arc<AtomicBool>,
    /// Whether a `Query::Access` has succeeded. A refused read can set `is_closed` without this.
    is_access_known: Arc<AtomicBool>,
    /// Caches the owner and kind of each token. They never change, so entries are evicted only to save memory.
    tokens: Arc<Mutex<HashMap<TokenHash, CachedToken>>>,
    pub(super) positions: Positions,
}

/// A token that was looked up before.
struct CachedToken {
    token: Token,
    /// When the gateway last checked that the token's use is recorded.
    use_checked_at: Instant,
}

/// The use of a token is recorded again after this time.
const USE_PAUSE_US: u64 = 3_600_000_000;
/// How often a gateway checks that a token's use is recorded. Another gateway may have recorded it.
const USE_CHECK_INTERVAL: Duration = Duration::from_secs(600);

/// The pause between retries in `learn_access`.
const LEARN_PAUSE: Duration = Duration::from_secs(5);

/// The token cache is cleared when it would exceed this size.
const TOKENS_MAX: usize = 20_000;

impl ClientService {
    pub fn new(gateway: Arc<dyn GatewayHandle>) -> Self {
        Self {
            gateway,
            pages: Arc::default(),
            is_leaving: Arc::default(),
            is_closed: Arc::default(),
            is_access_known: Arc::default(),
            tokens: Arc::default(),
            positions: Positions::default(),
        }
    }

    /// Executes a write. An error means that the write had no effect, or that its outcome is unknown.
    pub async fn write(&self, operation: Operation) -> Result<(Outcome, Receipt), Failure> {
        match self.gateway.call(ClientCall::write(operation)).await {
            Answer::Written(Outcome::Aborted, _) => Err(Failure::Operation(OperationError::Aborted)),
            Answer::Written(outcome, receipt) => Ok((outcome, receipt)),
            Answer::Failed(error) => {
                let failure = Failure::Operation(error);
                if failure.is_unauthenticated() {
                    // The cluster may just have been closed. Boxed to keep the usual future small.
                    Box::pin(self.refresh_is_closed()).await;
                }
                Err(failure)
            }
            Answer::Read(..) | Answer::Operator(_) => Err(Failure::Internal("a write was answered like a query")),
        }
    }

    /// Answers a query. Concurrent requests for the same page share one read. Needs an actix thread.
    pub async fn read(&self, query: Query) -> ReadResult {
        if !query.is_page() {
            return self.ask(query).await;
        }
        let service = self.clone();
        self.pages.get(query, async move |query| service.ask(query).await).await
    }

    async fn ask(&self, query: Query) -> ReadResult {
        match self.gateway.call(ClientCall::Read(query.clone())).await {
            Answer::Read(found, receipt) => {
                if let Found::Access { is_closed, .. } = &found {
                    self.is_closed.fetch_or(*is_closed, Ordering::Relaxed);
                    self.is_access_known.store(true, Ordering::Relaxed);
                }
                Ok(Arc::new(QueryResult::new(query, found, receipt)))
            }
            Answer::Failed(error) => {
                let failure = Failure::Operation(error);
                let has_proof = query.split().0.is_some_and(|caller| caller.proof != Proof::Claimed);
                // `Unauthenticated` for a query without a proof shows that the cluster is closed. The queries below are
                // exceptions, because an open cluster can refuse them with this error, too.
                let needs_proof = matches!(
                    query.split().1,
                    Query::Token(_) | Query::Tokens(_) | Query::Joined(_) | Query::Audit { .. } | Query::Expired(_)
                );
                if failure.is_unauthenticated() && !has_proof && !needs_proof {
                    self.is_closed.store(true, Ordering::Relaxed);
                }
                Err(failure)
            }
            Answer::Written(..) | Answer::Operator(_) => Err(Failure::Internal("unexpected answer type for a query")),
        }
    }

    /// Asks whether the cluster is closed, and retries until it answers.
    pub async fn learn_access(&self) {
        while self.ask(Query::Access).await.is_err() {
            tokio::time::sleep(LEARN_PAUSE).await;
        }
    }

    /// Whether the cluster is closed. Asks the cluster only until a `Query::Access` has succeeded.
    pub async fn learn_closed(&self) -> bool {
        if !self.is_access_known.load(Ordering::Relaxed) {
            let _ = self.ask(Query::Access).await; // The next caller asks again.
        }
        self.is_closed()
    }

    /// Whether the cluster is closed now. An open one may have been closed since it was asked last.
    pub async fn refresh_is_closed(&self) -> bool {
        if !self.is_closed() {
            let _ = self.ask(Query::Access).await; // Without an answer, the cached state applies.
        }
        self.is_closed()
    }

    /// Whether the cluster is known to be closed.
    pub fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Relaxed)
    }

    /// A token from the cache. Periodically also records the token's use. Needs an actix thread.
    pub fn known_token(&self, hash: &TokenHash) -> Option<Token> {
        let mut tokens = self.tokens.lock().unwrap_or_else(PoisonError::into_inner);
        let known = tokens.get_mut(hash)?;
        if known.use_checked_at.elapsed() > USE_CHECK_INTERVAL {
            known.use_checked_at = Instant::now();
            let (service, hash) = (self.clone(), *hash);
            actix_rt::spawn(async move {
                if let Ok(token) = service.look_up(hash).await {
                    service.record_token_use(hash, &token).await;
                }
            });
        }
        Some(known.token.clone())
    }

    /// A token from the cache, or else from the cluster. Only the primary knows whether it is still valid. Needs an
    /// actix thread.
    pub async fn resolve_token(&self, hash: TokenHash) -> Result<Token, Failure> {
        match self.known_token(&hash) {
            Some(token) => Ok(token),
            None => Box::pin(self.token(hash)).await, // Boxed to keep the usual future small.
        }
    }

    /// Whether this token is in the cache. It may have been revoked since.
    pub fn has_seen(&self, hash: &TokenHash) -> bool {
        self.tokens.lock().unwrap_or_else(PoisonError::into_inner).contains_key(hash)
    }

    /// Reads a token from the cluster, and caches it. If the token was not cached, a background task records its use.
    /// Needs an actix thread.
    pub async fn token(&self, hash: TokenHash) -> Result<Token, Failure> {
        let token = self.look_up(hash).await?;
        let mut tokens = self.tokens.lock().unwrap_or_else(PoisonError::into_inner);
        if tokens.len() >= TOKENS_MAX {
            tokens.clear();
        }
        let known = CachedToken { token: token.clone(), use_checked_at: Instant::now() };
        if tokens.insert(hash, known).is_none() {
            let (service, token) = (self.clone(), token.clone());
            actix_rt::spawn(async move { service.record_token_use(hash, &token).await });
        }
        Ok(token)
    }

    async fn look_up(&self, hash: TokenHash) -> Result<Token, Failure> {
        let reading = self.ask(Query::Token(hash)).await?;
        let Found::Token(token) = &reading.found else {
            return Err(Failure::Internal("unexpected answer type for a token query"));
        };
        self.refresh_is_closed().await; // Refreshes `is_closed`, which turns on the default rate limit.
        Ok(token.clone())
    }

    /// Records in the cluster that a token is in use. Skips password links, and tokens recorded within the last hour.
    async fn record_token_use(&self, token: TokenHash, known: &Token) {
        let is_noted = known.used_at.is_some_and(|at| now().0.saturating_sub(at.0) < USE_PAUSE_US);
        if is_noted || known.kind == TokenKind::Link {
            return;
        }
        if let Ok(owner) = names::scoped_key(Some(known.user.as_str()), None) {
            let operation =
                Operation::new(owner, RecordTokenUse { token: token.into() }).with_proof(Proof::Token(token));
            let _ = self.write(operation).await; // The gateway checks again soon.
        }
    }

    /// The cluster as the gateway sees it now.
    pub async fn cluster(&self) -> ClusterReport {
        self.gateway.cluster().await
    }

    /// The last view changes, the newest last. Fails if no node answers.
    pub async fn view_changes(&self, limit: usize) -> Result<Vec<Change>, Failure> {
        self.gateway.view_changes(limit).await.ok_or_else(no_primary)
    }

    /// Fails if no primary is known, or if the gateway is about to stop.
    pub async fn ready(&self) -> Result<(), Failure> {
        let is_ready = !self.is_leaving.load(Ordering::Relaxed) && self.gateway.ready().await;
        is_ready.then_some(()).ok_or_else(no_primary)
    }

    /// Makes `ready` fail from now on. Requests are still served.
    pub fn leave(&self) {
        self.is_leaving.store(true, Ordering::Relaxed);
    }
}

fn no_primary() -> Failure {
    Failure::Operation(OperationError::NotPrimary { view: ViewNumber::default(), primary: None })
}
