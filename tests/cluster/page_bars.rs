//! How much the web page costs its browser. Run by name, while nothing else runs:
//! `cargo test --release --test cluster page_bars -- --ignored --nocapture`.

use super::browser::{Browser, LAPTOP};
use super::harness::{Cluster, DEMO};
use super::http::{Client, Request};
use super::page::enter;
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

const MESSAGES: u32 = 100_000;
const WRITERS: usize = 64;
const HEAP_MIB_MAX: f64 = 60.0;

/// Posts `count` messages, with all writers at once. `message` gives the body of each.
pub fn fill(cluster: &Cluster, channel: &str, count: u32, message: impl Fn(u32) -> Value + Sync) {
    fill_all(cluster, count, |number| (channel.to_owned(), message(number)));
}

/// The same with a channel for each message.
pub fn fill_all(cluster: &Cluster, count: u32, message: impl Fn(u32) -> (String, Value) + Sync) {
    let next = AtomicU32::new(0);
    scope(|scope| {
        for writer in 0..WRITERS {
            let (next, message) = (&next, &message);
            let gateway = cluster.client_ports[writer % cluster.client_ports.len()];
            scope.spawn(move || {
                let mut client = Client::new(gateway);
                loop {
                    let number = next.fetch_add(1, Ordering::Relaxed);
                    if number >= count {
                        return;
                    }
                    let (channel, body) = message(number);
                    let path = format!("/v1/channels/{channel}/messages");
                    let request = Request::with_body("POST", &path, &body);
                    let reply = client.send(&request).expect("an answer");
                    assert_eq!(reply.status, 201);
                }
            });
        }
    });
}

fn heap_mib(browser: &mut Browser) -> f64 {
    browser.devtools("HeapProfiler.collectGarbage", &json!({}));
    browser.run("return performance.memory.usedJSHeapSize").as_f64().expect("a size") / f64::from(1 << 20)
}

#[test]
#[ignore = "measures; run by name"]
fn bar_the_page_stays_small_and_quick() {
    let cluster = Cluster::ready(DEMO);
    let text = |number| format!("Message {number}: *some* words, `code` and https://example.com/{number}");
    fill(&cluster, "long", MESSAGES, |number| json!({ "text": text(number) }));
    let mut browser = Browser::start(LAPTOP);
    enter(&mut browser, cluster.client_ports[0], "ada", "long");
    let url = format!("http://{}/c/long", cluster.client_ports[0]);
    browser.open(&url);
    let paint = browser
        .until("a painted page", r#"return performance.getEntriesByName("first-contentful-paint")[0]?.startTime"#);
    println!("first paint after {} ms", paint.as_f64().expect("a time").round());
    println!("heap after the first page: {:.1} MiB", heap_mib(&mut browser));

    // Scrolls up until the oldest message is there.
    let first =
        Client::new(cluster.client_ports[0]).get("/v1/channels/long/messages?order=asc&limit=1").expect("an answer");
    let oldest = &first.json["messages"][0]["id"];
    browser.run(&format!(
        r#"const scroller = document.querySelector("[data-testid=messages]");
        const up = () => {{
            scroller.scrollTop = -scroller.scrollHeight;
            window.isThere = scroller.querySelector("[data-testid=message]").dataset.id === {oldest};
            if (!window.isThere) requestAnimationFrame(up);
        }};
        up();"#
    ));
    let begun = Instant::now();
    while browser.run("return window.isThere") != Value::Bool(true) {
        assert!(begun.elapsed() < Duration::from_secs(1_800), "the oldest message never comes");
        sleep(Duration::from_secs(1));
    }
    let kept = browser.run(r#"return document.querySelectorAll("[data-testid=message]").length"#);
    println!("{MESSAGES} messages scrolled past in {:.0} s; {kept} in the document", begun.elapsed().as_secs_f64());
    let heap = heap_mib(&mut browser);
    println!("heap after that: {heap:.1} MiB");
    assert!(heap < HEAP_MIB_MAX, "the page drops messages that are far from the visible ones");

    browser.open(&url);
    // The oldest messages may count as read by now, and the channel then opens there.
    browser.until("messages", r#"return document.querySelector("[data-testid=message]") !== null"#);
    browser.run(r#"document.querySelector("[data-testid=jump-newest]").click()"#);
    browser.until("the end", r#"return document.querySelector("[data-testid=jump-newest]").hidden"#);
    browser.run(r#"window.tasks = []; new PerformanceObserver((list) => list.getEntries().forEach(({ duration }) => tasks.push(duration))).observe({ type: "longtask" });"#);
    let is_over = AtomicBool::new(false);
    scope(|scope| {
        for writer in 0..10 {
            let (is_over, gateway) = (&is_over, cluster.client_ports[writer % 2]);
            scope.spawn(move || {
                let mut client = Client::new(gateway);
                while !is_over.load(Ordering::Relaxed) {
                    client.send(&Request::post("/v1/channels/long/messages", "one of many")).expect("an answer");
                    sleep(Duration::from_millis(100));
                }
            });
        }
        sleep(Duration::from_secs(20));
        is_over.store(true, Ordering::Relaxed);
    });
    let newest = r#"return [...document.querySelectorAll("[data-testid=text]")].at(-1).innerText === "one of many""#;
    browser.until("the newest message", newest);
    println!("frames over 50 ms while about 100 messages a second come, for 20 s: {}", browser.run("return tasks"));
}
