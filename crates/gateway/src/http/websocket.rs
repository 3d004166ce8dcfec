//! The transport of all WebSockets (RFC 6455), with a bound on the memory in both directions.
//!
//! The codec is actix-http's. It compares a frame with its limit only after it has buffered the whole frame. So this
//! file checks the announced length first. It also joins fragments.
//!
//! Not here: sending (`websocket/writer.rs`), and what the messages mean (`v1/socket.rs`, `lockstep_slack`).

mod writer;

pub use writer::Writer;

use crate::error::ApiError;
use crate::limits::memory::{Budget, Claim};
use actix_codec::Decoder;
use actix_http::ws::{self, CloseCode, Codec, Frame, Item};
use actix_web::body::BodyStream;
use actix_web::{HttpMessage, HttpRequest, HttpResponse, web};
use bytes::{Bytes, BytesMut};
use futures_util::StreamExt;
use lockstep_net::acceptor::{self, Shortcut};
use std::mem::take;
use std::time::Instant;

/// The most fragments of one message. Empty fragments would never reach the limit in bytes.
const FRAGMENTS_MAX: usize = 65_536;
/// After a message of this size, the read buffer is given back, also if it has the next message.
const BUFFER_BYTES_KEPT: usize = 64 * 1_024;
/// The longest payload of a ping, a pong or a close frame.
const CONTROL_BYTES_MAX: usize = 125;

/// A whole message of the client.
#[derive(Debug, PartialEq, Eq)]
pub enum Incoming {
    Text(String),
    Binary(Vec<u8>),
    Ping(Bytes),
    Close,
}

/// Turns the bytes of a client into messages. It does no I/O.
pub struct Assembler {
    codec: Codec,
    bytes_max: usize,
    unread: BytesMut,
    /// The fragments of the current message. They are copied, so that a short message keeps no large buffer alive.
    message: Vec<u8>,
    fragments: usize,
    is_text: bool,
    last_pong: u64,
}

impl Assembler {
    /// `bytes_max` is the size of the largest message.
    pub fn new(bytes_max: usize) -> Self {
        let codec = Codec::new().max_size(bytes_max.max(CONTROL_BYTES_MAX));
        Self {
            codec,
            bytes_max,
            unread: BytesMut::new(),
            message: Vec::new(),
            fragments: 0,
            is_text: false,
            last_pong: 0,
        }
    }

    /// Adds bytes. Call `pop` until it returns None before you add more.
    pub fn push(&mut self, bytes: &[u8]) {
        self.unread.extend_from_slice(bytes);
    }

    /// The memory of the messages that are not complete yet.
    fn bytes(&self) -> usize {
        self.unread.len() + self.message.len()
    }

    /// The next message, or None if it is incomplete. An error is the code with which to close the socket.
    pub fn pop(&mut self) -> Result<Option<Incoming>, CloseCode> {
        loop {
            self.check_announced_length()?;
            let Some(frame) = self.codec.decode(&mut self.unread).map_err(|_| CloseCode::Protocol)? else {
                return Ok(None);
            };
            if let Some(incoming) = self.add(frame)? {
                return Ok(Some(incoming));
            }
        }
    }

    /// Refuses the next frame by its header (RFC 6455, section 5.2), before its payload arrives.
    fn check_announced_length(&self) -> Result<(), CloseCode> {
        let [first, second, rest @ ..] = &self.unread[..] else { return Ok(()) };
        let length = match second & 0x7f {
            126 => rest.first_chunk().map(|bytes| u64::from(u16::from_be_bytes(*bytes))),
            127 => rest.first_chunk().map(|bytes| u64::from_be_bytes(*bytes)),
            short => Some(u64::from(short)),
        };
        let is_control = first & 0x08 != 0;
        let (space, code) = match is_control {
            true => (CONTROL_BYTES_MAX, CloseCode::Protocol),
            false => (self.bytes_max - self.message.len(), CloseCode::Size),
        };
        if length.is_some_and(|length| length > space as u64) { Err(code) } else { Ok(()) }
    }

