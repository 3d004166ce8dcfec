//! Browsers with fake devices, and what arrives in them: the pitch of a tone, and the colour of decoded frames.

use super::accounts::{Person, operator};
use super::axe::faults_of;
use super::browser::{Browser, LAPTOP, program};
use super::harness::{Cluster, Plan, SMALL};
use super::page::{LIVE, accept, picture, url};
use serde_json::json;
use std::process::Command;

/// Makes the page's devices give a tone and a plain colour, and keeps its connections for the checks.
const DEVICES: &str = r##"window.peers = [];
    window.questions = 0;
    window.granted = [];
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(options) { super(options); peers.push(this); }
    };
    window.sound = new AudioContext();
    const picture = (colour, width, height, rate) => {
      const canvas = Object.assign(document.createElement("canvas"), { width, height });
      const pen = canvas.getContext("2d");
      setInterval(() => {
        pen.fillStyle = colour;
        pen.fillRect(0, 0, width, height);
        // Moving noise makes the encoder use its whole rate.
        for (let at = 0; at < 400; at += 1) {
          pen.fillStyle = `hsl(${Math.random() * 360} 80% 60%)`;
          pen.fillRect(Math.random() * width, Math.random() * height / 3, 12, 12);
        }
        pen.fillStyle = "#fff";
        pen.font = "32px sans-serif";
        pen.fillText(new Date().toISOString(), 20, 50);
      }, 1000 / rate);
      const stream = canvas.captureStream();
      stream.getTracks()[0].getSettings = () => ({ width, height });
      granted.push(stream);
      return stream;
    };
    const real = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = async (wanted) => {
      // The browser's own fake device gives the permission, and the names of devices.
      (await real(wanted)).getTracks().forEach((track) => track.stop());
      if (wanted.video) return picture(COLOUR, 640, 360, 10);
      const tone = new OscillatorNode(sound, { frequency: PITCH });
      const out = sound.createMediaStreamDestination();
      tone.connect(new GainNode(sound, { gain: 0.3 })).connect(out);
      tone.start();
      granted.push(out.stream);
      return out.stream;
    };
    navigator.mediaDevices.getDisplayMedia = async () => (questions += 1, picture("#0000ff", 1280, 720, 5));
    const analysers = new WeakMap();
    window.pitches = () => (peers.at(-1)?.getReceivers() ?? []).filter(({ track }) => track.kind === "audio").flatMap(({ track }) => {
      if (!analysers.has(track)) {
        analysers.set(track, new AnalyserNode(sound, { fftSize: 2048, smoothingTimeConstant: 0 }));
        sound.createMediaStreamSource(new MediaStream([track])).connect(analysers.get(track));
      }
      const levels = new Float32Array(1024);
      analysers.get(track).getFloatFrequencyData(levels);
      const loudest = Math.max(...levels);
      return loudest > -50 ? [Math.round(levels.indexOf(loudest) * sound.sampleRate / 2048 / 100) * 100] : [];
    }).sort((a, b) => a - b);
    window.colourOf = (selector) => {
      const video = document.querySelector(`${selector} video`);
      if (!video?.videoWidth) return null;
      const pen = Object.assign(document.createElement("canvas"), { width: 8, height: 8 }).getContext("2d");
      pen.drawImage(video, 0, 0, 8, 8);
      return `#${[...pen.getImageData(4, 6, 1, 1).data.slice(0, 3)].map((part) => part > 200 ? "ff" : part < 60 ? "00" : "??").join("")}`;
    };"##;

/// The colour of each shared screen.
pub const SCREEN: &str = "#0000ff";

/// `more` are further arguments.
pub fn chromium(more: &[&str]) -> Browser {
    let fakes = [
        "--use-fake-device-for-media-stream",
        "--use-fake-ui-for-media-stream",
        "--autoplay-policy=no-user-gesture-required",
    ];
    Browser::start_with(LAPTOP, &[&fakes, more].concat())
}

