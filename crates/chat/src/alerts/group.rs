//! Applies a request about a group of members to its alert: it opens it, updates it, or ends it.
//!
//! Not here: what counts as an update or as an end (`members.rs`), and which firings wait (`held.rs`).

use super::held::Group;
use super::members::{Members, NewFirings};
use super::records::{Duty, Roster};
use super::silences::{self, NAMED_MAX};
use super::{index, report, save, steps, timeline};
use crate::on_call::{self, AlertSource, OnCallTeam};
use crate::request::context::Context;
use crate::table::blocks;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::{Alert, AlertActor, AlertCard, Happening, RestartCause, Severity};
use crate::types::events::Change;
use crate::types::feature::Feature;
use crate::types::ids::AlertId;
use crate::types::names::Text;

/// The content of a request that fires.
pub(super) struct Firing<'e> {
    pub(super) text: &'e Text,
    pub(super) card: AlertCard,
}

/// A key of a source, as one operation finds it.
pub(super) struct Incident<'s> {
    source: &'s AlertSource,
    team: OnCallTeam,
    group: Group,
    alert: Option<Alert>,
    /// `None` for a new alert, and for one from cluster version 12.
    stored: Option<Members>,
    members: Members,
    /// The number of members that the request has ended.
    ended: u32,
    duty: &'s Duty,
}

impl<'s> Incident<'s> {
    pub(super) fn read(
        store: &Overlay<'_>,
        source: &'s AlertSource,
        team: OnCallTeam,
        key: [u8; 32],
        duty: &'s Duty,
    ) -> Result<Self> {
        let alert = index::by_hash(store, source.id, &key)?;
        let stored = alert.as_ref().map(|alert| store.read(&index::members_key(alert.id))).transpose()?.flatten();
        let since = alert.as_ref().map(|alert| alert.fired_at);
        let members = Option::clone(&stored).unwrap_or_else(|| Members { since, ..Members::default() });

        let group = Group { source: source.id, team: team.id, key };
        Ok(Self { source, team, group, alert, stored, members, ended: 0, duty })
    }

    pub(super) fn is_from_version_12(&self) -> bool {
        self.alert.is_some() && self.stored.is_none()
    }