    fn add(&mut self, frame: Frame) -> Result<Option<Incoming>, CloseCode> {
        let (bytes, is_text, is_last) = match frame {
            Frame::Ping(bytes) => return Ok(Some(Incoming::Ping(Bytes::copy_from_slice(&bytes)))),
            Frame::Pong(bytes) => {
                self.last_pong = String::from_utf8_lossy(&bytes).parse().unwrap_or(self.last_pong);
                return Ok(None);
            }
            Frame::Close(_) => return Ok(Some(Incoming::Close)),
            Frame::Text(bytes) => (bytes, true, true),
            Frame::Binary(bytes) => (bytes, false, true),
            Frame::Continuation(Item::FirstText(bytes)) => (bytes, true, false),
            Frame::Continuation(Item::FirstBinary(bytes)) => (bytes, false, false),
            Frame::Continuation(Item::Continue(bytes)) => (bytes, self.is_text, false),
            Frame::Continuation(Item::Last(bytes)) => (bytes, self.is_text, true),
        };
        (self.is_text, self.fragments) = (is_text, self.fragments + 1);
        if self.fragments > FRAGMENTS_MAX {
            return Err(CloseCode::Size);
        }
        self.message.extend_from_slice(&bytes);
        if is_last { self.finish().map(Some) } else { Ok(None) }
    }

    fn finish(&mut self) -> Result<Incoming, CloseCode> {
        let message = take(&mut self.message);
        self.fragments = 0;
        if self.unread.is_empty() || message.len() > BUFFER_BYTES_KEPT {
            self.unread = BytesMut::from(&self.unread[..]);
        }
        match self.is_text {
            true => String::from_utf8(message).map(Incoming::Text).map_err(|_| CloseCode::Invalid),
            false => Ok(Incoming::Binary(message)),
        }
    }
}

/// The messages from the client.
pub struct Reader {
    payload: web::Payload,
    assembler: Assembler,
    claim: Claim,
    /// When the client last sent anything. A pong counts.
    pub heard_at: Instant,
}

impl Reader {
    /// The next message, or the code with which to close the socket. Cancel-safe.
    pub async fn next(&mut self) -> Result<Incoming, CloseCode> {
        loop {
            if let Some(incoming) = self.next_or_pong().await? {
                return Ok(incoming);
            }
        }
    }

    /// The last number of `Writer::numbered_ping` that the client has returned, or 0.
    pub fn last_pong(&self) -> u64 {
        self.assembler.last_pong
    }

    /// Like `next`, but returns `None` if only `last_pong` has changed.
    pub async fn next_or_pong(&mut self) -> Result<Option<Incoming>, CloseCode> {
        let known = self.last_pong();
        loop {
            if let Some(incoming) = self.assembler.pop()? {
                self.claim.set(self.assembler.bytes());
                return Ok(Some(incoming));
            }
            if self.claim.bytes() != self.assembler.bytes() {
                self.claim.try_set(self.assembler.bytes()).map_err(|_| CloseCode::Again)?;
            }
            if self.last_pong() != known {
                return Ok(None);
            }
            match self.payload.next().await {
                Some(Ok(bytes)) => self.assembler.push(&bytes),
                Some(Err(_)) | None => return Ok(Some(Incoming::Close)),
            }
            self.heard_at = Instant::now();
        }
    }
}

/// Answers the handshake. `bytes_max` is the size of the largest incoming message.
pub fn accept(
    request: &HttpRequest,
    payload: web::Payload,
    bytes_max: usize,
    budget: &Budget,
) -> Result<(HttpResponse, Writer, Reader), ApiError> {
    let mut response = ws::handshake(request.head())
        .map_err(|error| ApiError::Malformed(format!("this path is for WebSockets: {error}")))?;
    let (writer, parts) = writer::open(request.extensions_mut().remove::<Shortcut>(), budget);
    let body = acceptor::keep_alive(BodyStream::new(parts));
    let response = HttpResponse::from(response.finish().set_body(body)).map_into_boxed_body();
    let reader =
        Reader { payload, assembler: Assembler::new(bytes_max), claim: budget.claim(0), heard_at: Instant::now() };
    Ok((response, writer, reader))
}
