//! The push job: notifies each device of the newest new item in each conversation.
//!
//! A push always shows a notification, because Safari and Firefox cancel a subscription after several silent pushes,
//! and Chrome shows a notification of its own. The server therefore cannot withdraw a notification. The open web app,
//! and each later push, close those that were read elsewhere.
//!
//! A push is not retried if the recipient is unknown or the push itself is refused. A device whose push service rejects
//! the signature for three days is forgotten.

use super::notifications::{self, Delivered, Medium, ReceiverTask, Span, local_text};
use super::quiet::is_quiet;
use crate::pace::ACTIVE_DELAY;
use futures_util::future::LocalBoxFuture;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Device, Excerpt, JobName, Missed, PushDeviceId, Reason, Receiver, RemoveDevice, Team, Undelivered, UserName,
};
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::languages::Language;
use lockstep_gateway::limits::semaphore::KeyedSemaphore;
use lockstep_gateway::outgoing::push::{Notification, host_of};
use lockstep_outgoing::push::Pusher;
use lockstep_outgoing::{Next, OutgoingError, Step};
use lockstep_protocol::panic_boundaries::{self, PanicBoundary, Panicked};
use serde_json::json;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::time::Instant;
use url::{Origin, Url};

const REQUESTS_PER_HOST_MAX: usize = 64;
/// After this time, the items are read again before the next push. With the request's timeout, that is below 15 s.
const FRESH_FOR: Duration = Duration::from_secs(2);

/// A device is forgotten if its service has refused the signature for this long. That is time to fix a wrong clock.
const REFUSED_FOR: Duration = Duration::from_secs(3 * 24 * 3_600);

/// Since when the service of each device refuses the signature, by the device's id.
#[derive(Default)]
struct Refusals(RefCell<BTreeMap<PushDeviceId, Instant>>);

impl Refusals {
    /// Notes the result of a push, and returns whether to forget the device.
    fn ends(&self, device: PushDeviceId, fault: Option<&OutgoingError>, now: Instant) -> bool {
        let mut all = self.0.borrow_mut();
        let ends = match fault {
            Some(fault) if fault.step == Step::SignIn => now - *all.entry(device).or_insert(now) >= REFUSED_FOR,
            Some(fault) => fault.next == Next::Forget,
            None => false,
        };
        if ends || fault.is_none() {
            all.remove(&device);
        }
        ends
    }
}

/// The name in the list of problems.
const SERVICE: &str = "push service";

/// The host of each user's last failed push, until that host takes one. Users choose their hosts, so one user proves nothing.
#[derive(Default)]
struct Outages(RefCell<BTreeMap<UserName, String>>);

impl Outages {
    /// Returns whether the host also fails for another user.
    fn add(&self, user: &UserName, host: &str) -> bool {
        let mut all = self.0.borrow_mut();
        all.insert(user.clone(), host.to_owned());
        all.iter().any(|(other, failed)| other != user && failed == host)
    }

    /// Returns whether the host had failed for several users.
    fn end(&self, host: &str) -> bool {
        self.0.borrow_mut().extract_if(.., |_, failed| failed.as_str() == host).count() > 1
    }
}

struct Push<'a> {
    lease: &'a Lease<'a>,
    pusher: Pusher,
    /// By origin. Without the port, a dead port of a vendor's host would take the slots of its real service.
    services: KeyedSemaphore<Option<Origin>, REQUESTS_PER_HOST_MAX>,
    refusals: Refusals,
    outages: Outages,
}

pub struct PushJob;

impl Job for PushJob {
    const NAME: &'static str = "push";
    const RUNNER: Runner = Runner::Lease(JobName::Push);
    const SCHEDULE: Schedule = Schedule::Always;

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        send_pushes(context).await
    }
}

/// A plain function is compiled in this crate, so the profile `release` optimises it.
fn send_pushes<'a>(context: &'a JobContext<'_>) -> LocalBoxFuture<'a, Result<(), JobError>> {
    Box::pin(async move {
        let lease = context.lease()?;
        let pusher = context.api.outgoing.pusher(&context.api.service, &context.api.url).await?;
        let push = Push {
            lease,
            pusher,
            services: KeyedSemaphore::default(),
            refusals: Refusals::default(),
            outages: Outages::default(),
        };

        notifications::run(lease, &push).await;
        Err(JobError::LeaseLost)
    })
}

fn fixed_words(language: &Language, team: &Team) -> (String, String) {
    let name = team.name.as_ref().map_or("Lockstep", |name| name.as_str());
    (name.to_owned(), language.text("New message", &[]))
}

/// The title and the body of a push.
fn words(language: &Language, Missed { channel, title, .. }: &Missed, item: &Excerpt, team: &Team) -> (String, String) {
    panic_boundaries::plant("push", &item.text);
    if team.hides_push_text {
        return fixed_words(language, team);
    }
    let is_author_alone = channel.is_direct() && *title == item.author;
    let names = &[("author", item.author.as_str()), ("conversation", title)];
    let title = match (item.reason == Reason::Reminder, is_author_alone) {
        (false, true) => title.clone(),
        (false, false) => language.text("{author} in {conversation}", names),
        (true, true) => language.text("Reminder: {author}", names),
        (true, false) => language.text("Reminder: {author} in {conversation}", names),
    };
    (title, local_text(language, &item.text))
}

