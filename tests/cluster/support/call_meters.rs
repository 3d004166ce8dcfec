//! Measures in a page what a person hears and sees: silence, and the gap between a beep and its flash.
//!
//! Each function needs the devices of `call_page`.

use super::browser::Browser;

/// Defines `listen`, which reports the peak of the playing voices for each 512 samples, with the audio clock in seconds.
const LISTEN: &str = r#"const listen = (report) => {
      window.meter = sound.createScriptProcessor(512, 1, 1);
      meter.onaudioprocess = (event) => report(Math.max(...event.inputBuffer.getChannelData(0)), event.playbackTime);
      meter.connect(sound.destination);
      const sources = new Map();
      setInterval(() => {
        const playing = [...document.querySelectorAll("[data-testid=call-voice]")]
          .filter((voice) => voice.srcObject && !voice.paused && !voice.muted)
          .map((voice) => voice.srcObject);
        for (const stream of playing) {
          if (!sources.has(stream)) sources.set(stream, sound.createMediaStreamSource(stream));
        }
        for (const [stream, source] of sources) {
          if (playing.includes(stream)) source.connect(meter);
          else source.disconnect();
        }
      }, 10);
    };"#;

const SILENCE: &str = "window.silence = { longest: 0, heardAt: null, soundSince: null };
    listen((peak, at) => {
      silence.longest = Math.max(silence.longest, at - (silence.heardAt ?? at));
      if (peak < 0.05) return;
      if (silence.soundSince === null || at - silence.heardAt > 0.5) silence.soundSince = at;
      silence.heardAt = at;
    });";

/// A soft tone between the beeps keeps the packets coming.
const BEEPS: &str = r##"const canvas = Object.assign(document.createElement("canvas"), { width: 640, height: 360 });
    const pen = canvas.getContext("2d");
    const volume = new GainNode(sound, { gain: 0.03 });
    const tone = new OscillatorNode(sound, { frequency: 600 });
    tone.connect(volume);
    tone.start();
    let frame = 0;
    setInterval(() => {
      const isOn = frame++ % 40 < 6;
      volume.gain.value = isOn ? 0.6 : 0.03;
      pen.fillStyle = isOn ? "#fff" : "#000";
      pen.fillRect(0, 0, 640, 360);
    }, 50);
    const ask = navigator.mediaDevices.getUserMedia;
    navigator.mediaDevices.getUserMedia = async (wanted) => {
      if (wanted.video) return canvas.captureStream();
      (await ask(wanted)).getTracks().forEach((track) => track.stop());
      return volume.connect(sound.createMediaStreamDestination()).stream;
    };"##;

const ONSETS: &str = r##"window.onsets = { beeps: [], flashes: [] };
    const note = (all, at) => {
      if (at - (all.at(-1) ?? 0) > 1000) all.push(at);
    };
    listen((peak, at) => {
      const { contextTime, performanceTime } = sound.getOutputTimestamp();
      // The meter has had the samples one buffer before their playback time.
      if (peak > 0.2) note(onsets.beeps, performanceTime + 1000 * (at - 512 / sound.sampleRate - contextTime));
    });
    // A camera that has paused returns in a new element.
    const watched = new WeakSet();
    setInterval(() => {
      const video = document.querySelector(`${tile} video`);
      if (!video || watched.has(video)) return;
      watched.add(video);
      video.requestVideoFrameCallback(function watch(_, { expectedDisplayTime }) {
        if (colourOf(tile) === "#ffffff") note(onsets.flashes, expectedDisplayTime);
        video.requestVideoFrameCallback(watch);
      });
    }, 100);"##;

/// The first onsets may lie inside a flash. A beep has no flash while the camera pauses, but each flash has a beep.
const MEDIAN_GAP: &str = "if (onsets.beeps.length < 12 || onsets.flashes.length < 12) return null;
    const gap = (flash) => Math.min(...onsets.beeps.map((beep) => Math.abs(flash - beep)));
    return [onsets.flashes.slice(1, 11).map(gap).sort((a, b) => a - b)[5]];";

/// Returns when a steady tone is heard.
pub fn watch_silence(browser: &mut Browser) {
    browser.run(&[LISTEN, SILENCE].concat());
    longest_silence_ms(browser);
}

/// Waits for 3 s of new sound, and returns the longest silence since the last time.
pub fn longest_silence_ms(browser: &mut Browser) -> f64 {
    browser.run("silence.soundSince = null");
    browser.until("steady sound", "return silence.soundSince !== null && silence.heardAt - silence.soundSince > 3");

    let longest = browser.run("const { longest } = silence; silence.longest = 0; return 1000 * longest");
    longest.as_f64().expect("a number")
}

/// From now on, the page's devices give a beep and a flash every 2 s, by one timer.
pub fn beep_and_flash(browser: &mut Browser) {
    browser.run(BEEPS);
}

/// The median of ten gaps between this user's beep and flash.
pub fn lip_gap_ms(browser: &mut Browser, user: &str) -> f64 {
    browser.run(&format!("const tile = '[data-user={user}]'; {LISTEN} {ONSETS}"));
    browser.until("ten beeps and flashes", MEDIAN_GAP)[0].as_f64().expect("a number")
}
