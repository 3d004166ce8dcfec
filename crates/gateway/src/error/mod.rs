//! Maps each error of a gateway to its code, and formats it as `application/problem+json` (RFC 9457).
//!
//! Programs act on the code, so it never changes. Title and detail are for people and may change. Text from a caller
//! appears only inside JSON strings, and never in a log line.

pub use lockstep_chat::Code;

use actix_web::http::StatusCode;
use actix_web::http::header::{ALLOW, CONTENT_RANGE, RETRY_AFTER, WWW_AUTHENTICATE};
use actix_web::{HttpResponse, ResponseError};
use lockstep_chat::{CallRefusal, Invalid, OnCallRefusal, PasskeyRefusal, PeopleRefusal, Refusal, SignInRefusal};
use lockstep_parse::encodings::Undecodable;
use lockstep_protocol::operation::{IdempotencyKey, OperationError};
use lockstep_protocol::panic_boundaries::Panicked;
use serde::Serialize;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::fmt;
use utoipa::ToSchema;

/// The media type of errors, except those of Slack's methods and of webhooks.
pub const PROBLEM_JSON: &str = "application/problem+json";

/// The `Retry-After` of a 503 and of `TooManyRequests`. A failover takes about this long.
const RETRY_AFTER_S: u64 = 1;

/// The warning of `lockstep status`, and the reason why no webhook can be created.
pub const WEBHOOK_ACCOUNT_TAKEN: &str = "a person has the account `webhook`, and may read every private channel that has a webhook. Run \
                         `lockstep user disable webhook` and `lockstep user bring-back webhook`. Then create the webhooks again";

/// Why a read or a write has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServiceError {
    /// The cluster did not execute the request, or the outcome is unknown.
    Operation(OperationError),
    /// The gateway itself failed.
    Internal(&'static str),
}

