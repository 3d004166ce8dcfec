//! The addresses that browsers are told to call. A browser tries all of them, and only the right machine answers.

use futures_util::future::join_all;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::time::Duration;
use tokio::net::lookup_host;
use tokio::time::timeout;

const ADDRESSES_MAX: usize = 8;
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// The settings of a gateway's port for calls.
#[derive(Clone, Debug)]
pub struct CallPort {
    pub listen: SocketAddr,
    /// Each is `host:port`. If there are some, they are the only ones.
    pub given: Vec<String>,
    /// The hosts of the gateway's URLs, that of the machine first.
    pub hosts: Vec<String>,
}

/// The address from which this machine reaches other networks. Nothing is sent.
fn routed_address() -> Option<IpAddr> {
    let socket = UdpSocket::bind("0.0.0.0:0").ok()?;
    socket.connect("192.0.2.1:9").ok()?;
    Some(socket.local_addr().ok()?.ip())
}

impl CallPort {
    /// `bound` is the address that the port has got.
    pub(super) async fn addresses(&self, bound: SocketAddr) -> Vec<SocketAddr> {
        let own = Some(bound.ip()).filter(|ip| !ip.is_unspecified()).or_else(routed_address);
        let mut names = self.given.clone();
        if names.is_empty() {
            names.extend(self.hosts.iter().map(|host| format!("{host}:{}", bound.port())));
            names.extend(own.map(|ip| SocketAddr::new(ip, bound.port()).to_string()));
        }
        let found = join_all(names.into_iter().map(|name| timeout(LOOKUP_TIMEOUT, lookup_host(name)))).await;
        let mut all = Vec::new();
        for address in found.into_iter().flatten().flatten().flatten() {
            if all.len() < ADDRESSES_MAX && !all.contains(&address) {
                all.push(address);
            }
        }
        all
    }
}
