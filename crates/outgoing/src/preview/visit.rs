//! The requests for one preview: their redirects, their cookies, and their budget.
//!
//! A page with its redirects and refreshes has one budget of requests and time. All its pictures share a second one.
//! A cookie returns only to the origin that set it, and ends with the visit.

use super::Fetcher;
use crate::http::{Download, TIMEOUT};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use url::{Origin, Url};

/// The first request, and 5 redirects.
const REQUESTS_MAX: usize = 6;
const TIME_MAX: Duration = TIMEOUT.saturating_mul(2);
const COOKIES_MAX: usize = 20;
const COOKIE_BYTES_MAX: usize = 4_096;

struct Cookie {
    origin: Origin,
    name: String,
    value: String,
}

/// A visit is short, so the attributes of a cookie are ignored.
#[derive(Default)]
struct Cookies(Vec<Cookie>);

impl Cookies {
    fn set(&mut self, url: &Url, header: &str) {
        let pair = header.split(';').next().unwrap_or_default();
        let Some((name, value)) = pair.split_once('=') else { return };
        let name = name.trim();
        let origin = url.origin();

        self.0.retain(|old| old.origin != origin || old.name != name);
        if self.0.len() < COOKIES_MAX && pair.len() <= COOKIE_BYTES_MAX {
            self.0.push(Cookie { origin, name: name.to_owned(), value: value.trim().to_owned() });
        }
    }

    fn header(&self, url: &Url) -> String {
        let origin = url.origin();
        let own = self.0.iter().filter(|cookie| cookie.origin == origin);
        Vec::from_iter(own.map(|Cookie { name, value, .. }| format!("{name}={value}"))).join("; ")
    }
}

pub(super) struct Visit<'a> {
    fetcher: &'a Fetcher,
    cookies: Cookies,
    requests_left: usize,
    deadline: Instant,
}

impl<'a> Visit<'a> {
    pub(super) fn new(fetcher: &'a Fetcher) -> Self {
        Self { fetcher, cookies: Cookies::default(), requests_left: REQUESTS_MAX, deadline: Instant::now() + TIME_MAX }
    }

    pub(super) fn with_new_budget(self) -> Self {
        Self { cookies: self.cookies, ..Self::new(self.fetcher) }
    }

    fn end_of_step(&self) -> Instant {
        self.deadline.min(Instant::now() + TIMEOUT)
    }

    async fn request(&mut self, url: &Url, accept: &str) -> Option<Download> {
        self.requests_left = self.requests_left.checked_sub(1)?;

        let cookies = self.cookies.header(url);
        let mut headers = vec![("Accept", accept), ("Accept-Encoding", "gzip")];
        if !cookies.is_empty() {
            headers.push(("Cookie", cookies.as_str()));
        }
        let download = self.fetcher.client.download_with(url.as_str(), &headers).await.ok()?;

        for cookie in &download.cookies {
            self.cookies.set(url, cookie);
        }
        Some(download)
    }

    /// Follows redirects, and returns the last address with its answer.
    pub(super) async fn open(&mut self, mut url: Url, accept: &str) -> Option<(Url, Download)> {
        let deadline = self.end_of_step();
        loop {
            url = self.fetcher.allowed(url)?;
            let download = timeout_at(deadline, self.request(&url, accept)).await.ok()??;
            match (download.status, &download.location) {
                (200, _) => return Some((url, download)),
                (301..=303 | 307 | 308, Some(location)) => url = url.join(location).ok()?,
                _ => return None,
            }
        }
    }

    /// Up to `bytes_max` bytes of a body, as far as they come in time.
    pub(super) async fn read(&self, mut download: Download, bytes_max: usize) -> Vec<u8> {
        let deadline = self.end_of_step();
        let mut bytes = Vec::new();
        while bytes.len() < bytes_max
            && let Ok(Ok(Some(part))) = timeout_at(deadline, download.next_part()).await
        {
            bytes.extend(part.into_iter().take(bytes_max - bytes.len()));
        }
        bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cookies_are_bounded_and_return_only_to_their_origin() {
        let url = |address: &str| Url::parse(address).expect("an address");
        let site = url("https://a.example/x");
        let long = format!("long={}", "x".repeat(COOKIE_BYTES_MAX));
        let mut cookies = Cookies::default();
        for header in ["a=1", "b = 2=; Domain=example", "a=3; Secure", "bare", long.as_str()] {
            cookies.set(&site, header);
        }

        assert_eq!(cookies.header(&url("https://a.example/y")), "b=2=; a=3");
        for other in ["https://b.example/x", "https://a.example:8443/x", "http://a.example/x"] {
            assert_eq!(cookies.header(&url(other)), "", "{other}");
        }

        for number in 0..100 {
            cookies.set(&site, &format!("n{number}=1"));
        }
        assert_eq!(cookies.0.len(), COOKIES_MAX);
    }
}
