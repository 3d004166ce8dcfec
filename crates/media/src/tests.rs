//! Calls between clients and a server, in simulated time and over simulated links.

mod video;

use crate::client::{Client, Received};
use crate::control::{Admission, CallKey, Instruction, Report, SessionId};
use crate::peer::Incoming;
use crate::server::Server;
use crate::signalling::{Ending, Notice, PageState, View};
use crate::slot::Counters;
use crate::voices::Sound;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::SocketAddr;
use std::time::{Duration, Instant};
use str0m::net::Protocol;

const STEP: Duration = Duration::from_millis(2);
const DELAY: Duration = Duration::from_millis(10);
/// A router drops a packet that would wait longer.
const QUEUE_MAX: Duration = Duration::from_millis(200);
const SPEAKS: PageState =
    PageState { microphone: true, camera: false, screen: false, view: View::Large, hang_up: false };
const LISTENS: PageState = PageState { microphone: false, ..SPEAKS };

fn address(mark: u8) -> SocketAddr {
    ([192, 0, 2, mark], 5_000).into()
}

fn server_address() -> SocketAddr {
    ([198, 51, 100, 1], 8_443).into()
}

/// A client, and its link from the server.
struct Guest {
    client: Client,
    answer: String,
    /// Replaces the server's estimate of the link.
    estimate: Option<u64>,
    /// In bit/s.
    rate: u64,
    /// Whether its packets reach the server.
    is_heard: bool,
    free_at: Instant,
    travelling: VecDeque<(Instant, Vec<u8>)>,
}

struct Scene {
    now: Instant,
    server: Server,
    /// A guest's index is also its mark and its session id.
    guests: Vec<Guest>,
}

impl Scene {
    fn with(all: &[PageState]) -> Self {
        let now = Instant::now();
        let mut call = Self { now, server: Server::new(now).expect("a server"), guests: Vec::new() };
        all.iter().for_each(|page_state| call.join(1, *page_state));
        call.run(1_000);
        call
    }

    fn offer(&mut self, call: u64, offer: String) -> Result<String, String> {
        let session = SessionId(self.guests.len() as u64);
        let user = format!("user{}", session.0);
        let admission = Admission { session, call: CallKey(call), user, offer, addresses: vec![server_address()] };
        self.server.execute(Instruction::Admit(admission), self.now);
        let Some(Report::Answer(_, answer)) = self.server.outbox.reports.pop() else { panic!("no answer") };
        answer
    }

    fn join(&mut self, call: u64, page_state: PageState) {
        let mark = self.guests.len() as u8;
        let (mut client, offer) = Client::new(address(mark), mark, self.now);
        let answer = self.offer(call, offer).expect("a valid offer");
        client.accept(&answer);
        client.page_state = page_state;
        self.guests.push(Guest {
            client,
            answer,
            estimate: None,
            rate: 50_000_000,
            is_heard: true,
            free_at: self.now,
            travelling: VecDeque::new(),
        });
    }

    fn step(&mut self) {
        self.now += STEP;
        let now = self.now;
        for (mark, guest) in self.guests.iter_mut().enumerate() {
            while let Some((_, bytes)) = guest.travelling.pop_front_if(|(at, _)| *at <= now) {
                guest.client.receive(server_address(), &bytes, now);
            }
            guest.client.advance(now);
            for (_, bytes) in guest.client.outgoing.drain(..) {
                if guest.is_heard {
                    self.server.receive((Protocol::Udp, address(mark as u8)), None, &bytes, now);
                }
            }
            if let Some(estimate) = guest.estimate {
                let member = self.server.call(CallKey(1)).members.get_mut(&SessionId(mark as u64));
                member.expect("a member").peer.estimate = estimate;
            }
        }
        assert!((0..100).any(|_| self.server.advance(now) > now), "the server comes to rest");
        for packet in self.server.outbox.packets.drain(..) {
            let (_, guest) =
                (0..).zip(&mut self.guests).find(|(mark, _)| address(*mark) == packet.link.1).expect("a guest");
            if guest.free_at < now + QUEUE_MAX {
                let sending = Duration::from_micros(8_000_000 * (packet.bytes.len() as u64 + 28) / guest.rate);
                guest.free_at = guest.free_at.max(now) + sending;
                guest.travelling.push_back((guest.free_at + DELAY, packet.bytes.into()));
            }
        }
    }

