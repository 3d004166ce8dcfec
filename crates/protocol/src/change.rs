//! The record of a view change, and its description for operators.
//!
//! - The [`Cause`] is decided with the view, so all nodes report the same reasons, proposer and observations.
//! - The [`ViewStats`] holds facts that the primary logs once it serves: votes, durations, and the time without
//!   service.
//! - The lists of a cause or a decision are cut to [`LIST_MAX`]. `route.rs` refuses views and decisions with more.
//!
//! Not here: detecting faults (`heartbeat.rs`, `coordinator.rs`), measuring (`campaign/stats.rs`,
//! `coordinator/view_stats.rs`), and storing the records (`store/views.rs`).

use crate::delay::Part;
use crate::ids::{Ballot, Millis, NodeId, Timestamp, ViewNumber, Voter, WitnessName};
use crate::machine::Timing;
use crate::probation::Record;
use crate::view::View;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;

/// The most reasons, observations or voters in a cause or a decision. Also the most `ViewStats` in one entry.
pub const LIST_MAX: usize = 64;

/// Why a voter suspects the primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename = "Sign")]
pub enum Symptom {
    /// A connection to the primary was refused or reset, or the open request to it (the watch) ended.
    Reset,
    /// The primary answered no heartbeat for `ms`.
    Silent { ms: u64 },
    /// The primary answered that it no longer leads.
    SteppedDown,
    /// The primary is this node, which has restarted (section 2) or stepped down.
    Restarted,
}

/// Why a voter is to be left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename = "Fault")]
pub enum LeaveCause {
    /// Its connection was refused or reset while its answer was awaited.
    Reset,
    /// No heartbeat came for `ms`. A heartbeat does not count if it names another view or reports missing answers.
    Silent { ms: u64 },
    /// The vote timeout: the voter's yes vote or acknowledgement for an entry was missing for `ms`. It may be alive.
    Slow { ms: u64 },
    /// `Lagging` before cluster version 11: for `ms`, its votes came more than `limit_ms` after all others.
    Late { limit_ms: u64, ms: u64 },
    /// The voter voted `storage`: its committed history has diverged, or it lacks a file.
    Storage,
    /// The voter rejected an entry as malformed, and the primary may not abort that entry.
    Malformed,
    /// Its log has a gap that the recent entries of this view cannot fill.
    Gap,
    /// it stands out with `ms` of delay. `part` is `None` if no measure shows the cause.
    Lagging { part: Option<Part>, ms: u64 },
}

impl LeaveCause {
    /// whether the voter is only slow, and does not count as dead.
    pub fn is_slowness(self, timing: &Timing) -> bool {
        match self {
            Self::Late { .. } | Self::Lagging { .. } => true,
            Self::Slow { ms } => ms < timing.dead_ms(),
            Self::Reset | Self::Silent { .. } | Self::Storage | Self::Malformed | Self::Gap => false,
        }
    }
}

/// Why a voter leaves of its own accord.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Leave {
    /// its process ends.
    Stops,
    /// an operator removed it for good.
    Removed,
    /// an operator drains it, for a while.
    Drained,
    /// it is the primary, and stands out as slow. It stays as a secondary if the floor of copies needs it.
    Lags(Option<Part>),
}

impl fmt::Display for Leave {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Stops => f.write_str("stops"),
            Self::Removed => f.write_str("was removed for good"),
            Self::Drained => f.write_str("is drained"),
            Self::Lags(None) => f.write_str("held writes up"),
            Self::Lags(Some(part)) => write!(f, "held writes up ({part})"),
        }
    }
}

/// One reason for a view change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Reason {
    /// Section 9: the first view.
    Founded,
    /// Section 9: `lockstep recover` created view `made`. `from` is the last view that the node knew.
    Recovered { from: ViewNumber, made: ViewNumber },
    /// the primary is suspected. `Cause::seen` has the observations.
    PrimaryLost { primary: NodeId },
    /// the primary leaves out a voter that has failed.
    SetOffline { voter: Voter, fault: LeaveCause },
    ///
    NodeJoined { node: NodeId },
    ///
    WitnessJoined { name: WitnessName },
    /// `leaves` says why `from` leaves the view. If it is `None`, `to` asked to take over with its higher id
    ///
    HandedOver { from: NodeId, to: NodeId, leaves: Option<Leave> },
    /// a voter had accepted a next view whose campaign never finished. The source of a join also gives this
    /// reason, with its own name, if it has accepted a next view. It does so too if listing the joiner takes
    /// `sync_timeout_ms`.
    Unfinished { voter: Voter },
    /// a planned departure.
    Left { voter: Voter, why: Leave },
    /// `lockstep restore` created view `made` from the backup taken at `backup`.
    Restored { backup: Timestamp, made: ViewNumber },
    /// no reason for this view, but a record that each view hands on. It follows the reasons.
    Faulted(Record),
}

