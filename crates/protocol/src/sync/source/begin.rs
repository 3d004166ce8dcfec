//! The start of a session: the source compares histories, pins a snapshot if needed, and sends `SyncOk`.

use super::{Lock, LogRange, Phase, Progress, Session, Source, WRITE_TIMEOUTS};
use crate::change::Reason;
use crate::ids::{Hash, Index, Now, Peer, SessionId, ViewNumber};
use crate::machine::{Effects, Note};
use crate::message::{PeerMessage, SyncFrom, SyncRefusal};
use crate::storage::StorageRequest;
use crate::sync::SNAPSHOT_REQUEST_HASH;

impl Source {
    fn refusal(&self, now: Now, from: &Peer) -> Option<SyncRefusal> {
        let Some(view) = self.view.as_ref().filter(|view| self.serving == Some(view.number)) else {
            return Some(SyncRefusal::NotPrimary);
        };
        if view.seat(&from.voter).is_some() {
            return Some(SyncRefusal::Listed);
        }
        let blocks = |session: &Session| session.peer.voter != from.voter && !self.gives_way(now, session, from);
        let others = self.session.as_ref().is_some_and(blocks);
        // While an `AddReplica` is open, the node may be in the next view, so it must not drop anything.
        (others || self.adding.is_some()).then_some(SyncRefusal::Busy)
    }

    pub fn on_begin(&mut self, now: Now, from: Peer, nonce: u64, commit: (Index, Hash), out: &mut Effects) {
        if from.voter.node().is_none() {
            return; // A witness has nothing to catch up with.
        }
        if self.on_begin_again(now, &from, nonce, out) {
            return;
        }
        if let Some(reason) = self.refusal(now, &from) {
            return out.send(&from.address, PeerMessage::SyncRefused { session: None, reason });
        }
        if self.members.is_removed(&from) {
            return out.send(&from.address, PeerMessage::Removed { incarnation: from.incarnation });
        }
        if self.session.as_ref().is_some_and(|session| session.peer.voter != from.voter) {
            self.abort_session("it only follows the log, and another node asks", Some(SyncRefusal::Busy), out);
        }
        self.abort_session("it begins again", None, out);
        let id = SessionId(self.rng.u64(1..));
        let from_scratch = commit.1 == SNAPSHOT_REQUEST_HASH;
        out.storage(if from_scratch {
            StorageRequest::Pin { session: id }
        } else {
            StorageRequest::ReadLog { session: id, after: commit.0, bytes_max: 1 }
        });
        assert!(self.session.is_none(), "a new session begins after the earlier one has ended (R-18)");
        self.session = Some(Session {
            id,
            peer: from,
            nonce,
            phase: if from_scratch { Phase::Pinning } else { Phase::Comparing { commit } },
            has_sync_ok: false,
            heard_at: now.elapsed,
            requested_at: now.elapsed,
            fetch: None,
            unanswered: 0,
            lock: Lock::Free { retry_at: now.elapsed },
            acquisition: 0,
            after: Index(0),
            takes_entries: false,
            last_chunk: None,
            sent: None,
            repeats: 0,
            slow_rounds: 0,
            is_following: false,
            has_backlog: false,
            left_min: None,
            stalled_rounds: 0,
            counted: None,
            progress: Progress { began_at: now.elapsed, announced_at: now.elapsed, ..Progress::default() },
        });
    }

    /// Handles a repeated `BeginSync`, which is a retry or a keep-alive. Returns false for any other `BeginSync`.
    fn on_begin_again(&mut self, now: Now, from: &Peer, nonce: u64, out: &mut Effects) -> bool {
        let serving = self.serving;
        let Some(session) = self.session.as_mut().filter(|s| s.peer == *from && s.nonce == nonce) else { return false };
        if now.elapsed.since(session.requested_at) < WRITE_TIMEOUTS * self.setup.timing.sync_timeout_ms {
            session.heard_at = now.elapsed;
        }
        if let (Phase::Open(start), false, Some(view)) = (session.phase, session.has_sync_ok, serving) {
            let session = session.id;
            out.send(&from.address, PeerMessage::SyncOk { nonce, view, session, from: start });
        }
        true
    }

    pub(super) fn on_compared(&mut self, commit: (Index, Hash), read: &LogRange, out: &mut Effects) {
        let Some(session) = &mut self.session else { return };
        // A log that no longer reaches back to the joiner's entry has no hash, and shows nothing.
        let can_notify = read.hash.is_some() || read.applied < commit.0;

        if read.hash == Some(commit.1) {
            session.after = commit.0;
            self.ask_accepted(SyncFrom::Log(commit.0), out);
        } else if can_notify {
            self.abort_session("its history has diverged", Some(SyncRefusal::Diverged(commit.0)), out);
        } else {
            session.phase = Phase::Pinning;
            out.storage(StorageRequest::Pin { session: session.id });
        }
    }

    pub fn on_pinned(&mut self, id: SessionId, start: SyncFrom, bytes: u64, out: &mut Effects) {
        let pinning = self.session.as_mut().filter(|session| session.id == id && session.phase == Phase::Pinning);
        if let Some(session) = pinning {
            session.progress.bytes_total = bytes;
            self.ask_accepted(start, out);
        }
    }

    fn ask_accepted(&mut self, start: SyncFrom, out: &mut Effects) {
        let (Some(session), Some(view)) = (&mut self.session, self.serving) else { return };
        assert!(!session.is_open(), "the start of a session is fixed once `SyncOk` is sent (R-18)");
        session.phase = Phase::AskingAccepted(start);
        out.notify(Note::AskAccepted { view, session: session.id });
    }

    pub fn on_has_accepted(&mut self, now: Now, view: ViewNumber, id: SessionId, accepted: bool, out: &mut Effects) {
        let serving = self.serving == Some(view);
        let Some(session) = self.session.as_mut().filter(|session| serving && session.id == id) else { return };
        let Phase::AskingAccepted(start) = session.phase else { return };
        if accepted {
            let reasons = vec![Reason::Unfinished { voter: self.setup.me.voter.clone() }];
            self.abort_session("the next view is half decided", Some(SyncRefusal::NotPrimary), out);
            out.notify(Note::ChangeView { view, reasons });
            return;
        }
        assert!(self.adding.is_none(), "a joiner drops no data that a proposed view relies on (R-18)");
        session.phase = Phase::Open(start);
        session.heard_at = now.elapsed;
        let begins = match start {
            SyncFrom::Log(index) => format!("it needs the entries after {index}"),
            SyncFrom::Snapshot { index, .. } => {
                format!("it needs a snapshot, at entry {index}, about {} bytes", session.progress.bytes_total)
            }
        };
        out.log(format!("{} at {} joins: {begins}", session.peer.voter, session.peer.address));
        out.send(&session.peer.address, PeerMessage::SyncOk { nonce: session.nonce, view, session: id, from: start });
    }
}
