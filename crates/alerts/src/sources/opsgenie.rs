//! Opsgenie's alert API, as far as monitoring tools use it.
//!
//! Opsgenie works after its response, and clients poll for the result. Here a request's id holds that result, so
//! nothing is stored for it.
//!
//! Source: opsgenie/opsgenie-oas, and the Python client `opsgenie-sdk`.

use super::heartbeat::{ping_by_name, skip_body};
use super::intake::{Intake, read_json};
use super::notice::{Notice, items, pair, pairs, required, severity_of, shown, text};
use super::{refusal, route};
use crate::proposals::{line, shortened, tidy};
use actix_web::http::header::AUTHORIZATION;
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse};
use data_encoding::BASE64;
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use lockstep_chat::{AlertCard, AlertId, AlertSignal, Invalid, SourceFormat};
use lockstep_gateway::endpoint::Route;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::http::body;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// The variants have Opsgenie's names, which answers show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    Create,
    Close,
    Acknowledge,
    UpdateMessage,
    UpdateDescription,
    Delete,
    UnAcknowledge,
    UpdatePriority,
    /// Also stands for requests about tags and details. Lockstep drops notes, tags and details.
    AddNote,
}

impl Action {
    pub const ALL: [Self; 9] = [
        Self::Create,
        Self::Close,
        Self::Acknowledge,
        Self::UpdateMessage,
        Self::UpdateDescription,
        Self::Delete,
        Self::UnAcknowledge,
        Self::UpdatePriority,
        Self::AddNote,
    ];

    /// For a request that has no route of its own. `name` is the end of its path.
    fn of(method: &Method, name: &str) -> Option<Self> {
        match (method.as_str(), name) {
            ("POST", "unacknowledge") => Some(Self::UnAcknowledge),
            ("PUT", "priority") => Some(Self::UpdatePriority),
            ("POST", "notes") | ("POST" | "DELETE", "tags" | "details") => Some(Self::AddNote),
            _ => None,
        }
    }

    fn has_body(self) -> bool {
        matches!(self, Self::Create | Self::UpdateMessage | Self::UpdateDescription | Self::UpdatePriority)
    }
}

const CREATE: Foreign = Foreign { serve: |sent| serve(sent, Action::Create), refuse };
const CLOSE: Foreign = Foreign { serve: |sent| serve(sent, Action::Close), refuse };
const ACKNOWLEDGE: Foreign = Foreign { serve: |sent| serve(sent, Action::Acknowledge), refuse };
const MESSAGE: Foreign = Foreign { serve: |sent| serve(sent, Action::UpdateMessage), refuse };
const DESCRIPTION: Foreign = Foreign { serve: |sent| serve(sent, Action::UpdateDescription), refuse };
const DELETE: Foreign = Foreign { serve: |sent| serve(sent, Action::Delete), refuse };
const OTHER: Foreign = Foreign { serve: |sent| Box::pin(other(sent).map(answer)), refuse };
const POLL: Foreign = Foreign { serve: |sent| Box::pin(poll(sent).map(answer)), refuse };
const PING: Foreign = Foreign { serve: |sent| Box::pin(ping(sent).map(answer)), refuse };

pub(super) fn routes() -> Vec<Route> {
    let mut request = route("opsgenie_request", Method::GET, "/v2/alerts/requests/{request}", POLL);
    request.spec.statuses = &[StatusCode::OK];

    let mut ping = route("opsgenie_ping_post", Method::POST, "/v2/heartbeats/{name}/ping", PING);
    ping.spec.takes_file = true;

    vec![
        route("opsgenie_create", Method::POST, "/v2/alerts", CREATE),
        route("opsgenie_close", Method::POST, "/v2/alerts/{alert}/close", CLOSE),
        route("opsgenie_acknowledge", Method::POST, "/v2/alerts/{alert}/acknowledge", ACKNOWLEDGE),
        route("opsgenie_message", Method::PUT, "/v2/alerts/{alert}/message", MESSAGE),
        route("opsgenie_description", Method::PUT, "/v2/alerts/{alert}/description", DESCRIPTION),
        request,
        route("opsgenie_delete", Method::DELETE, "/v2/alerts/{alert}", DELETE),
        route("opsgenie_list", Method::GET, "/v2/alerts", OTHER),
        route("opsgenie_get", Method::GET, "/v2/alerts/{alert}", OTHER),
        route("opsgenie_other_get", Method::GET, "/v2/alerts/{alert}/{action}", OTHER),
        route("opsgenie_other_post", Method::POST, "/v2/alerts/{alert}/{action}", OTHER),
        route("opsgenie_other_put", Method::PUT, "/v2/alerts/{alert}/{action}", OTHER),
        route("opsgenie_other_delete", Method::DELETE, "/v2/alerts/{alert}/{action}", OTHER),
        route("opsgenie_ping", Method::GET, "/v2/heartbeats/{name}/ping", PING),
        ping,
    ]
}

