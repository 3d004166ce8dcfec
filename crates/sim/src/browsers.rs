//! Checks `ReadChanges`: browsers merge its differences, and must then have what the plain reads give without a memo.
//!
//! Each user has one browser that asks after each entry, and one that misses some entries.

use crate::kept_pages::KeptPages;
use lockstep_chat::table::kv::{Assisted, WriteBatch};
use lockstep_chat::table::memo::{self, Memo};
use lockstep_chat::table::stamps::Stamps;
use lockstep_chat::{
    Caller, ChannelName, Extent, FindChannels, FindUsers, FoundGroup, Label, OwnConversation, Page, Profile, Proof,
    ReadAccess, ReadChanges, ReadChannelFacts, ReadJoined, ReadKv, ReadStarsOf, ReadSummary, ReadVisibility, Since,
    Summary, Timestamp, TypedRead, Unread, UserFilter, UserName, Window, changes,
};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The entries between two requests of each browser.
const PERIODS: [u64; 2] = [1, 7];

/// The operator's proof also reads for a user who has no account, or a disabled one.
pub(crate) fn read<R: TypedRead>(kv: &dyn ReadKv, user: &UserName, read: R) -> R::Answer {
    let query = read.into().by(Caller { user: user.clone(), proof: Proof::Operator });
    lockstep_chat::query(kv, &query).ok().and_then(R::decode).expect("an answer")
}

/// Without the time in `seen_at`.
fn profile(kv: &dyn ReadKv, user: &UserName) -> Option<Profile> {
    let mut profile = read(kv, user, ReadAccess).profile?;
    profile.account.seen_at = profile.account.seen_at.and(Some(Timestamp(0)));
    Some(profile)
}

type People = BTreeMap<UserName, Option<Profile>>;

#[derive(Debug, Default, PartialEq, Eq)]
struct Shown {
    conversations: BTreeMap<ChannelName, OwnConversation>,
    inbox: Summary,
    groups: Vec<FoundGroup>,
    people: People,
}

#[derive(Default)]
struct Browser {
    since: Option<Since>,
    shown: Shown,
}

impl Browser {
    /// Returns whether the answer was a difference that had a conversation, and left out another.
    fn ask(&mut self, kv: &dyn ReadKv, user: &UserName, people: &People) -> bool {
        let request = ReadChanges {
            people: people.keys().cloned().collect(),
            people_since: self.since.map(Box::new),
            ..ReadChanges::of(user.clone(), self.since)
        };
        let answer = *read(kv, user, request);

        for person in &answer.stale_people {
            self.shown.people.insert(person.clone(), people[person].clone());
        }
        if let Some(groups) = answer.groups {
            self.shown.groups = groups;
        }

        let is_partial = answer.unread.extent == Extent::Difference
            && (1..self.shown.conversations.len()).contains(&answer.unread.page.conversations.len());
        self.merge(answer.unread);
        is_partial
    }

    /// As `docs/integrate/events.md` tells clients.
    fn merge(&mut self, Unread { since, extent, page, inbox }: Unread) {
        let shown = &mut self.shown;
        let with_key = |own: OwnConversation| (own.listed.conversation.channel.name.clone(), own);
        let sent = BTreeMap::from_iter(page.conversations.into_iter().map(with_key));

        if extent == Extent::Difference {
            let items = &mut shown.inbox.items;
            items.retain(|item| shown.conversations.contains_key(&item.channel) && !sent.contains_key(&item.channel));
            items.extend(inbox.items);
            items.sort_by_key(|item| Reverse(item.id));
        } else {
            shown.inbox = inbox;
        }

        if extent == Extent::Whole {
            shown.conversations.clear();
        }
        shown.conversations.extend(sent);
        self.since = Some(since);
    }
}

pub(crate) struct Browsers {
    seed: u64,
    stamps: Arc<Stamps>,
    memo: Memo,
    by_user: BTreeMap<UserName, [Browser; 2]>,
    /// Of all read positions at the last check.
    highest_revision: Option<Timestamp>,
    /// The answers that had a conversation, and left out another.
    pub(crate) differences: usize,
    pub(crate) kept_pages: KeptPages,
}

