//! The reads of on-call. Those in this file serve the gateways, and most of them return secrets.

mod teams;

pub use teams::{DeviceHealth, ReadOnCallTeams, Responder, TeamView};

use crate::on_call::teams::is_active_person;
use crate::on_call::{self, AlertSource, AlertTimer, OnCallSettings, OnCallTeam, Pager, key, pagers, sources};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::under;
use crate::table::kv::Direction;
use crate::table::overlay::{Overlay, decode};
use crate::table::scan;
use crate::timers::TIMERS_MAX;
use crate::types::ids::SourceId;
use crate::types::names::UserName;
use crate::types::on_call::SourceFormat;
use crate::types::packed::Packed;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const TOPICS_MAX: usize = 50;

/// Whether any on-call team exists.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadHasOnCall;

impl Read for ReadHasOnCall {
    type Output = bool;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<bool, Failure> {
        Ok(on_call::has_teams(store)?)
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum SourceBy {
    /// Finds no source of `Problems`, so nobody can forge or resolve those from outside.
    Secret(Packed),
    Id(SourceId),
    /// All sources of this format.
    Problems,
}

/// Sources, each with its team.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAlertSource {
    pub by: SourceBy,
}

impl Read for ReadAlertSource {
    type Output = Vec<(AlertSource, OnCallTeam)>;

    const COST: Cost = Cost::Scan;

    fn cost(&self) -> Cost {
        if self.by == SourceBy::Problems { Self::COST } else { Cost::Record }
    }

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let is_own = |source: &AlertSource| source.format == SourceFormat::Problems;
        let chosen: Vec<AlertSource> = match &self.by {
            SourceBy::Secret(secret) => {
                Vec::from_iter(sources::source_by_secret(store, secret)?.filter(|source| !is_own(source)))
            }
            SourceBy::Id(id) => Vec::from_iter(on_call::source(store, *id)?),
            SourceBy::Problems => on_call::all_sources(store)?.into_iter().filter(is_own).collect(),
        };

        let mut found = Vec::new();
        for source in chosen {
            if let Some(team) = on_call::team(store, source.team)? {
                found.push((source, team));
            }
        }
        Ok(found)
    }
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PagerBy {
    /// A person without a record has an empty pager.
    User(UserName),
    /// Only the first 50 count.
    Topics(Vec<Packed>),
    Calendar(Packed),
}

/// The pagers of active people, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPagers {
    pub by: PagerBy,
}

impl Read for ReadPagers {
    type Output = Vec<(UserName, Pager)>;

    const COST: Cost = Cost::Page;

    fn cost(&self) -> Cost {
        if matches!(&self.by, PagerBy::Topics(topics) if topics.len() > 1) { Self::COST } else { Cost::Record }
    }

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(match &self.by {
            PagerBy::User(user) => Right::owner_or_operator(caller, user),
            PagerBy::Topics(_) | PagerBy::Calendar(_) => Right::Operator,
        })
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut owners: BTreeSet<UserName> = BTreeSet::new();
        match &self.by {
            PagerBy::User(user) => owners.extend([user.clone()]),
            PagerBy::Topics(topics) => {
                for topic in topics.iter().take(TOPICS_MAX) {
                    owners.extend(pagers::owner_of(store, Family::PagerTopic, topic)?);
                }
            }
            PagerBy::Calendar(code) => owners.extend(pagers::owner_of(store, Family::PagerCalendar, code)?),
        }

        let mut found = Vec::new();
        for user in owners {
            if is_active_person(store, &user)? {
                let pager = on_call::pager(store, &user)?;
                found.push((user, pager));
            }
        }
        Ok(found)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnCallSetup {
    /// Encrypts the tokens of rings. `None` before the first team.
    pub ring_key: Option<Packed>,
    pub settings: OnCallSettings,
    pub monthly_test_at: Option<Timestamp>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadOnCallSetup;

impl Read for ReadOnCallSetup {
    type Output = OnCallSetup;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<OnCallSetup, Failure> {
        Ok(OnCallSetup {
            ring_key: store.read(&key(Family::RingKey))?,
            settings: on_call::settings(store)?,
            monthly_test_at: on_call::monthly(store)?,
        })
    }
}

/// The next `TIMERS_MAX` timers, the earliest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAlertTimers {
    pub after: Option<AlertTimer>,
}

impl Read for ReadAlertTimers {
    type Output = Vec<AlertTimer>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<AlertTimer>, Failure> {
        let later = under(&key(Family::AlertTimer), self.after.as_ref().map(AlertTimer::key));
        Ok(scan::take(store.kv(), &later, (TIMERS_MAX, Direction::Forward), |key, value| decode(key, value))?)
    }
}
