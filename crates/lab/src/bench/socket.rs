//! Requests over a web socket that many clients share.

use super::callers::{Caller, Callers};
use super::request::Request;
use crate::LabError;
use crate::http::connection::TransportError;
use awc::ws::{Frame, Message};
use bytes::Bytes;
use futures_util::{SinkExt, StreamExt};
use lockstep_client::Gateway;
use lockstep_client::RESPONSE_TIMEOUT;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;
use tokio::sync::{mpsc, oneshot};

pub struct SocketAnswer {
    pub status: u16,
    pub retry_after_s: Option<u64>,
    /// JSON.
    pub body: Bytes,
}

#[derive(Deserialize)]
struct AnswerJson<'a> {
    n: Option<u64>,
    status: Option<u16>,
    retry_after: Option<u64>,
    #[serde(borrow)]
    body: Option<&'a RawValue>,
}

type Waiting = Rc<RefCell<HashMap<u64, oneshot::Sender<SocketAnswer>>>>;

pub struct Socket {
    requests: mpsc::UnboundedSender<String>,
    waiting: Waiting,
    last: Cell<u64>,
}

impl Socket {
    /// All requests on the socket have the same user.
    pub async fn open(gateway: &Gateway, callers: &Callers) -> Result<Self, LabError> {
        let url = format!("{gateway}/v1/socket?events=false");
        let request = awc::Client::new().ws(url).max_frame_size(16 << 20);
        let request = match callers.first() {
            Caller { token: Some(token), .. } => request.bearer_auth(token),
            Caller { user, token: None } => request.header("Lockstep-User", user),
        };
        let opened = request.connect().await;
        let (_, socket) = opened.map_err(|error| LabError::new(format!("{gateway} opens no web socket: {error}")))?;
        let (mut sink, mut stream) = socket.split();
        let (requests, mut due) = mpsc::unbounded_channel::<String>();
        let waiting = Waiting::default();
        let answered = waiting.clone();
        // Sends all queued requests with one flush.
        actix_rt::spawn(async move {
            while let Some(first) = due.recv().await {
                let mut next = Some(first);
                while let Some(request) = next {
                    if SinkExt::<Message>::feed(&mut sink, Message::Text(request.into())).await.is_err() {
                        return;
                    }
                    next = due.try_recv().ok();
                }
                if SinkExt::<Message>::flush(&mut sink).await.is_err() {
                    return;
                }
            }
        });
        actix_rt::spawn(async move {
            while let Some(Ok(frame)) = stream.next().await {
                if let Frame::Text(text) = frame {
                    hear(&answered, &text);
                }
            }
            answered.borrow_mut().clear(); // Pending requests fail with `TransportError::Lost`.
        });
        Ok(Self { requests, waiting, last: Cell::new(0) })
    }

    /// Sends a request as a frame, and waits for the answer.
    pub async fn ask(&self, request: &Request<'_>) -> Result<SocketAnswer, TransportError> {
        self.last.set(self.last.get() + 1);
        let frame = request.frame(self.last.get()).map_err(|_| TransportError::NotSent)?;
        let (answer, answered) = oneshot::channel();
        self.waiting.borrow_mut().insert(self.last.get(), answer);
        self.requests.send(frame).map_err(|_| TransportError::NotSent)?;
        tokio::time::timeout(RESPONSE_TIMEOUT, answered)
            .await
            .map_err(|_| TransportError::Late)?
            .map_err(|_| TransportError::Lost)
    }
}

fn hear(waiting: &Waiting, text: &[u8]) {
    let Ok(AnswerJson { n: Some(n), status: Some(status), retry_after, body }) = serde_json::from_slice(text) else {
        return;
    };
    let body = Bytes::copy_from_slice(body.map_or("{}", RawValue::get).as_bytes());
    if let Some(answer) = waiting.borrow_mut().remove(&n) {
        let _ = answer.send(SocketAnswer { status, retry_after_s: retry_after, body }); // Its client may have ended.
    }
}