    /// Returns what each guest has received meanwhile.
    fn run(&mut self, time_ms: u64) -> Vec<Received> {
        let until = self.now + Duration::from_millis(time_ms);
        while self.now < until {
            self.step();
        }
        self.guests.iter_mut().map(|guest| std::mem::take(&mut guest.client.received)).collect()
    }
}

fn voices(received: &Received) -> Vec<u8> {
    received.sounds.keys().copied().collect()
}

/// The sender, whether it is the screen, and the layer.
fn pictures(received: &Received) -> Vec<(u8, bool, u8)> {
    received.fragments.keys().copied().collect()
}

#[test]
fn a_person_hears_the_others_of_the_call_and_nobody_else() {
    let mut call = Scene::with(&[SPEAKS, SPEAKS, LISTENS]);
    call.guests[2].client.ignores_mute = true;
    call.join(2, SPEAKS);
    let heard = call.run(1_000);
    assert_eq!(Vec::from_iter(heard.iter().map(voices)), [vec![1], vec![0], vec![0, 1], vec![]]);
    assert_eq!(heard[2].sounds[&0], 50);
}

#[test]
fn a_loud_speaker_displaces_the_quietest_noise_and_only_the_heard_are_named() {
    let mut call = Scene::with(&[SPEAKS, SPEAKS, SPEAKS, SPEAKS, LISTENS]);
    for (guest, level_db) in call.guests.iter_mut().zip([-20, -20, -24, -20, -21]) {
        guest.client.level_db = level_db;
    }
    call.guests[4].client.page_state = SPEAKS;

    let alike = call.run(1_000).remove(0);
    assert_eq!(voices(&alike), [1, 2, 3]);
    assert!(!alike.notices.iter().any(|notice| matches!(notice, Notice::Speaking { .. })), "{alike:?}");

    call.guests[4].client.level_db = -10;
    let users = Vec::from([0, 1, 3, 4].map(|mark| format!("user{mark}")));
    assert!(call.run(300)[0].notices.contains(&Notice::Speaking { users }));
    assert_eq!(call.run(1_000)[0].sounds, BTreeMap::from([(1, 50), (3, 50), (4, 50)]));
}

#[test]
fn a_late_joiner_gets_the_screen_at_once_and_a_new_screen_replaces_it() {
    let mut call = Scene::with(&[PageState { screen: true, ..LISTENS }, LISTENS]);
    call.run(2_000);
    call.join(1, LISTENS);
    assert!(matches!(pictures(&call.run(500)[2])[..], [(0, true, _), ..]));
    call.guests[1].client.page_state.screen = true;
    let told = call.run(1_000);
    let names_sharer =
        |notice: &Notice| matches!(notice, Notice::People { sharing: Some(user), .. } if user == "user1");
    assert!(told[0].notices.iter().any(names_sharer));
    assert_eq!(BTreeSet::from_iter(pictures(&call.run(500)[2]).iter().map(|(mark, ..)| *mark)), [1].into());
}

#[test]
fn a_weak_link_keeps_its_sound_harms_nobody_else_and_gets_its_pictures_back() {
    let mut call = Scene::with(&[PageState { camera: true, ..SPEAKS }, LISTENS, LISTENS]);
    call.run(8_000);
    assert_eq!(pictures(&call.run(500)[1]), [(0, false, 2)]);
    call.guests[1].rate = 500_000;
    call.run(5_000);
    let weak = call.run(10_000);
    assert!(weak[1].sounds[&0] >= 495, "{:?}", weak[1]);
    assert!(weak[1].fragments.get(&(0, false, 0)).is_some_and(|count| *count > 50), "{:?}", weak[1]);
    assert_eq!((weak[2].sounds[&0], pictures(&weak[2])), (500, vec![(0, false, 2)]));
    call.guests[1].rate = 50_000_000;
    assert!((0..40).any(|_| pictures(&call.run(1_000)[1]) == [(0, false, 2)]));
}

