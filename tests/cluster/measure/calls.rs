//! The bars of calls. Run by name, while nothing else runs:
//! `cargo test --release --test cluster measure::calls:: -- --ignored --nocapture`.
//!
//! `LOCKSTEP_CALL_MINUTES` sets the length of the long call, and of the one for lip sync.

use crate::support::accounts::{Person, add_user, closed};
use crate::support::bad_link::{BadLink, GOOD, Quality};
use crate::support::browser::Browser;
use crate::support::call_meters::{beep_and_flash, lip_gap_ms, longest_silence_ms, watch_silence};
use crate::support::call_page::{hears, sees_camera, team_in_browsers};
use crate::support::callers::{CALL_SETTINGS, Caller, Dial, media_process};
use crate::support::element::button;
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::page::LIVE;
use lockstep_media::signalling::PageState;
use serde_json::{Value, json};
use std::thread::sleep;
use std::time::{Duration, Instant};

const PEOPLE: usize = 25;
const WATCHED_FOR: Duration = Duration::from_secs(20);

fn call_minutes(default: u64) -> u64 {
    std::env::var("LOCKSTEP_CALL_MINUTES").map_or(default, |text| text.parse().expect("a number"))
}

struct Team {
    cluster: Cluster,
    admin: String,
    tokens: Vec<String>,
    channel: String,
}

impl Team {
    fn start() -> Self {
        let (cluster, tokens) = closed(Plan { settings: CALL_SETTINGS, ..SMALL });
        let names = Vec::from_iter((0..PEOPLE).map(|number| format!("user{number}")));
        let admin = tokens["admin"].clone();
        let tokens = names.iter().map(|name| format!("Bearer {}", add_user(&cluster, name))).collect();
        Person(&cluster, &admin).does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
        let opened =
            Person(&cluster, &admin).does("POST", "/v1/conversations", &json!({ "title": "all", "members": names }));
        Self { channel: opened["channel"]["name"].as_str().expect("a key").to_owned(), cluster, admin, tokens }
    }

    /// The first three speak, and the first one shares a screen.
    fn join(&self, number: usize) -> Caller {
        let caller = Dial { gateway: 0, bearer: &self.tokens[number], channel: &self.channel, mark: number as u8 }
            .join(&self.cluster);
        let page_state = PageState { microphone: number < 3, screen: number == 0, ..caller.client().page_state };
        caller.client().page_state = page_state;
        caller
    }

    fn media_file(&self, name: &str) -> String {
        format!("/proc/{}/{name}", media_process(self.cluster.gateways[0].id()).expect("a media process"))
    }

    fn media_seconds(&self) -> f64 {
        let text = std::fs::read_to_string(self.media_file("schedstat")).expect("Linux");
        text.split(' ').next().and_then(|nanoseconds| nanoseconds.parse::<f64>().ok()).expect("a number") / 1e9
    }

    /// The media process's own memory, its sockets and its threads.
    fn footprint(&self) -> String {
        let status = std::fs::read_to_string(self.media_file("status")).expect("Linux");
        let lines =
            status.lines().filter(|line| ["RssAnon", "VmRSS", "Threads"].iter().any(|name| line.starts_with(name)));
        let files = std::fs::read_dir(self.media_file("fd")).expect("Linux").count();
        format!("{}, {files} open files", Vec::from_iter(lines.flat_map(str::split_whitespace)).join(" "))
    }

