//! The facts about seals that change: how often one was used, and which version of a view is current.
//!
//! Each gateway has a copy, and applies all steps in the order of the relay. So the copies agree without an owner.
//! A gateway knows nothing from before its start. It then trusts the seal.

use super::ClientId;
use lockstep_chat::UserName;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// For each of the two tables. A further record displaces the oldest.
const RECORDS_MAX: usize = 50_000;
const RANDOM_BITS: u32 = 10;

/// An id that tells its time of creation, and sorts by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Serial(pub u64);

impl Serial {
    pub fn fresh() -> Self {
        Self(lockstep_actors::wall_clock::now().0 << RANDOM_BITS | fastrand::u64(..1 << RANDOM_BITS))
    }

    /// Has a later time, also if this gateway's clock is behind.
    pub fn later(self) -> Self {
        Self::fresh().max(Self(self.0 + (1 << RANDOM_BITS)))
    }

    pub fn at(self) -> Timestamp {
        Timestamp(self.0 >> RANDOM_BITS)
    }

    pub fn age(self) -> std::time::Duration {
        std::time::Duration::from_micros(Self::fresh().at().0.saturating_sub(self.at().0))
    }
}

/// A view or an ephemeral message, without its content.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Surface {
    pub id: Serial,
    pub version: Serial,
    pub app: UserName,
    pub user: UserName,
    /// The client that shows a view. All clients of the user show an ephemeral message.
    pub client: Option<ClientId>,
    /// The views below this one, from the bottom.
    pub below: Vec<Serial>,
    pub external_id: String,
}

/// Sent between gateways: add new variants at the end.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Step {
    /// Changes nothing. Afterwards, the gateway has applied all earlier steps.
    CatchUp,
    Use {
        id: Serial,
        uses_max: u8,
    },
    /// Stores a surface, unless it has a later version than `replaces`.
    Put {
        surface: Surface,
        replaces: Option<Serial>,
    },
    /// Also closes the views above it.
    Close(Serial),
    /// Takes back the uses of an id.
    Release(Serial),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Done,
    /// The seal is used up, or the surface is closed.
    Ended,
    /// The surface has this later version.
    Replaced(Serial),
}

#[derive(Default)]
pub(super) struct SealRecords {
    uses: BTreeMap<Serial, u8>,
    /// `None` marks a closed one.
    surfaces: BTreeMap<Serial, Option<Surface>>,
}

fn trim<T>(records: &mut BTreeMap<Serial, T>) {
    while records.len() > RECORDS_MAX {
        records.pop_first();
    }
}

impl SealRecords {
    pub(super) fn apply(&mut self, step: Step) -> Verdict {
        trim(&mut self.uses);
        trim(&mut self.surfaces);
        match step {
            Step::CatchUp => {}
            Step::Release(id) => drop(self.uses.remove(&id)),
            Step::Use { id, uses_max } => match self.uses.entry(id).or_default() {
                uses if *uses >= uses_max => return Verdict::Ended,
                uses => *uses += 1,
            },
            Step::Put { surface, replaces } => match self.surfaces.get(&surface.id) {
                Some(None) => return Verdict::Ended,
                Some(Some(known)) if replaces.is_some_and(|old| known.version > old) => {
                    return Verdict::Replaced(known.version);
                }
                Some(Some(_)) | None => drop(self.surfaces.insert(surface.id, Some(surface))),
            },
            Step::Close(id) => {
                self.surfaces.insert(id, None);
                for (_, later) in self.surfaces.range_mut(id..) {
                    later.take_if(|surface| surface.below.contains(&id));
                }
            }
        }
        Verdict::Done
    }

    /// The newest first.
    pub(super) fn open_surfaces(&self) -> impl Iterator<Item = &Surface> {
        self.surfaces.values().rev().flatten()
    }
}
