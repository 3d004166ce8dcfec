//! R-27, at the primary: the cluster version is raised by an entry, once every process knows the next one.

use super::*;
use crate::member::{Member, Members};
use crate::operator::{OperatorAnswer, OperatorRefusal};
use crate::testing::witness;
use crate::version::{FIRST, KnownVersions, NEWEST, OLDEST_SERVED};
use lockstep_chat::{Action, PostPart};

/// Nodes 1 to 3 and witness 1 are members; node 4 was removed.
fn primary() -> Primary {
    let mut primary = Primary::new(&[1, 2, 3]);
    let member = |peer: Peer| Member { removed: peer.voter == node(4).voter, peer };
    let members = (1..=4).map(node).chain([witness(1)]).map(member).collect();
    let _ = primary.machine.step(at(10), Input::Note(Note::Members { members: Members::new(members) }));
    primary
}

fn versions(known: &[(&str, u16)]) -> KnownVersions {
    known.iter().map(|(name, version)| ((*name).to_owned(), *version)).collect()
}

fn all() -> KnownVersions {
    versions(&[("node-1", NEWEST), ("node-2", NEWEST), ("w1", NEWEST), ("gateway-9", NEWEST)])
}

fn upgrade(primary: &mut Primary, request: u64, versions: KnownVersions) -> Effects {
    primary.machine.step(at(10), Input::Upgrade { request: Some(RequestId(request)), versions })
}

/// The answer that waits for a confirmation.
fn confirmed(effects: &Effects) -> Option<OperatorAnswer> {
    notes(effects).into_iter().find_map(|note| match note {
        Note::AnswerWhenConfirmed { answer: Answer::Operator(answer), .. } => Some(answer),
        _ => None,
    })
}

#[test]
fn r27_the_version_is_an_entry_on_every_replica_before_anybody_is_told() {
    let mut primary = primary();
    let effects = upgrade(&mut primary, 1, all());
    assert!(prepares(&effects).is_empty(), "its lock comes first");
    assert_eq!(primary.flight().1.batch, Batch::Upgrade(NEWEST));
    let told = Answer::Operator(OperatorAnswer::Upgraded { version: NEWEST });
    assert_eq!(answers(&primary.complete()), [(RequestId(1), told)]);
    let again = upgrade(&mut primary, 2, KnownVersions::new());
    assert_eq!(confirmed(&again), Some(OperatorAnswer::Upgraded { version: NEWEST }), "again is no error");
    assert!(primary.machine.flight.is_none(), "and no second entry");
}

#[test]
fn r27_each_older_version_goes_straight_to_the_newest() {
    for version in FIRST..NEWEST {
        let mut primary = primary();
        let _ = primary.machine.step(at(10), Input::Note(Note::Version { version }));
        let _ = upgrade(&mut primary, 1, all());
        assert_eq!(primary.flight().1.batch, Batch::Upgrade(NEWEST), "from version {version}");
    }
}

#[test]
fn r27_every_process_that_is_missing_or_older_is_named() {
    let mut old = all();
    old.insert("gateway-9".into(), NEWEST - 1);
    let mut silent = all();
    silent.remove("node-1");
    let mut witness = all();
    witness.insert("w1".into(), FIRST);
    for (heard, name, known) in
        [(old, "gateway-9", Some(NEWEST - 1)), (silent, "node-1", None), (witness, "w1", Some(FIRST))]
    {
        let mut primary = primary();
        let processes = [(name.to_owned(), known)].into();
        let refusal = OperatorRefusal::Behind { needed: NEWEST, processes };
        assert!(refusal.to_string().contains(name), "{refusal}");
        assert_eq!(confirmed(&upgrade(&mut primary, 1, heard)), Some(OperatorAnswer::Refused(refusal)));
        assert!(primary.machine.flight.is_none());
    }
}