impl Browsers {
    pub(crate) fn new(seed: u64, users: &[UserName]) -> Self {
        let stamps = Arc::new(Stamps::new(u128::from(seed).to_le_bytes(), 1 << 14));
        let by_user = users.iter().map(|user| (user.clone(), Default::default())).collect();
        let memo = Memo::new(stamps.clone(), memo::BYTES_MAX);
        Self { seed, memo, stamps, by_user, highest_revision: None, differences: 0, kept_pages: KeptPages::default() }
    }

    pub(crate) fn before_write(&self, kv: &dyn ReadKv, batch: &WriteBatch) {
        changes::stamp(&self.stamps, kv, batch).expect("reads");
    }

    /// Runs after each entry, once the cluster version has `ReadChanges`.
    pub(crate) fn check(&mut self, plain: &dyn ReadKv) {
        let now = self.stamps.now();
        self.memo.as_of = now;
        let assisted = Assisted { store: plain, team_time: None, memo: Some(&self.memo), index: None };
        let people = People::from_iter(self.by_user.keys().map(|user| (user.clone(), profile(plain, user))));
        let highest_before = self.highest_revision;

        for (user, browsers) in &mut self.by_user {
            let place = format!("seed {}, write {now}, {user}", self.seed);
            let mut fresh = Browser::default();
            fresh.ask(plain, user, &people);
            compare_with_reads(&fresh.shown, plain, &assisted, user, &place);

            for (key, own) in &fresh.shown.conversations {
                let has_moved =
                    browsers[0].shown.conversations.get(key).is_some_and(|old| position(old) != position(own));
                assert!(!has_moved || own.read_revision > highest_before, "{place}: {key} has an old revision");
                self.highest_revision = self.highest_revision.max(own.read_revision);
                self.kept_pages.check(plain, &assisted, user, KeptPages::query(now, key.clone(), user), &place);
            }

            for (browser, period) in browsers.iter_mut().zip(PERIODS) {
                if now.is_multiple_of(period) {
                    self.differences += usize::from(browser.ask(&assisted, user, &people));
                    assert_eq!(browser.shown, fresh.shown, "{place}, after {period} writes");
                }
            }
        }
    }
}

fn position(own: &OwnConversation) -> Option<Timestamp> {
    own.listed.conversation.read
}

/// The models check these reads without a memo.
fn compare_with_reads(whole: &Shown, plain: &dyn ReadKv, assisted: &Assisted<'_>, user: &UserName, place: &str) {
    let listed = Vec::from_iter(whole.conversations.values().map(|own| own.listed.clone()));
    assert_eq!(listed, read(plain, user, ReadJoined { user: user.clone() }), "{place}");
    assert_eq!(whole.inbox, read(plain, user, ReadSummary { user: user.clone() }), "{place}");
    assert_eq!(read(assisted, user, ReadVisibility), read(plain, user, ReadVisibility), "{place}");

    let stars =
        ReadStarsOf { user: user.clone(), page: Page { limit: 30, before: None, after: None, ascending: false } };
    assert_eq!(read(assisted, user, stars.clone()), read(plain, user, stars), "{place}");

    let window = Window { skip: 0, limit: 10 };
    let people = FindUsers { words: None, names: None, filter: UserFilter::Active, channel: None, window };
    assert_eq!(read(assisted, user, people.clone()), read(plain, user, people), "{place}");
    let channels =
        FindChannels { words: Label::new("e").ok(), names: None, is_archived: Some(false), user: user.clone(), window };
    assert_eq!(read(assisted, user, channels.clone()), read(plain, user, channels), "{place}");

    let facts = ReadChannelFacts { channels: whole.conversations.keys().cloned().collect() };
    assert_eq!(read(assisted, user, facts.clone()), read(plain, user, facts), "{place}");
}
