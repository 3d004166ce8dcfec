//! `users.profile.set`: the caller's status and title.

use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_chat::{AccountAttribute, Label, SetAccountAttribute, slack};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

const FIELDS: [&str; 4] = ["status_text", "status_emoji", "status_expiration", "title"];

/// A status is one text, so its emoji stands at the beginning.
fn attributes(profile: &Value) -> Result<Vec<AccountAttribute>, SlackError> {
    let fields = profile.as_object().filter(|fields| fields.keys().all(|name| FIELDS.contains(&name.as_str())));
    fields
        .ok_or_else(|| SlackError::because("invalid_profile", format!("profile: takes only {}", FIELDS.join(", "))))?;
    let mut all = Vec::new();
    let parts = [&profile["status_emoji"], &profile["status_text"]].map(Value::as_str);
    if parts != [None, None] {
        let [emoji, text] = parts.map(Option::unwrap_or_default);
        let emoji = lockstep_text::emoji_of(emoji.trim_matches(':')).unwrap_or_else(|| emoji.to_owned());
        all.push(AccountAttribute::Status(names::line("status_text", Some(&format!("{emoji} {text}")), Label::new)?));
    }
    if let Some(until_s) = profile["status_expiration"].as_u64() {
        let until =
            (until_s > 0).then(|| Timestamp(until_s.saturating_mul(1_000_000)).min(lockstep_chat::TIMESTAMP_MAX));
        all.push(AccountAttribute::StatusUntil(until));
    }
    if let Some(title) = profile["title"].as_str() {
        all.push(AccountAttribute::Title(names::line("title", Some(title), Label::new)?));
    }
    Ok(all)
}

impl SlackRequest<'_> {
    pub async fn set_profile(&self) -> Answer {
        if self.parameters.text("user").is_some_and(|user| user != slack::user_id(self.me.as_str())) {
            return Err(SlackError::because("restricted_action", "this method changes only the caller's own profile"));
        }
        let profile = match self.parameters.json("profile") {
            Some(profile) => profile.unwrap_or_default().into_owned(),
            None => json!({ self.parameters.needed("name")?: self.parameters.text("value").unwrap_or_default() }),
        };
        for attribute in attributes(&profile)? {
            self.write_with_key(None, SetAccountAttribute { user: self.me.clone(), attribute: attribute.into() })
                .await?;
        }
        self.profile().await
    }
}
