//! Divides the file descriptors that a process may open among its ports.
//!
//! Anybody who reaches a port can open connections. They must not take the descriptors that the storage, the requests to
//! other nodes and the other ports need.

use std::sync::OnceLock;

/// The descriptors that a process needs beside the connections of the client port and the peer port.
const OTHER_FILES: usize = 500;
/// The connections of a peer port, if the process may open enough files.
const PEERS_MAX: usize = 25_600;
/// Clients leave one of this many equal shares to a peer port in their process.
const SHARES: usize = 8;
/// A port with a lower limit makes no room for new connections.
const PEERS_MIN: usize = crate::acceptor::SHEDS_FROM;

/// How many connections each port may have open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shares {
    pub clients: usize,
    pub peers: usize,
}

static OWN: OnceLock<Shares> = OnceLock::new();

impl Shares {
    /// The shares of a process that may open `files_max` files. `clients_max` is 0 if it has no client port.
    fn within(files_max: usize, clients_max: usize, has_peer_port: bool) -> Self {
        let all = files_max.saturating_sub(OTHER_FILES).max(files_max / 2);
        let kept_for_peers = if has_peer_port { (all / SHARES).min(PEERS_MAX) } else { 0 };
        let clients = clients_max.min(all - kept_for_peers);
        Self { clients, peers: (all - clients).clamp(PEERS_MIN, PEERS_MAX) }
    }
}

/// Fixes the shares of this process. Call it once, before a port opens.
pub fn divide(files_max: usize, clients_max: usize, has_peer_port: bool) -> Shares {
    *OWN.get_or_init(|| Shares::within(files_max, clients_max, has_peer_port))
}

/// The limit of this process's peer port.
pub fn peers_max() -> usize {
    OWN.get().map_or(PEERS_MAX, |shares| shares.peers)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ports_of_a_process_leave_it_some_descriptors() {
        for (files_max, clients_max, has_peer_port, clients, peers) in [
            (1 << 20, 40_000, true, 40_000, PEERS_MAX),
            (65_536, 40_000, true, 40_000, 25_036),
            (4_096, 40_000, true, 3_147, 449),
            (4_096, 40_000, false, 3_596, PEERS_MIN),
            (4_096, 0, true, 0, 3_596),
            (256, 40_000, true, 112, 16),
        ] {
            assert_eq!(Shares::within(files_max, clients_max, has_peer_port), Shares { clients, peers }, "{files_max}");
        }
    }
}
