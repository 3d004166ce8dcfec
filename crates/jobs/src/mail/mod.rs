//! The mail job: mails about missed messages, and mails with a link.

mod links;
mod missed;

use super::alerts;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{JobName, Label};
use lockstep_gateway::lease::{self, Lease};
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::mail::Mailer;
use lockstep_protocol::ids::Timestamp;

/// The most connections to the mail server, for each of the two kinds.
const CONNECTIONS_MAX: usize = 4;

/// Competes for the job while this gateway has a mail server, and begins again when the server changes.
pub(super) async fn compete(api: &ClientApi, gateway: &Label) {
    let mut mailers = api.outgoing.mailer.subscribe();
    loop {
        let mailer = mailers.borrow_and_update().clone();
        let since = now();
        let work = async {
            match &mailer {
                Some(mailer) => {
                    lease::compete(api, JobName::Mail, gateway, async |lease| run(lease, mailer, since).await).await
                }
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            () = work => {}
            _ = mailers.changed() => {}
        }
    }
}

async fn run(lease: &Lease<'_>, mailer: &Mailer, since: Timestamp) {
    let missed = missed::MissedMail::new(mailer, lease.api.outgoing.mail_timing, since);
    tokio::select! {
        () = alerts::run(lease, &missed) => {}
        () = links::run(lease, mailer) => {}
    }
}
