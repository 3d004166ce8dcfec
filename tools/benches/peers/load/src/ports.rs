//! Finds free ports outside the ephemeral range. An ephemeral port may be taken while its server restarts, and a probe
//! of it may connect to itself.

use std::net::TcpListener;
use std::ops::RangeInclusive;

use anyhow::{Context as _, Result, ensure};

/// Attempts for each wanted port.
const TRIES: usize = 100;
/// Lower ports belong to well-known services.
const LOWEST: u16 = 10_000;

/// Prints `count` free ports on one line.
pub fn print(count: usize) -> Result<()> {
    let outgoing = outgoing()?;
    let mut held = Vec::new();
    for _ in 0..count * TRIES {
        let port = fastrand::u16(LOWEST..);
        if held.len() < count && !outgoing.contains(&port) {
            held.extend(TcpListener::bind(("127.0.0.1", port)).ok());
        }
    }
    ensure!(held.len() == count, "only {} of {count} ports are free", held.len());
    let ports: Result<Vec<_>, _> = held.iter().map(|held| held.local_addr().map(|at| at.port().to_string())).collect();
    drop(held); // The ports must be free before they are printed.
    println!("{}", ports?.join(" "));
    Ok(())
}

/// The ephemeral port range.
fn outgoing() -> Result<RangeInclusive<u16>> {
    let text = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range")?;
    let (low, high) = text.trim().split_once(char::is_whitespace).context("no range of outgoing ports")?;
    Ok(low.trim().parse()?..=high.trim().parse()?)
}
