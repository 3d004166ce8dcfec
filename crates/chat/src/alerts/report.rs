//! The reports of sources. A source and its key identify an open alert, so repeats fold into it.
//!
//! Not here: the members of a group (`group.rs`).

use super::group::{Firing, Incident};
use super::records::{ALERT_KEY_BYTES_MAX, Duty, INSTANCES_MAX, MEMBER_NAME_CHARS_MAX, Roster};
use super::silences::{self, Answer};
use super::{check_content, check_text, find, index, late_copies, require_valid, save, seconds_after, steps, timeline};
use crate::on_call::{self, AlertSource, OnCallTeam};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, AlertActor, AlertCard, AlertOrigin, Happening, RestartCause};
use crate::types::ids::{AlertId, SourceId};
use crate::types::names::{Text, UserName};
use crate::types::on_call::{OnCallRefusal, SourceFormat};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The key of a missed heartbeat's alert.
pub(super) const HEARTBEAT_KEY: &str = "";

/// One request of a source. The answer is the alert that it concerns.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReportAlertFrom {
    pub report: Box<SourceReport>,
    pub roster: Box<Roster>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SourceReport {
    pub source: SourceId,
    pub key: String,
    pub duty: Duty,
    /// The resolved instances, for cluster version 12. Each is a hash of a fingerprint and a start. A part of them counts as none.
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
        alert: AlertId,
        resolves: bool,
    },
    /// Takes an acknowledgement back.
    Unacknowledge,
}

impl SourceReport {
    fn check_sizes(&self) -> Result<(), Failure> {
        require_valid(self.key.len() <= ALERT_KEY_BYTES_MAX, "the key of an alert has at most 1 KiB; shorten it")?;
        check_list(&self.ended)?;

        if let AlertSignal::Fire { text, card, instances } = &self.signal {
            check_list(instances)?;
            check_content(text, card)?;
        } else if let AlertSignal::Describe { title, summary } = &self.signal {
            title.iter().chain(summary).try_for_each(|text| check_text(text))?;
        }
        Ok(())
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
            | AlertSignal::Unacknowledge
            | AlertSignal::Resolve
            | AlertSignal::Describe { .. } => index::by_key(store, source.id, &self.key),
        }
    }

    pub(crate) fn fires(&self) -> bool {
        matches!(self.signal, AlertSignal::Fire { .. })
    }

    /// Finds the source, its team and the alert that the report concerns, and checks the sizes.
    pub(crate) fn resolve(&self, store: &Overlay<'_>) -> Result<(AlertSource, OnCallTeam, Option<Alert>), Failure> {
        let source = on_call::source(store, self.source)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        let team = on_call::team(store, source.team)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        self.check_sizes()?;

        let alert = self.alert(store, &source)?;
        Ok((source, team, alert))
    }

    fn check(&self, store: &Overlay<'_>, roster: &Roster) -> Result<(AlertSource, OnCallTeam, Option<Alert>), Failure> {
        let (source, team, alert) = self.resolve(store)?;
        check_roster(roster)?;

        if self.fires() && alert.is_none() {
            index::require_capacity(store, team.id, source.id)?;
        }
        Ok((source, team, alert))
    }

    /// `ReportAlert` has the same identity, so that a retry matches across an upgrade.
    pub(crate) fn identity(&self) -> Vec<u8> {
        let Self { source, key, duty: _, ended, signal } = self;
        whole_request(b"ReportAlert", &(source, key, ended, signal))
    }

    pub(crate) fn record_receipt(&self, context: &mut Context<'_, '_, '_>, mut source: AlertSource) {
        if self.signal == AlertSignal::Ping {
            arm(context.store, &mut source, self.duty.now);
        }
        source.received_at = Some(context.wall);
        source.error = None;
        on_call::put_source(context.store, &source);
    }

    fn take<'e>(
        &'e self,
        context: &mut Context<'_, '_, 'e>,
        source: &AlertSource,
        team: OnCallTeam,
        alert: Option<Alert>,
        roster: &Roster,
    ) -> Result<Option<AlertId>> {
        let id = alert.as_ref().map(|alert| alert.id);
        let incident = |store: &Overlay<'_>| Incident::read(store, source, team, index::hash_of(&self.key), &self.duty);

        match (&self.signal, alert) {
            (AlertSignal::Fire { text, card, .. }, _) => {
                incident(context.store)?.take(context, roster, Some(Firing { text, card: card.clone() }))
            }
            (AlertSignal::Resolve, _) => {
                let incident = incident(context.store)?;
                let is_late = incident.is_from_version_12() && late_copies::is_late(context.store, self)?;
                if is_late { Ok(None) } else { incident.take(context, roster, None) }
            }
            (AlertSignal::Describe { title, summary }, Some(alert)) if roster.severity.is_some() => {
                incident(context.store)?.describe(context, described(alert.card, title, summary), roster)?;
                Ok(id)
            }
            (_, Some(alert)) => self.change(context, alert).map(|()| id),
            (_, None) => Ok(None),
        }
    }

    /// Changes the whole alert, without a look at its members.
    pub(crate) fn change(&self, context: &mut Context<'_, '_, '_>, mut alert: Alert) -> Result<()> {
        match &self.signal {
            AlertSignal::Fire { card, .. } => fold(context, alert, card.clone()),
            AlertSignal::Acknowledge | AlertSignal::ById { resolves: false, .. } => {
                silences::acknowledge(context, alert, Answer::OF_SOURCE)
            }
            AlertSignal::Unacknowledge if alert.acknowledged.is_some() => {
                steps::restart(context, &mut alert, &self.duty, RestartCause::Source)?;
                save(context, alert)
            }
            AlertSignal::Unacknowledge => Ok(()),
            AlertSignal::Resolve | AlertSignal::Ping | AlertSignal::ById { resolves: true, .. } => {
                steps::resolve(context, alert, AlertActor::Source)
            }
            AlertSignal::Describe { title, summary } => {
                let card = described(alert.card.clone(), title, summary);
                if card == alert.card { Ok(()) } else { save(context, Alert { card, ..alert }) }
            }
        }
    }
}

