//! The problems that the gateways have noted as job failures. Only admins may see them.

use super::{Kind, Problem};
use crate::service::job_failures::{BUG, JobFailures};
use std::collections::BTreeSet;

/// A bug stays one problem, together with the jobs and the items that it has ended.
pub(super) fn add(all: &mut Vec<Problem>, job_failures: &JobFailures, live_gateways: &BTreeSet<String>) {
    for (subject, cause) in job_failures.failures_at(live_gateways).into_iter().filter(|(_, cause)| *cause != BUG) {
        let remedy = "The problem is resolved when the job next succeeds";
        all.push(Problem::new(Kind::Job, subject, format!("`{subject}` fails: {cause}"), remedy));
    }

    let Some(last) = job_failures.items.last() else { return };
    let cause = format!("Items of jobs are set aside: {}. The last one is {}", job_failures.items.len(), last.item);
    let remedy = "`lockstep retry` tries the items again, and `lockstep retry --forget` empties the list";
    match all.iter_mut().find(|problem| problem.id == Kind::NAMES[Kind::Bug as usize]) {
        Some(bug) => {
            bug.cause = format!("{}. {cause}", bug.cause);
            bug.remedy = format!("{}. {remedy}", bug.remedy);
        }
        None => all.push(Problem::new(Kind::Job, "items", cause, remedy)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_failure_at_a_live_gateway_is_a_problem_and_a_bug_is_only_one() {
        let record = json!({
            "items": [{ "item": { "Expiry": { "channel": "general" } }, "at": lockstep_protocol::ids::Timestamp(1), "is_due": false }],
            "failures": { "live": { "ping": "no answer", "timers": BUG }, "dead": { "retention": "its clock" } },
        });
        let job_failures: JobFailures = serde_json::from_str(&record.to_string()).expect("a record");
        let ids = |mut all: Vec<Problem>| {
            add(&mut all, &job_failures, &["live".to_owned()].into());
            Vec::from_iter(all.into_iter().map(|problem| problem.id))
        };

        assert_eq!(ids(Vec::new()), ["job ping", "job items"]);
        assert_eq!(ids(vec![Problem::new(Kind::Bug, "", "", "")]), ["bug", "job ping"]);
    }
}
