//! Keeps a replica that started from an older disk from overruling the intact ones.
//!
//! A log is *verified* once this process has voted for an entry that a serving primary then commits. Before that, the
//! process leads only a view that it has proposed itself, after it saw the other replicas' logs. A replica that lacks a
//! committed entry is *behind*, and does not lead at all. One that only lacks entries in doubt adopts them.
//!
//! The log is judged here and not in the campaign, because the old primary may still commit entries during a campaign.
//!
//! Not here: collecting the reports (`campaign/rollback.rs`).

use super::Replica;
use super::slots::Slot;
use crate::change::Reason;
use crate::ids::{Attempt, Hash, Index, Now, Peer, ViewNumber};
use crate::log::Entry;
use crate::log_report::{CommitPoint, LogReport, SlotInDoubt};
use crate::machine::{Effects, Note};
use crate::message::PeerMessage;
use crate::storage::Recovered;
use crate::view::View;
use lockstep_chat::Feature;
use std::sync::Arc;

pub(super) const WAITS_WHILE_BEHIND: &str = "a primary with newer data, because this node has started from an older \
    disk. If the view has no other replica, run `lockstep recover` on the node with the highest last entry";

/// This process's knowledge of whether its log is complete. None of it is durable, because a disk may be old.
#[derive(Clone, Debug)]
pub(super) struct Completeness {
    is_verified: bool,
    /// The next view that this process has last proposed.
    pub proposed: Option<View>,
    /// The latest committed entry of another replica that this log did not hold.
    missing: CommitPoint,
    /// The other replicas' entries in doubt, each with the view and attempt of a vote. Empty once the log is verified.
    reported: Vec<((ViewNumber, Attempt), Arc<Entry>)>,
}

impl Completeness {
    /// A node without a view has never voted, so it cannot have forgotten an entry.
    pub fn new(recovered: &Recovered) -> Self {
        let is_verified = recovered.vote.is_none();
        Self { is_verified, proposed: None, missing: CommitPoint::default(), reported: Vec::new() }
    }

    /// Enters a new view, and returns whether this process may lead it. A process that skips a view may have been
    /// verified in another history.
    pub fn enter_view(&mut self, view: &View, previous: ViewNumber) -> bool {
        self.is_verified &= view.number == previous.next();
        self.proposed.take().as_ref() == Some(view) || self.is_verified
    }
}

impl Replica {
    pub(super) fn log_report(&self, with_entries: bool) -> LogReport {
        let in_doubt = self.slots.tail.iter().map(|slot| SlotInDoubt {
            index: slot.entry.index,
            hash: slot.entry.hash,
            stamp: slot.stamp,
            entry: with_entries.then(|| slot.entry.clone()),
        });
        let is_verified = self.completeness.is_verified && !self.is_behind();
        LogReport { committed: self.slots.commit_point(), in_doubt: in_doubt.collect(), is_verified }
    }

    pub(super) fn is_behind(&self) -> bool {
        self.slots.lacks(&self.completeness.missing)
    }

    /// These slots have just been committed. A primary commits its view entry after all entries of earlier views.
    pub(super) fn verify_log(&mut self, committed: &[Slot]) {
        let view = self.view_number();
        if self.slots.served_in == view && committed.iter().any(|slot| !slot.is_recovered && slot.stamp.0 == view) {
            self.completeness.is_verified = true;
            self.completeness.reported.clear();
        }
    }

    pub(super) fn on_log_reported(&mut self, now: Now, log: LogReport, out: &mut Effects) {
        // This also keeps a stale entry of a third replica from being adopted in a committed slot.
        self.on_commit(now, log.committed.index, log.committed.hash, out);
        self.note_commit_elsewhere(log.committed, out);
        if self.completeness.is_verified {
            return;
        }

        // This node could not have voted for an entry whose files it never had, so that entry is not committed.
        let is_adoptable = |entry: &Arc<Entry>| entry.is_intact() && entry.has_files_at(self.me.incarnation);
        for SlotInDoubt { hash, stamp, entry, .. } in log.in_doubt {
            let own = self.slots.tail.iter().map(|slot| &slot.entry).find(|own| own.hash == hash);
            if let Some(entry) = own.cloned().or(entry.filter(is_adoptable))
                && !self.completeness.reported.iter().any(|(known, _)| *known == stamp)
            {
                self.completeness.reported.push((stamp, entry));
            }
        }
    }

    /// Only a replica can become a candidate, so no other node needs to know.
    pub(super) fn send_commit_point(&self, to: &Peer, out: &mut Effects) {
        if self.view.as_ref().is_some_and(|view| view.lists_replica(to)) && Feature::LogReports.is_in(self.version) {
            let (view, committed) = (self.view_number(), self.slots.commit_point());
            out.send(&to.address, PeerMessage::CommittedIs { view, committed });
        }
    }

    /// A later view may have left this node out, and then it lacks entries as a matter of course. After a recovery or a
    /// restore, the operator has chosen this node's data.
    pub(super) fn on_committed_is(&mut self, theirs: ViewNumber, committed: CommitPoint, out: &mut Effects) {
        let is_chosen = |reason: &Reason| matches!(reason, Reason::Recovered { .. } | Reason::Restored { .. });
        if self.view.as_ref().is_some_and(|view| theirs <= view.number && !view.cause.reasons.iter().any(is_chosen)) {
            self.note_commit_elsewhere(committed, out);
        }
    }

    pub(super) fn note_commit_elsewhere(&mut self, committed: CommitPoint, out: &mut Effects) {
        let Some(view) = self.view.as_ref().filter(|view| view.lists_replica(&self.me)) else { return };
        if !self.slots.lacks(&committed) {
            return;
        }

        if !self.is_behind() {
            out.log(format!(
                "this node lacks the committed entry {}, so it has probably started from an older copy of its disk. It \
                 will not lead, and copies the missing data when it rejoins (R-37)",
                committed.index
            ));
        }
        if self.completeness.missing.is_before(&committed) {
            self.completeness.missing = committed;
        }
        out.notify(Note::Behind { view: view.number });
    }

    /// The entries that this node commits again as primary. In each slot, the vote with the highest view and
    /// attempt wins, so an abort beats the batch that it replaced.
    pub(super) fn entries_to_inherit(&self) -> Vec<Arc<Entry>> {
        let own = self.slots.tail.iter().map(|slot| (slot.stamp, &slot.entry));
        let votes = own.chain(self.completeness.reported.iter().map(|(stamp, entry)| (*stamp, entry)));
        let after = |(index, hash): (Index, Hash)| {
            let following = votes.clone().filter(|(_, entry)| entry.index == index.next() && entry.prev_hash == hash);
            following.max_by_key(|(stamp, _)| *stamp).map(|(_, entry)| entry.clone())
        };
        std::iter::successors(after(self.slots.committed), |entry| after((entry.index, entry.hash))).collect()
    }
}
