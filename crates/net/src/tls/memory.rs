//! A certificate that comes from no file.

use super::provider;
use std::ops::Range;
use std::sync::Arc;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use x509_parser::prelude::{ASN1Time, FromDer, X509Certificate};

/// A certificate whose key fits.
pub struct Certified {
    pub(crate) config: Arc<ServerConfig>,
    /// In seconds since 1970.
    pub validity: Range<u64>,
}

impl Certified {
    pub fn from_pem(chain: &str, key: &str) -> Result<Self, String> {
        Self::parse(chain, key).map_err(|error| format!("the certificate or its key is unusable: {error}"))
    }

    fn parse(chain: &str, key: &str) -> Result<Self, Box<dyn std::error::Error>> {
        let chain = CertificateDer::pem_slice_iter(chain.as_bytes()).collect::<Result<Vec<_>, _>>()?;
        let (_, own) = X509Certificate::from_der(chain.first().ok_or("it is empty")?)?;
        let seconds = |time: ASN1Time| u64::try_from(time.timestamp()).unwrap_or(0);
        let validity = seconds(own.validity().not_before)..seconds(own.validity().not_after);
        let builder = ServerConfig::builder_with_provider(provider().into()).with_safe_default_protocol_versions()?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes())?;
        let mut config = builder.with_no_client_auth().with_single_cert(chain, key)?;
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(Self { config: config.into(), validity })
    }
}
