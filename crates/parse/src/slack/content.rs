//! Splits a program's post into a text for people and extras for programs.
//!
//! The extras hold the blocks and attachments, with ids for their controls. They also hold the original text if people
//! see a different one. So programs get back what they sent.
//! If the extras would exceed 32 KiB, these three fields are dropped.

use super::Rejected;
use super::blocks::{self, has_known_type};
use super::parameters::Parameters;
use super::plain::{labels, shown, with_strings};
use crate::json_guard;
use crate::post_options;
use lockstep_chat::{Extras, Mentions, TEXT_CHARS_MAX, Text};
use serde_json::{Map, Value, json};
use std::borrow::Cow;

const BLOCKS_MAX: usize = 50;
const ATTACHMENTS_MAX: usize = 100;
/// Extras of thousands of tiny objects are left out, because each reader would pay for their tree. Real blocks fit.
const EXTRAS_TREE_BYTES_MAX: usize = 1 << 20;
/// The mark at the end of a webhook's text that was cut.
const CUT: &str = " […]";

#[derive(Debug, PartialEq, Eq)]
pub struct Content {
    pub text: Text,
    pub extras: Option<Extras>,
}

/// A parameter that holds a list. None if the caller omits it.
pub fn list(parameters: &Parameters, name: &str, wrong: &'static str) -> Result<Option<Vec<Value>>, Rejected> {
    match parameters.json(name).map(|value| value.map(Cow::into_owned)) {
        None => Ok(None),
        Some(Some(Value::Array(all))) => Ok(Some(all)),
        Some(_) => Err(Rejected::because(wrong, format!("{name}: must be a list in JSON"))),
    }
}

fn list_in<'v>(extras: &'v Map<String, Value>, name: &str) -> &'v [Value] {
    extras.get(name).and_then(Value::as_array).map_or(&[][..], Vec::as_slice)
}

/// The first 40,000 characters of the text.
fn cut(text: &str) -> &str {
    text.char_indices().nth(TEXT_CHARS_MAX).map_or(text, |(end, _)| &text[..end])
}

/// The text for people. Slack takes the mentions from `text`, also where blocks replace it. So a `text` that mentions
/// further users stands above the blocks. So does the `text` beside a block that people cannot see.
fn for_people(text: &str, blocks: &[Value], attachments: &[Value]) -> String {
    let readable = |all: &[Value]| all.iter().map(|one| with_strings("", one)).collect::<Vec<_>>();
    let shown = shown(text, &readable(blocks), &readable(attachments));
    if shown.trim().is_empty() {
        return labels(blocks::all(blocks, attachments));
    }
    let is_whole = !blocks.iter().any(blocks::is_only_kept) || shown.starts_with(text);
    if is_whole && Mentions::of(&shown).includes(&Mentions::of(text)) { shown } else { format!("{text}\n{shown}") }
}

impl Content {
    /// The content of a new message.
    pub fn of(parameters: &Parameters) -> Result<Self, Rejected> {
        Self::changed(parameters, "", Map::new())
    }

    /// False if there were none, or if they were too large.
    pub fn has_blocks(&self) -> bool {
        self.extras.as_ref().is_some_and(|extras| !blocks::lists(&mut current(extras, self.text.as_str())).is_empty())
    }

    /// Refuses a message that has lost its controls because of its size. Its app would wait for a click in vain.
    pub fn require_whole(&self, sent: &Parameters) -> Result<(), Rejected> {
        let [blocks, attachments] =
            ["blocks", "attachments"].map(|name| list(sent, name, "").ok().flatten().unwrap_or_default());
        let has_controls =
            blocks::all(&blocks, &attachments).flat_map(blocks::controls).any(|one| one["url"].is_null());
        if has_controls && !self.has_blocks() {
            let reason = "blocks with buttons or menus have at most 32 KiB and 1,500 objects; split the message";
            return Err(Rejected::because("msg_blocks_too_long", reason));
        }
        Ok(())
    }

    /// Like `of`, but cuts a text that is too long. Senders of alerts do not retry a refusal.
    pub fn of_webhook(parameters: &Parameters) -> Result<Self, Rejected> {
        let mut fitting = Parameters(parameters.0.clone());
        for name in ["text", "markdown_text"] {
            if let Some(text) = parameters.text(name).filter(|text| cut(text).len() < text.len()) {
                let kept = text.chars().take(TEXT_CHARS_MAX - CUT.chars().count());
                fitting.0.insert(name.to_owned(), kept.chain(CUT.chars()).collect::<String>().into());
            }
        }
        Self::of(&fitting)
    }

