//! Counts the bodies of requests and answers in their client's budget (`limits/memory.rs`).

use crate::error::ApiError;
use crate::http::caller;
use crate::limits::memory::{Budget, Claim};
use crate::limits::request::announced_bytes;
use crate::limits::table::FREE_BYTES;
use crate::state::ClientApi;
use actix_web::body::{BodySize, BoxBody, MessageBody};
use actix_web::error::PayloadError;
use actix_web::http::header::{TRANSFER_ENCODING, UPGRADE};
use actix_web::{FromRequest, HttpMessage, HttpRequest, HttpResponse, dev, web};
use bytes::Bytes;
use futures_util::StreamExt;
use futures_util::stream::LocalBoxStream;
use lockstep_chat::FILE_CHUNK_BYTES;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, Panicked};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

/// The HTTP library copies each part of a response into its own buffer, which nothing counts. So parts are small.
const PART_BYTES: usize = 32 << 10;
/// An upload is passed on while it arrives, so it holds at most this much.
pub const UPLOAD_BYTES_HELD: usize = 2 << 20;

/// Counts more bytes until the request is answered.
pub fn hold(api: &ClientApi, request: &HttpRequest, bytes: usize) -> Result<(), ApiError> {
    let held = request.extensions_mut().remove::<Claim>();
    let mut claim = held.unwrap_or_else(|| caller::budget(api, request).claim(0));
    let result = claim.try_set(claim.bytes() + bytes);
    request.extensions_mut().insert(claim);
    result
}

/// The body, counted while it arrives, up to `bytes_max`. It counts twice, because its parsed form is a copy.
pub async fn payload(
    api: &web::Data<ClientApi>,
    request: &HttpRequest,
    payload: web::Payload,
    mut bytes_max: usize,
) -> Result<web::Payload, ApiError> {
    // With `Upgrade`, the HTTP library reads a body until the connection ends, whatever length it announces.
    let is_open_ended = [TRANSFER_ENCODING, UPGRADE].iter().any(|name| request.headers().contains_key(name));
    if announced_bytes(request) <= FREE_BYTES as u64 / 2 && !is_open_ended {
        return Ok(payload);
    }
    caller::confirm_token(api, request).await;
    let api = api.clone();
    let owner = request.clone();
    let counted: LocalBoxStream<'static, _> = Box::pin(payload.map(move |part| {
        let bytes = part.as_ref().map_or(0, Bytes::len).min(bytes_max);
        bytes_max -= bytes;
        hold(&api, &owner, 2 * bytes).map_err(|error| PayloadError::Io(std::io::Error::other(Refused(error))))?;
        part
    }));
    let payload = web::Payload::from_request(request, &mut dev::Payload::from(counted)).into_inner();
    payload.map_err(|_| ApiError::Internal("the body cannot be counted"))
}

/// Carries a refusal through the HTTP library's type of error.
#[derive(Debug)]
struct Refused(ApiError);

impl std::fmt::Display for Refused {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(&self.0.detail())
    }
}

impl std::error::Error for Refused {}

/// The refusal with which `payload` ended a body, if it did.
pub fn refusal(error: &PayloadError) -> Option<ApiError> {
    let PayloadError::Io(error) = error else { return None };
    error.get_ref()?.downcast_ref::<Refused>().map(|refused| refused.0.clone())
}

/// Counts the response until the client has read it. A large one that has no room fails if `may_refuse`.
pub fn response(
    response: HttpResponse,
    budget: impl FnOnce() -> Budget,
    may_refuse: bool,
) -> Result<HttpResponse, ApiError> {
    let size = response.body().size();
    if matches!(size, BodySize::None) {
        return Ok(response);
    }
    if matches!(size, BodySize::Sized(bytes) if bytes <= FREE_BYTES as u64) {
        // A small file is never refused, but its stream needs the panic boundary.
        return Ok(response.map_body(|_, body| match body.try_into_bytes() {
            Ok(all) => all.boxed(),
            Err(rest) => Metered { size, part: Bytes::new(), rest, claim: budget().claim(0), reserved: 0 }.boxed(),
        }));
    }

    let mut claim = budget().claim(0);
    let (head, body) = response.into_parts();
    let (part, rest) = body.try_into_bytes().map_or_else(|stream| (Bytes::new(), stream), |all| (all, ().boxed()));
    // A stream of a known size is a file. Each of its parts needs room before it is read.
    let reserved = match size {
        BodySize::Sized(bytes) if part.is_empty() => bytes.min(FILE_CHUNK_BYTES as u64) as usize,
        _ => 0,
    };
    if may_refuse {
        claim.try_set(part.len().max(reserved))?;
    }
    claim.set(part.len().max(reserved));
    Ok(head.set_body(Metered { size, part, rest, claim, reserved }.boxed()))
}

struct Metered {
    size: BodySize,
    /// The unsent end of the last part of the body. It keeps that whole part in memory.
    part: Bytes,
    rest: BoxBody,
    claim: Claim,
    reserved: usize,
}

impl MessageBody for Metered {
    type Error = Box<dyn std::error::Error>;

    fn size(&self) -> BodySize {
        self.size
    }

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Result<Bytes, Self::Error>>> {
        let this = &mut *self;
        while this.part.is_empty() {
            this.part = Bytes::new();
            this.claim.set(this.reserved);

            let polled = PanicBoundary::Stream.catch(|| {
                panic_boundaries::plant("download", &this.size);
                Pin::new(&mut this.rest).poll_next(context)
            });
            let polled = polled.map_err(|Panicked| "a bug has ended the stream")?;
            let Some(part) = ready!(polled) else { return Poll::Ready(None) };
            this.part = part?;
            this.claim.set(this.part.len().max(this.reserved));
        }
        Poll::Ready(Some(Ok(this.part.split_to(PART_BYTES.min(this.part.len())))))
    }
}
