//! The fields of a post or an edit other than its text.
//!
//! Not here: how bodies are read (`posted.rs`).

use crate::polls::{self, POLL};
use crate::{instants, json_guard, names};
use lockstep_chat::{Extras, ExtrasEdit, FILES_MAX, FileId, Invalid, KnownEdit, PostPart, TextHash, Timestamp};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The time of the last edit that the author has seen.
const EDITED_AT: &str = "edited_at";
/// The message that a reply answers.
const THREAD: &str = "thread";
/// Whether the channel shows the reply, too.
const BROADCAST: &str = "broadcast";
const FILES: &str = "files";
/// The message that a post forwards.
const FORWARD: &str = "forward";
/// The text of that message, as the author has read it.
const FORWARD_TEXT: &str = "forward_text";
/// The newest message of the thread that the author has read.
const LAST_SEEN: &str = "last_seen_id";
/// The inbox item that a post answers.
const ANSWERS: &str = "answers_item";
const STREAM: &str = "streaming";
/// The first status of a streamed message.
const STATUS: &str = "streaming_status";
const MARKDOWN: &str = "from_markdown";
/// Extras for programs. The value is kept as JSON text, even if the body is JSON.
pub const EXTRAS: &str = "extras";

const ONLY_FOR_REPLIES: &str = "is for replies; name the message that you answer in `thread`";

pub const OF_POST: &[&str] =
    &[THREAD, BROADCAST, FILES, EXTRAS, FORWARD, FORWARD_TEXT, LAST_SEEN, ANSWERS, STREAM, STATUS, MARKDOWN, POLL];
pub const OF_EDIT: &[&str] = &[EDITED_AT, EXTRAS];

/// The fields that some endpoint reads, and their values. In forms, all values are strings.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct PostOptions(pub BTreeMap<&'static str, Value>);

impl PostOptions {
    /// For an endpoint whose JSON serde has read.
    pub fn of_post(thread: Option<String>, broadcast: Option<bool>, files: Option<Vec<String>>) -> Self {
        Self([(THREAD, thread.into()), (BROADCAST, broadcast.into()), (FILES, files.into())].into())
    }

