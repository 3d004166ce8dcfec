//! A gateway's cache of tokens, the record of their use, and the end of sessions.
//!
//! A session ends by the gateway's clock, and its end is not stored. So a clock that runs ahead refuses sessions only
//! until it is corrected. The cluster keeps an ended session until the user's later sign-ins displace it.
//!
//! Not here: whether a token is revoked. The primary decides that for each request.

use crate::error::ServiceError;
use crate::headers;
use crate::service::ClientService;
use crate::service::batcher::Batcher;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Proof, ReadToken, RecordTokenUse, Refusal, Token, TokenHash, TokenKind, UserName};
use lockstep_parse::instants::HOUR_US;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::collections::HashMap;
use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use tokio::time::sleep;

/// The use of a token is recorded again after this time.
const USE_PAUSE_US: u64 = HOUR_US;
/// How often a gateway checks that a token's use is recorded. Another gateway may have recorded it.
const USE_CHECK_INTERVAL: Duration = Duration::from_secs(600);
/// While many people arrive, the records of use share one flush in this time.
const USE_WINDOW: Duration = Duration::from_secs(1);
/// The cache is cleared when it would exceed this size.
const TOKENS_MAX: usize = 100_000;
/// How often a stream compares the end of its session with the clock. The clock may have been set meanwhile.
const CLOCK_INTERVAL: Duration = Duration::from_secs(60);
/// The pause after the cluster did not answer a stream's question about its session.
const RETRY: Duration = Duration::from_secs(5);

/// When a gateway no longer accepts the session of a browser.
#[derive(Clone, Copy, Debug)]
pub struct SessionLimits {
    /// The time since the session's last request.
    pub idle_hours: u64,
    /// The time since the sign-in.
    pub lifetime_hours: u64,
}

/// The tokens that a gateway has looked up. Clones share the state.
#[derive(Clone)]
pub struct Tokens {
    /// The owner and the kind of a token never change. Its `used_at` may be older than in the cluster.
    cached: Arc<Mutex<HashMap<TokenHash, CachedToken>>>,
    sessions: SessionLimits,
    uses: Batcher,
}

struct CachedToken {
    token: Token,
    /// When the gateway last checked that the token's use is recorded.
    use_checked_at: Instant,
}

impl Tokens {
    pub(crate) fn new(sessions: SessionLimits) -> Self {
        Self { cached: Arc::default(), sessions, uses: Batcher::every(USE_WINDOW) }
    }

    fn cached(&self) -> MutexGuard<'_, HashMap<TokenHash, CachedToken>> {
        lock_cache(&self.cached)
    }

    /// When a session ends if it is not used again. None for the tokens of programs, which do not end.
    pub fn ends_at(&self, token: &Token) -> Option<Timestamp> {
        let after = |since: Timestamp, hours: u64| Timestamp(since.0.saturating_add(hours * HOUR_US));
        let idle = after(token.used_at.unwrap_or(token.id.0), self.sessions.idle_hours);
        (token.kind == TokenKind::Browser).then(|| idle.min(after(token.id.0, self.sessions.lifetime_hours)))
    }

    pub fn has_ended(&self, token: &Token) -> bool {
        self.ends_at(token).is_some_and(|end| end <= now())
    }

    /// How long a browser should keep the cookie of a session.
    pub fn lifetime_s(&self) -> u64 {
        self.sessions.lifetime_hours * 3_600
    }
}

impl ClientService {
    /// A token from the cache. Periodically also records the token's use. None for a session that seems to have ended,
    /// because only the cluster knows its last use. Needs an actix thread.
    pub fn known_token(&self, hash: &TokenHash) -> Option<Token> {
        let mut cached = self.tokens.cached();
        let known = cached.get_mut(hash)?;
        if self.tokens.has_ended(&known.token) {
            cached.remove(hash);
            return None;
        }
        if known.use_checked_at.elapsed() > USE_CHECK_INTERVAL {
            known.use_checked_at = Instant::now();
            let service = self.clone();
            let hash = *hash;
            actix_rt::spawn(async move {
                if let Ok(token) = service.valid_token(hash).await {
                    service.record_token_use(hash, &token).await;
                }
            });
        }
        Some(known.token.clone())
    }

