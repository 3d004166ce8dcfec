//! Tests of operations, queries and idempotency keys.

use crate::ids::{Index, Timestamp};
use crate::log::Batch;
use crate::operation::{LoggedOperation, Operation, OperationError};
use crate::storage::Verdict;
use crate::storage::kv::{Direction, KeyRange, Kv, ReadKv, Table, WriteBatch};
use crate::storage::sim_disk::SimDisk;
use crate::storage::tests::{History, channel, owner, posting};
use crate::store::{Hints, State, apply, digest, query, state, validate};
use lockstep_chat::table::keys::{LAST_OF_VERSION_11, with_prefix};
use lockstep_chat::table::kv::TableError;
use lockstep_chat::table::overlay::encode;
use lockstep_chat::{
    Action, Channel, ChannelName, CreateChannel, Found, Message, Note, Outcome, Page, Post, PostPart, Query,
    ReadChannel, ReadChannels, ReadHistory, ReadMessage, ReadStars, ReadStarsOf, Refusal, RemoveChannel, RichPost,
    Star, Text, Unstar, UserName,
};

mod repeats;

/// The key of a message's stars, as documented in `lockstep_chat::table::keys`.
fn stars_key(channel: &ChannelName, id: Timestamp) -> Vec<u8> {
    with_prefix(b"s", &[channel.as_str()], Some(!id.0))
}

/// The key of one part of the users who ever starred a message.
fn starrers_key(channel: &ChannelName, id: Timestamp, part: u8) -> Vec<u8> {
    let mut key = with_prefix(b"w", &[channel.as_str()], Some(!id.0));
    key.push(part);
    key
}

/// A store with a history.
struct Bench {
    disk: SimDisk,
    history: History,
    hint: Hints,
}

impl Bench {
    fn new() -> Self {
        Self { disk: SimDisk::new(), history: History::default(), hint: Hints::default() }
    }

    fn apply_last(&mut self) -> Vec<Outcome> {
        let entry = self.history.entries.last().expect("one").clone();
        let before = state(&self.disk).expect("reads");
        let applied = apply(&self.disk, &before, &entry, &[], &mut self.hint).expect("applies");
        self.disk.write(applied.changes).expect("writes");
        assert_eq!(state(&self.disk), Ok(applied.state));
        applied.outcomes
    }

    fn run(&mut self, at: u64, operations: Vec<Operation>) -> Vec<Outcome> {
        self.run_expiring(at, 0, operations)
    }

    fn run_expiring(&mut self, at: u64, before: u64, operations: Vec<Operation>) -> Vec<Outcome> {
        self.history.operations(at, before, operations);
        self.apply_last()
    }

    fn ask(&self, asked: Query) -> Result<Found, OperationError> {
        query(&self.disk, &asked).expect("reads")
    }

    fn validate(&self, operations: &[Operation]) -> Vec<Verdict> {
        validate(&self.disk, operations, &self.hint).expect("reads")
    }

    fn message(&self, id: u64) -> Message {
        match self.ask(Query::Message(ReadMessage { id: Timestamp(id) })).expect("a message").split().0 {
            Found::Message(message) => message,
            other => panic!("{other:?}"),
        }
    }

    fn ids(&self, asked: Query) -> (Vec<u64>, bool) {
        match self.ask(asked).expect("a page").split().0 {
            Found::Messages { messages, has_more } => (messages.iter().map(|m| m.id.0).collect(), has_more),
            Found::MessagesAcrossChannels { messages, has_more } => {
                (messages.iter().map(|m| m.id.0).collect(), has_more)
            }
            other => panic!("{other:?}"),
        }
    }
}

fn user(name: &str) -> UserName {
    UserName::new(name).expect("a name")
}

fn starring(by: &str, key: &str, id: u64, starred: bool) -> Operation {
    let id = Timestamp(id);
    let action = if starred { Action::Star(Star { id }) } else { Action::Unstar(Unstar { id }) };
    Operation::new(owner(by, key), action)
}

fn creating(by: &str, key: &str, name: &str) -> Operation {
    Operation::new(owner(by, key), CreateChannel { channel: channel(name) })
}

fn only_posting(by: &str, key: &str, to: &str, text: &str) -> Operation {
    let text = Text::new(text).expect("a text");
    Operation::new(owner(by, key), Post { channel: channel(to), text, create_channel: false })
}

