//! A client without a browser, for tests and benchmarks. It has no I/O, and sends marked bytes instead of real media.

use crate::clock::sender_time;
use crate::peer::{channel_config, with_codecs};
use crate::signalling::{CAMERA_SLOTS, LAYER_NAMES, Notice, PageState, VOICE_SLOTS};
use crate::{crypto, video, voices};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use str0m::change::{SdpAnswer, SdpPendingOffer};
use str0m::channel::ChannelId;
use str0m::format::Codec;
use str0m::media::{Direction, MediaKind, Mid, Rid, Simulcast, SimulcastLayer};
use str0m::net::{Protocol, Receive};
use str0m::rtp::{ExtensionValues, RedDecoder, RtpPacket, RtpWrite};
use str0m::{Candidate, Event, Input, Output, Rtc};

const SOUND_INTERVAL: Duration = Duration::from_millis(20);
const SOUND_BYTES: usize = 80;
const FRAME_INTERVAL: Duration = Duration::from_millis(100);
const FRAGMENT_BYTES: usize = 1_000;
/// The packets in one frame of each layer. They give about the rates of a page.
const CAMERA_FRAGMENTS: [usize; 3] = [1, 4, 12];
const SCREEN_FRAGMENTS: [usize; 2] = [2, 12];

/// The stream of a packet, and its time as a browser would find it.
#[derive(Clone, Copy, Debug)]
pub struct Timing {
    pub mid: Mid,
    /// Its time by the server's reports, minus the time of capture that the sender has written into it.
    pub offset_s: f64,
}

/// The packets that have arrived, by the mark of their sender.
#[derive(Clone, Debug, Default)]
pub struct Received {
    pub sounds: BTreeMap<u8, usize>,
    /// By mark, whether it is the screen, and layer.
    pub fragments: BTreeMap<(u8, bool, u8), usize>,
    /// Of the last packet, as the next one.
    pub sound_timings: BTreeMap<u8, Timing>,
    pub video_timings: BTreeMap<u8, Timing>,
    /// Of any kind, also those without media.
    pub datagrams: usize,
    /// Without beats.
    pub notices: Vec<Notice>,
}

struct Layer {
    mid: Mid,
    rid: Option<Rid>,
    number: usize,
    is_screen: bool,
    sequence: u64,
    needs_key_frame: bool,
}

impl Layer {
    fn new(mid: Mid, rid: Option<Rid>, number: usize, is_screen: bool) -> Self {
        Self { mid, rid, number, is_screen, sequence: 0, needs_key_frame: true }
    }
}

pub struct Client {
    rtc: Rtc,
    own: SocketAddr,
    mark: u8,
    pending: Option<SdpPendingOffer>,
    channel: ChannelId,
    microphone: Mid,
    layers: Vec<Layer>,
    /// Sounds and frames so far, and the time of the first.
    made: (u32, u32, Instant),
    next_sound_at: Instant,
    sent_state: Option<PageState>,
    pub level_db: i8,
    /// The true length of a packet of 20 ms. The clock of a real microphone drifts.
    pub sound_interval: Duration,
    /// The time between the capture of a frame and its packets.
    pub video_delay: Duration,
    pub page_state: PageState,
    /// With true, the client sends its sound although its page's state says that the microphone is off.
    pub ignores_mute: bool,
    pub received: Received,
    pub outgoing: Vec<(SocketAddr, Vec<u8>)>,
}

impl Client {
    /// Has the streams of a page. Also returns the offer.
    pub fn new(own: SocketAddr, mark: u8, now: Instant) -> (Self, String) {
        let mut rtc = with_codecs(crypto::config().expect("a certificate")).build(now);
        rtc.add_local_candidate(Candidate::host(own, "udp").expect("an address"));

        let mut changes = rtc.sdp_api();
        let microphone = changes.add_media(MediaKind::Audio, Direction::SendOnly, None, None, None);
        let mut layers = Vec::new();
        for (is_screen, count) in [(false, CAMERA_FRAGMENTS.len()), (true, SCREEN_FRAGMENTS.len())] {
            let mut simulcast = Simulcast::new();
            LAYER_NAMES[..count].iter().for_each(|name| simulcast.add_send_layer(SimulcastLayer::new(name)));
            let mid = changes.add_media(MediaKind::Video, Direction::SendOnly, None, None, Some(simulcast));
            let layer = |number: usize| Layer::new(mid, Some(LAYER_NAMES[number].into()), number, is_screen);
            layers.extend((0..count).map(layer));
        }
        for kind in [[MediaKind::Audio; VOICE_SLOTS].as_slice(), &[MediaKind::Video; 1 + CAMERA_SLOTS]].concat() {
            changes.add_media(kind, Direction::RecvOnly, None, None, None);
        }
        let channel = changes.add_channel_with_config(channel_config());
        let (offer, pending) = changes.apply().expect("changes");

        let client = Self {
            rtc,
            own,
            mark,
            pending: Some(pending),
            channel,
            microphone,
            layers,
            made: (0, 0, now),
            next_sound_at: now,
            sent_state: None,
            level_db: -20,
            sound_interval: SOUND_INTERVAL,
            video_delay: Duration::ZERO,
            page_state: PageState::default(),
            ignores_mute: false,
            received: Received::default(),
            outgoing: Vec::new(),
        };
        (client, offer.to_sdp_string())
    }

    pub fn accept(&mut self, answer: &str) {
        let answer = SdpAnswer::from_sdp_string(answer).expect("SDP");
        self.rtc.sdp_api().accept_answer(self.pending.take().expect("one answer"), answer).expect("it fits the offer");
    }

