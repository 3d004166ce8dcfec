//! The HTTP client of the ACME library. It limits answers, and keeps the authority's `Retry-After`.
//!
//! The operator has named the authority, so its address need not be public.

use super::Wanted;
use crate::http::{Connector, Policy, seconds_to_wait};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use http::header::RETRY_AFTER;
use http::{Request, Uri};
use http_body_util::{BodyExt, Limited};
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};
use lockstep_parse::json_guard;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const ANSWER_BYTES_MAX: usize = 256 << 10;
const TIMEOUT: Duration = Duration::from_secs(30);
/// The longest rate limit of Let's Encrypt lasts a week.
pub const RETRY_AFTER_MAX_S: u64 = 7 * 86_400;

#[derive(Clone)]
pub(super) struct Transport {
    client: Client<Connector, BodyWrapper<Bytes>>,
    directory: Option<Uri>,
    retry_after_s: Arc<AtomicU64>,
}

impl Transport {
    pub(super) fn new(policy: &Policy, wanted: &Wanted) -> Self {
        let connector = Connector(Arc::new(policy.trusting_all()));
        let client = Client::builder(TokioExecutor::new()).build(connector);
        Self { client, directory: wanted.directory.parse().ok(), retry_after_s: Arc::default() }
    }

    /// The pause that the last answer asked for.
    pub(super) fn retry_after(&self) -> Duration {
        Duration::from_secs(self.retry_after_s.load(Ordering::Relaxed))
    }

    async fn exchange(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, Error> {
        if request.uri().scheme_str() != Some("https") {
            return Err(Error::Other("it names a URL without https://".into()));
        }

        let is_directory = Some(request.uri()) == self.directory.as_ref();
        let response = self.client.request(request).await.map_err(|error| Error::Other(error.into()))?;
        let (mut parts, body) = response.into_parts();
        // The library panics at a huge `Retry-After`, and at a `newNonce` that is no address.
        let pause_s = parts.headers.remove(RETRY_AFTER).and_then(|value| seconds(value.to_str().ok()?));
        parts.headers.extend(pause_s.map(|pause_s| (RETRY_AFTER, pause_s.into())));
        self.retry_after_s.store(pause_s.unwrap_or(0), Ordering::Relaxed);
        let body = Limited::new(body, ANSWER_BYTES_MAX).collect().await.map_err(Error::Other)?.to_bytes();
        if is_directory && nonce_address(&body).is_none() {
            return Err(Error::Other(format!("the response {} is not an ACME directory", parts.status).into()));
        }
        Ok(BytesResponse { parts, body: Box::new(body) })
    }
}

impl HttpClient for Transport {
    fn request(&self, request: Request<BodyWrapper<Bytes>>) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let exchange = tokio::time::timeout(TIMEOUT, self.clone().exchange(request));
        Box::pin(async { exchange.await.unwrap_or_else(|_| Err(Error::Other("the request timed out".into()))) })
    }
}

fn nonce_address(directory: &[u8]) -> Option<Uri> {
    json_guard::tree(str::from_utf8(directory).ok()?)?["newNonce"].as_str()?.parse().ok()
}

fn seconds(retry_after: &str) -> Option<u64> {
    Some(seconds_to_wait(retry_after)?.min(RETRY_AFTER_MAX_S))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_at_which_the_library_would_panic_do_not_reach_it() {
        let pauses = ["120", "18446744073709551615", "Fri, 31 Dec 9999 23:59:59 GMT", "soon"].map(seconds);
        assert_eq!(pauses, [Some(120), Some(RETRY_AFTER_MAX_S), Some(RETRY_AFTER_MAX_S), None]);
        let directories = [r#"{"newNonce":"https://a/n"}"#, r#"{"newNonce":"a b"}"#, "[]", "<html>"];
        assert_eq!(directories.map(|text| nonce_address(text.as_bytes()).is_some()), [true, false, false, false]);
    }
}
