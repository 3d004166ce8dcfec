//! Chooses the voices that a call carries, and gives each packet a copy of the one before it.
//!
//! An open microphone takes a free slot. Without one, a speaker takes the slot of the person with the longest pause.
//! If nobody pauses, the quietest person yields to a speaker who is 6 dB louder, but not in their first 500 ms.

use crate::control::SessionId;
use crate::loudness::Loudness;
use crate::peer::PAYLOAD_BYTES_MAX;
use crate::signalling::VOICE_SLOTS;
use crate::slot::{Counters, Slot};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use str0m::rtp::{RedDecoder, RedEncoder, RedundantBlock};

pub(crate) const RATE: u32 = 48_000;
/// In dB below the loudest possible sound. The noise of a room stays below it.
const SPEECH_LEVEL: i8 = -50;
/// A shorter pause lies inside a sentence.
pub(crate) const PAUSE: Duration = Duration::from_millis(500);
/// 6 dB. Voices of about the same level would else take turns within a word.
const LOUDER_BY: f32 = 2.0;
const HOLD_MIN: Duration = Duration::from_millis(500);

/// One packet of Opus.
pub(crate) struct Sound {
    pub(crate) counters: Counters,
    pub(crate) opus: Arc<[u8]>,
    /// The packet before this one, and how much earlier it is.
    pub(crate) earlier: Option<(u32, Arc<[u8]>)>,
    pub(crate) level: Option<i8>,
    pub(crate) captured_at: Instant,
}

impl Sound {
    /// Replaces a RED payload by its parts.
    pub(crate) fn unpacked(self) -> Option<Self> {
        let mut blocks = RedDecoder::decode(&self.opus).ok()?;
        let opus = blocks.pop()?.payload.into();
        let earlier = blocks.pop().map(|block| (block.timestamp_offset, block.payload.into()));
        Some(Self { opus, earlier, ..self })
    }

    /// As RED, for a receiver that has this payload type for Opus.
    pub(crate) fn packed(&self, opus_type: u8) -> Arc<[u8]> {
        let block = |(offset, opus): &(u32, Arc<[u8]>)| RedundantBlock {
            pt: opus_type,
            timestamp_offset: *offset,
            payload: opus.to_vec(),
        };
        let fits = |block: &RedundantBlock| block.fits() && block.payload.len() + self.opus.len() < PAYLOAD_BYTES_MAX;
        let earlier = self.earlier.as_ref().map(block).filter(fits);
        RedEncoder::encode(opus_type, &self.opus, earlier.as_slice()).into()
    }

    /// A sender that reports no level counts as speaking.
    pub(crate) fn is_speech(&self) -> bool {
        self.level.is_none_or(|level| level > SPEECH_LEVEL)
    }
}

#[derive(Default)]
struct Voice {
    holder: Option<SessionId>,
    /// The present or the last holder, and since when.
    taken: Option<(SessionId, Instant)>,
    spoke_at: Option<Instant>,
    slot: Slot,
    last: Option<(u32, Arc<[u8]>)>,
}

/// All receivers of a call have the same voice in the same slot.
#[derive(Default)]
pub(crate) struct Voices {
    slots: [Voice; VOICE_SLOTS],
    /// Of each open microphone, with or without a slot.
    levels: BTreeMap<SessionId, Loudness>,
}

impl Voices {
    pub(crate) fn release(&mut self, session: SessionId) {
        self.levels.remove(&session);
        self.slots.iter_mut().filter(|voice| voice.holder == Some(session)).for_each(|voice| voice.holder = None);
    }

    pub(crate) fn holders(&self) -> [Option<SessionId>; VOICE_SLOTS] {
        self.slots.each_ref().map(|voice| voice.holder)
    }

    pub(crate) fn count_without(&self, receiver: SessionId) -> u64 {
        self.slots.iter().filter(|voice| voice.holder.is_some_and(|holder| holder != receiver)).count() as u64
    }

    /// The sender's last slot comes first, and then an unused one. So muting moves no camera.
    fn free_slot(&self, sender: SessionId) -> Option<usize> {
        let rank =
            |voice: &Voice| (voice.taken.is_none_or(|(last, _)| last != sender), voice.taken.is_some(), voice.spoke_at);
        (0..VOICE_SLOTS).filter(|slot| self.slots[*slot].holder.is_none()).min_by_key(|slot| rank(&self.slots[*slot]))
    }

