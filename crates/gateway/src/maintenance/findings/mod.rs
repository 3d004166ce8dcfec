//! Decides when the admins are notified of a finding, which is a problem or a risk.
//!
//! A finding is reported once it has been seen for its grace period, with or without breaks. It is over when it has
//! been gone for a minute, and its acceptance ends with it. Each message is stored with the decision, so neither a
//! crash nor a second gateway loses or duplicates it. An email goes to each admin's confirmed address at once, also
//! during quiet hours.
//!
//! A problem is also reported as resolved. If it returns within an hour, it is reported once more, and then counts as
//! resolved only after an hour without it.
//!
//! Not here: the rules that make findings (`problems` and `risks`).

pub mod record;
mod sightings;

pub use sightings::Sightings;

use super::problems::Problem;
use lockstep_chat::UserName;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

pub const ROUND: Duration = Duration::from_secs(10);
pub const CALM: Duration = Duration::from_secs(60);
const LONG_CALM: Duration = Duration::from_secs(3_600);
/// While no message can be delivered, the oldest ones are dropped beyond this number. Risks wait for half of it to be free.
const OUTBOX_MAX: usize = 50;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Severity {
    /// Something is broken now.
    #[default]
    Problem,
    /// Something works today, and will hurt on a bad day.
    Risk,
}

#[derive(Clone, Debug)]
pub struct Finding {
    pub id: String,
    pub severity: Severity,
    /// How long it must last before the admins hear of it. `None` if they only see it.
    pub grace: Option<Duration>,
    pub cause: String,
    pub remedy: String,
}

impl From<&Problem> for Finding {
    fn from(problem: &Problem) -> Self {
        let Problem { id, kind, cause, remedy, .. } = problem.clone();
        Self { id, severity: Severity::Problem, grace: kind.grace(), cause, remedy }
    }
}

/// A message for all admins about a finding, the end of a problem, or a changed setting.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AdminNotification {
    /// Unique, also after a restore.
    pub id: String,
    pub title: String,
    pub text: String,
    /// A message about a risk is only posted, and not also mailed.
    pub severity: Severity,
}

/// A finding that the admins have heard of, or have accepted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct Known {
    severity: Severity,
    /// When it was reported or accepted. Zero for a problem of cluster version 13.
    since: Timestamp,
    cause: String,
    has_returned: bool,
    accepted_by: Option<UserName>,
}

/// All that the cluster remembers of its findings.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct KnownFindings {
    /// By id.
    #[serde(rename = "told")] // The name in the record of cluster version 13.
    known: BTreeMap<String, Known>,
    /// When the problems of the last hour were reported as resolved.
    ended: BTreeMap<String, Timestamp>,
    /// The number of the last change of the settings that has reached the outbox.
    last_change: u64,
    pub outbox: Vec<AdminNotification>,
    /// The names of the machines by host, so that a dead one keeps its name.
    pub names: BTreeMap<String, String>,
}

impl KnownFindings {
    fn send(&mut self, severity: Severity, title: &str, text: String, now: Timestamp) {
        let id = format!("{:.32}", blake3::hash(format!("{} {text}", now.0).as_bytes()).to_hex());
        self.outbox.push(AdminNotification { id, title: title.to_owned(), text, severity });
        self.outbox.drain(..self.outbox.len().saturating_sub(OUTBOX_MAX));
    }

    pub fn update(&mut self, seen: &Sightings, now: Timestamp) {
        self.ended.retain(|_, at| u128::from(now.0.abs_diff(at.0)) < LONG_CALM.as_micros());
        for finding in seen.lasting() {
            let has_space = finding.severity == Severity::Problem || self.outbox.len() < OUTBOX_MAX / 2;
            if has_space && !self.known.contains_key(&finding.id) {
                self.notify(finding, now);
            }
        }

        for (id, known) in Vec::from_iter(self.known.extract_if(.., |id, known| seen.is_over(id, known))) {
            if known.severity == Severity::Problem {
                self.ended.insert(id, now);
                self.send(known.severity, "Resolved", format!("{}.", known.cause), now);
            }
        }
    }

    fn notify(&mut self, finding: &Finding, now: Timestamp) {
        let Finding { id, severity, cause, remedy, .. } = finding.clone();
        let has_returned = self.ended.remove(&id).is_some();
        let (title, end) = match severity {
            Severity::Problem if has_returned => {
                ("Problem again", " It will be reported as resolved after an hour without it.")
            }
            Severity::Problem => ("Problem", ""),
            Severity::Risk => ("Risk", ""),
        };

        self.send(severity, title, format!("{cause}.\n{remedy}.{end}"), now);
        self.known.insert(id, Known { severity, since: now, cause, has_returned, accepted_by: None });
    }

    /// The id and the cause of each problem that is not yet reported as resolved.
    pub fn reported_problems(&self) -> impl Iterator<Item = (&str, &str)> {
        let problems = self.known.iter().filter(|(_, known)| known.severity == Severity::Problem);
        problems.map(|(id, known)| (id.as_str(), known.cause.as_str()))
    }

    /// `None` takes an acceptance back. In both cases the admins know of the risk, so they get no message about it.
    pub fn accept_risk(&mut self, id: &str, accepted_by: Option<UserName>, now: Timestamp) {
        self.known
            .insert(id.to_owned(), Known { severity: Severity::Risk, since: now, accepted_by, ..Known::default() });
    }

    pub fn accepted_by(&self, id: &str) -> Option<&UserName> {
        self.known.get(id)?.accepted_by.as_ref()
    }

    /// Whether the admins know of this finding, and have not accepted it.
    pub fn is_open(&self, id: &str) -> bool {
        self.known.get(id).is_some_and(|known| known.accepted_by.is_none())
    }

    /// Lets these findings begin anew, so that they are reported again, and are not accepted.
    pub fn forget(&mut self, ids: &[&str]) {
        self.known.retain(|id, _| !ids.contains(&id.as_str()));
    }

    pub fn is_settled(&self) -> bool {
        self.known.is_empty() && self.outbox.is_empty()
    }

    pub fn notify_changes(&mut self, changes: &BTreeMap<u64, String>, now: Timestamp) {
        for (number, sentence) in changes.range(self.last_change.saturating_add(1)..) {
            self.last_change = *number;
            self.send(Severity::Problem, "Changed by an operator", format!("{sentence}."), Timestamp(now.0 + number));
        }
    }
}

#[cfg(test)]
mod tests;
