//! One person in a call: their page's state, their sources and their slots.

use crate::budget::{self, Offer};
use crate::cameras;
use crate::control::SessionId;
use crate::peer::Peer;
use crate::signalling::{CAMERA_SLOTS, Notice, PageState, Person, View};
use crate::video::{Feed, Fragment, Kind, Source, VideoSlot};
use crate::voices::{PAUSE, Sound};
use std::time::{Duration, Instant};

/// A page answers each beat, so it is never silent for long.
const BEAT: Duration = Duration::from_millis(250);
const REACHABLE_FOR: Duration = Duration::from_millis(1_500);
/// A page sends at most a third of these. More would harm the receivers.
const SOUND_BYTES_A_SECOND_MAX: usize = 40_000;
const PICTURE_BYTES_A_SECOND_MAX: usize = 1_500_000;
/// The headers of a packet, from IP to SRTP.
const OVERHEAD_BYTES: usize = 70;
/// The share of a link's estimate that media may use, in percent. The rest is for headers and repeated packets.
const USABLE: u64 = 90;
/// An estimate often dips for a moment. People hear only of a shortage that lasts this long.
const SHORTAGE_MIN: Duration = Duration::from_secs(3);

/// The bytes of the current second.
#[derive(Default)]
struct Allowance(Option<(Instant, usize)>);

impl Allowance {
    fn admits(&mut self, bytes: usize, bytes_max: usize, now: Instant) -> bool {
        self.0.take_if(|(since, _)| now - *since >= Duration::from_secs(1));
        let (_, used) = self.0.get_or_insert((now, 0));
        *used += bytes + OVERHEAD_BYTES;
        *used <= bytes_max
    }
}

/// A picture of the call, as all receivers may get it.
pub(crate) struct Picture {
    pub(crate) sender: SessionId,
    pub(crate) kind: Kind,
    pub(crate) layers: Vec<(usize, u64)>,
}

pub(crate) struct Member {
    pub(crate) user: String,
    pub(crate) peer: Peer,
    /// `None` until the web app has sent its first message.
    pub(crate) page_state: Option<PageState>,
    admitted_at: Instant,
    pub(crate) heard_at: Instant,
    pub(crate) spoke_at: Option<Instant>,
    /// The last value of `is_reachable` that the gateway has got.
    pub(crate) was_reachable: bool,
    /// The screen, and then the cameras.
    pub(crate) slots: [VideoSlot; 1 + CAMERA_SLOTS],
    /// Since when pictures are left out for the sake of the sound.
    short_since: Option<Instant>,
    camera: Source,
    screen: Source,
    sound_allowance: Allowance,
    picture_allowance: Allowance,
    /// The last notice of each kind.
    last_sent: [Option<Notice>; 3],
    notified_at: Instant,
}

/// The kind of picture that a slot carries.
pub(crate) fn kind_of(slot: usize) -> Kind {
    if slot == 0 { Kind::Screen } else { Kind::Camera }
}

impl Member {
    pub(crate) fn new(user: String, peer: Peer, now: Instant) -> Self {
        Self {
            user,
            peer,
            page_state: None,
            admitted_at: now,
            heard_at: now,
            spoke_at: None,
            was_reachable: false,
            slots: Default::default(),
            short_since: None,
            camera: Source::default(),
            screen: Source::default(),
            sound_allowance: Allowance::default(),
            picture_allowance: Allowance::default(),
            last_sent: Default::default(),
            notified_at: now,
        }
    }

    pub(crate) fn page_state(&self) -> PageState {
        self.page_state.unwrap_or_default()
    }

    /// Only such a member gets media. So nobody listens without being on the list of people.
    pub(crate) fn is_reachable(&self, now: Instant) -> bool {
        self.page_state.is_some() && now - self.heard_at < REACHABLE_FOR
    }

    /// A connection without a state of its page shows nowhere, so its packets must not keep it alive.
    pub(crate) fn absence(&self, now: Instant) -> Duration {
        now - if self.page_state.is_some() { self.heard_at } else { self.admitted_at }
    }

    pub(crate) fn is_lost(&self, now: Instant) -> bool {
        self.page_state.is_some() && !self.is_reachable(now)
    }

    pub(crate) fn is_speaking(&self, now: Instant) -> bool {
        self.page_state().microphone && self.spoke_at.is_some_and(|at| now - at < PAUSE)
    }

    pub(crate) fn has_paused(&self, now: Instant) -> bool {
        self.short_since.is_some_and(|since| now - since >= SHORTAGE_MIN)
    }

    pub(crate) fn person(&self, now: Instant) -> Option<Person> {
        let PageState { microphone, camera, .. } = self.page_state?;
        let weak = self.has_paused(now) || !self.is_reachable(now);
        Some(Person { user: self.user.clone(), microphone, camera, weak })
    }

    pub(crate) fn source(&mut self, kind: Kind) -> &mut Source {
        if kind == Kind::Camera { &mut self.camera } else { &mut self.screen }
    }

