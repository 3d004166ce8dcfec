//! Models the roles of accounts, such as guest and admin. It also models the end and the return of an account's access.

use super::{Team, need};
use lockstep_chat::{
    Feature, GuestAccess, PersonChange, ReachChange, SetReach, Source, Task, Timestamp, TokenHash, TokenId, UserName,
};

const WEEK_US: u64 = 7 * 24 * 3_600 * 1_000_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Person {
    pub(super) is_admin: bool,
    pub(super) is_admin_by_group: bool,
    pub(super) is_disabled: bool,
    pub(super) is_guest: bool,
    pub(super) ends_at: Option<Timestamp>,
    /// The timer of `ends_at` has fired.
    pub(super) has_ended: bool,
    /// The id in the company's directory.
    listed_as: Option<String>,
    is_inactive_there: bool,
    is_blocked: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Token {
    pub(super) user: UserName,
    id: TokenId,
    pub(super) has_ended: bool,
    /// Only for a token of a program. All of these can read in this model.
    pub(super) maker: Option<UserName>,
}

impl Team {
    pub(super) fn is_active(&self, user: &UserName) -> bool {
        self.people.get(user).is_some_and(|person| !person.is_disabled)
    }

    fn has_suspensions(&self) -> bool {
        Feature::Suspensions.is_in(self.version)
    }

    pub(super) fn is_suspended(&self, user: &UserName) -> bool {
        self.due_at(&Task::EndSuspension(user.clone())).is_some()
    }

    /// A date ends the access at once, also if its timer has not fired.
    pub(super) fn has_access(&self, user: &UserName, now: Timestamp) -> bool {
        self.is_active(user) && self.people[user].ends_at.is_none_or(|end| now < end)
    }

    pub(super) fn works(&self, token: &Token, now: Timestamp) -> bool {
        let end = self.due_at(&Task::EndGrant(token.user.clone(), token.id));
        let maker = token.maker.as_ref().and_then(|maker| self.people.get(maker));
        let is_suspended = self.has_suspensions() && maker.is_some_and(|maker| maker.is_disabled);
        !token.has_ended && !is_suspended && self.has_access(&token.user, now) && end.is_none_or(|end| now < end)
    }

    pub(super) fn is_admin(&self, user: &UserName) -> bool {
        self.people.get(user).is_some_and(|person| person.is_admin && !person.is_disabled)
    }

    pub(super) fn is_guest(&self, user: &UserName) -> bool {
        self.people.get(user).is_some_and(|person| person.is_guest)
    }

    pub(super) fn is_last_admin(&self, user: &UserName) -> bool {
        self.is_admin(user) && self.people.values().filter(|person| person.is_admin && !person.is_disabled).count() == 1
    }

    pub(super) fn is_free(&self, handle: &UserName) -> bool {
        !self.people.contains_key(handle) && self.group_named(handle).is_none()
    }

    pub(super) fn numbered(&self, wish: &UserName) -> Option<UserName> {
        let others = (2..100).filter_map(|number| UserName::new(&format!("{wish}{number}")).ok());
        std::iter::once(wish.clone()).chain(others).find(|handle| self.is_free(handle))
    }

    pub(super) fn add_person(&mut self, user: &UserName, is_admin: bool) -> Option<()> {
        need(self.is_free(user))?;
        self.people.insert(user.clone(), Person { is_admin, ..Person::default() });
        Some(())
    }

    pub(super) fn set_admin(&mut self, user: &UserName, is_admin: bool) -> Option<()> {
        need(if is_admin { self.is_active(user) && !self.is_guest(user) } else { !self.is_last_admin(user) })?;
        let person = self.people.get_mut(user)?;
        person.is_admin = is_admin;
        person.is_admin_by_group = false;
        Some(())
    }

    pub(super) fn set_guest(&mut self, user: &UserName, is_guest: bool, ends_at: Option<Timestamp>) -> Option<()> {
        let person = self.people.get_mut(user)?;
        person.is_guest = is_guest;
        person.is_admin &= !is_guest;
        person.ends_at = ends_at;
        person.has_ended = false;
        self.set_timer(Task::EndAccess(user.clone()), ends_at);
        Some(())
    }

    pub(super) fn set_reach(&mut self, by: &UserName, SetReach { user, change }: &SetReach) -> Option<()> {
        match &**change {
            ReachChange::Team => self.set_guest(user, false, None)?,
            ReachChange::Guest(access) => self.invite(by, user, access)?,
            ReachChange::Invited => return None, // Nobody here is a bot.
        }
        self.settle_admin(user)
    }

    /// A new guest has only the named channels. An old one also keeps those that the admin cannot see.
    pub(super) fn invite(&mut self, by: &UserName, user: &UserName, access: &GuestAccess) -> Option<()> {
        need(self.has_accounts && !self.is_last_admin(user))?;
        if let Some(named) = &access.channels {
            need(named.iter().all(|channel| self.sees(by, channel)))?;
            for channel in self.joined(user) {
                if !channel.is_direct() && (!self.is_guest(user) || self.sees(by, &channel) || !self.exists(&channel)) {
                    self.set_member(&channel, user, false);
                }
            }
            for channel in named {
                self.set_member(channel, user, true);
            }
        }
        self.set_guest(user, true, access.ends_at)
    }

    pub(super) fn add_token(&mut self, user: &UserName, id: TokenId, hash: TokenHash) -> Option<()> {
        self.tokens.insert(hash, Token { user: user.clone(), id, has_ended: false, maker: None });
        need(self.is_active(user))
    }

    pub(super) fn token(&mut self, user: &UserName, id: TokenId) -> Option<&mut Token> {
        self.tokens.values_mut().find(|token| token.user == *user && token.id == id && !token.has_ended)
    }

    /// The role, the tokens and the scheduled messages never come back. Only the directory's groups stay.
    pub(super) fn end_access(&mut self, user: &UserName) -> Option<()> {
        let person = self.people.get_mut(user)?;
        person.is_disabled = true;
        person.is_admin = false;
        person.is_admin_by_group = false;

        for token in self.tokens.values_mut() {
            token.has_ended |= token.user == *user;
        }
        for group in self.groups.iter_mut().filter(|group| group.source != Source::Ldap) {
            group.members.remove(user);
        }
        self.scheduled.retain(|_, scheduled| scheduled.user != *user);
        self.set_timer(Task::EndSuspension(user.clone()), None);
        Some(())
    }

    /// The person keeps everything for a week. A removed person stays removed.
    fn suspend(&mut self, user: &UserName) -> Option<()> {
        if !std::mem::replace(&mut self.people.get_mut(user)?.is_disabled, true) {
            self.set_timer(Task::EndSuspension(user.clone()), Some(Timestamp(self.wall.0.saturating_add(WEEK_US))));
        }
        Some(())
    }

    fn resume(&mut self, user: &UserName) -> Option<()> {
        self.people.get_mut(user)?.is_disabled = false;
        self.set_timer(Task::EndSuspension(user.clone()), None);
        self.follow_all_groups(user)?;
        self.settle_admin(user)
    }

    pub(super) fn disable(&mut self, user: &UserName) -> Option<()> {
        need(!self.is_last_admin(user))?;
        let person = self.people.get_mut(user)?;
        person.is_blocked = person.listed_as.is_some();
        self.end_access(user)
    }

    /// A password link overrules neither a guest's date nor the directory.
    pub(super) fn enable(&mut self, user: &UserName) -> Option<()> {
        need(!self.has_suspensions() || self.is_active(user))?;
        let person = self.people.get_mut(user).filter(|person| !person.has_ended && !person.is_inactive_there)?;
        person.is_disabled = false;
        if std::mem::take(&mut person.is_blocked) { self.follow_all_groups(user) } else { Some(()) }
    }

    pub(super) fn unblock(&mut self, user: &UserName) -> Option<()> {
        self.people.get_mut(user).filter(|person| person.listed_as.is_some() && !person.has_ended)?.is_blocked = false;
        if !self.has_suspensions() {
            return self.follow_listing(user);
        }
        if self.is_active(user) || self.people[user].is_inactive_there { Some(()) } else { self.resume(user) }
    }

    /// Only a refusal of the first change refuses all.
    pub(super) fn follow_directory(&mut self, changes: &[PersonChange]) -> Option<()> {
        for (place, change) in changes.iter().enumerate() {
            let done = match change {
                PersonChange::List { person, wish, is_guest } => self.list(person, wish, *is_guest),
                PersonChange::Delete(user) => self.unlist(user),
                PersonChange::Hold(user) => self.hold(user),
                PersonChange::Update { .. } | PersonChange::Release(_) => unreachable!("`covers` leaves them out"),
            };
            need(done.is_some() || place > 0)?;
        }
        need(self.has_accounts)
    }

    fn list(&mut self, listed: &lockstep_chat::Person, wish: &UserName, is_guest: bool) -> Option<()> {
        let known = self.people.iter().find(|(_, person)| person.listed_as.as_ref() == Some(&listed.id));
        let user = known.map(|(user, _)| user.clone()).or_else(|| self.numbered(wish))?;
        let new = Person {
            listed_as: Some(listed.id.clone()),
            is_guest,
            is_disabled: !listed.is_active,
            ..Person::default()
        };
        self.people.entry(user.clone()).or_insert(new).is_inactive_there = !listed.is_active;
        if is_guest {
            self.demote(&user)?;
        }
        self.follow_listing(&user)
    }

    fn unlist(&mut self, user: &UserName) -> Option<()> {
        let person = self.people.get_mut(user)?;
        person.listed_as.take()?;
        person.is_blocked = false;
        person.is_inactive_there = false;
        let has_suspensions = self.has_suspensions();
        for group in self.groups.iter_mut().filter(|group| !has_suspensions || group.source == Source::Ldap) {
            group.members.remove(user);
        }
        if has_suspensions { self.suspend(user) } else { self.end_access(user) }
    }

    fn hold(&mut self, user: &UserName) -> Option<()> {
        self.people.get_mut(user).filter(|person| person.listed_as.is_some())?.is_blocked = true;
        self.follow_listing(user)
    }

    fn follow_listing(&mut self, user: &UserName) -> Option<()> {
        let person = self.people.get(user)?;
        let must_end = person.is_inactive_there || person.is_blocked || person.has_ended;
        if self.has_suspensions() {
            // Nobody here has a password, so no account counts as used.
            let is_blank =
                !self.is_suspended(user) && !self.joined(user).iter().any(|channel| self.is_private(channel));
            return match must_end {
                true => self.suspend(user),
                false if person.is_disabled && is_blank => self.resume(user),
                false => Some(()),
            };
        }

        if std::mem::replace(&mut self.people.get_mut(user)?.is_disabled, must_end) == must_end {
            return Some(());
        }
        if must_end { self.end_access(user) } else { self.follow_all_groups(user) }
    }
}
