//! Tracks the processes that contacted this node recently, and the highest cluster version that each knows.
//!
//! Nodes and witnesses send peer messages all the time, so they count as missing after `VOTER_TIMEOUT`. Gateways
//! without a witness only probe for the primary. They count for `GATEWAY_TIMEOUT`, so that a restarting gateway is not
//! forgotten. `lockstep_protocol::coordinator` uses the result.

use crate::gateway::GatewaySeen;
use crate::lock;
use lockstep_protocol::ids::{Address, Peer, Voter};
use lockstep_protocol::version::{KnownVersions, NEWEST};
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

/// How long a node or witness counts as present after its last peer message.
const VOTER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a gateway counts after its last request.
pub const GATEWAY_TIMEOUT: Duration = Duration::from_secs(3_600);
/// The most names that are remembered. A caller with the secret could make up any number.
pub const NAMES_MAX: usize = 1_000;

/// The caller names of operator commands, which are not part of the cluster.
pub const COMMANDS: [&str; 2] = ["operator", "health"];

#[derive(Debug)]
struct Contact {
    version: u16,
    at: Instant,
    address: Option<Address>,
    /// A gateway's URL for browsers.
    url: Option<String>,
}

impl Contact {
    /// Voters are kept this long too, because a silent witness hides the requests of its gateway in [`Heard::versions`].
    fn is_recent(&self) -> bool {
        self.at.elapsed() < GATEWAY_TIMEOUT
    }
}

/// Whether another name fits. A full map first evicts its expired names.
pub(crate) fn make_space<K: Ord, V>(names: &mut BTreeMap<K, V>, is_recent: impl Fn(&V) -> bool) -> bool {
    if names.len() >= NAMES_MAX {
        names.retain(|_, value| is_recent(value));
    }
    names.len() < NAMES_MAX
}

#[derive(Debug)]
pub struct Heard {
    /// A new cluster starts with the newest version only if all these nodes know it.
    seeds: Vec<Address>,
    voters: Mutex<BTreeMap<Voter, Contact>>,
    callers: Mutex<BTreeMap<String, Contact>>,
}

impl Heard {
    /// `seeds` are the other data nodes of a new cluster.
    pub fn new(seeds: Vec<Address>) -> Self {
        Self { seeds, voters: Mutex::default(), callers: Mutex::default() }
    }

    /// Records a peer message.
    pub fn peer_message(&self, from: &Peer, version: u16) {
        let mut voters = lock(&self.voters);
        if let Some(last) = voters.get_mut(&from.voter).filter(|last| last.address.as_ref() == Some(&from.address)) {
            (last.version, last.at) = (version, Instant::now());
        } else if voters.contains_key(&from.voter) || make_space(&mut voters, Contact::is_recent) {
            let last = Contact { version, at: Instant::now(), address: Some(from.address.clone()), url: None };
            voters.insert(from.voter.clone(), last);
        }
    }

    /// Records a gateway's request, and its URL for browsers.
    pub fn call(&self, from: &str, version: u16, url: Option<&str>) {
        if COMMANDS.contains(&from) {
            return;
        }
        let mut callers = lock(&self.callers);
        if let Some(last) = callers.get_mut(from) {
            (last.version, last.at) = (version, Instant::now());
            if last.url.as_deref() != url {
                last.url = url.map(str::to_owned);
            }
        } else if make_space(&mut callers, Contact::is_recent) {
            let url = url.map(str::to_owned);
            callers.insert(from.to_owned(), Contact { version, at: Instant::now(), address: None, url });
        }
    }

    /// Forgets a gateway that was stopped for good.
    pub fn forget(&self, gateway: &str) {
        lock(&self.callers).remove(gateway);
    }

    /// The versions of all recently seen processes, by name.
    pub fn versions(&self) -> KnownVersions {
        let callers = lock(&self.callers);
        let callers = callers.iter().filter(|(_, last)| last.is_recent());
        let mut versions: KnownVersions = callers.map(|(name, last)| (name.clone(), last.version)).collect();
        for (voter, last) in lock(&self.voters).iter() {
            let name = voter.process_name();
            if last.at.elapsed() < VOTER_TIMEOUT {
                versions.insert(name, last.version);
            } else {
                versions.remove(&name);
            }
        }
        versions
    }

    /// The recently seen gateways that have a URL, sorted by name.
    pub fn gateways(&self) -> Vec<GatewaySeen> {
        let callers = lock(&self.callers);
        let recent = callers.iter().filter(|(_, last)| last.is_recent());
        recent.filter_map(|(name, last)| Some(GatewaySeen { name: name.clone(), url: last.url.clone()? })).collect()
    }

    /// Whether all other seeds of a new cluster know the newest version.
    pub fn seeds_know_newest(&self) -> bool {
        let voters = lock(&self.voters);
        let knows =
            |seed: &Address| voters.values().any(|last| last.address.as_ref() == Some(seed) && last.version >= NEWEST);
        self.seeds.iter().all(knows)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::runtime::executor::tests::peer;
    use lockstep_protocol::version::FIRST;

    #[test]
    fn r27_the_last_reported_version_of_each_process_counts() {
        let heard = Heard::new(vec![peer(2).address]);
        assert!(!heard.seeds_know_newest());
        heard.peer_message(&peer(2), FIRST);
        heard.call("gateway-1", FIRST, None);
        heard.call("operator", FIRST, None);
        assert!(!heard.seeds_know_newest());
        let names = |versions: KnownVersions| versions.into_iter().collect::<Vec<_>>();
        assert_eq!(names(heard.versions()), [("gateway-1".to_owned(), FIRST), ("node-2".to_owned(), FIRST)]);
        heard.peer_message(&peer(2), NEWEST);
        heard.call("gateway-1", NEWEST, None);
        assert!(heard.seeds_know_newest());
        assert_eq!(names(heard.versions()), [("gateway-1".to_owned(), NEWEST), ("node-2".to_owned(), NEWEST)]);
    }

    #[test]
    fn expired_names_make_space_for_new_ones() {
        let heard = Heard::new(Vec::new());
        let contact = |id| {
            heard.peer_message(&peer(id), FIRST);
            heard.call(&format!("gateway-{id}"), FIRST, None);
        };
        (1..).take(NAMES_MAX + 1).for_each(contact);
        assert_eq!(heard.versions().len(), 2 * NAMES_MAX);
        lock(&heard.voters).values_mut().for_each(|last| last.at -= GATEWAY_TIMEOUT);
        lock(&heard.callers).values_mut().for_each(|last| last.at -= GATEWAY_TIMEOUT);
        contact(5_000);
        assert_eq!(Vec::from_iter(heard.versions().into_keys()), ["gateway-5000", "node-5000"]);
    }
}
