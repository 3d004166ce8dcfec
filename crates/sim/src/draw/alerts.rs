//! Draws the arguments of operations on alerts. Most go to the newest alert and to one key, so that they race.

use super::dice::{Dice, Drawn};
use crate::plan::SECOND;
use lockstep_chat::{
    ActOnAlert, Alert, AlertAct, AlertCard, AlertList, AlertSignal, AlertTimer, DueTimer, Duty, INSTANCES_MAX, JobName,
    NewPage, OnCallTeam, OperationKind as Kind, ReadAlertTimers, ReadAlerts, ReadRings, RingWay, Settled, SourceFormat,
    SourceReport, Tested, mentioned,
};

impl Dice<'_> {
    /// The store takes the gateway's word for the person on call, so any person will do.
    fn duty(&self, team: &OnCallTeam) -> Duty {
        let on_call = self.mostly().then(|| self.responder());
        Duty { now: self.clock(), revision: self.or_odd_time(team.revision), on_call }
    }

    fn alert_card(&self) -> AlertCard {
        AlertCard {
            title: self.word(),
            summary: self.word(),
            labels: self.list(|dice| (dice.word(), dice.word())),
            links: vec![(self.word(), self.or_odd("https://example.org", &["", "data:,"]).to_owned())],
        }
    }

    /// There are few instances, so that a twin's late report meets one that has ended.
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
                AlertSignal::ById { alert: self.or_odd_time(self.alert()?.id), resolves: self.bool() },
            )
        };

        let ended = if signal == AlertSignal::Resolve || !self.mostly() { self.instances() } else { Vec::new() };
        let key = if signal == AlertSignal::Ping { String::new() } else { self.word() };

        // Only an end that is nearly 10 minutes old expires within a short run.
        let mut duty = self.duty(&team);
        if signal == AlertSignal::Resolve && !self.mostly() {
            duty.now.0 = duty.now.0.saturating_sub(598 * SECOND);
        }
        Ok(SourceReport { source: self.or_odd_time(source.id), key, duty, ended, signal })
    }

    pub(super) fn new_page(&self) -> Drawn<NewPage> {
        let team = self.on_call_team()?.team;
        let duty = self.duty(&team);
        Ok(NewPage { team: self.or_odd_time(team.id), text: self.text(), card: self.alert_card(), duty })
    }

    pub(super) fn act_on_alert(&self) -> Drawn<ActOnAlert> {
        let user = self.responder();
        self.act_as(&user);
        let way = self.pick(&[RingWay::Page, RingWay::Ntfy]);
        let device = self.ring_device(&user).filter(|_| self.bool());

        let test = self.reference.read(ReadRings { user }).and_then(|rings| rings.test);
        if let Some(test) = test.filter(|_| self.bool()) {
            return Ok(ActOnAlert { alert: test.id, act: AlertAct::Acknowledge { way, device, ring: None }.into() });
        }

        // The first ring has the id of its alert. Its button may be pressed at any later time.
        let alert = self.alert()?;
        let ring = self.bool().then(|| self.or_odd_time(self.pick(&[alert.id, alert.changed_at])));
        let act = if self.bool() {
            AlertAct::Acknowledge { way, device, ring }
        } else if self.bool() {
            AlertAct::Resolve { way }
        } else {
            AlertAct::Escalate { turn: self.u32(alert.turn), duty: self.duty(&self.on_call_team()?.team) }
        };
        Ok(ActOnAlert { alert: self.or_odd_time(alert.id), act: act.into() })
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
        let duty = self.duty(&self.on_call_team()?.team);
        let text = self.text();
        Ok(DueTimer { timer, duty, mentions: mentioned(text.as_str()), text })
    }

    pub(super) fn tested(&self) -> Drawn<Tested> {
        let team = self.or_odd_time(self.on_call_team()?.team.id);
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
