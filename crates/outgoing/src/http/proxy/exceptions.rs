//! The hosts that are reached without the proxy, in the forms of `NO_PROXY`. No name is resolved for this.

use ipnet::IpNet;
use lockstep_net::forms::network;
use std::net::IpAddr;
use url::Host;

#[derive(Debug)]
enum Hosts {
    All,
    /// With all names below it.
    Domain(String),
    Network(IpNet),
}

#[derive(Debug)]
pub(super) struct Exception {
    hosts: Hosts,
    port: Option<u16>,
}

impl Hosts {
    fn parse(text: &str) -> Option<Self> {
        if text == "*" {
            return Some(Self::All);
        }
        if let Some(network) = network(text.trim_matches(['[', ']'])) {
            return Some(Self::Network(network));
        }

        match Host::parse(text.trim_start_matches("*.").trim_matches('.')) {
            Ok(Host::Domain(name)) if !name.contains(['*', ';']) => Some(Self::Domain(name)),
            _ => None,
        }
    }
}

impl Exception {
    pub(super) fn parse(entry: &str) -> Option<Self> {
        if let Some(hosts) = Hosts::parse(entry) {
            return Some(Self { hosts, port: None });
        }

        let (host, port) = entry.rsplit_once(':')?;
        Some(Self { hosts: Hosts::parse(host)?, port: Some(port.parse().ok()?) })
    }
}

pub(super) fn entries(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').flat_map(str::split_whitespace)
}

pub(super) fn parse(list: &str) -> Result<Vec<Exception>, String> {
    let forms = "Write a name such as example.com, an IP address, or a network such as 10.0.0.0/8";
    entries(list)
        .map(|entry| Exception::parse(entry).ok_or_else(|| format!("the exception {entry:?} is invalid. {forms}")))
        .collect()
}

/// Loopback needs no entry: at the proxy, it would mean another machine.
pub(super) fn is_direct(exceptions: &[Exception], host: &str, port: u16) -> bool {
    let host = host.trim_matches(['[', ']', '.']).to_ascii_lowercase();
    let ip = host.parse::<IpAddr>().ok().map(|ip| ip.to_canonical());
    let is_in = |domain: &str| host.strip_suffix(domain).is_some_and(|rest| rest.is_empty() || rest.ends_with('.'));
    if is_in("localhost") || ip.is_some_and(|ip| ip.is_loopback()) {
        return true;
    }

    exceptions.iter().filter(|one| one.port.is_none_or(|only| only == port)).any(|one| match &one.hosts {
        Hosts::All => true,
        Hosts::Domain(domain) => is_in(domain),
        Hosts::Network(network) => ip.is_some_and(|ip| network.contains(&ip)),
    })
}
