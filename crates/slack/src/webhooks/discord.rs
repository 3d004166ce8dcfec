//! Converts a webhook message from Discord's format to Slack's.
//!
//! Source: Discord's documentation, "Execute Webhook" and "Embed Object".

use serde_json::{Map, Value, json};

/// Renames Discord's fields to Slack's. Existing Slack fields take precedence.
pub fn read(mut fields: Map<String, Value>) -> Map<String, Value> {
    for (theirs, ours) in [("content", "text"), ("avatar_url", "icon_url")] {
        if let Some(value) = fields.remove(theirs) {
            fields.entry(ours).or_insert(value);
        }
    }
    if let Some(Value::Array(embeds)) = fields.remove("embeds") {
        fields.entry("attachments").or_insert_with(|| objects(&embeds).map(attachment).collect());
    }
    fields
}

/// Other items say nothing. Each would become an object, which the limit of a request's tree has not counted.
fn objects(items: &[Value]) -> impl Iterator<Item = &Value> {
    items.iter().filter(|item| item.is_object())
}

fn attachment(embed: &Value) -> Value {
    let field =
        |field: &Value| json!({ "title": field["name"], "value": field["value"], "short": field["inline"] == true });
    json!({
        "title": embed["title"],
        "title_link": embed["url"],
        "text": embed["description"],
        "color": embed["color"].as_u64().map(|color| format!("#{color:06x}")),
        "author_name": embed["author"]["name"],
        "author_link": embed["author"]["url"],
        "fields": embed["fields"].as_array().into_iter().flat_map(|fields| objects(fields)).map(field).collect::<Vec<_>>(),
        "image_url": embed["image"]["url"],
        "footer": embed["footer"]["text"],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_parse::slack::content::Content;
    use lockstep_parse::slack::parameters::Parameters;

    #[test]
    fn a_message_for_discord_is_read_as_its_sender_meant_it() {
        let sent = json!({
            "username": "ci", "content": "Build 7", "avatar_url": "https://x.example/i.png",
            "embeds": [{ "title": "failed", "url": "https://x.example/7", "description": "2 tests", "color": 16_711_680,
                "fields": [{ "name": "branch", "value": "main", "inline": true }], "footer": { "text": "ci" } }],
        });
        let read = Parameters(read(sent.as_object().cloned().expect("an object")));
        let content = Content::of(&read).expect("a text");
        assert_eq!(content.text.as_str(), "Build 7\n*<https://x.example/7|failed>*\n2 tests\n*branch*: main\nci");
    }

    #[test]
    fn an_item_that_is_no_object_does_not_become_one() {
        let sent = json!({ "embeds": [0, 0, { "fields": [0, 0] }] });
        let attachments = &read(sent.as_object().cloned().expect("an object"))["attachments"];
        assert_eq!((attachments.as_array().map(Vec::len), &attachments[0]["fields"]), (Some(1), &json!([])));
    }
}
