//! Reads the next events of an app, and moves its position over those that are finished.
//!
//! Waiting events stay in the store. They are read shortly before they are sent, with the rights and texts of that time.

use super::listener::{Listener, cannot_read};
use super::queue::Event;
use super::window::Window;
use crate::apps::app::App;
use crate::methods::refused::SlackError;
use lockstep_actors::wall_clock::now;
use lockstep_api::state::ClientApi;
use lockstep_chat::AppProgress;
use lockstep_protocol::feed::{Consumer, Feed, Page, Position};
use lockstep_protocol::ids::Timestamp;
use std::cell::RefCell;
use std::time::Duration;

/// A batch takes no further change once it has this many events or bytes.
const BATCH_EVENTS: usize = 100;
const BATCH_BYTES: usize = 256 << 10;
/// Lets events gather, so that a busy cluster is not read once for each post.
const PAUSE: Duration = Duration::from_millis(25);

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
    window: Window,
    is_behind: bool,
}

impl<'a> Backlog<'a> {
    pub(super) fn new(api: &'a ClientApi, app: &'a App, progress: &'a RefCell<AppProgress>) -> Self {
        let AppProgress { ref position, through, is_waiting, .. } = *progress.borrow();
        // One operation can make several changes, which have the same time.
        let skips_through = app.record.created_at.max(Timestamp(through.0.saturating_sub(1)));
        let after = position.parse().ok();
        let listener = Listener::new(api, app);
        Self {
            api,
            app,
            listener,
            progress,
            after,
            through,
            skips_through,
            window: Window::default(),
            is_behind: is_waiting,
        }
    }

    /// Waits up to `wait` for events. The caller adds the id of each to `AppProgress::finished` once it has ended or is stored.
    pub(super) async fn next(&mut self, wait: Duration) -> Result<Vec<Event>, String> {
        self.advance();
        tokio::time::sleep(PAUSE).await;
        match self.api.gateway.feed(Consumer::App, self.after, wait).await {
            Some(Feed::Page(page)) => {
                let mut batch = Vec::new();
                return match self.take(page, &mut batch).await {
                    Err(error) if batch.is_empty() => Err(cannot_read(error)),
                    // The position has passed these events, so no later call would read them.
                    Ok(()) | Err(_) => Ok(batch),
                };
            }
            Some(Feed::Reset) => self.begin_with_oldest(),
            Some(Feed::Behind | Feed::NoEvents) | None => tokio::time::sleep(4 * PAUSE).await,
        }
        Ok(Vec::new())
    }

    /// Whether the last page had changes.
    pub(super) fn is_behind(&self) -> bool {
        self.is_behind
    }

    /// The position has expired, or is from before a restore. An app that was up to date has missed nothing.
    fn begin_with_oldest(&mut self) {
        if std::mem::take(&mut self.is_behind) {
            log::warn!("apps: {} has missed events that the cluster no longer keeps", self.app.name());
            self.progress.borrow_mut().gap_at = Some(now());
        }
        self.after = None;
        self.skips_through = self.through;
    }

    /// Moves the app's position over the finished events.
    pub(super) fn advance(&mut self) {
        self.window.advance(&mut self.progress.borrow_mut());
    }

    fn pass(&mut self, position: Position, events: &[Event]) {
        self.after = Some(position);
        self.window.push(events.iter().map(|event| event.id).collect(), (position, self.through));
    }

    async fn take(&mut self, page: Page, batch: &mut Vec<Event>) -> Result<(), SlackError> {
        self.is_behind = !page.events.is_empty();
        if !self.is_behind && self.window.is_empty() {
            // The remaining ids are of messages that were deleted meanwhile.
            self.progress.borrow_mut().finished.clear();
        }
        let joined = self.listener.join_times(&page.events).await?;
        for change in &page.events {
            if batch.len() >= BATCH_EVENTS
                || batch.iter().map(|event| event.payload.len()).sum::<usize>() >= BATCH_BYTES
            {
                return Ok(());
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
        Ok(())
    }
}
