//! Reads a large answer in parts. The timeout counts for each part.

use super::{Body, Client, Method, TIMEOUT, is_framed, retry_after};
use crate::error::{OutgoingError, Step};
use futures_util::StreamExt;
use http::header::{CONTENT_TYPE, LOCATION, SET_COOKIE};
use std::time::Duration;
use tokio::time::timeout;

pub(super) const SILENCE_MAX: Duration = TIMEOUT.saturating_mul(3);

pub struct Download {
    pub status: u16,
    pub media_type: String,
    /// The target of a redirect, as the server wrote it.
    pub location: Option<String>,
    /// The values of `Set-Cookie`.
    pub(crate) cookies: Vec<String>,
    /// Without a length or chunks, a broken connection looks like the end.
    pub is_framed: bool,
    /// Zero without such a header.
    pub retry_after: Duration,
    host: String,
    parts: Body,
}

pub(super) fn silent(host: &str) -> OutgoingError {
    OutgoingError::new(host, Step::Answer, format!("no data arrived for {} s", SILENCE_MAX.as_secs()))
}

impl Download {
    /// `None` after the last part.
    pub async fn next_part(&mut self) -> Result<Option<Vec<u8>>, OutgoingError> {
        let part = timeout(SILENCE_MAX, self.parts.next()).await.map_err(|_| silent(&self.host))?;
        Ok(part.transpose()?.map(Vec::from))
    }
}

impl Client {
    /// Any status is a `Download`. The caller limits its size.
    pub async fn download(&self, address: &str) -> Result<Download, OutgoingError> {
        self.download_with(address, &[]).await
    }

    pub(crate) async fn download_with(
        &self,
        address: &str,
        headers: &[(&str, &str)],
    ) -> Result<Download, OutgoingError> {
        let url = self.policy.parse(address)?;
        let host = url.host_str().unwrap_or_default();
        let sent = timeout(SILENCE_MAX, self.request(Method::GET, &url, headers, Default::default()));
        let (head, parts) = sent.await.map_err(|_| silent(host))??.into_parts();
        let media_type = head.headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok());
        let cookies = head.headers.get_all(SET_COOKIE).into_iter().filter_map(|value| value.to_str().ok());
        Ok(Download {
            status: head.status.as_u16(),
            media_type: media_type.unwrap_or_default().to_ascii_lowercase(),
            location: head.headers.get(LOCATION).map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned()),
            cookies: cookies.map(str::to_owned).collect(),
            is_framed: is_framed(&head.headers),
            retry_after: retry_after(&head.headers),
            host: host.to_owned(),
            parts,
        })
    }
}
