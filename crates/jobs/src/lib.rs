//! Work that a gateway does without a request. `docs/internals/outgoing.md` explains the jobs for push and mail.

mod alerts;
pub mod bucket;
pub mod certificate;
mod mail;
mod posts;
mod push;
mod quiet;
pub mod retention;
mod retries;
pub mod timers;
pub mod watch;

use lockstep_chat::{JobName, Label};
use lockstep_gateway::lease;
use lockstep_gateway::state::ClientApi;
use std::time::Duration;

/// How long a job that follows the events waits for new ones, in one read.
const FEED_WAIT: Duration = Duration::from_secs(1);
/// With this many events in a page, more are probably waiting.
const BUSY_PAGE_EVENTS: usize = 500;
/// How often such a job may store its progress.
const SAVE_INTERVAL: Duration = Duration::from_secs(2);

/// Does the outgoing work whenever this gateway holds a job's lease. Needs an actix thread.
pub async fn send_out(api: &ClientApi, gateway: &Label) {
    tokio::join!(
        lease::compete(api, JobName::Push, gateway, push::run),
        mail::compete(api, gateway),
        lease::compete(api, JobName::Posts, gateway, posts::run)
    );
}
