//! The things that a user keeps for later: reminders, scheduled messages and drafts. Only that user sees them.

mod drafts;
mod reminders;
mod scheduled;

pub use drafts::DraftJson;
pub use scheduled::ScheduledJson;

use crate::call::Route;
use crate::parse::instants::{self, DAY_US};
use lockstep_actors::wall_clock::now;
use lockstep_chat::Invalid;
use lockstep_protocol::ids::Timestamp;

const AHEAD_US_MAX: u64 = 366 * DAY_US;

#[inline]
pub(super) fn routes() -> Vec<Route> {
    [drafts::routes(), reminders::routes(), scheduled::routes()].into_iter().flatten().collect()
}

/// The field `at`. A time that has passed is due at once, because the caller's clock may be behind.
pub fn due_at(text: &str) -> Result<Timestamp, Invalid> {
    let at = instants::of_field("at", text)?;
    let is_near = at.0 <= now().0.saturating_add(AHEAD_US_MAX);
    is_near.then_some(at).ok_or_else(|| Invalid::new("at", "is more than 366 days ahead; choose an earlier time"))
}
