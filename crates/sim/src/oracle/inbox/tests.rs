//! Compares the store with the model after every entry of long histories. A run with faults has only a dozen writes.

use crate::access;
use crate::browsers::Browsers;
use crate::oracle::Oracle;
use crate::oracle::draw::Targets;
use fastrand::Rng;
use lockstep_chat::request::right::Right;
use lockstep_chat::table::kv::{Direction, KeyRange, Table, Visit};
use lockstep_chat::{
    Action, AddMember, Applier, Authorizer, ChangeChannel, ChannelChange, ChannelName, DeleteMessage, ExpireAt, Hints,
    Outcome, Overlay, Page, Post, PostPart, Proof, Query, ReadHistory, ReadInbox, ReadJoined, ReadKv, ReadSummary,
    ReadWithoutHiddenReplies, Result, RichPost, Segment, Star, Text, UserName, export,
};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::{LoggedOperation, Operation, ScopedKey};
use lockstep_protocol::version::{NEWEST, OLDEST_SERVED};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
struct Memory(BTreeMap<Vec<u8>, Vec<u8>>);

impl ReadKv for Memory {
    fn get(&self, _: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.0.get(key).cloned())
    }

    fn scan(&self, _: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        let later = self.0.range(range.from.clone()..);
        let mut pairs = Vec::from_iter(later.take_while(|(key, _)| range.to.as_ref().is_none_or(|to| *key < to)));
        if direction == Direction::Reverse {
            pairs.reverse();
        }
        for (key, value) in pairs {
            if visit(key, value)?.is_break() {
                break;
            }
        }
        Ok(())
    }
}

#[derive(Default)]
struct History {
    disk: Memory,
    hints: Hints,
    segment: Segment,
    oracle: Oracle,
    last: Timestamp,
    ids: Vec<Timestamp>,
    /// From the upgrade to the newest version on.
    browsers: Option<Browsers>,
    /// Those that occurred.
    reasons: BTreeSet<u8>,
}

impl History {
    /// An operation that is valid before its entry.
    fn draw(&self, rng: &mut Rng, users: &[UserName], version: u16) -> Option<(UserName, Action)> {
        let (user, action) = if rng.u8(0..6) == 0 {
            access::draw(rng, users, &self.oracle.access).map(|(user, _, action)| (user, action))?
        } else {
            let user = rng.choice(users)?.clone();
            let channel = if rng.bool() { ChannelName::new("c0").ok()? } else { access::draw_channel(rng) };
            let recent = &self.ids[self.ids.len().saturating_sub(8)..];
            let message = |rng: &mut Rng| rng.choice(recent).copied().unwrap_or_default();
            let channel_of = |id| self.oracle.channel_of(id).cloned();
            let targets =
                Targets { channel: channel.clone(), message: &message, channel_of: &channel_of, file: &|_| None };
            match rng.u8(0..20) {
                0 if !channel.is_generated() => (user.clone(), AddMember { channel, member: user }.into()),
                _ => (user, targets.draw(rng)?),
            }
        };
        // The model has no removed private channels.
        if matches!(&action, Action::RemoveChannel(removed) if removed.channel.is_generated()) {
            return None;
        }
        let store = Overlay::new(&self.disk);
        let proof = if user == UserName::operator() || action.right() == Right::Operator {
            Proof::Operator
        } else {
            Proof::Gateway
        };
        Authorizer::of(&store).check((&user, proof), action.right()).ok()?;
        action.validate(&store, &user, version).ok().map(|_| (user, action))
    }

    fn apply(&mut self, index: Index, version: u16, mut entry: Vec<(UserName, Action)>) {
        entry.iter_mut().for_each(|(_, action)| action.enrich(None));
        let (mut store, mut applier) = (Overlay::new(&self.disk), Applier::new(self.last, version));
        for (user, action) in &entry {
            self.last = Timestamp(self.last.0 + 20_000);
            let outcome = applier.apply(&mut store, &mut self.hints, (user, self.last), action).expect("applies");
            let operation = Operation::new(ScopedKey::new(user.as_str(), "key").expect("a key"), action.clone());
            let logged = LoggedOperation { operation, channel: ChannelName::accounts(), at: self.last };
            let expected = self.oracle.apply(index, &logged);
            if let Outcome::Moves(_) = outcome {
                assert_eq!(expected.as_ref(), Some(&outcome), "{logged:?}");
            }
            assert_eq!(expected.map(|one| one == Outcome::Aborted), Some(outcome == Outcome::Aborted), "{logged:?}");
            self.ids.extend(outcome.message().map(|message| message.id).filter(|id| *id == self.last));
        }
        (self.segment, _) = applier.finish(&mut store, self.segment, &mut self.hints);

        let batch = store.into_batch();
        if let Some(browsers) = &self.browsers {
            browsers.before_write(&self.disk, &batch);
        }
        for (_, key, value) in batch.writes {
            match value {
                Some(value) => self.disk.0.insert(key, value),
                None => self.disk.0.remove(&key),
            };
        }
    }

