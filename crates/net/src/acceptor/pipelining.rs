//! Hands the requests of a connection to the web framework one at a time.
//!
//! The framework parses all pipelined requests that it has read, and each takes about 200 times its size. It also
//! buffers answers without a body beyond any limit. So the next head is passed on only when the last request has begun,
//! and while the client reads its answers. The framework's own parser determines how long a body is.
//!
//! The framework also queues each chunk of a body, and limits only their bytes. So tiny chunks have a limit here.
//!
//! Source: RFC 9112, sections 2.2, 6.3 and 7.1.

use actix_http::header::CONTENT_LENGTH;
use actix_http::{HttpMessage, Payload, Request, Version};
use bytes::{Buf, Bytes};
use std::cell::Cell;
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker, ready};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::Notify;

/// After this many chunks, other connections get their turn.
const CHUNKS_PER_TURN: usize = 64;
/// A chunk below `CHUNK_BYTES_MIN` adds its missing bytes to a deficit, and a longer chunk reduces that deficit.
/// The connection is closed when the deficit exceeds this many bytes.
const CHUNKS_LACK_MAX: u64 = 16 << 10;
const CHUNK_BYTES_MIN: u64 = 8;

#[derive(Default)]
struct Chunks {
    in_turn: usize,
    lack: u64,
}

impl Chunks {
    fn count(&mut self, bytes: u64) {
        self.in_turn += 1;
        self.lack = (self.lack + CHUNK_BYTES_MIN).saturating_sub(bytes);
    }
}

/// The part of a request that the next byte belongs to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Part {
    /// Empty lines may stand before a request.
    #[default]
    Gap,
    Head {
        is_line_empty: bool,
    },
    /// The head is passed on, and its request has not begun.
    Queued,
    Body {
        left: u64,
    },
    ChunkSize {
        bytes: u64,
        has_all_digits: bool,
    },
    /// Includes the line break behind the data.
    Chunk {
        left: u64,
    },
    /// The fields behind the last chunk.
    Trailer {
        is_line_empty: bool,
    },
    /// A web socket.
    Endless,
}

impl Part {
    fn behind_head(request: &mut Request) -> Self {
        if matches!(request.payload(), Payload::None) {
            return Self::Gap;
        }
        let headers = request.headers();
        let length = headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.trim().parse().ok());
        if request.version() == Version::HTTP_11 && request.chunked().unwrap_or(false) {
            return Self::FIRST_CHUNK;
        }
        length.filter(|left| *left > 0).map_or(Self::Endless, |left| Self::Body { left })
    }

    const FIRST_CHUNK: Self = Self::ChunkSize { bytes: 0, has_all_digits: false };

    /// Advances over these bytes, up to the end of a head. Returns how many may pass.
    fn pass(&mut self, bytes: &[u8], chunks: &mut Chunks) -> usize {
        let mut passed = 0;
        while chunks.in_turn < CHUNKS_PER_TURN
            && let Some(&byte) = bytes.get(passed)
        {
            let rest = (bytes.len() - passed) as u64;
            let (next, step) = match *self {
                Self::Queued => break,
                Self::Endless => (Self::Endless, rest),
                Self::Body { left } if left > rest => (Self::Body { left: left - rest }, rest),
                Self::Body { left } => (Self::Gap, left),
                Self::Chunk { left } if left > rest => (Self::Chunk { left: left - rest }, rest),
                Self::Chunk { left } => (Self::FIRST_CHUNK, left),
                Self::Head { is_line_empty: false } if byte != b'\n' => {
                    (*self, bytes[passed..].iter().position(|byte| *byte == b'\n').map_or(rest, |end| end as u64))
                }
                Self::Gap | Self::Head { .. } | Self::Trailer { .. } => (self.in_head(byte), 1),
                Self::ChunkSize { bytes, has_all_digits } => (Self::in_chunk_size(bytes, has_all_digits, byte), 1),
            };
            if let (Self::ChunkSize { bytes, .. }, Self::Chunk { .. }) = (*self, next) {
                chunks.count(bytes);
            }
            *self = next;
            passed += step as usize;
        }
        passed
    }

    fn in_head(self, byte: u8) -> Self {
        match (self, byte) {
            (_, b'\r') | (Self::Gap, b'\n') => self,
            (Self::Head { is_line_empty: true }, b'\n') => Self::Queued,
            (Self::Trailer { is_line_empty: true }, b'\n') => Self::Gap,
            (Self::Trailer { .. }, _) => Self::Trailer { is_line_empty: byte == b'\n' },
            _ => Self::Head { is_line_empty: byte == b'\n' },
        }
    }

    fn in_chunk_size(bytes: u64, has_all_digits: bool, byte: u8) -> Self {
        if !has_all_digits && let Some(digit) = char::from(byte).to_digit(16) {
            Self::ChunkSize { bytes: bytes.saturating_mul(16) | u64::from(digit), has_all_digits }
        } else if byte != b'\n' {
            Self::ChunkSize { bytes, has_all_digits: true }
        } else if bytes == 0 {
            Self::Trailer { is_line_empty: true }
        } else {
            Self::Chunk { left: bytes.saturating_add(2) }
        }
    }
}

