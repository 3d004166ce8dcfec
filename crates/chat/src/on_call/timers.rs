//! The timers of on-call. They work as those of the folder `timers`, but never wait behind reminders.

use crate::on_call::{id_key, key};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::{Queued, Timer};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertTask {
    /// Fires the alert's next step, or ends its policy.
    Step {
        alert: Timestamp,
        team: Timestamp,
        turn: u32,
    },
    /// Opens the alert of a silent heartbeat.
    Heartbeat {
        source: Timestamp,
        team: Timestamp,
    },
    /// Gives a heartbeat a whole period after a restore.
    Rearm {
        source: Timestamp,
    },
    /// Tells the channel of `OnCallTeam::left`.
    TellLeft {
        team: Timestamp,
    },
    /// Stops the ring of a test alert.
    EndTest {
        user: UserName,
        test: Timestamp,
    },
    MonthlyTest,
}

impl AlertTask {
    pub(super) fn reschedule(self, store: &mut Overlay<'_>, from: Option<Timestamp>, to: Option<Timestamp>) {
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
        [id_key("timer", due_at), encode(self)].concat()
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
    store.read(&key("monthly"))
}

pub(crate) fn set_monthly(store: &mut Overlay<'_>, due_at: Option<Timestamp>) -> Result<()> {
    let former = monthly(store)?;
    AlertTask::MonthlyTest.reschedule(store, former, due_at);
    store.set(key("monthly"), due_at.as_ref().map(encode));
    Ok(())
}

pub(crate) fn seconds_after(time: Timestamp, seconds: u64) -> Timestamp {
    Timestamp(time.0.saturating_add(seconds.saturating_mul(1_000_000)))
}
