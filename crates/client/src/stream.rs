//! A connection's bytes, in the clear or through TLS.

use crate::Gateway;
use bytes::BytesMut;
use std::future::poll_fn;
use std::io::{Error, ErrorKind, Result};
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWriteExt, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{self, CertificateError, ClientConfig, RootCertStore};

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
        let stream = TcpStream::connect((gateway.host.as_str(), gateway.port)).await?;
        stream.set_nodelay(true)?;
        if !gateway.is_tls {
            return Ok(Self::Plain(stream));
        }
        let name =
            ServerName::try_from(gateway.host.clone()).map_err(|error| Error::new(ErrorKind::InvalidData, error))?;
        let connector = TlsConnector::from(config()?);
        Ok(Self::Tls(Box::new(connector.connect(name, stream).await.map_err(with_remedy)?)))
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

/// Adds the next step to the errors that a private certificate causes.
fn with_remedy(error: Error) -> Error {
    use CertificateError::{BadSignature, UnknownIssuer};
    match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(rustls::Error::InvalidCertificate(UnknownIssuer | BadSignature)) => {
            let remedy = "Set SSL_CERT_FILE to the certificate of the authority that signed it";
            Error::new(error.kind(), format!("{error}. {remedy}"))
        }
        // rustls has no variant for this error of webpki.
        Some(rustls::Error::InvalidCertificate(CertificateError::Other(other)))
            if format!("{other:?}").contains("CaUsedAsEndEntity") =>
        {
            let text =
                "the server's certificate is that of an authority. The server needs one with basicConstraints=CA:FALSE";
            Error::new(error.kind(), text)
        }
        _ => error,
    }
}

/// The certificates that this machine trusts, read once. `SSL_CERT_FILE` names others.
fn config() -> Result<Arc<ClientConfig>> {
    static CONFIG: OnceLock<Arc<ClientConfig>> = OnceLock::new();
    if let Some(config) = CONFIG.get() {
        return Ok(config.clone());
    }
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    if roots.is_empty() {
        let why = "this machine has no file of trusted certificates; name one with SSL_CERT_FILE";
        return Err(Error::new(ErrorKind::InvalidData, why));
    }
    let builder = ClientConfig::builder_with_provider(Arc::new(provider()));
    let builder = builder.with_safe_default_protocol_versions().map_err(Error::other)?;
    let config = builder.with_root_certificates(roots).with_no_client_auth();
    Ok(CONFIG.get_or_init(|| config.into()).clone())
}

/// Chosen explicitly, because another crate of the same program may enable a second provider.
#[allow(deprecated, reason = "the other provider, aws-lc-rs, builds for minutes")]
fn provider() -> CryptoProvider {
    ring::default_provider()
}
