//! The webhook of Alertmanager and Grafana. One request describes one group, which is one alert here.
//!
//! The title is the common annotation `summary`, or else `alertname`. The text has the common `description` and the
//! newest 5 members. The links are `runbook_url`, the graph, the dashboard, and the silence or Alertmanager. Grafana
//! 7's older body works too. An oversized body is refused, and opens one alert that says "too large to read".
//!
//! A firing within a minute after the other Alertmanager of a pair has resolved the alert waits up to 6 minutes for a
//! further resolve. If Prometheus and then Alertmanager restart, acknowledged alerts ring once more.
//!
//! Source: the packages `notify/webhook` of prometheus/alertmanager, and `receivers/webhook` of grafana/alerting.

use super::intake::{Intake, read_json};
use super::members::{Listing, rule_of, sort_labels};
use super::notice::{Notice, hash_of, items, pair, pairs, required, severity_of, shown, text};
use super::{refusal, route};
use actix_web::HttpResponse;
use actix_web::http::{Method, StatusCode};
use futures_util::FutureExt;
use lockstep_chat::{AlertCard, AlertSignal, INSTANCES_MAX, Invalid, SourceFormat};
use lockstep_gateway::endpoint::Route;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest};
use lockstep_gateway::error::ApiError;
use serde_json::{Value, json};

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

    // The worst outages send the largest groups. So a body that is too large must still ring somebody.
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

    let ended = instances(&resolved, truncated);
    let fired = instances(&firing, truncated);
    let listing = Listing::new(firing, resolved, truncated);

    // The sender computes `status` after a cut. So the store resolves nothing that may still fire.
    let notice = if body["status"] == "firing" {
        Notice::fire(Some(key), card(body, &listing), fired)?
    } else {
        Notice::new(key, AlertSignal::Resolve)
    };

    let mut roster = listing.roster(&body["externalURL"]);
    if roster.firing.is_empty() && !roster.is_cut {
        roster.severity = severity_of(&body["commonLabels"]["severity"]);
    }
    Ok(Notice { roster, ended, ..notice })
}

/// The hashes that identify the alerts, or an empty list if one is missing. For an alert from before cluster version 13,
/// this list decides whether a request is ignored, so a partial list could lose an alert.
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

fn title_of(body: &Value, listing: &Listing<'_>) -> String {
    let newest = listing.newest();
    if let Some(query_failure) = listing.query_failure() {
        return format!("{query_failure}: {}", rule_of(newest));
    }

    let titles = [
        &body["commonAnnotations"]["summary"],
        &body["commonLabels"]["alertname"],
        &body["title"],
        &newest["annotations"]["summary"],
        &newest["labels"]["alertname"],
    ];
    titles.into_iter().find_map(text).unwrap_or_default().to_owned()
}

fn card(body: &Value, listing: &Listing<'_>) -> AlertCard {
    let newest = listing.newest();
    let common = &body["commonAnnotations"];
    let title = title_of(body, listing);

    let mut labels = pairs(&body["commonLabels"]);
    labels.retain(|(name, value)| *value != title && !name.starts_with("__"));
    sort_labels(&mut labels);

    let links = [
        listing.runbook(common),
        pair("Graph", &newest["generatorURL"]),
        pair("Dashboard", &newest["panelURL"]).or_else(|| pair("Dashboard", &newest["dashboardURL"])),
        pair("Silence", &newest["silenceURL"]).or_else(|| pair("Alertmanager", &body["externalURL"])),
    ];

    let words = text(&common["description"]).or(text(&common["message"]));
    let words = words.filter(|words| *words != title && listing.query_failure().is_none());
    let mut lines = Vec::from_iter(words.map(str::to_owned));
    lines.extend(listing.lines(&[&title, words.unwrap_or_default()]));
    if body["truncatedAlerts"].as_u64().is_some_and(|count| count > 0) {
        lines.push("The sender cuts this list, which can hide a further failure. Turn its max_alerts off.".to_owned());
    }
    AlertCard { summary: lines.join("\n"), title, labels, links: links.into_iter().flatten().collect() }
}

/// Before version 8, Grafana sent one request for each rule.
fn of_grafana_7(body: &Value) -> Result<Notice, ApiError> {
    let key = format!("rule {} {}", body["orgId"], body["ruleId"]);
    match required(&body["state"], "state", "`alerting` or `ok`")? {
        "ok" => Ok(Notice::new(&key, AlertSignal::Resolve)),
        "paused" | "pending" => Ok(Notice::ping()),
        state => {
            let notice = Notice::fire(Some(&key), card_of_grafana_7(body, state == "no_data"), Vec::new())?;
            Ok(notice.rated(severity_of(&body["tags"]["severity"])))
        }
    }
}

fn card_of_grafana_7(body: &Value, has_no_data: bool) -> AlertCard {
    let rule = text(&body["ruleName"]).unwrap_or_default();
    let series = |found: &Value| Some(format!("{}: {}", shown(&found["metric"])?, shown(&found["value"])?));
    let message = if has_no_data { None } else { text(&body["message"]).map(str::to_owned) };
    let lines = Vec::from_iter(items(&body["evalMatches"]).iter().filter_map(series).chain(message));

    AlertCard {
        title: if has_no_data { format!("No data: {rule}") } else { rule.to_owned() },
        summary: lines.join("\n"),
        labels: pairs(&body["tags"]),
        links: Vec::from_iter(pair("Graph", &body["ruleUrl"])),
    }
}
