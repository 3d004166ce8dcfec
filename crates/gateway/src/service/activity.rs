//! Collects what assistants do, and records it in the cluster a moment later. So a read does not wait for a write.
//!
//! The last uses are lost if the gateway dies meanwhile.

use super::ClientService;
use lockstep_chat::{Activity, RecordActivity, TokenId, UserName, keep_newest_activity};
use lockstep_protocol::panic_boundaries::lock;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

const DELAY: Duration = Duration::from_secs(2);

/// By the id of the grant. Clones share the state.
#[derive(Clone, Default)]
pub(super) struct Unrecorded(Arc<Mutex<HashMap<TokenId, Vec<Activity>>>>);

impl Unrecorded {
    fn all(&self) -> MutexGuard<'_, HashMap<TokenId, Vec<Activity>>> {
        lock(&self.0)
    }
}

impl ClientService {
    /// `id` names the grant. Needs an actix thread.
    pub fn record_activity(&self, user: UserName, id: TokenId, activity: Activity) {
        let mut all = self.activity.all();
        let waiting = all.entry(id).or_default();
        if waiting.is_empty() {
            let service = self.clone();
            actix_rt::spawn(async move {
                tokio::time::sleep(DELAY).await;
                let added = service.activity.all().remove(&id).unwrap_or_default().into();
                // The grant may be revoked by now.
                let _ = service.write_as_operator(RecordActivity { id, user: user.into(), added }).await;
            });
        }
        waiting.push(activity);
        keep_newest_activity(waiting);
    }
}