#[test]
fn r27_a_new_cluster_has_the_newest_version_before_it_serves() {
    for (known, newest_first) in [(NEWEST, true), (FIRST, false)] {
        let mut machine = Coordinator::new(&setup(&node(3)));
        let versions = versions(&[("node-1", NEWEST), ("node-2", known)]);
        let _ = machine.step(at(0), Input::Upgrade { request: None, versions });
        let alone = view(1, 3, &[3], 0);
        let mut primary = Primary::leading(machine, alone, Vec::new(), (Index(0), Hash::default()));
        let _ = primary.complete();
        assert_eq!(primary.machine.phase == Phase::Recovering, newest_first);
        if newest_first {
            assert_eq!(primary.flight().1.batch, Batch::Upgrade(NEWEST));
            let _ = primary.complete();
        }
        assert_eq!(primary.machine.phase, Phase::Serving);
        assert_eq!(primary.machine.upgrade.version, known);
    }
}

#[test]
fn r38_an_old_cluster_is_raised_once_and_without_word_from_its_members() {
    let mut primary = primary();
    let raise = |primary: &mut Primary| primary.machine.step(at(10), Input::Note(Note::Raise));

    let _ = raise(&mut primary);
    assert_eq!(primary.flight().1.batch, Batch::Upgrade(OLDEST_SERVED));
    let _ = raise(&mut primary);
    let _ = primary.complete();
    let _ = raise(&mut primary);

    assert_eq!((primary.machine.upgrade.version, primary.machine.upgrade.wanted), (OLDEST_SERVED, None));
}

#[test]
fn r27_a_deposed_primary_reports_an_unknown_outcome() {
    let mut primary = primary();
    let _ = upgrade(&mut primary, 1, all());
    let next = Arc::new(view(2, 1, &[1, 2, 3], 0));
    let effects = primary.machine.step(at(20), Input::Note(Note::ViewChanged { view: next }));
    assert_eq!(answers(&effects), [(RequestId(1), Answer::Failed(OperationError::OutcomeUnknown))]);
    let effects = upgrade(&mut primary, 2, all());
    assert!(matches!(answers(&effects)[..], [(_, Answer::Failed(OperationError::NotPrimary { .. }))]));
}

/// `Idempotency-Key: "k"` is the standard's form of `k`.
#[test]
fn r2_a_key_in_quotes_is_the_key_between_them() {
    let quoted = || Operation { owner: ScopedKey::new("ada", "\"k\"").expect("a key"), ..post("k") };
    let mut primary = primary();
    let effects = primary.machine.step(at(10), write_input(1, quoted()));
    let asked = effects.as_slice().iter().find_map(|effect| match effect {
        Effect::Storage(StorageRequest::Validate { operations, .. }) => operations.first().cloned(),
        _ => None,
    });
    assert_eq!(asked, Some(quoted()), "the store may know it with its quotes");
    assert!(primary.machine.queue.with_key(&ScopedKey::new("ada", "k").expect("a key")).is_some());
}

/// Otherwise one post under a clock that is an hour fast would date all later posts an hour ahead.
#[test]
fn r3_a_message_keeps_its_true_time_while_ids_are_ahead_of_the_clock() {
    let hour = 3_600 * 1_000_000;
    let mut primary = primary();
    primary.machine.last_timestamp = Timestamp(at(10).wall.0 + hour);
    let _ = primary.submit(1, post("late"));
    let Batch::Operations { operations, .. } = &primary.flight().1.batch else { panic!("a post is in flight") };
    assert_eq!(operations[0].at.0, at(10).wall.0 + hour + 1, "ids grow all the same");
    let Action::RichPost(dated) = &operations[0].operation.action else { panic!("the post has no time") };
    assert_eq!(dated.with, [PostPart::PostedAt(at(10).wall)]);
}

#[test]
fn r3_a_time_that_came_with_a_message_stays() {
    let mut primary = primary();
    let _ = primary.machine.step(at(10), Input::Note(Note::Version { version: NEWEST }));
    primary.machine.last_timestamp = Timestamp(at(10).wall.0 + 3_600 * 1_000_000);
    let plain = post("dated");
    let Action::Post(posted) = plain.action else { panic!("a post") };
    let with = vec![PostPart::PostedAt(Timestamp(7))];
    let dated =
        Operation { action: RichPost { post: Box::new(posted), with }.into(), owner: plain.owner, ..post("dated") };
    let _ = primary.submit(1, dated.clone());
    let Batch::Operations { operations, .. } = &primary.flight().1.batch else { panic!("a post is in flight") };
    assert_eq!(operations[0].operation.action, dated.action);
}
