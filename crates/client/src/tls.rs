//! The TLS settings for connections to gateways.

use std::sync::Arc;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};
use tokio_rustls::rustls::{self, CertificateError, ClientConfig, RootCertStore};

/// Trusts the certificate authorities of this machine, or those in the file that `SSL_CERT_FILE` names.
///
/// # Errors
/// If the crypto provider supports no safe version of TLS.
pub fn config() -> Result<ClientConfig, rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    trusting(roots)
}

pub(crate) fn trusting(roots: RootCertStore) -> Result<ClientConfig, rustls::Error> {
    let builder = ClientConfig::builder_with_provider(Arc::new(provider())).with_safe_default_protocol_versions()?;
    Ok(builder.with_root_certificates(roots).with_no_client_auth())
}

/// Chosen explicitly, because another crate of the same program may enable a second provider.
#[allow(deprecated, reason = "the other provider, aws-lc-rs, builds for minutes")]
fn provider() -> CryptoProvider {
    ring::default_provider()
}

/// Adds the next step to the errors that a private certificate causes.
pub(crate) fn explain(error: &rustls::Error) -> String {
    use CertificateError::{BadSignature, UnknownIssuer};
    match error {
        rustls::Error::InvalidCertificate(UnknownIssuer | BadSignature) => {
            format!("{error}. Set SSL_CERT_FILE to the certificate of the certificate authority that signed it")
        }
        // rustls has no variant for this error of webpki.
        rustls::Error::InvalidCertificate(CertificateError::Other(other))
            if format!("{other:?}").contains("CaUsedAsEndEntity") =>
        {
            "the server's certificate is that of a certificate authority. The server needs one with \
             basicConstraints=CA:FALSE"
                .to_owned()
        }
        _ => error.to_string(),
    }
}
