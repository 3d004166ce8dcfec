//! Readers of a gateway's event streams.

use super::gate::WIDE;
use super::harness::Cluster;
use super::http::read_chunk;
use serde_json::Value;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

/// The lines of a stream's body. A chunk of HTTP may end within a line. Each line of `headers` has its end.
pub(super) fn body_lines(
    gateway: SocketAddr,
    headers: &str,
    path: &str,
    timeout: Duration,
) -> impl Iterator<Item = String> + use<> {
    let mut stream = TcpStream::connect(gateway).expect("a connection");
    stream.set_read_timeout(Some(timeout)).expect("a limit");
    write!(stream, "GET {path} HTTP/1.1\r\nHost: test\r\n{headers}\r\n").expect("sent");
    let mut reader = BufReader::new(stream);
    reader.by_ref().lines().map_while(Result::ok).take_while(|header| !header.is_empty()).for_each(drop);
    let mut bytes = std::iter::from_fn(move || read_chunk(&mut reader).ok()?).flatten().peekable();
    std::iter::from_fn(move || {
        bytes.peek()?;
        Some(String::from_utf8_lossy(&Vec::from_iter(bytes.by_ref().take_while(|byte| *byte != b'\n'))).into_owned())
    })
}

fn lines_at(gateway: SocketAddr, bearer: &str, path: &str, timeout: Duration) -> impl Iterator<Item = String> + use<> {
    let mut lines = body_lines(gateway, &format!("Authorization: {bearer}\r\n"), path, timeout);
    assert!(lines.any(|line| line.starts_with("id: ")), "the stream has begun");
    lines
}

fn data(line: &str) -> Option<Value> {
    Some(serde_json::from_str(line.strip_prefix("data: ")?).expect("JSON"))
}

/// The signals of a stream for the client 1.
pub fn signals(gateway: SocketAddr, token: &str) -> impl Iterator<Item = Value> + use<> {
    // Keep-alives would let a missing signal wait for ever.
    let lines = lines_at(gateway, token, "/v1/events?signals=1", WIDE).take(200);
    lines.filter_map(|line| data(&line)).filter(|item| item["at"].is_null())
}

/// The events from now on.
pub fn events(cluster: &Cluster, bearer: &str) -> impl Iterator<Item = Value> + use<> {
    events_at(cluster, bearer, "/v1/events")
}

/// `path` may have a query.
pub fn events_at(cluster: &Cluster, bearer: &str, path: &str) -> impl Iterator<Item = Value> + use<> {
    lines_at(cluster.client_ports[0], bearer, path, Duration::from_secs(60)).filter_map(|line| data(&line))
}

/// The types of the events from now on. It ends after [`WIDE`], also if keep-alives go on.
pub fn event_types(cluster: &Cluster, bearer: &str) -> impl Iterator<Item = Value> + use<> {
    let begun = Instant::now();
    let lines = lines_at(cluster.client_ports[0], bearer, "/v1/events", WIDE);
    lines.take_while(move |_| begun.elapsed() < WIDE).filter_map(|line| Some(data(&line)?["type"].take()))
}
