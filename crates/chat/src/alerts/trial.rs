//! Test alerts. A test rings like an alert, but is no message, because it can span several teams or none.

use super::records::{TEST_SECONDS, TestRing, TestRound};
use super::{prefix, require_team, require_valid, rings, seconds_after};
use crate::accounts::{self, attributes};
use crate::on_call::{self, AlertTask, AlertTimer, OnCallTeam};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::events::PersonalList;
use crate::types::ids::{AlertId, TeamId};
use crate::types::names::{ChannelName, UserName};
use crate::types::on_call::{OnCallRefusal, RingWay};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

const TESTED_MAX: usize = 1_000;
pub(super) const MONTH_SECONDS: u64 = 30 * 24 * 60 * 60;

/// A test, with the timer that ends its ring.
type Stored = (TestRing, AlertTimer);

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::Alert, &["test", user.as_str()], None)
}

pub(super) fn last_of(store: &Overlay<'_>, user: &UserName) -> Result<Option<TestRing>> {
    Ok(store.read::<Stored>(&key(user))?.map(|(test, _)| test))
}

pub(super) fn round(store: &Overlay<'_>) -> Result<Option<TestRound>> {
    store.read(&prefix("round"))
}

pub(super) fn put_round(store: &mut Overlay<'_>, round: &TestRound) {
    store.put(prefix("round"), encode(round));
}

/// Removes the user's test and its timer, but not its ring. Returns its id.
pub(super) fn remove(store: &mut Overlay<'_>, user: &UserName) -> Result<Option<AlertId>> {
    let Some((test, timer)) = store.read::<Stored>(&key(user))? else { return Ok(None) };
    timer.cancel(store);
    store.delete(key(user));
    Ok(Some(test.id))
}

pub(super) fn cancel_timers(store: &mut Overlay<'_>) -> Result<()> {
    for (_, timer) in store.records::<Stored>(&under(&prefix("test"), None))? {
        timer.cancel(store);
    }
    Ok(())
}

/// Stores the caller's first answer, also after the ring has ended.
pub(super) fn answer(context: &mut Context<'_, '_, '_>, way: RingWay) -> Result<()> {
    let user = context.user;
    if let Some((mut test, timer)) = context.store.read::<Stored>(&key(user))?
        && test.answer.is_none()
    {
        test.answer = Some((context.wall, way));
        if timer.is_waiting(context.store)? {
            timer.cancel(context.store);
            rings::stop(context, user, test.id, 0)?;
        } else {
            context.emit_list(user, PersonalList::Rings);
        }
        context.store.put(key(user), encode(&(test, timer)));
    }
    Ok(())
}

fn can_test(store: &Overlay<'_>, user: &UserName) -> Result<bool> {
    Ok(accounts::find_active(store, user)?.is_some()
        && !attributes::is_bot(store, user)?
        && !reach::is_guest(store, user)?)
}

fn test_person(context: &mut Context<'_, '_, '_>, user: &UserName, now: Timestamp) -> Result<()> {
    if let Some(former) = remove(context.store, user)? {
        rings::remove(context.store, user, former);
    }

    let ways = rings::ways(&on_call::pager(context.store, user)?);
    let test = TestRing { id: AlertId(context.at), sent_at: context.wall, ways, answer: None };
    let task = AlertTask::EndTest { user: user.clone(), test: test.id };
    let timer = AlertTimer { due_at: seconds_after(now, TEST_SECONDS), task };

    timer.start(context.store);
    context.store.put(key(user), encode(&(test, timer)));
    rings::start(context, user, None)
}

/// Without a team, it tests the people of all teams.
fn test_teams(
    context: &mut Context<'_, '_, '_>,
    team: Option<TeamId>,
    by: Option<UserName>,
    now: Timestamp,
) -> Result<()> {
    let teams: Vec<OnCallTeam> = match team {
        Some(id) => Vec::from_iter(on_call::team(context.store, id)?),
        None => on_call::all_teams(context.store)?,
    };
    let mut named = BTreeSet::new();
    for team in &teams {
        named.extend(on_call::people(context.store, team)?);
    }

    let mut people = Vec::new();
    for user in named {
        if people.len() < TESTED_MAX && can_test(context.store, &user)? {
            test_person(context, &user, now)?;
            people.push(user);
        }
    }
    put_round(context.store, &TestRound { id: context.at, sent_at: context.wall, by, team, people });
    Ok(())
}

pub(super) fn monthly(context: &mut Context<'_, '_, '_>, now: Timestamp) -> Result<()> {
    test_teams(context, None, None, now)?;
    on_call::set_monthly(context.store, Some(seconds_after(now, MONTH_SECONDS)))
}

/// Replaces each person's former test. The timestamp of the operation is the id of the test.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SendTestAlert {
    pub whom: Box<Tested>,
    pub now: Timestamp,
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Tested {
    Person(UserName),
    Team(TeamId),
    /// The people of all on-call teams.
    Everybody,
}

impl Operation for SendTestAlert {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SendTestAlert", &self.whom)
    }

    fn right(&self) -> Right<'_> {
        match &*self.whom {
            Tested::Person(user) => Right::OwnerOrAdmin(user),
            Tested::Team(_) => Right::Write,
            Tested::Everybody => Right::Admin,
        }
    }

    fn validate(&self, store: &Overlay<'_>, caller: &UserName) -> Validated {
        match &*self.whom {
            Tested::Person(user) => {
                accounts::require_known(store, user)?;
                require(can_test(store, user)?, OnCallRefusal::CannotRing(user.clone()).into())?;
            }
            Tested::Team(id) => {
                let team = require_team(store, caller, *id)?;
                require(on_call::may_edit(store, &team, caller)?, OnCallRefusal::NotInTeam.into())?;
            }
            Tested::Everybody => {}
        }

        // Before the first team, no job would send the ring, or end it.
        require_valid(on_call::has_teams(store)?, "a test alert needs an on-call team; ask an admin to add one")?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        self.validate(context.store, context.user)?;

        let by = Some(context.user.clone());
        match &*self.whom {
            Tested::Person(user) => test_person(context, user, self.now)?,
            Tested::Team(id) => test_teams(context, Some(*id), by, self.now)?,
            Tested::Everybody => test_teams(context, None, by, self.now)?,
        }
        Ok(context.done())
    }
}
