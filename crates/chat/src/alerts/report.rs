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
use crate::types::feature::Feature;
use crate::types::ids::{AlertId, SourceId};
use crate::types::names::{Text, UserName};
use crate::types::on_call::{OnCallRefusal, SourceFormat};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The key of a missed heartbeat's alert.
pub(super) const HEARTBEAT_KEY: &str = "";

/// Like [`ReportAlertFrom`], by the rules of cluster version 12. It knows no members, so no repeat rings.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReportAlert {
    pub report: Box<SourceReport>,
}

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

    fn fires(&self) -> bool {
        matches!(self.signal, AlertSignal::Fire { .. })
    }

    /// Without a roster, the rules of cluster version 12 hold.
    fn check(
        &self,
        store: &Overlay<'_>,
        roster: Option<&Roster>,
    ) -> Result<(AlertSource, OnCallTeam, Option<Alert>), Failure> {
        let source = on_call::source(store, self.source)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        let team = on_call::team(store, source.team)?.ok_or(Refusal::OnCall(OnCallRefusal::SourceNotFound))?;
        self.check_sizes()?;
        roster.map(check_roster).transpose()?;

        let alert = self.alert(store, &source)?;
        if self.fires() && alert.is_none() && (roster.is_some() || !late_copies::is_late(store, self)?) {
            index::require_capacity(store, team.id, source.id)?;
        }
        Ok((source, team, alert))
    }

    /// The same in both operations, because a gateway sends the older one during an upgrade.
    fn identity(&self) -> Vec<u8> {
        let Self { source, key, duty: _, ended, signal } = self;
        whole_request(b"ReportAlert", &(source, key, ended, signal))
    }

    fn validate(&self, store: &Overlay<'_>, roster: Option<&Roster>) -> Validated {
        let (_, team, alert) = self.check(store, roster)?;
        // A repeat needs the duty, too, because its alert can be resolved before it applies.
        let is_rated = roster.is_some_and(|roster| roster.severity.is_some());
        if self.fires() || is_rated || self.signal == AlertSignal::Unacknowledge {
            self.duty.require_current(store, team.id)?;
        }
        Ok(alert.map_or(team.channel, |alert| alert.channel))
    }

    fn apply<'e>(
        &'e self,
        context: &mut Context<'_, '_, 'e>,
        roster: Option<&Roster>,
    ) -> Result<Option<AlertId>, Failure> {
        context.require_newest()?;
        let (mut source, team, alert) = self.check(context.store, roster)?;
        let id = match roster {
            Some(roster) => self.take(context, (&source, team), alert, roster)?,
            None => self.take_in_version_12(context, (&source, team), alert)?,
        };

        if self.signal == AlertSignal::Ping {
            arm(context.store, &mut source, self.duty.now);
        }
        source.received_at = Some(context.wall);
        source.error = None;
        on_call::put_source(context.store, &source);
        Ok(id)
    }

    fn take<'e>(
        &'e self,
        context: &mut Context<'_, '_, 'e>,
        origin: (&AlertSource, OnCallTeam),
        alert: Option<Alert>,
        roster: &Roster,
    ) -> Result<Option<AlertId>> {
        let id = alert.as_ref().map(|alert| alert.id);
        let incident = |store: &Overlay<'_>| Incident::read(store, origin, index::hash_of(&self.key), &self.duty);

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

    fn take_in_version_12<'e>(
        &'e self,
        context: &mut Context<'_, '_, 'e>,
        origin: (&AlertSource, OnCallTeam),
        alert: Option<Alert>,
    ) -> Result<Option<AlertId>> {
        if late_copies::is_late(context.store, self)? {
            return Ok(None);
        }

        let mut id = alert.as_ref().map(|alert| alert.id);
        if let Some(alert) = alert {
            self.change(context, alert)?;
        } else if let AlertSignal::Fire { text, card, .. } = &self.signal {
            let alert = new_alert(context, origin, index::hash_of(&self.key), card.clone());
            id = Some(alert.id);
            steps::open(context, alert, text, &self.duty)?;
        }

        late_copies::record(context.store, self)?;
        Ok(id)
    }

    /// Changes the whole alert, without a look at its members.
    fn change(&self, context: &mut Context<'_, '_, '_>, mut alert: Alert) -> Result<()> {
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

pub(super) fn new_alert(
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

impl Operation for ReportAlert {
    type Output = Option<AlertId>;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn content_since(&self) -> u16 {
        self.report.duty.since().max(Feature::RingsAgain.since_if(self.report.signal == AlertSignal::Unacknowledge))
    }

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

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Option<AlertId>, Failure> {
        self.report.apply(context, None)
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
        self.report.validate(store, Some(&self.roster))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Option<AlertId>, Failure> {
        self.report.apply(context, Some(&self.roster))
    }
}
