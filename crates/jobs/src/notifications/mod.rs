//! Turns new messages into notifications. The jobs for pushes and for emails share this module.
//!
//! The holder of a job's lease follows the events, and takes four steps:
//!
//! 1. It turns an event into groups of recipients, such as the mentioned users or a thread's followers (`groups.rs`).
//! 2. It lists the *receivers* in each group, a page of each in turn. A receiver is a device, or a user's mailbox.
//! 3. For each receiver, it keeps the spans of time in which something may have arrived (`receiver.rs`).
//! 4. It reads the receiver's new inbox items in these spans, and sends them (`push.rs`, `mail/missed.rs`).
//!
//! The first three steps only guess. The last one asks the inbox directly before it sends, so a message that was read,
//! deleted or hidden from the user is never sent, even after hours of retries. Memory grows with the receivers, and not
//! with the messages. Each receiver has its own task, and large groups have their own quota of reads, so neither a slow
//! device nor `@channel` delays a direct message. Retries back off from 1 s to 5 minutes, and stop after 24 hours.
//!
//! # Progress
//!
//! Within 2 s, the holder stores its position in the events and the receivers that still wait, so one dead device does
//! not hold the position back. If the next holder finds the events gone, or is more than 10,000 entries behind, it
//! reads the inboxes of all receivers instead, for at most the last 24 hours.
//!
//! Delivery is at least once. A push carries the id of its message and one tag for each conversation, and an email's
//! `Message-ID` follows from its receiver and its items, so that clients can drop duplicates.

mod groups;
mod receiver;
mod span;
mod stock;

pub(super) use receiver::{Delivered, Medium, ReceiverTask};
pub(super) use span::Span;
pub(super) use stock::local_text;

use super::retries::RETRIED_FOR;
use crate::pace::{BUSY_PAGE_EVENTS, FEED_WAIT, SAVE_INTERVAL};
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use groups::{Cursor, RecipientGroups};
use lockstep_chat::{
    Label, Progress, RECEIVERS_MAX, ReadAudience, ReadWaiting, Receiver, RecipientGroup, Saved, Waiting,
};
use lockstep_gateway::job::lease::{Lease, Lost};
use lockstep_gateway::service::job_failures::Item;
use lockstep_protocol::feed::{Consumer, Feed};
use lockstep_protocol::ids::{Index, Timestamp};
use receiver::{Backlog, Reads};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};

const FEED_RETRY: Duration = Duration::from_millis(100);
/// Events that concern nobody are cheap to read again. So the position after them is stored only after this time, or
/// after `IDLE_SAVE_ENTRIES` entries.
const IDLE_SAVE_INTERVAL: Duration = Duration::from_secs(600);
const IDLE_SAVE_ENTRIES: u64 = 2_000;

struct Notifications<'a, M> {
    lease: &'a Lease<'a>,
    medium: &'a M,
    groups: RefCell<RecipientGroups>,
    backlogs: RefCell<BTreeMap<Receiver, Rc<Backlog>>>,
    started: mpsc::UnboundedSender<(Receiver, Rc<Backlog>)>,
    /// The entry up to which the events were read.
    entry: Cell<Index>,
}

/// Runs until the lease is lost.
pub(super) async fn run(lease: &Lease<'_>, medium: &impl Medium) {
    let (started, mut new) = mpsc::unbounded_channel();
    let position = lease.found_position();
    let due_since = if position.is_none() { medium.due_since() } else { None };
    let through = due_since.map_or(lease.found.through, |since| since.min(lease.found.through));
    let groups = RecipientGroups::at(Cursor { position, through }).into();
    let notifications =
        Notifications { lease, medium, groups, backlogs: RefCell::default(), started, entry: Cell::default() };
    let stored = notifications.load().await;
    let reads = Reads::default();
    let serve = async |(receiver, backlog): (Receiver, Rc<Backlog>)| {
        ReceiverTask { lease, receiver: &receiver, backlog: &backlog, reads: &reads }.serve(medium).await;
        notifications.backlogs.borrow_mut().remove(&receiver);
    };
    let receivers = async {
        let mut tasks = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(one) = new.recv() => tasks.push(serve(one)),
                Some(()) = tasks.next() => {}
            }
        }
    };
    tokio::select! {
        _ = notifications.follow() => {}
        _ = notifications.keep_progress(stored) => {}
        _ = receivers => {}
    }
}

