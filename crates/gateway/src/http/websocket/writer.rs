//! The messages to the client of a WebSocket.
//!
//! Their frames gather in one buffer, so that one write carries many. Within [`Writer::directly`], the socket's task
//! writes the buffer itself before it sleeps. All other bytes go to the connection's task, as parts of the response's
//! body. Bytes that wait count in the client's budget.

use crate::http::queue::Closed;
use crate::limits::memory::{Budget, Claim};
use actix_http::ws::{CloseCode, OpCode, Parser};
use bytes::{Bytes, BytesMut};
use bytestring::ByteString;
use futures_util::Stream;
use lockstep_net::acceptor::Shortcut;
use std::cell::RefCell;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};
use tokio::sync::Notify;

/// How many bytes may wait for a client that does not read. Each writer may exceed this with one message.
const WAITING_BYTES_MAX: usize = 64 * 1_024;

struct Shared {
    outbox: RefCell<Outbox>,
    emptied: Notify,
    shortcut: Option<Shortcut>,
}

struct Outbox {
    frames: BytesMut,
    claim: Claim,
    /// The running task will write the frames itself.
    is_corked: bool,
    is_closed: bool,
    /// The connection's task, if it waits for a part.
    body: Option<Waker>,
}

impl Outbox {
    fn leave_to_body(&mut self) {
        self.claim.set(self.frames.len());
        if let Some(task) = self.body.take() {
            task.wake();
        }
    }
}

impl Shared {
    /// An idle socket keeps no buffer.
    fn take_frames(&self, outbox: &mut Outbox) -> BytesMut {
        outbox.claim.set(0);
        self.emptied.notify_waiters();
        std::mem::take(&mut outbox.frames)
    }

    fn uncork(&self) {
        let mut outbox = self.outbox.borrow_mut();
        outbox.is_corked = false;
        if outbox.frames.is_empty() {
            return;
        }

        let written = self.shortcut.as_ref().map_or(0, |shortcut| shortcut.write(&outbox.frames));
        if written == outbox.frames.len() {
            self.take_frames(&mut outbox);
            return;
        }

        if written > 0 {
            // A view would keep memory that the budget does not count.
            outbox.frames = BytesMut::from(&outbox.frames[written..]);
        }
        outbox.leave_to_body();
    }
}

/// Each method waits while the client does not read. The connection ends with the last clone.
#[derive(Clone)]
pub struct Writer(Rc<Shared>);

/// The response's body.
pub(super) struct Parts(Rc<Shared>);

pub(super) fn open(shortcut: Option<Shortcut>, budget: &Budget) -> (Writer, Parts) {
    let outbox =
        Outbox { frames: BytesMut::new(), claim: budget.claim(0), is_corked: false, is_closed: false, body: None };
    let shared = Rc::new(Shared { outbox: RefCell::new(outbox), emptied: Notify::new(), shortcut });
    (Writer(shared.clone()), Parts(shared))
}

impl Writer {
    /// Runs `work`, and writes its messages each time that it waits. This saves the wake-up of a second task.
    pub async fn directly<T>(&self, mut work: Pin<&mut impl Future<Output = T>>) -> T {
        poll_fn(|context| {
            self.0.outbox.borrow_mut().is_corked = true;
            let polled = work.as_mut().poll(context);
            self.0.uncork();
            polled
        })
        .await
    }

    /// The claim of a message that must wait for room.
    fn claim_if_full(&self, bytes: usize) -> Option<Claim> {
        let outbox = self.0.outbox.borrow();
        let is_full = !outbox.frames.is_empty() && outbox.frames.len() + bytes > WAITING_BYTES_MAX;
        is_full.then(|| outbox.claim.budget().claim(bytes))
    }

    async fn send(&self, kind: OpCode, payload: &[u8]) -> Result<(), Closed> {
        // A message waits only once, so that a busy clone cannot starve it.
        if let Some(_claim) = self.claim_if_full(payload.len()) {
            self.0.emptied.notified().await;
        }
        self.append(kind, payload)
    }

