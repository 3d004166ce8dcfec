//! Tests of revisions, and of the operation with many readers.

use crate::channels::positions;
use crate::table::keys;
use crate::table::kv::{Direction, KeyRange, ReadKv, Result, Table, Visit};
use crate::table::overlay::{Overlay, encode};
use crate::testing::prelude::*;
use crate::{Applier, Hints, Subjects, is_hot_key};
use std::cell::Cell;

fn batch(moves: &[(&str, &str, u64)]) -> StorePositions {
    let moves = moves.iter().map(|(by, name, id)| PositionMove {
        reader: Caller { user: user(by), proof: Proof::Gateway },
        channel: channel(name),
        id: Timestamp(*id),
    });
    StorePositions { moves: moves.collect() }
}

fn store(cluster: &mut Cluster, moves: &[(&str, &str, u64)]) -> Vec<MoveResult> {
    let outcome = cluster.try_it("operator", Proof::Operator, batch(moves)).expect("valid");
    let stored = StorePositions::decode(outcome).expect("applied");
    moves.iter().enumerate().map(|(place, (.., id))| stored.result_of(place, Timestamp(*id))).collect()
}

fn position(id: u64, revision: Option<u64>) -> StoredPosition {
    StoredPosition { id: Timestamp(id), revision: revision.map(Timestamp) }
}

fn stored(id: u64, revision: u64) -> MoveResult {
    MoveResult::Stored(position(id, Some(revision)))
}

/// As the crate `protocol` does it.
fn upgrade(cluster: &mut Cluster) {
    cluster.disk.0.insert(keys::LAST_OF_VERSION_9.to_vec(), encode(&Timestamp(0)));
    cluster.disk.0.insert(keys::LAST_OF_VERSION_11.to_vec(), encode(&Timestamp(cluster.at)));
    cluster.upgrade(12);
}

/// A team of version 11, with bob in the group `ops`.
fn with_group() -> Cluster {
    let mut cluster = Cluster::team(11);
    cluster.by("ada", add_group("ops")).expect("added");
    cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("bob")]))).expect("joined");
    cluster
}

fn post(cluster: &mut Cluster, parts: Vec<PostPart>) -> Timestamp {
    cluster.by("ada", rich_post("general", "look", parts)).expect("posted").message().expect("a message").id
}

#[test]
fn a_position_gets_a_revision_from_version_12_on_and_keeps_it_while_unchanged() {
    let mut cluster = Cluster::team(11);
    let mark = |id| MarkRead { channel: channel("general"), id: Timestamp(id) };
    cluster.done("bob", Proof::Gateway, mark(5));
    assert_eq!(cluster.disk.0[&keys::read_position(&user("bob"), &channel("general"))], [5]);

    upgrade(&mut cluster);
    assert_eq!(store(&mut cluster, &[("bob", "general", 5)]), [MoveResult::Stored(position(5, None))]);
    let at = cluster.done("bob", Proof::Gateway, mark(4)).0;
    assert_eq!(store(&mut cluster, &[("bob", "general", 4)]), [stored(4, at)]);
    assert!(cluster.events.is_empty());

    let listed = positions::of_each(&cluster.disk, &user("bob"), &["gen", "general", "ops"].map(channel));
    assert_eq!(listed, Ok(vec![None, Some(position(4, Some(at))), None]));
}

#[test]
fn each_move_has_its_own_result_and_an_event_of_its_reader() {
    let mut cluster = Cluster::team(12);
    cluster.by("eve", numbered_channel(1)).expect("opened");
    let private = numbered_channel(1).channel;
    let moves =
        [("ada", private.as_str(), 5), ("ada", "none", 5), ("bob", private.as_str(), 5), ("eve", "general", u64::MAX)];

    let results = store(&mut cluster, &moves);
    let at = cluster.at;
    assert_eq!(results, [MoveResult::ChannelNotFound, MoveResult::ChannelNotFound, stored(5, at), stored(at, at)]);
    let events = Vec::from_iter(cluster.events.iter().map(|event| (event.user.as_str(), event.at.0)));
    assert_eq!(events, [("bob", at), ("eve", at)]);

    let request = cluster.operation("operator", Proof::Operator, batch(&moves));
    let repeated = StorePositions::decode(cluster.repeated(&request)).expect("the first result");
    assert_eq!(Vec::from_iter(repeated.exceptions.into_keys()), [0, 1, 3]);
}

#[test]
fn the_last_move_of_a_position_wins_under_any_name() {
    let mut cluster = Cluster::team(12);
    let attribute = ChannelAttribute::Name(Some(channel("hall"))).into();
    cluster.by("ada", SetChannelAttribute { channel: channel("general"), attribute }).expect("renamed");

    let results = store(&mut cluster, &[("bob", "general", 9), ("eve", "hall", 7), ("bob", "hall", 3)]);
    assert_eq!(results, [3, 7, 3].map(|id| stored(id, cluster.at)));
    assert_eq!([cluster.events.len(), cluster.count(b'L')], [2, 2]);
}

