//! The webhook of Alertmanager and Grafana. One request describes one group, which is one alert here.
//!
//! Source: the packages `notify/webhook` of prometheus/alertmanager, and `receivers/webhook` of grafana/alerting.

use super::intake::{Intake, read_json};
use super::notice::{Notice, items, pair, pairs, required, text};
use super::{refusal, route};
use actix_web::HttpResponse;
use actix_web::http::{Method, StatusCode};
use futures_util::FutureExt;
use lockstep_chat::{AlertCard, AlertSignal, INSTANCES_MAX, Invalid, SourceFormat};
use lockstep_gateway::endpoint::Route;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest};
use lockstep_gateway::error::ApiError;
use serde_json::{Value, json};

/// A card lists this many alerts of a group.
const LISTED_MAX: usize = 5;

pub(super) fn routes() -> Vec<Route> {
    const HOOK: Foreign = Foreign { serve: |sent| Box::pin(receive(sent).map(answer)), refuse };
    let hook = |label, method| {
        let mut hook = route(label, method, "/alerts/{secret}", HOOK);
        // The handler limits the body itself, so that the team learns of one that is too large.
        hook.spec.takes_file = true;
        hook
    };
    vec![hook("alert_webhook", Method::POST), hook("alert_webhook_put", Method::PUT)]
}

pub(super) fn answer(result: Result<(), ApiError>) -> HttpResponse {
    result.map_or_else(refuse, |()| HttpResponse::Ok().json(json!({ "ok": true })))
}

pub(super) fn refuse(error: ApiError) -> HttpResponse {
    refusal(&error, StatusCode::NOT_FOUND).json(json!({ "error": error.detail() }))
}