/// The kinds of causes. The first reason gives the kind. A cause without reasons is an `election`.
pub const KINDS: [&str; 13] = [
    "election",
    "founded",
    "recovered",
    "primary_lost",
    "set_offline",
    "node_joined",
    "witness_joined",
    "stopped",
    "removed",
    "drained",
    "took_over",
    "unfinished",
    "restored",
];

impl Reason {
    /// The machine-readable name.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Founded => "founded",
            Self::Recovered { .. } => "recovered",
            Self::PrimaryLost { .. } => "primary_lost",
            Self::SetOffline { .. } | Self::Faulted(_) => "set_offline",
            Self::NodeJoined { .. } => "node_joined",
            Self::WitnessJoined { .. } => "witness_joined",
            Self::HandedOver { leaves: Some(why), .. } | Self::Left { why, .. } => match why {
                Leave::Stops => "stopped",
                Leave::Removed => "removed",
                Leave::Drained => "drained",
                Leave::Lags(_) => "set_offline",
            },
            Self::HandedOver { leaves: None, .. } => "took_over",
            Self::Unfinished { .. } => "unfinished",
            Self::Restored { .. } => "restored",
        }
    }

    /// the part for which this reason sets a node aside.
    pub fn slow_part(&self) -> Option<Part> {
        let (Self::SetOffline { fault: LeaveCause::Lagging { part, .. }, .. }
        | Self::HandedOver { leaves: Some(Leave::Lags(part)), .. }) = self
        else {
            return None;
        };
        *part
    }

    pub fn record(&self) -> Option<&Record> {
        if let Self::Faulted(record) = self { Some(record) } else { None }
    }
}

/// Why a view was proposed. Decided with it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Cause {
    /// When the proposer noticed the need for the view, by its own clock.
    pub at: Timestamp,
    /// The proposer.
    pub asked_by: NodeId,
    /// In order of occurrence.
    pub reasons: Vec<Reason>,
    /// The voters' observations of the lost primary, as reported before the proposal.
    pub seen: Vec<(Voter, Symptom)>,
    /// Other voters that were left out because they did not promise in time.
    pub unheard: BTreeSet<Voter>,
}

impl Cause {
    pub fn new(at: Timestamp, asked_by: NodeId, reasons: Vec<Reason>) -> Self {
        Self { at, asked_by, reasons, seen: Vec::new(), unheard: BTreeSet::new() }
    }

    /// One of [`KINDS`].
    pub fn kind(&self) -> &'static str {
        self.reasons.first().map_or(KINDS[0], Reason::kind)
    }

    /// Validates a value from the network.
    pub fn is_well_formed(&self) -> bool {
        self.reasons.len().max(self.seen.len()).max(self.unheard.len()) <= LIST_MAX
    }

    fn describe(&self, reason: &Reason) -> Option<String> {
        Some(match reason {
            Reason::Founded => format!("node {} founded the cluster", self.asked_by),
            Reason::Recovered { from, .. } => format!("an operator recovered node {} from view {from}", self.asked_by),
            Reason::Restored { backup, .. } => {
                format!("an operator restored the backup of {} on node {}", format_utc_minute(*backup), self.asked_by)
            }
            Reason::PrimaryLost { primary } => self.describe_lost(*primary),
            Reason::SetOffline { voter, fault } => format!("{voter} {fault}"),
            Reason::NodeJoined { node } => format!("node {node} joined"),
            Reason::WitnessJoined { name } => format!("witness {name} joined"),
            Reason::HandedOver { from, to, leaves: Some(why) } => {
                format!("node {from} {why}, and handed over to node {to}")
            }
            Reason::HandedOver { from, to, leaves: None } => {
                format!("node {to} took over from node {from}, having the higher id")
            }
            Reason::Left { voter, why } => format!("{voter} {why}"),
            Reason::Unfinished { voter } => format!("{voter} had accepted a next view that nobody had finished"),
            Reason::Faulted(_) => return None,
        })
    }

    fn describe_lost(&self, primary: NodeId) -> String {
        let first = self.seen.iter().find(|(voter, _)| *voter == Voter::Replica(self.asked_by)).or(self.seen.first());
        let Some((_, first)) = first else { return format!("node {primary} was lost") };
        let mut kinds: Vec<Symptom> = vec![*first];
        for (_, sign) in &self.seen {
            if !kinds.iter().any(|kind| kind.is_like(sign)) {
                kinds.push(*sign);
            }
        }
        let observations = kinds.iter().map(|kind| {
            let observers = self.seen.iter().filter(|(_, sign)| kind.is_like(sign)).map(|(voter, _)| short_name(voter));
            format!("{kind}, seen by {}", join(observers, ", "))
        });
        format!("node {primary} {} ({})", first.verb(), join(observations, "; "))
    }
}

