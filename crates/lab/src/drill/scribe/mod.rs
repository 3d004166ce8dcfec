//! The scribe: a client that checks deletions, threads, extras, search, mentions, read positions and an inbox.
//!
//! Only the scribe writes to its channel. It repeats each write until the write is confirmed, and only then reads
//! through every gateway. So the scribe always knows which messages a read must show. A read without an answer is
//! skipped. `model` judges the answers.
//!
//! The report counts these checks under `content`:
//! - `deletions`: a deleted message keeps its position without text or extras, also in the response to its repeated
//!   post.
//! - `threads`: `thread`, `reply_count`, the list of replies, and the newest 20 messages with and without replies are
//!   exact.
//! - `extras`: extras are returned as they were sent, and an edit keeps, replaces or removes them.
//! - `search`: a search finds current texts, and no deleted or earlier ones.
//! - `inbox` (with accounts): replies, mentions, edits and `@channel` stay new until they are read, done or deleted
//!   (S7).
//! - `mentions` (with accounts): the count matches the read position in the same response, and excludes deleted
//!   messages.
//! - `positions` (with accounts): the read position is one that the user sent, possibly an older one, and never becomes
//!   null again.

mod inbox;
mod model;

use super::client::Shared;
use super::cluster::{LOOK, WIDE};
use super::wire::{Outcome, Request};
use crate::http::connection::Connection;
use lockstep_client::fresh_key;
use model::{Message, Model, POSITIONS, Question, READER, Verdict, WORD};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt;
use std::rc::Rc;
use std::time::Instant;

const AUTHOR: &str = "drill-scribe";
/// How many violations are listed. All are counted.
const REPORTED_MAX: usize = 20;

/// The users that need an account in a cluster with accounts.
pub fn names() -> Vec<String> {
    vec![AUTHOR.to_owned(), READER.to_owned(), inbox::OWNER.to_owned()]
}

/// The findings of the scribe.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Content {
    /// Confirmed writes.
    pub writes: u64,
    /// Correct answers, by the feature that they covered. One answer can cover several features.
    pub checked: BTreeMap<&'static str, u64>,
    /// Requests that were skipped, because no answer came.
    pub unanswered: u64,
    pub violations: u64,
    /// The first violations.
    pub told: Vec<String>,
}

impl Content {
    /// The reason why the drill fails.
    pub fn failure(&self) -> Option<String> {
        if self.violations > 0 {
            return Some(format!("content: {} wrong answers", self.violations));
        }
        self.checked.is_empty().then(|| "content: no answer was checked".to_owned())
    }
}

impl fmt::Display for Content {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { writes, checked, unanswered, violations, told } = self;
        let counts: Vec<_> = checked.iter().map(|(feature, count)| format!("{count} {feature}")).collect();
        let counts = counts.join(", ");
        write!(f, "content: {writes} writes, checks ({counts}), {unanswered} unanswered, {violations} violations")?;
        told.iter().try_for_each(|finding| write!(f, "\n    {finding}"))
    }
}

/// Writes and checks until the load ends. The last round begins after all faults.
pub async fn run(shared: Rc<Shared>, has_accounts: bool) -> Content {
    let connections = shared.gateways.iter().map(|gateway| Connection::new([gateway.clone()].into(), 0)).collect();
    let model = Model { channel: format!("scribe-{}", shared.names.run), ..Model::default() };
    let found = Content::default();
    let mut scribe = Scribe {
        shared,
        has_accounts,
        connections,
        gateway: 0,
        model,
        posts: Vec::new(),
        inbox: Default::default(),
        found,
    };
    let _ = scribe.work().await; // The findings already count the write that stopped the scribe.
    scribe.found
}

/// A write was not confirmed. The model may be out of date, so the scribe must not judge another answer.
struct Stopped;

struct Scribe {
    shared: Rc<Shared>,
    has_accounts: bool,
    /// One for each gateway.
    connections: Vec<Connection>,
    /// The gateway of the latest write.
    gateway: usize,
    model: Model,
    /// The confirmed post of each message of the model, with its key.
    posts: Vec<Rc<Request>>,
    inbox: inbox::Expected,
    found: Content,
}

impl Scribe {
    async fn work(&mut self) -> Result<(), Stopped> {
        self.write(&mut Request::new(AUTHOR, "PUT", self.path(""), None)).await?;
        if self.has_accounts {
            let member = json!({ "handle": READER });
            self.write(&mut Request::new(READER, "POST", self.path("/members"), Some(member))).await?;
            self.open_inbox().await?;
        }
        while !self.shared.is_over() {
            self.round().await?;
        }
        self.round().await
    }

    /// Builds one thread, and then changes and deletes parts of it.
    async fn round(&mut self) -> Result<(), Stopped> {
        let number = self.model.messages.len();
        let extras = |name: &str| json!({ "name": name, "list": [number, "Größe 計画", null] });
        let plain = Message { text: format!("{WORD} {number}"), ..Message::default() };
        let mention = Message { text: format!("{WORD} {number} for @{READER}"), ..Message::default() };
        let first = self.post(Message { extras: extras("first"), ..mention.clone() }, None).await?;
        let reply = self.post(Message { extras: extras("reply"), ..plain }, Some(first)).await?;
        let broadcast = self.post(Message { broadcast: true, ..mention.clone() }, Some(reply)).await?;
        self.mark_read(first).await?;
        self.edit(reply, None).await?;
        self.edit(reply, Some(extras("edit"))).await?;
        self.edit(reply, Some(Value::Null)).await?;
        self.delete(broadcast).await?;
        self.post(mention, Some(first)).await?;
        self.delete(reply).await?;
        self.delete(first).await?;
        if self.has_accounts { self.inbox_round().await } else { Ok(()) }
    }

