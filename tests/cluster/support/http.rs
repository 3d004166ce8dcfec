//! A minimal HTTP/1.1 client for tests, with one blocking keep-alive connection. Retries are left to the caller.

use serde_json::Value;
use std::io::{BufRead, BufReader, Error, ErrorKind, Read, Result, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// An answer, whatever its status.
#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    /// Names in lower case.
    headers: Vec<(String, String)>,
    /// Null if the body is not JSON.
    pub json: Value,
    body: Vec<u8>,
}

impl Reply {
    /// A header's first value.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(n, _)| n == name).map(|(_, value)| value.as_str())
    }

    pub fn text(&self) -> Option<String> {
        String::from_utf8(self.body.clone()).ok()
    }

    /// The stable code of an error. Empty for other answers.
    /// Whether a post or an upload was refused because its public channel must be created first.
    pub(super) fn lacks_channel(&self) -> bool {
        self.json["detail"].as_str().is_some_and(|detail| detail.contains("a post creates none"))
    }

    pub fn code(&self) -> &str {
        self.json["code"].as_str().unwrap_or_default()
    }
}

/// One request. The user is the same for all of a test's writers: keys are unique.
#[derive(Clone)]
pub struct Request<'a> {
    method: &'a str,
    path: &'a str,
    headers: Vec<(&'a str, &'a str)>,
    body: String,
}

impl<'a> Request<'a> {
    /// Without a body.
    pub fn new(method: &'a str, path: &'a str) -> Self {
        Self { method, path, headers: Vec::new(), body: String::new() }
    }

    /// Replaces the body, and keeps its type.
    pub fn spelt(self, body: String) -> Self {
        Self { body, ..self }
    }

    /// With a body of JSON, unless it is null.
    pub fn with_body(method: &'a str, path: &'a str, body: &Value) -> Self {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        Self { method, path, headers: vec![("Content-Type", "application/json")], body }
    }

    /// Posts a text.
    pub fn post(path: &'a str, text: &str) -> Self {
        let body = serde_json::json!({ "text": text }).to_string();
        Self { method: "POST", path, headers: vec![("Content-Type", "application/json")], body }
    }

    /// With a plain text as its body, of no type.
    pub fn text(path: &'a str, body: &str) -> Self {
        Self { method: "POST", path, headers: Vec::new(), body: body.to_owned() }
    }

    pub fn with(mut self, name: &'a str, value: &'a str) -> Self {
        self.headers.push((name, value));
        self
    }

    /// The request by which the same caller creates the channel at this path.
    pub(super) fn creating<'b>(&'b self, channel_path: &'b str) -> Request<'b> {
        let headers = self.headers.iter().filter(|(name, _)| *name != "Idempotency-Key").copied().collect();
        Request { method: "PUT", path: channel_path, headers, body: String::new() }
    }

    /// The path of the channel, if this request posts or uploads to one.
    pub(super) fn channel_path(&self) -> Option<&'a str> {
        let (channel, rest) = self.path.rsplit_once('/')?;
        (self.method == "POST" && (rest == "messages" || rest.starts_with("files?"))).then_some(channel)
    }

    fn encode(&self, host: SocketAddr) -> String {
        let fields: String = self.headers.iter().map(|(name, value)| format!("{name}: {value}\r\n")).collect();
        let Self { method, path, body, .. } = self;
        format!("{method} {path} HTTP/1.1\r\nHost: {host}\r\nContent-Length: {}\r\n{fields}\r\n{body}", body.len())
    }
}

/// A client of one gateway.
pub struct Client {
    /// The gateway's client port.
    address: SocketAddr,
    timeout: Duration,
    open: Option<BufReader<TcpStream>>,
}

impl Client {
    /// Connects on the first request.
    pub fn new(address: SocketAddr) -> Self {
        Self { address, timeout: Duration::from_secs(60), open: None }
    }

    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Sets the timeout of the socket.
    pub fn with_timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Makes sure that a connection is open, and reconnects if the gateway has closed it. After an error, nothing was
    /// sent.
    pub fn reach(&mut self, timeout: Duration) -> Result<()> {
        let is_kept = self.open.as_ref().is_some_and(|stream| is_open(stream.get_ref()));
        if !is_kept {
            self.open = None;
            self.open = Some(self.connect(timeout)?);
        }
        Ok(())
    }

