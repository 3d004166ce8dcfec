//! `chat.startStream`, `chat.appendStream` and `chat.stopStream`: a message that grows in chunks.
//!
//! Until the stop, the message's text is the Markdown as it came, because a chunk can end inside a link or a style. At
//! `chat.stopStream`, the Markdown becomes Slack's markup and the blocks appear. Beside a text of more than about 16
//! KiB, blocks become lines of text and lose their buttons. After a user has stopped the stream, a chunk gets
//! `stopped_by_user`.

use super::chat::extras_of;
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_chat::{
    AddPiece, AgentRefusal, ExtrasEdit, FinishMessage, Growing, Label, NO_TEXT_YET, NotedMessage, PostPart, Refusal,
    StreamEnd, TextPiece, growing, slack, stream_end,
};
use lockstep_gateway::actions::messages::may_edit;
use lockstep_gateway::error::ServiceError;
use lockstep_parse::slack::content::{Content, packed};
use lockstep_parse::slack::markdown::convert_block;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_parse::slack::plain::shown;
use lockstep_parse::{markdown, names};
use serde_json::{Map, Value, json};
use std::slice::from_ref;

/// The key in the extras under which the blocks wait for the stop.
const KEY: &str = "stream";

/// The content that one request adds.
#[derive(Default)]
struct Added {
    text: String,
    /// The title of the task that runs.
    status: Option<Option<Label>>,
    blocks: Vec<Value>,
}

fn list(parameters: &Parameters, name: &str, wrong: &'static str) -> Result<Vec<Value>, SlackError> {
    Ok(lockstep_parse::slack::content::list(parameters, name, wrong)?.unwrap_or_default())
}

fn text_of(blocks: &[Value]) -> String {
    shown("", blocks, &[])
}

/// Refuses wrong blocks at once. Otherwise the stream could never stop.
fn joined(mut blocks: Vec<Value>, mut more: Vec<Value>) -> Result<Vec<Value>, SlackError> {
    more.iter_mut().for_each(convert_block);
    blocks.extend(more);
    let alone = Parameters(Map::from_iter([("text".to_owned(), "…".into()), ("blocks".to_owned(), json!(blocks))]));
    Ok(Content::of(&alone)?.require_whole(&alone).map(|()| blocks)?)
}

impl Added {
    fn of(sent: &Parameters) -> Result<Self, SlackError> {
        let mut added = Self { text: sent.text("markdown_text").unwrap_or_default().to_owned(), ..Self::default() };
        for chunk in list(sent, "chunks", "invalid_chunks")? {
            match (chunk["type"].as_str(), chunk["text"].as_str(), chunk["title"].as_str()) {
                (Some("markdown_text"), Some(more), _) => added.text += more,
                (Some("task_update" | "plan_update"), _, Some(title)) => {
                    let is_complete = chunk["status"] == "complete";
                    added.status = Some(if is_complete { None } else { names::status(title) });
                }
                (Some("blocks"), ..) => added.blocks.extend(chunk["blocks"].as_array().cloned().unwrap_or_default()),
                _ => {}
            }
        }
        Ok(added)
    }

    fn behind(&self, old: &str) -> String {
        let text = [if old == NO_TEXT_YET { "" } else { old }, &self.text].concat();
        if text.trim().is_empty() { NO_TEXT_YET.to_owned() } else { text }
    }

    /// Takes the waiting blocks out of the extras, and adds those of the request.
    fn all_blocks(&self, extras: &mut Map<String, Value>) -> Result<Vec<Value>, SlackError> {
        let waiting =
            extras.remove(KEY).and_then(|mut kept| serde_json::from_value(kept.get_mut("blocks")?.take()).ok());
        joined(waiting.unwrap_or_default(), self.blocks.clone())
    }

    /// The content of the message at the start of its stream.
    fn begun(&self, sent: &Parameters) -> Result<Content, SlackError> {
        let mut fields = sent.0.clone();
        fields.insert("text".to_owned(), self.behind(NO_TEXT_YET).into());
        fields.retain(|name, _| name != "blocks" && name != "attachments");

        let mut extras = Map::new();
        let blocks = self.all_blocks(&mut extras)?;
        if !blocks.is_empty() {
            extras.insert(KEY.to_owned(), json!({ "blocks": blocks }));
        }
        Ok(Content::changed(&Parameters(fields), NO_TEXT_YET, extras)?)
    }

