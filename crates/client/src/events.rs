//! Follows events through any of several gateways. Each event arrives once and in order, even across failures.
//!
//! Gateways use server-sent events. If a connection ends or falls silent, the next gateway resumes after the last
//! position.

use crate::Error;
use crate::call::{Call, escaped};
use crate::client::Client;
use crate::message::{Channel, Message};
use crate::transport::Transport;
use crate::tries::{Next, RetryState, Timeouts, Try};
use bytes::{Buf, BytesMut};
use http_body_util::BodyExt;
use hyper::body::Incoming;
use serde::Deserialize;
use serde_json::Value;
use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// A gateway sends data every few seconds. After this silence, it counts as dead.
const SILENCE_MAX: Duration = Duration::from_secs(12);

/// A change of the data.
#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default)]
pub struct Event {
    /// The position, such as `3-1207-0`. Keep it to resume later.
    pub id: String,
    /// `message_posted`, `message_starred`, `message_unstarred`, `message_edited`, `message_deleted`, `reaction_added`,
    /// `reaction_removed`, `channel_created`, `channel_removed`, or `reset`. After `reset`, the client has missed
    /// events and must reload its data.
    pub r#type: String,
    /// When it happened (RFC 3339).
    pub at: String,
    /// The user who made the change.
    pub user: String,
    /// The affected message, as it is now.
    pub message: Option<Message>,
    /// The affected channel, if the event has no message.
    pub channel: Option<Channel>,
    /// The complete event, as the gateway sent it.
    #[serde(skip)]
    pub json: Value,
}

/// Events, one after the other.
pub struct Events {
    source: Source,
    /// It outlasts a cancelled call. Otherwise a caller with a short timeout would connect again and again, and overload
    /// a gateway that is slow to answer. The mutex only keeps `Events` `Sync`.
    connecting: Mutex<Option<Connecting>>,
    open: Option<Open>,
    waiting: VecDeque<Event>,
}

/// Where the next stream begins.
#[derive(Clone)]
struct Source {
    transport: Transport,
    timeouts: Timeouts,
    query: String,
    index: usize,
    position: Option<String>,
}

/// Also gives the index of the gateway that was asked last.
type Connecting = Pin<Box<dyn Future<Output = (usize, Result<Open, Error>)> + Send>>;

/// A stream of server-sent events.
struct Open {
    body: Incoming,
    /// The received bytes that are not yet a whole event.
    text: BytesMut,
    heard_at: Instant,
}

impl Client {
    /// Follows these channels, or all. Begins after a position, or else now.
    pub fn follow(&self, channels: &[&str], after: Option<&str>) -> Events {
        let query = channels.iter().map(|channel| format!("channel={}&", escaped(channel))).collect();
        let position = after.map(str::to_owned);
        let source = Source { transport: self.transport.clone(), timeouts: self.timeouts, query, index: 0, position };
        Events { source, connecting: Mutex::default(), open: None, waiting: VecDeque::new() }
    }
}

impl Events {
    /// Starts with the gateway at this index.
    #[must_use]
    pub fn beginning_at(mut self, index: usize) -> Self {
        self.source.index = index % self.source.transport.gateways.len().max(1);
        self
    }

    /// Everything up to here was returned. None before the first answer.
    pub fn position(&self) -> Option<&str> {
        self.source.position.as_deref()
    }

    /// Waits until the start position is known. From then on, no change is missed.
    ///
    /// # Errors
    /// See [`Self::next`].
    pub async fn begin(&mut self) -> Result<(), Error> {
        while self.source.position.is_none() && self.waiting.is_empty() {
            self.receive().await?;
        }
        Ok(())
    }

    /// Waits for the next event. The future is cancel-safe.
    ///
    /// # Errors
    /// When a gateway refuses the request, or none is reachable within the client's timeout.
    pub async fn next(&mut self) -> Result<Event, Error> {
        loop {
            if let Some(event) = self.waiting.pop_front() {
                self.source.position = Some(event.id.clone());
                return Ok(event);
            }
            self.receive().await?;
        }
    }

