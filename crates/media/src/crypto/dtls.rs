//! DTLS 1.2, from the crate `dimpl`.

use super::Provider;
use dimpl::{Config, Dtls, DtlsCertificate, Error, Output, ProtocolVersion};
use std::sync::{Arc, LazyLock};
use std::time::Instant;
use str0m::crypto::dtls::{DtlsInstance, DtlsProvider, DtlsVersion};
use str0m_proto::crypto::CryptoError;

/// Building it tests all ciphers, which would delay each answer.
static CONFIG: LazyLock<Result<Arc<Config>, String>> = LazyLock::new(|| {
    // The peer has proven its address through ICE, so a cookie would only cost a round trip.
    let config = Config::builder().use_server_cookie(false).mtu(str0m::DATAGRAM_MTU_TARGET).build();
    config.map(Arc::new).map_err(|error| error.to_string())
});

impl DtlsProvider for Provider {
    fn generate_certificate(&self) -> Option<DtlsCertificate> {
        None
    }

    fn new_dtls(
        &self,
        certificate: &DtlsCertificate,
        now: Instant,
        _: DtlsVersion,
        _: Option<usize>,
    ) -> Result<Box<dyn DtlsInstance>, CryptoError> {
        let config = CONFIG.as_ref().map_err(|error| CryptoError::Other(error.clone()))?;
        Ok(Box::new(Connection(Dtls::new_12(config.clone(), certificate.clone(), now))))
    }
}

#[derive(Debug)]
struct Connection(Dtls);

impl DtlsInstance for Connection {
    fn set_active(&mut self, is_active: bool) {
        self.0.set_active(is_active);
    }

    fn handle_packet(&mut self, packet: &[u8]) -> Result<(), Error> {
        self.0.handle_packet(packet)
    }

    fn poll_output<'a>(&mut self, buffer: &'a mut [u8]) -> Output<'a> {
        self.0.poll_output(buffer)
    }

    fn handle_timeout(&mut self, now: Instant) -> Result<(), Error> {
        self.0.handle_timeout(now)
    }

    fn send_application_data(&mut self, data: &[u8]) -> Result<usize, Error> {
        self.0.send_application_data(data)
    }

    fn is_active(&self) -> bool {
        self.0.is_active()
    }

    fn protocol_version(&self) -> Option<ProtocolVersion> {
        self.0.protocol_version()
    }

    fn is_closing(&self) -> bool {
        self.0.is_closing()
    }

    fn is_closed(&self) -> bool {
        self.0.is_closed()
    }

    fn close(&mut self) -> Result<(), Error> {
        self.0.close()
    }
}