    /// Asks once. After an error the next request takes a new connection.
    pub fn send(&mut self, request: &Request<'_>) -> Result<Reply> {
        let mut reply = self.send_unparsed(request)?;
        reply.json = serde_json::from_slice(&reply.body).unwrap_or(Value::Null);
        Ok(reply)
    }

    /// Leaves `json` null. A load that parses large answers takes the cores from the servers that it measures.
    pub fn send_unparsed(&mut self, request: &Request<'_>) -> Result<Reply> {
        let mut stream = match self.open.take() {
            Some(stream) => stream,
            None => self.connect(self.timeout)?,
        };
        stream.get_mut().write_all(request.encode(self.address).as_bytes())?;
        let reply = read_reply(&mut stream)?;
        if reply.header("connection") != Some("close") {
            self.open = Some(stream);
        }
        Ok(reply)
    }

    pub fn get(&mut self, path: &str) -> Result<Reply> {
        self.send(&Request::new("GET", path))
    }

    fn connect(&self, timeout: Duration) -> Result<BufReader<TcpStream>> {
        let stream = TcpStream::connect_timeout(&self.address, timeout)?;
        stream.set_read_timeout(Some(self.timeout))?;
        stream.set_write_timeout(Some(self.timeout))?;
        stream.set_nodelay(true)?;
        Ok(BufReader::new(stream))
    }
}

/// Whether an idle connection is still usable: not closed, and without unexpected data.
fn is_open(stream: &TcpStream) -> bool {
    let peeked = stream.set_nonblocking(true).and_then(|()| stream.peek(&mut [0]));
    stream.set_nonblocking(false).is_ok() && peeked.is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
}

fn malformed(what: &str) -> Error {
    Error::new(ErrorKind::InvalidData, what)
}

fn read_reply(stream: &mut BufReader<TcpStream>) -> Result<Reply> {
    let first = read_line(stream)?;
    let status = first.split(' ').nth(1).and_then(|code| code.parse().ok()).ok_or_else(|| malformed("status"))?;
    let mut headers = Vec::new();
    loop {
        let line = read_line(stream)?;
        let Some((name, value)) = line.split_once(':') else { break };
        headers.push((name.to_ascii_lowercase(), value.trim().to_owned()));
    }
    let mut reply = Reply { status, headers, json: Value::Null, body: Vec::new() };
    reply.body = read_body(stream, &reply)?;
    Ok(reply)
}

fn read_line(stream: &mut BufReader<TcpStream>) -> Result<String> {
    let mut line = String::new();
    if stream.read_line(&mut line)? == 0 {
        return Err(ErrorKind::UnexpectedEof.into());
    }
    line.truncate(line.trim_end().len());
    Ok(line)
}

fn read_body(stream: &mut BufReader<TcpStream>, reply: &Reply) -> Result<Vec<u8>> {
    if reply.header("transfer-encoding") == Some("chunked") {
        return read_chunks(stream);
    }
    let length = reply.header("content-length").and_then(|text| text.parse().ok()).unwrap_or(0);
    let mut body = vec![0; length];
    stream.read_exact(&mut body)?;
    Ok(body)
}

/// `None` for the empty chunk that ends a body.
pub(super) fn read_chunk(stream: &mut BufReader<TcpStream>) -> Result<Option<Vec<u8>>> {
    let length = usize::from_str_radix(&read_line(stream)?, 16).map_err(|_| malformed("chunk"))?;
    let mut chunk = vec![0; length];
    stream.read_exact(&mut chunk)?;
    read_line(stream)?;
    Ok((length > 0).then_some(chunk))
}

fn read_chunks(stream: &mut BufReader<TcpStream>) -> Result<Vec<u8>> {
    let mut body = Vec::new();
    while let Some(chunk) = read_chunk(stream)? {
        body.extend(chunk);
    }
    Ok(body)
}
