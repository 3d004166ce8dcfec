//! One client: sends requests, checks each answer against the outcome log, and records the outcome.
//!
//! It never sends an operation twice. An operation that gets 409 or 503 never took effect, and one without an answer is
//! in doubt. Both count as errors.

use super::answer::{self, Expected};
use super::follow::Followers;
use super::outcome_log::{AckedPost, Known, OutcomeLog};
use super::pace::Pace;
use super::request::{Body, Request};
use super::socket::Socket;
use super::tally::{Done, Tally};
use super::text::PostName;
use super::violation::Violation;
use super::work::{Kind, Mix};
use crate::LabError;
use crate::http::connection::{Answer, Connection, TransportError};
use crate::http::request::Encoder;
use lockstep_client::{Gateway, fresh_key};
use std::cell::RefCell;
use std::fmt::Write as _;
use std::rc::Rc;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The pause after an error without `Retry-After`.
const PAUSE: Duration = Duration::from_millis(100);
/// The longest pause that an answer may ask for. Seconds.
const PAUSE_S_MAX: u64 = 60;

/// State that all clients of a run share. They run on one thread.
pub struct Shared {
    pub gateways: Arc<[Gateway]>,
    pub expected: Expected,
    pub outcome_log: RefCell<OutcomeLog>,
    pub tally: RefCell<Tally>,
    pub followers: Followers,
    /// Web sockets that clients share; without one, each has a connection of its own.
    pub sockets: RefCell<Vec<Rc<Socket>>>,
}

/// The shared state after all clients have ended.
pub struct Finished {
    pub gateways: Arc<[Gateway]>,
    pub expected: Expected,
    pub outcome_log: OutcomeLog,
    pub tally: Tally,
    /// How long posts took until the last follower had them.
    pub followed: Done,
}

impl Shared {
    pub fn finish(self) -> Finished {
        let Self { gateways, expected, outcome_log, tally, followers, .. } = self;
        let followed = followers.finish();
        Finished { gateways, expected, outcome_log: outcome_log.into_inner(), tally: tally.into_inner(), followed }
    }

    /// Opens `count` web sockets, which all clients share.
    pub async fn open_sockets(&self, count: usize) -> Result<(), LabError> {
        for number in 0..count {
            let socket = Socket::open(&self.gateways[number % self.gateways.len()], &self.expected.callers).await?;
            self.sockets.borrow_mut().push(Rc::new(socket));
        }
        Ok(())
    }
}

/// An operation to send.
#[derive(Clone, Copy, Debug)]
enum Task {
    Post(PostName),
    History { channel: usize, known: Known },
    Message(AckedPost),
    Star { place: AckedPost, star: bool },
}

/// The outcome of an operation.
enum Judged {
    Done,
    /// The operation never took effect.
    Refused {
        why: String,
        pause: Duration,
    },
    /// The operation may have taken effect.
    Doubtful {
        why: String,
        pause: Duration,
    },
    Violation(Violation),
}

pub struct Client {
    shared: Rc<Shared>,
    number: u32,
    random: fastrand::Rng,
    connection: Connection,
    /// Used instead of the connection.
    socket: Option<Rc<Socket>>,
    encoder: Encoder,
    buffers: Buffers,
}

impl Client {
    /// `number` is the client's writer number in the outcome log. It also selects the first gateway.
    pub fn new(shared: Rc<Shared>, number: u32) -> Self {
        let connection = Connection::new(shared.gateways.clone(), number as usize);
        let encoder = shared.expected.callers.encoder_of(number);
        let random = fastrand::Rng::with_seed(u64::from(number));
        let sockets = shared.sockets.borrow();
        let socket = sockets.get(number as usize % sockets.len().max(1)).cloned();
        drop(sockets);
        Self { shared, number, random, connection, socket, encoder, buffers: Buffers::default() }
    }

    pub async fn run(mut self, pace: Rc<Pace>, mix: Mix) {
        while let Some(due) = pace.next().await {
            let kind = mix.draw(&mut self.random);
            let pause = self.once(kind, due).await;
            pace.rest(pause).await;
        }
        self.shared.tally.borrow_mut().reconnects += self.connection.reconnects();
    }

