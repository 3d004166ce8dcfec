//! The subscription endpoints of ntfy, so that its Android app rings without Google and without the internet.
//!
//! The gateway serves `/TOPIC/json` (also with `poll=1`), `/TOPIC/ws` and `/TOPIC/auth`, but no server-sent events and
//! no publishing. One request may name 50 topics of 8 people.
//!
//! A topic is the secret of one device. It only receives, and no log or error repeats it. The app puts all its topics
//! into one request, so a dead topic does not fail the others.
//!
//! Not here: topics at other ntfy servers (`rings`).

mod listener;
mod topic;

use crate::proposals::secret_text;
use crate::rings::ntfy_format::TOPIC_BYTES_MAX;
use actix_web::body::BodyStream;
use actix_web::http::header::RETRY_AFTER;
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::stream::{self, LocalBoxStream};
use futures_util::{StreamExt, TryFutureExt};
use listener::{KEEPALIVE, Listener};
use lockstep_chat::{DeviceAddress, Packed, Pager, PagerBy, ReadPagers};
use lockstep_gateway::endpoint::route::{Foreign, ForeignRequest, Handler};
use lockstep_gateway::endpoint::{Rights, Route, Spec};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::http::caller;
use lockstep_gateway::http::queue::Closed;
use lockstep_gateway::http::websocket::{self, Incoming, Reader, Writer};
use lockstep_net::acceptor;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::future::ready;
use topic::Topic;
use url::form_urlencoded;

const NDJSON: &str = "application/x-ndjson; charset=utf-8";
/// A shorter topic is none of ours.
const TOPIC_BYTES_MIN: usize = 32;
const TOPICS_MAX: usize = 50;
/// Each person of a request takes one of the gateway's slots for streams.
const PEOPLE_MAX: usize = 8;
/// Clients send only pings and pongs.
const INCOMING_BYTES_MAX: usize = 128;

const LINES: Foreign = Foreign { serve: |call| Box::pin(lines(call).unwrap_or_else(refuse)), refuse };
const SOCKET: Foreign = Foreign { serve: |call| Box::pin(socket(call).unwrap_or_else(refuse)), refuse };
const AUTH: Foreign = Foreign { serve: |call| Box::pin(auth(call).unwrap_or_else(refuse)), refuse };

type Messages = LocalBoxStream<'static, Value>;

pub(crate) fn routes() -> Vec<Route> {
    let spec = |label, path| Spec::new(label, Method::GET, path, Rights::Everybody).for_any_host();
    let route = |spec, foreign| Route { spec, handler: Handler::Foreign(foreign) };
    vec![
        route(spec("ntfy_json", "/{topics}/json"), LINES),
        route(spec("ntfy_socket", "/{topics}/ws").statuses(&[StatusCode::SWITCHING_PROTOCOLS]), SOCKET),
        route(spec("ntfy_auth", "/{topics}/auth"), AUTH),
    ]
}

fn refuse(error: ApiError) -> HttpResponse {
    let status = error.status().as_u16();
    let mut response = HttpResponse::build(error.status());
    if let Some(seconds) = error.retry_after_s() {
        response.insert_header((RETRY_AFTER, seconds));
    }

    response.json(json!({ "code": u32::from(status) * 100 + 1, "http": status, "error": error.detail() }))
}

fn parameter(request: &HttpRequest, name: &str) -> Option<String> {
    let mut pairs = form_urlencoded::parse(request.query_string().as_bytes());
    pairs.find(|(known, _)| known == name).map(|(_, value)| value.into_owned())
}

fn topics_of(pager: &Pager, asked: &[Packed]) -> Vec<Topic> {
    let mut topics = Vec::new();
    for device in &pager.devices {
        if let DeviceAddress::Ntfy { topic } = &device.address
            && asked.contains(topic)
        {
            topics.push(Topic::new(secret_text(topic), device.id));
        }
    }
    topics
}