fn page(limit: u32) -> Page {
    Page { limit, before: None, after: None, ascending: false }
}

fn history(name: &str, page: Page) -> Query {
    Query::History(ReadHistory { channel: channel(name), page })
}

fn posted(id: u64, by: &str, to: &str, text: &str, stars: &[&str]) -> Message {
    Message {
        id: Timestamp(id),
        channel: channel(to),
        user: user(by),
        text: Text::new(text).expect("a text"),
        starred_by: stars.iter().map(|name| user(name)).collect(),
    }
}

#[test]
fn r3_a_post_is_a_message_under_its_instant_and_creates_its_channel() {
    let mut bench = Bench::new();
    let outcomes = bench.run(10, vec![posting("ada", "k1", "general", "hi"), posting("bob", "k2", "general", "ho")]);
    let first = posted(10, "ada", "general", "hi", &[]);
    assert_eq!(
        outcomes,
        vec![Outcome::Message(first.clone()), Outcome::Message(posted(11, "bob", "general", "ho", &[]))]
    );
    assert_eq!(bench.message(10), first);
    let expected = Channel { name: channel("general"), created_at: Timestamp(10), created_by: user("ada") };
    assert_eq!(
        bench.ask(Query::Channel(ReadChannel { channel: channel("general") })),
        Ok(Found::Channel(expected.clone()))
    );
    let outcomes = bench.run(20, vec![creating("bob", "k3", "general"), creating("bob", "k4", "other")]);
    let other = Channel { name: channel("other"), created_at: Timestamp(21), created_by: user("bob") };
    assert_eq!(
        outcomes,
        vec![
            Outcome::Channel { channel: expected, created: false },
            Outcome::Channel { channel: other, created: true },
        ]
    );
    assert_eq!(lockstep_chat::locate(&bench.disk, Timestamp(11)), Ok(Some(channel("general"))));
    assert_eq!(lockstep_chat::locate(&bench.disk, Timestamp(12)), Ok(None));
}

/// Posts 1..=n to `general` at 10, 20, ..., and as many to `other` in between.
fn filled(n: u64) -> Bench {
    let mut bench = Bench::new();
    for i in 1..=n {
        bench.run(
            i * 10,
            vec![
                posting("ada", &format!("k{i}"), "general", &format!("text {i}")),
                posting("ada", &format!("o{i}"), "other", "x"),
            ],
        );
    }
    bench
}

