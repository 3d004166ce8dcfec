//! The reference: a store that applies the decided log with the real code, but without faults and without hints.
//!
//! It takes the oracle's place in the runs whose operations the oracle does not know. Answers, events and the replicas'
//! whole stores must equal its own. It must in turn agree with `team.rs` or `alerts.rs`, if the run has that model.

use crate::alerts::{self, Alerts};
use crate::plan::Workload;
use crate::team::{Team, is_unknown_timer};
use fastrand::Rng;
use lockstep_chat::table::kv::{Assisted, Kv, TableError};
use lockstep_chat::{
    Action, Applier, Caller, Event, Found, Hints, Outcome, Overlay, Proof, Query, Subjects, Timestamp, TypedRead,
    UserName,
};
use lockstep_protocol::feed::{self, Feed, FeedEvent, Position};
use lockstep_protocol::ids::{Hash, Index, ViewNumber};
use lockstep_protocol::invariant::{Checked, Invariant, Violation, require};
use lockstep_protocol::log::{Batch, Entry};
use lockstep_protocol::operation::{LoggedOperation, Operation, OperationError};
use lockstep_protocol::storage::Verdict;
use lockstep_protocol::storage::sim_disk::SimDisk;
use lockstep_protocol::store::{self, State};
use lockstep_protocol::version::FIRST;

/// An operation that took effect.
#[derive(Clone, Debug)]
pub(crate) struct Effect {
    pub(crate) user: UserName,
    pub(crate) at: Timestamp,
    pub(crate) action: Action,
}

#[derive(Clone, Debug)]
pub(crate) struct Reference {
    /// The store after each index. No element changes, so clones may share them.
    stores: Vec<SimDisk>,
    pub(crate) state: State,
    pub(crate) version: u16,
    pub(crate) effects: Vec<Effect>,
    pub(crate) team: Option<Team>,
    pub(crate) alerts: Option<Alerts>,
    /// The place in the list of operations around which this run draws most.
    pub(crate) focus: usize,
    rng: Rng,
}

fn damaged(error: TableError) -> Violation {
    Violation::new(Invariant::Stopped, format!("the decided log halts every replica: {error}"))
}

impl Reference {
    /// `None` if the oracle checks this workload.
    pub(crate) fn new(workload: Workload, seed: u64) -> Option<Self> {
        let team = match workload {
            Workload::Messages => return None,
            Workload::Team => Some(Team::default()),
            Workload::Alerts | Workload::Everything => None,
        };
        let mut rng = Rng::with_seed(seed);
        let focus = rng.u16(..).into();
        Some(Self {
            stores: vec![SimDisk::new()],
            state: State::default(),
            version: FIRST,
            effects: Vec::new(),
            team,
            alerts: (workload == Workload::Alerts).then(Alerts::default),
            focus,
            rng,
        })
    }

    pub(crate) fn store(&self) -> &SimDisk {
        &self.stores[self.stores.len() - 1]
    }

