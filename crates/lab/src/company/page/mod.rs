//! One open page: the requests of `crates/web/app/store`, with its pauses. The browser already has the page's files.
//!
//! `start` opens it, `stream` keeps its socket, and `talk` answers events.
//! The test `browser::requests` compares it with the real page.
//!
//! A page has one connection at a time, because all share one limit of open files. So its requests wait for the socket,
//! where the real page would turn to HTTP. It also keeps a socket whose probe is answered late.

mod start;
mod stream;
mod talk;

pub use start::Mirror;
pub use stream::TICK;

use super::delivery_check::Attendance;
use super::line::Line;
use super::office::Office;
use super::socket::Answer;
use crate::http::connection::Connection;
use lockstep_client::Gateway;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::{Index, ViewNumber};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::task::JoinHandle;
use tokio::time::sleep;

const CLUSTER: &str = "/v1/cluster?recent=true";
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(10);

/// The user of a page.
#[derive(Clone)]
pub struct Person {
    pub handle: String,
    pub token: String,
    /// The key of the open channel.
    pub channel: String,
    /// The handles of the people in the sidebar.
    pub partners: Vec<String>,
}

pub struct Page {
    pub line: Line,
    pub mirror: RefCell<Mirror>,
    /// When the person wanted to open the page.
    pub due_at: Instant,
    /// Whether the last request of the start or of a reconnection is done.
    pub is_settled: Cell<bool>,
    number: usize,
    person: Person,
    office: Rc<Office>,
    stream: stream::State,
    talk: RefCell<talk::State>,
    tasks: RefCell<Vec<JoinHandle<()>>>,
}

fn back_off(failures: u32) -> Duration {
    PAUSE_MIN.saturating_mul(2_u32.saturating_pow(failures.saturating_sub(1))).min(PAUSE_MAX)
}

fn pause_after(failures: u32, answer: &Answer) -> Duration {
    answer.retry_after_s.map_or(back_off(failures), Duration::from_secs)
}

impl Page {
    /// A new browser has an empty mirror.
    pub fn open(office: &Rc<Office>, number: usize, person: Person, mirror: Mirror, due_at: Instant) -> Rc<Self> {
        let page = Rc::new(Self {
            line: Line::default(),
            mirror: RefCell::new(mirror),
            due_at,
            is_settled: Cell::new(false),
            number,
            person,
            office: office.clone(),
            stream: stream::State::default(),
            talk: RefCell::default(),
            tasks: RefCell::default(),
        });
        page.spawn(Self::start);
        page
    }

    /// Ends the socket, and all work of the page.
    pub fn stop(&self) {
        for task in self.tasks.take() {
            task.abort();
        }
        self.line.end();
    }

    pub fn is_in(&self) -> bool {
        self.office.attendance[self.number].get() == Attendance::In
    }

    fn spawn<F: Future<Output = ()> + 'static>(self: &Rc<Self>, work: impl FnOnce(Rc<Self>) -> F) {
        // The handle of a finished task keeps its memory, except for a box.
        let task = tokio::task::spawn_local(Box::pin(work(self.clone())));
        let mut tasks = self.tasks.borrow_mut();
        tasks.retain(|task| !task.is_finished());
        tasks.push(task);
    }

    /// Sends a request once, and does not wait for it.
    pub fn tell(self: &Rc<Self>, name: &'static str, method: &'static str, path: String) {
        self.spawn(|page| async move { page.ask_once(name, method, &path, "").await });
    }

    async fn ask_once(&self, name: &'static str, method: &str, path: &str, fields: &str) {
        self.timed(name, Instant::now(), self.line.ask(method, path, fields)).await;
    }

    /// Repeats a request while the cluster is unavailable.
    async fn insist(&self, name: &'static str, due_at: Instant, method: &str, path: &str, fields: &str) -> String {
        let repeated = async {
            let mut failures = 0;
            loop {
                let answer = self.line.ask(method, path, fields).await;
                if !answer.may_pass() {
                    return answer;
                }
                self.office.refused(name, &answer);
                failures += 1;
                sleep(pause_after(failures, &answer)).await;
            }
        };
        self.timed(name, due_at, repeated).await
    }

    async fn get(&self, name: &'static str, path: &str) -> String {
        self.insist(name, Instant::now(), "GET", path, "").await
    }

    /// A request that needed a new socket has no time. The wait for that socket is reported apart.
    async fn timed(&self, name: &'static str, due_at: Instant, request: impl Future<Output = Answer>) -> String {
        let phase = self.office.phase();
        let socket = self.line.is_live.get().then_some(self.line.breaks.get());
        let answer = request.await;

        if !answer.is_success() {
            self.office.refused(name, &answer);
        } else if socket == Some(self.line.breaks.get()) {
            self.office.report.borrow_mut().time(phase, name, due_at);
        }
        answer.text
    }
}

/// A page's HTTP connection.
struct Http {
    gateway: Gateway,
    connection: Connection,
}

impl Http {
    fn to(gateway: Gateway) -> Self {
        Self { connection: Connection::new([gateway.clone()].into(), 0), gateway }
    }

    /// `arrival` is the header `Lockstep-Arrival`. Also returns the position of the answer.
    async fn get(&mut self, page: &Page, path: &str, arrival: Option<&str>) -> (Answer, Option<Position>) {
        page.line.record(serde_json::json!({ "http": true, "path": path, "arrival": arrival }));
        let host = self.gateway.name();
        let token = &page.person.token;
        let arrival = arrival.map(|value| format!("Lockstep-Arrival: {value}\r\n")).unwrap_or_default();
        let request = format!("GET {path} HTTP/1.1\r\nHost: {host}\r\nAuthorization: Bearer {token}\r\n{arrival}\r\n");
        let Ok(answer) = self.connection.ask(request.as_bytes()).await else { return (Answer::default(), None) };

        let (view, index) = answer.receipt;
        let position = view.zip(index).map(|(view, index)| Position::after_entry(ViewNumber(view), Index(index)));
        (answer.into(), position)
    }
}
