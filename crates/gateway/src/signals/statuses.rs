//! The statuses of agents in threads, such as "is thinking…", and the questions that they suggest.
//!
//! Each gateway keeps these for a while, so that a person who opens the thread later sees them, too.

use super::{ClientId, Notice, Signal, Signals, State, Topic};
use crate::limits::fair_map::{Capacity, FairMap};
use lockstep_chat::{ChannelName, Label, NotedMessage, UserName, thread_of};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// As in Slack.
const STATUS_LIFE: Duration = Duration::from_secs(120);
/// In one conversation. The agent with the most loses that of its oldest thread.
const STATUSES: Capacity = Capacity { entries_max: 30, share: 2 };

/// An agent in a thread.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct StatusLocation {
    pub channel: ChannelName,
    /// `None` for the conversation itself.
    pub thread: Option<Timestamp>,
    pub user: UserName,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Prompt {
    pub title: Label,
    pub message: String,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AgentStatus {
    pub place: StatusLocation,
    pub text: Option<Label>,
    pub prompts: Vec<Prompt>,
}

type OfConversation = FairMap<UserName, StatusLocation, (Arc<AgentStatus>, Instant)>;

#[derive(Default)]
pub(super) struct Statuses(BTreeMap<ChannelName, OfConversation>);

impl Statuses {
    pub(super) fn sweep(&mut self, now: Instant) {
        self.0.retain(|_, all| {
            all.retain(|(_, ends_at)| *ends_at > now);
            !all.entries().is_empty()
        });
    }
}

impl State {
    pub(super) fn hear_status(&mut self, status: AgentStatus, now: Instant) {
        let status = Arc::new(status);
        let all = self.statuses.0.entry(status.place.channel.clone()).or_default();
        all.remove(&status.place);
        if status.text.is_some() || !status.prompts.is_empty() {
            let agent = status.place.user.clone();
            all.insert_within(STATUSES, agent, status.place.clone(), (status.clone(), now + STATUS_LIFE));
        }
        self.clients.notify(&Notice::Status { status, lasts: STATUS_LIFE });
    }

    pub(super) fn repeat_statuses(&self, client: (&UserName, ClientId), channel: &ChannelName) {
        for (status, ends_at) in self.statuses.0.get(channel).into_iter().flat_map(FairMap::values) {
            let lasts = ends_at.saturating_duration_since(Instant::now());
            self.clients.notify_one(client, &Notice::Status { status: status.clone(), lasts });
        }
    }
}

impl Signals {
    fn status_at(&self, place: &StatusLocation) -> Option<AgentStatus> {
        let state = self.state();
        let unsent = state.unsent.get(&Topic::Status(place.clone()));
        if let Some(Signal::Status(status)) = unsent {
            return Some((**status).clone());
        }
        Some((*state.statuses.0.get(&place.channel)?.get(place)?.0).clone())
    }

    pub fn change_status(&self, place: StatusLocation, change: impl FnOnce(&mut AgentStatus)) {
        let empty = AgentStatus { place: place.clone(), text: None, prompts: Vec::new() };
        let mut status = self.status_at(&place).unwrap_or(empty);
        change(&mut status);
        self.emit(Topic::Status(place), Signal::Status(status.into()));
    }

    /// An agent's reply ends its status.
    pub fn has_replied(&self, NotedMessage { message, notes }: &NotedMessage) {
        let thread = thread_of(notes).map(|(first, _)| first);
        let place = StatusLocation { channel: message.channel.clone(), thread, user: message.user.clone() };
        if self.status_at(&place).is_some_and(|status| status.text.is_some()) {
            self.change_status(place, |status| status.text = None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_agent_with_many_statuses_displaces_only_its_own() {
        let signals = Signals::default();
        let place = |thread| StatusLocation {
            channel: ChannelName::new("general").expect("a name"),
            thread: Some(Timestamp(thread)),
            user: UserName::new(if thread == 0 { "ada" } else { "eve" }).expect("a name"),
        };
        for thread in 0..100 {
            let status = AgentStatus { place: place(thread), text: Label::new("thinks").ok(), prompts: Vec::new() };
            signals.state().hear_status(status, Instant::now());
        }

        assert_eq!([0, 70, 71].map(|thread| signals.status_at(&place(thread)).is_some()), [true, false, true]);
    }
}
