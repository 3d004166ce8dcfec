//! Coordinates the replacement of the cluster's secret and certificate authority after the removal of a machine.
//!
//! The removed machine can read the cluster metadata until the end. So each machine that stays publishes a public key, and the new
//! secret and authority are stored only encrypted to those keys. The machines then switch in five [`Step`]s. None takes a
//! step before all have finished the previous one, so any two of them can talk to each other at all times.
//!
//! Whenever a machine lacks the new keys, all begin again with newer ones. That one rule covers the start, a second
//! removal, and a join.
//!
//! A step only changes files. Processes reload them within 2 s, so a machine waits that long before it reports the
//! step. A machine that is still joining is awaited until it has been silent for two minutes.
//!
//! # Limits
//!
//! - Until the last step, the removed machine has an operator's access. It cannot learn the new keys by reading or
//!   listening, but it could write to this record, just as it could create an admin.
//! - Keys that are stored with the data stay the same, such as those for pushes, the bucket and the client port.
//! - A removed machine that starts afterwards cannot learn of its removal. It behaves like a machine without a quorum.
//! - A machine with only a gateway must join again if it was absent during a rotation for so long that the data nodes
//!   have forgotten it. They forget a stopped gateway whose witness has never voted after an hour, or when they
//!   restart.
//!
//! Not here: the files and the encryption (`lockstep_setup::rotation`).

use crate::service::metadata::ClusterMetadata;
use lockstep_chat::MetadataName;
use lockstep_protocol::ids::ClusterId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The cluster does not list a machine that is still joining. The rotation waits for it until it is silent for this time.
const SILENCE_MAX_S: u64 = 120;
const CHECK_IN_INTERVAL_S: u64 = 30;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Step {
    /// Accept the new authority and the new secret beside the old ones.
    Accept,
    /// Show a certificate of the new authority.
    Present,
    /// Stop trusting the old authority. Until then, the removed machine could pose as a peer, and be sent the secret.
    Distrust,
    /// Send the new secret to peers, and sign with it.
    Send,
    /// Stop accepting the old secret.
    Retire,
}

impl Step {
    pub const ALL: [Self; 5] = [Self::Accept, Self::Present, Self::Distrust, Self::Send, Self::Retire];
}

/// The next action of one machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    Wait,
    /// Make new keys for all machines.
    Generate,
    /// Take a step towards the keys in this ciphertext.
    Take(Step, String),
    Finish,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Participant {
    processes: Vec<String>,
    /// A machine that has only just used its join code has none yet.
    public_key: Option<String>,
    /// The new keys, encrypted to `public_key`.
    ciphertext: Option<String>,
    done: Option<Step>,
    seen_at_s: u64,
}

impl Participant {
    fn is(&self, processes: &[String]) -> bool {
        self.processes.iter().any(|process| processes.contains(process))
    }

    fn is_awaited(&self, listed: &[String], now_s: u64) -> bool {
        self.is(listed) || now_s.saturating_sub(self.seen_at_s) < SILENCE_MAX_S
    }
}

/// In its functions, `listed` names all processes that the cluster expects, also those that do not answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Rotation {
    /// Empty unless a rotation runs. A restore founds another cluster, which ignores a rotation that it finds in the backup.
    cluster: String,
    /// The processes of the removed machines. They may still run, and must not take part.
    removed: Vec<String>,
    participants: Vec<Participant>,
}

impl ClusterMetadata for Rotation {
    const NAME: MetadataName = MetadataName::Rotation;
}

impl Rotation {
    pub fn is_idle(&self) -> bool {
        self.cluster.is_empty()
    }

    pub fn runs_in(&self, cluster: ClusterId) -> bool {
        self.cluster == cluster.to_string()
    }

    /// The keys of a rotation that already runs are discarded, because the removed machine may know them.
    pub fn begin(&mut self, cluster: ClusterId, removed: &[String]) {
        if !self.runs_in(cluster) {
            *self = Self { cluster: cluster.to_string(), ..Self::default() };
        }
        self.removed = Vec::from_iter(self.removed.iter().chain(removed).cloned().collect::<BTreeSet<_>>());
        self.participants.retain(|participant| !participant.is(removed));
        self.discard_keys();
    }