    fn store_at(&self, now: Timestamp) -> Assisted<'_> {
        Assisted { store: self.store(), memo: None, index: None, team_time: Some(now) }
    }

    /// Applies the next decided entry, and returns the outcomes of its operations.
    pub(crate) fn apply(&mut self, entry: &Entry) -> Result<Vec<Outcome>, Violation> {
        let mut next = self.store().duplicate();
        let applied = store::apply(&next, &self.state, entry, &[], &mut Hints::default()).map_err(damaged)?;
        next.write(applied.changes).and_then(|()| next.flush()).map_err(damaged)?;
        self.state = applied.state;
        let version = store::version(&next).map_err(damaged)?;
        if let Some(model) = &mut self.alerts {
            model.upgrade(self.version, version);
        }
        self.version = version;
        self.stores.push(next);
        if let Some(team) = &mut self.team {
            team.version = self.version;
        }

        if let Batch::Operations { operations, .. } = &entry.batch {
            for (logged, outcome) in operations.iter().zip(&applied.outcomes) {
                self.record(logged, *outcome != Outcome::Aborted)?;
                if let Some(model) = &mut self.alerts {
                    model.apply(logged, outcome, self.version)?;
                }
            }
            match &self.team {
                Some(team) => team.compare(self)?,
                None => self.try_outdated()?,
            }

            alerts::promise::check(self)?;
            if let Some(model) = &self.alerts {
                model.compare(self)?;
            }
        }
        Ok(applied.outcomes)
    }

    fn record(&mut self, logged: &LoggedOperation, is_done: bool) -> Checked {
        let user = &logged.operation.owner.user;
        let (action, wall) = logged.operation.action.untimed();
        if is_done {
            self.effects.push(Effect { user: user.clone(), at: logged.at, action: action.clone() });
        }
        let Some(team) = &mut self.team else { return Ok(()) };
        team.wall = wall.unwrap_or(logged.at);
        require(
            is_unknown_timer(action) || team.apply(user, logged.at, action) == is_done,
            Invariant::WrongAnswer,
            || format!("against the model, the store {} {logged:?}", if is_done { "applies" } else { "aborts" }),
        )
    }

    /// Applies an earlier operation on trial, as if it had waited since its validation. `Applier` asserts that a refusal
    /// wrote nothing. Real races alone would reach few of these refusals.
    fn try_outdated(&mut self) -> Checked {
        let Some(Effect { user, action, .. }) = self.rng.choice(&self.effects) else { return Ok(()) };
        let last = self.state.last_timestamp;
        let at = Timestamp(last.0 + action.id_count());
        let trial = &mut Overlay::new(self.store());
        Applier::new(last, self.version)
            .apply(trial, &mut Hints::default(), (user, at), action)
            .map(drop)
            .map_err(damaged)
    }

    /// Whether a primary in this state accepts a new operation. Fails if the model disagrees.
    pub(crate) fn accepts(&self, operation: &Operation, now: Timestamp) -> Result<bool, Violation> {
        let verdicts = store::validate(&self.store_at(now), std::slice::from_ref(operation), &Hints::default())
            .map_err(damaged)?;
        let is_valid = matches!(verdicts[..], [Verdict::Valid(..)]);
        let agrees = is_unknown_timer(&operation.action)
            || self.team.as_ref().is_none_or(|team| team.accepts(operation, now) == is_valid);
        require(agrees, Invariant::WrongAnswer, || format!("against the model, {operation:?} gets {verdicts:?}"))?;
        Ok(is_valid)
    }

    pub(crate) fn query(&self, query: &Query, at: Index) -> Result<Result<Found, OperationError>, Violation> {
        store::query(&self.stores[at.0 as usize], query).map_err(damaged)
    }

    /// Reads the last state as the operator. `None` for a refusal.
    pub(crate) fn read<R: TypedRead>(&self, read: R) -> Option<R::Answer> {
        self.read_as(&UserName::operator(), Proof::Operator, read)
    }

    /// The team's time is that of the last operation.
    pub(crate) fn read_as<R: TypedRead>(&self, user: &UserName, proof: Proof, read: R) -> Option<R::Answer> {
        let query = read.into().by(Caller { user: user.clone(), proof });
        let found = store::query(&self.store_at(self.state.last_timestamp), &query);
        R::decode(found.expect("the reference is intact").ok()?)
    }

    /// The events of the last entry, if the entry before it belongs to `view`.
    pub(crate) fn last_events(&self, view: ViewNumber) -> Result<Vec<FeedEvent>, Violation> {
        let after = Position::after_entry(view, self.state.index.before());
        let feed = feed::read(self.store(), Some(after), usize::MAX).map_err(damaged)?;
        Ok(if let Feed::Page(page) = feed { page.events } else { Vec::new() })
    }

    pub(crate) fn lacks_subject(&self, event: &Event) -> bool {
        matches!(Subjects::of(self.store()).read(event), Ok(None))
    }

    pub(crate) fn digest(&self) -> Result<Hash, Violation> {
        store::digest(self.store()).map_err(damaged)
    }
}
