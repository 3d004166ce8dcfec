//! The mail job: mails about missed messages, and mails with a link.

mod links;
mod missed;

use super::notifications;
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::JobName;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::mail::Mailer;
use lockstep_protocol::ids::Timestamp;
use std::sync::Arc;

/// The most connections to the mail server, for each of the two kinds.
const CONNECTIONS_MAX: usize = 4;

#[derive(Default)]
pub struct MailJob {
    /// This gateway's mail server, and since when it has that one.
    server: Option<(Arc<Mailer>, Timestamp)>,
}

impl Job for MailJob {
    const NAME: &'static str = "mail";
    const RUNNER: Runner = Runner::Lease(JobName::Mail);
    const SCHEDULE: Schedule = Schedule::Always;

    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        if stored.settings.has_mail() { Status::of_lease(stored, JobName::Mail) } else { Status::Off }
    }

    async fn is_due(&mut self, api: &ClientApi) -> Result<bool, ServiceError> {
        let mailer = api.outgoing.mailer.borrow().clone();
        if mailer.as_ref().map(Arc::as_ptr) != self.server.as_ref().map(|(known, _)| Arc::as_ptr(known)) {
            self.server = mailer.map(|mailer| (mailer, now()));
        }
        Ok(self.server.is_some())
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let lease = context.lease()?;
        let Some((mailer, since)) = &self.server else { return Ok(()) };
        let missed = missed::MissedMail::new(mailer, context.api.outgoing.mail_timing, *since);

        tokio::select! {
            () = notifications::run(lease, &missed) => {}
            () = links::run(lease, mailer) => {}
        }
        Err(JobError::LeaseLost)
    }

    async fn until_outdated(api: &ClientApi) {
        let _ = api.outgoing.mailer.subscribe().changed().await; // `api` keeps the sender.
    }
}
