//! Sends one request to one gateway, through hyper. It never retries, and it tells a request that was not sent, and so had
//! no effect, from one that got no response.

use crate::call::{Body, Call};
use crate::tries::Try;
use crate::{Error, Gateway, tls};
use bytes::Bytes;
use http::header::{CONTENT_LENGTH, CONTENT_TYPE, RETRY_AFTER};
use http::{HeaderMap, Request, Response, Uri};
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::{self, Client};
use hyper_util::rt::TokioExecutor;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};
use std::time::Duration;
use tokio_rustls::rustls::{self, RootCertStore};
use tower_service::Service;

/// How long one try may take by default. It is longer than a gateway holds a request.
pub const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Larger than a page of 1,000 of the longest messages, fully escaped.
const BODY_BYTES_MAX: usize = 512 << 20;

type Pool = Client<Connector, Full<Bytes>>;

/// Limits the name lookup and the TLS handshake, too. A frozen gateway's kernel still accepts connections.
#[derive(Clone)]
struct Connector(HttpsConnector<HttpConnector>);

impl Service<Uri> for Connector {
    type Response = <HttpsConnector<HttpConnector> as Service<Uri>>::Response;
    type Error = Box<dyn std::error::Error + Send + Sync>;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, Self::Error>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, uri: Uri) -> Self::Future {
        let connecting = tokio::time::timeout(CONNECT_TIMEOUT, self.0.call(uri));
        Box::pin(async move { connecting.await.map_err(|_| "no connection in time")? })
    }
}

/// The gateways, the headers that identify the caller, and a pool of connections that all clones share.
#[derive(Clone)]
pub struct Transport {
    pub gateways: Arc<[Gateway]>,
    pub headers: HeaderMap,
    pool: Arc<OnceLock<Result<Pool, rustls::Error>>>,
}

impl Transport {
    pub fn new(gateways: Vec<Gateway>) -> Self {
        Self { gateways: gateways.into(), headers: HeaderMap::new(), pool: Arc::default() }
    }

    /// Reading the machine's certificates takes longer than a request, so only HTTPS pays for it.
    fn new_pool(&self) -> Result<Pool, rustls::Error> {
        let config = if self.gateways.iter().any(Gateway::is_tls) {
            tls::config()
        } else {
            tls::trusting(RootCertStore::empty())
        };

        let mut tcp = HttpConnector::new();
        tcp.enforce_http(false);
        tcp.set_nodelay(true);
        let connector =
            HttpsConnectorBuilder::new().with_tls_config(config?).https_or_http().enable_http1().wrap_connector(tcp);
        Ok(Client::builder(TokioExecutor::new()).http1_title_case_headers(true).build(Connector(connector)))
    }

    pub fn request<T>(
        &self,
        gateway: &Gateway,
        call: &Call<T>,
        key: Option<&str>,
    ) -> Result<Request<Full<Bytes>>, Error> {
        let (kind, body) = match &call.body {
            Some(Body::Json(text)) => (Some("application/json"), Bytes::from(text.clone())),
            Some(Body::File(content)) => (Some("application/octet-stream"), content.clone()),
            None => (None, Bytes::new()),
        };

        let mut request = Request::builder().method(call.method).uri(format!("{gateway}{}", call.path));
        for (name, value) in &self.headers {
            request = request.header(name, value);
        }
        if let Some(key) = key {
            // hyper omits the length of an empty body, and some proxies refuse such a write.
            request = request.header("Idempotency-Key", key).header(CONTENT_LENGTH, body.len());
        }
        if let Some(kind) = kind {
            request = request.header(CONTENT_TYPE, kind);
        }
        request.body(body.into()).map_err(|error| Error::Invalid(format!("the request cannot be sent: {error}")))
    }

    /// Returns the body of a successful response, as soon as its head has arrived.
    pub async fn open<T>(&self, gateway: &Gateway, request: Request<Full<Bytes>>) -> Result<Incoming, Try<T>> {
        let pool =
            self.pool.get_or_init(|| self.new_pool()).as_ref().map_err(|error| Try::Unusable(error.to_string()))?;
        let response = pool.request(request).await.map_err(|error| failed(gateway, &error))?;
        if response.status().is_success() { Ok(response.into_body()) } else { Err(refusal(gateway, response).await) }
    }
}

pub async fn read_to_end<T>(gateway: &Gateway, body: Incoming) -> Result<Bytes, Try<T>> {
    let collected = Limited::new(body, BODY_BYTES_MAX).collect().await;
    Ok(collected.map_err(|_| Try::unanswered(gateway, "connection lost"))?.to_bytes())
}

async fn refusal<T>(gateway: &Gateway, response: Response<Incoming>) -> Try<T> {
    let (head, body) = response.into_parts();
    let retry_after_s = head.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
    match read_to_end(gateway, body).await {
        Ok(body) => Try::refused(gateway, head.status.as_u16(), &body, retry_after_s),
        Err(lost) => lost,
    }
}

fn failed<T>(gateway: &Gateway, error: &legacy::Error) -> Try<T> {
    let cause = root_cause(error);
    if error.is_connect() {
        return match cause.downcast_ref() {
            Some(tls_error) => Try::Unusable(format!("{gateway} cannot be reached: {}", tls::explain(tls_error))),
            None => Try::Unreachable(format!("{gateway} cannot be reached: {cause}")),
        };
    }

    if cause.downcast_ref().is_some_and(hyper::Error::is_parse) {
        Try::Garbled(format!("{gateway}: the response is not HTTP: {cause}"))
    } else {
        Try::unanswered(gateway, "connection lost")
    }
}

/// `io::Error::source` skips the error that it wraps.
fn root_cause<'a>(error: &'a (dyn std::error::Error + 'static)) -> &'a (dyn std::error::Error + 'static) {
    match error.downcast_ref().and_then(io::Error::get_ref) {
        Some(wrapped) => root_cause(wrapped),
        None => error.source().map_or(error, root_cause),
    }
}
