//! Compares the model with the answers that the store gives to each user and to each token.

use super::Team;
use super::channels::State;
use crate::reference::Reference;
use lockstep_chat::{
    Proof, Reach, ReadAccess, ReadAssistantPolicy, ReadChannel, ReadChannels, ReadGroups, ReadMessage,
    ReadRestrictions, ReadTimers, ReadVisibility, TIMERS_MAX, Task, UserName, Visibility,
};
use lockstep_protocol::invariant::{Checked, Invariant, require};
use std::fmt::{Arguments, Debug};

fn agree<T: PartialEq + Debug>(what: Arguments<'_>, stored: T, modelled: T) -> Checked {
    require(stored == modelled, Invariant::WrongAnswer, || {
        format!("{what}: the store says {stored:?}, and the model {modelled:?}")
    })
}

impl Team {
    pub(crate) fn compare(&self, store: &Reference) -> Checked {
        self.compare_timers(store)?;
        self.compare_groups(store)?;
        self.people.keys().try_for_each(|user| self.compare_person(store, user))?;
        self.tokens.iter().try_for_each(|(hash, token)| {
            let works = store.read_as(&token.user, Proof::Token(*hash), ReadAssistantPolicy).is_some();
            agree(format_args!("whether {token:?} works"), works, self.works(token, store.state.last_timestamp))
        })
    }

    fn compare_timers(&self, store: &Reference) -> Checked {
        let mut stored = store.read(ReadTimers { after: None }).unwrap_or_default();
        let losses =
            stored.extract_if(.., |timer| matches!(timer.task, Task::Tell(..) | Task::CountDeletedReplies(..))).count();
        let modelled = self.all_timers();
        let is_right = stored.len() == modelled.len().min(TIMERS_MAX - losses)
            && stored.iter().all(|timer| modelled.contains(timer))
            && stored.is_sorted_by_key(|timer| timer.due_at);
        require(is_right, Invariant::WrongAnswer, || {
            format!("the store has the timers {stored:?}, and the model {modelled:?}")
        })
    }

    fn compare_groups(&self, store: &Reference) -> Checked {
        let found = store.read(ReadGroups::All).unwrap_or_default();
        let stored = found.iter().map(|one| (Some(&one.group.handle), one.group.role, one.group.member_count as usize));
        let modelled = self.groups.iter().map(|group| (group.handles.last(), group.role, group.members.len()));
        agree(format_args!("the groups"), Vec::from_iter(stored), Vec::from_iter(modelled))
    }

    fn compare_person(&self, store: &Reference, user: &UserName) -> Checked {
        let person = &self.people[user];
        let is_let_in = store.read_as(user, Proof::Gateway, ReadAccess).is_some();
        agree(
            format_args!("whether {user} has access"),
            is_let_in,
            self.has_access(user, store.state.last_timestamp) || !self.has_accounts,
        )?;

        // The operator's proof also shows what a disabled account would get back.
        let profile = store.read_as(user, Proof::Operator, ReadAccess).and_then(|access| access.profile);
        let stored = profile.map(|profile| (profile.account.is_admin, profile.attributes.ends_at));
        agree(format_args!("the role and the end of {user}"), stored, Some((person.is_admin, person.ends_at)))?;

        let stored = store.read_as(user, Proof::Operator, ReadVisibility);
        let visibility = Visibility {
            reach: if person.is_guest { Reach::Guest } else { Reach::Team },
            channels: self.joined(user),
            groups: self.groups_of(user).iter().map(|group| group.handles[0].clone()).collect(),
            people: self.known_people(user),
            restrictions_changed_at: stored.as_ref().and_then(|stored| stored.restrictions_changed_at),
        };
        agree(format_args!("the reach of {user}"), stored.as_deref(), Some(&visibility))?;

        self.compare_channels(store, user)
    }

    /// Compares each way to a channel: its name, its newest message, the list of channels, and a gateway's filter of events.
    fn compare_channels(&self, store: &Reference, user: &UserName) -> Checked {
        let listed = store.read_as(user, Proof::Operator, ReadChannels { limit: 100, after: None });
        let restrictions = store.read(ReadRestrictions { known: None }).flatten().unwrap_or_default();
        for channel in self.channels.keys() {
            let sees = self.sees(user, channel);
            let is_seen = store.read_as(user, Proof::Operator, ReadChannel { channel: channel.clone() }).is_some();
            agree(format_args!("whether {user} sees {channel}"), is_seen, sees)?;

            if let Some((&id, _)) = self.messages.iter().rfind(|(_, (used, _))| used == channel) {
                let is_seen = store.read_as(user, Proof::Operator, ReadMessage { id }).is_some();
                agree(format_args!("whether {user} sees the message {id} in {channel}"), is_seen, sees)?;
            }

            let is_listed = listed.iter().flat_map(|page| &page.channels).any(|one| one.channel.name == *channel);
            agree(
                format_args!("whether {channel} is listed for {user}"),
                is_listed,
                sees && !self.is_private(channel),
            )?;

            // `Memberships` filters the events of guests and of generated keys, and a removed channel has none.
            if !self.is_guest(user) && !channel.is_generated() && self.state_of(channel) != Some(State::Removed) {
                let is_allowed = restrictions.allow_channel(channel, self.is_member(user, channel));
                agree(format_args!("whether {user} gets the events of {channel}"), is_allowed, sees)?;
            }
        }
        Ok(())
    }
}