#[test]
fn a_page_gets_only_the_pictures_that_it_shows() {
    let viewer = |view| PageState { view, ..LISTENS };
    let mut call = Scene::with(&[PageState { camera: true, ..LISTENS }, viewer(View::None), viewer(View::Small)]);
    let seen = call.run(3_000);
    assert_eq!([pictures(&seen[1]), pictures(&seen[2])], [vec![], vec![(0, false, 0)]]);
}

#[test]
fn a_dismissed_person_learns_why_and_then_gets_no_packet() {
    let mut call = Scene::with(&[SPEAKS, SPEAKS]);
    call.server.execute(Instruction::Dismiss(SessionId(1), Ending::Removed), call.now);
    let last = call.run(400);
    assert_eq!(last[1].notices.last(), Some(&Notice::End { reason: Ending::Removed }));
    assert!(last.iter().all(|received| received.sounds.values().sum::<usize>() <= 1), "{last:?}");
    assert_eq!(call.run(3_000)[1].datagrams, 0);
}

#[test]
fn the_gateway_learns_how_a_session_has_ended_and_nothing_of_it_stays() {
    let mut call = Scene::with(&[SPEAKS, SPEAKS]);
    call.guests[0].client.page_state.hang_up = true;
    call.guests[1].is_heard = false;
    call.run(11_000);
    let [first, second] = [0, 1].map(SessionId);
    let expected = [
        Report::Reachable(first, true),
        Report::Reachable(second, true),
        Report::Left { session: first, has_hung_up: true },
        Report::Reachable(second, false),
        Report::Left { session: second, has_hung_up: false },
    ];
    assert_eq!(call.server.outbox.reports, expected);
    assert!(call.server.is_empty());
}

#[test]
fn a_person_whose_packets_do_not_arrive_gets_none_either() {
    let mut call = Scene::with(&[SPEAKS, SPEAKS]);
    call.guests[1].is_heard = false;
    call.run(1_600);
    assert_eq!(call.run(3_000)[1].datagrams, 0);
}

#[test]
fn a_late_joiner_hears_a_voice_whose_packets_have_outrun_16_bits() {
    let mut call = Scene::with(&[SPEAKS]);
    let speak = |call: &mut Scene, sequence| {
        let counters = Counters { sequence, ..Counters::default() };
        let sound = Sound { counters, opus: [9].into(), earlier: None, level: None, captured_at: call.now };
        call.server.call(CallKey(1)).receive(SessionId(0), Incoming::Sound(sound), call.now);
    };
    (1..=80).for_each(|number| speak(&mut call, 900 * number));
    call.join(1, LISTENS);
    call.run(1_000);
    speak(&mut call, 72_001);
    assert_eq!(call.run(100)[1].sounds.get(&9), Some(&1));
}

#[test]
fn a_damaged_packet_gets_no_answer_and_no_route() {
    let mut call = Scene::with(&[SPEAKS, LISTENS]);
    call.join(1, SPEAKS);
    call.guests[2].client.advance(call.now + Duration::from_millis(50));
    let (_, check) = call.guests[2].client.outgoing.first().cloned().expect("a connectivity check");
    call.now += Duration::from_millis(50);
    let stranger = (Protocol::Udp, address(200));
    // The last 8 bytes are a checksum that the signature does not cover.
    for at in 0..check.len() - 8 {
        let mut changed = check.clone();
        changed[at] ^= 0x11;
        for bytes in [&changed[..], &check[..at], &[at as u8; 100]] {
            call.server.receive(stranger, None, bytes, call.now);
            call.server.receive((Protocol::Udp, address(0)), None, bytes, call.now);
        }
    }
    assert!(!call.server.knows(stranger) && call.server.outbox.packets.iter().all(|packet| packet.link != stranger));
    assert_eq!(voices(&call.run(1_000)[1]), [0, 2]);
}

#[test]
fn a_faulty_offer_is_refused() {
    let mut call = Scene::with(&[]);
    let (_, offer) = Client::new(address(0), 0, call.now);
    let longer = format!("{offer}m=audio 9 UDP/TLS/RTP/SAVPF 111\r\n");
    for faulty in [String::new(), "é\0".to_owned(), longer, offer.replace("a=fingerprint", "a=x")] {
        assert!(call.offer(1, faulty).is_err());
    }
    assert!(call.server.is_empty());
}