impl ServiceError {
    /// Whether the caller must sign in, or send another token.
    pub fn is_unauthenticated(&self) -> bool {
        matches!(self, Self::Operation(OperationError::Refused(Refusal::Unauthenticated)))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ApiError {
    /// The request cannot be read. Examples: invalid JSON, a truncated body, a failed WebSocket handshake.
    Malformed(String),
    InvalidArgument(Invalid),
    /// The refusal of a post with `last_seen_id`. `replies` is a JSON list of messages.
    ThreadMoved {
        replies: String,
        has_more: bool,
    },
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
    /// The file exceeds the setting `files.max_file_bytes`.
    FileTooLarge {
        bytes_max: u32,
    },
    /// The header `Range` selects nothing of a file of this size.
    RangeNotSatisfiable {
        bytes: u32,
    },
    BodyTimeout,
    /// The body's type is unsupported, or not allowed from another website. The text says which type to send.
    UnsupportedMediaType(&'static str),
    /// A page of another website sent the request.
    ForeignOrigin,
    /// A browser reached a cluster without accounts under a host name that the settings do not know.
    ForeignHost,
    /// A client on another machine reached a cluster without accounts.
    AccountsNeeded,
    /// The gateway has reached its limit of event streams.
    TooManyStreams {
        streams_max: usize,
    },
    /// The gateway is busy, and the caller has `streams` of its slots already.
    TooManyOwnStreams {
        streams: usize,
    },
    /// The password is wrong, or the user is unknown or has no password.
    WrongPassword,
    /// A browser's session asked for a token or a link without the password.
    PasswordNeeded,
    /// The provider for single sign-on failed, for this reason.
    ProviderFailed(String),
    /// The provider has let the person in, and the team does not. The text names the claim.
    NotAdmitted(String),
    DirectoryFailed(String),
    /// There were too many wrong passwords recently. The caller must wait for `seconds`.
    TooManyTries {
        seconds: u64,
    },
    /// The client sends more than `max` requests a second.
    TooManyRequests {
        max: u32,
    },
    /// The client's unfinished requests and unread responses have used up its `bytes_max`, or the total of strangers.
    TooMuchMemory {
        bytes_max: usize,
    },
    /// The caller has used up the quota of this endpoint, and must wait for `seconds`.
    TooOften {
        seconds: u64,
    },
    /// The caller is in the arrival queue, and must come back after `seconds`.
    WaitYourTurn {
        seconds: u64,
    },
    /// This gateway has no mail server.
    MailOff,
    DeviceNotFound,
    /// An interaction with an app failed. The text is for the person.
    Interaction(Code, String),
    /// The link for a new password is unknown, too old, used or replaced.
    DeadLink,
    /// The author's name is not verified, and the gateway does not allow edits or deletions in that case.
    EditsOff,
    /// A person can sign in to the account of webhooks.
    WebhookAccountTaken,
    /// The caller may not add this user to a public channel.
    JoinForOther,
    /// The strict check of readiness fails, although the gateway may know a primary.
    Unfit,
    /// An error of the cluster, or an equivalent one that the gateway found itself. Only a write has a `key`.
    Operation {
        error: OperationError,
        key: Option<IdempotencyKey>,
    },
    /// The gateway itself failed: a bug, or no randomness.
    Internal(&'static str),
}

impl ApiError {
    /// Whether the caller must sign in, or send another token.
    pub fn is_unauthenticated(&self) -> bool {
        matches!(self, Self::Operation { error: OperationError::Refused(Refusal::Unauthenticated), .. })
    }

    pub fn of_write(failure: ServiceError, key: IdempotencyKey) -> Self {
        match failure {
            ServiceError::Operation(error) => Self::Operation { error, key: Some(key) },
            ServiceError::Internal(reason) => Self::Internal(reason),
        }
    }

    /// The code and the title.
    fn row(&self) -> (Code, &'static str) {
        match self {
            Self::Malformed(_) => (Code::Malformed, "The request cannot be read"),
            Self::InvalidArgument(_) => (Code::InvalidArgument, "The request has an invalid argument"),
            Self::NotFound => (Code::NotFound, "There is nothing at this path"),
            Self::MethodNotAllowed { .. } => (Code::MethodNotAllowed, "This path does not support this method"),
            Self::BodyTooLarge { .. } => (Code::BodyTooLarge, "The body is too large"),
            Self::HeaderTooLarge { .. } => (Code::HeaderTooLarge, "The header is too large"),
            Self::FileTooLarge { .. } => (Code::BodyTooLarge, "The file is too large"),
            Self::RangeNotSatisfiable { .. } => (Code::RangeNotSatisfiable, "The range is outside the file"),
            Self::BodyTimeout => (Code::RequestTimeout, "The body did not arrive in time"),
            Self::UnsupportedMediaType(_) => (Code::UnsupportedMediaType, "The body's media type is not supported"),
            Self::ForeignOrigin => (Code::ForeignOrigin, "A page of another website may not do this"),
            Self::ForeignHost => (Code::ForeignHost, "This host name is not allowed"),
            Self::AccountsNeeded => (Code::AccountsNeeded, "This server has no accounts"),
            Self::NotAdmitted(_) => (Code::SsoRefused, "The sign-in is refused"),
            Self::DirectoryFailed(_) => (Code::DirectoryFailed, "The company's directory has failed"),
            Self::ProviderFailed(_) => (Code::ProviderFailed, "Single sign-on failed"),
            Self::PasswordNeeded => (Code::PasswordNeeded, "This needs your password"),
            Self::TooManyStreams { .. } => (Code::TooManyStreams, "This gateway has too many event streams"),
            Self::TooManyOwnStreams { .. } => (Code::TooManyStreams, "This user has too many streams here"),
            Self::WrongPassword => (Code::WrongPassword, "The username or the password is wrong"),
            Self::TooManyTries { .. } => (Code::TooManyTries, "Too many wrong passwords"),
            Self::TooManyRequests { .. } => (Code::TooManyRequests, "This client sends too many requests"),
            Self::TooMuchMemory { .. } => (Code::TooManyRequests, "This client has too much data in flight"),
            Self::TooOften { .. } => (Code::TooManyRequests, "This client has used this endpoint too often"),
            Self::Interaction(code, _) => (*code, "The interaction with the app failed"),
            Self::ThreadMoved { .. } => (Code::ThreadMoved, "The thread has new replies"),
            Self::WaitYourTurn { .. } => (Code::WaitYourTurn, "Too many people are connecting at once"),
            Self::MailOff => (Code::MailOff, "Email is not configured on this gateway"),
            Self::DeviceNotFound => (Code::DeviceNotFound, "There is no such device"),
            Self::DeadLink => (Code::DeadLink, "This link cannot be used any more"),
            Self::EditsOff => (Code::EditsOff, "Messages cannot be edited or deleted at this gateway"),
            Self::WebhookAccountTaken => (Code::WebhookAccountTaken, "A person has the account of webhooks"),
            Self::JoinForOther => (Code::UserNotFound, "This user cannot be added"),
            Self::Unfit => (Code::NoPrimary, "This machine is not ready to serve requests"),
            // A read that has panicked stays `internal`, because it may follow a write that has taken effect.
            Self::Operation { error: OperationError::Panicked, key: Some(_) } => {
                (Code::WriteFailed, "The cluster cannot apply this write")
            }
            Self::Operation { error, .. } => operation_row(error),
            Self::Internal(_) => (Code::Internal, "The gateway failed"),
        }
    }

    pub fn detail(&self) -> String {
        match self {
            Self::Malformed(reason) | Self::Interaction(_, reason) | Self::NotAdmitted(reason) | Self::DirectoryFailed(reason) => reason.clone(),
            Self::InvalidArgument(invalid) => invalid.reason.clone(),
            Self::NotFound => "no endpoint of the API has this path".to_owned(),
            Self::MethodNotAllowed { allow } => format!("allowed here: {allow}"),
            Self::BodyTooLarge { bytes_max } => format!("a body may have at most {bytes_max} bytes"),
            Self::HeaderTooLarge { bytes_max } => format!("a header may have at most {bytes_max} bytes"),
            Self::ThreadMoved { .. } => "the thread has new replies; read them, and post again with the id of the newest one in `last_seen_id`".to_owned(),
            Self::JoinForOther => "only members can add people, and only active accounts; join first, and check the username".to_owned(),
            Self::FileTooLarge { bytes_max } => {
                format!("a file may have at most {bytes_max} bytes; send a smaller one, or raise files.max_file_bytes with `lockstep set files`")
            }
            Self::RangeNotSatisfiable { bytes } => format!("the file has {bytes} bytes; ask for a range within them"),
            Self::BodyTimeout => "the connection is closed; send the request again".to_owned(),
            Self::ForeignOrigin => {
                "to allow it, add the website's origin to the setting gateway.allowed_origins".to_owned()
            }
            Self::ForeignHost => "a cluster without accounts responds to browsers only at an IP address, at localhost, \
                                  and at the host of the setting gateway.url; use one of them, or set gateway.url to \
                                  this URL"
                .to_owned(),
            Self::AccountsNeeded => "without accounts, a gateway serves only its own machine; turn them on with `lockstep auth on`, \
                                     or set `gateway.allow_remote_without_accounts = true` to let anybody read and post"
                .to_owned(),
            Self::ProviderFailed(fault) => format!("single sign-on failed at {fault}. Try again, or tell your admin"),
            Self::PasswordNeeded => "send your own password in the field `password`".to_owned(),
            Self::TooManyStreams { streams_max } => {
                format!("this gateway streams events to at most {streams_max} clients; try another gateway")
            }
            Self::TooManyOwnStreams { streams } => {
                format!("you have {streams} streams and WebSockets at this busy gateway; close some, or try another gateway")
            }
            Self::WrongPassword => "the username or the password is wrong; an admin can create a password reset link".to_owned(),
            Self::MailOff => "email is not configured on this server; ask an admin. An operator can configure it with `lockstep set mail`".to_owned(),
            Self::DeviceNotFound => "you have no such device; turn notifications on there again".to_owned(),
            Self::TooManyTries { seconds } | Self::TooOften { seconds } | Self::WaitYourTurn { seconds } => format!("try again in {seconds} s"),
            Self::TooManyRequests { max } => {
                format!("the rate limit is {max} requests a second; the setting gateway.requests_per_second_max changes that")
            }
            Self::TooMuchMemory { bytes_max } => format!(
                "unfinished requests and unread responses may hold {} MiB of this gateway; finish or close some, and try again",
                bytes_max >> 20
            ),
            Self::DeadLink => "the link was used, was replaced, or has expired; ask for a new one".to_owned(),
            Self::WebhookAccountTaken => WEBHOOK_ACCOUNT_TAKEN.to_owned(),
            Self::EditsOff => "this cluster has no accounts, so the names of authors are not verified; the setting \
                               `channels.edit = true` of the gateway allows it anyway"
                .to_owned(),
            Self::Unfit => "this machine is set aside, or cannot reach the primary; use another gateway".to_owned(),
            Self::Operation { error, .. } => operation_detail(error),
            Self::UnsupportedMediaType(reason) | Self::Internal(reason) => (*reason).to_owned(),
        }
    }

    /// The invalid field, by the name that the caller knows.
    pub fn field(&self) -> Option<&str> {
        if let Self::InvalidArgument(invalid) = self { Some(&invalid.field) } else { None }
    }

    /// The key with which the caller can ask whether the write took effect.
    fn key_to_retry_with(&self) -> Option<&str> {
        let Self::Operation { error: OperationError::OutcomeUnknown, key } = self else { return None };
        key.as_ref().map(IdempotencyKey::as_str)
    }

    pub fn code(&self) -> Code {
        self.row().0
    }

    pub fn status(&self) -> StatusCode {
        status_of(self.code())
    }

    pub fn refusal(&self) -> Option<&Refusal> {
        if let Self::Operation { error: OperationError::Refused(refusal), .. } = self { Some(refusal) } else { None }
    }

    pub fn retry_after_s(&self) -> Option<u64> {
        match self {
            Self::TooManyTries { seconds } | Self::TooOften { seconds } => Some(*seconds),
            Self::WaitYourTurn { seconds } => Some(*seconds),
            Self::Operation {
                error: OperationError::Refused(Refusal::SignIn(SignInRefusal::Paused { seconds })),
                ..
            } => Some(*seconds),
            Self::TooManyRequests { .. } | Self::TooMuchMemory { .. } => Some(RETRY_AFTER_S),
            _ => (self.status() == StatusCode::SERVICE_UNAVAILABLE).then_some(RETRY_AFTER_S),
        }
    }

    pub fn json(&self) -> String {
        let (code, title) = self.row();
        let status = status_of(code);
        let code = code.name();
        let moved = if let Self::ThreadMoved { replies, has_more } = self { Some((replies, *has_more)) } else { None };
        let problem = Problem {
            r#type: format!("urn:lockstep:error:{code}"),
            title,
            status: status.as_u16(),
            detail: brief(&self.detail()).into_owned(),
            code,
            field: self.field().map(brief),
            idempotency_key: self.key_to_retry_with(),
            replies: moved.and_then(|(replies, _)| serde_json::from_str(replies).ok()),
            has_more: moved.map(|(_, has_more)| has_more),
        };
        serde_json::to_string(&problem).unwrap_or_default()
    }

    /// Whether the connection is closed, because the rest of the request is not read.
    fn closes(&self) -> bool {
        matches!(
            self,
            Self::BodyTooLarge { .. } | Self::HeaderTooLarge { .. } | Self::BodyTimeout | Self::FileTooLarge { .. }
        )
    }
}

pub fn status_of(code: Code) -> StatusCode {
    StatusCode::from_u16(code.status()).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
}

const TAKEN_NAMES: [Code; 6] =
    [Code::UserExists, Code::HandleReserved, Code::NameTaken, Code::EmojiTaken, Code::EmailTaken, Code::AppConflict];

fn operation_row(error: &OperationError) -> (Code, &'static str) {
    match error {
        OperationError::NotPrimary { .. } => (Code::NoPrimary, "The cluster has no primary"),
        OperationError::TooFewReplicas { .. } => (Code::TooFewReplicas, "Too few data nodes hold the data"),
        OperationError::Overloaded => (Code::Overloaded, "The server is overloaded"),
        OperationError::Aborted => (Code::Aborted, "It never took effect and never will"),
        OperationError::OutcomeUnknown => (Code::OutcomeUnknown, "It may have taken effect"),
        OperationError::Panicked => (Code::Internal, "A data node failed"),
        OperationError::KeyReused => (Code::KeyReused, "This idempotency key was used for another request"),
        OperationError::ChannelNotFound { .. } => (Code::ChannelNotFound, "There is no such channel"),
        OperationError::MessageNotFound { .. } => (Code::MessageNotFound, "There is no such message"),
        OperationError::TooManyStars { .. } => (Code::TooManyStars, "Too many others have starred this message"),
        OperationError::UpgradeUnfinished => (Code::UpgradeUnfinished, "The cluster is being upgraded"),
        OperationError::Refused(refusal) => {
            let code = refusal.code();
            let title = match status_of(code) {
                StatusCode::BAD_REQUEST if code == Code::InvalidOnCall => "The on-call request is invalid",
                StatusCode::UNAUTHORIZED => "Sign-in is required",
                StatusCode::FORBIDDEN => "This user may not do this",
                StatusCode::NOT_FOUND => "There is nothing of this name",
                _ if TAKEN_NAMES.contains(&code) => "This name is taken",
                _ => "The current state does not allow this",
            };
            (code, title)
        }
    }
}

fn operation_detail(error: &OperationError) -> String {
    match error {
        OperationError::NotPrimary { .. } => {
            "the cluster has no primary at the moment; this request had no effect, so try again".to_owned()
        }
        OperationError::Aborted => {
            "it never took effect and never will. To try again, send it with a new Idempotency-Key: the old key \
             returns this error for as long as it is kept"
                .to_owned()
        }
        OperationError::OutcomeUnknown => {
            "it may have taken effect; to find out, repeat the request with the same Idempotency-Key".to_owned()
        }
        OperationError::TooFewReplicas { .. }
        | OperationError::Overloaded
        | OperationError::Panicked
        | OperationError::KeyReused
        | OperationError::ChannelNotFound { .. }
        | OperationError::MessageNotFound { .. }
        | OperationError::TooManyStars { .. }
        | OperationError::UpgradeUnfinished
        | OperationError::Refused(_) => error.to_string(),
    }
}

impl From<Panicked> for ApiError {
    fn from(Panicked: Panicked) -> Self {
        Self::Internal("a bug in Lockstep has aborted this request; the admins are notified, and the log has the cause")
    }
}

impl fmt::Display for ApiError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code().name())
    }
}

impl From<ServiceError> for ApiError {
    fn from(failure: ServiceError) -> Self {
        match failure {
            ServiceError::Operation(error) => Self::Operation { error, key: None },
            ServiceError::Internal(reason) => Self::Internal(reason),
        }
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        Self::Operation { error: refusal.into(), key: None }
    }
}

impl From<CallRefusal> for ApiError {
    fn from(refusal: CallRefusal) -> Self {
        Refusal::Call(refusal).into()
    }
}

impl From<OnCallRefusal> for ApiError {
    fn from(refusal: OnCallRefusal) -> Self {
        Refusal::OnCall(refusal).into()
    }
}

impl From<PeopleRefusal> for ApiError {
    fn from(refusal: PeopleRefusal) -> Self {
        Refusal::People(refusal).into()
    }
}

impl From<PasskeyRefusal> for ApiError {
    fn from(refusal: PasskeyRefusal) -> Self {
        Refusal::from(refusal).into()
    }
}

impl From<SignInRefusal> for ApiError {
    fn from(refusal: SignInRefusal) -> Self {
        Refusal::SignIn(refusal).into()
    }
}

impl From<Invalid> for ApiError {
    fn from(invalid: Invalid) -> Self {
        Self::InvalidArgument(invalid)
    }
}

impl From<Undecodable> for ApiError {
    fn from(error: Undecodable) -> Self {
        let next = "Send UTF-8, or name the encoding, such as Content-Type: text/plain; charset=windows-1252";
        Self::Malformed(format!("the body {error}. {next}"))
    }
}

/// Cuts the text of an error, which may quote the request. No budget refuses an error, so it must stay small.
pub fn brief(text: &str) -> Cow<'_, str> {
    const CHARS_MAX: usize = 1_000;
    text.char_indices().nth(CHARS_MAX).map_or(text.into(), |(end, _)| format!("{}…", &text[..end]).into())
}

/// An error, as RFC 9457 defines it.
#[derive(Serialize, ToSchema)]
pub struct Problem<'a> {
    /// `urn:lockstep:error:` and the code.
    r#type: String,
    title: &'a str,
    status: u16,
    /// The cause and the next step, for people. The text may change.
    detail: String,
    /// The name of the error, for programs. It never changes.
    code: &'a str,
    /// With `invalid_argument`: the invalid part of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    field: Option<Cow<'a, str>>,
    /// With `outcome_unknown`: the key for a retry.
    #[serde(skip_serializing_if = "Option::is_none")]
    idempotency_key: Option<&'a str>,
    /// With `thread_moved`: up to 20 new replies, the oldest first. Each is a `Message`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<Vec<Object>>)]
    replies: Option<&'a RawValue>,
    /// With `thread_moved`: whether the thread has further replies.
    #[serde(skip_serializing_if = "Option::is_none")]
    has_more: Option<bool>,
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
        if let Self::RangeNotSatisfiable { bytes } = self {
            response.insert_header((CONTENT_RANGE, format!("bytes */{bytes}")));
        }
        if self.closes() {
            response.force_close();
        }
        response.content_type(PROBLEM_JSON).body(self.json())
    }
}
