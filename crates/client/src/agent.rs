//! The calls of an agent: it handles each inbox item once, and never answers a thread that has moved on (S8).

use crate::call::{self, Call, Page, escaped};
use crate::message::{Message, OneMessage};
use crate::{Client, Error};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// A message that is new for the caller.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct Item {
    /// Such as `mention`, `direct` or `reply`.
    pub reason: String,
    /// The message.
    pub message: Message,
}

#[derive(Deserialize)]
struct InboxPage {
    items: Vec<Item>,
    next: Option<String>,
}

/// The result of [`Client::answer`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answered {
    /// The answer is posted, and its item is done.
    Posted(Box<Message>),
    /// Nothing was posted. These replies are new, the oldest first. Answer again, with the last one as `last_seen`.
    ThreadMoved(Vec<Message>),
    /// Nothing was posted. Another copy of the agent has handled the item.
    ItemDone,
}

#[derive(Serialize)]
struct Answer<'a> {
    text: &'a str,
    thread: &'a str,
    answers_item: &'a str,
    last_seen_id: &'a str,
    from_markdown: bool,
    streaming: bool,
}

fn thread_of(item: &Message) -> &str {
    item.thread.as_deref().unwrap_or(&item.id)
}

/// The errors are those of [`Client::ask`].
#[allow(clippy::missing_errors_doc, reason = "they are those of `ask`")]
impl Client {
    /// All items of the caller's inbox, the oldest first.
    pub async fn inbox(&self) -> Result<Vec<Item>, Error> {
        let mut items = Vec::new();
        let mut cursor = None;
        loop {
            let page: InboxPage = self.ask(&Call::new("GET", "/v1/inbox".to_owned()).with("cursor", cursor)).await?;
            items.extend(page.items);
            cursor = page.next;
            if cursor.is_none() {
                items.reverse();
                return Ok(items);
            }
        }
    }

    /// Takes an item out of the inbox, without an answer.
    pub async fn dismiss(&self, item: &Message) -> Result<(), Error> {
        self.ask(&call::done(&item.id, true)).await.map(drop)
    }

    /// The whole thread of a message: its first message, and all replies.
    pub async fn thread(&self, message: &Message) -> Result<Vec<Message>, Error> {
        let first = thread_of(message);
        Ok([vec![self.message(first).await?], self.replies_after(first, first).await?].concat())
    }

    async fn replies_after(&self, thread: &str, after: &str) -> Result<Vec<Message>, Error> {
        let mut page = Page { after: Some(after.to_owned()), oldest_first: true, ..Page::default() };
        let mut replies = Vec::new();
        loop {
            let found = self.replies(thread, &page).await?;
            replies.extend(found.messages);
            page.cursor = found.next;
            if page.cursor.is_none() {
                return Ok(replies);
            }
        }
    }

    /// Answers an item in its thread, with Markdown. `last_seen` is the last message of [`Client::thread`].
    pub async fn answer(&self, item: &Message, last_seen: &Message, markdown: &str) -> Result<Answered, Error> {
        self.post_answer(item, last_seen, markdown, false).await
    }

    /// Like [`Client::answer`], for a text that comes in pieces. Go on with [`Client::append`] and [`Client::finish`].
    pub async fn begin_answer(&self, item: &Message, last_seen: &Message) -> Result<Answered, Error> {
        self.post_answer(item, last_seen, "…", true).await
    }

    async fn post_answer(
        &self,
        item: &Message,
        last_seen: &Message,
        text: &str,
        streaming: bool,
    ) -> Result<Answered, Error> {
        let thread = thread_of(item);
        let body = Answer {
            text,
            thread,
            answers_item: &item.id,
            last_seen_id: &last_seen.id,
            from_markdown: true,
            streaming,
        };
        let post = Call::<OneMessage>::new("POST", format!("/v1/channels/{}/messages", escaped(&item.channel)));
        match self.ask(&post.with_body(&body)).await {
            Err(Error::Refused(problem)) if problem.code == "item_done" => Ok(Answered::ItemDone),
            Err(Error::Refused(problem)) if problem.code == "thread_moved" => {
                self.replies_after(thread, &last_seen.id).await.map(Answered::ThreadMoved)
            }
            posted => Ok(Answered::Posted(posted?.message.into())),
        }
    }

    /// Appends a piece to a streamed message. `number` counts from 1. An empty `status` removes the status line.
    pub async fn append(&self, id: &str, number: u32, text: &str, status: Option<&str>) -> Result<(), Error> {
        let call = Call::<Value>::new("POST", format!("/v1/messages/{}/pieces", escaped(id)));
        self.ask(&call.with_body(&json!({ "number": number, "text": text, "status": status }))).await.map(drop)
    }

    /// Finishes a streamed message, and converts its Markdown.
    pub async fn finish(&self, id: &str) -> Result<Message, Error> {
        let call = Call::<OneMessage>::new("POST", format!("/v1/messages/{}/finish", escaped(id)));
        self.ask(&call.with_body(&json!({ "from_markdown": true }))).await.map(|answer| answer.message)
    }
}
