//! The credentials of a process for its peers: the cluster's secret, and a certificate if the cluster has TLS.
//!
//! A running cluster migrates to TLS in two rounds of restarts. After the first round, each process has a certificate.
//! It still accepts plain connections, and opens them to peers without TLS. The second round sets
//! `cluster.tls_required`, which forbids plain connections.

use crate::http::Refusals;
use actix_rt::net::TcpStream;
use constant_time_eq::constant_time_eq;
use lockstep_net::acceptor::tls::{Plain, Tls};
use lockstep_net::tls::{ClientStream, Reloadable, TlsFiles, faults, server_name};
use lockstep_net::{RELOAD_INTERVAL, Secrets};
use lockstep_protocol::ids::Address;
use std::collections::HashMap;
use std::io::{self, Error, ErrorKind};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::ClientConfig;

/// How long plain HTTP is used for a peer that does not speak TLS.
const PLAIN_FOR: Duration = Duration::from_secs(10);

/// The secret and the certificate.
#[derive(Clone)]
pub struct PeerKey {
    pub secrets: Secrets,
    tls: Option<Arc<PeerTls>>,
    /// The setting `cluster.allow_remote_without_tls`.
    pub allows_remote_without_tls: bool,
}

struct PeerTls {
    server: Arc<Tls>,
    client: Reloadable<ClientConfig>,
    is_required: bool,
    files: TlsFiles,
    /// When each peer last answered a handshake without TLS.
    plain: Mutex<HashMap<String, Instant>>,
    warnings: Refusals,
}

impl PeerKey {
    pub fn new(secrets: Secrets, files: Option<&TlsFiles>, is_required: bool) -> Result<Self, String> {
        let tls = |files: &TlsFiles| {
            let plain = if is_required { Plain::Never } else { Plain::Always };
            let server = Arc::new(Tls::read(files, plain)?);
            let client = Reloadable::read(files, TlsFiles::client)?;
            let files = files.clone();
            let plain = Mutex::default();
            let warnings = Refusals::default();
            Ok::<_, String>(Arc::new(PeerTls { server, client, is_required, files, plain, warnings }))
        };
        Ok(Self { secrets, tls: files.map(tls).transpose()?, allows_remote_without_tls: false })
    }

    /// The duration of the comparison does not reveal how close a guess was.
    pub(crate) fn accepts(&self, secret: &[u8]) -> bool {
        self.secrets.accepted().iter().any(|accepted| constant_time_eq(accepted.as_bytes(), secret))
    }

    /// Runs the task of a web socket until the secret that opened it is retired. Otherwise a removed machine would keep
    /// its access for as long as its connections last.
    pub(crate) async fn run_while_accepted(self, secret: Vec<u8>, task: impl Future<Output = ()>) {
        let retired = async {
            while self.accepts(&secret) {
                tokio::time::sleep(RELOAD_INTERVAL / 4).await;
            }
        };
        tokio::select! {
            biased;
            () = retired => {}
            () = task => {}
        }
    }

    /// For the peer port. None: it speaks plain HTTP.
    pub fn server(&self) -> Option<Arc<Tls>> {
        self.tls.as_ref().map(|tls| tls.server.clone())
    }

    /// Whether the process has a certificate, but still allows plain connections.
    pub fn is_tls_optional(&self) -> bool {
        self.tls.as_ref().is_some_and(|tls| !tls.is_required)
    }

    /// Logs if peers that connect to `address` will refuse the certificate. The process runs anyway, because it reads a
    /// renewed certificate without a restart.
    pub fn log_faults(&self, address: &Address) {
        let Some(tls) = &self.tls else { return };
        if let Err(reason) = tls.files.check() {
            log::error!("peers will refuse this process at {address}: {reason}");
        }
    }

    /// Speaks TLS over a new connection, if this process has a certificate. Unless TLS is required, `again` opens a
    /// plain connection to a peer that answers without TLS. That peer then gets plain connections for `PLAIN_FOR`. After
    /// any other failure, such as a wrong certificate, the peer must not see the secret.
    pub(super) async fn secured(
        &self,
        host: &str,
        port: u16,
        stream: TcpStream,
        again: impl Future<Output = io::Result<TcpStream>>,
    ) -> io::Result<ClientStream> {
        let peer = format!("{host}:{port}");
        let Some(tls) = self.tls.as_ref().filter(|tls| !tls.speaks_plain(&peer)) else {
            return Ok(ClientStream::Plain(stream));
        };
        let name = server_name(host).map_err(|error| Error::new(ErrorKind::InvalidInput, error))?;
        match TlsConnector::from(tls.client.get()).connect(name, stream).await {
            Ok(stream) => Ok(ClientStream::Tls(Box::new(stream))),
            Err(error) if tls.is_required || !faults::is_plain_answer(&error) => Err(error),
            Err(_) => {
                let warning = "does not speak TLS, so it gets the cluster's secret and data in the clear. Give it a \
                               certificate, and then set `cluster.tls_required` everywhere";
                tls.warnings.warn(&Address::new(&peer), warning);
                let stream = again.await?;
                tls.plain.lock().unwrap_or_else(PoisonError::into_inner).insert(peer, Instant::now());
                Ok(ClientStream::Plain(stream))
            }
        }
    }
}

impl PeerTls {
    fn speaks_plain(&self, peer: &str) -> bool {
        let mut plain = self.plain.lock().unwrap_or_else(PoisonError::into_inner);
        let is_plain = plain.get(peer).is_some_and(|since| since.elapsed() < PLAIN_FOR);
        if !is_plain {
            plain.remove(peer);
        }
        is_plain
    }
}

/// Without a certificate.
impl From<&str> for PeerKey {
    fn from(secret: &str) -> Self {
        Self { secrets: secret.into(), tls: None, allows_remote_without_tls: false }
    }
}

impl From<&Self> for PeerKey {
    fn from(key: &Self) -> Self {
        key.clone()
    }
}

/// Shows nothing of the secret.
impl std::fmt::Debug for PeerKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PeerKey").field("has_tls", &self.tls.is_some()).finish_non_exhaustive()
    }
}
