//! The facts about encrypted tokens that change: how often one was used, and which version of a view is current.
//!
//! Each gateway has a copy, and applies all steps in the order of the relay. So the copies agree without an owner.
//! A gateway knows nothing from before its start. It then trusts the encrypted token, as after the loss of a record.
//! Each record counts for the user who has caused it, and a full table drops from the user with the most.

use super::ClientId;
use crate::limits::fair_map::{Capacity, FairMap};
use lockstep_chat::UserName;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};

/// For each of the two tables.
const RECORDS: Capacity = Capacity { entries_max: 50_000, share: 1_000 };
const RANDOM_BITS: u32 = 10;

/// An id that contains its time of creation, and sorts by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Serial(pub u64);

impl Serial {
    /// Older than each version. A new ephemeral message replaces only this one.
    pub const NONE: Self = Self(0);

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
        /// The person of the encrypted token. It is no part of the released encoding, so it travels behind it (`packet.rs`).
        #[serde(skip)]
        user: Option<UserName>,
    },
    /// Stores a surface, unless it has a later version than `replaces`.
    Put { surface: Surface, replaces: Option<Serial> },
    /// Also closes the views above it.
    Close(Serial),
    /// Takes back the uses of an id.
    Release(Serial),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Done,
    /// The encrypted token is used up, or the surface is closed.
    Ended,
    /// The surface has this later version.
    Replaced(Serial),
}

#[derive(Default)]
pub(super) struct TokenRecords {
    uses: FairMap<Option<UserName>, Serial, u8>,
    /// The value `None` marks a closed one.
    surfaces: FairMap<Option<UserName>, Serial, Option<Surface>>,
}

impl TokenRecords {
    pub(super) fn apply(&mut self, step: Step) -> Verdict {
        match step {
            Step::CatchUp => {}
            Step::Release(id) => drop(self.uses.remove(&id)),
            Step::Use { id, uses_max, user } => match self.uses.get(&id).copied().unwrap_or_default() {
                uses if uses >= uses_max => return Verdict::Ended,
                uses => self.uses.insert_within(RECORDS, user, id, uses + 1),
            },
            Step::Put { surface, replaces } => match self.surfaces.get(&surface.id) {
                Some(None) => return Verdict::Ended,
                Some(Some(known)) if replaces.is_some_and(|old| known.version > old) => {
                    return Verdict::Replaced(known.version);
                }
                Some(Some(_)) | None => self.put(surface, replaces),
            },
            Step::Close(id) => self.close(id),
        }
        Verdict::Done
    }

    /// An ephemeral message can come unasked. So it counts for its sender, until the person uses it.
    fn put(&mut self, surface: Surface, replaces: Option<Serial>) {
        let owner = if replaces == Some(Serial::NONE) { surface.app.clone() } else { surface.user.clone() };
        self.surfaces.insert_within(RECORDS, Some(owner), surface.id, Some(surface));
    }

    fn close(&mut self, id: Serial) {
        let owner = self.surfaces.entries().get(&id).and_then(|(owner, _)| owner.clone());
        self.surfaces.insert_within(RECORDS, owner, id, None);

        for later in self.surfaces.values_from(id) {
            later.take_if(|surface| surface.below.contains(&id));
        }
    }

    /// The newest first.
    pub(super) fn open_surfaces(&self) -> impl Iterator<Item = &Surface> {
        self.surfaces.values().rev().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FLOOD: std::ops::Range<u64> = 2..2 + RECORDS.entries_max as u64;

    fn put(id: u64, app_and_user: [&str; 2], replaces: Option<Serial>) -> Step {
        let id = Serial(id);
        let [app, user] = app_and_user.map(|name| UserName::new(name).expect("a name"));
        let surface =
            Surface { id, version: id, app, user, client: None, below: Vec::new(), external_id: String::new() };
        Step::Put { surface, replaces }
    }

    #[test]
    fn a_used_token_stays_used_during_a_flood_of_another_user() {
        let mut records = TokenRecords::default();
        let mut use_once =
            |id, name: &str| records.apply(Step::Use { id: Serial(id), uses_max: 1, user: UserName::new(name).ok() });
        use_once(1, "ada");
        for id in FLOOD {
            use_once(id, "eve");
        }

        assert_eq!([use_once(1, "ada"), use_once(2, "eve")], [Verdict::Ended, Verdict::Done]);
    }

    #[test]
    fn a_closed_view_outlasts_the_views_and_ephemeral_messages_of_another_user() {
        for (names, replaces) in [(["bot", "eve"], None), (["eve", "ada"], Some(Serial::NONE))] {
            let mut records = TokenRecords::default();
            records.apply(put(1, ["bot", "ada"], None));
            records.apply(Step::Close(Serial(1)));
            for id in FLOOD {
                records.apply(put(id, names, replaces));
            }

            assert_eq!(records.apply(put(1, ["bot", "ada"], None)), Verdict::Ended);
            assert_eq!(records.surfaces.entries().len(), RECORDS.entries_max);
        }
    }
}
