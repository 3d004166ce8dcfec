//! Checks that each member gets each post once, and collects the times.

use super::chart::{Chart, EVERYBODY};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Receipt {
    Due,
    /// The member had not opened the page at the time of the post.
    Optional,
    Got,
}

struct Post {
    room: usize,
    phase: usize,
    due_at: Instant,
    /// In the order of the members.
    receipts: Vec<Receipt>,
    missing: usize,
}

#[derive(Default)]
pub struct DeliveryCheck {
    /// The number of the current phase.
    pub phase: usize,
    posts: Vec<Post>,
    /// By phase and name.
    pub times: BTreeMap<(usize, &'static str), Vec<Duration>>,
    pub deliveries: u64,
    /// The deliveries that are still due.
    pub missing: usize,
    pub faults: BTreeMap<String, usize>,
}

impl DeliveryCheck {
    pub fn time(&mut self, phase: usize, name: &'static str, begun: Instant) {
        self.times.entry((phase, name)).or_default().push(begun.elapsed());
    }

    pub fn fault(&mut self, what: impl Into<String>) {
        *self.faults.entry(what.into()).or_default() += 1;
    }

    /// Returns the number of the post. `are_there` tells for each member whether the page is open.
    pub fn posts(&mut self, room: usize, due_at: Instant, are_there: impl Iterator<Item = bool>) -> usize {
        let receipts =
            Vec::from_iter(are_there.map(|is_there| if is_there { Receipt::Due } else { Receipt::Optional }));
        let missing = receipts.iter().filter(|receipt| **receipt == Receipt::Due).count();
        self.missing += missing;
        self.posts.push(Post { room, phase: self.phase, due_at, receipts, missing });
        self.posts.len() - 1
    }

    /// Notes a delivery. Returns the room of the post, unless the person should not have got it.
    pub fn got(&mut self, chart: &Chart, person: usize, number: Option<usize>) -> Option<usize> {
        let post = number.and_then(|number| self.posts.get_mut(number));
        let Some((place, post)) =
            post.and_then(|post| Some((chart.rooms[post.room].members.binary_search(&person).ok()?, post)))
        else {
            self.fault("a message of another conversation came");
            return None;
        };
        let Post { room, phase, due_at, .. } = *post;
        self.deliveries += 1;
        match std::mem::replace(&mut post.receipts[place], Receipt::Got) {
            Receipt::Got => self.fault("a message came twice"),
            Receipt::Optional => {}
            Receipt::Due => {
                (post.missing, self.missing) = (post.missing - 1, self.missing - 1);
                if post.missing == 0 {
                    self.time(phase, if room == EVERYBODY { "to everybody" } else { "to the last member" }, due_at);
                }
            }
        }
        Some(room)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_a_doubled_and_a_misdirected_message_are_noticed() {
        let (chart, mut delivery_check) = (Chart::of(40), DeliveryCheck::default());
        assert!(chart.joined.iter().all(|rooms| rooms.len() == 61));
        let room = chart.rooms.len() - 1;
        let (members, post) =
            (&chart.rooms[room].members, delivery_check.posts(room, Instant::now(), [true; 2].into_iter()));
        let stranger = (0..40).find(|person| !members.contains(person)).expect("somebody");
        for person in [members[0], members[0], stranger] {
            delivery_check.got(&chart, person, Some(post));
        }
        assert_eq!((delivery_check.missing, delivery_check.faults.len(), delivery_check.times.len()), (1, 2, 0));
    }
}
