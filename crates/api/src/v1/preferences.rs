//! The caller's pause, quiet hours, and wish for mails. `GET /v1/session` shows them.

use crate::call::bodies::{malformed, present};
use crate::call::{Answered, Call, Context, JsonBody, Reply, Rights, Spec, parameters};
use crate::error::{ApiError, Code};
use crate::json::accounts::{AttributesJson, QuietHoursJson};
use crate::parse::instants;
use actix_web::http::Method;
use lockstep_chat::{AccountAttribute, Invalid, ReadAccess, SetAccountAttribute};
use serde::Deserialize;
use utoipa::ToSchema;

parameters! {
    /// Changes one of the caller's choices about notifications. The inbox does not depend on them.
    pub(super) struct Change {}
}

/// Send exactly one field. Null removes its value.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PreferencesPatch {
    /// No notification comes before this time.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, format = DateTime)]
    paused_until: Option<Option<String>>,
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<QuietHoursJson>)]
    quiet_hours: Option<Option<QuietHoursJson>>,
    /// Whether missed messages are mailed.
    missed_mail: Option<bool>,
}

impl JsonBody for PreferencesPatch {
    const EXAMPLE: &str = r#"{"quiet_hours": {"from": "22:00", "to": "07:00", "time_zone": "Europe/Berlin"}}"#;
}

impl PreferencesPatch {
    fn attribute(self) -> Result<AccountAttribute, ApiError> {
        let time = |text: String| {
            instants::rfc_3339(&text)
                .ok_or_else(|| Invalid::new("paused_until", "must be a time such as 2027-01-04T09:00:00Z"))
        };
        Ok(match (self.paused_until, self.quiet_hours, self.missed_mail) {
            (Some(until), None, None) => AccountAttribute::PausedUntil(until.map(time).transpose()?),
            (None, Some(hours), None) => AccountAttribute::QuietHours(hours.map(TryInto::try_into).transpose()?),
            (None, None, Some(is_wanted)) => AccountAttribute::MissedMail(Some(is_wanted)),
            _ => return Err(malformed::<Self>("one field at a time")),
        })
    }
}

impl Call for Change {
    const SPEC: Spec = Spec::new("change_preferences", Method::PATCH, "/v1/me/notifications", Rights::All)
        .errors(&[Code::UserNotFound])
        .answer_bytes(0);
    type Body = PreferencesPatch;
    type Answer<'a> = AttributesJson;

    async fn handle(self, context: &Context<'_>, patch: PreferencesPatch) -> Answered<Self> {
        context.write(SetAccountAttribute { user: context.me()?, attribute: patch.attribute()?.into() }).await?;
        let profile = context.read(ReadAccess).await?.profile;
        Reply::of(&profile.map(|profile| AttributesJson::from(&profile.attributes)).unwrap_or_default())
    }
}
