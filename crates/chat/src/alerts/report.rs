//! The reports of sources. A source and its key identify an open alert, so repeats fold into it.
//!
//! Not here: which reports are late copies (`endings.rs`).

use super::endings::Endings;
use super::records::{ALERT_KEY_BYTES_MAX, Duty, INSTANCES_MAX};
use super::steps::{self, Firing};
use super::{check_content, check_text, find, index, require_valid, save, seconds_after, timeline};
use crate::on_call::{self, AlertSource, OnCallTeam};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, AlertActor, AlertCard, AlertOrigin, Happening};
use crate::types::names::{Text, UserName};
use crate::types::on_call::{OnCallRefusal, SourceFormat};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The key of a missed heartbeat's alert.
pub(super) const HEARTBEAT_KEY: &str = "";

/// One request of a source. `Done::at` is the id of its alert, or 0 if it has none or is a late copy.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReportAlert {
    pub report: Box<SourceReport>,
}

/// Like [`ReportAlert`], but an instance that this sender has ended can fire again at once.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReportAlertFrom {
    /// A hash that tells the twins of one source apart.
    pub sender: u64,
    pub report: Box<SourceReport>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SourceReport {
    pub source: Timestamp,
    pub key: String,
    pub duty: Duty,
    /// The resolved instances. An instance is a hash of a fingerprint and a start time. An incomplete list must be empty.
    pub ended: Vec<u64>,
    pub signal: AlertSignal,
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertSignal {
    Fire {
        /// The text of the message, for search, exports and clients that know no cards.
        text: Text,
        card: AlertCard,
        instances: Vec<u64>,
    },
    Acknowledge,
    Resolve,
    Describe {
        title: Option<String>,
        summary: Option<String>,
    },
    /// A heartbeat. For other formats, it only counts as received.
    Ping,
    /// Acknowledges or resolves an alert of this source.
    ById {
        alert: Timestamp,
        resolves: bool,
    },
}

impl SourceReport {
    fn endings(&self, sender: Option<u64>) -> Endings<'_> {
        Endings { source: self.source, key: &self.key, sender, now: self.duty.now }
    }

    fn check_sizes(&self) -> Result<(), Failure> {
        let check_list =
            |list: &[u64]| require_valid(list.len() <= INSTANCES_MAX, "a report has at most 200 instances");
        require_valid(self.key.len() <= ALERT_KEY_BYTES_MAX, "the key of an alert has at most 1 KiB; shorten it")?;
        check_list(&self.ended)?;

        match &self.signal {
            AlertSignal::Fire { text, card, instances } => {
                check_list(instances)?;
                check_content(text, card)
            }
            AlertSignal::Describe { title, summary } => {
                title.iter().chain(summary).try_for_each(|text| check_text(text))
            }
            AlertSignal::Acknowledge | AlertSignal::Resolve | AlertSignal::Ping | AlertSignal::ById { .. } => Ok(()),
        }
    }

    fn is_late_copy(&self, store: &Overlay<'_>, sender: Option<u64>) -> Result<bool> {
        match &self.signal {
            AlertSignal::Fire { instances, .. } => self.endings(sender).is_late_firing(store, instances),
            AlertSignal::Resolve => self.endings(sender).is_late_end(store, &self.ended),
            AlertSignal::Acknowledge | AlertSignal::Describe { .. } | AlertSignal::Ping | AlertSignal::ById { .. } => {
                Ok(false)
            }
        }
    }

    fn alert(&self, store: &Overlay<'_>, source: &AlertSource) -> Result<Option<Alert>> {
        match &self.signal {
            AlertSignal::ById { alert, .. } => {
                Ok(find(store, *alert)?.filter(|alert| alert.source() == Some(source.id)))
            }
            AlertSignal::Ping if source.format != SourceFormat::Heartbeat => Ok(None),
            AlertSignal::Ping => index::by_key(store, source.id, HEARTBEAT_KEY),
            AlertSignal::Fire { .. }
            | AlertSignal::Acknowledge
            | AlertSignal::Resolve
            | AlertSignal::Describe { .. } => index::by_key(store, source.id, &self.key),
        }
    }

    fn fires(&self) -> bool {
        matches!(self.signal, AlertSignal::Fire { .. })
    }

    fn check(
        &self,
        store: &Overlay<'_>,
        sender: Option<u64>,
    ) -> Result<(AlertSource, OnCallTeam, Option<Alert>), Failure> {
        let source = on_call::source(store, self.source)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        let team = on_call::team(store, source.team)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        self.check_sizes()?;

        let alert = self.alert(store, &source)?;
        if self.fires() && alert.is_none() && !self.is_late_copy(store, sender)? {
            index::require_capacity(store, team.id, Some(source.id))?;
        }
        Ok((source, team, alert))
    }

    /// The same in both operations, because a gateway sends the older one during an upgrade.
    fn identity(&self) -> Vec<u8> {
        let Self { source, key, duty: _, ended, signal } = self;
        whole_request(b"ReportAlert", &(source, key, ended, signal))
    }

    fn validate(&self, store: &Overlay<'_>, sender: Option<u64>) -> Validated {
        let (_, team, alert) = self.check(store, sender)?;
        // A repeat needs the duty, too, because its alert can be resolved before it applies.
        if self.fires() {
            self.duty.require_current(store, team.id)?;
        }
        Ok(alert.map_or(team.channel, |alert| alert.channel))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>, sender: Option<u64>) -> Result<Done, Failure> {
        context.require_newest()?;
        let Self { key, duty, ended, signal, .. } = self;
        let (mut source, team, alert) = self.check(context.store, sender)?;
        let endings = self.endings(sender);

        let mut id = Timestamp(0);
        if self.is_late_copy(context.store, sender)? {
            endings.record_copy(context.store, ended)?;
        } else {
            if let Some(alert) = alert {
                id = alert.id;
                change(context, alert, signal)?;
            } else if let AlertSignal::Fire { text, card, .. } = signal {
                id = context.at;
                open(context, team, (&source, key.as_str()), Firing { text, card: card.clone(), duty })?;
            }

            if let AlertSignal::Fire { instances, .. } = signal {
                endings.forget(context.store, instances)?;
            }
            endings.record(context.store, ended)?;
        }

        if *signal == AlertSignal::Ping {
            arm(context.store, &mut source, duty.now);
        }
        source.received_at = Some(context.wall);
        source.error = None;
        on_call::put_source(context.store, &source);
        Ok(Done { at: id })
    }
}

