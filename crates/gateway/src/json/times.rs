//! Times and ids in JSON.

use jiff::fmt::StdFmtWrite;
use jiff::fmt::temporal::DateTimePrinter;
use lockstep_protocol::ids::Timestamp;
use serde::{Serialize, Serializer};
use std::fmt;
use utoipa::ToSchema;

/// RFC 3339, always with microseconds, so that the texts sort as the instants do.
const INSTANT: DateTimePrinter = DateTimePrinter::new().precision(Some(6));

/// An instant in RFC 3339, UTC.
pub fn instant(at: Timestamp) -> String {
    Instant(at).to_string()
}

/// A time in RFC 3339, UTC, with microseconds.
#[derive(Clone, Copy, Debug, ToSchema)]
#[schema(value_type = String, format = DateTime)]
pub struct Instant(pub Timestamp);

impl fmt::Display for Instant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(at) = self;
        let instant = i64::try_from(at.0).ok().and_then(|us| jiff::Timestamp::from_microsecond(us).ok());
        match instant {
            Some(instant) => INSTANT.print_timestamp(&instant, StdFmtWrite(f)).map_err(|_| fmt::Error),
            None => at.fmt(f),
        }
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
