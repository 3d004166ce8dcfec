//! A minimal HTTP/1.1 client with one keep-alive connection. It must be cheap, because it shares the servers' cores.

use anyhow::{Context as _, Result, bail, ensure};
use bytes::BytesMut;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// More headers than any server here sends.
const HEADERS_MAX: usize = 64;
/// The least free buffer space for a read.
const READ_BYTES: usize = 16 * 1024;

pub struct Http {
    stream: TcpStream,
    buffer: BytesMut,
}

pub struct Answer {
    pub status: u16,
    pub body: BytesMut,
}

impl Http {
    pub async fn connect(at: &str) -> Result<Self> {
        let stream = TcpStream::connect(at).await.with_context(|| format!("{at}: does not answer"))?;
        stream.set_nodelay(true)?;
        Ok(Self { stream, buffer: BytesMut::with_capacity(READ_BYTES) })
    }

    /// Sends a request and reads the answer, which must have a `Content-Length`.
    pub async fn call(&mut self, request: &[u8]) -> Result<Answer> {
        self.stream.write_all(request).await?;
        loop {
            if let Some((status, head, body)) = parse(&self.buffer)? {
                while self.buffer.len() < head + body {
                    self.read().await?;
                }
                drop(self.buffer.split_to(head));
                return Ok(Answer { status, body: self.buffer.split_to(body) });
            }
            self.read().await?;
        }
    }

    async fn read(&mut self) -> Result<()> {
        self.buffer.reserve(READ_BYTES);
        ensure!(self.stream.read_buf(&mut self.buffer).await? > 0, "the server ended the connection");
        Ok(())
    }
}

/// Returns the status and the lengths of head and body. `None` while the head is incomplete.
fn parse(bytes: &[u8]) -> Result<Option<(u16, usize, usize)>> {
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut response = httparse::Response::new(&mut headers);
    let httparse::Status::Complete(head) = response.parse(bytes)? else { return Ok(None) };
    let length = response.headers.iter().find(|header| header.name.eq_ignore_ascii_case("content-length"));
    let Some(length) = length else { bail!("an answer without Content-Length") };
    let body = std::str::from_utf8(length.value)?.trim().parse()?;
    Ok(Some((response.code.context("an answer without a status")?, head, body)))
}

/// A request that is ready to be sent. An empty token or body is left out.
pub fn request(method: &str, path: &str, token: &str, json: &str) -> Vec<u8> {
    let mut request = format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\n");
    if !token.is_empty() {
        request.extend(["Authorization: Bearer ", token, "\r\n"]);
    }
    if !json.is_empty() {
        request += &format!("Content-Type: application/json\r\nContent-Length: {}\r\n", json.len());
    }
    request.extend(["\r\n", json]);
    request.into_bytes()
}

/// Like `ask_for_text`, for an answer in JSON.
pub async fn ask(at: &str, request: &[u8]) -> Result<Value> {
    Ok(serde_json::from_str(&ask_for_text(at, request).await?)?)
}

/// Sends one request on a new connection, and expects status 200. Uses HTTP/1.0 to avoid chunked answers.
pub async fn ask_for_text(at: &str, request: &[u8]) -> Result<String> {
    let mut http = Http::connect(at).await?;
    let old = String::from_utf8_lossy(request).replacen("HTTP/1.1", "HTTP/1.0", 1);
    http.stream.write_all(old.as_bytes()).await?;
    let mut answer = Vec::new();
    http.stream.read_to_end(&mut answer).await?;
    let mut headers = [httparse::EMPTY_HEADER; HEADERS_MAX];
    let mut response = httparse::Response::new(&mut headers);
    let httparse::Status::Complete(head) = response.parse(&answer)? else { bail!("{at}: half an answer") };
    ensure!(response.code == Some(200), "{at}: status {:?}", response.code);
    Ok(String::from_utf8(answer.split_off(head))?)
}
