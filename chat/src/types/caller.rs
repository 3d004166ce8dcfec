//! The caller of a request, and the proof of the caller's identity.

use crate::UserName;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The BLAKE3 hash of a token. Only the holder knows the token itself.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TokenHash(pub [u8; 32]);

/// Authenticates the user that a request names. Sent from gateways to nodes: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Proof {
    /// No proof. An open cluster accepts every name.
    #[default]
    Claimed,
    Token(TokenHash),
    /// A gateway vouches for the user, for example after a password check, or because a trusted proxy named the user.
    Gateway,
    /// An operator, who knows the cluster's secret.
    Operator,
}

/// The caller of a query. For a write, the name and the proof travel in a wrapper (`protocol/src/operation.rs`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Caller {
    pub user: UserName,
    pub proof: Proof,
}

/// Shows only a prefix, which is enough to tell hashes apart in logs.
impl fmt::Debug for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TokenHash({:02x}{:02x}..)", self.0[0], self.0[1])
    }
}
