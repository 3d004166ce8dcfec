//! The headers that name the caller of a request, and its idempotency key.

use crate::error::ApiError;
use actix_web::http::header::HeaderMap;
use lockstep_chat::{Invalid, UserName};
use lockstep_protocol::operation::{IdempotencyKey, ScopedKey};
use uuid::Uuid;

/// The caller's name. This header proves nothing by itself.
pub const USER_HEADER: &str = "Lockstep-User";
pub const KEY_HEADER: &str = "Idempotency-Key";

/// The value of a header. A repeated header is refused as ambiguous.
pub fn single<'a>(headers: &'a HeaderMap, name: &str) -> Result<Option<&'a str>, ApiError> {
    let mut values = headers.get_all(name);
    match (values.next(), values.next()) {
        (None, _) => Ok(None),
        (Some(value), None) => {
            value.to_str().map(Some).map_err(|_| Invalid::new(name, "must be visible ASCII characters").into())
        }
        (Some(_), Some(_)) => Err(Invalid::new(name, "is given twice").into()),
    }
}

pub fn user(name: Option<&str>) -> Result<UserName, ApiError> {
    let Some(name) = name else { return Ok(UserName::anonymous()) };
    UserName::new(name).map_err(|invalid| Invalid::new(USER_HEADER, invalid.reason).into())
}

/// The caller of a write and its idempotency key. A write without a key gets a unique one.
pub fn scoped_key(user: UserName, key: Option<&str>) -> Result<ScopedKey, ApiError> {
    let key = match key {
        Some(text) => IdempotencyKey::new(text)?,
        None => IdempotencyKey::new(&fresh_key())?,
    };
    Ok(ScopedKey { user, key })
}

/// A UUID of version 7. It begins with the time, so the store keeps recent keys together, which is cheapest. Slack's
/// envelopes also use it as their id.
pub fn fresh_key() -> String {
    Uuid::now_v7().to_string()
}
