//! The settings that a client changes while its stream runs: channels, people, and its presence.
//!
//! Not here: their messages (`v1/socket/settings.rs`).

use super::{StreamItem, Subscription};
use crate::error::ApiError;
use crate::limits::memory::Claim;
use crate::signals::Interest;
use lockstep_chat::{ChannelName, UserName};
use std::collections::BTreeSet;

/// About the memory of a named person with its topic, beside the username's text.
const PERSON_BYTES: usize = 96;

pub(super) struct Presence {
    interest: Interest,
    people: Vec<String>,
    _claim: Claim,
}

impl Subscription {
    /// Only such a stream can name channels and people.
    pub fn is_joined(&self) -> bool {
        self.scope.is_joined()
    }

    pub fn has_signals(&self) -> bool {
        self.signals.is_some()
    }

    /// Replaces the named channels of a joined stream, for the events after the current position.
    pub fn name_channels(&mut self, channels: BTreeSet<ChannelName>) {
        self.scope.set_channels(channels);
        self.is_fetch_outdated = self.fetch.is_some();
        self.is_idle = false;
    }

    /// The same for the people whose profiles it gets. `None` is everybody.
    ///
    /// # Errors
    /// The client holds too much memory. The old set stays.
    pub fn name_people(&mut self, people: Option<Vec<UserName>>) -> Result<(), ApiError> {
        self.people_claim.try_set(people.iter().flatten().map(|user| PERSON_BYTES + user.as_str().len()).sum())?;

        self.scope.set_people(people);
        self.is_idle = false;
        Ok(())
    }

    /// Sets the client's state as soon as the stream has caught up, because only then are its rights current.
    /// `StreamItem::Present` then repeats `people`. The stream must have signals, and its caller the right to write.
    ///
    /// # Errors
    /// The client holds too much memory.
    pub fn set_presence(&mut self, interest: Interest, people: Vec<String>) -> Result<(), ApiError> {
        let mut claim = self.claim.budget().claim(0);
        claim.try_set(people.iter().map(|handle| PERSON_BYTES + 2 * handle.len()).sum())?;

        let interest = Interest { is_lasting: true, ..interest };
        self.presence = Some(Box::new(Presence { interest, people, _claim: claim }));
        self.is_idle = false;
        Ok(())
    }

    pub(super) fn apply_presence(&mut self, items: &mut Vec<StreamItem>) {
        if let Some(presence) = self.presence.take()
            && let Some(listener) = &self.signals
        {
            let mut active = listener.update(&presence.interest);
            active.retain(|user| self.scope.knows(user));
            items.push(StreamItem::Present { people: presence.people, active });
        }
    }
}
