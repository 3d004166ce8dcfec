//! The sender's end of a stream of peer messages. It reads while it writes, because a large bundle can take longer than
//! any timeout.
//!
//! Not here: which messages go when (`outbox.rs`), and the receiver's end (`frames.rs`).

use crate::copies::Copies;
use actix_codec::Framed;
use awc::BoxedSocket;
use awc::ws::{self, Codec};
use bytes::Bytes;
use futures_util::{SinkExt, StreamExt};
use std::future::poll_fn;
use std::task::Poll;
use std::time::{Duration, Instant};

pub(crate) type Stream = Framed<BoxedSocket, Codec>;

pub(crate) struct Line<'a> {
    stream: Stream,
    pub copies: &'a mut Copies,
    /// The number of messages in the stream's buffer.
    pub unwritten: u64,
    pub sent_at: Option<Instant>,
    /// The first ping since the last pong.
    pub asked_at: Option<Instant>,
}

pub(crate) enum LineEvent {
    Written,
    Frame(ws::Frame),
    Ended,
}

impl<'a> Line<'a> {
    pub fn new(stream: Stream, copies: &'a mut Copies) -> Self {
        Self { stream, copies, unwritten: 0, sent_at: None, asked_at: None }
    }

    /// Buffers the bundle of `count` messages. Returns whether the stream is still open.
    pub fn push(&mut self, count: usize, bundle: Bytes) -> bool {
        if count == 0 {
            return true;
        }
        self.unwritten += count as u64;
        self.sent_at = Some(Instant::now());
        let ping = self.copies.take_ping().map(ws::Message::Ping);
        let mut frames = [ws::Message::Binary(bundle)].into_iter().chain(ping);
        frames.all(|frame| self.stream.start_send_unpin(frame).is_ok())
    }

    /// Buffers a ping. Returns false if the peer has been silent for `timeout`.
    pub fn ping(&mut self, timeout: Duration) -> bool {
        let asked_at = *self.asked_at.get_or_insert_with(Instant::now);
        asked_at.elapsed() < timeout && self.stream.start_send_unpin(ws::Message::Ping(Bytes::new())).is_ok()
    }

    /// Writes the buffer, and reads. Cancel-safe.
    pub fn next(&mut self) -> impl Future<Output = LineEvent> {
        poll_fn(|context| match self.stream.poll_flush_unpin(context) {
            Poll::Ready(Err(_)) => Poll::Ready(LineEvent::Ended),
            Poll::Ready(Ok(())) if self.unwritten > 0 => Poll::Ready(LineEvent::Written),
            Poll::Ready(Ok(())) | Poll::Pending => {
                let frame = self.stream.poll_next_unpin(context);
                frame.map(|frame| frame.and_then(Result::ok).map_or(LineEvent::Ended, LineEvent::Frame))
            }
        })
    }
}
