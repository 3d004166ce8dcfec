//! Files on the web page, in two browsers at two gateways.

use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP, Look};
use crate::support::harness::{Cluster, Plan, SMALL_WITH_EDITS, TWO_GATEWAYS};
use crate::support::page::{SEND, enter, pictures};
use serde_json::json;

/// Makes a picture, and hands it to the page in one of the ways in which people do.
fn attach(browser: &mut Browser, way: &str) {
    browser.run(&format!(
        r##"const canvas = document.createElement("canvas");
        [canvas.width, canvas.height] = [1200, 800];
        const pen = canvas.getContext("2d");
        for (let i = 0; i < 24; i += 1) {{
          pen.fillStyle = `hsl(${{i * 15}} 60% 55%)`;
          pen.fillRect(i * 50, 0, 50, 800);
        }}
        // With noise, the file is surely larger than its thumbnail.
        const noise = new ImageData(crypto.getRandomValues(new Uint8ClampedArray(4 * 120 * 120)), 120);
        pen.putImageData(noise, 40, 40);
        canvas.toBlob((blob) => {{
          const given = new DataTransfer();
          given.items.add(new File([blob], "colours.png", {{ type: "image/png" }}));
          {way}
        }})"##
    ));
}

const DROP: &str = r#"document.querySelector("main").dispatchEvent(new DragEvent("drop", { dataTransfer: given, bubbles: true, cancelable: true }))"#;
const PASTE: &str = r#"document.querySelector("[data-testid=composer]").dispatchEvent(new ClipboardEvent("paste", { clipboardData: given, bubbles: true, cancelable: true }))"#;
const CHOOSE: &str = r#"const field = document.querySelector("[data-testid=files]"); field.files = given.files; field.dispatchEvent(new Event("change"))"#;

const UPLOADED: &str = r#"const row = document.querySelector("[data-testid=attachment]"); return Boolean(row) && !row.querySelector("progress")"#;

/// Whether this many thumbnails have loaded.
fn images(count: u32) -> String {
    format!(
        r#"const all = [...document.querySelectorAll("[data-testid=message][data-state=stored] [data-testid=file] img")];
        all.forEach((one) => (one.loading = "eager"));
        return all.length === {count} && all.every((one) => one.complete && one.naturalWidth === 680)"#
    )
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_image_is_attached_in_three_ways_and_shown_on_both_sides() {
    let mut cluster = Cluster::ready(TWO_GATEWAYS);
    assert_eq!(cluster.post("general", "hello").status, 201);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(Look { width: 390, height: 800, is_dark: true }));
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    enter(&mut bob, cluster.client_ports[1], "bob", "general");
    for (way, count) in [(DROP, 1), (PASTE, 2), (CHOOSE, 3)] {
        attach(&mut ada, way);
        ada.until("the upload", UPLOADED);
        if count == 1 {
            ada.picture(&pictures().join("attachment.png"));
        }
        ada.click(SEND);
        ada.until("the image", &images(count));
    }
    bob.until("the images", &images(3));
    ada.picture(&pictures().join("images.png"));
    bob.picture(&pictures().join("images-phone.png"));
    ada.reload();
    ada.until("the same after a reload", &images(3));
    the_viewer_works_with_keys(&mut ada);

    // The gateway dies during an upload. The page goes on once it is back.
    ada.run(
        r#"const given = new DataTransfer();
        given.items.add(new File([new Uint8Array(10 * 1024 * 1024).fill(65)], "plan.zip"));
        const field = document.querySelector("[data-testid=files]");
        field.files = given.files;
        field.dispatchEvent(new Event("change"))"#,
    );
    cluster.gateways[0].kill();
    cluster.gateways[0].start();
    ada.until("the upload", UPLOADED);
    ada.click(SEND);
    let plan = r#"return [...document.querySelectorAll("[data-testid=file] a.file")].filter((one) => one.innerText.startsWith("plan.zip")).length === 1"#;
    ada.until("the plan", plan);
    bob.until("the plan, once", plan);
    let is_left_to_the_browser = r#"let is; addEventListener("click", (event) => { is = !event.defaultPrevented; event.preventDefault(); });
        document.querySelector("a.file").click(); return is"#;
    assert_eq!(bob.run(is_left_to_the_browser), true, "a click downloads the file");
}

const ARROW_RIGHT: char = '\u{e014}';