impl Symptom {
    /// Equal apart from the duration.
    fn is_like(&self, other: &Self) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }

    fn verb(self) -> &'static str {
        match self {
            // A process that stops cleanly closes its connections, too.
            Self::Reset => "stopped or crashed",
            Self::Silent { .. } => "fell silent",
            Self::SteppedDown => "stepped down",
            Self::Restarted => "restarted",
        }
    }
}

impl fmt::Display for Symptom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Reset => f.write_str("connection reset"),
            Self::Silent { ms } => write!(f, "no answer for {ms} ms"),
            Self::SteppedDown => f.write_str("it leads no more"),
            Self::Restarted => f.write_str("it leads no more since it started"),
        }
    }
}

impl fmt::Display for LeaveCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Reset => f.write_str("stopped or crashed (connection reset)"),
            Self::Silent { ms } => write!(f, "fell silent (nothing heard for {ms} ms)"),
            Self::Late { limit_ms, ms } => {
                write!(f, "held writes up (its votes came more than {limit_ms} ms after all others for {ms} ms)")
            }
            Self::Lagging { part: None, ms } => write!(f, "held writes up (for {ms} ms)"),
            Self::Lagging { part: Some(part), ms } => write!(f, "held writes up ({part}: {ms} ms of delay)"),
            Self::Slow { ms } => write!(f, "was too slow (no vote or acknowledgement for {ms} ms)"),
            // This text is kept from the first release. A failing disk ends the process instead.
            Self::Storage => f.write_str("has a failing disk, or another history"),
            Self::Malformed => f.write_str("calls an entry malformed that may be committed"),
            Self::Gap => f.write_str("lacks entries that this view has sent"),
        }
    }
}

/// `2023-11-14 22:13 UTC`. Days are counted from a 1 March, so that a leap day is the last one of its year.
fn format_utc_minute(at: Timestamp) -> String {
    const MINUTE_US: u64 = 60_000_000;
    const DAYS_BEFORE_1970: u64 = 719_468;
    const DAYS_OF_400_YEARS: u64 = 146_097;
    let (minutes, days) = (at.0 / MINUTE_US % (24 * 60), at.0 / MINUTE_US / (24 * 60) + DAYS_BEFORE_1970);
    let (cycle, day) = (days / DAYS_OF_400_YEARS, days % DAYS_OF_400_YEARS);
    let year = (day - day / 1_460 + day / 36_524 - day / 146_096) / 365;
    let day = day - (365 * year + year / 4 - year / 100);
    let month = (5 * day + 2) / 153;
    let day = day - (153 * month + 2) / 5 + 1;
    let (month, later) = if month < 10 { (month + 3, 0) } else { (month - 9, 1) };
    let year = 400 * cycle + year + later;
    format!("{year}-{month:02}-{day:02} {:02}:{:02} UTC", minutes / 60, minutes % 60)
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts: Vec<String> = self.reasons.iter().filter_map(|reason| self.describe(reason)).collect();
        if parts.is_empty() {
            parts.push(format!("node {} stood for election", self.asked_by));
        }
        if !self.unheard.is_empty() {
            parts.push(format!("no answer from {}", join(&self.unheard, ", ")));
        }
        f.write_str(&parts.join("; "))
    }
}