    /// Waits for more data. After a failure or `SILENCE_MAX`, switches to the next gateway.
    async fn receive(&mut self) -> Result<(), Error> {
        if self.open.is_none() {
            self.open = Some(self.connect().await?);
        }
        let Some(open) = &mut self.open else { return Ok(()) };
        let heard = matches!(timeout(SILENCE_MAX.saturating_sub(open.heard_at.elapsed()), open.read()).await, Ok(true));
        open.heard_at = Instant::now();
        while let Some(block) = open.take_block() {
            let (id, event) = read(&block);
            match event {
                // Such as `stopping` or `signed_out`. The stream then ends, and the next connection learns the cause.
                Some(event) if event.id.is_empty() => {}
                Some(event) => self.waiting.push_back(event),
                // A position without an event. It is skipped while events wait, because the gateway repeats it.
                None if self.waiting.is_empty() => self.source.position = id.or(self.source.position.take()),
                None => {}
            }
        }
        if !heard {
            self.open = None;
            self.source.next_gateway();
        }
        Ok(())
    }

    async fn connect(&mut self) -> Result<Open, Error> {
        let connecting = self.connecting.get_mut().unwrap_or_else(PoisonError::into_inner);
        let begin = || -> Connecting {
            let mut source = self.source.clone();
            Box::pin(async move {
                let opened = source.connect().await;
                (source.index, opened)
            })
        };
        let (index, opened) = connecting.get_or_insert_with(begin).await;
        *connecting = None;
        self.source.index = index;
        opened
    }
}

impl Source {
    fn next_gateway(&mut self) {
        self.index = (self.index + 1) % self.transport.gateways.len();
    }

    /// A stream from the next gateway that gives one.
    async fn connect(&mut self) -> Result<Open, Error> {
        let begun = Instant::now();
        let mut tries = RetryState::new(self.transport.gateways.len(), self.timeouts, false, None);
        loop {
            let tried = self.connect_once().await?;
            match tries.on_try(tried, begun.elapsed()) {
                Next::End(result) => return result,
                Next::Again(pause, _) => {
                    self.next_gateway();
                    sleep(pause).await;
                }
            }
        }
    }

    async fn connect_once(&self) -> Result<Try<Open>, Error> {
        let gateway = &self.transport.gateways[self.index];
        let after = self.position.as_ref().map(|position| format!("after={}", escaped(position))).unwrap_or_default();
        let call = Call::<()>::new("GET", format!("/v1/events?{}{after}", self.query));
        let request = self.transport.request(gateway, &call, None)?;

        Ok(match timeout(SILENCE_MAX, self.transport.open(gateway, request)).await {
            Ok(Ok(body)) => Try::Done(Open { body, text: BytesMut::new(), heard_at: Instant::now() }),
            Ok(Err(failure)) => failure,
            Err(_) => Try::late(gateway),
        })
    }
}

impl Open {
    /// Waits for more bytes. Returns false if the stream has ended.
    async fn read(&mut self) -> bool {
        let Some(Ok(frame)) = self.body.frame().await else { return false };
        self.text.extend_from_slice(&frame.into_data().unwrap_or_default());
        true
    }

    /// The lines up to the next empty one.
    fn take_block(&mut self) -> Option<String> {
        let end = self.text.windows(2).position(|pair| pair == b"\n\n")?;
        let block = String::from_utf8_lossy(&self.text[..end]).into_owned();
        self.text.advance(end + 2);
        Some(block)
    }
}