    /// Runs one operation. After an error, returns how long to pause.
    async fn once(&mut self, kind: Kind, due: Instant) -> Option<Duration> {
        let Some(task) = self.task(kind) else {
            self.shared.tally.borrow_mut().failed(due, Instant::now(), "nothing to read yet".to_owned());
            return Some(PAUSE);
        };
        let Self { shared, number, connection, socket, encoder, buffers, .. } = self;
        let key = fresh_key();
        let gateway = &shared.gateways[connection.place()];
        let request = request(shared, &task, &key, buffers);
        let sent = Instant::now();
        shared.tally.borrow_mut().sent(due, sent);
        if let Task::Post(post) = task {
            shared.followers.sent(post, due);
        }
        let body;
        let answered = match socket {
            None => connection.ask(request.http(encoder, gateway)).await,
            Some(socket) => match socket.ask(&request).await {
                Ok(answer) => {
                    body = answer.body;
                    let (status, retry_after_s) = (answer.status, answer.retry_after_s);
                    Ok(Answer { status, retry_after_s, receipt: (None, None), body: &body })
                }
                Err(error) => Err(error),
            },
        };
        let done = Instant::now();
        let told = judge(shared, *number, &task, answered);
        note(shared, *number, &task, &told);
        let mut tally = shared.tally.borrow_mut();
        match told {
            Judged::Done => {
                tally.done(kind, due, done);
                None
            }
            Judged::Refused { why, pause } | Judged::Doubtful { why, pause } => {
                tally.failed(due, done, why);
                Some(pause)
            }
            Judged::Violation(violation) => {
                tally.failed(due, done, "wrong answer".to_owned());
                tally.violations.add(gateway.name(), &violation);
                Some(PAUSE)
            }
        }
    }

    fn task(&mut self, kind: Kind) -> Option<Task> {
        let mut outcome_log = self.shared.outcome_log.borrow_mut();
        let star = |picked: Option<AckedPost>| picked.map(|place| Task::Star { place, star: true });
        match kind {
            Kind::Post => Some(Task::Post(outcome_log.begin_post(self.number))),
            Kind::History => {
                let channel = self.random.usize(..outcome_log.channels());
                Some(Task::History { channel, known: outcome_log.known(channel) })
            }
            Kind::Message => outcome_log.pick(&mut self.random).map(Task::Message),
            Kind::Star => match outcome_log.starred(self.number) {
                Some(place) => Some(Task::Star { place, star: false }),
                // Two clients that share a user must not star the same message.
                None if self.shared.expected.callers.are_shared() => {
                    star(outcome_log.pick_of(self.number, &mut self.random))
                }
                None => star(outcome_log.pick(&mut self.random)),
            },
        }
    }
}

/// The path and the text of the current request. They are reused, so that a request allocates little.
#[derive(Default)]
struct Buffers {
    path: String,
    text: Vec<u8>,
}

fn request<'a>(shared: &Shared, task: &Task, key: &'a str, buffers: &'a mut Buffers) -> Request<'a> {
    let (Buffers { path, text }, expected) = (buffers, &shared.expected);
    path.clear();
    // Writing to a String cannot fail.
    let (method, key, body) = match task {
        Task::Post(post) => {
            let _ = write!(
                path,
                "/v1/channels/{}/messages",
                expected.channels[shared.outcome_log.borrow().channel_of(*post)]
            );
            text.clear();
            expected.texts.write(*post, text);
            ("POST", Some(key), Some(Body { text: std::str::from_utf8(text).expect("texts are ASCII") }))
        }
        Task::History { channel, .. } => {
            let _ =
                write!(path, "/v1/channels/{}/messages?limit={}", expected.channels[*channel], answer::HISTORY_LIMIT);
            ("GET", None, None)
        }
        Task::Message(place) => {
            let _ = write!(path, "/v1/messages/{}", place.id);
            ("GET", None, None)
        }
        Task::Star { place, star } => {
            let _ = write!(path, "/v1/messages/{}/star", place.id);
            (if *star { "PUT" } else { "DELETE" }, Some(key), None)
        }
    };
    Request { method, path, key, body }
}

