//! Checks that each member gets each post once, and measures the latency until the last connected member has it.

use super::chart::{Chart, EVERYBODY};
use super::report::Report;
use std::time::Instant;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attendance {
    Away,
    /// The page has its position, so it must get each later post.
    Arriving,
    In,
}

struct Post {
    conversation: usize,
    phase: usize,
    due_at: Instant,
    /// Each member's attendance at the time of the post. `None` after the delivery.
    waiting: Vec<Option<Attendance>>,
    /// How many members still lack the post, among those who were connected (`Attendance::In`) when it was sent.
    missing: usize,
}

#[derive(Default)]
pub struct DeliveryCheck {
    posts: Vec<Post>,
    /// The deliveries that are still due.
    pub missing: usize,
}

impl DeliveryCheck {
    /// Returns the number of the post.
    pub fn posts(
        &mut self,
        conversation: usize,
        phase: usize,
        due_at: Instant,
        members: impl Iterator<Item = Attendance>,
    ) -> usize {
        let waiting = Vec::from_iter(members.map(Some));
        let count = |wanted: Attendance| waiting.iter().filter(|one| **one == Some(wanted)).count();
        let missing = count(Attendance::In);
        self.missing += missing + count(Attendance::Arriving);
        self.posts.push(Post { conversation, phase, due_at, waiting, missing });
        self.posts.len() - 1
    }

    /// Notes a delivery. Returns the conversation of the post, unless the person should not have got it.
    pub fn got(&mut self, chart: &Chart, report: &mut Report, person: usize, number: Option<usize>) -> Option<usize> {
        let post = number.and_then(|number| self.posts.get_mut(number));
        let found = post
            .and_then(|post| Some((chart.conversations[post.conversation].members.binary_search(&person).ok()?, post)));
        let Some((place, post)) = found else {
            report.fault("a message of another conversation came", 1);
            return None;
        };

        report.deliveries += 1;
        match post.waiting[place].take() {
            None => report.fault("a message came twice", 1),
            Some(Attendance::Away) => {}
            Some(Attendance::Arriving) => self.missing -= 1,
            Some(Attendance::In) => {
                self.missing -= 1;
                post.missing -= 1;
                if post.missing == 0 {
                    post.time(report);
                }
            }
        }
        Some(post.conversation)
    }

    /// A person who has given up before they were in misses nothing.
    pub fn excuse(&mut self, chart: &Chart, has_given_up: impl Fn(usize) -> bool) {
        for post in &mut self.posts {
            for (waiting, member) in post.waiting.iter_mut().zip(&chart.conversations[post.conversation].members) {
                if *waiting == Some(Attendance::Arriving) && has_given_up(*member) {
                    *waiting = Some(Attendance::Away);
                    self.missing -= 1;
                }
            }
        }
    }

    /// A post that is still under way counts with its time so far.
    pub fn finish(&self, report: &mut Report) {
        report.fault("a message did not come", self.missing);
        for post in self.posts.iter().filter(|post| post.missing > 0) {
            post.time(report);
        }
    }
}

impl Post {
    fn time(&self, report: &mut Report) {
        report.time(
            self.phase,
            if self.conversation == EVERYBODY { "to everybody" } else { "to the last member" },
            self.due_at,
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_a_doubled_and_a_misdirected_message_are_noticed() {
        let chart = Chart::of(40, 60);
        let mut check = DeliveryCheck::default();
        let mut report = Report::default();
        let conversation = chart.conversations.len() - 1;
        let members = &chart.conversations[conversation].members;
        let post = check.posts(conversation, 0, Instant::now(), [Attendance::In, Attendance::Arriving].into_iter());

        let stranger = (0..40).find(|person| !members.contains(person)).expect("somebody");
        for person in [members[0], members[0], stranger] {
            check.got(&chart, &mut report, person, Some(post));
        }
        check.finish(&mut report);
        assert_eq!(Vec::from_iter(report.faults.into_values()), [1, 1, 1]);
    }

    #[test]
    fn only_a_person_who_gave_up_while_arriving_is_excused() {
        let mut check = DeliveryCheck::default();
        check.posts(
            EVERYBODY,
            0,
            Instant::now(),
            [Attendance::In, Attendance::Arriving, Attendance::Arriving].into_iter(),
        );
        check.excuse(&Chart::of(40, 60), |person| person < 2);
        assert_eq!(check.missing, 2);
    }
}
