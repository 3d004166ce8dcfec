//! The HTTP client for all requests to peers: headers, connections, and the kinds of failure.
//!
//! - **ConnectFailed**: connecting failed before its timeout. The request had no effect.
//! - **Tls**: one side refused the other's TLS. The request had no effect.
//! - **Broken**: the connection ended before the answer. The peer may only have closed a pooled connection.
//! - **Silent**: connecting or the request timed out. The request counts as lost.

use super::versions::{
    CLOCK_HEADER, CLUSTER_VERSION_HEADER, SPEAKS_HEADER, TOO_OLD, URL_HEADER, Versions, parse_header, spoken,
};
use crate::key::PeerKey;
use crate::server::{BODY_BYTES_MAX, FROM_HEADER, SECRET_HEADER, VERSION_HEADER};
use actix_rt::net::TcpStream;
use actix_tls::connect::{ConnectError as TcpError, ConnectInfo, Connection, ConnectorService};
use actix_web::dev::{Service, fn_service};
use actix_web::error::ParseError;
use awc::error::{ConnectError, SendRequestError};
use awc::http::{StatusCode, Uri, header};
use bytes::Bytes;
use futures_util::StreamExt;
use lockstep_actors::wall_clock;
use lockstep_net::tls::{ClientStream, faults};
use lockstep_protocol::ids::Address;
use lockstep_protocol::message::PROTOCOL_VERSION;
use lockstep_protocol::version::{FIRST, NEWEST, OLDEST_SERVED};
use std::cell::RefCell;
use std::collections::HashMap;
use std::io::Error;
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// The connect timeout after a connection broke. A live host accepts or refuses at once. A vanished host does neither,
/// so the outbox reports the broken connection to the node only after this timeout.
const RECONNECT_TIMEOUT: Duration = Duration::from_millis(100);

/// How long an idle connection is kept. Shorter than the server keeps it.
const KEEP_ALIVE: Duration = Duration::from_secs(90);

/// The longest body of a refusal that is read.
const REASON_BYTES_MAX: usize = 4_096;

/// The same refusal is logged this often at most.
const REFUSAL_QUIET: Duration = Duration::from_secs(60);

/// How many refusals are remembered. Further ones are not logged until one expires.
const REFUSALS_MAX: usize = 256;

/// Why there is no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestFailed {
    /// The connection was not made. A connect timeout is `Silent` instead.
    ConnectFailed,
    /// TLS was not agreed. The text names the cause and the remedy.
    Tls(String),
    /// The connection ended before the whole answer, or the answer was malformed or too large.
    Broken,
    /// No connection or no answer in time. Also any other error of the HTTP library.
    Silent,
    /// Status 503: the peer is starting, or one of the two sides knows no cluster yet.
    NotReady,
    /// Any other error status, with the peer's reason. Other peer messages of the request may have been delivered.
    Denied(String),
}

/// A client for one thread. Clones share the connections.
///
/// Each secret gets connections of its own. An older connection may lead to a removed machine, whose certificate was
/// still trusted at the time, and which must never see the new secret.
#[derive(Clone)]
pub struct Client(Rc<Pool>);

struct Pool {
    key: PeerKey,
    connect_timeout: Duration,
    own_name: String,
    own_url: Option<String>,
    connections_max: usize,
    /// The library's client, with the secret that it sends.
    current: RefCell<Option<(Arc<str>, awc::Client)>>,
}

impl Client {
    fn new(connect_timeout: Duration, key: PeerKey, name: &str, url: Option<&str>, connections_max: usize) -> Self {
        let (own_name, own_url) = (name.to_owned(), url.map(str::to_owned));
        Self(Rc::new(Pool { key, connect_timeout, own_name, own_url, connections_max, current: RefCell::default() }))
    }

    pub(crate) fn secret(&self) -> Arc<str> {
        self.0.key.secrets.current()
    }

    fn current(&self) -> awc::Client {
        let secret = self.secret();
        let mut current = self.0.current.borrow_mut();
        current.take_if(|(sent, _)| *sent != secret);
        current.get_or_insert_with(|| (secret.clone(), self.0.sending(&secret))).1.clone()
    }

    pub fn get(&self, url: impl AsRef<str>) -> awc::ClientRequest {
        self.current().get(url.as_ref())
    }

    pub fn ws(&self, url: String) -> awc::ws::WebsocketsRequest {
        self.current().ws(url)
    }
}

/// `own_name` is the name of this process.
pub fn client(key: impl Into<PeerKey>, own_name: &str, connections_max: usize) -> Client {
    Client::new(CONNECT_TIMEOUT, key.into(), own_name, None, connections_max)
}