/// The state that a connection's stream shares with its requests.
#[derive(Default)]
pub(super) struct PipelineGate {
    part: Cell<Part>,
    /// The task whose read was held back.
    held: Cell<Option<Waker>>,
    has_input_ended: Cell<bool>,
    input_end: Notify,
}

impl PipelineGate {
    pub(super) fn begin(&self, request: &mut Request) {
        self.part.set(Part::behind_head(request));
        self.wake();
    }

    pub(super) async fn until_input_ends(&self) {
        if !self.has_input_ended.get() {
            self.input_end.notified().await;
        }
    }

    fn end_input(&self) {
        self.has_input_ended.set(true);
        self.input_end.notify_waiters();
    }

    fn wake(&self) {
        self.held.take().into_iter().for_each(Waker::wake);
    }
}

pub(super) struct GatedStream<T> {
    stream: T,
    gate: Rc<PipelineGate>,
    /// Read, and not passed on yet.
    early: Bytes,
    is_write_blocked: bool,
    chunks: Chunks,
}

impl<T> GatedStream<T> {
    pub(super) fn new(stream: T, gate: Rc<PipelineGate>) -> Self {
        Self { stream, gate, early: Bytes::new(), is_write_blocked: false, chunks: Chunks::default() }
    }

    fn note_write<R>(&mut self, result: Poll<R>) -> Poll<R> {
        if std::mem::replace(&mut self.is_write_blocked, result.is_pending()) && result.is_ready() {
            self.gate.wake();
        }
        result
    }
}

impl<T: AsyncRead + Unpin> AsyncRead for GatedStream<T> {
    fn poll_read(self: Pin<&mut Self>, context: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let mut part = this.gate.part.get();
        if part == Part::Queued || (this.is_write_blocked && matches!(part, Part::Gap | Part::Head { .. })) {
            this.gate.held.set(Some(context.waker().clone()));
            return Poll::Pending;
        }
        if this.chunks.lack > CHUNKS_LACK_MAX {
            return Poll::Ready(Err(io::Error::new(io::ErrorKind::InvalidData, "the body has too many tiny chunks")));
        }
        if this.chunks.in_turn == CHUNKS_PER_TURN {
            this.chunks.in_turn = 0;
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        if this.early.is_empty() {
            let before = buffer.filled().len();
            ready!(Pin::new(&mut this.stream).poll_read(context, buffer))?;
            if buffer.filled().len() == before && buffer.remaining() > 0 {
                this.gate.end_input();
            }

            let end = before + part.pass(&buffer.filled()[before..], &mut this.chunks);
            this.early = Bytes::copy_from_slice(&buffer.filled()[end..]);
            buffer.set_filled(end);
        } else {
            let passed = part.pass(&this.early[..this.early.len().min(buffer.remaining())], &mut this.chunks);
            buffer.put_slice(&this.early[..passed]);
            this.early.advance(passed);
        }
        this.gate.part.set(part);
        Poll::Ready(Ok(()))
    }
}

impl<T: AsyncWrite + Unpin> AsyncWrite for GatedStream<T> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(context, bytes);
        self.note_write(written)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(context, parts);
        self.note_write(written)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_pass_up_to_the_end_of_the_next_head_however_they_are_split() {
        let head = "\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n";
        let next = "GET / HTTP/1.1\n\n";
        let bodies = [
            (Part::Gap, ""),
            (Part::FIRST_CHUNK, "0\r\nDigest: a\r\n\r\n"),
            (Part::Body { left: 6 }, "a\n\nb\n\n"),
            (Part::FIRST_CHUNK, "A;ff=1\r\na\r\n\r\n0\r\n\r\n\r\n1\r\n\n\r\n0\r\n\r\n"),
        ];
        for ((first, body), step) in bodies.into_iter().flat_map(|body| [1, 2, 7, 100].map(|step| (body, step))) {
            let mut part = first;
            let all = [body, head, next].concat();
            let passed: usize = all.as_bytes().chunks(step).map(|piece| part.pass(piece, &mut Chunks::default())).sum();
            assert_eq!((passed, part), (body.len() + head.len(), Part::Queued), "{body:?} in steps of {step}");
        }
    }
}
