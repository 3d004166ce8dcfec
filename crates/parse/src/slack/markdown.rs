//! Finds the Markdown in the messages of bots and webhooks, and converts it.

use crate::markdown::{Sender, converted};
use serde_json::{Map, Value, json};

/// Turns a bot's `markdown` block into a section. Slack also returns other blocks for it.
pub fn convert_block(block: &mut Value) {
    if block["type"] == "markdown"
        && let Some(text) = block["text"].as_str()
    {
        let text = converted(text, Sender::Bot).unwrap_or_else(|| text.to_owned());
        block["type"] = json!("section");
        block["text"] = json!({ "type": "mrkdwn", "text": text });
    }
}

/// Converts the text of a webhook's message, and the texts of its attachments.
pub fn convert(fields: &mut Map<String, Value>, sender: Sender) {
    let convert = |text: &str| converted(text, sender);
    convert_text(fields.get_mut("text"), &convert);
    for attachment in fields.get_mut("attachments").and_then(Value::as_array_mut).into_iter().flatten() {
        convert_attachment(attachment, &convert);
    }
}

/// Converts those texts of an attachment that may have Markdown. A text stays if `convert` returns `None`.
pub fn convert_attachment(attachment: &mut Value, convert: &dyn Fn(&str) -> Option<String>) {
    convert_text(attachment.get_mut("pretext"), convert);
    convert_text(attachment.get_mut("text"), convert);
    for field in attachment.get_mut("fields").and_then(Value::as_array_mut).into_iter().flatten() {
        convert_text(field.get_mut("value"), convert);
    }
}

fn convert_text(value: Option<&mut Value>, convert: &dyn Fn(&str) -> Option<String>) {
    if let Some(Value::String(text)) = value
        && let Some(converted) = convert(text)
    {
        *text = converted;
    }
}
