//! The headers in which a process describes itself: its known cluster versions, its clock, and a gateway's
//! URL.

use super::server::FROM_HEADER;
use actix_web::http::header::{HeaderMap, HeaderName, HeaderValue};
use lockstep_actors::Node;
use lockstep_protocol::version::{FIRST, NEWEST};
use std::str::FromStr;

/// The header with the highest cluster version that the sender knows.
pub const SPEAKS_HEADER: &str = "lockstep-speaks";
/// In answers: the cluster version, as far as the answering node knows.
pub const CLUSTER_VERSION_HEADER: &str = "lockstep-cluster-version";

/// In requests of a gateway: the URL at which browsers reach it.
pub const URL_HEADER: &str = "lockstep-url";

/// The header with the sender's wall clock. Microseconds since 1970.
pub const CLOCK_HEADER: &str = "lockstep-clock";

/// Why a process that does not know `OLDEST_SERVED` is refused.
pub const TOO_OLD: &str = "is older than 0.6.0, so the two cannot work together. Install the new program on all \
    machines. They serve again as soon as enough of them have it";

pub(crate) fn header_text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name)?.to_str().ok()
}

/// `None` if the header is missing or malformed.
pub(crate) fn parse_header<T: FromStr>(headers: &HeaderMap, name: &str) -> Option<T> {
    header_text(headers, name)?.parse().ok()
}

/// Passes the sender's wall clock to the node.
pub fn hear_clock(node: &Node, headers: &HeaderMap) {
    let wall = parse_header(headers, CLOCK_HEADER);
    if let (Some(name), Some(wall)) = (sender(headers), wall) {
        node.record_clock(name, wall);
    }
}

/// The versions in the headers of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Versions {
    /// The highest cluster version that the process knows.
    pub speaks: u16,
    /// The version of its cluster.
    pub cluster: u16,
}

/// The highest cluster version that the sender of a request or a response knows. The first release does not say.
pub fn spoken(headers: &HeaderMap) -> u16 {
    parse_header(headers, SPEAKS_HEADER).unwrap_or(FIRST)
}

pub fn sender(headers: &HeaderMap) -> Option<&str> {
    header_text(headers, FROM_HEADER)
}

/// The URL of the sending gateway.
pub fn url(headers: &HeaderMap) -> Option<&str> {
    header_text(headers, URL_HEADER)
}

/// Adds the version headers to an answer.
pub fn add_version_headers(headers: &mut HeaderMap, node: Option<&Node>) {
    let cluster = node.map_or(FIRST, Node::version);
    for (name, version) in [(SPEAKS_HEADER, NEWEST), (CLUSTER_VERSION_HEADER, cluster)] {
        headers.insert(HeaderName::from_static(name), HeaderValue::from(version));
    }
}