    fn path(&self, rest: &str) -> String {
        format!("/v1/channels/{}{rest}", self.model.channel)
    }

    async fn post(&mut self, message: Message, to: Option<usize>) -> Result<usize, Stopped> {
        let mut body = json!({ "text": message.text, "extras": message.extras });
        if let Some(to) = to {
            body["thread"] = json!(self.model.messages[to].id);
            body["broadcast"] = json!(message.broadcast);
        }
        let mut request = Request::new(AUTHOR, "POST", self.path("/messages"), Some(body));
        let answer = self.write(&mut request).await?;
        let id = answer["message"]["id"].as_str().unwrap_or_default().to_owned();
        let index = self.model.post(Message { id, ..message }, to);
        self.note(&request, self.gateway, self.model.judge(Question::Message(index), &answer));
        self.posts.push(Rc::new(request));
        self.check(index).await;
        Ok(index)
    }

    /// `None` keeps the extras, and null removes them. The message must have no mention, because the API does not say
    /// how an edit affects mentions.
    async fn edit(&mut self, index: usize, extras: Option<Value>) -> Result<(), Stopped> {
        let message = &mut self.model.messages[index];
        message.text = format!("edit {}", self.found.writes);
        let mut body = json!({ "text": message.text });
        if let Some(extras) = extras {
            body["extras"] = extras.clone();
            message.extras = extras;
        }
        self.change(index, "PATCH", Some(body)).await
    }

    /// Deletes a message, and repeats its post with the old key. The answer must not bring the text back.
    async fn delete(&mut self, index: usize) -> Result<(), Stopped> {
        self.model.messages[index].delete();
        self.change(index, "DELETE", None).await?;
        let post = Rc::clone(&self.posts[index]);
        self.ask_all(&post, |scribe, answer| scribe.model.judge(Question::Message(index), answer)).await;
        Ok(())
    }

    /// Sends a change that the model already has.
    async fn change(&mut self, index: usize, method: &'static str, body: Option<Value>) -> Result<(), Stopped> {
        let question = Question::Message(index);
        let mut request = Request::new(AUTHOR, method, self.model.path(question), body);
        let answer = self.write(&mut request).await?;
        self.note(&request, self.gateway, self.model.judge(question, &answer));
        self.check(index).await;
        Ok(())
    }

    async fn mark_read(&mut self, index: usize) -> Result<(), Stopped> {
        if self.has_accounts {
            let id = self.model.messages[index].id.clone();
            let path = self.path(&format!("/read?id={id}"));
            self.model.positions.insert(id);
            self.write(&mut Request::new(READER, "PUT", path, None)).await?;
        }
        Ok(())
    }

    /// Retries at the gateways in turn until the write is confirmed. A timeout applies only after the load has ended.
    async fn write(&mut self, request: &mut Request) -> Result<Value, Stopped> {
        let begun = Instant::now();
        while !self.shared.is_over() || begun.elapsed() < WIDE {
            tokio::time::sleep(LOOK).await;
            self.gateway = (self.gateway + 1) % self.connections.len();
            let outcome = request.send(&self.shared, self.gateway, &mut self.connections[self.gateway]).await;
            match outcome {
                Outcome::Answered(answer) => {
                    self.found.writes += 1;
                    return Ok(answer);
                }
                Outcome::Aborted => request.key = fresh_key(),
                Outcome::Unknown => {}
                Outcome::Refused(why) => {
                    self.note(request, self.gateway, Err(why));
                    return Err(Stopped);
                }
            }
        }
        self.found.unanswered += 1;
        Err(Stopped)
    }

    /// Makes every read that a write of this message can affect.
    async fn check(&mut self, index: usize) {
        let questions = [
            Question::Message(index),
            Question::Replies(self.model.first_of_thread(index)),
            Question::History,
            Question::HistoryWithoutReplies,
            Question::Search,
        ];
        for question in questions.into_iter().chain(self.has_accounts.then_some(Question::Unread)) {
            let request = Request::new(READER, "GET", self.model.path(question), None);
            self.ask_all(&request, |scribe, answer| scribe.model.judge(question, answer)).await;
        }
    }

    /// Asks each gateway once, so that the writes continue while a gateway is dead.
    async fn ask_all(&mut self, request: &Request, judge: impl Fn(&Self, &Value) -> Verdict) {
        for gateway in 0..self.connections.len() {
            let outcome = request.send(&self.shared, gateway, &mut self.connections[gateway]).await;
            match outcome {
                Outcome::Answered(answer) => self.note(request, gateway, judge(self, &answer)),
                Outcome::Unknown => self.found.unanswered += 1,
                Outcome::Aborted => self.note(request, gateway, Err("a confirmed write was aborted".to_owned())),
                Outcome::Refused(why) => self.note(request, gateway, Err(why)),
            }
        }
    }

    fn note(&mut self, request: &Request, gateway: usize, verdict: Verdict) {
        match verdict {
            Ok(features) => {
                self.model.has_position |= features.contains(&POSITIONS);
                for feature in features {
                    *self.found.checked.entry(feature).or_default() += 1;
                }
            }
            Err(why) => {
                let Request { method, path, .. } = request;
                self.found.violations += 1;
                self.found.told.push(format!("{method} {path} through gateway {}: {why}", gateway + 1));
                self.found.told.truncate(REPORTED_MAX);
            }
        }
    }
}
