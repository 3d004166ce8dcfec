//! Sends requests for the bytes of files. It has one pipe to each data node, which opens with the first request.

use super::pipe::{BEAT, Pipe, Received};
use crate::http::url;
use crate::line::Stream;
use actix_rt::time::{interval, timeout};
use awc::ws::{Frame, Message};
use bytes::Bytes;
use futures_util::{SinkExt, StreamExt};
use lockstep_actors::files::{FileAnswer, FileRequest};
use lockstep_actors::gateway::Unanswered;
use lockstep_protocol::ids::Address;
use std::cell::RefCell;
use std::collections::HashMap;
use std::future::poll_fn;
use std::rc::Rc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::time::MissedTickBehavior;

/// The most chunks that are under way to or from one node. It bounds the memory of that node.
const CHUNKS_MAX: usize = 8;
const OPEN_TIMEOUT: Duration = Duration::from_secs(3);
/// A pipe is closed after this many beats without a frame. With open requests, the node has then ignored as many pings.
const SILENT_BEATS_MAX: u32 = 5;
const IDLE_BEATS_MAX: u32 = 30;

struct Asked {
    request: FileRequest,
    reply: oneshot::Sender<FileAnswer>,
    /// Held until the answer, also if the caller has gone.
    permit: Option<OwnedSemaphorePermit>,
}

/// The queue of one node's pipe.
#[derive(Clone)]
struct Link {
    requests: mpsc::UnboundedSender<Asked>,
    chunks: std::sync::Arc<Semaphore>,
    /// The cluster's secret when the pipe was opened.
    secret: std::sync::Arc<str>,
}

/// For use on one thread. Clones share the pipes.
#[derive(Clone)]
pub struct FileClient {
    http: crate::http::Client,
    links: Rc<RefCell<HashMap<Address, Link>>>,
}

impl FileClient {
    pub fn new(http: crate::http::Client) -> Self {
        Self { http, links: Rc::default() }
    }

    fn link(&self, to: &Address) -> Link {
        let mut links = self.links.borrow_mut();
        // A pipe of an earlier secret finishes its open requests, and ends before the other side retires that secret.
        let secret = self.http.secret();
        links.retain(|_, link| !link.requests.is_closed() && link.secret == secret);
        let open = || {
            let (requests, waiting) = mpsc::unbounded_channel();
            actix_rt::spawn(run(self.http.clone(), url(to, "files"), waiting));
            Link { requests, chunks: Semaphore::new(CHUNKS_MAX).into(), secret }
        };
        links.entry(to.clone()).or_insert_with(open).clone()
    }

    /// How many chunks are under way to or from a node.
    pub fn load(&self, to: &Address) -> usize {
        self.links.borrow().get(to).map_or(0, |link| CHUNKS_MAX - link.chunks.available_permits())
    }

    /// Waits as long as the pipe lives. A chunk in the answer matches its hash.
    pub async fn ask(&self, to: &Address, request: FileRequest) -> Result<FileAnswer, Unanswered> {
        let Link { requests, chunks, .. } = self.link(to);
        let wanted = if let FileRequest::Get(chunk) = request { Some(chunk) } else { None };
        let permit = match request {
            FileRequest::Put { .. } | FileRequest::Get(_) => chunks.acquire_owned().await.ok(),
            FileRequest::Targets | FileRequest::Complete { .. } => None,
        };
        let (reply, answered) = oneshot::channel();
        requests.send(Asked { request, reply, permit }).map_err(|_| Unanswered::Unreached)?;
        match answered.await.map_err(|_| Unanswered::Lost)? {
            FileAnswer::Piece(bytes) if !wanted.is_some_and(|chunk| chunk.matches(&bytes)) => Err(Unanswered::Lost),
            answer => Ok(answer),
        }
    }
}

/// The client's end of an open pipe.
struct Connection {
    stream: Stream,
    pipe: Pipe,
    open: HashMap<u32, (oneshot::Sender<FileAnswer>, Option<OwnedSemaphorePermit>)>,
    last_number: u32,
    silent_beats: u32,
}

/// When this ends, all open and waiting requests fail.
async fn run(http: crate::http::Client, url: String, mut waiting: mpsc::UnboundedReceiver<Asked>) -> Option<()> {
    let (_, stream) = timeout(OPEN_TIMEOUT, http.ws(url).connect()).await.ok()?.ok()?;
    let mut connection =
        Connection { stream, pipe: Pipe::default(), open: HashMap::new(), last_number: 0, silent_beats: 0 };
    let mut beat = interval(BEAT);
    beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            biased;
            asked = waiting.recv() => connection.on_request(asked?),
            frame = poll_fn(|context| connection.poll_frame(context)) => connection.on_frame(frame?)?,
            _ = beat.tick() => connection.on_beat()?,
        }
    }
}

impl Connection {
    fn on_request(&mut self, Asked { request, reply, permit }: Asked) {
        if self.open.is_empty() {
            self.silent_beats = 0;
        }
        self.last_number = self.last_number.wrapping_add(1);
        self.open.insert(self.last_number, (reply, permit));
        let bytes = if let FileRequest::Put { bytes, .. } = &request { bytes.clone() } else { Bytes::new() };
        self.pipe.send(self.last_number, &request, bytes);
    }

    /// Sends what the pace allows, and reads. `None` if the connection has ended.
    fn poll_frame(&mut self, context: &mut Context<'_>) -> Poll<Option<Frame>> {
        while let Some(frame) = self.pipe.next_frame(Instant::now()) {
            if self.stream.start_send_unpin(Message::Binary(frame)).is_err() {
                return Poll::Ready(None);
            }
        }
        if let Poll::Ready(Err(_)) = self.stream.poll_flush_unpin(context) {
            return Poll::Ready(None);
        }
        self.stream.poll_next_unpin(context).map(|frame| frame?.ok())
    }

    fn on_frame(&mut self, frame: Frame) -> Option<()> {
        self.silent_beats = 0;
        let received = match frame {
            Frame::Binary(frame) => self.pipe.on_frame(Instant::now(), frame).ok()?,
            Frame::Ping(_) | Frame::Pong(_) => None,
            Frame::Text(_) | Frame::Continuation(_) | Frame::Close(_) => return None,
        };
        if let Some(Received { number, value, bytes }) = received {
            let answer = if let FileAnswer::Piece(_) = value { FileAnswer::Piece(bytes) } else { value };
            let _ = self.open.remove(&number)?.0.send(answer); // The caller may have gone.
        }
        Some(())
    }

    fn on_beat(&mut self) -> Option<()> {
        self.silent_beats += 1;
        if self.open.is_empty() {
            return (self.silent_beats < IDLE_BEATS_MAX).then_some(());
        }
        self.stream
            .start_send_unpin(Message::Ping(Bytes::new()))
            .ok()
            .filter(|()| self.silent_beats <= SILENT_BEATS_MAX)
    }
}