fn judge(shared: &Shared, client: u32, task: &Task, answered: Result<Answer<'_>, TransportError>) -> Judged {
    let answer = match answered {
        Ok(answer) => answer,
        Err(error @ TransportError::NotSent) => return Judged::Refused { why: error.to_string(), pause: PAUSE },
        Err(error @ (TransportError::Lost | TransportError::Late | TransportError::Malformed(_))) => {
            return Judged::Doubtful { why: error.to_string(), pause: PAUSE };
        }
    };
    if answer.status == expected_status(task) {
        return read(shared, client, task, answer.body).map_or_else(Judged::Violation, |()| Judged::Done);
    }
    refused(task, &answer)
}

fn expected_status(task: &Task) -> u16 {
    match task {
        Task::Post(_) => 201,
        Task::History { .. } | Task::Message(_) | Task::Star { .. } => 200,
    }
}

fn refused(task: &Task, answer: &Answer<'_>) -> Judged {
    let code = answer::code(answer.body);
    let why = format!("{} {code}", answer.status).trim_end().to_owned();
    let pause = answer.retry_after_s.map_or(PAUSE, |seconds| Duration::from_secs(seconds.min(PAUSE_S_MAX)));
    match (answer.status, task) {
        // Clients only ask for messages and channels that were acknowledged.
        (404, Task::Message(place) | Task::Star { place, .. }) => {
            Judged::Violation(Violation::NotFound { id: place.id, code: code.to_owned() })
        }
        (404, Task::History { known, .. }) => {
            Judged::Violation(Violation::NotFound { id: known.newest, code: code.to_owned() })
        }
        (400..=499 | 503, _) => Judged::Refused { why, pause },
        _ => Judged::Doubtful { why, pause },
    }
}

/// Checks a successful answer. Records a post as acknowledged.
fn read(shared: &Shared, client: u32, task: &Task, body: &[u8]) -> Result<(), Violation> {
    let mut outcome_log = shared.outcome_log.borrow_mut();
    let expected = &shared.expected;
    match task {
        Task::Post(post) => {
            let id = expected.posted(&outcome_log, *post, body)?;
            outcome_log.acknowledge(*post, id)
        }
        Task::History { channel, known } => expected.history(&outcome_log, *channel, *known, body),
        Task::Message(place) => expected.message(&outcome_log, *place, body),
        Task::Star { place, star } => expected.starred(&outcome_log, *place, client, *star, body),
    }
}