/// The position of a block, and its event if it has one.
fn read(block: &str) -> (Option<String>, Option<Event>) {
    let field = |name: &str| block.lines().find_map(|line| line.strip_prefix(name)).map(str::trim_start);
    let id = field("id:").map(str::to_owned);
    let json: Option<Value> = field("data:").and_then(|data| serde_json::from_str(data).ok());
    let event = json.and_then(|json| {
        let event = Event::deserialize(&json).ok()?;
        let id = id.clone().unwrap_or_default();
        Some(Event { id, json, ..event })
    });
    (id, event)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    #[tokio::test]
    async fn a_cancelled_call_goes_on_with_the_same_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let client = Client::new(&format!("http://{}", listener.local_addr().expect("bound"))).expect("a client");
        let mut events = client.follow(&[], None);
        let asked = async {
            let (mut stream, _) = listener.accept().await.expect("a connection");
            assert_ne!(stream.read(&mut [0; 1_024]).await.expect("a request"), 0);
            stream
        };
        let mut first = tokio::select! {
            event = events.next() => panic!("{event:?}"),
            stream = asked => stream,
        };
        let block = "id: 1-1-0\ndata: {\"type\": \"reset\"}\n\n";
        let answer = format!("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{block}\r\n", block.len());
        first.write_all(answer.as_bytes()).await.expect("written");
        tokio::select! {
            event = events.next() => assert_eq!(event.expect("an event").id, "1-1-0"),
            _ = listener.accept() => panic!("a second connection"),
        }
    }

    #[tokio::test]
    async fn a_position_is_escaped_in_the_request() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let client = Client::new(&format!("http://{}", listener.local_addr().expect("bound"))).expect("a client");
        let mut events = client.follow(&[], Some("1-2 &x"));
        let asked = async {
            let (mut stream, _) = listener.accept().await.expect("a connection");
            let mut request = [0; 1_024];
            let bytes = stream.read(&mut request).await.expect("a request");
            String::from_utf8_lossy(&request[..bytes]).into_owned()
        };
        let request = tokio::select! {
            event = events.next() => panic!("{event:?}"),
            request = asked => request,
        };
        assert!(request.starts_with("GET /v1/events?after=1-2%20%26x HTTP/1.1\r\n"), "{request}");
    }

    #[tokio::test]
    async fn a_notice_without_a_position_is_no_event_and_keeps_the_position() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let client = Client::new(&format!("http://{}", listener.local_addr().expect("bound"))).expect("a client");
        let mut events = client.follow(&[], Some("1-2"));
        tokio::spawn(async move {
            for (status, body) in [(200, "data: {\"type\":\"signed_out\"}\n\n"), (401, r#"{"code":"unauthenticated"}"#)]
            {
                let (mut stream, _) = listener.accept().await.expect("a connection");
                assert_ne!(stream.read(&mut [0; 1_024]).await.expect("a request"), 0);
                let response = format!("HTTP/1.1 {status} x\r\nConnection: close\r\n\r\n{body}");
                stream.write_all(response.as_bytes()).await.expect("sent");
            }
        });

        let next = events.next().await;
        assert!(matches!(&next, Err(Error::Refused(problem)) if problem.status == 401), "{next:?}");
        assert_eq!(events.position(), Some("1-2"));
    }

    #[test]
    fn a_block_is_an_event_or_a_position() {
        let (id, event) = read("id: 3-7-0\ndata: {\"id\":\"3-7-0\",\"type\":\"message_posted\",\"user\":\"ada\"}");
        let event = event.expect("an event");
        assert_eq!((id.as_deref(), event.id.as_str(), event.user.as_str()), (Some("3-7-0"), "3-7-0", "ada"));
        assert_eq!(event.json["type"], "message_posted");
        assert_eq!(read("id: 3-9\n:"), (Some("3-9".to_owned()), None));
    }

    #[tokio::test]
    async fn following_begins_when_the_gateway_has_said_from_where() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let mut events = Client::new(&url).expect("a gateway").follow(&[], None);
        let mut stream = {
            let mut begun = std::pin::pin!(events.begin());
            let answers = async {
                let (mut stream, _) = listener.accept().await.expect("a connection");
                let mut request = [0; 1_024];
                assert!(stream.read(&mut request).await.expect("a request") > 0);
                let head = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
                stream.write_all(head).await.expect("sent");
                stream
            };
            let mut stream = tokio::select! {
                _ = &mut begun => panic!("no position was told"),
                stream = answers => stream,
            };
            let waited = timeout(Duration::from_millis(20), &mut begun).await;
            assert!(waited.is_err(), "an answer alone is no position");
            stream.write_all(b"b\r\nid: 3-7\n:\n\n\r\n").await.expect("sent");
            begun.await.expect("a position");
            stream
        };
        assert_eq!(events.position(), Some("3-7"));
        stream.shutdown().await.expect("closed");
    }
}
