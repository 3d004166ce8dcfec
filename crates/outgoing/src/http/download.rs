//! Reads a large answer in parts. The timeout counts for each part.

use super::{Client, TIMEOUT, fault_of, retry_after};
use crate::fault::{Fault, Step};
use awc::http::Method;
use awc::http::header::{CONTENT_LENGTH, CONTENT_TYPE, HeaderName, TRANSFER_ENCODING};
use futures_util::StreamExt;
use futures_util::stream::LocalBoxStream;
use std::time::Duration;
use tokio::time::timeout;

const SILENCE_MAX: Duration = TIMEOUT.saturating_mul(3);

pub struct Download {
    pub status: u16,
    pub media_type: String,
    /// Without a length or chunks, a broken connection looks like the end.
    pub is_framed: bool,
    /// Zero without such a header.
    pub retry_after: Duration,
    host: String,
    parts: LocalBoxStream<'static, Result<Vec<u8>, String>>,
}

fn silent(host: &str) -> Fault {
    Fault::new(host, Step::Answer, format!("nothing came for {} s", SILENCE_MAX.as_secs()))
}

impl Download {
    /// `None` after the last part.
    pub async fn next_part(&mut self) -> Result<Option<Vec<u8>>, Fault> {
        let part = timeout(SILENCE_MAX, self.parts.next()).await.map_err(|_| silent(&self.host))?;
        part.transpose().map_err(|error| Fault::new(&self.host, Step::Answer, format!("the download broke: {error}")))
    }
}

impl Client {
    /// Any status is a `Download`. The caller limits its size.
    pub async fn download(&self, address: &str) -> Result<Download, Fault> {
        let url = self.policy.parse(address)?;
        let (host, sent) = (url.host_str().unwrap_or_default(), self.request(Method::GET, &url).send());
        let response =
            timeout(SILENCE_MAX, sent).await.map_err(|_| silent(host))?.map_err(|error| fault_of(host, &error))?;
        let header =
            |name: HeaderName| response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        Ok(Download {
            status: response.status().as_u16(),
            media_type: header(CONTENT_TYPE).to_ascii_lowercase(),
            is_framed: !(header(CONTENT_LENGTH).is_empty() && header(TRANSFER_ENCODING).is_empty()),
            retry_after: retry_after(response.headers()),
            host: host.to_owned(),
            parts: response.map(|part| part.map(Vec::from).map_err(|error| error.to_string())).boxed_local(),
        })
    }
}
