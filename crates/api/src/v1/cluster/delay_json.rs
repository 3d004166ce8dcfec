//! The JSON of slow nodes and of stalls, with the sentences and remedies for operators.

use lockstep_actors::gateway::ClusterReport;
use lockstep_gateway::json::instant;
use lockstep_gateway::maintenance::problems::slowness_remedy;
use lockstep_protocol::delay::{NodeDelays, Part, Slowness, Stall};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::cmp::Reverse;
use utoipa::ToSchema;

const STALLS_MAX: usize = 50;

/// The delays of one data node. Each sum covers about the last minute.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = NodeDelays)]
pub struct DelayJson {
    pub node: u32,
    /// The usual round trip from the primary. Each write takes two round trips to the farthest replica.
    pub round_trip_ms: Option<u64>,
    /// The time that flushes took beyond `slow_replica.limit_ms`.
    pub disk_ms: u64,
    /// The time in which the process did not get to run.
    pub pauses_ms: u64,
    /// The time for which pings from the primary were overdue.
    pub link_ms: u64,
    /// The time for which writes waited for this node alone.
    pub writes_ms: u64,
    /// Only while the node is slow.
    pub slow: Option<SlowJson>,
    /// Only while the node is excluded from the view for being slow.
    pub probation: Option<ProbationJson>,
}

impl From<&NodeDelays> for DelayJson {
    fn from(delays: &NodeDelays) -> Self {
        let &NodeDelays { node, round_trip_ms, disk_ms, pauses_ms, link_ms, writes_ms, slowness, probation_ms } =
            delays;
        let probation = probation_ms.map(|(period_ms, left_ms)| ProbationJson { period_ms, left_ms });
        let slow = slowness.map(SlowJson::from);
        Self { node: node.0, round_trip_ms, disk_ms, pauses_ms, link_ms, writes_ms, slow, probation }
    }
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Slowness)]
pub struct SlowJson {
    /// `disk`, `link` or `machine`; none if the cause is not known yet.
    pub part: Option<Cow<'static, str>>,
    pub since: String,
    pub text: String,
    pub remedy: Cow<'static, str>,
}

impl From<Slowness> for SlowJson {
    fn from(Slowness { part, since }: Slowness) -> Self {
        let remedy = slowness_remedy(part).into();
        let text = part.map_or_else(|| "it answers late".to_owned(), |part| part.to_string());
        Self { part: part.map(Part::name).map(Cow::from), since: instant(since), text, remedy }
    }
}

/// The node returns after `period_ms` without a delay. `left_ms` of that remain.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Probation)]
pub struct ProbationJson {
    pub period_ms: u64,
    pub left_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Stall)]
pub struct StallJson {
    /// When it ended.
    pub at: String,
    pub ms: u64,
    /// The data node for which writes waited, if it was a single one.
    pub node: Option<u32>,
    pub text: String,
}

impl StallJson {
    /// Each node reports the stalls of its own time as primary.
    pub(super) fn all(report: &ClusterReport) -> Vec<Self> {
        let mut stalls: Vec<&Stall> = report.reports().flat_map(|report| &report.status.stalls).collect();
        stalls.sort_by_key(|stall| Reverse(stall.at));
        let json = |stall: &Stall| Self {
            at: instant(stall.at),
            ms: stall.ms,
            node: stall.node.map(|id| id.0),
            text: stall.to_string(),
        };
        stalls.into_iter().take(STALLS_MAX).map(json).collect()
    }
}
