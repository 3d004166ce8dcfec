//! Distinguishes public IP addresses from all others. Source: IANA's registries of special-purpose addresses.

use ipnet::IpNet;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::LazyLock;
use url::{Host, Url};

const SPECIAL: &str = "0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 \
    192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3 \
    ::/3 4000::/2 8000::/1 2001::/23 2001:db8::/32 2002::/16 3fff::/20";

pub(crate) fn is_public(address: IpAddr) -> bool {
    static NETWORKS: LazyLock<Vec<IpNet>> =
        LazyLock::new(|| SPECIAL.split_whitespace().map(|text| text.parse().expect("a network")).collect());
    let address = match address.to_canonical() {
        // NAT64 carries an IPv4 address in the last four bytes.
        IpAddr::V6(ip) if ip.segments()[..6] == [0x64, 0xff9b, 0, 0, 0, 0] => {
            Ipv4Addr::from_bits(ip.to_bits() as u32).into()
        }
        address => address,
    };
    !NETWORKS.iter().any(|network| network.contains(&address))
}

/// Whether the host is `localhost` or a loopback address. It resolves no name.
pub fn is_loopback(url: &Url) -> bool {
    match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_form_of_a_private_address_is_public() {
        let judge = |text: &str| is_public(text.parse().expect("an address"));
        let private = "127.0.0.1 10.1.2.3 172.31.0.1 192.168.1.1 169.254.1.1 100.64.0.1 0.0.0.0 255.255.255.255 :: ::1 \
            ::ffff:10.0.0.1 ::10.0.0.1 64:ff9b::10.0.0.1 2002:a00:1:: 2001::1 fd00::1 fe80::1 ff02::1";
        assert_eq!(private.split_whitespace().find(|text| judge(text)), None);
        let public = "172.32.0.1 100.128.0.1 223.1.1.1 2600::1 ::ffff:172.32.0.1 64:ff9b::172.32.0.1";
        assert_eq!(public.split_whitespace().find(|text| !judge(text)), None);
    }
}
