//! The WebRTC connection of one person: which stream of the offer has which job, and the packets in our own types.

use crate::clock::{SenderClock, sender_time};
use crate::control::{Admission, OFFER_BYTES_MAX};
use crate::pairing::with_pairs;
use crate::signalling::{CAMERA_SLOTS, Notice, PageState, VOICE_SLOTS};
use crate::slot::{Counters, Slot};
use crate::video::{self, Fragment, Kind};
use crate::voices::{self, Sound};
use ring::rand::{SystemRandom, generate};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use str0m::bwe::{Bitrate, BweKind};
use str0m::change::SdpOffer;
use str0m::channel::{ChannelConfig, ChannelId};
use str0m::format::{Codec, PayloadParams};
use str0m::media::{KeyframeRequestKind, MediaAdded, MediaKind, Mid, Rid};
use str0m::net::{DatagramRecv, Protocol, Receive, TcpType, Transmit};
use str0m::rtp::{ExtensionValues, RtpPacket, RtpWrite, Ssrc, Vp8Descriptor};
use str0m::{Candidate, Event, IceCreds, Input, Output, Rtc, RtcConfig};

/// The microphone, the camera, the screen, their slots, and the data channel.
const STREAMS_MAX: usize = 3 + VOICE_SLOTS + 1 + CAMERA_SLOTS + 1;
/// For the data channel, in each direction.
const BUFFERED_BYTES_MAX: u32 = 64 << 10;
/// The library panics if it must send a packet of about 2,000 bytes.
pub(crate) const PAYLOAD_BYTES_MAX: usize = 1_300;
/// Enough for the slow screen and a voice. The library then probes for more.
const FIRST_ESTIMATE: u64 = 600_000;
/// As for video. A browser needs two reports of a voice before it aligns the camera.
const SOUND_REPORT_INTERVAL: Duration = Duration::from_secs(1);

/// Adds the codecs, the reports and the packet mode, which both ends of a test need.
pub(crate) fn with_codecs(config: RtcConfig) -> RtcConfig {
    let config = config.set_rtcp_report_interval_audio(SOUND_REPORT_INTERVAL);
    config.set_rtp_mode(true).clear_codecs().enable_opus(true, true).enable_vp8(true)
}

pub(crate) fn channel_config() -> ChannelConfig {
    ChannelConfig { negotiated: Some(0), ..ChannelConfig::default() }
}

pub(crate) enum Incoming {
    Sound(Sound),
    Picture(Fragment),
    PageState(PageState),
    /// The receiver cannot decode this picture slot.
    Damage(usize),
}

/// The streams in the order of the offer.
#[derive(Default)]
struct Streams {
    sent_pictures: Vec<Mid>,
    voice_slots: Vec<Mid>,
    /// The first one is for the screen.
    video_slots: Vec<Mid>,
    /// The slots that have had no packet yet, with the numbers that the answer gave them for media and for repairs.
    unused: Vec<(Mid, Ssrc, Option<Ssrc>)>,
}

const SENT_KINDS: [Kind; 2] = [Kind::Camera, Kind::Screen];

pub(crate) struct Peer {
    rtc: Rtc,
    channel: ChannelId,
    addresses: Vec<SocketAddr>,
    streams: Streams,
    clock: SenderClock,
    /// The cipher counts a stream's packets from 0, so a late joiner cannot get the numbers of the call.
    voices: [Slot; VOICE_SLOTS],
    opus: PayloadParams,
    vp8: Option<PayloadParams>,
    /// The rate of the link to the person, in bit/s.
    pub(crate) estimate: u64,
    /// The rate to fill with padding, and the rate to probe for.
    wanted_rates: (u64, u64),
    pub(crate) due: Instant,
}

fn candidates(address: SocketAddr) -> [Option<Candidate>; 2] {
    let tcp = Candidate::builder().tcp().host(address).tcptype(TcpType::Passive);
    [Candidate::builder().udp().host(address).build().ok(), tcp.build().ok()]
}

/// The offer without its addresses. The server learns them from packets that have the password.
fn parse(offer: &str) -> Result<SdpOffer, String> {
    if offer.len() > OFFER_BYTES_MAX || offer.lines().filter(|line| line.starts_with("m=")).count() > STREAMS_MAX {
        return Err(format!("it may have {STREAMS_MAX} streams and {OFFER_BYTES_MAX} bytes"));
    }
    let lines = offer.lines().filter(|line| !line.starts_with("a=candidate:")).flat_map(|line| [line, "\r\n"]);
    SdpOffer::from_sdp_string(&String::from_iter(lines)).map_err(|_| "it is not valid SDP".to_owned())
}

