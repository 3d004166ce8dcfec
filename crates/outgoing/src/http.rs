//! The HTTP client for addresses that users supply.
//!
//! It needs HTTPS, follows no redirect, and connects only to public IP addresses. It checks them after it has resolved
//! the name, and connects to those that it has checked. The operator's exceptions may be private, and may use HTTP.
//! A proxy changes none of these rules.

mod connect;
mod download;
mod proxy;
mod socket;
mod transfer;

pub(crate) use connect::Connector;
pub use download::Download;
pub use http::Method;
pub use proxy::{Proxy, ProxySettings};

use crate::addresses::is_public;
use crate::error::{Next, OutgoingError, Step, causes};
use bytes::Bytes;
use futures_util::stream::BoxStream;
use futures_util::{StreamExt, TryStreamExt};
use http::header::{
    CACHE_CONTROL, CONTENT_LENGTH, HeaderMap, PROXY_AUTHORIZATION, RETRY_AFTER, TRANSFER_ENCODING, USER_AGENT,
};
use http_body_util::{BodyExt, Full};
use hyper_util::client::legacy;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use lockstep_net::tls::provider;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, PoisonError, RwLock};
use std::time::{Duration, SystemTime};
use tokio::net::lookup_host;
use tokio::sync::Semaphore;
use tokio::time;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};
use url::{Origin, Position, Url};

/// For a whole request, from the name's lookup to the response.
pub const TIMEOUT: Duration = Duration::from_secs(10);
/// For one of a host's addresses. The next one may be reachable.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
pub const CONNECTIONS_MAX: usize = 512;
/// Servers close idle connections, and a request on a closing one fails.
const IDLE_TIMEOUT: Duration = Duration::from_secs(15);
const POOLS_MAX: usize = 8;
/// Only the beginning of a response is read.
const ANSWER_BYTES_MAX: usize = 1_024;
const RETRY_AFTER_MAX_S: u64 = 3_600;

/// The operator's rules for outgoing connections.
#[derive(Clone, Debug, Default)]
pub struct Policy {
    /// Each is `host:port`.
    allowed_hosts: Vec<String>,
    /// The team's allowed hosts. They apply only if the machine has no `allowed_hosts`.
    team_hosts: Arc<RwLock<Vec<String>>>,
    /// A rehearsal of a restore has the real team's data, and must reach none of its people or programs.
    is_rehearsal: bool,
    /// Nobody waits for these transfers, so they must leave the link's queue to the chat.
    is_background: bool,
    /// Allows every host. It is set for a server that the operator has chosen, and that refers to further servers.
    trusts_all: bool,
    proxy: Option<Arc<Proxy>>,
    /// Why the settings allow no request.
    defect: Option<String>,
    /// Trusted in addition to the machine's own authorities.
    pub(crate) authorities: Vec<CertificateDer<'static>>,
    tls: OnceLock<Result<Arc<ClientConfig>, String>>,
}

impl Policy {
    pub fn new(allowed_hosts: Vec<String>, authorities: Vec<CertificateDer<'static>>) -> Self {
        Self { allowed_hosts, authorities, ..Self::default() }
    }

    #[must_use]
    pub fn in_rehearsal(self, is_rehearsal: bool) -> Self {
        Self { is_rehearsal, ..self }
    }

    /// Each request fails with this cause.
    pub fn defective(cause: String) -> Self {
        Self { defect: Some(cause), ..Self::default() }
    }

    #[must_use]
    pub fn through(self, proxy: Option<Proxy>) -> Self {
        Self { proxy: proxy.map(Arc::new), ..self }
    }

    pub fn proxy(&self) -> Option<Arc<Proxy>> {
        self.proxy.clone()
    }

    fn proxy_for(&self, host: &str, port: u16) -> Option<&Proxy> {
        self.proxy.as_deref().filter(|proxy| proxy.serves(host, port))
    }

    /// The proxy that forwards plain HTTP requests to this address. `None` for HTTPS, which is tunnelled.
    fn forwarder(&self, url: &Url) -> Option<&Proxy> {
        if url.scheme() != "http" {
            return None;
        }
        self.proxy_for(url.host_str()?, url.port_or_known_default()?)
    }

    /// The same rules for slower transfers, so that the chat keeps its share of the link.
    #[must_use]
    pub fn in_background(&self) -> Self {
        Self { is_background: true, ..self.clone() }
    }

    pub fn is_rehearsal(&self) -> bool {
        self.is_rehearsal
    }