/// How a view was decided, as the deciding node saw it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Decision {
    /// Also names the deciding node.
    pub ballot: Ballot,
    /// The number of voters in the previous view.
    pub votes: u32,
    pub promised: BTreeSet<Voter>,
    /// The voters known to have accepted: at least a quorum.
    pub accepted: BTreeSet<Voter>,
    /// From when a primary was last known to serve until the suspicion; 0 without a suspicion.
    pub suspect_ms: u64,
    /// From the suspicion, or else from the request for the view, until the trial was won.
    pub trial_ms: u64,
    /// From there until the promises were gathered.
    pub promise_ms: u64,
    /// From there until a quorum had accepted.
    pub accept_ms: u64,
    /// The time without service until the `Victory` was sent. On the deciding node: until the view came into force.
    /// Only a lower bound if that node missed the start of the outage.
    pub stalled_ms: u64,
}

impl Decision {
    /// Validates a value from the network.
    pub fn is_well_formed(&self) -> bool {
        self.promised.len().max(self.accepted.len()) <= LIST_MAX
    }
}

/// The facts that the primary of a view knows once it serves.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ViewStats {
    pub view: ViewNumber,
    /// `None` for view 1, or if another node decided the view and its `Victory` was lost or came too late.
    pub decision: Option<Decision>,
    /// From the start of the view on this node until the inherited entries were committed.
    pub finish_ms: u64,
    /// From there until the view entry was committed, and this primary began to serve.
    pub serve_ms: u64,
    /// The time without service. `None` if its start is unknown.
    pub stall_ms: Option<u64>,
}

impl ViewStats {
    /// The part of the outage that the deciding node and the primary have seen.
    fn seen_stall_ms(&self) -> Option<u64> {
        Some(self.decision.as_ref()?.stalled_ms.saturating_add(self.finish_ms).saturating_add(self.serve_ms))
    }
}

/// One view change, as every replica keeps it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Change {
    pub view: ViewNumber,
    pub primary: NodeId,
    pub replicas: BTreeSet<NodeId>,
    pub witnesses: BTreeSet<WitnessName>,
    pub cause: Cause,
    /// `None` until the primary has logged it, which may never happen.
    #[serde(rename = "course")]
    pub stats: Option<ViewStats>,
}

impl Change {
    /// The record at the commit of the view entry.
    pub fn new(view: &View) -> Self {
        let mut cause = Cause::clone(&view.cause);
        cause.reasons.retain(|reason| reason.record().is_none());
        Self {
            view: view.number,
            primary: view.primary,
            replicas: view.replicas.keys().copied().collect(),
            witnesses: view.witnesses.keys().cloned().collect(),
            cause,
            stats: None,
        }
    }

    /// The time without service, if it is known.
    pub fn stall_ms(&self) -> Option<u64> {
        self.stats.as_ref().and_then(|stats| stats.stall_ms)
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; view {}, primary {}", self.cause, self.view, self.primary)?;
        if let Some(decision) = self.stats.as_ref().and_then(|stats| stats.decision.as_ref()) {
            let took_ms = decision.trial_ms.saturating_add(decision.promise_ms).saturating_add(decision.accept_ms);
            write!(f, ", decided by {} of {} votes in {took_ms} ms", decision.accepted.len(), decision.votes)?;
        }
        match (self.stall_ms(), self.stats.as_ref().and_then(ViewStats::seen_stall_ms)) {
            (Some(ms), _) => write!(f, "; writes stood still for {ms} ms"),
            (None, Some(ms)) => {
                let primary = self.primary;
                write!(
                    f,
                    "; writes stood still for an unknown time, at least {ms} ms (node {primary} missed the start)"
                )
            }
            (None, None) => Ok(()),
        }
    }
}

/// A suspicion of the primary, with times by this node's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Suspicion {
    pub sign: Symptom,
    /// When the primary was last known to serve.
    pub served_at: Millis,
    /// False if the outage may have begun long before `served_at`, for example before this process started.
    pub saw_start: bool,
    /// When this suspicion began.
    pub noticed_at: Millis,
}

fn short_name(voter: &Voter) -> String {
    match voter {
        Voter::Replica(id) => id.to_string(),
        Voter::Witness(name) => name.to_string(),
    }
}

