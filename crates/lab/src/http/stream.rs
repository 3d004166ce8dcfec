//! A connection's bytes, in the clear or through TLS.

use bytes::BytesMut;
use lockstep_client::{Gateway, tls};
use std::future::poll_fn;
use std::io::{Error, ErrorKind, Result};
use std::pin::Pin;
use std::sync::{Arc, LazyLock};
use std::task::Poll;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{self, ClientConfig};

/// An open connection.
pub enum Stream {
    /// In the clear.
    Plain(TcpStream),
    /// Through TLS.
    Tls(Box<TlsStream<TcpStream>>),
}

impl Stream {
    /// Connects.
    ///
    /// # Errors
    /// When the gateway cannot be reached. The kind `InvalidData` is permanent: the certificate is wrong, or the server
    /// does not use TLS.
    pub async fn connect(gateway: &Gateway) -> Result<Self> {
        let (host, port) = gateway.socket_address();
        let stream = TcpStream::connect((host, port)).await?;
        stream.set_nodelay(true)?;
        if !gateway.is_tls() {
            return Ok(Self::Plain(stream));
        }
        let name = ServerName::try_from(host.to_owned()).map_err(|error| Error::new(ErrorKind::InvalidData, error))?;
        let connector = TlsConnector::from(config()?);
        Ok(Self::Tls(Box::new(connector.connect(name, stream).await?)))
    }

    /// Whether the connection is open and has no unread data.
    pub async fn is_idle(&mut self) -> bool {
        match self {
            Self::Plain(stream) => stream.try_read(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock),
            Self::Tls(stream) => {
                poll_fn(|context| {
                    let mut byte = [0];
                    let read = Pin::new(&mut **stream).poll_read(context, &mut ReadBuf::new(&mut byte));
                    Poll::Ready(read.is_pending())
                })
                .await
            }
        }
    }

    /// Sends all bytes.
    pub async fn write_all(&mut self, bytes: &[u8]) -> Result<()> {
        match self {
            Self::Plain(stream) => stream.write_all(bytes).await,
            Self::Tls(stream) => {
                stream.write_all(bytes).await?;
                stream.flush().await
            }
        }
    }

    /// Appends received bytes to `buffer`. Returns 0 at the end of the stream.
    pub async fn read_buf(&mut self, buffer: &mut BytesMut) -> Result<usize> {
        match self {
            Self::Plain(stream) => stream.read_buf(buffer).await,
            Self::Tls(stream) => stream.read_buf(buffer).await,
        }
    }
}

/// The certificates of this machine are read only once.
fn config() -> Result<Arc<ClientConfig>> {
    static CONFIG: LazyLock<std::result::Result<Arc<ClientConfig>, rustls::Error>> =
        LazyLock::new(|| tls::config().map(Arc::new));
    CONFIG.clone().map_err(Error::other)
}