    /// A token from the cache, or else from the cluster. This counts as a use. It fails for an ended session, but a
    /// cached token may be revoked. Needs an actix thread.
    pub async fn resolve_token(&self, hash: TokenHash) -> Result<Token, ServiceError> {
        match self.known_token(&hash) {
            Some(token) => Ok(token),
            None => Box::pin(self.token(hash)).await, // Boxed to keep the usual future small.
        }
    }

    /// Counts a request on a WebSocket as a use of the socket's token. Fails for an ended session.
    pub async fn note_use(&self, proof: Proof) -> Result<(), ServiceError> {
        let Proof::Token(hash) = proof else { return Ok(()) };
        self.resolve_token(hash).await.map(drop)
    }

    /// Whether this token is in the cache. It may have been revoked since.
    pub fn has_seen(&self, hash: &TokenHash) -> bool {
        self.tokens.cached().contains_key(hash)
    }

    /// The owner of a cached token. This does not count as a use.
    pub fn seen_user(&self, hash: &TokenHash) -> Option<UserName> {
        self.tokens.cached().get(hash).map(|known| known.token.user.clone())
    }

    /// Asks the primary about a cached token, and forgets it if it is revoked.
    pub async fn forget_if_revoked(&self, hash: TokenHash) {
        if self.has_seen(&hash) && self.valid_token(hash).await.is_err_and(|failure| failure.is_unauthenticated()) {
            self.tokens.cached().remove(&hash);
        }
    }

    /// Reads a valid token from the cluster, and caches it. If the token was not cached, a background task records its
    /// use. Needs an actix thread.
    pub async fn token(&self, hash: TokenHash) -> Result<Token, ServiceError> {
        let token = self.valid_token(hash).await?;
        let mut cached = self.tokens.cached();
        if cached.len() >= TOKENS_MAX {
            cached.clear();
        }
        let known = CachedToken { token: token.clone(), use_checked_at: Instant::now() };
        if cached.insert(hash, known).is_none() {
            let service = self.clone();
            let token = token.clone();
            actix_rt::spawn(async move { service.record_token_use(hash, &token).await });
        }
        Ok(token)
    }

    /// Like `stored_token`, but fails for an ended session.
    pub async fn valid_token(&self, hash: TokenHash) -> Result<Token, ServiceError> {
        let token = self.stored_token(hash).await?;
        if self.tokens.has_ended(&token) {
            Err(ServiceError::Operation(Refusal::Unauthenticated.into()))
        } else {
            Ok(token)
        }
    }

    /// Reads a token from the cluster. This does not count as a use.
    pub async fn stored_token(&self, hash: TokenHash) -> Result<Token, ServiceError> {
        let token = self.read(ReadToken { hash }).await?;
        self.refresh_has_accounts().await; // Refreshes `has_accounts`, which turns on the default rate limit.
        Ok(token)
    }

    /// Returns when the session of this proof has ended, and never for other proofs. Waiting does not count as a use.
    pub(crate) async fn until_session_ends(self, proof: Proof) {
        let Proof::Token(hash) = proof else { return pending().await };
        let mut token = self.tokens.cached().get(&hash).map(|known| known.token.clone());
        loop {
            if let Some(token) = token.take() {
                let Some(end) = self.tokens.ends_at(&token) else { return pending().await };
                sleep_until_clock_shows(end).await;
            }
            match Box::pin(self.valid_token(hash)).await {
                Ok(used_meanwhile) => token = Some(used_meanwhile),
                Err(failure) if failure.is_unauthenticated() => return,
                Err(_) => sleep(RETRY).await,
            }
        }
    }

    /// Records in the cluster that a token is in use. Skips password links, and tokens recorded within the last hour.
    async fn record_token_use(&self, token: TokenHash, known: &Token) {
        let is_noted = known.used_at.is_some_and(|at| now().0.abs_diff(at.0) < USE_PAUSE_US);
        if is_noted || known.kind == TokenKind::Link {
            return;
        }

        self.tokens.uses.wait(&known.user).await;
        self.batcher.wait(&known.user).await;
        if let Ok(owner) = headers::scoped_key(known.user.clone(), None) {
            // After a failure, the gateway checks again soon.
            let _ = self.write(owner, Proof::Token(token), RecordTokenUse { token: token.into() }).await;
        }
    }
}

async fn sleep_until_clock_shows(end: Timestamp) {
    while let left_us @ 1.. = end.0.saturating_sub(now().0) {
        sleep(Duration::from_micros(left_us).min(CLOCK_INTERVAL)).await;
    }
}
