//! Opens the connections of the HTTP client. It races a host's addresses, as RFC 8305 describes.
//!
//! The library's own connector would pass a literal IP address without asking the policy.

use super::socket::Socket;
use super::{CONNECT_TIMEOUT, Policy, TIMEOUT};
use crate::error::{Next, OutgoingError, Step};
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use http::Uri;
use hyper_rustls::MaybeHttpsStream;
use hyper_util::rt::TokioIo;
use lockstep_net::tls::server_name;
use socket2::SockRef;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

/// The next address is tried after this time without a connection.
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);
/// A connection in the background has this much in flight, and more for a longer round trip. Four such connections add
/// about 40 ms to the queue of a link with 20 Mbit/s.
const BACKGROUND_WINDOW_BYTES: f64 = 24_000.0;
const BACKGROUND_BYTES_PER_S: f64 = 625_000.0;
/// A slower handshake has lost a packet.
const ROUND_TRIP_MAX: Duration = Duration::from_millis(200);
/// For a name that the proxy looks up, too. In such a network, the own resolver may never answer.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

type Stream = MaybeHttpsStream<TokioIo<Socket>>;

#[derive(Clone)]
pub(crate) struct Connector(pub(crate) Arc<Policy>);

impl tower_service::Service<Uri> for Connector {
    type Response = Stream;
    type Error = OutgoingError;
    type Future = BoxFuture<'static, Result<Stream, OutgoingError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), OutgoingError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        connect(self.0.clone(), uri, TIMEOUT).boxed()
    }
}

/// The handshake needs a timeout of its own: the library goes on with a connection that its request no longer needs.
async fn connect(policy: Arc<Policy>, uri: Uri, handshake_max: Duration) -> Result<Stream, OutgoingError> {
    let has_tls = uri.scheme_str() != Some("http");
    let host = uri.host().unwrap_or_default();
    let port = uri.port_u16().unwrap_or(if has_tls { 443 } else { 80 });
    let stream = TokioIo::new(open(&policy, host, port, has_tls).await?);
    if !has_tls {
        return Ok(MaybeHttpsStream::Http(stream));
    }
    let failed = |error: String| OutgoingError::new(host, Step::Tls, format!("TLS failed: {error}"));
    let name = server_name(host).map_err(|error| failed(error.to_string()))?;
    let secured = TlsConnector::from(policy.tls().map_err(failed)?).connect(name, TokioIo::new(stream));
    let secured =
        timeout(handshake_max, secured).await.map_err(|_| failed("the server does not respond".to_owned()))?;
    Ok(MaybeHttpsStream::Https(TokioIo::new(
        secured.map_err(|error| OutgoingError::of_connection(host, Step::Tls, "TLS failed", &error))?,
    )))
}

async fn open(policy: &Policy, host: &str, port: u16, has_tls: bool) -> Result<Socket, OutgoingError> {
    policy.refuse_rehearsal(host)?;
    if let Some(cause) = &policy.defect {
        return Err(OutgoingError::new(host, Step::Connection, cause));
    }

    let is_background = policy.is_background;
    let proxy = policy.proxy_for(host, port);
    let named = format!("{host}:{port}");
    let opened = match proxy {
        None => race(policy.resolve(host, port).await?, |address| connect_to(address, is_background)).await,
        // `Policy::parse` allows plain HTTP only for the operator's hosts.
        Some(proxy) if !has_tls => proxy.connect(is_background).await,
        Some(proxy) if policy.is_exception(host, port) => proxy.tunnel(named, is_background).await,
        Some(proxy) if proxy.resolves => {
            policy.refuse_private(host, port, LOOKUP_TIMEOUT).await?;
            proxy.tunnel(named, is_background).await
        }
        // With the name, the proxy might find another address than the checked ones.
        Some(proxy) => {
            let checked = policy.resolve(host, port).await.map_err(with_lookup_remedy)?;
            race(checked, |address| proxy.tunnel(address.to_string(), is_background)).await
        }
    };

    let unreached =
        |error| OutgoingError::new(host, Step::Connection, format!("cannot connect to port {port}: {error}"));
    Ok(Socket { stream: opened.map_err(unreached)?, is_forwarded: proxy.is_some() && !has_tls })
}

fn with_lookup_remedy(mut fault: OutgoingError) -> OutgoingError {
    if fault.next != Next::GiveUp {
        fault.cause.push_str("; if only the proxy can, use `lockstep set allowed-hosts`, or outgoing.proxy_resolves");
    }
    fault
}

