//! Checks the requests, decisions and answers of one run against S1 to S5.
//!
//! The decided log is the linearization order. The *floor* of a request is the highest index that clients knew when the
//! request reached a node.
//!
//! - A write must be logged after the floor of its first copy.
//! - A read must show the state at the index of its receipt. This index must not be below the floor (S2). For a read,
//!   events of the same channel also raise the floor (S6).
//!
//! A request begins when it reaches a node, and ends when the node answers. The client's window is wider, so the
//! checker misses nothing that a client could notice.
//!
//! Not here: the contents of each disk (`node.rs`, `observe.rs`), and liveness (`recovery.rs`).

use super::event_checker::Events;
use super::oracle::Oracle;
use super::reference::Reference;
use lockstep_chat::{
    Action, Caller, ChannelName, Found, Message, Outcome, Proof, Query, ReadMessage, ReadReplies, ReadRestrictions,
    Refusal, STARS_MAX, UserName,
};
use lockstep_protocol::feed::Event;
use lockstep_protocol::ids::{Attempt, Hash, Incarnation, Index, Peer, Timestamp, ViewNumber, Voter};
use lockstep_protocol::invariant::{
    Checked, DecidedLog, DecidedViews, Fate, Invariant, Keys, Records, Violation, cause_fits, require,
};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::machine::Timing;
use lockstep_protocol::operation::{Answer, LoggedOperation, Operation, OperationError, Receipt, ScopedKey};
use lockstep_protocol::operator::{OperatorAnswer, OperatorRequest};
use lockstep_protocol::view::View;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// One write of a client, over all the copies of its request.
#[derive(Clone, Debug, Default)]
struct Write {
    action: Option<Action>,
    /// The floor of the first copy.
    floor: Index,
    /// Copies that reached a node. `refused` counts those that were reported to have no effect.
    copies: u32,
    refused: u32,
    /// The highest known index at the time of the first answer.
    answered: Option<Index>,
    effect: Option<(Index, Outcome)>,
}

/// One copy of a request at one node. `floor` is the highest index that clients knew when the copy arrived.
#[derive(Clone, Debug)]
pub enum Asked {
    Write { operation: Operation, floor: Index },
    Read { query: Query, floor: Index },
    Operator(OperatorRequest),
}

/// The record of one run.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    pub(super) log: DecidedLog,
    pub views: DecidedViews,
    /// The expected records of view changes.
    pub(super) records: Records,
    /// The entries of all vote requests.
    pub(super) entries: BTreeMap<(ViewNumber, Attempt), Arc<Entry>>,
    keys: Keys,
    /// The highest index that an answer has shown. Every request that begins now must see it (S2).
    pub(super) floor: Index,
    pub(super) oracle: Oracle,
    /// If it is set, the oracle stays empty.
    pub(super) reference: Option<Box<Reference>>,
    pub(super) events: Events,
    writes: BTreeMap<ScopedKey, Write>,
    /// Every incarnation that a view entry listed. `removed` holds those that were removed since.
    members: BTreeSet<(Voter, Incarnation)>,
    removed: BTreeSet<(Voter, Incarnation)>,
    last_instant: Timestamp,
    /// The cluster version in the decided log. It is 0 before the first entry that raises it.
    pub(super) version: u16,
    /// How many writes were acknowledged to a client.
    pub(super) acknowledged: u64,
}

impl Checker {
    pub(super) fn with(reference: Option<Reference>) -> Self {
        Self { reference: reference.map(Box::new), ..Self::default() }
    }

    /// Records that a node acts on a view. Fails if another view has its number, or if it does not fit the view before.
    pub fn view(&mut self, view: &View, timing: &Timing) -> Checked {
        let before = self.views.get(ViewNumber(view.number.0.saturating_sub(1)));
        if let (Some(before), None) = (before, self.views.get(view.number)) {
            cause_fits(before, view, timing)?;
            // no view adds a removed data node again. A removed witness may be listed by a view that was already
            // proposed. The next view leaves it out.
            let back = view.replica_peers().find(|peer| !before.lists(peer) && self.is_removed(peer));
            require(back.is_none(), Invariant::Returned, || format!("view {} adds the removed {back:?}", view.number))?;
        }
        self.views.learnt(view)
    }

    /// Whether this incarnation was removed.
    pub fn is_removed(&self, peer: &Peer) -> bool {
        self.removed.contains(&(peer.voter.clone(), peer.incarnation))
    }

