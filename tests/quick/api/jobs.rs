//! The loop that runs a job.

use super::fake::Server;
use lockstep_chat::Label;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, drive};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::operation::OperationError;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::oneshot;

const OUTAGE: ServiceError = ServiceError::Operation(OperationError::Overloaded);

/// Of its rounds, the first is not due, the next two fail, the fourth succeeds, and the fifth ends the test.
struct Planned<const IS_FOR_FIRST: bool> {
    round: u32,
    end: Option<oneshot::Sender<()>>,
}

impl<const IS_FOR_FIRST: bool> Job for Planned<IS_FOR_FIRST> {
    const NAME: &'static str = "planned";
    const RUNNER: Runner = if IS_FOR_FIRST { Runner::FirstGateway } else { Runner::EveryGateway };
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_millis(1));

    async fn is_due(&mut self, _: &ClientApi) -> Result<bool, ServiceError> {
        self.round += 1;
        if self.round == 5 {
            self.end = None;
        }
        Ok((2..5).contains(&self.round))
    }

    async fn run(&mut self, _: &JobContext<'_>) -> Result<(), JobError> {
        match self.round {
            2 => Err(JobError::Failed("planted".into())),
            3 => Err(ServiceError::Internal("planted").into()),
            _ => Ok(()),
        }
    }
}

async fn begun_and_failed<const IS_FOR_FIRST: bool>() -> [u64; 2] {
    let server = Server::start();
    let (end, ended) = oneshot::channel();
    let mut job = Some(Planned::<IS_FOR_FIRST> { round: 0, end: Some(end) });

    tokio::select! {
        () = drive(|| job.take(), server.api.clone(), Label::new("unknown").expect("a name")) => panic!("the loop has ended"),
        _ = ended => {}
    }

    let runs = server.api.watched.findings().jobs[0].1.clone();
    [&runs.begun, &runs.failed].map(|count| count.load(Ordering::Relaxed))
}

#[actix_rt::test]
async fn a_job_runs_only_when_it_is_due_and_goes_on_after_a_failure() {
    assert_eq!(begun_and_failed::<false>().await, [3, 2]);
}

#[actix_rt::test]
async fn a_job_of_the_first_gateway_runs_at_no_other() {
    assert_eq!(begun_and_failed::<true>().await, [0, 0]);
}

/// Its first round meets an outage, either in `is_due` or in `run`. The second one ends the test.
struct Daily {
    is_due_failing: bool,
    rounds: u32,
    end: Option<oneshot::Sender<()>>,
}

impl Job for Daily {
    const NAME: &'static str = "daily";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_hours(24));

    async fn is_due(&mut self, _: &ClientApi) -> Result<bool, ServiceError> {
        self.rounds += 1;
        if self.rounds == 2 {
            self.end = None;
        }
        if self.is_due_failing { Err(OUTAGE) } else { Ok(true) }
    }

    async fn run(&mut self, _: &JobContext<'_>) -> Result<(), JobError> {
        Err(OUTAGE.into())
    }
}

#[actix_rt::test]
async fn a_round_that_meets_an_outage_is_repeated_long_before_its_period_ends() {
    let repeats = async |is_due_failing| {
        let server = Server::start();
        let (end, ended) = oneshot::channel();
        let mut job = Some(Daily { is_due_failing, rounds: 0, end: Some(end) });
        tokio::select! {
            () = drive(|| job.take(), server.api.clone(), Label::new("unknown").expect("a name")) => false,
            ended = tokio::time::timeout(Duration::from_secs(90), ended) => ended.is_ok(),
        }
    };
    assert_eq!(tokio::join!(repeats(true), repeats(false)), (true, true));
}
