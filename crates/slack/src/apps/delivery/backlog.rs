//! Reads the next events of an app, and moves its position over those that are finished.
//!
//! Waiting events stay in the store. They are read shortly before they are sent, with the rights and texts of that time.

use super::cursors::Cursors;
use super::listener::{Listener, cannot_read};
use super::queue::Event;
use crate::apps::app::App;
use crate::methods::refused::SlackError;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AppProgress, ChannelName, UserName};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::feed::{Consumer, Feed, Page};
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
    cursors: Cursors,
    /// The main cursor and those of parked conversations take turns.
    is_main_next: bool,
    /// Whether the main cursor's last page had changes.
    is_behind: bool,
}

impl<'a> Backlog<'a> {
    pub(super) fn new(api: &'a ClientApi, app: &'a App, progress: &'a RefCell<AppProgress>) -> Self {
        let cursors = Cursors::new(&progress.borrow(), app.record.created_at);
        let is_behind = progress.borrow().is_waiting;
        Self { api, app, listener: Listener::new(api, app), progress, cursors, is_main_next: true, is_behind }
    }

    /// Waits up to `wait` for events of the conversations that `has_space` accepts.
    ///
    /// The caller adds the id of each to `AppProgress::finished` once it has ended or is stored.
    pub(super) async fn next(
        &mut self,
        wait: Duration,
        has_space: impl Fn(&ChannelName, &UserName) -> bool,
    ) -> Result<Vec<Event>, String> {
        self.advance();
        tokio::time::sleep(PAUSE).await;
        if let Some(events) = self.listener.due_events().await {
            return Ok(events);
        }

        let ready = self.cursors.next_parked(&has_space);
        let wait = if ready.is_some() { Duration::ZERO } else { wait };
        let parked = if self.is_main_next { None } else { ready };
        self.is_main_next = parked.is_some();
        match self.api.gateway.feed(Consumer::App, self.cursors.of(parked.as_ref()).after, wait).await {
            Some(Feed::Page(page)) => return self.read(page, parked.as_ref(), has_space).await,
            Some(Feed::Reset) => self.begin_with_oldest(parked.as_ref()),
            Some(Feed::Behind | Feed::NoEvents) | None => tokio::time::sleep(4 * PAUSE).await,
        }
        Ok(Vec::new())
    }

    /// Whether changes may be unread.
    pub(super) fn is_behind(&self) -> bool {
        self.is_behind || self.cursors.has_parked()
    }

    /// The position has expired, or is from before a restore. An app that was up to date has missed nothing.
    fn begin_with_oldest(&mut self, parked: Option<&ChannelName>) {
        if parked.is_some() || std::mem::take(&mut self.is_behind) {
            log::warn!("apps: {} has missed events that the cluster no longer keeps", self.app.name());
            self.progress.borrow_mut().gap_at = Some(now());
        }
        self.cursors.of(parked).begin_with_oldest();
    }

    /// Moves the app's position over the finished events.
    pub(super) fn advance(&mut self) {
        self.cursors.advance(&mut self.progress.borrow_mut());
    }

    async fn read(
        &mut self,
        mut page: Page,
        parked: Option<&ChannelName>,
        has_space: impl Fn(&ChannelName, &UserName) -> bool,
    ) -> Result<Vec<Event>, String> {
        if let Some(name) = parked {
            self.cursors.trim_for_parked(&mut page, name);
        } else {
            self.is_behind = !page.events.is_empty();
            self.cursors.trim_for_main(&mut page, has_space);
        }
        if !self.is_behind && self.cursors.is_settled() {
            // The remaining ids are of messages that were deleted meanwhile.
            self.progress.borrow_mut().finished.clear();
        }
        let mut batch = Vec::new();
        let result = self.take(&page, parked, &mut batch).await;
        if let Some(name) = parked {
            self.cursors.unpark_if_current(name);
        }
        match result {
            Err(error) if batch.is_empty() => Err(cannot_read(error)),
            // The cursor has passed these events, so no later call would read them.
            Ok(()) | Err(_) => Ok(batch),
        }
    }

    async fn take(
        &mut self,
        page: &Page,
        parked: Option<&ChannelName>,
        batch: &mut Vec<Event>,
    ) -> Result<(), SlackError> {
        let cursor = self.cursors.of(parked);
        let joined = self.listener.join_times(&page.events).await?;
        for change in &page.events {
            if batch.len() >= BATCH_EVENTS
                || batch.iter().map(|event| event.payload.len()).sum::<usize>() >= BATCH_BYTES
            {
                return Ok(());
            }
            let is_new = change.event.at > cursor.skips_through;
            let events = if is_new { self.listener.events(change, &joined).await? } else { Vec::new() };
            if batch.is_empty() && !events.is_empty() {
                self.listener.confirm_app().await?;
            }
            cursor.pass_change(change.id, change.event.at, events.iter().map(|event| event.id).collect());
            batch.extend(events.into_iter().filter(|event| !self.progress.borrow().finished.contains(&event.id)));
        }
        cursor.pass_page(page);
        Ok(())
    }
}
