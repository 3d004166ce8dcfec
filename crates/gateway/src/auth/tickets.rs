//! A ticket authenticates a WebSocket through its URL, because Slack's clients send no token there.
//!
//! A ticket names its caller and lasts 30 s. All gateways sign with the same key, which they derive from the cluster's
//! secret. So any gateway accepts a ticket. Gateways do not share the used tickets, so a ticket works once at each
//! gateway.

use blake3::{Hash, OUT_LEN, derive_key, keyed_hash};
use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use lockstep_chat::Caller;
use lockstep_net::Secrets;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::lock;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

const LIFE_US: u64 = 30_000_000;

#[derive(Serialize, Deserialize)]
struct Ticket<K> {
    caller: Caller,
    /// The purpose, as the issuer defines it.
    kind: K,
    ends_at: Timestamp,
}

/// The expiry and the hash of a used ticket.
type Taken = (Timestamp, [u8; OUT_LEN]);

/// The tickets of one gateway. Clones share the state.
#[derive(Clone)]
pub struct Tickets {
    secrets: Secrets,
    taken: Arc<Mutex<BTreeSet<Taken>>>,
}

fn sign(secret: &str, ticket: &[u8]) -> Hash {
    keyed_hash(&derive_key("lockstep 2026-12 tickets of web sockets", secret.as_bytes()), ticket)
}

impl Tickets {
    pub fn new(secrets: impl Into<Secrets>) -> Self {
        Self { secrets: secrets.into(), taken: Arc::default() }
    }

    /// None if the caller cannot be serialized.
    pub fn issue(&self, caller: Caller, kind: impl Serialize, now: Timestamp) -> Option<String> {
        let ticket = postcard::to_vec(&Ticket { caller, kind, ends_at: Timestamp(now.0 + LIFE_US) }).ok()?;
        Some(HEX.encode(&[&ticket[..], sign(&self.secrets.current(), &ticket).as_bytes()].concat()))
    }

    /// Redeems a ticket. None if it is invalid, expired or used.
    pub fn take<K: DeserializeOwned>(&self, ticket: &str, now: Timestamp) -> Option<(Caller, K)> {
        let bytes = HEX.decode(ticket.as_bytes()).ok()?;
        let (ticket, signature) = bytes.split_at_checked(bytes.len().checked_sub(OUT_LEN)?)?;
        let signature = Hash::from_slice(signature).ok()?;
        if self.secrets.accepted().iter().all(|secret| sign(secret, ticket) != signature) {
            return None;
        }
        let Ticket { caller, kind, ends_at } = postcard::from_bytes(ticket).ok()?;
        self.use_once(signature, ends_at, now).then_some((caller, kind))
    }

    /// Whether a ticket of any kind is unexpired, and new to this gateway. It is used up afterwards.
    pub fn use_once(&self, hash: Hash, ends_at: Timestamp, now: Timestamp) -> bool {
        let mut taken = lock(&self.taken);
        while taken.first().is_some_and(|(ends_at, _)| *ends_at <= now) {
            taken.pop_first();
        }
        ends_at > now && taken.insert((ends_at, hash.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Proof, UserName};

    #[test]
    fn a_ticket_is_taken_once_and_in_time_and_at_any_gateway() {
        let here = Tickets::new("secret");
        let there = Tickets::new("secret");
        let now = Timestamp(1_000);
        let caller = Caller { user: UserName::new("ada").expect("a name"), proof: Proof::Claimed };
        let issue = || here.issue(caller.clone(), 7_u8, now).expect("a ticket");
        let ticket = issue();
        assert_eq!(there.take::<u8>(&ticket, now), Some((caller.clone(), 7_u8)));
        assert_eq!(there.take::<u8>(&ticket, now), None, "taken");
        let late = Timestamp(now.0 + LIFE_US);
        assert_eq!(here.take::<u8>(&issue(), late), None, "too old");
        assert_eq!(Tickets::new("other").take::<u8>(&issue(), now), None, "of another cluster");
        for bad in ["", "00", "xyz", &issue()[2..], &format!("{}00", issue())] {
            assert_eq!(here.take::<u8>(bad, now), None, "{bad}");
        }
    }
}
