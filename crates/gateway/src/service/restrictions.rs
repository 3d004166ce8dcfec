//! The gateway's copy of the list of channels that were made private, or deleted. Streams filter their events by it.
//!
//! The copy is never updated from events, so a gap in the feed cannot leave it wrong. The gateway reads the list again
//! before it passes on events that may depend on a change.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{ReadRestrictions, Restrictions};
use lockstep_protocol::ids::{Index, ViewNumber};
use lockstep_protocol::panic_boundaries::lock;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The pause until the primary has applied an entry that a replica has reported.
const RETRY: Duration = Duration::from_millis(10);

#[derive(Default)]
struct Held {
    /// Responses can overtake each other.
    read_at: (ViewNumber, Index),
    restrictions: Arc<Restrictions>,
}

#[derive(Clone, Default)]
pub(super) struct KnownRestrictions(Arc<Mutex<Held>>);

impl ClientService {
    /// At least as new as the events that the gateway has passed on.
    pub fn known_restrictions(&self) -> Arc<Restrictions> {
        lock(&self.restrictions.0).restrictions.clone()
    }

    /// The current list. It includes all changes up to `entry`.
    pub async fn read_restrictions(&self, entry: Index) -> Result<Arc<Restrictions>, ServiceError> {
        loop {
            let read = ReadRestrictions { known: self.known_restrictions().changed_at };
            let Some(reading) = self.fetch_if_known(read).await? else { return Ok(Arc::default()) };
            let (changed, receipt) = reading.with_receipt()?;

            if let Some(restrictions) = changed {
                let new = Held { read_at: (receipt.view, receipt.index), restrictions: restrictions.into() };
                let mut held = lock(&self.restrictions.0);
                if new.read_at >= held.read_at {
                    *held = new;
                }
            }
            if receipt.index >= entry {
                return Ok(self.known_restrictions());
            }
            tokio::time::sleep(RETRY).await;
        }
    }
}
