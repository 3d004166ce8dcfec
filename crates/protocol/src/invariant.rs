//! The invariants of every run: S1 to S6 (section 1), and the properties behind them.
//!
//! An observer reports to these types, in order of time, what was prepared, decided, applied, begun and answered. The
//! first report that breaks an invariant returns a [`Violation`]. A real node does not use this code.
//!
//! Not here: the observer, and the expected results of reads (`lockstep_sim`).
//!
//! Source: Herlihy and Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990. The decided log
//! is the linearization order, so a check only compares log indexes.

mod records;

pub use records::{Records, cause_fits};

use crate::ids::{Hash, Index, Timestamp, ViewNumber};
use crate::operation::ScopedKey;
use crate::view::View;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// The invariant that was violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Invariant {
    /// S1: a confirmed write or a decided entry was lost.
    Lost,
    /// S2: a read, or the order of writes, contradicts real time.
    Stale,
    /// S2: an answer does not match the decided log, or a logged operation or timestamp is impossible.
    WrongAnswer,
    /// S3: an idempotency key took effect twice.
    Twice,
    /// S4: an aborted or refused operation took effect.
    Resurrected,
    /// S5: two replicas applied different entries at one index, or their stores differ.
    Diverged,
    /// S6: a client missed an event, got one twice, or got one that never happened.
    Missed,
    /// S9: an alert, a step or a ring was lost, or a step fired twice or after an acknowledgement.
    Escalation,
    /// Section 2: two decided views of one number differ.
    TwoViews,
    /// Section 4: one `(view, attempt)` names two entries.
    TwoContents,
    /// Section 2: a replica of the view lacks a committed entry, or a voter votes or confirms against R-14.
    Lacks,
    /// Section 12: the record of a view change is missing or wrong.
    BadRecord,
    /// slowness has left a single replica.
    OneCopy,
    /// a removed node is back.
    Returned,
    /// a node voted, promised, accepted or acted on a view before that state was durable.
    NotDurable,
    /// A request was answered twice, or an answer or a logged write has no request.
    Unasked,
    /// A node halted or could not read its disk, although all faults were within the fault model.
    Stopped,
    /// A corrupted byte on a disk was not detected.
    Unnoticed,
    /// A healthy cluster did not serve, list its nodes or become idle in time, or a node is in an endless loop.
    Liveness,
}

impl Invariant {
    /// A short name, for tables.
    pub fn name(self) -> &'static str {
        match self {
            Self::Lost => "S1 lost",
            Self::Stale => "S2 stale",
            Self::WrongAnswer => "S2 wrong answer",
            Self::Twice => "S3 twice",
            Self::Resurrected => "S4 resurrected",
            Self::Diverged => "S5 diverged",
            Self::Missed => "S6 missed",
            Self::Escalation => "S9 escalation",
            Self::TwoViews => "two views",
            Self::TwoContents => "two contents",
            Self::Lacks => "lacks a committed entry",
            Self::BadRecord => "bad view record",
            Self::OneCopy => "one copy by slowness",
            Self::Returned => "returned",
            Self::NotDurable => "not durable",
            Self::Unasked => "unasked answer",
            Self::Stopped => "stopped",
            Self::Unnoticed => "unnoticed",
            Self::Liveness => "liveness",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}: {what}", rule.name())]
pub struct Violation {
    pub rule: Invariant,
    /// A description for people.
    pub what: String,
}

impl Violation {
    pub fn new(rule: Invariant, what: impl Into<String>) -> Self {
        Self { rule, what: what.into() }
    }
}

pub type Checked = Result<(), Violation>;

/// Reports a violation of `rule` unless `holds`.
pub fn require(holds: bool, rule: Invariant, what: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(Violation::new(rule, what())) }
}

/// A decided slot. It never changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decided {
    /// The chain hash at this slot.
    pub hash: Hash,
    /// The first view in which it was decided.
    pub view: ViewNumber,
}

/// The one log that all replicas apply (S5).
#[derive(Clone, Debug, Default)]
pub struct DecidedLog(Vec<Decided>);

impl DecidedLog {
    /// The last decided index, or 0.
    pub fn last(&self) -> Index {
        Index(self.0.len() as u64)
    }