impl Peer {
    /// Also returns the answer. An error names the fault of the offer.
    pub(crate) fn accept(config: RtcConfig, admission: &Admission, now: Instant) -> Result<(Self, String), String> {
        let offer = parse(&admission.offer)?;
        let secret: [u8; 16] = generate(&SystemRandom::new()).map_err(|error| error.to_string())?.expose();
        let ufrag = format!("{:016x}", admission.session.0);
        let mut rtc = with_codecs(config)
            .set_ice_lite(true)
            .set_local_ice_credentials(IceCreds { ufrag, pass: format!("{:032x}", u128::from_le_bytes(secret)) })
            .enable_bwe(Some(Bitrate::bps(FIRST_ESTIMATE)))
            .set_sctp_max_buffered_amount(BUFFERED_BYTES_MAX as usize)
            .set_sctp_max_message_size(BUFFERED_BYTES_MAX)
            .build(now);
        for candidate in admission.addresses.iter().flat_map(|address| candidates(*address)).flatten() {
            rtc.add_local_candidate(candidate);
        }
        let answer = rtc.sdp_api().accept_offer(offer).map_err(|error| error.to_string())?;
        let channel = rtc.direct_api().create_data_channel(channel_config());
        let codec = |codec| rtc.codec_config().find(|known| known.spec().codec == codec).copied();
        let peer = Self {
            opus: codec(Codec::Opus).ok_or("it lacks the codec Opus")?,
            vp8: codec(Codec::Vp8),
            rtc,
            channel,
            addresses: admission.addresses.clone(),
            streams: Streams::default(),
            clock: SenderClock::new(now),
            voices: Default::default(),
            estimate: FIRST_ESTIMATE,
            wanted_rates: (0, 0),
            due: now,
        };
        // A silent microphone then sends 3 packets a second instead of 50.
        Ok((peer, with_pairs(&answer.to_sdp_string()).replace("useinbandfec=1", "useinbandfec=1;usedtx=1")))
    }

    /// An offer may have fewer than a page has.
    pub(crate) fn camera_slots(&self) -> usize {
        self.streams.video_slots.len().saturating_sub(1).min(CAMERA_SLOTS)
    }

    pub(crate) fn is_alive(&self) -> bool {
        self.rtc.is_alive()
    }

    /// Returns whether the packet belongs to this connection. The library drops media that has a wrong signature.
    pub(crate) fn receive(&mut self, (proto, source): (Protocol, SocketAddr), bytes: &[u8], now: Instant) -> bool {
        // Behind a NAT, a packet does not show which of the addresses the browser has used.
        let destination =
            self.addresses.iter().find(|own| own.is_ipv4() == source.is_ipv4()).or(self.addresses.first());
        let (Some(&destination), Ok(contents)) = (destination, DatagramRecv::try_from(bytes)) else { return false };
        let input = Input::Receive(now, Receive { proto, source, destination, contents });
        self.rtc.accepts(&input) && self.rtc.handle_input(input).is_ok()
    }

    pub(crate) fn advance(&mut self, now: Instant) {
        if self.rtc.handle_input(Input::Timeout(now)).is_err() {
            self.rtc.disconnect();
        }
    }

    /// Call it after `receive` and `advance` until it returns `None`.
    pub(crate) fn next(&mut self, send: &mut dyn FnMut(Transmit), now: Instant) -> Option<Incoming> {
        loop {
            match self.rtc.poll_output() {
                Ok(Output::Transmit(transmit)) => {
                    send(transmit);
                    self.advance(now); // The library's pacer releases only one packet for each timeout.
                }
                Ok(Output::Event(event)) => match self.read(event) {
                    None => {}
                    incoming => return incoming,
                },
                Ok(Output::Timeout(due)) => {
                    self.due = due;
                    return None;
                }
                Err(_) => self.rtc.disconnect(),
            }
        }
    }

    fn read(&mut self, event: Event) -> Option<Incoming> {
        match event {
            Event::RtpPacket(packet) => return self.read_packet(packet),
            Event::ChannelData(message) => return serde_json::from_slice(&message.data).ok().map(Incoming::PageState),
            Event::KeyframeRequest(request) => {
                return self.streams.video_slots.iter().position(|mid| *mid == request.mid).map(Incoming::Damage);
            }
            Event::MediaAdded(added) => self.add_stream(&added),
            Event::EgressBitrateEstimate(BweKind::Twcc { estimate, .. }) => self.estimate = estimate.as_u64(),
            _ => {}
        }
        None
    }

    fn add_stream(&mut self, MediaAdded { mid, kind, direction, .. }: &MediaAdded) {
        match (kind, direction.is_sending()) {
            (MediaKind::Audio, true) => self.streams.voice_slots.push(*mid),
            (MediaKind::Video, true) => self.streams.video_slots.push(*mid),
            (MediaKind::Video, false) => self.streams.sent_pictures.push(*mid),
            (MediaKind::Audio, false) => {}
        }
        // The library walks all its streams several times for each packet. It keeps one as the sender of its reports.
        let mut direct = self.rtc.direct_api();
        if self.streams.voice_slots.first() != Some(mid)
            && let Some((ssrc, rtx)) = direct.stream_tx_by_mid(*mid, None).map(|stream| (stream.ssrc(), stream.rtx()))
        {
            direct.remove_stream_tx(ssrc);
            self.streams.unused.push((*mid, ssrc, rtx));
        }
    }

