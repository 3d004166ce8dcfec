//! The model of read positions and their revisions.

use super::Oracle;
use lockstep_chat::{
    ChannelName, MarkRead, MoveResult, Outcome, StorePositions, StoredMoves, StoredPosition, UserName,
};
use lockstep_protocol::feed::{Change, Event};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::LoggedOperation;
use std::collections::BTreeMap;

impl Oracle {
    pub(super) fn mark_read(&mut self, index: Index, logged: &LoggedOperation, read: &MarkRead) -> Outcome {
        match self.move_position((index, logged.at), (&logged.operation.owner.user, &read.channel), read.id) {
            MoveResult::Stored(_) => Outcome::Done(logged.at),
            MoveResult::ChannelNotFound => Outcome::Aborted,
        }
    }

    /// The last move of each position counts. The events are in the order of reader and conversation.
    pub(super) fn store_positions(&mut self, (index, at): (Index, Timestamp), batch: &StorePositions) -> Outcome {
        let mut last = BTreeMap::new();
        for one in &batch.moves {
            last.insert((&one.reader.user, &one.channel), one.id);
        }

        let mut results = BTreeMap::new();
        for (position, id) in last {
            results.insert(position, self.move_position((index, at), position, id));
        }

        let mut exceptions = BTreeMap::new();
        for (place, one) in batch.moves.iter().enumerate() {
            let result = results[&(&one.reader.user, &one.channel)];
            if result != MoveResult::Stored(StoredPosition { id: one.id, revision: Some(at) }) {
                exceptions.insert(place, result);
            }
        }
        Outcome::Moves(StoredMoves { at, exceptions })
    }

    fn move_position(
        &mut self,
        (index, at): (Index, Timestamp),
        (reader, channel): (&UserName, &ChannelName),
        id: Timestamp,
    ) -> MoveResult {
        if !self.has_channel(channel, index) || !self.access.sees(channel, reader, index) {
            return MoveResult::ChannelNotFound;
        }

        let id = id.min(at);
        let key = (reader.clone(), channel.clone());
        let reads = self.reads.entry(key.clone()).or_default();
        if reads.last().is_none_or(|(_, known)| *known != id) {
            reads.push((index, id));
            let change = Change::ConversationRead { channel: channel.clone(), reader: reader.clone(), id };
            self.read_events.push(Event { at, user: reader.clone(), change });

            assert!(self.revisions.values().all(|earlier| *earlier <= at), "revisions grow with the log");
            self.revisions.insert(key.clone(), at);
        }
        MoveResult::Stored(StoredPosition { id, revision: self.revisions.get(&key).copied() })
    }
}
