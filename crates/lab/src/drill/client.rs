//! One client: picks random operations, sends them, and records their outcomes for `checker`.
//!
//! A write is retried with its idempotency key, through the gateways in turn. All tries form one call. Impatient
//! clients do not retry, as if their process had died. After an unknown outcome, a client never writes that star again.

use super::accounts::Tokens;
use super::answer::{self, Names};
use super::history::{
    Answer, Channel, Client as Number, ClientRequest, End, Id, Operation, Page, Post, Receipt, Recorder,
};
use crate::http::connection::{Connection, TransportError};
use crate::http::request::Encoder;
use lockstep_chat::Refusal;
use lockstep_client::Gateway;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::time::{Duration, Instant};

/// The pause between two calls.
const THINKS_MS: std::ops::Range<u64> = 10..50;
/// The pause between two tries.
const PAUSE: Duration = Duration::from_millis(50);
/// How long a client still retries its last write after the load has stopped.
const LAST_TIMEOUT: Duration = Duration::from_secs(60);
const IMPATIENT_ONE_IN: u32 = 4;
/// How many of the newest messages the clients read and star.
const KNOWN_MAX: usize = 400;
/// A client chooses among this many of its latest stars to remove one, or messages to edit one.
const OWN_STARS: usize = 8;
/// The page size of reads during the load.
const PAGE: usize = 20;

/// State that all clients of a drill share. They run on one thread.
pub struct Shared {
    pub names: Names,
    pub gateways: Vec<Gateway>,
    pub tokens: Tokens,
    pub record: RefCell<Recorder>,
    /// Messages that were seen.
    known: RefCell<VecDeque<Id>>,
    /// How many posts were begun.
    posts: Cell<Post>,
    /// The number of channels, and the first channel that still gets posts.
    channels: Cell<(Channel, Channel)>,
    /// When `stop` was called.
    stops: Cell<Option<Instant>>,
}

impl Shared {
    pub fn new(names: Names, gateways: Vec<Gateway>, tokens: Tokens, begun: Instant) -> Self {
        Self {
            names,
            gateways,
            tokens,
            record: RefCell::new(Recorder::new(begun)),
            known: RefCell::default(),
            posts: Cell::new(0),
            channels: Cell::new((0, 0)),
            stops: Cell::new(None),
        }
    }

    pub fn channel_count(&self) -> Channel {
        self.channels.get().0
    }

    /// Registers `count` new channels, which get all posts from now on.
    pub fn open_channels(&self, count: Channel) {
        let (before, _) = self.channels.get();
        self.channels.set((before + count, before));
    }

    /// From now on no client begins a call.
    pub fn stop(&self) {
        self.stops.set(Some(Instant::now()));
    }

    pub fn is_over(&self) -> bool {
        self.stops.get().is_some()
    }

    /// Whether the time for retries is over too.
    fn is_long_over(&self) -> bool {
        self.stops.get().is_some_and(|at| at.elapsed() > LAST_TIMEOUT)
    }

    fn remember(&self, call: &ClientRequest) {
        if let (Operation::Post { .. }, [shown]) = (&call.operation, call.shown()) {
            let mut known = self.known.borrow_mut();
            known.push_back(shown.id);
            if known.len() > KNOWN_MAX {
                known.pop_front();
            }
        }
    }
}

/// The outcome of one try.
enum TryOutcome {
    Answered(Answer, Option<Receipt>),
    /// This try had no effect, and will have none.
    Refused,
    /// The write with this key never takes effect, regardless of other tries.
    Aborted,
    Unknown,
}

pub struct Client {
    shared: Rc<Shared>,
    number: Number,
    random: fastrand::Rng,
    connections: Vec<Connection>,
    encoder: Encoder,
    calls: u64,
    /// Whether each of this client's stars and reactions is set. `None` if unknown.
    stars: BTreeMap<Id, Option<bool>>,
    reactions: BTreeMap<Id, Option<bool>>,
    /// This client's messages: the post, and whether it has the edited text. `None` if unknown.
    texts: BTreeMap<Id, (Post, Option<bool>)>,
}

impl Client {
    /// `number` also selects the preferred gateway.
    pub fn new(shared: Rc<Shared>, number: Number, seed: u64) -> Self {
        let connections = shared.gateways.iter().map(|gateway| Connection::new([gateway.clone()].into(), 0));
        let connections = connections.collect();
        let encoder = shared.tokens.encoder(&Names::user(number));
        let random = fastrand::Rng::with_seed(seed.wrapping_mul(1_000).wrapping_add(u64::from(number)));
        let stars = BTreeMap::new();
        let reactions = BTreeMap::new();
        let texts = BTreeMap::new();
        Self { shared, number, random, connections, encoder, calls: 0, stars, reactions, texts }
    }

    /// Works until it is told to stop.
    pub async fn run(mut self) {
        while !self.shared.is_over() {
            if let Some(operation) = self.operation() {
                self.call(operation).await;
            }
            tokio::time::sleep(Duration::from_millis(self.random.u64(THINKS_MS))).await;
        }
    }

