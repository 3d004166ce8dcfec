//! The job of rings: finds the people to whom the store owes one, and runs a task for each.

use super::pacer::INTERVAL;
use super::person;
use super::ways::Ways;
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{self, FuturesUnordered};
use lockstep_chat::{JobName, ReadOnCallTeams, ReadOwed, RingWay, UserName};
use lockstep_gateway::error::Failure;
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::job::{Job, JobError, Runner, Schedule, Turn};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Index;
use lockstep_protocol::walls::{Panicked, Wall};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::sleep;

/// The feed of a job has no personal events, so this job polls.
const POLL: Duration = Duration::from_millis(250);
const POLL_MAX: Duration = Duration::from_secs(2);

#[derive(Default)]
pub struct RingsJob;

impl Job for RingsJob {
    const NAME: &'static str = "rings";
    const RUNNER: Runner = Runner::Lease(JobName::Rings);
    const SCHEDULE: Schedule = Schedule::Always;

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, Failure> {
        Ok(!api.outgoing.policy.is_rehearsal())
    }

    async fn run(&mut self, turn: &Turn<'_>) -> Result<(), JobError> {
        until_lost(turn.lease()?).await;
        Err(JobError::LeaseLost)
    }
}

/// Not async, so that only this crate compiles the work.
fn until_lost<'a>(lease: &'a Lease<'a>) -> LocalBoxFuture<'a, ()> {
    Box::pin(async move {
        let ways = Ways::new(lease);
        let polls = stream::unfold(Duration::ZERO, |pause| owed_after(lease, pause));
        let mut found = stream::select(stream::once(with_pushover(lease.api)), polls).boxed_local();
        let mut bells: BTreeMap<UserName, Rc<Notify>> = BTreeMap::new();
        let mut tasks = FuturesUnordered::new();

        loop {
            tokio::select! {
                Some(people) = found.next() => {
                    for user in people {
                        if let Some(bell) = bells.get(&user) {
                            bell.notify_one();
                        } else {
                            let bell = bells.entry(user.clone()).or_default().clone();
                            tasks.push(serve(&ways, user, bell));
                        }
                    }
                }
                Some(served) = tasks.next() => {
                    let Some(user): Option<UserName> = served else { return };
                    bells.remove(&user);
                }
            }
        }
    })
}

/// Returns the person, or `None` if the lease is lost. After a failure, the next poll begins the task again.
async fn serve(ways: &Ways<'_>, user: UserName, bell: Rc<Notify>) -> Option<UserName> {
    let served = Wall::Job.around(Box::pin(person::serve(ways, &user, &bell)).as_mut()).await;
    match served {
        Ok(Ok(())) => {}
        Ok(Err(JobError::LeaseLost)) => return None,
        Ok(Err(error)) => log::debug!("rings: {error:?}"),
        // The pacers are lost, so a new task would ring again at once.
        Err(Panicked) => sleep(INTERVAL).await,
    }
    Some(user)
}

/// The people with owed rings, and the next pause. Each of them causes a read, so the pause is 2 ms for each.
async fn owed_after(lease: &Lease<'_>, pause: Duration) -> Option<(Vec<UserName>, Duration)> {
    sleep(pause).await;

    let mut people: Vec<UserName> = Vec::new();
    loop {
        let page = lease.read(ReadOwed { after: people.last().cloned() }, Index::default()).await;
        if page.is_empty() {
            let pause = Duration::from_millis(2 * people.len() as u64).clamp(POLL, POLL_MAX);
            return Some((people, pause));
        }
        people.extend(page);
    }
}

/// The former holder may have left receipts of these people. If the read fails, their next ring or stop finds them.
async fn with_pushover(api: &ClientApi) -> Vec<UserName> {
    let teams = api.service.read_as_operator(ReadOnCallTeams { team: None }).await.unwrap_or_default();
    let people = teams.into_iter().flat_map(|view| view.people);

    people.filter(|one| one.devices.iter().any(|device| device.way == RingWay::Pushover)).map(|one| one.user).collect()
}
