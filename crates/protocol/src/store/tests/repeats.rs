//! Repeated requests whose caller has lost a permission, and the events of expired messages.

use super::{Bench, user};
use crate::feed::{self, Feed};
use crate::log::Batch;
use crate::operation::Operation;
use crate::storage::Verdict;
use crate::storage::tests::{channel, owner, posting};
use lockstep_chat::{
    Action, AddUser, ChangeChannel, ChannelChange, CloseCluster, Expire, Outcome, Password, Proof, Refusal, TokenHash,
    UsePasswordLink,
};

const LINK: TokenHash = TokenHash([1; 32]);

fn upgraded() -> Bench {
    let mut bench = Bench::new();
    bench.history.add(Batch::Upgrade(9));
    bench.apply_last();
    bench
}

fn operate(bench: &mut Bench, at: u64, action: impl Into<Action>) {
    let outcomes = bench.run(at, vec![Operation::new(owner("operator", &format!("k{at}")), action)]);
    assert!(matches!(outcomes[..], [Outcome::Done(_)]), "{outcomes:?}");
}

fn add_ada() -> AddUser {
    AddUser { user: user("ada"), is_admin: false, link: LINK.into() }
}

#[test]
fn rights_a_repeated_request_needs_the_permission_again() {
    let (mut bench, first) = (upgraded(), posting("ada", "first", "general", "hi"));
    bench.run(10, vec![first.clone()]);
    operate(&mut bench, 20, CloseCluster {});
    assert_eq!(bench.validate(std::slice::from_ref(&first)), [Verdict::Failed(Refusal::Unauthenticated.into())]);
    operate(&mut bench, 30, add_ada());
    let again = bench.validate(&[first.with_proof(Proof::Gateway)]).remove(0);
    assert!(matches!(again, Verdict::Known(..)), "the messages of the name belong to the account: {again:?}");
}

#[test]
fn rights_a_request_that_revoked_its_own_token_still_learns_its_answer() {
    let mut bench = upgraded();
    operate(&mut bench, 10, add_ada());
    let set = |key| {
        let password = Password::new("$argon2id$1").expect("a hash");
        Operation::new(owner("ada", key), UsePasswordLink { link: LINK.into(), password })
            .with_proof(Proof::Token(LINK))
    };
    bench.run(20, vec![set("first")]);
    let verdicts = bench.validate(&[set("first"), set("other")]);
    assert!(matches!(verdicts[..], [Verdict::Known(Outcome::Done(_), _), Verdict::Failed(_)]), "{verdicts:?}");
}

#[test]
fn retention_drops_only_the_events_of_removed_messages() {
    let mut bench = upgraded();
    let read = |bench: &Bench, after| match feed::read(&bench.disk, after, 1).expect("a feed") {
        Feed::Page(page) => page,
        other => panic!("{other:?}"),
    };
    let (mut after, mut told) = (read(&bench, None).through, Vec::new());
    bench.run(10, vec![posting("ada", "old", "general", "old")]);
    bench.run(1_000, vec![posting("ada", "young", "general", "young")]);
    let change = ChannelChange::Retention(Some(500)).into();
    operate(&mut bench, 1_010, ChangeChannel { channel: channel("general"), change });
    operate(&mut bench, 1_020, Expire { channel: channel("general") });
    // One event at a time: a page without any must not skip the next ones.
    loop {
        let next = read(&bench, Some(after));
        told.extend(next.events.iter().map(|told| told.event.at.0));
        if next.through == after {
            break;
        }
        after = next.through;
    }
    assert_eq!(told, [1_000, 1_010], "the young post, and the change of the channel");
}
