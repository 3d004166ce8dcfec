//! Cluster version 12, of release 0.5.0.

use crate::alerts::report::{AlertSignal, ReportAlert, SourceReport, new_alert};
use crate::alerts::{index, late_copies, steps};
use crate::on_call::{AlertSource, OnCallTeam};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, Happening};
use crate::types::ids::AlertId;
use crate::types::names::UserName;

/// A timeline of this length takes only `Acknowledged` and `Resolved`.
const ENTRIES_MAX: u64 = 500;
/// Beyond this many entries, an acknowledgement replaces the last one.
const WITH_ACKNOWLEDGEMENTS_MAX: u64 = 600;

impl Happening {
    /// The number of this entry in a timeline whose next number is `next`. `None` if the entry is dropped.
    pub(crate) fn number_in_version_12(&self, next: u64) -> Option<u64> {
        if matches!(self, Self::Acknowledged(_)) {
            Some(next.min(WITH_ACKNOWLEDGEMENTS_MAX - 1))
        } else if next >= ENTRIES_MAX && !matches!(self, Self::Resolved(_)) {
            None
        } else {
            Some(next)
        }
    }
}

impl Operation for ReportAlert {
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
        let report = &*self.report;
        let (_, team, alert) = check(store, report)?;
        if report.fires() || report.signal == AlertSignal::Unacknowledge {
            report.duty.require_current(store, team.id)?;
        }
        Ok(alert.map_or(team.channel, |alert| alert.channel))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Option<AlertId>, Failure> {
        context.require_newest()?;
        let (source, team, alert) = check(context.store, &self.report)?;
        let id = take(context, &self.report, (&source, team), alert)?;
        self.report.record_receipt(context, source);
        Ok(id)
    }
}

fn check(store: &Overlay<'_>, report: &SourceReport) -> Result<(AlertSource, OnCallTeam, Option<Alert>), Failure> {
    let (source, team, alert) = report.resolve(store)?;
    if report.fires() && alert.is_none() && !late_copies::is_late(store, report)? {
        index::require_capacity(store, team.id, source.id)?;
    }
    Ok((source, team, alert))
}

fn take<'e>(
    context: &mut Context<'_, '_, 'e>,
    report: &'e SourceReport,
    origin: (&AlertSource, OnCallTeam),
    alert: Option<Alert>,
) -> Result<Option<AlertId>> {
    if late_copies::is_late(context.store, report)? {
        return Ok(None);
    }

    let mut id = alert.as_ref().map(|alert| alert.id);
    if let Some(alert) = alert {
        report.change(context, alert)?;
    } else if let AlertSignal::Fire { text, card, .. } = &report.signal {
        let alert = new_alert(context, origin, index::hash_of(&report.key), card.clone());
        id = Some(alert.id);
        steps::open(context, alert, text, &report.duty)?;
    }

    late_copies::record(context.store, report)?;
    Ok(id)
}
