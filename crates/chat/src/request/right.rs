//! The permissions that requests need. The folder `access` checks them.

use crate::types::caller::TokenHash;
use crate::types::names::{ChannelName, UserName};

/// The permission that an operation or a query needs. An operator has every permission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Right<'a> {
    /// Any user, unless the token may only post.
    Read,
    /// Any user, unless the token may only read or only post.
    Write,
    /// Any user, also with a post-only token. A webhook of a private channel posts only there. Other webhooks post to
    /// all public channels.
    Post(&'a ChannelName),
    /// Continuing an upload, which needed `Post` for the file's channel.
    ContinueUpload,
    /// This user, or an admin.
    OwnerOrAdmin(&'a UserName),
    Admin,
    /// The caller holds this password link.
    Link(&'a TokenHash),
    /// Creating a browser session, or changing a password. The caller needs `Proof::Gateway`.
    Gateway,
    /// The caller knows the cluster's secret.
    Operator,
    /// The caller holds this token.
    Token(&'a TokenHash),
}

impl Right<'_> {
    /// The permission to read a user's personal data. Admins do not have it.
    pub(crate) fn owner_or_operator(caller: Option<&UserName>, owner: &UserName) -> Self {
        if caller == Some(owner) { Self::Read } else { Self::Operator }
    }
}