    fn compare(&self, user: &UserName, index: Index, seed: u64) {
        let user = || user.clone();
        let found = [
            export::read(&self.disk, &ReadSummary { user: user() }).map(|found| found.map(Into::into)),
            export::read(&self.disk, &ReadJoined { user: user() }).map(|found| found.map(Into::into)),
        ];
        let queries: [Query; 2] = [ReadSummary { user: user() }.into(), ReadJoined { user: user() }.into()];
        for (query, found) in queries.iter().zip(found) {
            assert_eq!(
                found.expect("reads").ok(),
                self.oracle.query_all(query, index).ok(),
                "seed {seed}, {index}: {query:?}"
            );
        }
        let page = ReadInbox { user: user(), reasons: Vec::new(), limit: 2, before: None };
        let found = export::read(&self.disk, &page).expect("reads").map(Into::into);
        assert_eq!(found.ok(), self.oracle.query_all(&page.into(), index).ok(), "seed {seed}, {index}");
    }
}

/// The history begins with the version of the previous release, and ends with `upgraded`.
fn run(seed: u64, upgraded: u16) -> History {
    let mut rng = Rng::with_seed(seed);
    let mut history = History::default();
    let users = ["u0", "u1", "u2"].map(|name| UserName::new(name).expect("a name"));
    let upgrade_at = if rng.bool() { 0 } else { rng.u64(0..80) };
    for index in (0..200).map(Index) {
        if index.0 == upgrade_at {
            history.oracle.version = upgraded;
            history.browsers = (upgraded == NEWEST).then(|| Browsers::new(seed, &users));
            continue;
        }
        let version = if index.0 > upgrade_at { upgraded } else { OLDEST_SERVED };
        let entry = (0..rng.u8(1..5)).filter_map(|_| history.draw(&mut rng, &users, version)).collect();
        history.apply(index, version, entry);
        for user in &users {
            history.compare(user, index, seed);
            history.reasons.extend(history.oracle.items(user, index).map(|item| item.reason as u8));
        }
        if let Some(browsers) = &mut history.browsers {
            browsers.check(&history.disk);
        }
    }
    history
}

impl History {
    /// A post, a reply, a deletion, a star or a round of retention, if it is valid before its entry.
    fn draw_in_thread(&self, rng: &mut Rng, channel: &ChannelName, users: &[UserName]) -> Option<(UserName, Action)> {
        let id = rng.choice(&self.ids[self.ids.len().saturating_sub(12)..]).copied().unwrap_or_default();
        let text = Text::new("text").ok()?;
        let post = |with| RichPost { post: Post { channel: channel.clone(), text, create_channel: true }.into(), with };
        let action: Action = match rng.u8(0..10) {
            0 | 1 => post(Vec::new()).into(),
            2..6 => post(vec![PostPart::Reply { to: id, is_shown: rng.bool() }]).into(),
            6 => DeleteMessage { id }.into(),
            7 => Star { id }.into(),
            _ => ExpireAt { channel: channel.clone(), now: self.last }.into(),
        };

        let user = rng.choice(users)?.clone();
        action.validate(&Overlay::new(&self.disk), &user, NEWEST).ok().map(|_| (user, action))
    }
}

#[test]
fn s2_the_store_and_the_model_agree_on_threads_that_expire() {
    let channel = ChannelName::new("c0").expect("a name");
    let users = ["u0", "u1"].map(|name| UserName::new(name).expect("a name"));
    let page = Page { limit: 100, before: None, after: None, ascending: false };
    let queries: [Query; 2] = [
        ReadHistory { channel: channel.clone(), page }.into(),
        ReadWithoutHiddenReplies { channel: channel.clone(), page }.into(),
    ];

    let mut removed_placeholders = 0;
    for seed in 0..20 {
        let (mut rng, mut history) = (Rng::with_seed(seed), History::default());
        history.oracle.version = NEWEST;
        for index in (1..200).map(Index) {
            let mut entry =
                Vec::from_iter((0..rng.u8(1..6)).filter_map(|_| history.draw_in_thread(&mut rng, &channel, &users)));
            if index.0.is_multiple_of(20) {
                let change = ChannelChange::Retention(Some(rng.u64(1..400_000))).into();
                entry.push((UserName::operator(), ChangeChannel { channel: channel.clone(), change }.into()));
            }
            history.apply(index, NEWEST, entry);

            for query in &queries {
                let found = export::query(&history.disk, query).expect("reads");
                assert_eq!(found.ok(), history.oracle.query_all(query, index).ok(), "seed {seed}, {index}: {query:?}");
            }
            users.iter().for_each(|user| history.compare(user, index, seed));
        }

        let all = history.oracle.messages.values();
        removed_placeholders += all.filter(|posted| posted.is_placeholder && posted.removed.is_some()).count();
    }
    assert!(removed_placeholders >= 100, "{removed_placeholders} placeholders came and went");
}

#[test]
fn s7_the_store_and_the_model_agree_on_long_histories() {
    let reasons = (0..20).flat_map(|seed| run(seed, OLDEST_SERVED).reasons);
    assert_eq!(BTreeSet::from_iter(reasons).len(), 5, "every reason occurs");
}

#[test]
fn s7_the_merged_changes_and_the_model_agree_on_long_histories() {
    let browsers = (0..6).filter_map(|seed| run(seed, NEWEST).browsers);
    assert!(browsers.map(|browsers| browsers.differences).sum::<usize>() >= 10, "differences occur");
}

#[test]
#[ignore = "takes minutes; run by name"]
fn s7_they_agree_on_many_histories() {
    for seed in 20..500_u64 {
        run(seed, if seed.is_multiple_of(4) { NEWEST } else { OLDEST_SERVED });
    }
}
