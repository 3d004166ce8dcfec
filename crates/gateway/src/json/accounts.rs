//! The JSON of an account's attributes.

use crate::json::Instant;
use crate::json::quiet::{QuietDaysJson, QuietHoursJson};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AccountAttributes, AccountKind, Label, PictureId, Reach};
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

/// An account's access scope. `team` sees all public channels. An app that is `invited`, and a `guest`, see only their
/// own conversations.
///
/// Anything outside the scope gets the same error as something that does not exist.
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
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = AccountAttributes)]
pub struct AttributesJson {
    /// An account without a kind is a person's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<KindJson>,
    /// The path of the profile picture. A new picture has a new path.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    /// A short text beside the name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<String>,
    /// When the status expires. After that, both fields are left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status_until: Option<Instant>,
    /// A job title.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Such as `Europe/Berlin`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_zone: Option<String>,
    /// The access scope. An account without it has access to the whole team.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reach: Option<ReachJson>,
    /// When the access of a guest expires, or has expired.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_at: Option<Instant>,
    /// Only the user sees this field and the following ones. The time may have passed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub paused_until: Option<Instant>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_hours: Option<QuietHoursJson>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet_days: Option<QuietDaysJson>,
    /// A message with one of these words counts like a mention.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keywords: Option<Vec<String>>,
    /// The confirmed email address.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// The email address that waits for its confirmation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new_email: Option<String>,
    /// Whether missed messages are sent by email. The default is true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missed_mail: Option<bool>,
    /// The language that the user has chosen, such as `de`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub language: Option<String>,
    /// The language of pushes and emails, if the user has chosen none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub browser_language: Option<String>,
}

pub fn picture_path(id: PictureId) -> String {
    format!("/v1/pictures/{id}")
}

impl From<&AccountAttributes> for AttributesJson {
    fn from(attributes: &AccountAttributes) -> Self {
        let AccountAttributes {
            kind,
            picture,
            status: _,
            paused_until,
            quiet_hours,
            email,
            new_email,
            missed_mail,
            reach,
            ends_at,
            signed_on_at: _,
            refuses_guests: _,
            reads_no_messages: _,
            status_until,
            title,
            time_zone,
            keywords,
            quiet_days,
            language,
            browser_language,
        } = attributes;
        let status = attributes.status_at(now());
        let kind = kind.map(|kind| match kind {
            AccountKind::Person => KindJson::Person,
            AccountKind::Bot => KindJson::Bot,
        });
        Self {
            kind,
            picture: picture.map(picture_path),
            status: status.map(Label::to_string),
            status_until: status.and(*status_until).map(Instant),
            title: title.as_ref().map(Label::to_string),
            time_zone: time_zone.as_ref().map(Label::to_string),
            quiet_days: quiet_days.as_ref().map(QuietDaysJson::from),
            keywords: keywords.as_ref().map(|all| all.iter().map(Label::to_string).collect()),
            reach: reach.map(Into::into),
            ends_at: ends_at.map(Instant),
            paused_until: paused_until.map(Instant),
            quiet_hours: quiet_hours.as_ref().map(QuietHoursJson::from),
            email: email.as_ref().map(ToString::to_string),
            new_email: new_email.as_ref().map(ToString::to_string),
            missed_mail: *missed_mail,
            language: language.as_ref().map(Label::to_string),
            browser_language: browser_language.as_ref().map(Label::to_string),
        }
    }
}