    fn append(&self, kind: OpCode, payload: &[u8]) -> Result<(), Closed> {
        let mut outbox = self.0.outbox.borrow_mut();
        if outbox.is_closed {
            return Err(Closed);
        }

        Parser::write_message(&mut outbox.frames, payload, kind, true, false);
        outbox.is_closed = kind == OpCode::Close;
        if outbox.is_closed || !outbox.is_corked {
            outbox.leave_to_body();
        }
        Ok(())
    }

    pub async fn text(&self, text: impl Into<ByteString>) -> Result<(), Closed> {
        let text: ByteString = text.into();
        self.send(OpCode::Text, text.as_bytes()).await
    }

    pub async fn ping(&self) -> Result<(), Closed> {
        self.send(OpCode::Ping, &[]).await
    }

    /// The number goes as text, because some clients decode it.
    pub async fn numbered_ping(&self, number: u64) -> Result<(), Closed> {
        self.send(OpCode::Ping, number.to_string().as_bytes()).await
    }

    pub async fn pong(&self, asked: Bytes) -> Result<(), Closed> {
        self.send(OpCode::Pong, &asked).await
    }

    /// Sends the last frame, also for the clones of this writer.
    pub async fn close(&self, code: Option<CloseCode>) {
        let code = code.map(|code| u16::from(code).to_be_bytes());
        let _ = self.send(OpCode::Close, code.as_slice().as_flattened()).await; // The client may have gone.
    }
}

impl Drop for Writer {
    fn drop(&mut self) {
        self.0.outbox.borrow_mut().leave_to_body();
    }
}

impl Stream for Parts {
    type Item = Result<Bytes, !>;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let mut outbox = self.0.outbox.borrow_mut();
        if !outbox.frames.is_empty() {
            return Poll::Ready(Some(Ok(self.0.take_frames(&mut outbox).freeze())));
        }
        if outbox.is_closed || Rc::strong_count(&self.0) == 1 {
            return Poll::Ready(None);
        }

        outbox.body = Some(context.waker().clone());
        Poll::Pending
    }
}

impl Drop for Parts {
    fn drop(&mut self) {
        let mut outbox = self.0.outbox.borrow_mut();
        outbox.is_closed = true;
        self.0.take_frames(&mut outbox);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::key::ClientKey;
    use crate::limits::memory::Memory;
    use futures_util::{FutureExt, StreamExt};
    use lockstep_chat::UserName;
    use std::pin::pin;

    fn socket() -> (Writer, Parts) {
        open(None, &Memory::default().budget(ClientKey::User(UserName::anonymous())))
    }

    #[test]
    fn a_writer_waits_until_its_client_reads_or_leaves() {
        let (writer, mut parts) = socket();
        let large = || Box::pin(writer.text("x".repeat(WAITING_BYTES_MAX)));
        assert_eq!(writer.directly(large().as_mut()).now_or_never(), Some(Ok(())));
        assert!(writer.0.outbox.borrow().claim.bytes() > WAITING_BYTES_MAX);

        let mut second = large();
        assert_eq!(second.as_mut().now_or_never(), None);
        assert!(parts.next().now_or_never().is_some());
        assert_eq!(second.now_or_never(), Some(Ok(())));

        let mut third = large();
        assert_eq!(third.as_mut().now_or_never(), None);
        drop(parts);
        assert_eq!(third.now_or_never(), Some(Err(Closed)));
    }

    #[test]
    fn the_body_ends_after_a_close_frame_or_with_the_last_writer() {
        let (writer, parts) = socket();
        let work = pin!(async {
            writer.text("a").await?;
            writer.close(Some(CloseCode::Away)).await;
            writer.text("b").await
        });
        assert_eq!(writer.directly(work).now_or_never(), Some(Err(Closed)));
        let frames = Bytes::from_static(b"\x81\x01a\x88\x02\x03\xe9");
        assert_eq!(parts.collect::<Vec<_>>().now_or_never(), Some(vec![Ok(frames)]));

        let (last, mut parts) = socket();
        assert_eq!(parts.next().now_or_never(), None);
        drop(last);
        assert_eq!(parts.next().now_or_never(), Some(None));
    }
}
