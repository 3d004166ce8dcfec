//! Work that a gateway does without a request. `docs/internals/outgoing.md` explains the jobs for push and mail.

mod alerts;
pub mod bucket;
pub mod certificate;
pub mod lease;
pub mod mail;
mod posts;
pub mod push;
mod quiet;
pub mod retention;
mod retries;
pub mod timers;
pub mod watch;

use crate::state::ClientApi;
use lockstep_chat::{JobName, Label};

/// Does the outgoing work whenever this gateway holds a job's lease. Needs an actix thread.
pub async fn send_out(api: &ClientApi, gateway: &Label) {
    tokio::join!(
        lease::compete(api, JobName::Push, gateway, push::run),
        mail::compete(api, gateway),
        lease::compete(api, JobName::Posts, gateway, posts::run)
    );
}
