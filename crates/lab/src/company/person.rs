//! The requests of one person: those of `crates/web/app/store`, with its pauses. The browser already has the page's files.

use super::chart::{self, Chart, Kind};
use super::delivery_check::DeliveryCheck;
use super::line::{Line, News, Posted};
use awc::error::WsClientError;
use fastrand::Rng;
use lockstep_client::Gateway;
use lockstep_client::connection::Connection;
use lockstep_client::request::Encoder;
use lockstep_protocol::feed::Position;
use lockstep_protocol::ids::{Index, ViewNumber};
use std::cell::{Cell, RefCell};
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::time::sleep;

const REPORT_EVERY: Duration = Duration::from_secs(240);
const CLUSTER_EVERY: Duration = Duration::from_secs(600);
const REPORT_PAUSE: Duration = Duration::from_millis(250);
const READ_PAUSE: Duration = Duration::from_secs(1);
const RETRY_PAUSE: Duration = Duration::from_secs(1);
const SUMMARY: &str = "/v1/inbox/summary";
const CLUSTER: &str = "/v1/cluster?recent=true";
/// About this many authors are on a screen.
const AUTHORS: usize = 30;

/// The state that all people share.
pub struct Office {
    pub chart: Chart,
    pub delivery_check: RefCell<DeliveryCheck>,
    /// The live ones, as a load balancer knows them.
    pub gateways: RefCell<Vec<Gateway>>,
    /// The gateway that was killed, and when.
    pub killed: RefCell<Option<(Gateway, Instant)>>,
    pub client: awc::Client,
    /// For each person: whether the events have begun.
    pub are_there: Vec<Cell<bool>>,
}

pub struct Person {
    number: usize,
    handle: String,
    token: String,
    office: Rc<Office>,
    line: Line,
    /// The number of the current socket. `None` while there is none.
    socket: Cell<Option<u32>>,
}

/// The first time is random, so that a short run has the load of a whole day.
async fn repeat(interval: Duration, act: impl AsyncFn()) {
    sleep(interval.mul_f64(fastrand::f64())).await;
    loop {
        act().await;
        sleep(interval).await;
    }
}

impl Person {
    pub fn new(number: usize, token: String, office: Rc<Office>) -> Rc<Self> {
        Rc::new(Self {
            number,
            handle: chart::handle(number),
            token,
            office,
            line: Line::default(),
            socket: Cell::new(None),
        })
    }

    fn gateway(&self) -> Gateway {
        let all = self.office.gateways.borrow();
        all[self.number % all.len()].clone()
    }

    fn fault(&self, what: impl Into<String>) {
        self.office.delivery_check.borrow_mut().fault(what);
    }

    fn phase(&self) -> usize {
        self.office.delivery_check.borrow().phase
    }