/// Records the outcome in the outcome log.
fn note(shared: &Shared, client: u32, task: &Task, told: &Judged) {
    let mut outcome_log = shared.outcome_log.borrow_mut();
    match (task, told) {
        (Task::Post(post), Judged::Refused { .. }) => outcome_log.refuse(*post),
        (Task::Star { place, star }, Judged::Done) => outcome_log.star(client, *place, *star),
        (Task::Star { place, .. }, Judged::Doubtful { .. } | Judged::Violation(_)) => {
            outcome_log.doubt_star(client, *place)
        }
        // A post is in doubt from the start, and `read` has already recorded a success.
        (Task::Post(_), Judged::Done | Judged::Doubtful { .. } | Judged::Violation(_))
        | (Task::Star { .. }, Judged::Refused { .. })
        | (Task::History { .. } | Task::Message(_), _) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::super::callers::Callers;
    use super::super::outcome_log::Fate;
    use super::super::text::Texts;
    use super::*;
    use lockstep_protocol::ids::Timestamp;

    fn shared() -> Shared {
        let now = Instant::now();
        let mut outcome_log = OutcomeLog::new(1, 1);
        let post = outcome_log.begin_post(0);
        outcome_log.acknowledge(post, Timestamp(5)).expect("the first");
        let texts = Texts::new("0123456789ab", 64);
        Shared {
            gateways: Arc::from([]),
            expected: Expected { texts, channels: vec!["c".into()], callers: Callers::Each("u".into()) },
            outcome_log: RefCell::new(outcome_log),
            tally: RefCell::new(Tally::new(now..now)),
            followers: super::super::follow::Followers::default(),
            sockets: RefCell::default(),
        }
    }

    const PLACE: AckedPost = AckedPost { post: PostName { writer: 0, number: 0 }, id: Timestamp(5) };

    fn wishes(shared: &Shared) -> [Task; 4] {
        let mut outcome_log = shared.outcome_log.borrow_mut();
        [
            Task::Post(outcome_log.begin_post(0)),
            Task::History { channel: 0, known: outcome_log.known(0) },
            Task::Message(PLACE),
            Task::Star { place: PLACE, star: true },
        ]
    }

    fn answer(status: u16, code: &str) -> (u16, String) {
        (status, format!(r#"{{"code": "{code}"}}"#))
    }

    #[test]
    fn an_error_is_never_taken_for_something_done() {
        let shared = shared();
        for task in wishes(&shared) {
            for status in [200, 201, 204, 301, 400, 404, 408, 409, 422, 429, 500, 503, 504] {
                let (status, body) = answer(status, "x");
                let answered = Answer { status, retry_after_s: None, receipt: (None, None), body: body.as_bytes() };
                let told = judge(&shared, 0, &task, Ok(answered));
                assert!(!matches!(told, Judged::Done), "{task:?} and {status}");
            }
            for error in [TransportError::NotSent, TransportError::Lost, TransportError::Late] {
                assert!(!matches!(judge(&shared, 0, &task, Err(error)), Judged::Done), "{task:?} and {error}");
            }
        }
    }

    /// The state of a post in the outcome log after this answer.
    fn fate_after(answered: Result<(u16, String), TransportError>) -> Option<Fate> {
        let shared = shared();
        let [task, ..] = wishes(&shared);
        let answered = match &answered {
            Ok((status, body)) => {
                Ok(Answer { status: *status, retry_after_s: None, receipt: (None, None), body: body.as_bytes() })
            }
            Err(error) => Err(*error),
        };
        let told = judge(&shared, 0, &task, answered);
        note(&shared, 0, &task, &told);
        shared.outcome_log.borrow().fate(PostName { writer: 0, number: 1 })
    }

    #[test]
    fn a_post_without_a_clear_answer_is_in_doubt_and_a_refused_one_is_not() {
        for doubtful in [answer(500, "internal"), answer(504, "outcome_unknown"), answer(200, "x"), answer(201, "x")] {
            assert_eq!(fate_after(Ok(doubtful.clone())), Some(Fate::Doubtful), "{doubtful:?}");
        }
        for refused in [answer(503, "no_primary"), answer(409, "aborted"), answer(422, "idempotency_key_reused")] {
            assert_eq!(fate_after(Ok(refused.clone())), Some(Fate::Refused), "{refused:?}");
        }
        assert_eq!(fate_after(Err(TransportError::NotSent)), Some(Fate::Refused));
        assert_eq!(
            (fate_after(Err(TransportError::Lost)), fate_after(Err(TransportError::Late))),
            (Some(Fate::Doubtful), Some(Fate::Doubtful))
        );
    }

    #[test]
    fn a_404_for_an_acknowledged_message_is_a_violation() {
        let shared = shared();
        let [_, history, message, star] = wishes(&shared);
        for task in [history, message, star] {
            let (status, body) = answer(404, "message_not_found");
            let answered = Answer { status, retry_after_s: None, receipt: (None, None), body: body.as_bytes() };
            let Judged::Violation(violation) = judge(&shared, 0, &task, Ok(answered)) else { panic!("{task:?}") };
            assert_eq!(violation, Violation::NotFound { id: Timestamp(5), code: "message_not_found".into() });
        }
    }

    #[test]
    fn an_error_says_how_long_to_pause() {
        let shared = shared();
        let [post, ..] = wishes(&shared);
        let (_, body) = answer(503, "no_primary");
        for (retry_after_s, expected) in [(Some(3), Duration::from_secs(3)), (None, PAUSE)] {
            let answered = Answer { status: 503, retry_after_s, receipt: (None, None), body: body.as_bytes() };
            let Judged::Refused { why, pause } = judge(&shared, 0, &post, Ok(answered)) else { panic!("refused") };
            assert_eq!((why.as_str(), pause), ("503 no_primary", expected));
        }
    }
}
