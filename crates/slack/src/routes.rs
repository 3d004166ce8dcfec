//! The routes of this crate. It joins the methods of `methods` with those that need `apps`.

use crate::methods::refused::SlackError;
use crate::methods::request::SlackRequest;
use crate::methods::table::{self, Answer};
use crate::methods::{links, upload};
use crate::webhooks;
use crate::{apps, socket};
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpResponse, ResponseError};
use futures_util::future::LocalBoxFuture;
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::ApiError;

/// Frameworks choose their protocol by this list. The token's own scope decides what it may do.
const SCOPES: &str = "app_mentions:read,assistant:write,\
    channels:history,channels:join,channels:manage,channels:read,chat:write,\
    chat:write.customize,chat:write.public,commands,emoji:read,files:read,files:write,groups:history,groups:read,\
    groups:write,im:history,im:read,im:write,mpim:history,mpim:read,mpim:write,pins:read,pins:write,reactions:read,\
    reactions:write,search:read,team:read,usergroups:read,users.profile:read,users:read,users:read.email";

pub fn routes() -> Vec<Route> {
    web_api().into_iter().chain(apps::routes()).collect()
}

fn web_api() -> Vec<Route> {
    let route = |spec, foreign| Route { spec, handler: Handler::Foreign(foreign) };
    // The secret or the ticket in the path is the proof, so these routes need no check of the host.
    let hook = |label, path| Spec::new(label, Method::POST, path, Rights::Everybody).for_any_host();
    let socket = Spec::new("slack_socket", Method::GET, "/rtm/{ticket}", Rights::Ticket).for_any_host();
    let link = |label, path| Spec::new(label, Method::GET, path, Rights::Everybody).statuses(&[StatusCode::FOUND]);
    vec![
        route(Spec::new("slack", Method::POST, "/api/{method}", Rights::Post), METHOD),
        route(Spec::new("slack_get", Method::GET, "/api/{method}", Rights::Read), METHOD),
        route(socket.statuses(&[StatusCode::SWITCHING_PROTOCOLS]), SOCKET),
        route(Spec { takes_file: true, ..hook("slack_upload", "/api/upload/{code}") }, UPLOAD),
        route(link("slack_channel_link", "/archives/{channel}"), LINK),
        route(link("slack_permalink", "/archives/{channel}/{message}"), LINK),
        route(hook("webhook_by_query", "/services/hooks/incoming-webhook"), WEBHOOK),
        route(hook("webhook", "/services/{team}/{bot}/{secret}"), WEBHOOK),
        route(hook("webhook_by_secret", "/hooks/{secret}"), WEBHOOK),
    ]
}

const METHOD: Foreign = Foreign { serve: method, refuse: refuse_method };
const UPLOAD: Foreign = Foreign { serve: take_file, refuse: |error| upload::refusal(&error.into()) };
const LINK: Foreign = Foreign { serve: follow_link, refuse: |error| error.error_response() };
const SOCKET: Foreign = Foreign { serve: open_socket, refuse: |error| error.error_response() };
const WEBHOOK: Foreign = Foreign { serve: hook, refuse: |error| webhooks::refusal(&error.into()) };

fn method(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let method = variables.get("method").unwrap_or_default();
        let answered = table::call(api, &method, request, payload, async |asked| answer(asked, &method).await).await;
        answered.map_or_else(
            |refused| refused.response(),
            |json| HttpResponse::Ok().insert_header(("x-oauth-scopes", SCOPES)).json(json),
        )
    })
}

/// Each of these looks the message up before it writes anything.
fn names_message_without_showing_it(method: &str) -> bool {
    matches!(
        method.split_once('.'),
        Some(
            ("reactions" | "pins" | "stars", "add" | "remove") | ("chat", "getPermalink") | ("assistant" | "agents", _)
        )
    )
}

async fn answer(asked: &SlackRequest<'_>, method: &str) -> Answer {
    match method {
        "chat.postEphemeral" => asked.post_ephemeral().await,
        "views.open" | "views.push" => asked.open_view(method == "views.push").await,
        "views.update" => asked.update_view().await,
        _ => match asked.answer(method).await {
            Err(refused) if refused.code == "missing_scope" && names_message_without_showing_it(method) => {
                asked.for_app_without_reading_scope().await?.ok_or(refused)?.answer(method).await
            }
            answer => answer,
        },
    }
}

fn take_file(
    ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>,
) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        match upload::store(api, &variables.get("code").unwrap_or_default(), request, payload).await {
            Ok(bytes) => HttpResponse::Ok().content_type("text/plain").body(format!("OK - {bytes}")),
            Err(refused) => upload::refusal(&refused),
        }
    })
}

fn follow_link(ForeignRequest { variables, request, .. }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    let channel = variables.get("channel").unwrap_or_default();
    let message = variables.get("message");
    Box::pin(std::future::ready(links::redirect(&channel, message.as_deref(), request.query_string())))
}

fn refuse_method(error: ApiError) -> HttpResponse {
    match error {
        ApiError::ForeignHost => SlackError::because("access_denied", error.detail()).response(),
        error => SlackError::from(error).response(),
    }
}

fn open_socket(
    ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>,
) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move {
        let opened = socket::open(api, &variables.get("ticket").unwrap_or_default(), request, payload).await;
        opened.unwrap_or_else(|error| error.error_response())
    })
}

fn hook(ForeignRequest { api, variables, request, payload }: ForeignRequest<'_>) -> LocalBoxFuture<'_, HttpResponse> {
    Box::pin(async move { webhooks::answer(api, &variables.get("secret").unwrap_or_default(), request, payload).await })
}
