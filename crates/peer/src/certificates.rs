//! Collects the expiry times of the certificates of all processes.
//!
//! A data node or a witness includes its expiry in its report. A gateway may have no witness, so it sends a header with
//! each `leading` request. The data nodes add these values to their reports.

use super::versions::{header_text, sender};
use crate::key::PeerKey;
use actix_web::http::header::HeaderMap;
use lockstep_actors::gateway::CertificateSeen;
use lockstep_actors::runtime::heard::NAMES_MAX;
use lockstep_net::acceptor::tls::Tls;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The expiry of a gateway's certificates by port, in seconds since 1970: `clients=1798761600,peers=1798761600`.
pub const CERTIFICATES_HEADER: &str = "lockstep-certificates";

/// The ports, as the metrics call them.
const PORTS: [&str; 2] = ["clients", "peers"];

/// How long a gateway's report stays valid. This is longer than the largest `gateway.refresh_ms`.
const REPORT_LIFETIME: Duration = Duration::from_secs(900);

/// The certificates of one process.
#[derive(Clone, Default)]
pub struct Certificates([Option<Arc<Tls>>; PORTS.len()]);

impl Certificates {
    /// The certificates of the client port and of the peer port.
    pub fn new(clients: Option<Arc<Tls>>, key: &PeerKey) -> Self {
        Self([clients, key.server()])
    }

    /// The expiry for each port, in seconds since 1970.
    pub fn ends(&self) -> Vec<(&'static str, u64)> {
        let end = |(port, tls): (_, &Option<Arc<Tls>>)| Some((port, tls.as_ref()?.expires_at()?));
        PORTS.into_iter().zip(&self.0).filter_map(end).collect()
    }

    /// Like `ends`, with the name of the process, for reports.
    pub fn seen(&self, process: &str) -> Vec<CertificateSeen> {
        self.ends().into_iter().map(|(port, ends_at)| seen(process, port, ends_at)).collect()
    }

    /// The value of [`CERTIFICATES_HEADER`]. None if there is no certificate.
    pub(super) fn header(&self) -> Option<String> {
        let ends: Vec<_> = self.ends().iter().map(|(port, end)| format!("{port}={end}")).collect();
        (!ends.is_empty()).then(|| ends.join(","))
    }
}

fn seen(process: &str, port: &str, ends_at: u64) -> CertificateSeen {
    CertificateSeen { process: process.to_owned(), port: port.to_owned(), ends_at }
}

/// The certificates that each gateway reported last, by its name.
#[derive(Debug, Default)]
pub struct HeardCertificates(Mutex<BTreeMap<String, (Instant, Vec<CertificateSeen>)>>);

impl HeardCertificates {
    /// Records the header of a `leading` request. A missing header means that the gateway no longer has a certificate.
    pub fn hear(&self, headers: &HeaderMap) {
        let Some(name) = sender(headers) else { return };
        let said = header_text(headers, CERTIFICATES_HEADER).unwrap_or_default();
        let one = |part: &str| {
            let (port, end) = part.split_once('=')?;
            Some(seen(name, PORTS.into_iter().find(|known| *known == port)?, end.parse().ok()?))
        };
        let ends: Vec<_> = said.split(',').filter_map(one).take(PORTS.len()).collect();
        let mut heard = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        heard.retain(|_, (at, _)| at.elapsed() < REPORT_LIFETIME);
        if ends.is_empty() {
            heard.remove(name);
        } else if heard.len() < NAMES_MAX || heard.contains_key(name) {
            heard.insert(name.to_owned(), (Instant::now(), ends));
        }
    }

    /// All certificates that were reported within `REPORT_LIFETIME`.
    pub fn lately(&self) -> Vec<CertificateSeen> {
        let heard = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let lately = heard.values().filter(|(at, _)| at.elapsed() < REPORT_LIFETIME);
        lately.flat_map(|(_, ends)| ends).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::server::FROM_HEADER;
    use actix_web::http::header::{HeaderName, HeaderValue};

    #[test]
    fn the_latest_report_of_each_gateway_counts() {
        let heard = HeardCertificates::default();
        let hear = |name: &'static str, said: Option<&'static str>| {
            let mut headers = HeaderMap::new();
            headers.insert(HeaderName::from_static(FROM_HEADER), HeaderValue::from_static(name));
            if let Some(said) = said {
                headers.insert(HeaderName::from_static(CERTIFICATES_HEADER), HeaderValue::from_static(said));
            }
            heard.hear(&headers);
            heard.lately()
        };
        assert_eq!(hear("gateway-1", None), [], "no header");
        hear("gateway-1", Some("clients=5,peers=6"));
        let both = [seen("gateway-1", "clients", 5), seen("gateway-1", "peers", 6), seen("gateway-2", "peers", 8)];
        assert_eq!(hear("gateway-2", Some("peers=8")), both);
        let odd = hear("gateway-1", Some("peers=7,clients=-1,peers,later=9,=,"));
        assert_eq!(odd, [seen("gateway-1", "peers", 7), both[2].clone()], "what cannot be read is left out");
        assert_eq!(hear("gateway-1", None), both[2..], "it has no certificate any more");
    }
}
