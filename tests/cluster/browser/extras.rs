//! Custom emoji, files and profiles.

use crate::support::accounts::{Person, closed, operate, operator};
use crate::support::axe::Audit;
use crate::support::browser::{Browser, ENTER, ESCAPE, LAPTOP, PHONE};
use crate::support::element::{button, css, field, last, named};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{LIVE, SEND, accept, picture, picture_in_each_look, url};
use crate::support::times::in_seconds;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// Makers of files. A GIF turns from red to blue. A PNG is noisy below, so that it is large.
const FILES: &str = r#"const hex = (text) => Uint8Array.from(text.match(/\w\w/g), (pair) => parseInt(pair, 16));
    const frame = (pixel) => `21f904000a000000 2c000000000100010000 0202${pixel}0100`;
    const gif = (name, padding = 0) => new File([
      hex(`474946383961 01000100800000 ff0000 0000ff 21ff0b4e45545343415045322e300301000000 ${frame(44)} ${frame("4c")} 3b`),
      new Uint8Array(padding),
    ], name, { type: "image/gif" });
    const png = (name, width, height, hue = 160) => {
      const pen = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d");
      for (let y = 0; y < height; y += 100) (pen.fillStyle = `hsl(${hue + y / 5} 50% 60%)`, pen.fillRect(0, y, width, 100));
      for (let x = 0; x < width; x += 120) {
        pen.putImageData(new ImageData(crypto.getRandomValues(new Uint8ClampedArray(4 * 120 * 60)), 120), x, height - 60);
      }
      return new Promise((done) => pen.canvas.toBlob((blob) => done(new File([blob], name, { type: blob.type }))));
    };"#;

const PDF: &str = "%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n\
    3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]/Contents 4 0 R/Resources<</Font<</F<</Type/Font/Subtype/Type1\
    /BaseFont/Helvetica>>>>>>>>endobj\n4 0 obj<</Length 35>>stream\nBT /F 30 Tf 20 40 Td (Hello) Tj ET\nendstream endobj\n\
    trailer<</Root 1 0 R>>\n%%EOF";

const VIEWER: &str = "[data-testid=viewer]";

/// A cluster with accounts, and a browser in which the admin ada has `general` open.
struct Office {
    cluster: Cluster,
    tokens: BTreeMap<&'static str, String>,
    audit: Audit,
}

impl Office {
    fn start() -> Self {
        let (cluster, tokens) = closed(SMALL);
        Person(&cluster, &tokens["admin"]).posts("general", &json!({ "text": "welcome" }));
        let mut audit = Audit::start();
        audit.browser.devtools("Emulation.setTimezoneOverride", &json!({ "timezoneId": "Asia/Tokyo" }));
        accept(&mut audit.browser, &operator(&cluster, &["user", "reset", "ada"]), "ada");
        let mut office = Self { cluster, tokens, audit };
        office.open("/c/general");
        office
    }

    fn open(&mut self, path: &str) -> &mut Browser {
        self.audit.browser.open(&format!("{}{path}", url(self.cluster.client_ports[0])));
        self.audit.browser.until("live events", LIVE);
        &mut self.audit.browser
    }

    fn person(&self, role: &str) -> Person<'_> {
        Person(&self.cluster, &self.tokens[role])
    }

    /// Checks the screen with axe, and saves its pictures.
    fn look_at(&mut self, name: &str, selector: &str) -> &mut Browser {
        self.audit.check(&[], selector);
        picture_in_each_look(&mut self.audit.browser, name);
        &mut self.audit.browser
    }

    /// Waits until ada's session has this value.
    fn stores(&self, name: &str, wanted: &Value) {
        let stored = || self.person("admin").does("GET", "/v1/session", &Value::Null)[name].take();
        eventually(&format!("{name}: {wanted}"), || (stored() == *wanted).then_some(()));
    }
}

/// Hands the files of a list of expressions to a field.
fn choose(browser: &mut Browser, testid: &str, files: &str) {
    browser.wait_for(css(&format!("[data-testid={testid}]")));
    browser.run(&format!(
        r#"{FILES}
        return Promise.all([{files}]).then((files) => {{
          const [field, given] = [document.querySelector("[data-testid={testid}]"), new DataTransfer()];
          files.forEach((file) => given.items.add(file));
          field.files = given.files;
          field.dispatchEvent(new Event("change"));
        }})"#
    ));
}