    fn home(&self) -> usize {
        self.number as usize % self.connections.len()
    }

    fn is_impatient(&self) -> bool {
        self.number % IMPATIENT_ONE_IN == IMPATIENT_ONE_IN - 1
    }

    /// Makes and records one call with all its tries. The first try uses the preferred gateway.
    pub async fn call(&mut self, operation: Operation) -> End {
        let called = self.shared.record.borrow_mut().now();
        self.calls += 1;
        let key = format!("{}-{}-{}", self.shared.names.run, self.number, self.calls);
        let mut gateway = self.home();
        let mut tries = 0;
        let mut in_doubt = false;
        let outcome = loop {
            tries += 1;
            let told = self.ask(gateway, &operation, &key).await;
            in_doubt |= operation.is_write() && matches!(told, TryOutcome::Unknown);
            match told {
                TryOutcome::Answered(answer, receipt) => break Some((answer, receipt)),
                TryOutcome::Aborted => {
                    in_doubt = false;
                    break None;
                }
                TryOutcome::Refused | TryOutcome::Unknown if self.gives_up(&operation) => break None,
                TryOutcome::Refused | TryOutcome::Unknown => gateway = (gateway + 1) % self.connections.len(),
            }
            tokio::time::sleep(PAUSE).await;
        };
        let at = self.shared.record.borrow_mut().now();
        let end = match outcome {
            Some((answer, receipt)) => End::Answered { at, answer, receipt },
            None if in_doubt => End::Unknown { at },
            None => End::Refused { at },
        };
        self.note(ClientRequest { client: self.number, operation, called, end: end.clone(), tries, gateway });
        end
    }

    /// Only writes are worth a retry, and impatient clients never retry.
    fn gives_up(&self, operation: &Operation) -> bool {
        !operation.is_write() || self.is_impatient() || self.shared.is_long_over()
    }

    fn note(&mut self, call: ClientRequest) {
        let own = match call.operation {
            Operation::Star { message, on } => Some((&mut self.stars, message, on)),
            Operation::React { message, on } => Some((&mut self.reactions, message, on)),
            _ => None, // Other calls change no star or reaction.
        };
        if let Some((all, message, on)) = own {
            let known = match call.end {
                End::Answered { .. } => Some(on),
                End::Refused { .. } => all.get(&message).copied().unwrap_or(Some(false)),
                End::Unknown { .. } => None,
            };
            all.insert(message, known);
        }
        match (&call.operation, &call.end, call.shown()) {
            (Operation::Post { post, .. }, _, [shown]) => drop(self.texts.insert(shown.id, (*post, Some(false)))),
            (Operation::Edit { message, post, on }, End::Answered { .. }, _) => {
                self.texts.insert(*message, (*post, Some(*on)));
            }
            (Operation::Edit { message, post, .. }, End::Unknown { .. }, _) => {
                self.texts.insert(*message, (*post, None));
            }
            _ => {} // Others change no text.
        }
        self.shared.remember(&call);
        self.shared.record.borrow_mut().add(call);
    }

    async fn ask(&mut self, gateway: usize, operation: &Operation, key: &str) -> TryOutcome {
        let Self { shared, connections, encoder, .. } = self;
        let address = &shared.gateways[gateway];
        let request = answer::encode(&shared.names, encoder, address, operation, key);
        match connections[gateway].ask(request).await {
            Ok(answer) => judge(&shared.names, answer.status, answer.receipt, answer.body),
            Err(TransportError::NotSent) => TryOutcome::Refused,
            Err(TransportError::Lost | TransportError::Late | TransportError::Malformed(_)) => TryOutcome::Unknown,
        }
    }

    fn operation(&mut self) -> Option<Operation> {
        let (count, newest) = self.shared.channels.get();
        let recent = self.random.u32(newest..count);
        let any = if self.random.u8(..5) == 0 { self.random.u32(..count) } else { recent };
        Some(match self.random.u8(..100) {
            0..40 => {
                let post = self.shared.posts.get();
                self.shared.posts.set(post + 1);
                Operation::Post { channel: recent, post }
            }
            40..50 => return self.star(),
            50..55 => {
                let message = self.known()?;
                let on = !self.reactions.get(&message).copied().unwrap_or(Some(false))?;
                Operation::React { message, on }
            }
            55..60 => return self.edit(),
            60..75 => Operation::History(Page { channel: any, after: None, ascending: false, limit: PAGE }),
            75..80 => Operation::History(Page { channel: any, after: self.known(), ascending: true, limit: PAGE }),
            80..90 => {
                let of = self.random.bool().then(|| self.random.u32(..=self.number));
                Operation::Stars { channel: any, of, limit: PAGE }
            }
            _ => Operation::Message { message: self.known()? },
        })
    }

    fn known(&mut self) -> Option<Id> {
        let known = self.shared.known.borrow();
        (!known.is_empty()).then(|| known[self.random.usize(..known.len())])
    }

