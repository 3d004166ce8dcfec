//! The logic of `lockstep verify`, which checks that all replicas hold the same data (S5).
//!
//! - All replicas are compared at one index ([`Target`]). Each takes a snapshot after that entry, and reads it
//!   completely ([`Scan`]). An idle cluster uses its last index. Under load the index lies ahead, in proportion to the
//!   recent writes.
//! - Equal hashes mean equal histories. So a replica differs either in its history, or only in its store.
//! - The most common contents are the reference. In a tie, the primary's contents win, because clients see them.
//! - If histories differ, a binary search over both logs finds the first differing entry ([`Bisect`]).
//!
//! Not here: reading (`storage/scan.rs`), and repair. The comparison changes nothing.

use crate::ids::{Hash, Index, NodeId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A node's answer to the request for a snapshot at an index. `lockstep backup` uses it, too.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FreezeAnswer {
    /// The snapshot is kept until it is scanned, evicted by newer ones, or unused for a minute. `index` is its last
    /// entry, which may differ from the request if entries did not arrive in time. `ticket` names the snapshot in later
    /// requests, and is unrelated to locks.
    Frozen { ticket: u64, index: Index },
    /// Too late: the node had already applied more entries, up to `index`.
    Passed { index: Index },
    /// The node has no complete store: it is a witness, or installs a snapshot. Also sent if the node failed to freeze.
    NoStore,
}

/// The result of reading all data of one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scan {
    /// The last entry that was applied.
    pub index: Index,
    /// The log's hash at `index`.
    pub hash: Hash,
    /// The hash of all key-value pairs of the store.
    pub digest: Hash,
    pub pairs: u64,
    /// The total size of the store's keys and values.
    pub bytes: u64,
    /// The log begins here; every record from here on is intact and follows the one before it.
    pub log_first: Index,
    /// The log ends here; right before `log_first` when it is empty.
    pub log_end: Index,
    /// The digest of the users' data ([`crate::storage::scan::Content`]). It is sent after the other fields, in
    /// `ScanAnswer::with_content`.
    #[serde(skip)]
    pub content: Option<Hash>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ScanAnswer {
    Whole(Scan),
    /// The data is corrupt, or the engine failed. The text is for operators.
    Unreadable(String),
    /// The requested snapshot was never taken, or is no longer kept.
    Gone,
    /// Like `Whole`, with the digest of the users' data.
    WithContent(Scan, Hash),
}

impl ScanAnswer {
    /// The answer for a caller that understands `WithContent`.
    #[must_use]
    pub fn with_content(self) -> Self {
        match self {
            Self::Whole(scan @ Scan { content: Some(content), .. }) => Self::WithContent(scan, content),
            answer => answer,
        }
    }
}

/// The result of asking one replica. The texts give reasons for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScanResult {
    Scanned(Scan),
    /// The replica cannot read its data.
    Unreadable(String),
    /// No scan is available.
    NotAsked(String),
}

/// The result of comparing one replica with the reference. The texts give reasons for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    Equal,
    /// The replica applied other entries.
    OtherHistory,
    /// The replica applied the same entries, but its store differs.
    OtherStore,
    /// The replica cannot read its data.
    Unreadable(String),
    /// No comparable scan is available.
    NotCompared(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The reference replica. `None` if no replica was scanned.
    pub reference: Option<NodeId>,
    pub findings: BTreeMap<NodeId, Finding>,
}

impl Comparison {
    /// Whether all replicas were compared, and are equal.
    pub fn is_good(&self) -> bool {
        self.reference.is_some() && self.findings.values().all(|finding| *finding == Finding::Equal)
    }
}

pub fn judge(held: &BTreeMap<NodeId, ScanResult>, primary: Option<NodeId>) -> Comparison {
    let reference = reference(held, primary);
    let against = reference.and_then(|id| scan_of(held, id));
    let findings = held.iter().map(|(id, held)| (*id, finding(held, against))).collect();
    Comparison { reference, findings }
}

fn scan_of(held: &BTreeMap<NodeId, ScanResult>, id: NodeId) -> Option<&Scan> {
    match held.get(&id)? {
        ScanResult::Scanned(scan) => Some(scan),
        ScanResult::Unreadable(_) | ScanResult::NotAsked(_) => None,
    }
}

