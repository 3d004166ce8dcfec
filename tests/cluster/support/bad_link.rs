//! A UDP relay on loopback that delays, paces and drops packets. It stands between one client and a server.

use std::net::{SocketAddr, UdpSocket};
use std::sync::mpsc;
use std::sync::{Arc, Mutex, Weak};
use std::time::{Duration, Instant};

/// A router drops a packet that would wait longer for the link.
const QUEUE_MAX: Duration = Duration::from_millis(200);

/// It holds for each direction.
#[derive(Clone, Copy, Debug)]
pub struct Quality {
    pub loss: f64,
    pub delay: Duration,
    pub bits_a_second: u32,
}

pub const GOOD: Quality = Quality { loss: 0.0, delay: Duration::ZERO, bits_a_second: 1_000_000_000 };

pub struct BadLink {
    pub address: SocketAddr,
    quality: Arc<Mutex<Quality>>,
}

fn relay(socket: &UdpSocket, server: SocketAddr, quality: &Weak<Mutex<Quality>>) {
    let mut lanes = [(); 2].map(|()| {
        let (sender, packets) = mpsc::channel::<(Instant, SocketAddr, Vec<u8>)>();
        let socket = socket.try_clone().expect("a socket");
        std::thread::spawn(move || {
            for (due, to, bytes) in packets {
                std::thread::sleep(due.saturating_duration_since(Instant::now()));
                let _ = socket.send_to(&bytes, to); // Any datagram may be lost.
            }
        });
        (sender, Instant::now())
    });
    let mut client = server;
    let mut buffer = [0; 2_000];
    while let Some(Quality { loss, delay, bits_a_second }) = quality.upgrade().map(|now| *now.lock().expect("no panic"))
    {
        let Ok((count, source)) = socket.recv_from(&mut buffer) else { continue };
        client = if source == server { client } else { source };
        let (lane, free_at) = &mut lanes[usize::from(source == server)];
        let now = Instant::now();
        if fastrand::f64() >= loss && *free_at < now + QUEUE_MAX {
            *free_at = now.max(*free_at) + Duration::from_secs(8 * (count as u64 + 28)) / bits_a_second;
            let to = if source == server { client } else { server };
            lane.send((*free_at + delay, to, buffer[..count].to_vec())).expect("the lane runs");
        }
    }
}

impl BadLink {
    pub fn to(server: SocketAddr) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
        socket.set_read_timeout(Some(Duration::from_millis(100))).expect("a timeout");
        let link = Self { address: socket.local_addr().expect("an address"), quality: Arc::new(Mutex::new(GOOD)) };
        let quality = Arc::downgrade(&link.quality);
        std::thread::spawn(move || relay(&socket, server, &quality));
        link
    }

    pub fn set(&self, quality: Quality) {
        *self.quality.lock().expect("no panic") = quality;
    }
}
