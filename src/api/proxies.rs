//! Proxies that sign users in themselves, such as those of a company's single sign-on. They name the user in the header
//! `Lockstep-User`.
//!
//! Not here: what the user may do (`lockstep_chat::rights`).

use ipnet::IpNet;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

/// The addresses of the setting `gateway.trusted_proxies`.
#[derive(Clone, Debug, Default)]
pub struct Proxies(Arc<[IpNet]>);

/// An address, or a network such as `10.1.0.0/16`.
pub fn network(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from))
}

impl Proxies {
    /// `trusted` comes from the settings, and is validated already.
    pub fn new(trusted: &[String]) -> Self {
        Self(trusted.iter().filter_map(|text| network(text)).collect())
    }

    /// Whether this address is a trusted proxy. Its user names count as a proof only in a closed cluster.
    pub fn trusts(&self, peer: Option<SocketAddr>) -> bool {
        // A dual-stack socket reports an IPv4 address as a mapped IPv6 address.
        peer.is_some_and(|peer| self.0.iter().any(|network| network.contains(&peer.ip().to_canonical())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proxy_is_trusted_by_its_address_or_its_network() {
        let proxies = Proxies::new(&["10.1.0.0/16".to_owned(), "127.0.0.1".to_owned(), "fd00::/8".to_owned()]);
        for (peer, is_trusted) in [
            ("10.1.2.3:1", true),
            ("10.2.0.1:1", false),
            ("127.0.0.1:1", true),
            ("127.0.0.2:1", false),
            ("[::ffff:10.1.0.9]:1", true),
            ("[fd12::1]:1", true),
            ("[::1]:1", false),
        ] {
            assert_eq!(proxies.trusts(Some(peer.parse().expect("an address"))), is_trusted, "{peer}");
        }
        assert!(!proxies.trusts(None) && !Proxies::default().trusts(Some(([127, 0, 0, 1], 1).into())));
    }
}
