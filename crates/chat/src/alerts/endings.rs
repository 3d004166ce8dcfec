//! The instances that a source has resolved. They tell a late copy from an alert that fires again.
//!
//! Two unlinked Alertmanagers send everything twice, in any order. A late copy must neither open an old incident again,
//! nor resolve the next one. But each sender keeps its own order. So a firing is no copy if its sender has ended the
//! instance before: Alertmanager resolves by timeout, and fires again with the same start.

use super::index;
use crate::on_call;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, damaged, decode, encode};
use crate::types::time::Timestamp;

/// How long an ended instance marks copies as late.
const GUARD_US: u64 = 10 * 60 * 1_000_000;
const SENDERS_MAX: usize = 8;

struct Ending {
    /// Of the alert's key and the instance.
    hash: u64,
    at: Timestamp,
    /// The senders that have reported the end. Empty if one of them is unknown.
    senders: Vec<u64>,
}

impl Ending {
    /// The senders follow the record of cluster version 12, if there are any.
    fn decode(slot: &[u8], bytes: &[u8]) -> Result<Self> {
        let ((hash, at), rest) = postcard::take_from_bytes(bytes).map_err(|error| damaged(slot, error))?;
        let senders = if rest.is_empty() { Vec::new() } else { decode(slot, rest)? };
        Ok(Self { hash, at, senders })
    }

    fn encode(&self) -> Vec<u8> {
        let Self { hash, at, senders } = self;
        if senders.is_empty() { encode(&(hash, at)) } else { encode(&(hash, at, senders)) }
    }

    /// In doubt it is true, so that the firing rings.
    fn may_be_from(&self, sender: u64) -> bool {
        self.senders.is_empty() || self.senders.len() >= SENDERS_MAX || self.senders.contains(&sender)
    }

    fn add_sender(&mut self, sender: Option<u64>) {
        match sender {
            Some(sender) if self.may_be_from(sender) => {}
            Some(sender) => self.senders.push(sender),
            None => self.senders.clear(),
        }
    }
}

/// The endings of one alert's key, as one request sees them.
pub(super) struct Endings<'a> {
    pub source: Timestamp,
    pub key: &'a str,
    /// `None` in the operation of cluster version 12, which takes each firing for a twin's.
    pub sender: Option<u64>,
    pub now: Timestamp,
}

impl Endings<'_> {
    /// The record of an instance, and its hash. Two routes can send one instance under two keys, and each must resolve.
    ///
    /// A source has 65,536 slots, so no job removes records. A collision forgets an instance, whose late copy then rings.
    fn slot_of(&self, instance: u64) -> (Vec<u8>, u64) {
        let hash = instance ^ index::hash_of(self.key).first_chunk().copied().map_or(0, u64::from_le_bytes);
        (on_call::ended_key(self.source, hash as u16), hash)
    }

    fn find(&self, store: &Overlay<'_>, instance: u64) -> Result<Option<Ending>> {
        let (slot, hash) = self.slot_of(instance);
        let ending = store.get(&slot)?.map(|bytes| Ending::decode(&slot, &bytes)).transpose()?;
        Ok(ending.filter(|ending| ending.hash == hash))
    }

    /// Whether each instance has a recent ending that fits. False without instances.
    fn have_ended(&self, store: &Overlay<'_>, instances: &[u64], fits: &dyn Fn(&Ending) -> bool) -> Result<bool> {
        for &instance in instances {
            let Some(ending) = self.find(store, instance)? else { return Ok(false) };
            if self.now.0.abs_diff(ending.at.0) >= GUARD_US || !fits(&ending) {
                return Ok(false);
            }
        }
        Ok(!instances.is_empty())
    }

    pub(super) fn is_late_firing(&self, store: &Overlay<'_>, instances: &[u64]) -> Result<bool> {
        self.have_ended(store, instances, &|ending| !self.sender.is_some_and(|sender| ending.may_be_from(sender)))
    }

    pub(super) fn is_late_end(&self, store: &Overlay<'_>, instances: &[u64]) -> Result<bool> {
        self.have_ended(store, instances, &|_| true)
    }

    /// The next end of an instance that fires again is no late copy.
    pub(super) fn forget(&self, store: &mut Overlay<'_>, firing: &[u64]) -> Result<()> {
        for &instance in firing {
            if self.find(store, instance)?.is_some() {
                store.delete(self.slot_of(instance).0);
            }
        }
        Ok(())
    }

    pub(super) fn record(&self, store: &mut Overlay<'_>, ended: &[u64]) -> Result<()> {
        for &instance in ended {
            let (slot, hash) = self.slot_of(instance);
            let first = || Ending { hash, at: self.now, senders: Vec::from_iter(self.sender) };
            let mut ending = self.find(store, instance)?.unwrap_or_else(first);

            ending.at = self.now;
            ending.add_sender(self.sender);
            store.put(slot, ending.encode());
        }
        Ok(())
    }

    /// A late copy ends no instance, or the report that resolves its alert would count as late. It only adds its sender.
    pub(super) fn record_copy(&self, store: &mut Overlay<'_>, ended: &[u64]) -> Result<()> {
        if self.sender.is_none() {
            return Ok(());
        }

        for &instance in ended {
            if let Some(mut ending) = self.find(store, instance)? {
                ending.add_sender(self.sender);
                store.put(self.slot_of(instance).0, ending.encode());
            }
        }
        Ok(())
    }
}
