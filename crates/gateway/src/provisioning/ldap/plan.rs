//! Compares the server's lists with the store, and decides whether a sync must stop.

use crate::provisioning::{label, wished_handle};
use lockstep_chat::{EmailAddress, Group, GroupRole, Label, Listing, Person, PersonChange, TEAM_GROUPS_MAX, UserName};
use lockstep_outgoing::ldap::{LdapGroup, LdapPerson};
use lockstep_parse::names;
use std::collections::{BTreeMap, BTreeSet};

/// A sync may always remove this many people or groups, and else up to a tenth.
const FEW: usize = 5;
const SHARE: usize = 10;

/// The people and the groups of the server.
pub(super) struct Lists {
    pub(super) people: Vec<LdapPerson>,
    pub(super) groups: Vec<LdapGroup>,
    people_by_path: BTreeMap<String, usize>,
    people_by_login: BTreeMap<String, usize>,
    groups_by_path: BTreeMap<String, usize>,
}

impl Lists {
    pub(super) fn new(people: Vec<LdapPerson>, groups: Vec<LdapGroup>) -> Self {
        Self {
            people_by_path: people.iter().map(|person| person.path.clone()).zip(0..).collect(),
            people_by_login: people.iter().map(|person| person.login.to_lowercase()).zip(0..).collect(),
            groups_by_path: groups.iter().map(|group| group.path.clone()).zip(0..).collect(),
            people,
            groups,
        }
    }

    /// The active members, also those of nested groups. Groups may contain each other.
    pub(super) fn members<'a>(&'a self, group: &'a LdapGroup) -> impl Iterator<Item = &'a LdapPerson> {
        let mut members = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut open = vec![group];
        while let Some(group) = open.pop() {
            members.extend(group.members.iter().filter_map(|path| self.people_by_path.get(path)));
            members.extend(group.logins.iter().filter_map(|login| self.people_by_login.get(&login.to_lowercase())));
            let nested = group.members.iter().filter_map(|path| self.groups_by_path.get(path));
            open.extend(nested.filter(|at| seen.insert(**at)).map(|at| &self.groups[*at]));
        }
        members.into_iter().map(|at: &usize| &self.people[*at]).filter(|person| person.is_active)
    }
}

pub(super) struct Plan {
    /// The removals come first. They must not wait, and they free addresses.
    pub(super) changes: Vec<PersonChange>,
    pub(super) leavers: Vec<UserName>,
    pub(super) gone_groups: Vec<Group>,
    /// The addresses that a person does not get, because another entry has them, too.
    pub(super) shared_addresses: BTreeSet<String>,
}

pub(super) fn ids_of_guest_groups(known: &[Group]) -> Vec<String> {
    known.iter().filter(|group| group.role == Some(GroupRole::Guest)).map(|group| group.origin.id.clone()).collect()
}

fn person(found: &LdapPerson) -> Person {
    Person {
        id: found.id.clone(),
        login: found.login.clone(),
        name: found.name.as_deref().and_then(label),
        address: found.address.as_deref().and_then(|text| names::email(text).ok()),
        is_active: found.is_active,
        data: String::new(),
    }
}

