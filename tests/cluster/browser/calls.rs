//! Calls in Chromium. `programs/servers/calls.rs` has those with Firefox, and with real networks.

use crate::support::accounts::{Person, operator};
use crate::support::browser::{Browser, ESCAPE, PHONE};
use crate::support::call_page::{
    chromium, hears, look, plug_in_at_load, sees_camera, sees_screen, team_in_browsers, uses_devices,
};
use crate::support::callers::{CALL_SETTINGS, media_process};
use crate::support::element::{button, css, named};
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::page::{LIVE, accept, picture, picture_in_each_look, url};
use nix::sys::signal::{Signal, kill};
use serde_json::json;

const RED: &str = "#ff0000";
const GREEN: &str = "#00ff00";
const VOICES: &str = r#"[...document.querySelectorAll("[data-testid=call-voice]")]"#;

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn a_call_carries_voices_cameras_and_a_screen_and_survives_its_process() {
    let (cluster, [mut ada, mut bob], _) = team_in_browsers(CALL_SETTINGS);
    ada.click(button("Start a call"));
    bob.wait_for("[data-testid=call][data-state=running] .faces");
    look(&mut bob, "call-join");
    bob.click(button("Join the call"));
    hears(&mut bob, &[400]);
    hears(&mut ada, &[900]);
    ada.click(button("Mute"));
    hears(&mut bob, &[]);
    look(&mut ada, "call-dock");

    for browser in [&mut ada, &mut bob] {
        browser.click(button("Expand the call"));
        browser.click(button("Start camera"));
    }
    sees_camera(&mut bob, "ada", RED);
    sees_camera(&mut ada, "bob", GREEN);
    look(&mut ada, "call-cameras");
    ada.click(button("Share"));
    sees_screen(&mut bob);
    bob.click(button("Thread"));
    bob.wait_for("[data-testid=thread] [data-testid=call]");
    look(&mut bob, "call-thread");
    bob.click(button("Close the thread"));
    picture_in_each_look(&mut bob, "call");
    bob.click(button("Devices"));
    bob.wait_for("[data-testid=call-devices] [type=radio]");
    look(&mut bob, "call-devices");
    bob.type_keys(&ESCAPE.to_string());

    bob.click_with_mouse(button("Full screen"));
    bob.wait_for("video:fullscreen");
    kill(media_process(cluster.gateways[0].id()).expect("a media process"), Signal::SIGKILL).expect("killed");
    for browser in [&mut ada, &mut bob] {
        browser.until(
            "a new connection",
            r#"return peers.length > 1 && document.querySelector(".stage").dataset.state === "connected""#,
        );
    }
    hears(&mut ada, &[900]);
    sees_screen(&mut bob);
    hears(&mut bob, &[]);
    assert_eq!(ada.run("return questions"), 1, "the screen returns without a question");
    bob.wait_for("video:fullscreen");
    bob.run("return document.exitFullscreen()");

    for browser in [&mut ada, &mut bob] {
        browser.click(button("Leave"));
    }
    assert!(ada.wait_for("[data-testid=call][data-state=ended]").starts_with("Call ended"));
    assert_eq!([ada.console(), bob.console()], [[""; 0]; 2]);
}

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn a_direct_call_rings_and_a_refused_microphone_gets_advice() {
    let (cluster, [mut ada, mut bob], token) = team_in_browsers(CALL_SETTINGS);
    let direct = Person(&cluster, &token).does("POST", "/v1/conversations", &json!({ "members": ["bob"] }));
    ada.click(format!("[data-row={}] a", direct["channel"]["name"]).as_str());
    ada.wait_for(named("main", "bob"));
    ada.click(button("Start a call"));
    assert!(bob.wait_for("[data-testid=ring]").contains("ada is calling"));
    look(&mut bob, "call-ring");
    ada.click(button("Leave"));
    bob.wait_for_no("[data-testid=ring]");
    bob.click("[data-testid=sidebar] a[href='/inbox']");
    assert!(bob.wait_for("[data-testid=call][data-state=missed]").contains("Missed call from ada"));
    bob.click(button("Call back"));

    ada.run(r#"navigator.mediaDevices.getUserMedia = async () => { throw new DOMException("", "NotAllowedError") }"#);
    ada.click("[data-testid=ring] .primary");
    assert!(ada.wait_for("[data-testid=call-notice]").contains("Your browser blocks the microphone"));
    look(&mut ada, "call-refused");
    ada.click(button("Only listen"));
    hears(&mut ada, &[900]);
    ada.wait_for(button("Unmute"));

    bob.look_like(PHONE);
    bob.click("[data-row=general] a");
    let docks =
        r#"return [...document.querySelectorAll(".call-dock")].filter((one) => one.checkVisibility()).length === 1"#;
    bob.until("one dock on a phone", docks);
    look(&mut bob, "call-phone-dock");
    ada.click(button("Leave"));
    bob.wait_for(css("[data-testid=call-notice]").showing("Nobody sees or hears you"));
    uses_devices(&mut bob, 0);
    picture(&mut bob, "call-alone");

    // A microphone that starts slowly counts as on, and the button stops it.
    bob.click(button("Leave"));
    bob.run(
        "const ask = navigator.mediaDevices.getUserMedia; navigator.mediaDevices.getUserMedia = async (wanted) => {
        const stream = await ask(wanted); await new Promise((go) => window.allow = go); return window.late = stream }",
    );
    bob.click(button("Start a call"));
    bob.click(button("Mute"));
    bob.until("the closed microphone", r#"allow(); return late.getTracks()[0].readyState === "ended""#);
}

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn a_camera_shows_and_floats_without_the_stage_and_a_reload_returns_to_the_call() {
    const PLAY_ONLY_AFTER_A_CLICK: &str = r#"const { play } = HTMLMediaElement.prototype;
        addEventListener("pointerdown", () => window.wasClicked = true, true);
        HTMLAudioElement.prototype.play = function () {
          return window.wasClicked ? play.call(this) : Promise.reject(new DOMException("", "NotAllowedError"));
        };"#;
    let (_cluster, [mut ada, mut bob], _) = team_in_browsers(CALL_SETTINGS);
    ada.click(button("Start a call"));
    bob.click(button("Join the call"));
    ada.click(button("Start camera"));
    bob.until("the camera in the dock", &format!("return colourOf('[data-testid=call-picture]') === {RED:?}"));
    picture_in_each_look(&mut bob, "call-dock-camera");
    bob.click_with_mouse(button("Floating window"));
    bob.until("the floating window", "return document.pictureInPictureElement?.videoWidth > 0");

    plug_in_at_load(&mut ada, 600, RED, PLAY_ONLY_AFTER_A_CLICK);
    ada.reload();
    hears(&mut bob, &[600]);
    uses_devices(&mut ada, 1);
    bob.until("no window without a camera", "return !document.pictureInPictureElement");

    ada.wait_for(css("[data-testid=call-notice]").showing("You cannot hear the call"));
    look(&mut ada, "call-sound-blocked");
    ada.click_with_mouse(button("Turn on sound"));
    ada.until("the voices", &format!("return {VOICES}.filter((one) => !one.paused).length === 4"));
    hears(&mut ada, &[900]);
}

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn a_first_offer_is_repeated_twice_before_the_page_names_the_cause() {
    const REFUSE_OFFERS: &str = r#"window.refusals = 4;
        const send = fetch;
        window.fetch = async (address, options) => {
          if (!String(address).endsWith("/call") || !refusals) return send(address, options);
          refusals -= 1;
          return Response.json({ code: "calls_unavailable", detail: "No server can carry the call now" }, { status: 424 });
        };"#;
    let (_cluster, [mut ada, _], _) = team_in_browsers(CALL_SETTINGS);
    ada.run(REFUSE_OFFERS);

    ada.click(button("Start a call"));
    ada.until("the cause", r#"return document.body.innerText.includes("No server can carry the call now")"#);
    assert_eq!(ada.run("return refusals"), 1);

    ada.click(button("Start a call"));
    ada.until("the connection", r#"return peers.at(-1).connectionState === "connected""#);
}

/// Keeps the tracks that the page opens. The browser still chooses the devices.
const WATCH_DEVICES: &str = r#"window.opened = [];
    const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = async (wanted) => {
      const stream = await open(wanted);
      opened.push(...stream.getTracks());
      return stream;
    };"#;

/// Waits until exactly these microphones and cameras are open, in alphabetical order.
fn uses(browser: &mut Browser, labels: &[&str]) {
    let live = r#"opened.filter((track) => track.readyState === "live").map((track) => track.label).sort()"#;
    browser.until(&format!("the devices {labels:?}"), &format!("return String({live}) === String({labels:?})"));
}

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn calls_and_voice_messages_use_the_chosen_devices_or_the_default_ones() {
    const DEFAULTS: [&str; 2] = ["Fake Default Audio Input", "fake_device_0"];
    const CHOSEN: [&str; 2] = ["Fake Audio Input 2", "fake_device_1"];
    const SPEAKER: &str = "Fake Audio Output 2";

    let cluster = Cluster::ready(Plan { settings: CALL_SETTINGS, ..SMALL });
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    let token = operator(&cluster, &["token", "create", "ada", "test"]);
    let token = format!("Bearer {}", token["token"].as_str().expect("a token"));
    operator(&cluster, &["auth", "on"]);
    let admin = Person(&cluster, &token);
    admin.does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
    admin.posts("general", &json!({ "text": "Can you hear me?" }));

    let ada = &mut chromium(&["--use-fake-device-for-media-stream=device-count=2"]);
    accept(ada, &link, "ada");
    let load = |ada: &mut Browser| {
        ada.open(&format!("{}/c/general", url(cluster.client_ports[0])));
        ada.until("live events", LIVE);
        ada.run(WATCH_DEVICES);
    };
    load(ada);
    ada.click(button("Start a call"));
    ada.click(button("Expand the call"));
    ada.click(button("Start camera"));
    uses(ada, &DEFAULTS);

    ada.click(button("Devices"));
    for label in [CHOSEN[0], CHOSEN[1], SPEAKER] {
        ada.click(named("[data-testid=call-devices] label", label));
    }
    uses(ada, &CHOSEN);
    for label in [CHOSEN[0], CHOSEN[1], SPEAKER] {
        ada.wait_for(named("[data-testid=call-devices] label:has(:checked)", label));
    }
    let speaker = r#"JSON.parse(localStorage["lockstep:call-devices"]).speaker"#;
    ada.until("the speaker", &format!("return {VOICES}.filter((one) => one.sinkId === {speaker}).length === 4"));
    look(ada, "call-devices-chosen");
    ada.type_keys(&ESCAPE.to_string());

    ada.click(button("Leave"));
    ada.click(button("Record a voice message"));
    uses(ada, &CHOSEN[..1]);
    ada.click(button("Discard the recording"));
    uses(ada, &[]);

    ada.run(r#"localStorage["lockstep:call-devices"] = JSON.stringify({ microphone: "gone", camera: "gone" })"#);
    load(ada);
    ada.click(button("Start a call"));
    ada.click(button("Expand the call"));
    ada.click(button("Start camera"));
    uses(ada, &DEFAULTS);
    assert_eq!(ada.console(), [""; 0]);
}

#[test]
#[ignore = "needs Chromium: run .ci/full browser"]
fn an_admin_tests_the_port_over_udp_and_tcp() {
    let (cluster, [mut ada, _], _) = team_in_browsers(CALL_SETTINGS);
    ada.open(&format!("{}/admin/team", url(cluster.client_ports[0])));
    ada.click(button("Test calls"));
    assert_eq!(ada.wait_for("[data-testid=port-test] .verdict"), "Calls work");
    ada.run(r#"document.querySelector("[data-testid=port-test]").scrollIntoView()"#);
    look(&mut ada, "call-port-test");
    assert_eq!(ada.wait_for("[data-testid=port-test] .checks").matches("Reached in").count(), 3);
}
