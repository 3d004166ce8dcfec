//! Lets calls pass through the client port, for networks that allow no other.
//!
//! While a media process runs, the first byte of a new connection distinguishes ICE from TLS and HTTP. A connection
//! with ICE is copied to and from that process, which answers only those that know a session's password. At most 32
//! copies wait for their first answer, and a further one closes the oldest. An answered copy counts as a stream. It
//! ends with either of its sides, or with the port.

use super::connection::Connection;
use socket2::SockRef;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::sync::watch;
use tokio::time::{Instant, timeout_at};

/// ICE begins with the length of a STUN request in two bytes, which is below 512.
const FIRST_BYTE_MAX: u8 = 1;
/// Half of the connections that the media process keeps without a proof.
const UNANSWERED_MAX: usize = 32;
const BUFFER_BYTES: usize = 4 << 10;
/// Late media is worthless. With small buffers, the sender soon notices a slow link.
const SOCKET_BUFFER_BYTES: usize = 32 << 10;

/// Tells a port's thread where the media process listens.
#[derive(Debug, Default)]
pub struct WebPort {
    target: watch::Sender<Option<SocketAddr>>,
    answered: AtomicU64,
}

impl WebPort {
    /// `bound` is the address of the process's port. If it stands for all addresses, it must also take IPv4.
    pub fn open(&self, mut bound: SocketAddr) {
        if bound.ip().is_unspecified() {
            bound.set_ip(Ipv4Addr::LOCALHOST.into());
        }
        self.target.send_replace(Some(bound));
    }

    /// Concerns only new connections.
    pub fn close(&self) {
        self.target.send_replace(None);
    }

    /// Counts the connections that a media process has answered.
    pub fn answered(&self) -> u64 {
        self.answered.load(Ordering::Relaxed)
    }
}

/// The copies of one port.
pub(super) struct Copies {
    port: Arc<WebPort>,
    /// The oldest comes first.
    unanswered: RefCell<VecDeque<Weak<Connection>>>,
    is_stopped: watch::Sender<bool>,
}

impl Copies {
    pub(super) fn new(port: Arc<WebPort>) -> Rc<Self> {
        Rc::new(Self { port, unanswered: RefCell::default(), is_stopped: watch::Sender::new(false) })
    }

    pub(super) fn target(&self) -> Option<SocketAddr> {
        *self.port.target.borrow()
    }

    pub(super) fn stop(&self) {
        self.is_stopped.send_replace(true);
    }

    /// Serves this task's connection to its end if it has ICE. For TLS and HTTP, it reads nothing, and returns the rest
    /// of `timeout`.
    pub(super) async fn divert(&self, client: &mut TcpStream, timeout: Duration) -> Option<Duration> {
        let deadline = Instant::now() + timeout;
        let mut first = [0];
        let count = timeout_at(deadline, client.peek(&mut first)).await.ok()?.ok()?;
        if count == 0 || first[0] > FIRST_BYTE_MAX {
            return Some(deadline.saturating_duration_since(Instant::now()));
        }

        let target = self.target()?;
        let connection = Connection::of_this_task()?;
        self.enqueue(&connection);

        let mut stop = self.is_stopped.subscribe();
        tokio::select! {
            _ = self.copy(client, target, &connection) => {} // An error concerns only the client.
            _ = stop.wait_for(|is_stopped| *is_stopped) => {}
        }
        None
    }

    fn enqueue(&self, connection: &Rc<Connection>) {
        let mut unanswered = self.unanswered.borrow_mut();
        unanswered.retain(|one| one.upgrade().is_some_and(|one| !one.is_streaming()));

        if unanswered.len() >= UNANSWERED_MAX
            && let Some(oldest) = unanswered.pop_front().and_then(|one| one.upgrade())
        {
            oldest.close();
        }
        unanswered.push_back(Rc::downgrade(connection));
    }

    async fn copy(&self, client: &mut TcpStream, target: SocketAddr, connection: &Connection) -> io::Result<()> {
        let mut process = TcpStream::connect(target).await?;
        process.set_nodelay(true)?;
        SockRef::from(&process).set_recv_buffer_size(SOCKET_BUFFER_BYTES)?;
        SockRef::from(&process).set_send_buffer_size(SOCKET_BUFFER_BYTES)?;
        SockRef::from(&*client).set_send_buffer_size(SOCKET_BUFFER_BYTES)?;

        let on_answer = || {
            if !connection.is_streaming() {
                connection.begin_stream();
                self.port.answered.fetch_add(1, Ordering::Relaxed);
            }
            connection.record_part();
        };

        let (from_client, to_client) = client.split();
        let (from_process, to_process) = process.split();
        tokio::select! {
            ended = pass_on(from_client, to_process, || {}) => ended,
            ended = pass_on(from_process, to_client, on_answer) => ended,
        }
    }
}

async fn pass_on(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>, on_bytes: impl Fn()) -> io::Result<()> {
    let mut buffer = vec![0; BUFFER_BYTES];
    loop {
        let count = from.read(&mut buffer).await?;
        if count == 0 {
            return Ok(());
        }

        on_bytes();
        to.write_all(&buffer[..count]).await?;
    }
}

#[cfg(test)]
mod tests;
