//! The addresses and ports of this machine.

use crate::SetupError;
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, UdpSocket};

pub const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

// The distances of a server's other ports from its peer port.
pub const WITNESS_OFFSET: u16 = 1;
pub const JOIN_OFFSET: u16 = 2;
pub const METRICS_OFFSET: u16 = 100;

pub fn is_own(ip: IpAddr) -> bool {
    UdpSocket::bind((ip, 0)).is_ok()
}

/// The wildcard of IPv6 also takes IPv4.
pub fn all_interfaces() -> IpAddr {
    if is_own(Ipv6Addr::LOCALHOST.into()) { Ipv6Addr::UNSPECIFIED.into() } else { Ipv4Addr::UNSPECIFIED.into() }
}

/// The source address of the default route. No packet is sent, and the targets exist only in documentation.
pub fn main_address() -> Option<IpAddr> {
    [("0.0.0.0:0", "192.0.2.1:9"), ("[::]:0", "[2001:db8::1]:9")].into_iter().find_map(|(any, target)| {
        let socket = UdpSocket::bind(any).ok()?;
        socket.connect(target).and_then(|()| socket.local_addr()).map(|own| own.ip()).ok()
    })
}

/// Where a server listens that others know as `host`.
pub fn listen_ip(host: &str) -> IpAddr {
    host.parse().unwrap_or_else(|_| if host == "localhost" { LOOPBACK } else { all_interfaces() })
}

pub fn address(host: &str, port: u16) -> String {
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

pub fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host).trim_matches(['[', ']'])
}

/// `other_way` says how to do without this port.
pub fn listen(address: SocketAddr, other_way: &str) -> Result<TcpListener, SetupError> {
    TcpListener::bind(address).map_err(|error| {
        let remedy = match error.kind() {
            ErrorKind::PermissionDenied => "Use `sudo lockstep service install`",
            ErrorKind::AddrInUse => "Stop the program that has this port",
            _ => "Give this machine that address",
        };
        SetupError(format!("cannot listen on {address}: {error}. {remedy}, or {other_way}"))
    })
}
