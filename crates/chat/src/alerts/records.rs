//! The values that operations and reads of alerts share, and their limits.

pub use crate::table::notes::alert as alert_of;

use crate::on_call;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::alerts::Severity;
use crate::types::ids::{AlertId, TeamId};
use crate::types::names::UserName;
use crate::types::on_call::{OnCallRefusal, RingWay, StepTarget};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// For each source.
pub const OPEN_ALERTS_MAX: usize = 5_000;
/// The open alerts that people have sent to one on-call team. Beyond it, each person keeps a quota.
pub const OPEN_PAGES_MAX: usize = 200;
pub const PAGES_QUOTA: usize = 5;
/// For each list of members or instances in a report.
pub const INSTANCES_MAX: usize = 200;
pub const MEMBER_NAME_CHARS_MAX: usize = 80;
/// Also the most alerts that one operation changes.
pub const ALERTS_PAGE_MAX: usize = 100;
pub const ALERT_KEY_BYTES_MAX: usize = 1 << 10;
pub const ALERT_TEXT_BYTES_MAX: usize = 8 << 10;
/// How long a test rings.
pub const TEST_SECONDS: u64 = 300;

pub const SNOOZE_SECONDS_MAX: u64 = 86_400;

/// The time and the people on call, as a gateway has worked them out. So apply needs no clock and no time zones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(from = "LoggedDuty", into = "LoggedDuty")]
pub struct Duty {
    pub now: Timestamp,
    /// The revision of the on-call team that the gateway has read.
    pub revision: Timestamp,
    pub on_call: Option<UserName>,
    /// The person of each target that `is_other`.
    pub others: Vec<(StepTarget, UserName)>,
    /// Only for a review.
    pub shift_end: Option<Timestamp>,
}

#[derive(Serialize, Deserialize)]
struct LoggedDuty(Timestamp, Timestamp, LoggedPeople);

/// The first two variants have the bytes of the option that cluster version 12 has here.
#[derive(Serialize, Deserialize)]
enum LoggedPeople {
    Nobody,
    One(UserName),
    More(Option<UserName>, Vec<(StepTarget, UserName)>, Option<Timestamp>),
}

impl From<LoggedDuty> for Duty {
    fn from(LoggedDuty(now, revision, people): LoggedDuty) -> Self {
        let (on_call, others, shift_end) = match people {
            LoggedPeople::Nobody => (None, Vec::new(), None),
            LoggedPeople::One(user) => (Some(user), Vec::new(), None),
            LoggedPeople::More(on_call, others, shift_end) => (on_call, others, shift_end),
        };
        Self { now, revision, on_call, others, shift_end }
    }
}

impl From<Duty> for LoggedDuty {
    fn from(duty: Duty) -> Self {
        let people = if duty.has_more() {
            LoggedPeople::More(duty.on_call, duty.others, duty.shift_end)
        } else {
            duty.on_call.map_or(LoggedPeople::Nobody, LoggedPeople::One)
        };
        Self(duty.now, duty.revision, people)
    }
}

impl Duty {
    fn has_more(&self) -> bool {
        !self.others.is_empty() || self.shift_end.is_some()
    }

    /// Only for validation. A logged step fires even if the schedule has changed a moment before.
    pub(crate) fn require_current(&self, store: &Overlay<'_>, team: TeamId) -> Result<(), Failure> {
        let is_current = on_call::team(store, team)?.is_none_or(|team| team.revision == self.revision);
        require(is_current, OnCallRefusal::Stale.into())
    }
}

/// One alert of a sender's group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GroupMember {
    /// A hash of its labels.
    pub fingerprint: u64,
    /// `None` if the sender does not report it, as `ends_at`.
    pub starts_at: Option<Timestamp>,
    pub ends_at: Option<Timestamp>,
    pub severity: Option<Severity>,
    /// The words that distinguish it from the others, such as its host.
    pub name: String,
}

/// The members that one request lists. A format without members leaves both lists empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Roster {
    /// A hash that distinguishes the twins of one source.
    pub sender: u64,
    /// Of a larger group, those with the latest starts.
    pub firing: Vec<GroupMember>,
    pub resolved: Vec<GroupMember>,
    /// The number of all firing members, or 0 if it is unknown.
    pub count: u32,
    /// The sender has left out members, which may fire.
    pub is_cut: bool,
    /// The highest of all firing members.
    pub severity: Option<Severity>,
}

impl Roster {
    /// Whether members may fire that `firing` lacks.
    pub(super) fn is_partial(&self) -> bool {
        self.is_cut || self.count as usize > self.firing.len()
    }
}

tagged! {
    /// One person's ring for one alert, or its stop.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct AlertRing;
    /// The id of the alert, or of a test.
    Alert(alert: AlertId),
    /// The timestamp of the operation that rang or stopped.
    Id(id: Timestamp),
    /// The time that people see.
    At(at: Timestamp),
    Turn(turn: u32),
    IsTest(is_test: bool) = false,
    IsStop(is_stop: bool) = false,
    /// The `id` of the first ring, if a later one has replaced it without a stop.
    FirstId(first_id: Option<Timestamp>) = None,
}

impl AlertRing {
    /// Whether the person's ring with this id has counted the alert.
    pub fn is_counted_by(&self, ring: Timestamp) -> bool {
        !self.is_test && self.first_id.unwrap_or(self.id) <= ring
    }
}

tagged! {
    /// One person's test alert.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct TestRing;
    Id(id: AlertId),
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
    Team(team: Option<TeamId>) = None,
    People(people: Vec<UserName>) = Vec::new(),
}
