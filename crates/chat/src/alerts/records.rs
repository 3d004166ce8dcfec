//! The values that operations and reads of alerts share, and their limits.

pub use crate::table::notes::alert as alert_of;

use crate::on_call;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::on_call::{OnCallRefusal, RingWay};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// For each source.
pub const OPEN_ALERTS_MAX: usize = 5_000;
/// The open alerts that people have sent to one on-call team.
pub const OPEN_PAGES_MAX: usize = 200;
/// For each list of instances in a report.
pub const INSTANCES_MAX: usize = 200;
pub const ALERTS_PAGE_MAX: usize = 100;
pub const ALERT_KEY_BYTES_MAX: usize = 1 << 10;
pub const ALERT_TEXT_BYTES_MAX: usize = 8 << 10;
/// How long a test rings.
pub const TEST_SECONDS: u64 = 300;

/// The time and the person on call, as a gateway has worked them out. So apply needs no clock and no time zones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Duty {
    pub now: Timestamp,
    /// The revision of the on-call team that the gateway has read.
    pub revision: Timestamp,
    pub on_call: Option<UserName>,
}

impl Duty {
    /// Only for validation. A logged step fires even if the schedule has changed a moment before.
    pub(super) fn require_current(&self, store: &Overlay<'_>, team: Timestamp) -> Result<(), Failure> {
        let is_current = on_call::team(store, team)?.is_none_or(|team| team.revision == self.revision);
        require(is_current, OnCallRefusal::Stale.into())
    }
}

tagged! {
    /// One person's ring for one alert, or its stop.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct AlertRing;
    /// The id of the alert, or of a test.
    Alert(alert: Timestamp),
    /// The timestamp of the operation that rang or stopped.
    Id(id: Timestamp),
    /// The time that people see.
    At(at: Timestamp),
    Turn(turn: u32),
    IsTest(is_test: bool) = false,
    IsStop(is_stop: bool) = false,
}

tagged! {
    /// One person's test alert.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct TestRing;
    Id(id: Timestamp),
    SentAt(sent_at: Timestamp),
    /// The ways of the person's devices.
    Ways(ways: Vec<RingWay>) = Vec::new(),
    /// The first answer.
    Answer(answer: Option<(Timestamp, RingWay)>) = None,
}

tagged! {
    /// A test of one on-call team, or of all.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct TestRound;
    Id(id: Timestamp),
    SentAt(sent_at: Timestamp),
    /// `None` for the monthly test.
    By(by: Option<UserName>) = None,
    Team(team: Option<Timestamp>) = None,
    People(people: Vec<UserName>) = Vec::new(),
}
