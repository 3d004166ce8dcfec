//! Maps each error to its status and code, and formats it as `application/problem+json` (RFC 9457).
//!
//! Programs act on the code, so it never changes. Title and detail are for people and may change. Text from a caller
//! appears only inside JSON strings, and never in a log line.

use crate::service::Failure;
use actix_web::http::StatusCode;
use actix_web::http::header::{ALLOW, RETRY_AFTER, WWW_AUTHENTICATE};
use actix_web::{HttpResponse, ResponseError};
use lockstep_protocol::operation::{IdempotencyKey, Invalid, OperationError, Refusal};
use serde::Serialize;
use std::fmt;

/// The media type of errors, except those of Slack's methods and of webhooks.
pub const PROBLEM_JSON: &str = "application/problem+json";

/// The `Retry-After` of a 503 and of `TooManyRequests`. A failover takes about this long.
const RETRY_AFTER_S: u64 = 1;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ApiError {
    /// The request cannot be read. Examples: invalid JSON, a truncated body, a failed web socket handshake.
    Malformed(String),
    InvalidArgument(Invalid),
    /// No such path.
    NotFound,
    /// `allow` is the value of the header `Allow`.
    MethodNotAllowed {
        allow: String,
    },
    BodyTooLarge {
        bytes_max: usize,
    },
    HeaderTooLarge {
        bytes_max: usize,
    },
    BodyTimeout,
    /// The body's type is unsupported, or not allowed from another website. The text says which type to send.
    UnsupportedMediaType(&'static str),
    /// A page of another website sent the request.
    ForeignOrigin,
    /// A browser reached an open cluster under a host name that the settings do not know.
    ForeignHost,
    /// The gateway has reached its limit of event streams.
    TooManyStreams {
        streams_max: usize,
    },
    /// The password is wrong, or the user is unknown or has no password.
    WrongPassword,
    /// A browser's session asked for a token or a link without the password.
    PasswordNeeded,
    /// There were too many wrong passwords recently. The caller must wait for `seconds`.
    TooManyTries {
        seconds: u64,
    },
    /// The client sends more than `max` requests a second.
    TooManyRequests {
        max: u32,
    },
    /// The link for a new password is unknown, too old, used or replaced.
    DeadLink,
    /// The author's name is not verified, and the gateway does not allow edits or deletions in that case.
    EditsOff,
    /// The caller tried to add another user to a public channel.
    JoinForOther,
    /// An error of the cluster, or an equivalent one that the gateway found itself. Only a write has a `key`.
    Operation {
        error: OperationError,
        key: Option<IdempotencyKey>,
    },
    /// The gateway itself failed: a bug, or no randomness.
    Internal(&'static str),
}

struct Row {
    status: StatusCode,
    code: &'static str,
    title: &'static str,
}

const fn row(status: StatusCode, code: &'static str, title: &'static str) -> Row {
    Row { status, code, title }
}

impl ApiError {
    /// The table of `docs/build/api.md`.
    fn row(&self) -> Row {
        match self {
            Self::Malformed(_) => row(StatusCode::BAD_REQUEST, "malformed", "The request cannot be read"),
            Self::InvalidArgument(_) => {
                row(StatusCode::BAD_REQUEST, "invalid_argument", "A part of the request is not what it must be")
            }
            Self::NotFound => row(StatusCode::NOT_FOUND, "not_found", "There is nothing at this path"),
            Self::MethodNotAllowed { .. } => {
                row(StatusCode::METHOD_NOT_ALLOWED, "method_not_allowed", "This path does not know this method")
            }
            Self::BodyTooLarge { .. } => row(StatusCode::PAYLOAD_TOO_LARGE, "too_large", "The body is too large"),
            Self::HeaderTooLarge { .. } => {
                row(StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE, "too_large", "The header is too large")
            }
            Self::BodyTimeout => row(StatusCode::REQUEST_TIMEOUT, "request_timeout", "The body did not come in time"),
            Self::UnsupportedMediaType(_) => row(
                StatusCode::UNSUPPORTED_MEDIA_TYPE,
                "unsupported_media_type",
                "The body's media type is not supported",
            ),
            Self::ForeignOrigin => {
                row(StatusCode::FORBIDDEN, "foreign_origin", "A page of another website may not do this")
            }
            Self::ForeignHost => row(StatusCode::FORBIDDEN, "foreign_host", "This gateway has another name"),
            Self::PasswordNeeded => row(StatusCode::FORBIDDEN, "password_needed", "This needs your password"),
            Self::TooManyStreams { .. } => {
                row(StatusCode::SERVICE_UNAVAILABLE, "too_many_streams", "Too many clients follow events here")
            }
            Self::WrongPassword => {
                row(StatusCode::UNAUTHORIZED, "wrong_password", "The handle or the password is wrong")
            }
            Self::TooManyTries { .. } => {
                row(StatusCode::TOO_MANY_REQUESTS, "too_many_tries", "Too many wrong passwords")
            }
            Self::TooManyRequests { .. } => {
                row(StatusCode::TOO_MANY_REQUESTS, "too_many_requests", "This client sends too many requests")
            }
            Self::DeadLink => row(StatusCode::UNPROCESSABLE_ENTITY, "dead_link", "This link cannot be used any more"),
            Self::EditsOff => {
                row(StatusCode::FORBIDDEN, "edits_off", "Messages cannot be edited or deleted at this gateway")
            }
            Self::JoinForOther => row(StatusCode::NOT_FOUND, "user_not_found", "This user cannot be added"),
            Self::Operation { error, .. } => operation_row(error),
            Self::Internal(_) => row(StatusCode::INTERNAL_SERVER_ERROR, "internal", "The gateway failed"),
        }
    }

    pub(crate) fn detail(&self) -> String {
        match self {
            Self::Malformed(reason) => reason.clone(),
            Self::InvalidArgument(invalid) => invalid.reason.clone(),
            Self::NotFound => "no call of the API has this path".to_owned(),
            Self::MethodNotAllowed { allow } => format!("allowed here: {allow}"),
            Self::BodyTooLarge { bytes_max } => format!("a body has at most {bytes_max} bytes"),
            Self::HeaderTooLarge { bytes_max } => format!("a header has at most {bytes_max} bytes"),
            Self::JoinForOther => "users join a public channel themselves; ask this user to join".to_owned(),
            Self::BodyTimeout => "the connection is closed; send the request again".to_owned(),
            Self::ForeignOrigin => {
                "to allow it, add the website's origin to the setting gateway.allowed_origins".to_owned()
            }
            Self::ForeignHost => "an open cluster answers browsers only at an IP address, at localhost, and at the host of the \
                                  setting gateway.url; use one of them, or set gateway.url to this address"
                .to_owned(),
            Self::PasswordNeeded => "a browser's session creates tokens and links only with the field `password`".to_owned(),
            Self::TooManyStreams { streams_max } => {
                format!("this gateway follows events for {streams_max} clients at most; try another gateway")
            }
            Self::WrongPassword => "the handle or the password is wrong; an admin can make a link for a new password".to_owned(),
            Self::TooManyTries { seconds } => format!("try again in {seconds} s"),
            Self::TooManyRequests { max } => {
                format!("at most {max} a second are answered; the setting gateway.requests_per_second_max changes that")
            }
            Self::DeadLink => "the link was used, replaced, or is older than a week; ask an admin for a new one".to_owned(),
            Self::EditsOff => "this cluster is open, so nobody checks the names of authors; the setting `channels.edit = true` of the \
                               gateway allows it all the same"
                .to_owned(),
            Self::Operation { error, .. } => operation_detail(error),
            Self::UnsupportedMediaType(reason) | Self::Internal(reason) => (*reason).to_owned(),
        }
    }

    /// The invalid field, by the name that the caller knows.
    fn field(&self) -> Option<&str> {
        if let Self::InvalidArgument(invalid) = self { Some(&invalid.field) } else { None }
    }

    /// The key with which the caller can ask whether the write took effect.
    fn key_to_retry_with(&self) -> Option<&str> {
        let Self::Operation { error: OperationError::OutcomeUnknown, key } = self else { return None };
        key.as_ref().map(IdempotencyKey::as_str)
    }

    pub fn status(&self) -> StatusCode {
        self.row().status
    }

    pub fn retry_after_s(&self) -> Option<u64> {
        match self {
            Self::TooManyTries { seconds } => Some(*seconds),
            Self::TooManyRequests { .. } => Some(RETRY_AFTER_S),
            _ => (self.status() == StatusCode::SERVICE_UNAVAILABLE).then_some(RETRY_AFTER_S),
        }
    }

    pub fn json(&self) -> String {
        let Row { status, code, title } = self.row();
        let problem = Problem {
            r#type: format!("urn:lockstep:error:{code}"),
            title,
            status: status.as_u16(),
            detail: self.detail(),
            code,
            field: self.field(),
            idempotency_key: self.key_to_retry_with(),
        };
        serde_json::to_string(&problem).unwrap_or_default()
    }

    /// Whether the connection is closed, because the rest of the request is not read.
    fn closes(&self) -> bool {
        matches!(self, Self::BodyTooLarge { .. } | Self::HeaderTooLarge { .. } | Self::BodyTimeout)
    }
}

fn operation_row(error: &OperationError) -> Row {
    match error {
        OperationError::NotPrimary { .. } => row(StatusCode::SERVICE_UNAVAILABLE, "no_primary", "No data node leads"),
        OperationError::TooFewReplicas { .. } => {
            row(StatusCode::SERVICE_UNAVAILABLE, "too_few_replicas", "Too few data nodes hold the data")
        }
        OperationError::Overloaded => row(StatusCode::SERVICE_UNAVAILABLE, "overloaded", "Too much waits already"),
        OperationError::Aborted => row(StatusCode::CONFLICT, "aborted", "It never took effect and never will"),
        OperationError::OutcomeUnknown => {
            row(StatusCode::GATEWAY_TIMEOUT, "outcome_unknown", "It may have taken effect")
        }
        OperationError::KeyReused => row(
            StatusCode::UNPROCESSABLE_ENTITY,
            "idempotency_key_reused",
            "This idempotency key stands for another request",
        ),
        OperationError::ChannelNotFound { .. } => {
            row(StatusCode::NOT_FOUND, "channel_not_found", "There is no such channel")
        }
        OperationError::MessageNotFound { .. } => {
            row(StatusCode::NOT_FOUND, "message_not_found", "There is no such message")
        }
        OperationError::TooManyStars { .. } => {
            row(StatusCode::UNPROCESSABLE_ENTITY, "too_many_stars", "Too many others have starred this message")
        }
        OperationError::Refused(refusal) => refusal_row(refusal),
        OperationError::UpgradeUnfinished => {
            row(StatusCode::SERVICE_UNAVAILABLE, "upgrade_unfinished", "The cluster is being upgraded")
        }
    }
}

fn refusal_row(refusal: &Refusal) -> Row {
    let (status, title) = match refusal {
        Refusal::Unauthenticated => (StatusCode::UNAUTHORIZED, "This needs a user who has signed in"),
        Refusal::AdminNeeded | Refusal::TokenTooWeak | Refusal::NotAuthor(_) => {
            (StatusCode::FORBIDDEN, "This user may not do this")
        }
        Refusal::UserNotFound(_) | Refusal::TokenNotFound(_) | Refusal::FileNotFound(_) => {
            (StatusCode::NOT_FOUND, "There is nothing of this name")
        }
        Refusal::UserExists(_) | Refusal::HandleReserved(_) => (StatusCode::CONFLICT, "This name is taken"),
        Refusal::ChannelNotFound(_)
        | Refusal::MessageNotFound(_)
        | Refusal::TooManyStars(_)
        | Refusal::ChannelNotEmpty(_)
        | Refusal::ChannelArchived(_)
        | Refusal::ClusterOpen
        | Refusal::TooManyTokens
        | Refusal::TooManyConversations(_)
        | Refusal::MembersFixed
        | Refusal::MessageDeleted(_)
        | Refusal::EditedMeanwhile(_)
        | Refusal::TooManyReactions(_)
        | Refusal::ThreadElsewhere(_)
        | Refusal::FileIncomplete(_)
        | Refusal::FileTaken(_)
        | Refusal::PartMisplaced(..)
        | Refusal::FilesFull
        | Refusal::NothingToChange(_)
        | Refusal::ChannelTaken(_)
        | Refusal::LastAdmin(_) => (StatusCode::UNPROCESSABLE_ENTITY, "The present state does not allow this"),
    };
    row(status, refusal.code(), title)
}

fn operation_detail(error: &OperationError) -> String {
    match error {
        OperationError::NotPrimary { .. } => {
            "no data node leads at the moment; this request did nothing, ask again".to_owned()
        }
        OperationError::Aborted => {
            "it never took effect and never will. To try again, send it with a new Idempotency-Key: the old key is answered with this \
             error for as long as it is kept"
                .to_owned()
        },
        OperationError::OutcomeUnknown => {
            "it may have taken effect; the same request with the same Idempotency-Key tells which".to_owned()
        }
        OperationError::TooFewReplicas { .. }
        | OperationError::Overloaded
        | OperationError::KeyReused
        | OperationError::ChannelNotFound { .. }
        | OperationError::MessageNotFound { .. }
        | OperationError::TooManyStars { .. }
        | OperationError::UpgradeUnfinished
        | OperationError::Refused(_) => error.to_string(),
    }
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.row().code)
    }
}