fn serve(sent: ForeignRequest<'_>, action: Action) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(receive(sent, action).map(answer))
}

fn answer(result: Result<HttpResponse, ApiError>) -> HttpResponse {
    result.unwrap_or_else(refuse)
}

fn accepted(result: &str, request_id: &str) -> HttpResponse {
    HttpResponse::Accepted().json(json!({ "result": result, "took": 0.0, "requestId": request_id }))
}

pub(super) fn refuse(error: ApiError) -> HttpResponse {
    let mut response = refusal(&error, StatusCode::UNAUTHORIZED);
    if error.field().is_some() {
        response.status(StatusCode::UNPROCESSABLE_ENTITY);
    }
    response.json(json!({ "message": error.detail(), "took": 0.0, "requestId": fresh_key() }))
}

fn parameter<'a>(query: &'a str, name: &str) -> Option<&'a str> {
    query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// The key in `Authorization`. Opsgenie's guide for a heartbeat of Alertmanager sends it as a password.
pub(super) fn key_in(header: &str) -> Option<String> {
    let (scheme, key) = header.trim().split_once(' ')?;
    if !scheme.eq_ignore_ascii_case("basic") {
        return Some(key.to_owned());
    }

    let credentials = String::from_utf8(BASE64.decode(key.as_bytes()).ok()?).ok()?;
    Some(credentials.split_once(':')?.1.to_owned())
}

async fn admit<'a>(api: &'a ClientApi, request: &HttpRequest) -> Result<Intake<'a>, ApiError> {
    let in_header = request.headers().get(AUTHORIZATION).and_then(|header| key_in(header.to_str().ok()?));
    let key = parameter(request.query_string(), "apiKey").or(in_header.as_deref());
    Intake::admit(api, request, key.unwrap_or_default(), &[SourceFormat::Opsgenie]).await
}

async fn receive(sent: ForeignRequest<'_>, action: Action) -> Result<HttpResponse, ApiError> {
    let ForeignRequest { api, variables, request, payload } = sent;
    let intake = admit(api, request).await?;
    let body = if action.has_body() {
        read_json(api, request, payload).await
    } else {
        body::read(payload, &api.limits).await.map(|_| Value::Null)
    };

    let alert = variables.get("alert").unwrap_or_default();
    let id = intake.take(body.and_then(|body| notice(action, &alert, request.query_string(), &body))).await?;
    Ok(accepted("Request will be processed", &request_id(action, id)))
}

async fn other(sent: ForeignRequest<'_>) -> Result<HttpResponse, ApiError> {
    let method = sent.request.method();
    let name = sent.variables.get("action").unwrap_or_default();
    if let Some(action) = Action::of(method, &name) {
        return receive(sent, action).await;
    }

    let call =
        if name.is_empty() { "reading alerts".to_owned() } else { format!("{method} {}", shortened(&line(&name), 30)) };
    let reason = format!("Lockstep does not offer {call} of Opsgenie's API; turn that call off at the sender");
    Err(admit(sent.api, sent.request).await?.noted(Invalid::new("path", reason).into()).await)
}

async fn poll(sent: ForeignRequest<'_>) -> Result<HttpResponse, ApiError> {
    admit(sent.api, sent.request).await?;
    let data = result_of(&sent.variables.get("request").unwrap_or_default()).ok_or(ApiError::NotFound)?;
    Ok(HttpResponse::Ok().json(json!({ "data": data, "took": 0.0, "requestId": fresh_key() })))
}