    fn p99_of_posts(&self) -> Duration {
        let post = |_| {
            sleep(WATCHED_FOR / 400);
            let begun = Instant::now();
            Person(&self.cluster, &self.admin).posts("general", &json!({ "text": "a post" }));
            begun.elapsed()
        };
        let mut times = Vec::from_iter((0..400).map(post));
        times.sort();
        times[395]
    }
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_full_call_and_a_removal() {
    let team = Team::start();
    let before = team.p99_of_posts();
    let all = Vec::from_iter((0..PEOPLE).map(|number| team.join(number)));
    all[3..].iter().for_each(|caller| caller.hears(&[0, 1, 2]));
    sleep(WATCHED_FOR / 2); // The estimates of the links rise.
    all.iter().for_each(|caller| drop(caller.take()));
    let begun = (Instant::now(), team.media_seconds());
    let during = team.p99_of_posts();
    let seconds = team.media_seconds() - begun.1;
    let received = Vec::from_iter(all.iter().map(Caller::take));
    let packets: usize = received.iter().flat_map(|one| one.sounds.values().chain(one.fragments.values())).sum();
    let elapsed = begun.0.elapsed().as_secs_f64();
    println!(
        "25 people, 3 voices, 1 screen: {:.2} cores for {:.0} packets a second",
        seconds / elapsed,
        packets as f64 / elapsed
    );
    println!(
        "{:.1} µs for each packet; p99 of posts {before:?} before, {during:?} during",
        1e6 * seconds / packets as f64
    );

    Person(&team.cluster, &team.admin).does(
        "DELETE",
        &format!("/v1/channels/{}/members?user=user9", team.channel),
        &Value::Null,
    );
    let removed_at = Instant::now();
    let mut last = Duration::ZERO;
    while removed_at.elapsed() < Duration::from_secs(3) {
        sleep(Duration::from_millis(10));
        last = if all[9].take().datagrams > 0 { removed_at.elapsed() } else { last };
    }
    println!("the last packet reaches a removed person after {last:?}");
}

#[test]
#[ignore = "measures; run by name"]
fn bar_nothing_stays_after_many_joins_and_a_long_call() {
    let team = Team::start();
    let speaker = team.join(0);
    let visit = |count: usize, stay: Duration| {
        let all = Vec::from_iter((1..=count).map(|number| team.join(number)));
        all.iter().for_each(|caller| caller.hears(&[0]));
        sleep(stay);
        all.iter().for_each(Caller::hang_up);
        let people = || {
            Person(&team.cluster, &team.admin).does("GET", "/v1/calls", &Value::Null)["calls"][0]["call"]["people"]
                .take()
        };
        eventually("an empty call", || (people() == json!(["user0"])).then_some(()));
    };
    let settled = || {
        sleep(WATCHED_FOR); // The allocator returns memory slowly.
        team.footprint()
    };
    visit(20, Duration::ZERO);
    println!("after 20 joins: {}", settled());
    (0..50).for_each(|_| visit(20, Duration::ZERO));
    println!("after 1,000 more: {}", settled());
    let minutes = call_minutes(60);
    visit(4, Duration::from_secs(60 * minutes));
    println!("after a call of {minutes} minutes: {}", settled());
    drop(speaker);
}

/// Prints the share of concealed sound, and the frames that were decoded meanwhile.
fn watch(what: &str, both: &mut [Browser; 2]) {
    const COUNTS: &str = r#"return peers.at(-1).getStats().then((stats) => {
        const sum = (name) => [...stats.values()].reduce((sum, one) => sum + (one.type === "inbound-rtp" && one[name] || 0), 0);
        return [sum("totalSamplesReceived"), sum("concealedSamples"), sum("framesDecoded"), sum("frameHeight"), peers.length];
    })"#;
    let count = |browser: &mut Browser| serde_json::from_value::<[f64; 5]>(browser.run(COUNTS)).expect("numbers");
    sleep(WATCHED_FOR / 2);
    let before = both.each_mut().map(count);
    sleep(WATCHED_FOR);
    for ((name, browser), before) in ["the other person", "that person"].iter().zip(both).zip(before) {
        let [samples, concealed, frames, height, connections] = count(browser);
        let share = 100.0 * (concealed - before[1]) / (samples - before[0]);
        println!(
            "{what}, {name}: {share:.1} % concealed, {} frames of {height} lines, connection {connections}",
            frames - before[2]
        );
    }
}