    fn read_packet(&mut self, packet: RtpPacket) -> Option<Incoming> {
        if packet.payload.len() > PAYLOAD_BYTES_MAX {
            return None;
        }

        let is_red = self.opus.red() == Some(packet.header.payload_type);
        let is_sound = is_red || self.opus.pt() == packet.header.payload_type;
        let time = sender_time(&packet, if is_sound { voices::RATE } else { video::RATE });
        let RtpPacket { seq_no, header, payload, timestamp: arrival, .. } = packet;

        if is_sound {
            let captured_at = self.clock.captured_at(time, arrival);
            let counters = Counters { sequence: *seq_no, time: header.timestamp, ..Counters::default() };
            let sound =
                Sound { counters, opus: payload, earlier: None, level: header.ext_vals.audio_level, captured_at };
            return if is_red { sound.unpacked() } else { Some(sound) }.map(Incoming::Sound);
        }

        let (mid, rid) = self.rtc.direct_api().stream_rx(&header.ssrc).map(|stream| (stream.mid(), stream.rid()))?;
        Some(Incoming::Picture(Fragment {
            kind: *SENT_KINDS.get(self.streams.sent_pictures.iter().position(|known| *known == mid)?)?,
            rid,
            sequence: *seq_no,
            time: header.timestamp,
            ends_frame: header.marker,
            orientation: header.ext_vals.video_orientation,
            descriptor: Vp8Descriptor::parse(&payload).ok()?,
            captured_at: self.clock.captured_at(time, arrival),
            payload,
        }))
    }

    fn write(&mut self, mid: Option<Mid>, packet: RtpWrite, now: Instant) {
        let mut direct = self.rtc.direct_api();
        for (mid, ssrc, rtx) in self.streams.unused.extract_if(.., |(unused, ..)| Some(*unused) == mid) {
            direct.declare_stream_tx(ssrc, rtx, mid, None);
        }
        if let Some(stream) = mid.and_then(|mid| direct.stream_tx_by_mid(mid, None)) {
            stream.write_rtp(packet);
            self.due = now;
        }
    }

    pub(crate) fn send_sound(&mut self, slot: usize, sound: &Sound, now: Instant) {
        let Some(counters) = self.voices[slot].renumber(sound.counters, voices::RATE, sound.captured_at) else {
            return;
        };
        let (payload_type, payload) = match self.opus.red() {
            Some(red) => (red, sound.packed(*self.opus.pt())),
            None => (self.opus.pt(), sound.opus.clone()),
        };
        let packet = RtpWrite::new(payload_type, counters.sequence.into(), counters.time, sound.captured_at, payload);
        self.write(self.streams.voice_slots.get(slot).copied(), packet, now);
    }

    pub(crate) fn send_picture(&mut self, slot: usize, fragment: &Fragment, counters: Counters, now: Instant) {
        let Some(vp8) = self.vp8 else { return };
        let mut packet = RtpWrite::new(
            vp8.pt(),
            counters.sequence.into(),
            counters.time,
            fragment.captured_at,
            fragment.payload.clone(),
        )
        .marker(fragment.ends_frame)
        .ext_vals(ExtensionValues { video_orientation: fragment.orientation, ..ExtensionValues::default() })
        .nackable(true);
        if let Some(patch) = fragment.patch(counters) {
            packet = packet.vp8_patch(patch);
        }
        self.write(self.streams.video_slots.get(slot).copied(), packet, now);
    }

    pub(crate) fn ask_for_key_frame(&mut self, kind: Kind, rid: Option<Rid>, now: Instant) {
        let mid = SENT_KINDS.iter().zip(&self.streams.sent_pictures).find(|(known, _)| **known == kind);
        let mut direct = self.rtc.direct_api();
        if let Some(stream) = mid.and_then(|(_, mid)| direct.stream_rx_by_mid(*mid, rid)) {
            stream.request_keyframe(KeyframeRequestKind::Pli);
            self.due = now;
        }
    }

    /// The library probes the link up to this rate. Between probes, the estimate sinks to the rate that is sent.
    /// So padding, up to the estimate, stands in for a paused picture.
    pub(crate) fn want_rate(&mut self, rate: u64, has_pause: bool, now: Instant) {
        // A probe has at most twice this rate, and its result replaces the estimate. After a probe for a lone voice,
        // the best link would seem too weak for the first pictures.
        let rate = if rate == 0 { 0 } else { rate.max(FIRST_ESTIMATE) };
        let padded = if has_pause { rate } else { 0 };

        if std::mem::replace(&mut self.wanted_rates, (padded, rate)) != (padded, rate) {
            self.rtc.bwe().set_bitrate(Bitrate::bps(padded), Bitrate::bps(rate));
            self.due = now;
        }
    }

    /// False if the channel is not open, or full.
    pub(crate) fn notify(&mut self, notice: &Notice, now: Instant) -> bool {
        self.due = now;
        let json = serde_json::to_vec(notice).expect("a notice has JSON");
        self.rtc.channel(self.channel).is_some_and(|mut channel| channel.write(false, &json).unwrap_or(false))
    }
}
