//! Reads the next events of an app, and moves its position over those that are finished.
//!
//! Waiting events stay in the store. They are read shortly before they are sent, with the rights and texts of that time.

use crate::apps::app::{App, read_as};
use crate::methods::refused::SlackError;
use crate::methods::{envelopes, events};
use lockstep_api::parse::instants::now;
use lockstep_api::state::ClientApi;
use lockstep_protocol::feed::{Change, Consumer, Feed, FeedEvent, Page, Position};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{AppProgress, ChannelName, ReadJobs, ReadMemberships, slack};
use std::cell::RefCell;
use std::collections::VecDeque;
use std::time::Duration;

/// A batch takes no further change once it has this many events or bytes.
const BATCH_EVENTS: usize = 100;
const BATCH_BYTES: usize = 256 << 10;
/// Lets events gather, so that a busy cluster is not read once for each post.
const PAUSE: Duration = Duration::from_millis(25);

pub(super) struct Event {
    pub(super) id: u64,
    pub(super) channel: ChannelName,
    pub(super) payload: String,
}

/// The events of one change.
struct Sent {
    ids: Vec<u64>,
    /// Where the app stands when these events are finished.
    end: (Position, Timestamp),
}

pub(super) struct Backlog<'a> {
    api: &'a ClientApi,
    app: &'a App,
    progress: &'a RefCell<AppProgress>,
    /// `None` begins with the oldest event that the cluster keeps.
    after: Option<Position>,
    /// The time of the last change that was read.
    through: Timestamp,
    /// Changes up to this time are left out.
    skips_through: Timestamp,
    /// From the oldest unfinished change on. A socket bounds it by giving events up.
    window: VecDeque<Sent>,
    is_behind: bool,
}

impl<'a> Backlog<'a> {
    pub(super) fn new(api: &'a ClientApi, app: &'a App, progress: &'a RefCell<AppProgress>) -> Self {
        let AppProgress { ref position, through, is_waiting, .. } = *progress.borrow();
        // One operation can make several changes, which have the same time.
        let skips_through = app.record.created_at.max(Timestamp(through.0.saturating_sub(1)));
        let after = position.parse().ok();
        Self { api, app, progress, after, through, skips_through, window: VecDeque::new(), is_behind: is_waiting }
    }

    /// Waits up to `wait` for events. The caller adds the id of each to `AppProgress::finished` when the app has it.
    pub(super) async fn next(&mut self, wait: Duration) -> Result<Vec<Event>, String> {
        self.advance();
        tokio::time::sleep(PAUSE).await;
        match self.api.gateway.feed(Consumer::App, self.after, wait).await {
            Some(Feed::Page(page)) => {
                return self
                    .take(page)
                    .await
                    .map_err(|error| format!("the gateway cannot read its events: {}", error.code));
            }
            Some(Feed::Reset) => self.begin_with_oldest(),
            Some(Feed::Behind | Feed::NoEvents) | None => tokio::time::sleep(4 * PAUSE).await,
        }
        Ok(Vec::new())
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
        let (joined, mut batch) = (self.conversations(&page).await?, Vec::<Event>::new());
        for change in &page.events {
            if batch.len() >= BATCH_EVENTS
                || batch.iter().map(|event| event.payload.len()).sum::<usize>() >= BATCH_BYTES
            {
                return Ok(batch);
            }
            let events = if self.is_for_app(change, &joined) { self.render(change).await? } else { Vec::new() };
            self.through = self.through.max(change.event.at);
            self.pass(change.id, &events);
            batch.extend(events.into_iter().filter(|event| !self.progress.borrow().finished.contains(&event.id)));
        }
        self.pass(page.through, &[]);
        Ok(batch)
    }

    /// The bot's conversations, if the page needs them.
    async fn conversations(&self, page: &Page) -> Result<Vec<ChannelName>, SlackError> {
        if !page.events.iter().any(|change| change.event.change.channel().is_private()) {
            return Ok(Vec::new());
        }
        // A replica can report an entry before the primary has applied it.
        while self.api.service.fetch_as_operator(ReadJobs).await?.1.index < page.through.index {
            tokio::time::sleep(PAUSE).await;
        }
        Ok(read_as(self.api, self.app.name(), ReadMemberships { user: self.app.name().clone() }).await?)
    }

    fn is_for_app(&self, FeedEvent { event, .. }: &FeedEvent, joined: &[ChannelName]) -> bool {
        let is_own_removal = matches!(&event.change, Change::MemberRemoved { member, .. } if member == self.app.name());
        let may_read = !event.change.channel().is_private() || joined.contains(event.change.channel());
        let wants_any = self.app.settings.events.as_ref().is_none_or(|all| !all.is_empty());
        wants_any && event.at > self.skips_through && (may_read || is_own_removal)
    }

    async fn render(&self, change: &FeedEvent) -> Result<Vec<Event>, SlackError> {
        let all = events::for_reader(self.api, self.app.name(), change).await?;
        let wanted = all.iter().enumerate().filter(|(_, event)| self.app.settings.wants(event));
        let rendered = wanted.map(|(place, event)| {
            // An edit can take one of these events away, so the place alone would not be stable.
            let number = all[..place].iter().filter(|earlier| earlier["type"] == event["type"]).count();
            let hash = blake3::hash(format!("{} {} {} {number}", change.id, change.event.at, event["type"]).as_bytes());
            let id = u64::from_be_bytes(std::array::from_fn(|byte| hash.as_bytes()[byte]));
            let mut payload =
                envelopes::callback(event, &format!("{id:016X}"), &slack::user_id(self.app.name().as_str()));
            self.app.address(&mut payload);
            Event { id, channel: change.event.change.channel().clone(), payload: payload.to_string() }
        });
        Ok(rendered.collect())
    }
}
