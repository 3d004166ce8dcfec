//! A keep-alive HTTP/1.1 connection to one gateway at a time, with one request in flight.
//!
//! It distinguishes an unsent request, which had no effect, from a sent request without an answer.

use super::response::{Head, Malformed, join_chunks, parse};
use super::stream::Stream;
use bytes::BytesMut;
use lockstep_client::{Gateway, RESPONSE_TIMEOUT};
use std::sync::Arc;
use std::time::Duration;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// An answer, whatever its status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer<'a> {
    /// The status code.
    pub status: u16,
    /// The header `Retry-After`.
    pub retry_after_s: Option<u64>,
    /// The headers `Lockstep-View` and `Lockstep-Index`.
    pub receipt: (Option<u64>, Option<u64>),
    /// The body.
    pub body: &'a [u8],
}

/// Why there is no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// Nothing was sent.
    #[error("not connected")]
    NotSent,
    /// The connection ended between request and answer.
    #[error("connection lost")]
    Lost,
    /// The request timed out.
    #[error("no answer in time")]
    Late,
    /// The response was invalid.
    #[error("malformed answer: {0}")]
    Malformed(Malformed),
}

/// A client's connection.
pub struct Connection {
    gateways: Arc<[Gateway]>,
    place: usize,
    stream: Option<Stream>,
    buffer: BytesMut,
    connects: u64,
    timeout: Duration,
}

impl Connection {
    /// Connects at the first request, to the gateway at index `place`.
    pub fn new(gateways: Arc<[Gateway]>, place: usize) -> Self {
        let place = place % gateways.len().max(1);
        Self { gateways, place, stream: None, buffer: BytesMut::new(), connects: 0, timeout: RESPONSE_TIMEOUT }
    }

    /// Sets the timeout for an answer.
    #[must_use]
    pub fn with_timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// The index of the gateway that is asked next.
    pub fn place(&self) -> usize {
        self.place
    }

    /// Switches to the next gateway of the list.
    pub fn go_on(&mut self) {
        self.place = (self.place + 1) % self.gateways.len();
        self.stream = None;
    }

    /// The number of connection attempts after the first.
    pub fn reconnects(&self) -> u64 {
        self.connects.saturating_sub(1)
    }

    /// Asks once. If the gateway accepts no connection, the next request goes to the next gateway.
    ///
    /// # Errors
    /// When there is no answer; [`TransportError`] says whether the request was sent.
    pub async fn ask(&mut self, request: &[u8]) -> Result<Answer<'_>, TransportError> {
        if self.reach().await.is_err() {
            self.go_on();
            return Err(TransportError::NotSent);
        }
        self.exchange(request).await
    }

    /// Connects, unless the kept connection is still open.
    ///
    /// # Errors
    /// When connecting fails. The kind `InvalidData` is permanent, so a retry does not help.
    pub async fn reach(&mut self) -> std::io::Result<()> {
        if let Some(stream) = &mut self.stream
            && stream.is_idle().await
        {
            return Ok(());
        }
        self.stream = None;
        self.connects += 1;
        let connecting = Stream::connect(&self.gateways[self.place]);
        self.stream = Some(tokio::time::timeout(CONNECT_TIMEOUT, connecting).await??);
        Ok(())
    }

    /// Asks once, on the connection that is ready.
    ///
    /// # Errors
    /// When there is no answer; [`TransportError`] says whether the request was sent.
    pub async fn exchange(&mut self, request: &[u8]) -> Result<Answer<'_>, TransportError> {
        let mut stream = self.stream.take().ok_or(TransportError::NotSent)?;
        self.buffer.clear();
        let exchanged = tokio::time::timeout(self.timeout, exchange(&mut stream, request, &mut self.buffer)).await;
        let (head, body_bytes) = exchanged.unwrap_or(Err(TransportError::Late))?;
        if !head.closes {
            self.stream = Some(stream);
        }
        let body = &self.buffer[head.head_bytes..head.head_bytes + body_bytes];
        Ok(Answer { status: head.status, retry_after_s: head.retry_after_s, receipt: head.receipt, body })
    }
}

/// Sends the request, and reads until the head of the answer is in the buffer.
async fn send(stream: &mut Stream, request: &[u8], buffer: &mut BytesMut) -> Result<Head, TransportError> {
    stream.write_all(request).await.map_err(|_| TransportError::Lost)?;
    loop {
        read_more(stream, buffer).await?;
        if let Some(head) = parse(buffer).map_err(TransportError::Malformed)? {
            return Ok(head);
        }
    }
}

