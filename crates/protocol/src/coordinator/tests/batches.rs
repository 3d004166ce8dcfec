//! how large a batch becomes, and how often it is tried.

use super::*;
use lockstep_chat::FileId;

/// The batch sizes for three waiting posts of three bytes each.
fn sizes(ops_max: usize, bytes_max: usize) -> Vec<usize> {
    sizes_of(["bbb", "ccc", "ddd"].map(post), ops_max, bytes_max)
}

fn sizes_of(waiting: [Operation; 3], ops_max: usize, bytes_max: usize) -> Vec<usize> {
    let mut setup = setup(&node(3));
    setup.limits.batch_ops_max = ops_max;
    setup.limits.batch_bytes_max = bytes_max;
    let begun = (Index(0), Hash::default());
    let mut primary = Primary::leading(Coordinator::new(&setup), view(1, 3, &[3], 0), Vec::new(), begun).serving();
    let _ = primary.submit(1, post("a"));
    for (request, operation) in (2..).zip(waiting) {
        let _ = primary.submit(request, operation);
    }
    let mut sizes = Vec::new();
    loop {
        let effects = primary.complete();
        let effects = primary.settle(effects);
        let Some((_, _, entry)) = prepares(&effects).pop() else { return sizes };
        let Batch::Operations { operations, .. } = &entry.batch else { panic!("only posts wait: {entry:?}") };
        sizes.push(operations.len());
    }
}

#[test]
fn r1_a_batch_is_limited_in_operations_and_bytes() {
    assert_eq!(sizes(10, 9), [3]);
    assert_eq!(sizes(2, 9), [2, 1], "batch.max_ops");
    assert_eq!(sizes(10, 8), [2, 1], "batch.max_bytes");
    assert_eq!(sizes(10, 2), [1, 1, 1], "one that is larger alone goes alone");
}

/// The answers to 1,000 stars may hold 100 MB of names and texts, on every replica at once.
#[test]
fn r1_a_star_counts_for_the_message_that_it_is_answered_with() {
    let star = |key: &str| Operation { action: Action::Star(Star { id: Timestamp(1) }), ..post(key) };
    assert_eq!(sizes_of(["b", "c", "d"].map(star), 10, 9_000), [2, 1]);
}

#[test]
fn r8_a_batch_that_three_attempts_did_not_decide_is_aborted() {
    let mut primary = Primary::new(&[1, 2, 3]);
    let _ = primary.submit(1, post("a"));
    let (_, entry) = primary.flight();
    let committed = (entry.index.before(), entry.prev_hash);
    let mut sent_in = |number| {
        let sent = primary.next_view(view(number, 3, &[1, 2, 3], 0), vec![entry.clone()], committed);
        prepares(&sent).pop().map(|(_, _, entry)| entry)
    };
    for number in [2, 3] {
        assert_eq!(sent_in(number).as_ref(), Some(&entry), "attempt {number}");
    }
    let last = sent_in(4).expect("it is sent");
    assert!(matches!(&last.batch, Batch::Abort { keys, .. } if keys.len() == 1), "{last:?}");
    assert_eq!(last.index, entry.index);
}

#[test]
fn r34_a_file_that_a_replica_lacks_is_refused_before_any_vote() {
    let mut primary = Primary::new(&[2, 3]);
    let _ = primary.machine.step(at(0), Input::Note(Note::Version { version: crate::version::NEWEST }));
    let refused = primary.submit(1, crate::testing::seal(&[3]));
    let expected = Answer::Failed(lockstep_chat::Refusal::FileNotCopied(FileId(Timestamp(1))).into());
    assert_eq!((answers(&refused), prepares(&refused).len()), (vec![(RequestId(1), expected)], 0));
    assert!(notes(&refused).iter().any(|note| matches!(note, Note::Release { .. })), "{refused:?}");
    assert_eq!(prepares(&primary.submit(2, crate::testing::seal(&[2, 3]))).len(), 2);
}
