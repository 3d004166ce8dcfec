//! The JSON of slow nodes and of stalls, with the sentences and remedies for operators.

use lockstep_actors::gateway::ClusterReport;
use lockstep_gateway::json::instant;
use lockstep_gateway::maintenance::problems::slowness_remedy;
use lockstep_protocol::delay::{NodeDelays, Part, Slowness, Stall};
use serde::Serialize;
use std::cmp::Reverse;
use utoipa::ToSchema;

const STALLS_MAX: usize = 50;

/// The delays of one data node. Each sum covers about the last minute.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = NodeDelays)]
pub(super) struct DelayJson {
    node: u32,
    /// The usual round trip from the primary. Each write takes two round trips to the farthest replica.
    round_trip_ms: Option<u64>,
    /// The time that flushes took beyond `slow_replica.limit_ms`.
    disk_ms: u64,
    /// The time in which the process did not get to run.
    pauses_ms: u64,
    /// The time for which pings from the primary were overdue.
    link_ms: u64,
    /// The time for which writes waited for this node alone.
    writes_ms: u64,
    /// Only while the node is slow.
    slow: Option<SlowJson>,
    /// Only while the node is set aside.
    probation: Option<ProbationJson>,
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

#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Slowness)]
struct SlowJson {
    /// `disk`, `link` or `machine`; none if the cause is not known yet.
    part: Option<&'static str>,
    since: String,
    text: String,
    remedy: &'static str,
}

impl From<Slowness> for SlowJson {
    fn from(Slowness { part, since }: Slowness) -> Self {
        let remedy = slowness_remedy(part);
        let text = part.map_or_else(|| "it answers late".to_owned(), |part| part.to_string());
        Self { part: part.map(Part::name), since: instant(since), text, remedy }
    }
}

/// The node returns after `period_ms` without a delay. `left_ms` of that remain.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Probation)]
struct ProbationJson {
    period_ms: u64,
    left_ms: u64,
}

#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Stall)]
pub(super) struct StallJson {
    /// When it ended.
    at: String,
    ms: u64,
    /// The data node for which writes waited, if it was a single one.
    node: Option<u32>,
    text: String,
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
