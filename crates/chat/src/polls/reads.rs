//! Reads single votes. The counts come with the message.

use crate::polls;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::{notes, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::polls::{Poll, PollVote};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

fn find(store: &Overlay<'_>, reader: Reader<'_>, id: Timestamp) -> Result<(ChannelName, Poll), Failure> {
    let channel = reader.require_message(store, id)?.channel;
    let poll = polls::require_poll(id, &notes::of(store, &channel, id)?)?;
    Ok((channel, poll))
}

/// The vote of one user. In an anonymous poll, it is empty for every other reader, also for an export.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadVote {
    pub id: Timestamp,
    pub user: UserName,
}

impl Read for ReadVote {
    type Output = PollVote;

    const COST: Cost = Cost::Record;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<PollVote, Failure> {
        let (channel, poll) = find(store, reader, self.id)?;
        let is_own = matches!(reader, Reader::User(Some(user)) if *user == self.user);
        if poll.terms.is_anonymous && !is_own {
            return Ok(PollVote::default());
        }

        Ok(polls::vote_of(store, (&channel, self.id), &self.user)?)
    }
}

/// A page of the votes, by name. An anonymous poll lists none.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadVoters {
    pub id: Timestamp,
    pub limit: u32,
    pub after: Option<UserName>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoterPage {
    pub voters: Vec<(UserName, PollVote)>,
    pub has_more: bool,
}

fn voter(key: &[u8], value: &[u8]) -> Result<(UserName, PollVote)> {
    Ok((polls::voter_of(key)?, decode(key, value)?))
}

impl Read for ReadVoters {
    type Output = VoterPage;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<VoterPage, Failure> {
        let (channel, poll) = find(store, reader, self.id)?;
        if poll.terms.is_anonymous {
            return Ok(VoterPage::default());
        }

        let range = polls::votes((&channel, self.id), self.after.as_ref());
        let (voters, has_more) = scan::page(store.kv(), &range, (self.limit, Direction::Forward), voter)?;
        Ok(VoterPage { voters, has_more })
    }
}
