//! The expected contents of the scribe's channel, and the comparison of an answer with them. This file does no I/O.

use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;

/// The user whom some texts mention.
pub const READER: &str = "drill-reader";
/// The search word. Every post has it, and no edited text has it.
pub const WORD: &str = "draft";
/// The page size. A page covers several rounds, so messages from before a fault are read again after it.
const PAGE: usize = 20;
/// `/v1/me` counts no more mentions than this.
const MENTIONS_MAX: usize = 100;

/// The compared fields of a message.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Message {
    pub id: String,
    pub text: String,
    pub thread: Option<String>,
    pub broadcast: bool,
    /// Includes deleted replies.
    pub reply_count: u32,
    /// Null if there are none.
    pub extras: Value,
    #[serde(skip)]
    pub is_deleted: bool,
}

impl Message {
    fn parse(json: &Value) -> Result<Self, String> {
        let message = Self::deserialize(json).map_err(|error| format!("{json} is no message: {error}"))?;
        Ok(Self { is_deleted: json["deleted_at"].is_string(), ..message })
    }

    pub fn delete(&mut self) {
        (self.text, self.extras, self.is_deleted) = (String::new(), Value::Null, true);
    }

    fn is_in_channel(&self) -> bool {
        self.thread.is_none() || self.broadcast
    }
}

/// A read. Each number is an index into [`Model::messages`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    Message(usize),
    Replies(usize),
    History,
    HistoryWithoutReplies,
    Search,
    /// The mentions and the read position of [`READER`].
    Unread,
}

/// The features that a correct answer has covered, or the description of a wrong answer.
pub type Verdict = Result<Vec<&'static str>, String>;

/// The channel after all confirmed writes.
#[derive(Debug, Default)]
pub struct Model {
    pub channel: String,
    /// The oldest first.
    pub messages: Vec<Message>,
    /// All read positions that were sent. Gateways may store them late, in any order, or never.
    pub positions: BTreeSet<String>,
    /// Whether an answer has shown a stored read position.
    pub has_position: bool,
}

impl Model {
    /// Adds a message, which may be a reply to the message at index `to`. Returns its index.
    pub fn post(&mut self, mut message: Message, to: Option<usize>) -> usize {
        if let Some(to) = to {
            let first = self.first_of_thread(to);
            self.messages[first].reply_count += 1;
            message.thread = Some(self.messages[first].id.clone());
        }
        self.messages.push(message);
        self.messages.len() - 1
    }

    pub fn first_of_thread(&self, index: usize) -> usize {
        let Some(thread) = &self.messages[index].thread else { return index };
        self.messages.iter().rposition(|message| message.id == *thread).unwrap_or(index)
    }

    pub fn path(&self, question: Question) -> String {
        let (channel, page) = (&self.channel, format!("limit={PAGE}&order=desc"));
        match question {
            Question::Message(index) => format!("/v1/messages/{}", self.messages[index].id),
            Question::Replies(index) => format!("/v1/messages/{}/replies?{page}", self.messages[index].id),
            Question::History => format!("/v1/channels/{channel}/messages?{page}"),
            Question::HistoryWithoutReplies => format!("/v1/channels/{channel}/messages?{page}&replies=false"),
            Question::Search => format!("/v1/search?q={WORD}%20in%3A{channel}&limit={PAGE}"),
            Question::Unread => "/v1/me".to_owned(),
        }
    }

    /// Compares an answer with the model. No write of a message may be in doubt during the read.
    pub fn judge(&self, question: Question, answer: &Value) -> Verdict {
        match question {
            Question::Message(index) => compare(&[&self.messages[index]], std::slice::from_ref(&answer["message"])),
            Question::Replies(index) => {
                self.judge_page(answer, |message| message.thread.as_ref() == Some(&self.messages[index].id))
            }
            Question::History => self.judge_page(answer, |_| true),
            Question::HistoryWithoutReplies => self.judge_page(answer, Message::is_in_channel),
            Question::Search => self.judge_page(answer, |message| message.text.contains(WORD)).map(|_| vec!["search"]),
            Question::Unread => self.judge_unread(answer),
        }
    }

    fn judge_page(&self, answer: &Value, is_listed: impl Fn(&Message) -> bool) -> Verdict {
        let shown = answer["messages"].as_array().ok_or_else(|| format!("{answer} is no page"))?;
        let expected: Vec<&Message> = self.messages.iter().rev().filter(|&one| is_listed(one)).take(PAGE).collect();
        compare(&expected, shown)
    }

