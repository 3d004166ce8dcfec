//! disks that fill up.

use super::*;
use crate::disk_level::DiskLevel;
use lockstep_chat::Refusal::NoRoomForTexts;

fn own(disk_level: DiskLevel) -> Input {
    Input::Note(Note::DiskLevel { disk_level })
}

fn primary_with_full_disks() -> Primary {
    let mut primary = Primary::new(&[2, 3]);
    let report = Input::Peer(node(2), PeerMessage::RoomIs { disk_level: DiskLevel::NoTexts });
    for input in [own(DiskLevel::NoTexts), report] {
        let _ = primary.machine.step(at(10), input);
    }
    primary
}

/// The answer that a post with this verdict gets without an entry.
fn early_answer(primary: &mut Primary, ms: u64, verdict: Verdict) -> Option<Answer> {
    let round = primary.look(post("hi"));
    let answer = |note| if let Note::AnswerWhenConfirmed { answer, .. } = note { Some(answer) } else { None };
    notes(&primary.machine.step(at(ms), examined(round, vec![verdict]))).into_iter().find_map(answer)
}

#[test]
fn r33_a_post_is_refused_until_the_report_of_a_secondary_expires() {
    let mut primary = primary_with_full_disks();
    let refused = Answer::Failed(OperationError::Refused(NoRoomForTexts));
    assert_eq!(early_answer(&mut primary, 3_009, valid(&post("hi"))), Some(refused));
    assert_eq!(early_answer(&mut primary, 3_010, valid(&post("hi"))), None);
}

#[test]
fn r33_a_repeated_write_still_learns_its_result() {
    let known = Verdict::Known(Outcome::Done(Timestamp(1)), Index(1));
    let answer = early_answer(&mut primary_with_full_disks(), 10, known);
    assert!(matches!(answer, Some(Answer::Written(..))), "{answer:?}");
}

#[test]
fn r33_a_secondary_repeats_its_report_until_it_has_space() {
    let mut secondary = Coordinator::new(&setup(&node(2)));
    let _ = secondary.step(at(0), Input::Note(Note::ViewChanged { view: view(1, 3, &[2, 3], 0).into() }));
    let expected = |disk_level| vec![PeerMessage::RoomIs { disk_level }];
    assert_eq!(sent_to(&secondary.step(at(0), own(DiskLevel::Low)), &node(3)), expected(DiskLevel::Low));
    assert_eq!(secondary.deadline(), Some(Millis(1_000)));
    assert_eq!(sent_to(&secondary.tick(at(1_000)), &node(3)), expected(DiskLevel::Low));
    assert_eq!(sent_to(&secondary.step(at(1_500), own(DiskLevel::Enough)), &node(3)), expected(DiskLevel::Enough));
    assert_eq!(secondary.deadline(), None);
}
