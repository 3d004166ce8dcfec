//! A poll, as its message shows it to every reader.

use crate::types::codes::Code;
use crate::types::names::{Label, UserName};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub const POLL_OPTIONS_MAX: usize = 10;
pub(crate) const VOTERS_MAX: u32 = 10_000;
const FACES_MAX: usize = 5;

tagged! {
    /// The choices of the author, which never change. The question is the text of the message.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct NewPoll;

    Options(options: Vec<Label>),
    IsMultiple(is_multiple: bool) = false,
    IsAnonymous(is_anonymous: bool) = false,
    ClosesAt(closes_at: Option<Timestamp>) = None,
}

impl NewPoll {
    pub fn has_valid_options(&self) -> bool {
        let count = self.options.len();
        (2..=POLL_OPTIONS_MAX).contains(&count) && BTreeSet::from_iter(&self.options).len() == count
    }

    pub(crate) fn allows(&self, chosen: PollVote) -> bool {
        chosen.places().all(|position| position < self.options.len())
            && (self.is_multiple || chosen.places().count() <= 1)
    }

    pub(crate) fn bytes(&self) -> usize {
        self.options.iter().map(|option| size_of::<Label>() + option.as_str().len()).sum()
    }
}

tagged! {
    /// The votes for one option.
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct PollTally;

    Count(count: u32) = 0,
    /// Up to five of the voters. Always empty in an anonymous poll.
    Faces(faces: Vec<UserName>) = Vec::new(),
}

tagged! {
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub struct Poll;

    Terms(terms: NewPoll),
    /// One for each option.
    Tallies(tallies: Vec<PollTally>),
    /// The timestamp of the post, or of the last vote or the closing.
    ChangedAt(changed_at: Timestamp),
    Voters(voters: u32) = 0,
    ClosedAt(closed_at: Option<Timestamp>) = None,
}

impl Poll {
    /// Replaces the user's vote in the counts.
    pub(crate) fn count(&mut self, user: &UserName, old: PollVote, new: PollVote) {
        let moved = |count: u32, was: bool, is: bool| count.saturating_add(is.into()).saturating_sub(was.into());
        self.voters = moved(self.voters, !old.is_empty(), !new.is_empty());

        for (position, tally) in self.tallies.iter_mut().enumerate() {
            tally.count = moved(tally.count, old.has(position), new.has(position));
            if !new.has(position) {
                tally.faces.retain(|face| face != user);
            } else if !old.has(position) && !self.terms.is_anonymous && tally.faces.len() < FACES_MAX {
                tally.faces.push(user.clone());
            }
        }
    }

    /// Returns whether the poll showed the user. The counts stay, because their change would reveal an anonymous vote.
    pub(crate) fn remove_face(&mut self, user: &UserName) -> bool {
        let was_shown = self.tallies.iter().any(|tally| tally.faces.contains(user));
        for tally in &mut self.tallies {
            tally.faces.retain(|face| face != user);
        }
        was_shown
    }

    /// Approximate memory use.
    pub(crate) fn bytes(&self) -> usize {
        let faces = self.tallies.iter().flat_map(|tally| &tally.faces);
        let names: usize = faces.map(|face| size_of::<UserName>() + face.as_str().len()).sum();
        size_of::<Self>() + size_of_val(self.tallies.as_slice()) + self.terms.bytes() + names
    }
}

/// The options that one user has chosen: a bit for each position in the list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PollVote(pub u16);

impl PollVote {
    /// `None` if no poll has one of these positions.
    pub fn of(places: &[usize]) -> Option<Self> {
        let fits = places.iter().all(|position| *position < POLL_OPTIONS_MAX);
        fits.then(|| Self(places.iter().fold(0, |bits, position| bits | (1_u16 << *position))))
    }

    pub fn places(self) -> impl Iterator<Item = usize> {
        (0..u16::BITS as usize).filter(move |position| self.has(*position))
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    fn has(self, position: usize) -> bool {
        position < u16::BITS as usize && (self.0 >> position) & 1 == 1
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, Serialize, Deserialize)]
pub enum PollRefusal {
    #[error("this message has no poll; use the id of the message that asks the question")]
    NotFound,
    #[error("the poll is closed, so its votes no longer change; post a new poll")]
    Closed,
    #[error("the poll has votes, so its question no longer changes; post a new poll")]
    HasVotes,
    #[error("only its author or an admin can close a poll; ask one of them")]
    NotAuthor,
    #[error("a poll has 2 to 10 different options; correct the list")]
    Options,
    #[error("a poll cannot be streamed or scheduled, or forward a message; post it by itself")]
    Combined,
    #[error("a vote names options of the poll, counted from 0; name only one, unless the poll allows several")]
    Choice,
    #[error("anonymous polls need a cluster with accounts; an operator turns them on with `lockstep auth on`")]
    ClusterOpen,
}

impl PollRefusal {
    pub fn code(self) -> Code {
        match self {
            Self::NotFound => Code::PollNotFound,
            Self::Closed => Code::PollClosed,
            Self::HasVotes => Code::PollHasVotes,
            Self::NotAuthor => Code::NotAuthor,
            Self::Options | Self::Combined | Self::Choice => Code::InvalidArgument,
            Self::ClusterOpen => Code::ClusterOpen,
        }
    }
}
