//! Times of the wall clock, as requests have them.

use jiff::{SignedDuration, Timestamp};

/// In RFC 3339.
pub fn in_seconds(seconds: i64) -> String {
    (Timestamp::now() + SignedDuration::from_secs(seconds)).to_string()
}
