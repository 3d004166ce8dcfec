//! Draws the arguments of operations on on-call teams, their sources, and the devices that ring.

use super::dice::{Dice, Drawn, valid};
use crate::plan::SECOND;
use lockstep_chat::{
    Action, AlertId, AlertSource, ChangeOnCallTeam, DeviceAddress, DeviceUpdate, EscalationPolicy, Label,
    NewOnCallTeam, OnCallChange, OnCallNote, OnCallSetting, OnCallTeam, OperationKind as Kind, Packed, PagerBy,
    PagerChange, PolicyStep, ReadGroups, ReadOnCallTeams, ReadPagers, RingDeviceId, Rotation, ShiftOverride,
    SourceFormat, SourceId, StepTarget, TeamId, TeamView, Timestamp, UserName,
};

pub(super) const RESPONDERS: [&str; 3] = ["u0", "u1", "u2"];

const NTFY_SERVER: &str = "https://ntfy.example.org";

impl Dice<'_> {
    pub(super) fn responder(&self) -> UserName {
        self.handle(&RESPONDERS)
    }

    fn secret(&self) -> Packed {
        let letters = self.hash().0.map(|byte| b'a' + byte % 6);
        Packed(self.or_odd(letters.to_vec(), &[Vec::new(), vec![b'a'; 32], vec![0xff; 32], vec![b'a'; 3_000]]))
    }

    pub(super) fn on_call_team(&self) -> Drawn<TeamView> {
        let all = self.reference.read(ReadOnCallTeams { team: None }).unwrap_or_default();
        all.into_iter().take(self.pick(&[1, 1, 2])).next_back().ok_or_else(|| self.action(Kind::AddOnCallTeam).into())
    }

    pub(super) fn new_on_call_team(&self) -> Drawn<NewOnCallTeam> {
        let groups = self.reference.read(ReadGroups::All).unwrap_or_default();
        let found = groups.last().ok_or_else(|| self.action(Kind::AddGroup))?;
        Ok(NewOnCallTeam {
            group: self.handle(&[found.group.handle.as_str()]),
            channel: self.busy_channel(),
            rotation: self.rotation(),
            policy: self.policy(),
            ring_key: self.bytes(32),
        })
    }

    fn rotation(&self) -> Rotation {
        let count = self.or_odd(1 + self.below(RESPONDERS.len()), &[0, 51]);
        Rotation {
            people: RESPONDERS.into_iter().cycle().take(count).map(|name| self.handle(&[name])).collect(),
            zone: self.or_odd(valid(Label::new("UTC")), &[self.label()]),
            first_day: self.or_odd(20_000, &[i32::MIN, i32::MAX]),
            minute: self.or_odd(540, &[u16::MAX]),
            days: self.or_odd(7, &[0, 1, u8::MAX]),
        }
    }

    /// A sound policy ends within 10 s.
    fn policy(&self) -> EscalationPolicy {
        let count: u32 = self.or_odd(self.pick(&[1, 2, 3, 3]), &[0, 11]);
        let other = self.or_odd(StepTarget::Next, &[StepTarget::Team(TeamId(self.time()), self.responder())]);
        let step = |after_s| PolicyStep {
            after_s: self.u32(after_s),
            target: self.pick(&[
                StepTarget::OnCall,
                StepTarget::Person(self.responder()),
                StepTarget::Everybody,
                other.clone(),
            ]),
        };
        EscalationPolicy {
            steps: (0..count).map(step).collect(),
            round_s: self.u32(count + u32::from(self.bool()) * 2),
            repeats: self.or_odd(u8::from(self.bool()), &[9, u8::MAX]),
            until_answered: self.below(10) == 0,
        }
    }

    fn shift_override(&self) -> ShiftOverride {
        let from = self.time();
        let until = self.or_odd_time(Timestamp(from.0.saturating_add(1_000)));
        ShiftOverride { user: self.responder(), from, until }
    }

    fn new_source(&self) -> OnCallChange {
        let format = if self.mostly() { SourceFormat::Alertmanager } else { SourceFormat::Heartbeat };
        OnCallChange::AddSource {
            name: self.label(),
            format: self.or_odd(format, &[SourceFormat::Heartbeat, SourceFormat::Problems]),
            secret: self.secret(),
            period_s: (format == SourceFormat::Heartbeat).then(|| self.u32(2)),
        }
    }

    pub(super) fn alert_source(&self) -> Drawn<(AlertSource, OnCallTeam)> {
        let TeamView { team, sources, .. } = self.on_call_team()?;
        if sources.is_empty() {
            return Err(Action::from(ChangeOnCallTeam { team: team.id, change: self.new_source().into() }).into());
        }
        Ok((self.pick(&sources), team))
    }

    fn source_id(&self) -> Drawn<SourceId> {
        Ok(SourceId(self.or_odd_time(self.alert_source()?.0.id.0)))
    }

    fn pause(&self) -> Drawn<OnCallChange> {
        let now = self.clock();
        let until = self.mostly().then(|| self.or_odd_time(Timestamp(now.0.saturating_add(3 * SECOND))));
        Ok(OnCallChange::Pause { id: self.source_id()?, until, now })
    }

    pub(super) fn change_on_call_team(&self) -> Drawn<ChangeOnCallTeam> {
        let team = self.on_call_team()?.team;
        let change = one_of!(self;
            OnCallChange::Channel(self.channel()),
            OnCallChange::Rotation(self.rotation()),
            OnCallChange::Policy(self.policy()),
            OnCallChange::Overrides { add: self.list(Self::shift_override), remove: team.overrides, now: self.time() },
            self.new_source(),
            OnCallChange::EditSource {
                id: self.source_id()?,
                name: self.title(),
                secret: self.bool().then(|| self.secret()),
                period_s: self.bool().then(|| self.u32(3)),
                now: self.clock(),
            },
            if self.mostly() { OnCallChange::RemoveSource(self.source_id()?) } else { OnCallChange::Remove },
            OnCallChange::AcknowledgedS(self.mostly().then(|| self.u32(3))),
            OnCallChange::RingsOnlyHigh { id: self.source_id()?, is_on: self.mostly() },
            self.pause()?,
        );
        Ok(ChangeOnCallTeam { team: TeamId(self.or_odd_time(team.id.0)), change: change.into() })
    }

    pub(super) fn ring_device(&self, user: &UserName) -> Option<RingDeviceId> {
        let (_, pager) = self.reference.read(ReadPagers { by: PagerBy::User(user.clone()) })?.pop()?;
        (!pager.devices.is_empty()).then(|| RingDeviceId(self.or_odd_time(self.pick(&pager.devices).id.0)))
    }

    fn device_address(&self) -> DeviceAddress {
        one_of!(self;
            DeviceAddress::WebPush(self.subscribed().into()),
            DeviceAddress::Ntfy { topic: self.secret() },
            DeviceAddress::ForeignNtfy { url: Packed(format!("{NTFY_SERVER}/{}", self.word()).into_bytes()) },
            self.pushover(),
        )
    }

    /// Such a device counts without a test.
    pub(super) fn pushover(&self) -> DeviceAddress {
        DeviceAddress::Pushover { key: self.secret() }
    }

    pub(super) fn pager_change(&self) -> Drawn<PagerChange> {
        self.on_call_team()?;
        if self.bool() {
            return Ok(PagerChange::AddDevice { name: self.label(), address: self.device_address() });
        }
        Ok(one_of!(self;
            PagerChange::RemoveDevice(self.ring_device(&self.owner()).unwrap_or_default()),
            PagerChange::RemoveAll,
            PagerChange::Calendar(self.mostly().then(|| self.secret())),
            PagerChange::SkipsMail(self.bool()),
        ))
    }

    pub(super) fn on_call_setting(&self) -> Drawn<OnCallSetting> {
        self.on_call_team()?;
        let url = format!("https://example.org/{}", self.word());
        Ok(one_of!(self;
            OnCallSetting::Pushover(self.mostly().then(|| self.secret())),
            OnCallSetting::PushoverUrl(self.mostly().then_some(url)),
            OnCallSetting::Webhook(self.mostly().then(|| (Packed(url.into_bytes()), self.secret()))),
            OnCallSetting::NtfyServers(self.list(|_| NTFY_SERVER.to_owned())),
            OnCallSetting::MonthlyTest(self.maybe_time()),
            OnCallSetting::WebhookCounts(self.bool()),
        ))
    }

    pub(super) fn on_call_note(&self) -> Drawn<OnCallNote> {
        if !self.mostly() {
            return Ok(OnCallNote::SourceError { source: self.source_id()?, error: self.word() });
        }

        if self.below(3) > 0 {
            return Ok(OnCallNote::Delivery(self.ring_delivery()));
        }

        let user = self.responder();
        let news = one_of!(self;
            DeviceUpdate::Heard,
            DeviceUpdate::Rang { receipt: self.bool().then(|| (AlertId(self.time()), self.word())) },
            DeviceUpdate::RangAndShown { alert: AlertId(self.time()), receipt: self.word(), seen: self.time() },
            DeviceUpdate::Failed(self.word()),
            DeviceUpdate::Gone,
            DeviceUpdate::ReceiptEnded(self.word()),
        );
        Ok(OnCallNote::Device { device: self.ring_device(&user).unwrap_or_default(), user, at: self.clock(), news })
    }
}
