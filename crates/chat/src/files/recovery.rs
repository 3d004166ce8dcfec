//! The ids of the files that a recovery may have lost. Their objects in the bucket may be the only copies.

use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::FileId;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const DAY_US: u64 = 24 * 3_600 * 1_000_000;
const KEPT_US: u64 = 30 * DAY_US;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveryGap {
    after: Timestamp,
    recovered_at: Timestamp,
}

impl RecoveryGap {
    fn lasts_at(&self, now: Timestamp) -> bool {
        now.0.saturating_sub(self.recovered_at.0) < KEPT_US
    }

    /// Whether the objects of this file must stay, although the store does not list it.
    pub fn keeps(&self, id: FileId, now: Timestamp) -> bool {
        self.lasts_at(now) && (self.after..=self.recovered_at).contains(&id.0)
    }
}

fn key() -> Vec<u8> {
    compose(Family::RecoveryGap, &[], None)
}

/// Runs for the first view after `lockstep recover`. `last` is the last timestamp that the recovered node had.
pub fn record(store: &mut Overlay<'_>, last: Timestamp, recovered_at: Timestamp) -> Result<()> {
    // An upload waits a day for its post, which may be among the lost writes.
    let mut after = Timestamp(last.0.saturating_sub(DAY_US));
    if let Some(earlier) = store.read::<RecoveryGap>(&key())?
        && earlier.lasts_at(recovered_at)
    {
        after = after.min(earlier.after);
    }

    store.put(key(), encode(&RecoveryGap { after, recovered_at }));
    Ok(())
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadRecoveryGap;

impl Read for ReadRecoveryGap {
    type Output = Option<RecoveryGap>;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        Ok(store.read(&key())?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::prelude::Cluster;

    #[test]
    fn only_the_files_of_the_gap_are_kept_for_30_days_also_after_a_second_recovery() {
        let day = |number: u64| Timestamp(number * DAY_US);
        let cluster = Cluster::open();
        let mut store = Overlay::new(&cluster.disk);
        record(&mut store, day(10), day(12)).expect("recorded");
        record(&mut store, day(13), day(14)).expect("recorded");

        let gap: RecoveryGap = store.read(&key()).expect("reads").expect("a gap");
        let kept_at = |now| [8, 9, 14, 15].map(|id| gap.keeps(FileId(day(id)), day(now)));
        assert_eq!(kept_at(43), [false, true, true, false]);
        assert_eq!(kept_at(44), [false; 4]);
    }
}
