//! Checks a person's values against the app's own elements. The errors are sentences for that person.

use super::{Person, list_of, text_of};
use crate::apps::app::App;
use lockstep_chat::slack;
use lockstep_gateway::auth::token_cipher::EncryptedToken;
use lockstep_gateway::error::ApiError;
use lockstep_parse::slack::blocks;
use lockstep_parse::{json_guard, names};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

const TEXT_CHARS_MAX: u64 = 3_000;
const CHOICES_MAX: u64 = 100;

/// An interactive element in its block.
pub(super) struct Control<'a> {
    block: &'a Value,
    element: &'a Value,
}

/// The controls of a view, or of a message and its attachments.
pub(super) fn controls(content: &Value) -> impl Iterator<Item = Control<'_>> {
    blocks::all(list_of(&content["blocks"]), list_of(&content["attachments"])).flat_map(|block| {
        let elements = blocks::controls(block).filter(|element| element["action_id"].is_string());
        elements.map(move |element| Control { block, element })
    })
}

/// Shows that the app has offered an option to this person, in this menu.
#[derive(Serialize, Deserialize)]
struct Offered {
    menu: String,
    option: String,
}

impl EncryptedToken for Offered {
    const PURPOSE: &str = "option";
}

fn require(is_fine: bool, rule: impl Into<String>) -> Result<(), String> {
    if is_fine { Ok(()) } else { Err(rule.into()) }
}

impl<'a> Control<'a> {
    pub(super) fn ids(&self) -> (&'a str, &'a str) {
        (text_of(&self.block["block_id"]), text_of(&self.element["action_id"]))
    }

    fn kind(&self) -> &'a str {
        text_of(&self.element["type"])
    }

    pub(super) fn is_external(&self) -> bool {
        self.kind().ends_with("external_select")
    }

    /// The name of the field that holds the control's value. It ends with `s` for a list. A button has none.
    fn field(&self) -> Option<&'static str> {
        Some(match self.kind() {
            "plain_text_input" | "email_text_input" | "url_text_input" | "number_input" | "rich_text_input" => "value",
            "static_select" | "external_select" | "radio_buttons" | "overflow" => "selected_option",
            "multi_static_select" | "multi_external_select" | "checkboxes" => "selected_options",
            "users_select" => "selected_user",
            "multi_users_select" => "selected_users",
            "channels_select" => "selected_channel",
            "multi_channels_select" => "selected_channels",
            "conversations_select" => "selected_conversation",
            "multi_conversations_select" => "selected_conversations",
            "datepicker" => "selected_date",
            "timepicker" => "selected_time",
            "datetimepicker" => "selected_date_time",
            _ => return None,
        })
    }

    fn own_option(&self, value: &Value) -> Option<Value> {
        let owners = std::iter::once(self.element).chain(list_of(&self.element["option_groups"]));
        let initial = list_of(&self.element["initial_options"]).iter().chain(self.element.get("initial_option"));
        owners
            .flat_map(|owner| list_of(&owner["options"]))
            .chain(initial)
            .find(|option| option["value"] == *value)
            .cloned()
    }

    fn check_number(&self, text: &str) -> Result<(), String> {
        let number = text.parse::<f64>().ok().filter(|number| number.is_finite()).ok_or("Enter a number.")?;
        require(self.element["is_decimal_allowed"] == true || text.parse::<i64>().is_ok(), "Enter a whole number.")?;
        let bound = |name: &str| self.element[name].as_f64().or_else(|| text_of(&self.element[name]).parse().ok());
        let (min, max) = (bound("min_value").unwrap_or(number), bound("max_value").unwrap_or(number));
        require(number >= min, format!("Enter {min} or more."))?;
        require(number <= max, format!("Enter {max} or less."))
    }

    /// Checks a value that is no option.
    fn check(&self, sent: &Value) -> Result<(), String> {
        if self.kind() == "datetimepicker" {
            return require(sent.is_u64(), "Choose a date and a time.");
        }
        let text = sent.as_str().ok_or("Enter a text.")?;
        let length = text.chars().count() as u64;
        let min = self.element["min_length"].as_u64().unwrap_or(0);
        let max = self.element["max_length"].as_u64().filter(|max| *max > 0).unwrap_or(TEXT_CHARS_MAX);
        require(length >= min, format!("Enter at least {min} characters."))?;
        require(length <= max, format!("Enter at most {max} characters."))?;
        let is_user = slack::user_of(text).is_some();
        let is_channel = slack::channel_of(text).is_some();
        match self.kind().trim_start_matches("multi_") {
            "number_input" => self.check_number(text),
            "email_text_input" => require(names::email(text).is_ok(), "Enter an email address."),
            "url_text_input" => {
                let is_web = url::Url::parse(text).is_ok_and(|url| matches!(url.scheme(), "http" | "https"));
                // The parser repairs a URL without slashes or with line breaks. The app gets the text as it is.
                let is_plain = text.split_once(':').is_some_and(|(_, rest)| rest.starts_with("//"))
                    && !text.contains(char::is_control);
                require(is_web && is_plain, "Enter a URL that begins with https:// or http://.")
            }
            "users_select" => require(is_user, "Choose a person."),
            "channels_select" => require(is_channel, "Choose a channel."),
            "conversations_select" => require(is_user || is_channel, "Choose a conversation."),
            "datepicker" => require(length == 10 && jiff::civil::Date::strptime("%F", text).is_ok(), "Choose a date."),
            "timepicker" => {
                require(length == 5 && jiff::civil::Time::strptime("%H:%M", text).is_ok(), "Choose a time.")
            }
            _ => Ok(()),
        }
    }

    /// Its entry in Slack's `state.values`.
    fn entry(&self, field: &str, mut chosen: Vec<Value>) -> Value {
        let rich = |text| {
            let section = json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": text }] });
            json!({ "type": "rich_text", "elements": [section] })
        };
        match self.kind() {
            kind @ "rich_text_input" => json!({ "type": kind, "rich_text_value": chosen.pop().map(rich) }),
            kind if field.ends_with('s') => json!({ "type": kind, field: chosen }),
            kind => json!({ "type": kind, field: chosen.pop() }),
        }
    }
}

