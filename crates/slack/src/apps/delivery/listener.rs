//! Decides which changes an app hears, and turns them into its events. The rights and texts are those of now.

use super::queue::{Attempt, Event};
use crate::apps::app::{App, read_as};
use crate::methods::assistant;
use crate::methods::refused::SlackError;
use crate::methods::{envelopes, events};
use lockstep_chat::events::ACCOUNTS;
use lockstep_chat::{ChannelName, Reach, ReadAccess, ReadApps, ReadJobs, ReadJoinTimes, Restrictions};
use lockstep_gateway::job::due_event;
use lockstep_gateway::service::job_failures::Item;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::feed::{Change, FeedEvent};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::panic_boundaries::Panicked;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

const PRIMARY_POLL: Duration = Duration::from_millis(25);
const APP_POLL: Duration = Duration::from_millis(500);

/// When the bot joined each conversation for which it needs an invitation.
#[derive(Default)]
pub(super) struct JoinTimes {
    /// Whether public channels need one, too.
    is_limited: bool,
    restrictions: Arc<Restrictions>,
    since: BTreeMap<ChannelName, Timestamp>,
}

impl JoinTimes {
    fn is_open(&self, channel: &ChannelName) -> bool {
        !channel.is_generated() && (!self.is_limited || *channel == *ACCOUNTS)
    }
}

pub(super) struct Listener<'a> {
    api: &'a ClientApi,
    app: &'a App,
    /// The primary has applied at least this entry.
    applied: Cell<Index>,
}

pub(super) fn cannot_read(error: SlackError) -> String {
    format!("the gateway cannot read its events: {}", error.code)
}

impl<'a> Listener<'a> {
    pub(super) fn new(api: &'a ClientApi, app: &'a App) -> Self {
        Self { api, app, applied: Cell::default() }
    }

    /// A replica can report an entry before the primary has applied it.
    async fn await_primary(&self, entry: Index) -> Result<(), SlackError> {
        while self.applied.get() < entry {
            self.applied.set(self.api.service.fetch_as_operator(ReadJobs).await?.1.index);
            if self.applied.get() < entry {
                tokio::time::sleep(PRIMARY_POLL).await;
            }
        }
        Ok(())
    }

    /// Call it between the reading of events and their sending. It waits while the app is revoked, changed or removed.
    ///
    /// The job replaces this task only after up to a second. A message of that second must not reach the former app.
    pub(super) async fn confirm_app(&self) -> Result<(), SlackError> {
        let find = || App::find(self.api, ReadApps::Named(self.app.name().clone()));
        while !find().await?.iter().any(|found| found.record == self.app.record) {
            tokio::time::sleep(APP_POLL).await;
        }
        Ok(())
    }

    pub(super) async fn join_times(&self, changes: &[FeedEvent]) -> Result<JoinTimes, SlackError> {
        if let Some(last) = changes.last() {
            self.await_primary(last.id.index).await?;
        }
        self.read_join_times(changes).await
    }

    async fn read_join_times(&self, changes: &[FeedEvent]) -> Result<JoinTimes, SlackError> {
        let user = self.app.name();
        let mut times = JoinTimes::default();
        let all = || changes.iter().map(|change| change.event.change.channel());
        if all().any(|channel| !channel.is_direct() && *channel != *ACCOUNTS) {
            times.restrictions = self.api.service.read_restrictions(Index::default()).await?;
        }
        if all().any(|channel| !channel.is_generated() && *channel != *ACCOUNTS) {
            times.is_limited = read_as(self.api, user, ReadAccess).await?.reach() != Reach::Team;
        }
        let needs_time =
            |channel: &&ChannelName| !times.is_open(channel) || times.restrictions.by_channel.contains_key(channel);
        let channels = BTreeSet::from_iter(all().filter(needs_time).cloned());
        if !channels.is_empty() {
            times.since = read_as(self.api, user, ReadJoinTimes { user: user.clone(), channels }).await?;
        }
        Ok(times)
    }

