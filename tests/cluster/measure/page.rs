//! The budgets of the web page. Run by name, while nothing else runs:
//! `cargo test --release --test cluster measure::page:: -- --ignored --nocapture --test-threads=1`.
//!
//! `LOCKSTEP_PAGE_MESSAGES` sets how many messages are scrolled past. The test prints all figures before it fails.
//! With `LOCKSTEP_PAGE_TIMES=print`, no time fails it. That suits a machine that does other work, too.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::button;
use crate::support::fill::fill;
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::{Client, Request};
use crate::support::page::{LIVE, enter};
use serde_json::{Value, json};
use std::thread::{scope, sleep};
use std::time::{Duration, Instant};

const MESSAGES: u32 = 100_000;
/// A time is the median of this many runs.
const RUNS: usize = 5;
const FLOOD_SECONDS: u32 = 20;

/// Runs before each page. `painted` gives the time of the first frame that has an element.
const PROBE: &str = r#"window.tasks = [];
    new PerformanceObserver((list) => list.getEntries().forEach(({ duration }) => tasks.push(duration))).observe({ type: "longtask" });
    window.painted = (selector) => new Promise((done) => {
      const observer = new MutationObserver(() => {
        if (!document.querySelector(selector)) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => done(performance.now())));
      });
      observer.observe(document, { childList: true, subtree: true });
    });
    window.messagesShown = painted("[data-testid=message]");"#;

/// Follows `PROBE`. A first visit has no snapshot of the store, and no service worker fetches files beside it.
const FIRST_VISIT: &str = r#"if (location.protocol === "http:") localStorage.removeItem("lockstep:snapshot");
    if (navigator.serviceWorker) navigator.serviceWorker.register = () => Promise.reject(new Error("no worker"));
    window.usable = painted("main:has([data-testid=message]) [data-testid=composer]");"#;

struct Bench {
    browser: Browser,
    cluster: Cluster,
    missed: Vec<&'static str>,
}

impl Bench {
    fn report(&mut self, what: &'static str, figure: f64, bar: f64, unit: &str) {
        println!("the page, {what}: {figure:.1} {unit} (bar: {bar} {unit})");
        let is_only_printed = unit == "ms" && std::env::var("LOCKSTEP_PAGE_TIMES").is_ok_and(|value| value == "print");
        if figure > bar && !is_only_printed {
            self.missed.push(what);
        }
    }

    fn number(&mut self, script: &str) -> f64 {
        self.browser.until(script, script).as_f64().expect("a number")
    }

    fn median(&mut self, mut run: impl FnMut(&mut Self) -> f64) -> f64 {
        let mut figures = [(); RUNS].map(|()| run(self));
        figures.sort_by(f64::total_cmp);
        figures[RUNS / 2]
    }

    /// Loads the page, and returns when its messages were painted.
    fn visit(&mut self, channel: &str) -> f64 {
        self.browser.open("about:blank");
        self.browser.open(&format!("http://{}/c/{channel}", self.cluster.client_ports[0]));
        let shown = self.number("return messagesShown");
        self.browser.until("live events", LIVE);
        shown
    }

    fn use_caches(&mut self, is_used: bool) {
        self.browser.devtools("Network.setCacheDisabled", &json!({ "cacheDisabled": !is_used }));
        self.browser.devtools("Network.setBypassServiceWorker", &json!({ "bypass": !is_used }));
    }

    /// Browsers report only tasks over 50 ms, so 0 stands for any shorter one.
    fn report_longest_task(&mut self, what: &'static str, bar: f64) {
        let longest = self.number("return Math.max(0, ...tasks.splice(0))");
        self.report(what, longest, bar, "ms");
    }

    /// Returns the message's id.
    fn post(&self, text: &str) -> Value {
        let mut posted = self.cluster.insist(&Request::post("/v1/channels/long/messages", text));
        assert_eq!(posted.status, 201);
        posted.json["message"]["id"].take()
    }

    fn wait_for_last(&mut self, text: &str) {
        let last = r#"[...document.querySelectorAll("[data-testid=text]")].at(-1)"#;
        self.browser.until(text, &format!("return {last}.innerText === {text:?}"));
    }

    /// Requests that go over the web socket are not counted.
    fn first_visit(&mut self) {
        self.use_caches(false);
        let paint = self.median(|bench| {
            bench.visit("other");
            bench.number(r#"return performance.getEntriesByName("first-contentful-paint")[0]?.startTime"#)
        });
        let bytes = self.number(
            r#"return messagesShown.then((at) => ["navigation", "resource"].flatMap((type) => performance.getEntriesByType(type))
                 .filter((one) => one.startTime < at && !one.name.endsWith(".woff2"))
                 .reduce((sum, one) => sum + one.encodedBodySize, 0))"#,
        );

        println!("compressed bytes until the user can write, without the font: {:.1} kB", bytes / 1e3);
        self.report("first paint", paint, 300.0, "ms");
        self.use_caches(true);
    }

