//! Replays the tail of a stopped node's log in memory, and finds the operations that panic. It writes nothing.

use super::{AbortError, Mark, MarkAttribute, Marks, Statement};
use crate::ids::{Incarnation, Index, NodeId};
use crate::log::{Batch, Entry, LogRecord};
use crate::operation::Operation;
use crate::storage::recover::{IDENTITY, VOTE, check_layout, is_half_installed, known_commit_index, read_meta};
use crate::storage::slots::{LogTable, checked_tail};
use crate::storage::{Identity, PaxosState, StorageError};
use crate::store::{self, Applied, Hints};
use lockstep_chat::OldRule;
use lockstep_chat::table::kv::{Direction, KeyRange, ReadKv, Result, Table, Visit};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind};

/// Returns the node's statement, and the operations that halt it. The panic hook must let this thread unwind.
pub fn inspect<K: ReadKv>(kv: &K) -> Result<(Statement, Vec<Operation>), AbortError> {
    let identity: Identity = read_meta(kv, IDENTITY)?.ok_or(AbortError::NoCluster)?;
    check_layout(kv)?;
    let vote: PaxosState = read_meta(kv, VOTE)?.ok_or(AbortError::NoCluster)?;
    let mut statement = Statement {
        cluster: vote.view.cluster,
        node: identity.voter.node().ok_or(AbortError::NoCluster)?,
        incarnation: identity.incarnation,
        marks: Marks::read(kv)?,
        applied: Index(0),
        in_doubt: Vec::new(),
        halt: None,
        members: BTreeMap::new(),
    };
    if is_half_installed(kv)? {
        return Ok((statement, Vec::new()));
    }

    let state = store::state(kv)?;
    let tail = checked_tail(kv, &LogTable::find(kv, state.index)?, &state)?;
    let commit_index = known_commit_index(&tail);
    let mut replay = Replay { kv, writes: BTreeMap::new() };
    statement.applied = state.index;

    for entry in tail.iter().map(|record| &record.entry) {
        let Some(applied) = replay.attempt(entry, statement.marks.of(entry))? else {
            let (positions, operations) = replay.culprits(entry)?;
            let attributes = operations.iter().map(MarkAttribute::bar).collect();
            statement.halt = Some(Mark { index: entry.index, hash: entry.hash, positions, attributes });
            statement.members = replay.members(&vote)?;
            return Ok((statement, operations));
        };

        replay.keep(applied);
        if entry.index <= commit_index {
            statement.applied = entry.index;
        } else {
            statement.in_doubt.push(entry.hash);
        }
    }
    Ok((statement, Vec::new()))
}

/// The tables as they would be if the whole tail were committed. After a crash, the last confirmed write is only there.
/// It ends before an entry that panics.
pub fn with_tail<K: ReadKv>(kv: &K) -> Result<impl ReadKv + '_, StorageError> {
    let state = store::state(kv)?;
    let marks = Marks::read(kv)?;
    let mut replay = Replay { kv, writes: BTreeMap::new() };

    for LogRecord { entry, .. } in checked_tail(kv, &LogTable::find(kv, state.index)?, &state)? {
        let attempt = store::within_boundary(kv, || replay.attempt(&entry, marks.of(&entry)));
        let Some(applied) = attempt.unwrap_or(Ok(None))? else { break };
        replay.keep(applied);
    }
    Ok(replay)
}

/// The tables after the replayed entries. Unlike an `Overlay`, it stands in for the engine itself.
struct Replay<'a> {
    kv: &'a dyn ReadKv,
    /// `None` is a deletion.
    writes: BTreeMap<(Table, Vec<u8>), Option<Vec<u8>>>,
}