/// Entries with several posts to three channels. Some texts are long, so that an entry needs several blocks.
fn busy(random: &mut fastrand::Rng) -> (Bench, Vec<(u64, &'static str)>, Vec<Operation>) {
    let (mut bench, mut posted, mut asked, mut at) = (Bench::new(), Vec::new(), Vec::new(), 1);
    for entry in 0..12 {
        at += random.u64(1..4);
        let operations = (0..random.u64(1..12)).map(|n| {
            let name = ["general", "other", "a"][random.usize(0..3)];
            posted.push((at + n, name));
            let text = "x".repeat(if random.u8(0..4) == 0 { 3_000 } else { 5 });
            posting("ada", &format!("{entry}-{n}"), name, &text)
        });
        let operations: Vec<_> = operations.collect();
        asked.extend_from_slice(&operations);
        let next = at + operations.len() as u64;
        bench.run(at, operations);
        at = next;
    }
    (bench, posted, asked)
}

#[test]
fn api_pages_respect_their_bounds_for_any_block_layout() {
    let mut random = fastrand::Rng::with_seed(1);
    for _ in 0..20 {
        let (mut bench, posted, asked) = busy(&mut random);
        for ((id, name), verdict) in posted.iter().zip(bench.validate(&asked)) {
            let Verdict::Known(Outcome::Message(message), _) = verdict else { panic!("{verdict:?}") };
            assert_eq!((message.id, message.channel), (Timestamp(*id), channel(name)));
        }
        let last = posted.last().expect("one").0;
        for (id, name) in (0..=last + 1).map(|id| (id, posted.iter().find(|(known, _)| *known == id))) {
            let found = lockstep_chat::locate(&bench.disk, Timestamp(id)).expect("reads");
            assert_eq!(found, name.map(|(_, name)| channel(name)), "{id}");
            if name.is_some() {
                assert_eq!(bench.message(id).id, Timestamp(id));
            }
        }
        for _ in 0..500 {
            let name = ["general", "other", "a"][random.usize(0..3)];
            let mut bound = || (random.u8(0..3) > 0).then(|| Timestamp(random.u64(0..last + 3)));
            let (before, after) = (bound(), bound());
            let page = Page { limit: random.u32(1..30), before, after, ascending: random.bool() };
            let is_between =
                |id: u64| before.is_none_or(|before| id < before.0) && after.is_none_or(|after| id > after.0);
            let known = posted.iter().filter(|(id, channel)| *channel == name && is_between(*id));
            let mut expected: Vec<u64> = known.map(|(id, _)| *id).collect();
            if !page.ascending {
                expected.reverse();
            }
            let has_more = expected.len() > page.limit as usize;
            expected.truncate(page.limit as usize);
            assert_eq!(bench.ids(history(name, page)), (expected, has_more), "{page:?} of {name}");
        }
        for (id, _) in &posted {
            bench.run(1_000 + id, vec![starring("ada", &format!("star-{id}"), *id, true)]);
        }
        let stars = Query::Stars(ReadStars { channel: channel("other"), user: None, page: page(100) });
        let (ids, _) = bench.ids(history("other", page(100)));
        assert_eq!(bench.ids(stars), (ids, false));
    }
}

#[test]
fn section_4_a_busy_channel_has_far_fewer_pairs_than_messages() {
    let mut bench = Bench::new();
    let posts = (0..100).map(|n| posting("ada", &format!("k{n}"), "general", &"x".repeat(256))).collect();
    bench.run(10, posts);
    let mut kinds = std::collections::BTreeMap::<u8, usize>::new();
    bench
        .disk
        .scan(Table::Store, &KeyRange::all(), Direction::Forward, &mut |key, _| {
            *kinds.entry(key[0]).or_default() += 1;
            Ok(std::ops::ControlFlow::Continue(()))
        })
        .expect("reads");
    let expected = [(b'a', 1), (b'c', 1), (b'h', 1), (b'i', 1), (b'k', 100), (b'm', 7), (b'x', 1)];
    assert_eq!(kinds.into_iter().collect::<Vec<_>>(), expected, "16 texts of 256 bytes are a run");
}

#[test]
fn api_unknown_channels_and_messages_are_not_found() {
    let bench = filled(1);
    let missing = || OperationError::ChannelNotFound { channel: channel("nowhere") };
    assert_eq!(bench.ask(history("nowhere", page(1))), Err(missing()));
    let stars = Query::Stars(ReadStars { channel: channel("nowhere"), user: None, page: page(1) });
    assert_eq!(bench.ask(stars), Err(missing()));
    assert_eq!(bench.ask(Query::Channel(ReadChannel { channel: channel("nowhere") })), Err(missing()));
    let id = Timestamp(5);
    assert_eq!(bench.ask(Query::Message(ReadMessage { id })), Err(OperationError::MessageNotFound { id }));
}

#[test]
fn r2_a_known_key_gives_the_first_answer_again_exactly() {
    let mut bench = Bench::new();
    let post = posting("ada", "k1", "general", "hi");
    let (star, unstar) = (starring("bob", "k2", 10, true), starring("bob", "k3", 10, false));
    let create = creating("ada", "k4", "general");
    let mut first = bench.run(10, vec![post.clone()]);
    bench.run(15, vec![starring("ada", "k0", 10, true)]);
    for (n, operation) in [star.clone(), unstar.clone(), create.clone()].into_iter().enumerate() {
        first.extend(bench.run(20 + n as u64, vec![operation]));
    }
    bench.run(40, vec![starring("eve", "k9", 10, true)]);
    let indexes = [1, 3, 4, 5].map(Index);
    let expected: Vec<_> = first.into_iter().zip(indexes).map(|(outcome, at)| Verdict::Known(outcome, at)).collect();
    assert_eq!(bench.validate(&[post, star, unstar, create]), expected);
    assert_eq!(
        expected[1],
        Verdict::Known(Outcome::Message(posted(10, "ada", "general", "hi", &["ada", "bob"])), Index(3))
    );
}

#[test]
fn r2_a_key_stands_for_one_request_of_one_caller() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "k1", "general", "hi")]);
    let verdicts = bench.validate(&[
        posting("ada", "k1", "general", "other text"),
        posting("ada", "k1", "other", "hi"),
        starring("ada", "k1", 10, true),
        posting("bob", "k1", "general", "hi"),
        only_posting("ada", "k1", "general", "hi"),
    ]);
    let reused = Verdict::Failed(OperationError::KeyReused);
    assert_eq!(verdicts[..3], [reused.clone(), reused.clone(), reused]);
    assert_eq!(verdicts[3], Verdict::Valid(channel("general"), Default::default()));
    assert!(matches!(verdicts[4], Verdict::Known(Outcome::Message(_), Index(1))), "{:?}", verdicts[4]);
}

