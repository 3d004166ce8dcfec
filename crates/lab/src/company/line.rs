//! The web socket of one person. Requests that a broken socket has not answered go out again on the next one.

use actix_codec::Framed;
use awc::BoxedSocket;
use awc::ws::{Codec, Frame, Message};
use futures_util::{SinkExt, StreamExt};
use serde::Deserialize;
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use tokio::sync::{Notify, oneshot};

/// The fields of a message from the gateway that a person needs.
#[derive(Deserialize)]
pub struct News<'a> {
    pub r#type: &'a str,
    #[serde(alias = "position")]
    pub id: Option<&'a str>,
    pub message: Option<Posted<'a>>,
    pub channel: Option<Named<'a>>,
    n: Option<u64>,
    status: Option<u16>,
}

#[derive(Deserialize)]
pub struct Posted<'a> {
    pub id: &'a str,
    pub user: &'a str,
    pub text: &'a str,
}

#[derive(Deserialize)]
pub struct Named<'a> {
    pub name: &'a str,
}

#[derive(Default)]
pub struct Line {
    unanswered: RefCell<BTreeMap<u64, (String, oneshot::Sender<u16>)>>,
    last: Cell<u64>,
    has_request: Notify,
}

impl Line {
    /// Returns the status. `fields` are further fields of the request, each behind a comma.
    pub async fn ask(&self, method: &str, path: &str, fields: &str) -> u16 {
        let (n, (answer, answered)) = (self.last.replace(self.last.get() + 1), oneshot::channel());
        let request = format!(r#"{{"n":{n},"method":"{method}","path":"{path}"{fields}}}"#);
        self.unanswered.borrow_mut().insert(n, (request, answer));
        self.has_request.notify_one();
        answered.await.unwrap_or_default()
    }

    /// Returns when the socket ends.
    pub async fn serve(&self, mut socket: Framed<BoxedSocket, Codec>, mut hear: impl FnMut(News<'_>)) -> Option<()> {
        let mut unsent = 0;
        loop {
            while let Some((n, request)) = self.request_from(unsent) {
                socket.send(request).await.ok()?;
                unsent = n + 1;
            }
            let frame = tokio::select! {
                biased;
                () = self.has_request.notified() => continue,
                frame = socket.next() => frame?.ok()?,
            };
            let Frame::Text(text) = frame else { continue };
            let news: News<'_> = serde_json::from_slice(&text).ok()?;
            let asked = news.n.and_then(|n| self.unanswered.borrow_mut().remove(&n));
            match asked {
                Some((_, answer)) => drop(answer.send(news.status?)),
                None => hear(news),
            }
        }
    }

    fn request_from(&self, n: u64) -> Option<(u64, Message)> {
        self.unanswered.borrow().range(n..).next().map(|(n, (request, _))| (*n, Message::Text(request.as_str().into())))
    }
}
