//! Reads the alerts of one group of Alertmanager or Grafana. Each is an object with `labels` and `annotations`.

use super::notice::{hash_of, pair, pairs, severity_of, shown, text};
use crate::proposals::{line, shortened};
use lockstep_chat::{GroupMember, INSTANCES_MAX, MEMBER_NAME_CHARS_MAX, Roster, Timestamp};
use lockstep_parse::instants;
use serde_json::Value;
use std::cmp::Reverse;

/// A card lists this many members.
const LISTED_MAX: usize = 5;
/// The labels that say where something is wrong, the most exact first.
const PLACES: [&str; 7] = ["pod", "instance", "host", "hostname", "node", "device", "mountpoint"];
/// A card that cannot keep all labels keeps these, after those that name a location.
const DISTINCTIVE: [&str; 6] = ["reason", "container", "namespace", "cluster", "service", "job"];
/// These labels name no location.
const GENERAL: [&str; 6] = ["alertname", "severity", "grafana_folder", "rulename", "ref_id", "datasource_uid"];

pub(super) struct Listing<'a> {
    /// The latest start first.
    firing: Vec<&'a Value>,
    resolved: Vec<&'a Value>,
    /// The sender has left out this many.
    unlisted: u64,
    /// The labels that all members share.
    pub common: Vec<(String, String)>,
}

/// `None` for Go's zero time. Alertmanager's twins can differ below a millisecond.
fn time_of(value: &Value) -> Option<Timestamp> {
    let time = instants::of_field("time", text(value)?).ok()?;
    Some(Timestamp(time.0 - time.0 % 1_000)).filter(|time| time.0 > 0)
}

fn labels_of(alert: &Value) -> Vec<(String, String)> {
    let mut labels = pairs(&alert["labels"]);
    labels.retain(|(name, _)| !name.starts_with("__"));
    labels.sort();
    labels
}

/// The severity comes first, and then the labels that a woken person needs most.
pub(super) fn sort_labels(labels: &mut [(String, String)]) {
    let first = ["severity"].iter().chain(&PLACES).chain(&DISTINCTIVE);
    labels.sort_by_key(|(name, _)| first.clone().position(|known| known == name).unwrap_or(usize::MAX));
}

/// Grafana renames an alert whose query has failed.
pub(super) fn rule_of(alert: &Value) -> &str {
    text(&alert["labels"]["rulename"]).or(text(&alert["labels"]["alertname"])).unwrap_or_default()
}

/// Grafana fires with the rule's own words also if its query has failed.
fn query_failure_of(alert: &Value) -> Option<&'static str> {
    let reason = alert["annotations"]["grafana_state_reason"].as_str().unwrap_or_default();
    let name = &alert["labels"]["alertname"];
    if name == "DatasourceNoData" || reason.starts_with("NoData") {
        Some("No data")
    } else {
        (name == "DatasourceError" || reason.starts_with("Error")).then_some("The query failed")
    }
}

impl<'a> Listing<'a> {
    pub(super) fn new(mut firing: Vec<&'a Value>, resolved: Vec<&'a Value>, unlisted: u64) -> Self {
        firing.sort_by_cached_key(|alert| Reverse(time_of(&alert["startsAt"])));

        let mut all = firing.iter().chain(&resolved);
        let mut common = all.next().map(|first| labels_of(first)).unwrap_or_default();
        for alert in all {
            common.retain(|(name, value)| shown(&alert["labels"][name]).as_ref() == Some(value));
        }
        Self { firing, resolved, unlisted, common }
    }