impl Plan {
    pub(super) fn new(lists: &Lists, known: &[Listing], known_groups: &[Group]) -> Self {
        let mut fresh = BTreeMap::from_iter(lists.people.iter().map(|found| (found.id.as_str(), person(found))));
        let is_kept = |known: &&Group| lists.groups.iter().any(|group| group.id == known.origin.id);
        let gone_groups = known_groups.iter().filter(|known| !is_kept(known)).cloned().collect();
        let mut plan =
            Self { changes: Vec::new(), leavers: Vec::new(), gone_groups, shared_addresses: BTreeSet::new() };
        plan.withhold_shared_addresses(&mut fresh, known);
        for Listing { user, person: old, .. } in known {
            let person = fresh.remove(old.id.as_str()).unwrap_or_else(|| Person { is_active: false, ..old.clone() });
            plan.leavers.extend((old.is_active && !person.is_active).then(|| user.clone()));
            if person != *old {
                plan.changes.push(PersonChange::Update {
                    person,
                    user: user.clone(),
                    is_guest: false,
                    replaces: String::new(),
                });
            }
        }
        plan.changes.sort_by_key(|change| matches!(change, PersonChange::Update { person, .. } if person.is_active));
        // A new guest must not be a member until the sync reaches the group.
        let of_guests = ids_of_guest_groups(known_groups);
        let makes_guests = |group: &&LdapGroup| of_guests.contains(&group.id);
        let guests = lists.groups.iter().filter(makes_guests).flat_map(|group| lists.members(group));
        let guests = BTreeSet::from_iter(guests.map(|person| person.id.as_str()));
        for (id, person) in fresh.into_iter().filter(|(_, person)| person.is_active) {
            let texts = [
                Some(person.login.as_str()),
                person.name.as_ref().map(Label::as_str),
                person.address.as_ref().map(EmailAddress::as_str),
            ];
            let wish = wished_handle(texts.into_iter().flatten(), "user");
            plan.changes.push(PersonChange::List { person, wish, is_guest: guests.contains(id) });
        }
        plan
    }

    /// An address that several entries have proves nobody's identity. Only a person who has it already keeps it.
    fn withhold_shared_addresses(&mut self, fresh: &mut BTreeMap<&str, Person>, known: &[Listing]) {
        let folded = |person: &Person| Some(person.address.as_ref()?.as_str().to_ascii_lowercase());
        let mut seen = BTreeSet::new();
        let shared =
            BTreeSet::from_iter(fresh.values().filter_map(folded).filter(|address| !seen.insert(address.clone())));
        let held =
            BTreeMap::from_iter(known.iter().filter_map(|old| Some((old.person.id.as_str(), folded(&old.person)?))));
        for (id, person) in fresh {
            if let Some(address) =
                folded(person).filter(|address| shared.contains(address) && held.get(id) != Some(address))
            {
                person.address = None;
                self.shared_addresses.extend(person.is_active.then_some(address));
            }
        }
    }

    /// Why the sync must stop, with the next step. `team` and `groups` are the present counts.
    pub(super) fn stop_reason(&self, lists: &Lists, team: usize, groups: usize, is_forced: bool) -> Option<String> {
        let is_too_many = |count: usize, of: usize| !is_forced && count > FEW && count * SHARE > of;
        let next = "If that is right, add --force to `lockstep set ldap --sync`, or to the command with a new URL. For a \
                    rebuilt server with new ids, first run `lockstep set ldap --off`";
        let gone = self.gone_groups.len();
        if lists.people.is_empty() {
            Some("the server lists nobody. Check the base, the filter, and the permissions of the account".to_owned())
        } else if lists.groups.len() > TEAM_GROUPS_MAX {
            Some(format!(
                "the server lists {} groups, and a team has at most 2,000. Narrow --groups-filter",
                lists.groups.len()
            ))
        } else if is_too_many(self.leavers.len(), team) {
            let first = Vec::from_iter(self.leavers.iter().take(FEW).map(UserName::as_str)).join(", ");
            Some(format!("it would remove {} of {team} people, such as {first}. {next}", self.leavers.len()))
        } else {
            let loses_all = !is_forced && gone > 0 && lists.groups.is_empty();
            (loses_all || is_too_many(gone, groups))
                .then(|| format!("it would remove {gone} of {groups} groups. {next}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_that_contain_each_other_have_an_end() {
        let group = |path: &str, member: &str| LdapGroup {
            path: path.into(),
            members: vec![member.into()],
            ..Default::default()
        };
        let lists = Lists::new(Vec::new(), vec![group("a", "b"), group("b", "a")]);
        assert_eq!(lists.members(&lists.groups[0]).count(), 0);
    }
}