/// Like `client`, but also sends the URL at which browsers reach this gateway.
pub fn gateway_client(key: &PeerKey, own_name: &str, own_url: Option<&str>, connections_max: usize) -> Client {
    Client::new(CONNECT_TIMEOUT, key.clone(), own_name, own_url, connections_max)
}

/// A client for the second try after a connection broke.
pub fn reconnecting_client(key: &PeerKey, own_name: &str) -> Client {
    Client::new(RECONNECT_TIMEOUT, key.clone(), own_name, None, 1)
}

impl Pool {
    fn sending(&self, secret: &str) -> awc::Client {
        let connector = awc::Connector::new()
            .connector(connector(self.key.clone()))
            .timeout(self.connect_timeout)
            .conn_keep_alive(KEEP_ALIVE)
            .conn_lifetime(Duration::from_secs(24 * 3_600))
            .limit(self.connections_max);
        let client = awc::Client::builder()
            .connector(connector)
            .disable_timeout()
            .disable_redirects()
            .add_default_header((SECRET_HEADER, secret))
            .add_default_header((FROM_HEADER, self.own_name.as_str()))
            .add_default_header((VERSION_HEADER, PROTOCOL_VERSION.to_string()))
            .add_default_header((SPEAKS_HEADER, NEWEST.to_string()));
        match self.own_url.as_deref() {
            Some(url) => client.add_default_header((URL_HEADER, url)).finish(),
            None => client.finish(),
        }
    }
}

/// Connects with `TCP_NODELAY`: the end of a large message must not wait for the acknowledgement of earlier packets.
fn connector(
    key: PeerKey,
) -> impl Service<ConnectInfo<Uri>, Response = Connection<Uri, ClientStream>, Error = TcpError, Future: 'static>
+ Clone
+ 'static {
    let connector = ConnectorService::default();
    fn_service(move |info: ConnectInfo<Uri>| {
        let key = key.clone();
        let uri = info.request().clone();
        let again = connector.clone();
        let connecting = connector.call(info);
        async move {
            let (stream, connection) = connecting.await?.replace_io(());
            without_delay(&stream);
            let again = async {
                let (stream, _) = again
                    .call(ConnectInfo::new(uri.clone()))
                    .await
                    .map_err(|error| Error::other(error.to_string()))?
                    .replace_io(());
                without_delay(&stream);
                Ok(stream)
            };
            let (host, port) = (uri.host().unwrap_or_default(), uri.port_u16().unwrap_or_default());
            let stream = key.secured(host, port, stream, again).await.map_err(TcpError::Io)?;
            Ok(connection.replace_io(stream).1)
        }
    })
}

fn without_delay(stream: &TcpStream) {
    if let Err(error) = stream.set_nodelay(true) {
        log::debug!("cannot set TCP_NODELAY on a peer connection: {error}");
    }
}

/// The scheme is `http` even with TLS, because `connector` does the TLS handshake below the HTTP library.
pub fn url(of: &Address, call: &str) -> String {
    format!("http://{of}/peer/v1/{call}")
}

/// Posts `body`, and returns the body of the answer.
pub async fn post(client: &Client, url: &str, body: Bytes, timeout: Duration) -> Result<Bytes, RequestFailed> {
    let answered = async {
        read(client.current().post(url).insert_header((CLOCK_HEADER, wall_clock::now().0)).send_body(body).await).await
    };
    within(timeout, answered).await
}

/// Sends a request, and returns the body of the answer.
pub async fn get(question: awc::ClientRequest, timeout: Duration) -> Result<Bytes, RequestFailed> {
    let answered = async { read(question.insert_header((CLOCK_HEADER, wall_clock::now().0)).send().await).await };
    within(timeout, answered).await
}

/// Like `get`, but also returns the versions from the headers of the answer. Sends no `CLOCK_HEADER`.
pub async fn get_with_versions(
    client: &Client,
    url: &str,
    timeout: Duration,
) -> Result<(Bytes, Versions), RequestFailed> {
    let answered = async {
        let sent = client.get(url).send().await;
        let known = |name: &str| {
            sent.as_ref().ok().and_then(|response| parse_header(response.headers(), name)).unwrap_or(FIRST)
        };
        let versions = Versions { speaks: known(SPEAKS_HEADER), cluster: known(CLUSTER_VERSION_HEADER) };
        read(sent).await.map(|body| (body, versions))
    };
    within(timeout, answered).await
}

async fn within<T>(
    timeout: Duration,
    answered: impl Future<Output = Result<T, RequestFailed>>,
) -> Result<T, RequestFailed> {
    actix_rt::time::timeout(timeout, answered).await.unwrap_or(Err(RequestFailed::Silent))
}

