//! The things that a user keeps for later: reminders, scheduled messages and drafts. Only that user sees them.

mod drafts;
mod reminders;
mod repeats;
mod scheduled;

pub use drafts::DraftJson;
pub(super) use drafts::DraftList;
pub(super) use reminders::Later;
pub use scheduled::ScheduledJson;
pub(super) use scheduled::ScheduledList;

use lockstep_gateway::endpoint::Route;

pub(super) fn routes() -> Vec<Route> {
    [drafts::routes(), reminders::routes(), scheduled::routes()].into_iter().flatten().collect()
}
