//! The job for the work that a post does not wait for: keywords and link previews.
//!
//! It follows the events, and stores its position behind finished work only. Both writes are idempotent, so the next
//! holder of the lease may repeat some.
//!
//! Keywords are not matched in apply, because replicas with different Unicode tables could disagree. A second reader of
//! the events takes the posts beyond their author's quota, and the stored position waits for it.

mod backlog;
mod keywords;
mod previews;

use crate::pace::{BUSY_PAGE_EVENTS, FEED_WAIT, SAVE_INTERVAL};
use backlog::Backlog;
use futures_util::StreamExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{self, FuturesUnordered};
use keywords::Keywords;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{JobName, Label, NoteKeywords, Progress, ReadPostWork, Saved, TypedWrite, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::lease::{Lease, Lost};
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule, Status, due_event};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::service::job_failures::{Item, bug_apart};
use lockstep_protocol::feed::{Consumer, Feed, FeedEvent, Page, Position, Subject};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::Panicked;
use previews::{Previews, Wanted};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::sleep;

/// The pause after a few events. It collects the next ones into one page.
const FEED_PAUSE: Duration = Duration::from_millis(100);
const RETRY: Duration = Duration::from_millis(500);
/// Events that cause no fetch are cheap to read again, so the position is stored only after this many.
const UNSAVED_EVENTS_MAX: usize = 2_000;
/// Their writes share batches. With one write at a time, a single user could post keywords faster than they are noted.
const POSTS_AT_ONCE_MAX: usize = 100;

/// The position, and the time of the last event before it.
type Cursor = (Option<Position>, Timestamp);

/// A preview to fetch, with the time of its event.
type Fetch = (Timestamp, Item, Wanted);

struct Posts<'a> {
    lease: &'a Lease<'a>,
    previews: Previews<'a>,
    cursor: Cell<Cursor>,
    backlog: RefCell<Backlog>,
    /// The cursor before the event of each running fetch, by the event's time.
    fetching: RefCell<BTreeMap<Timestamp, Cursor>>,
    /// The events since the last save. A finished fetch counts as `UNSAVED_EVENTS_MAX`.
    unsaved: Cell<usize>,
}

/// Retries a write until it is stored or refused. A refusal means that the message has changed, or has the result already.
async fn write(lease: &Lease<'_>, write: impl TypedWrite + Clone) -> Result<(), Panicked> {
    while let Err(ServiceError::Operation(error)) = bug_apart(lease.api.service.write_as_operator(write.clone()).await)?
        && (error.is_retryable() || error == OperationError::Aborted)
    {
        sleep(RETRY).await;
    }
    Ok(())
}

pub struct PostsJob;

impl Job for PostsJob {
    const NAME: &'static str = "posts";
    const RUNNER: Runner = Runner::Lease(JobName::Posts);
    const SCHEDULE: Schedule = Schedule::Always;

    /// A linked page that fails is no error for an admin.
    fn status(stored: &Stored, _: &ClusterReport) -> Status {
        Status::new(stored.jobs.contains_key(&JobName::Posts), None)
    }

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        follow_posts(context).await
    }
}

/// A plain function is compiled in this crate, so the profile `release` optimises it.
fn follow_posts<'a>(context: &'a JobContext<'_>) -> LocalBoxFuture<'a, Result<(), JobError>> {
    Box::pin(async move {
        let lease = context.lease()?;
        let position = lease.found_position();
        let cursor = Cell::new((position, lease.found.through));
        let posts = Posts {
            lease,
            previews: Previews::new(lease),
            cursor,
            backlog: RefCell::default(),
            fetching: RefCell::default(),
            unsaved: Cell::default(),
        };

        let (started, mut new) = mpsc::unbounded_channel();
        let fetches = async {
            let mut running = FuturesUnordered::new();
            loop {
                tokio::select! {
                    Some(wanted) = new.recv() => running.push(posts.fetch(wanted)),
                    Some(()) = running.next() => {}
                }
            }
        };

        tokio::select! {
            () = posts.follow(&started) => {}
            () = posts.follow_backlog() => {}
            _ = posts.keep_progress() => {}
            () = fetches => {}
        }
        Err(JobError::LeaseLost)
    })
}

