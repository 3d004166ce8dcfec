//! The caller of a request, and the checks of a caller who reads no stored data.

use super::ClientService;
use crate::error::{ApiError, ServiceError};
use crate::headers;
use crate::limits::key::ClientKey;
use lockstep_chat::{
    By, Caller as QueryCaller, Found, PeopleRefusal, Proof, Query, ReadAccess, Refusal, TokenHash, TokenKind,
    TypedRead, UserName,
};
use lockstep_protocol::operation::OperationError;
use std::borrow::Cow;
use std::time::Duration;

#[derive(Clone, Debug, Default)]
pub struct Caller<'a> {
    /// Without a name, the caller is `anonymous`.
    pub user: Option<Cow<'a, str>>,
    pub proof: Proof,
    /// Whether the identity comes from a cookie or a sign-in proxy. Both also accompany requests that the user did not
    /// intend.
    pub needs_origin_check: bool,
}

/// A read that may have a caller.
#[derive(Clone, Debug)]
pub struct Asked<R>(pub(super) Option<QueryCaller>, pub(super) R);

impl<R: TypedRead> From<Asked<R>> for Query {
    fn from(Asked(caller, read): Asked<R>) -> Self {
        match caller {
            Some(caller) => By { caller, read }.into(),
            None => read.into(),
        }
    }
}

impl<R: TypedRead> TypedRead for Asked<R> {
    type Answer = R::Answer;

    fn decode(found: Found) -> Option<R::Answer> {
        R::decode(found)
    }
}

impl Caller<'_> {
    pub fn into_owned(self) -> Caller<'static> {
        Caller { user: self.user.map(|user| Cow::Owned(user.into_owned())), ..self }
    }

    /// The user, if the caller has a proof.
    pub fn proven(&self) -> Option<&str> {
        if self.proof == Proof::Claimed { None } else { self.user.as_deref() }
    }

    pub fn require_proof(&self) -> Result<(), ApiError> {
        self.proven().map(drop).ok_or_else(|| Refusal::Unauthenticated.into())
    }

    /// The client that the caller's limits count for, if the caller has a proof.
    pub fn client_key(&self) -> Option<ClientKey> {
        let user = UserName::new(self.proven()?).ok()?;
        Some(if let Proof::Token(hash) = self.proof { ClientKey::Token(user, hash) } else { ClientKey::User(user) })
    }

    /// Attaches the caller to a read. Without a proof the read stays unchanged, so that unauthenticated callers can
    /// share it (`pages.rs`).
    pub fn attach_if_authenticated<R>(&self, read: R) -> Result<Asked<R>, ApiError> {
        if self.proof == Proof::Claimed {
            return Ok(Asked(None, read));
        }
        let By { caller, read } = self.attach_or_anonymous(read)?;
        Ok(Asked(Some(caller), read))
    }

    /// The caller as reads know it. `None` without a proof.
    pub fn if_authenticated(&self) -> Result<Option<QueryCaller>, ApiError> {
        Ok(self.attach_if_authenticated(())?.0)
    }

    /// Attaches the caller to a read. `user` is the caller's validated name.
    pub fn asks_as<R>(&self, user: &UserName, read: R) -> By<R> {
        By { caller: QueryCaller { user: user.clone(), proof: self.proof }, read }
    }

    /// Attaches the caller even without a proof. Such a caller is anonymous, because reads do not depend on an unproven
    /// name. `ReadAccess` needs this: it checks the right to read only if it has a caller.
    pub fn attach_or_anonymous<R>(&self, read: R) -> Result<By<R>, ApiError> {
        Ok(self.asks_as(&headers::user(self.proven())?, read))
    }
}

/// How long `may_see_cluster` waits for the primary's answer. The cluster page must work without a primary.
const TIMEOUT: Duration = Duration::from_millis(200);

impl ClientService {
    /// The user of a token for the API. The token of a webhook works only at its own addresses, and that of an
    /// assistant only at `/mcp`.
    pub async fn user_of_token(&self, hash: TokenHash) -> Result<UserName, ServiceError> {
        let token = self.resolve_token(hash).await?;
        match token.kind {
            TokenKind::Webhook { .. } => Err(ServiceError::Operation(Refusal::TokenTooWeak.into())),
            TokenKind::Assistant(_) => Err(ServiceError::Operation(Refusal::Unauthenticated.into())),
            TokenKind::Link | TokenKind::Browser | TokenKind::Program { .. } => Ok(token.user),
        }
    }

    /// Checks that the caller may see the cluster's state. A cluster with accounts requires a proof, and no guest may. If no
    /// primary answers within `TIMEOUT`, a sign-in proxy's user or any cached token is enough, even a revoked token.
    pub async fn may_see_cluster(&self, caller: &Caller<'_>) -> Result<(), ApiError> {
        let asked = tokio::time::timeout(TIMEOUT, self.read(caller.attach_or_anonymous(ReadAccess)?)).await;
        let is_known = match asked {
            Ok(Ok(access)) if access.is_guest() => return Err(PeopleRefusal::Restricted.into()),
            Ok(Ok(_)) => return Ok(()),
            Ok(Err(failure @ ServiceError::Operation(OperationError::Refused(_) | OperationError::Panicked))) => {
                return Err(failure.into());
            }
            Ok(Err(_)) | Err(_) => match caller.proof {
                Proof::Token(hash) => self.known_token(&hash).is_some(),
                Proof::Gateway => true,
                _ => !self.has_accounts(),
            },
        };
        if is_known { Ok(()) } else { Err(Refusal::Unauthenticated.into()) }
    }

    /// Checks that the cluster knows the caller, whatever the scope of the token. This does not count as a use.
    pub async fn may_enter(&self, caller: &Caller<'_>) -> Result<(), ApiError> {
        let Proof::Token(hash) = caller.proof else {
            return Ok(self.read(caller.attach_or_anonymous(ReadAccess)?).await.map(drop)?);
        };
        match self.valid_token(hash).await?.kind {
            TokenKind::Link | TokenKind::Assistant(_) => Err(Refusal::Unauthenticated.into()),
            TokenKind::Browser | TokenKind::Program { .. } | TokenKind::Webhook { .. } => Ok(()),
        }
    }
}
