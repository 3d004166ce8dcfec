//! Keeps the JSON of the pages that people read most: the history and the stars of a channel.
//!
//! Each use still asks the primary, which checks the caller's rights and the hash of the page (`ReadPageUnlessKnown`). So
//! nobody gets a deleted message, or a page of a channel that they have lost. A page that the primary has not confirmed
//! for a minute or two leaves the memory, too.
//!
//! A page is kept from its second read on. Most older pages are read only once, by a person who scrolls or by an export.

use super::caller::Asked;
use super::{BROKEN_PEER, ClientService};
use crate::error::ApiError;
use bytes::Bytes;
use lockstep_actors::memory;
use lockstep_chat::{Caller, ConditionalPage, Found, MessagePage, PageHash, PageQuery, ReadPageUnlessKnown};
use lockstep_protocol::operation::Receipt;
use lockstep_protocol::panic_boundaries::lock_cache;
use quick_cache::Weighter;
use quick_cache::unsync::Cache;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

const SWEEP_INTERVAL: Duration = Duration::from_secs(60);
/// While an upgrade is unfinished, each try costs a further round trip.
const PAUSE: Duration = Duration::from_secs(10);
/// The size of a page's query and of its entry in the cache.
const ENTRY_BYTES: usize = 512;

struct KeptPage {
    hash: PageHash,
    json: Bytes,
    /// Since the last sweep.
    is_confirmed: AtomicBool,
}

impl KeptPage {
    fn confirmed_json(&self) -> Bytes {
        self.is_confirmed.store(true, Ordering::Relaxed);
        self.json.clone()
    }
}

#[derive(Clone)]
struct ByBytes;

/// `None` for a page that was read once.
type Entry = Option<Arc<KeptPage>>;

impl Weighter<PageQuery, Entry> for ByBytes {
    fn weight(&self, _: &PageQuery, entry: &Entry) -> u64 {
        (ENTRY_BYTES + entry.as_ref().map_or(0, |page| page.json.len())) as u64
    }
}

struct PageCache(Cache<PageQuery, Entry, ByBytes>);

impl PageCache {
    fn of_size(bytes: u64) -> Self {
        Self(Cache::with_weighter(bytes, ByBytes))
    }
}

impl Default for PageCache {
    fn default() -> Self {
        Self::of_size(memory::shares().kept_pages_bytes)
    }
}

#[derive(Default)]
pub(super) struct KeptPages {
    pages: Mutex<PageCache>,
    is_swept: AtomicBool,
    /// Until then, no page is used, because the cluster could not confirm one.
    paused_until: Mutex<Option<Instant>>,
}

impl KeptPages {
    fn get(&self, query: &PageQuery) -> Option<Arc<KeptPage>> {
        if lock_cache(&self.paused_until).is_some_and(|until| Instant::now() < until) {
            return None;
        }
        lock_cache(&self.pages).0.get(query)?.clone()
    }

    /// Needs an actix thread.
    fn keep(self: &Arc<Self>, query: PageQuery, page: &MessagePage, mut json: Bytes) -> Bytes {
        let mut entry = None;
        if lock_cache(&self.pages).0.contains_key(&query) {
            // The buffer was sized by an estimate, and its spare capacity would not be counted.
            json = Bytes::from(Vec::from(json).into_boxed_slice());
            entry = Some(KeptPage { hash: PageHash::of(page), json: json.clone(), is_confirmed: true.into() }.into());
        }
        lock_cache(&self.pages).0.insert(query, entry);

        if !self.is_swept.swap(true, Ordering::Relaxed) {
            let kept = Arc::downgrade(self);
            actix_rt::spawn(async move {
                tokio::time::sleep(SWEEP_INTERVAL).await;
                while kept.upgrade().is_some_and(|kept| kept.sweep()) {
                    tokio::time::sleep(SWEEP_INTERVAL).await;
                }
            });
        }
        json
    }