    pub fn get(&self, index: Index) -> Option<Decided> {
        usize::try_from(index.0).ok().and_then(|offset| self.0.get(offset.checked_sub(1)?)).copied()
    }

    /// Records a decision, and returns true if the slot is new. A later view may decide the same entry again.
    ///
    /// Fails if the slot was decided with another hash (S5), or if an earlier slot is undecided.
    pub fn decide(&mut self, view: ViewNumber, index: Index, hash: Hash) -> Result<bool, Violation> {
        if let Some(known) = self.get(index) {
            require(known.hash == hash, Invariant::Diverged, || {
                format!("view {} decided slot {index} as {}, and view {view} as {hash}", known.view, known.hash)
            })?;
            return Ok(false);
        }
        require(index == self.last().next(), Invariant::Lacks, || {
            format!("view {view} decided slot {index}, and the last decided one is {}", self.last())
        })?;
        self.0.push(Decided { hash, view });
        Ok(true)
    }

    /// S5: checks that a replica applied the decided entry.
    pub fn applied(&self, who: &dyn fmt::Display, index: Index, hash: Hash) -> Checked {
        match self.get(index) {
            Some(known) => require(known.hash == hash, Invariant::Diverged, || {
                format!("{who} applied {hash} in slot {index}, where {} was decided in view {}", known.hash, known.view)
            }),
            None => {
                Err(Violation::new(Invariant::Diverged, format!("{who} applied slot {index}, which is not decided")))
            }
        }
    }

    /// Among the last `LOOK_BACK` slots, the first one that was decided before `view` and that a log lacks.
    pub fn lacking(&self, view: ViewNumber, mut holds: impl FnMut(Index, Hash) -> bool) -> Option<Index> {
        let newest = self.0.iter().enumerate().rev().take(LOOK_BACK);
        let slots = newest.map(|(offset, slot)| (Index(offset as u64 + 1), slot));
        slots.filter(|(index, slot)| slot.view < view && !holds(*index, slot.hash)).map(|(index, _)| index).last()
    }
}

/// How many of the last slots `lacking` compares. The hash of a slot also covers all older slots.
const LOOK_BACK: usize = 64;

#[derive(Clone, Debug, Default)]
pub struct DecidedViews(BTreeMap<ViewNumber, View>);

impl DecidedViews {
    /// Records that a node acts on this view. Fails if a different view has the same number.
    pub fn learnt(&mut self, view: &View) -> Checked {
        let known = self.0.entry(view.number).or_insert_with(|| view.clone());
        require(known == view, Invariant::TwoViews, || format!("view {} is both {known:?} and {view:?}", view.number))
    }

    pub fn get(&self, number: ViewNumber) -> Option<&View> {
        self.0.get(&number)
    }

    /// The latest view that a node acted on.
    pub fn last(&self) -> Option<&View> {
        self.0.last_key_value().map(|(_, view)| view)
    }
}

/// The result of an idempotency key in the decided log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fate {
    pub index: Index,
    /// The time on the clock by which keys expire.
    pub at: Timestamp,
    /// False if the operation was aborted.
    pub effect: bool,
}

/// S3 and S4: the result of each key in the decided log.
#[derive(Clone, Debug, Default)]
pub struct Keys {
    fates: BTreeMap<ScopedKey, Fate>,
    /// All keys that were ever aborted. Such a key may expire and take effect before its first answer arrives.
    aborted: BTreeSet<ScopedKey>,
    expired_before: Timestamp,
}

impl Keys {
    /// Records that stores may drop the keys that are older than `before`.
    pub fn expire(&mut self, before: Timestamp) {
        self.expired_before = self.expired_before.max(before);
    }

    /// Records a key of a decided entry. Fails if the key has not expired, and already took effect (S3) or was aborted
    /// (S4).
    pub fn decided(&mut self, owner: &ScopedKey, fate: Fate) -> Checked {
        if let Some(first) = self.fates.get(owner).filter(|first| first.at >= self.expired_before) {
            let rule = if first.effect && fate.effect { Invariant::Twice } else { Invariant::Resurrected };
            return Err(Violation::new(rule, format!("key {:?} is decided as {first:?}, then as {fate:?}", owner.key)));
        }
        if !fate.effect {
            self.aborted.insert(owner.clone());
        }
        self.fates.insert(owner.clone(), fate);
        Ok(())
    }

