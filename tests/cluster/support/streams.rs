//! Readers of a gateway's event streams.

use super::harness::Cluster;
use serde_json::Value;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

/// The signals of a stream for the client 1.
pub fn signals(gateway: SocketAddr, token: &str) -> impl Iterator<Item = Value> + use<> {
    let mut stream = TcpStream::connect(gateway).expect("a connection");
    stream.set_read_timeout(Some(super::gate::WIDE)).expect("a limit");
    write!(stream, "GET /v1/events?signals=1 HTTP/1.1\r\nHost: test\r\nAuthorization: {token}\r\n\r\n").expect("sent");
    // Keep-alives would let a missing signal wait for ever.
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok).take(200);
    assert!(lines.any(|line| line.starts_with("id: ")), "the stream has begun");
    let all = lines.filter_map(|line| serde_json::from_str::<Value>(line.strip_prefix("data: ")?).ok());
    all.filter(|item| item["at"].is_null())
}

/// The events from now on.
pub fn events(cluster: &Cluster, bearer: &str) -> impl Iterator<Item = Value> + use<> {
    events_at(cluster, bearer, "/v1/events")
}

/// `path` may have a query.
pub fn events_at(cluster: &Cluster, bearer: &str, path: &str) -> impl Iterator<Item = Value> + use<> {
    let mut stream = TcpStream::connect(cluster.client_ports[0]).expect("a connection");
    stream.set_read_timeout(Some(Duration::from_secs(60))).expect("a limit");
    write!(stream, "GET {path} HTTP/1.1\r\nHost: test\r\nAuthorization: {bearer}\r\n\r\n").expect("sent");
    let mut lines = BufReader::new(stream).lines().map_while(Result::ok);
    assert!(lines.by_ref().any(|line| line.starts_with("id: ")), "the stream has begun");
    lines.filter_map(|line| serde_json::from_str(line.strip_prefix("data: ")?).ok())
}
