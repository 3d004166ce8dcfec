//! Builds TLS configurations from certificate and key files. Changed files are reloaded, so a renewed certificate needs
//! no restart.
//!
//! Not here: which connections use TLS (`acceptor/tls.rs`, `peer/key.rs`).

mod expiry;
pub mod faults;
mod memory;
mod stream;

pub use memory::Certified;
pub use stream::ClientStream;

use crate::RELOAD_INTERVAL;
use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Instant, SystemTime};
use tokio_rustls::rustls::client::WebPkiServerVerifier;
use tokio_rustls::rustls::client::danger::ServerCertVerifier;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::pki_types::pem::{self, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, InvalidDnsNameError, PrivateKeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::WebPkiClientVerifier;
use tokio_rustls::rustls::{ClientConfig, Error, RootCertStore, ServerConfig};

/// Files in PEM.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The certificate, with its chain.
    pub certificate: PathBuf,
    pub key: PathBuf,
    /// The authority that must have signed the other side's certificate. None if the other side needs no certificate.
    pub authority: Option<PathBuf>,
    /// The host under which peers reach this process. A renewed certificate must be valid for it.
    pub host: Option<String>,
}

impl TlsFiles {
    fn stamp(&self) -> Vec<Option<SystemTime>> {
        let all = [&self.certificate, &self.key].into_iter().chain(&self.authority);
        all.map(|path| fs::metadata(path).and_then(|file| file.modified()).ok()).collect()
    }

    fn chain(&self) -> Result<Vec<CertificateDer<'static>>, String> {
        certificates(&self.certificate)
    }

    fn private_key(&self) -> Result<PrivateKeyDer<'static>, String> {
        PrivateKeyDer::from_pem_file(&self.key).map_err(|error| wrong(&self.key, faults::of_pem(&error, "private key")))
    }

    fn wrong_pair(&self, error: &Error) -> String {
        match faults::of_key(error) {
            Some(fault) => wrong(&self.key, fault),
            None => wrong(&self.certificate, faults::of_certificate(error)),
        }
    }

    fn roots(&self) -> Result<Arc<RootCertStore>, String> {
        let mut roots = RootCertStore::empty();
        if let Some(path) = &self.authority {
            for certificate in certificates(path)? {
                roots.add(certificate).map_err(|error| wrong(path, faults::of_certificate(&error)))?;
            }
        }
        Ok(roots.into())
    }

    /// The earliest expiry among the certificates that connections depend on, in seconds since 1970. None if it cannot
    /// be read.
    pub fn expires_at(&self) -> Option<u64> {
        let roots = self.authority.as_deref().map_or(Ok(Vec::new()), certificates);
        let end = self.chain().and_then(|chain| expiry::first_end(&chain, &roots?));
        end.unwrap_or_else(|reason| {
            log::warn!("the expiry of the certificate {} cannot be read: {reason}", self.certificate.display());
            None
        })
    }

    /// Checks the certificate as a peer does that connects to `host`. Passes if there is no host.
    pub fn check(&self) -> Result<(), String> {
        let Some(host) = &self.host else { return Ok(()) };
        let name = server_name(host).map_err(|error| error.to_string())?;
        let verifier = WebPkiServerVerifier::builder_with_provider(self.roots()?, Arc::new(provider())).build();
        let (verifier, chain) = (verifier.map_err(|error| error.to_string())?, self.chain()?);
        let Some((own, rest)) = chain.split_first() else { return Ok(()) };
        let checked = verifier.verify_server_cert(own, rest, &name, &[], UnixTime::now());
        checked.map(drop).map_err(|error| wrong(&self.certificate, faults::of_certificate(&error)))
    }

    pub fn server(&self) -> Result<ServerConfig, String> {
        let provider = Arc::new(provider());
        let config = ServerConfig::builder_with_provider(provider.clone()).with_safe_default_protocol_versions();
        let config = config.map_err(|error| error.to_string())?;
        let config = match &self.authority {
            None => config.with_no_client_auth(),
            Some(path) => {
                let verifier = WebPkiClientVerifier::builder_with_provider(self.roots()?, provider).build();
                config.with_client_cert_verifier(verifier.map_err(|error| wrong(path, error))?)
            }
        };
        let config = config.with_single_cert(self.chain()?, self.private_key()?);
        let mut config = config.map_err(|error| self.wrong_pair(&error))?;
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(config)
    }

    pub fn client(&self) -> Result<ClientConfig, String> {
        let config = ClientConfig::builder_with_provider(Arc::new(provider())).with_safe_default_protocol_versions();
        let config = config.map_err(|error| error.to_string())?.with_root_certificates(self.roots()?);
        let config = config.with_client_auth_cert(self.chain()?, self.private_key()?);
        config.map_err(|error| self.wrong_pair(&error))
    }
}

/// The name that a certificate must have for the host of an address.
pub fn server_name(host: &str) -> Result<ServerName<'static>, InvalidDnsNameError> {
    ServerName::try_from(host.trim_matches(['[', ']']).to_owned())
}

fn wrong(path: &Path, error: impl Display) -> String {
    format!("{}: {error}", path.display())
}

pub fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    let found = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let found = found.and_then(|found| if found.is_empty() { Err(pem::Error::NoItemsFound) } else { Ok(found) });
    found.map_err(|error| wrong(path, faults::of_pem(&error, "certificate")))
}

/// The provider is explicit, because another crate in the program may enable a second one.
#[allow(deprecated, reason = "the other provider, aws-lc-rs, builds for minutes")]
pub fn provider() -> CryptoProvider {
    ring::default_provider()
}

struct Current<T> {
    made: Arc<T>,
    stamp: Vec<Option<SystemTime>>,
    looked_at: Instant,
    /// Whether the files passed [`TlsFiles::check`] when they were read.
    was_valid: bool,
}

/// A value that is built from TLS files, and rebuilt when they change.
pub struct Reloadable<T> {
    files: TlsFiles,
    make: fn(&TlsFiles) -> Result<T, String>,
    current: Mutex<Current<T>>,
}

impl<T> Reloadable<T> {
    pub fn read(files: &TlsFiles, make: fn(&TlsFiles) -> Result<T, String>) -> Result<Self, String> {
        let stamp = files.stamp();
        let current =
            Current { made: make(files)?.into(), stamp, looked_at: Instant::now(), was_valid: files.check().is_ok() };
        Ok(Self { files: files.clone(), make, current: Mutex::new(current) })
    }

    /// The value from the latest files that were valid.
    pub fn get(&self) -> Arc<T> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.looked_at.elapsed() < RELOAD_INTERVAL {
            return current.made.clone();
        }
        current.looked_at = Instant::now();
        let stamp = self.files.stamp();
        if stamp != current.stamp {
            // Files that peers refuse must not replace files that they accept.
            let checked = self.files.check();
            let is_valid = checked.is_ok();
            match (self.make)(&self.files)
                .and_then(|made| if current.was_valid { checked.map(|()| made) } else { Ok(made) })
            {
                Ok(made) => {
                    log::info!("the certificate {} was read again", self.files.certificate.display());
                    (current.made, current.stamp, current.was_valid) = (made.into(), stamp, is_valid);
                }
                // One of the files may be written a moment later than the other.
                Err(reason) => log::warn!("cannot reload the certificate; keeping the old one: {reason}"),
            }
        }
        current.made.clone()
    }
}
