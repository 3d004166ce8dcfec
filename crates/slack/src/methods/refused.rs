//! Errors in Slack's format, with Slack's codes. The status is HTTP 200, except for a rate-limited client.

use actix_web::HttpResponse;
use actix_web::http::header::RETRY_AFTER;
use lockstep_chat::{AgentRefusal, Invalid, PeopleRefusal, Refusal};
use lockstep_gateway::error::{ApiError, ServiceError, brief};
use lockstep_parse::slack::Rejected;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::Panicked;
use serde_json::json;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SlackError {
    /// Slack's code, or else the code of Lockstep's own refusal.
    pub code: &'static str,
    /// The reason, for people.
    pub detail: Option<String>,
    retry_after_s: Option<u64>,
}

impl SlackError {
    pub fn new(code: &'static str) -> Self {
        Self { code, detail: None, retry_after_s: None }
    }

    pub fn because(code: &'static str, detail: impl Into<String>) -> Self {
        Self { detail: Some(brief(&detail.into()).into_owned()), ..Self::new(code) }
    }

    pub(super) fn invalid_cursor() -> Self {
        Self::because("invalid_cursor", "use `next_cursor` of the previous page")
    }

    /// Replaces the code `code` with `replacement`. Some of Slack's codes depend on the method.
    #[must_use]
    pub fn replace_code(self, code: &str, replacement: &'static str) -> Self {
        if self.code == code { Self { code: replacement, ..self } } else { self }
    }

    pub fn response(&self) -> HttpResponse {
        let mut body = json!({ "ok": false, "error": self.code });
        if let Some(detail) = &self.detail {
            body["response_metadata"] = json!({ "messages": [format!("[ERROR] {detail}")] });
        }
        if self.code == "missing_scope" {
            body["needed"] = json!("all");
            body["provided"] = json!("read or post");
        }
        match self.retry_after_s {
            Some(seconds) => HttpResponse::TooManyRequests().insert_header((RETRY_AFTER, seconds)).json(body),
            None => HttpResponse::Ok().json(body),
        }
    }
}

fn code_of_operation(error: &OperationError) -> &'static str {
    match error {
        OperationError::NotPrimary { .. }
        | OperationError::TooFewReplicas { .. }
        | OperationError::Overloaded
        | OperationError::Aborted
        | OperationError::UpgradeUnfinished => "service_unavailable",
        OperationError::OutcomeUnknown => "fatal_error",
        OperationError::Panicked => "internal_error",
        OperationError::KeyReused => "duplicate_message_not_found",
        OperationError::ChannelNotFound { .. } => "channel_not_found",
        OperationError::MessageNotFound { .. } => "message_not_found",
        OperationError::TooManyStars { .. } => "too_many_stars",
        OperationError::Refused(refusal) => match refusal {
            Refusal::Unauthenticated => "invalid_auth",
            Refusal::AdminNeeded | Refusal::ClusterOpen | Refusal::People(PeopleRefusal::Restricted) => {
                "restricted_action"
            }
            Refusal::People(PeopleRefusal::ReadOnly(_)) => "restricted_action_read_only_channel",
            Refusal::People(PeopleRefusal::GroupNotFound(_)) => "no_such_subteam",
            Refusal::People(PeopleRefusal::HandleTaken(_)) => "handle_already_exists",
            Refusal::TooManyNames => "invalid_arguments",
            Refusal::TokenTooWeak => "missing_scope",
            Refusal::ChannelArchived(_) => "is_archived",
            Refusal::MessageDeleted(_) => "message_not_found",
            Refusal::ThreadElsewhere(_) => "thread_not_found",
            Refusal::Agent(AgentRefusal::NotGrowing(_)) => "message_not_in_streaming_state",
            Refusal::Agent(AgentRefusal::Stopped(_)) => "stopped_by_user",
            Refusal::Agent(AgentRefusal::StillGrowing(_)) => "streaming_state_conflict",
            Refusal::Agent(AgentRefusal::StreamFull) => "msg_too_long",
            refusal => refusal.code().name(),
        },
    }
}

impl From<ApiError> for SlackError {
    fn from(error: ApiError) -> Self {
        let code = match &error {
            ApiError::Operation { error, .. } => code_of_operation(error),
            ApiError::InvalidArgument(_) => "invalid_arguments",
            ApiError::Malformed(_) => "invalid_form_data",
            ApiError::BodyTooLarge { .. } | ApiError::HeaderTooLarge { .. } => "msg_too_long",
            ApiError::BodyTimeout => "request_timeout",
            ApiError::UnsupportedMediaType(_) => "invalid_post_type",
            ApiError::ForeignOrigin | ApiError::AccountsNeeded => "access_denied",
            ApiError::TooManyRequests { .. } | ApiError::TooOften { .. } | ApiError::TooMuchMemory { .. } => {
                "ratelimited"
            }
            ApiError::TooManyStreams { .. } => "service_unavailable",
            ApiError::EditsOff => "restricted_action",
            _ => "internal_error",
        };
        let retry_after_s = if code == "ratelimited" { error.retry_after_s() } else { None };
        Self { retry_after_s, ..Self::because(code, error.detail()) }
    }
}

impl From<ServiceError> for SlackError {
    fn from(failure: ServiceError) -> Self {
        ApiError::from(failure).into()
    }
}

impl From<Panicked> for SlackError {
    fn from(panicked: Panicked) -> Self {
        ApiError::from(panicked).into()
    }
}

impl From<Rejected> for SlackError {
    fn from(Rejected { code, detail }: Rejected) -> Self {
        Self::because(code, detail)
    }
}

impl From<Invalid> for SlackError {
    fn from(invalid: Invalid) -> Self {
        ApiError::from(invalid).into()
    }
}