impl Push<'_> {
    /// The undelivered items of a device that may get pushes now.
    async fn undelivered(&self, task: &ReceiverTask<'_>, span: &Span) -> Option<(Device, Box<Undelivered>)> {
        let mut undelivered = task.undelivered(span).await.filter(|undelivered| !undelivered.missed.is_empty())?;
        let (device, token) = undelivered.device.take()?;
        let has_ended = token.is_some_and(|token| self.lease.api.service.tokens.has_ended(&token));
        (!has_ended && !is_quiet(&undelivered.profile.attributes, now())).then_some((device, undelivered))
    }

    fn watch_service(&self, user: &UserName, host: &str, fault: Option<&OutgoingError>) {
        let job_failures = &self.lease.api.service.job_failures;
        if let Some(fault) = fault {
            if fault.next != Next::Forget && self.outages.add(user, host) {
                job_failures.fails(SERVICE, fault.to_string());
            }
        } else if self.outages.end(host) {
            job_failures.clear(SERVICE);
        }
    }

    async fn send(&self, device: &Device, missed: &Missed, undelivered: &Undelivered) -> Result<(), OutgoingError> {
        let Some(item) = missed.excerpts.last() else { return Ok(()) };
        let language = self.lease.api.outgoing.languages.get(undelivered.profile.attributes.spoken());
        // A bad text must not silence a ring.
        let worded = PanicBoundary::Job.catch(|| words(language, missed, item, &undelivered.team));
        let (title, body) = worded.unwrap_or_else(|Panicked| fixed_words(language, &undelivered.team));
        let channel = missed.channel.as_str();
        let data = json!({ "id": item.id.to_string(), "arrived": item.arrived_at.to_string() });
        let notification =
            Notification { title: &title, body: &body, tag: channel, path: &format!("/c/{channel}/{}", item.id), data };
        notification.send(&self.pusher, &device.subscribed, &self.lease.api.url).await
    }
}

impl Medium for Push<'_> {
    const FEED_PAUSE: Duration = Duration::from_millis(30);

    fn delay(&self, receiver: &Receiver) -> Duration {
        if self.lease.api.signals.is_active(&receiver.user) { ACTIVE_DELAY } else { Duration::ZERO }
    }

    fn interval(&self) -> Duration {
        Duration::ZERO
    }

    async fn deliver(&self, task: &ReceiverTask<'_>, span: &mut Span) -> Result<Delivered, OutgoingError> {
        let Some((device, mut undelivered)) = self.undelivered(task, span).await else { return Ok(Delivered::Nothing) };
        let mut read_at = Instant::now();
        let host = host_of(&device.subscribed);
        let origin = Url::parse(device.subscribed.endpoint.as_str()).ok().map(|url| url.origin());
        let _permit = self.services.take(origin, 1).await;
        while !undelivered.missed.is_empty() {
            span.channels = undelivered.missed.iter().map(|missed| missed.channel.clone()).collect();
            if read_at.elapsed() > FRESH_FOR {
                let Some((_, fresh)) = self.undelivered(task, span).await else { break };
                undelivered = fresh;
                read_at = Instant::now();
            }
            let Some(missed) = undelivered.missed.pop() else { break };
            let sent = self.send(&device, &missed, &undelivered).await;
            self.watch_service(&task.receiver.user, &host, sent.as_ref().err());
            let ends = self.refusals.ends(device.id, sent.as_ref().err(), Instant::now());
            match sent {
                Ok(()) => self.lease.record_success(&host),
                Err(_) if ends => {
                    let remove = RemoveDevice { user: task.receiver.user.clone(), id: device.id };
                    let _ = self.lease.api.service.write_as_operator(remove).await; // The next push tries again.
                    break;
                }
                // A push that can never pass must not hold up the other conversations.
                Err(fault) if fault.next == Next::GiveUp && fault.step == Step::Answer => {
                    self.lease.record_fault(&fault);
                    self.lease.counts().given_up.fetch_add(1, Ordering::Relaxed);
                }
                Err(fault) => return Err(fault),
            }
        }
        Ok(Delivered::Nothing)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::Timestamp;

    #[test]
    fn a_service_fails_only_if_it_fails_for_two_users() {
        let outages = Outages::default();
        let add = |(user, host): (&str, &str)| outages.add(&UserName::new(user).expect("a name"), host);

        assert_eq!([("bob", "a"), ("bob", "a"), ("eve", "b"), ("ada", "a")].map(add), [false, false, false, true]);
        assert_eq!(["b", "a", "a"].map(|host| outages.end(host)), [false, true, false]);
    }

    #[test]
    fn a_device_is_forgotten_after_days_of_refusals_without_a_success() {
        let refusals = Refusals::default();
        let begun = Instant::now();
        let refused = OutgoingError::new("push.example", Step::SignIn, "403");
        let ends = |(days, is_refused): (u64, bool)| {
            refusals.ends(
                PushDeviceId(Timestamp(1)),
                is_refused.then_some(&refused),
                begun + Duration::from_secs(days * 86_400),
            )
        };
        assert_eq!(
            [(0, true), (2, false), (3, true), (5, true), (6, true)].map(ends),
            [false, false, false, false, true]
        );
    }
}