    /// S4: checks the answer `aborted` against the decided log.
    pub fn check_aborted(&self, owner: &ScopedKey) -> Checked {
        let fate = self.fates.get(owner);
        require(self.aborted.contains(owner), Invariant::Resurrected, || {
            format!("key {:?} was answered with `aborted`, but its result in the log is {fate:?}", owner.key)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hash(n: u8) -> Hash {
        Hash([n; 32])
    }

    fn rule<T>(result: Result<T, Violation>) -> Option<Invariant> {
        result.err().map(|violation| violation.rule)
    }

    fn log() -> DecidedLog {
        let mut log = DecidedLog::default();
        for n in 1..=3 {
            assert_eq!(log.decide(ViewNumber(u64::from(n)), Index(n.into()), hash(n)), Ok(true));
        }
        log
    }

    #[test]
    fn s5_a_slot_is_decided_once_and_applied_as_decided() {
        let mut log = log();
        assert_eq!(log.decide(ViewNumber(9), Index(2), hash(2)), Ok(false));
        assert_eq!(rule(log.decide(ViewNumber(9), Index(2), hash(8))), Some(Invariant::Diverged));
        assert_eq!(rule(log.decide(ViewNumber(9), Index(5), hash(5))), Some(Invariant::Lacks));
        assert_eq!(log.applied(&"node 1", Index(3), hash(3)), Ok(()));
        assert_eq!(rule(log.applied(&"node 1", Index(3), hash(2))), Some(Invariant::Diverged));
        assert_eq!(rule(log.applied(&"node 1", Index(4), hash(4))), Some(Invariant::Diverged));
    }

    #[test]
    fn s1_a_log_lacks_the_first_slot_decided_before_its_view() {
        let log = log();
        assert_eq!(log.lacking(ViewNumber(9), |_, _| true), None);
        assert_eq!(log.lacking(ViewNumber(9), |index, _| index < Index(2)), Some(Index(2)));
        assert_eq!(log.lacking(ViewNumber(2), |index, _| index < Index(2)), None);
        assert_eq!(log.lacking(ViewNumber(9), |_, there| there != hash(1)), Some(Index(1)));
    }

    #[test]
    fn s3_and_s4_a_key_has_one_fate_until_it_expires() {
        let owner = ScopedKey::new("ada", "k").expect("valid");
        let fate = |effect, at| Fate { index: Index(1), at: Timestamp(at), effect };
        for (first, second, broken) in [
            (true, true, Invariant::Twice),
            (false, true, Invariant::Resurrected),
            (true, false, Invariant::Resurrected),
        ] {
            let mut keys = Keys::default();
            assert_eq!(keys.decided(&owner, fate(first, 5)), Ok(()));
            assert_eq!(rule(keys.decided(&owner, fate(second, 7))), Some(broken));
            keys.expire(Timestamp(6));
            assert_eq!(keys.decided(&owner, fate(second, 7)), Ok(()));
        }
    }

    #[test]
    fn s4_the_answer_aborted_needs_an_abort_in_the_log() {
        let owner = ScopedKey::new("ada", "k").expect("valid");
        let mut keys = Keys::default();
        assert_eq!(rule(keys.check_aborted(&owner)), Some(Invariant::Resurrected));
        let fate = Fate { index: Index(1), at: Timestamp(5), effect: true };
        assert_eq!(keys.decided(&owner, fate), Ok(()));
        assert_eq!(rule(keys.check_aborted(&owner)), Some(Invariant::Resurrected));
    }

    #[test]
    fn s4_expiry_excuses_the_answer_aborted_only_for_a_key_that_was_aborted() {
        let owner = ScopedKey::new("ada", "k").expect("valid");
        let fate = |effect, at| Fate { index: Index(1), at: Timestamp(at), effect };
        for (first, broken) in [(false, None), (true, Some(Invariant::Resurrected))] {
            let mut keys = Keys::default();
            assert_eq!(keys.decided(&owner, fate(first, 5)), Ok(()));
            keys.expire(Timestamp(6));
            assert_eq!(keys.decided(&owner, fate(true, 7)), Ok(()));
            assert_eq!(rule(keys.check_aborted(&owner)), broken);
        }
    }
}