    /// The content of a message after an edit. Omitted fields keep their values, but a new text without blocks removes
    /// the old blocks. Likewise, new blocks without a text remove the old text.
    pub fn changed(parameters: &Parameters, old: &str, mut extras: Map<String, Value>) -> Result<Self, Rejected> {
        let given = parameters.text("text").or(parameters.text("markdown_text"));
        let blocks = list(parameters, "blocks", "invalid_blocks_format")?;
        let attachments = list(parameters, "attachments", "invalid_attachments")?;
        let text = match (given, &blocks, extras.remove("text")) {
            (Some(text), ..) => text.to_owned(),
            (None, Some(_), _) => String::new(),
            (None, None, Some(Value::String(text))) => text,
            (None, None, _) => old.to_owned(),
        };
        if cut(&text).len() < text.len() {
            return Err(Rejected::because("msg_too_long", format!("a text has at most {TEXT_CHARS_MAX} characters")));
        }
        if given.is_some() || blocks.is_some() {
            extras.insert("blocks".to_owned(), blocks.unwrap_or_default().into());
        }
        extras.extend(attachments.map(|all| ("attachments".to_owned(), all.into())));
        extras.extend(beside_text(parameters));
        prepare_blocks(&mut extras);
        let blocks = list_in(&extras, "blocks");
        let attachments = list_in(&extras, "attachments");
        if blocks.len() > BLOCKS_MAX || !blocks.iter().all(has_known_type) {
            let reason = format!("blocks: at most {BLOCKS_MAX}, each an object with a `type`");
            return Err(Rejected::because("invalid_blocks", reason));
        }
        if attachments.len() > ATTACHMENTS_MAX {
            return Err(Rejected::because("too_many_attachments", format!("at most {ATTACHMENTS_MAX}")));
        }
        let shown = for_people(&text, blocks, attachments);
        let shown = Text::new(cut(&shown)).ok().filter(|shown| !shown.as_str().trim().is_empty());
        let shown = shown.ok_or_else(|| Rejected::because("no_text", "send a text, or blocks that have one"))?;
        extras.retain(|_, value| value.as_array().is_none_or(|all| !all.is_empty()));
        if shown.as_str() != text {
            extras.insert("text".to_owned(), text.into());
        }
        // Senders of alerts do not retry a refusal. So long blocks and attachments are kept as their text alone.
        let extras = packed(&extras).or_else(|_| {
            extras.retain(|name, _| !CONTENT.contains(&name.as_str()));
            packed(&extras)
        })?;
        Ok(Self { text: shown, extras })
    }
}

/// Drops the blocks of unknown types, and gives ids to those that people can click.
fn prepare_blocks(extras: &mut Map<String, Value>) {
    let mut lists = blocks::lists(extras);
    for list in &mut lists {
        list.retain(|block| has_known_type(block) || !block["type"].is_string());
    }
    blocks::add_ids(lists.into_iter().flatten().filter(|block| blocks::controls(block).next().is_some()));
}

/// The small extras: the displayed name and icon, the metadata, and the client's message id.
fn beside_text(parameters: &Parameters) -> Map<String, Value> {
    let mut all = Map::new();
    for name in ["username", "client_msg_id"] {
        all.extend(parameters.text(name).map(|text| (name.to_owned(), text.into())));
    }
    let emoji = parameters.text("icon_emoji").map(|emoji| json!({ "emoji": emoji }));
    let icons = emoji.or(parameters.text("icon_url").map(|address| json!({ "image_48": address })));
    all.extend(icons.map(|icons| ("icons".to_owned(), icons)));
    let metadata = parameters.json("metadata").flatten().filter(|metadata| metadata.is_object());
    all.extend(metadata.map(|metadata| ("metadata".to_owned(), metadata.into_owned())));
    all
}

/// The fields of the extras from which the text is made.
const CONTENT: [&str; 3] = ["text", "blocks", "attachments"];

/// The extras of a message, for Slack's clients and for the export. Their text, blocks and attachments are dropped
/// unless they give the stored text. A post through `/v1` can hold any extras, and an edit can make them stale.
pub fn current(extras: &Extras, text: &str) -> Map<String, Value> {
    if json_guard::tree_bytes(extras.as_str()) > EXTRAS_TREE_BYTES_MAX || json_guard::has_reserved_key(extras.as_str())
    {
        return Map::new();
    }
    let mut extras: Map<String, Value> = serde_json::from_str(extras.as_str()).unwrap_or_default();
    let sent = extras.get("text").and_then(Value::as_str).unwrap_or(text);
    let blocks = list_in(&extras, "blocks");
    let attachments = list_in(&extras, "attachments");
    // Release 0.2.0 stored the result of `shown`.
    let gives_text =
        cut(&shown(sent, blocks, attachments)) == text || cut(&for_people(sent, blocks, attachments)) == text;
    if !gives_text || !blocks.iter().all(has_known_type) {
        extras.retain(|name, _| !CONTENT.contains(&name.as_str()));
    }
    if let Some(Value::Array(attachments)) = extras.get_mut("attachments") {
        attachments.retain(Value::is_object);
    }
    extras
}