    /// The mentions must fit the read position of the same answer, however old this position is.
    fn judge_unread(&self, answer: &Value) -> Verdict {
        let mut all = answer["conversations"].as_array().into_iter().flatten();
        let shown = all.find(|one| one["name"].as_str() == Some(self.channel.as_str()));
        let shown = shown.ok_or_else(|| format!("{answer} lacks the channel"))?;
        let read = shown["read"].as_str();
        match read {
            Some(id) if !self.positions.contains(id) => return Err(format!("the read position {id} was never sent")),
            None if self.has_position => return Err("the stored read position is gone".to_owned()),
            Some(_) | None => {}
        }
        let unread = self.messages.iter().rev().take_while(|message| Some(message.id.as_str()) > read);
        let mentions = unread.filter(|message| message.text.contains(READER)).take(MENTIONS_MAX).count();
        if shown["mentions"].as_u64() != Some(mentions as u64) {
            return Err(format!("expected {mentions} mentions, got {shown}"));
        }
        Ok(if read.is_some() { vec!["mentions", POSITIONS] } else { vec!["mentions"] })
    }
}

/// The feature that an answer with a stored read position covers.
pub const POSITIONS: &str = "positions";

fn compare(expected: &[&Message], shown: &[Value]) -> Verdict {
    for (&message, json) in expected.iter().zip(shown) {
        if Message::parse(json)? != *message {
            return Err(format!("expected {message:?}, got {json}"));
        }
    }
    if expected.len() != shown.len() {
        return Err(format!("expected {} messages, got {}", expected.len(), shown.len()));
    }
    let covered = [
        expected.iter().any(|message| message.is_deleted).then_some("deletions"),
        expected.iter().any(|message| message.thread.is_some() || message.reply_count > 0).then_some("threads"),
        expected.iter().any(|message| !message.extras.is_null()).then_some("extras"),
    ];
    Ok(covered.into_iter().flatten().collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    /// A message with extras, a deleted reply, and a broadcast reply to this reply. All were posted with a mention.
    fn thread() -> (Model, [Value; 3]) {
        let text = format!("{WORD} @{READER}");
        let message = |id: &str| Message { id: id.to_owned(), text: text.clone(), ..Message::default() };
        let mut model = Model { channel: "c".to_owned(), ..Model::default() };
        model.post(Message { extras: json!({ "n": 1 }), ..message("1") }, None);
        model.post(message("2"), Some(0));
        model.post(Message { broadcast: true, ..message("3") }, Some(1));
        model.messages[1].delete();
        let shown = [
            json!({ "id": "1", "text": text, "reply_count": 2, "extras": { "n": 1 } }),
            json!({ "id": "2", "text": "", "thread": "1", "deleted_at": "noon" }),
            json!({ "id": "3", "text": text, "thread": "1", "broadcast": true }),
        ];
        (model, shown)
    }

    #[test]
    fn a_wrong_field_of_a_message_is_noticed() {
        let (model, shown) = thread();
        let changes = [
            (0, "reply_count", json!(1)),
            (0, "extras", Value::Null),
            (0, "extras", json!({ "n": 2 })),
            (1, "text", json!(WORD)),
            (1, "extras", json!({ "n": 1 })),
            (1, "deleted_at", Value::Null),
            (2, "thread", json!("2")),
            (2, "broadcast", json!(false)),
        ];
        for (index, field, wrong) in changes {
            let question = Question::Message(index);
            let mut answer = json!({ "message": shown[index] });
            assert!(model.judge(question, &answer).is_ok(), "{answer}");
            answer["message"][field] = wrong;
            assert!(model.judge(question, &answer).is_err(), "{answer}");
        }
    }

    #[test]
    fn a_page_must_have_exactly_its_messages_in_order() {
        let (model, shown) = thread();
        let pages: [&[usize]; 6] = [&[2, 1, 0], &[2, 0], &[2, 1], &[0, 1, 2], &[2, 1, 0, 0], &[]];
        let questions = [
            (Question::History, 0),
            (Question::HistoryWithoutReplies, 1),
            (Question::Search, 1),
            (Question::Replies(0), 2),
        ];
        for (question, right) in questions {
            for (number, page) in pages.iter().enumerate() {
                let messages: Vec<&Value> = page.iter().map(|index| &shown[*index]).collect();
                let verdict = model.judge(question, &json!({ "messages": messages }));
                assert_eq!(verdict.is_ok(), number == right, "{question:?} {page:?}");
            }
        }
    }

    #[test]
    fn a_read_position_may_be_late_but_the_mentions_must_fit_it() {
        let passes = |model: &Model, read: Option<&str>, mentions: u32| {
            let answer = json!({ "conversations": [{ "name": "c", "read": read, "mentions": mentions }] });
            model.judge(Question::Unread, &answer).is_ok()
        };
        let (mut model, _) = thread();
        model.positions.extend(["1".to_owned(), "3".to_owned()]);
        assert!(passes(&model, None, 2) && passes(&model, Some("1"), 1) && passes(&model, Some("3"), 0));
        assert!(!passes(&model, None, 3), "a deleted message is no mention");
        assert!(!passes(&model, Some("1"), 2), "a read message is no mention");
        assert!(!passes(&model, Some("2"), 1), "this position was never sent");
        model.has_position = true;
        assert!(!passes(&model, None, 2), "a stored position stays");
    }
}