/// A post must not rely on a channel that a waiting operation creates: that batch may be aborted
/// (`lockstep-sim --seed 11617`).
#[test]
fn r2_validation_sees_only_committed_data() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "k1", "general", "hi")]);
    let missing = |name| Verdict::Failed(OperationError::ChannelNotFound { channel: channel(name) });
    assert_eq!(
        bench.validate(&[
            only_posting("ada", "a", "new", "hi"),
            creating("ada", "b", "new"),
            only_posting("ada", "c", "new", "hi"),
            posting("ada", "d", "newer", "hi"),
            only_posting("ada", "e", "newer", "hi"),
            only_posting("ada", "f", "general", "hi"),
            starring("ada", "g", 10, true),
            starring("ada", "h", 11, false),
        ]),
        vec![
            missing("new"),
            Verdict::Valid(channel("new"), Default::default()),
            missing("new"),
            Verdict::Valid(channel("newer"), Default::default()),
            missing("newer"),
            Verdict::Valid(channel("general"), Default::default()),
            Verdict::Valid(channel("general"), Default::default()),
            Verdict::Failed(OperationError::MessageNotFound { id: Timestamp(11) }),
        ]
    );
    assert!(bench.ask(Query::Channel(ReadChannel { channel: channel("new") })).is_err(), "examining changes nothing");
}

#[test]
fn r9_an_aborted_key_answers_aborted_to_every_request() {
    let mut bench = Bench::new();
    bench.history.add(Batch::Abort { keys: vec![(owner("ada", "k1"), Timestamp(10))], keys_at: Timestamp(10) });
    assert_eq!(bench.apply_last(), vec![]);
    let aborted = Verdict::Known(Outcome::Aborted, Index(1));
    let copies = [posting("ada", "k1", "general", "hi"), creating("ada", "k1", "other")];
    assert_eq!(bench.validate(&copies), vec![aborted.clone(), aborted]);
}

#[test]
fn s3_an_abort_does_not_undo_an_applied_operation() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "k1", "general", "hi")]);
    bench.history.add(Batch::Abort { keys: vec![(owner("ada", "k1"), Timestamp(30))], keys_at: Timestamp(30) });
    bench.apply_last();
    assert!(matches!(
        bench.validate(&[posting("ada", "k1", "general", "hi")])[0],
        Verdict::Known(Outcome::Message(_), _)
    ));
}

#[test]
fn s5_an_invalid_operation_has_no_effect_on_any_replica() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "k", "general", "hi")]);
    let hopeless = vec![starring("ada", "a", 9, true), only_posting("ada", "b", "nowhere", "hi")];
    assert_eq!(bench.run(20, hopeless), vec![Outcome::Aborted, Outcome::Aborted]);
    assert_eq!(bench.run(10, vec![posting("eve", "c", "new", "again")]), vec![Outcome::Aborted], "its id is taken");
    assert_eq!(bench.run(15, vec![posting("eve", "d", "new", "late")]), vec![Outcome::Aborted], "later ones are there");
    let own = vec![posting("eve", "e", "general", "hi"), starring("eve", "f", 30, true)];
    assert!(matches!(bench.run(30, own)[..], [Outcome::Message(_), Outcome::Aborted]), "it was not there for R-2");
    assert_eq!(bench.message(10).user, user("ada"));
    assert!(bench.ask(Query::Channel(ReadChannel { channel: channel("new") })).is_err());
}

fn is_known(bench: &Bench, key: u64) -> bool {
    let post = posting("ada", &format!("k{key}"), "general", &format!("text {key}"));
    matches!(bench.validate(&[post])[0], Verdict::Known(..))
}