    /// Returns the alert that the request concerns.
    pub(super) fn take<'e>(
        mut self,
        context: &mut Context<'_, '_, 'e>,
        roster: &Roster,
        firing: Option<Firing<'e>>,
    ) -> Result<Option<AlertId>> {
        let ended = self.end(context, roster, firing.is_none())?;
        let id = self.alert.as_ref().map(|alert| alert.id);

        if let Some(firing) = firing {
            let fires = |fingerprint| self.members.fires(fingerprint);
            let live = self.group.sift(context.store, roster, &firing.card, self.duty.now, &fires)?;
            if !live.is_empty() || roster.firing.is_empty() || roster.is_partial() {
                let held = (roster.firing.len() - live.len()) as u32;
                let roster = Roster { firing: live, count: roster.count.saturating_sub(held), ..roster.clone() };
                self.notify_recovered(context, ended)?;
                return self.fire(context, &roster, firing).map(Some);
            }
        }

        if self.members.has_firing() || roster.is_cut {
            // The sender reports a truncated group as resolved even if an omitted member has just begun to fire.
            let count = if roster.is_cut { self.members.follow_count(roster, self.ended) } else { 0 };
            let news = NewFirings { count, has_unseen: count > 0, ..NewFirings::default() };
            if !ended.is_empty() || news != NewFirings::default() {
                self.notify_recovered(context, ended)?;
                self.save(context, (count > 0).then_some(roster), news)?;
            }
        } else if let Some(alert) = self.alert {
            steps::resolve(context, alert, AlertActor::Source)?;
        }
        Ok(id)
    }

    /// Releases the held firings whose wait is over, so that they ring.
    pub(super) fn release<'e>(mut self, context: &mut Context<'_, '_, 'e>, text: &'e Text) -> Result<()> {
        let (roster, card) = self.group.release(context.store, self.duty.now)?;
        if roster.firing.is_empty() {
            return Ok(());
        }
        if self.alert.is_none() {
            return self.fire(context, &roster, Firing { text, card }).map(drop);
        }

        let news = self.update_of(&roster);
        self.save(context, Some(&roster), news)
    }

    /// For a request that changes only the card or the severity.
    pub(super) fn describe(
        mut self,
        context: &mut Context<'_, '_, '_>,
        card: AlertCard,
        roster: &Roster,
    ) -> Result<()> {
        if let Some(alert) = &mut self.alert {
            alert.card = card;
        }
        let news = self.update_of(roster);
        self.save(context, Some(roster), news)
    }

    /// Returns the names of the members that have ended.
    fn end(&mut self, context: &mut Context<'_, '_, '_>, roster: &Roster, is_last: bool) -> Result<Vec<String>> {
        let ended = self.members.end(roster, is_last, context.has(Feature::OwnEnds));
        let store = &mut *context.store;
        self.ended = ended.len() as u32;
        let when = (roster.sender, self.duty.now);
        for member in &ended {
            self.group.record_end(store, member, true, when)?;
        }
        for member in &roster.resolved {
            if ended.iter().all(|one| one.fingerprint != member.fingerprint) {
                self.group.record_end(store, member, false, when)?;
            }
        }

        self.group.cancel(store, roster)?;
        Ok(ended.into_iter().map(|member| member.name).collect())
    }

    fn notify_recovered(&self, context: &mut Context<'_, '_, '_>, mut members: Vec<String>) -> Result<()> {
        let Some(alert) = &self.alert else { return Ok(()) };
        if members.is_empty() {
            return Ok(());
        }

        let count = members.len() as u32;
        members.truncate(NAMED_MAX);
        timeline::add(context, alert, Happening::Recovered { members, count })
    }

    fn update_of(&mut self, roster: &Roster) -> NewFirings {
        let rings_only_high = self.source.rings_only_high;
        self.members.fire(roster, self.ended, &|severity| !(rings_only_high && severity.is_some_and(Severity::is_low)))
    }

    fn fire<'e>(mut self, context: &mut Context<'_, '_, 'e>, roster: &Roster, firing: Firing<'e>) -> Result<AlertId> {
        let news = self.update_of(roster);
        let Some(alert) = &mut self.alert else {
            let mut alert = report::new_alert(context, (self.source, self.team), self.group.key, firing.card);
            self.members.show(&mut alert, Some(roster), &[]);
            context.store.put(index::members_key(alert.id), encode(&self.members));
            steps::open(context, alert, firing.text, self.duty)?;
            return Ok(AlertId(context.at));
        };

        let id = alert.id;
        alert.card = firing.card;
        alert.count = alert.count.saturating_add(1);
        alert.fired_at = context.wall;
        if news == NewFirings::default() {
            timeline::add(context, alert, Happening::Repeated(1))?;
        } else {
            rewrite(context, alert, firing.text)?;
        }

        on_call::ensure_review(context, self.team.id, self.duty.on_call.as_ref())?;
        self.save(context, Some(roster), news)?;
        Ok(id)
    }

    fn save(self, context: &mut Context<'_, '_, '_>, fired: Option<&Roster>, mut news: NewFirings) -> Result<()> {
        let Some(mut alert) = self.alert else { return Ok(()) };
        if self.stored.as_ref() != Some(&self.members) {
            context.store.put(index::members_key(alert.id), encode(&self.members));
        }
        self.members.show(&mut alert, fired, &news.names);

        // The alert may have had this severity before it became low.
        let severity = alert.severity.unwrap_or_default();
        if alert.is_low && !severity.is_low() {
            news.rise = Some(severity);
        }

        if news != NewFirings::default() {
            silences::bring(context, &mut alert, &news, self.duty)?;
        } else if alert.is_unanswered && fired.is_some() && context.has(Feature::RestartedPolicies) {
            steps::restart(context, &mut alert, self.duty, RestartCause::StillFiring)?;
        }
        save(context, alert)
    }
}

/// Replaces the text of the alert's message, so that a search finds a new member. A message of the current entry has no
/// block yet, and keeps its text.
fn rewrite(context: &mut Context<'_, '_, '_>, alert: &Alert, text: &Text) -> Result<()> {
    let id = alert.id.0;
    if let Some(block) = blocks::find_block(context.store, id)? {
        blocks::set_text(context.store, &block, id, Some(text))?;
        context.emit(Change::MessageEdited { channel: alert.channel.clone(), id });
    }
    Ok(())
}
