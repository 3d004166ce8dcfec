//! The TLS of a port, and which clients may use plain HTTP there.

use crate::tls::{Certified, Reloadable, TlsFiles};
use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::server::Acceptor;
use tokio_rustls::server::TlsStream;
use tokio_util::either::Either;

/// The first byte of a TLS handshake. Plain HTTP begins with a letter.
const HANDSHAKE: u8 = 0x16;

/// How long a handshake waits for the first supplied certificate. After a start, it must be read from the cluster.
const SUPPLY_WAIT: Duration = Duration::from_secs(2);

const PLAIN: &[u8] =
    b"HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 43\r\nConnection: close\r\n\r\n\
    This port speaks TLS. Use https:// instead.";

pub type Io = Either<TcpStream, Box<TlsStream<TcpStream>>>;

/// The clients that may use plain HTTP at a TLS port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Plain {
    Never,
    /// Programs of this machine, such as health checks.
    LocalOnly,
    /// All clients, while a cluster migrates to TLS.
    Always,
}

/// The configuration and the expiry, as read from a port's files.
struct Loaded {
    config: Arc<ServerConfig>,
    end: Option<u64>,
}

#[derive(Default)]
struct Supplied {
    own: Option<Arc<Loaded>>,
    /// By host, for the clients that ask for it.
    others: BTreeMap<String, Arc<ServerConfig>>,
}

impl Supplied {
    fn config(&self, host: Option<&str>) -> Option<Arc<ServerConfig>> {
        host.and_then(|host| self.others.get(host)).or(self.own.as_ref().map(|own| &own.config)).cloned()
    }
}

enum Source {
    Files(Reloadable<Loaded>),
    Supplied(watch::Sender<Supplied>),
}

pub struct Tls {
    source: Source,
    plain: Plain,
}

impl Tls {
    pub fn read(files: &TlsFiles, plain: Plain) -> Result<Self, String> {
        let make = |files: &TlsFiles| Ok(Loaded { config: files.server()?.into(), end: files.expires_at() });
        Ok(Self { source: Source::Files(Reloadable::read(files, make)?), plain })
    }

    /// A port whose handshakes fail until `supply` is called.
    pub fn supplied(plain: Plain) -> Self {
        Self { source: Source::Supplied(watch::Sender::default()), plain }
    }

    /// Shows this certificate to new connections. A port with files ignores it.
    pub fn supply(&self, Certified { config, validity }: Certified) {
        if let Source::Supplied(current) = &self.source {
            current.send_modify(|all| all.own = Some(Loaded { config, end: Some(validity.end) }.into()));
        }
    }

    /// Shows this certificate to new connections that ask for `host`. A port with files ignores it.
    pub fn supply_for(&self, host: &str, certified: Certified) {
        if let Source::Supplied(current) = &self.source {
            current.send_modify(|all| drop(all.others.insert(host.to_owned(), certified.config)));
        }
    }

    fn current(&self) -> Option<Arc<Loaded>> {
        match &self.source {
            Source::Files(files) => Some(files.get()),
            Source::Supplied(current) => current.borrow().own.clone(),
        }
    }

    async fn config(&self, host: Option<&str>) -> io::Result<Arc<ServerConfig>> {
        let current = match &self.source {
            Source::Files(files) => return Ok(files.get().config.clone()),
            Source::Supplied(current) => current,
        };
        drop(tokio::time::timeout(SUPPLY_WAIT, current.subscribe().wait_for(|all| all.config(host).is_some())).await);
        current.borrow().config(host).ok_or_else(|| ErrorKind::NotFound.into())
    }

    /// The earliest expiry of the certificate and its authorities, in seconds since 1970. None if it is unreadable.
    pub fn expires_at(&self) -> Option<u64> {
        self.current()?.end
    }

    /// Performs the TLS handshake within `timeout`. Plain HTTP passes if `plain` allows it, and else gets a 400.
    pub(super) async fn accept(&self, mut stream: TcpStream, timeout: Duration) -> io::Result<Io> {
        let agreed = async {
            let mut first = [0];
            if stream.peek(&mut first).await? == 1 && first[0] != HANDSHAKE {
                let is_allowed = match self.plain {
                    Plain::Never => false,
                    Plain::LocalOnly => is_local(stream.peer_addr()?.ip(), stream.local_addr()?.ip()),
                    Plain::Always => true,
                };
                if is_allowed {
                    return Ok(Either::Left(stream));
                }
                stream.write_all(PLAIN).await?;
                return Err(ErrorKind::InvalidData.into());
            }
            let begun = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
            let host = begun.client_hello().server_name().map(str::to_ascii_lowercase);
            let config = self.config(host.as_deref()).await?;
            Ok(Either::Right(Box::new(begun.into_stream(config).await?)))
        };
        tokio::time::timeout(timeout, agreed).await.unwrap_or_else(|_| Err(ErrorKind::TimedOut.into()))
    }
}

/// A connection to one of the machine's own addresses comes from that address, and never reaches the network.
fn is_local(client: IpAddr, server: IpAddr) -> bool {
    client.to_canonical().is_loopback() || client == server
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_clients_on_this_machine_are_local() {
        let clients = [[127, 0, 0, 1], [10, 0, 0, 1], [10, 0, 0, 2]];
        assert_eq!(clients.map(|client| is_local(client.into(), [10, 0, 0, 1].into())), [true, true, false]);
    }
}
