//! An alert as the note of its message holds it, and the entries of its timeline.

use crate::types::ids::{AlertId, SourceId, TeamId};
use crate::types::names::{ChannelName, Label, UserName, strip_web_scheme};
use crate::types::notes::NAME_OVERHEAD_BYTES;
use crate::types::on_call::{EscalationPolicy, RingWay, SourceFormat, StepTarget};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub const ALERT_TITLE_CHARS_MAX: usize = 250;
pub const SUMMARY_CHARS_MAX: usize = 1_000;
pub const LABELS_MAX: usize = 12;
/// For the name of a label, and the text of a link.
const NAME_CHARS_MAX: usize = 60;
pub const LABEL_VALUE_CHARS_MAX: usize = 150;
const LINKS_MAX: usize = 4;
pub const URL_BYTES_MAX: usize = 1_000;

tagged! {
    /// The content of an alert, as plain text.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    pub struct AlertCard;
    Title(title: String),
    Summary(summary: String),
    Labels(labels: Vec<(String, String)>) = Vec::new(),
    /// The text and the address of each link.
    Links(links: Vec<(String, String)>) = Vec::new(),
}

fn shorten(text: &mut String, chars_max: usize) {
    if let Some((end, _)) = text.char_indices().nth(chars_max) {
        text.truncate(end);
    }
}

impl AlertCard {
    /// Fits the card into its limits. The store refuses a card that this would change.
    #[must_use]
    pub fn cut(mut self) -> Self {
        shorten(&mut self.title, ALERT_TITLE_CHARS_MAX);
        shorten(&mut self.summary, SUMMARY_CHARS_MAX);

        self.labels.truncate(LABELS_MAX);
        for (name, value) in &mut self.labels {
            shorten(name, NAME_CHARS_MAX);
            shorten(value, LABEL_VALUE_CHARS_MAX);
        }

        self.links.retain(|(_, url)| url.len() <= URL_BYTES_MAX && strip_web_scheme(url).is_some());
        self.links.truncate(LINKS_MAX);
        for (text, _) in &mut self.links {
            shorten(text, NAME_CHARS_MAX);
        }
        self
    }

