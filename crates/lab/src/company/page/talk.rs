//! The posts of a page, and the requests that events cause: the inbox, unknown authors, and read positions.

use super::Page;
use crate::company::chart::{Conversation, Kind};
use crate::company::phases::started;
use crate::company::scan;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::{replace, take};
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::{sleep, sleep_until};

const INBOX_PAUSE: Duration = Duration::from_millis(400);
const READ_PAUSE: Duration = Duration::from_secs(1);
const STORE_PAUSE: Duration = Duration::from_secs(10);
/// A person reads one of so many messages at once.
const READ_EVERY: u8 = 5;

/// The ids of messages, by the keys of their conversations.
type Moves = BTreeMap<String, String>;

#[derive(Default)]
pub(super) struct State {
    /// The conversations with unread messages.
    unread: BTreeSet<usize>,
    wants_inbox: bool,
    is_reading_inbox: bool,
    /// The moves of a muted office.
    held: Moves,
    unsent: Moves,
    /// The moves whose event has not come.
    unconfirmed: Moves,
    is_sending_moves: bool,
}

impl Page {
    /// The time counts from `due_at`, so a late start counts, too.
    pub fn post(self: &Rc<Self>, conversation: usize, due_at: Instant) {
        self.spawn(|page| async move {
            sleep_until(due_at.into()).await;
            let due_at = started(due_at);
            let text = page.office.next_post(conversation, due_at);
            let fields = format!(r#","key":"{}","body":{{"text":"{text}"}}"#, uuid::Uuid::now_v7());
            let path = format!("/v1/channels/%23{}/messages", page.office.chart.conversations[conversation].key);
            page.insist("post", due_at, "POST", &path, &fields).await;
        });
    }

    pub(super) fn hear_event(self: &Rc<Self>, kind: &str, event: &str) {
        match kind {
            "message_posted" => self.hear_post(scan::value(event, "message")),
            "conversation_read" => self.hear_read(scan::string(event, "name"), scan::string(event, "read")),
            _ => {}
        }
    }

    fn hear_post(self: &Rc<Self>, message: &str) {
        let Some(conversation) = self.office.got(self.number, scan::string(message, "text")) else { return };
        let id = scan::string(message, "id");
        if self.office.is_muted.get() {
            // Twice the usual share, because the muted talk lasts half of `STORE_PAUSE`.
            if fastrand::u8(..READ_EVERY) < 2 {
                self.talk
                    .borrow_mut()
                    .held
                    .insert(self.office.chart.conversations[conversation].key.clone(), id.to_owned());
            }
        } else if self.is_in() {
            self.react(conversation, id, scan::string(message, "user"));
        }
    }

    fn react(self: &Rc<Self>, conversation: usize, id: &str, author: &str) {
        let Conversation { key, kind, .. } = &self.office.chart.conversations[conversation];
        let is_own = author == self.person.handle;
        let was_unread = !self.talk.borrow_mut().unread.insert(conversation);
        if (*kind == Kind::Direct && !is_own) || (is_own && was_unread) {
            self.want_inbox();
        }

        if *key == self.person.channel {
            let unknown = self.add_people([&author.to_owned()]);
            self.spawn(|page| async move { page.look_up(unknown).await });
        }
        if is_own || fastrand::u8(..READ_EVERY) == 0 {
            self.talk.borrow_mut().unread.remove(&conversation);
            self.mark_read(key, id);
        }
    }

    fn hear_read(self: &Rc<Self>, key: &str, id: &str) {
        let is_last_move = self.talk.borrow().unconfirmed.get(key).is_some_and(|moved| moved == id);
        if is_last_move {
            self.talk.borrow_mut().unconfirmed.remove(key);
        }
    }

    fn want_inbox(self: &Rc<Self>) {
        let mut talk = self.talk.borrow_mut();
        talk.wants_inbox = true;
        if !replace(&mut talk.is_reading_inbox, true) {
            self.spawn(Self::read_inbox);
        }
    }

    async fn read_inbox(self: Rc<Self>) {
        while take(&mut self.talk.borrow_mut().wants_inbox) {
            let path = format!("/v1/me/changes?since={}", self.mirror.borrow().since);
            let answer = self.get("inbox", &path).await;
            self.mirror.borrow_mut().since = scan::string(&answer, "since").to_owned();
            sleep(INBOX_PAUSE).await;
        }
        self.talk.borrow_mut().is_reading_inbox = false;
    }

    pub fn mark_read(self: &Rc<Self>, key: &str, id: &str) {
        let mut talk = self.talk.borrow_mut();
        talk.unsent.insert(key.to_owned(), id.to_owned());
        talk.unconfirmed.insert(key.to_owned(), id.to_owned());
        if !replace(&mut talk.is_sending_moves, true) {
            self.spawn(Self::send_moves);
        }
    }

    async fn send_moves(self: Rc<Self>) {
        while !self.talk.borrow().unsent.is_empty() {
            sleep(self.office.pause(READ_PAUSE)).await;
            let moves = take(&mut self.talk.borrow_mut().unsent);
            let positions =
                Vec::from_iter(moves.iter().map(|(key, id)| format!(r#"{{"channel":"{key}","read":"{id}"}}"#)));
            let body = format!(r#","body":{{"positions":[{}]}}"#, positions.join(","));
            let answer = self.insist("read position", Instant::now(), "PUT", "/v1/me/read", &body).await;
            for code in scan::strings(scan::value(&answer, "refused"), "code") {
                self.office.fault(format!("read position: {code}"));
            }
            sleep(STORE_PAUSE - READ_PAUSE).await;
        }
        self.talk.borrow_mut().is_sending_moves = false;
    }

    /// Makes the moves that were held back, and returns their number.
    pub fn release_moves(self: &Rc<Self>) -> usize {
        self.talk.borrow_mut().unconfirmed.clear();
        let held = take(&mut self.talk.borrow_mut().held);
        for (key, id) in &held {
            self.mark_read(key, id);
        }
        held.len()
    }

    pub fn has_stored_moves(&self) -> bool {
        self.talk.borrow().unconfirmed.is_empty()
    }
}
