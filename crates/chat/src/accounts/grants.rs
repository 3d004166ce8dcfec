//! Grants: what an assistant may do for its person. A grant belongs to a token, and goes with it.

use crate::request::reach::Granted;
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub(crate) const POLICY: &[u8] = Family::AssistantPolicy.prefix();

/// The most conversations that a person can choose. They travel in the code of OAuth, and so in an address.
pub const GRANTED_MAX: usize = 50;

/// The choices of the person.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct GrantTerms {
    pub may_write: bool,
    pub channels: Granted,
    pub ends_at: Timestamp,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// The host that the assistant comes from, or `localhost` for a program on the person's computer.
    pub host: String,
    pub terms: GrantTerms,
    /// A timer sets this. The record stays, so that the person sees why the assistant no longer works.
    pub has_ended: bool,
}

/// The assistants that a team allows. Stored: add new variants at the end.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AssistantPolicy {
    #[default]
    Off,
    All,
    /// Those that come from these hosts.
    Only(Vec<String>),
}

impl AssistantPolicy {
    pub fn allows(&self, host: &str) -> bool {
        match self {
            Self::Off => false,
            Self::All => true,
            Self::Only(hosts) => hosts.iter().any(|allowed| allowed == host),
        }
    }
}

pub(crate) fn policy(store: &Overlay<'_>) -> Result<AssistantPolicy> {
    Ok(store.read(POLICY)?.unwrap_or_default())
}

pub(crate) fn key(user: &UserName, id: TokenId) -> Vec<u8> {
    compose(Family::Grant, &[user.as_str()], Some(id.0.0))
}

pub(crate) fn activity_key(user: &UserName, id: TokenId) -> Vec<u8> {
    compose(Family::GrantActivity, &[user.as_str()], Some(id.0.0))
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName, id: TokenId) -> Result<Option<Grant>> {
    store.read(&key(user, id))
}

pub(crate) fn put(store: &mut Overlay<'_>, user: &UserName, id: TokenId, grant: &Grant) {
    store.put(key(user, id), encode(grant));
}