impl Replay<'_> {
    /// `None` after a panic.
    fn attempt(&self, entry: &Entry, marked: &[usize]) -> Result<Option<Applied>> {
        let state = store::state(self)?;
        let apply = || store::apply(self, &state, entry, marked, &mut Hints::default());
        catch_unwind(AssertUnwindSafe(apply)).ok().transpose()
    }

    fn keep(&mut self, applied: Applied) {
        self.writes.extend(applied.changes.writes.into_iter().map(|(table, key, value)| ((table, key), value)));
    }

    /// Leaves out all operations, and takes them back in one by one. So it also finds one whose panic comes only at the
    /// end of the entry, and the entry is known to apply without those that it returns.
    fn culprits(&self, entry: &Entry) -> Result<(Vec<usize>, Vec<Operation>), AbortError> {
        if OldRule::NoAbortMarks.holds_in(store::version(self)?) {
            return Err(AbortError::OldVersion(entry.index));
        }
        let Batch::Operations { operations, .. } = &entry.batch else {
            return Err(AbortError::NoOperation(entry.index));
        };
        let mut marked = Vec::from_iter(0..operations.len());
        self.attempt(entry, &marked)?.ok_or(AbortError::NoOperation(entry.index))?;

        let mut culprits = Vec::new();
        for (position, logged) in operations.iter().enumerate() {
            let fewer = Vec::from_iter(marked.iter().copied().filter(|other| *other != position));
            if self.attempt(entry, &fewer)?.is_some() {
                marked = fewer;
            } else {
                culprits.push(logged.operation.clone());
            }
        }
        Ok((marked, culprits))
    }

    /// A removed member counts while a view lists it. A new one counts before its view is in the log.
    fn members(&self, vote: &PaxosState) -> Result<BTreeMap<NodeId, BTreeSet<Incarnation>>> {
        let mut found: BTreeMap<NodeId, BTreeSet<Incarnation>> = BTreeMap::new();
        let last_view = store::view_changes(self, 1)?;
        for member in store::members(self)?.iter() {
            if let Some(node) = member.peer.voter.node()
                && (!member.removed || last_view.iter().any(|change| change.replicas.contains(&node)))
            {
                found.entry(node).or_default().insert(member.peer.incarnation);
            }
        }

        let views = vote.accepted.iter().map(|(_, view)| view).chain([&vote.view]);
        for (node, seat) in views.flat_map(|view| &view.replicas) {
            found.insert(*node, BTreeSet::from([seat.incarnation]));
        }
        Ok(found)
    }
}

impl ReadKv for Replay<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.writes.get(&(table, key.to_vec())) {
            Some(written) => Ok(written.clone()),
            None => self.kv.get(table, key),
        }
    }

    fn scan(&self, table: Table, range: &KeyRange, direction: Direction, visit: Visit<'_>) -> Result<()> {
        let written = self.writes.range((table, range.from.clone())..);
        let written = written.take_while(|((of, key), _)| *of == table && range.to.as_ref().is_none_or(|to| key < to));
        let mut new = VecDeque::from_iter(written.filter_map(|((_, key), value)| Some((key, value.as_ref()?))));
        let is_forward = direction == Direction::Forward;
        if !is_forward {
            new.make_contiguous().reverse();
        }

        let mut flow = ControlFlow::Continue(());
        self.kv.scan(table, range, direction, &mut |stored_key, stored_value| {
            while flow.is_continue()
                && let Some(&(key, value)) = new.front()
                && (key.as_slice() < stored_key) == is_forward
            {
                new.pop_front();
                flow = visit(key, value)?;
            }
            if flow.is_continue() && !self.writes.contains_key(&(table, stored_key.to_vec())) {
                flow = visit(stored_key, stored_value)?;
            }
            Ok(flow)
        })?;

        while flow.is_continue()
            && let Some((key, value)) = new.pop_front()
        {
            flow = visit(key, value)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::storage::sim_disk::SimDisk;
    use lockstep_chat::table::kv::{Kv, WriteBatch};
    use lockstep_chat::table::scan;

    #[test]
    fn a_replay_reads_like_a_disk_with_its_writes() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..500 {
            let mut draw = || (Table::Store, vec![rng.u8(..8)], rng.bool().then(|| vec![rng.u8(..)]));
            let [old, new] = [8, 6].map(|count| Vec::from_iter((0..count).map(|_| draw())));
            let mut before = SimDisk::new();
            before.write(WriteBatch { writes: old }).expect("written");
            let mut after = before.duplicate();
            after.write(WriteBatch { writes: new.clone() }).expect("written");
            let writes = new.into_iter().map(|(table, key, value)| ((table, key), value)).collect();
            let replay = Replay { kv: &before, writes };

            let range = KeyRange { from: vec![rng.u8(..4)], to: rng.bool().then(|| vec![rng.u8(4..8)]) };
            assert_eq!(replay.get(Table::Store, &range.from), after.get(Table::Store, &range.from));
            for direction in [Direction::Forward, Direction::Reverse] {
                let wanted = (rng.usize(1..8), direction);
                let read = |kv: &dyn ReadKv| -> Result<Vec<Vec<u8>>> {
                    scan::take(kv, &range, wanted, |key, value| Ok([key, value].concat()))
                };
                assert_eq!(read(&replay), read(&after));
            }
        }
    }
}