    pub(crate) fn bytes(&self) -> usize {
        let pairs = self.labels.iter().chain(&self.links).map(|(name, value)| name.len() + value.len());
        self.title.len() + self.summary.len() + pairs.sum::<usize>()
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertOrigin {
    Source {
        id: SourceId,
        name: Label,
        format: SourceFormat,
    },
    /// The author of the message.
    Person,
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertActor {
    Person(UserName, RingWay),
    Source,
    /// The restore of a backup.
    Restore,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertState {
    Firing,
    Acknowledged,
    Resolved,
}

/// From P5 to P1. Stored: add no variant between them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Severity {
    Info,
    Low,
    Warning,
    /// Also an unknown severity.
    #[default]
    High,
    Critical,
}

impl Severity {
    pub fn is_low(self) -> bool {
        self < Self::High
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SilenceKind {
    Acknowledged,
    Snoozed,
    /// Its source is paused.
    Paused,
}

/// At its end, the policy starts again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Silence {
    pub kind: SilenceKind,
    pub until: Timestamp,
}

/// A step whose rings no device has taken yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AwaitedRing {
    /// The timestamp of the operation that has fired the step.
    pub id: Timestamp,
    /// The round's next step fires then.
    pub due_at: Timestamp,
}

/// A firing member of an alert's group, as the card shows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ShownMember {
    pub name: String,
    /// It came after the opening, and no acknowledgement has covered it.
    pub is_new: bool,
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct Alert;
    /// The id of its message.
    Id(id: AlertId),
    Channel(channel: ChannelName),
    Team(team: TeamId),
    /// The key of the on-call team's group.
    Group(group: UserName),
    Origin(origin: AlertOrigin),
    /// The hash of the key by which its source names it.
    Key(key: Option<[u8; 32]>) = None,
    Card(card: AlertCard),
    OpenedAt(opened_at: Timestamp),
    /// How often it has fired.
    Count(count: u32),
    /// The last time that it fired.
    FiredAt(fired_at: Timestamp),
    Acknowledged(acknowledged: Option<(AlertActor, Timestamp)>) = None,
    Resolved(resolved: Option<(AlertActor, Timestamp)>) = None,
    /// The team's policy at the last start.
    Policy(policy: EscalationPolicy),
    /// Rises whenever the policy advances or stops. An escalation names it, so that two at once count as one.
    Turn(turn: u32),
    /// From 0.
    Round(round: u8),
    /// A value equal to the number of steps means the end of the round.
    NextStep(next_step: u8),
    /// The time of its next step, or of the policy's end.
    DueAt(due_at: Option<Timestamp>) = None,
    Ringing(ringing: Vec<UserName>) = Vec::new(),
    /// The policy has ended, and the alert still fires.
    IsUnanswered(is_unanswered: bool) = false,
    /// The timestamp of the last operation that changed it.
    ChangedAt(changed_at: Timestamp),
    /// The highest severity among the firing members. `None` if no sender has rated it.
    Severity(severity: Option<Severity>) = None,
    /// It rings nobody, because its source rings only for high severities.
    IsLow(is_low: bool) = false,
    Silence(silence: Option<Silence>) = None,
    Awaited(awaited: Option<AwaitedRing>) = None,
    /// The timestamp of the last operation that has brought an update.
    NewsAt(news_at: Timestamp) = Timestamp(0),
    /// No step has rung for that update, and no acknowledgement has covered it.
    HasOpenNews(has_open_news: bool) = false,
    /// The first few, the new ones first.
    Members(members: Vec<ShownMember>) = Vec::new(),
    /// The number of its firing members.
    MemberCount(member_count: u32) = 0,
    /// A hash of the person who has sent it. It counts for that person's limit.
    Share(share: Option<u64>) = None,
}

impl Alert {
    /// A person's alert without a card and a policy. The operation with this timestamp opens it at the time `wall`.
    pub fn blank((at, wall): (Timestamp, Timestamp), team: TeamId, channel: ChannelName, group: UserName) -> Self {
        Self {
            id: AlertId(at),
            channel,
            team,
            group,
            origin: AlertOrigin::Person,
            key: None,
            card: AlertCard::default(),
            opened_at: wall,
            count: 1,
            fired_at: wall,
            acknowledged: None,
            resolved: None,
            policy: EscalationPolicy { steps: Vec::new(), round_s: 0, repeats: 0, until_answered: false },
            turn: 0,
            round: 0,
            next_step: 0,
            due_at: None,
            ringing: Vec::new(),
            is_unanswered: false,
            changed_at: at,
            severity: None,
            is_low: false,
            silence: None,
            awaited: None,
            news_at: Timestamp(0),
            has_open_news: false,
            members: Vec::new(),
            member_count: 0,
            share: None,
        }
    }

    pub fn state(&self) -> AlertState {
        if self.resolved.is_some() {
            AlertState::Resolved
        } else if self.acknowledged.is_some() {
            AlertState::Acknowledged
        } else {
            AlertState::Firing
        }
    }

    /// The people of the next step. `None` if the policy ends next.
    pub fn next_target(&self) -> Option<&StepTarget> {
        let goes_on = self.policy.until_answered || self.round < self.policy.repeats;
        let of_next_round = if goes_on { self.policy.steps.first() } else { None };
        self.policy.steps.get(usize::from(self.next_step)).or(of_next_round).map(|step| &step.target)
    }

    /// The end of its silence, if that is of this kind.
    pub fn silent_until(&self, kind: SilenceKind) -> Option<Timestamp> {
        self.silence.filter(|silence| silence.kind == kind).map(|silence| silence.until)
    }

    /// Whether it rings nobody, although nobody has answered it.
    pub fn is_quiet(&self) -> bool {
        self.state() == AlertState::Firing && (self.is_low || self.silence.is_some())
    }

    pub fn source(&self) -> Option<SourceId> {
        if let AlertOrigin::Source { id, .. } = self.origin { Some(id) } else { None }
    }

    /// Approximate memory use.
    pub(crate) fn bytes(&self) -> usize {
        let ringing = self.ringing.iter().map(|user| NAME_OVERHEAD_BYTES + user.as_str().len());
        let members = self.members.iter().map(|member| size_of::<ShownMember>() + member.name.len());
        let lists = size_of_val(self.policy.steps.as_slice()) + ringing.chain(members).sum::<usize>();
        size_of::<Self>() + self.card.bytes() + lists
    }
}

/// Why a policy starts again. Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum RestartCause {
    News,
    /// This silence has ended.
    End(SilenceKind),
    /// The source has taken the acknowledgement back.
    Source,
    /// The source now rings for low severities, too.
    Settings,
    /// The policy had ended without an answer, and the source reports that the alert still fires.
    StillFiring,
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Happening {
    Opened,
    Step {
        /// From 0, as `step`.
        round: u8,
        step: u8,
        target: StepTarget,
        /// Each person, with the delivery methods of their devices.
        rung: Vec<(UserName, Vec<RingWay>)>,
        /// None of them has a device that counts, so the round's next step did not wait.
        is_skipped: bool,
        /// The time of the timer that fired this step.
        due_at: Option<Timestamp>,
        /// The person who escalated.
        by: Option<UserName>,
    },
    /// The source has fired this often since the entry before.
    Repeated(u32),
    Acknowledged(AlertActor),
    Resolved(AlertActor),
    Unanswered,
    News {
        /// The names of the first few new members.
        members: Vec<String>,
        /// The number of all new members.
        count: u32,
        rise: Option<Severity>,
    },
    /// These members have ended, and others fire on.
    Recovered {
        members: Vec<String>,
        count: u32,
    },
    Restarted(RestartCause),
    Snoozed {
        by: AlertActor,
        until: Timestamp,
    },
    /// A ring beside the steps: of the new person on call, or else of the owner.
    Rang {
        user: UserName,
        ways: Vec<RingWay>,
        is_handover: bool,
    },
    /// A service or an app has accepted a ring, or has refused it for good.
    Delivery {
        user: UserName,
        way: RingWay,
        is_accepted: bool,
    },
    /// No device has taken a step's rings, so the next step fires early.
    Untaken,
    /// The alert rings nobody, because its source is paused until then.
    Paused(Timestamp),
    /// The alert rings nobody, because its severity is low.
    Low,
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct TimelineEntry;
    At(at: Timestamp),
    What(what: Happening),
}
