//! The lines of `lockstep status` for the list of problems.

use super::screen::list;
use crate::cli::common::terminal::field;
use serde_json::Value;

/// The end of the headline of a cluster that is healthy otherwise, by the beginning of a problem's id.
const HEADLINES: &[(&str, &str)] = &[
    ("disk", "a disk fills up"),
    ("files lost", "files are lost"),
    ("files store", "a node cannot store files"),
    ("files full", "uploads are refused"),
    ("job proxy", "the outgoing proxy fails"),
    ("bucket", "the bucket for files fails"),
    ("slow", "slow"),
    ("certificate ended", "a certificate has expired"),
    ("backup", "its backups need care"),
    ("no_backup", "it has no backup"),
    ("mail", "it sends no mail"),
    ("bug", "a bug has ended some work"),
];

pub fn headline(cluster: &Value) -> Option<String> {
    let ids = Vec::from_iter(list(cluster, "problems").iter().map(|problem| field(problem, "id")));
    let (_, words) = HEADLINES.iter().find(|(beginning, _)| ids.iter().any(|id| id.starts_with(beginning)))?;
    Some(format!(", but {words}"))
}

/// Slow nodes, failed jobs, the quorum and the version have fuller lines of their own.
pub fn lines(cluster: &Value) -> Vec<String> {
    let has_own_line = |problem: &Value| {
        let id = field(problem, "id");
        ["slow", "no_quorum", "upgrade"].contains(&field(problem, "kind").as_str())
            || id.split(' ').nth(1) == Some("job")
    };
    let line = |problem: &Value| format!("WARNING: {}. {}.", field(problem, "cause"), field(problem, "remedy"));
    list(cluster, "problems").iter().filter(|problem| !has_own_line(problem)).map(line).collect()
}