    /// Records a vote request. Fails if this attempt named another entry before.
    pub fn prepared(&mut self, view: ViewNumber, attempt: Attempt, entry: &Arc<Entry>) -> Checked {
        let first = self.entries.entry((view, attempt)).or_insert_with(|| entry.clone());
        let (first, slot) = ((first.index, first.hash), (entry.index, entry.hash));
        require(first == slot, Invariant::TwoContents, || {
            format!("attempt {attempt} of view {view} names both {first:?} and {slot:?}")
        })
    }

    /// Records and checks a commit. Returns true if the slot is new.
    pub fn decided(&mut self, slot: (ViewNumber, Attempt), index: Index, hash: Hash) -> Result<bool, Violation> {
        let (view, attempt) = slot;
        if self.log.get(index).is_some_and(|known| known.hash == hash) {
            return Ok(false);
        }
        let entry = self.entries.get(&slot).filter(|entry| entry.hash == hash && entry.index == index).cloned();
        let is_new = self.log.decide(view, index, hash)?;
        let Some(entry) = entry else {
            let what = format!("attempt {attempt} of view {view} decided slot {index} without a vote request");
            return Err(Violation::new(Invariant::TwoContents, what));
        };
        self.take(&entry)?;
        Ok(is_new)
    }

    fn take(&mut self, entry: &Entry) -> Checked {
        let mut outcomes = Vec::new().into_iter();
        if let Some(reference) = &mut self.reference {
            outcomes = reference.apply(entry)?.into_iter();
            self.events.take_from(reference)?;
        }

        match &entry.batch {
            Batch::Operations { operations, keys_at, expire_keys_before } => {
                self.keys.expire(*expire_keys_before);
                operations
                    .iter()
                    .try_for_each(|logged| self.take_operation(entry.index, *keys_at, logged, outcomes.next()))
            }
            Batch::Abort { keys, keys_at } => keys.iter().try_for_each(|(owner, _)| {
                self.keys.decided(owner, Fate { index: entry.index, at: *keys_at, effect: false })
            }),
            Batch::View(view) => {
                self.views.learnt(view)?;
                self.events.view(entry.index, view.number);
                self.members.extend(view.voters().map(|peer| (peer.voter, peer.incarnation)));
                self.records.begun(view)
            }
            Batch::Remove(voter) => {
                let disks = self.members.iter().filter(|(known, _)| known == voter);
                self.removed.extend(disks.cloned());
                Ok(())
            }
            Batch::Upgrade(version) => {
                self.version = self.version.max(*version);
                self.oracle.version = self.version;
                self.events.begin(entry.index);
                Ok(())
            }
            Batch::ViewStats(all_stats) => all_stats.iter().try_for_each(|stats| {
                let before = self.views.get(ViewNumber(stats.view.0.saturating_sub(1)));
                self.records.add_stats(stats, before)
            }),
        }
    }

    /// `outcome` is that of the reference, if the run has one.
    fn take_operation(
        &mut self,
        index: Index,
        keys_at: Timestamp,
        logged: &LoggedOperation,
        outcome: Option<Outcome>,
    ) -> Checked {
        let owner = &logged.operation.owner;
        require(logged.at > self.last_instant, Invariant::WrongAnswer, || {
            format!("R-3: slot {index} has the timestamp {}, which is not after {}", logged.at, self.last_instant)
        })?;
        self.last_instant = logged.at;
        let Some(write) = self.writes.get_mut(owner) else {
            return Err(Violation::new(
                Invariant::Unasked,
                format!("no client sent the write {owner:?} in slot {index}"),
            ));
        };
        let is_same_request =
            write.action.as_ref().is_some_and(|action| action.is_same_request(&logged.operation.action));
        require(is_same_request, Invariant::Twice, || {
            format!("key {:?} was used again for another request, and that took effect", owner.key)
        })?;
        require(write.copies > write.refused, Invariant::Resurrected, || {
            format!("every copy of the request with key {:?} was refused, and it took effect", owner.key)
        })?;
        require(index > write.floor, Invariant::Stale, || {
            format!("a write is decided in slot {index}, and slot {} was known before it began", write.floor)
        })?;
        let outcome = outcome.or_else(|| self.oracle.apply(index, logged)).ok_or_else(|| {
            Violation::new(Invariant::WrongAnswer, format!("slot {index} holds an impossible operation: {logged:?}"))
        })?;
        let Oracle { change, second_change, later, .. } = &mut self.oracle;
        for change in [change.take(), second_change.take(), later.change.take()].into_iter().flatten() {
            let event = Event { at: logged.at, user: owner.user.clone(), change };
            self.events.push(index, event);
        }
        for event in self.oracle.read_events.drain(..) {
            self.events.push(index, event);
        }
        // An operation that earlier operations made invalid has no effect, and is answered `aborted`.
        let effect = outcome != Outcome::Aborted;
        write.effect = effect.then_some((index, outcome));
        self.keys.decided(owner, Fate { index, at: keys_at, effect })
    }

