//! The outcomes of a run: which posts are acknowledged, refused or in doubt, and which stars were added.
//!
//! Every answer is checked against the outcome log, during the run and after it. A refused post never took effect (S4). A
//! post whose answer was lost may have taken effect once.

use super::text::PostName;
use super::violation::Violation;
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, BTreeSet};

/// The number of a writer's latest posts that `pick_of` chooses from.
const LATEST: usize = 16;

/// The outcome of a post, as far as its writer knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Sent, but not answered so far.
    Doubtful,
    /// The post never took effect and never will.
    Refused,
    Acknowledged(Timestamp),
}

/// An acknowledged post.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AckedPost {
    pub post: PostName,
    pub id: Timestamp,
}

/// The acknowledged state of a channel. A read that begins now must show at least this.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Known {
    /// How many messages were acknowledged.
    pub messages: u64,
    /// The highest of their ids.
    pub newest: Timestamp,
}

#[derive(Default)]
struct Writer {
    posts: Vec<Fate>,
    newest: Timestamp,
    starred: Option<AckedPost>,
    /// Messages on which this writer's star is in doubt.
    doubtful_stars: BTreeSet<Timestamp>,
}

/// How many posts there are of each fate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct Counts {
    pub acknowledged: u64,
    pub refused: u64,
    pub doubtful: u64,
}

pub struct OutcomeLog {
    writers: Vec<Writer>,
    channels: Vec<Known>,
    acknowledged: Vec<PostName>,
}

impl OutcomeLog {
    pub fn new(writers: usize, channels: usize) -> Self {
        let mut all = Vec::new();
        all.resize_with(writers, Writer::default);
        Self { writers: all, channels: vec![Known::default(); channels], acknowledged: Vec::new() }
    }

    pub fn channels(&self) -> usize {
        self.channels.len()
    }

    /// Each writer posts to all channels in turn.
    pub fn channel_of(&self, post: PostName) -> usize {
        (post.writer as usize + post.number as usize) % self.channels.len()
    }

    pub fn known(&self, channel: usize) -> Known {
        self.channels[channel]
    }

    /// A writer's next post, in doubt until its answer comes.
    pub fn begin_post(&mut self, writer: u32) -> PostName {
        let posts = &mut self.writers[writer as usize].posts;
        posts.push(Fate::Doubtful);
        PostName { writer, number: u32::try_from(posts.len() - 1).unwrap_or(u32::MAX) }
    }

    /// Fails if `id` is not above the ids of the writer's earlier posts.
    pub fn acknowledge(&mut self, post: PostName, id: Timestamp) -> Result<(), Violation> {
        let channel = self.channel_of(post);
        let writer = &mut self.writers[post.writer as usize];
        writer.posts[post.number as usize] = Fate::Acknowledged(id);
        let before = writer.newest;
        writer.newest = before.max(id);
        let known = &mut self.channels[channel];
        known.messages += 1;
        known.newest = known.newest.max(id);
        self.acknowledged.push(post);
        if id > before { Ok(()) } else { Err(Violation::IdFell { post, id, before }) }
    }

    pub fn refuse(&mut self, post: PostName) {
        self.writers[post.writer as usize].posts[post.number as usize] = Fate::Refused;
    }

    /// `None` if the post was never begun.
    pub fn fate(&self, post: PostName) -> Option<Fate> {
        self.writers.get(post.writer as usize)?.posts.get(post.number as usize).copied()
    }

    /// Every post that was begun.
    pub fn posts(&self) -> impl Iterator<Item = (PostName, Fate)> {
        (0_u32..).zip(&self.writers).flat_map(|(writer, of)| {
            (0_u32..).zip(&of.posts).map(move |(number, fate)| (PostName { writer, number }, *fate))
        })
    }

    /// A random acknowledged post.
    pub fn pick(&self, random: &mut fastrand::Rng) -> Option<AckedPost> {
        let post = *random.choice(&self.acknowledged)?;
        match self.fate(post)? {
            Fate::Acknowledged(id) => Some(AckedPost { post, id }),
            Fate::Doubtful | Fate::Refused => None,
        }
    }

    /// A random acknowledged post among the latest posts of a writer.
    pub fn pick_of(&self, writer: u32, random: &mut fastrand::Rng) -> Option<AckedPost> {
        let posts = &self.writers[writer as usize].posts;
        let first = posts.len().saturating_sub(LATEST);
        let acknowledged = |number: usize| match posts[number] {
            Fate::Acknowledged(id) => Some((number, id)),
            Fate::Doubtful | Fate::Refused => None,
        };
        let (number, id) = random.choice((first..posts.len()).filter_map(acknowledged).collect::<Vec<_>>())?;
        Some(AckedPost { post: PostName { writer, number: u32::try_from(number).unwrap_or(u32::MAX) }, id })
    }