impl<M: Medium> Notifications<'_, M> {
    fn backlog(&self, receiver: &Receiver) -> Rc<Backlog> {
        let start = || {
            let backlog = Rc::<Backlog>::default();
            let _ = self.started.send((receiver.clone(), backlog.clone())); // `run` keeps the other end.
            backlog
        };
        self.backlogs.borrow_mut().entry(receiver.clone()).or_insert_with(start).clone()
    }

    /// Takes over the receivers that the former holder has stored.
    async fn load(&self) -> BTreeMap<Receiver, Waiting> {
        let mut stored = BTreeMap::new();
        let mut after = None;
        loop {
            let page = self.lease.read(ReadWaiting { job: self.lease.job, after }, Index(0)).await;
            after = page.get(RECEIVERS_MAX - 1).map(|(last, _)| last.clone());
            for (receiver, waiting) in page {
                self.backlog(&receiver).restore(waiting, self.lease.number);
                stored.insert(receiver, waiting);
            }
            if after.is_none() {
                return stored;
            }
        }
    }

    async fn follow(&self) -> Result<(), Lost> {
        loop {
            let mut is_busy = false;
            if !self.groups.borrow().has_unlisted() {
                is_busy = self.read_events().await?;
            }
            self.list_receivers().await;
            if !is_busy && self.groups.borrow().is_empty() {
                sleep(M::FEED_PAUSE).await;
            }
        }
    }

    /// Returns whether more events are probably waiting.
    async fn read_events(&self) -> Result<bool, Lost> {
        let gateway = &self.lease.api.gateway;
        let after = self.groups.borrow().cursor().position;
        let wait = if self.groups.borrow().is_empty() { FEED_WAIT } else { Duration::ZERO };
        let feed =
            if after.is_some() { gateway.feed(Consumer::Client(None), after, wait).await } else { Some(Feed::Reset) };
        match feed {
            Some(Feed::Page(page)) => {
                self.entry.set(page.through.index);
                self.groups.borrow_mut().add_page(&page);
                return Ok(page.events.len() >= BUSY_PAGE_EVENTS);
            }
            Some(Feed::Reset) => self.start_from_inboxes().await?,
            Some(Feed::Behind | Feed::NoEvents) | None => sleep(FEED_RETRY).await,
        }
        Ok(false)
    }

    async fn start_from_inboxes(&self) -> Result<(), Lost> {
        let Some(Feed::Page(end)) = self.lease.api.gateway.feed(Consumer::Client(None), None, Duration::ZERO).await
        else {
            sleep(FEED_RETRY).await;
            return Ok(());
        };
        // The timestamp of this write is later than those of all events before `end`.
        let until = self.lease.save(Saved { progress: self.progress(), receivers: Vec::new() }).await?;
        let until = until.ok_or(Lost)?; // Only a new lease makes it another write.
        let oldest = until.0.saturating_sub(RETRIED_FOR.as_secs() * 1_000_000);
        let mut groups = self.groups.borrow_mut();
        let since = Timestamp(oldest.max(groups.cursor().through.0));
        groups.add(RecipientGroup::Everybody, Span::of_all(since, until), None);
        groups.move_to(Cursor { position: Some(end.through), through: until });
        Ok(())
    }

    /// Lists the next page of some groups.
    async fn list_receivers(&self) {
        let groups = self.groups.borrow_mut().next_round();
        if !groups.is_empty() {
            let read = ReadAudience { job: self.lease.job, groups: groups.clone() };
            let audiences = self.lease.read(read, self.entry.get()).await;
            for ((group, _), audience) in groups.iter().zip(audiences) {
                let Some((span, author)) = self.groups.borrow_mut().advance(group, audience.next) else { continue };
                for receiver in audience.receivers.iter().filter(|one| Some(&one.user) != author.as_ref()) {
                    self.backlog(receiver).add(span.clone(), self.medium.delay(receiver));
                }
            }
        }
    }

    /// Adds the spans that were set aside, if an operator has asked for that.
    fn add_due(&self) {
        let pick = |item: &Item| {
            let Item::Notification { job, receiver, since, until } = item else { return None };
            (*job == self.lease.job).then(|| (receiver.clone(), Span::of_all(*since, *until)))
        };
        while let Some((receiver, span)) = self.lease.api.service.job_failures.take_due(pick) {
            self.backlog(&receiver).add(span, Duration::ZERO);
        }
    }

    fn progress(&self) -> Progress {
        let Cursor { position, through } = self.groups.borrow().finished();
        let (retrying, trouble) = self.lease.report();
        Progress { position: position.and_then(|at| Label::new(&at.to_string()).ok()), through, retrying, trouble }
    }

    /// Stores the changed receivers, and only then the position that they belong to.
    async fn keep_progress(&self, mut stored: BTreeMap<Receiver, Waiting>) -> Result<(), Lost> {
        let sent = || self.lease.counts().sent.load(Ordering::Relaxed);
        let mut saved = self.lease.found.clone();
        let mut saved_when = (Instant::now(), Index(0), sent());
        loop {
            sleep(SAVE_INTERVAL).await;
            self.add_due();
            let progress = self.progress();
            let when = (Instant::now(), self.entry.get(), sent());
            let waiting = self.waiting();
            let changed = waiting.iter().filter(|(receiver, now)| stored.get(receiver) != Some(now));
            let mut changes = Vec::from_iter(changed.map(|(receiver, now)| (receiver.clone(), Some(*now))));
            changes.extend(stored.keys().filter(|one| !waiting.contains_key(one)).map(|one| (one.clone(), None)));
            let is_overdue = when.2 != saved_when.2
                || when.0 - saved_when.0 > IDLE_SAVE_INTERVAL
                || when.1.0 > saved_when.1.0 + IDLE_SAVE_ENTRIES;
            // The job's own writes move only the position. They must not cause further ones.
            let has_moved = progress.through != saved.through && is_overdue;
            let has_changed = (progress.retrying, &progress.trouble) != (saved.retrying, &saved.trouble);
            if changes.is_empty() && !has_moved && !has_changed {
                continue;
            }
            if self.save(changes, (&saved, &progress), &mut stored).await? {
                saved = progress;
                saved_when = when;
            }
        }
    }

    /// Only the last write has the new progress. Returns false if a bug has refused one. `stored` follows each write.
    async fn save(
        &self,
        mut changes: Vec<(Receiver, Option<Waiting>)>,
        (old, new): (&Progress, &Progress),
        stored: &mut BTreeMap<Receiver, Waiting>,
    ) -> Result<bool, Lost> {
        loop {
            let receivers = changes.split_off(changes.len().saturating_sub(RECEIVERS_MAX));
            let progress = if changes.is_empty() { new } else { old };
            if self.lease.save(Saved { progress: progress.clone(), receivers: receivers.clone() }).await?.is_none() {
                return Ok(false);
            }

            for (receiver, waiting) in receivers {
                match waiting {
                    Some(waiting) => stored.insert(receiver, waiting),
                    None => stored.remove(&receiver),
                };
            }
            if changes.is_empty() {
                return Ok(true);
            }
        }
    }

    fn waiting(&self) -> BTreeMap<Receiver, Waiting> {
        self.backlogs.borrow().iter().map(|(receiver, backlog)| (receiver.clone(), backlog.waiting())).collect()
    }
}
