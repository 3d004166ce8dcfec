//! The port for calls: one UDP socket, and TCP connections for networks that block UDP.

use crate::control::Traffic;
use crate::server::{Packet, Server};
use mio::net::{TcpListener, TcpStream, UdpSocket};
use mio::{Interest, Registry, Token};
use quinn_udp::{RecvMeta, Transmit, UdpSocketState};
use socket2::{Domain, SockRef, Socket, Type};
use std::collections::{BTreeMap, HashMap};
use std::io::{self, ErrorKind, IoSliceMut, Read, Write};
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};
use str0m::net::Protocol;

pub(crate) const INSTRUCTIONS: Token = Token(0);
const UDP: Token = Token(1);
const LISTENER: Token = Token(2);

/// The kernel may join several datagrams of one sender.
const READ_BYTES: usize = 64 << 10;
/// After this many reads of one socket, the others and the timers get their turn.
const READS_MAX: usize = 64;
/// A batch must stay below 64 KiB.
const BATCH_PACKETS_MAX: usize = 32;
const UDP_BUFFER_BYTES: usize = 2 << 20;
/// A longer frame is no packet of WebRTC.
const FRAME_BYTES_MAX: usize = 2_000;
/// Late media is worthless, so a slow connection loses packets as UDP would.
const UNSENT_BYTES_MAX: usize = 32 << 10;
const UNPROVEN_MAX: usize = 64;
const UNPROVEN_FOR: Duration = Duration::from_secs(3);

/// Each packet has its length before it, in two bytes (RFC 4571).
struct Connection {
    stream: TcpStream,
    remote: SocketAddr,
    accepted_at: Instant,
    received: Vec<u8>,
    unsent: Vec<u8>,
}

impl Connection {
    /// Returns whether more may be waiting.
    fn read(
        &mut self,
        buffer: &mut [u8],
        server: &mut Server,
        traffic: &mut Traffic,
        now: Instant,
    ) -> io::Result<bool> {
        for _ in 0..READS_MAX {
            match self.stream.read(&mut buffer[..FRAME_BYTES_MAX]) {
                Ok(0) => return Err(ErrorKind::UnexpectedEof.into()),
                Ok(count) => self.received.extend_from_slice(&buffer[..count]),
                Err(error) if error.kind() == ErrorKind::WouldBlock => return Ok(false),
                Err(error) => return Err(error),
            }
            while let Some((length, rest)) = self.received.split_first_chunk() {
                let length = usize::from(u16::from_be_bytes(*length));
                if length > FRAME_BYTES_MAX {
                    return Err(ErrorKind::InvalidData.into());
                }
                let Some(frame) = rest.get(..length) else { break };
                traffic.tcp_in_bytes += length as u64;
                server.receive((Protocol::Tcp, self.remote), None, frame, now);
                self.received.drain(..2 + length);
            }
        }
        Ok(true)
    }

    fn send(&mut self, bytes: &[u8], traffic: &mut Traffic) {
        if self.unsent.len() < UNSENT_BYTES_MAX
            && let Ok(length) = u16::try_from(bytes.len())
        {
            self.unsent.extend(length.to_be_bytes());
            self.unsent.extend_from_slice(bytes);
            traffic.tcp_out_bytes += u64::from(length);
        } else {
            traffic.dropped_packets += 1;
        }
        self.flush();
    }

    /// Ignores a write error, because the next read reports it.
    fn flush(&mut self) {
        while !self.unsent.is_empty()
            && let Ok(count @ 1..) = self.stream.write(&self.unsent)
        {
            self.unsent.drain(..count);
        }
    }
}

pub(crate) struct Port {
    udp: UdpSocket,
    udp_state: UdpSocketState,
    address: SocketAddr,
    listener: TcpListener,
    /// The oldest comes first.
    connections: BTreeMap<Token, Connection>,
    tokens: HashMap<SocketAddr, Token>,
    last_token: Token,
    buffer: Vec<u8>,
    /// The batch that is being sent.
    joined: Vec<u8>,
    traffic: Traffic,
}

/// Counts the first packets that one system call can send. They have one link and one size, but the last may be shorter.
fn batch_length(packets: &[Packet], length_max: usize) -> usize {
    let size = packets[0].bytes.len();
    let fits =
        |pair: &&[Packet]| pair[0].link == pair[1].link && pair[0].bytes.len() == size && pair[1].bytes.len() <= size;
    1 + packets.windows(2).take(length_max.saturating_sub(1)).take_while(fits).count()
}

/// An IPv6 socket shows IPv4 peers as `::ffff:a.b.c.d`.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

fn bound(address: SocketAddr, kind: Type) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), kind, None)?;
    if address.is_ipv6() {
        socket.set_only_v6(false)?;
    }
    // For TCP, so that a new process need not wait for the connections of the old one. For UDP, it would share the port.
    socket.set_reuse_address(kind == Type::STREAM)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    Ok(socket)
}

impl Port {
    pub(crate) fn open(address: SocketAddr, registry: &Registry) -> io::Result<Self> {
        let listener = bound(address, Type::STREAM)?;
        listener.listen(UNPROVEN_MAX as i32)?;
        let mut listener = TcpListener::from_std(listener.into());
        let address = listener.local_addr()?;
        let udp = bound(address, Type::DGRAM)?;
        udp.set_recv_buffer_size(UDP_BUFFER_BYTES)?;
        udp.set_send_buffer_size(UDP_BUFFER_BYTES)?;
        let mut udp = UdpSocket::from_std(udp.into());
        registry.register(&mut udp, UDP, Interest::READABLE)?;
        registry.register(&mut listener, LISTENER, Interest::READABLE)?;
        Ok(Self {
            udp_state: UdpSocketState::new((&udp).into())?,
            udp,
            address,
            listener,
            connections: BTreeMap::new(),
            tokens: HashMap::new(),
            last_token: LISTENER,
            buffer: vec![0; READ_BYTES],
            joined: Vec::new(),
            traffic: Traffic::default(),
        })
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.address
    }

