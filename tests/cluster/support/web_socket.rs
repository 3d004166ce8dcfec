//! A web socket client that can also send what no library would.

use super::gate::WIDE;
use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};

/// The first byte of a frame.
pub const TEXT: u8 = 0x81;
pub const FIRST_FRAGMENT: u8 = 0x01;
pub const NEXT_FRAGMENT: u8 = 0x00;
pub const LAST_FRAGMENT: u8 = 0x80;
pub const PING: u8 = 0x89;
const CLOSE: u8 = 0x88;

/// The header of a frame. Its mask is zero, so the payload stays as it is.
pub fn header(first: u8, length: usize) -> Vec<u8> {
    let length = match length {
        0..126 => vec![0x80 | length as u8],
        126..65_536 => [&[0x80 | 126][..], &(length as u16).to_be_bytes()].concat(),
        _ => [&[0x80 | 127][..], &(length as u64).to_be_bytes()].concat(),
    };
    [&[first][..], &length, &[0; 4]].concat()
}

pub fn frame(first: u8, payload: &[u8]) -> Vec<u8> {
    [&header(first, payload.len())[..], payload].concat()
}

pub struct Wire {
    /// The status of the handshake.
    pub status: u16,
    stream: BufReader<TcpStream>,
}

impl Wire {
    pub fn open(address: SocketAddr, path: &str, headers: &[(&str, &str)]) -> Self {
        let mut stream = TcpStream::connect(address).expect("a connection");
        stream.set_read_timeout(Some(WIDE)).and_then(|()| stream.set_write_timeout(Some(WIDE))).expect("timeouts");
        let mut fields: String = headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
        if !fields.contains("Host:") {
            fields += &format!("Host: {address}\r\n");
        }
        fields += "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n";
        let request = format!("GET {path} HTTP/1.1\r\n{fields}Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
        stream.write_all(request.as_bytes()).expect("sent");
        let mut stream = BufReader::new(stream);
        let head: Vec<_> = stream.by_ref().lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
        Self { status: head[0].split(' ').nth(1).and_then(|status| status.parse().ok()).expect("a status"), stream }
    }

    pub fn writer(&self) -> TcpStream {
        self.stream.get_ref().try_clone().expect("a second handle")
    }

    pub fn write(&mut self, bytes: &[u8]) {
        self.stream.get_mut().write_all(bytes).expect("sent");
    }

    pub fn say(&mut self, json: &Value) {
        self.write(&frame(TEXT, json.to_string().as_bytes()));
    }

    /// The first byte and the payload of the next frame.
    fn frame(&mut self) -> (u8, Vec<u8>) {
        let mut read = |count: u64| {
            let mut bytes = vec![0; usize::try_from(count).expect("a length")];
            self.stream.read_exact(&mut bytes).expect("a frame");
            bytes
        };
        let number = |bytes: Vec<u8>| bytes.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
        let head = read(2);
        let length = match head[1] {
            126 => number(read(2)),
            127 => number(read(8)),
            short => short.into(),
        };
        (head[0], read(length))
    }

    /// Null for a frame that is no JSON.
    pub fn next_json(&mut self) -> Value {
        let (first, payload) = self.frame();
        assert_ne!(first, CLOSE, "closed with {payload:?}");
        serde_json::from_slice(&payload).unwrap_or_default()
    }

    /// The next message of this type.
    pub fn hear(&mut self, kind: &str) -> Value {
        std::iter::repeat_with(|| self.next_json()).find(|json| json["type"] == kind).unwrap_or_default()
    }

    /// Reads until the connection ends.
    #[track_caller]
    pub fn ends_without_close_frame(&mut self) {
        while !self.stream.fill_buf().expect("the end of the connection").is_empty() {
            assert_ne!(self.frame().0, CLOSE, "the gateway has sent a close frame");
        }
    }

    /// Reads until the gateway closes the socket.
    pub fn close_code(&mut self) -> u16 {
        let (_, payload) = std::iter::repeat_with(|| self.frame()).find(|(first, _)| *first == CLOSE).expect("a frame");
        u16::from_be_bytes(*payload.first_chunk().expect("a close code"))
    }
}
