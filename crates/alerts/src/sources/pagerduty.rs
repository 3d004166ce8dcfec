//! PagerDuty's Events API v2. The secret is in the body, so invalid JSON cannot be reported as an error of its source.
//!
//! Members are read from Alertmanager's default details. Before Alertmanager 0.30 these have no start times, so a
//! host's next failure rings only after its resolve. The Python client `pagerduty` needs HTTPS.
//!
//! Source: PagerDuty/api-schema, and the Python client `pagerduty`.

use super::intake::{Intake, read_json, short_key};
use super::members::{Listing, sort_labels};
use super::notice::{Notice, items, pair, pairs, required, severity_of, shown, text};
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

/// The Python client needs `dedup_key` in each response.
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
    let details = &body["payload"]["custom_details"];
    let [firing, resolved] = ["firing", "resolved"].map(|list| alerts_in(&details[list]));
    let count = shown(&details["num_firing"]).and_then(|count| count.parse::<u64>().ok());
    let unlisted = count.unwrap_or_default().saturating_sub(firing.len() as u64);
    let listing = Listing::new(firing.iter().collect(), resolved.iter().collect(), unlisted);

    let notice = match body["event_action"].as_str() {
        Some("trigger") => Notice::fire(key.as_deref(), card(body, &listing)?, Vec::new())?,
        Some(action @ ("acknowledge" | "resolve")) => {
            let signal = if action == "resolve" { AlertSignal::Resolve } else { AlertSignal::Acknowledge };
            Notice::new(required(&Value::from(key), "dedup_key", "the key of the trigger")?, signal)
        }
        _ => {
            let reason = "`event_action` must be `trigger`, `acknowledge` or `resolve`";
            return Err(Invalid::new("event_action", reason).into());
        }
    };

    // Alertmanager sends `error` unless its settings name a severity. So the severities of the firing alerts win.
    let mut roster = listing.roster(&body["client_url"]);
    if firing.is_empty() {
        roster.severity = severity_of(&body["payload"]["severity"]);
    }
    Ok(Notice { roster, ..notice })
}

/// Alertmanager lists its group in the details: as objects since 0.30, and before that as a text.
fn alerts_in(list: &Value) -> Vec<Value> {
    let Some(text) = list.as_str() else {
        return items(list).iter().filter(|alert| alert["labels"].is_object()).cloned().collect();
    };

    let mut alerts: Vec<Value> = Vec::new();
    let mut section = "labels";
    for line in text.lines() {
        if line == "Labels:" {
            alerts.push(json!({}));
            section = "labels";
        } else if line == "Annotations:" {
            section = "annotations";
        } else if let Some(alert) = alerts.last_mut() {
            if let Some((name, value)) = line.strip_prefix(" - ").and_then(|pair| pair.split_once(" = ")) {
                alert[section][name] = json!(value);
            } else if let Some(url) = line.strip_prefix("Source: ") {
                alert["generatorURL"] = json!(url);
            }
        }
    }
    alerts
}

fn card(body: &Value, listing: &Listing<'_>) -> Result<AlertCard, ApiError> {
    const OF_LISTS: [&str; 4] = ["firing", "resolved", "num_firing", "num_resolved"];

    let payload = &body["payload"];
    let title = required(&payload["summary"], "payload.summary", "the alert's title")?.to_owned();
    let fields = ["severity", "source", "component", "group", "class"];
    let mut labels = Vec::from_iter(fields.into_iter().filter_map(|name| pair(name, &payload[name])));

    let details = &payload["custom_details"];
    let mut further = pairs(details);
    let mut lines = if details.is_object() { Vec::new() } else { Vec::from_iter(shown(details)) };
    if !listing.newest().is_null() {
        further.retain(|(name, _)| !OF_LISTS.contains(&name.as_str()));
        lines = listing.lines(&[]);
        labels.retain(|(name, _)| name != "severity" && name != "source");
        labels.extend(listing.common.iter().cloned());
        sort_labels(&mut labels);
    }
    lines.extend(further.iter().map(|(name, value)| format!("{name}: {}", value.trim())));

    let link = |link: &Value| pair(text(&link["text"]).unwrap_or("Link"), &link["href"]);
    let own = [
        pair("Graph", &listing.newest()["generatorURL"]),
        pair(text(&body["client"]).unwrap_or("Source"), &body["client_url"]),
    ];
    let mut links = Vec::from_iter(listing.runbook(&Value::Null));
    links.extend(items(&body["links"]).iter().filter_map(link).chain(own.into_iter().flatten()));
    Ok(AlertCard { title, summary: lines.join("\n"), labels, links })
}