pub(super) async fn connect_to(address: SocketAddr, is_background: bool) -> io::Result<TcpStream> {
    let begin = Instant::now();
    let stream = timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await??;
    stream.set_nodelay(true)?;
    // A machine's own addresses cross no link. Their segments would also be larger than the window.
    if is_background && !address.ip().is_loopback() && stream.local_addr()?.ip() != address.ip() {
        limit_window(&stream, begin.elapsed())?;
    }
    Ok(stream)
}

/// TCP alone would fill the link's queue, and every post would wait in it.
fn limit_window(stream: &TcpStream, round_trip: Duration) -> io::Result<()> {
    let window_bytes = BACKGROUND_WINDOW_BYTES + BACKGROUND_BYTES_PER_S * round_trip.min(ROUND_TRIP_MAX).as_secs_f64();
    let buffer_bytes = window_bytes as usize / 2; // Linux doubles it.
    let socket = SockRef::from(stream);
    socket.set_send_buffer_size(buffer_bytes)?;
    socket.set_recv_buffer_size(buffer_bytes)
}

/// Keeps the resolver's order within IPv4 and within IPv6, and lets the two take turns.
fn alternate(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let mut counts = [0, 0];
    let mut ranked = Vec::new();
    for address in addresses {
        let count = &mut counts[usize::from(address.is_ipv6())];
        *count += 1;
        ranked.push((*count, address));
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, address)| address).collect()
}

/// Returns the first connection, or the last error.
pub(super) async fn race<T, F>(addresses: Vec<SocketAddr>, connect: impl Fn(SocketAddr) -> F) -> io::Result<T>
where
    F: Future<Output = io::Result<T>>,
{
    let mut untried = alternate(addresses).into_iter();
    let mut attempts = FuturesUnordered::new();
    let mut last_error = io::Error::from(io::ErrorKind::NotFound);
    loop {
        attempts.extend(untried.next().map(&connect));
        match timeout(ATTEMPT_DELAY, attempts.next()).await {
            Ok(Some(Ok(connection))) => return Ok(connection),
            Ok(Some(Err(error))) => last_error = error,
            Ok(None) => return Err(last_error),
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::RefCell;

    #[actix_rt::test]
    async fn a_handshake_with_a_silent_server_ends() {
        let silent = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let host = silent.local_addr().expect("an address").to_string();
        let uri = format!("https://{host}/").parse().expect("an address");
        let connected = connect(Policy::new(vec![host], Vec::new()).into(), uri, Duration::from_millis(10));
        let ended = timeout(Duration::from_secs(60), connected).await.expect("an end");
        assert!(ended.is_err_and(|fault| fault.to_string().contains("does not respond")));
    }

    #[actix_rt::test]
    async fn the_window_in_the_background_grows_with_the_round_trip() {
        let server = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let stream = TcpStream::connect(server.local_addr().expect("an address")).await.expect("a connection");
        for (round_trip_ms, window_bytes) in [(0, 24_000), (80, 74_000), (1_000, 149_000)] {
            limit_window(&stream, Duration::from_millis(round_trip_ms)).expect("set");
            let socket = SockRef::from(&stream);
            let buffers = [socket.send_buffer_size(), socket.recv_buffer_size()].map(Result::ok);
            assert_eq!(buffers, [Some(window_bytes); 2]);
        }
        assert!(Policy::default().in_background().trusting("https://a.example").is_background);
    }

    /// The attempts are mocks, and open no socket.
    #[actix_rt::test]
    async fn a_silent_address_does_not_hold_up_the_next_one() {
        let addresses = ["[::1]:1", "[::1]:2", "[::1]:3", "127.0.0.1:4", "127.0.0.1:5"];
        let addresses = addresses.map(|text| text.parse().expect("an address"));
        let tried = RefCell::new(Vec::new());
        let connect = |address: SocketAddr| {
            tried.borrow_mut().push(address.port());
            async move {
                match address.port() {
                    4 => Err(io::Error::from(io::ErrorKind::ConnectionRefused)),
                    5 => Ok(5),
                    _ => std::future::pending().await,
                }
            }
        };
        let raced = timeout(Duration::from_secs(30), race(addresses.to_vec(), connect)).await;
        assert_eq!(raced.expect("no wait for the silent ones").ok(), Some(5));
        assert_eq!(tried.take(), [1, 4, 2, 5]);
        let refused = race(vec![addresses[3]], connect).await;
        assert_eq!(refused.map_err(|error| error.kind()), Err(io::ErrorKind::ConnectionRefused));
    }
}
