//! Proxies in front of a gateway, and what the gateway believes of them.
//!
//! A forwarding proxy names the client's address in `X-Forwarded-For`. A sign-in proxy, such as that of a company's
//! single sign-on, names the user in `Lockstep-User`. Neither role implies the other.
//!
//! Not here: what the user may do (`lockstep_chat::access`).

use actix_web::HttpRequest;
use actix_web::http::header::X_FORWARDED_FOR;
use ipnet::IpNet;
use lockstep_net::forms::network;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

#[derive(Clone, Debug)]
pub struct Proxies {
    sign_in: Arc<[IpNet]>,
    forwarding: Arc<[IpNet]>,
}

impl Proxies {
    /// Both list addresses and networks. Any other text is skipped.
    pub fn new(sign_in: &[String], forwarding: &[String]) -> Self {
        let networks = |texts: &[String]| texts.iter().filter_map(|text| network(text)).collect();
        Self { sign_in: networks(sign_in), forwarding: networks(forwarding) }
    }

    pub fn is_empty(&self) -> bool {
        self.sign_in.is_empty() && self.forwarding.is_empty()
    }

    /// Whether a sign-in proxy sent the request. Its user names count as a proof only in a cluster with accounts.
    pub fn signs_in(&self, request: &HttpRequest) -> bool {
        peer(request).is_some_and(|peer| contains(&self.sign_in, peer))
    }

    /// The address of the client. Each proxy appends the address of its peer, so the header is read from the right. The
    /// client itself may have written everything before the first address that is no proxy's.
    pub fn client(&self, request: &HttpRequest) -> Option<IpAddr> {
        let lines = request.headers().get_all(X_FORWARDED_FOR).rev();
        let mut named = lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b',')).map(forwarded);
        let mut client = peer(request)?;
        while contains(&self.forwarding, client)
            && let Some(Some(earlier)) = named.next()
        {
            client = earlier;
        }
        Some(client)
    }

    /// Logs which machines can act as any user.
    pub fn log(&self) {
        for network in self.sign_in.iter() {
            log::info!("{network} is a sign-in proxy: in a cluster with accounts, its Lockstep-User needs no password");
        }
    }
}

/// A dual-stack socket reports an IPv4 address as a mapped IPv6 address.
fn peer(request: &HttpRequest) -> Option<IpAddr> {
    request.peer_addr().map(|peer| peer.ip().to_canonical())
}

fn contains(networks: &[IpNet], address: IpAddr) -> bool {
    networks.iter().any(|network| network.contains(&address))
}

/// One address of `X-Forwarded-For`. Some proxies add the port.
fn forwarded(bytes: &[u8]) -> Option<IpAddr> {
    let text = str::from_utf8(bytes).ok()?.trim();
    let address = text.parse().or_else(|_| text.parse::<SocketAddr>().map(|address| address.ip()));
    address.ok().map(|address: IpAddr| address.to_canonical())
}