    /// The field of this name, if some endpoint reads it.
    pub fn field(name: &str) -> Option<&'static str> {
        OF_POST.iter().chain(OF_EDIT).copied().find(|field| *field == name)
    }

    /// The time of the last edit that the author has seen.
    pub fn known_edit(&self) -> Result<KnownEdit, Invalid> {
        match self.0.get(EDITED_AT) {
            None => Ok(KnownEdit::Any),
            Some(Value::Null) => Ok(KnownEdit::Never),
            Some(Value::String(text)) if instants::parse(text).is_some() => Ok(KnownEdit::of(instants::parse(text))),
            Some(_) => {
                let reason = "must be the message's `edited_at` as you read it, or null if it had none";
                Err(Invalid::new(EDITED_AT, reason))
            }
        }
    }

    pub fn parts(&self, now: Timestamp) -> Result<Vec<PostPart>, Invalid> {
        let extras = if let ExtrasEdit::Set(extras) = self.extras()? { Some(PostPart::Extras(extras)) } else { None };
        let reply = self.reply()?;
        let last_seen = self.id(LAST_SEEN)?.map(PostPart::LastSeen);
        if last_seen.is_some() && reply.is_none() {
            return Err(Invalid::new(LAST_SEEN, ONLY_FOR_REPLIES));
        }
        let forward = self.id(FORWARD)?.map(PostPart::Forward);
        let answers = self.id(ANSWERS)?.map(PostPart::Answers);
        let poll = self.0.get(POLL).filter(|poll| !poll.is_null()).map(|poll| polls::part(poll, now)).transpose()?;
        Ok([reply, self.files()?, extras, forward, self.source_text()?, last_seen, answers, self.stream()?, poll]
            .into_iter()
            .flatten()
            .collect())
    }

    /// Whether the text must be converted now. That of a streamed message is converted at its end.
    pub fn is_markdown(&self) -> Result<bool, Invalid> {
        Ok(self.flag(MARKDOWN)? && !self.flag(STREAM)?)
    }

    fn id(&self, field: &str) -> Result<Option<Timestamp>, Invalid> {
        let Some(id) = self.0.get(field).filter(|id| !id.is_null()) else { return Ok(None) };
        let id = id.as_str().and_then(|id| Timestamp::parse(id).ok());
        id.map(Some).ok_or_else(|| Invalid::new(field, "must be a string: the id of a message"))
    }

    fn flag(&self, field: &str) -> Result<bool, Invalid> {
        match self.0.get(field) {
            None | Some(Value::Null) => Ok(false),
            Some(Value::Bool(is_on)) => Ok(*is_on),
            Some(Value::String(text)) if text == "true" || text == "false" => Ok(text == "true"),
            Some(_) => Err(Invalid::new(field, "must be true or false")),
        }
    }

    fn source_text(&self) -> Result<Option<PostPart>, Invalid> {
        let Some(text) = self.0.get(FORWARD_TEXT).filter(|text| !text.is_null()) else { return Ok(None) };
        if self.id(FORWARD)?.is_none() {
            return Err(Invalid::new(FORWARD_TEXT, "is for forwards; name the message in `forward`"));
        }

        let reason = "must be a string: the message's `text` as you read it";
        let text = text.as_str().ok_or_else(|| Invalid::new(FORWARD_TEXT, reason))?;
        Ok(Some(PostPart::SourceText(TextHash::of(text))))
    }

    fn stream(&self) -> Result<Option<PostPart>, Invalid> {
        if !self.flag(STREAM)? {
            return Ok(None);
        }
        Ok(Some(PostPart::Stream(self.0.get(STATUS).and_then(Value::as_str).and_then(names::status))))
    }

    fn files(&self) -> Result<Option<PostPart>, Invalid> {
        let ids: Vec<&str> = match self.0.get(FILES) {
            None | Some(Value::Null) => Vec::new(),
            Some(Value::String(ids)) => ids.split(',').map(str::trim).collect(),
            Some(Value::Array(ids)) => ids.iter().map(|id| id.as_str().unwrap_or_default()).collect(),
            Some(_) => vec![""],
        };
        let ids = ids.into_iter().map(Timestamp::parse).collect::<Result<BTreeSet<_>, _>>();
        let ids = ids.ok().filter(|ids| ids.len() <= FILES_MAX);
        let reason = || format!("must be a list of at most {FILES_MAX} ids of uploaded files");
        let ids = ids.ok_or_else(|| Invalid::new(FILES, reason()))?;
        Ok((!ids.is_empty()).then(|| PostPart::Files(ids.into_iter().map(FileId).collect())))
    }

    /// Null removes the old extras.
    pub fn extras(&self) -> Result<ExtrasEdit, Invalid> {
        match self.0.get(EXTRAS).and_then(Value::as_str) {
            None => Ok(ExtrasEdit::Keep),
            Some("null") => Ok(ExtrasEdit::Remove),
            Some(text) => extras(text).map(ExtrasEdit::Set),
        }
    }

    fn reply(&self) -> Result<Option<PostPart>, Invalid> {
        let is_shown = self.flag(BROADCAST)?;
        match self.0.get(THREAD) {
            None | Some(Value::Null) if is_shown => Err(Invalid::new(BROADCAST, ONLY_FOR_REPLIES)),
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(id)) => {
                let to = Timestamp::parse(id).map_err(|reason| Invalid::new(THREAD, reason))?;
                Ok(Some(PostPart::Reply { to, is_shown }))
            }
            Some(_) => Err(Invalid::new(THREAD, "must be a string: the id of the message that you answer")),
        }
    }
}

/// Checks that `text` is a JSON object that is neither too long nor too deep.
pub fn extras(text: &str) -> Result<Extras, Invalid> {
    // Parsers reject JSON that is nested too deeply, and an answer or an event adds more levels.
    let is_readable = || {
        !json_guard::has_reserved_key(text)
            && serde_json::from_str::<Value>(&format!("[[[[[[[[{text}]]]]]]]]")).is_ok()
            && serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok()
    };
    if let Ok(extras) = Extras::new(&on_one_line(text.trim()))
        && is_readable()
    {
        return Ok(extras);
    }
    Err(Invalid::new(EXTRAS, "must be one JSON object, at most 32 KiB long and not deeply nested"))
}

/// The same JSON without control characters, because a line break would end the line of an event.
fn on_one_line(json: &str) -> String {
    let mut line = String::with_capacity(json.len());
    for letter in json.chars() {
        match letter {
            // Valid JSON has these only between tokens, and the other control characters only inside strings.
            ..' ' => line.push(' '),
            _ if letter.is_control() => line.push_str(&format!("\\u{:04x}", u32::from(letter))),
            _ => line.push(letter),
        }
    }
    line
}

#[cfg(test)]
mod tests {
    #[test]
    fn control_characters_in_strings_keep_their_meaning() {
        assert_eq!(super::extras("{\"a\":\n\"\u{7f}\u{85}\"}").expect("JSON").as_str(), r#"{"a": "\u007f\u0085"}"#);
    }

    #[test]
    fn extras_are_exactly_one_object() {
        assert!(super::extras("{}").is_ok() && super::extras("{},{}").is_err());
    }
}
