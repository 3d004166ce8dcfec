//! The job of rings: finds the people to whom the store owes one, and runs a task for each.

use super::pacer::INTERVAL;
use super::person;
use super::ways::Ways;
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{self, FuturesUnordered};
use lockstep_chat::{JobName, ReadOnCallTeams, ReadOwed, RingWay, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Index;
use lockstep_protocol::panic_boundaries::{PanicBoundary, Panicked};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

/// An event wakes the job. It polls only in case the feed fails.
const POLL: Duration = Duration::from_secs(2);

#[derive(Default)]
pub struct RingsJob;

impl Job for RingsJob {
    const NAME: &'static str = "rings";
    const RUNNER: Runner = Runner::Lease(JobName::Rings);
    const SCHEDULE: Schedule = Schedule::Always;

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        Ok(!api.outgoing.policy.is_rehearsal())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        until_lost(context.lease()?).await;
        Err(JobError::LeaseLost)
    }
}

/// Not async, so that only this crate compiles the work.
fn until_lost<'a>(lease: &'a Lease<'a>) -> LocalBoxFuture<'a, ()> {
    Box::pin(async move {
        let ways = Ways::new(lease);
        let polls = stream::unfold(None, |last| next_owed(lease, last));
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
    let served = PanicBoundary::Job.around(Box::pin(person::serve(ways, &user, &bell)).as_mut()).await;
    match served {
        Ok(Ok(())) => {}
        Ok(Err(JobError::LeaseLost)) => return None,
        Ok(Err(error)) => log::debug!("rings: {error:?}"),
        // The pacers are lost, so a new task would ring again at once.
        Err(Panicked) => sleep(INTERVAL).await,
    }
    Some(user)
}

/// The entry of the last event, and the number of people whom the last read has found.
type LastRead = Option<(Index, usize)>;

/// The people with owed rings. Each of them causes a read, so the job first pauses 2 ms for each of the last ones.
async fn next_owed(lease: &Lease<'_>, last: LastRead) -> Option<(Vec<UserName>, LastRead)> {
    let mut entry = Index::default();
    if let Some((known, count)) = last {
        sleep(Duration::from_millis(2 * count as u64).min(POLL)).await;
        entry = timeout(POLL, lease.api.events.ring_change_after(known)).await.unwrap_or(known);
    }

    let mut people: Vec<UserName> = Vec::new();
    loop {
        let page = lease.read(ReadOwed { after: people.last().cloned() }, entry).await;
        if page.is_empty() {
            let count = people.len();
            return Some((people, Some((entry, count))));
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
