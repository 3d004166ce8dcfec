//! Compares the model with the answers that the store gives to each user and to each token.

use super::Team;
use crate::reference::Reference;
use lockstep_chat::{
    Proof, Reach, ReadAccess, ReadAssistantPolicy, ReadChannel, ReadGroups, ReadTimers, ReadVisibility, TIMERS_MAX,
    Task, UserName, Visibility,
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
            self.has_access(user, store.state.last_timestamp) || !self.is_closed,
        )?;

        // The operator's proof also shows what a disabled account would get back.
        let profile = store.read_as(user, Proof::Operator, ReadAccess).and_then(|access| access.profile);
        let stored = profile.map(|profile| (profile.account.is_admin, profile.attributes.ends_at));
        agree(format_args!("the role and the end of {user}"), stored, Some((person.is_admin, person.ends_at)))?;

        let visibility = Visibility {
            reach: if person.is_guest { Reach::Guest } else { Reach::Team },
            channels: self.joined(user),
            groups: self.groups_of(user).iter().map(|group| group.handles[0].clone()).collect(),
            people: self.known_people(user),
        };
        let stored = store.read_as(user, Proof::Operator, ReadVisibility);
        agree(format_args!("the reach of {user}"), stored.as_deref(), Some(&visibility))?;

        self.channels.keys().try_for_each(|channel| {
            let is_seen = store.read_as(user, Proof::Operator, ReadChannel { channel: channel.clone() }).is_some();
            agree(format_args!("whether {user} sees {channel}"), is_seen, self.sees(user, channel))
        })
    }
}
