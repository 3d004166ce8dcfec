//! Fuzzes the media process, without its sockets. The input is an SDP offer, a zero byte, and a packet.
//!
//! Each offer gets one answer. A packet without the password gets none. A session without packets ends.

#![no_main]

#[allow(dead_code)]
#[path = "../../../crates/media/src"]
mod media {
    pub mod budget;
    pub mod call;
    pub mod cameras;
    pub mod clock;
    pub mod control;
    pub mod crypto;
    pub mod loudness;
    pub mod member;
    pub mod pairing;
    pub mod peer;
    pub mod server;
    pub mod signalling;
    pub mod slot;
    pub mod video;
    pub mod voices;
}

use control::{Admission, CallKey, Instruction, Report, SessionId};
use libfuzzer_sys::fuzz_target;
use lockstep_fuzz::child;
use media::{
    budget, call, cameras, clock, control, crypto, loudness, member, pairing, peer, server, signalling, slot, video,
    voices,
};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use str0m::net::Protocol;

fn check_session(offer: String, packet: &[u8]) {
    let now = Instant::now();
    let mut server = server::Server::new(now).expect("a server");
    let addresses = vec![SocketAddr::from(([198, 51, 100, 1], 8_443))];
    let admission = Admission { session: SessionId(1), call: CallKey(1), user: "ada".to_owned(), offer, addresses };
    server.execute(Instruction::Admit(admission), now);
    let [Report::Answer(SessionId(1), answer)] = &server.outbox.reports[..] else { panic!("one answer") };
    let is_admitted = answer.is_ok();

    let link = (Protocol::Udp, SocketAddr::from(([192, 0, 2, 1], 5_000)));
    server.advance(now);
    server.receive(link, None, packet, now);
    server.advance(now + Duration::from_secs(1));
    assert!(!server.knows(link) && server.outbox.packets.is_empty());

    server.advance(now + Duration::from_secs(60));
    assert_eq!(server.outbox.reports.iter().any(|report| matches!(report, Report::Left { .. })), is_admitted);
}

/// The packet as decrypted sound with redundancy. A receiver gets the same sound.
fn check_sound(packet: &[u8]) {
    let sound = |opus| voices::Sound {
        counters: slot::Counters::default(),
        opus,
        earlier: None,
        level: None,
        captured_at: Instant::now(),
    };
    let Some(sent) = sound(packet.into()).unpacked() else { return };
    assert_eq!(sound(sent.packed(111)).unpacked().map(|received| received.opus), Some(sent.opus));
}

fuzz_target!(init: child::raise_boundary(), |data: &[u8]| {
    let mut parts = data.splitn(2, |byte| *byte == 0);
    let [offer, packet] = std::array::from_fn(|_| parts.next().unwrap_or_default());
    child::run(|| check_session(String::from_utf8_lossy(offer).into_owned(), packet));
    child::run(|| check_sound(packet));
});