    /// A copy of a write reached a node. `is_reuse`: its key stands for another request, so it must never take effect.
    pub fn write_came(&mut self, operation: &Operation, is_reuse: bool) -> Asked {
        let floor = self.floor;
        let write = self.writes.entry(operation.owner.clone()).or_default();
        if !is_reuse {
            if write.action.is_none() {
                write.action = Some(operation.action.clone());
                write.floor = floor;
            }
            write.copies += 1;
        }
        Asked::Write { operation: operation.clone(), floor }
    }

    /// A copy of a query reached a node.
    pub fn read_came(&mut self, query: &Query) -> Asked {
        let channel = match query.split().1 {
            Query::Message(ReadMessage { id }) | Query::Replies(ReadReplies { id, .. }) => self.oracle.channel_of(*id),
            Query::Members(_) => None,
            query => query.channel(),
        };
        let lacks_message = matches!(query, Query::Message(_) | Query::Replies(_)) && channel.is_none();
        let reported = if lacks_message { Index(0) } else { self.events.known(channel) };
        Asked::Read { query: query.clone(), floor: self.floor.max(reported) }
    }

    /// Checks a node's answer.
    pub fn answered(&mut self, asked: &Asked, answer: &Answer) -> Checked {
        match (asked, answer) {
            (Asked::Write { operation, .. }, Answer::Written(Outcome::Aborted, _)) => {
                self.keys.check_aborted(&operation.owner)
            }
            (Asked::Write { operation, floor }, Answer::Written(outcome, receipt)) => {
                self.written(operation, *floor, outcome, *receipt)
            }
            (Asked::Read { query, floor }, Answer::Read(found, receipt)) => self.found(query, *floor, found, *receipt),
            (Asked::Write { operation, floor }, Answer::Failed(error)) => self.write_failed(operation, *floor, error),
            (Asked::Read { .. }, Answer::Failed(_)) if self.reference.is_some() => Ok(()),
            (Asked::Read { query, floor }, Answer::Failed(error)) => {
                let anybody = Caller { user: UserName::anonymous(), proof: Proof::Claimed };
                let (caller, query) = query.split();
                self.check_refusal(caller.unwrap_or(&anybody), Some(query), *floor, error)
            }
            (Asked::Operator(OperatorRequest::Remove { voter }), Answer::Operator(OperatorAnswer::Removed)) => {
                require(self.removed.iter().any(|(known, _)| known == voter), Invariant::Lost, || {
                    format!("{voter} is reported as removed, but the decided log has no such entry")
                })
            }
            (Asked::Operator(OperatorRequest::Upgrade), Answer::Operator(OperatorAnswer::Upgraded { version })) => {
                // A later upgrade may be decided before this answer arrives.
                require(self.version >= *version, Invariant::Lost, || {
                    format!("the answer reports cluster version {version}, but the log has {}", self.version)
                })
            }
            (Asked::Operator(_), Answer::Operator(_) | Answer::Failed(_)) => Ok(()),
            (Asked::Write { .. }, Answer::Read(..) | Answer::Operator(_))
            | (Asked::Read { .. }, Answer::Written(..) | Answer::Operator(_))
            | (Asked::Operator(_), Answer::Written(..) | Answer::Read(..)) => {
                Err(Violation::new(Invariant::WrongAnswer, format!("{asked:?} is answered with {answer:?}")))
            }
        }
    }

    /// Whether an answer matches the effect of the write. The answer is only the id if the author is no longer a
    /// member, or if the message has expired.
    fn answer_matches(&self, user: &UserName, floor: Index, outcome: &Outcome, index: Index, did: &Outcome) -> bool {
        let access = &self.oracle.access;
        match did.message() {
            // A repeated request shows a later state of the message, which only the oracle follows.
            Some(Message { id, .. }) if self.reference.is_some() => {
                *outcome == Outcome::Done(*id) || outcome.message().is_some_and(|shown| shown.id == *id)
            }
            Some(message) if *outcome == Outcome::Done(message.id) => {
                access.was_hidden_since(&message.channel, user, floor) || self.oracle.has_expired(message.id)
            }
            // Another operation of the same entry may have changed the message once more.
            Some(message) if outcome == did && index >= floor => access.was_seen_since(&message.channel, user, floor),
            Some(message) => {
                let ((reported, notes), (did, _)) = (outcome.clone().split(), did.clone().split());
                // A repeated request shows the message with the text that it has by then.
                let is_like = |now: &Message| {
                    Message { text: message.text.clone(), ..now.clone() } == *message
                        && self.oracle.was_like(now, &notes, floor)
                };
                std::mem::discriminant(&reported) == std::mem::discriminant(&did)
                    && reported.message().is_some_and(is_like)
                    && access.was_seen_since(&message.channel, user, floor)
            }
            None => outcome == did || self.shows_namesake(outcome, did),
        }
    }