    /// Whether this packet of the member may be forwarded.
    pub(crate) fn admits_sound(&mut self, sound: &Sound, now: Instant) -> bool {
        let bytes = sound.opus.len() + sound.earlier.as_ref().map_or(0, |(_, opus)| opus.len());
        let is_admitted =
            self.page_state().microphone && self.sound_allowance.admits(bytes, SOUND_BYTES_A_SECOND_MAX, now);
        if is_admitted && sound.is_speech() {
            self.spoke_at = Some(now);
        }
        is_admitted
    }

    pub(crate) fn admits_picture(&mut self, fragment: &Fragment, now: Instant) -> bool {
        self.source(fragment.kind).count(fragment, now);
        let is_on = if fragment.kind == Kind::Camera { self.page_state().camera } else { self.page_state().screen };
        is_on && self.picture_allowance.admits(fragment.payload.len(), PICTURE_BYTES_A_SECOND_MAX, now)
    }

    pub(crate) fn forward(&mut self, feed: Feed, fragment: &Fragment, now: Instant) {
        for (index, slot) in self.slots.iter_mut().enumerate().filter(|(index, _)| kind_of(*index) == fragment.kind) {
            if let Some(counters) = slot.pass(feed, fragment) {
                self.peer.send_picture(index, fragment, counters, now);
            }
        }
    }

    fn slot_of(&self, Picture { sender, kind, .. }: &Picture) -> Option<usize> {
        let has_it = |slot: &VideoSlot| slot.wanted().is_some_and(|feed| feed.sender == *sender);
        (0..self.slots.len()).find(|index| kind_of(*index) == *kind && has_it(&self.slots[*index]))
    }

    fn offer(&self, picture: &Picture) -> Offer {
        let layer_max = match (picture.kind, self.page_state().view) {
            (Kind::Screen, _) | (Kind::Camera, View::Large) => 2,
            (Kind::Camera, View::Medium) => 1,
            (Kind::Camera, View::Small | View::None) => 0,
        };
        let count = picture.layers.iter().filter(|(layer, _)| *layer <= layer_max).count().max(1);
        Offer {
            is_screen: picture.kind == Kind::Screen,
            layers: picture.layers.iter().take(count).copied().collect(),
            current: self.slot_of(picture).and_then(|slot| Some(self.slots[slot].wanted()?.layer)),
        }
    }

    /// Fills the slots from `pictures`, which has the most important one first. `voices` has the holder of each voice.
    pub(crate) fn choose(
        &mut self,
        pictures: &[&Picture],
        voices: &[Option<SessionId>],
        voices_rate: u64,
        now: Instant,
    ) {
        let is_looking = self.is_reachable(now) && self.page_state().view != View::None;
        let screens = pictures.iter().filter(|picture| picture.kind == Kind::Screen).count();
        let pictures = &pictures[..pictures.len().min(if is_looking { screens + CAMERA_SLOTS } else { 0 })];
        let offers = Vec::from_iter(pictures.iter().map(|picture| self.offer(picture)));
        let layers = budget::divide((self.peer.estimate * USABLE / 100).saturating_sub(voices_rate), &offers);
        let wanted_rate = voices_rate + offers.iter().map(Offer::rate_max).sum::<u64>();
        self.short_since = layers.contains(&None).then_some(self.short_since.unwrap_or(now));
        self.peer.want_rate(wanted_rate * 100 / USABLE, self.short_since.is_some(), now);

        let chosen = |kind: Kind| -> Vec<Feed> {
            let of_kind = pictures.iter().zip(&layers).filter(|(picture, _)| picture.kind == kind);
            of_kind.filter_map(|(picture, layer)| layer.map(|layer| Feed { sender: picture.sender, layer })).collect()
        };
        self.slots[0].want(chosen(Kind::Screen).pop());
        self.place_cameras(&chosen(Kind::Camera), voices);
    }

    fn place_cameras(&mut self, chosen: &[Feed], voices: &[Option<SessionId>]) {
        let slots = &mut self.slots[1..][..self.peer.camera_slots()];
        let wanted = Vec::from_iter(slots.iter().map(VideoSlot::wanted));
        let flowing = Vec::from_iter(slots.iter().map(VideoSlot::flowing));

        for (slot, feed) in slots.iter_mut().zip(cameras::place(chosen, voices, &wanted, &flowing)) {
            slot.want(feed);
        }
    }

    pub(crate) fn ask_for_key_frames(&mut self, now: Instant) {
        for kind in [Kind::Camera, Kind::Screen] {
            for rid in self.source(kind).due_requests(now) {
                self.peer.ask_for_key_frame(kind, rid, now);
            }
        }
    }

    /// Sends the notices that have changed, or else a beat.
    pub(crate) fn notify(&mut self, notices: [&Notice; 3], now: Instant) {
        for (notice, last_sent) in notices.into_iter().zip(&mut self.last_sent) {
            if last_sent.as_ref() != Some(notice) && self.peer.notify(notice, now) {
                *last_sent = Some(notice.clone());
                self.notified_at = now;
            }
        }
        if now - self.notified_at >= BEAT {
            self.peer.notify(&Notice::Beat, now);
            self.notified_at = now;
        }
    }
}
