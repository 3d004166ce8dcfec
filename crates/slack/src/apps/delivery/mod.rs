//! The job that delivers events to apps. The holder of its lease runs one `worker` for each app, and stores their
//! progress.
//!
//! An app's progress is a position in the events, and up to 4,096 ids of later events that are finished. The holder
//! writes changes once a second. An event that keeps failing becomes *late*: it gets a record of its own, and the
//! position moves on. The next holder tries all late events at once. `event_id` is a hash of the position, the time and
//! the type, so every holder computes the same id, and a restored history gets other ids.
//!
//! An app keeps 10,000 late events, beyond which some are given up after 10 minutes. While 20,000 events are
//! unfinished, new ones wait in each conversation that has 50, and at 25,000 in all conversations. Each user has a
//! quota of these limits. A change of the app's settings or of the delivering gateway restarts the retry schedule.
//! After more than 24 hours, the app continues with the oldest remaining event, and admins see `gap_at`.
//!
//! An event is read up to 2 s before it is sent. A mention that an edit adds causes `app_mention` only if the event is
//! read again after a restart. In a private conversation, events begin with the bot's latest invitation, and an app
//! gets no `group_deleted`.
//!
//! The rules for retries have these reasons:
//!
//! - Every failed attempt counts, because the gateway cannot know its cause. With a day of attempts, a wrong count
//!   costs only the order.
//! - Jitter shortens each late pause by up to a quarter, so that an event does not follow a hanging one in every
//!   attempt.
//! - The app's URL is checked after a failed first attempt, but not after each retry. A round-robin balancer could send
//!   every check to a healthy copy of the app, and every retry to a faulty one.
//! - No check follows status 429 or 503, because checks would use up the app's rate limit.
//! - An attempt on a socket fails only if a pong follows it, so that a frozen app uses up no attempts.
//! - An event that has waited is read again, so that a retry brings no deleted text. The app's record is read again
//!   before each send, so that a revocation stops the very next event.
//!
//! Reading order: `retries`, `queue` and `scheduler` (when an event comes), `backlog`, `cursors`, `window` and
//! `listener` (where it comes from), `late` (where it waits), `breaker`, `dispatcher` and `http` (to a URL), `socket`
//! (to a socket).

mod backlog;
mod breaker;
mod cursors;
mod dispatcher;
mod http;
mod late;
mod listener;
pub(crate) mod queue;
pub(crate) mod retries;
mod scheduler;
mod socket;
mod window;
mod worker;

use actix_web::web;
use lockstep_chat::{AppProgress, JobName, ReadApps, SaveAppProgress, StoredApp};
use lockstep_gateway::job::lease::{Lease, Lost};
use lockstep_gateway::job::{Job, JobContext, JobError, PANIC_PAUSE, Runner, Schedule};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::panic_boundaries::PanicBoundary;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::pin::pin;
use std::rc::Rc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::task::JoinSet;
use worker::AppWorker;

/// How often the job reads the apps and stores its progress. After a crash, the events of this time come again.
const INTERVAL: Duration = Duration::from_secs(1);
/// The most finished events behind an unfinished one that are stored. After a crash, further ones come again.
const FINISHED_MAX: usize = 4_096;

struct Running {
    stored: StoredApp,
    progress: Rc<RefCell<AppProgress>>,
    /// Dropping it ends the worker.
    _task: JoinSet<()>,
}

pub struct AppsJob;

impl Job for AppsJob {
    const NAME: &'static str = "apps";
    const RUNNER: Runner = Runner::Lease(JobName::Apps);
    const SCHEDULE: Schedule = Schedule::Always;

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        let lease = context.lease()?;
        let mut workers = Workers { api: context.api, lease, running: BTreeMap::new() };

        loop {
            workers.save().await?;
            workers.follow(lease.read(ReadApps::All, Index(0)).await);
            tokio::time::sleep(INTERVAL).await;
        }
    }
}

/// Each app has a panic boundary of its own. After a panic, it goes on from the progress that its worker last reported.
async fn deliver(api: web::Data<ClientApi>, app: StoredApp, progress: Rc<RefCell<AppProgress>>, lease: Timestamp) {
    let worker = || AppWorker::new(api.clone(), app.record.clone().into(), progress.clone());

    while PanicBoundary::Job.around(pin!(worker().run(app.is_active, lease))).await.is_err() {
        tokio::time::sleep(PANIC_PAUSE).await;
    }
}

struct Workers<'a> {
    api: &'a web::Data<ClientApi>,
    lease: &'a Lease<'a>,
    /// By the app's time of creation.
    running: BTreeMap<Timestamp, Running>,
}

impl Workers<'_> {
    /// Starts, replaces and ends workers. A replacement continues from the progress in memory.
    fn follow(&mut self, apps: Vec<StoredApp>) {
        let mut former = std::mem::take(&mut self.running);
        let mut has_changed = false;
        for stored in apps {
            let running = match former.remove(&stored.record.created_at) {
                Some(old) if (&old.stored.record, old.stored.is_active) == (&stored.record, stored.is_active) => {
                    Running { stored, ..old }
                }
                old => {
                    has_changed = true;
                    let progress = old.map_or_else(|| Rc::new(stored.progress.clone().into()), |old| old.progress);
                    let mut task = JoinSet::new();
                    task.spawn_local(deliver(self.api.clone(), stored.clone(), progress.clone(), self.lease.number));
                    Running { stored, progress, _task: task }
                }
            };
            self.running.insert(running.stored.record.created_at, running);
        }
        if has_changed || !former.is_empty() {
            self.api.signals.apps_changed();
        }
    }

    async fn save(&self) -> Result<(), Lost> {
        let waiting = self.running.values().filter(|one| one.progress.borrow().is_waiting).count();
        self.lease.counts().retrying.store(waiting as u64, Ordering::Relaxed);
        let changed = self.running.values().filter_map(|Running { stored, progress, .. }| {
            let mut now = progress.borrow().clone();
            now.finished = now.finished.into_iter().take(FINISHED_MAX).collect();
            // The job's own writes move only the position. They must not cause further ones.
            let has_changed = AppProgress { position: now.position.clone(), ..stored.progress.clone() } != now;
            has_changed.then(|| (stored.record.name.clone(), stored.record.created_at, now))
        });
        let save = SaveAppProgress { lease: self.lease.number, apps: changed.collect() };
        if save.apps.is_empty() { Ok(()) } else { self.lease.write(save).await.map(drop) }
    }
}

impl Drop for Workers<'_> {
    fn drop(&mut self) {
        self.lease.counts().retrying.store(0, Ordering::Relaxed);
    }
}