    fn paused_slot(&self, now: Instant) -> Option<usize> {
        let (slot, voice) = self.slots.iter().enumerate().min_by_key(|(_, voice)| voice.spoke_at)?;
        voice.spoke_at.is_none_or(|at| now - at > PAUSE).then_some(slot)
    }

    fn quieter_slot(&self, sender: SessionId, now: Instant) -> Option<usize> {
        let amplitude = |session: SessionId| self.levels.get(&session).map_or(0.0, |level| level.amplitude(now));
        let settled = self.slots.iter().enumerate().filter_map(|(slot, voice)| {
            let (holder, _) = voice.taken.filter(|(_, at)| now - *at >= HOLD_MIN)?;
            Some((slot, amplitude(holder)))
        });

        let (slot, quietest) = settled.min_by(|one, other| one.1.total_cmp(&other.1))?;
        (amplitude(sender) >= LOUDER_BY * quietest).then_some(slot)
    }

    fn take(&mut self, sender: SessionId, sound: &Sound, now: Instant) -> Option<usize> {
        let index = match self.free_slot(sender) {
            None if sound.is_speech() => self.paused_slot(now).or_else(|| self.quieter_slot(sender, now)),
            free => free,
        }?;

        let voice = &mut self.slots[index];
        voice.holder = Some(sender);
        voice.taken = Some((sender, now));
        voice.spoke_at = None;
        voice.last = None;
        voice.slot.switch(sound.counters, RATE, sound.captured_at);
        Some(index)
    }

    /// Returns the slot of a packet, and the packet as receivers get it. `None` if others hold all slots.
    pub(crate) fn pass(&mut self, sender: SessionId, sound: Sound, now: Instant) -> Option<(usize, Sound)> {
        self.levels.entry(sender).or_default().hear(sound.level, now);

        let held = self.slots.iter().position(|voice| voice.holder == Some(sender));
        let index = held.or_else(|| self.take(sender, &sound, now))?;
        let voice = &mut self.slots[index];
        let counters = voice.slot.renumber(sound.counters, RATE, sound.captured_at)?;
        if sound.is_speech() {
            voice.spoke_at = Some(now);
        }
        // The copy in a slot's first packet would overlap the former voice.
        let last = voice.last.replace((counters.time, sound.opus.clone()));
        let earlier =
            last.map(|(time, opus)| sound.earlier.clone().unwrap_or((counters.time.wrapping_sub(time), opus)));
        Some((index, Sound { counters, earlier, ..sound }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sound(number: u32, level: i8) -> Sound {
        let counters = Counters { sequence: number.into(), time: 960 * number, ..Counters::default() };
        Sound { counters, opus: [number as u8].into(), earlier: None, level: Some(level), captured_at: Instant::now() }
    }

    #[test]
    fn a_speaker_takes_the_slot_of_the_quietest_person_but_interrupts_nobody() {
        let now = Instant::now();
        let mut voices = Voices::default();
        let mut pass = |person, level, after_ms| {
            voices.pass(SessionId(person), sound(1, level), now + Duration::from_millis(after_ms)).map(|(slot, _)| slot)
        };
        assert_eq!([pass(1, -20, 0), pass(2, -90, 0), pass(3, -20, 10), pass(4, -20, 20)], [0, 1, 2, 3].map(Some));
        assert_eq!([pass(5, -90, 30), pass(5, -20, 30), pass(6, -20, 40)], [None, Some(1), None]);
        assert_eq!(pass(6, -20, 600), Some(0));
    }

    #[test]
    fn a_person_who_unmutes_returns_to_the_same_slot() {
        let now = Instant::now();
        let mut voices = Voices::default();
        let mut speak_and_mute = |person| {
            let passed = voices.pass(SessionId(person), sound(1, -20), now);
            voices.release(SessionId(person));
            passed.expect("a slot").0
        };

        assert_eq!([speak_and_mute(1), speak_and_mute(2), speak_and_mute(2), speak_and_mute(1)], [0, 1, 1, 0]);
    }

    #[test]
    fn a_packet_repeats_the_one_before_it() {
        let now = Instant::now();
        let mut voices = Voices::default();
        let mut pass = |number| voices.pass(SessionId(1), sound(number, -20), now).expect("a slot").1;
        assert_eq!(pass(1).earlier, None);
        let second = Sound { opus: pass(2).packed(111), ..sound(0, 0) }.unpacked().expect("RED");
        assert_eq!((&*second.opus, second.earlier), (&[2][..], Some((960, [1].into()))));
    }
}
