//! Takes alerts from monitoring tools, in the formats that they already send. A sender gets its response after the
//! commit.
//!
//! Each format turns a body into a [`notice::Notice`], without I/O. `intake` finds the source, and stores the notice.
//!
//! An unknown secret gets 404, or 400 in PagerDuty's format and 401 in Opsgenie's. Signatures are not checked. Without
//! `dedup_key` or `alias`, each request opens an alert. An unknown severity counts as high. A source's last error
//! cannot show an unknown secret, or an oversized body for PagerDuty or Opsgenie.
//!
//! Not here: adding and changing sources (`v1::on_call`).

mod heartbeat;
pub(crate) mod intake;
mod members;
pub mod notice;
pub mod opsgenie;
pub mod pagerduty;
pub mod webhook;

use actix_web::http::header::RETRY_AFTER;
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpResponse, HttpResponseBuilder};
use lockstep_gateway::endpoint::route::{Foreign, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::{ApiError, Code};

pub(crate) fn routes() -> Vec<Route> {
    [webhook::routes(), heartbeat::routes(), pagerduty::routes(), opsgenie::routes()].into_iter().flatten().collect()
}

/// The secret is the proof, so these routes need no check of the host.
fn route(label: &'static str, method: Method, path: &'static str, foreign: Foreign) -> Route {
    let status: &[StatusCode] = if path.starts_with("/v2/") { &[StatusCode::ACCEPTED] } else { &[StatusCode::OK] };
    let spec = Spec::new(label, method, path, Rights::Everybody).statuses(status).for_any_host();
    Route { spec, handler: Handler::Foreign(foreign) }
}

/// The head of an error's answer. `unknown` is the format's status for a wrong secret.
///
/// Alertmanager's webhook retries only a 5xx. So each transient error becomes 503.
fn refusal(error: &ApiError, unknown: StatusCode) -> HttpResponseBuilder {
    let status = if error.code() == Code::AlertSourceNotFound { unknown } else { error.status() };
    let mut response = HttpResponse::build(status);

    if status.is_server_error() || [StatusCode::CONFLICT, StatusCode::TOO_MANY_REQUESTS].contains(&status) {
        response.status(StatusCode::SERVICE_UNAVAILABLE).insert_header((RETRY_AFTER, 1));
    }
    if matches!(error, ApiError::BodyTooLarge { .. } | ApiError::BodyTimeout) {
        response.force_close();
    }
    response
}

#[cfg(test)]
mod tests;
