//! A span: the ids and the conversations in which something may have arrived for a receiver.

use crate::pace::ACTIVE_DELAY;
use lockstep_actors::wall_clock::now;
use lockstep_chat::ChannelName;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::Instant;

/// A span with more conversations covers all.
const CHANNELS_MAX: usize = 100;
/// A smaller age may only be the difference between two clocks.
const AGE_MIN: Duration = Duration::from_secs(5);

/// Converts a wall-clock time to an `Instant`. A time in the future, or less than `AGE_MIN` ago, counts as now.
pub(super) fn moment_of(at: Timestamp) -> Instant {
    let age = Duration::from_micros(now().0.saturating_sub(at.0));
    if age < AGE_MIN {
        return Instant::now();
    }
    Instant::now().checked_sub(age).unwrap_or_else(Instant::now)
}

#[derive(Clone, Debug)]
pub(crate) struct Span {
    /// Both bounds are inclusive.
    pub(crate) since: Timestamp,
    pub(crate) until: Timestamp,
    /// Empty for all conversations.
    pub(crate) channels: BTreeSet<ChannelName>,
    pub(super) began_at: Instant,
    /// Whether it comes only from large groups.
    pub(super) is_bulk: bool,
}

impl Span {
    pub(super) fn of(channel: &ChannelName, at: Timestamp, is_bulk: bool) -> Self {
        Self { channels: [channel.clone()].into(), is_bulk, ..Self::of_all(at, at) }
    }

    pub(super) fn of_all(since: Timestamp, until: Timestamp) -> Self {
        Self { since, until, channels: BTreeSet::new(), began_at: moment_of(since), is_bulk: true }
    }

    /// A ring does not wait for an active user's other devices.
    pub(super) fn at_once(self) -> Self {
        Self { began_at: self.began_at.checked_sub(ACTIVE_DELAY).unwrap_or(self.began_at), ..self }
    }

    pub(super) fn merge(&mut self, other: Self) {
        let covers_all = self.channels.is_empty() || other.channels.is_empty();
        self.channels.extend(other.channels);
        if covers_all || self.channels.len() > CHANNELS_MAX {
            self.channels.clear();
        }
        self.since = self.since.min(other.since);
        self.until = self.until.max(other.until);
        self.began_at = self.began_at.min(other.began_at);
        self.is_bulk &= other.is_bulk;
    }
}
