//! The things that one call waits for: its first person, the people whom it has lost, and answers to its rings.
//!
//! All times are this server's own, because the ids in the log can be ahead of every clock.

use lockstep_chat::{CallInvitation, UserName};
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// How long a page tries to reconnect.
pub(super) const RETURN_MAX: Duration = Duration::from_secs(30);
pub(super) const RING_MAX: Duration = Duration::from_secs(45);

#[derive(Default)]
pub(super) struct Waits {
    has_met_somebody: bool,
    begun_at: Option<Instant>,
    /// When each absent person was lost. `None` for one who will not return.
    absent: BTreeMap<UserName, Option<Instant>>,
    rings: BTreeMap<(UserName, Timestamp), Instant>,
}

impl Waits {
    pub(super) fn give_up(&mut self, user: UserName) {
        self.has_met_somebody = true;
        self.absent.insert(user, None);
    }

    /// `listed` are the people whom the log has, and `present` those who are connected here.
    pub(super) fn expects_somebody(&mut self, listed: &[UserName], present: &[UserName], now: Instant) -> bool {
        self.has_met_somebody |= !present.is_empty();
        for user in listed {
            self.absent.entry(user.clone()).or_insert(Some(now));
        }
        self.absent.retain(|user, _| !present.contains(user));
        let begun_at = *self.begun_at.get_or_insert(now);
        let first = if self.has_met_somebody { None } else { Some(begun_at) };
        self.absent.values().chain([&first]).flatten().any(|since| now - *since < RETURN_MAX)
    }

    pub(super) fn unanswered(&mut self, rings: &[CallInvitation], now: Instant) -> Vec<UserName> {
        let keys = rings.iter().map(|ring| (ring.user.clone(), ring.id));
        self.rings = keys.map(|key| (key.clone(), self.rings.get(&key).copied().unwrap_or(now))).collect();
        self.rings.iter().filter(|(_, since)| now - **since >= RING_MAX).map(|((user, _), _)| user.clone()).collect()
    }
}
