//! Relays signals between gateways: keeps their last packets in memory, without reading them.

use actix_rt::time::timeout;
use lockstep_actors::gateway::{SIGNAL_WAIT, SignalCursor, SignalPage};
use lockstep_actors::wall_clock;
use std::collections::VecDeque;
use std::time::{Duration, Instant};
use tokio::sync::watch;

const BYTES_MAX: usize = 4 << 20;
/// An older signal would be out of date.
const AGE_MAX: Duration = Duration::from_secs(5);

#[derive(Default)]
struct Packets {
    kept: VecDeque<(Instant, Vec<u8>)>,
    bytes: usize,
    /// The number of the next packet.
    end: u64,
}

pub(crate) struct Relay {
    run: u64,
    packets: watch::Sender<Packets>,
}

impl Relay {
    pub(crate) fn new() -> Self {
        Self { run: wall_clock::now().0, packets: watch::Sender::default() }
    }

    pub(crate) fn add(&self, packet: Vec<u8>) {
        self.packets.send_modify(|Packets { kept, bytes, end }| {
            (*bytes, *end) = (*bytes + packet.len(), *end + 1);
            kept.push_back((Instant::now(), packet));
            while let Some((_, old)) = kept.pop_front_if(|(at, _)| *bytes > BYTES_MAX || at.elapsed() > AGE_MAX) {
                *bytes -= old.len();
            }
        });
    }

    /// A cursor of another run gets all packets.
    pub(crate) async fn after(&self, cursor: SignalCursor) -> SignalPage {
        let next = if cursor.run == self.run { cursor.next } else { 0 };
        let _ = timeout(SIGNAL_WAIT, self.packets.subscribe().wait_for(|all| all.end > next)).await; // Empty is fine.
        let Packets { kept, end, .. } = &*self.packets.borrow();
        let new = kept.iter().skip(kept.len().saturating_sub(end.saturating_sub(next) as usize));
        let packets = new.filter(|(at, _)| at.elapsed() <= AGE_MAX).map(|(_, packet)| packet.clone()).collect();
        SignalPage { packets, cursor: SignalCursor { run: self.run, next: *end } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[actix_rt::test]
    async fn a_gateway_gets_each_packet_once_and_the_relay_stays_small() {
        let relay = Relay::new();
        relay.add(vec![1]);
        let first = relay.after(SignalCursor { run: 7, next: 99 }).await;
        relay.add(vec![2]);
        assert_eq!([first.packets, relay.after(first.cursor).await.packets], [[[1]], [[2]]]);
        (0..5).for_each(|_| relay.add(vec![0; BYTES_MAX / 2]));
        assert_eq!(relay.after(first.cursor).await.packets.len(), 2);
    }
}
