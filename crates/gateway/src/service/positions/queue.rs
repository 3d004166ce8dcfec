//! Decides when each reader's positions are written. A reader is a user with one proof.
//!
//! A reader is due, is being written, or pauses for 10 s after that. Meanwhile, the last move in each conversation waits.
//! A batch takes the due readers in order, and at most one of each user. The more readers it has, the later the next one
//! leaves. So an idle gateway writes at once, and a busy one four times a second.

use super::{Moved, Results};
use lockstep_chat::{Caller, ChannelName, MOVES_MAX, PositionMove, UserName};
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::Instant;

const PAUSE: Duration = Duration::from_secs(10);
/// The time from one batch to the next, for each of its readers and at most.
const REST: Duration = Duration::from_millis(20);
const REST_MAX: Duration = Duration::from_millis(250);

/// The most conversations with a queued move of one reader.
pub const QUEUED_MAX: usize = 1_000;
/// Beyond this many queued moves in all, or of its user, a reader may queue only `QUOTA`.
const CROWDED: usize = 100_000;
const CROWDED_BY_USER: usize = 2 * QUEUED_MAX;
const QUOTA: usize = 20;
const READERS_MAX: usize = 100_000;
/// The most requests of one reader that wait for their answer.
const WAITING_MAX: usize = 64;

#[derive(Default)]
struct Queued {
    moves: BTreeMap<ChannelName, Timestamp>,
    waiting: Vec<oneshot::Sender<Results>>,
}

#[derive(Default)]
pub(super) struct Queue {
    readers: HashMap<Caller, Queued>,
    /// The users of `due`, in the order of their turns.
    turns: VecDeque<UserName>,
    due: HashMap<UserName, VecDeque<Caller>>,
    /// By the end of the pause.
    pausing: VecDeque<(Instant, Caller)>,
    /// The number of moves in `readers`.
    moves: usize,
    moves_of_user: HashMap<UserName, usize>,
    has_writer: bool,
}

pub(super) struct Batch {
    /// In the order of `readers`.
    pub(super) moves: Vec<PositionMove>,
    pub(super) rests_until: Instant,
    readers: Vec<(Caller, Queued)>,
}

pub(super) enum Next {
    Write(Batch),
    WaitUntil(Instant),
    Stop,
}

impl Queue {
    pub(super) fn has(&self, reader: &Caller) -> bool {
        self.readers.contains_key(reader)
    }

    /// Whether the caller must start the task that calls `next_step` until `Next::Stop`.
    pub(super) fn claim_writer(&mut self) -> bool {
        !std::mem::replace(&mut self.has_writer, true)
    }

    /// Queues all of the moves, or none if that would exceed a limit.
    pub(super) fn add(
        &mut self,
        reader: Caller,
        moves: BTreeMap<ChannelName, Timestamp>,
    ) -> Option<oneshot::Receiver<Results>> {
        let user = reader.user.clone();
        let of_user = self.moves_of_user.get(&user).copied().unwrap_or_default();
        let own_max = if self.moves < CROWDED && of_user < CROWDED_BY_USER { QUEUED_MAX } else { QUOTA };
        if !self.has(&reader) {
            if moves.len() > own_max || self.readers.len() >= READERS_MAX {
                return None;
            }
            self.make_due(reader.clone());
        }

        let queued = self.readers.entry(reader).or_default();
        let added = moves.keys().filter(|channel| !queued.moves.contains_key(*channel)).count();
        queued.waiting.retain(|caller| !caller.is_closed());
        if added > own_max.saturating_sub(queued.moves.len()) || queued.waiting.len() >= WAITING_MAX {
            return None;
        }

        let (sender, receiver) = oneshot::channel();
        queued.waiting.push(sender);
        queued.moves.extend(moves);
        self.moves += added;
        self.moves_of_user.insert(user, of_user + added);
        Some(receiver)
    }

    pub(super) fn next_step(&mut self, now: Instant) -> Next {
        while let Some((_, reader)) = self.pausing.pop_front_if(|(end, _)| *end <= now) {
            self.end_pause(reader);
        }

        if !self.turns.is_empty() {
            return Next::Write(self.take_batch(now));
        }
        self.has_writer = !self.pausing.is_empty();
        self.pausing.front().map_or(Next::Stop, |(end, _)| Next::WaitUntil(*end))
    }

    /// Answers the callers. `results` has one for each move of the batch.
    pub(super) fn finish(&mut self, batch: Batch, results: Vec<Moved>, now: Instant) {
        let mut results = results.into_iter();
        for (reader, Queued { moves, waiting }) in batch.readers {
            let own = Results(moves.into_keys().zip(&mut results).collect());
            for caller in waiting {
                let _ = caller.send(own.clone()); // The caller may have gone.
            }

            // A single move that fails costs no pause. Many do, or a loop could fill the log with refused ones.
            if matches!(own.0[..], [(_, Err(_))]) {
                self.end_pause(reader);
            } else {
                self.pausing.push_back((now + PAUSE, reader));
            }
        }
    }

    fn end_pause(&mut self, reader: Caller) {
        if self.readers.get(&reader).is_some_and(|queued| !queued.moves.is_empty()) {
            self.make_due(reader);
        } else {
            self.readers.remove(&reader);
        }
    }

    fn make_due(&mut self, reader: Caller) {
        let own = self.due.entry(reader.user.clone()).or_default();
        if own.is_empty() {
            self.turns.push_back(reader.user.clone());
        }
        own.push_back(reader);
    }

    fn take_batch(&mut self, now: Instant) -> Batch {
        let mut moves = Vec::new();
        let mut readers = Vec::new();
        let users = self.turns.len();
        while readers.len() < users
            && moves.len() + QUEUED_MAX < MOVES_MAX
            && let Some((reader, queued)) = self.take_turn()
        {
            for (channel, id) in &queued.moves {
                moves.push(PositionMove { reader: reader.clone(), channel: channel.clone(), id: *id });
            }
            readers.push((reader, queued));
        }

        let is_full = readers.len() < users;
        let rest = if is_full { REST } else { REST_MAX.min(REST * readers.len() as u32) };
        Batch { moves, rests_until: now + rest, readers }
    }

    fn take_turn(&mut self) -> Option<(Caller, Queued)> {
        let user = self.turns.pop_front()?;
        let mut own = self.due.remove(&user)?;
        let reader = own.pop_front()?;
        if !own.is_empty() {
            self.turns.push_back(user.clone());
            self.due.insert(user, own);
        }

        let queued = std::mem::take(self.readers.get_mut(&reader)?);
        self.moves -= queued.moves.len();
        if let Some((user, count)) = self.moves_of_user.remove_entry(&reader.user)
            && count > queued.moves.len()
        {
            self.moves_of_user.insert(user, count - queued.moves.len());
        }
        Some((reader, queued))
    }
}

#[cfg(test)]
mod tests;