#[test]
fn section_4_old_keys_are_dropped_by_the_logs_clock_and_a_few_at_a_time() {
    let mut bench = Bench::new();
    for n in 1..=40 {
        bench.run(n * 10, vec![posting("ada", &format!("k{n}"), "general", &format!("text {n}"))]);
    }
    bench.run_expiring(1_000, 100, vec![]);
    let known = |bench: &Bench| (1..=40).filter(|n| is_known(bench, *n)).collect::<Vec<_>>();
    assert_eq!(known(&bench), (10..=40).collect::<Vec<_>>(), "those of 10 to 90 are older than 100");
    let keys_from = |bench: &Bench| state(&bench.disk).expect("reads").keys_from;
    assert_eq!(keys_from(&bench), Timestamp(90), "a restart goes on from here");
    bench.run_expiring(1_010, 500, vec![]);
    assert_eq!(known(&bench), (26..=40).collect::<Vec<_>>(), "16 at most");
    bench.run_expiring(1_020, 300, vec![posting("eve", "e", "general", "hi")]);
    assert_eq!(known(&bench), (30..=40).collect::<Vec<_>>());
    bench.run_expiring(1_030, 2_000, vec![]);
    assert_eq!(known(&bench), vec![] as Vec<u64>);
    assert_eq!(bench.message(10).text.as_str(), "text 1", "messages stay");
}

#[test]
fn s5_a_restart_drops_the_same_keys() {
    let mut fastrand = fastrand::Rng::with_seed(7);
    let (mut steady, mut restarted) = (Bench::new(), Bench::new());
    for n in 1..=200_u64 {
        // The timestamps are out of order on purpose: hints must not change the result for any log.
        let at = 10_000 + n * 10 - fastrand.u64(0..400);
        let operations =
            (0..fastrand.u64(0..4)).map(|i| posting("ada", &format!("k{n}-{i}"), "general", "x")).collect();
        steady.history.operations(at, at - fastrand.u64(0..900), operations);
        restarted.history = steady.history.clone();
        restarted.hint = Hints::default();
        assert_eq!(steady.apply_last(), restarted.apply_last());
        assert_eq!(digest(&steady.disk), digest(&restarted.disk), "after entry {n}");
    }
}

#[test]
fn s5_a_damaged_store_is_an_error_and_not_a_panic() {
    let mut bench = filled(2);
    let mut batch = crate::storage::kv::WriteBatch::default();
    let key = [&b"m"[..], &10_u64.to_be_bytes(), b"general\0", &(!10_u64).to_be_bytes()].concat();
    batch.put(crate::storage::kv::Table::Store, key.clone(), vec![0xff]);
    bench.disk.write(batch.clone()).expect("writes");
    let damaged = |bench: &Bench| {
        let found = query(&bench.disk, &Query::Message(ReadMessage { id: Timestamp(10) }));
        matches!(found, Err(TableError::Damaged { place, .. }) if place.contains("general"))
    };
    assert!(damaged(&bench));
    batch.writes = vec![(crate::storage::kv::Table::Store, key, None)];
    bench.disk.write(batch).expect("writes");
    assert!(damaged(&bench));
}

#[test]
fn section_4_views_and_aborts_move_the_state_along() {
    let mut bench = filled(1);
    let before = state(&bench.disk).expect("reads");
    assert_eq!((before.index, before.last_timestamp), (Index(1), Timestamp(11)));
    let entry =
        bench.history.add(Batch::Abort { keys: vec![(owner("ada", "k"), Timestamp(99))], keys_at: Timestamp(99) });
    bench.apply_last();
    let (last_timestamp, keys_at) = (Timestamp(99), Timestamp(99));
    let expected = State { index: Index(2), hash: entry.hash, last_timestamp, keys_at, ..before };
    assert_eq!(state(&bench.disk), Ok(expected));
}

#[test]
fn s5_equal_histories_are_equal_tables_and_others_are_not() {
    let (a, b, c) = (filled(3), filled(3), filled(4));
    assert_eq!(digest(&a.disk), digest(&b.disk));
    assert_ne!(digest(&a.disk), digest(&c.disk));
    let logged = |bench: &Bench| match &bench.history.entries[0].batch {
        Batch::Operations { operations, .. } => operations.clone(),
        Batch::Abort { .. } | Batch::View(_) | Batch::ViewStats(_) | Batch::Remove(_) | Batch::Upgrade(_) => {
            Vec::<LoggedOperation>::new()
        }
    };
    assert_eq!(logged(&a), logged(&b));
}