#[test]
#[ignore = "measures; run by name"]
fn bar_the_first_sound_and_bad_links() {
    let port = gate::free_address();
    let (_cluster, mut both, _) = team_in_browsers(format!("[calls]\nlisten = \"{port}\"\n").leak());
    let link = BadLink::to(port);
    both[1].run(&format!(
        r#"const set = RTCPeerConnection.prototype.setRemoteDescription;
        RTCPeerConnection.prototype.setRemoteDescription = function ({{ type, sdp }}) {{
          return set.call(this, {{ type, sdp: sdp.replaceAll(" {} typ", " {} typ") }});
        }}"#,
        port.port(),
        link.address.port()
    ));
    both[0].click(button("Start a call"));
    both[1].wait_for("[data-testid=call] .faces");
    let first_sound = both[1].run(
        r#"const begun = performance.now();
        document.querySelector(".bar .call").click();
        return new Promise((done) => { const timer = setInterval(() => pitches().length && done(clearInterval(timer) ?? performance.now() - begun), 10) })"#,
    );
    println!("from the click to the first sound: {first_sound} ms");
    hears(&mut both[0], &[900]);
    for browser in &mut both {
        browser.click(button("Expand the call"));
        browser.click(button("Start camera"));
    }
    sees_camera(&mut both[1], "ada", "#ff0000");
    watch("a good link", &mut both);
    link.set(Quality { loss: 0.05, delay: Duration::from_millis(100), ..GOOD });
    watch("5 % loss and 100 ms", &mut both);
    link.set(Quality { bits_a_second: 500_000, ..GOOD });
    watch("500 kbit/s", &mut both);
}

/// On loopback, even separate streams arrive together. So the voices get a long buffer, which the cameras must follow.
#[test]
#[ignore = "measures; run by name"]
fn bar_lips_are_in_sync_after_five_minutes() {
    const UNPAIR: &str = r#"const set = RTCPeerConnection.prototype.setRemoteDescription;
        RTCPeerConnection.prototype.setRemoteDescription = function ({ type, sdp }) {
          const apart = (part) => part.startsWith("video") ? part.replaceAll(":speaker", ":apart") : part;
          return set.call(this, { type, sdp: sdp.split("\nm=").map(apart).join("\nm=") });
        }"#;
    const DELAY_VOICES: &str = r#"for (const receiver of peers.at(-1).getReceivers()) {
          if (receiver.track.kind === "audio") receiver.jitterBufferTarget = 400;
        }"#;

    let (_cluster, mut both, _) = team_in_browsers(CALL_SETTINGS);
    both.iter_mut().for_each(beep_and_flash);
    both[0].run(UNPAIR);
    both[0].click(button("Start a call"));
    both[1].click(button("Join the call"));

    for browser in &mut both {
        hears(browser, &[600]);
        browser.run(DELAY_VOICES);
        browser.click(button("Expand the call"));
        browser.click(button("Start camera"));
    }
    let minutes = call_minutes(5);
    sleep(Duration::from_secs(60 * minutes));

    let paired = lip_gap_ms(&mut both[1], "ada");
    let unpaired = lip_gap_ms(&mut both[0], "bob");
    println!("sound against picture after {minutes} minutes: {paired:.0} ms; as separate streams: {unpaired:.0} ms");
    assert_eq!(both[1].run("return peers.length"), 1, "the connection with the long buffer has lasted");
    assert!(paired <= 100.0 && unpaired > 100.0);
}

/// The gateway that stops also serves both pages. The crash shows that the meter finds silence.
#[test]
#[ignore = "measures; run by name"]
fn bar_an_orderly_stop_is_hardly_heard() {
    let (mut cluster, mut both, _) = team_in_browsers(CALL_SETTINGS);
    cluster.add_gateway(false);
    eventually("the second gateway", || cluster.client(1).get("/readyz").ok().filter(|reply| reply.status == 200));

    both[0].click(button("Start a call"));
    both[1].click(button("Join the call"));
    both.iter_mut().for_each(watch_silence);

    cluster.gateways[0].stop();
    let at_stop = both.each_mut().map(longest_silence_ms);

    cluster.gateways[0].start();
    for browser in &mut both {
        browser.until("live events", LIVE);
    }
    cluster.gateways[1].kill();
    let at_crash = both.each_mut().map(longest_silence_ms);

    println!("the longest silence of each person: {at_stop:.0?} ms at an orderly stop, {at_crash:.0?} ms at a crash");
    assert!(at_stop.iter().all(|silence| *silence <= 1_000.0));
    assert!(at_crash.iter().all(|silence| *silence > 1_000.0));
}
