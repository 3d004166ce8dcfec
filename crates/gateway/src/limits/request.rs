//! Limits on the size and duration of requests, and on connections.

use crate::error::ApiError;
use actix_web::HttpRequest;
use actix_web::http::header::CONTENT_LENGTH;

/// Beyond `connections_max`, new clients wait. Beyond any other limit, the connection is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientLimits {
    pub header_timeout_ms: u64,
    pub body_timeout_ms: u64,
    pub header_bytes_max: usize,
    /// Applies before and after decompression, and to each WebSocket message. An upload has its own limit.
    pub body_bytes_max: usize,
    pub connections_max: usize,
    pub connections_per_address_max: usize,
}

impl ClientLimits {
    /// Refuses a request whose header or announced body is too large, before any other work. The HTTP library's own
    /// header limit of 128 KiB is not configurable. `own_bytes_max` replaces the limit of the body.
    pub fn check(&self, request: &HttpRequest, own_bytes_max: Option<usize>) -> Result<(), ApiError> {
        let bytes_max = own_bytes_max.unwrap_or(self.body_bytes_max);
        let fields = request.headers().iter().map(|(name, value)| name.as_str().len() + value.len() + 4);
        let bytes = fields.sum::<usize>() + request.uri().path().len() + request.query_string().len();
        if bytes > self.header_bytes_max {
            return Err(ApiError::HeaderTooLarge { bytes_max: self.header_bytes_max });
        }
        if announced_bytes(request) > bytes_max as u64 {
            return Err(ApiError::BodyTooLarge { bytes_max });
        }
        Ok(())
    }
}

/// The `Content-Length`, or 0 if there is none.
pub fn announced_bytes(request: &HttpRequest) -> u64 {
    let announced = request.headers().get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse().ok());
    announced.unwrap_or(0)
}
