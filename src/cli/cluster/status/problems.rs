//! The lines of `lockstep status` for the list of problems.

use crate::cli::common::terminal::safe;
use lockstep_api::v1::cluster::state_json::ClusterJson;
use lockstep_gateway::maintenance::problems::{Kind, Problem};

/// The end of the headline of a cluster that is healthy otherwise, by the beginning of a problem's id.
const HEADLINES: &[(&str, &str)] = &[
    ("disk", "a disk fills up"),
    ("files lost", "files are lost"),
    ("files store", "a node cannot store files"),
    ("files full", "uploads are refused"),
    ("job proxy", "the outgoing proxy fails"),
    ("bucket", "the bucket for files fails"),
    ("slow", "a machine is slow"),
    ("certificate ended", "a certificate has expired"),
    ("backup", "its backups need care"),
    ("no_backup", "it has no backup"),
    ("mail", "it sends no email"),
    ("bug", "a bug has ended some work"),
];

pub fn headline(cluster: &ClusterJson<'_>) -> Option<&'static str> {
    let has = |beginning: &str| cluster.problems.iter().any(|problem| problem.id.starts_with(beginning));
    HEADLINES.iter().find(|(beginning, _)| has(beginning)).map(|(_, words)| *words)
}

/// Slow nodes, failed jobs, the quorum and the version have fuller lines of their own.
pub fn lines(cluster: &ClusterJson<'_>) -> Vec<String> {
    let has_own_line = |problem: &Problem| {
        matches!(problem.kind, Kind::Slow | Kind::NoQuorum | Kind::Upgrade)
            || problem.id.split(' ').nth(1) == Some("job")
    };
    let line = |problem: &Problem| safe(&format!("WARNING: {}. {}.", problem.cause, problem.remedy));
    cluster.problems.iter().filter(|problem| !has_own_line(problem)).map(line).collect()
}
