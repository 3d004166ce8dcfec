//! The caller of a request, the proof of the caller's identity, and the kinds of token.

use crate::types::names::{ChannelName, Label, UserName};
use serde::{Deserialize, Serialize};
use std::fmt;

/// The BLAKE3 hash of a token. Only the holder knows the token itself.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TokenHash(pub [u8; 32]);

/// Authenticates the user that a request names. Sent from gateways to nodes: add new variants at the end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Proof {
    /// No proof. A cluster without accounts accepts every name.
    #[default]
    Claimed,
    Token(TokenHash),
    /// A gateway vouches for the user, for example after a password check, or because a trusted proxy named the user.
    Gateway,
    /// An operator, who knows the cluster's secret.
    Operator,
    /// The token of a webhook that has a secret. The gateway has checked the signature.
    Signed(TokenHash),
}

/// The caller of a query. For a write, the name and the proof travel in a wrapper (`crates/protocol/src/operation.rs`).
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Caller {
    pub user: UserName,
    pub proof: Proof,
}

/// Shows only a prefix, which is enough to distinguish hashes in logs.
impl fmt::Debug for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TokenHash({:02x}{:02x}..)", self.0[0], self.0[1])
    }
}

/// The permissions of a program's token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Scope {
    /// All permissions of the user.
    All,
    Read,
    Post,
}

/// Stored on disk: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum TokenKind {
    /// A single-use link for setting a password.
    Link,
    /// The session of a browser.
    Browser,
    Program {
        name: Label,
        scope: Scope,
    },
    /// A program that may post to `channel`. If that one is public, it may post to any public channel.
    Webhook {
        channel: ChannelName,
    },
    /// An assistant of this name. Its `Grant` says what it may do.
    Assistant(Label),
}

impl TokenKind {
    /// A session makes a grant without a password. So all that shuts out a thief's sessions must also end the grants.
    pub fn is_of_session(&self) -> bool {
        matches!(self, Self::Browser | Self::Assistant(_))
    }

    /// False for a webhook, which can only post, and for a password link.
    pub(crate) fn acts_as_person(&self) -> bool {
        !matches!(self, Self::Webhook { .. } | Self::Link)
    }

    /// Such a token outlasts a new password, and never ends by itself.
    pub fn is_lasting(&self) -> bool {
        matches!(self, Self::Program { .. } | Self::Webhook { .. })
    }
}