    /// A repeated request shows the channel that has the key by then, which is a new one if the first was erased.
    fn shows_namesake(&self, outcome: &Outcome, did: &Outcome) -> bool {
        let (Outcome::Channel { channel: shown, created }, Outcome::Channel { channel, created: did_create }) =
            (outcome, did)
        else {
            return false;
        };
        let restrictions = self.reference.as_ref().and_then(|store| store.read(ReadRestrictions { known: None })?);
        let reused_at = restrictions.and_then(|all| all.by_channel.get(&channel.name)?.reused_at);
        (&shown.name, created) == (&channel.name, did_create)
            && channel.created_at < shown.created_at
            && Some(shown.created_at) <= reused_at
    }

    fn written(&mut self, operation: &Operation, floor: Index, outcome: &Outcome, receipt: Receipt) -> Checked {
        let key = &operation.owner.key;
        let now = self.floor;
        if let Some(write) = self.writes.get_mut(&operation.owner) {
            write.answered.get_or_insert(now);
        }
        let Some(write @ Write { effect: Some((index, expected)), .. }) = self.writes.get(&operation.owner) else {
            return Err(Violation::new(
                Invariant::Lost,
                format!("key {key:?} is acknowledged, but not in the decided log"),
            ));
        };
        // A copy that comes before the first answer shares that answer.
        let floor = if Some(floor) <= write.answered { write.floor } else { floor };
        require(write.action.as_ref() == Some(&operation.action), Invariant::WrongAnswer, || {
            format!("key {key:?} is acknowledged for a request that reused it")
        })?;
        require(
            self.answer_matches(&operation.owner.user, floor, outcome, *index, expected),
            Invariant::WrongAnswer,
            || format!("key {key:?} is answered with {outcome:?}, and did {expected:?}; slot {floor} was known before"),
        )?;
        require(receipt.index >= *index && receipt.index <= self.log.last(), Invariant::WrongAnswer, || {
            format!("key {key:?} is in slot {index}, but its receipt names {}", receipt.index)
        })?;
        let replicas = self.views.get(receipt.view).map_or(0, |view| view.replicas.len());
        require(receipt.copies >= 1 && receipt.copies as usize <= replicas, Invariant::WrongAnswer, || {
            format!("key {key:?} reports {} copies, but view {} has {replicas} replicas", receipt.copies, receipt.view)
        })?;
        self.floor = self.floor.max(*index);
        self.acknowledged += 1;
        Ok(())
    }

    fn write_failed(&mut self, operation: &Operation, floor: Index, error: &OperationError) -> Checked {
        let caller = Caller { user: operation.owner.user.clone(), proof: operation.proof };
        let action = &operation.action;
        let oracle = &self.oracle;
        let justified = |is_right| require(is_right, Invariant::WrongAnswer, || format!("{action:?}: {error}"));
        match error {
            OperationError::Aborted => return self.keys.check_aborted(&operation.owner),
            OperationError::Panicked => justified(false)?,
            OperationError::KeyReused => return self.key_reused(operation),
            OperationError::OutcomeUnknown => return Ok(()),
            OperationError::NotPrimary { .. }
            | OperationError::TooFewReplicas { .. }
            | OperationError::Overloaded
            | OperationError::UpgradeUnfinished => {}
            // `Reference::accepts` has checked the rules. The refusal must still have no effect.
            _ if self.reference.is_some() => {}
            OperationError::ChannelNotFound { .. } | OperationError::MessageNotFound { .. } => match action {
                // A conversation is also refused in this way if its name is taken.
                Action::OpenConversation(open) if oracle.channel_or_removed(&open.channel).is_some() => {}
                _ => self.check_refusal(&caller, None, floor, error)?,
            },
            OperationError::Refused(refusal) => match refusal {
                Refusal::ChannelNotEmpty(channel) => justified(oracle.has_messages(channel))?,
                Refusal::ScheduledNotFound(id) => justified(oracle.later.may_be_missing(*id, floor))?,
                Refusal::Agent(refusal) => justified(oracle.explains_to_agent(refusal, &caller.user, floor))?,
                Refusal::ChangedMeanwhile => justified(oracle.later.was_changed(action))?,
                // Accounts need a proof in open clusters, too.
                Refusal::Unauthenticated
                    if matches!(action, Action::ChangeUser(_) | Action::SetAccountAttribute(_))
                        && !oracle.access.has_account(&caller.user, floor) => {}
                Refusal::Moves(refused) => justified(oracle.access.explains_moves(refused, action, floor))?,
                Refusal::MembersFixed => justified(changed_members(action).is_some_and(ChannelName::is_direct))?,
                Refusal::NotAuthor(_)
                | Refusal::MessageDeleted(_)
                | Refusal::EditedMeanwhile(_)
                | Refusal::NothingToChange(_) => justified(oracle.forbids(refusal, operation, floor))?,
                _ => self.check_refusal(&caller, None, floor, error)?,
            },
            OperationError::TooManyStars { id } => justified(oracle.starrers(*id) >= STARS_MAX)?,
        }
        self.refused(operation)
    }