/// The head of the answer, and how many bytes of body follow it in the buffer.
async fn exchange(stream: &mut Stream, request: &[u8], buffer: &mut BytesMut) -> Result<(Head, usize), TransportError> {
    let head = send(stream, request, buffer).await?;
    let Some(body_bytes) = head.body_bytes else {
        return Ok((head, read_chunks(stream, buffer, head.head_bytes).await?));
    };
    let whole = head.head_bytes + body_bytes;
    buffer.reserve(whole.saturating_sub(buffer.len()));
    while buffer.len() < whole {
        read_more(stream, buffer).await?;
    }
    if buffer.len() > whole {
        return Err(TransportError::Malformed(Malformed("more than one answer")));
    }
    Ok((head, body_bytes))
}

async fn read_chunks(stream: &mut Stream, buffer: &mut BytesMut, head_bytes: usize) -> Result<usize, TransportError> {
    loop {
        if let Some(length) = join_chunks(&mut buffer[head_bytes..]).map_err(TransportError::Malformed)? {
            return Ok(length);
        }
        read_more(stream, buffer).await?;
    }
}

async fn read_more(stream: &mut Stream, buffer: &mut BytesMut) -> Result<(), TransportError> {
    match stream.read_buf(buffer).await {
        Ok(0) | Err(_) => Err(TransportError::Lost),
        Ok(_) => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};
    use std::net::{SocketAddr, TcpListener};

    fn at(address: SocketAddr) -> Gateway {
        Gateway::parse(&address.to_string()).expect("an address")
    }

    /// A fake gateway. `script` lists the answers for each connection, and `|` splits an answer into separate writes.
    fn scripted(script: Vec<Vec<&'static str>>) -> Arc<[Gateway]> {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("its address");
        std::thread::spawn(move || {
            for answers in script {
                let (mut stream, _) = listener.accept().expect("a connection");
                for answer in answers {
                    let _ = stream.read(&mut [0; 1_024]);
                    for piece in answer.split('|') {
                        let _ = stream.write_all(piece.as_bytes());
                        std::thread::yield_now();
                    }
                }
            }
        });
        Arc::from([at(address)])
    }

    async fn ask(connection: &mut Connection) -> Result<(u16, String), TransportError> {
        let answer = connection.ask(b"GET / HTTP/1.1\r\n\r\n").await?;
        Ok((answer.status, String::from_utf8_lossy(answer.body).into_owned()))
    }

    #[tokio::test]
    async fn answers_come_in_pieces_on_one_connection() {
        let first = "HTTP/1.1 200 OK\r\nConte|nt-Length: 5\r\n\r|\nhe|llo";
        let second = "HTTP/1.1 503 No\r\nRetry-After: 7\r\nContent-Length: 0\r\n\r\n";
        let mut connection = Connection::new(scripted(vec![vec![first, second]]), 0);
        assert_eq!(ask(&mut connection).await, Ok((200, "hello".to_owned())));
        let answer = connection.ask(b"x").await.expect("an answer");
        assert_eq!(answer, Answer { status: 503, retry_after_s: Some(7), receipt: (None, None), body: b"" });
        assert_eq!(connection.reconnects(), 0);
    }

    #[tokio::test]
    async fn a_connection_that_was_closed_is_made_again_and_counted() {
        let last = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok";
        let kept = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
        // The first connection announces its close, and the second closes silently. Both close before the next request.
        let mut connection = Connection::new(scripted(vec![vec![last], vec![kept], vec![kept]]), 0);
        for reconnects in 0..3 {
            if let Some(Stream::Plain(stream)) = &connection.stream {
                stream.readable().await.expect("its end comes");
            }
            assert_eq!(ask(&mut connection).await, Ok((200, "ok".to_owned())));
            assert_eq!(connection.reconnects(), reconnects);
        }
    }

    #[tokio::test]
    async fn an_incomplete_or_malformed_answer_is_an_error() {
        let malformed = |why| Err(TransportError::Malformed(Malformed(why)));
        let cases = [
            ("", Err(TransportError::Lost)),
            ("HTTP/1.1 200 OK\r\nContent-Le", Err(TransportError::Lost)),
            ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello", Err(TransportError::Lost)),
            ("hello", malformed("no HTTP response")),
            ("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nhello", malformed("more than one answer")),
        ];
        for (answer, error) in cases {
            let kept = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
            let mut connection = Connection::new(scripted(vec![vec![answer], vec![kept]]), 0);
            assert_eq!(ask(&mut connection).await, error, "{answer:?}");
            assert_eq!(ask(&mut connection).await, Ok((200, "ok".to_owned())), "the next one goes on a new connection");
        }
    }

    #[tokio::test]
    async fn a_gateway_that_cannot_be_reached_is_left_for_the_next() {
        let nobody = TcpListener::bind("127.0.0.1:0").expect("a port").local_addr().expect("its address");
        let alive = scripted(vec![vec!["HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"]]);
        let mut connection = Connection::new(Arc::from([at(nobody), alive[0].clone()]), 0);
        assert_eq!(ask(&mut connection).await, Err(TransportError::NotSent));
        assert_eq!(ask(&mut connection).await, Ok((200, "ok".to_owned())));
    }
}