pub fn packed(extras: &Map<String, Value>) -> Result<Option<Extras>, Rejected> {
    if extras.is_empty() {
        return Ok(None);
    }
    let packed = post_options::extras(&serde_json::to_string(extras).unwrap_or_default());
    let too_long =
        |_| Rejected::because("msg_too_long", "metadata, together with the blocks of a stream, has at most 32 KiB");
    packed.map(Some).map_err(too_long)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_extras_with_a_reserved_key_are_not_parsed() {
        let extras = Extras::new(r#"{"a":{"$serde_json::private::RawValue":"1"}}"#).expect("extras");
        assert_eq!(current(&extras, "hi"), Map::new());
    }

    fn parameters(json: &Value) -> Parameters {
        Parameters::of_json(&json.to_string()).expect("an object")
    }

    fn read(content: &Content) -> (String, Value) {
        let extras = content.extras.as_ref().map(|extras| serde_json::from_str(extras.as_str()).expect("JSON"));
        (content.text.to_string(), extras.unwrap_or_default())
    }

    #[test]
    fn a_plain_text_has_no_extras_and_blocks_come_back_as_they_came() {
        let plain = Content::of(&parameters(&json!({ "text": "hi", "mrkdwn": true, "blocks": "" }))).expect("a text");
        assert_eq!(read(&plain), ("hi".to_owned(), Value::Null));
        let blocks = json!([{ "type": "section", "text": { "type": "mrkdwn", "text": "*live*" }, "block_id": "b1" }]);
        for sent in [blocks.clone(), json!(blocks.to_string())] {
            let given = json!({ "text": "for notices", "blocks": sent, "username": "ci", "icon_emoji": ":ship:" });
            let content = Content::of(&parameters(&given)).expect("a text");
            let extras =
                json!({ "blocks": blocks, "username": "ci", "icons": { "emoji": ":ship:" }, "text": "for notices" });
            assert_eq!(read(&content), ("*live*".to_owned(), extras));
        }
    }

    #[test]
    fn the_text_null_is_no_list() {
        let content = Content::of(&parameters(&json!({ "text": "null", "blocks": "null", "attachments": "null" })));
        assert_eq!(content.expect("a text").text.as_str(), "null");
    }

    #[test]
    fn invalid_content_is_refused_with_slacks_codes() {
        for (given, code) in [
            (json!({}), "no_text"),
            (json!({ "text": " " }), "no_text"),
            (json!({ "blocks": [{ "type": "divider" }], "text": "x".repeat(40_001) }), "msg_too_long"),
            (json!({ "text": "x", "blocks": "[" }), "invalid_blocks_format"),
            (json!({ "text": "x", "blocks": [{ "text": "no type" }] }), "invalid_blocks"),
            (json!({ "text": "x", "blocks": [7] }), "invalid_blocks"),
            (json!({ "text": "x", "attachments": vec![json!({}); 101] }), "too_many_attachments"),
            (json!({ "text": "x", "metadata": { "event_type": "x".repeat(33_000) } }), "msg_too_long"),
        ] {
            assert_eq!(Content::of(&parameters(&given)).expect_err("refused").code, code);
        }
    }

    #[test]
    fn a_text_that_calls_more_people_stands_above_its_blocks() {
        let cases = [
            ("<!channel>", "x", true),
            ("<!here>", "x", true),
            ("<!channel>", "<!here>", true),
            ("<!here>", "<!channel>", false),
        ];
        for (text, block, is_kept) in cases {
            let shown =
                for_people(text, &[json!({ "type": "section", "text": { "type": "mrkdwn", "text": block } })], &[]);
            assert_eq!(shown.starts_with(text), is_kept, "{shown}");
        }
    }

    #[test]
    fn an_edit_keeps_omitted_fields() {
        let old = json!({ "attachments": [{ "text": "below" }], "blocks": [{ "type": "divider" }], "text": "old" });
        let edit = |given: Value| {
            let extras = old.as_object().cloned().expect("an object");
            read(&Content::changed(&parameters(&given), "———\nbelow", extras).expect("a text"))
        };
        let (text, extras) = edit(json!({ "text": "new" }));
        assert_eq!((text.as_str(), &extras["text"]), ("new\nbelow", &json!("new")));
        assert_eq!((&extras["blocks"], &extras["attachments"]), (&Value::Null, &old["attachments"]));
        assert_eq!(
            edit(json!({ "attachments": [] })),
            ("———".to_owned(), json!({ "blocks": old["blocks"], "text": "old" }))
        );
        let section = json!([{ "type": "section", "text": "x" }]);
        assert_eq!(edit(json!({ "blocks": section })).0, "x\nbelow");
    }
}
