//! The client that a limit counts for.
//!
//! Not here: which client a request belongs to (`http/caller.rs`).

use ipnet::IpNet;
use lockstep_chat::{TokenHash, UserName};
use std::net::IpAddr;

/// One subscriber usually has all IPv6 addresses with a prefix of this length.
const SUBSCRIBER_BITS: u8 = 64;

/// A clone allocates nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ClientKey {
    /// A token that the cluster knows, with its owner.
    Token(UserName, TokenHash),
    /// All tokens of a user together, or a user whom a proxy has signed in.
    User(UserName),
    /// Webhooks share one account, so each is a client of its own.
    Webhook(TokenHash),
    /// A client without a known token. A cluster without accounts needs no token, so it allows an address as much as a token.
    Address { network: Option<IpNet>, is_cluster_closed: bool },
}

impl ClientKey {
    /// The same client, whichever of its tokens it uses.
    #[must_use]
    pub fn whole(self) -> Self {
        if let Self::Token(user, _) = self { Self::User(user) } else { self }
    }
}

/// The addresses that a limit treats as one client.
pub fn subscriber(address: IpAddr) -> IpNet {
    // An IPv4 address is too short for the prefix, and stands for itself.
    IpNet::new(address, SUBSCRIBER_BITS).map_or_else(|_| address.into(), |network| network.trunc())
}

#[cfg(test)]
impl ClientKey {
    pub(super) fn user(name: &str) -> Self {
        Self::User(UserName::new(name).expect("a name"))
    }
}
