//! Parses the headers `Range` and `If-Range` of a download (RFC 9110, section 14).

use crate::error::ApiError;
use actix_web::HttpRequest;
use actix_web::http::Method;
use actix_web::http::header::{self, EntityTag, Header, IF_RANGE, IfRange};
use std::ops::Range;

/// The requested part of a file of this size and tag. `None` means the whole file: the standard lets a server ignore
/// a malformed header and several ranges.
pub fn requested(request: &HttpRequest, bytes: u32, tag: &EntityTag) -> Result<Option<Range<u32>>, ApiError> {
    // Answers have no `Last-Modified`, so a date never matches.
    let is_same_file = !request.headers().contains_key(IF_RANGE)
        || matches!(IfRange::parse(request), Ok(IfRange::EntityTag(known)) if known.strong_eq(tag));
    let Ok(header::Range::Bytes(ranges)) = header::Range::parse(request) else { return Ok(None) };
    let ([range], true) = (ranges.as_slice(), is_same_file && request.method() == Method::GET) else { return Ok(None) };
    let (first, last) = range.to_satisfiable_range(bytes.into()).ok_or(ApiError::RangeNotSatisfiable { bytes })?;
    let within = |position: u64| u32::try_from(position).unwrap_or(bytes);
    Ok(Some(within(first)..within(last + 1)))
}