fn the_viewer_works_with_keys(ada: &mut Browser) {
    attach(ada, CHOOSE);
    attach(ada, CHOOSE);
    ada.until("two uploads", r#"return document.querySelectorAll("[data-testid=attachment] img").length === 2"#);
    ada.click(SEND);
    ada.until("the images", &images(5));
    let ids = ada.run(
        r#"const links = [...document.querySelectorAll("[data-testid=file] a")].slice(-2);
        (window.first = links[0]).focus();
        return links.map((link) => link.href)"#,
    );
    let shows = |index: usize| {
        format!(
            r#"const [image, save] = ["img", "a[download='colours.png']"].map((it) => document.querySelector(`[data-testid=viewer] ${{it}}`));
            return image?.naturalWidth === 1200 && image.src === {0} && save.href === {0}"#,
            ids[index]
        )
    };
    let closed = r#"return !document.querySelector("[data-testid=viewer]") && document.activeElement === first
        && location.pathname === "/c/general""#;
    ada.type_keys(&ENTER.to_string());
    ada.until("the first image", &shows(0));
    ada.type_keys(&ARROW_RIGHT.to_string());
    ada.until("the second image", &shows(1));
    ada.picture(&pictures().join("viewer.png"));
    ada.run("history.back()");
    ada.until("Back closes the viewer", closed);
    ada.type_keys(&ENTER.to_string());
    ada.until("the first image again", &shows(0));
    ada.type_keys(&ESCAPE.to_string());
    ada.until("Esc closes the viewer", closed);
}

/// Gives a WebM of 1.2 s that turns from red to blue, and five minutes of silence as a WAV of five parts.
const MEDIA: &str = r#"const canvas = Object.assign(document.createElement("canvas"), { width: 160, height: 90 });
    const [pen, recorder] = [canvas.getContext("2d"), new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm;codecs=vp8" })];
    const recorded = new Promise((done) => (recorder.ondataavailable = ({ data }) => done(data)));
    let frame = 0;
    recorder.start();
    const painter = setInterval(() => {
      pen.fillStyle = frame < 12 ? "red" : "blue";
      pen.fillRect(0, 0, 160, 90);
      if (recorder.state === "recording" && ++frame === 24) (clearInterval(painter), recorder.stop());
    }, 50);
    const [bytes, words] = [300 * 8000, (...all) => new Uint32Array(all)];
    const wav = ["RIFF", words(36 + bytes), "WAVEfmt ", words(16, 0x10001, 8000, 8000, 0x80001), "data", words(bytes), new Uint8Array(bytes).fill(128)];
    const given = new DataTransfer();
    given.items.add(new File([await recorded], "clip.webm", { type: "video/webm" }));
    given.items.add(new File(wav, "talk.wav", { type: "audio/wav" }));"#;

/// Plays each file, and seeks near its end. Returns the positions, and the colours of the video before and after.
const PLAY: &str = r#"const [video, audio] = document.querySelectorAll("[data-state=stored] :is(video, audio)");
    const event = (player, name) => new Promise((done) => player.addEventListener(name, done, { once: true }));
    const seek = (player, time) => ((player.currentTime = time), event(player, "seeked"));
    const colour = () => {
      const pen = document.createElement("canvas").getContext("2d");
      pen.drawImage(video, 0, 0);
      const [red, , blue] = pen.getImageData(9, 9, 1, 1).data;
      return red > blue ? "red" : "blue";
    };
    for (const player of [video, audio]) {
      player.muted = true;
      await player.play();
      while (!player.currentTime) await event(player, "timeupdate");
      player.pause();
    }
    await Promise.all([seek(video, 60), seek(audio, 280)]);
    const late = colour();
    await seek(video, 0);
    return [late, colour(), audio.currentTime]"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn audio_and_video_play_and_seek_and_refused_files_say_why() {
    let settings = "[files]\nmax_file_bytes = 52428800\nmax_bytes = 20000000\n";
    let cluster = Cluster::ready(Plan { settings, ..SMALL_WITH_EDITS });
    assert_eq!(cluster.post("general", "hello").status, 201);
    let mut ada = Browser::start(LAPTOP);
    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.wait_for("[data-testid=files]");
    ada.run(&format!("return (async () => {{ {MEDIA} {CHOOSE} }})()"));
    ada.wait_for_no("[data-testid=attachment] progress");
    ada.click(SEND);
    ada.until(
        "both players",
        r#"return document.querySelectorAll("[data-state=stored] :is(video, audio)").length === 2"#,
    );
    // A browser plays sound only after a key or a click.
    ada.type_keys("x");
    assert_eq!(ada.run(&format!("return (async () => {{ {PLAY} }})()")), json!(["blue", "red", 280]));

    ada.run(&format!(
        r#"const given = new DataTransfer();
        for (const mib of [51, 50]) given.items.add(new File([new Uint8Array(mib << 20)], "backup.zip"));
        {CHOOSE}"#
    ));
    ada.until(
        "both reasons",
        r#"const rows = [...document.querySelectorAll("[data-testid=attachment]")].map((row) => row.innerText);
        return /at most 50 MiB/.test(rows[0]) && /storage is full/.test(rows[1])"#,
    );
    ada.picture(&pictures().join("media.png"));
}
