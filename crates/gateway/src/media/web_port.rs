//! Names the client port in an answer's SDP, as further candidates for ICE over TCP.
//!
//! Not here: the connections (`lockstep_net::acceptor`). The media process takes them for those of its own port.

use std::net::SocketAddr;

const CANDIDATE: &str = "a=candidate:";
/// The web app's test of calls knows this foundation, too.
const WEB_CANDIDATE: &str = "a=candidate:web";
/// The first byte is below the 90 of the process's own TCP port, and above that of a relay.
const PRIORITY: usize = 0x50ff_ffff;

/// Adds the addresses behind each group of candidates.
pub(super) fn with_addresses(answer: &str, addresses: &[SocketAddr]) -> String {
    let candidate = |(place, address): (usize, &SocketAddr)| {
        let priority = PRIORITY - (place << 8);
        format!(
            "{WEB_CANDIDATE}{place} 1 tcp {priority} {} {} typ host tcptype passive\r\n",
            address.ip(),
            address.port()
        )
    };

    let mut whole = String::new();
    let mut lines = answer.split_inclusive('\n').peekable();
    while let Some(line) = lines.next() {
        whole.push_str(line);
        if line.starts_with(CANDIDATE) && lines.peek().is_none_or(|next| !next.starts_with(CANDIDATE)) {
            whole.extend(addresses.iter().enumerate().map(candidate));
        }
    }
    whole
}

/// The addresses of the client port in an answer, which may come from another gateway.
pub fn addresses_in(answer: &str) -> Vec<SocketAddr> {
    let address = |line: &str| {
        let mut words = line.split(' ').skip(4);
        Some(SocketAddr::new(words.next()?.parse().ok()?, words.next()?.parse().ok()?))
    };

    let from_first = answer.lines().skip_while(|line| !line.starts_with(WEB_CANDIDATE));
    from_first.take_while(|line| line.starts_with(WEB_CANDIDATE)).filter_map(address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_client_port_follows_the_other_candidates_and_is_read_back() {
        let own = "m=audio 9\r\na=candidate:f1 1 udp 2130706175 203.0.113.24 8443 typ host\r\n\
                   a=candidate:f2 1 tcp 1526726399 203.0.113.24 8443 typ host tcptype passive\r\n";
        let added = "a=candidate:web0 1 tcp 1358954495 203.0.113.24 443 typ host tcptype passive\r\n\
                     a=candidate:web1 1 tcp 1358954239 2001:db8::1 443 typ host tcptype passive\r\n";
        let addresses: [SocketAddr; 2] =
            ["203.0.113.24:443", "[2001:db8::1]:443"].map(|text| text.parse().expect("an address"));

        let answer = with_addresses(&format!("{own}a=mid:0\r\n{own}"), &addresses);

        assert_eq!(answer, format!("{own}{added}a=mid:0\r\n{own}{added}"));
        assert_eq!(addresses_in(&answer), addresses);
        assert_eq!(with_addresses(own, &[]), own);
        assert!(addresses_in(&format!("{own}a=candidate:web0 1 tcp")).is_empty());
    }
}
