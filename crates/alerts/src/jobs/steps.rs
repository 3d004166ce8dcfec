//! Fires the timers of alerts: steps, ends of silences, handovers, missed heartbeats, notices and tests.
//!
//! Every gateway does this, so no step waits for a lease. The store lets a timer fire once. A timer that fails is never
//! set aside: each round tries it again.

use super::notices;
use crate::proposals::{duty_of, is_stale, team_now};
use crate::shifts::shift_at;
use actix_web::{rt, web};
use futures_util::{StreamExt, stream};
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock;
use lockstep_chat::{
    AlertTask, AlertTimer, DueTimer, Duty, FireAlertTimer, ReadAlertTimers, ReadOnCallTeams, TIMERS_MAX, TeamId,
    TeamView, Text, mentioned,
};
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::machines::team_clock;
use lockstep_gateway::service::own_bot;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::panic_boundaries::{self, PanicBoundary};
use std::collections::BTreeMap;
use std::pin::pin;
use std::time::{Duration, Instant};
use tokio::time::timeout;

const READING_LIFE: Duration = Duration::from_secs(30);
const FIRST_READING_WAIT: Duration = Duration::from_secs(3);
/// A round fires this many timers of one team, so that its storm delays the other teams by a few writes at most.
const TEAM_TIMERS_MAX: usize = 256;
const TEAM_TIMERS_AT_ONCE: usize = 32;
const TEAMS_AT_ONCE: usize = 8;

/// The due timers by team, the earliest first.
#[derive(Default)]
struct Round(BTreeMap<Option<TeamId>, Vec<AlertTimer>>);

impl Round {
    /// Returns the cursor of the next page, if that may have due timers.
    fn add(&mut self, mut page: Vec<AlertTimer>, now: Timestamp) -> Option<AlertTimer> {
        page.retain(|timer| timer.due_at <= now);
        let after = page.get(TIMERS_MAX - 1).cloned();

        for timer in page {
            let queue = self.0.entry(timer.task.team()).or_default();
            if queue.len() < TEAM_TIMERS_MAX {
                queue.push(timer);
            }
        }
        after
    }

    async fn read(api: &ClientApi) -> Result<Self, ServiceError> {
        let mut round = Self::default();
        let mut after = None;
        loop {
            after = round.add(api.service.read_as_operator(ReadAlertTimers { after }).await?, team_now(api));
            if after.is_none() {
                return Ok(round);
            }
        }
    }
}

/// Tries all timers, and then returns the first error.
async fn serve_team(api: &ClientApi, team: Option<TeamId>, timers: Vec<AlertTimer>) -> Result<(), ApiError> {
    let view = if team.is_some() { api.service.read_as_operator(ReadOnCallTeams { team }).await?.pop() } else { None };

    let contained = async |timer: AlertTimer| {
        let firing = pin!(fire(api, timer, view.as_ref()));
        PanicBoundary::Job.try_around(firing).await
    };
    let results: Vec<_> = stream::iter(timers).map(&contained).buffer_unordered(TEAM_TIMERS_AT_ONCE).collect().await;
    results.into_iter().collect()
}

async fn fire(api: &ClientApi, timer: AlertTimer, view: Option<&TeamView>) -> Result<(), ApiError> {
    panic_boundaries::plant("alert_timer", &timer);
    let mut duty = Duty { now: team_now(api), ..Duty::default() };
    if let Some(TeamView { team, .. }) = view {
        duty = duty_of(api, team).await;
        duty.shift_end = matches!(timer.task, AlertTask::Review { .. }).then(|| shift_at(team, duty.now).until);
    }

    let words = PanicBoundary::Job.around(pin!(notices::of(api, &timer.task, view, &duty))).await.ok().flatten();
    let text = Text::new(words.as_deref().unwrap_or(notices::FIXED))?;
    let mentions = PanicBoundary::Job.catch(|| mentioned(text.as_str())).unwrap_or_default();
    let due = DueTimer { timer, duty, text, mentions }.into();

    match api.service.write_by(&own_bot::caller(), FireAlertTimer { due }).await.map_err(ApiError::from) {
        // Another gateway was faster, or the team has changed. The next round sees which.
        Err(error) if is_stale(&error) => Ok(()),
        written => written.map(drop),
    }
}

/// The nodes have read their clocks at some moment of the wait: early if one was frozen, late if this gateway was.
fn time_at_answer(median: Timestamp, waited: Duration, own: Timestamp) -> Timestamp {
    let waited_us = u64::try_from(waited.as_micros()).unwrap_or(u64::MAX);
    own.clamp(median, Timestamp(median.0.saturating_add(waited_us)))
}

async fn read_clock(api: web::Data<ClientApi>) {
    let asked_at = Instant::now();
    let report = api.service.cluster().await;
    let own = wall_clock::now();
    let answered_at = Instant::now();

    if let Ok(Some(median)) = PanicBoundary::Job.catch(|| team_clock(&report)) {
        api.watched.findings().clock = Some((time_at_answer(median, answered_at - asked_at, own), answered_at));
    }
}

#[derive(Default)]
pub struct StepsJob {
    clock_asked_at: Option<Instant>,
}

impl StepsJob {
    /// A frozen node delays a reading, so it runs beside the rounds. Only the first one is awaited: a gateway whose own
    /// clock is ahead would fire all steps early, and put off the next ones.
    async fn renew_clock(&mut self, api: &web::Data<ClientApi>) {
        if self.clock_asked_at.is_some_and(|at| at.elapsed() < READING_LIFE) {
            return;
        }

        let reading = rt::spawn(read_clock(api.clone()));
        if self.clock_asked_at.replace(Instant::now()).is_none() {
            let _ = timeout(FIRST_READING_WAIT, reading).await;
        }
    }
}

impl Job for StepsJob {
    const NAME: &'static str = "alert_steps";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_millis(500));

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        super::status(stored)
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(super::is_on(api))
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        self.renew_clock(context.api).await;
        let Round(teams) = Round::read(context.api).await?;

        let served = stream::iter(teams).map(|(team, timers)| serve_team(context.api, team, timers));
        let results: Vec<_> = served.buffer_unordered(TEAMS_AT_ONCE).collect().await;
        results.into_iter().try_for_each(|result| result.map_err(super::job_error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(due_at: u64, team: u64) -> AlertTimer {
        let task = AlertTask::Step {
            alert: lockstep_chat::AlertId(Timestamp(due_at)),
            team: TeamId(Timestamp(team)),
            turn: 1,
        };
        AlertTimer { due_at: Timestamp(due_at), task }
    }

    #[test]
    fn the_own_clock_counts_only_within_the_wait_for_the_median() {
        let time = |own| time_at_answer(Timestamp(100), Duration::from_micros(20), Timestamp(own)).0;
        assert_eq!([0, 101, 119, 900].map(time), [100, 101, 119, 120]);
    }

    #[test]
    fn the_storm_of_one_team_displaces_no_timer_of_another() {
        let all = Vec::from_iter((0..5_000).map(|at| step(at, 1)).chain([step(5_000, 2), step(5_001, 2)]));
        let mut round = Round::default();
        for page in all.chunks(TIMERS_MAX) {
            if round.add(page.to_vec(), Timestamp(5_000)).is_none() {
                break;
            }
        }

        assert_eq!(Vec::from_iter(round.0.into_values()), [all[..TEAM_TIMERS_MAX].to_vec(), vec![step(5_000, 2)]]);
    }
}
