//! The timers of on-call. They work as those of the folder `timers`, but never wait behind reminders.

use crate::on_call::{id_key, key};
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Queued, Timer};
use crate::types::ids::{AlertId, SourceId, TeamId};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertTask {
    /// Fires the alert's next step, or ends its policy.
    Step {
        alert: AlertId,
        team: TeamId,
        turn: u32,
    },
    /// Opens the alert of a silent heartbeat.
    Heartbeat {
        source: SourceId,
        team: TeamId,
    },
    /// Gives a heartbeat a whole period after a restore.
    Rearm {
        source: SourceId,
    },
    /// Notifies the channel of `OnCallTeam::left`.
    TellLeft {
        team: TeamId,
    },
    /// Stops the ring of a test alert.
    EndTest {
        user: UserName,
        test: AlertId,
    },
    MonthlyTest,
    /// Ends the alert's silence.
    Wake {
        alert: AlertId,
        team: TeamId,
        turn: u32,
    },
    /// Fires the round's next step, unless a device has taken a ring of the last one.
    Untaken {
        alert: AlertId,
        team: TeamId,
        turn: u32,
    },
    /// Lets the held firings of a key ring.
    Release {
        source: SourceId,
        team: TeamId,
        key: [u8; 32],
    },
    /// Looks at the team's open alerts, after a handover or a change of the team.
    Review {
        team: TeamId,
    },
}

impl AlertTask {
    /// The team whose duty the task needs.
    pub fn team(&self) -> Option<TeamId> {
        match *self {
            Self::Step { team, .. }
            | Self::Heartbeat { team, .. }
            | Self::TellLeft { team }
            | Self::Wake { team, .. }
            | Self::Untaken { team, .. }
            | Self::Release { team, .. }
            | Self::Review { team } => Some(team),
            Self::Rearm { .. } | Self::EndTest { .. } | Self::MonthlyTest => None,
        }
    }

    /// The alert that the task changes.
    pub fn alert(&self) -> Option<AlertId> {
        match *self {
            Self::Step { alert, .. } | Self::Wake { alert, .. } | Self::Untaken { alert, .. } => Some(alert),
            Self::Heartbeat { .. }
            | Self::Rearm { .. }
            | Self::TellLeft { .. }
            | Self::EndTest { .. }
            | Self::MonthlyTest
            | Self::Release { .. }
            | Self::Review { .. } => None,
        }
    }

    pub(crate) fn reschedule(self, store: &mut Overlay<'_>, from: Option<Timestamp>, to: Option<Timestamp>) {
        if let Some(due_at) = from {
            AlertTimer { due_at, task: self.clone() }.cancel(store);
        }
        if let Some(due_at) = to {
            AlertTimer { due_at, task: self }.start(store);
        }
    }
}

impl Queued for AlertTask {
    fn key_at(&self, due_at: Timestamp) -> Vec<u8> {
        [id_key(Family::AlertTimer, due_at), encode(self)].concat()
    }
}

pub type AlertTimer = Timer<AlertTask>;

impl AlertTimer {
    pub(crate) fn at_once(task: AlertTask) -> Self {
        Self { due_at: Timestamp(0), task }
    }
}

/// The time of the next monthly test. `None` while it is off.
pub(crate) fn monthly(store: &Overlay<'_>) -> Result<Option<Timestamp>> {
    store.read(&key(Family::MonthlyTest))
}

pub(crate) fn set_monthly(store: &mut Overlay<'_>, due_at: Option<Timestamp>) -> Result<()> {
    let former = monthly(store)?;
    AlertTask::MonthlyTest.reschedule(store, former, due_at);
    store.set(key(Family::MonthlyTest), due_at.as_ref().map(encode));
    Ok(())
}

pub(crate) fn seconds_after(time: Timestamp, seconds: u64) -> Timestamp {
    Timestamp(time.0.saturating_add(seconds.saturating_mul(1_000_000)))
}