pub fn join(items: impl IntoIterator<Item: ToString>, separator: &str) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(separator)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{decision, node, witness};

    const LEAVES: [Leave; 3] = [Leave::Stops, Leave::Removed, Leave::Drained];

    fn cause(asked_by: u32, reasons: Vec<Reason>) -> Cause {
        Cause::new(Timestamp(0), NodeId(asked_by), reasons)
    }

    #[test]
    fn a_time_is_told_to_the_minute() {
        for (seconds, observations) in [
            (0, "1970-01-01 00:00 UTC"),
            (951_782_399, "2000-02-28 23:59 UTC"),
            (951_782_400, "2000-02-29 00:00 UTC"),
            (1_700_000_000, "2023-11-14 22:13 UTC"),
            (4_107_542_400, "2100-03-01 00:00 UTC"),
        ] {
            assert_eq!(format_utc_minute(Timestamp(seconds * 1_000_000)), observations);
        }
    }

    #[test]
    fn section_12_every_kind_of_cause_has_a_name_of_its_own() {
        let (from, to, voter) = (NodeId(1), NodeId(3), node(2).voter);
        let mut reasons = vec![
            Reason::Founded,
            Reason::Recovered { from: ViewNumber(1), made: ViewNumber(1_001) },
            Reason::Restored { backup: Timestamp(0), made: ViewNumber(1_001) },
            Reason::PrimaryLost { primary: from },
            Reason::SetOffline { voter: voter.clone(), fault: LeaveCause::Storage },
            Reason::NodeJoined { node: to },
            Reason::WitnessJoined { name: WitnessName::new("w1") },
            Reason::HandedOver { from, to, leaves: None },
            Reason::Unfinished { voter: voter.clone() },
        ];
        reasons.extend(LEAVES.map(|why| Reason::Left { voter: voter.clone(), why }));
        let named = reasons.into_iter().map(|reason| cause(3, vec![reason]).kind());
        let mut names: Vec<&str> = named.chain([cause(3, Vec::new()).kind()]).collect();
        let mut known = KINDS;
        names.sort_unstable();
        known.sort_unstable();
        assert_eq!(names, known);
        assert!(names.windows(2).all(|pair| pair[0] != pair[1]), "{names:?}");
        let is_word = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_lowercase() || c == '_');
        assert!(names.iter().all(|name| is_word(name)), "{names:?}");
        for why in LEAVES {
            let alone = Reason::Left { voter: voter.clone(), why }.kind();
            assert_eq!(Reason::HandedOver { from, to, leaves: Some(why) }.kind(), alone, "a primary leaves likewise");
        }
    }

    #[test]
    fn section_12_a_record_with_too_long_a_list_is_malformed() {
        let voters = |count: usize| -> BTreeSet<Voter> { (1..).take(count).map(|n| node(n).voter).collect() };
        for (count, fits) in [(0, true), (LIST_MAX, true), (LIST_MAX + 1, false)] {
            let empty = || cause(3, Vec::new());
            let causes = [
                cause(3, vec![Reason::Founded; count]),
                Cause { seen: vec![(node(1).voter, Symptom::Reset); count], ..empty() },
                Cause { unheard: voters(count), ..empty() },
            ];
            assert!(causes.iter().all(|cause| cause.is_well_formed() == fits), "{count}");
            assert_eq!(decision(voters(count), voters(1)).is_well_formed(), fits, "{count} promised");
            assert_eq!(decision(voters(1), voters(count)).is_well_formed(), fits, "{count} accepted");
        }
    }

    #[test]
    fn section_12_a_lost_primary_is_described_as_the_candidate_saw_it() {
        let silent = |ms| Symptom::Silent { ms };
        let seen = [(node(1).voter, silent(3_000)), (node(3).voter, Symptom::Reset), (witness(1).voter, silent(2_900))];
        let observations = |asked_by, seen: &[(Voter, Symptom)]| {
            let lost = cause(asked_by, vec![Reason::PrimaryLost { primary: NodeId(2) }]);
            Cause { seen: seen.to_vec(), ..lost }.to_string()
        };
        let reset = "node 2 stopped or crashed (connection reset, seen by 3; no answer for 3000 ms, seen by 1, w1)";
        let silenced = "node 2 fell silent (no answer for 3000 ms, seen by 1, w1; connection reset, seen by 3)";
        assert_eq!([observations(3, &seen), observations(1, &seen)], [reset, silenced]);
        assert_eq!(observations(9, &seen), silenced, "who saw nothing itself tells what the first one saw");
        assert_eq!(observations(3, &[]), "node 2 was lost");
    }
}
