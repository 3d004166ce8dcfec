//! Puts the chosen cameras into one receiver's slots.
//!
//! The camera of voice i takes slot i, which the browser aligns with that voice. Any other camera keeps its slot, or
//! takes the last free one. A camera that moves also stays in its old slot, until the new one has a key frame.

use crate::control::SessionId;
use crate::video::Feed;

fn shows(slot: Option<Feed>, camera: &Feed) -> bool {
    slot.is_some_and(|feed| feed.sender == camera.sender)
}

/// Returns the feed that each slot is to want. `wanted` and `flowing` have the present state of each slot.
pub(crate) fn place(
    chosen: &[Feed],
    voices: &[Option<SessionId>],
    wanted: &[Option<Feed>],
    flowing: &[Option<Feed>],
) -> Vec<Option<Feed>> {
    let mut goals = vec![None; wanted.len()];
    for (goal, holder) in goals.iter_mut().zip(voices) {
        *goal = chosen.iter().copied().find(|camera| Some(camera.sender) == *holder);
    }

    for (slot, old) in wanted.iter().enumerate() {
        let kept = chosen.iter().copied().find(|camera| shows(*old, camera));
        if goals[slot].is_none() && !goals.contains(&kept) {
            goals[slot] = kept;
        }
    }

    for &camera in chosen {
        let free = (0..goals.len()).filter(|slot| goals[*slot].is_none());
        let last = free.max_by_key(|slot| (flowing[*slot].is_none(), *slot));
        if let Some(slot) = last
            && !goals.contains(&Some(camera))
        {
            goals[slot] = Some(camera);
        }
    }

    (0..goals.len()).map(|slot| lingering(slot, &goals, flowing).or(goals[slot])).collect()
}

/// The feed that stays in this slot while its camera moves to another one.
fn lingering(slot: usize, goals: &[Option<Feed>], flowing: &[Option<Feed>]) -> Option<Feed> {
    let old = flowing[slot]?;
    let new_slot = goals.iter().position(|goal| shows(*goal, &old))?;

    let has_arrived = shows(flowing[new_slot], &old);
    let fits_link = old.layer <= goals[new_slot]?.layer;
    // Two cameras that swap their slots would wait for each other.
    let may_wait = goals[slot].is_none() || flowing[new_slot].is_none();
    (!has_arrived && fits_link && may_wait).then_some(old)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each letter is a person. All wanted feeds have had their key frame.
    fn next(chosen: &str, voices: &str, slots: &str) -> String {
        let feed = |letter: u8| (letter != b'-').then_some(Feed { sender: SessionId(letter.into()), layer: 0 });
        let chosen = Vec::from_iter(chosen.bytes().filter_map(feed));
        let voices = Vec::from_iter(voices.bytes().map(|letter| feed(letter).map(|feed| feed.sender)));
        let slots = Vec::from_iter(slots.bytes().map(feed));

        let placed = place(&chosen, &voices, &slots, &slots);
        placed.into_iter().map(|slot| slot.map_or('-', |feed| char::from(feed.sender.0 as u8))).collect()
    }

    #[test]
    fn a_camera_follows_its_voice_without_a_gap() {
        assert_eq!(next("ab", "a-", "----"), "a--b");
        assert_eq!(next("ab", "--", "a--b"), "a--b", "muting moves nobody");

        for step in ["a--b", "a-ab", "b-ab", "b-a-", "b-a-"].windows(2) {
            assert_eq!(next("ab", "b-", step[0]), step[1]);
        }

        assert_eq!(next("ab", "b-", "ab"), "ba", "without a free slot");
        assert_eq!(next("ab", "-b", "-"), "a", "an offer with one slot");
    }
}