#[test]
fn validation_names_the_moves_of_each_refused_reader() {
    let mut cluster = Cluster::team(12);
    let read_only = CreateToken { user: user("bob"), token: token(7).into(), kind: program(Scope::Read).into() };
    cluster.done("bob", Proof::Gateway, read_only);
    let mut write = batch(&[("bob", "general", 5); 5]);
    assert_eq!(cluster.by("ada", write.clone()), refused(Refusal::AdminNeeded));

    for (one, number) in write.moves.iter_mut().zip([2, 3, 3, 7, 2]) {
        one.reader.proof = Proof::Token(token(number));
    }
    let named = [(1, Refusal::Unauthenticated), (2, Refusal::Unauthenticated), (3, Refusal::TokenTooWeak)]
        .map(|(place, refusal)| RefusedMove { place, refusal: Box::new(refusal) });
    assert_eq!(cluster.try_it("operator", Proof::Operator, write), refused(Refusal::Moves(named.to_vec())));

    let too_many = batch(&vec![("bob", "general", 5); MOVES_MAX + 1]);
    assert!(cluster.try_it("operator", Proof::Operator, too_many).is_err());
}

#[test]
fn the_log_gets_no_proofs_and_a_retry_still_matches() {
    let sent = Action::from(batch(&[("bob", "general", 5)]));
    let mut logged = sent.clone();
    logged.enrich(None);
    assert!(logged != sent && logged.is_same_request(&sent));
}

#[test]
fn fields_have_tags_and_only_one_with_a_default_may_be_missing() {
    let decoded = |bytes: &[u8]| postcard::from_bytes::<StoredPosition>(bytes).ok();
    for (value, bytes) in [(position(5, None), vec![1, 0, 5]), (position(5, Some(7)), vec![2, 0, 5, 1, 1, 7])] {
        assert_eq!(encode(&value), bytes);
        assert_eq!(decoded(&bytes), Some(value));
    }

    assert_eq!(decoded(&[1, 1, 1, 7]), None, "no id");
    assert_eq!(decoded(&[2, 0, 5, 2, 7]), None, "an unknown tag");
}

#[test]
fn an_abort_mark_bars_a_move_in_any_company() {
    let tries = [batch(&[("bob", "general", 5)]), batch(&[("bob", "general", 5), ("eve", "general", 6)])];
    let [first, second] = tries.map(|one| crate::recall::fingerprint_of_tries(&user("operator"), &one.into()));
    assert_eq!(first, second);
}

#[test]
fn s7_a_groups_mention_in_a_hidden_reply_outlasts_the_position_across_the_upgrade() {
    for is_older in [true, false] {
        let mut cluster = with_group();
        if !is_older {
            upgrade(&mut cluster);
        }
        let thread = post(&mut cluster, Vec::new());
        cluster.done("bob", Proof::Gateway, MarkRead { channel: channel("general"), id: thread });
        let parts = vec![PostPart::Mentions(vec![user("ops")]), PostPart::Reply { to: thread, is_shown: false }];
        let reply = post(&mut cluster, parts);
        if is_older {
            upgrade(&mut cluster);
        }

        store(&mut cluster, &[("bob", "general", reply.0)]);
        let items = cluster.read("bob", ReadSummary { user: user("bob") }).expect("a summary").items;
        assert!(items.iter().any(|item| item.id == reply), "is older: {is_older}");
    }
}

/// Counts lookups, and allows no scan.
struct Counting<'k> {
    kv: &'k dyn ReadKv,
    /// Of keys that the storage thread caches, and of others.
    lookups: [Cell<u32>; 2],
}

impl Counting<'_> {
    fn take(&self) -> [u32; 2] {
        self.lookups.each_ref().map(Cell::take)
    }
}

impl ReadKv for Counting<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let is_cached = is_hot_key(key) || key.starts_with(b"g");
        self.lookups[usize::from(!is_cached)].update(|count| count + 1);
        self.kv.get(table, key)
    }

    fn scan(&self, _: Table, range: &KeyRange, _: Direction, _: Visit<'_>) -> Result<()> {
        panic!("a scan from {}", range.from.escape_ascii())
    }
}

#[test]
fn a_usual_position_costs_one_uncached_lookup_and_no_scan() {
    let mut cluster = with_group();
    upgrade(&mut cluster);
    let seen = post(&mut cluster, vec![PostPart::Mentions(vec![user("ops")])]);
    store(&mut cluster, &[("bob", "general", seen.0), ("eve", "general", seen.0)]);
    let event = cluster.events[0].clone();
    let newest = post(&mut cluster, Vec::new());

    let kv = Counting { kv: &cluster.disk, lookups: Default::default() };
    let operator = user("operator");
    let action = Action::from(batch(&[("bob", "general", newest.0)]));
    action.validate(&Overlay::new(&kv), &operator, 12).expect("valid");
    assert_eq!(kv.take(), [2, 0]);

    let by = (&operator, Timestamp(newest.0 + 1));
    Applier::new(newest, 12).apply(&mut Overlay::new(&kv), &mut Hints::default(), by, &action).expect("applies");
    assert_eq!(kv.take(), [7, 1]);

    let mut subjects = Subjects::of(&kv);
    let first = subjects.read(&event);
    kv.take();
    assert_eq!((subjects.read(&event), kv.take()), (first, [0, 0]), "a page describes a conversation once");
}