impl ApiError {
    /// Whether the caller must sign in, or send another token.
    pub fn is_unauthenticated(&self) -> bool {
        matches!(self, Self::Operation { error: OperationError::Refused(Refusal::Unauthenticated), .. })
    }

    pub fn of_write(failure: Failure, key: IdempotencyKey) -> Self {
        match failure {
            Failure::Operation(error) => Self::Operation { error, key: Some(key) },
            Failure::Internal(reason) => Self::Internal(reason),
        }
    }
}

impl From<Failure> for ApiError {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::Operation(error) => Self::Operation { error, key: None },
            Failure::Internal(reason) => Self::Internal(reason),
        }
    }
}

impl From<Invalid> for ApiError {
    fn from(invalid: Invalid) -> Self {
        Self::InvalidArgument(invalid)
    }
}

/// An error's body (RFC 9457).
#[derive(Serialize)]
struct Problem<'a> {
    r#type: String,
    title: &'a str,
    status: u16,
    detail: String,
    code: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    field: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    idempotency_key: Option<&'a str>,
}

impl ResponseError for ApiError {
    fn status_code(&self) -> StatusCode {
        self.status()
    }

    fn error_response(&self) -> HttpResponse {
        let mut response = HttpResponse::build(self.status());
        if let Some(seconds) = self.retry_after_s() {
            response.insert_header((RETRY_AFTER, seconds));
        }
        if self.status() == StatusCode::UNAUTHORIZED {
            response.insert_header((WWW_AUTHENTICATE, "Bearer"));
        }
        if let Self::MethodNotAllowed { allow } = self {
            response.insert_header((ALLOW, allow.as_str()));
        }
        if self.closes() {
            response.force_close();
        }
        response.content_type(PROBLEM_JSON).body(self.json())
    }
}
