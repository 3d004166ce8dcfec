//! The requests of one page. Those that a broken socket has not answered go out again on the next one.

use super::scan;
use super::socket::{Answer, Socket, put_frame};
use lockstep_client::RESPONSE_TIMEOUT;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;

#[derive(Default)]
pub struct Line {
    /// From the gateway's greeting to the end of the socket.
    pub is_live: Cell<bool>,
    /// The number of sockets that have ended.
    pub breaks: Cell<u32>,
    /// If it is set, it gets each message as JSON.
    pub recording: RefCell<Option<Vec<String>>>,
    unanswered: RefCell<BTreeMap<u64, (String, oneshot::Sender<Answer>)>>,
    last: Cell<u64>,
    output: RefCell<Vec<u8>>,
    has_output: Notify,
}

impl Line {
    pub fn record(&self, message: impl ToString) {
        if let Some(recording) = &mut *self.recording.borrow_mut() {
            recording.push(message.to_string());
        }
    }

    /// Without a live socket, the message is dropped.
    pub fn send(&self, message: &str) {
        if self.is_live.get() {
            self.record(message);
            put_frame(&mut self.output.borrow_mut(), message);
            self.has_output.notify_one();
        }
    }

    /// `fields` are further fields of the request, each behind a comma. The first number is 1.
    pub async fn ask(&self, method: &str, path: &str, fields: &str) -> Answer {
        let n = self.last.get() + 1;
        self.last.set(n);
        let request = format!(r#"{{"n":{n},"method":"{method}","path":"{path}"{fields}}}"#);
        self.send(&request);

        let (sender, receiver) = oneshot::channel();
        self.unanswered.borrow_mut().insert(n, (request, sender));
        let answered = timeout(RESPONSE_TIMEOUT, receiver).await;
        self.unanswered.borrow_mut().remove(&n);
        answered.ok().and_then(Result::ok).unwrap_or_default()
    }

    /// Passes an answer to its request. Returns a refusal for which no request waits.
    pub fn hear_answer(&self, text: &str) -> Option<Answer> {
        let status = scan::number(text, "status")?;
        let retry_after_s = if status < 400 { None } else { scan::number(text, "retry_after") };
        let answer = Answer { status, retry_after_s, text: text.to_owned() };

        let asked = scan::number(text, "n").and_then(|n| self.unanswered.borrow_mut().remove(&n));
        let Some((_, sender)) = asked else { return (!answer.is_success()).then_some(answer) };
        let _ = sender.send(answer); // Its page may be closed.
        None
    }

    pub fn is_waiting(&self) -> bool {
        !self.unanswered.borrow().is_empty()
    }

    pub fn repeat_requests(&self) {
        for (request, _) in self.unanswered.borrow().values() {
            self.send(request);
        }
    }

    pub fn end(&self) {
        self.is_live.set(false);
        self.breaks.set(self.breaks.get() + 1);
        self.output.borrow_mut().clear();
    }

    /// Returns when the socket ends.
    pub async fn serve(&self, mut socket: Socket, hear: impl Fn(&str)) -> Option<()> {
        loop {
            socket.take_messages(&hear)?;
            socket.write(&self.output.take()).await?;
            tokio::select! {
                biased;
                read = socket.read() => read?,
                () = self.has_output.notified() => {}
            }
        }
    }
}