    pub(super) fn newest(&self) -> &'a Value {
        self.firing.first().copied().unwrap_or(&Value::Null)
    }

    /// The query failure that all firing members share.
    pub(super) fn query_failure(&self) -> Option<&'static str> {
        query_failure_of(self.newest())
            .filter(|first| self.firing.iter().all(|alert| query_failure_of(alert) == Some(first)))
    }

    pub(super) fn runbook(&self, common: &Value) -> Option<(String, String)> {
        let own = &self.newest()["annotations"];
        let urls = [&own["runbook_url"], &own["runbook"], &common["runbook_url"], &common["runbook"]];
        urls.into_iter().find_map(|url| pair("Runbook", url))
    }

    /// Its location, and the labels that distinguish it from the others. Empty if it has no labels.
    fn name_of(&self, alert: &Value) -> String {
        let mut labels = labels_of(alert);
        sort_labels(&mut labels);
        let has_location = labels.iter().any(|(name, _)| PLACES.contains(&name.as_str()));
        let is_alone = self.firing.len() + self.resolved.len() == 1;

        let mut parts = Vec::new();
        for label @ (name, value) in &labels {
            let is_own = !self.common.contains(label);
            if PLACES.contains(&name.as_str()) || (is_own && name == "alertname") {
                parts.push(value.clone());
            } else if !GENERAL.contains(&name.as_str()) && (is_own || (is_alone && !has_location)) {
                parts.push(format!("{name}={value}"));
            }
        }

        let name = if parts.is_empty() { rule_of(alert).to_owned() } else { parts.join(", ") };
        shortened(&line(&name), MEMBER_NAME_CHARS_MAX)
    }

    /// `None` if nothing identifies it.
    fn member_of(&self, alert: &Value) -> Option<GroupMember> {
        let labels = labels_of(alert);
        let by_labels = || (!labels.is_empty()).then(|| hash_of(&format!("{labels:?}")));
        Some(GroupMember {
            fingerprint: text(&alert["fingerprint"]).map(hash_of).or_else(by_labels)?,
            starts_at: time_of(&alert["startsAt"]),
            ends_at: time_of(&alert["endsAt"]),
            severity: severity_of(&alert["labels"]["severity"]),
            name: self.name_of(alert),
        })
    }

    /// `sender` is an address that twins do not share.
    pub(super) fn roster(&self, sender: &Value) -> Roster {
        let members =
            |all: &[&Value]| all.iter().filter_map(|alert| self.member_of(alert)).take(INSTANCES_MAX).collect();
        let severities = self.firing.iter().map(|alert| severity_of(&alert["labels"]["severity"]));
        // The severity of a member behind the cut is unknown, which counts as high.
        let severities = severities.chain((self.unlisted > 0).then_some(None));
        let count = self.unlisted.saturating_add(self.firing.len() as u64);
        Roster {
            sender: text(sender).map_or(0, hash_of),
            firing: members(&self.firing),
            resolved: members(&self.resolved),
            count: count.try_into().unwrap_or(u32::MAX),
            is_cut: self.unlisted > 0,
            severity: severities.max_by_key(|severity| severity.unwrap_or_default()).flatten(),
        }
    }

    /// One line for each of the newest members. `shown` has the texts that the card shows already.
    pub(super) fn lines(&self, shown: &[&str]) -> Vec<String> {
        let mut lines = Vec::from_iter(self.firing.iter().take(LISTED_MAX).map(|alert| self.line_of(alert, shown)));
        lines.retain(|line| !line.is_empty());

        let more = self.unlisted.saturating_add(self.firing.len().saturating_sub(LISTED_MAX) as u64);
        if more > 0 {
            lines.push(format!("… and {more} more"));
        }
        lines
    }

    fn line_of(&self, alert: &Value, shown: &[&str]) -> String {
        let notes = &alert["annotations"];
        let own = |name: &str| text(&notes[name]).filter(|words| !shown.contains(words));
        let mut words = Vec::new();
        if let Some(query_failure) = query_failure_of(alert) {
            words.extend(self.query_failure().is_none().then(|| query_failure.to_owned()));
            words.extend(own("Error").map(str::to_owned));
        } else {
            words.extend(own("summary").or(own("description")).or(own("message")).map(str::to_owned));
            words.extend(values_of(alert));
        }

        let name = self.name_of(alert);
        let is_alone = self.firing.len() == 1;
        let is_shown = words.iter().any(|text| text.contains(&name))
            || (is_alone && shown.iter().any(|text| text.contains(&name)));
        match words.join(", ") {
            words if is_shown => words,
            words if words.is_empty() => name,
            words => format!("{name}: {words}"),
        }
    }
}

/// Grafana gives the result of each query and expression of the rule.
fn values_of(alert: &Value) -> Option<String> {
    let values = Vec::from_iter(pairs(&alert["values"]).into_iter().map(|(name, value)| format!("{name}={value}")));
    (!values.is_empty()).then(|| values.join(", "))
}
