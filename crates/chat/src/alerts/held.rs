//! Holds a firing that may be a twin's late copy. No firing is dropped.
//!
//! Two unlinked Alertmanagers send everything twice, in any order. So a firing from another sender, within a minute of
//! its member's end, waits 6 minutes for a further end. Without one, it rings.

use super::members::SENDERS_MAX;
use super::records::{GroupMember, INSTANCES_MAX, Roster};
use super::seconds_after;
use crate::on_call::{AlertTask, id_key};
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::alerts::AlertCard;
use crate::types::ids::{SourceId, TeamId};
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

const DOUBT_SECONDS: u64 = 60;
/// Longer than Alertmanager's usual `group_interval`, after which it sends an end.
const HOLD_SECONDS: u64 = 360;

tagged! {
    /// The last end of a member.
    pub struct Ending;
    /// Of the alert's key and the fingerprint.
    Hash(hash: u64),
    At(at: Timestamp),
    StartsAt(starts_at: Option<Timestamp>) = None,
    EndsAt(ends_at: Option<Timestamp>) = None,
    /// Those that have reported it.
    Senders(senders: Vec<u64>),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldFiring {
    /// Its `ends_at` is the end that has caused the doubt.
    member: GroupMember,
    sender: u64,
    until: Timestamp,
}

tagged! {
    #[derive(Clone, Debug, Default, PartialEq, Eq)]
    pub struct Held;
    Firings(firings: Vec<HeldFiring>),
    Card(card: AlertCard),
}

impl Held {
    fn due_at(&self) -> Option<Timestamp> {
        self.firings.iter().map(|firing| firing.until).min()
    }
}

/// One key of one source, with or without an open alert.
#[derive(Clone, Copy)]
pub(super) struct Group {
    pub(super) source: SourceId,
    pub(super) team: TeamId,
    pub(super) key: [u8; 32],
}

pub(super) fn of(store: &Overlay<'_>, source: SourceId, key: &[u8; 32]) -> Result<Option<Held>> {
    store.read(&held_key(source, key))
}

fn held_key(source: SourceId, key: &[u8; 32]) -> Vec<u8> {
    [&id_key(Family::HeldFiring, source)[..], key].concat()
}

impl Group {
    /// A source has 65,536 slots, so no job removes records. A collision forgets an end, whose late copy then rings.
    fn slot_of(&self, fingerprint: u64) -> (Vec<u8>, u64) {
        let hash = fingerprint ^ self.key.first_chunk().copied().map_or(0, u64::from_le_bytes);
        ([&id_key(Family::EndedMember, self.source)[..], &(hash as u16).to_be_bytes()].concat(), hash)
    }

    fn ending(&self, store: &Overlay<'_>, fingerprint: u64) -> Result<Option<Ending>> {
        let (slot, hash) = self.slot_of(fingerprint);
        Ok(store.read::<Ending>(&slot)?.filter(|ending| ending.hash == hash))
    }

    /// Also moves the timer.
    fn change<T>(&self, store: &mut Overlay<'_>, change: impl FnOnce(&mut Held) -> T) -> Result<T> {
        let Self { source, team, key } = *self;
        let old = of(store, source, &key)?.unwrap_or_default();
        let mut new = old.clone();
        let result = change(&mut new);

        if new != old {
            AlertTask::Release { source, team, key }.reschedule(store, old.due_at(), new.due_at());
            store.set(held_key(source, &key), new.due_at().map(|_| encode(&new)));
        }
        Ok(result)
    }

    /// `has_fired` says that this request has ended the member in an alert. Otherwise it may only repeat a known end.
    pub(super) fn record_end(
        &self,
        store: &mut Overlay<'_>,
        member: &GroupMember,
        has_fired: bool,
        (sender, now): (u64, Timestamp),
    ) -> Result<()> {
        let GroupMember { fingerprint, starts_at, ends_at, .. } = *member;
        let (slot, hash) = self.slot_of(fingerprint);
        let is_repeated = |ending: &Ending| !has_fired && ends_at <= ending.ends_at && starts_at <= ending.starts_at;
        let known = self.ending(store, fingerprint)?.filter(is_repeated);

        let mut ending = known.unwrap_or(Ending { hash, at: now, starts_at, ends_at, senders: Vec::new() });
        if !ending.senders.contains(&sender) && ending.senders.len() < SENDERS_MAX {
            ending.senders.push(sender);
        }
        store.put(slot, encode(&ending));
        Ok(())
    }

    /// Any sender's end counts. In a linked pair, the first twin answers the other's stale firing with its end again.
    pub(super) fn cancel(&self, store: &mut Overlay<'_>, roster: &Roster) -> Result<()> {
        let is_ended =
            |firing: &HeldFiring| roster.resolved.iter().any(|one| one.fingerprint == firing.member.fingerprint);
        self.change(store, |held| held.firings.retain(|firing| !is_ended(firing)))
    }

    /// Holds the doubtful members of a request, and returns the others. Each has the end from which it returns.
    pub(super) fn sift(
        &self,
        store: &mut Overlay<'_>,
        roster: &Roster,
        card: &AlertCard,
        now: Timestamp,
        fires: &dyn Fn(u64) -> bool,
    ) -> Result<Vec<GroupMember>> {
        let mut live = Vec::new();
        let mut doubtful = Vec::new();
        for listed in &roster.firing {
            let ending = if fires(listed.fingerprint) { None } else { self.ending(store, listed.fingerprint)? };
            let ends_at = ending.as_ref().and_then(|ending| ending.ends_at);
            let member = GroupMember { ends_at, ..listed.clone() };

            if ending.is_some_and(|ending| may_be_copy(&ending, &member, roster.sender, now)) {
                doubtful.push(HeldFiring { member, sender: roster.sender, until: seconds_after(now, HOLD_SECONDS) });
            } else {
                live.push(member);
            }
        }

        self.change(store, |held| {
            held.firings.retain(|firing| live.iter().all(|one| one.fingerprint != firing.member.fingerprint));
            for firing in doubtful {
                if held.firings.len() >= INSTANCES_MAX {
                    live.push(firing.member);
                } else if held.firings.iter().all(|old| old.member.fingerprint != firing.member.fingerprint) {
                    held.firings.push(firing);
                    held.card = card.clone();
                }
            }
        })?;
        Ok(live)
    }

    /// Takes the firings whose time is over, as a request of their sender.
    pub(super) fn release(&self, store: &mut Overlay<'_>, now: Timestamp) -> Result<(Roster, AlertCard)> {
        self.change(store, |held| {
            let mut roster = Roster::default();
            for HeldFiring { member, sender, .. } in held.firings.extract_if(.., |firing| firing.until <= now) {
                roster.sender = sender;
                roster.firing.push(member);
            }

            let severities = roster.firing.iter().map(|member| member.severity);
            roster.severity = severities.max_by_key(|severity| severity.unwrap_or_default()).flatten();
            (roster, held.card.clone())
        })
    }
}

/// A sender keeps its own order, so a firing after its own end is real.
fn may_be_copy(ending: &Ending, member: &GroupMember, sender: u64, now: Timestamp) -> bool {
    let is_known_sender = ending.senders.contains(&sender) || ending.senders.len() >= SENDERS_MAX;
    let is_same_incident = member.starts_at <= ending.ends_at.max(ending.starts_at);
    now < seconds_after(ending.at, DOUBT_SECONDS) && is_same_incident && !is_known_sender
}
