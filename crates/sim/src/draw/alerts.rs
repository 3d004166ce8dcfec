//! Draws the arguments of operations on alerts. Most go to the newest alert and to one key, so that they race.

use super::dice::{Dice, Drawn};
use crate::plan::SECOND;
use lockstep_chat::{
    ActOnAlert, Alert, AlertAct, AlertCard, AlertId, AlertList, AlertSignal, AlertTask, AlertTimer, AlertsAnswer,
    AnswerKind, DueTimer, Duty, GroupMember, INSTANCES_MAX, JobName, NewPage, OnCallTeam, OperationKind as Kind,
    ReadAlertTimers, ReadAlerts, ReadRings, ReportAlertFrom, RingDelivery, RingDeviceId, RingWay, Roster, Settled,
    Severity, SourceFormat, SourceId, SourceReport, TeamId, Tested, Timestamp, UserName, mentioned,
};

impl Dice<'_> {
    /// The store takes the gateway's word for the person on call, so any person will do.
    fn duty(&self, team: &OnCallTeam) -> Duty {
        let on_call = self.mostly().then(|| self.responder());
        let others = team.policy.steps.iter().filter(|step| step.target.is_other() && self.mostly());
        let others = others.map(|step| (step.target.clone(), self.responder())).collect();
        Duty { now: self.clock(), revision: self.or_odd_time(team.revision), on_call, others, shift_end: None }
    }

    fn alert_id(&self, id: AlertId) -> AlertId {
        AlertId(self.or_odd_time(id.0))
    }

    fn severity(&self) -> Option<Severity> {
        self.pick(&[None, Some(Severity::Warning), Some(Severity::Warning), Some(Severity::Critical)])
    }

    /// The times are few, so that they often agree.
    fn group_member(&self, fingerprint: u64) -> GroupMember {
        let time = |all: &[Option<u64>]| self.pick(all).map(|time| self.or_odd_time(Timestamp(time)));
        GroupMember {
            fingerprint,
            starts_at: time(&[None, Some(1), Some(1), Some(1), Some(1), Some(3)]),
            ends_at: time(&[None, Some(2), Some(2), Some(2), Some(4)]),
            severity: if fingerprint == 0 { Some(Severity::Warning) } else { self.severity() },
            name: self.or_odd(self.word(), &["n".repeat(81)]),
        }
    }

    pub(super) fn report_with_members(&self) -> Drawn<ReportAlertFrom> {
        let mut report = self.source_report()?;
        let fires = matches!(report.signal, AlertSignal::Fire { .. });
        let mut roster = Roster { sender: self.pick(&[1, 2]), ..Roster::default() };
        for member in (0..3).map(|fingerprint| self.group_member(fingerprint)) {
            match self.below(5) {
                0 | 1 if fires => roster.firing.push(member),
                0..3 if !fires || !self.mostly() => roster.resolved.push(member),
                _ => {}
            }
        }

        let severities = roster.firing.iter().map(|member| member.severity);
        let severity =
            severities.max_by_key(|severity| severity.unwrap_or_default()).unwrap_or_else(|| self.severity());
        roster.severity = self.or_odd(if fires { severity } else { None }, &[Some(Severity::Info)]);
        roster.count = self.u32(roster.firing.len() as u32);
        roster.is_cut = self.or_odd(!fires && !self.mostly(), &[true]);

        if !fires && !self.mostly() {
            report.signal = AlertSignal::Unacknowledge;
        }
        if report.signal != AlertSignal::Ping && self.mostly() {
            report.key = "group".to_owned();
        }
        Ok(ReportAlertFrom { report: report.into(), roster: roster.into() })
    }

    pub(super) fn alerts_answer(&self) -> Drawn<AlertsAnswer> {
        let user = self.responder();
        self.act_as(&user);

        let alert = self.alert()?;
        let snooze = AnswerKind::Snooze { seconds: self.u32(self.pick(&[2, 7_200])), now: self.clock() };
        Ok(AlertsAnswer {
            alerts: vec![self.alert_id(alert.id), self.alert()?.id],
            kind: self.pick(&[AnswerKind::Acknowledge, AnswerKind::Resolve, snooze, snooze]),
            seen: self.bool().then(|| self.or_odd_time(self.pick(&[alert.id.0, alert.changed_at]))),
            way: RingWay::Page,
            device: self.ring_device_or_none(&user),
        })
    }

    /// Draws one of the user's devices in half of the cases.
    fn ring_device_or_none(&self, user: &UserName) -> Option<RingDeviceId> {
        let device = self.ring_device(user)?;
        if self.bool() { Some(device) } else { None }
    }

    pub(super) fn ring_delivery(&self) -> RingDelivery {
        let user = self.responder();
        let newest =
            self.reference.read(ReadRings { user: user.clone() }).and_then(|rings| Some(rings.ringing.first()?.id));
        let ring = self.or_odd_time(newest.unwrap_or_default());
        RingDelivery { device: self.ring_device(&user), user, way: RingWay::Pushover, ring, is_accepted: self.bool() }
    }

    fn alert_card(&self) -> AlertCard {
        AlertCard {
            title: self.word(),
            summary: self.word(),
            labels: self.list(|dice| (dice.word(), dice.word())),
            links: vec![(self.word(), self.or_odd("https://example.org", &["", "data:,"]).to_owned())],
        }
    }

    /// There are few instances, so that a late report from a second sender names an instance that has ended.
    fn instances(&self) -> Vec<u64> {
        let count = self.or_odd(self.below(3), &[INSTANCES_MAX + 1]);
        (0..count).map(|_| self.u64(self.below(10) as u64)).collect()
    }

    fn alert(&self) -> Drawn<Alert> {
        let list = if self.mostly() { AlertList::Open } else { AlertList::Resolved };
        let newest = ReadAlerts { list, team: None, before: None, limit: self.pick(&[1, 1, 2, 5]) };
        let found = self.reference.read(newest).and_then(|mut page| page.alerts.pop());
        found.ok_or_else(|| self.action(Kind::PageTeam).into())
    }

    pub(super) fn source_report(&self) -> Drawn<SourceReport> {
        let (source, team) = self.alert_source()?;
        let signal = if source.format == SourceFormat::Heartbeat && self.mostly() {
            AlertSignal::Ping
        } else if self.bool() {
            AlertSignal::Fire { text: self.text(), card: self.alert_card(), instances: self.instances() }
        } else if self.bool() {
            AlertSignal::Resolve
        } else {
            one_of!(self;
                AlertSignal::Acknowledge,
                AlertSignal::Describe { title: self.bool().then(|| self.word()), summary: Some(self.word()) },
                AlertSignal::Ping,
                AlertSignal::ById { alert: self.alert_id(self.alert()?.id), resolves: self.bool() },
            )
        };

        let ended = if signal == AlertSignal::Resolve || !self.mostly() { self.instances() } else { Vec::new() };
        let key = if signal == AlertSignal::Ping { String::new() } else { self.word() };

        // Only an end that is nearly 10 minutes old expires within a short run.
        let mut duty = self.duty(&team);
        if signal == AlertSignal::Resolve && !self.mostly() {
            duty.now.0 = duty.now.0.saturating_sub(598 * SECOND);
        }
        Ok(SourceReport { source: SourceId(self.or_odd_time(source.id.0)), key, duty, ended, signal })
    }

    pub(super) fn new_page(&self) -> Drawn<NewPage> {
        let team = self.on_call_team()?.team;
        let duty = self.duty(&team);
        Ok(NewPage { team: TeamId(self.or_odd_time(team.id.0)), text: self.text(), card: self.alert_card(), duty })
    }

    pub(super) fn act_on_alert(&self) -> Drawn<ActOnAlert> {
        let user = self.responder();
        self.act_as(&user);
        let way = self.pick(&[RingWay::Page, RingWay::Ntfy]);
        let device = self.ring_device_or_none(&user);

        let test = self.reference.read(ReadRings { user }).and_then(|rings| rings.test);
        if let Some(test) = test
            && self.bool()
        {
            return Ok(ActOnAlert { alert: test.id, act: AlertAct::Acknowledge { way, device, ring: None }.into() });
        }

        // The first ring has the id of its alert. Its button may be pressed at any later time.
        let alert = self.alert()?;
        let ring = self.bool().then(|| self.or_odd_time(self.pick(&[alert.id.0, alert.changed_at])));
        let act = if self.bool() {
            AlertAct::Acknowledge { way, device, ring }
        } else if self.bool() {
            AlertAct::Resolve { way }
        } else {
            AlertAct::Escalate { turn: self.u32(alert.turn), duty: self.duty(&self.on_call_team()?.team) }
        };
        Ok(ActOnAlert { alert: self.alert_id(alert.id), act: act.into() })
    }

    /// The gateway's clock is mostly ahead far enough for the timer to be due.
    pub(super) fn due_timer(&self) -> Drawn<DueTimer> {
        let waiting = self.reference.read(ReadAlertTimers { after: None }).unwrap_or_default();
        if waiting.is_empty() {
            return Err(self.action(Kind::ReportAlert).into());
        }

        let AlertTimer { due_at, task } = self.pick(&waiting);
        let mut due = self.proposal(AlertTimer { due_at: self.or_odd_time(due_at), task })?;
        if self.mostly() {
            due.duty.now = due.duty.now.max(due_at);
        }
        Ok(due)
    }

    pub(super) fn proposal(&self, timer: AlertTimer) -> Drawn<DueTimer> {
        let mut duty = self.duty(&self.on_call_team()?.team);
        if matches!(timer.task, AlertTask::Review { .. }) && self.bool() {
            duty.shift_end = Some(self.or_odd_time(Timestamp(duty.now.0.saturating_add(SECOND))));
        }

        let text = self.text();
        Ok(DueTimer { timer, duty, mentions: mentioned(text.as_str()), text })
    }

    pub(super) fn tested(&self) -> Drawn<Tested> {
        let team = TeamId(self.or_odd_time(self.on_call_team()?.team.id.0));
        Ok(self.pick(&[Tested::Person(self.owner()), Tested::Team(team), Tested::Everybody]))
    }

    pub(super) fn settled(&self) -> Drawn<Settled> {
        let lease = self.lease_of(JobName::Rings)?;
        let user = self.responder();
        let owed = self.reference.read(ReadRings { user: user.clone() }).map_or_else(Vec::new, |rings| rings.owed);
        let through = if owed.is_empty() { lease } else { self.or_odd_time(self.pick(&owed).id) };
        Ok(Settled { lease, user, through })
    }
}
