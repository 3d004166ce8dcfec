//! The mail job: mails about missed messages, and mails with a link.

pub mod content;
mod links;
mod missed;

use super::alerts;
use super::lease::Lease;
use lockstep_outgoing::options::MailOptions;

/// The most connections to the mail server, for each of the two kinds.
const CONNECTIONS_MAX: usize = 4;

pub(super) async fn run(lease: &Lease<'_>, options: &MailOptions) {
    let missed = missed::MissedMail::new(options);
    tokio::select! {
        () = alerts::run(lease, &missed) => {}
        () = links::run(lease, &options.mailer) => {}
    }
}
