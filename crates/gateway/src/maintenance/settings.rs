//! The settings of the whole team. Only an operator's command changes them, and a value in a machine's own file wins.

use crate::maintenance::file_limits::{FileLimits, RefusedUpload};
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::MetadataName;
use lockstep_outgoing::Secret;
use lockstep_outgoing::mail::Server;
use lockstep_repository::{BackupLocation, PublicKey};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

pub const FILES: &str = "files";
pub const MAIL: &str = "mail";
pub const ALLOWED_HOSTS: &str = "allowed-hosts";
/// More changes within one round of the admin notifications would lose their messages, but not their entries in the audit log.
const CHANGES_KEPT: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupPlan {
    pub place: BackupLocation,
    pub key: PublicKey,
    /// In UTC.
    pub hour: u8,
    /// How many months keep a backup.
    pub months: u16,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct TeamSettings {
    pub mail: Option<Server>,
    pub backups: Option<BackupPlan>,
    /// The id of the folder at each path that was ever chosen for backups. Release 4 gave none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub folder_ids: BTreeMap<String, u64>,
    pub allowed_hosts: Vec<String>,
    /// The address is secret, because a ping from anybody silences the outside service.
    pub ping: Option<Secret>,
    #[serde(skip_serializing_if = "FileLimits::is_default")]
    pub files: FileLimits,
    /// The limits in the own file of each gateway, unless they are the defaults.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub own_files: BTreeMap<String, FileLimits>,
    /// New limits remove it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refused_upload: Option<RefusedUpload>,
    /// For each gateway, the settings for which its own file has another value.
    pub differing: BTreeMap<String, BTreeSet<String>>,
    /// The last changes as sentences for the admins, by their numbers.
    pub changes: BTreeMap<u64, String>,
}

impl ClusterMetadata for TeamSettings {
    const NAME: MetadataName = MetadataName::Settings;
}

impl TeamSettings {
    pub fn folder_id(&self, place: &BackupLocation) -> Option<u64> {
        self.folder_ids.get(&place.to_string()).copied()
    }

    /// Whether the team has a mail server, or any gateway has one of its own.
    pub fn has_mail(&self) -> bool {
        self.mail.is_some() || self.differing.values().any(|names| names.contains(MAIL))
    }

    /// The sentence is stored with the change itself, so no crash can keep it from the admins.
    pub fn announce(&mut self, sentence: String) {
        let number = self.changes.last_key_value().map_or(1, |(last, _)| last + 1);
        self.changes.insert(number, sentence);
        if self.changes.len() > CHANGES_KEPT {
            self.changes.pop_first();
        }
    }
}
