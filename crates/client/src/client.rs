//! Sends a call to one gateway after another until it is answered.
//!
//! `tries.rs` decides about retries. `call.rs` and `methods.rs` define the calls.

use crate::call::{Body, Call};
use crate::connection::{Connection, TransportError};
use crate::request::Encoder;
use crate::tries::{Next, RetryState, Timeouts, Try};
use crate::{Error, Gateway};
use serde::de::DeserializeOwned;
use std::io::ErrorKind;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// The default timeout of a call, including retries.
const RETRY_TIMEOUT: Duration = Duration::from_secs(30);
/// The least time for a try that [`Client::ending_on_time`] leaves.
const TRY_MIN: Duration = Duration::from_secs(1);
/// How many idle connections are kept.
const IDLE_MAX: usize = 64;

/// Called before the first retry of a call.
type Notice = Box<dyn Fn(&Error) + Send + Sync>;

/// A client of one cluster.
///
/// Calls can run concurrently, each on its own connection. Connections are reused.
///
/// - If a gateway fails, the call is retried at the next one, for up to 30 s ([`Client::patient_for`]).
/// - A write keeps its idempotency key through all tries. It takes effect once, or the caller gets
///   [`Error::Unavailable`] with the key.
/// - A write that the cluster aborted is retried with a new key.
/// - A request that cannot succeed is not retried.
pub struct Client {
    gateways: Arc<[Gateway]>,
    user: Option<String>,
    token: Option<String>,
    timeouts: Timeouts,
    answer_timeout: Option<Duration>,
    ends_on_time: bool,
    notice: Option<Notice>,
    idle: Mutex<Vec<Connection>>,
}

impl Client {
    /// A client of these gateways, with commas between them, such as `http://127.0.0.1:8080,http://127.0.0.1:8081`.
    ///
    /// # Errors
    /// [`Error::Invalid`] when an address is wrong.
    pub fn new(gateways: &str) -> Result<Self, Error> {
        Gateway::parse_list(gateways).map(Self::of)
    }

    /// A client of these gateways. There must be one at least.
    pub fn of(gateways: Vec<Gateway>) -> Self {
        Self {
            gateways: gateways.into(),
            user: None,
            token: None,
            timeouts: Timeouts { whole: RETRY_TIMEOUT, unreachable: RETRY_TIMEOUT },
            answer_timeout: None,
            ends_on_time: false,
            notice: None,
            idle: Mutex::default(),
        }
    }

    /// Calls under this user's name. Without a name they are `anonymous`.
    ///
    /// # Errors
    /// [`Error::Invalid`] when the name is not visible ASCII.
    pub fn as_user(self, name: &str) -> Result<Self, Error> {
        Ok(Self { user: Some(sendable("the user's name", name.to_owned())?), ..self })
    }

    /// Calls with this token, which proves who the user is. A closed cluster asks for one.
    ///
    /// # Errors
    /// [`Error::Invalid`] when the token is not visible ASCII.
    pub fn with_token(self, token: &str) -> Result<Self, Error> {
        Ok(Self { token: Some(sendable("the token", token.to_owned())?), ..self })
    }

    /// Sets the timeout of a call, including retries. A gateway may take 20 s for one try.
    #[must_use]
    pub fn patient_for(self, whole: Duration) -> Self {
        Self { timeouts: Timeouts { whole, unreachable: whole }, ..self }
    }

    /// Also ends a try that is under way when the timeout of the call is over. Each try still gets a second. An upload
    /// is not ended, and neither is the single try of a call whose timeout is zero.
    #[must_use]
    pub fn ending_on_time(self) -> Self {
        Self { ends_on_time: true, ..self }
    }

    /// Sets a shorter timeout for the case that no gateway accepts a connection.
    #[must_use]
    pub fn with_unreachable_timeout(mut self, unreachable: Duration) -> Self {
        self.timeouts.unreachable = unreachable;
        self
    }

