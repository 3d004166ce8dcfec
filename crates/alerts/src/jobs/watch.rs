//! Gives Lockstep's own problems to the on-call teams that have a source for them.
//!
//! An alert opens when the admins hear of its problem, and resolves when they hear of its end. So it shares their grace
//! times.

use crate::sources::intake::Intake;
use crate::sources::notice::Notice;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{
    ALERTS_PAGE_MAX, AlertCard, AlertId, AlertList, AlertOrigin, AlertSignal, ReadAlertSource, ReadAlerts, SourceBy,
    SourceId,
};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::findings::ROUND;
use lockstep_gateway::maintenance::problems::Kind;
use lockstep_gateway::state::ClientApi;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

/// The causes of the problems that the admins have heard of, by id.
type Reported<'a> = BTreeMap<&'a str, &'a str>;
/// The ids of a source's open alerts, by the hash of their key.
type Open = BTreeMap<[u8; 32], AlertId>;

#[derive(Debug, Default)]
struct Plan<'a> {
    fire: Reported<'a>,
    resolve: Vec<AlertId>,
    /// The problems that need no further alert, once the plan is carried out.
    reported: BTreeSet<String>,
}

/// Whether the problem endangers the service or its data now. The others can wait for the morning.
fn rings(kind: Kind) -> bool {
    match kind {
        Kind::NoQuorum | Kind::Down | Kind::Slow | Kind::Disk | Kind::Files | Kind::Bucket | Kind::Dns => true,
        Kind::Backup
        | Kind::NoBackup
        | Kind::Certificate
        | Kind::Mail
        | Kind::Bug
        | Kind::Directory
        | Kind::App
        | Kind::Job
        | Kind::Upgrade
        | Kind::LostWrites
        | Kind::Rotation
        | Kind::Settings => false,
        // An unanswered alert would open the next one.
        Kind::Unanswered | Kind::OnCall => false,
    }
}

/// A problem stays reported for a while after it is fixed, so only one of a `present` kind rings.
fn plan<'a>(problems: &Reported<'a>, present: &[Kind], reported: &BTreeSet<String>, mut open: Open) -> Plan<'a> {
    let mut plan = Plan::default();
    for (&id, &cause) in problems {
        let is_open = open.remove(blake3::hash(id.as_bytes()).as_bytes()).is_some();
        if is_open || reported.contains(id) {
            plan.reported.insert(id.to_owned());
        } else if let Some(&kind) = present.iter().find(|kind| kind.has(id)) {
            plan.reported.insert(id.to_owned());
            if rings(kind) {
                plan.fire.insert(id, cause);
            }
        }
    }

    plan.resolve = open.into_values().collect();
    plan
}

async fn open_alerts(intake: &Intake<'_>) -> Result<Open, ServiceError> {
    let mut open = Open::new();
    let mut before = None;
    loop {
        let read =
            ReadAlerts { list: AlertList::Open, team: Some(intake.team.id), before, limit: ALERTS_PAGE_MAX as u32 };
        let page = intake.api.service.read_as_operator(read).await?;
        for alert in page.alerts {
            if matches!(alert.origin, AlertOrigin::Source { id, .. } if id == intake.source.id) {
                open.extend(alert.key.map(|key| (key, alert.id)));
            }
        }

        before = page.next;
        if before.is_none() {
            return Ok(open);
        }
    }
}

/// Returns the new value of `reported`.
async fn mirror(
    intake: Intake<'_>,
    problems: &Reported<'_>,
    reported: Option<BTreeSet<String>>,
) -> Result<BTreeSet<String>, ApiError> {
    let reported = match reported {
        Some(reported) if reported.iter().map(String::as_str).eq(problems.keys().copied()) => return Ok(reported),
        other => other.unwrap_or_default(),
    };

    let present = intake.api.watched.findings().problems.clone();
    let plan = plan(problems, &present, &reported, open_alerts(&intake).await?);

    for (id, cause) in plan.fire {
        let title = format!("Lockstep: {}", cause.split(". ").next().unwrap_or(cause));
        let summary = format!("{cause}.\n`lockstep status` shows the remedy.");
        intake
            .report(Notice::fire(Some(id), AlertCard { title, summary, ..AlertCard::default() }, Vec::new())?)
            .await?;
    }
    for alert in plan.resolve {
        intake.report(Notice::new("", AlertSignal::ById { alert, resolves: true })).await?;
    }
    Ok(plan.reported)
}

#[derive(Default)]
pub struct WatchJob {
    /// By source. An alert that a person has resolved must not open again in the next round.
    reported: BTreeMap<SourceId, BTreeSet<String>>,
    ran_at: Option<Instant>,
}

impl Job for WatchJob {
    const NAME: &'static str = "on_call";
    const RUNNER: Runner = Runner::FirstGateway;
    const SCHEDULE: Schedule = Schedule::Every(ROUND);

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        super::status(stored)
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(super::is_on(api))
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let api = context.api;
        let sources = api.service.read_as_operator(ReadAlertSource { by: SourceBy::Problems }).await?;
        if sources.is_empty() {
            return Ok(());
        }

        let findings = api.service.read_findings().await?;
        let problems = Reported::from_iter(findings.reported_problems());

        // After a missed round, another gateway may have done this job, and a problem may have ended and returned.
        let mut before = std::mem::take(&mut self.reported);
        if self.ran_at.replace(Instant::now()).is_some_and(|at| at.elapsed() > ROUND * 3 / 2) {
            before.clear();
        }

        let mut result = Ok(());
        for (source, team) in sources {
            let id = source.id;
            match mirror(Intake { api, source, team }, &problems, before.remove(&id)).await {
                Ok(reported) => drop(self.reported.insert(id, reported)),
                Err(error) => result = Err(super::job_error(error)),
            }
        }
        result
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::Timestamp;

    #[test]
    fn a_chore_rings_nobody() {
        let problems = Reported::from(["disk full", "no_backup", "unanswered", "upgrade"].map(|id| (id, "cause")));
        let present = [Kind::Disk, Kind::NoBackup, Kind::Unanswered, Kind::Upgrade];

        let plan = plan(&problems, &present, &BTreeSet::new(), Open::new());
        assert_eq!(plan.fire, Reported::from([("disk full", "cause")]));
        assert_eq!(plan.reported.len(), problems.len());
    }

    #[test]
    fn a_problem_rings_once_and_resolves_at_its_end() {
        let problems =
            Reported::from(["down new", "down open", "down resolved", "disk mended"].map(|id| (id, "cause")));
        let alert = |key: &str, id| (*blake3::hash(key.as_bytes()).as_bytes(), AlertId(Timestamp(id)));
        let open = Open::from([alert("down open", 1), alert("down ended", 2)]);
        let reported = BTreeSet::from(["down resolved", "down ended"].map(str::to_owned));

        let plan = plan(&problems, &[Kind::Down], &reported, open);
        assert_eq!(plan.fire, Reported::from([("down new", "cause")]));
        assert_eq!(plan.resolve, [AlertId(Timestamp(2))]);
        assert_eq!(Vec::from_iter(plan.reported), ["down new", "down open", "down resolved"]);
    }
}