async fn read<S>(sent: Result<awc::ClientResponse<S>, SendRequestError>) -> Result<Bytes, RequestFailed>
where
    S: futures_util::Stream<Item = Result<Bytes, awc::error::PayloadError>> + Unpin + 'static,
{
    let mut response = sent.map_err(|error| failed(&error))?;
    let status = response.status();
    if status.is_success() && spoken(response.headers()) < OLDEST_SERVED {
        return Err(RequestFailed::Denied(format!("its program {TOO_OLD}")));
    }
    if status == StatusCode::NO_CONTENT {
        return Ok(Bytes::new());
    }
    let bytes_max = if status.is_success() { BODY_BYTES_MAX } else { REASON_BYTES_MAX };
    let declared = response.headers().get(header::CONTENT_LENGTH).and_then(|length| length.to_str().ok()?.parse().ok());
    // The library's own buffer starts small, and would copy a large body several times.
    let mut body = Vec::with_capacity(bytes_max.min(declared.unwrap_or_default()));
    while let Some(part) = response.next().await {
        let part = part.ok().filter(|part| body.len() + part.len() <= bytes_max);
        body.extend_from_slice(&part.ok_or(RequestFailed::Broken)?);
    }
    if declared.is_some_and(|declared| body.len() < declared) {
        return Err(RequestFailed::Broken); // The library mistakes the end of the connection for the end of the body.
    }
    if status.is_success() { Ok(body.into()) } else { Err(denied(status, &body)) }
}

pub fn denied(status: StatusCode, body: &[u8]) -> RequestFailed {
    if status == StatusCode::SERVICE_UNAVAILABLE {
        return RequestFailed::NotReady;
    }
    RequestFailed::Denied(format!("{}: {}", status.as_u16(), String::from_utf8_lossy(body).escape_debug()))
}

pub fn failed(error: &SendRequestError) -> RequestFailed {
    let tls_fault = match error {
        SendRequestError::Connect(ConnectError::Io(error)) => faults::of_handshake(error),
        SendRequestError::Send(error) | SendRequestError::Response(ParseError::Io(error)) => {
            faults::of_own_certificate(error)
        }
        _ => None,
    };
    if let Some(reason) = tls_fault {
        return RequestFailed::Tls(reason);
    }
    match error {
        SendRequestError::Connect(ConnectError::Timeout) | SendRequestError::Timeout => RequestFailed::Silent,
        SendRequestError::Connect(ConnectError::Disconnected)
        | SendRequestError::Send(_)
        | SendRequestError::Response(_)
        | SendRequestError::Body(_) => RequestFailed::Broken,
        SendRequestError::Connect(_) => RequestFailed::ConnectFailed,
        other => {
            log::warn!("a request to a peer could not be sent: {other}");
            RequestFailed::Silent
        }
    }
}

/// A rate-limited log of refusals.
#[derive(Debug, Default)]
pub struct Refusals(Mutex<HashMap<(Address, String), Instant>>);

impl Refusals {
    /// Logs a refusal, unless it was logged within `REFUSAL_QUIET`.
    pub fn log(&self, peer: &Address, reason: &str) {
        self.warn(peer, &format!("refuses requests from this process: {reason}"));
    }

    /// Like `log`, for [`RequestFailed::Tls`].
    pub fn log_tls(&self, peer: &Address, reason: &str) {
        // The reason may contain the current time, so it cannot tell whether the line is new.
        if self.should_log(peer, "TLS", Instant::now()) {
            log::warn!("{peer} cannot be reached with TLS: {reason}");
        }
    }

    /// Like `log`, for any sentence about the peer.
    pub fn warn(&self, peer: &Address, predicate: &str) {
        if self.should_log(peer, predicate, Instant::now()) {
            log::warn!("{peer} {predicate}");
        }
    }

    fn should_log(&self, peer: &Address, reason: &str, now: Instant) -> bool {
        let mut logged = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        logged.retain(|_, at| now.duration_since(*at) < REFUSAL_QUIET);
        let key = (peer.clone(), reason.to_owned());
        if logged.contains_key(&key) || logged.len() >= REFUSALS_MAX {
            return false;
        }
        logged.insert(key, now);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};
    use std::net::TcpListener;

    #[test]
    fn a_refusal_is_logged_once_in_a_while() {
        let (refusals, now) = (Refusals::default(), Instant::now());
        let peer = Address::new("127.0.0.1:1");
        assert!(refusals.should_log(&peer, "401", now));
        assert!(!refusals.should_log(&peer, "401", now + Duration::from_secs(59)));
        assert!(refusals.should_log(&peer, "409", now));
        assert!(refusals.should_log(&peer, "401", now + Duration::from_secs(61)));
    }

