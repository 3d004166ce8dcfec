//! The links between processes. Each data node and witness is behind a relay, which can block either direction, add a
//! delay, or stall as TCP does after a lost packet.
//!
//! A relay reads the sender's name from the header `Lockstep-From` of a connection's first request. A cut link holds
//! back all data and the close of a connection, as TCP would. Neither side gets an error, and old peer messages arrive
//! when the link heals. A one-way cut blocks both the requests and the answers that one side sends.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

const SENDER_HEADER: &str = "lockstep-from:";
/// The relay stops looking for the sender after this many bytes.
const HEADER_BYTES_MAX: usize = 16 * 1_024;

/// The cut links, as (sender, receiver).
type Cuts = BTreeSet<(String, String)>;

/// One in this many packets of a lossy link is lost.
const LOSES_ONE_IN: u8 = 20;
/// Linux repeats a lost packet after this time at the earliest, and doubles it if the repeat is lost, too.
const RESEND_AFTER: Duration = Duration::from_millis(200);

#[derive(Clone, Copy)]
enum Delay {
    Fixed(Duration),
    Losses,
}

impl Delay {
    fn draw(self, rng: &mut fastrand::Rng) -> Duration {
        match self {
            Self::Fixed(delay) => delay,
            Self::Losses => {
                (0..8).take_while(|_| rng.u8(..LOSES_ONE_IN) == 0).map(|lost| RESEND_AFTER * (1 << lost)).sum()
            }
        }
    }
}

/// The delay for each receiver.
type Delays = BTreeMap<String, Delay>;

/// All links of a cluster.
#[derive(Clone, Default)]
pub struct Links(Arc<(Mutex<Cuts>, Condvar, Mutex<Delays>)>);

impl Links {
    fn cuts(&self) -> MutexGuard<'_, Cuts> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// From now on nothing gets from any of `from` to any of `to`.
    pub fn cut_one_way(&self, from: &[String], to: &[String]) {
        let mut cuts = self.cuts();
        for source in from {
            cuts.extend(to.iter().map(|target| (source.clone(), target.clone())));
        }
    }

    /// From now on nothing gets from one side to the other, either way.
    pub fn cut(&self, one: &[String], other: &[String]) {
        self.cut_one_way(one, other);
        self.cut_one_way(other, one);
    }

    /// Ends all cuts, and delivers the data that was held back.
    pub fn heal(&self) {
        self.cuts().clear();
        self.0.1.notify_all();
    }

    /// Delays all traffic to this process. A delay of zero ends that.
    pub fn slow_down(&self, to: &str, by: Duration) {
        self.delays().insert(to.to_owned(), Delay::Fixed(by));
    }

    /// Stalls the traffic to this process as lost packets do, until `slow_down` replaces that.
    pub fn lose_packets(&self, to: &str) {
        self.delays().insert(to.to_owned(), Delay::Losses);
    }

    fn delays(&self) -> MutexGuard<'_, Delays> {
        self.0.2.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Blocks while the link is cut, and then for its delay.
    fn pass(&self, from: &str, to: &str) {
        let wire = (from.to_owned(), to.to_owned());
        let cuts = self.cuts();
        drop(self.0.1.wait_while(cuts, |cuts| cuts.contains(&wire)));
        let delay = self.delays().get(to).copied();
        thread::sleep(delay.map_or(Duration::ZERO, |delay| delay.draw(&mut fastrand::Rng::new())));
    }

    /// Relays from `address` to the process `name` at `target`, until the calling process ends.
    pub fn relay(&self, address: SocketAddr, name: &str, target: SocketAddr) -> io::Result<()> {
        let listener = TcpListener::bind(address)?;
        let (links, name) = (self.clone(), name.to_owned());
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (links, name) = (links.clone(), name.clone());
                thread::spawn(move || links.serve(stream, &name, target));
            }
        });
        Ok(())
    }

    fn serve(&self, mut near: TcpStream, to: &str, target: SocketAddr) {
        let Some(first) = read_header(&mut near) else { return };
        let from = sender(&first);
        self.pass(&from, to);
        let Ok(mut far) = TcpStream::connect(target) else { return };
        let _ = (near.set_nodelay(true), far.set_nodelay(true));
        let (Ok(back_from), Ok(back_to)) = (far.try_clone(), near.try_clone()) else { return };
        if far.write_all(&first).is_err() {
            return;
        }
        let links = self.clone();
        let here = from.clone();
        let there = to.to_owned();
        thread::spawn(move || links.pump(back_from, back_to, &there, &here));
        self.pump(near, far, &from, to);
    }

    fn pump(&self, mut source: TcpStream, mut target: TcpStream, from: &str, to: &str) {
        let mut buffer = [0; 64 * 1_024];
        while let Ok(length @ 1..) = source.read(&mut buffer) {
            self.pass(from, to);
            if target.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        self.pass(from, to);
        let _ = target.shutdown(Shutdown::Both);
        let _ = source.shutdown(Shutdown::Both);
    }
}

/// The bytes up to the end of the first header, and what came with them.
fn read_header(stream: &mut TcpStream) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    let mut buffer = [0; 4_096];
    while !bytes.windows(4).any(|end| end == b"\r\n\r\n") && bytes.len() < HEADER_BYTES_MAX {
        match stream.read(&mut buffer) {
            Ok(length @ 1..) => bytes.extend_from_slice(&buffer[..length]),
            Ok(0) | Err(_) => return None,
        }
    }
    Some(bytes)
}

/// The sender's name. It is empty without the header, and then no cut applies.
fn sender(header: &[u8]) -> String {
    let text = String::from_utf8_lossy(header).to_ascii_lowercase();
    let line = text.lines().find_map(|line| line.strip_prefix(SENDER_HEADER).map(|name| name.trim().to_owned()));
    line.unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lossy_link_stalls_one_packet_in_twenty_and_some_of_them_again() {
        let mut rng = fastrand::Rng::with_seed(1);
        let delays = Vec::from_iter((0..10_000).map(|_| Delay::Losses.draw(&mut rng)));
        let count = |at_least| delays.iter().filter(|delay| **delay >= at_least).count();
        assert!((400..600).contains(&count(RESEND_AFTER)));
        assert!((10..50).contains(&count(3 * RESEND_AFTER)));
    }
}