    /// A change from before the bot's invitation was passed over at first. It must not follow later ones on a second reading.
    fn hears(&self, change: &FeedEvent, joined: &JoinTimes) -> bool {
        let event = &change.event;
        let channel = change.event.change.channel();
        let is_own_removal = matches!(&event.change, Change::MemberRemoved { member, .. } if member == self.app.name());
        let is_member = joined.since.get(channel).is_some_and(|since| *since <= event.at);
        let may_read = (is_member || joined.is_open(channel)) && joined.restrictions.allow_event(event, is_member);
        let wants_any = self.app.settings.events.as_ref().is_none_or(|all| !all.is_empty());
        wants_any && (may_read || is_own_removal)
    }

    fn item(&self, change: &FeedEvent) -> Item {
        Item::AppEvent { app: self.app.name().clone(), created_at: self.app.record.created_at, event: change.id }
    }

    /// The events of a change that was set aside, if an operator has asked for another try.
    pub(super) async fn due_events(&self) -> Option<Vec<Event>> {
        let pick = |item: &Item| {
            let Item::AppEvent { created_at, event, .. } = item else { return None };
            (*created_at == self.app.record.created_at).then_some(*event)
        };
        let change = due_event(self.api, pick).await?;

        let events = self.confirmed_events(&change).await;
        if events.is_err() {
            self.api.service.job_failures.set_aside(self.item(&change));
        }
        events.ok()
    }

    async fn confirmed_events(&self, change: &FeedEvent) -> Result<Vec<Event>, SlackError> {
        let all = self.events(change, &self.read_join_times(std::slice::from_ref(change)).await?).await?;
        self.confirm_app().await?;
        Ok(all)
    }

    /// A change that is excluded has none.
    pub(super) async fn events(&self, change: &FeedEvent, joined: &JoinTimes) -> Result<Vec<Event>, SlackError> {
        if !self.hears(change, joined) {
            return Ok(Vec::new());
        }

        let once = async || match self.render(change).await {
            Err(error) if error.code == "internal_error" => Err(Panicked),
            rendered => Ok(rendered),
        };
        self.api.service.job_failures.attempt(&self.item(change), once).await.unwrap_or(Ok(Vec::new()))
    }

    async fn render(&self, change: &FeedEvent) -> Result<Vec<Event>, SlackError> {
        let mut all = events::for_reader(self.api, self.app.name(), change).await?;
        if self.app.settings.assistant {
            all.iter_mut().for_each(assistant::begin_thread);
        }
        let bare = Rc::new(events::without_message(change));
        let wanted = envelopes::with_ids(change, &all).filter(|(_, event)| self.app.settings.wants(event));
        let rendered = wanted.map(|(id, event)| {
            let mut payload = envelopes::callback(event, id, self.app.name());
            self.app.address(&mut payload);
            Event { id, payload: payload.to_string(), change: bare.clone() }
        });
        Ok(rendered.collect())
    }

    /// The payload for a try. None if the app must no longer get the event. The error is the cause, for admins.
    pub(super) async fn payload(&self, attempt: &mut Attempt) -> Result<Option<String>, String> {
        match attempt.payload.take() {
            Some(payload) => Ok(Some(payload)),
            None => self.reread(attempt).await.map_err(cannot_read),
        }
    }

    async fn reread(&self, attempt: &Attempt) -> Result<Option<String>, SlackError> {
        // After a restore from a backup, the log may not reach the entry of a stored event for a long time.
        if !attempt.is_stored {
            self.await_primary(attempt.change.id.index).await?;
        }
        let Some(change) = events::with_message(self.api, self.app.name(), &attempt.change).await? else {
            return Ok(None);
        };
        let all = self.confirmed_events(&change).await?;
        Ok(all.into_iter().find(|event| event.id == attempt.id).map(|event| event.payload))
    }
}