    /// Records the answer that this copy took no effect.
    fn refused(&mut self, operation: &Operation) -> Checked {
        let Some(write) = self.writes.get_mut(&operation.owner) else { return Ok(()) };
        if write.action.as_ref() == Some(&operation.action) {
            write.refused += 1;
            require(write.copies > write.refused || write.effect.is_none(), Invariant::Resurrected, || {
                format!("every copy of the request with key {:?} is refused, and it took effect", operation.owner.key)
            })?;
        }
        Ok(())
    }

    fn key_reused(&self, operation: &Operation) -> Checked {
        let first = self.writes.get(&operation.owner).and_then(|write| write.action.as_ref());
        require(first.is_some_and(|first| *first != operation.action), Invariant::WrongAnswer, || {
            format!("key {:?} is refused as reused, but no other request used it", operation.owner.key)
        })
    }

    /// Checks that the refusal was right for this caller in some state since `floor`.
    fn check_refusal(&self, caller: &Caller, query: Option<&Query>, floor: Index, error: &OperationError) -> Checked {
        let access = &self.oracle.access;
        let is_seen = |channel: &ChannelName| !access.was_hidden_since(channel, &caller.user, floor);
        let is_wrong = match error {
            OperationError::ChannelNotFound { channel } => {
                self.oracle.has_channel_since(channel, floor) && is_seen(channel)
            }
            OperationError::MessageNotFound { id } => {
                self.oracle.has_message_since(*id, floor) && self.oracle.channel_of(*id).is_some_and(is_seen)
            }
            OperationError::Refused(refusal) => {
                !access.explains(refusal, caller, floor)
                    && !self.oracle.uploads.explain(refusal, &caller.user, query, floor, access)
            }
            OperationError::NotPrimary { .. }
            | OperationError::TooFewReplicas { .. }
            | OperationError::Overloaded
            | OperationError::Aborted
            | OperationError::OutcomeUnknown
            | OperationError::Panicked
            | OperationError::KeyReused
            | OperationError::TooManyStars { .. }
            | OperationError::UpgradeUnfinished => false,
        };
        require(!is_wrong, Invariant::Stale, || {
            format!("{caller:?} got the error `{error}`, which is wrong in every state since slot {floor}")
        })
    }

    fn found(&mut self, query: &Query, floor: Index, found: &Found, receipt: Receipt) -> Checked {
        require(receipt.index >= floor, Invariant::Stale, || {
            format!("a read is answered from slot {}, and slot {floor} was known before it began", receipt.index)
        })?;
        require(receipt.index <= self.log.last(), Invariant::WrongAnswer, || {
            format!("a read shows slot {}, and {} is the last decided one", receipt.index, self.log.last())
        })?;
        let expected = match &self.reference {
            Some(reference) => reference.query(query, receipt.index)?,
            None => self.oracle.query(query, receipt.index),
        };
        require(expected.as_ref() == Ok(found), Invariant::WrongAnswer, || {
            format!("{query:?} found {found:?} in slot {}, and should have found {expected:?}", receipt.index)
        })?;
        self.floor = self.floor.max(receipt.index);
        Ok(())
    }
}

/// The conversation whose members the action changes.
fn changed_members(action: &Action) -> Option<&ChannelName> {
    match action {
        Action::AddMember(add) => Some(&add.channel),
        Action::AddMemberAsOperator(add) => Some(&add.channel),
        Action::RemoveMember(remove) => Some(&remove.channel),
        _ => None,
    }
}
