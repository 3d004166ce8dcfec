//! Limits the unacknowledged bytes of a pipe, so that its frames keep a link busy without filling the link's queue.
//!
//! The window grows while frames return within `QUEUE` of the shortest round trip, and shrinks while they take longer. TCP
//! alone would fill the queue, and every post would wait in it.
//!
//! Source: Shalunov et al., "Low Extra Delay Background Transport (LEDBAT)", RFC 6817.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The delay that the pipe adds to other traffic.
const QUEUE: Duration = Duration::from_millis(10);
/// The payload of a TCP segment on Ethernet.
const SEGMENT_BYTES: usize = 1_448;
/// The headers of the pipe, the web socket and TLS fit into this. So a frame needs no further, nearly empty segment.
const HEADER_BYTES: usize = 40;
/// Smaller frames would spend over a tenth of the link on headers and acknowledgements.
const FRAME_SEGMENTS_MIN: usize = 4;
/// Below the limit of the web socket library, 64 KiB.
const FRAME_SEGMENTS_MAX: usize = 44;
const WINDOW_BYTES_MIN: usize = 2 * FRAME_SEGMENTS_MIN * SEGMENT_BYTES;
const WINDOW_BYTES_MAX: usize = 4 << 20;
/// Each round trip adds this to the window. So pipes that share a link approach equal shares.
const FAIRNESS_BYTES: f64 = 1_000.0;
/// If even the smallest window is late for this long, the pipe is not the cause: the path has changed, or others fill
/// the queue. The shortest round trip is then measured anew.
const FOREIGN_DELAY_AFTER: Duration = Duration::from_secs(2);

#[derive(Debug)]
pub(super) struct Pace {
    window_bytes: f64,
    /// The send time and the size of each unacknowledged frame, the oldest first.
    in_flight: VecDeque<(Instant, usize)>,
    in_flight_bytes: usize,
    shortest: Duration,
    /// Since when the smallest window has been late, and the shortest round trip in that time.
    late: Option<(Instant, Duration)>,
}

impl Default for Pace {
    fn default() -> Self {
        let window_bytes = WINDOW_BYTES_MIN as f64;
        Self { window_bytes, in_flight: VecDeque::new(), in_flight_bytes: 0, shortest: Duration::MAX, late: None }
    }
}

impl Pace {
    /// The size of the next frame. `None` while the window is full.
    pub fn frame_bytes(&self) -> Option<usize> {
        let window_bytes = self.window_bytes as usize;
        // A frame's own time on the link counts as delay, so it may take only a quarter of the queue.
        let queue_bytes = self.window_bytes * QUEUE.div_duration_f64(self.shortest.saturating_add(QUEUE));
        let segments = (queue_bytes as usize / SEGMENT_BYTES / 4).clamp(FRAME_SEGMENTS_MIN, FRAME_SEGMENTS_MAX);
        let bytes = segments * SEGMENT_BYTES - HEADER_BYTES;
        (self.in_flight_bytes + bytes <= window_bytes).then_some(bytes)
    }

    pub fn on_sent(&mut self, now: Instant, bytes: usize) {
        self.in_flight.push_back((now, bytes));
        self.in_flight_bytes += bytes;
    }

    pub fn on_acknowledged(&mut self, now: Instant) {
        // A window that is hardly used says nothing about the link, so it must not grow.
        let is_used = 2.0 * self.in_flight_bytes as f64 >= self.window_bytes;
        let Some((sent_at, bytes)) = self.in_flight.pop_front() else { return };
        self.in_flight_bytes -= bytes;
        let round_trip = now.duration_since(sent_at).max(Duration::from_micros(1));
        self.measure_shortest(now, round_trip);
        let wanted = (self.shortest + QUEUE).div_duration_f64(round_trip) - 1.0;
        let change = bytes as f64 * (wanted.clamp(-0.5, 0.5) + FAIRNESS_BYTES / self.window_bytes);
        if change < 0.0 || is_used {
            self.window_bytes = (self.window_bytes + change).clamp(WINDOW_BYTES_MIN as f64, WINDOW_BYTES_MAX as f64);
        }
    }

    fn measure_shortest(&mut self, now: Instant, round_trip: Duration) {
        self.shortest = self.shortest.min(round_trip);
        let is_late = self.window_bytes <= WINDOW_BYTES_MIN as f64 && round_trip > self.shortest + 5 * QUEUE;
        let (since, shortest) = self.late.unwrap_or((now, round_trip));
        self.late = is_late.then_some((since, shortest.min(round_trip)));
        if let Some((_, shortest)) = self.late.take_if(|_| now.duration_since(since) >= FOREIGN_DELAY_AFTER) {
            self.shortest = shortest;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends for 20 s through a link with a queue. Its round trip changes after a second. Returns the used share of the
    /// link, and the longest wait in its queue, both in the second half.
    fn run(mbit_per_s: f64, round_trips_ms: [u64; 2]) -> (f64, Duration) {
        let start = Instant::now();
        let (mut pace, mut now, mut free_at) = (Pace::default(), start, start);
        let (mut acknowledgements, mut busy, mut longest) = (VecDeque::new(), Duration::ZERO, Duration::ZERO);
        while now < start + Duration::from_secs(20) {
            while let Some(bytes) = pace.frame_bytes() {
                let sending = Duration::from_secs_f64(8.0 * bytes as f64 / (mbit_per_s * 1e6));
                if now > start + Duration::from_secs(10) {
                    longest = longest.max(free_at.saturating_duration_since(now));
                    busy += sending;
                }
                free_at = free_at.max(now) + sending;
                let round_trip_ms = round_trips_ms[usize::from(now > start + Duration::from_secs(1))];
                acknowledgements.push_back(free_at + Duration::from_millis(round_trip_ms));
                pace.on_sent(now, bytes);
            }
            now = now.max(acknowledgements.pop_front().expect("a frame is in flight"));
            pace.on_acknowledged(now);
        }
        (busy.as_secs_f64() / 10.0, longest)
    }

    #[test]
    fn a_link_is_busy_and_its_queue_is_short() {
        for (mbit_per_s, round_trips_ms) in
            [(5.0, [1, 1]), (20.0, [1, 1]), (100.0, [30, 30]), (1_000.0, [0, 0]), (20.0, [1, 80])]
        {
            let (used, longest) = run(mbit_per_s, round_trips_ms);
            assert!(used > 0.9 && longest < 2 * QUEUE, "{mbit_per_s} {round_trips_ms:?}: {used}, {longest:?}");
        }
    }
}