    pub(crate) fn take_traffic(&mut self) -> Traffic {
        std::mem::take(&mut self.traffic)
    }

    /// Serves a socket that is ready. Returns whether it may still be ready, which no further event would report.
    pub(crate) fn serve(&mut self, token: Token, registry: &Registry, server: &mut Server) -> bool {
        match token {
            UDP => (0..READS_MAX).all(|_| self.read_datagrams(server)),
            LISTENER => (0..READS_MAX).all(|_| self.accept(registry, server)),
            _ => {
                let Some(connection) = self.connections.get_mut(&token) else { return false };
                connection.flush();
                connection
                    .read(&mut self.buffer, server, &mut self.traffic, Instant::now())
                    .inspect_err(|_| self.close(token))
                    .unwrap_or(false)
            }
        }
    }

    fn read_datagrams(&mut self, server: &mut Server) -> bool {
        let mut metas = [RecvMeta::default()];
        if let Err(error) =
            self.udp_state.recv((&self.udp).into(), &mut [IoSliceMut::new(&mut self.buffer)], &mut metas)
        {
            return error.kind() != ErrorKind::WouldBlock;
        }
        let [RecvMeta { addr, len, stride, dst_ip, .. }] = metas;
        self.traffic.udp_in_bytes += len as u64;
        for datagram in self.buffer[..len].chunks(stride.max(1)) {
            server.receive((Protocol::Udp, canonical(addr)), dst_ip, datagram, Instant::now());
        }
        true
    }

    fn unproven(&self, server: &Server) -> impl Iterator<Item = (Token, Instant)> {
        let unproven = self.connections.iter().filter(|(_, one)| !server.knows((Protocol::Tcp, one.remote)));
        unproven.map(|(token, one)| (*token, one.accepted_at))
    }

    fn accept(&mut self, registry: &Registry, server: &Server) -> bool {
        let Ok((mut stream, remote)) = self.listener.accept() else { return false };
        let is_full = self.unproven(server).count() >= UNPROVEN_MAX;
        let oldest = if is_full { self.unproven(server).next() } else { None };
        let remote = canonical(remote);
        for token in oldest.map(|(token, _)| token).into_iter().chain(self.tokens.get(&remote).copied()) {
            self.close(token);
        }
        self.last_token.0 += 1;
        let is_set_up =
            stream.set_nodelay(true).and_then(|()| SockRef::from(&stream).set_send_buffer_size(UNSENT_BYTES_MAX));
        let interest = Interest::READABLE | Interest::WRITABLE;
        if is_set_up.and_then(|()| registry.register(&mut stream, self.last_token, interest)).is_ok() {
            let connection =
                Connection { stream, remote, accepted_at: Instant::now(), received: Vec::new(), unsent: Vec::new() };
            self.connections.insert(self.last_token, connection);
            self.tokens.insert(remote, self.last_token);
        }
        true
    }

    fn close(&mut self, token: Token) {
        if let Some(connection) = self.connections.remove(&token) {
            self.tokens.remove(&connection.remote);
        }
    }

    /// Closes the connections that have no session, or no longer have one.
    pub(crate) fn sweep(&mut self, server: &Server, now: Instant) {
        for (token, _) in Vec::from_iter(self.unproven(server).filter(|(_, at)| now - *at > UNPROVEN_FOR)) {
            self.close(token);
        }
    }

    pub(crate) fn send(&mut self, mut packets: &[Packet]) {
        while let [Packet { link: (protocol, remote), bytes, .. }, ..] = packets {
            let mut count = 1;
            if *protocol == Protocol::Udp {
                count = batch_length(packets, self.udp_state.max_gso_segments().min(BATCH_PACKETS_MAX));
                self.send_datagrams(&packets[..count]);
            } else if let Some(connection) = self.tokens.get(remote).and_then(|token| self.connections.get_mut(token)) {
                connection.send(bytes, &mut self.traffic);
            }
            packets = &packets[count..];
        }
    }

    /// Sends a batch with one system call. The kernel cuts it into its datagrams (GSO).
    fn send_datagrams(&mut self, batch: &[Packet]) {
        let Packet { link: (_, remote), own_ip, bytes } = &batch[0];
        let destination = match remote.ip() {
            IpAddr::V4(ip) if self.address.is_ipv6() => SocketAddr::new(ip.to_ipv6_mapped().into(), remote.port()),
            IpAddr::V4(_) | IpAddr::V6(_) => *remote,
        };
        self.joined.clear();
        batch.iter().for_each(|packet| self.joined.extend_from_slice(&packet.bytes));
        let segment_size = (batch.len() > 1).then_some(bytes.len());
        let transmit = Transmit { destination, ecn: None, contents: &self.joined, segment_size, src_ip: *own_ip };
        // Any datagram may be lost. But a network device may refuse a batch, and still take its parts.
        if self.udp_state.try_send((&self.udp).into(), &transmit).is_ok() {
            self.traffic.udp_out_bytes += self.joined.len() as u64;
        } else if batch.len() == 1 {
            self.traffic.dropped_packets += 1;
        } else {
            batch.chunks(1).for_each(|one| self.send_datagrams(one));
        }
    }
}
