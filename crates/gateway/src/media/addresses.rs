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
    /// Like `given`, for the client port.
    pub web_given: Vec<String>,
    /// The port of the gateway's URL. None if a proxy for HTTP has it.
    pub web_port: Option<u16>,
}

/// The address from which this machine reaches other networks. Nothing is sent.
fn routed_address() -> Option<IpAddr> {
    let socket = UdpSocket::bind("0.0.0.0:0").ok()?;
    socket.connect("192.0.2.1:9").ok()?;
    Some(socket.local_addr().ok()?.ip())
}

fn first_distinct(addresses: impl IntoIterator<Item = SocketAddr>) -> Vec<SocketAddr> {
    let mut all = Vec::new();
    for address in addresses {
        if all.len() < ADDRESSES_MAX && !all.contains(&address) {
            all.push(address);
        }
    }
    all
}

async fn resolve(names: &[String]) -> Vec<SocketAddr> {
    let found = join_all(names.iter().map(|name| timeout(LOOKUP_TIMEOUT, lookup_host(name.clone())))).await;
    found.into_iter().flatten().flatten().flatten().collect()
}

/// Chromium calls no port below 1024, except 80 and 443 of a public address.
fn is_callable(address: &SocketAddr) -> bool {
    let ip = address.ip().to_canonical();
    let is_private = match ip {
        IpAddr::V4(ip) => ip.is_private() || ip.is_link_local() || matches!(ip.octets(), [100, 64..=127, ..]),
        IpAddr::V6(ip) => ip.is_unique_local() || ip.is_unicast_link_local(),
    };

    match address.port() {
        _ if ip.is_unspecified() => false,
        80 | 443 => !is_private && !ip.is_loopback(),
        port => port >= 1_024,
    }
}

impl CallPort {
    /// Returns the addresses of the port for calls, and those of the client port. `bound` is the address that the
    /// former has got.
    pub(super) async fn addresses(&self, bound: SocketAddr) -> (Vec<SocketAddr>, Vec<SocketAddr>) {
        let own = Some(bound.ip()).filter(|ip| !ip.is_unspecified()).or_else(routed_address);
        let mut names = self.given.clone();
        if names.is_empty() {
            names.extend(self.hosts.iter().map(|host| format!("{host}:{}", bound.port())));
            names.extend(own.map(|ip| SocketAddr::new(ip, bound.port()).to_string()));
        }

        // Two slow lookups in turn would outlast the timeout of the media process.
        let (direct, mut web) = tokio::join!(resolve(&names), resolve(&self.web_given));
        if let Some(port) = self.web_port
            && self.web_given.is_empty()
        {
            web.extend(direct.iter().map(|address| SocketAddr::new(address.ip(), port)));
        }

        (first_distinct(direct), first_distinct(web.into_iter().filter(is_callable)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All hosts are numbers, so nothing is looked up.
    fn web_addresses(web_port: Option<u16>, web_given: &[&str]) -> Vec<String> {
        let given = ["203.0.113.24:8443", "203.0.113.24:8444", "10.0.0.1:8443", "[fd00::1]:8443"];
        let port = CallPort {
            listen: ([127, 0, 0, 1], 8_443).into(),
            given: given.map(str::to_owned).into(),
            hosts: Vec::new(),
            web_given: web_given.iter().copied().map(str::to_owned).collect(),
            web_port,
        };

        let (_, web) = actix_rt::System::new().block_on(port.addresses(port.listen));
        web.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn the_client_port_is_named_only_where_a_browser_calls_it() {
        assert_eq!(web_addresses(Some(443), &[]), ["203.0.113.24:443"]);
        assert_eq!(web_addresses(Some(8_080), &[]), ["203.0.113.24:8080", "10.0.0.1:8080", "[fd00::1]:8080"]);
        assert!(web_addresses(None, &[]).is_empty());

        let given = ["127.0.0.1:443", "100.64.0.1:443", "0.0.0.0:8080", "203.0.113.7:444", "203.0.113.7:80"];
        assert_eq!(web_addresses(Some(443), &given), ["203.0.113.7:80"]);
    }
}