/// `count` users with names of `length` bytes.
fn crowd(count: usize, length: usize) -> Vec<UserName> {
    (0..count).map(|n| user(&format!("{n:0length$}"))).collect()
}

/// Writes the records directly, as if each user had starred the message.
fn starred_by(bench: &mut Bench, id: u64, users: &[UserName]) {
    let (channel, id) = (channel("general"), Timestamp(id));
    let mut places = vec![0xff_u8; users.len() / 8];
    places.extend(Some((1 << (users.len() % 8)) - 1).filter(|rest| *rest > 0));
    let mut batch = WriteBatch::default();
    batch.put(Table::Store, stars_key(&channel, id), encode(&places));
    users.iter().for_each(|user| {
        batch.put(Table::Store, with_prefix(b"u", &[channel.as_str(), user.as_str()], Some(!id.0)), Vec::new())
    });
    for (part, users) in (0..).zip(users.chunks(25)) {
        batch.put(Table::Store, starrers_key(&channel, id, part), encode(&users));
    }
    bench.disk.write(batch).expect("writes");
}

/// If each star rewrote all user names, one person with many names could fill the disks.
#[test]
fn section_4_a_star_writes_little_however_many_there_are() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "k", "general", "hi")]);
    starred_by(&mut bench, 10, &crowd(990, 80));
    for (n, starred) in [(0, true), (1, false), (2, true), (3, true)] {
        bench.history.operations(20 + n, 0, vec![starring("ada", &format!("s{n}"), 10, starred)]);
        let entry = bench.history.entries.last().expect("one").clone();
        let applied =
            apply(&bench.disk, &state(&bench.disk).expect("reads"), &entry, &[], &mut bench.hint).expect("applies");
        let written =
            applied.changes.writes.iter().map(|(_, key, value)| key.len() + value.as_ref().map_or(0, Vec::len));
        let bytes = written.sum::<usize>();
        assert!(bytes < if n == 0 { 2_500 } else { 1_000 }, "{n}: {bytes}");
        bench.apply_last();
    }
}

/// Keys that were stored with their quotes still count, and a key is found whether it comes with or without them.
#[test]
fn s3_a_key_in_quotes_is_known_from_before_and_after_the_upgrade() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "\"old\"", "general", "hi")]);
    let verdict = |bench: &Bench, key: &str| {
        validate(&bench.disk, &[posting("ada", key, "general", "hi")], &bench.hint).expect("examines").remove(0)
    };
    assert!(matches!(verdict(&bench, "\"old\""), Verdict::Known(..)));
    bench.history.add(Batch::Upgrade(9));
    bench.apply_last();
    bench.run(20, vec![posting("ada", "new", "general", "hi")]);
    for (key, is_known) in [("\"old\"", true), ("\"new\"", true), ("new", true), ("\"other\"", false)] {
        assert_eq!(matches!(verdict(&bench, key), Verdict::Known(..)), is_known, "{key}");
    }
}

#[test]
fn only_the_upgrade_to_version_12_records_the_last_timestamp_of_version_11() {
    let mut bench = Bench::new();
    bench.run(10, vec![posting("ada", "a", "general", "hi")]);
    for (version, expected) in [(11, None), (12, Some(encode(&Timestamp(10))))] {
        bench.history.add(Batch::Upgrade(version));
        bench.apply_last();
        assert_eq!(bench.disk.get(Table::Store, LAST_OF_VERSION_11), Ok(expected));
    }
}

fn of_channel(key: &str, action: impl Into<Action>) -> Operation {
    Operation::new(owner("ada", key), action)
}