    #[actix_rt::test]
    async fn r38_the_answer_of_a_program_before_the_previous_release_is_not_used() {
        let answered = asked_with_version("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx", OLDEST_SERVED - 1).await;

        assert_eq!(answered, Err(RequestFailed::Denied(format!("its program {TOO_OLD}"))));
    }

    /// The peer keeps its connections open, as a removed machine could.
    #[actix_rt::test]
    async fn a_new_secret_is_never_sent_over_an_older_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}/", listener.local_addr().expect("bound"));
        let answer = |mut stream: std::net::TcpStream, number: usize| {
            while stream.read(&mut [0; 4_096]).is_ok_and(|count| count > 0) {
                let answer =
                    format!("HTTP/1.1 200 OK\r\n{SPEAKS_HEADER}: {NEWEST}\r\nContent-Length: 1\r\n\r\n{number}");
                let _ = stream.write_all(answer.as_bytes()); // The client may have gone.
            }
        };
        std::thread::spawn(move || {
            for (number, stream) in listener.incoming().flatten().enumerate().take(2) {
                std::thread::spawn(move || answer(stream, number));
            }
        });

        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&file, "old").expect("written");
        let secrets =
            lockstep_net::Secrets::follow(file.path(), |path| Ok(Vec::from_iter(std::fs::read_to_string(path))));
        let client = client(PeerKey::new(secrets.expect("a secret"), None, false).expect("a key"), "n1", 1);
        let connection = async || get(client.get(&url), Duration::from_secs(60)).await.expect("an answer");
        assert_eq!([connection().await, connection().await], ["0", "0"]);

        std::fs::write(&file, "new").expect("written");
        file.as_file().set_modified(std::time::UNIX_EPOCH).expect("another time");
        actix_rt::time::sleep(lockstep_net::RELOAD_INTERVAL).await;
        assert_eq!(connection().await, "1");
    }

    async fn asked(answer: String) -> Result<Bytes, RequestFailed> {
        asked_with_version(&answer, OLDEST_SERVED).await
    }

    /// Sends a request to a fake peer that replies with `answer`.
    async fn asked_with_version(answer: &str, version: u16) -> Result<Bytes, RequestFailed> {
        let answer = answer.replacen("\r\n", &format!("\r\n{SPEAKS_HEADER}: {version}\r\n"), 1);
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}/", listener.local_addr().expect("bound"));
        let peer = std::thread::spawn(move || {
            let (mut asked, _) = listener.accept().expect("it asks");
            let _ = asked.read(&mut [0; 4_096]).expect("its head");
            let _ = asked.write_all(answer.as_bytes()); // The client may have stopped reading.
        });
        let answered = get(client("a secret of the cluster", "n1", 1).get(&url), Duration::from_secs(60)).await;
        peer.join().expect("no panic");
        answered
    }

    #[actix_rt::test]
    async fn an_answer_is_read_whole_up_to_its_bound_or_not_at_all() {
        let with_length = |status: &str, length: usize| {
            asked(format!("HTTP/1.1 {status}\r\nContent-Length: {length}\r\n\r\n{}", "x".repeat(length)))
        };
        let in_chunks = |status: &str, length: usize| {
            let chunk = format!("{length:x}\r\n{}\r\n0\r\n\r\n", "x".repeat(length));
            asked(format!("HTTP/1.1 {status}\r\nTransfer-Encoding: chunked\r\n\r\n{chunk}"))
        };
        let long = Ok(Bytes::from("x".repeat(100_000)));
        assert_eq!((with_length("200 OK", 100_000).await, in_chunks("200 OK", 100_000).await), (long.clone(), long));
        let reason = Err(denied(StatusCode::CONFLICT, "x".repeat(REASON_BYTES_MAX).as_bytes()));
        assert_eq!(with_length("409 No", REASON_BYTES_MAX).await, reason);
        let broken = Err(RequestFailed::Broken);
        assert_eq!(with_length("409 No", REASON_BYTES_MAX + 1).await, broken);
        assert_eq!(in_chunks("409 No", REASON_BYTES_MAX + 1).await, broken);
        for more in ["2", "18446744073709551615"] {
            let cut = format!("HTTP/1.1 200 OK\r\nContent-Length: {more}\r\n\r\nx");
            assert_eq!(asked(cut).await, broken, "{more}, and no memory is taken for what does not come");
        }
    }

    #[test]
    fn the_text_of_a_refusal_cannot_break_a_log_line() {
        let said = denied(StatusCode::CONFLICT, b"two\nlines");
        assert_eq!(said, RequestFailed::Denied("409: two\\nlines".to_owned()));
    }
}
