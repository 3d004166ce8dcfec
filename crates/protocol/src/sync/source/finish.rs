//! The end of a join: under the lock, the source checks that no entry is missing, and asks for the view.

use super::{Adding, Fetch, LOCK_VOTE_TIMEOUTS, Lock, LogRange, Source};
use crate::ids::{Hash, Index, Now, Peer, SessionId, ViewNumber};
use crate::lock::LockOwner;
use crate::machine::{Effects, Note};
use crate::message::SyncRefusal;

impl Source {
    pub fn on_granted(&mut self, now: Now, owner: LockOwner, out: &mut Effects) {
        if self.adding.as_ref().is_some_and(|adding| adding.owner == owner) {
            return; // A repeated grant.
        }
        let session = self.session.as_mut().filter(|session| session.owner() == owner);
        match (session, self.serving) {
            (Some(session), Some(view)) if session.is_waiting() => {
                let until = now.elapsed.plus(self.setup.timing.vote_timeout_ms * LOCK_VOTE_TIMEOUTS);
                session.lock = Lock::Held { view, since: now.elapsed, until };
                session.ask(Fetch::Entries(session.after), self.setup.limits.chunk_bytes, out);
            }
            (Some(session), _) if session.holds(self.serving) => {} // A repeated grant.
            (Some(_) | None, _) => out.notify(Note::Release { owner }), // The lock is no longer wanted.
        }
    }

    /// After the lock was released or the view has changed, `EndSync` counts only as a request for further entries.
    pub fn on_end(&mut self, now: Now, from: &Peer, id: SessionId, (index, hash): (Index, Hash), out: &mut Effects) {
        let serving = self.serving;
        let is_adding = self.adding.is_some();
        let bytes_max = self.setup.limits.chunk_bytes;
        let Some(session) = self.heard(now, from, id, out) else { return };
        (session.after, session.takes_entries) = (index, true);
        session.has_backlog = false;
        if is_adding || session.is_waiting() {
            return;
        }
        let fetch = if session.holds(serving) { Fetch::End(index, hash) } else { Fetch::Entries(index) };
        if session.fetch.as_ref() != Some(&fetch) {
            session.ask(fetch, bytes_max, out);
        }
    }

    /// checks the joiner's last entry against the log, which was read under the lock.
    pub(super) fn on_end_read(&mut self, now: Now, hash: Hash, read: LogRange, out: &mut Effects) {
        let Some(session) = &mut self.session else { return };
        if read.hash.is_some_and(|ours| ours != hash) {
            return self.abort_session("its history has diverged", Some(SyncRefusal::NoSession), out);
        }
        let is_whole = read.hash == Some(hash) && read.entries.is_empty() && read.applied == read.after;
        let Some(view) = self.serving.filter(|view| is_whole && session.holds(Some(*view))) else {
            return self.on_round(now, read, out);
        };
        let nudge_at = now.elapsed.plus(self.setup.timing.sync_timeout_ms);
        let (owner, peer) = (session.owner(), session.peer.clone());
        let locked_at = session.locked_at().unwrap_or(now.elapsed);
        assert!(self.adding.is_none(), "one replica joins at a time (R-22)");
        self.adding = Some(Adding { view, peer: peer.clone(), owner, nudge_at });
        out.notify(Note::AddReplica { view, peer, locked_at });
    }

    pub fn on_add_failed(&mut self, now: Now, view: ViewNumber, peer: &Peer, out: &mut Effects) {
        let Some(adding) = self.adding.take_if(|adding| adding.view == view && adding.peer == *peer) else { return };
        out.notify(Note::Release { owner: adding.owner });
        if let Some(session) = self.session.as_mut().filter(|session| session.owner() == adding.owner) {
            session.lock = Lock::Free { retry_at: now.elapsed.plus(self.setup.timing.lock_timeout_ms) };
        }
    }
}