fn send_files(browser: &mut Browser, files: &str) {
    let stored = r#"document.querySelectorAll("[data-state=stored]").length"#;
    let before = browser.until("the messages", &format!("return {stored} || null"));
    choose(browser, "files", files);
    browser.wait_for("[data-testid=attachment]");
    browser.wait_for_no("[data-testid=attachment] progress");
    browser.click(SEND);
    browser.until("the message", &format!("return {stored} > {before}"));
}

/// Puts a finger on the middle of an element, moves it by this way, and lifts it.
fn touch(browser: &mut Browser, selector: &str, (right, down): (f64, f64)) {
    let middle = browser.until(
        selector,
        &format!(
            "const {{ x, y, width, height }} = {}.getBoundingClientRect();
            return !document.querySelector('dialog')?.getAnimations().length && [x + width / 2, y + height / 2]",
            css(selector)
        ),
    );
    let [x, y] = [0, 1].map(|at| middle[at].as_f64().expect("a number"));
    for (kind, share) in [("touchStart", 0.0), ("touchMove", 0.3), ("touchMove", 0.6), ("touchMove", 1.0)] {
        let point = json!({ "x": x + share * right, "y": y + share * down });
        browser.devtools("Input.dispatchTouchEvent", &json!({ "type": kind, "touchPoints": [point] }));
    }
    browser.devtools("Input.dispatchTouchEvent", &json!({ "type": "touchEnd", "touchPoints": [] }));
}

