//! The level of one microphone over time. It rises within a syllable, and outlasts the gaps between words.

use std::time::Instant;

const RISE_S: f32 = 0.06;
const FALL_S: f32 = 0.5;
/// Each packet has this weight, also in a burst.
const PACKET_S: f32 = 0.02;
/// A longer time without a packet is silence, because a silent microphone sends almost none.
const GAP_MAX_S: f32 = 0.06;
/// For a sender that reports no level: quiet speech.
const UNKNOWN_DB: i8 = -40;

#[derive(Default)]
pub(crate) struct Loudness(Option<(f32, Instant)>);

impl Loudness {
    /// From 0 to 1.
    pub(crate) fn amplitude(&self, now: Instant) -> f32 {
        let Some((amplitude, at)) = self.0 else { return 0.0 };
        let silence = ((now - at).as_secs_f32() - GAP_MAX_S).max(0.0);
        amplitude * (-silence / FALL_S).exp()
    }

    pub(crate) fn hear(&mut self, level_db: Option<i8>, now: Instant) {
        let old = self.amplitude(now);
        let heard = 10_f32.powf(f32::from(level_db.unwrap_or(UNKNOWN_DB).min(0)) / 20.0);
        let weight = PACKET_S / if heard > old { RISE_S } else { FALL_S };

        self.0 = Some((old + (heard - old) * weight, now));
    }
}
