//! The HTTP client for addresses that users supply.
//!
//! It needs HTTPS, follows no redirect, and connects only to public IP addresses. It checks them after it has resolved
//! the name, and connects to those that it has checked. The operator's exceptions may be private, and may use HTTP.

mod download;

pub use download::Download;

use crate::addresses::is_public;
use crate::fault::{Fault, Next, Step};
use actix_service::fn_service;
use actix_tls::connect::{ConnectError as TcpError, ConnectInfo, Connection};
use awc::error::{ConnectError, SendRequestError};
use awc::http::{Method, Uri, header};
use futures_util::StreamExt;
use lockstep_net::tls::{ClientStream, provider, server_name};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::net::{TcpStream, lookup_host};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};
use url::{Origin, Position, Url};

/// For a whole request, from the name's lookup to the answer.
pub const TIMEOUT: Duration = Duration::from_secs(10);
/// For one of a host's addresses. The next one may be reachable.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
pub const CONNECTIONS_MAX: usize = 512;
const POOLS_MAX: usize = 8;
/// Only the beginning of an answer is read.
const ANSWER_BYTES_MAX: usize = 1_024;
const RETRY_AFTER_MAX_S: u64 = 3_600;

/// The operator's rules for outgoing connections.
#[derive(Debug, Default)]
pub struct Policy {
    /// Each is `host:port`.
    allowed_hosts: Vec<String>,
    /// Trusted in addition to the machine's own authorities.
    pub(crate) authorities: Vec<CertificateDer<'static>>,
    tls: OnceLock<Result<Arc<ClientConfig>, String>>,
}

impl Policy {
    pub fn new(allowed_hosts: Vec<String>, authorities: Vec<CertificateDer<'static>>) -> Self {
        Self { allowed_hosts, authorities, tls: OnceLock::new() }
    }

    /// The same rules, with one more exception: `host:port`.
    pub fn with_exception(&self, host: String) -> Self {
        let allowed_hosts = self.allowed_hosts.iter().cloned().chain([host]).collect();
        Self { allowed_hosts, authorities: self.authorities.clone(), tls: self.tls().into() }
    }

    fn is_exception(&self, host: &str, port: u16) -> bool {
        self.allowed_hosts.iter().any(|allowed| allowed.eq_ignore_ascii_case(&format!("{host}:{port}")))
    }

    /// Checks the form of an address.
    fn parse(&self, address: &str) -> Result<Url, Fault> {
        let url = Url::parse(address).ok();
        let host = url.as_ref().and_then(Url::host_str).unwrap_or("the address").to_owned();
        let is_allowed = |url: &Url| {
            let is_exception = self.is_exception(&host, url.port_or_known_default().unwrap_or_default());
            let has_user = !url.username().is_empty() || url.password().is_some();
            !has_user && (url.scheme() == "https" || (url.scheme() == "http" && is_exception))
        };
        let rule = "must be an address with https://, and without a user name";
        url.filter(is_allowed).ok_or_else(|| Fault::new(&host, Step::Address, rule).then(Next::GiveUp))
    }

    async fn resolve(&self, host: &str, port: u16) -> Result<Vec<SocketAddr>, Fault> {
        let unknown = |error| Fault::new(host, Step::Address, format!("the gateway cannot look the name up: {error}"));
        let all = Vec::from_iter(lookup_host((host.trim_matches(['[', ']']), port)).await.map_err(unknown)?);
        if self.is_exception(host, port) || all.iter().all(|address| is_public(address.ip())) {
            return Ok(all);
        }
        let rule =
            format!("is not public; an operator can add \"{host}:{port}\" to the setting outgoing.allowed_hosts");
        Err(Fault::new(host, Step::Address, rule).then(Next::GiveUp))
    }

    /// Refuses an address that no request may go to. A name that is unknown now passes. It makes no connection.
    pub async fn check(&self, address: &str) -> Result<(), Fault> {
        let url = self.parse(address)?;
        let (host, port) = (url.host_str().unwrap_or_default(), url.port_or_known_default().unwrap_or_default());
        match timeout(CONNECT_TIMEOUT, self.resolve(host, port)).await {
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
                return Err("the gateway's machine trusts no authority; install the package ca-certificates".to_owned());
            }
            let builder =
                ClientConfig::builder_with_provider(Arc::new(provider())).with_safe_default_protocol_versions();
            let builder = builder.map_err(|error| error.to_string())?;
            Ok(Arc::new(builder.with_root_certificates(roots).with_no_client_auth()))
        };
        self.tls.get_or_init(make).clone()
    }

    async fn connect(&self, host: &str, port: u16, has_tls: bool) -> Result<ClientStream, Fault> {
        let mut connected = Err(io::Error::from(io::ErrorKind::NotFound));
        for address in self.resolve(host, port).await? {
            let attempt = timeout(CONNECT_TIMEOUT, TcpStream::connect(address)).await;
            connected = attempt.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
            if connected.is_ok() {
                break;
            }
        }
        let unreached = |error| Fault::new(host, Step::Connection, format!("cannot connect to port {port}: {error}"));
        let stream = connected.and_then(|stream| stream.set_nodelay(true).map(|()| stream)).map_err(unreached)?;
        if !has_tls {
            return Ok(ClientStream::Plain(stream));
        }
        let failed = |error: String| Fault::new(host, Step::Tls, format!("TLS failed: {error}"));
        let name = server_name(host).map_err(|error| failed(error.to_string()))?;
        let secured = TlsConnector::from(self.tls().map_err(failed)?).connect(name, stream).await;
        Ok(ClientStream::Tls(secured.map_err(|error| failed(error.to_string()))?.into()))
    }
}