async fn receive(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> Result<(), ApiError> {
    let secret = variables.get("secret").unwrap_or_default();
    let mut intake = Intake::admit(api, request, &secret, &[SourceFormat::Alertmanager, SourceFormat::Grafana]).await?;
    let notice = read_json(api, request, payload).await.and_then(|body| notice(&body));

    // The largest groups come in the worst outages, which must not be the ones that ring nobody.
    if let Err(error) = &notice
        && (matches!(error, ApiError::BodyTooLarge { .. }) || error.field() == Some("body"))
    {
        intake.report(too_large(intake.source.name.as_str())?).await?;
        intake.source.error = None; // As in the store, after each report.
    }

    intake.take(notice).await.map(drop)
}

/// It does not advise `max_alerts`, because a cut group never resolves by itself.
pub(super) fn too_large(source: &str) -> Result<Notice, ApiError> {
    let title = format!("{source} has sent a group of alerts that is too large to read");
    let summary = "Look at the sender's own list of alerts. For smaller groups, add labels to its `group_by`. \
                   Then resolve this alert by hand.";
    let card = AlertCard { title, summary: summary.to_owned(), ..AlertCard::default() };
    Notice::fire(Some("too large"), card, Vec::new())
}

pub fn notice(body: &Value) -> Result<Notice, ApiError> {
    if body["status"].is_null() && !body["ruleId"].is_null() {
        return of_grafana_7(body);
    }
    if body["status"] != "firing" && body["status"] != "resolved" {
        let reason = "`status` must be `firing` or `resolved`; send the default body of Alertmanager or Grafana";
        return Err(Invalid::new("status", reason).into());
    }

    let key = required(&body["groupKey"], "groupKey", "a text that is the same in each request about this alert")?;
    let truncated = body["truncatedAlerts"].as_u64().unwrap_or(0);
    let (resolved, firing): (Vec<&Value>, Vec<&Value>) =
        items(&body["alerts"]).iter().partition(|alert| alert["status"] == "resolved");

    let notice = if body["status"] == "firing" {
        Notice::fire(Some(key), card(body, &firing, truncated), instances(&firing, truncated))?
    } else if truncated > 0 {
        Notice::ping() // The sender computes `status` after the cut, so a cut alert may still fire.
    } else {
        Notice::new(key, AlertSignal::Resolve)
    };
    let sender = text(&body["externalURL"]).map_or(0, hash_of);
    Ok(Notice { sender, ended: instances(&resolved, truncated), ..notice })
}

/// Empty unless each alert is known. The store ignores a request by this list, so a part of it could lose an alert.
fn instances(alerts: &[&Value], truncated: u64) -> Vec<u64> {
    if truncated > 0 || alerts.len() > INSTANCES_MAX {
        return Vec::new();
    }
    alerts.iter().copied().map(instance).collect::<Option<Vec<u64>>>().unwrap_or_default()
}

fn instance(alert: &Value) -> Option<u64> {
    // This is Go's zero time, which would be the same for each incident.
    let starts_at = text(&alert["startsAt"]).filter(|at| !at.starts_with("0001-"))?;
    Some(hash_of(&format!("{} {starts_at}", text(&alert["fingerprint"])?)))
}

fn hash_of(text: &str) -> u64 {
    blake3::hash(text.as_bytes()).as_bytes().first_chunk().copied().map_or(0, u64::from_le_bytes)
}

fn card(body: &Value, firing: &[&Value], truncated: u64) -> AlertCard {
    let first = firing.first().copied().unwrap_or(&Value::Null);
    let common = &body["commonAnnotations"];
    let own = &first["annotations"];
    let titles = [
        &common["summary"],
        &body["commonLabels"]["alertname"],
        &body["title"],
        &own["summary"],
        &first["labels"]["alertname"],
    ];
    let title = titles.into_iter().find_map(text).unwrap_or_default();

    let mut labels = pairs(&body["commonLabels"]);
    labels.retain(|(name, value)| value != title && !name.starts_with("__"));
    labels.sort_by_key(|(name, _)| name != "severity");

    let runbooks = [&own["runbook_url"], &own["runbook"], &common["runbook_url"], &common["runbook"]];
    let links = [
        runbooks.into_iter().find_map(|url| pair("Runbook", url)),
        pair("Graph", &first["generatorURL"]),
        pair("Dashboard", &first["panelURL"]).or_else(|| pair("Dashboard", &first["dashboardURL"])),
        pair("Silence", &first["silenceURL"]).or_else(|| pair("Alertmanager", &body["externalURL"])),
    ];

    let mut lines = Vec::from_iter(text(&common["description"]).or(text(&common["message"])).map(str::to_owned));
    lines.extend(firing.iter().take(LISTED_MAX).map(|alert| difference(body, alert)));
    lines.retain(|line| !line.is_empty() && line != title);
    let unlisted = truncated.saturating_add(firing.len().saturating_sub(LISTED_MAX) as u64);
    if unlisted > 0 {
        lines.push(format!("… and {unlisted} more"));
    }

    AlertCard {
        title: title.to_owned(),
        summary: lines.join("\n"),
        labels,
        links: links.into_iter().flatten().collect(),
    }
}

/// The words, or else the labels, that tell an alert from the others of its group.
fn difference(body: &Value, alert: &Value) -> String {
    let own = |name: &str| text(&alert["annotations"][name]).filter(|_| body["commonAnnotations"][name].is_null());
    if let Some(words) = own("summary").or(own("description")) {
        return words.to_owned();
    }

    let labels = pairs(&alert["labels"]).into_iter().filter(|(name, _)| body["commonLabels"][name].is_null());
    Vec::from_iter(labels.map(|(name, value)| format!("{name}={value}"))).join(", ")
}

/// Before version 8, Grafana sent one request for each rule.
fn of_grafana_7(body: &Value) -> Result<Notice, ApiError> {
    let key = format!("rule {} {}", body["orgId"], body["ruleId"]);
    match required(&body["state"], "state", "`alerting` or `ok`")? {
        "ok" => Ok(Notice::new(&key, AlertSignal::Resolve)),
        "paused" | "pending" => Ok(Notice::ping()),
        _ => {
            let card = AlertCard {
                title: text(&body["ruleName"]).unwrap_or_default().to_owned(),
                summary: text(&body["message"]).unwrap_or_default().to_owned(),
                labels: pairs(&body["tags"]),
                links: Vec::from_iter(pair("Graph", &body["ruleUrl"])),
            };
            Notice::fire(Some(&key), card, Vec::new())
        }
    }
}
