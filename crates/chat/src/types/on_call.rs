//! The types that on-call teams and their alerts share.

use crate::types::codes::Code;
use crate::types::ids::TeamId;
use crate::types::names::UserName;
use crate::types::tagged::tagged;
use serde::{Deserialize, Serialize};

/// The people whom a step rings. Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum StepTarget {
    OnCall,
    Person(UserName),
    Everybody,
    /// The person of the rotation's next turn.
    Next,
    /// The person on call in another team, which has this group.
    Team(TeamId, UserName),
}

impl StepTarget {
    /// Whether a gateway names its person in `Duty::others`.
    pub fn is_other(&self) -> bool {
        matches!(self, Self::Next | Self::Team(..))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PolicyStep {
    /// From the start of the round.
    pub after_s: u32,
    pub target: StepTarget,
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct EscalationPolicy;
    /// The first step is at 0, and the last one before `round_s`.
    Steps(steps: Vec<PolicyStep>) = Vec::new(),
    RoundS(round_s: u32),
    /// The number of rounds after the first.
    Repeats(repeats: u8),
    /// The rounds go on beyond `repeats`.
    UntilAnswered(until_answered: bool) = false,
}

impl EscalationPolicy {
    pub(crate) fn named_people(&self) -> impl Iterator<Item = &UserName> {
        self.steps.iter().filter_map(|step| match &step.target {
            StepTarget::Person(user) => Some(user),
            StepTarget::OnCall | StepTarget::Everybody | StepTarget::Next | StepTarget::Team(..) => None,
        })
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SourceFormat {
    Alertmanager,
    Grafana,
    PagerDuty,
    Opsgenie,
    /// Fires when its pings stop.
    Heartbeat,
    /// Lockstep's own problems.
    Problems,
}

/// The way on which a ring goes out, or an answer comes in. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum RingWay {
    Page,
    WebPush,
    Ntfy,
    Pushover,
    Mail,
    Webhook,
    Api,
}

/// A change of on call, for the audit log. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OnCallAct {
    TeamAdded,
    TeamMoved,
    TeamRemoved,
    ScheduleChanged,
    PolicyChanged,
    SourceAdded,
    SourceChanged,
    SecretReplaced,
    SourcePaused,
    SourceResumed,
    SourceRemoved,
    SettingChanged,
}

impl OnCallAct {
    pub fn name(self) -> &'static str {
        match self {
            Self::TeamAdded => "on_call_team_added",
            Self::TeamMoved => "on_call_team_moved",
            Self::TeamRemoved => "on_call_team_removed",
            Self::ScheduleChanged => "on_call_schedule_changed",
            Self::PolicyChanged => "on_call_policy_changed",
            Self::SourceAdded => "alert_source_added",
            Self::SourceChanged => "alert_source_changed",
            Self::SecretReplaced => "alert_source_secret_replaced",
            Self::SourcePaused => "alert_source_paused",
            Self::SourceResumed => "alert_source_resumed",
            Self::SourceRemoved => "alert_source_removed",
            Self::SettingChanged => "ring_setting_changed",
        }
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum OnCallRefusal {
    #[error("there is no such on-call team; check its name, or ask to be added to its channel")]
    TeamNotFound,
    #[error("there is no such alert source; copy its URL or key from its on-call team again")]
    SourceNotFound,
    #[error("there is no such alert; check its id, or ask to be added to its channel")]
    AlertNotFound,
    #[error("this device no longer rings for you; sign in, and add it again")]
    DeviceNotFound,
    /// A gateway reads the team again, so clients rarely see this refusal.
    #[error("the on-call team has changed meanwhile; try again")]
    Stale,
    #[error("this group has an on-call team already; change that one, or choose another group")]
    TeamExists,
    #[error(
        "an open alert or an on-call team still needs this; resolve the alerts, or move the team to another channel"
    )]
    InUse,
    #[error("only admins and the members of this on-call team may do this; ask one of them")]
    NotInTeam,
    #[error("{0} cannot be paged: that needs an active person who is not a guest and can see the team's channel")]
    CannotRing(UserName),
    /// The text names the rule.
    #[error("{0}")]
    Invalid(String),
    #[error("this source or person has too many open alerts; resolve some first")]
    TooManyAlerts,
}

impl OnCallRefusal {
    pub fn invalid(rule: &str) -> Self {
        Self::Invalid(rule.to_owned())
    }

    pub fn code(&self) -> Code {
        match self {
            Self::TeamNotFound => Code::OnCallTeamNotFound,
            Self::SourceNotFound => Code::AlertSourceNotFound,
            Self::AlertNotFound => Code::AlertNotFound,
            Self::DeviceNotFound => Code::RingDeviceNotFound,
            Self::Stale => Code::OnCallChanged,
            Self::TeamExists => Code::OnCallTeamExists,
            Self::InUse => Code::OnCallInUse,
            Self::NotInTeam => Code::NotInOnCallTeam,
            Self::CannotRing(_) => Code::CannotBeRung,
            Self::Invalid(_) => Code::InvalidOnCall,
            Self::TooManyAlerts => Code::TooManyAlerts,
        }
    }
}