pub struct Response {
    pub host: String,
    pub status: u16,
    pub headers: header::HeaderMap,
    /// Zero without such a header.
    pub retry_after: Duration,
    /// The beginning of the body.
    pub text: String,
}

/// A client for one thread. It keeps its connections open.
pub struct Client {
    policy: Arc<Policy>,
    /// One for each origin, the last used one last. The library closes idle connections only when their pool is dropped.
    pools: RefCell<VecDeque<(Origin, awc::Client)>>,
    places: Semaphore,
}

/// `Policy::connect` does the TLS handshake below the library, which therefore sees only the scheme `http`.
fn client(policy: Arc<Policy>, has_tls: bool) -> awc::Client {
    let connect = fn_service(move |info: ConnectInfo<Uri>| {
        let (policy, uri) = (policy.clone(), info.request().clone());
        async move {
            let connected = policy.connect(uri.host().unwrap_or_default(), uri.port_u16().unwrap_or(80), has_tls).await;
            connected.map(|stream| Connection::new(uri, stream)).map_err(|fault| TcpError::Io(io::Error::other(fault)))
        }
    });
    let connector = awc::Connector::new().connector(connect).timeout(2 * TIMEOUT).limit(CONNECTIONS_MAX);
    let builder = awc::Client::builder().connector(connector).disable_timeout().disable_redirects();
    builder.no_default_headers().add_default_header((header::USER_AGENT, "Lockstep")).finish()
}

impl Client {
    pub fn new(policy: Arc<Policy>) -> Self {
        Self { policy, pools: RefCell::default(), places: Semaphore::new(CONNECTIONS_MAX) }
    }

    fn pool(&self, url: &Url) -> awc::Client {
        let (mut pools, origin) = (self.pools.borrow_mut(), url.origin());
        let known = pools.iter().position(|(other, _)| *other == origin).and_then(|place| pools.remove(place));
        let pool = known.map_or_else(|| client(self.policy.clone(), url.scheme() == "https"), |(_, pool)| pool);
        if pools.len() == POOLS_MAX {
            pools.pop_front();
        }
        pools.push_back((origin, pool.clone()));
        pool
    }

    /// The pool's connector does TLS, so the library always sees `http`.
    fn request(&self, method: Method, url: &Url) -> awc::ClientRequest {
        let (host, port) = (url.host_str().unwrap_or_default(), url.port_or_known_default().unwrap_or_default());
        let plain = format!("http://{host}:{port}{}", &url[Position::BeforePath..Position::AfterQuery]);
        self.pool(url)
            .request(method, plain)
            .insert_header((header::HOST, &url[Position::BeforeHost..Position::AfterPort]))
    }

    /// Any status is a `Response`.
    pub async fn post(
        &self,
        address: &str,
        headers: &[(&'static str, &str)],
        body: Vec<u8>,
    ) -> Result<Response, Fault> {
        self.send((Method::POST, address), headers, body, ANSWER_BYTES_MAX).await
    }

    /// Reads the first `bytes_max` bytes of the answer.
    pub async fn send(
        &self,
        (method, address): (Method, &str),
        headers: &[(&str, &str)],
        body: Vec<u8>,
        bytes_max: usize,
    ) -> Result<Response, Fault> {
        let url = self.policy.parse(address)?;
        let (host, mut request) = (url.host_str().unwrap_or_default(), self.request(method, &url));
        for &pair in headers {
            request = request.insert_header(pair);
        }
        let exchange = async {
            let _place = self.places.acquire().await;
            let mut response = request.send_body(body).await.map_err(|error| fault_of(host, &error))?;
            let mut text = Vec::new();
            while text.len() < bytes_max
                && let Some(Ok(part)) = response.next().await
            {
                text.extend(part.iter().take(bytes_max - text.len()));
            }
            Ok(Response {
                host: host.to_owned(),
                status: response.status().as_u16(),
                headers: response.headers().clone(),
                retry_after: retry_after(response.headers()),
                text: String::from_utf8_lossy(&text).trim().to_owned(),
            })
        };
        let silent = || Fault::new(host, Step::Answer, format!("no answer came within {} s", TIMEOUT.as_secs()));
        timeout(TIMEOUT, exchange).await.unwrap_or_else(|_| Err(silent()))
    }
}

fn retry_after(headers: &header::HeaderMap) -> Duration {
    let seconds = headers.get(header::RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
    Duration::from_secs(seconds.unwrap_or(0).min(RETRY_AFTER_MAX_S))
}

fn fault_of(host: &str, error: &SendRequestError) -> Fault {
    if let SendRequestError::Connect(ConnectError::Io(error)) = error
        && let Some(fault) = error.get_ref().and_then(|inner| inner.downcast_ref::<Fault>())
    {
        return fault.clone();
    }
    let cause = match error {
        SendRequestError::Connect(ConnectError::Disconnected) => {
            "it closed the connection without an answer".to_owned()
        }
        error => format!("the connection broke: {error}"),
    };
    Fault::new(host, Step::Connection, cause)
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
        assert!(timeout(6 * TIMEOUT, servers.remove(0).1).await.is_ok());
        assert!(servers.iter().all(|(_, task)| !task.is_finished()));
    }

    #[actix_rt::test]
    async fn only_an_exception_may_be_private_or_plain() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        listener.set_nonblocking(true).expect("an option");
        let port = listener.local_addr().expect("an address").port();
        let (strict, lenient) =
            (Arc::new(Policy::default()), Policy::new(vec![format!("127.0.0.1:{port}")], Vec::new()));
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
