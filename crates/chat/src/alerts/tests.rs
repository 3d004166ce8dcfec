//! The fixture of all tests of alerts: one on-call team in a private channel, with one source.

mod access;
mod defaults;
mod maintenance;
mod news;
mod policies;
mod restores;
mod silences;
mod sources;
mod suspensions;

use crate::testing::prelude::*;

/// The policy rings bob at once, eve after 60 s and both after 120 s. It has two rounds of 300 s.
struct Night {
    cluster: Cluster,
    channel: ChannelName,
    team: TeamId,
    source: SourceId,
}

fn second(seconds: u64) -> Timestamp {
    Timestamp(seconds * 1_000_000)
}

fn card(title: &str) -> AlertCard {
    AlertCard { title: title.to_owned(), ..AlertCard::default() }
}

fn firing(instances: &[u64]) -> AlertSignal {
    AlertSignal::Fire { text: text("Disk full"), card: card("Disk full"), instances: instances.to_vec() }
}

fn act(alert: Timestamp, act: AlertAct) -> ActOnAlert {
    ActOnAlert { alert: AlertId(alert), act: act.into() }
}

fn acknowledge(alert: Timestamp) -> ActOnAlert {
    act(alert, AlertAct::Acknowledge { way: RingWay::Page, device: None, ring: None })
}

impl Night {
    fn with_devices(owners: &[&str]) -> Self {
        let mut cluster = Cluster::team(12);
        let channel = numbered_channel(1).channel;
        let members = vec![user("ada"), user("bob"), user("eve")];
        let opening = Opening { title: None, members }.into();
        cluster.by("ada", OpenConversation { channel: channel.clone(), opening }).expect("opened");
        cluster.by("ada", add_group("ops")).expect("added");
        cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("bob"), user("eve")]))).expect("joined");

        let steps = [(0, StepTarget::OnCall), (60, StepTarget::Person(user("eve"))), (120, StepTarget::Everybody)];
        let steps = steps.map(|(after_s, target)| PolicyStep { after_s, target }).to_vec();
        let zone = Label::new("UTC").expect("a name");
        let team = NewOnCallTeam {
            group: user("ops"),
            channel: channel.clone(),
            rotation: Rotation { people: vec![user("bob")], zone, first_day: 0, minute: 0, days: 7 },
            policy: EscalationPolicy { steps, round_s: 300, repeats: 1, until_answered: false },
            ring_key: Packed(vec![7; 32]),
        };
        let team = TeamId(cluster.done("ada", Proof::Gateway, AddOnCallTeam { team: team.into() }));

        let mut night = Self { cluster, channel, team, source: SourceId::default() };
        night.use_source(SourceFormat::Alertmanager, None);
        for owner in owners {
            night.add_device(owner, DeviceAddress::Pushover { key: Packed(owner.repeat(10).into_bytes()) });
        }
        night
    }

    fn new() -> Self {
        Self::with_devices(&["bob", "eve"])
    }

    fn by(&mut self, name: &str, action: impl Into<Action>) -> Timestamp {
        self.cluster.done(name, Proof::Gateway, action)
    }

    fn use_source(&mut self, format: SourceFormat, period_s: Option<u32>) {
        let name = Label::new(&format!("{format:?}")).expect("a name");
        let secret = Packed(format!("{:032}", self.cluster.at).into_bytes());
        let change = OnCallChange::AddSource { name, format, secret, period_s }.into();
        self.source = SourceId(self.by("ada", ChangeOnCallTeam { team: self.team, change }));
    }

    fn add_device(&mut self, owner: &str, address: DeviceAddress) -> Timestamp {
        let change = PagerChange::AddDevice { name: Label::new("Phone").expect("a name"), address }.into();
        self.by(owner, ChangePager { user: user(owner), change })
    }

    fn duty(&self, now: Timestamp) -> Duty {
        let teams = self.cluster.read("operator", ReadOnCallTeams { team: Some(self.team) }).expect("reads");
        Duty { now, revision: teams[0].team.revision, on_call: Some(user("bob")), ..Duty::default() }
    }

    fn report(&self, key: &str, signal: AlertSignal, ended: &[u64]) -> ReportAlert {
        let duty = self.duty(second(0));
        let report = SourceReport { source: self.source, key: key.to_owned(), duty, ended: ended.to_vec(), signal };
        ReportAlert { report: report.into() }
    }

    fn send(&mut self, key: &str, signal: AlertSignal, ended: &[u64]) -> Timestamp {
        let report = self.report(key, signal, ended);
        self.cluster.operate(report)
    }

    fn fire(&mut self, key: &str) -> Timestamp {
        self.send(key, firing(&[]), &[])
    }

    fn page(&self) -> PageTeam {
        let page = NewPage { team: self.team, text: text("Help"), card: card("Help"), duty: self.duty(second(0)) };
        PageTeam { page: page.into() }
    }

    fn timers(&self) -> Vec<AlertTimer> {
        self.cluster.read("operator", ReadAlertTimers { after: None }).expect("reads")
    }

    fn due_times(&self) -> Vec<u64> {
        self.timers().iter().map(|timer| timer.due_at.0 / 1_000_000).collect()
    }

    fn next_timer(&self, now_s: u64) -> FireAlertTimer {
        let timer = self.timers().remove(0);
        let due = DueTimer { timer, duty: self.duty(second(now_s)), text: text("Notice"), mentions: Vec::new() };
        FireAlertTimer { due: due.into() }
    }

    fn tick(&mut self, now_s: u64) -> Timestamp {
        let timer = self.next_timer(now_s);
        self.cluster.operate(timer)
    }

    /// Both operations pass validation against one state, and share an entry.
    fn race(&mut self, both: [(&str, Action); 2]) -> Vec<Outcome> {
        let both = both.map(|(name, action)| self.cluster.operation(name, Proof::Operator, action));
        assert!(self.cluster.validate(&both).iter().all(Result::is_ok));

        let outcomes = self.cluster.run(self.cluster.at, both.to_vec());
        assert!(!outcomes.contains(&Outcome::Aborted));
        outcomes
    }

    fn story(&self, id: Timestamp) -> AlertStory {
        self.cluster.read("operator", ReadAlert { id: AlertId(id) }).expect("an alert")
    }

    /// The round and the number of each step that has fired.
    fn steps(&self, id: Timestamp) -> Vec<(u8, u8)> {
        let step_of = |entry: TimelineEntry| {
            if let Happening::Step { round, step, .. } = entry.what { Some((round, step)) } else { None }
        };
        self.story(id).timeline.into_iter().filter_map(step_of).collect()
    }

    fn rings(&self, name: &str) -> Rings {
        self.cluster.read("operator", ReadRings { user: user(name) }).expect("reads")
    }

    fn owed(&self) -> Vec<UserName> {
        self.cluster.read("operator", ReadOwed { after: None }).expect("reads")
    }

    fn list(&self, name: &str, list: AlertList, before: Option<Timestamp>) -> AlertPage {
        self.cluster.read(name, ReadAlerts { list, team: None, before: before.map(AlertId), limit: 2 }).expect("reads")
    }
}
