//! The settings and the state of SCIM, LDAP, and the provider's groups. `crate::provisioning` acts on them.

use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{MetadataName, TokenHash};
use lockstep_outgoing::ldap::Server;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};

/// Only an operator's command changes the settings in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Directory {
    pub scim: Option<Scim>,
    pub ldap: Option<Ldap>,
    pub sign_on: SignOnOptions,
}

impl ClusterMetadata for Directory {
    const NAME: MetadataName = MetadataName::Directory;
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scim {
    pub token: TokenHash,
    /// Accurate to a minute.
    pub changed_at: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ldap {
    pub server: Server,
    /// The time between two syncs.
    pub interval_s: u64,
    pub changed_at: Option<Timestamp>,
    /// Why the last sync has failed or stopped.
    pub problem: Option<String>,
}

/// The options of single sign-on that came after release 3 had fixed the form of its record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SignOnOptions {
    /// The provider's groups whose names begin so become groups here. `None` for none.
    pub group_prefix: Option<String>,
    /// Whether an address counts as verified even if the provider denies it.
    pub ignores_verification: bool,
}