    /// Returns whether a page remains.
    fn sweep(&self) -> bool {
        let pages = &mut lock_cache(&self.pages).0;
        pages.retain(|_, entry| entry.as_ref().is_some_and(|page| page.is_confirmed.swap(false, Ordering::Relaxed)));
        self.is_swept.store(!pages.is_empty(), Ordering::Relaxed);
        !pages.is_empty()
    }
}

impl ClientService {
    /// The JSON of a page as this caller sees it now. `write` may depend only on the query and the page.
    pub async fn page_json(
        &self,
        caller: Option<Caller>,
        query: PageQuery,
        write: impl FnOnce(&MessagePage) -> Result<Bytes, ApiError>,
    ) -> Result<(Bytes, Receipt), ApiError> {
        let kept = self.kept_pages.get(&query);
        let renew = |page: &MessagePage| Ok(self.kept_pages.keep(query.clone(), page, write(page)?));
        let unless = |known| Asked(caller.clone(), ReadPageUnlessKnown { query: query.clone().into(), known });

        if let Some(kept) = kept {
            match self.fetch_if_known(unless(kept.hash)).await? {
                Some(reading) if reading.is(&Found::TooLarge()) => {}
                Some(reading) => {
                    let receipt = reading.receipt();
                    let json = reading.json(|answer| match answer {
                        ConditionalPage::Unchanged => Ok(kept.confirmed_json()),
                        ConditionalPage::Changed(page) => renew(page),
                        ConditionalPage::TooLarge => Err(BROKEN_PEER.into()),
                    });
                    return Ok((json?, receipt));
                }
                None => *lock_cache(&self.kept_pages.paused_until) = Some(Instant::now() + PAUSE),
            }
        }

        let reading = Box::pin(self.fetch(Asked(caller, query.clone()))).await?; // Boxed to keep the usual future small.
        let receipt = reading.receipt();
        Ok((reading.json(renew)?, receipt))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, MessageList, Page, ReadHistory};

    fn query(limit: u32) -> PageQuery {
        let page = Page { limit, before: None, after: None, ascending: false };
        PageQuery::History(ReadHistory { channel: ChannelName::new("general").expect("a name"), page })
    }

    fn of_size(bytes: u64) -> Arc<KeptPages> {
        Arc::new(KeptPages { pages: PageCache::of_size(bytes).into(), ..KeptPages::default() })
    }

    fn read(kept: &Arc<KeptPages>, limit: u32) {
        let page = MessagePage::new(MessageList::AcrossChannels(Vec::new()), false);
        kept.keep(query(limit), &page, vec![0; 10_000].into());
    }

    fn keep(kept: &Arc<KeptPages>, limit: u32) {
        (0..2).for_each(|_| read(kept, limit));
    }

    #[actix_rt::test]
    async fn a_page_that_was_read_once_is_not_kept() {
        let kept = of_size(100_000);
        read(&kept, 1);
        keep(&kept, 2);
        assert_eq!([1, 2].map(|limit| kept.get(&query(limit)).is_some()), [false, true]);
    }

    #[actix_rt::test]
    async fn the_pages_stay_within_their_bytes() {
        let kept = of_size(100_000);
        (1..=100).for_each(|limit| keep(&kept, limit));

        let count = (1..=100).filter(|limit| kept.get(&query(*limit)).is_some()).count();
        assert!((1..10).contains(&count), "{count} pages of 10,000 bytes are kept");
    }

    #[actix_rt::test]
    async fn a_page_that_the_primary_no_longer_confirms_leaves_the_memory() {
        let kept = of_size(100_000);
        (1..=2).for_each(|limit| keep(&kept, limit));

        kept.sweep();
        kept.get(&query(1)).expect("it is new").confirmed_json();
        kept.get(&query(2)).expect("a lookup alone confirms nothing");
        kept.sweep();
        assert_eq!([1, 2].map(|limit| kept.get(&query(limit)).is_some()), [true, false]);
    }
}
