//! Finds the time at which a packet's content was captured, on this server's clock.
//!
//! A sender report maps the RTP time of one stream to the sender's clock (RFC 3550, 6.4.1). The quickest packet of the
//! last 5 to 10 s maps that clock to ours. All streams of a sender share this offset, so sound and pictures that were
//! captured together get the same time. Without a plausible report, a packet's arrival counts.

use std::time::{Duration, Instant, UNIX_EPOCH};
use str0m::rtp::RtpPacket;

/// Clocks drift and jump, so an offset counts for two such windows at most.
const WINDOW: Duration = Duration::from_secs(5);
const AGE_MAX: Duration = Duration::from_secs(2);

/// The packet's time on its sender's clock, in seconds. `rate` is the clock of the codec in Hz.
pub(crate) fn sender_time(packet: &RtpPacket, rate: u32) -> Option<f64> {
    // A report before the first packet has no RTP time.
    let report = packet.last_sender_info.filter(|report| report.sender_packet_count > 0)?;
    let reported_at = report.ntp_time.duration_since(UNIX_EPOCH).ok().filter(|time| !time.is_zero())?;
    let ticks = packet.header.timestamp.wrapping_sub(report.rtp_time.numer() as u32) as i32;

    Some(reported_at.as_secs_f64() + f64::from(ticks) / f64::from(rate))
}

pub(crate) struct SenderClock {
    origin: Instant,
    window_begun_at: Instant,
    /// The least difference between arrival and sender's time, in this window and in the one before it.
    offsets: [f64; 2],
}

impl SenderClock {
    pub(crate) fn new(now: Instant) -> Self {
        Self { origin: now, window_begun_at: now, offsets: [f64::INFINITY; 2] }
    }

    /// Never later than the arrival. For a time in the future, the library would report the RTP time 0.
    pub(crate) fn captured_at(&mut self, sender_time: Option<f64>, arrival: Instant) -> Instant {
        let Some(sender_time) = sender_time else { return arrival };

        let elapsed = arrival - self.window_begun_at;
        if elapsed >= WINDOW {
            let former = if elapsed < 2 * WINDOW { self.offsets[0] } else { f64::INFINITY };
            self.offsets = [f64::INFINITY, former];
            self.window_begun_at = arrival;
        }

        let offset = (arrival - self.origin).as_secs_f64() - sender_time;
        self.offsets[0] = self.offsets[0].min(offset);

        let age = Duration::try_from_secs_f64(offset - self.offsets[0].min(self.offsets[1])).ok();
        age.filter(|age| *age <= AGE_MAX).and_then(|age| arrival.checked_sub(age)).unwrap_or(arrival)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_late_packet_keeps_its_time_and_a_wrong_report_is_forgotten() {
        let start = Instant::now();
        let mut clock = SenderClock::new(start);
        let mut age_ms = |sender_time, arrival_s| {
            let arrival = start + Duration::from_secs(arrival_s);
            arrival.checked_duration_since(clock.captured_at(sender_time, arrival)).expect("the past").as_millis()
        };

        assert_eq!([age_ms(None, 0), age_ms(Some(101.0), 1), age_ms(Some(101.75), 2)], [0, 0, 250]);
        assert_eq!([age_ms(Some(0.0), 3), age_ms(Some(4e9), 3), age_ms(Some(105.75), 6)], [0, 0, 0]);
        assert_eq!([age_ms(Some(111.0), 11), age_ms(Some(111.5), 12)], [0, 500]);
    }
}
