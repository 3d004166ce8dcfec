//! Lip sync, and the start and the pause of cameras.

use super::{LISTENS, SPEAKS, Scene, pictures};
use crate::client::{Received, Timing};
use crate::control::{CallKey, SessionId};
use crate::signalling::{Notice, PageState, View};
use std::time::Duration;

fn media_stream(answer: &str, timing: Timing) -> &str {
    let (_, section) = answer.split_once(&format!("a=mid:{}\r\n", timing.mid)).expect("the slot");
    section.lines().find_map(|line| line.strip_prefix("a=msid:")?.split(' ').next()).expect("a stream")
}

fn tells_of_weakness(received: &Received) -> bool {
    received.notices.iter().any(|notice| match notice {
        Notice::Slots(shown) => shown.paused,
        Notice::People { people, .. } => people.iter().any(|person| person.weak),
        Notice::Speaking { .. } | Notice::End { .. } | Notice::Beat => false,
    })
}

#[test]
fn a_late_camera_and_a_drifting_voice_share_a_stream_and_a_clock() {
    let mut call = Scene::with(&[PageState { camera: true, ..LISTENS }, SPEAKS]);
    let sender = &mut call.guests[0].client;
    sender.video_delay = Duration::from_millis(300);
    sender.sound_interval = Duration::from_micros(19_900);
    sender.page_state.microphone = true;

    // The camera changes its slot, and then its layer.
    for view in [View::Small, View::Medium] {
        call.guests[1].client.page_state.view = view;
        let received = call.run(6_000).remove(1);
        let voice = received.sound_timings[&0];
        let camera = received.video_timings[&0];

        let answer = &call.guests[1].answer;
        assert_eq!(media_stream(answer, voice), media_stream(answer, camera));
        assert!((voice.offset_s - camera.offset_s).abs() < 0.02, "{voice:?}, {camera:?}");
    }
}

#[test]
fn a_listener_who_begins_to_look_has_the_budget_for_a_screen_and_a_camera() {
    let mut call = Scene::with(&[SPEAKS, PageState { view: View::None, ..LISTENS }]);
    call.run(6_000);
    call.guests[0].client.page_state = PageState { camera: true, screen: true, ..SPEAKS };
    call.run(300);

    // The first plan must do with the estimate from before, because a busy browser can spoil the next probe.
    let estimate = call.server.call(CallKey(1)).members[&SessionId(1)].peer.estimate;
    call.guests[1].estimate = Some(estimate);
    call.guests[1].client.page_state.view = View::Small;

    let seen = pictures(&call.run(1_000)[1]);
    assert!(matches!(seen[..], [(0, false, 0), (0, true, _), ..]), "{seen:?} at {estimate} bit/s");
}

#[test]
fn only_a_lasting_shortage_is_called_weak() {
    let mut call = Scene::with(&[PageState { camera: true, ..LISTENS }, LISTENS]);

    for (estimate, time_ms, is_weak) in [(0, 2_000, false), (600_000, 300, false), (0, 2_500, false), (0, 1_000, true)]
    {
        call.guests[1].estimate = Some(estimate);
        assert_eq!(Vec::from_iter(call.run(time_ms).iter().map(tells_of_weakness)), [is_weak; 2]);
    }
}

#[test]
fn padding_stands_in_for_a_paused_camera_and_ends_with_the_pause() {
    let mut call = Scene::with(&[PageState { camera: true, ..LISTENS }, PageState { view: View::Small, ..LISTENS }]);

    let [paused, flowing] = [0, 600_000].map(|estimate| {
        call.guests[1].estimate = Some(estimate);
        call.run(1_000);
        call.run(2_000).remove(1)
    });

    assert_eq!([pictures(&paused), pictures(&flowing)], [vec![], vec![(0, false, 0)]]);
    // 600 kbit/s of padding are about 300 packets a second.
    assert!(paused.datagrams > 500 && flowing.datagrams < 100, "{paused:?}, {flowing:?}");
}
