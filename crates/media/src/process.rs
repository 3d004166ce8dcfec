//! The media process: one thread serves the port, and another one waits for the gateway's instructions.

use crate::control::{BEAT, Instruction, Report, SILENCE_MAX};
use crate::port::{INSTRUCTIONS, Port};
use crate::server::Server;
use mio::{Events, Poll, Token, Waker};
use std::collections::BTreeSet;
use std::io::{self, BufRead, ErrorKind, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, TryRecvError};
use std::time::Instant;

fn report(report: &Report) -> io::Result<()> {
    let mut output = io::stdout().lock();
    serde_json::to_writer(&mut output, report)?;
    writeln!(output)
}

/// The channel closes with the standard input.
fn read_instructions(waker: Arc<Waker>) -> Receiver<Instruction> {
    let (sender, instructions) = mpsc::channel();
    std::thread::spawn(move || {
        let mut lines = io::stdin().lock().lines().map_while(|line| serde_json::from_str(&line.ok()?).ok());
        let _ = lines.all(|order| sender.send(order).is_ok() && waker.wake().is_ok());
        drop(sender);
        waker.wake()
    });
    instructions
}

fn open(listen: SocketAddr, poll: &Poll) -> Result<(Port, Server), String> {
    let without_ipv6 = |error: io::Error| match error.kind() {
        ErrorKind::AddrInUse | ErrorKind::PermissionDenied => Err(error),
        _ if listen.ip().is_unspecified() => Port::open((Ipv4Addr::UNSPECIFIED, listen.port()).into(), poll.registry()),
        _ => Err(error),
    };
    let port = Port::open(listen, poll.registry()).or_else(without_ipv6);
    Ok((port.map_err(|error| format!("cannot open the port {listen}: {error}"))?, Server::new(Instant::now())?))
}

/// Serves calls until the gateway ends. An error means that the gateway has fallen silent, or that a pipe has failed.
pub fn run(listen: SocketAddr) -> io::Result<()> {
    let mut poll = Poll::new()?;
    // A waker that is dropped takes its last event with it.
    let waker = Arc::new(Waker::new(poll.registry(), INSTRUCTIONS)?);
    let instructions = read_instructions(waker.clone());
    let opened = open(listen, &poll);
    report(&Report::Listening(opened.as_ref().map(|(port, _)| port.address()).map_err(String::clone)))?;
    let Ok((mut port, mut server)) = opened else { return Ok(()) };
    let mut events = Events::with_capacity(256);
    let mut ready = BTreeSet::<Token>::new();
    // Not the clock: after a stall of this process, the gateway's instructions may still be unread.
    let mut silent_beats = 0_u32;
    let mut beats_at = Instant::now();
    loop {
        loop {
            match instructions.try_recv() {
                Ok(order) => server.execute(order, Instant::now()),
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => return Ok(()),
            }
            silent_beats = 0;
        }
        ready.retain(|token| port.serve(*token, poll.registry(), &mut server));
        let now = Instant::now();
        let due = server.advance(now);
        port.send(&server.outbox.packets);
        server.outbox.packets.clear();
        if now >= beats_at {
            silent_beats += 1;
            if BEAT * silent_beats > SILENCE_MAX {
                return Err(io::Error::other(
                    "the gateway does not respond, so nothing checks the permissions of the people in calls",
                ));
            }
            beats_at = now + BEAT;
            port.sweep(&server, now);
            server.outbox.reports.extend([Report::Traffic(port.take_traffic()), Report::Beat]);
        }
        server.outbox.reports.drain(..).try_for_each(|one| report(&one))?;
        let wait = if ready.is_empty() { due.saturating_duration_since(Instant::now()) } else { Default::default() };
        match poll.poll(&mut events, Some(wait)) {
            Err(error) if error.kind() != ErrorKind::Interrupted => return Err(error),
            Ok(()) | Err(_) => ready.extend(events.iter().map(|event| event.token())),
        }
    }
}