    fn discard_keys(&mut self) {
        for participant in &mut self.participants {
            (participant.ciphertext, participant.done) = (None, None);
        }
    }

    /// Makes the other machines wait for the one with these processes.
    pub fn check_in(&mut self, processes: &[String], public_key: Option<&str>, now_s: u64) {
        if self.is_idle() || processes.iter().any(|process| self.removed.contains(process)) {
            return;
        }

        self.participants.retain(|known| !known.is(processes) || known.public_key.as_deref() == public_key);
        match self.participants.iter_mut().find(|known| known.is(processes)) {
            Some(known) if now_s.abs_diff(known.seen_at_s) < CHECK_IN_INTERVAL_S => {}
            Some(known) => known.seen_at_s = now_s,
            None => self.participants.push(Participant {
                processes: processes.to_vec(),
                public_key: public_key.map(str::to_owned),
                ciphertext: None,
                done: None,
                seen_at_s: now_s,
            }),
        }
    }

    /// The processes that hold the others up: those without a public key, or else those with the fewest steps.
    pub fn waits_for<'a>(&'a self, listed: &'a [String], now_s: u64) -> Vec<&'a String> {
        let absent = self.absent(listed, now_s);
        if !absent.is_empty() {
            return absent;
        }

        let least = self.awaited(listed, now_s).map(|participant| participant.done).min();
        let last = self.awaited(listed, now_s).filter(|participant| Some(participant.done) == least);
        last.flat_map(|participant| &participant.processes).collect()
    }

    fn awaited(&self, listed: &[String], now_s: u64) -> impl Iterator<Item = &Participant> {
        self.participants.iter().filter(move |participant| participant.is_awaited(listed, now_s))
    }

    fn absent<'a>(&'a self, listed: &'a [String], now_s: u64) -> Vec<&'a String> {
        let has_key =
            |process| self.participants.iter().any(|one| one.public_key.is_some() && one.processes.contains(process));
        let expected = listed.iter().chain(self.awaited(listed, now_s).flat_map(|participant| &participant.processes));
        expected.filter(|process| !self.removed.contains(process) && !has_key(*process)).collect()
    }

    pub fn next(&self, processes: &[String], listed: &[String], now_s: u64) -> Next {
        let Some(own) = self.participants.iter().find(|participant| participant.is(processes)) else {
            return Next::Wait;
        };
        if !self.absent(listed, now_s).is_empty() {
            return Next::Wait;
        }

        let Some(ciphertext) = own.ciphertext.clone() else { return Next::Generate };
        if self.awaited(listed, now_s).any(|participant| participant.ciphertext.is_none()) {
            return Next::Generate;
        }
        if self.awaited(listed, now_s).any(|participant| participant.done < own.done) {
            return Next::Wait;
        }

        let step = Step::ALL.into_iter().find(|step| Some(*step) > own.done);
        step.map_or(Next::Finish, |step| Next::Take(step, ciphertext))
    }

    /// Hands new keys to the machines. `encrypt` gets the public key of each one.
    pub fn distribute(&mut self, listed: &[String], now_s: u64, encrypt: impl Fn(&str) -> Option<String>) {
        self.discard_keys();
        self.participants.retain(|participant| participant.is_awaited(listed, now_s));
        for participant in &mut self.participants {
            participant.ciphertext = participant.public_key.as_deref().and_then(&encrypt);
        }
    }

    /// A step towards keys that were discarded in the meantime does not count.
    pub fn complete(&mut self, step: Step, ciphertext: &str) {
        if let Some(own) = self.participants.iter_mut().find(|one| one.ciphertext.as_deref() == Some(ciphertext)) {
            own.done = Some(step);
        }
    }
}

#[cfg(test)]
mod tests;
