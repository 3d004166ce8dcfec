//! An alert as the note of its message holds it, and the entries of its timeline.

use crate::types::names::{ChannelName, Label, UserName, strip_web_scheme};
use crate::types::notes::NAME_OVERHEAD_BYTES;
use crate::types::on_call::{EscalationPolicy, RingWay, SourceFormat, StepTarget};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const TITLE_CHARS_MAX: usize = 250;
const SUMMARY_CHARS_MAX: usize = 1_000;
const LABELS_MAX: usize = 12;
/// For the name of a label, and the text of a link.
const NAME_CHARS_MAX: usize = 60;
const VALUE_CHARS_MAX: usize = 150;
const LINKS_MAX: usize = 4;
const URL_BYTES_MAX: usize = 1_000;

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
        shorten(&mut self.title, TITLE_CHARS_MAX);
        shorten(&mut self.summary, SUMMARY_CHARS_MAX);

        self.labels.truncate(LABELS_MAX);
        for (name, value) in &mut self.labels {
            shorten(name, NAME_CHARS_MAX);
            shorten(value, VALUE_CHARS_MAX);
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
        id: Timestamp,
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

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct Alert;
    /// The id of its message.
    Id(id: Timestamp),
    Channel(channel: ChannelName),
    Team(team: Timestamp),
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
    /// The team's policy at the opening.
    Policy(policy: EscalationPolicy),
    /// Rises whenever the policy advances or stops. An escalation names it, so that two at once count as one.
    Turn(turn: u32),
    /// From 0.
    Round(round: u8),
    /// The number of steps stands for the end of the round.
    NextStep(next_step: u8),
    /// The time of its timer.
    DueAt(due_at: Option<Timestamp>) = None,
    Ringing(ringing: Vec<UserName>) = Vec::new(),
    /// The policy has ended, and the alert still fires.
    IsUnanswered(is_unanswered: bool) = false,
    /// The timestamp of the last operation that changed it.
    ChangedAt(changed_at: Timestamp),
}

impl Alert {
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
        let of_next_round = self.policy.steps.first().filter(|_| self.round < self.policy.repeats);
        self.policy.steps.get(usize::from(self.next_step)).or(of_next_round).map(|step| &step.target)
    }

    pub(crate) fn source(&self) -> Option<Timestamp> {
        if let AlertOrigin::Source { id, .. } = self.origin { Some(id) } else { None }
    }

    /// Approximate memory use.
    pub(crate) fn bytes(&self) -> usize {
        let ringing = self.ringing.iter().map(|user| NAME_OVERHEAD_BYTES + user.as_str().len());
        size_of::<Self>() + self.card.bytes() + size_of_val(self.policy.steps.as_slice()) + ringing.sum::<usize>()
    }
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
        /// Each person, with the ways of their devices.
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
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct TimelineEntry;
    At(at: Timestamp),
    What(what: Happening),
}
