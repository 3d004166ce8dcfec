//! Polls. A poll is a message whose text is the question, with a note that holds the options and the counts.
//!
//! Each vote is a record of its own, and goes with the message. A timer closes the poll, so `apply` needs no clock.
//! Of an anonymous poll, only the voter can read a vote. Every event names the poll's author, and never the voter.

pub mod ops;
pub mod reads;

use crate::accounts;
use crate::request::context::Context;
use crate::request::operation::MessageToChange;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::kv::{KeyRange, Result};
use crate::table::overlay::{Overlay, damaged};
use crate::table::{blocks, keys, notes};
use crate::timers::{Task, Timer};
use crate::types::events::Change;
use crate::types::model::MessageKey;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::polls::{NewPoll, Poll, PollRefusal, PollTally, PollVote};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;

fn key((channel, id): MessageKey<'_>, user: &UserName) -> Vec<u8> {
    keys::compose(Family::Vote, &[channel.as_str(), &id.0.to_string(), user.as_str()], None)
}

/// The votes of a poll after this user's, by name.
fn votes((channel, id): MessageKey<'_>, after: Option<&UserName>) -> KeyRange {
    let prefix = keys::compose(Family::Vote, &[channel.as_str(), &id.0.to_string()], None);
    keys::under(&prefix, after.map(|user| key((channel, id), user)))
}

fn voter_of(key: &[u8]) -> Result<UserName> {
    keys::name_of(key, 3, UserName::new)
}

fn vote_of(store: &Overlay<'_>, message: MessageKey<'_>, user: &UserName) -> Result<PollVote> {
    Ok(store.read(&key(message, user))?.unwrap_or_default())
}

fn timer(id: Timestamp, terms: &NewPoll) -> Option<Timer> {
    terms.closes_at.map(|due_at| Timer { due_at, task: Task::ClosePoll(id) })
}

fn require_poll(id: Timestamp, all: &[Note]) -> Result<Poll, Failure> {
    require(!notes::is_deleted(all), Refusal::MessageDeleted(id))?;
    Ok(notes::poll(all).cloned().ok_or(Refusal::Poll(PollRefusal::NotFound))?)
}

/// In a cluster without accounts, anybody could vote under another name, and learn that person's vote from the counts.
pub(crate) fn check_new(store: &Overlay<'_>, terms: &NewPoll, is_combined: bool) -> Result<(), Failure> {
    require(terms.has_valid_options(), Refusal::Poll(PollRefusal::Options))?;
    require(!is_combined, Refusal::Poll(PollRefusal::Combined))?;
    require(!terms.is_anonymous || accounts::has_accounts(store)?, Refusal::Poll(PollRefusal::ClusterOpen))
}

/// The caller stores the note.
pub(crate) fn begin(context: &mut Context<'_, '_, '_>, terms: &NewPoll) -> Note {
    if let Some(timer) = timer(context.at, terms) {
        timer.start(context.store);
    }

    let tallies = vec![PollTally::default(); terms.options.len()];
    Note::Poll(Box::new(Poll { terms: terms.clone(), tallies, changed_at: context.at, voters: 0, closed_at: None }))
}

/// An edit would give the votes another meaning.
pub(crate) fn require_no_votes(all: &[Note]) -> Result<(), Failure> {
    require(notes::poll(all).is_none_or(|poll| poll.voters == 0), Refusal::Poll(PollRefusal::HasVotes))
}

fn publish(context: &mut Context<'_, '_, '_>, id: Timestamp, message: &MessageToChange, poll: Poll) {
    let channel = &message.block.channel;
    let mut all = Vec::from_iter(message.notes.iter().filter(|note| !matches!(note, Note::Poll(_))).cloned());
    all.push(Note::Poll(Box::new(Poll { changed_at: context.at, ..poll })));

    notes::put(context.store, channel, id, all);
    context.emit_by(&message.author, Change::PollChanged { channel: channel.clone(), id });
}

/// Does nothing unless the message has an open poll.
fn close(context: &mut Context<'_, '_, '_>, id: Timestamp, message: &MessageToChange) {
    let Some(poll) = notes::poll(&message.notes).filter(|poll| poll.closed_at.is_none()) else { return };
    if let Some(timer) = timer(id, &poll.terms) {
        timer.cancel(context.store);
    }

    let closed = Poll { closed_at: Some(context.wall), ..poll.clone() };
    publish(context, id, message, closed);
}

/// The task of the poll's timer.
pub(crate) fn fire(context: &mut Context<'_, '_, '_>, id: Timestamp) -> Result<()> {
    if let Some(block) = blocks::find_block(context.store, id)? {
        let message = MessageToChange::read(context.store, block, id)?;
        close(context, id, &message);
    }
    Ok(())
}

/// Moves the votes, and the timer of an open poll.
pub(crate) fn relocate(store: &mut Overlay<'_>, from: MessageKey<'_>, to: MessageKey<'_>, poll: &Poll) -> Result<()> {
    if let Some((old, new)) = timer(from.1, &poll.terms).zip(timer(to.1, &poll.terms)) {
        old.cancel(store);
        if poll.closed_at.is_none() {
            new.start(store);
        }
    }

    for (old, vote) in store.pairs(&votes(from, None))? {
        store.put(key(to, &voter_of(&old)?), vote);
        store.delete(old);
    }
    Ok(())
}

/// Removes the votes and the timer, if the message has a poll. The caller removes the note.
pub(crate) fn remove(store: &mut Overlay<'_>, message: MessageKey<'_>, all: &[Note]) -> Result<()> {
    let Some(poll) = notes::poll(all) else { return Ok(()) };
    if let Some(timer) = timer(message.1, &poll.terms) {
        timer.cancel(store);
    }

    for key in store.pairs(&votes(message, None))?.into_keys() {
        store.delete(key);
    }
    Ok(())
}

/// The message of the poll, if this is the key of a vote of this user.
pub(crate) fn trace_in(key: &[u8], user: &UserName) -> Result<Option<(ChannelName, Timestamp)>> {
    let Some(names) = key.strip_prefix(Family::Vote.prefix()) else { return Ok(None) };
    if voter_of(key)? != *user {
        return Ok(None);
    }

    let mut names = str::from_utf8(names).unwrap_or_default().split('\0');
    let channel = names.next().and_then(|name| ChannelName::new(name).ok());
    let id = names.next().and_then(|id| id.parse().ok()).map(Timestamp);
    channel.zip(id).map(Some).ok_or_else(|| damaged(key, "the key of a vote names no message"))
}

pub(crate) fn erase_vote(store: &mut Overlay<'_>, message: MessageKey<'_>, user: &UserName) {
    store.delete(key(message, user));
}

#[cfg(test)]
mod tests;
