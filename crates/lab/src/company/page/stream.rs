//! The socket of a page: its reconnections, the order of its events, its probes, and the presence.

use super::{CLUSTER, Http, Page, back_off};
use crate::company::scan;
use crate::company::socket::{Answer, Socket};
use lockstep_client::Gateway;
use lockstep_protocol::feed::Position;
use serde_json::json;
use std::cell::Cell;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

/// The time between two calls of `tick`.
pub const TICK: Duration = Duration::from_millis(250);
/// One of so many pages is visible.
const VISIBLE_EVERY: usize = 5;
const QUIET: Duration = Duration::from_millis(1_250);
const HANDSHAKE_MAX: Duration = Duration::from_secs(12);
const FIRST_PAUSE: Duration = Duration::from_millis(100);
const REPORT_EVERY: Duration = Duration::from_secs(255);
const PRESENT_MAX: usize = 200;

#[derive(Default)]
pub(super) struct State {
    position: Cell<Option<Position>>,
    greeted: Notify,
    takes_people: Cell<bool>,
    takes_presence: Cell<bool>,
    lost_at: Cell<Option<Instant>>,
    /// `None` while a probe is under way.
    heard_at: Cell<Option<Instant>>,
    probed_at: Cell<Option<Instant>>,
}

/// Slow timers fire by chance, so that a short run has the load of a whole day.
fn is_due(interval: Duration) -> bool {
    fastrand::f64() < TICK.div_duration_f64(interval)
}

impl Page {
    /// Returns at the gateway's greeting.
    pub(super) async fn connect(self: &Rc<Self>, position: Position) {
        self.stream.position.set(Some(position));
        self.spawn(|page| page.follow(self.number));
        self.stream.greeted.notified().await;
    }

    /// A stopped page goes on at the next gateway.
    pub fn reconnect(self: &Rc<Self>) {
        self.is_settled.set(false);
        self.stream.lost_at.set(Some(Instant::now()));
        self.spawn(|page| page.follow(self.number + 1));
    }

    async fn follow(self: Rc<Self>, place: usize) {
        let mut failures = 0;
        loop {
            let gateway = self.office.gateway(place);
            let served = self.serve(&gateway).await;
            failures = if self.line.is_live.get() { 1 } else { failures + 1 };
            self.line.end();

            match (&*self.office.killed.borrow(), served) {
                (Some((killed, at)), _) if *killed == gateway => self.stream.lost_at.set(Some(*at)),
                (_, Ok(())) => self.office.fault("a socket ended"),
                (_, Err(answer)) => self.office.refused("a socket", &answer),
            }

            let pause = if failures == 1 { FIRST_PAUSE } else { back_off(failures - 1) };
            let pause = sleep(pause.mul_f64(0.5 + fastrand::f64() / 2.0));
            if failures > 1 {
                Box::pin(self.find_out(place)).await; // Boxed to keep the usual future small.
            }
            pause.await;
        }
    }

    /// A new browser connects before it shows a channel, and names that channel afterwards.
    fn is_blank(&self) -> bool {
        self.mirror.borrow().since.is_empty()
    }

    /// Returns when the socket ends.
    async fn serve(self: &Rc<Self>, gateway: &Gateway) -> Result<(), Answer> {
        self.stream.probed_at.set(None);
        let after = self.stream.position.get().map(|position| position.to_string()).unwrap_or_default();
        let channel = if self.is_blank() { String::new() } else { format!("&channel={}", self.person.channel) };
        let path = format!("/v1/socket?after={after}&signals=1&joined=true{channel}");
        self.line.record(json!({ "http": true, "path": path }));

        let opened = timeout(HANDSHAKE_MAX, Socket::open(gateway, &path, &self.person.token)).await;
        let socket = opened.map_err(|_| Answer::default())??;
        self.line.serve(socket, |text| self.hear(text)).await;
        Ok(())
    }

    /// A browser does not say why a socket was refused, so the page asks.
    async fn find_out(&self, place: usize) {
        let (answer, _) = Http::to(self.office.gateway(place)).get(self, CLUSTER, None).await;
        if !answer.is_success() {
            self.office.refused("cluster", &answer);
        }
    }

    fn hear(self: &Rc<Self>, text: &str) {
        self.stream.heard_at.set(Some(Instant::now()));
        if let Some(at) = self.stream.probed_at.take() {
            self.office.time("probe", at);
        }

        match scan::string(text, "type") {
            "answer" => {
                if let Some(refusal) = self.line.hear_answer(text) {
                    self.office.refused("a message without a request", &refusal);
                }
            }
            "hello" => self.greet(text),
            "position" => self.advance(scan::string(text, "position")),
            "reset" => self.office.fault("a stream was reset"),
            kind => {
                self.advance(scan::string(text, "id"));
                self.hear_event(kind, text);
            }
        }
    }

    fn advance(&self, position: &str) {
        let Ok(next) = position.parse::<Position>() else { return };
        let last = self.stream.position.replace(Some(next));
        if last.is_some_and(|last| last.sort_key() > next.sort_key()) {
            self.office.fault("an event came out of order");
        }
    }

    fn greet(self: &Rc<Self>, hello: &str) {
        let takes = scan::list(hello, "takes");
        self.stream.takes_people.set(takes.contains(&"people"));
        self.stream.takes_presence.set(takes.contains(&"presence"));
        self.line.is_live.set(true);
        if self.is_blank() {
            self.line.send(&json!({ "follow": [self.person.channel] }).to_string());
        }
        self.name_people();
        self.line.repeat_requests();
        self.stream.greeted.notify_one();

        if let Some(at) = self.stream.lost_at.take() {
            self.office.time("follow again", at);
        }
        if self.is_in() {
            self.spawn(Self::send_late_requests);
        }
    }

    async fn send_late_requests(self: Rc<Self>) {
        sleep(self.office.pause(Duration::from_millis(fastrand::u64(3_000..9_000)))).await;
        self.report_presence().await;
        self.is_settled.set(true);
    }

    pub(super) fn name_people(&self) {
        let mirror = self.mirror.borrow();
        if self.stream.takes_people.get() && !mirror.people.is_empty() {
            self.line.send(&format!(r#"{{"people":["{}"]}}"#, mirror.people.join("\",\"")));
        }
    }

    pub(super) async fn report_presence(&self) {
        let partners = &self.person.partners;
        let people = serde_json::to_string(&partners[..partners.len().min(PRESENT_MAX)]).unwrap_or_default();
        let fields = format!(r#""active":true,"channel":"{}","people":{people}"#, self.person.channel);
        if self.stream.takes_presence.get() {
            self.line.send(&format!(r#"{{"presence":{{{fields}}}}}"#));
        } else {
            let body = format!(r#","body":{{"lasting":true,{fields}}}"#);
            self.ask_once("presence", "PUT", "/v1/me/clients/1", &body).await;
        }
    }

    /// Runs the page's timers.
    pub fn tick(self: &Rc<Self>, now: Instant) {
        if !self.line.is_live.get() {
            return;
        }

        let is_visible = self.number.is_multiple_of(VISIBLE_EVERY);
        let is_quiet = self.stream.heard_at.get().is_some_and(|at| now >= at + QUIET);
        if is_quiet && (is_visible || self.line.is_waiting()) {
            self.stream.heard_at.set(None);
            self.stream.probed_at.set(Some(now));
            self.line.send(r#"{"n":0,"path":"/healthz"}"#);
        }

        if is_due(REPORT_EVERY) {
            self.spawn(|page| async move { page.report_presence().await });
        }
    }
}