/// A replica with the most common contents. Ties go to the primary, then to the highest id, which is the next primary.
fn reference(held: &BTreeMap<NodeId, ScanResult>, primary: Option<NodeId>) -> Option<NodeId> {
    let contents = |scan: &Scan| (scan.index, scan.hash, scan.digest);
    let scans: Vec<_> = held.keys().filter_map(|id| Some((*id, contents(scan_of(held, *id)?)))).collect();
    let alike = |own| scans.iter().filter(|(_, other)| *other == own).count();
    let best = scans.iter().max_by_key(|(id, own)| (alike(*own), Some(*id) == primary, *id));
    best.map(|(id, _)| *id)
}

fn finding(held: &ScanResult, against: Option<&Scan>) -> Finding {
    let scan = match held {
        ScanResult::Scanned(scan) => scan,
        ScanResult::Unreadable(why) => return Finding::Unreadable(why.clone()),
        ScanResult::NotAsked(why) => return Finding::NotCompared(why.clone()),
    };
    let Some(against) = against else { return Finding::NotCompared("there is no reference replica".into()) };
    match (scan.index == against.index, scan.hash == against.hash, scan.digest == against.digest) {
        (false, _, _) => Finding::NotCompared(format!("it was read at entry {}, not {}", scan.index, against.index)),
        (true, false, _) => Finding::OtherHistory,
        (true, true, false) => Finding::OtherStore,
        (true, true, true) => Finding::Equal,
    }
}

/// The index at which the replicas are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// All replicas that answered and have a store hold a snapshot at this index.
    Reached(Index),
    /// Ask all replicas again, for this index.
    Again(Index),
}

/// A margin on the next target, in case the load is rising.
const LEAD_ENTRIES: u64 = 8;

/// The next step after all replicas were asked for `asked`. Without any answer, the target counts as reached.
pub fn next_target(asked: Index, answers: &[FreezeAnswer]) -> Target {
    let frozen = |answer: &FreezeAnswer| match answer {
        FreezeAnswer::Frozen { index, .. } => Some((*index, true)),
        FreezeAnswer::Passed { index } => Some((*index, false)),
        FreezeAnswer::NoStore => None,
    };
    let indexes: Vec<_> = answers.iter().filter_map(frozen).collect();
    let latest = indexes.iter().map(|(index, _)| *index).max().unwrap_or(asked);
    if indexes.iter().all(|answer| *answer == (latest, true)) {
        return Target::Reached(latest);
    }
    // A replica that is behind will catch up. Aim ahead, because the next request travels as long as this one.
    let meanwhile = latest.0.saturating_sub(asked.0);
    Target::Again(Index(latest.0.saturating_add(meanwhile.saturating_mul(2)).saturating_add(LEAD_ENTRIES)))
}

/// Since when two logs differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Divergence {
    /// This is the first entry that differs.
    Entry(Index),
    /// The logs already differ at this entry, and perhaps earlier. A log reaches no further back, or the search is
    /// unfinished.
    NoLater(Index),
}

/// A binary search for the first differing entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bisect {
    /// The last entry at which the hashes of both logs are known to be equal.
    equal: Option<Index>,
    /// The earliest index at which both logs know their hash.
    floor: Index,
    /// The earliest known difference.
    differs: Index,
}

impl Bisect {
    /// The hashes of two logs differ at `differs`. The logs begin at `first` and `other_first`.
    pub fn new(differs: Index, first: Index, other_first: Index) -> Self {
        // A log knows the hash of the entry before its first record, too.
        let floor = first.max(other_first).before().min(differs);
        let equal = (floor == Index(0)).then_some(floor); // All logs are equal at index 0.
        Self { equal, floor, differs }
    }

    /// The index to ask both nodes for. `None` when the search is done.
    pub fn next(&self) -> Option<Index> {
        let Some(equal) = self.equal else { return (self.floor < self.differs).then_some(self.floor) };
        let middle = Index(equal.0 + (self.differs.0 - equal.0) / 2);
        (middle > equal).then_some(middle)
    }

