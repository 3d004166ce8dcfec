//! Fetches the title, the description and a small picture of a linked page.
//!
//! A link with `http:` is fetched over HTTPS. The fetcher understands gzip, deflate, `<base>` and the encoding of
//! XHTML, but runs no scripts and does not read Brotli. It follows a `<meta>` refresh of up to 10 s, unless the page
//! has `og:title` or `twitter:title`. The picture is the first of `og:image:secure_url`, `og:image` and `twitter:image`
//! that loads.
//!
//! Each request passes the guard of `http`, also after a redirect or a refresh, and for each picture. These limits
//! bound the work that a page can cause:
//!
//! - A page may have 1 MiB, and a picture 5 MiB and 16 million pixels, also after decompression.
//! - Each response gets 10 s to begin and 10 s for its body.
//! - A page gets 6 requests and 20 s including redirects and refreshes, and its pictures together get the same.
//! - Each decoder process gets 384 MiB and 8 s.

pub mod decoder;
mod inflate;
mod picture;
mod tags;
mod visit;

pub use decoder::DecoderEnded;
pub use picture::Thumbnail;

use crate::http::{Client, Download, Policy};
use decoder::Decoder;
use percent_encoding::percent_decode_str;
use std::sync::Arc;
use tags::Tags;
use url::{Position, Url};
use visit::Visit;

const PAGE_TYPES: &str = "text/html,application/xhtml+xml,*/*;q=0.8";
/// Many servers choose a format by this list.
const PICTURE_TYPES: &str = "image/jpeg,image/png,image/webp,image/gif,*/*;q=0.5";
/// Some large sites put their tags behind 600 KB of scripts.
const PAGE_BYTES_MAX: usize = 1 << 20;
const PICTURE_BYTES_MAX: usize = 5 << 20;

pub struct Page {
    /// The host that has answered, without `www.`.
    pub site: String,
    pub title: String,
    pub description: Option<String>,
    pub picture: Option<Thumbnail>,
}

/// A client for one thread.
pub struct Fetcher {
    policy: Arc<Policy>,
    client: Client,
    takes_any_host: bool,
    decoder: Decoder,
}

fn site_of(url: &Url) -> String {
    url.host_str().unwrap_or_default().trim_start_matches("www.").to_owned()
}

/// A picture has its file's name as the title.
fn page_of_picture(url: &Url, picture: Thumbnail) -> Page {
    let name = url.path().rsplit('/').next().unwrap_or_default();
    let name = percent_decode_str(name).decode_utf8().unwrap_or(name.into());
    let title = tags::line(&name, tags::TITLE_CHARS_MAX).unwrap_or_else(|| site_of(url));
    Page { site: site_of(url), title, description: None, picture: Some(picture) }
}

/// A page that reloads itself, or opens an app, stays in the browser's window.
fn is_other_page(url: &Url, target: &Url) -> bool {
    matches!(target.scheme(), "http" | "https") && target[..Position::AfterQuery] != url[..Position::AfterQuery]
}

impl Fetcher {
    /// `on_panic` learns of each panic of the decoder.
    pub fn new(policy: Arc<Policy>, takes_any_host: bool, on_panic: fn()) -> Self {
        Self { client: Client::new(policy.clone()), policy, takes_any_host, decoder: Decoder::new(on_panic) }
    }

    /// The guard needs HTTPS, so that replaces HTTP.
    fn allowed(&self, mut url: Url) -> Option<Url> {
        if url.scheme() == "http" && !self.policy.exempts(&url) {
            url.set_scheme("https").ok()?;
        }
        (self.takes_any_host || self.policy.exempts(&url)).then_some(url)
    }

    async fn thumbnail(&self, visit: &Visit<'_>, download: Download) -> Result<Option<Thumbnail>, DecoderEnded> {
        let bytes = visit.read(download, PICTURE_BYTES_MAX).await;
        if bytes.len() >= PICTURE_BYTES_MAX {
            return Ok(None);
        }

        self.decoder.thumbnail(&bytes).await
    }

    /// The preview is of use without its picture, so no failure counts.
    async fn first_picture(&self, mut visit: Visit<'_>, base: &Url, addresses: &[String]) -> Option<Thumbnail> {
        for address in addresses {
            let Ok(url) = base.join(address) else { continue };
            let Some((_, download)) = visit.open(url, PICTURE_TYPES).await else { continue };
            if let Ok(Some(picture)) = self.thumbnail(&visit, download).await {
                return Some(picture);
            }
        }
        None
    }

    /// `None` if the address is refused, fails, or is neither a page with a title nor a picture.
    pub async fn fetch(&self, address: &str) -> Result<Option<Page>, DecoderEnded> {
        let Ok(mut next) = Url::parse(address) else { return Ok(None) };
        let mut visit = Visit::new(self);
        loop {
            let Some((url, download)) = visit.open(next, PAGE_TYPES).await else { return Ok(None) };
            let kind = download.media_type.clone();
            if kind.starts_with("image/") {
                return Ok(self.thumbnail(&visit, download).await?.map(|picture| page_of_picture(&url, picture)));
            }
            if !kind.is_empty() && !kind.contains("html") {
                return Ok(None);
            }

            let bytes = visit.read(download, PAGE_BYTES_MAX).await;
            let Tags { title, description, pictures, base, refresh } = self.decoder.tags(&bytes, &kind).await?;
            let base = base.and_then(|base| url.join(&base).ok()).unwrap_or_else(|| url.clone());
            if let Some(target) = refresh.and_then(|target| base.join(&target).ok())
                && is_other_page(&url, &target)
            {
                next = target;
                continue;
            }

            let Some(title) = title else { return Ok(None) };
            let picture = self.first_picture(visit.with_new_budget(), &base, &pictures).await;
            return Ok(Some(Page { site: site_of(&url), title, description, picture }));
        }
    }
}