    /// Checks a post that a read showed against its recorded outcome.
    pub fn agrees(&self, post: PostName, id: Timestamp) -> Result<(), Violation> {
        match self.fate(post) {
            Some(Fate::Doubtful) => Ok(()),
            Some(Fate::Acknowledged(told)) if told == id => Ok(()),
            Some(Fate::Acknowledged(told)) => Err(Violation::OtherId { post, told, id }),
            Some(Fate::Refused) => Err(Violation::RefusedIsThere { post, id }),
            None => Err(Violation::NeverPosted { post, id }),
        }
    }

    /// The message that has a writer's star.
    pub fn starred(&self, writer: u32) -> Option<AckedPost> {
        self.writers[writer as usize].starred
    }

    pub fn star(&mut self, writer: u32, place: AckedPost, is_there: bool) {
        self.writers[writer as usize].starred = is_there.then_some(place);
    }

    /// Records that adding or removing a star has an unknown outcome.
    pub fn doubt_star(&mut self, writer: u32, place: AckedPost) {
        let writer = &mut self.writers[writer as usize];
        writer.starred = None;
        writer.doubtful_stars.insert(place.id);
    }

    pub fn is_star_doubtful(&self, writer: u32, id: Timestamp) -> bool {
        self.writers.get(writer as usize).is_some_and(|writer| writer.doubtful_stars.contains(&id))
    }

    /// Which writers' stars each message must have.
    pub fn stars(&self) -> BTreeMap<Timestamp, BTreeSet<u32>> {
        let mut stars: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for (writer, of) in (0_u32..).zip(&self.writers) {
            if let Some(place) = of.starred.filter(|place| !of.doubtful_stars.contains(&place.id)) {
                stars.entry(place.id).or_default().insert(writer);
            }
        }
        stars
    }

    pub fn counts(&self) -> Counts {
        let mut counts = Counts::default();
        for (_, fate) in self.posts() {
            match fate {
                Fate::Acknowledged(_) => counts.acknowledged += 1,
                Fate::Refused => counts.refused += 1,
                Fate::Doubtful => counts.doubtful += 1,
            }
        }
        counts
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn posts_are_in_doubt_until_they_are_answered() {
        let mut outcome_log = OutcomeLog::new(2, 3);
        let [one, two, three] = [0, 1, 1].map(|writer| outcome_log.begin_post(writer));
        assert_eq!((one.number, two.number, three.number), (0, 0, 1));
        assert_eq!(outcome_log.acknowledge(two, Timestamp(5)), Ok(()));
        outcome_log.refuse(three);
        assert_eq!(outcome_log.counts(), Counts { acknowledged: 1, refused: 1, doubtful: 1 });
        assert_eq!(outcome_log.known(outcome_log.channel_of(two)), Known { messages: 1, newest: Timestamp(5) });
        assert_eq!(outcome_log.pick(&mut fastrand::Rng::with_seed(1)), Some(AckedPost { post: two, id: Timestamp(5) }));
        assert_eq!(outcome_log.fate(PostName { writer: 2, number: 0 }), None);
    }

    #[test]
    fn ids_that_a_writer_is_told_must_grow() {
        let mut outcome_log = OutcomeLog::new(1, 2);
        let [one, two] = [0, 0].map(|writer| outcome_log.begin_post(writer));
        assert_eq!(outcome_log.acknowledge(one, Timestamp(5)), Ok(()));
        let (id, before) = (Timestamp(5), Timestamp(5));
        assert_eq!(outcome_log.acknowledge(two, id), Err(Violation::IdFell { post: two, id, before }));
    }

    #[test]
    fn a_read_must_agree_with_the_recorded_outcome() {
        let mut outcome_log = OutcomeLog::new(1, 1);
        let [there, refused, doubtful] = [0; 3].map(|writer| outcome_log.begin_post(writer));
        outcome_log.acknowledge(there, Timestamp(5)).expect("the first");
        outcome_log.refuse(refused);
        let id = Timestamp(6);
        assert_eq!((outcome_log.agrees(there, Timestamp(5)), outcome_log.agrees(doubtful, id)), (Ok(()), Ok(())));
        assert_eq!(outcome_log.agrees(there, id), Err(Violation::OtherId { post: there, told: Timestamp(5), id }));
        assert_eq!(outcome_log.agrees(refused, id), Err(Violation::RefusedIsThere { post: refused, id }));
        let post = PostName { writer: 0, number: 3 };
        assert_eq!(outcome_log.agrees(post, id), Err(Violation::NeverPosted { post, id }));
    }

    #[test]
    fn a_star_in_doubt_is_claimed_neither_way() {
        let mut outcome_log = OutcomeLog::new(1, 1);
        let post = outcome_log.begin_post(0);
        let place = AckedPost { post, id: Timestamp(5) };
        outcome_log.star(0, place, true);
        assert_eq!(outcome_log.stars(), BTreeMap::from([(place.id, BTreeSet::from([0]))]));
        outcome_log.doubt_star(0, place);
        assert!(outcome_log.stars().is_empty() && outcome_log.is_star_doubtful(0, place.id));
        outcome_log.star(0, place, true);
        assert!(outcome_log.stars().is_empty(), "the doubtful one may still come");
    }
}
