//! Chooses the link of a message that gets a preview, and shares the fetches fairly among the authors.
//!
//! An author with 50 links waiting gets no previews for further ones. A preview is deleted with its message, or by an
//! edit that removes its link.

use lockstep_actors::panics;
use lockstep_chat::{
    AccountKind, AddPreview, By, Caller, FetchedPreview, MimeType, Note, Packed, Picture, Preview, Proof, ReadAccess,
    UserName, edited_at, lacks_preview,
};
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::limits::semaphore::KeyedSemaphore;
use lockstep_outgoing::preview::{DecoderEnded, Fetcher, Page};
use lockstep_protocol::feed::{Change, FeedEvent, Subject};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::{PanicBoundary, Panicked};
use lockstep_text::{Span, harmless};
use std::cell::RefCell;
use std::collections::BTreeMap;
use url::Url;

const URL_BYTES_MAX: usize = 2_048;
const FETCHES_MAX: usize = 16;
const FETCHES_OF_AUTHOR_MAX: usize = 2;
/// An author's further links get no preview while this many wait.
const WAITING_OF_AUTHOR_MAX: usize = 50;
/// The same for all authors together.
const WAITING_MAX: usize = 5_000;

pub(super) struct Wanted {
    id: Timestamp,
    author: UserName,
    url: String,
    edited_at: Option<Timestamp>,
}

pub(super) struct Previews<'a> {
    lease: &'a Lease<'a>,
    fetcher: Fetcher,
    waiting: RefCell<BTreeMap<UserName, usize>>,
    of_authors: KeyedSemaphore<UserName, FETCHES_OF_AUTHOR_MAX>,
    of_all: KeyedSemaphore<(), FETCHES_MAX>,
}

/// The first link to another site. `own` is the address of this team, whose machines have subdomains of it.
fn first_link(text: &str, own: &str) -> Option<String> {
    if !["://", "www."].iter().any(|sign| text.contains(sign)) {
        return None;
    }

    let own = Url::parse(own).ok()?;
    let is_own = |url: &Url| {
        let rest = url.host_str().zip(own.host_str()).and_then(|(host, own)| host.strip_suffix(own));
        rest.is_some_and(|rest| rest.is_empty() || rest.ends_with('.')) && url.port() == own.port()
    };
    let is_foreign = |url: Url| matches!(url.scheme(), "http" | "https") && !is_own(&url);
    lockstep_text::parse(text)
        .spans()
        .filter_map(Span::address)
        .find(|link| link.len() <= URL_BYTES_MAX && Url::parse(link).is_ok_and(is_foreign))
}

/// A message with extras is a program's, which draws its own cards. An assistant could put the texts that it has read into
/// a link, and the fetch would carry them to that site.
fn wants_preview(notes: &[Note]) -> bool {
    lacks_preview(notes) && !notes.iter().any(|note| matches!(note, Note::Extras(_) | Note::Via(_)))
}

fn fetched(Wanted { url, edited_at, .. }: &Wanted, page: Page) -> Option<FetchedPreview> {
    let pixels = page.picture.as_ref().map(|picture| picture.pixels);
    let description = page.description.as_deref().map(harmless);
    let preview = Preview { url: url.clone(), site: page.site, title: harmless(&page.title), description, pixels };
    let kind = MimeType::new("image/jpeg").ok()?;
    let picture = page.picture.map(|picture| Picture { kind, content: Packed(picture.jpeg) });
    Some(FetchedPreview { preview, picture, edited_at: *edited_at })
}

impl<'a> Previews<'a> {
    pub(super) fn new(lease: &'a Lease<'a>) -> Self {
        let outgoing = &lease.api.outgoing;
        let fetcher = Fetcher::new(outgoing.policy.clone(), outgoing.previews_any_host, || {
            panics::record(PanicBoundary::Decoder)
        });
        Self {
            lease,
            fetcher,
            waiting: RefCell::default(),
            of_authors: KeyedSemaphore::default(),
            of_all: KeyedSemaphore::default(),
        }
    }

    /// Each result must be passed to `release`.
    pub(super) fn admit(&self, FeedEvent { event, subject, .. }: &FeedEvent) -> Option<Wanted> {
        let Subject::Message(message, notes) = subject else { return None };
        (subject.arrives_with(event) || matches!(event.change, Change::MessageEdited { .. })).then_some(())?;
        // A later edit has an event of its own.
        let is_current = edited_at(notes).is_none_or(|at| at == event.at);
        if !is_current || !wants_preview(notes) {
            return None;
        }

        let url = first_link(message.text.as_str(), &self.lease.api.url)?;
        let mut waiting = self.waiting.borrow_mut();
        let has_space =
            waiting.get(&message.user) < Some(&WAITING_OF_AUTHOR_MAX) && waiting.values().sum::<usize>() < WAITING_MAX;
        has_space.then(|| *waiting.entry(message.user.clone()).or_default() += 1)?;
        Some(Wanted { id: message.id, author: message.user.clone(), url, edited_at: edited_at(notes) })
    }

    /// Also true if the cluster does not answer.
    async fn may_be_bot(&self, user: &UserName) -> bool {
        let caller = Caller { user: user.clone(), proof: Proof::Operator };
        let Ok(access) = self.lease.api.service.read(By { caller, read: ReadAccess }).await else { return true };
        let kind = access.profile.and_then(|profile| profile.attributes.kind);
        *user == UserName::webhook() || kind == Some(AccountKind::Bot)
    }

    async fn page(&self, wanted: &Wanted) -> Result<Option<Page>, DecoderEnded> {
        let _own = self.of_authors.take(wanted.author.clone(), 1).await;
        let _shared = self.of_all.take((), 1).await;
        if self.may_be_bot(&wanted.author).await { Ok(None) } else { self.fetcher.fetch(&wanted.url).await }
    }

    /// A site that fails is no error, and is not asked again.
    pub(super) async fn fetch(&self, wanted: &Wanted) -> Result<Option<AddPreview>, Panicked> {
        let page = self.page(wanted).await.map_err(|DecoderEnded| Panicked)?;
        Ok(page.and_then(|page| Some(AddPreview { id: wanted.id, fetched: fetched(wanted, page)?.into() })))
    }

    pub(super) fn release(&self, wanted: &Wanted) {
        let mut waiting = self.waiting.borrow_mut();
        waiting.entry(wanted.author.clone()).and_modify(|count| *count -= 1);
        waiting.retain(|_, count| *count > 0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::Label;

    #[test]
    fn the_link_of_an_assistant_is_not_fetched() {
        assert!(wants_preview(&[]));
        assert!(!wants_preview(&[Note::Via(Label::new("Claude").expect("a name"))]));
    }

    #[test]
    fn the_first_link_to_another_site_counts() {
        for (text, expected) in [
            (
                "https://2.chat.example/c/a `https://code.example` [x](https://b.example/?a&amp;b)",
                Some("https://b.example/?a&b"),
            ),
            ("see www.example.org/a.", Some("https://www.example.org/a")),
            ("https://chat.example/c/a https://mychat.example", Some("https://mychat.example")),
            ("[a](mailto:a@b.example) `www.example.org`", None),
        ] {
            assert_eq!(first_link(text, "https://chat.example").as_deref(), expected, "{text}");
        }
    }
}