pub(super) fn open<'e>(
    context: &mut Context<'_, '_, 'e>,
    team: OnCallTeam,
    (source, key): (&AlertSource, &str),
    firing: Firing<'e>,
) -> Result<()> {
    let origin = AlertOrigin::Source { id: source.id, name: source.name.clone(), format: source.format };
    steps::open(context, team, (origin, Some(index::hash_of(key))), firing)
}

/// A repeat rings nobody.
pub(super) fn fold(context: &mut Context<'_, '_, '_>, alert: Alert, card: AlertCard) -> Result<()> {
    let alert = Alert { card, count: alert.count.saturating_add(1), fired_at: context.wall, ..alert };
    timeline::add(context, &alert, Happening::Repeated(1))?;
    save(context, alert)
}

/// Awaits the next ping of a heartbeat. The caller stores the source.
pub(super) fn arm(store: &mut Overlay<'_>, source: &mut AlertSource, now: Timestamp) {
    if let Some(period_s) = source.period_s
        && source.format == SourceFormat::Heartbeat
    {
        on_call::set_deadline(store, source, Some(seconds_after(now, period_s.into())));
    }
}

fn change(context: &mut Context<'_, '_, '_>, alert: Alert, signal: &AlertSignal) -> Result<()> {
    match signal {
        AlertSignal::Fire { card, .. } => fold(context, alert, card.clone()),
        AlertSignal::Acknowledge | AlertSignal::ById { resolves: false, .. } => {
            steps::acknowledge(context, alert, AlertActor::Source)
        }
        AlertSignal::Resolve | AlertSignal::Ping | AlertSignal::ById { resolves: true, .. } => {
            steps::resolve(context, alert, AlertActor::Source)
        }
        AlertSignal::Describe { title, summary } => {
            let old = alert.card.clone();
            let title = title.clone().unwrap_or(old.title);
            let summary = summary.clone().unwrap_or(old.summary);
            let card = AlertCard { title, summary, ..old }.cut();
            if card == alert.card { Ok(()) } else { save(context, Alert { card, ..alert }) }
        }
    }
}

impl Operation for ReportAlert {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        self.report.identity()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.report.validate(store, None)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.report.apply(context, None)
    }
}

impl Operation for ReportAlertFrom {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;

    fn text_bytes(&self) -> usize {
        encode(self).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        self.report.identity()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.report.validate(store, Some(self.sender))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.report.apply(context, Some(self.sender))
    }
}
