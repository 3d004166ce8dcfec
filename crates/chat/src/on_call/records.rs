//! The stored records of on-call. Each secret is `Packed`, so that no debug output shows it.

use crate::push::Subscribed;
use crate::types::ids::{AlertId, RingDeviceId, SourceId, TeamId};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::on_call::{EscalationPolicy, RingWay, SourceFormat};
use crate::types::packed::Packed;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct Rotation;
    /// In the order of their shifts. With an empty list, nobody is on call.
    People(people: Vec<UserName>) = Vec::new(),
    Zone(zone: Label),
    /// A local day on which the first person's shift begins, in days since 1970-01-01.
    FirstDay(first_day: i32),
    /// The local time of the handover, from midnight.
    Minute(minute: u16),
    /// The length of a shift: 1 or 7.
    Days(days: u8),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ShiftOverride {
    pub user: UserName,
    pub from: Timestamp,
    /// Exclusive.
    pub until: Timestamp,
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct OnCallTeam;
    Id(id: TeamId),
    /// The key of the group.
    Group(group: UserName),
    /// The key of the channel.
    Channel(channel: ChannelName),
    /// The timestamp of the last change of this record. A gateway names it with the person on call.
    Revision(revision: Timestamp),
    Rotation(rotation: Rotation),
    /// Where two overlap, the later one in the list wins.
    Overrides(overrides: Vec<ShiftOverride>) = Vec::new(),
    Policy(policy: EscalationPolicy),
    /// The leavers of whom the channel has not been notified yet.
    Left(left: Vec<UserName>) = Vec::new(),
    /// How long an acknowledgement lasts. Without it, only an update ends one.
    AcknowledgedS(acknowledged_s: Option<u32>) = None,
}

impl OnCallTeam {
    /// A person may come more than once.
    pub(crate) fn named_people(&self) -> impl Iterator<Item = &UserName> {
        let substitutes = self.overrides.iter().map(|shift| &shift.user);
        self.rotation.people.iter().chain(substitutes).chain(self.policy.named_people())
    }
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct AlertSource;
    Id(id: SourceId),
    Team(team: TeamId),
    Name(name: Label),
    Format(format: SourceFormat),
    /// Stored whole, so that the team can copy the address again.
    Secret(secret: Packed),
    /// The longest silence that a heartbeat allows.
    PeriodS(period_s: Option<u32>) = None,
    /// The time at which an armed heartbeat fires. Its first ping arms it.
    DueAt(due_at: Option<Timestamp>) = None,
    ReceivedAt(received_at: Option<Timestamp>) = None,
    /// The last bad request, until a good one comes.
    Error(error: Option<(Timestamp, String)>) = None,
    RingsOnlyHigh(rings_only_high: bool) = false,
    /// It can lie in the past.
    PausedUntil(paused_until: Option<Timestamp>) = None,
}

impl AlertSource {
    /// It has no secret yet.
    pub fn new(id: SourceId, team: TeamId, name: Label, format: SourceFormat) -> Self {
        Self {
            id,
            team,
            name,
            format,
            secret: Packed::default(),
            period_s: None,
            due_at: None,
            received_at: None,
            error: None,
            rings_only_high: false,
            paused_until: None,
        }
    }

    /// The end of its running pause.
    pub fn pause_at(&self, now: Timestamp) -> Option<Timestamp> {
        self.paused_until.filter(|until| *until > now)
    }
}

/// Stored: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum DeviceAddress {
    /// It outlives the session in its `token`, unless that session signs out.
    WebPush(Box<Subscribed>),
    /// A topic that the gateways serve.
    Ntfy {
        topic: Packed,
    },
    /// A topic at another server.
    ForeignNtfy {
        url: Packed,
    },
    Pushover {
        key: Packed,
    },
}

impl DeviceAddress {
    pub fn way(&self) -> RingWay {
        match self {
            Self::WebPush(_) => RingWay::WebPush,
            Self::Ntfy { .. } | Self::ForeignNtfy { .. } => RingWay::Ntfy,
            Self::Pushover { .. } => RingWay::Pushover,
        }
    }

    pub(super) fn own_topic(&self) -> Option<&Packed> {
        if let Self::Ntfy { topic } = self { Some(topic) } else { None }
    }

    pub(super) fn is_same_device(&self, other: &Self) -> bool {
        if let (Self::WebPush(one), Self::WebPush(other)) = (self, other) {
            return one.endpoint == other.endpoint;
        }
        self == other
    }
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct RingDevice;
    Id(id: RingDeviceId),
    Name(name: Label),
    Address(address: DeviceAddress),
    /// The last acknowledgement from this device.
    TestedAt(tested_at: Option<Timestamp>) = None,
    RangAt(rang_at: Option<Timestamp>) = None,
    /// The last time that an ntfy app listened.
    HeardAt(heard_at: Option<Timestamp>) = None,
    /// The last failed delivery, until one succeeds.
    Trouble(trouble: Option<(Timestamp, String)>) = None,
    /// The service no longer knows the device. It stays in the list, so that it shows as a problem.
    IsGone(is_gone: bool) = false,
    /// Pushover's open receipts, each with its alert.
    Receipts(receipts: Vec<(AlertId, String)>) = Vec::new(),
    /// Those receipts again, each with the revision that its ring has shown.
    Shown(shown: Vec<(Timestamp, String)>) = Vec::new(),
}

impl RingDevice {
    pub(super) fn new(id: RingDeviceId, name: Label, address: DeviceAddress) -> Self {
        Self {
            id,
            name,
            address,
            tested_at: None,
            rang_at: None,
            heard_at: None,
            trouble: None,
            is_gone: false,
            receipts: Vec::new(),
            shown: Vec::new(),
        }
    }

    /// Whether a step waits for this device. An untested topic rings, but may have no subscriber.
    pub fn counts(&self) -> bool {
        !self.is_gone && (self.address.way() != RingWay::Ntfy || self.tested_at.is_some())
    }
}

tagged! {
    /// The ways to ring one person.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    pub struct Pager;
    /// The creation of the record, or 0 if there is none.
    Since(since: Timestamp),
    Devices(devices: Vec<RingDevice>) = Vec::new(),
    /// The secret code in the address of the calendar feed.
    Calendar(calendar: Option<Packed>) = None,
    SkipsMail(skips_mail: bool) = false,
}

impl Pager {
    pub fn has_counting_device(&self) -> bool {
        self.devices.iter().any(RingDevice::counts)
    }
}

tagged! {
    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    pub struct OnCallSettings;
    PushoverToken(pushover_token: Option<Packed>) = None,
    /// `None` for Pushover's own address.
    PushoverUrl(pushover_url: Option<String>) = None,
    WebhookUrl(webhook_url: Option<Packed>) = None,
    WebhookSecret(webhook_secret: Option<Packed>) = None,
    /// The other ntfy servers that people may name.
    NtfyServers(ntfy_servers: Vec<String>) = Vec::new(),
    WebhookCounts(webhook_counts: bool) = false,
}

impl OnCallSettings {
    /// Whether the webhook counts as a device of each person.
    pub fn has_counting_webhook(&self) -> bool {
        self.webhook_counts && self.webhook_url.is_some()
    }
}

/// A service or an app has accepted a ring, or has refused it for good.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RingDelivery {
    pub user: UserName,
    pub way: RingWay,
    /// `None` for the webhook.
    pub device: Option<RingDeviceId>,
    /// The `AlertRing::id`.
    pub ring: Timestamp,
    pub is_accepted: bool,
}