    /// Takes the team's exceptions, unless this machine has its own. Returns whether those differ.
    pub fn follow_hosts(&self, of_team: &[String]) -> bool {
        of_team.clone_into(&mut self.team_hosts.write().unwrap_or_else(PoisonError::into_inner));
        self.exceptions() != of_team
    }

    fn exceptions(&self) -> Vec<String> {
        let of_team = self.team_hosts.read().unwrap_or_else(PoisonError::into_inner);
        if self.allowed_hosts.is_empty() { of_team.clone() } else { self.allowed_hosts.clone() }
    }

    /// The same rules, with an exception for an address that an operator has chosen.
    pub fn trusting(&self, address: &str) -> Self {
        let place = |url: Url| Some(format!("{}:{}", url.host_str()?, url.port_or_known_default()?));
        let host = Url::parse(address).ok().and_then(place).unwrap_or_default();
        let allowed_hosts = self.exceptions().into_iter().chain([host]).collect();
        Self { allowed_hosts, tls: self.tls().into(), ..self.clone() }
    }

    pub(crate) fn trusting_all(&self) -> Self {
        Self { trusts_all: true, tls: self.tls().into(), ..self.clone() }
    }

    /// Whether the operator has allowed the host and the port of this address.
    pub(crate) fn exempts(&self, url: &Url) -> bool {
        self.is_exception(url.host_str().unwrap_or_default(), url.port_or_known_default().unwrap_or_default())
    }

    fn is_exception(&self, host: &str, port: u16) -> bool {
        self.trusts_all
            || self.exceptions().iter().any(|allowed| allowed.eq_ignore_ascii_case(&format!("{host}:{port}")))
    }

    pub(crate) fn refuse_rehearsal(&self, host: &str) -> Result<(), OutgoingError> {
        let rule = "this server is a rehearsal, so it contacts no other server (outgoing.rehearsal)";
        if self.is_rehearsal { Err(OutgoingError::new(host, Step::Address, rule).then(Next::GiveUp)) } else { Ok(()) }
    }

    /// Checks the form of an address.
    fn parse(&self, address: &str) -> Result<Url, OutgoingError> {
        let url = Url::parse(address).ok();
        let host = url.as_ref().and_then(Url::host_str).unwrap_or("the address").to_owned();
        let is_allowed = |url: &Url| {
            let has_user = !url.username().is_empty() || url.password().is_some();
            !has_user && (url.scheme() == "https" || (url.scheme() == "http" && self.exempts(url)))
        };
        let rule = "must be a URL with https://, and without a user name";
        url.filter(is_allowed).ok_or_else(|| OutgoingError::new(&host, Step::Address, rule).then(Next::GiveUp))
    }

    async fn resolve(&self, host: &str, port: u16) -> Result<Vec<SocketAddr>, OutgoingError> {
        self.refuse_rehearsal(host)?;
        let unknown = |error| {
            OutgoingError::new(host, Step::Address, format!("the gateway cannot resolve the host name: {error}"))
        };
        let all = Vec::from_iter(lookup_host((host.trim_matches(['[', ']']), port)).await.map_err(unknown)?);
        if self.is_exception(host, port) || all.iter().all(|address| is_public(address.ip())) {
            return Ok(all);
        }
        let rule = format!(
            "is not public; an operator can add \"{host}:{port}\" with `lockstep set allowed-hosts`, or to outgoing.allowed_hosts"
        );
        Err(OutgoingError::new(host, Step::Address, rule).then(Next::GiveUp))
    }

    /// Refuses an address that no request may go to. A name that is unknown now passes. It makes no connection.
    pub async fn check(&self, address: &str) -> Result<(), OutgoingError> {
        let url = self.parse(address)?;
        let host = url.host_str().unwrap_or_default();
        let port = url.port_or_known_default().unwrap_or_default();
        self.refuse_private(host, port, CONNECT_TIMEOUT).await
    }

    async fn refuse_private(&self, host: &str, port: u16, timeout: Duration) -> Result<(), OutgoingError> {
        match time::timeout(timeout, self.resolve(host, port)).await {
            Ok(Err(fault)) if fault.next == Next::GiveUp => Err(fault),
            _ => Ok(()),
        }
    }

