//! The messages between a gateway and its media process: one line of JSON each. Both are the same program.

use crate::signalling::Ending;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use std::time::Duration;

/// Each side writes a line at least this often.
pub const BEAT: Duration = Duration::from_millis(400);
/// Each side gives the other one up after this silence.
pub const SILENCE_MAX: Duration = Duration::from_secs(3);
pub const OFFER_BYTES_MAX: usize = 48 << 10;

/// One connection of one person. The gateway chooses it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SessionId(pub u64);

/// Sessions with the same key hear each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CallKey(pub u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Admission {
    pub session: SessionId,
    pub call: CallKey,
    pub user: String,
    /// The browser's SDP.
    pub offer: String,
    /// Where browsers reach the port.
    pub addresses: Vec<SocketAddr>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Instruction {
    Admit(Admission),
    /// The session gets no further sound or video.
    Dismiss(SessionId, Ending),
    Beat,
}

/// Counts the packets of the port, without the headers of UDP and TCP.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Traffic {
    pub udp_in_bytes: u64,
    pub udp_out_bytes: u64,
    pub tcp_in_bytes: u64,
    pub tcp_out_bytes: u64,
    /// The port could not send them.
    pub dropped_packets: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    /// The first report: the port is open, or the reason why it is not.
    Listening(Result<SocketAddr, String>),
    /// The SDP for the browser, or the fault of its offer.
    Answer(SessionId, Result<String, String>),
    /// Packets of the session have begun or ceased to arrive.
    Reachable(SessionId, bool),
    /// The session has ended without an order.
    Left {
        session: SessionId,
        has_hung_up: bool,
    },
    /// The traffic since the last such report.
    Traffic(Traffic),
    Beat,
}