async fn ping(
    ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>,
) -> Result<HttpResponse, ApiError> {
    ping_by_name(admit(api, request).await?, &variables.get("name").unwrap_or_default()).await?;
    skip_body(api, payload).await;
    Ok(accepted("PONG - Heartbeat received", &fresh_key()))
}

pub(super) fn request_id(action: Action, alert: Option<AlertId>) -> String {
    format!("{}-{}", action as usize, alert.unwrap_or_default().0.0)
}

pub(super) fn result_of(request_id: &str) -> Option<Value> {
    let (action, alert) = request_id.split_once('-')?;
    let action = Action::ALL.into_iter().nth(action.parse().ok()?)?;
    let alert = Timestamp(alert.parse().ok()?);

    let exists = alert.0 > 0;
    let status = match action {
        _ if !exists => "Alert does not exist",
        Action::Create => "Created alert",
        Action::Close => "Closed alert",
        Action::Acknowledge => "Acknowledged",
        Action::Delete => "Deleted alert",
        Action::UnAcknowledge => "UnAcknowledged",
        Action::UpdateMessage | Action::UpdateDescription | Action::UpdatePriority | Action::AddNote => "Updated alert",
    };
    let id = if exists { alert.to_string() } else { String::new() };
    Some(
        json!({ "success": exists, "isSuccess": exists, "action": format!("{action:?}"), "status": status, "alertId": id }),
    )
}

/// `alert` is the identifier in the path.
pub fn notice(action: Action, alert: &str, query: &str, body: &Value) -> Result<Notice, ApiError> {
    if matches!(action, Action::Create | Action::UpdateMessage) {
        required(&body["message"], "message", "the alert's title")?;
    }

    let card = tidy(card(body));
    // Alertmanager sends a priority only if its settings name one. It does send its labels, as details.
    let severity = severity_of(&body["priority"]).or(severity_of(&body["details"]["severity"]));
    let signal = match action {
        Action::Create => return Ok(Notice::fire(shown(&body["alias"]).as_deref(), card, Vec::new())?.rated(severity)),
        Action::Close | Action::Delete => AlertSignal::Resolve,
        Action::UnAcknowledge => AlertSignal::Unacknowledge,
        Action::UpdatePriority | Action::AddNote => AlertSignal::Describe { title: None, summary: None },
        Action::Acknowledge => AlertSignal::Acknowledge,
        Action::UpdateMessage => {
            AlertSignal::Describe { title: Some(card.title).filter(|title| !title.is_empty()), summary: None }
        }
        Action::UpdateDescription => AlertSignal::Describe { title: None, summary: Some(card.summary) },
    };

    match parameter(query, "identifierType").unwrap_or("id") {
        "alias" => {
            let new_severity = if action == Action::UpdatePriority { severity } else { None };
            Ok(Notice::new(alert, signal).rated(new_severity))
        }
        _ if action == Action::AddNote => Ok(Notice::ping()),
        "id" if matches!(action, Action::Close | Action::Delete | Action::Acknowledge) => {
            // Opsgenie accepts an unknown id, too.
            let Ok(alert) = Timestamp::parse(alert) else { return Ok(Notice::ping()) };
            Ok(Notice::new("", AlertSignal::ById { alert: AlertId(alert), resolves: action != Action::Acknowledge }))
        }
        _ => Err(Invalid::new("identifierType", "name the alert by its alias, and send `identifierType=alias`").into()),
    }
}

fn card(body: &Value) -> AlertCard {
    let own = ["priority", "entity", "source"].into_iter().filter_map(|name| pair(name, &body[name]));
    let tags = items(&body["tags"]).iter().filter_map(|tag| pair("tag", tag));
    let is_link = |(_, value): &(String, String)| value.starts_with("https://") || value.starts_with("http://");
    let (links, labels) = own.chain(pairs(&body["details"])).chain(tags).partition(is_link);

    AlertCard {
        title: text(&body["message"]).unwrap_or_default().to_owned(),
        summary: text(&body["description"]).unwrap_or_default().to_owned(),
        labels,
        links,
    }
}