    /// Records both hashes at `index`. `None` means that a log no longer reaches back to it.
    pub fn hear(&mut self, index: Index, one: Option<Hash>, other: Option<Hash>) {
        match (one, other) {
            (Some(one), Some(other)) if one == other => self.equal = self.equal.max(Some(index)),
            (Some(_), Some(_)) => self.differs = self.differs.min(index),
            (_, _) => {
                // A log was trimmed past this index meanwhile.
                self.floor = self.floor.max(index.next()).min(self.differs);
                self.equal = self.equal.filter(|equal| *equal > index);
            }
        }
    }

    /// The result so far.
    pub fn since(&self) -> Divergence {
        match self.equal {
            Some(equal) if equal.next() == self.differs => Divergence::Entry(self.differs),
            Some(_) | None => Divergence::NoLater(self.differs),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hash(n: u8) -> Hash {
        Hash([n; 32])
    }

    fn scan(index: u64, chain: u8, digest: u8) -> ScanResult {
        ScanResult::Scanned(Scan {
            index: Index(index),
            hash: hash(chain),
            digest: hash(digest),
            pairs: 1,
            bytes: 1,
            log_first: Index(1),
            log_end: Index(index),
            content: None,
        })
    }

    fn judged(held: &[ScanResult], primary: u32) -> (Option<u32>, Vec<Finding>) {
        let held = held.iter().enumerate().map(|(at, held)| (NodeId(at as u32 + 1), held.clone())).collect();
        let verdict = judge(&held, Some(NodeId(primary)));
        (verdict.reference.map(|id| id.0), verdict.findings.into_values().collect())
    }

    #[test]
    fn s5_the_majority_is_the_reference() {
        use Finding::{Equal, OtherHistory, OtherStore};
        let (a, b, c) = (scan(9, 1, 1), scan(9, 1, 2), scan(9, 2, 1));
        assert_eq!(judged(&[a.clone(), a.clone(), a.clone()], 3), (Some(3), vec![Equal, Equal, Equal]));
        assert_eq!(judged(&[a.clone(), a.clone(), b.clone()], 3), (Some(2), vec![Equal, Equal, OtherStore]));
        assert_eq!(judged(&[c.clone(), a.clone(), a.clone()], 1), (Some(3), vec![OtherHistory, Equal, Equal]));
        // Without a majority the primary is the reference, because clients see its data.
        assert_eq!(judged(&[a.clone(), b.clone()], 1), (Some(1), vec![Equal, OtherStore]));
        assert_eq!(judged(&[a, b, c], 2), (Some(2), vec![OtherStore, Equal, OtherHistory]));
    }

    #[test]
    fn s5_a_replica_that_was_not_read_is_never_called_equal() {
        use Finding::{Equal, NotCompared, Unreadable};
        let (a, rotten, away) =
            (scan(9, 1, 1), ScanResult::Unreadable("rot".into()), ScanResult::NotAsked("away".into()));
        let (_, findings) = judged(&[a.clone(), rotten.clone(), away.clone()], 2);
        assert_eq!(findings, vec![Equal, Unreadable("rot".into()), NotCompared("away".into())]);
        let (_, findings) = judged(&[a.clone(), a, scan(8, 1, 1)], 2);
        assert_eq!(findings[2], NotCompared("it was read at entry 8, not 9".into()));
        for nobody in [BTreeMap::new(), [(NodeId(1), rotten)].into(), [(NodeId(1), away)].into()] {
            let verdict = judge(&nobody, Some(NodeId(1)));
            assert!(!verdict.is_good() && verdict.reference.is_none(), "{verdict:?}");
        }
        let good = |held: [ScanResult; 2]| judge(&(1..).map(NodeId).zip(held).collect(), None).is_good();
        let a = || scan(9, 1, 1);
        assert!(good([a(), a()]) && !good([a(), scan(9, 1, 2)]) && !good([a(), ScanResult::NotAsked("away".into())]));
    }

    #[test]
    fn s5_all_are_compared_at_one_index() {
        let frozen = |index| FreezeAnswer::Frozen { ticket: 1, index: Index(index) };
        let passed = |index| FreezeAnswer::Passed { index: Index(index) };
        let next = |asked, answers: &[FreezeAnswer]| next_target(Index(asked), answers);
        assert_eq!(next(5, &[frozen(5), frozen(5), FreezeAnswer::NoStore]), Target::Reached(Index(5)));
        // The load ended before the target was reached. Any common index will do.
        assert_eq!(next(90, &[frozen(50), frozen(50)]), Target::Reached(Index(50)));
        assert_eq!(next(5, &[frozen(5), passed(15)]), Target::Again(Index(15 + 20 + LEAD_ENTRIES)));
        assert_eq!(next(5, &[frozen(5), frozen(4)]), Target::Again(Index(5 + LEAD_ENTRIES)));
        assert_eq!(next(5, &[passed(u64::MAX)]), Target::Again(Index(u64::MAX)));
        assert_eq!(next(5, &[passed(5), passed(5)]), Target::Again(Index(5 + LEAD_ENTRIES)));
    }

    /// Bisects two logs that begin at `first` and are equal before `differ`. Also returns the number of requests.
    fn found(differ: u64, end: u64, first: (u64, u64), mut lost: impl FnMut(u64) -> bool) -> (Divergence, u32) {
        let mut bisect = Bisect::new(Index(end), Index(first.0), Index(first.1));
        let mut questions = 0;
        while let Some(index) = bisect.next() {
            let known = |first: u64, other| {
                let chain = if index.0 >= differ { hash(other) } else { hash(0) };
                (index.0 + 1 >= first).then_some(chain)
            };
            let one = if lost(index.0) { None } else { known(first.0, 1) };
            bisect.hear(index, one, known(first.1, 2));
            questions += 1;
            assert!(questions < 200, "it goes on for ever: {bisect:?}");
        }
        (bisect.since(), questions)
    }

    #[test]
    fn s5_the_first_entry_that_differs_is_found_as_far_as_both_logs_reach() {
        for end in 1..40 {
            for differ in 1..=end {
                for first in 1..=end {
                    let (since, _) = found(differ, end, (1, first), |_| false);
                    let expected = if differ >= first {
                        Divergence::Entry(Index(differ))
                    } else {
                        Divergence::NoLater(Index(first - 1))
                    };
                    assert_eq!(since, expected, "differ {differ}, end {end}, first {first}");
                }
            }
        }
        assert!(found(700_000, 1_000_000, (1, 3), |_| false).1 <= 21, "a bisection, not a scan");
    }

    #[test]
    fn s5_a_log_that_is_trimmed_during_the_search_gives_no_wrong_result() {
        for cut in 1..30 {
            let (since, _) = found(20, 30, (1, 1), |index| index < cut);
            match since {
                Divergence::Entry(index) => assert_eq!(index, Index(20), "cut {cut}"),
                Divergence::NoLater(index) => assert!(index.0 >= 20 && cut > 1, "cut {cut}: {index}"),
            }
        }
    }

    #[test]
    fn s5_the_search_claims_only_known_facts_and_ignores_earlier_trimming() {
        let mut bisect = Bisect::new(Index(10), Index(1), Index(1));
        assert_eq!(bisect.since(), Divergence::NoLater(Index(10)), "nobody was asked yet");
        bisect.hear(Index(5), Some(hash(0)), Some(hash(0)));
        assert_eq!((bisect.next(), bisect.since()), (Some(Index(7)), Divergence::NoLater(Index(10))));
        bisect.hear(Index(3), None, Some(hash(0)));
        assert_eq!(
            (bisect.next(), bisect.since()),
            (Some(Index(7)), Divergence::NoLater(Index(10))),
            "5 is equal still"
        );
        let mut cut = bisect;
        cut.hear(Index(5), None, None);
        assert_eq!(
            (cut.next(), cut.since()),
            (Some(Index(6)), Divergence::NoLater(Index(10))),
            "and here it is not any more"
        );
        bisect.hear(Index(7), Some(hash(1)), Some(hash(2)));
        bisect.hear(Index(6), Some(hash(1)), Some(hash(2)));
        assert_eq!((bisect.next(), bisect.since()), (None, Divergence::Entry(Index(6))));
    }
}
