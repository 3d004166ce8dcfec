//! Asks the proxy for tunnels.
//!
//! The tunnel of `hyper-util` does not give the status of a refusal, which decides the remedy.

use super::Proxy;
use crate::Secret;
use crate::http::connect::{connect_to, race};
use std::io;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;

/// Below the timeout of a request, so that the fault names the proxy.
const TIMEOUT: Duration = Duration::from_secs(8);
const HEAD_BYTES_MAX: u64 = 16 << 10;

impl Proxy {
    pub(crate) async fn connect(&self, is_background: bool) -> io::Result<TcpStream> {
        let unreached = |error: io::Error| {
            io::Error::other(format!("{self} cannot be reached ({error}); check that it runs, and outgoing.proxy"))
        };

        let addresses = Vec::from_iter(lookup_host(self.address.clone()).await.map_err(unreached)?);
        race(addresses, |address| connect_to(address, is_background)).await.map_err(unreached)
    }

    pub(super) async fn ask(&self, target: &str, is_background: bool) -> io::Result<(TcpStream, u16)> {
        let mut head = format!("CONNECT {target} HTTP/1.1\r\nhost: {target}\r\nuser-agent: Lockstep\r\n");
        if let Some(Secret(authorization)) = &self.authorization {
            head.push_str(&format!("proxy-authorization: {authorization}\r\n"));
        }
        head.push_str("\r\n");

        let mut stream = self.connect(is_background).await?;
        let answer = timeout(TIMEOUT, exchange(&mut stream, &head)).await;
        let silent = || format!("{self} sent no HTTP response for {target}; check its log, and outgoing.proxy");
        let status = answer.ok().flatten().ok_or_else(|| io::Error::other(silent()))?;

        // Tinyproxy answers a wrong password with 401.
        if matches!(status, 401 | 407) {
            return Err(io::Error::other(self.wants_credentials()));
        }
        Ok((stream, status))
    }

    /// `target` is `host:port`.
    pub(crate) async fn tunnel(&self, target: String, is_background: bool) -> io::Result<TcpStream> {
        let answer = self.ask(&target, is_background).await;
        let is_open = matches!(answer, Ok((_, 200..=299)));
        self.history().add(target.clone(), is_open);

        let (stream, status) = answer?;
        if is_open {
            return Ok(stream);
        }
        Err(io::Error::other(match status {
            500.. => format!("{self} cannot reach {target} (status {status})"),
            _ => format!("{self} refuses {target} (status {status}); allow that address and port there"),
        }))
    }

    pub(crate) fn wants_credentials(&self) -> String {
        let cause = if self.authorization.is_some() { "refuses the user or the password" } else { "wants a password" };
        format!("{self} {cause}; check outgoing.proxy and outgoing.proxy_password_file")
    }
}

/// Returns the final status. The client speaks first in TLS, so the buffer takes no byte of the tunnel.
async fn exchange(stream: &mut TcpStream, head: &str) -> Option<u16> {
    stream.write_all(head.as_bytes()).await.ok()?;

    let mut lines = BufReader::new(stream.take(HEAD_BYTES_MAX)).split(b'\n');
    loop {
        let first = lines.next_segment().await.ok()??;
        let status = status_of(&String::from_utf8_lossy(&first))?;
        while !lines.next_segment().await.ok()??.trim_ascii().is_empty() {}

        if status >= 200 {
            return Some(status);
        }
    }
}

fn status_of(line: &str) -> Option<u16> {
    line.strip_prefix("HTTP/1.")?.split_whitespace().nth(1)?.parse().ok()
}