/// Firefox needs a network with a default route.
pub fn firefox() -> Browser {
    let preferences = json!({
        "media.navigator.streams.fake": true,
        "media.navigator.permission.disabled": true,
        "media.autoplay.default": 0,
        "media.autoplay.block-webaudio": false,
        "media.cubeb.force_mock_context": true,
    });
    let options = json!({ "binary": program("LOCKSTEP_TEST_FIREFOX"), "args": ["-headless"], "prefs": preferences });
    Browser::drive(
        Command::new("geckodriver"),
        |_| json!({ "moz:firefoxOptions": options, "acceptInsecureCerts": true }),
    )
}

fn devices(pitch: u32, colour: &str) -> String {
    DEVICES.replace("PITCH", &pitch.to_string()).replace("COLOUR", &format!("{colour:?}"))
}

/// Call it after the page has loaded. `pitch` is a multiple of 100 Hz, and each part of `colour` is 00 or ff.
pub fn plug_in(browser: &mut Browser, pitch: u32, colour: &str) {
    browser.run(&devices(pitch, colour));
}

/// Gives each later page of Chromium the devices, and runs the script `more`, before the page's own code.
pub fn plug_in_at_load(browser: &mut Browser, pitch: u32, colour: &str, more: &str) {
    let source = format!("{{ {}\n{more} }}", devices(pitch, colour));
    browser.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": source }));
}

/// Waits until this many microphones, cameras and screens are open.
pub fn uses_devices(browser: &mut Browser, count: usize) {
    let open = r#"granted.filter((stream) => stream.getTracks()[0].readyState === "live").length"#;
    browser.until(&format!("{count} open devices"), &format!("return {open} === {count}"));
}

/// Saves a picture, and checks the screen with axe.
pub fn look(browser: &mut Browser, name: &str) {
    picture(browser, name);
    assert_eq!(faults_of(browser), json!([]), "{name}");
}

/// Waits until exactly these tones arrive, the lowest first.
pub fn hears(browser: &mut Browser, pitches: &[u32]) {
    browser.until(&format!("the tones {pitches:?}"), &format!("return String(pitches()) === String({pitches:?})"));
}

pub fn sees_camera(browser: &mut Browser, user: &str, colour: &str) {
    browser.until(&format!("the camera of {user}"), &format!("return colourOf('[data-user={user}]') === {colour:?}"));
}

pub fn sees_screen(browser: &mut Browser) {
    browser.until("the screen", &format!("return colourOf('[data-testid=shared-screen]') === {SCREEN:?}"));
}

/// The admin ada and bob, both in `general`. She sends 400 Hz and red, and he 900 Hz and green. Also returns ada's token.
pub fn team_in_browsers(settings: &'static str) -> (Cluster, [Browser; 2], String) {
    // To a call, a busy machine looks like a weak link, so it pauses the cameras.
    let cluster = Cluster::ready_alone(Plan { settings, ..SMALL });

    let links = [operator(&cluster, &["user", "add", "ada", "--admin"]), operator(&cluster, &["user", "add", "bob"])];
    let token = format!(
        "Bearer {}",
        operator(&cluster, &["token", "create", "ada", "test"])["token"].as_str().expect("a token")
    );
    operator(&cluster, &["auth", "on"]);
    let ada = Person(&cluster, &token);
    ada.does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
    ada.posts("general", &json!({ "text": "Is 10 s enough? Quicker to talk it through." }));
    let browsers =
        [("ada", &links[0], 400, "#ff0000"), ("bob", &links[1], 900, "#00ff00")].map(|(user, link, pitch, colour)| {
            ada.does("POST", "/v1/channels/general/members", &json!({ "handle": user }));
            let mut browser = chromium(&[]);
            accept(&mut browser, link, user);
            browser.open(&format!("{}/c/general", url(cluster.client_ports[0])));
            browser.until("live events", LIVE);
            plug_in(&mut browser, pitch, colour);
            browser
        });
    (cluster, browsers, token)
}
