//! Sends a call to one gateway after another until it is answered.
//!
//! `tries.rs` decides about retries. `call.rs` and `methods.rs` define the calls.

use crate::call::Call;
use crate::transport::{RESPONSE_TIMEOUT, Transport, read_to_end};
use crate::tries::{Next, RetryState, Timeouts, Try};
use crate::{Error, Gateway};
use bytes::Bytes;
use http::header::AUTHORIZATION;
use http::{HeaderValue, Request};
use http_body_util::Full;
use serde::de::DeserializeOwned;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// The default timeout of a call, including retries.
const RETRY_TIMEOUT: Duration = Duration::from_secs(30);
/// The least time for a try that [`Client::ending_on_time`] leaves.
const TRY_MIN: Duration = Duration::from_secs(1);

/// Called before the first retry of a call.
type Notice = Box<dyn Fn(&Error) + Send + Sync>;

/// A client of one cluster.
///
/// Calls can run concurrently, each on its own connection. Connections are reused, and belong to the tokio runtime
/// that opened them, so use a client on one runtime only.
///
/// - If a gateway fails, the call is retried at the next one, for up to 30 s ([`Client::with_timeout`]).
/// - A write keeps its idempotency key through all tries. It takes effect once, or the caller gets
///   [`Error::Unavailable`] with the key.
/// - A write that the cluster aborted is retried with a new key.
/// - A request that cannot succeed is not retried.
pub struct Client {
    pub(crate) transport: Transport,
    /// The index of the gateway that was asked last. The next call begins there.
    current: AtomicUsize,
    pub(crate) timeouts: Timeouts,
    response_timeout: Duration,
    ends_on_time: bool,
    notice: Option<Notice>,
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
            transport: Transport::new(gateways),
            current: AtomicUsize::new(0),
            timeouts: Timeouts { whole: RETRY_TIMEOUT, unreachable: RETRY_TIMEOUT },
            response_timeout: RESPONSE_TIMEOUT,
            ends_on_time: false,
            notice: None,
        }
    }

    /// Calls under this user's name. Without a name they are `anonymous`.
    ///
    /// # Errors
    /// [`Error::Invalid`] when the name is not visible ASCII.
    pub fn as_user(mut self, name: &str) -> Result<Self, Error> {
        self.transport.headers.insert("lockstep-user", header_value("the user's name", name)?);
        Ok(self)
    }

    /// Calls with this token, which proves who the user is. A cluster with accounts requires one.
    ///
    /// # Errors
    /// [`Error::Invalid`] when the token is not visible ASCII.
    pub fn with_token(mut self, token: &str) -> Result<Self, Error> {
        self.transport.headers.insert(AUTHORIZATION, header_value("the token", &format!("Bearer {token}"))?);
        Ok(self)
    }

    /// Sets the timeout of a call, including retries. A gateway may take 20 s for one try.
    #[must_use]
    pub fn with_timeout(self, whole: Duration) -> Self {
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
    pub fn asking_once(self, response_timeout: Duration) -> Self {
        Self { response_timeout, ..self.with_timeout(Duration::ZERO) }
    }

    /// Calls `notice` before the first retry of each call.
    #[must_use]
    pub fn on_retry(self, notice: impl Fn(&Error) + Send + Sync + 'static) -> Self {
        Self { notice: Some(Box::new(notice)), ..self }
    }

    /// Sends a call, and retries until it is answered or times out.
    ///
    /// # Errors
    /// Each variant of [`Error`] names the caller's next move.
    pub async fn ask<T: DeserializeOwned>(&self, call: &Call<T>) -> Result<T, Error> {
        if let Some(key) = &call.key {
            header_value("the idempotency key", key)?;
        }
        let gateways = &self.transport.gateways;
        let mut tries = RetryState::new(gateways.len(), self.timeouts, call.is_write(), call.key.clone());
        let mut index = self.current.load(Ordering::Relaxed);
        let mut notice = self.notice.as_ref();
        let begun = Instant::now();

        loop {
            let gateway = gateways.get(index).ok_or_else(|| Error::Invalid("no gateway is named".to_owned()))?;
            let request = self.transport.request(gateway, call, tries.key.as_deref())?;
            let limit = call.timeout().unwrap_or_else(|| self.time_for_try(begun));
            let tried = match timeout(limit, self.once(gateway, request)).await {
                Ok(Ok(response)) => Try::Done(response),
                Ok(Err(failure)) => failure,
                Err(_) => Try::late(gateway),
            };

            let (pause, error) = match tries.on_try(tried, begun.elapsed()) {
                Next::End(result) => return result,
                Next::Again(pause, error) => (pause, error),
            };
            if let Some(notice) = notice.take() {
                notice(&error);
            }
            index = (index + 1) % gateways.len();
            self.current.store(index, Ordering::Relaxed);
            tokio::time::sleep(pause).await;
        }
    }

    fn time_for_try(&self, begun: Instant) -> Duration {
        let whole = self.timeouts.whole;
        if self.ends_on_time && !whole.is_zero() {
            self.response_timeout.min(whole.saturating_sub(begun.elapsed()).max(TRY_MIN))
        } else {
            self.response_timeout
        }
    }

    async fn once<T: DeserializeOwned>(&self, gateway: &Gateway, request: Request<Full<Bytes>>) -> Result<T, Try<T>> {
        let body = self.transport.open(gateway, request).await?;
        let unreadable = |error| Try::Garbled(format!("{gateway} did not respond like a Lockstep gateway: {error}"));
        serde_json::from_slice(&read_to_end(gateway, body).await?).map_err(unreadable)
    }
}

fn header_value(what: &str, text: &str) -> Result<HeaderValue, Error> {
    match HeaderValue::from_str(text) {
        Ok(value) if text.is_ascii() => Ok(value),
        _ => Err(Error::Invalid(format!("{what} must be visible ASCII characters"))),
    }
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
                error.to_string().starts_with(&url) && error.to_string().contains("like a Lockstep gateway"),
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