impl Posts<'_> {
    async fn follow(&self, started: &mpsc::UnboundedSender<Fetch>) {
        let mut keywords = Keywords::default();
        let of_post = |item: &Item| if let Item::Post { event, .. } = item { Some(*event) } else { None };
        loop {
            while let Some(due) = due_event(self.lease.api, of_post).await {
                self.handle(&[&due], due.id.index, self.finished(), &mut keywords, started).await;
            }

            let (after, through) = self.cursor.get();
            // Without a position, this consumer begins with the oldest kept event.
            match self.lease.api.gateway.feed(Consumer::App, after, FEED_WAIT).await {
                Some(Feed::Page(page)) => {
                    let new = page.events.iter().filter(|one| one.event.at > through && one.event.message().is_some());
                    self.handle(&Vec::from_iter(new), page.through.index, (after, through), &mut keywords, started)
                        .await;
                    self.cursor.set(self.finish_page(&page, through));
                    if page.events.len() >= BUSY_PAGE_EVENTS {
                        continue;
                    }
                }
                Some(Feed::Reset) => self.cursor.set((None, through)),
                Some(Feed::Behind | Feed::NoEvents) | None => {}
            }
            sleep(FEED_PAUSE).await;
        }
    }

    /// The second reader of `backlog.rs`.
    async fn follow_backlog(&self) {
        let mut keywords = Keywords::default();
        loop {
            let cursor = self.backlog.borrow_mut().resume();
            let Some((after, through)) = cursor else {
                sleep(FEED_PAUSE).await;
                continue;
            };

            match self.lease.api.gateway.feed(Consumer::App, after, FEED_WAIT).await {
                Some(Feed::Page(page)) => {
                    let work = self.lease.read(ReadPostWork, page.through.index).await;
                    keywords.refresh(self.lease, work.keywords_changed_at).await;
                    let events = stream::iter(&page.events);
                    events.for_each_concurrent(POSTS_AT_ONCE_MAX, |one| self.search_deferred(one, &keywords)).await;
                    self.backlog.borrow_mut().pass(self.finish_page(&page, through));
                }
                Some(Feed::Reset) if after.is_some() => self.backlog.borrow_mut().pass((None, through)),
                Some(Feed::Reset | Feed::Behind | Feed::NoEvents) | None => sleep(FEED_PAUSE).await,
            }
        }
    }

    /// Returns the cursor behind the page. `through` is the time of the last event before it.
    fn finish_page(&self, page: &Page, through: Timestamp) -> Cursor {
        self.unsaved.update(|count| count.saturating_add(page.events.len()));
        (Some(page.through), page.events.last().map_or(through, |last| through.max(last.event.at)))
    }

    /// `entry` includes the events. The stored position stays at `cursor` until their previews are fetched.
    async fn handle(
        &self,
        events: &[&FeedEvent],
        entry: Index,
        cursor: Cursor,
        keywords: &mut Keywords,
        started: &mpsc::UnboundedSender<Fetch>,
    ) {
        if events.is_empty() {
            return;
        }
        let work = self.lease.read(ReadPostWork, entry).await;
        keywords.refresh(self.lease, work.keywords_changed_at).await;
        if keywords.is_empty() && !work.has_previews {
            return;
        }

        self.backlog.borrow_mut().begin_page();
        let keywords = &*keywords;
        let searches = stream::iter(events).map(|one| self.search(one, keywords, work.has_previews));
        let mut searches = searches.buffered(POSTS_AT_ONCE_MAX);
        while let Some(found) = searches.next().await {
            let Some((at, item, wanted)) = found else { continue };
            self.fetching.borrow_mut().insert(at, cursor);
            let _ = started.send((at, item, wanted)); // `run` keeps the other end.
        }
    }

    /// Notes the keywords of one post, and returns the preview that it needs.
    async fn search(&self, one: &FeedEvent, keywords: &Keywords, has_previews: bool) -> Option<Fetch> {
        let Subject::Message(message, _) = &one.subject else { return None };
        let item = Item::Post { author: message.user.clone(), event: one.id };
        let once = async || -> Result<Option<Wanted>, Panicked> {
            for note in self.found_in_turn(one, &message.user, keywords) {
                write(self.lease, note).await?;
            }
            Ok(has_previews.then(|| self.previews.admit(one)).flatten())
        };

        let wanted = self.lease.api.service.job_failures.attempt(&item, once).await??;
        Some((one.event.at, item, wanted))
    }

    /// Finds nothing in a post beyond its author's quota, and defers it.
    fn found_in_turn(&self, one: &FeedEvent, author: &UserName, keywords: &Keywords) -> Vec<NoteKeywords> {
        let mut backlog = self.backlog.borrow_mut();
        if !backlog.has_turn(author) {
            backlog.defer(author, one.id, self.cursor.get());
            return Vec::new();
        }

        let notes = keywords.found_in(one);
        if !notes.is_empty() {
            backlog.count(author);
        }
        notes
    }

    async fn search_deferred(&self, one: &FeedEvent, keywords: &Keywords) {
        let Subject::Message(message, _) = &one.subject else { return };
        if !self.backlog.borrow().is_in_round(&message.user, one.id) {
            return;
        }

        let item = Item::Post { author: message.user.clone(), event: one.id };
        let once = async || -> Result<(), Panicked> {
            for note in keywords.found_in(one) {
                write(self.lease, note).await?;
            }
            Ok(())
        };
        self.lease.api.service.job_failures.attempt(&item, once).await;
    }

    async fn fetch(&self, (at, item, wanted): Fetch) {
        let once = async || -> Result<(), Panicked> {
            let Some(add) = self.previews.fetch(&wanted).await? else { return Ok(()) };
            write(self.lease, add).await
        };
        self.lease.api.service.job_failures.attempt(&item, once).await;

        self.previews.release(&wanted);
        self.fetching.borrow_mut().remove(&at);
        self.unsaved.set(UNSAVED_EVENTS_MAX);
    }

    /// All work before this cursor is done.
    fn finished(&self) -> Cursor {
        let fetched = self.fetching.borrow().values().next().copied().unwrap_or(self.cursor.get());
        let order = |(position, through): &Cursor| (*through, position.as_ref().map(Position::sort_key));
        self.backlog.borrow().cursors().chain([fetched]).min_by_key(order).unwrap_or(fetched)
    }

    async fn keep_progress(&self) -> Result<(), Lost> {
        loop {
            sleep(SAVE_INTERVAL).await;
            if self.unsaved.get() >= UNSAVED_EVENTS_MAX {
                self.unsaved.set(0);
                let (position, through) = self.finished();
                let position = position.and_then(|at| Label::new(&at.to_string()).ok());
                let progress = Progress { position, through, ..Progress::default() };
                self.lease.save(Saved { progress, receivers: Vec::new() }).await?;
            }
        }
    }
}
