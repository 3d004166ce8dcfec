//! Reads a request's body, within the limits of size and time.
//!
//! Not here: parsing the body (`posted.rs`), and the wrappers of a file (`file_body.rs`).

use crate::error::ApiError;
use crate::http::gzip::{is_packed, unpacked};
use crate::http::{caller, metered};
use crate::limits::request::ClientLimits;
use crate::state::ClientApi;
use actix_web::error::PayloadError;
use actix_web::http::header::CONTENT_TYPE;
use actix_web::{HttpRequest, web};
use bytes::{Bytes, BytesMut};
use futures_util::StreamExt;
use lockstep_parse::media_type::MediaType;
use std::time::Duration;

pub fn media_type(request: &HttpRequest) -> MediaType<'_> {
    MediaType(request.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default())
}

pub async fn read(body: web::Payload, limits: &ClientLimits) -> Result<Bytes, ApiError> {
    let limit = Duration::from_millis(limits.body_timeout_ms);
    let bytes = tokio::time::timeout(limit, read_all(body, limits.body_bytes_max)).await;
    bytes.unwrap_or(Err(ApiError::BodyTimeout))
}

/// Reads a body for a parser, and unpacks it.
pub async fn read_plain(api: &ClientApi, request: &HttpRequest, body: web::Payload) -> Result<Bytes, ApiError> {
    let body = read(body, &api.limits).await?;
    if !is_packed(&body) {
        return Ok(body);
    }
    caller::confirm_token(api, request).await;
    // The parsed body stays in memory while the cluster works. Boxed to keep the usual future small.
    Box::pin(unpacked(&body, api.limits.body_bytes_max, |bytes| metered::hold(api, request, bytes))).await
}

/// A long body, in parts of one length. The last one may be shorter. The total size is not limited here.
pub struct Parts {
    body: web::Payload,
    /// The beginning of the next part.
    read: BytesMut,
    part_bytes: usize,
    /// The timeout for each part.
    limit: Duration,
}

impl Parts {
    pub fn new(body: web::Payload, part_bytes: usize, limits: &ClientLimits) -> Self {
        Self { body, read: BytesMut::new(), part_bytes, limit: Duration::from_millis(limits.body_timeout_ms) }
    }

    /// The next part, or None at the end.
    pub async fn next(&mut self) -> Result<Option<Bytes>, ApiError> {
        let limit = self.limit;
        tokio::time::timeout(limit, self.fill()).await.unwrap_or(Err(ApiError::BodyTimeout))?;
        let part = self.read.split_to(self.part_bytes.min(self.read.len()));
        Ok((!part.is_empty()).then(|| part.freeze()))
    }

    async fn fill(&mut self) -> Result<(), ApiError> {
        while self.read.len() < self.part_bytes {
            let Some(more) = self.body.next().await else { break };
            self.read.extend_from_slice(&more.map_err(|error| unreadable(&error))?);
        }
        Ok(())
    }
}

async fn read_all(mut body: web::Payload, bytes_max: usize) -> Result<Bytes, ApiError> {
    let mut bytes = Bytes::new();
    let mut parts = BytesMut::new();
    while let Some(part) = body.next().await {
        let part = part.map_err(|error| unreadable(&error))?;
        if bytes.len() + parts.len() + part.len() > bytes_max {
            return Err(ApiError::BodyTooLarge { bytes_max });
        }
        if bytes.is_empty() && parts.is_empty() {
            bytes = part; // Most bodies come in one part, which is not copied.
        } else {
            parts.extend_from_slice(&std::mem::take(&mut bytes));
            parts.extend_from_slice(&part);
        }
    }
    Ok(if parts.is_empty() { bytes } else { parts.freeze() })
}

fn unreadable(error: &PayloadError) -> ApiError {
    let cut_short = || ApiError::Malformed(format!("the body was cut short or cannot be read: {error}"));
    metered::refusal(error).unwrap_or_else(cut_short)
}
