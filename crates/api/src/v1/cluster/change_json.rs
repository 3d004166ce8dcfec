//! The JSON of view changes. Each change appears as a sentence, and as separate fields.
//!
//! Not here: the sentence itself (`lockstep_protocol::change`).

use lockstep_gateway::json::instant;
use lockstep_protocol::change::{Change, Decision, Leave, LeaveCause, Reason, Symptom};
use lockstep_protocol::delay::Part;
use lockstep_protocol::ids::Voter;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = ViewChangeList)]
pub struct ChangesJson {
    pub changes: Vec<ChangeJson>,
}

impl From<&[Change]> for ChangesJson {
    /// The newest first.
    fn from(changes: &[Change]) -> Self {
        Self { changes: changes.iter().rev().map(ChangeJson::from).collect() }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = ViewChange)]
pub struct ChangeJson {
    pub view: u64,
    /// When a node noticed the need for a new view, by that node's clock.
    pub at: String,
    pub text: String,
    pub cause: CauseJson,
    pub primary: u32,
    pub replicas: Vec<u32>,
    pub witnesses: Vec<String>,
    /// Null until it is known, and permanently if the primary died before it recorded it.
    pub decision: Option<DecisionJson>,
    /// Null until they are known, and permanently if the primary died before it recorded them.
    pub phases: Option<PhasesJson>,
    /// The time without service. It is null in the same cases as `phases`. It also stays null if the new primary missed
    /// the start of the outage, and `text` then gives a lower bound.
    pub stall_ms: Option<u64>,
}

impl From<&Change> for ChangeJson {
    fn from(change: &Change) -> Self {
        let stats = change.stats.as_ref();
        let decision = stats.and_then(|stats| stats.decision.as_ref());
        Self {
            view: change.view.0,
            at: instant(change.cause.at),
            text: change.to_string(),
            cause: CauseJson::from(change),
            primary: change.primary.0,
            replicas: change.replicas.iter().map(|id| id.0).collect(),
            witnesses: change.witnesses.iter().map(ToString::to_string).collect(),
            decision: decision.map(DecisionJson::from),
            phases: stats.map(|stats| PhasesJson {
                suspect_ms: decision.map(|decision| decision.suspect_ms),
                trial_ms: decision.map(|decision| decision.trial_ms),
                promise_ms: decision.map(|decision| decision.promise_ms),
                accept_ms: decision.map(|decision| decision.accept_ms),
                finish_ms: stats.finish_ms,
                serve_ms: stats.serve_ms,
            }),
            stall_ms: change.stall_ms(),
        }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Cause)]
pub struct CauseJson {
    pub text: String,
    /// The data node that proposed the view.
    pub asked_by: u32,
    pub reasons: Vec<ReasonJson>,
    /// The voters that noticed the loss of the primary.
    pub seen_by: Vec<SignJson>,
    /// Other voters that the view leaves out, because they did not promise in time.
    pub unheard: Vec<String>,
}

impl From<&Change> for CauseJson {
    fn from(change: &Change) -> Self {
        let cause = &change.cause;
        Self {
            text: cause.to_string(),
            asked_by: cause.asked_by.0,
            reasons: cause.reasons.iter().map(ReasonJson::from).collect(),
            seen_by: cause.seen.iter().map(|(voter, sign)| SignJson::new(voter, *sign)).collect(),
            unheard: cause.unheard.iter().map(name).collect(),
        }
    }
}

fn name(voter: &Voter) -> String {
    match voter {
        Voter::Replica(id) => id.to_string(),
        Voter::Witness(name) => name.to_string(),
    }
}

/// The kind of a reason, and the node that it is about.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Reason)]
pub struct ReasonJson {
    /// `founded`, `recovered`, `restored`, `primary_lost`, `set_offline`, `node_joined`, `witness_joined`, `stopped`,
    /// `removed`, `drained`, `took_over` (a node with a higher id became primary) or `unfinished` (an earlier view
    /// change had stopped halfway).
    pub kind: Cow<'static, str>,
    /// The node or witness that the reason is about.
    pub who: Option<String>,
    /// For `set_offline`: `reset` (closed or refused its connection), `silent` (sent no heartbeats), `slow` (did not
    /// vote in time), `late` (far slower than the others), `storage` (failing disk, or a log that differs from the
    /// primary's), `malformed` (rejected a log entry that may be committed) or `gap` (lacks log entries).
    pub fault: Option<Cow<'static, str>>,
    pub ms: Option<u64>,
    /// `disk`, `link` or `machine`, if the node was slow and the cause is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub part: Option<Cow<'static, str>>,
}

