//! PagerDuty's Events API v2. The secret is in the body, so no source's row can show a body that is no JSON.
//!
//! Source: PagerDuty/api-schema, and the Python client `pagerduty`.

use super::intake::{Intake, read_json, short_key};
use super::notice::{Notice, items, pair, pairs, required, shown, text};
use super::{refusal, route};
use actix_web::HttpResponse;
use actix_web::http::{Method, StatusCode};
use futures_util::FutureExt;
use lockstep_chat::{AlertCard, AlertSignal, Invalid, SourceFormat};
use lockstep_gateway::endpoint::Route;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest};
use lockstep_gateway::error::ApiError;
use serde_json::{Value, json};

pub(super) fn routes() -> Vec<Route> {
    const EVENT: Foreign = Foreign { serve: |sent| Box::pin(receive(sent, notice).map(answer)), refuse };
    // A change event rings nobody.
    const CHANGE: Foreign =
        Foreign { serve: |sent| Box::pin(receive(sent, |_| Ok(Notice::ping())).map(answer)), refuse };
    vec![
        route("pagerduty_event", Method::POST, "/v2/enqueue", EVENT),
        route("pagerduty_change", Method::POST, "/v2/change/enqueue", CHANGE),
    ]
}

/// The Python client needs `dedup_key` in each answer.
fn answer(key: Result<String, ApiError>) -> HttpResponse {
    key.map_or_else(refuse, |key| {
        HttpResponse::Accepted().json(json!({ "status": "success", "message": "Event processed", "dedup_key": key }))
    })
}

pub(super) fn refuse(error: ApiError) -> HttpResponse {
    let body = json!({ "status": error.code().name(), "message": "Event not processed", "errors": [error.detail()] });
    refusal(&error, StatusCode::BAD_REQUEST).json(body)
}

/// Returns the alert's key.
async fn receive(
    ForeignRequest { api, request, payload, .. }: ForeignRequest<'_>,
    read: fn(&Value) -> Result<Notice, ApiError>,
) -> Result<String, ApiError> {
    let body = read_json(api, request, payload).await?;
    // Older Python clients send the key only in this header.
    let secret = match request.headers().get("x-routing-key") {
        Some(header) if body["routing_key"].is_null() => header.to_str().unwrap_or_default(),
        _ => required(&body["routing_key"], "routing_key", "the source's key")?,
    };
    let intake = Intake::admit(api, request, secret, &[SourceFormat::PagerDuty]).await?;

    let notice = read(&body);
    let key = notice.as_ref().map(|notice| short_key(&notice.key)).unwrap_or_default();
    intake.take(notice).await.map(|_| key)
}

pub fn notice(body: &Value) -> Result<Notice, ApiError> {
    let key = shown(&body["dedup_key"]);
    let signal = match body["event_action"].as_str() {
        Some("trigger") => return Notice::fire(key.as_deref(), card(body)?, Vec::new()),
        Some("acknowledge") => AlertSignal::Acknowledge,
        Some("resolve") => AlertSignal::Resolve,
        _ => {
            let reason = "`event_action` must be `trigger`, `acknowledge` or `resolve`";
            return Err(Invalid::new("event_action", reason).into());
        }
    };

    Ok(Notice::new(required(&Value::from(key), "dedup_key", "the key of the trigger")?, signal))
}

fn card(body: &Value) -> Result<AlertCard, ApiError> {
    let payload = &body["payload"];
    let title = required(&payload["summary"], "payload.summary", "the alert's title")?.to_owned();
    let labels = ["severity", "source", "component", "group", "class"].map(|name| pair(name, &payload[name]));

    let details = &payload["custom_details"];
    let summary = if details.is_object() {
        Vec::from_iter(pairs(details).iter().map(|(name, value)| format!("{name}: {}", value.trim()))).join("\n")
    } else {
        shown(details).unwrap_or_default()
    };

    let link = |link: &Value| pair(text(&link["text"]).unwrap_or("Link"), &link["href"]);
    let client = pair(text(&body["client"]).unwrap_or("Source"), &body["client_url"]);
    let links = items(&body["links"]).iter().filter_map(link).chain(client).collect();
    Ok(AlertCard { title, summary, labels: labels.into_iter().flatten().collect(), links })
}
