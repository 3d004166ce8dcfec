//! Reads the next events of an app, and moves its position over those that are finished.
//!
//! Waiting events stay in the store. They are read shortly before they are sent, with the rights and texts of that time.

use super::listener::{Event, Listener, cannot_read};
use crate::apps::app::App;
use crate::methods::refused::SlackError;
use lockstep_api::parse::instants::now;
use lockstep_api::state::ClientApi;
use lockstep_protocol::feed::{Consumer, Feed, Page, Position};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::AppProgress;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::time::Duration;

/// A batch takes no further change once it has this many events or bytes.
const BATCH_EVENTS: usize = 100;
const BATCH_BYTES: usize = 256 << 10;
/// Lets events gather, so that a busy cluster is not read once for each post.
const PAUSE: Duration = Duration::from_millis(25);

/// The events of one change.
struct Sent {
    ids: Vec<u64>,
    /// Where the app stands when these events are finished.
    end: (Position, Timestamp),
}

pub(super) struct Backlog<'a> {
    api: &'a ClientApi,
    app: &'a App,
    listener: Listener<'a>,
    progress: &'a RefCell<AppProgress>,
    /// `None` begins with the oldest event that the cluster keeps.
    after: Option<Position>,
    /// The time of the last change that was read.
    through: Timestamp,
    /// Changes up to this time are left out.
    skips_through: Timestamp,
    /// From the oldest unfinished change on. The caller bounds it.
    window: VecDeque<Sent>,
    is_behind: bool,
}

impl<'a> Backlog<'a> {
    pub(super) fn new(api: &'a ClientApi, app: &'a App, progress: &'a RefCell<AppProgress>) -> Self {
        let AppProgress { ref position, through, is_waiting, .. } = *progress.borrow();
        // One operation can make several changes, which have the same time.
        let skips_through = app.record.created_at.max(Timestamp(through.0.saturating_sub(1)));
        let (after, listener) = (position.parse().ok(), Listener::new(api, app));
        Self {
            api,
            app,
            listener,
            progress,
            after,
            through,
            skips_through,
            window: VecDeque::new(),
            is_behind: is_waiting,
        }
    }

    /// Waits up to `wait` for events. The caller adds the id of each to `AppProgress::finished` when the app has it.
    pub(super) async fn next(&mut self, wait: Duration) -> Result<Vec<Event>, String> {
        self.advance();
        tokio::time::sleep(PAUSE).await;
        match self.api.gateway.feed(Consumer::App, self.after, wait).await {
            Some(Feed::Page(page)) => return self.take(page).await.map_err(cannot_read),
            Some(Feed::Reset) => self.begin_with_oldest(),
            Some(Feed::Behind | Feed::NoEvents) | None => tokio::time::sleep(4 * PAUSE).await,
        }
        Ok(Vec::new())
    }

    /// How many changes with events were read from the oldest unfinished one on.
    pub(super) fn span(&self) -> usize {
        self.window.len()
    }

    /// Begins again at the first unfinished event.
    pub(super) fn rewind(&mut self) {
        self.advance();
        *self = Self { is_behind: self.is_behind, ..Self::new(self.api, self.app, self.progress) };
    }

    /// The position has expired, or is from before a restore. An app that was up to date has missed nothing.
    fn begin_with_oldest(&mut self) {
        if std::mem::take(&mut self.is_behind) {
            log::warn!("apps: {} has missed events that the cluster no longer keeps", self.app.name());
            self.progress.borrow_mut().gap_at = Some(now());
        }
        (self.after, self.skips_through) = (None, self.through);
    }

    /// Moves the app's position over the finished events.
    pub(super) fn advance(&mut self) {
        let progress = &mut *self.progress.borrow_mut();
        while let Some(sent) = self.window.pop_front_if(|sent| sent.ids.iter().all(|id| progress.finished.contains(id)))
        {
            for id in &sent.ids {
                progress.finished.remove(id);
            }
            (progress.position, progress.through) = (sent.end.0.to_string(), sent.end.1);
        }
    }

    fn pass(&mut self, position: Position, events: &[Event]) {
        let end = (position, self.through);
        self.after = Some(position);
        match self.window.back_mut() {
            Some(last) if events.is_empty() => last.end = end,
            Some(_) | None => self.window.push_back(Sent { ids: events.iter().map(|event| event.id).collect(), end }),
        }
    }

    async fn take(&mut self, page: Page) -> Result<Vec<Event>, SlackError> {
        self.is_behind = !page.events.is_empty();
        if !self.is_behind && self.window.is_empty() {
            // The remaining ids are of messages that were deleted meanwhile.
            let progress = &mut *self.progress.borrow_mut();
            progress.finished.clear();
            progress.trouble.take_if(|_| std::mem::take(&mut progress.is_waiting));
        }
        let (joined, mut batch) = (self.listener.join_times(&page.events).await?, Vec::<Event>::new());
        for change in &page.events {
            if batch.len() >= BATCH_EVENTS
                || batch.iter().map(|event| event.payload.len()).sum::<usize>() >= BATCH_BYTES
            {
                return Ok(batch);
            }
            let is_new = change.event.at > self.skips_through;
            let events = if is_new { self.listener.events(change, &joined).await? } else { Vec::new() };
            if batch.is_empty() && !events.is_empty() {
                self.listener.confirm_app().await?;
            }
            self.through = self.through.max(change.event.at);
            self.pass(change.id, &events);
            batch.extend(events.into_iter().filter(|event| !self.progress.borrow().finished.contains(&event.id)));
        }
        self.pass(page.through, &[]);
        Ok(batch)
    }
}