impl From<&Reason> for ReasonJson {
    fn from(reason: &Reason) -> Self {
        let (who, fault, ms) = match reason {
            Reason::Founded | Reason::Recovered { .. } | Reason::Restored { .. } | Reason::Faulted(_) => {
                (None, None, None)
            }
            Reason::PrimaryLost { primary } => (Some(primary.to_string()), None, None),
            Reason::SetOffline { voter, fault } => {
                let (fault, ms) = fault_json(fault);
                (Some(name(voter)), Some(fault), ms)
            }
            Reason::NodeJoined { node } => (Some(node.to_string()), None, None),
            Reason::WitnessJoined { name } => (Some(name.to_string()), None, None),
            Reason::HandedOver { from, leaves: Some(Leave::Lags(_)), .. } => {
                (Some(from.to_string()), Some("late"), None)
            }
            Reason::HandedOver { from, leaves: Some(_), .. } => (Some(from.to_string()), None, None),
            Reason::HandedOver { to, leaves: None, .. } => (Some(to.to_string()), None, None),
            Reason::Left { voter, .. } | Reason::Unfinished { voter } => (Some(name(voter)), None, None),
        };
        let part = reason.slow_part().map(Part::name).map(Cow::from);
        Self { kind: reason.kind().into(), who, fault: fault.map(Cow::from), ms, part }
    }
}

fn fault_json(fault: &LeaveCause) -> (&'static str, Option<u64>) {
    match fault {
        LeaveCause::Reset => ("reset", None),
        LeaveCause::Silent { ms } => ("silent", Some(*ms)),
        LeaveCause::Slow { ms } => ("slow", Some(*ms)),
        LeaveCause::Late { ms, .. } | LeaveCause::Lagging { ms, .. } => ("late", Some(*ms)),
        LeaveCause::Storage => ("storage", None),
        LeaveCause::Malformed => ("malformed", None),
        LeaveCause::Gap => ("gap", None),
    }
}

/// How one voter noticed the loss of the primary.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Sign)]
pub struct SignJson {
    pub voter: String,
    /// `reset`, `silent`, `stepped_down` or `restarted`. A primary that stepped down reports about itself.
    pub sign: Cow<'static, str>,
    pub ms: Option<u64>,
}

impl SignJson {
    fn new(voter: &Voter, sign: Symptom) -> Self {
        let (sign, ms) = match sign {
            Symptom::Reset => ("reset", None),
            Symptom::Silent { ms } => ("silent", Some(ms)),
            Symptom::SteppedDown => ("stepped_down", None),
            Symptom::Restarted => ("restarted", None),
        };
        Self { voter: name(voter), sign: sign.into(), ms }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Decision)]
pub struct DecisionJson {
    pub ballot: String,
    /// The number of voters in the previous view, including those that did not answer.
    pub votes: u32,
    pub promised: Vec<String>,
    pub accepted: Vec<String>,
}

impl From<&Decision> for DecisionJson {
    fn from(decision: &Decision) -> Self {
        Self {
            ballot: decision.ballot.to_string(),
            votes: decision.votes,
            promised: decision.promised.iter().map(name).collect(),
            accepted: decision.accepted.iter().map(name).collect(),
        }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Phases)]
pub struct PhasesJson {
    /// The time from when a primary was last known to serve until the suspicion. It is 0 without a suspicion.
    pub suspect_ms: Option<u64>,
    /// The duration of the election and the trial (a pre-vote).
    pub trial_ms: Option<u64>,
    pub promise_ms: Option<u64>,
    pub accept_ms: Option<u64>,
    /// The time to commit the entries left by the previous view.
    pub finish_ms: u64,
    /// The time from the end of `finish_ms` until the primary began to serve.
    pub serve_ms: u64,
}
