//! Serves a request for a web socket, and then its connection, without the buffers of the web framework.
//!
//! The framework keeps at least 16 KiB for each connection, and most sockets are idle. Here, the request's body reads from
//! the connection when its handler asks, and each part of the answer's body is written as it is.

use super::DISCONNECT_TIMEOUT;
use actix_codec::{Encoder, Framed, FramedParts};
use actix_http::body::{BoxBody, MessageBody};
use actix_http::error::PayloadError;
use actix_http::h1::{Codec, Message};
use actix_http::{ConnectionType, Method, Payload, Request, Response, StatusCode};
use bytes::{Buf, Bytes, BytesMut};
use futures_util::{Stream, StreamExt, stream};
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
struct Shared<T> {
    io: RefCell<T>,
    reader: WakeOnDrop,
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
        Poll::Ready((!read.filled().is_empty()).then(|| Ok(Bytes::copy_from_slice(read.filled()))))
    })
}

/// Writes `unsent`, and then the body to its end.
fn poll_send<T: AsyncWrite + Unpin>(
    io: &RefCell<T>,
    (unsent, body): (&mut Bytes, &mut BoxBody),
    context: &mut Context<'_>,
) -> Poll<io::Result<()>> {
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
                return Poll::Pending;
            }
        }
    }
}

/// A connection that closes with unread bytes is reset, and the client can lose the last answer.
async fn close<T: AsyncRead + AsyncWrite + Unpin>(mut io: T) -> io::Result<()> {
    io.shutdown().await?;
    let _ = tokio::time::timeout(DISCONNECT_TIMEOUT, tokio::io::copy(&mut io, &mut tokio::io::sink())).await;
    Ok(())
}

/// The bytes of the response's head behind `earlier`, and its body. A refusal ends the connection, too.
fn encoded(mut codec: Codec, mut earlier: BytesMut, response: Response<BoxBody>) -> io::Result<(Bytes, BoxBody)> {
    let (mut head, body) = response.into_parts();
    head.head_mut().no_chunking(true);
    if head.status() != StatusCode::SWITCHING_PROTOCOLS {
        head.head_mut().set_connection_type(ConnectionType::Close);
    }
    codec.encode(Message::Item((head, body.size())), &mut earlier)?;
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
    let shared = Rc::new(Shared { io: RefCell::new(io), reader: WakeOnDrop::default() });
    let early = (!read_buf.is_empty()).then(|| Ok(Bytes::copy_from_slice(&read_buf)));
    drop(read_buf);
    *request.payload() =
        Payload::Stream { payload: Box::pin(stream::iter(early).chain(incoming(Rc::downgrade(&shared)))) };
    let _counted_as_open = request.take_conn_data();
    let wants_body = request.method() != Method::HEAD;
    let (mut unsent, body) = encoded(codec, write_buf, answer(request).await)?;
    let mut body = if wants_body { body } else { ().boxed() };
    poll_fn(|context| poll_send(&shared.io, (&mut unsent, &mut body), context)).await?;
    drop(body);
    let Some(io) = Rc::into_inner(shared).map(|shared| shared.io.into_inner()) else { return Ok(()) };
    close(io).await
}