    fn second_visit(&mut self) {
        self.visit("long");
        let shown = self.median(|bench| bench.visit("long"));
        self.report("second visit until messages show", shown, 250.0, "ms");
    }

    fn switch_to(&mut self, channel: &str) -> f64 {
        let script = format!(
            r#"const [shown, begun] = [painted("main[aria-label='#{channel}'] [data-testid=message]"), performance.now()];
            document.querySelector("[data-testid=sidebar] a[href='/c/{channel}']").click();
            return shown.then((at) => at - begun)"#
        );
        // The drawing of the last conversation is no part of this switch.
        self.browser.run("return new Promise((done) => requestIdleCallback(() => done(), { timeout: 2000 }))");
        let time = self.number(&script);
        self.browser.until("all rows", r#"return document.querySelectorAll("[data-testid=message]").length >= 100"#);
        time
    }

    fn switch(&mut self) {
        let time = self.median(|bench| {
            bench.switch_to("other");
            bench.switch_to("long")
        });
        self.report("switch to a conversation that was open before", time, 50.0, "ms");
    }

    /// The time for which the page's thread has worked so far.
    fn busy_ms(&mut self) -> f64 {
        let answer = self.browser.devtools("Performance.getMetrics", &json!({}));
        let metrics = answer["metrics"].as_array().expect("a list");
        let tasks = metrics.iter().find(|metric| metric["name"] == "TaskDuration").expect("the time of all tasks");
        tasks["value"].as_f64().expect("seconds") * 1e3
    }

    /// All work from a key until its frame is painted. The wait for the screen's next refresh does not count.
    fn press(&mut self, key: char) -> f64 {
        let painted = "new Promise((done) => requestAnimationFrame(() => setTimeout(done)))";
        let before = self.busy_ms();
        self.browser.devtools("Input.dispatchKeyEvent", &json!({ "type": "keyDown", "key": key, "text": key }));
        self.browser.devtools("Runtime.evaluate", &json!({ "expression": painted, "awaitPromise": true }));
        self.busy_ms() - before
    }

    fn keys(&mut self) {
        let text = ["The quick brown fox jumps over the lazy dog."; 4].join(" ");
        self.browser.click_with_mouse("[data-testid=composer][contenteditable]");
        self.browser.devtools("Performance.enable", &json!({}));
        let mut times = Vec::from_iter(text.chars().map(|key| self.press(key)));
        self.browser.devtools("Performance.disable", &json!({}));
        assert_eq!(self.browser.run("return document.activeElement.value"), text);

        times.sort_by(f64::total_cmp);
        self.report("a key in the composer, p95", times[times.len() * 95 / 100], 16.0, "ms");
    }

    fn scroll_past_all(&mut self, count: u32) {
        self.browser.run(
            r#"const scroller = document.querySelector("[data-testid=messages]");
            const up = () => {
                scroller.scrollTop = -scroller.scrollHeight;
                window.isThere = document.querySelector("[data-testid=beginning]") !== null;
                if (!window.isThere) requestAnimationFrame(up);
            };
            up();"#,
        );
        let begun = Instant::now();
        while self.browser.run("return window.isThere") != Value::Bool(true) {
            assert!(begun.elapsed() < Duration::from_secs(1_800), "the oldest message never comes");
            sleep(Duration::from_secs(1));
        }
        let kept = self.number(r#"return document.querySelectorAll("[data-testid=message]").length"#);
        println!("{count} messages scrolled past in {:.0} s", begun.elapsed().as_secs_f64());
        self.report("messages in the document", kept, 400.0, "rows");
        self.browser.devtools("HeapProfiler.collectGarbage", &json!({}));
        let heap = self.number("return performance.memory.usedJSHeapSize");
        self.report("heap after that", heap / 1e6, 64.0, "MB");
    }

    /// Ten writers post ten messages a second each.
    fn flood(&mut self) {
        self.browser.click("[data-testid=jump-newest]");
        self.browser.until("the end", r#"return document.querySelector("[data-testid=jump-newest]").hidden"#);
        self.browser.run("tasks.length = 0");
        let begun = Instant::now();
        scope(|scope| {
            for writer in 0..10 {
                let mut client = Client::new(self.cluster.client_ports[writer as usize % 2]);
                scope.spawn(move || {
                    for round in 0..10 * FLOOD_SECONDS {
                        sleep((Duration::from_millis(10) * (10 * round + writer)).saturating_sub(begun.elapsed()));
                        client.send(&Request::post("/v1/channels/long/messages", "one of *many*")).expect("an answer");
                    }
                });
            }
        });
        println!("{:.0} new messages a second", f64::from(100 * FLOOD_SECONDS) / begun.elapsed().as_secs_f64());
        self.post("the last one");
        self.wait_for_last("the last one");
        self.report_longest_task("longest task while they arrive", 50.0);
    }

    /// Each text arrives at the end of the list, and is then unfolded. It is folded again, because the bar is for one.
    fn longest_messages(&mut self) {
        let pieces = [
            "word ",
            "a",
            "*a* ",
            "*a ",
            "- a\n",
            "> a\n",
            ":tada:",
            "@ada ",
            "https://a.example/ ",
            "`a` ",
            "\n.",
            "[a](",
        ];
        let code = format!("```js\n{}```", "let a = f(1, \"b\");\n".repeat(2_100));
        for text in pieces.map(|piece| piece.repeat(40_000 / piece.len())).into_iter().chain([code]) {
            let id = self.post(&text);
            let row = format!(r#"document.querySelector('[data-id={id}]')"#);
            // The answer to the post can come before its event reaches the page.
            self.browser.until("the message", &format!("return {row} !== null"));
            self.browser.run(&format!(r#"{row}.querySelector(".unfold")?.click()"#));
            // The rest of a long text is drawn in portions.
            sleep(Duration::from_secs(2));
            self.browser.run(&format!(r#"{row}.querySelector(".unfold")?.click()"#));
            self.browser.run(r#"document.querySelector("[data-testid=jump-newest]").click()"#);
            println!("{:?}: tasks over 50 ms so far: {}", &text[..12], self.browser.run("return tasks"));
        }
        self.report_longest_task("longest task for a message of 40,000 characters", 125.0);
    }
}

#[test]
#[ignore = "measures; run by name"]
fn bar_the_page_stays_small_and_quick() {
    let count = std::env::var("LOCKSTEP_PAGE_MESSAGES").map_or(MESSAGES, |count| count.parse().expect("a number"));
    let cluster = Cluster::ready(DEMO);
    let text = |number| format!("Message {number}: *some* words, `code` and https://example.com/{number}");
    fill(&cluster, "long", count.max(200), |number| json!({ "text": text(number) }));
    fill(&cluster, "other", 200, |number| json!({ "text": text(number) }));
    let mut browser = Browser::start(LAPTOP);
    browser.devtools("Network.enable", &json!({}));
    browser.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": PROBE }));
    enter(&mut browser, cluster.client_ports[0], "ada", "other");
    let mut bench = Bench { browser, cluster, missed: Vec::new() };
    bench.visit("long");
    bench.browser.click(button("Join"));
    bench.first_visit();
    // The developer tools would keep all answers.
    bench.browser.devtools("Network.disable", &json!({}));
    bench.second_visit();
    bench.switch();
    bench.keys();
    bench.scroll_past_all(count);
    bench.flood();
    bench.longest_messages();
    assert!(bench.missed.is_empty(), "over their bars: {:#?}", bench.missed);
}

/// The page is usable when the messages and the composer are painted. That time depends on the machine, so the test
/// only prints it.
#[test]
#[ignore = "measures; run by name"]
fn a_first_visit_on_a_slow_network() {
    let cluster = Cluster::ready(DEMO);
    fill(&cluster, "other", 200, |number| json!({ "text": format!("Message {number}: *some* words and `code`") }));
    let mut browser = Browser::start(LAPTOP);
    browser.devtools("Network.enable", &json!({}));
    browser.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": format!("{PROBE}{FIRST_VISIT}") }));
    enter(&mut browser, cluster.client_ports[0], "ada", "other");

    let rate_bytes = 5_000_000 / 8;
    let network =
        json!({ "offline": false, "latency": 50, "downloadThroughput": rate_bytes, "uploadThroughput": rate_bytes });
    browser.devtools("Network.emulateNetworkConditions", &network);
    let mut bench = Bench { browser, cluster, missed: Vec::new() };
    bench.use_caches(false);

    let usable_ms = bench.median(|bench| {
        bench.visit("other");
        bench.number("return usable")
    });
    println!("a first visit is usable after {:.2} s at 5 Mbit/s and 50 ms (budget: 1.5 s)", usable_ms / 1e3);
}
