//! `chat.startStream`, `chat.appendStream` and `chat.stopStream`: a message that grows by edits.
//!
//! Until the stop, the message's text is the Markdown as it came, because a piece can end inside a link or a style.

use super::content::Content;
use super::markdown::{Sender, convert_block, converted};
use super::parameters::Parameters;
use super::plain::{escaped, shown};
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_api::v1::messages::may_edit;
use lockstep_chat::TEXT_CHARS_MAX;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};
use std::slice::from_ref;

/// The key in the extras of a message that is still growing.
const KEY: &str = "stream";

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Stream {
    /// Until then, the message shows the title of the latest task.
    has_text: bool,
    /// They appear at the stop.
    blocks: Vec<Value>,
}

fn list(parameters: &Parameters, name: &str, wrong: &'static str) -> Result<Vec<Value>, SlackError> {
    Ok(super::content::list(parameters, name, wrong)?.unwrap_or_default())
}

fn text_of(blocks: &[Value]) -> String {
    shown("", blocks, &[])
}

impl Stream {
    /// Refuses wrong blocks at once. Otherwise the stream could never stop.
    fn add_blocks(&mut self, mut more: Vec<Value>) -> Result<(), SlackError> {
        more.iter_mut().for_each(convert_block);
        self.blocks.extend(more);
        let alone =
            Parameters(Map::from_iter([("text".to_owned(), "…".into()), ("blocks".to_owned(), json!(self.blocks))]));
        Content::of(&alone)?.require_whole(&alone)
    }

    /// Returns the message's text with the pieces of this request.
    fn add(&mut self, old: &str, sent: &Parameters) -> Result<String, SlackError> {
        let (mut text, mut title) =
            if self.has_text { (old.to_owned(), String::new()) } else { (String::new(), old.to_owned()) };
        text += sent.text("markdown_text").unwrap_or_default();
        for chunk in list(sent, "chunks", "invalid_chunks")? {
            match (chunk["type"].as_str(), chunk["text"].as_str(), chunk["title"].as_str()) {
                (Some("markdown_text"), Some(more), _) => text += more,
                (Some("task_update" | "plan_update"), _, Some(new)) if !new.trim().is_empty() => title = escaped(new),
                (Some("blocks"), ..) => self.add_blocks(chunk["blocks"].as_array().cloned().unwrap_or_default())?,
                _ => {}
            }
        }
        self.has_text = !text.trim().is_empty();
        Ok(if self.has_text { text } else { title })
    }

    fn grown(mut self, old: &str, mut extras: Map<String, Value>, sent: &Parameters) -> Result<Content, SlackError> {
        let mut fields = sent.0.clone();
        fields.insert("text".to_owned(), self.add(old, sent)?.into());
        fields.retain(|name, _| name != "blocks" && name != "attachments");
        extras.insert(KEY.to_owned(), json!(self));
        Content::changed(&Parameters(fields), old, extras)
    }

    fn stopped(mut self, old: &str, extras: Map<String, Value>, sent: &Parameters) -> Result<Content, SlackError> {
        let text = self.add(old, sent)?;
        let text = converted(&text, Sender::Bot).filter(|text| text.chars().count() <= TEXT_CHARS_MAX).unwrap_or(text);
        self.add_blocks(list(sent, "blocks", "invalid_blocks_format")?)?;
        let with = |text: &str, blocks: &[Value]| {
            let mut fields = Parameters(sent.0.clone());
            fields.0.extend([("text".to_owned(), text.into()), ("blocks".to_owned(), blocks.into())]);
            Content::changed(&fields, old, extras.clone())
        };
        let (controls, texts): (Vec<_>, Vec<_>) =
            self.blocks.iter().cloned().partition(|one| text_of(from_ref(one)).is_empty());
        if !self.has_text || texts.is_empty() {
            return with(&text, &self.blocks);
        }
        // Blocks with a text replace the message's text, so the answer becomes a block, too.
        match with(
            &text,
            &[&[json!({ "type": "section", "text": { "type": "mrkdwn", "text": text } })], &self.blocks[..]].concat(),
        ) {
            Ok(whole) if whole.has_blocks() => Ok(whole),
            // A long answer does not fit into the extras. The text has room for the words of the blocks.
            _ => with(&format!("{text}\n{}", text_of(&texts)), &controls).or_else(|_| with(&text, &controls)),
        }
    }
}

impl SlackRequest<'_> {
    pub async fn start_stream(&self) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        self.post_with(async || Stream::default().grown("…", Map::new(), &self.parameters)).await
    }

    pub async fn continue_stream(&self, is_last: bool) -> Answer {
        let change = async |old: &str, mut extras: Map<String, Value>| {
            let ended =
                || SlackError::because("message_not_in_streaming_state", "call chat.startStream for a new message");
            let stream: Stream =
                extras.remove(KEY).and_then(|kept| serde_json::from_value(kept).ok()).ok_or_else(ended)?;
            if is_last {
                stream.stopped(old, extras, &self.parameters)
            } else {
                stream.grown(old, extras, &self.parameters)
            }
        };
        self.edit_with(change)
            .await
            .map_err(|refused| refused.replace_code("cant_update_message", "message_not_owned_by_app"))
    }
}
