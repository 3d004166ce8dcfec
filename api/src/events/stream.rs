//! `GET /v1/events`: events over plain HTTP, as browsers' `EventSource` and `curl -N` read them.
//!
//! Source: the HTML standard, section "Server-sent events".

use super::{StreamItem, Subscription};
use crate::error::ApiError;
use crate::http::caller;
use crate::parse::query;
use crate::server::dispatch::ClientApi;
use actix_web::body::{self, BodyStream};
use actix_web::http::Method;
use actix_web::http::header::{CONTENT_TYPE, HeaderName};
use actix_web::{HttpRequest, HttpResponse};
use bytes::{Bytes, BytesMut};
use futures_util::Stream;
use futures_util::stream::unfold;
use lockstep_net::acceptor;
use std::convert::Infallible;

/// Tells nginx to pass each event on at once.
const X_ACCEL_BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// A browser sends its last position in this header when it reconnects.
const LAST_EVENT_ID: HeaderName = HeaderName::from_static("last-event-id");

/// Answers with a stream that lasts until the client leaves or is signed out, or until the gateway stops.
pub async fn answer(api: &ClientApi, request: &HttpRequest) -> Result<HttpResponse, ApiError> {
    let last = request.headers().get(LAST_EVENT_ID).and_then(|id| id.to_str().ok()).filter(|id| !id.is_empty());
    let wanted = query::events(request.query_string(), last)?;
    let caller = caller::of(api, request).await?.into_owned();
    let subscription = api.events.follow(caller, wanted.after, wanted.channels).await?;
    let mut response = HttpResponse::Ok();
    response.insert_header((CONTENT_TYPE, "text/event-stream")).insert_header((X_ACCEL_BUFFERING, "no"));
    if request.method() == Method::HEAD {
        return Ok(response.body(body::None::new()));
    }
    Ok(response.body(acceptor::keep_alive(BodyStream::new(body(subscription)))))
}

fn body(subscription: Subscription) -> impl Stream<Item = Result<Bytes, Infallible>> {
    // The first item gives the client its position, and shows proxies that the answer has begun.
    let hello = vec![StreamItem::Position(subscription.position())];
    unfold((Some(subscription), hello), |(subscription, mut items)| async move {
        let mut subscription = subscription?;
        if items.is_empty() {
            subscription.next(&mut items).await;
        }
        let is_last = matches!(items.last(), Some(StreamItem::Stopping | StreamItem::SignedOut));
        let bytes = joined(&items);
        items.clear();
        Some((Ok(bytes), ((!is_last).then_some(subscription), items)))
    })
}

fn joined(items: &[StreamItem]) -> Bytes {
    match items {
        [item] => item.server_sent(),
        items => {
            let mut all = BytesMut::new();
            items.iter().for_each(|item| all.extend_from_slice(&item.server_sent()));
            all.freeze()
        }
    }
}