fn check_list<T>(list: &[T]) -> Result<(), Failure> {
    require_valid(list.len() <= INSTANCES_MAX, "a report has at most 200 instances")
}

fn check_roster(Roster { firing, resolved, .. }: &Roster) -> Result<(), Failure> {
    check_list(firing)?;
    check_list(resolved)?;
    let fit = firing.iter().chain(resolved).all(|member| member.name.chars().count() <= MEMBER_NAME_CHARS_MAX);
    require_valid(fit, "the name of a member has at most 80 characters; shorten it")
}

fn described(old: AlertCard, title: &Option<String>, summary: &Option<String>) -> AlertCard {
    let title = title.clone().unwrap_or(old.title);
    let summary = summary.clone().unwrap_or(old.summary);
    AlertCard { title, summary, ..old }.cut()
}

pub(crate) fn new_alert(
    context: &Context<'_, '_, '_>,
    (source, team): (&AlertSource, OnCallTeam),
    key: [u8; 32],
    card: AlertCard,
) -> Alert {
    let origin = AlertOrigin::Source { id: source.id, name: source.name.clone(), format: source.format };
    Alert { key: Some(key), ..steps::new_alert(context, team, origin, card) }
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

impl Operation for ReportAlertFrom {
    type Output = Option<AlertId>;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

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
        let Self { report, roster } = self;
        let (_, team, alert) = report.check(store, roster)?;
        // A repeat needs the duty, too, because its alert can be resolved before it applies.
        if report.fires() || roster.severity.is_some() || report.signal == AlertSignal::Unacknowledge {
            report.duty.require_current(store, team.id)?;
        }
        Ok(alert.map_or(team.channel, |alert| alert.channel))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Option<AlertId>, Failure> {
        let Self { report, roster } = self;
        context.require_newest()?;
        let (source, team, alert) = report.check(context.store, roster)?;

        let id = report.take(context, &source, team, alert, roster)?;
        report.record_receipt(context, source);
        Ok(id)
    }
}

/// The report of cluster version 12, which only old logs hold (`replay/v12.rs`). It has no roster, so no repeat rings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReportAlert {
    pub report: Box<SourceReport>,
}
