//! The settings of a machine that hold for any machine of its team. A join copies them, and a backup keeps them.

use crate::SetupError;
use crate::folder;
use lockstep_settings::Changes;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

/// The beginnings of the keys that each machine sets for itself.
const OWN: [&str; 12] = [
    "node.",
    "witness.",
    "metrics.",
    "calls.listen",
    "calls.addresses",
    "calls.web_addresses",
    "backup.dir",
    "cluster.secret_file",
    "cluster.tls_",
    "gateway.name",
    "gateway.subdomain",
    "gateway.data_nodes",
];

/// The beginnings of the keys that would make a rehearsal answer under the team's name.
const PUBLIC: [&str; 9] = [
    "gateway.url",
    "gateway.listen",
    "gateway.tls_",
    "gateway.allowed_origins",
    "gateway.forwarding_proxies",
    "gateway.sign_in_proxies",
    "acme.",
    "mail.",
    "calls.turn_",
];

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Portable {
    pub settings: Changes,
    /// The texts of the files that settings name, by the setting's key.
    pub files: BTreeMap<String, String>,
}

impl Portable {
    pub fn of(file: &Path) -> Result<Self, SetupError> {
        let mut portable = Self { settings: Changes::of(file)?, files: BTreeMap::new() };
        portable.drop_keys(&OWN);
        for (key, value) in &portable.settings.0 {
            if let Some(path) = value.as_str().filter(|path| Changes::is_path(key) && !path.is_empty()) {
                portable.files.insert(key.clone(), folder::read(path.as_ref())?);
            }
        }
        Ok(portable)
    }

    fn drop_keys(&mut self, beginnings: &[&str]) {
        let is_kept = |key: &String| !beginnings.iter().any(|beginning| key.starts_with(beginning));
        self.settings.0.retain(|key, _| is_kept(key));
        self.files.retain(|key, _| is_kept(key));
    }

    /// For the first machine of a restored cluster.
    #[must_use]
    pub fn restored(mut self, is_rehearsal: bool) -> Self {
        self.drop_keys(&OWN);
        self.drop_keys(&["cluster.seeds"]);
        self.rename_trusted_proxies();
        if is_rehearsal {
            self.drop_keys(&PUBLIC);
            self.settings.set("outgoing.rehearsal", true);
        }
        self
    }

    /// Backups up to 0.6.0 may hold this former name of `gateway.sign_in_proxies`, and nobody can edit a backup.
    fn rename_trusted_proxies(&mut self) {
        let Some(former) = self.settings.0.remove("gateway.trusted_proxies") else { return };
        let lists = [self.settings.0.remove("gateway.sign_in_proxies"), Some(former)].into_iter().flatten();
        let proxies = lists.flat_map(|list| if let Value::Array(proxies) = list { proxies } else { vec![list] });
        self.settings.set("gateway.sign_in_proxies", Vec::from_iter(proxies));
    }

    /// The keys that `other` lacks, or has with another value.
    pub fn differences<'a>(&'a self, other: &Self) -> Vec<&'a str> {
        let differs = |key: &&String| match self.files.get(*key) {
            Some(text) => other.files.get(*key) != Some(text),
            None => other.settings.0.get(*key) != self.settings.0.get(*key),
        };
        self.settings.0.keys().filter(differs).map(String::as_str).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_former_name_of_the_sign_in_proxies_in_a_backup_gets_todays_name() {
        let mut portable = Portable::default();
        portable.settings.set("gateway.sign_in_proxies", json!(["10.0.0.1"]));
        portable.settings.set("gateway.trusted_proxies", json!(["10.0.0.2"]));

        let restored = |is_rehearsal| json!(portable.clone().restored(is_rehearsal).settings.0);

        assert_eq!(restored(false), json!({ "gateway.sign_in_proxies": ["10.0.0.1", "10.0.0.2"] }));
        assert_eq!(restored(true), json!({ "outgoing.rehearsal": true }));
    }
}
