//! Serves a request for a web socket, and then its connection, without the buffers of the web framework.
//!
//! The framework keeps at least 16 KiB for each connection, and most sockets are idle. Here, the request's body reads from
//! the connection when its handler asks, and each part of the answer's body is written as it is.
//! While this task waits for the body, the socket's own task may write through a [`Shortcut`].

use super::DISCONNECT_TIMEOUT;
use super::connection::Connection;
use actix_codec::{Encoder, Framed, FramedParts};
use actix_http::body::{BoxBody, MessageBody};
use actix_http::error::PayloadError;
use actix_http::h1::{Codec, Message};
use actix_http::{ConnectionType, HttpMessage, Method, Payload, Request, Response, StatusCode};
use bytes::{Buf, Bytes, BytesMut};
use futures_util::{FutureExt, Stream, StreamExt, stream};
use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::io;
use std::mem::MaybeUninit;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::{Context, Poll, Waker, ready};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf};

const READ_BYTES_MAX: usize = 32 << 10;

/// The connection's task owns it. So the connection closes with that task, also if another task reads from it.
struct Shared<T: ?Sized> {
    connection: Option<Rc<Connection>>,
    reader: WakeOnDrop,
    has_input_ended: Cell<bool>,
    /// The connection's task, while it has written all parts and waits for the next one.
    idle_task: RefCell<Option<Waker>>,
    io: RefCell<T>,
}

impl<T> Shared<T> {
    fn new(io: T) -> Rc<Self> {
        Rc::new(Self {
            connection: Connection::of_this_task(),
            reader: WakeOnDrop::default(),
            has_input_ended: Cell::new(false),
            idle_task: RefCell::default(),
            io: RefCell::new(io),
        })
    }
}

/// Writes to a connection without waking its task. The extensions of an upgrade request have one.
pub struct Shortcut(Weak<Shared<dyn AsyncWrite + Unpin>>);

impl Shortcut {
    fn to<T: AsyncWrite + Unpin + 'static>(shared: &Rc<Shared<T>>) -> Self {
        let shared: Weak<Shared<T>> = Rc::downgrade(shared);
        Self(shared)
    }

    /// Returns how many bytes were written. The answer's body must supply the rest, and then also meets any error.
    pub fn write(&self, bytes: &[u8]) -> usize {
        let Some(shared) = self.0.upgrade() else { return 0 };
        let idle_task = shared.idle_task.borrow();
        let Some(task) = &*idle_task else { return 0 };

        // With this waker, the connection's task finishes a flush of TLS that must wait.
        let mut context = Context::from_waker(task);
        let mut io = shared.io.borrow_mut();
        let Poll::Ready(Ok(count)) = Pin::new(&mut *io).poll_write(&mut context, bytes) else { return 0 };
        if matches!(Pin::new(&mut *io).poll_flush(&mut context), Poll::Ready(Err(_))) {
            task.wake_by_ref();
        }

        if let Some(connection) = &shared.connection {
            connection.record_part();
        }
        count
    }
}

#[derive(Default)]
struct WakeOnDrop(Cell<Option<Waker>>);

impl Drop for WakeOnDrop {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(Waker::wake);
    }
}

/// The bytes from the client.
fn incoming<T: AsyncRead + Unpin>(shared: Weak<Shared<T>>) -> impl Stream<Item = Result<Bytes, PayloadError>> {
    stream::poll_fn(move |context| {
        let Some(shared) = shared.upgrade() else { return Poll::Ready(None) };
        shared.reader.0.set(Some(context.waker().clone()));
        let mut space = [const { MaybeUninit::uninit() }; READ_BYTES_MAX];
        let mut read = ReadBuf::uninit(&mut space);
        ready!(Pin::new(&mut *shared.io.borrow_mut()).poll_read(context, &mut read))?;
        shared.has_input_ended.set(read.filled().is_empty());
        Poll::Ready((!read.filled().is_empty()).then(|| Ok(Bytes::copy_from_slice(read.filled()))))
    })
}

/// Writes `unsent`, and then the body to its end.
fn poll_send<T: AsyncWrite + Unpin>(
    Shared { io, idle_task, .. }: &Shared<T>,
    unsent: &mut Bytes,
    body: &mut BoxBody,
    context: &mut Context<'_>,
) -> Poll<io::Result<()>> {
    *idle_task.borrow_mut() = None;
    loop {
        while !unsent.is_empty() {
            match ready!(Pin::new(&mut *io.borrow_mut()).poll_write(context, unsent))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                count => unsent.advance(count),
            }
        }
        *unsent = Bytes::new(); // An empty view still holds its memory.
        match Pin::new(&mut *body).poll_next(context) {
            Poll::Ready(Some(part)) => *unsent = part.map_err(|error| io::Error::other(error.to_string()))?,
            Poll::Ready(None) => return Poll::Ready(Ok(())),
            Poll::Pending => {
                ready!(Pin::new(&mut *io.borrow_mut()).poll_flush(context))?;
                *idle_task.borrow_mut() = Some(context.waker().clone());
                return Poll::Pending;
            }
        }
    }
}

