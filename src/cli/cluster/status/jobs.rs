//! The lines of `lockstep status` about jobs.

use crate::cli::common::terminal::{moment, safe, safe_or_empty};
use lockstep_api::v1::jobs::{JobJson, JobList, JobState, RunnerJson, StatusJson, TroubleJson};
use lockstep_chat::JobName;
use lockstep_gateway::maintenance::chores::{BACKUP, CERTIFICATE};

const UNKNOWN: &str = "Jobs: unknown. Only an admin sees them, and only while the cluster serves.";

/// The line of a job that delivers something to the outside. Every screen has these.
pub fn delivery_line(job: &JobJson<'_>) -> String {
    let (name, verb) = match job.name {
        CERTIFICATE => ("Certificate", "renewed"),
        BACKUP => ("Nightly backup", "made"),
        name if name == JobName::Push.as_str() => ("Push", "sent"),
        name if name == JobName::Apps.as_str() => ("Delivery to apps", "done"),
        _ => ("Email", "sent"),
    };
    let gateway = safe(job.gateway.unwrap_or("-"));
    match &job.trouble {
        None if job.runs => format!("{name}: {verb} by {gateway}"),
        None => format!("{name}: {verb} by nobody, because {gateway} does not run"),
        Some(TroubleJson { at, host, cause }) => {
            let has_receivers = ![CERTIFICATE, BACKUP].contains(&job.name);
            let retrying = if has_receivers {
                format!("; receivers that wait for a retry: {}", job.retrying)
            } else {
                String::new()
            };
            safe(&format!("{name}: FAILS at {gateway}{retrying}. At {} UTC, {host}: {cause}", moment(at)))
        }
    }
}

/// The lines of `--jobs`.
pub fn all_lines(list: Option<&JobList<'_>>) -> Vec<String> {
    let mut lines = vec![String::new(), if list.is_some() { "Jobs:" } else { UNKNOWN }.to_owned()];
    lines.extend(list.iter().flat_map(|list| &list.all_jobs).map(line));
    lines
}

fn line(job: &JobState) -> String {
    let gateways = safe(&job.gateways.join(", "));
    let location = match job.gateways.len() {
        0 => "no gateway at the moment".to_owned(),
        2.. if job.runner == RunnerJson::Claim => format!("one of {gateways}"),
        1.. => gateways,
    };

    let state = match job.state {
        StatusJson::Off => "off".to_owned(),
        StatusJson::Fails => format!("FAILS at {location}: {}", safe_or_empty(job.cause.as_ref())),
        StatusJson::On => format!("runs at {location}"),
    };
    format!("  {:<12} {state}", safe(&job.name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::common::responses::decode;
    use serde_json::json;

    #[test]
    fn a_job_names_its_gateways_and_its_failure() {
        let response = json!({ "jobs": [], "warnings": [], "all_jobs": [
            { "name": "backup", "runner": "claim", "state": "fails", "gateways": ["a", "b"], "cause": "no space" },
            { "name": "push", "runner": "lease", "state": "on", "gateways": [] },
        ] });

        assert_eq!(
            all_lines(Some(&decode(&response).expect("jobs")))[2..],
            ["  backup       FAILS at one of a, b: no space", "  push         runs at no gateway at the moment"]
        );
    }
}