    fn stopped(&self, old: &NotedMessage, sent: &Parameters) -> Result<Content, SlackError> {
        let mut extras = extras_of(old);
        let blocks = joined(self.all_blocks(&mut extras)?, list(sent, "blocks", "invalid_blocks_format")?)?;
        let raw = self.behind(old.message.text.as_str());
        let task =
            if raw == NO_TEXT_YET { growing(&old.notes).and_then(|growing| growing.status.as_ref()) } else { None };
        let text = task.map_or_else(
            || markdown::text_of(&raw).map_or(raw.clone(), |text| text.to_string()),
            |task| markdown::escaped(task.as_str()),
        );
        let with = |text: &str, blocks: &[Value]| {
            let mut fields = Parameters(sent.0.clone());
            fields.0.extend([("text".to_owned(), text.into()), ("blocks".to_owned(), blocks.into())]);
            Content::changed(&fields, "", extras.clone())
        };
        let (controls, texts): (Vec<_>, Vec<_>) =
            blocks.iter().cloned().partition(|one| text_of(from_ref(one)).is_empty());
        if raw == NO_TEXT_YET || texts.is_empty() {
            return Ok(with(&text, &blocks)?);
        }
        // Blocks with a text replace the message's text, so the response becomes a block, too.
        let section = json!({ "type": "section", "text": { "type": "mrkdwn", "text": text } });
        match with(&text, &[&[section], &blocks[..]].concat()) {
            Ok(whole) if whole.has_blocks() => Ok(whole),
            // A long answer does not fit into the extras. The blocks' words are then appended to the text, if they fit.
            _ => Ok(with(&format!("{text}\n{}", text_of(&texts)), &controls).or_else(|_| with(&text, &controls))?),
        }
    }
}

fn require_streaming(noted: &NotedMessage) -> Result<&Growing, SlackError> {
    let end = stream_end(&noted.notes);
    if let (Some(growing), None) = (growing(&noted.notes), &end) {
        return Ok(growing);
    }

    let refusal = match end {
        Some(StreamEnd::StoppedBy(user)) => AgentRefusal::Stopped(user.clone()),
        Some(StreamEnd::Finished | StreamEnd::Abandoned) | None => AgentRefusal::NotGrowing(noted.message.id),
    };
    Err(ServiceError::Operation(Refusal::Agent(refusal).into()).into())
}

impl SlackRequest<'_> {
    pub async fn start_stream(&self) -> Answer {
        may_edit(self.api, self.caller.proof).await?;
        let added = Added::of(&self.parameters)?;
        let stream = PostPart::Stream(added.status.clone().flatten());
        self.post_with(Some(stream), async || added.begun(&self.parameters)).await
    }

    pub async fn continue_stream(&self, is_last: bool) -> Answer {
        let added = Added::of(&self.parameters)?;
        let edit = async |old: &NotedMessage| {
            let growing = require_streaming(old)?;
            if !is_last {
                return self.append(old, &added).await;
            }

            let Content { text, extras } = added.stopped(old, &self.parameters)?;
            self.api.signals.has_replied(old);
            self.write_edit(old, FinishMessage::new(old.message.id, growing, text, Some(extras).into())).await
        };
        let code = "message_not_owned_by_app";
        self.edit_with(edit)
            .await
            .map_err(|refused| refused.replace_code("cant_update_message", code).replace_code("not_author", code))
    }

    /// Slack's chunks have no numbers, and equal chunks are common in tables. So only a key marks a repeat.
    async fn append(&self, old: &NotedMessage, added: &Added) -> Answer {
        let mut extras = extras_of(old);
        let extras = match added.all_blocks(&mut extras)? {
            _ if added.blocks.is_empty() => ExtrasEdit::Keep,
            blocks => {
                extras.insert(KEY.to_owned(), json!({ "blocks": blocks }));
                Some(packed(&extras)?).into()
            }
        };
        let piece = TextPiece { number: None, text: added.text.clone(), status: added.status.clone(), extras };
        let written = self.write(AddPiece { id: old.message.id, piece: piece.into() }).await?;
        // A chunk costs no further read, so the response shows the message without the names of its people.
        let NotedMessage { message, notes } = written.message.as_ref().unwrap_or(old);
        let shown = json!(self.renderer().message(message.into(), notes));
        let channel = slack::channel_id(&message.channel);
        Ok(json!({ "channel": channel, "ts": message.id.to_string(), "text": shown["text"], "message": shown }))
    }
}