fn select(browser: &mut Browser, selector: &str, value: &str) {
    let change = r#"one.dispatchEvent(new Event("change"))"#;
    browser.until(selector, &format!("const one = {}; one.value = {value:?}; return {change}", css(selector)));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn many_emoji_are_added_with_a_report_then_used_and_removed() {
    let mut office = Office::start();
    office.person("member").posts("general", &json!({ "text": "done :party_parrot: :pp: 新:開発:です" }));
    let ada = office.open("/emoji");
    ada.click(button("Add emoji"));
    ada.click(button("Choose a folder"));
    let files = r#"gif("Party Parrot.gif"), png("logo.png", 2000, 1000), gif("tada.gif"), gif("long.gif", 200000),
        gif("開発.gif"), gif("!.gif"), new File(["text"], "notes.txt"), new File([""], ".DS_Store")"#;
    choose(ada, "emoji-files", files);
    let report = ada.wait_for(css("[data-testid=emoji-report]").showing("3 of 7 files added"));
    for reason in ["tada.gif", "long.gif\nAn animation may have 128 KiB", "notes.txt\nIt is no picture", "A name needs"]
    {
        assert!(report.contains(reason), "{reason}: {report}");
    }
    let ada = office.look_at("emoji-report", ".refused-files");
    ada.click(button("Done"));
    ada.until("a shrunk logo", r#"return document.querySelector("[data-name=logo] img")?.naturalWidth === 128"#);
    ada.click(button("Actions for :party_parrot:"));
    ada.click(button("Add an alias"));
    ada.fill(field("new-alias", "name"), "pp");
    office.look_at("emoji", "[data-name=pp] img");

    let ada = office.open("/c/general");
    ada.wait_for("[data-testid=text] img[alt=':pp:']");
    ada.until("its picture", r#"return document.querySelector("img[alt=':開発:']")?.naturalWidth > 0"#);
    ada.run(&format!("{}.focus()", last("[data-testid=message]")));
    ada.type_keys("r");
    ada.wait_for("[data-testid=picker] [aria-label='Your team'] img");
    picture(ada, "emoji-picker");
    ada.type_keys(&format!("pp{ENTER}"));
    ada.wait_for("[data-testid=reaction][data-name=party_parrot] img");
    an_animation_stands_still(ada);

    let ada = office.open("/emoji");
    ada.click(button("Actions for :party_parrot:"));
    ada.click(button("Remove"));
    ada.wait_for(css("[data-testid=confirm]").showing(":pp:"));
    ada.click(button("Remove"));
    ada.wait_for_no("[data-name=pp]");
    // The page hears of a change that somebody else makes.
    office.person("member").does("PUT", "/v1/emoji/yay/alias", &json!({ "of": "tada" }));
    office.audit.browser.wait_for(css("[data-name=yay]").showing("🎉"));
    office.audit.finish();
}

fn an_animation_stands_still(ada: &mut Browser) {
    let reduced = json!({ "features": [{ "name": "prefers-reduced-motion", "value": "reduce" }] });
    ada.devtools("Emulation.setEmulatedMedia", &reduced);
    ada.reload();
    ada.until(
        "the first frame",
        r#"const canvas = document.querySelector("[data-testid=text] .emoji canvas");
        return canvas?.getContext("2d").getImageData(0, 0, 1, 1).data[0] === 255
          && getComputedStyle(canvas.previousSibling).opacity === "0""#,
    );
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn pictures_stand_in_a_grid_and_a_phone_has_its_gestures() {
    let mut office = Office::start();
    let ada = &mut office.audit.browser;
    send_files(ada, r#"png("page.png", 1200, 9000)"#);
    let tall = r#"const image = document.querySelector("[data-testid=file] img");
        return image?.naturalWidth > 0 && [image.width, image.height, image.naturalWidth]"#;
    assert_eq!(ada.until("the top of the page", tall), json!([240, 300, 480]));
    send_files(ada, "...[300, 900, 600, 200, 450].map((height, at) => png(`${at}.png`, 600, height, 70 * at))");
    let tiles = r#"return [...document.querySelectorAll(".gallery a")].map((one) => one.getBoundingClientRect())
        .map(({ top, width, height }, _, [first]) => [top - first.top, width, height].map(Math.round))"#;
    assert_eq!(ada.run(tiles), json!([[0, 93, 93]; 5].to_vec()));

    let ada = office.look_at("gallery", ".gallery");
    ada.look_like(PHONE);
    ada.devtools("Emulation.setTouchEmulationEnabled", &json!({ "enabled": true }));
    ada.click(".gallery a");
    ada.run(r#"addEventListener("touchmove", (event) => window.isKeptFromBrowser = event.defaultPrevented)"#);
    for (way, place) in [(-150.0, "2 of 5"), (-20.0, "2 of 5"), (150.0, "1 of 5")] {
        touch(ada, ".stage", (way, 0.0));
        ada.wait_for(css(VIEWER).showing(place));
    }
    assert_eq!(ada.run("return isKeptFromBrowser"), true, "the browser may take that swipe as Back");
    // After this key, the browser would draw rings.
    ada.type_keys(&ESCAPE.to_string());
    ada.wait_for_no(VIEWER);
    touch(ada, "[aria-label='Channel actions']", (0.0, 0.0));
    ada.wait_for(".sheet .option:focus");
    assert_eq!(ada.run("return getComputedStyle(document.activeElement).outlineStyle"), "none");
    touch(ada, ".sheet", (0.0, 40.0));
    ada.until("the sheet is back", r#"return document.querySelector(".sheet").style.translate === """#);
    touch(ada, ".sheet", (0.0, 200.0));
    ada.wait_for_no(".sheet");
    office.audit.finish();
}

/// Closes any viewer, and opens this file in one.
fn view(browser: &mut Browser, name: &str) {
    browser.run(r#"document.querySelector("dialog")?.close()"#);
    browser.wait_for_no(VIEWER);
    browser.click(css(&format!("a.file[title='{name}']")));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn documents_open_in_the_page_and_a_conversation_lists_its_files() {
    let mut office = Office::start();
    let ada = &mut office.audit.browser;
    let files = format!(
        r#"new File([Array.from({{ length: 200000 }}, (_, at) => `line ${{at}}.\n`).join("")], "server.log"),
        new File(["Name;Note\nJ", hex("fc"), 'rgen;"<b>a;b</b>"\n'], "people.csv"), new File(["import os"], "job.py"),
        new File([hex("000102")], "data.txt"), new File([{PDF:?}], "plan.pdf"), new File(["<h1>no</h1>"], "page.pdf")"#
    );
    send_files(ada, &files);
    view(ada, "server.log");
    assert!(ada.wait_for(css(".paper").showing("line 0.")).len() <= 200_000);
    ada.click(button("Show the end"));
    ada.wait_for(css(".paper").showing("line 199999."));
    let read = r#"return performance.getEntriesByType("resource").filter(({ name }) => /files\/[\d.]+$/.test(name))
        .reduce((sum, one) => sum + one.encodedBodySize, 0)"#;
    assert!(ada.run(read).as_u64().is_some_and(|bytes| bytes <= 400_000), "{}", ada.run(read));
    view(ada, "job.py");
    let ada = office.look_at("file-code", ".paper .keyword");
    view(ada, "people.csv");
    assert_eq!(ada.wait_for(".paper tbody").trim(), "Jürgen\t<b>a;b</b>");
    let ada = office.look_at("file-table", ".paper table");
    select(ada, "[aria-label=Encoding]", "windows-1251");
    ada.wait_for(css(".paper").showing("Jьrgen"));
    for (name, notice) in [("data.txt", "is no text"), ("page.pdf", "is no PDF")] {
        view(ada, name);
        ada.wait_for(css(".paper").showing(notice));
    }
    view(ada, "plan.pdf");
    ada.until(
        "the PDF",
        r#"return document.querySelector("iframe")?.contentDocument.contentType === "application/pdf""#,
    );
    picture(ada, "file-pdf");

    let ada = office.open("/c/general");
    send_files(ada, r#"png("cover.png", 600, 400)"#);
    ada.click(button("Channel actions"));
    ada.click(button("Files"));
    let names = r#"[...document.querySelectorAll(".shared-files .covers")].map((one) => one.innerText)"#;
    ada.until("all files", &format!(r#"return {names}.length === 7 && {names}[0] === "cover.png""#));
    let ada = office.look_at("shared-files", ".shared-files img");
    ada.fill("main [type=search]", "cover");
    ada.until("one file", &format!("return {names}.length === 1"));
    ada.click(named("a", "cover.png"));
    ada.wait_for(css(VIEWER).showing("600 × 400"));
    office.audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_voice_message_plays_and_seeks() {
    let mut office = Office::start();
    let ada = &mut office.audit.browser;
    let files = r#"((words, bytes) => new File(
          ["RIFF", words(36 + bytes), "WAVEfmt ", words(16, 0x10001, 8000, 8000, 0x80001), "data", words(bytes),
            Uint8Array.from({ length: bytes }, (_, at) => 128 + 100 * Math.sin(at / 3) * Math.sin(at / 30000))],
          "Voice message (1m05s).wav", { type: "audio/wav" }))((...all) => new Uint32Array(all), 65 * 8000),
        new File(["noise"], "Voice message (0m03s).m4a", { type: "audio/mp4" })"#;
    send_files(ada, files);
    ada.wait_for(css(".voice").showing("1:05"));
    ada.click_with_mouse(button("Play"));
    ada.click(button("Speed: 1×"));
    let plays = r#"const { currentTime, playbackRate } = document.querySelector(".voice audio");
        const heights = document.querySelector(".track path:last-child").getAttribute("d").match(/v\d+/g);
        return currentTime > 0 && playbackRate === 1.5 && new Set(heights).size > 3"#;
    ada.until("sound and bars", plays);
    ada.click(button("Pause"));
    ada.click_with_mouse(".voice input");
    ada.until("the middle", r#"return Math.abs(document.querySelector(".voice audio").currentTime - 32) < 3"#);
    let ada = office.look_at("voice", ".voice");
    ada.click_with_mouse(last(".voice .tool"));
    ada.wait_for(css("a.file[download]").showing("Cannot be played here"));
    office.audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_card_has_title_and_local_time_and_a_status_ends() {
    let mut office = Office::start();
    office.stores("time_zone", &json!("Asia/Tokyo"));
    office.open("/settings").fill(field("title", "title"), "Designer");
    office.stores("title", &json!("Designer"));
    let ada = office.open("/c/general");
    ada.click(".sidebar button.me");
    ada.click(button("Set a status"));
    ada.click(button("📅 In a meeting"));
    let ada = office.look_at("status-end", "[data-testid=status] select");
    ada.click(button("Save"));
    ada.wait_for(css("[data-testid=message] [data-testid=status-mark]").showing("📅"));
    ada.click(named("[data-testid=message] button", "ada"));
    let card = ada.wait_for("[data-testid=profile]");
    assert!(["Designer", "In a meeting until", "local time"].iter().all(|fact| card.contains(fact)), "{card}");
    office.look_at("profile-card", "[data-testid=profile]");

    office.person("admin").does("PATCH", "/v1/me", &json!({ "status": "Back soon", "status_until": in_seconds(10) }));
    let ada = &mut office.audit.browser;
    ada.wait_for(css("[data-testid=profile]").showing("Back soon"));
    ada.wait_for_no("[data-testid=status-mark]");
    office.audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn keywords_quiet_days_and_link_previews_are_set() {
    let mut office = Office::start();
    office.open("/settings/notifications").fill(field("keywords", "keywords"), "outage, on call,,");
    office.stores("keywords", &json!(["outage", "on call"]));
    let ada = &mut office.audit.browser;
    ada.click("[name=quiet-days]");
    for (day, kind) in [("sun", "usual"), ("mon", "never"), ("fri", "hours")] {
        select(ada, &format!("[name={day}]"), kind);
    }
    ada.wait_for("[data-setting=fri][data-state=saved]");
    ada.run(r#"document.querySelector("[name=fri-from]").scrollIntoView({ block: "center" })"#);
    office.look_at("quiet-days", "[name=fri-from]");
    let hours = |from: &str, to: &str| json!({ "from": from, "to": to });
    let days =
        json!({ "mon": hours("00:00", "00:00"), "fri": hours("22:00", "08:00"), "sat": hours("00:00", "24:00") });
    office.stores("quiet_days", &json!({ "time_zone": "Asia/Tokyo", "days": days }));

    let previews =
        |office: &Office| office.person("admin").does("GET", "/v1/team", &Value::Null)["link_previews"].take();
    let before = previews(&office);
    office.open("/admin/team").click("[name=link_previews]");
    if before == false {
        office.audit.browser.click(button("Turn on"));
    }
    eventually("the switch", || (previews(&office) != before).then_some(()));
    office.audit.finish();
}

/// Chooses the first match in a filter's list, and waits for the text of the search and for its one result.
fn narrows(ada: &mut Browser, (chip, typed): (&str, &str), query: &str) {
    ada.click(button(chip));
    ada.fill(field("finder", "find"), typed);
    let found = r#"document.querySelectorAll("[data-testid=result]").length === 1"#;
    ada.until(query, &format!(r#"return document.querySelector("[name=q]").value === {query:?} && {found}"#));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn filters_write_known_names_and_code_in_a_hit_stays_code() {
    let mut office = Office::start();
    operator(&office.cluster, &["user", "change", "bob", "--display-name", "Bo Beta"]);
    let bob = office.person("member");
    let opened = bob.does("POST", "/v1/conversations", &json!({ "title": "Vertrieb Süd", "members": ["ada"] }));
    let text = "It fails:\n```\none\ntwo\nif offer:\n    send()\nfive\nsix\nseven\n```";
    bob.posts(opened["channel"]["name"].as_str().expect("a name"), &json!({ "text": text }));
    bob.posts("general", &json!({ "text": "an offer" }));
    let ada = office.open("/search?q=offer");
    ada.look_like(LAPTOP);
    narrows(ada, ("In", "vert"), r#"offer in:"Vertrieb Süd""#);
    narrows(ada, ("From", "beta"), r#"offer in:"Vertrieb Süd" from:"Bo Beta""#);
    ada.wait_for(button("From Bo Beta"));
    assert_eq!(ada.wait_for(".hits pre"), "…\ntwo\nif offer:\n    send()\nfive\n…");
    office.look_at("search-names", ".hits mark");

    // A name that two people have would be ambiguous.
    operate(&office.cluster, "user add bo2").is(0, &[]);
    operator(&office.cluster, &["user", "change", "bo2", "--display-name", "Bo Beta"]);
    narrows(office.open("/search?q=fails"), ("From", "bob"), "fails from:bob");
    office.audit.finish();
}