    pub fn receive(&mut self, source: SocketAddr, bytes: &[u8], now: Instant) {
        self.received.datagrams += 1;
        let packet = Receive::new(Protocol::Udp, source, self.own, bytes).expect("a packet of WebRTC");
        self.rtc.handle_input(Input::Receive(now, packet)).expect("a valid packet");
        self.drain();
    }

    /// Call it every few milliseconds.
    pub fn advance(&mut self, now: Instant) {
        if self.sent_state != Some(self.page_state) {
            let json = serde_json::to_vec(&self.page_state).expect("JSON");
            let is_sent = self.rtc.channel(self.channel).is_some_and(|mut open| open.write(false, &json).is_ok());
            self.sent_state = is_sent.then_some(self.page_state);
        }
        while self.next_sound_at <= now {
            self.made.0 += 1;
            self.speak(self.next_sound_at);
            self.next_sound_at += self.sound_interval;
        }
        while self.made.2 + FRAME_INTERVAL * self.made.1 + self.video_delay <= now {
            let captured_at = self.made.2 + FRAME_INTERVAL * self.made.1;
            self.made.1 += 1;
            self.film(captured_at);
        }
        self.rtc.handle_input(Input::Timeout(now)).expect("the connection works");
        self.drain();
    }

    fn stamp(&self, captured_at: Instant) -> [u8; 8] {
        (captured_at - self.made.2).as_secs_f64().to_le_bytes()
    }

    fn speak(&mut self, captured_at: Instant) {
        let opus = self.rtc.codec_config().find(|codec| codec.spec().codec == Codec::Opus).expect("Opus").pt();
        let level =
            ExtensionValues { audio_level: Some(self.level_db), voice_activity: Some(true), ..Default::default() };
        let count = self.made.0;
        let mut payload = [self.mark; SOUND_BYTES];
        payload[1..9].copy_from_slice(&self.stamp(captured_at));
        let packet = RtpWrite::new(opus, u64::from(count).into(), count.wrapping_mul(960), captured_at, payload);
        if self.sent_state.is_some_and(|sent_state| sent_state.microphone || self.ignores_mute) {
            self.rtc
                .direct_api()
                .stream_tx_by_mid(self.microphone, None)
                .expect("a stream")
                .write_rtp(packet.ext_vals(level));
        }
    }

    fn film(&mut self, captured_at: Instant) {
        let stamp = self.stamp(captured_at);
        let vp8 = self.rtc.codec_config().find(|codec| codec.spec().codec == Codec::Vp8).expect("VP8").pt();
        let PageState { camera, screen, .. } = self.sent_state.unwrap_or_default();
        let [high, low] = (self.made.1 as u16 | 0x8000).to_be_bytes();
        let mut direct = self.rtc.direct_api();
        for layer in self.layers.iter_mut().filter(|layer| if layer.is_screen { screen } else { camera }) {
            let count = if layer.is_screen { SCREEN_FRAGMENTS[layer.number] } else { CAMERA_FRAGMENTS[layer.number] };
            let is_delta = u8::from(!std::mem::take(&mut layer.needs_key_frame));
            let stream = direct.stream_tx_by_mid(layer.mid, layer.rid).expect("a layer");
            for index in 0..count {
                let start = if index == 0 { 0x90 } else { 0x80 };
                let mut payload =
                    vec![start, 0x80, high, low, is_delta, self.mark, layer.is_screen.into(), layer.number as u8];
                payload.extend(stamp);
                payload.resize(FRAGMENT_BYTES, 0);
                layer.sequence += 1;
                let packet =
                    RtpWrite::new(vp8, layer.sequence.into(), self.made.1.wrapping_mul(9_000), captured_at, payload);
                stream.write_rtp(packet.marker(index + 1 == count).nackable(true));
            }
        }
    }

    fn drain(&mut self) {
        loop {
            match self.rtc.poll_output().expect("the connection works") {
                Output::Timeout(_) => return,
                Output::Transmit(packet) => self.outgoing.push((packet.destination, packet.contents.into())),
                Output::Event(Event::RtpPacket(packet)) => self.count(&packet),
                Output::Event(Event::ChannelData(message)) => {
                    let notice = serde_json::from_slice(&message.data).expect("a notice");
                    self.received.notices.extend((notice != Notice::Beat).then_some(notice));
                }
                Output::Event(Event::KeyframeRequest(request)) => {
                    let is_meant = |layer: &&mut Layer| (layer.mid, layer.rid) == (request.mid, request.rid);
                    self.layers.iter_mut().filter(is_meant).for_each(|layer| layer.needs_key_frame = true);
                }
                Output::Event(_) => {}
            }
        }
    }

    fn count(&mut self, packet: &RtpPacket) {
        let payload = &*packet.payload;
        if let (FRAGMENT_BYTES, [_, _, _, _, _, mark, is_screen, layer, stamp @ ..]) = (payload.len(), payload) {
            *self.received.fragments.entry((*mark, *is_screen == 1, *layer)).or_default() += 1;
            if let Some(timing) = self.timing(packet, video::RATE, stamp) {
                self.received.video_timings.insert(*mark, timing);
            }
        } else if let Ok(blocks) = RedDecoder::decode(payload)
            && let Some((mark, stamp)) = blocks.last().and_then(|block| block.payload.split_first())
        {
            *self.received.sounds.entry(*mark).or_default() += 1;
            if let Some(timing) = self.timing(packet, voices::RATE, stamp) {
                self.received.sound_timings.insert(*mark, timing);
            }
        }
    }

    fn timing(&mut self, packet: &RtpPacket, rate: u32, stamp: &[u8]) -> Option<Timing> {
        let mid = self.rtc.direct_api().stream_rx(&packet.header.ssrc)?.mid();
        let captured_s = f64::from_le_bytes(*stamp.first_chunk::<8>()?);
        Some(Timing { mid, offset_s: sender_time(packet, rate)? - captured_s })
    }
}
