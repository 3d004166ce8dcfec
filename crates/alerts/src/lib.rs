//! On call, outside the store: the formats of sources, the endpoints, the rings and the jobs.
//!
//! A source of the kind `problems` opens an alert for `no_quorum`, `down`, `slow`, `disk`, `files`, `bucket` and `dns`,
//! about 10 s after the admins are notified. If the alert is resolved while the problem lasts, it can ring again after
//! a restart or a failover.
//!
//! Not here: the records and their rules (`lockstep_chat`), and the shifts of a schedule (`crate::shifts`).
//!
//! | module | job |
//! | --- | --- |
//! | [`v1`] | the endpoints of alerts, on-call teams and devices |
//! | [`sources`] | the requests of monitoring systems, each in its own format |
//! | `ntfy` | the calls by which ntfy's apps subscribe |
//! | `calendar` | a person's shifts as a calendar feed |
//! | `export` | an alert's timeline as Markdown |
//! | [`jobs`] | fires the timers, and reports Lockstep's own problems |
//! | [`rings`] | sends the rings that the steps owe |
//! | `proposals` | the times, texts and secrets that a gateway puts into operations |

mod calendar;
mod export;
pub mod jobs;
mod ntfy;
pub mod problems;
mod proposals;
pub mod rings;
pub mod shifts;
pub mod sources;
pub mod v1;

use lockstep_gateway::endpoint::Route;

/// The paths of ntfy begin with a variable, so these routes must follow all others.
pub fn routes() -> Vec<Route> {
    [v1::routes(), calendar::routes(), sources::routes(), ntfy::routes()].into_iter().flatten().collect()
}
