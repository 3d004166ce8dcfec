//! Checks `ReadPageUnlessKnown`: all users share the kept pages, as at a gateway, and each use must equal a fresh read.

use crate::browsers::read;
use lockstep_chat::table::overlay::encode;
use lockstep_chat::{
    ChannelName, ConditionalPage, MessagePage, Page, PageHash, PageQuery, ReadHistory, ReadKv, ReadPageUnlessKnown,
    ReadStars, ReadWithoutHiddenReplies, UserName,
};
use std::collections::BTreeMap;

/// A missing stamp shows only if the same page is read before and after the write.
const WRITES_PER_KIND: u64 = 8;

#[derive(Default)]
pub(crate) struct KeptPages {
    /// By the encoded query.
    pages: BTreeMap<Vec<u8>, MessagePage>,
    /// The answers that said "unchanged".
    pub(crate) uses: usize,
}

impl KeptPages {
    pub(crate) fn query(write: u64, channel: ChannelName, user: &UserName) -> PageQuery {
        let page = Page { limit: 30, before: None, after: None, ascending: false };
        match write / WRITES_PER_KIND % 4 {
            0 => PageQuery::History(ReadHistory { channel, page }),
            1 => PageQuery::Stars(ReadStars { channel, user: None, page }),
            2 => PageQuery::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, page }),
            _ => PageQuery::Stars(ReadStars { channel, user: Some(user.clone()), page }),
        }
    }

    pub(crate) fn check(
        &mut self,
        plain: &dyn ReadKv,
        assisted: &dyn ReadKv,
        user: &UserName,
        query: PageQuery,
        place: &str,
    ) {
        let fresh = read(plain, user, query.clone());
        let kept = self.pages.entry(encode(&query)).or_insert_with(|| fresh.clone());
        match read(assisted, user, ReadPageUnlessKnown { query: query.clone().into(), known: PageHash::of(kept) }) {
            ConditionalPage::Unchanged => self.uses += 1,
            ConditionalPage::Changed(page) => *kept = page,
            ConditionalPage::TooLarge => *kept = fresh.clone(),
        }
        assert_eq!(*kept, fresh, "{place}: the kept page of {query:?} is out of date");
    }
}
