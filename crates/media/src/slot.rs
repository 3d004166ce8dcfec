//! Renumbers the packets of changing sources, so that a receiver sees one stream without a jump.
//!
//! Between two sources, the RTP time advances as the times of capture do. So earlier sender reports stay true.

use std::time::Instant;

/// VP8 counts its pictures with 15 bits.
const PICTURE_MASK: u16 = 0x7fff;

/// The counters of one packet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Counters {
    pub(crate) sequence: u64,
    pub(crate) time: u32,
    pub(crate) picture: u16,
    /// VP8's count of the pictures in its lowest temporal layer.
    pub(crate) base_picture: u8,
}

impl Counters {
    fn plus(self, other: Self) -> Self {
        Self {
            sequence: self.sequence.wrapping_add(other.sequence),
            time: self.time.wrapping_add(other.time),
            picture: self.picture.wrapping_add(other.picture) & PICTURE_MASK,
            base_picture: self.base_picture.wrapping_add(other.base_picture),
        }
    }

    fn minus(self, other: Self) -> Self {
        Self {
            sequence: self.sequence.wrapping_sub(other.sequence),
            time: self.time.wrapping_sub(other.time),
            picture: self.picture.wrapping_sub(other.picture) & PICTURE_MASK,
            base_picture: self.base_picture.wrapping_sub(other.base_picture),
        }
    }
}

/// A source may skip this many numbers. A longer jump would make the receiver's cipher lose its count for all later sources.
const GAP_MAX: u64 = 1_000;

#[derive(Debug, Default)]
pub(crate) struct Slot {
    offset: Counters,
    /// The source's first packet in this slot. An earlier one would reuse a number.
    first_sequence: u64,
    /// The newest packet as the receiver got it, and the time of its capture.
    newest: Option<(Counters, Instant)>,
}

impl Slot {
    /// Makes this packet of a new source follow the last one. `rate` is the clock of the codec in Hz.
    pub(crate) fn switch(&mut self, first: Counters, rate: u32, captured_at: Instant) {
        let (last, at) = self.newest.unwrap_or((Counters::default(), captured_at));
        // The times of RTP wrap around.
        let time = (captured_at.duration_since(at).as_micros() * u128::from(rate) / 1_000_000).max(1) as u32;
        self.offset = last.plus(Counters { sequence: 1, time, picture: 1, base_picture: 1 }).minus(first);
        self.first_sequence = first.sequence;
    }

    /// Gaps stay, so that the receiver asks for a lost packet. `None` for a packet that the slot cannot carry.
    pub(crate) fn renumber(&mut self, packet: Counters, rate: u32, captured_at: Instant) -> Option<Counters> {
        if packet.sequence < self.first_sequence {
            return None;
        }
        let newest = self.newest.map_or(0, |(newest, _)| newest.sequence);
        // The library reports the RTP time 0 before the first packet, so each stream begins there.
        if self.newest.is_none() || packet.plus(self.offset).sequence > newest + GAP_MAX {
            self.switch(packet, rate, captured_at);
        }
        let sent = packet.plus(self.offset);
        if sent.sequence > newest {
            self.newest = Some((sent, captured_at));
        }
        Some(sent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_new_source_follows_the_old_one_and_never_reuses_a_number() {
        let now = Instant::now();
        let later = now + Duration::from_millis(100);
        let packet = |sequence, time, picture| Counters { sequence, time, picture, base_picture: 255 };
        let shown = |sent: Option<Counters>| sent.map(|sent| (sent.sequence, sent.time, sent.picture));
        let mut slot = Slot::default();
        slot.switch(packet(70_000, u32::MAX, 0x7fff), 90_000, now);
        assert_eq!(shown(slot.renumber(packet(70_000, u32::MAX, 0x7fff), 90_000, now)), Some((1, 1, 1)));
        assert_eq!(shown(slot.renumber(packet(70_002, 9, 0), 90_000, now)), Some((3, 11, 2)));
        assert_eq!(shown(slot.renumber(packet(70_001, u32::MAX, 0x7fff), 90_000, now)), Some((2, 1, 1)), "a late one");
        slot.switch(packet(5, 500, 40), 90_000, later);
        assert_eq!(shown(slot.renumber(packet(5, 500, 40), 90_000, later)), Some((4, 9_011, 3)));
        assert_eq!(slot.renumber(packet(4, 400, 39), 90_000, later), None);
        assert_eq!(shown(slot.renumber(packet(30_000, 0, 0), 90_000, later)), Some((5, 9_012, 4)), "a jump");
    }
}