    /// Changes the text of one of its latest messages.
    fn edit(&mut self) -> Option<Operation> {
        let known = self.texts.iter().rev().filter_map(|(message, (post, on))| Some((*message, *post, (*on)?)));
        let own: Vec<_> = known.take(OWN_STARS).collect();
        self.random.choice(own).map(|(message, post, on)| Operation::Edit { message, post, on: !on })
    }

    /// Toggles the star on a random message, or removes one of this client's latest stars.
    fn star(&mut self) -> Option<Operation> {
        let given = self.stars.iter().rev().filter(|(_, known)| **known == Some(true));
        let own: Vec<_> = given.take(OWN_STARS).map(|(message, _)| *message).collect();
        let message = match self.random.choice(own) {
            Some(message) if self.random.u8(..3) == 0 => message,
            Some(_) | None => self.known()?,
        };
        let on = !self.stars.get(&message).copied().unwrap_or(Some(false))?;
        Some(Operation::Star { message, on })
    }
}

/// Maps a status to the outcome of this try.
fn judge(names: &Names, status: u16, (view, index): (Option<u64>, Option<u64>), body: &[u8]) -> TryOutcome {
    match status {
        200 | 201 => {
            let receipt = view.zip(index).map(|(view, index)| Receipt { view, index });
            TryOutcome::Answered(answer::decode(names, body), receipt)
        }
        404 => TryOutcome::Answered(Answer::NotFound, None),
        409 => TryOutcome::Aborted,
        503 => TryOutcome::Refused,
        422 if String::from_utf8_lossy(body).contains(Refusal::NoRoomForTexts.code().name()) => TryOutcome::Refused,
        500.. => TryOutcome::Unknown,
        _ => TryOutcome::Answered(Answer::Unreadable, None),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn told(status: u16) -> &'static str {
        let names = Names { run: String::new() };
        match judge(&names, status, (Some(1), Some(2)), b"") {
            TryOutcome::Answered(Answer::NotFound, None) => "not found",
            TryOutcome::Answered(Answer::Unreadable, _) => "unreadable",
            TryOutcome::Answered(..) => "answered",
            TryOutcome::Refused => "refused",
            TryOutcome::Aborted => "aborted",
            TryOutcome::Unknown => "unknown",
        }
    }

    #[test]
    fn a_status_says_whether_a_try_may_have_had_an_effect() {
        assert_eq!(
            [200, 400, 404, 409, 422].map(told),
            ["unreadable", "unreadable", "not found", "aborted", "unreadable"]
        );
        assert_eq!([500, 503, 504].map(told), ["unknown", "refused", "unknown"]);
        let full = judge(&Names { run: String::new() }, 422, (None, None), br#"{"code":"disk_full"}"#);
        assert!(matches!(full, TryOutcome::Refused));
    }

    /// Makes one call to a fake gateway, which sends one answer of `script` on each connection.
    async fn ended(script: &[&str], number: Number, operation: Operation) -> ClientRequest {
        use std::io::{Read, Write};
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("its address");
        let answers: Vec<_> = script.iter().map(|line| (*line).to_owned()).collect();
        std::thread::spawn(move || {
            for answer in answers {
                let (mut stream, _) = listener.accept().expect("a connection");
                let _ = stream.read(&mut [0; 1_024]);
                let _ = stream.write_all(answer.as_bytes());
            }
        });
        let gateway = Gateway::parse(&address.to_string()).expect("an address");
        let shared =
            Rc::new(Shared::new(Names { run: "r".to_owned() }, vec![gateway], Tokens::default(), Instant::now()));
        Client::new(shared.clone(), number, 1).call(operation).await;
        let record = shared.record.borrow();
        record.calls()[0].clone()
    }

    const REFUSED: &str = "HTTP/1.1 503 x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    const ABORTED: &str = "HTTP/1.1 409 x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    const MISSING: &str = "HTTP/1.1 404 x\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    const LOST: &str = "";
    const PATIENT: Number = 0;
    const IMPATIENT: Number = 3;

    #[actix_rt::test]
    async fn a_write_is_in_doubt_from_the_first_try_that_may_have_had_an_effect() {
        let post = Operation::Post { channel: 0, post: 1 };
        let kind = |call: &ClientRequest| match call.end {
            End::Answered { .. } => "answered",
            End::Refused { .. } => "refused",
            End::Unknown { .. } => "unknown",
        };
        assert_eq!(kind(&ended(&[REFUSED], IMPATIENT, post).await), "refused");
        assert_eq!(kind(&ended(&[LOST], IMPATIENT, post).await), "unknown");
        let patient = ended(&[LOST, REFUSED, MISSING], PATIENT, post).await;
        assert_eq!((kind(&patient), patient.tries), ("answered", 3));
        let aborted = ended(&[LOST, ABORTED], PATIENT, post).await;
        assert_eq!((kind(&aborted), aborted.tries), ("refused", 2), "its key stands for it");
        assert_eq!(
            kind(&ended(&[LOST], PATIENT, Operation::Message { message: Id(1) }).await),
            "refused",
            "a read has none"
        );
    }
}
