//! Names the audited changes after a backup, so that the operator sees what a restore takes back.

use crate::cli::common::terminal::{field, safe};
use lockstep_api::v1::audit::AuditList;
use lockstep_chat::AuditEntry;
use lockstep_gateway::service::audit::Matches;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

const NAMES_MAX: usize = 20;

/// The types of entries that change nobody's access.
const HARMLESS: [&str; 6] = ["signed_in", "sign_in_paused", "backup_", "export_", "join_code", "risk_"];

/// The names in the entries of each type.
#[derive(Default)]
pub(super) struct LaterChanges(BTreeMap<String, BTreeSet<String>>);

impl LaterChanges {
    pub fn new(entries: Vec<AuditEntry>) -> Self {
        let list = json!(AuditList::from(&Matches { entries, next: None }));
        let mut changes = Self::default();
        for entry in list["entries"].as_array().into_iter().flatten() {
            let kind = field(entry, "type");
            if !HARMLESS.iter().any(|part| kind.contains(part)) {
                let name = ["user", "channel", "name"]
                    .map(|name| field(entry, name))
                    .into_iter()
                    .find(|name| !name.is_empty());
                changes.0.entry(kind).or_default().extend(name);
            }
        }
        changes
    }

    pub fn add(&mut self, other: Self) {
        for (kind, names) in other.0 {
            self.0.entry(kind).or_default().extend(names);
        }
    }

    pub fn lines(&self) -> Vec<String> {
        let line = |(kind, names): (&String, &BTreeSet<String>)| {
            let mut parts = Vec::from_iter(names.iter().take(NAMES_MAX).cloned());
            parts.extend((names.len() > NAMES_MAX).then(|| format!("and {} more", names.len() - NAMES_MAX)));
            safe(format!("{}  {}", kind.replace('_', " "), parts.join(", ")).trim_end())
        };
        self.0.iter().map(line).collect()
    }
}
