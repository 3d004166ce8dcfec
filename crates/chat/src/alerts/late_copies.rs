//! The late copies of cluster version 12, which knows no members.
//!
//! For 10 minutes, it ignores a request that names only instances which its source has resolved. `replay/v12.rs` writes
//! the records. They still decide about the end of an alert that was open at the upgrade.

use super::index;
use super::report::{AlertSignal, SourceReport};
use crate::on_call::id_key;
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::time::Timestamp;

const GUARD_US: u64 = 10 * 60 * 1_000_000;

/// The record of an instance, and its hash.
fn slot_of(report: &SourceReport, instance: u64) -> (Vec<u8>, u64) {
    let hash = instance ^ index::hash_of(&report.key).first_chunk().copied().map_or(0, u64::from_le_bytes);
    ([&id_key(Family::EndedInstance, report.source)[..], &(hash as u16).to_be_bytes()].concat(), hash)
}

fn ended_at(store: &Overlay<'_>, report: &SourceReport, instance: u64) -> Result<Option<Timestamp>> {
    let (slot, hash) = slot_of(report, instance);
    Ok(store.read::<(u64, Timestamp)>(&slot)?.filter(|(ended, _)| *ended == hash).map(|(_, at)| at))
}

pub(crate) fn is_late(store: &Overlay<'_>, report: &SourceReport) -> Result<bool> {
    let instances = if let AlertSignal::Fire { instances, .. } = &report.signal {
        instances
    } else if report.signal == AlertSignal::Resolve {
        &report.ended
    } else {
        return Ok(false);
    };

    for &instance in instances {
        if ended_at(store, report, instance)?.is_none_or(|at| report.duty.now.0.abs_diff(at.0) >= GUARD_US) {
            return Ok(false);
        }
    }
    Ok(!instances.is_empty())
}

pub(crate) fn record(store: &mut Overlay<'_>, report: &SourceReport) -> Result<()> {
    // The next end of an instance that fires again is no late copy.
    if let AlertSignal::Fire { instances, .. } = &report.signal {
        for &instance in instances {
            if ended_at(store, report, instance)?.is_some() {
                store.delete(slot_of(report, instance).0);
            }
        }
    }

    for &instance in &report.ended {
        let (slot, hash) = slot_of(report, instance);
        store.put(slot, encode(&(hash, report.duty.now)));
    }
    Ok(())
}
