//! Sends and receives some megabytes of binary data, also over a slow link.

use super::download::{SILENCE_MAX, silent};
use super::{Client, Method};
use crate::error::{OutgoingError, Step};
use bytes::Bytes;
use futures_util::StreamExt;
use std::time::Duration;
use tokio::time;
use url::Url;

/// The library does not show the progress of a request, so its timeout assumes this rate.
const BYTES_PER_S_MIN: usize = 16 << 10;

impl Client {
    /// Any status is a response. A response above `bytes_max` is a fault.
    pub(crate) async fn transfer(
        &self,
        method: Method,
        url: &Url,
        headers: &[(&str, &str)],
        body: Bytes,
        bytes_max: usize,
    ) -> Result<http::Response<Vec<u8>>, OutgoingError> {
        let host = url.host_str().unwrap_or_default();
        let timeout = SILENCE_MAX + Duration::from_secs((body.len() / BYTES_PER_S_MIN) as u64);
        let sent = time::timeout(timeout, self.request(method, url, headers, body)).await;
        let (head, mut parts) = sent.map_err(|_| silent(host))??.into_parts();
        let mut bytes = Vec::new();
        while let Some(part) = time::timeout(SILENCE_MAX, parts.next()).await.map_err(|_| silent(host))?.transpose()? {
            if bytes.len() + part.len() > bytes_max {
                return Err(OutgoingError::new(host, Step::Answer, format!("its response has over {bytes_max} bytes")));
            }
            bytes.extend_from_slice(&part);
        }
        Ok(http::Response::from_parts(head, bytes))
    }
}