impl Person<'_> {
    /// Identifies a menu without its block, because a generated `block_id` can change with an update of the view.
    fn menu(&self, app: &App, control: &Control<'_>) -> String {
        format!("{} {} {}", app.name(), self.user, control.ids().1)
    }

    pub(super) fn with_proof(&self, app: &App, control: &Control<'_>, option: &Value) -> Result<Value, ApiError> {
        let mut proven = option.clone();
        proven["proof"] = json!(
            self.api.token_cipher.encrypt(&Offered { menu: self.menu(app, control), option: option.to_string() })?
        );
        Ok(proven)
    }

    fn option(&self, app: &App, control: &Control<'_>, sent: &Value) -> Option<Value> {
        control.own_option(&sent["value"]).or_else(|| {
            let Offered { menu, option } = self.api.token_cipher.open(sent["proof"].as_str()?)?;
            if control.is_external() && menu == self.menu(app, control) { json_guard::tree(&option) } else { None }
        })
    }

    /// The checked values of a control: none, one, or those of a list.
    fn chosen(&self, app: &App, control: &Control<'_>, field: &str, sent: &Value) -> Result<Vec<Value>, String> {
        let all = if field.ends_with('s') { list_of(&sent[field]) } else { std::slice::from_ref(&sent[field]) };
        let max = control.element["max_selected_items"].as_u64().unwrap_or(CHOICES_MAX).clamp(1, CHOICES_MAX);
        require(all.len() as u64 <= max, format!("Choose at most {max}."))?;
        let mut chosen = Vec::new();
        for one in all.iter().filter(|one| !one.is_null() && one.as_str().is_none_or(|text| !text.trim().is_empty())) {
            let value = match field.starts_with("selected_option") {
                true => self.option(app, control, one).ok_or("Choose one of the options.")?,
                false => control.check(one).map(|()| one.clone())?,
            };
            if !chosen.contains(&value) {
                chosen.push(value);
            }
        }
        Ok(chosen)
    }

    /// The entry of `actions` for this request.
    pub(super) fn action_on(&self, app: &App, control: &Control<'_>) -> Result<Value, String> {
        let mut action = match control.field() {
            Some(field) => control.entry(field, self.chosen(app, control, field, &self.action)?),
            None if control.kind() == "feedback_buttons" => {
                let mut both = ["positive_button", "negative_button"].into_iter().map(|name| &control.element[name]);
                let button =
                    both.find(|button| button["value"] == self.action["value"]).ok_or("Choose one of the buttons.")?;
                json!({ "type": control.kind(), "value": button["value"], "text": button["text"] })
            }
            None => control.element.clone(),
        };
        action["block_id"] = json!(control.ids().0);
        action["action_id"] = json!(control.ids().1);
        Ok(action)
    }

    /// Slack's `state`, and the errors by block. An invalid value counts as empty.
    pub(super) fn state(&self, app: &App, content: &Value) -> (Value, Map<String, Value>) {
        let mut values = json!({});
        let mut errors = Map::new();
        for control in controls(content).filter(|control| control.kind() != "overflow") {
            let (Some(field), (block, action)) = (control.field(), control.ids()) else { continue };
            let is_acted_on = self.action["block_id"] == block && self.action["action_id"] == action;
            let sent = if is_acted_on && self.action.get(field).is_some() {
                &self.action
            } else {
                &self.values[block][action]
            };
            let is_optional = control.block["type"] != "input" || control.block["optional"] == true;
            let chosen = self.chosen(app, &control, field, sent);
            let chosen =
                chosen.and_then(|all| require(is_optional || !all.is_empty(), "Fill in this field.").map(|()| all));
            errors.extend(chosen.as_ref().err().map(|error| (block.to_owned(), json!(error))));
            values[block][action] = control.entry(field, chosen.unwrap_or_default());
        }
        (json!({ "values": values }), errors)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_must_be_right_as_it_is_typed() {
        let element = json!({ "type": "url_text_input" });
        let control = Control { block: &Value::Null, element: &element };
        let typed = ["HTTPS://example.org/a b", "http:example.org", "https://exam\nple.org", "ftp://example.org"];
        assert_eq!(typed.map(|text| control.check(&json!(text)).is_ok()), [true, false, false, false]);
    }
}
