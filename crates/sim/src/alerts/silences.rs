//! The model of acknowledgements and snoozes, of their ends, and of handovers.

use super::members::NewFirings;
use super::{Alerts, Corner, after};
use lockstep_chat::{AlertActor, AlertId, Duty, SilenceKind, StepTarget, TeamId, Timestamp};
use std::collections::BTreeSet;

impl Alerts {
    fn time_out(&self, team: TeamId, from: Timestamp) -> Option<(SilenceKind, Timestamp)> {
        Some((SilenceKind::Acknowledged, after(from, self.teams.get(&team)?.acknowledged_s?)))
    }

    pub(super) fn acknowledge(
        &mut self,
        id: AlertId,
        by: AlertActor,
        seen: Option<Timestamp>,
        snooze: Option<Timestamp>,
    ) {
        let Some(old) = self.incidents.get(&id).cloned() else { return };
        if old.resolver.is_some() || seen.is_some_and(|seen| seen < old.acknowledged_at) {
            return;
        }
        if old.owner.is_some() && snooze.is_none() {
            self.corners.insert(Corner::SecondAcknowledgement);
            return;
        }

        let has_open_news = seen.is_some_and(|seen| seen < old.news_at);
        let silence = match snooze {
            _ if has_open_news => Some((SilenceKind::Acknowledged, Timestamp(0))),
            Some(until) => Some((SilenceKind::Snoozed, until)),
            None => self.time_out(old.team, self.wall),
        };
        self.note_if(has_open_news, Corner::NewsUnseen);
        self.stop(id);

        let Some(incident) = self.incidents.get_mut(&id) else { return };
        incident.owner = Some((by, self.wall));
        incident.acknowledged_at = self.at;
        incident.has_open_news = has_open_news;
        incident.silence = silence;
    }

    pub(super) fn hear(&mut self, id: AlertId, mut news: NewFirings, duty: &Duty) -> Option<()> {
        let incident = self.incidents.get_mut(&id)?;
        news.has_risen |= incident.is_low && !incident.severity.unwrap_or_default().is_low();
        if !news.has_member && !news.has_risen {
            return Some(());
        }

        incident.news_at = self.at;
        incident.has_open_news = true;
        match incident.silence {
            Some((SilenceKind::Paused, _)) => {}
            Some((SilenceKind::Snoozed, until)) if !news.has_risen => {
                let end = if news.has_unseen { until.min(after(duty.now, 3_600)) } else { until };
                incident.silence = Some((SilenceKind::Snoozed, end));
                self.corners.insert(Corner::SnoozeHeld);
            }
            _ if incident.due_at.is_some() => drop(self.corners.insert(Corner::NewsJoined)),
            _ => {
                self.corners.insert(Corner::NewsRang);
                self.start(id, duty, true)?;
            }
        }
        Some(())
    }

    pub(super) fn wake(&mut self, id: AlertId, duty: &Duty) -> Option<()> {
        let incident = self.incidents.get(&id)?;
        let has_news = incident.has_open_news;
        self.note_if(!has_news && incident.silence?.0 == SilenceKind::Acknowledged, Corner::TimedOut);
        self.start(id, duty, has_news)
    }

    /// A proposal from an outdated schedule leaves its timer.
    pub(super) fn review(&mut self, team: TeamId, duty: &Duty) -> Option<()> {
        let set_up = self.teams.get_mut(&team)?;
        if set_up.revision != duty.revision {
            return Some(());
        }

        let next = duty.shift_end.map(|end| end.max(after(duty.now, 1)));
        let (holder, _) = set_up.review.replace((duty.on_call.clone(), next))?;
        let changed_at = set_up.changed_at.take();
        let open = self.incidents.iter().filter(|(_, one)| one.team == team && one.resolver.is_none());
        for (id, incident) in Vec::from_iter(open.map(|(id, one)| (*id, one.clone()))) {
            if incident.owner.is_none() && incident.silence.is_none() && !incident.is_low {
                let is_rung = incident.ringing.iter().any(|user| Some(user) == duty.on_call.as_ref());
                let is_spared = incident.policy.steps.first().is_some_and(|step| step.target != StepTarget::OnCall);
                let is_their_own = (is_rung || is_spared) && changed_at.is_some_and(|at| id.0 > at);
                self.hand_over(id, duty, holder != duty.on_call && !is_their_own)?;
            } else if let Some((AlertActor::Person(owner, _), _)) = &incident.owner
                && !self.accounts.can_ring(owner, &incident.channel)
            {
                self.start(id, duty, false)?;
            } else {
                self.follow_settings(id, duty)?;
            }
        }
        Some(())
    }

    fn hand_over(&mut self, id: AlertId, duty: &Duty, is_new_holder: bool) -> Option<()> {
        let incident = self.incidents.get_mut(&id)?;
        let can_ring = |user: &_| self.accounts.can_ring(user, &incident.channel);
        let (stay, left): (BTreeSet<_>, BTreeSet<_>) = incident.ringing.iter().cloned().partition(can_ring);
        let holder = duty.on_call.clone().filter(can_ring);
        for user in &left {
            self.people.get_mut(user)?.stop(id, self.at);
        }

        let is_deserted = stay.is_empty();
        incident.ringing = stay;
        if is_new_holder || (is_deserted && !left.is_empty()) {
            incident.turn += 1;
            let team = incident.team;
            let people =
                if holder.is_none() && is_deserted { self.everybody(team) } else { BTreeSet::from_iter(holder) };
            self.corners.insert(Corner::Handover);
            self.ring(id, people)?;
        }
        Some(())
    }

    fn follow_settings(&mut self, id: AlertId, duty: &Duty) -> Option<()> {
        let old = self.incidents.get(&id)?.clone();
        let source = old.key.as_ref().and_then(|(source, _)| self.sources.get(source));
        let pause = source.and_then(|source| source.pause_at(duty.now));
        let is_low = old.is_low && source.is_some_and(|source| source.rings_only_high);

        let silence = match (&old.owner, old.silence) {
            (Some(_), Some((SilenceKind::Snoozed, _))) => old.silence,
            (Some(_), _) if old.has_open_news => old.silence,
            (Some((_, at)), _) => self.time_out(old.team, *at),
            (None, _) if is_low => None,
            (None, Some(_)) if pause.is_some() => pause.map(|until| (SilenceKind::Paused, until)),
            (None, _) => return self.start(id, duty, false),
        };

        let incident = self.incidents.get_mut(&id)?;
        incident.is_low = is_low;
        incident.silence = silence;
        Some(())
    }
}