    /// Turns off retries, and sets the timeout for an answer.
    #[must_use]
    pub fn asking_once(self, answer_timeout: Duration) -> Self {
        Self { answer_timeout: Some(answer_timeout), ..self.patient_for(Duration::ZERO) }
    }

    /// Calls `notice` before the first retry of each call.
    #[must_use]
    pub fn telling(self, notice: impl Fn(&Error) + Send + Sync + 'static) -> Self {
        Self { notice: Some(Box::new(notice)), ..self }
    }

    /// The gateways, and how long one call may take.
    pub(crate) fn gateways_and_timeouts(&self) -> (Arc<[Gateway]>, Timeouts) {
        (self.gateways.clone(), self.timeouts)
    }

    /// Sends a call, and retries until it is answered or times out.
    ///
    /// # Errors
    /// Each variant of [`Error`] names the caller's next move.
    pub async fn ask<T: DeserializeOwned>(&self, call: &Call<T>) -> Result<T, Error> {
        let own_key = call.key.clone().map(|key| sendable("the idempotency key", key)).transpose()?;
        let mut tries = RetryState::new(self.gateways.len(), self.timeouts, call.is_write(), own_key);
        let begun = Instant::now();
        let mut was_told = false;
        let mut connection = match call.timeout() {
            Some(timeout) => Connection::new(self.gateways.clone(), 0).patient_for(timeout),
            None => self.connection(),
        };
        loop {
            let gateway = &self.gateways[connection.place()];
            let trying = self.once(&mut connection, call, tries.key.as_deref());
            let time_left = if call.timeout().is_none() { self.time_left(begun) } else { None };
            let tried = match time_left {
                Some(left) => {
                    timeout(left, trying).await.unwrap_or_else(|_| Try::unanswered(gateway, TransportError::Late))
                }
                None => trying.await,
            };
            let (pause, error) = match tries.on_try(tried, begun.elapsed()) {
                Next::End(result) => {
                    if call.timeout().is_none() {
                        self.keep(connection);
                    }
                    return result;
                }
                Next::Again(pause, error) => (pause, error),
            };
            if let (false, Some(notice)) = (std::mem::replace(&mut was_told, true), &self.notice) {
                notice(&error);
            }
            connection.go_on();
            tokio::time::sleep(pause).await;
        }
    }

    /// The time for the next try of a call, if this client limits it.
    fn time_left(&self, begun: Instant) -> Option<Duration> {
        let whole = self.timeouts.whole;
        (self.ends_on_time && !whole.is_zero()).then(|| whole.saturating_sub(begun.elapsed()).max(TRY_MIN))
    }

    async fn once<T: DeserializeOwned>(
        &self,
        connection: &mut Connection,
        call: &Call<T>,
        key: Option<&str>,
    ) -> Try<T> {
        let gateway = &self.gateways[connection.place()];
        if let Err(error) = connection.reach().await {
            let why = format!("{gateway} cannot be asked: {error}");
            return if error.kind() == ErrorKind::InvalidData { Try::Unusable(why) } else { Try::Unreachable(why) };
        }
        let mut encoder = self.encoder();
        let path = format_args!("{}", call.path);
        let request = match (key, &call.body) {
            (Some(key), Some(Body::Json(body))) => encoder.json(call.method, gateway, path, key, &[body.as_bytes()]),
            (Some(key), Some(Body::File(content))) => encoder.file(call.method, gateway, path, key, content),
            (Some(key), None) => encoder.write(call.method, gateway, path, key),
            (None, _) => encoder.get(gateway, path),
        };
        let answer = match connection.exchange(request).await {
            Ok(answer) => answer,
            Err(error) => return Try::unanswered(gateway, error),
        };
        if !(200..300).contains(&answer.status) {
            return Try::refused(gateway, answer.status, answer.body, answer.retry_after_s);
        }
        let unreadable = |error| Try::Unusable(format!("{gateway} answered as no Lockstep gateway does: {error}"));
        serde_json::from_slice(answer.body).map_or_else(unreadable, Try::Done)
    }

