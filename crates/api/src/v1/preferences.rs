//! The caller's notification pause, quiet hours, keywords, language and email preference. `GET /v1/session` shows them.

use actix_web::http::Method;
use lockstep_chat::{AccountAttribute, Invalid, KEYWORDS_MAX, Label, ReadAccess, SetAccountAttribute};
use lockstep_gateway::endpoint::bodies::{only_one, present};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::accounts::AttributesJson;
use lockstep_gateway::json::quiet::{QuietDaysJson, QuietHoursJson};
use lockstep_gateway::languages::Languages;
use lockstep_parse::instants;
use serde::Deserialize;
use utoipa::ToSchema;

parameters! {
    /// Changes one of the caller's choices about notifications. Of these, only keywords change the inbox.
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
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<QuietDaysJson>)]
    quiet_days: Option<Option<QuietDaysJson>>,
    /// Up to 50 words or phrases of 2 to 80 characters. They match whole words, ignoring case and accents. Their inbox
    /// items arrive shortly after the post, and not for edits or in muted channels. One message reaches at most 1,000
    /// people through keywords.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<Vec<String>>)]
    keywords: Option<Option<Vec<String>>>,
    /// Whether missed messages are sent by email.
    missed_mail: Option<bool>,
    /// The language of the web app, of pushes and of emails, such as `de`.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>)]
    language: Option<Option<String>>,
    /// The language of push notifications and emails while `language` is not set. The web app sends it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>)]
    browser_language: Option<Option<String>>,
}

impl JsonBody for PreferencesPatch {
    const EXAMPLE: &str = r#"{"quiet_hours": {"from": "22:00", "to": "07:00", "time_zone": "Europe/Berlin"}}"#;
}

fn keywords(typed: Option<Vec<String>>) -> Result<Option<Vec<Label>>, Invalid> {
    let typed = typed.unwrap_or_default();
    let word = |text: &String| Label::new(text.trim()).ok().filter(|word| word.as_str().chars().count() > 1);
    let all = typed.iter().map(word).collect::<Option<Vec<_>>>().filter(|all| all.len() <= KEYWORDS_MAX);
    let all =
        all.ok_or_else(|| Invalid::new("keywords", "has at most 50 words, each of 2 to 80 characters on one line"))?;
    Ok((!all.is_empty()).then_some(all))
}

impl PreferencesPatch {
    fn attribute(self, languages: &Languages) -> Result<AccountAttribute, ApiError> {
        let time = |text: Option<String>| text.map(|text| instants::of_field("paused_until", &text)).transpose();
        let tag = |field, tag: Option<String>| tag.map(|tag| languages.tag(field, &tag)).transpose();
        Ok(only_one::<Self, _>([
            self.paused_until.map(|until| time(until).map(AccountAttribute::PausedUntil)),
            self.quiet_hours.map(|hours| hours.map(TryInto::try_into).transpose().map(AccountAttribute::QuietHours)),
            self.quiet_days.map(|days| days.map(TryInto::try_into).transpose().map(AccountAttribute::QuietDays)),
            self.keywords.map(|words| keywords(words).map(AccountAttribute::Keywords)),
            self.missed_mail.map(|is_wanted| Ok(AccountAttribute::MissedMail(Some(is_wanted)))),
            self.language.map(|sent| tag("language", sent).map(AccountAttribute::Language)),
            self.browser_language.map(|sent| tag("browser_language", sent).map(AccountAttribute::BrowserLanguage)),
        ])??)
    }
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_preferences", Method::PATCH, "/v1/me/notifications", Rights::All)
        .errors(&[Code::UserNotFound])
        .answer_bytes(0);
    type Body = PreferencesPatch;
    type Answer<'a> = AttributesJson;

    async fn handle(self, context: &Context<'_>, patch: PreferencesPatch) -> Answered<Self> {
        let attribute = patch.attribute(&context.api.outgoing.languages)?.into();
        context.write(SetAccountAttribute { user: context.me()?, attribute }).await?;
        let profile = context.read(ReadAccess).await?.profile;
        Reply::of(&profile.map(|profile| AttributesJson::from(&profile.attributes)).unwrap_or_default())
    }
}