    async fn ask(&self, timing: (&'static str, Instant), method: &str, path: &str, fields: &str) {
        self.timed(timing, self.line.ask(method, path, fields)).await;
    }

    /// A request whose own socket broke has no time. The wait for a new socket is reported apart.
    async fn timed(&self, (name, due_at): (&'static str, Instant), request: impl Future<Output = u16>) {
        let (phase, socket) = (self.phase(), self.socket.get());
        match request.await {
            200..300 if socket == self.socket.get() => {
                self.office.delivery_check.borrow_mut().time(phase, name, due_at)
            }
            200..300 => {}
            status => self.fault(format!("{name}: status {status}")),
        }
    }

    pub fn ask_later(self: &Rc<Self>, pause: Duration, name: &'static str, method: &'static str, path: String) {
        let this = self.clone();
        actix_rt::spawn(async move {
            sleep(pause).await;
            this.ask((name, Instant::now()), method, &path, "").await;
        });
    }

    /// Reads the session over a new HTTP connection. Returns the position of the answer.
    async fn session(&self) -> Option<Position> {
        let (gateway, mut encoder) = (self.gateway(), Encoder::of(Some(&self.handle), Some(&self.token)));
        let mut connection = Connection::new([gateway.clone()].into(), 0);
        let answer = connection.ask(encoder.get(&gateway, format_args!("/v1/session"))).await.ok();
        let Some((Some(view), Some(index))) = answer.filter(|answer| answer.status == 200).map(|answer| answer.receipt)
        else {
            self.fault("the session cannot be read");
            return None;
        };
        Some(Position::after_entry(ViewNumber(view), Index(index)))
    }

    pub async fn arrive(self: Rc<Self>, due_at: Instant) {
        let (phase, chart) = (self.phase(), &self.office.chart);
        let Some(position) = self.session().await else { return };
        self.office.are_there[self.number].set(true);
        actix_rt::spawn(self.clone().follow(position));
        let open = chart.open_of(self.number);
        let read = async |path: String| self.ask(("read for the page", Instant::now()), "GET", &path, "").await;
        let look_up = |people: Vec<String>| read(format!("/v1/directory/users?names={}", people.join("%2C")));
        let sidebar = async {
            read("/v1/me?limit=500".to_owned()).await;
            look_up(chart.partners(self.number).map(chart::handle).collect()).await;
        };
        let messages = async {
            read(format!("/v1/channels/{}/messages?limit=100&replies=false", open.key)).await;
            look_up(open.members.iter().copied().take(AUTHORS).map(chart::handle).collect()).await;
        };
        let header = async {
            read(format!("/v1/directory/channels?names={}", open.key)).await;
            read(format!("/v1/channels/{}/members?limit=3", open.key)).await;
        };
        self.read_inbox();
        tokio::join!(sidebar, messages, header);
        self.office.delivery_check.borrow_mut().time(phase, "open the page", due_at);
        let this = self.clone();
        actix_rt::spawn(repeat(REPORT_EVERY, async move || this.report().await));
        actix_rt::spawn(repeat(CLUSTER_EVERY, async move || {
            self.ask(("cluster", Instant::now()), "GET", CLUSTER, "").await;
        }));
    }

    async fn report(&self) {
        let chart = &self.office.chart;
        let people = Vec::from_iter(chart.partners(self.number).map(chart::handle));
        let body = format!(
            r#","body":{{"active":true,"lasting":true,"channel":"{}","people":{people:?}}}"#,
            chart.open_of(self.number).key
        );
        self.ask(("presence", Instant::now()), "PUT", "/v1/me/clients/1", &body).await;
    }

    async fn follow(self: Rc<Self>, mut position: Position) {
        let (mut lost_at, open) = (None, &self.office.chart.open_of(self.number).key);
        for number in 0.. {
            let gateway = self.gateway();
            let url = format!("{gateway}/v1/socket?after={position}&signals=1&joined=true&channel={open}");
            let request = self.office.client.ws(url).max_frame_size(16 << 20).bearer_auth(&self.token);
            // Boxed, because the handshake needs much more memory than the rest.
            let cause = match Box::pin(request.connect()).await {
                Ok((_, socket)) => {
                    self.socket.set(Some(number));
                    self.greet(lost_at.take());
                    self.line.serve(socket, |news| self.hear(&news, &mut position)).await;
                    "a socket ended".to_owned()
                }
                Err(WsClientError::InvalidResponseStatus(status)) => format!("a socket: status {}", status.as_u16()),
                Err(error) => format!("a socket was refused: {error}"),
            };
            self.socket.set(None);
            match &*self.office.killed.borrow() {
                Some((killed, at)) if *killed == gateway => lost_at = Some(*at),
                Some(_) | None => self.fault(cause),
            }
            sleep(Duration::from_millis(fastrand::u64(50..100))).await;
        }
    }

    fn greet(self: &Rc<Self>, lost_at: Option<Instant>) {
        let (this, phase) = (self.clone(), self.phase());
        lost_at.inspect(|at| self.office.delivery_check.borrow_mut().time(phase, "follow again", *at));
        let spread = Duration::from_millis(lost_at.map_or(0, |_| fastrand::u64(3_000..9_000)));
        self.ask_later(spread, "cluster", "GET", CLUSTER.to_owned());
        actix_rt::spawn(async move {
            sleep(spread + REPORT_PAUSE).await;
            this.report().await;
        });
    }

    fn hear(self: &Rc<Self>, news: &News<'_>, position: &mut Position) {
        if let Some(next) = news.id.and_then(|id| id.parse::<Position>().ok())
            && std::mem::replace(position, next).sort_key() > next.sort_key()
        {
            self.fault("an event came out of order");
        }
        match (news.r#type, &news.message, &news.channel) {
            ("message_posted", Some(message), _) => self.hear_post(message),
            ("conversation_read", _, Some(channel)) if channel.name.starts_with('D') => self.read_inbox(),
            ("reset", ..) => self.fault("a stream was reset"),
            _ => {}
        }
    }

    fn read_inbox(self: &Rc<Self>) {
        self.ask_later(Duration::ZERO, "inbox", "GET", SUMMARY.to_owned());
    }

    fn hear_post(self: &Rc<Self>, Posted { id, user, text }: &Posted<'_>) {
        let (chart, number) = (&self.office.chart, text.split(' ').next().and_then(|number| number.parse().ok()));
        let Some(room) = self.office.delivery_check.borrow_mut().got(chart, self.number, number) else { return };
        let (room, is_own) = (&chart.rooms[room], *user == self.handle);
        if room.kind == Kind::Direct && !is_own {
            self.read_inbox();
        }
        if is_own || fastrand::u8(..5) == 0 {
            self.ask_later(READ_PAUSE, "read position", "PUT", format!("/v1/channels/{}/read?id={id}", room.key));
        }
    }

    /// The time counts from `due_at`, so a late start counts, too.
    pub async fn post(self: Rc<Self>, room: usize, due_at: Instant) {
        let Office { chart, delivery_check, are_there, .. } = &*self.office;
        let are_there = chart.rooms[room].members.iter().map(|member| are_there[*member].get());
        let (number, text) = (delivery_check.borrow_mut().posts(room, due_at, are_there), chart::text(&mut Rng::new()));
        let fields = format!(r#","key":"{}","body":{{"text":"{number} {text}"}}"#, uuid::Uuid::now_v7());
        let path = format!("/v1/channels/{}/messages", chart.rooms[room].key);
        self.timed(("post", due_at), self.send_post(&path, &fields)).await;
    }

    /// Repeats a refused post, as the page's outbox does. Otherwise it would count as a lost one.
    async fn send_post(&self, path: &str, fields: &str) -> u16 {
        loop {
            match self.line.ask("POST", path, fields).await {
                503 => self.fault("a post got status 503, and was sent again"),
                status => return status,
            }
            sleep(RETRY_PAUSE).await;
        }
    }
}