/// One listener for each person with a live topic. Fails if there is none.
async fn listeners(call: &ForeignRequest<'_>) -> Result<Vec<Listener>, ApiError> {
    caller::admit(call.api, call.request, None)?;
    let names = call.variables.get("topics").unwrap_or_default();
    let possible = names.split(',').filter(|name| (TOPIC_BYTES_MIN..=TOPIC_BYTES_MAX).contains(&name.len()));
    let asked = Vec::from_iter(possible.take(TOPICS_MAX).map(|name| Packed(name.as_bytes().to_vec())));

    let pagers = call.api.service.read_as_operator(ReadPagers { by: PagerBy::Topics(asked.clone()) }).await?;
    if pagers.is_empty() {
        return Err(ApiError::NotFound);
    }

    let people = BTreeMap::from_iter(pagers).into_iter().take(PEOPLE_MAX);
    Ok(people.map(|(user, pager)| Listener::new(call.api.clone(), user, topics_of(&pager, &asked))).collect())
}

/// A poll ends after the messages that are due now.
async fn messages(call: &ForeignRequest<'_>) -> Result<Messages, ApiError> {
    let is_poll = matches!(parameter(call.request, "poll").as_deref(), Some("1" | "true" | "yes"));
    let since = parameter(call.request, "since");
    let mut all = Vec::new();
    for mut listener in listeners(call).await? {
        if is_poll {
            let due = listener.read(since.as_deref().unwrap_or("all")).await?;
            all.push(stream::iter([Ok::<_, ApiError>(due)]).boxed_local());
        } else {
            all.push(listener.follow(since.as_deref().unwrap_or_default()).await?);
        }
    }

    let batches = stream::select_all(all).take_while(|batch| ready(batch.is_ok()));
    Ok(batches.flat_map(|batch| stream::iter(batch.unwrap_or_default())).boxed_local())
}

async fn auth(call: ForeignRequest<'_>) -> Result<HttpResponse, ApiError> {
    listeners(&call).await?;
    Ok(HttpResponse::Ok().json(json!({ "success": true })))
}

async fn lines(call: ForeignRequest<'_>) -> Result<HttpResponse, ApiError> {
    let mut response = HttpResponse::Ok();
    response.content_type(NDJSON).insert_header(("x-accel-buffering", "no"));
    if *call.request.method() == Method::HEAD {
        listeners(&call).await?;
        return Ok(response.finish());
    }

    let body = messages(&call).await?.map(|message| Ok::<_, !>(web::Bytes::from(format!("{message}\n"))));
    Ok(response.body(acceptor::keep_alive(BodyStream::new(body))))
}

async fn socket(call: ForeignRequest<'_>) -> Result<HttpResponse, ApiError> {
    let messages = messages(&call).await?;
    let budget = caller::budget(call.api, call.request);
    let (response, writer, reader) = websocket::accept(call.request, call.payload, INCOMING_BYTES_MAX, &budget)?;

    call.api.spawn_for(caller::client_key(call.api, call.request), async move {
        let _ = relay(messages, &writer, reader).await; // The client has gone.
    });
    Ok(response)
}

/// Ends if the client answers no ping, so that a lost phone does not count as listening.
///
/// The gateway never sends the first close frame. The app reconnects only after a failure, so it would be deaf for minutes.
async fn relay(mut messages: Messages, writer: &Writer, mut reader: Reader) -> Result<(), Closed> {
    while reader.heard_at.elapsed() < 3 * KEEPALIVE {
        tokio::select! {
            message = messages.next() => {
                let Some(message) = message else { break };
                writer.text(message.to_string()).await?;
                if message["event"] == "keepalive" {
                    writer.ping().await?;
                }
            }
            incoming = reader.next() => match incoming {
                Ok(Incoming::Ping(asked)) => writer.pong(asked).await?,
                Ok(Incoming::Close) => {
                    writer.close(None).await;
                    break;
                }
                Ok(Incoming::Text(_) | Incoming::Binary(_)) | Err(_) => break,
            }
        }
    }
    Ok(())
}