    pub(crate) fn encoder(&self) -> Encoder {
        Encoder::of(self.user.as_deref(), self.token.as_deref())
    }

    /// An idle connection, or a new one.
    fn connection(&self) -> Connection {
        let idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner).pop();
        let connection = idle.unwrap_or_else(|| Connection::new(self.gateways.clone(), 0));
        match self.answer_timeout {
            Some(timeout) => connection.patient_for(timeout),
            None => connection,
        }
    }

    fn keep(&self, connection: Connection) {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        if idle.len() < IDLE_MAX {
            idle.push(connection);
        }
    }
}

/// A header's value is one line of visible ASCII.
fn sendable(what: &str, value: String) -> Result<String, Error> {
    let is_line = value.bytes().all(|b| b == b' ' || b.is_ascii_graphic());
    is_line.then_some(value).ok_or_else(|| Error::Invalid(format!("{what} must be visible ASCII characters")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::call;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use tokio::task::JoinHandle;

    /// A fake gateway that gives one answer on each connection. Its task returns the keys that it received.
    async fn scripted(answers: Vec<(u16, &'static str)>) -> (String, JoinHandle<Vec<String>>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("its address"));
        let served = tokio::spawn(async move {
            let mut keys = Vec::new();
            for (status, body) in answers {
                let (mut stream, _) = listener.accept().await.expect("a connection");
                let mut request = [0; 4096];
                let read = stream.read(&mut request).await.expect("a request");
                let request = String::from_utf8_lossy(&request[..read]).to_lowercase();
                let key = request.lines().find_map(|line| line.strip_prefix("idempotency-key: ")).unwrap_or_default();
                keys.push(key.to_owned());
                let head =
                    format!("HTTP/1.1 {status} x\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", body.len());
                stream.write_all((head + body).as_bytes()).await.expect("answered");
            }
            keys
        });
        (url, served)
    }

    const POSTED: &str =
        r#"{"message": {"id": "1.2", "channel": "c", "user": "ada", "text": "x", "posted_at": "", "starred_by": []}}"#;

    #[tokio::test]
    async fn s3_every_try_of_a_write_has_the_same_key() {
        let unknown = r#"{"code": "outcome_unknown", "detail": "who knows"}"#;
        let (first, first_keys) = scripted(vec![(503, r#"{"code": "no_primary"}"#), (504, unknown)]).await;
        let (second, second_keys) = scripted(vec![(504, unknown), (201, POSTED)]).await;
        let dead = "http://127.0.0.1:1";
        let client = Client::new(&[first.as_str(), dead, &second].join(",")).expect("addresses");
        assert_eq!(client.post("c", "x").await.map(|message| message.id), Ok("1.2".to_owned()));
        let keys = [first_keys.await.expect("keys"), second_keys.await.expect("keys")].concat();
        assert_eq!(keys.len(), 4);
        assert!(keys.iter().all(|key| *key == keys[0] && key.len() == 36), "{keys:?}");
    }

    #[tokio::test]
    async fn a_server_that_is_not_a_gateway_fails_the_call_at_once() {
        for (status, body) in [(200, "<html>"), (302, "")] {
            let (url, _) = scripted(vec![(status, body)]).await;
            let error = Client::new(&url).expect("an address").cluster().await.expect_err("it is none");
            assert!(
                error.to_string().starts_with(&url) && error.to_string().contains("no Lockstep gateway"),
                "{error}"
            );
        }
    }

    #[tokio::test]
    async fn a_name_that_would_forge_a_header_is_refused() {
        let client = Client::new("h:1").expect("an address");
        assert!(matches!(client.as_user("ada\r\nHost: x"), Err(Error::Invalid(_))));
        let call = call::post("c", "x").with_key(Some("k\n".to_owned()));
        let client = Client::new("h:1").expect("an address");
        assert!(matches!(client.ask(&call).await, Err(Error::Invalid(_))));
    }
}
