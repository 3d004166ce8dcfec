//! Notices that the caller of a stream has lost access through time alone. No event announces that.

use super::StreamSlot;
use crate::service::{Caller, ClientService};
use lockstep_actors::wall_clock::now;
use lockstep_chat::ReadAccess;
use lockstep_parse::instants::HOUR_US;
use std::future::pending;
use std::time::Duration;
use tokio::task::JoinHandle;
use tokio::time::sleep;

/// How often a guest's stream asks the primary, from an hour before the date on.
const NEAR_INTERVAL: Duration = Duration::from_secs(2);
/// Before that, it asks only because this gateway's clock may be far behind.
const FAR_INTERVAL: Duration = Duration::from_secs(60);

/// A task of its own, so that a delivery need not poll it.
pub(super) struct AccessEnd(JoinHandle<()>);

impl AccessEnd {
    /// A guest needs a new one after each change of the account.
    pub(super) fn watch(slot: &StreamSlot, caller: &Caller<'static>, is_guest: bool) -> Self {
        let service = slot.shared.service.clone();
        let bell = slot.bell.clone();
        let caller = caller.clone();

        Self(actix_rt::spawn(async move {
            tokio::select! {
                () = service.clone().until_session_ends(caller.proof) => {}
                () = until_date_passes(&service, &caller), if is_guest => {}
            }
            bell.notify_one();
        }))
    }

    pub(super) fn has_come(&self) -> bool {
        self.0.is_finished()
    }
}

impl Drop for AccessEnd {
    fn drop(&mut self) {
        self.0.abort();
    }
}

/// The primary decides. The gateway's clock only says how often to ask.
async fn until_date_passes(service: &ClientService, caller: &Caller<'_>) {
    while let Ok(read) = caller.attach_or_anonymous(ReadAccess) {
        // Boxed to keep the task of each stream small.
        let interval = match Box::pin(service.read(read)).await.map(|access| access.profile?.attributes.ends_at) {
            Err(failure) if failure.is_unauthenticated() => return,
            Ok(None) => return pending().await,
            Ok(Some(end)) if end.0.saturating_sub(now().0) > HOUR_US => FAR_INTERVAL,
            Ok(Some(_)) | Err(_) => NEAR_INTERVAL,
        };
        sleep(interval).await;
    }
}
