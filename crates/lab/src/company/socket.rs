//! A minimal WebSocket client (RFC 6455). For 10,000 people, a full client would use much of the machine's resources.

use super::scan;
use crate::http::connection;
use lockstep_client::Gateway;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

/// The buffer of an idle socket, and the one for the rest of a long message.
const IDLE_BYTES: usize = 2 << 10;
const BUSY_BYTES: usize = 64 << 10;
/// The first byte of a frame with a whole text.
const TEXT: u8 = 0x81;
const CLOSE: u8 = 0x88;
const MASKED: u8 = 0x80;

/// The default stands for no answer.
#[derive(Default)]
pub struct Answer {
    pub status: u64,
    pub retry_after_s: Option<u64>,
    /// It contains the body.
    pub text: String,
}

impl From<connection::Answer<'_>> for Answer {
    fn from(answer: connection::Answer<'_>) -> Self {
        let text = String::from_utf8_lossy(answer.body).into_owned();
        Self { status: answer.status.into(), retry_after_s: answer.retry_after_s, text }
    }
}

impl Answer {
    pub fn is_success(&self) -> bool {
        (200..300).contains(&self.status)
    }

    pub fn may_pass(&self) -> bool {
        matches!(self.status, 0 | 408 | 429 | 500..)
    }

    /// Such as `503 overloaded`.
    pub fn refusal(&self) -> String {
        match self.status {
            0 => "no answer".to_owned(),
            status => format!("{status} {}", scan::string(&self.text, "code")),
        }
    }
}

pub struct Socket {
    stream: TcpStream,
    input: Vec<u8>,
}

impl Socket {
    pub async fn open(gateway: &Gateway, path: &str, token: &str) -> Result<Self, Answer> {
        let host = gateway.name();
        let request = format!(
            "GET {path} HTTP/1.1\r\nHost: {host}\r\nAuthorization: Bearer {token}\r\nConnection: Upgrade\r\n\
             Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"
        );
        let Some((mut socket, head_bytes)) = Self::ask(host, &request).await else { return Err(Answer::default()) };
        if socket.input.starts_with(b"HTTP/1.1 101") {
            socket.input.drain(..head_bytes);
            return Ok(socket);
        }

        let text = String::from_utf8_lossy(&socket.input).into_owned();
        let status = text.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or_default();
        Err(Answer { status, retry_after_s: None, text })
    }

    /// Also returns the length of the answer's head.
    async fn ask(host: &str, request: &str) -> Option<(Self, usize)> {
        let stream = TcpStream::connect(host).await.ok()?;
        stream.set_nodelay(true).ok()?;
        stream.set_zero_linger().ok()?; // Its port is free at once, without TIME_WAIT.

        let mut socket = Self { stream, input: Vec::with_capacity(IDLE_BYTES) };
        socket.write(request.as_bytes()).await?;
        loop {
            socket.read().await?;
            if let Some(at) = socket.input.windows(4).position(|bytes| bytes == b"\r\n\r\n") {
                return Some((socket, at + 4));
            }
        }
    }

    pub async fn write(&mut self, bytes: &[u8]) -> Option<()> {
        self.stream.write_all(bytes).await.ok()
    }

    /// `None` at the end of the socket. It can be cancelled without loss.
    pub async fn read(&mut self) -> Option<()> {
        if self.input.is_empty() {
            self.input.shrink_to(IDLE_BYTES);
        } else {
            self.input.reserve(BUSY_BYTES);
        }
        let count = self.stream.read_buf(&mut self.input).await.ok()?;
        (count > 0).then_some(())
    }

    /// Passes on the whole messages that were read. `None` at the end of the socket.
    pub fn take_messages(&mut self, hear: &impl Fn(&str)) -> Option<()> {
        let mut rest = self.input.as_slice();
        while let Some((payload, after)) = split_frame(rest) {
            match rest[0] {
                TEXT => hear(str::from_utf8(payload).ok()?),
                CLOSE => return None,
                _ => {}
            }
            rest = after;
        }

        let taken = self.input.len() - rest.len();
        self.input.drain(..taken);
        Some(())
    }
}

/// The payload of the first frame, and the bytes after it. `None` while the frame is incomplete.
fn split_frame(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = match bytes.get(1)? {
        126 => bytes[2..].split_at_checked(2)?,
        127 => bytes[2..].split_at_checked(8)?,
        _ => bytes[1..].split_at(1),
    };
    rest.split_at_checked(length.iter().fold(0, |sum: usize, byte| (sum << 8) | usize::from(*byte)))
}

/// Appends a frame whose mask changes nothing.
pub fn put_frame(output: &mut Vec<u8>, text: &str) {
    match text.len() {
        length @ ..126 => output.extend([TEXT, MASKED | length as u8]),
        length @ 126..65_536 => output.extend([TEXT, MASKED | 126].into_iter().chain((length as u16).to_be_bytes())),
        length => output.extend([TEXT, MASKED | 127].into_iter().chain((length as u64).to_be_bytes())),
    }
    output.extend_from_slice(&[0; 4]);
    output.extend_from_slice(text.as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;
    use actix_codec::{Decoder, Encoder};
    use awc::ws::{Codec, Frame, Message};
    use bytes::BytesMut;

    #[test]
    fn frames_of_each_length_agree_with_the_codec_of_a_server() {
        for length in [1, 125, 126, 65_535, 65_536] {
            let text = "x".repeat(length);
            let mut server = Codec::new().max_size(1 << 20);
            let mut sent = Vec::new();
            put_frame(&mut sent, &text);
            let frame = server.decode(&mut BytesMut::from(sent.as_slice())).expect("a frame");
            assert_eq!(frame, Some(Frame::Text(text.clone().into())));

            let mut received = BytesMut::new();
            server.encode(Message::Text(text.as_str().into()), &mut received).expect("encoded");
            assert_eq!(split_frame(&received), Some((text.as_bytes(), b"".as_slice())));
            assert!((0..received.len()).all(|end| split_frame(&received[..end]).is_none()));
        }
    }
}
