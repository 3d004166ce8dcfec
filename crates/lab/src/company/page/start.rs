//! The start of a page: the session, the socket, one wave of reads, the people whom it shows, and its presence.

use super::{CLUSTER, Http, Page, pause_after};
use crate::company::delivery_check::Attendance;
use crate::company::report::WAIT_YOUR_TURN;
use crate::company::scan;
use futures_util::future::join_all;
use lockstep_protocol::feed::Position;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const REPORT_PAUSE: Duration = Duration::from_millis(250);
/// About this many authors are on a screen.
const AUTHORS: usize = 30;
/// The most handles in a request, and the most people whom a browser keeps.
const NAMES_MAX: usize = 100;

/// The part of a browser's snapshot that shapes its requests.
#[derive(Clone, Default)]
pub struct Mirror {
    /// Of the last answer of `changes`.
    pub(super) since: String,
    /// Of the first answer of a visit.
    people_since: String,
    /// The handles of the people whom the page has looked up.
    pub(super) people: Vec<String>,
    /// The conversations of the newest mentions and direct messages.
    mentioned: Vec<String>,
}

/// The page fetches so many conversations ahead.
const MENTIONED_MAX: usize = 2;

/// The conversations of the inbox's items that are meant for this person alone, the newest first.
fn mentioned_in(changes: &str) -> impl Iterator<Item = &str> {
    let items = scan::value(scan::value(changes, "inbox"), "items").split(']').next().unwrap_or_default();
    let is_personal = |item: &&str| !["reply", "channel", "everyone", ""].contains(&scan::string(item, "reason"));
    items.split('{').filter(is_personal).map(|item| scan::string(item, "channel"))
}

impl Page {
    pub(super) async fn start(self: Rc<Self>) {
        let (position, has_waited) = self.read_session().await;
        self.office.attendance[self.number].set(Attendance::Arriving);
        self.mirror.borrow_mut().people.truncate(NAMES_MAX);
        self.connect(position).await;

        let pause = sleep(self.office.pause(REPORT_PAUSE));
        self.load().await;
        if !has_waited {
            self.fetch_ahead().await;
        }
        pause.await;
        self.report_presence().await;
        self.is_settled.set(true);
    }

    /// Waits in the gateway's line, and says whether it had to.
    async fn read_session(&self) -> (Position, bool) {
        let mut http = Http::to(self.office.gateway(self.number));
        let mut arrival = "first";
        let mut failures = 0;
        loop {
            let (answer, position) = http.get(self, "/v1/session", Some(arrival)).await;
            match (answer.is_success(), position) {
                (true, Some(position)) => {
                    self.office.time("session", self.due_at);
                    return (position, arrival == "again");
                }
                (true, None) => self.office.fault("a session had no position, and was read again"),
                (false, _) => self.office.refused("session", &answer),
            }

            if arrival == "first" && answer.refusal() == WAIT_YOUR_TURN {
                arrival = "again";
                if answer.retry_after_s == Some(1) {
                    continue;
                }
            }
            failures += 1;
            sleep(pause_after(failures, &answer).mul_f64(1.0 + fastrand::f64() / 2.0)).await;
        }
    }

    async fn load(&self) {
        let is_new = self.mirror.borrow().since.is_empty();
        let cluster = async {
            if is_new {
                self.ask_once("cluster", "GET", CLUSTER, "").await;
            }
        };
        let screen = async {
            let (mut wanted, (authors, has_more), (), ()) =
                tokio::join!(self.read_changes(), self.read_messages(), self.read_channel(), self.read_members());
            let shown = [&self.person.handle].into_iter().chain(&self.person.partners).chain(&authors);
            wanted.extend(self.add_people(shown));
            self.look_up(wanted).await;
            self.enter();
            if has_more {
                self.read(&format!("/v1/channels/{}/stars?order=desc&limit=50", self.person.channel)).await;
            }
        };
        // The web app works without these responses, so it does not repeat the requests.
        let system_messages = format!("/v1/channels/{}/system-messages", self.person.channel);
        let [lines, additions] =
            [&*system_messages, "/v1/inbox/additions"].map(|path| self.ask_once("traces", "GET", path, ""));
        tokio::join!(screen, cluster, lines, additions);
    }

    async fn fetch_ahead(&self) {
        let mentioned = self.mirror.borrow().mentioned.clone();
        for key in mentioned.iter().filter(|key| **key != self.person.channel) {
            let path = format!("/v1/channels/{key}/messages?order=desc&limit=40&replies=false");
            self.ask_once("fetch ahead", "GET", &path, "").await;
        }
    }

    /// The screen is whole.
    fn enter(&self) {
        self.office.attendance[self.number].set(Attendance::In);
        self.office.time("open the page", self.due_at);
    }

    pub(super) async fn read(&self, path: &str) -> String {
        self.get("read for the page", path).await
    }

    /// Returns the kept people who have changed. The conversations and lists of a company fit into one answer.
    async fn read_changes(&self) -> Vec<String> {
        let query = match &*self.mirror.borrow() {
            Mirror { since, .. } if since.is_empty() => "lists=true".to_owned(),
            Mirror { since, people_since, people, .. } => {
                format!("since={since}&lists=true&people={}&people_since={people_since}", people.join("%2C"))
            }
        };
        let begun = Instant::now();
        let answer = self.read(&format!("/v1/me/changes?{query}")).await;
        self.office.time(if scan::is_true(&answer, "whole") { "whole changes" } else { "difference" }, begun);

        let since = scan::string(&answer, "since");
        let mut mirror = self.mirror.borrow_mut();
        mirror.since = since.to_owned();
        mirror.people_since = since.to_owned();

        let earlier = std::mem::take(&mut mirror.mentioned);
        for key in mentioned_in(&answer).map(str::to_owned).chain(earlier) {
            if mirror.mentioned.len() < MENTIONED_MAX && !mirror.mentioned.contains(&key) {
                mirror.mentioned.push(key);
            }
        }
        scan::list(&answer, "stale_people").into_iter().map(str::to_owned).collect()
    }

    /// Returns the authors on the screen, and whether older messages exist.
    async fn read_messages(&self) -> (Vec<String>, bool) {
        let key = &self.person.channel;
        let answer = self.read(&format!("/v1/channels/{key}/messages?order=desc&limit=100&replies=false")).await;
        let authors = scan::strings(&answer, "user").take(AUTHORS).map(str::to_owned).collect();
        (authors, scan::is_true(&answer, "has_more"))
    }

    async fn read_channel(&self) {
        self.read(&format!("/v1/directory/channels?names={}&details=true", self.person.channel)).await;
    }

    async fn read_members(&self) {
        self.read(&format!("/v1/channels/{}/members?limit=3", self.person.channel)).await;
    }

    /// Returns those of these people who are new to the page, and names them to the stream.
    pub(super) fn add_people<'h>(&self, handles: impl IntoIterator<Item = &'h String>) -> Vec<String> {
        let mut added = Vec::new();
        for handle in handles {
            let mut mirror = self.mirror.borrow_mut();
            if !mirror.people.contains(handle) {
                mirror.people.push(handle.clone());
                added.push(handle.clone());
            }
        }

        if !added.is_empty() {
            self.name_people();
        }
        added
    }

    pub(super) async fn look_up(&self, handles: Vec<String>) {
        let paths = Vec::from_iter(
            handles.chunks(NAMES_MAX).map(|part| format!("/v1/directory/users?names={}", part.join("%2C"))),
        );
        join_all(paths.iter().map(|path| self.get("look up people", path))).await;
    }
}
