//! Connects the WebRTC library to the ciphers that the program has anyway. Its own providers need aws-lc, a second TLS stack.

mod dtls;
mod srtp;

use ring::{digest, hmac};
use std::sync::Arc;
use str0m::RtcConfig;
use str0m::crypto::dtls::DtlsCert;
use str0m::crypto::{CryptoProvider, Sha1HmacProvider, Sha1Provider, Sha256Provider};

#[derive(Debug)]
struct Provider;

/// The library's settings with our ciphers, and with a new certificate. A browser learns its hash from the answer.
pub(crate) fn config() -> Result<RtcConfig, rcgen::Error> {
    // P-256 is the only curve that every peer must accept (RFC 8827).
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let signed = rcgen::CertificateParams::new(["lockstep".to_owned()])?.self_signed(&key)?;
    let certificate = DtlsCert { certificate: signed.der().to_vec(), private_key: key.serialize_der() };
    let provider = CryptoProvider {
        srtp_provider: &Provider,
        sha1_hmac_provider: &Provider,
        sha1_provider: &Provider,
        sha256_provider: &Provider,
        dtls_provider: &Provider,
    };
    Ok(RtcConfig::new().set_crypto_provider(Arc::new(provider)).set_dtls_cert(certificate))
}

fn array<const BYTES: usize>(hash: impl AsRef<[u8]>) -> [u8; BYTES] {
    hash.as_ref().try_into().expect("the algorithm fixes the length")
}

impl Sha1HmacProvider for Provider {
    fn sha1_hmac(&self, key: &[u8], parts: &[&[u8]]) -> [u8; 20] {
        let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, key));
        parts.iter().for_each(|part| context.update(part));
        array(context.sign())
    }
}

impl Sha1Provider for Provider {
    fn sha1(&self, data: &[u8]) -> [u8; 20] {
        array(digest::digest(&digest::SHA1_FOR_LEGACY_USE_ONLY, data))
    }
}

impl Sha256Provider for Provider {
    fn sha256(&self, data: &[u8]) -> [u8; 32] {
        array(digest::digest(&digest::SHA256, data))
    }
}