/// A connection that closes with unread bytes is reset, and the client can lose the last answer.
async fn close<T: AsyncRead + AsyncWrite + Unpin>(mut io: T, has_input_ended: bool) -> io::Result<()> {
    io.shutdown().await?;
    if !has_input_ended {
        let _ = tokio::time::timeout(DISCONNECT_TIMEOUT, tokio::io::copy(&mut io, &mut tokio::io::sink())).await;
    }
    Ok(())
}

/// The bytes of the response's head behind `earlier`, and its body. A refusal ends the connection, too.
fn encoded(mut codec: Codec, mut earlier: BytesMut, response: Response<BoxBody>) -> io::Result<(Bytes, BoxBody)> {
    let (mut head, mut body) = response.into_parts();
    head.head_mut().no_chunking(true);
    let is_accepted = head.status() == StatusCode::SWITCHING_PROTOCOLS;
    if !is_accepted {
        head.head_mut().set_connection_type(ConnectionType::Close);
    }
    codec.encode(Message::Item((head, body.size())), &mut earlier)?;

    // A greeting that is ready shares the write of the head.
    if is_accepted && let Some(Some(part)) = poll_fn(|context| Pin::new(&mut body).poll_next(context)).now_or_never() {
        earlier.extend_from_slice(&part.map_err(|error| io::Error::other(error.to_string()))?);
    }
    Ok((earlier.freeze(), body))
}

pub(super) async fn serve<T, F>(
    mut request: Request,
    framed: Framed<T, Codec>,
    answer: impl FnOnce(Request) -> F,
) -> io::Result<()>
where
    T: AsyncRead + AsyncWrite + Unpin + 'static,
    F: Future<Output = Response<BoxBody>>,
{
    let FramedParts { io, codec, read_buf, write_buf, .. } = framed.into_parts();
    let shared = Shared::new(io);
    request.extensions_mut().insert(Shortcut::to(&shared));
    let early = (!read_buf.is_empty()).then(|| Ok(Bytes::copy_from_slice(&read_buf)));
    drop(read_buf);
    *request.payload() =
        Payload::Stream { payload: Box::pin(stream::iter(early).chain(incoming(Rc::downgrade(&shared)))) };
    let _counted_as_open = request.take_conn_data();
    let wants_body = request.method() != Method::HEAD;
    let (mut unsent, body) = encoded(codec, write_buf, answer(request).await)?;
    let mut body = if wants_body { body } else { ().boxed() };
    poll_fn(|context| poll_send(&shared, &mut unsent, &mut body, context)).await?;
    drop(body);

    let has_input_ended = shared.has_input_ended.get();
    let Some(io) = Rc::into_inner(shared).map(|shared| shared.io.into_inner()) else { return Ok(()) };
    close(io, has_input_ended).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::acceptor::count_activity;
    use actix_http::body::BodyStream;
    use tokio::io::AsyncReadExt;

    /// A body that waits for ever after this part.
    fn body_of(part: &'static str) -> BoxBody {
        let first = stream::iter([Ok::<_, io::Error>(Bytes::from(part))]);
        BoxBody::new(BodyStream::new(first.chain(stream::pending())))
    }

    #[test]
    fn a_shortcut_never_overtakes_the_body_and_counts_as_activity() {
        let story = count_activity(async {
            let (io, mut client) = tokio::io::duplex(4);
            let shared = Shared::new(io);
            let shortcut = Shortcut::to(&shared);
            let mut context = Context::from_waker(Waker::noop());
            let mut unsent = Bytes::new();
            let mut read = [0; 4];
            assert_eq!(shortcut.write(b"x"), 0, "the head comes first");

            for part in ["ab", "cdef"] {
                assert!(poll_send(&shared, &mut unsent, &mut body_of(part), &mut context).is_pending());
            }
            client.read_exact(&mut read).await.expect("bytes");
            assert_eq!(shortcut.write(b"x"), 0, "there is room, but a part is unfinished");

            assert!(poll_send(&shared, &mut unsent, &mut body_of("g"), &mut context).is_pending());
            assert_eq!(shortcut.write(b"hi"), 1);
            client.read_exact(&mut read).await.expect("bytes");
            read
        });

        assert_eq!(story.now_or_never(), Some((*b"efgh", 1)));
    }

    #[actix_rt::test]
    async fn the_greeting_leaves_with_the_head() {
        let response = Response::with_body(StatusCode::SWITCHING_PROTOCOLS, body_of("hello"));
        let (first, _) = encoded(Codec::default(), BytesMut::new(), response).expect("a head");

        assert!(first.ends_with(b"\r\n\r\nhello"), "{first:?}");
    }
}