    pub(crate) fn tls(&self) -> Result<Arc<ClientConfig>, String> {
        let make = || {
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
            roots.add_parsable_certificates(self.authorities.iter().cloned());
            if roots.is_empty() {
                return Err(
                    "the gateway's machine trusts no certificate authority; install the package ca-certificates"
                        .to_owned(),
                );
            }
            let builder =
                ClientConfig::builder_with_provider(Arc::new(provider())).with_safe_default_protocol_versions();
            let builder = builder.map_err(|error| error.to_string())?;
            Ok(Arc::new(builder.with_root_certificates(roots).with_no_client_auth()))
        };
        self.tls.get_or_init(make).clone()
    }
}

pub struct Response {
    pub host: String,
    pub status: u16,
    pub headers: HeaderMap,
    /// Zero without such a header.
    pub retry_after: Duration,
    /// The beginning of the body.
    pub text: String,
}

type Pool = legacy::Client<Connector, Full<Bytes>>;
type Body = BoxStream<'static, Result<Bytes, OutgoingError>>;

/// A client for one thread. It keeps its connections open.
pub struct Client {
    policy: Arc<Policy>,
    /// One pool for each origin, least recently used first. The library does not limit the origins of a pool.
    pools: RefCell<VecDeque<(Origin, Pool)>>,
    permits: Semaphore,
}

impl Client {
    pub fn new(policy: Arc<Policy>) -> Self {
        Self { policy, pools: RefCell::default(), permits: Semaphore::new(CONNECTIONS_MAX) }
    }

    fn new_pool(&self, url: &Url) -> Pool {
        let mut builder = legacy::Client::builder(TokioExecutor::new());
        if self.policy.forwarder(url).is_some() {
            // Tinyproxy closes the connection after each response, and does not announce that.
            builder.pool_max_idle_per_host(0);
        }
        builder.pool_timer(TokioTimer::new()).pool_idle_timeout(IDLE_TIMEOUT).build(Connector(self.policy.clone()))
    }

    fn pool(&self, url: &Url) -> Pool {
        let mut pools = self.pools.borrow_mut();
        let origin = url.origin();
        let known = pools.iter().position(|(other, _)| *other == origin).and_then(|place| pools.remove(place));
        let pool = known.map_or_else(|| self.new_pool(url), |(_, pool)| pool);
        if pools.len() == POOLS_MAX {
            pools.pop_front();
        }
        pools.push_back((origin, pool.clone()));
        pool
    }

    /// Must not be async, or each crate that awaits it would compile its own HTTP client.
    fn begin(&self, url: &Url, request: http::Request<Full<Bytes>>) -> legacy::ResponseFuture {
        self.pool(url).request(request)
    }

    /// Returns when the head of the final answer has come. The library skips interim answers, such as 100 and 103.
    async fn request(
        &self,
        method: Method,
        url: &Url,
        headers: &[(&str, &str)],
        body: Bytes,
    ) -> Result<http::Response<Body>, OutgoingError> {
        let host = url.host_str().unwrap_or_default().to_owned();
        let mut request = http::Request::builder().uri(&url[..Position::AfterQuery]).header(USER_AGENT, "Lockstep");
        if method == Method::POST || method == Method::PUT {
            // The library omits `Content-Length` for an empty body, and some servers refuse such a request.
            request = request.header(CONTENT_LENGTH, body.len());
        }
        for &(name, value) in headers {
            request = request.header(name, value);
        }

        let forwarder = self.policy.forwarder(url);
        if let Some(authorization) = forwarder.and_then(|proxy| proxy.authorization.as_ref()) {
            request = request.header(PROXY_AUTHORIZATION, authorization.0.as_str());
        }
        if forwarder.is_some() && method.is_safe() {
            // A ping must arrive, and a bucket must be read as it is now.
            request = request.header(CACHE_CONTROL, "no-cache, no-store");
        }

        let request = request.method(method).body(Full::from(body));
        let request = request
            .map_err(|error| OutgoingError::new(&host, Step::Address, format!("cannot build the request: {error}")))?;
        let response = self.begin(url, request).await.map_err(|error| fault_of(&host, &error))?;
        if let Some(proxy) = forwarder
            && response.status().as_u16() == 407
        {
            return Err(OutgoingError::new(&host, Step::Connection, proxy.wants_credentials()));
        }

        let broken =
            move |error| OutgoingError::of_connection(&host, Step::Answer, "its response was cut short", &error);
        Ok(response.map(|body| body.into_data_stream().map_err(broken).boxed()))
    }

