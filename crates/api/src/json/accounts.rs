//! The JSON of an account's attributes.

use crate::json::Instant;
use jiff::tz::TimeZone;
use lockstep_chat::{AccountAttributes, AccountKind, Invalid, Label, QuietHours, Reach};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Clone, Copy, Debug, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = AccountKind)]
pub enum KindJson {
    Person,
    Bot,
}

impl From<KindJson> for AccountKind {
    fn from(kind: KindJson) -> Self {
        match kind {
            KindJson::Person => Self::Person,
            KindJson::Bot => Self::Bot,
        }
    }
}

/// `team` sees all public channels. An app that is `invited`, and a `guest`, see only their own conversations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = Reach)]
pub enum ReachJson {
    Team,
    Invited,
    Guest,
}

impl From<Reach> for ReachJson {
    fn from(reach: Reach) -> Self {
        match reach {
            Reach::Team => Self::Team,
            Reach::Invited => Self::Invited,
            Reach::Guest => Self::Guest,
        }
    }
}

/// Each attribute is left out unless it is set.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = AccountAttributes)]
pub struct AttributesJson {
    /// An account without a kind is a person's.
    #[serde(skip_serializing_if = "Option::is_none")]
    kind: Option<KindJson>,
    /// The path of the profile picture. A new picture has a new path.
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
    /// A short text beside the name.
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<String>,
    /// An account without it reaches the whole team.
    #[serde(skip_serializing_if = "Option::is_none")]
    reach: Option<ReachJson>,
    /// When the access of a guest ends, or has ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_at: Option<Instant>,
    /// Only the user sees this field and the following ones. The time may have passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    paused_until: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    quiet_hours: Option<QuietHoursJson>,
    /// The confirmed address.
    #[serde(skip_serializing_if = "Option::is_none")]
    email: Option<String>,
    /// The address that waits for its confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    new_email: Option<String>,
    /// Whether missed messages are mailed. The default is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) missed_mail: Option<bool>,
}

/// The hours of each day without notifications. They may span midnight.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = QuietHours)]
pub struct QuietHoursJson {
    /// Such as `22:00`.
    from: String,
    to: String,
    /// Such as `Europe/Berlin`.
    time_zone: String,
}

impl From<&QuietHours> for QuietHoursJson {
    fn from(QuietHours { from, to, zone }: &QuietHours) -> Self {
        let [from, to] = [from, to].map(|minutes| format!("{:02}:{:02}", minutes / 60, minutes % 60));
        Self { from, to, time_zone: zone.to_string() }
    }
}

impl TryFrom<QuietHoursJson> for QuietHours {
    type Error = Invalid;

    fn try_from(QuietHoursJson { from, to, time_zone }: QuietHoursJson) -> Result<Self, Invalid> {
        let minutes = |text: &str| {
            let (hour, minute) = text.trim().split_once(':')?;
            let (hour, minute): (u16, u16) = (hour.parse().ok()?, minute.parse().ok()?);
            (minute < 60 && (hour < 24 || (hour, minute) == (24, 0))).then(|| hour % 24 * 60 + minute)
        };
        let times = minutes(&from).zip(minutes(&to)).filter(|(from, to)| from != to);
        let (from, to) =
            times.ok_or_else(|| Invalid::new("quiet_hours", "needs two different times, such as 22:00 and 07:00"))?;
        let zone = TimeZone::get(time_zone.trim()).ok().and_then(|zone| Label::new(zone.iana_name()?).ok());
        Ok(Self {
            from,
            to,
            zone: zone.ok_or_else(|| Invalid::new("time_zone", "must be a name such as Europe/Berlin"))?,
        })
    }
}

pub fn picture_path(id: Timestamp) -> String {
    format!("/v1/pictures/{id}")
}

impl From<&AccountAttributes> for AttributesJson {
    fn from(attributes: &AccountAttributes) -> Self {
        let AccountAttributes {
            kind,
            picture,
            status,
            paused_until,
            quiet_hours,
            email,
            new_email,
            missed_mail,
            reach,
            ends_at,
            signed_on_at: _,
        } = attributes;
        let kind = kind.map(|kind| match kind {
            AccountKind::Person => KindJson::Person,
            AccountKind::Bot => KindJson::Bot,
        });
        Self {
            kind,
            picture: picture.map(picture_path),
            status: status.as_ref().map(Label::to_string),
            reach: reach.map(Into::into),
            ends_at: ends_at.map(Instant),
            paused_until: paused_until.map(Instant),
            quiet_hours: quiet_hours.as_ref().map(QuietHoursJson::from),
            email: email.as_ref().map(ToString::to_string),
            new_email: new_email.as_ref().map(ToString::to_string),
            missed_mail: *missed_mail,
        }
    }
}
