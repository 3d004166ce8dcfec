//! Sends a user one email for all inbox items that are still new. Accounts that have never been used get none.

use super::CONNECTIONS_MAX;
use crate::notifications::{Delivered, Medium, ReceiverTask, Span, local_text};
use crate::quiet::is_quiet;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Missed, ReadMailTextHidden, Receiver, Undelivered};
use lockstep_gateway::languages::Language;
use lockstep_gateway::outgoing::mail::{self, Part};
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::mail::{Mail, Mailer};
use lockstep_outgoing::options::MailTiming;
use lockstep_protocol::ids::Timestamp;
use std::time::Duration;
use tokio::sync::Semaphore;

/// How often the job asks whether a pause or quiet hours have ended.
const QUIET_POLL: Duration = Duration::from_secs(300);
const RETRY: Duration = Duration::from_secs(1);
const CONVERSATIONS_MAX: usize = 20;

pub(super) struct MissedMail<'a> {
    mailer: &'a Mailer,
    timing: MailTiming,
    /// When this gateway got its mail server.
    since: Timestamp,
    connections: Semaphore,
}

impl<'a> MissedMail<'a> {
    pub(super) fn new(mailer: &'a Mailer, timing: MailTiming, since: Timestamp) -> Self {
        Self { mailer, timing, since, connections: Semaphore::new(CONNECTIONS_MAX) }
    }
}

impl Medium for MissedMail<'_> {
    const FEED_PAUSE: Duration = Duration::from_secs(1);

    fn delay(&self, _: &Receiver) -> Duration {
        self.timing.delay
    }

    fn due_since(&self) -> Option<Timestamp> {
        Some(self.since)
    }

    fn interval(&self) -> Duration {
        self.timing.interval
    }

    async fn deliver(&self, task: &ReceiverTask<'_>, span: &mut Span) -> Result<Delivered, OutgoingError> {
        let Some(due) = task.undelivered(span).await.filter(|undelivered| !undelivered.missed.is_empty()) else {
            return Ok(Delivered::Nothing);
        };
        let service = &task.lease.api.service;
        let Ok(hides_text) = service.read_as_operator(ReadMailTextHidden).await else {
            return Ok(Delivered::Later(RETRY));
        };
        if is_quiet(&due.profile.attributes, now()) {
            return Ok(Delivered::Later(QUIET_POLL.min(self.timing.delay)));
        }
        let _connection = self.connections.acquire().await;
        // The mail also takes the younger items. Otherwise they would wait for the whole interval.
        task.widen(span);
        let Some(mail) =
            task.undelivered(span).await.and_then(|undelivered| compose(task.lease.api, &undelivered, hides_text))
        else {
            return Ok(Delivered::Nothing);
        };
        self.mailer.send(mail).await?;
        task.lease.record_success(self.mailer.host());
        Ok(Delivered::Sent)
    }
}

fn subject(language: &Language, first: &Missed, others: usize) -> String {
    let names = &[("names", first.title.as_str())];
    let channel = &[("channel", first.title.as_str())];
    match (first.channel.is_direct(), first.excerpts.len(), others) {
        (true, 1, 0) => language.text("New message from {names}", names),
        (true, _, 0) => language.text("New messages from {names}", names),
        (true, ..) => language.plural(
            others,
            "New messages from {names} and {count} other conversation",
            "New messages from {names} and {count} other conversations",
            names,
        ),
        (false, 1, 0) => language.text("New message in {channel}", channel),
        (false, _, 0) => language.text("New messages in {channel}", channel),
        (false, ..) => language.plural(
            others,
            "New messages in {channel} and {count} other conversation",
            "New messages in {channel} and {count} other conversations",
            channel,
        ),
    }
}

/// `None` without a new item.
fn compose(api: &ClientApi, Undelivered { profile, team, missed, .. }: &Undelivered, hides_text: bool) -> Option<Mail> {
    let url = &api.url;
    let team = team.name.as_ref().map_or("Lockstep", |name| name.as_str());
    let language = api.outgoing.languages.get(profile.attributes.spoken());
    let (subject, lead, shown) = match (missed.first()?, hides_text) {
        (_, true) => (
            language.text("New messages", &[]),
            language.text("You have new messages in {team}.", &[("team", team)]),
            &[][..],
        ),
        (first, false) => (
            subject(language, first, missed.len() - 1),
            language.text("You have not seen these messages in {team} yet.", &[("team", team)]),
            &missed[..],
        ),
    };
    let subject = format!("[{team}] {subject}");
    let mut parts = vec![Part::Paragraph(lead)];
    for Missed { channel, title, excerpts, has_more } in shown.iter().take(CONVERSATIONS_MAX) {
        parts.push(Part::Heading(title.clone()));
        parts.extend(has_more.then(|| Part::Paragraph(language.text("Your inbox has earlier ones, too.", &[]))));
        parts.extend(excerpts.iter().map(|item| Part::Message {
            author: item.author.clone(),
            text: local_text(language, &item.text),
            link: format!("{url}/c/{channel}/{}", item.id),
        }));
    }
    if shown.len() > CONVERSATIONS_MAX {
        parts.push(Part::Paragraph(language.text("Your inbox has further conversations.", &[])));
    }
    let code = api.outgoing.mail_keys.unsubscribe_code(&profile.account.user);
    parts.push(Part::Button { label: language.text("Open your inbox", &[]), link: format!("{url}/inbox") });
    parts.push(Part::Footer(
        language.text("Replies to this mail reach nobody.", &[]),
        Some((language.text("Unsubscribe", &[]), format!("{url}/unsubscribe#{code}"))),
    ));
    let arrivals = missed.iter().flat_map(|one| &one.excerpts).flat_map(|item| item.arrived_at.0.to_be_bytes());
    let address = profile.attributes.email.as_ref()?.as_str();
    let mail = mail::mail(address, language, subject, &parts, &Vec::from_iter(arrivals));
    Some(Mail { unsubscribe: Some(format!("{url}/v1/mail/unsubscribe/{code}")), ..mail })
}
