//! Times and ids in JSON.

use lockstep_protocol::ids::Timestamp;
use serde::{Serialize, Serializer};
use std::fmt;
use utoipa::ToSchema;

pub use lockstep_parse::instants::instant;

/// A time in RFC 3339, UTC, with microseconds.
#[derive(Clone, Copy, Debug, ToSchema)]
#[schema(value_type = String, format = DateTime)]
pub struct Instant(pub Timestamp);

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        lockstep_parse::instants::write(self.0, f)
    }
}

impl Serialize for Instant {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

/// The id of a message, a file or a token, such as `1700000000.000123`. Ids sort as text in the order of creation.
#[derive(Clone, Copy, Debug, ToSchema)]
#[schema(value_type = String)]
pub struct Id(pub Timestamp);

impl Serialize for Id {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}
