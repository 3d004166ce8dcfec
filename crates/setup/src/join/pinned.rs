//! TLS to a server of whose authority the client knows only a fingerprint. The server sends the authority in its chain.

use super::code::{Fingerprint, digest};
use lockstep_net::tls::{ClientStream, provider, server_name};
use std::io;
use std::sync::Arc;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::client::WebPkiServerVerifier;
use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::crypto::{verify_tls12_signature, verify_tls13_signature};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
};

pub(super) async fn secure(stream: TcpStream, host: &str, authority: Fingerprint) -> io::Result<ClientStream> {
    let builder = ClientConfig::builder_with_provider(provider().into()).with_safe_default_protocol_versions();
    let builder = builder.map_err(io::Error::other)?.dangerous();
    let config = builder.with_custom_certificate_verifier(Arc::new(Pinned(authority))).with_no_client_auth();
    let name = server_name(host).map_err(io::Error::other)?;
    Ok(ClientStream::Tls(TlsConnector::from(Arc::new(config)).connect(name, stream).await?.into()))
}

pub(super) fn is_other_authority(error: &io::Error) -> bool {
    matches!(error.get_ref().and_then(|cause| cause.downcast_ref()), Some(Error::InvalidCertificate(_)))
}

#[derive(Debug)]
struct Pinned(Fingerprint);

impl ServerCertVerifier for Pinned {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(chain.iter().filter(|authority| self.0 == digest(authority)).cloned());
        let verifier = WebPkiServerVerifier::builder_with_provider(roots.into(), provider().into()).build();
        verifier.map_err(|_| CertificateError::UnknownIssuer)?.verify_server_cert(own, &[], name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, own, signature, &provider().signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, own, signature, &provider().signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        provider().signature_verification_algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::authority::Authority;
    use tokio_rustls::rustls::pki_types::pem::PemObject;

    #[test]
    fn only_a_certificate_that_the_pinned_authority_signed_passes() {
        let der = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).expect("PEM");
        let both = [(); 2].map(|()| Authority::new(&[]).expect("an authority"));
        let chain = both.each_ref().map(|authority| der(&authority.certificate));
        let passes = |authority: Authority| {
            let (own, name) =
                (der(&authority.issue("a", "a.test").expect("signed").0), server_name("a.test").expect("a name"));
            Pinned(digest(&chain[0])).verify_server_cert(&own, &chain, &name, &[], UnixTime::now()).is_ok()
        };
        assert_eq!(both.map(passes), [true, false]);
    }
}
