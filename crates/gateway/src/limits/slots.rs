//! Shares a gateway's slots for streams and WebSockets among its users.
//!
//! One user may take many slots, as a bridge or a load test does, but only from the first half. The second half is kept
//! for users who have few.

use super::key::ClientKey;
use super::table::STREAMS_OF_USER;
use crate::error::ApiError;
use lockstep_protocol::panic_boundaries::lock;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard};

#[derive(Clone)]
pub(crate) struct Slots {
    max: usize,
    taken: Arc<Mutex<Taken>>,
}

#[derive(Default)]
struct Taken {
    all: usize,
    by_user: HashMap<ClientKey, usize>,
}

/// A slot is free again when this is dropped.
pub struct Slot {
    slots: Slots,
    user: Option<ClientKey>,
}

impl Slots {
    pub(crate) fn new(max: usize) -> Self {
        Self { max, taken: Arc::default() }
    }

    fn taken(&self) -> MutexGuard<'_, Taken> {
        lock(&self.taken)
    }

    /// `client` is None without a proof. Such a caller could claim any name, so only the total counts.
    pub(crate) fn take(&self, client: Option<ClientKey>) -> Result<Slot, ApiError> {
        let user = client.map(ClientKey::whole);
        let mut taken = self.taken();
        if taken.all >= self.max {
            return Err(ApiError::TooManyStreams { streams_max: self.max });
        }
        if let Some(user) = &user {
            let streams = taken.by_user.get(user).copied().unwrap_or_default();
            if taken.all >= self.max / 2 && streams >= STREAMS_OF_USER.min(self.max.div_ceil(2)) {
                return Err(ApiError::TooManyOwnStreams { streams });
            }
            taken.by_user.insert(user.clone(), streams + 1);
        }
        taken.all += 1;
        Ok(Slot { slots: self.clone(), user })
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut taken = self.slots.taken();
        taken.all -= 1;
        if let Some((user, streams @ 2..)) = self.user.as_ref().and_then(|user| taken.by_user.remove_entry(user)) {
            taken.by_user.insert(user, streams - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_user_leaves_slots_for_the_others() {
        let slots = Slots::new(1_000);
        let all_of =
            |user: Option<&str>| std::iter::from_fn(|| slots.take(user.map(ClientKey::user)).ok()).collect::<Vec<_>>();
        let eve = all_of(Some("eve"));
        let ada = all_of(Some("ada"));
        let unproven = all_of(None);
        assert_eq!([eve.len(), ada.len(), unproven.len()], [500, STREAMS_OF_USER, 400]);
        assert_eq!(
            slots.take(Some(ClientKey::user("bob"))).err(),
            Some(ApiError::TooManyStreams { streams_max: 1_000 })
        );
        drop((eve, ada, unproven));
        assert!(slots.taken().all == 0 && slots.taken().by_user.is_empty());
    }
}
