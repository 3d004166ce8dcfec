//! The problems of uploads: refusals for lack of space, and limits that differ between the machines.

use super::{Kind, Problem};
use crate::maintenance::settings::{FILES, TeamSettings};
use crate::service::files::Shortage;
use lockstep_parse::instants::HOUR_US;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;

pub(super) const LARGEST: &str = "`lockstep status --storage` shows where the files are";

/// Why an upload was refused within the last hour.
pub(super) fn shortage(settings: &TeamSettings, now: Timestamp) -> Option<Shortage> {
    settings.refused_upload.filter(|last| now.0.abs_diff(last.at.0) < HOUR_US).map(|last| last.shortage)
}

pub(super) fn limit_reached() -> Problem {
    let remedy = format!("Raise it with `lockstep set files --max-bytes`, or delete messages with files. {LARGEST}");
    Problem::new(Kind::Files, "full", "Uploads were refused, because the files have reached their limit", remedy)
}

/// For a team without limits of its own. Equal values in all machines' files are no problem.
pub(super) fn uneven_limits(settings: &TeamSettings, gateways: &BTreeSet<String>) -> Option<Problem> {
    let first = settings.own_files.get(gateways.first()?);
    if !settings.files.is_default() || gateways.iter().all(|name| settings.own_files.get(name) == first) {
        return None;
    }

    let with_own = gateways.iter().filter(|name| settings.own_files.contains_key(*name));
    let names = Vec::from_iter(with_own.map(String::as_str)).join(", ");
    let cause = format!("The limits of files differ between the machines, because the file of {names} has its own");
    Some(Problem::new(Kind::Settings, FILES, cause, "Run `lockstep set files`, and delete `[files]` there"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::maintenance::file_limits::FileLimits;

    #[test]
    fn own_limits_are_a_problem_only_while_the_machines_differ() {
        let gateways = BTreeSet::from(["one", "two"].map(String::from));
        let mut settings = TeamSettings::default();
        let mut cause_with = |name: &str, max_bytes| {
            settings.own_files.insert(name.to_owned(), FileLimits { max_bytes, ..FileLimits::default() });
            uneven_limits(&settings, &gateways).map(|problem| problem.cause).unwrap_or_default()
        };

        assert!(cause_with("two", 5).contains("of two has"));
        assert!(cause_with("one", 6).contains("of one, two has"));
        assert_eq!(cause_with("one", 5), "");
    }
}
