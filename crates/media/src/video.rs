//! The layers of a camera or a screen as they arrive, and a receiver's slot for one of them.

use crate::control::SessionId;
use crate::signalling::LAYER_NAMES;
use crate::slot::{Counters, Slot};
use std::sync::Arc;
use std::time::{Duration, Instant};
use str0m::media::Rid;
use str0m::rtp::{VideoOrientation, Vp8Descriptor, Vp8Patch};

pub(crate) const RATE: u32 = 90_000;
/// The least time between two requests for a key frame of one layer, if a slot waits for it.
const SWITCH_PAUSE: Duration = Duration::from_millis(500);
/// The least time between two such requests after packet loss. A key frame costs all receivers of the layer bandwidth.
const REPAIR_PAUSE: Duration = Duration::from_secs(2);
const MEASURED_FOR: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Camera,
    Screen,
}

impl Kind {
    /// The limits that the web app gives its layers, in bit/s. A still picture can move at any moment.
    fn rates(self) -> [u64; 3] {
        match self {
            Self::Camera => [120_000, 400_000, 1_200_000],
            Self::Screen => [200_000, 1_200_000, 1_200_000],
        }
    }

    /// A sender with a weak link stops its larger layers. A still screen sends a frame each second.
    fn silence_max(self) -> Duration {
        Duration::from_millis(if self == Self::Camera { 1_000 } else { 3_000 })
    }
}

/// One layer of one person's picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Feed {
    pub(crate) sender: SessionId,
    pub(crate) layer: usize,
}

/// One packet of VP8.
pub(crate) struct Fragment {
    pub(crate) kind: Kind,
    pub(crate) rid: Option<Rid>,
    pub(crate) sequence: u64,
    pub(crate) time: u32,
    pub(crate) captured_at: Instant,
    pub(crate) ends_frame: bool,
    pub(crate) orientation: Option<VideoOrientation>,
    pub(crate) descriptor: Vp8Descriptor,
    pub(crate) payload: Arc<[u8]>,
}

impl Fragment {
    /// A picture without layers counts as the smallest one.
    pub(crate) fn layer(&self) -> usize {
        self.rid.and_then(|rid| LAYER_NAMES.iter().position(|name| **name == *rid)).unwrap_or_default()
    }

    fn starts_key_frame(&self) -> bool {
        self.descriptor.starts_keyframe(&self.payload)
    }

    fn counters(&self) -> Counters {
        Counters {
            sequence: self.sequence,
            time: self.time,
            picture: self.descriptor.picture_id().unwrap_or_default(),
            base_picture: self.descriptor.tl0_pic_idx().unwrap_or_default(),
        }
    }

    /// `None` if the sender's descriptor has no space for the counters. Browsers leave some.
    pub(crate) fn patch(&self, counters: Counters) -> Option<Vp8Patch> {
        let patch = self.descriptor.patch().picture_id(counters.picture);
        let has_base = self.descriptor.tl0_pic_idx().is_some();
        if has_base { patch.tl0_pic_idx(counters.base_picture) } else { patch }.build().ok()
    }
}

#[derive(Debug)]
struct Layer {
    rid: Option<Rid>,
    seen_at: Instant,
    /// The bits since this time.
    counted: (u64, Instant),
    rate: u64,
    is_awaited: bool,
    is_damaged: bool,
    asked_at: Option<Instant>,
}

/// A camera or a screen.
#[derive(Debug, Default)]
pub(crate) struct Source([Option<Layer>; 3]);

impl Source {
    pub(crate) fn count(&mut self, fragment: &Fragment, now: Instant) {
        let layer = self.0[fragment.layer()].get_or_insert(Layer {
            rid: fragment.rid,
            seen_at: now,
            counted: (0, now),
            rate: 0,
            is_awaited: false,
            is_damaged: false,
            asked_at: None,
        });
        let (bits, since) = &mut layer.counted;
        *bits += 8 * fragment.payload.len() as u64;
        if now - *since >= MEASURED_FOR {
            layer.rate = *bits * 1_000 / (now - *since).as_millis() as u64;
            layer.counted = (0, now);
        }
        layer.seen_at = now;
        if fragment.starts_key_frame() {
            layer.is_awaited = false;
            layer.is_damaged = false;
        }
    }

    /// The number and the rate of each layer that still arrives.
    pub(crate) fn layers(&self, kind: Kind, now: Instant) -> Vec<(usize, u64)> {
        let known = || self.0.iter().enumerate().filter_map(|(number, layer)| Some((number, layer.as_ref()?)));
        // A screen that stands still may send nothing at all, and still answers a request for a key frame.
        let newest =
            if kind == Kind::Screen { known().map(|(_, layer)| layer.seen_at).max().unwrap_or(now) } else { now };
        let arriving = known().filter(|(_, layer)| newest - layer.seen_at < kind.silence_max());
        arriving.map(|(number, layer)| (number, layer.rate.max(kind.rates()[number]))).collect()
    }

    pub(crate) fn await_key_frame(&mut self, layer: usize) {
        self.0[layer].iter_mut().for_each(|layer| layer.is_awaited = true);
    }

    pub(crate) fn report_damage(&mut self, layer: usize) {
        self.0[layer].iter_mut().for_each(|layer| layer.is_damaged = true);
    }

    /// The layers for which the sender is to be asked for a key frame now.
    pub(crate) fn due_requests(&mut self, now: Instant) -> Vec<Option<Rid>> {
        let ask = |layer: &mut Layer| {
            let pause = layer.is_awaited.then_some(SWITCH_PAUSE).or(layer.is_damaged.then_some(REPAIR_PAUSE))?;
            layer.asked_at.is_none_or(|at| now - at >= pause).then(|| {
                layer.asked_at = Some(now);
                layer.is_awaited = false;
                layer.is_damaged = false;
                layer.rid
            })
        };
        self.0.iter_mut().flatten().filter_map(ask).collect()
    }
}

/// The slot of one receiver for one picture.
#[derive(Debug, Default)]
pub(crate) struct VideoSlot {
    wanted: Option<Feed>,
    /// The feed that is being forwarded. It continues until `wanted` has a key frame.
    flowing: Option<Feed>,
    slot: Slot,
}

impl VideoSlot {
    pub(crate) fn wanted(&self) -> Option<Feed> {
        self.wanted
    }

    pub(crate) fn flowing(&self) -> Option<Feed> {
        self.flowing
    }

    pub(crate) fn want(&mut self, wanted: Option<Feed>) {
        self.wanted = wanted;
        // A link that needs a smaller layer cannot carry the larger one meanwhile.
        self.flowing.take_if(|old| wanted.is_none_or(|new| new.sender != old.sender || new.layer < old.layer));
    }

    /// The counters for the receiver, if the slot carries this packet.
    pub(crate) fn pass(&mut self, feed: Feed, fragment: &Fragment) -> Option<Counters> {
        if self.wanted == Some(feed) && self.flowing != self.wanted && fragment.starts_key_frame() {
            self.flowing = self.wanted;
            self.slot.switch(fragment.counters(), RATE, fragment.captured_at);
        }
        if self.flowing != Some(feed) {
            return None;
        }

        self.slot.renumber(fragment.counters(), RATE, fragment.captured_at)
    }
}