    /// Any status is a `Response`.
    pub async fn post(
        &self,
        address: &str,
        headers: &[(&'static str, &str)],
        body: Vec<u8>,
    ) -> Result<Response, OutgoingError> {
        self.send((Method::POST, address), headers, body, ANSWER_BYTES_MAX).await
    }

    /// Tells an outside service that the cluster serves. The fault names only the host, because the path is a secret.
    pub async fn ping(&self, address: &str) -> Result<(), OutgoingError> {
        let Response { host, status, .. } =
            self.send((Method::GET, address), &[], Vec::new(), ANSWER_BYTES_MAX).await?;
        let url = self.policy.parse(address)?;
        let also =
            self.policy.forwarder(&url).map(|proxy| format!(", and {proxy}, which may have sent this response itself"));
        let cause = format!("it responds with status {status}; check the URL{}", also.unwrap_or_default());
        (200..300).contains(&status).then_some(()).ok_or_else(|| OutgoingError::new(&host, Step::Answer, cause))
    }

    /// Reads the first `bytes_max` bytes of the response.
    pub async fn send(
        &self,
        (method, address): (Method, &str),
        headers: &[(&str, &str)],
        body: Vec<u8>,
        bytes_max: usize,
    ) -> Result<Response, OutgoingError> {
        let url = self.policy.parse(address)?;
        let host = url.host_str().unwrap_or_default();
        let exchange = async {
            let _permit = self.permits.acquire().await;
            let (head, mut parts) = self.request(method, &url, headers, body.into()).await?.into_parts();
            let mut text = Vec::new();
            while text.len() < bytes_max {
                match parts.next().await {
                    Some(Ok(part)) => text.extend(part.iter().take(bytes_max - text.len())),
                    Some(Err(fault)) if is_framed(&head.headers) => return Err(fault),
                    // Many servers end a response without a length, and without closing TLS properly.
                    Some(Err(_)) | None => break,
                }
            }
            Ok(Response {
                host: host.to_owned(),
                status: head.status.as_u16(),
                retry_after: retry_after(&head.headers),
                headers: head.headers,
                text: String::from_utf8_lossy(&text).trim().to_owned(),
            })
        };
        let silent = || {
            let proxy = url.port_or_known_default().and_then(|port| self.policy.proxy_for(host, port));
            let way = proxy.map(|proxy| format!(" through {proxy}")).unwrap_or_default();
            OutgoingError::new(host, Step::Answer, format!("no response came within {} s{way}", TIMEOUT.as_secs()))
        };
        time::timeout(TIMEOUT, exchange).await.unwrap_or_else(|_| Err(silent()))
    }
}

/// Without a length or chunks, a broken connection looks like the end.
fn is_framed(headers: &HeaderMap) -> bool {
    headers.contains_key(CONTENT_LENGTH) || headers.contains_key(TRANSFER_ENCODING)
}

/// Reads the value of `Retry-After`, which has seconds or a date. None for a date in the past.
pub(crate) fn seconds_to_wait(value: &str) -> Option<u64> {
    let until_date = || httpdate::parse_http_date(value).ok()?.duration_since(SystemTime::now()).ok();
    value.parse().ok().or_else(|| Some(until_date()?.as_secs()))
}

fn retry_after(headers: &HeaderMap) -> Duration {
    let seconds = headers.get(RETRY_AFTER).and_then(|value| seconds_to_wait(value.to_str().ok()?));
    Duration::from_secs(seconds.unwrap_or(0).min(RETRY_AFTER_MAX_S))
}

fn fault_of(host: &str, error: &legacy::Error) -> OutgoingError {
    let broken = || OutgoingError::of_connection(host, Step::Connection, "the connection broke", error);
    causes(error).find_map(|cause| cause.downcast_ref().cloned()).unwrap_or_else(broken)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::task::JoinHandle;

    /// A server for one request. Its task ends when the client closes the connection.
    async fn server(header_name: &str) -> (String, JoinHandle<()>) {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let host = listener.local_addr().expect("an address").to_string();
        let answer = format!("HTTP/1.1 201 Created\r\n{header_name}: 1\r\nContent-Length: 0\r\n\r\n");
        let serve = async move {
            let (mut stream, _) = listener.accept().await.expect("a client");
            stream.read_u8().await.expect("a request");
            stream.write_all(answer.as_bytes()).await.expect("sent");
            let _ = stream.read_to_end(&mut Vec::new()).await;
        };
        (host, tokio::spawn(serve))
    }

    /// The result of a request to a server that sends these bytes, and then ends its stream.
    async fn answered(answer: &str) -> Result<Response, OutgoingError> {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let host = listener.local_addr().expect("an address").to_string();
        let serve = async {
            let (mut stream, _) = listener.accept().await.expect("a client");
            stream.read_u8().await.expect("a request");
            stream.write_all(answer.as_bytes()).await.expect("sent");
            stream.shutdown().await.expect("ended");
            stream
        };
        let address = format!("http://{host}/");
        let client = Client::new(Policy::new(vec![host], Vec::new()).into());
        tokio::join!(serve, client.post(&address, &[], Vec::new())).1
    }

    #[actix_rt::test]
    async fn an_answer_that_breaks_off_is_a_fault() {
        for rest in ["Content-Length: 20\r\n\r\n{\"text\":", "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n"] {
            let fault = answered(&format!("HTTP/1.1 200 OK\r\n{rest}")).await.err().expect("a fault");
            assert_eq!((fault.step, fault.next), (Step::Answer, Next::Retry(Duration::ZERO)), "{fault}");
        }
        assert_eq!(answered("HTTP/1.0 200 OK\r\n\r\nwhole").await.expect("an answer").text, "whole");
    }

    #[actix_rt::test]
    async fn interim_answers_are_skipped() {
        let interim = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n";
        let answer = answered(&format!("{interim}HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")).await;
        assert_eq!(answer.map(|answer| (answer.status, answer.text)), Ok((200, "ok".to_owned())));
    }

    #[actix_rt::test]
    async fn retry_after_has_seconds_or_a_date() {
        let soon = httpdate::fmt_http_date(SystemTime::now() + Duration::from_secs(1_800));
        let far = "Fri, 31 Dec 9999 23:59:59 GMT";
        let past = "Sun, 06 Nov 1994 08:49:37 GMT";
        for (value, seconds) in
            [("7", 7..=7), (&soon, 1_200..=1_800), (far, 3_600..=3_600), (past, 0..=0), ("-", 0..=0)]
        {
            let answer = answered(&format!("HTTP/1.1 429 Wait\r\nRetry-After: {value}\r\n\r\n")).await;
            assert!(seconds.contains(&answer.expect("an answer").retry_after.as_secs()), "{value}");
        }
    }

    #[actix_rt::test]
    async fn a_huge_header_name_is_a_fault() {
        let (host, _) = server(&"x".repeat(66_000)).await;
        let client = Client::new(Policy::new(vec![host.clone()], Vec::new()).into());
        let fault = client.post(&format!("http://{host}/"), &[], Vec::new()).await.err().expect("a fault");
        assert_eq!(fault.step, Step::Connection);
    }

    #[actix_rt::test]
    async fn only_the_last_origins_keep_their_connections() {
        let mut servers = futures_util::future::join_all((0..=POOLS_MAX).map(|_| server("x"))).await;
        let client =
            Client::new(Policy::new(servers.iter().map(|(host, _)| host.clone()).collect(), Vec::new()).into());
        for (host, _) in &servers {
            assert!(client.post(&format!("http://{host}/"), &[], Vec::new()).await.is_ok());
        }
        assert!(time::timeout(6 * TIMEOUT, servers.remove(0).1).await.is_ok());
        assert!(servers.iter().all(|(_, task)| !task.is_finished()));
    }

    #[actix_rt::test]
    async fn only_an_exception_may_be_private_or_plain() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.set_nonblocking(true).expect("an option");
        let port = listener.local_addr().expect("an address").port();
        let strict = Arc::new(Policy::default());
        let lenient = Policy::new(vec![format!("127.0.0.1:{port}")], Vec::new());
        for host in ["127.0.0.1", "localhost", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"] {
            for address in ["http", "https"].map(|scheme| format!("{scheme}://{host}:{port}/x")) {
                let fault = Client::new(strict.clone()).post(&address, &[], Vec::new()).await.err().expect("refused");
                assert_eq!((fault.step, fault.next), (Step::Address, Next::GiveUp), "{address}");
                assert_eq!(strict.check(&address).await, Err(fault));
            }
        }
        assert!(listener.accept().is_err(), "no connection was made");
        assert_eq!(lenient.check(&format!("http://127.0.0.1:{port}/x")).await, Ok(()));
        for other in ["http://127.0.0.1:1/".to_owned(), format!("ftp://127.0.0.1:{port}/"), "push".to_owned()] {
            assert!(lenient.check(&other).await.is_err(), "{other}");
        }
    }
}
