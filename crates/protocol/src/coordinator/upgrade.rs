//! Raising the cluster version: the primary's side.
//!
//! The version is an entry of the log, committed like any other. A process that does not know the new version could not
//! read that entry. So the primary first checks that all of them do.
//!
//! Not here: what the version allows (`version.rs`), and how processes report their versions (`crates/peer/src`).

use super::{Coordinator, Phase};
use crate::ids::{Now, RequestId};
use crate::log::Batch;
use crate::machine::{Effects, Note};
use crate::operation::{Answer, OperationError};
use crate::operator::{OperatorAnswer, OperatorRefusal};
use crate::version::{FIRST, KnownVersions, NEWEST, OLDEST_SERVED};
use std::collections::BTreeMap;

#[derive(Clone, Debug)]
pub(super) struct Upgrade {
    /// The cluster version in the store.
    pub version: u16,
    /// The version that is to be logged, or is in flight.
    pub wanted: Option<u16>,
    /// If this node founds a cluster, it raises the version to `NEWEST` before it serves.
    pub founding: bool,
    waiting: Vec<RequestId>,
}

impl Default for Upgrade {
    fn default() -> Self {
        Self { version: FIRST, wanted: None, founding: false, waiting: Vec::new() }
    }
}

impl Upgrade {
    /// This node leads no more. It does not know what becomes of the entry, so its callers ask the next primary.
    pub fn give_up(&mut self, out: &mut Effects) {
        self.wanted = None;
        out.answer_all(self.waiting.drain(..), &Answer::Failed(OperationError::OutcomeUnknown))
    }

    /// The version is committed on every replica.
    pub fn done(&mut self, version: u16, out: &mut Effects) {
        self.wanted = None;
        self.version = self.version.max(version);
        let answer = Answer::Operator(OperatorAnswer::Upgraded { version });
        out.answer_all(self.waiting.drain(..), &answer)
    }
}

impl Coordinator {
    /// The processes that do not know version `NEWEST`, each with its own version. `None` means not heard from
    /// recently.
    pub(super) fn behind(&self, versions: &KnownVersions) -> BTreeMap<String, Option<u16>> {
        let members =
            self.leaving.members.iter().filter(|member| !member.removed).map(|member| member.peer.voter.clone());
        let listed = self.view.iter().flat_map(|view| view.voters()).map(|peer| peer.voter);
        let voters = members.chain(listed).filter(|voter| *voter != self.me.voter).map(|voter| voter.process_name());
        let voters = voters.map(|name| (name.clone(), versions.get(&name).copied()));
        let others = versions.iter().map(|(name, known)| (name.clone(), Some(*known)));
        voters.chain(others).filter(|(_, known)| known.is_none_or(|known| known < NEWEST)).collect()
    }

    /// Raises the version, or says why not.
    pub(super) fn on_upgrade(&mut self, now: Now, request: RequestId, versions: &KnownVersions, out: &mut Effects) {
        if self.phase != Phase::Serving {
            return out.answer(request, Answer::Failed(self.not_primary()));
        }
        let behind = self.behind(versions);
        let known = match self.upgrade.version {
            version if version >= NEWEST => Some(OperatorAnswer::Upgraded { version }),
            _ if behind.is_empty() => None,
            _ => Some(OperatorAnswer::Refused(OperatorRefusal::Behind { needed: NEWEST, processes: behind })),
        };
        if let Some(answer) = known {
            return out.notify(Note::AnswerWhenConfirmed { request, answer: Answer::Operator(answer) });
        }
        self.upgrade.wanted = Some(NEWEST);
        self.upgrade.waiting.push(request);
        self.advance(now, out);
    }

    /// waits for no absent member, because each node refuses the programs that do not know this version.
    pub(super) fn on_raise(&mut self, now: Now, out: &mut Effects) {
        if self.phase == Phase::Serving && self.upgrade.version < OLDEST_SERVED && self.upgrade.wanted.is_none() {
            self.upgrade.wanted = Some(OLDEST_SERVED);
            self.advance(now, out);
        }
    }

    /// Sends the entry, once its lock is held.
    pub(super) fn form_upgrade(&mut self, now: Now, version: u16, out: &mut Effects) {
        assert!(self.committing.is_empty(), "an upgrade waits until all earlier entries are acknowledged (R-27)");
        if self.upgrade.version >= version {
            // An entry from an earlier view has already raised the version.
            self.upgrade.done(self.upgrade.version, out);
            return self.advance(now, out);
        }
        self.lock_then_log(now, Batch::Upgrade(version), out)
    }
}