/// A mistyped name must not leave a channel behind forever.
#[test]
fn api_an_empty_channel_is_removed_and_comes_back_with_a_post() {
    let mut bench = Bench::new();
    bench.history.add(Batch::Upgrade(9));
    bench.apply_last();
    let (typo, general) = (channel("genral"), channel("general"));
    let create = |key: &str| of_channel(key, CreateChannel { channel: typo.clone() });
    let remove = |key: &str, channel: &ChannelName| of_channel(key, RemoveChannel { channel: channel.clone() });
    bench.run(10, vec![create("c"), posting("ada", "p", "general", "hi")]);
    let refused =
        |bench: &Bench, operation: &Operation| validate(&bench.disk, std::slice::from_ref(operation), &bench.hint);
    let told = refused(&bench, &remove("r", &general)).expect("examines").remove(0);
    assert_eq!(told, Verdict::Failed(OperationError::Refused(Refusal::ChannelNotEmpty(general.clone()))));

    let removed = bench.run(20, vec![remove("r1", &typo)]);
    assert!(matches!(&removed[..], [Outcome::Channel { created: false, .. }]), "{removed:?}");
    let names = |bench: &Bench| match query(&bench.disk, &Query::Channels(ReadChannels { limit: 10, after: None })) {
        Ok(Ok(Found::Channels { channels, .. })) => {
            channels.into_iter().map(|channel| channel.name).collect::<Vec<_>>()
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(names(&bench), std::slice::from_ref(&general));
    let gone = query(&bench.disk, &Query::Channel(ReadChannel { channel: typo.clone() })).expect("reads");
    assert_eq!(gone, Err(OperationError::ChannelNotFound { channel: typo.clone() }));
    let again = refused(&bench, &create("c")).expect("examines").remove(0);
    assert!(
        matches!(again, Verdict::Known(Outcome::Channel { created: true, .. }, _)),
        "its first answer stays: {again:?}"
    );

    let back = bench.run(30, vec![posting("ada", "p2", "genral", "so be it")]);
    assert!(matches!(&back[..], [Outcome::FirstMessage(_)]), "the post created it again: {back:?}");
    assert_eq!(names(&bench), [general, typo.clone()]);
    let late = bench.run(40, vec![remove("r2", &typo)]);
    assert_eq!(late, [Outcome::Aborted], "a post before it in the log keeps the channel");
}

#[test]
fn api_a_post_says_from_version_9_on_that_it_created_its_channel() {
    let mut bench = Bench::new();
    let first = |outcomes: Vec<Outcome>| matches!(outcomes[..], [Outcome::FirstMessage(_)]);
    assert!(
        !first(bench.run(10, vec![posting("ada", "a", "old", "hi")])),
        "gateways of the first release do not know it"
    );
    bench.history.add(Batch::Upgrade(9));
    bench.apply_last();
    assert!(first(bench.run(20, vec![posting("ada", "b", "new", "hi")])));
    assert!(!first(bench.run(30, vec![posting("ada", "c", "new", "hi")])));
    let again = validate(&bench.disk, &[posting("ada", "b", "new", "hi")], &bench.hint).expect("examines").remove(0);
    assert!(matches!(again, Verdict::Known(Outcome::FirstMessage(_), _)), "{again:?}");
}

#[test]
fn api_a_note_about_a_message_comes_with_every_answer_that_shows_it() {
    let mut bench = Bench::new();
    bench.history.add(Batch::Upgrade(9));
    bench.apply_last();
    let text = Text::new("late").expect("a text");
    let post = Post { channel: channel("general"), text, create_channel: true };
    let dated = of_channel("d", RichPost { post: Box::new(post), with: vec![PostPart::PostedAt(Timestamp(3))] });
    let notes = vec![Note::PostedAt(Timestamp(3))];
    let has_it = |outcome: &Outcome| matches!(outcome, Outcome::WithNotes(_, found) if *found == notes);
    bench.run(10, vec![posting("ada", "a", "general", "hi")]);
    let posted = bench.run(20, vec![dated.clone()]);
    assert!(has_it(&posted[0]), "{posted:?}");
    let again = of_channel(
        "d",
        Action::Post(match dated.action {
            Action::RichPost(dated) => *dated.post,
            other => panic!("{other:?}"),
        }),
    );
    let known = validate(&bench.disk, &[again], &bench.hint).expect("examines").remove(0);
    assert!(matches!(&known, Verdict::Known(outcome, _) if has_it(outcome)), "the client sent a plain post: {known:?}");
    assert!(has_it(&bench.run(30, vec![starring("bob", "s", 20, true)])[0]));
    assert!(!has_it(&bench.run(40, vec![starring("bob", "t", 10, true)])[0]), "it is about one message");
    let stars = Query::StarsOf(ReadStarsOf { user: user("bob"), page: page(10) });
    for query in [history("general", page(10)), stars, Query::Message(ReadMessage { id: Timestamp(20) })] {
        let Found::WithNotes(_, found) = bench.ask(query.clone()).expect("finds") else { panic!("{query:?}") };
        assert_eq!(found, [(Timestamp(20), notes.clone())].into());
    }
}
