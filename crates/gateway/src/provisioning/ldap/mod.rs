//! Syncs the team with an LDAP server, and checks passwords there. An empty password is always refused.
//!
//! A sync reads the whole list, compares it with the database, and writes only the differences. It follows nested
//! groups among the groups that it syncs. It stops before its first write if the list is empty, if it would remove too
//! much, or if the account cannot read `userAccountControl` in Active Directory. Concurrent syncs do no harm.

mod plan;

use super::group_handles::handle_of;
use super::{change_people, editor, groups, label, listings, new_group};
use crate::error::ServiceError;
use crate::maintenance::directory::Directory;
use crate::service::groups::GroupEditor;
use crate::service::{ClientService, operator};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AddGroup, FindUsers, Group, GroupChange, PeopleRefusal, ReadGroups, ReadListings, Refusal, Source, UserFilter,
    UserName, Window,
};
use lockstep_outgoing::OutgoingError;
use lockstep_outgoing::ldap::{Ldap, LdapGroup, LdapPerson, Server};
use lockstep_protocol::operation::OperationError;
use plan::{Lists, Plan, ids_of_guest_groups};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, thiserror::Error)]
pub enum SyncError {
    #[error("{0}")]
    Server(#[from] OutgoingError),
    #[error("the sync has stopped, and changed nothing: {0}")]
    Stopped(String),
    #[error("the cluster has failed: {0:?}")]
    Cluster(ServiceError),
}

impl From<ServiceError> for SyncError {
    fn from(failure: ServiceError) -> Self {
        Self::Cluster(failure)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The active people, and the groups, that the server lists.
    pub people: usize,
    pub groups: usize,
    /// The people and the groups that differed.
    pub changes: usize,
    /// The people who lose their access.
    pub removals: usize,
    /// The addresses that match no account, because several entries have them.
    pub shared_addresses: BTreeSet<String>,
}

/// The differences between a server and the team.
pub struct Sync<'a> {
    service: &'a ClientService,
    lists: Lists,
    known_groups: Vec<Group>,
    plan: Plan,
}

impl<'a> Sync<'a> {
    /// Writes nothing. With `is_forced`, any number of removals is fine.
    pub async fn prepare(service: &'a ClientService, server: &Server, is_forced: bool) -> Result<Self, SyncError> {
        // The store comes first. Otherwise a person whom another sync has just added could seem to be gone.
        let known = listings(service, Source::Ldap).await?;
        let known_groups = groups(service, Source::Ldap).await?;

        let mut ldap = Ldap::connect(server, &service.policy).await?;
        let people = ldap.people().await?;
        let listed_groups = ldap.groups(&people, &ids_of_guest_groups(&known_groups)).await?;
        let lists = Lists::new(people, listed_groups);

        let plan = Plan::new(&lists, &known, &known_groups);
        let window = Window { skip: 0, limit: 1 };
        let team = FindUsers { words: None, names: None, filter: UserFilter::Active, channel: None, window };
        let team = if plan.leavers.is_empty() { 0 } else { service.read_as_operator(team).await?.total as usize };
        match plan.stop_reason(&lists, team, known_groups.len(), is_forced) {
            Some(reason) => Err(SyncError::Stopped(reason)),
            None => Ok(Self { service, lists, known_groups, plan }),
        }
    }

    /// Its `changes` count only people.
    pub fn report(&self) -> Report {
        Report {
            people: self.lists.people.iter().filter(|person| person.is_active).count(),
            groups: self.lists.groups.len(),
            changes: self.plan.changes.len(),
            removals: self.plan.leavers.len(),
            shared_addresses: self.plan.shared_addresses.clone(),
        }
    }

    pub async fn run(&self) -> Result<Report, ServiceError> {
        let mut report = self.report();
        change_people(self.service, Source::Ldap, &self.plan.changes).await?;
        let listed = listings(self.service, Source::Ldap).await?;
        let users = BTreeMap::from_iter(listed.iter().map(|listing| (listing.person.id.as_str(), &listing.user)));
        // All joins come first, so that a move between two groups of admins does not end the role for a moment.
        let mut leaves = Vec::new();
        for group in &self.lists.groups {
            let Some((editor, is_changed)) = self.describe(group).await? else { continue };
            let members = self.lists.members(group).filter_map(|person| users.get(person.id.as_str()).copied());
            let wanted = BTreeSet::from_iter(members.cloned());
            let present = BTreeSet::from_iter(editor.members().await?);
            report.changes += usize::from(is_changed || present != wanted);
            editor.change(GroupChange::Join(Vec::from_iter(&wanted - &present))).await?;
            leaves.push((editor, Vec::from_iter(&present - &wanted)));
        }
        for (editor, users) in leaves {
            editor.change(GroupChange::Leave(users)).await?;
        }
        for gone in &self.plan.gone_groups {
            editor(self.service, gone).change(GroupChange::Remove).await?;
            report.changes += 1;
        }
        Ok(report)
    }

    /// Adds or renames the group, and returns whether that was needed.
    async fn describe(&self, group: &LdapGroup) -> Result<Option<(GroupEditor<'_>, bool)>, ServiceError> {
        let known = self.known_groups.iter().find(|known| known.origin.id == group.id);
        let stored = match known {
            Some(known) => Some(known.clone()),
            None => self.add(group).await?,
        };
        let Some(stored) = stored else { return Ok(None) };
        let editor = editor(self.service, &stored);
        let is_renamed = stored.title != label(&group.name);
        if is_renamed {
            editor.change(GroupChange::Describe(label(&group.name), String::new())).await?;
        }
        Ok(Some((editor, is_renamed || known.is_none())))
    }

    async fn add(&self, group: &LdapGroup) -> Result<Option<Group>, ServiceError> {
        let mut new = new_group(Source::Ldap, group.id.clone(), &group.name);
        new.handle = handle_of(&group.name, &group.other_names);

        let add = AddGroup { group: new.into() };
        match self.service.write_slowly(&operator::caller(), add).await {
            Ok(_)
            | Err(ServiceError::Operation(OperationError::Refused(Refusal::People(PeopleRefusal::Duplicate)))) => {}
            Err(failure) => return Err(failure),
        }
        let found = self.service.read_as_operator(ReadGroups::FromSource(Source::Ldap, group.id.clone())).await?;
        Ok(found.into_iter().next().map(|found| found.group))
    }
}

/// Syncs with the team's server, and records the result for the admins. `None` if the team has no server.
pub async fn sync_team(service: &ClientService, is_forced: bool) -> Result<Option<Report>, SyncError> {
    let Some(ldap) = service.read_metadata::<Directory>().await?.ldap else { return Ok(None) };
    let result = async { Ok(Sync::prepare(service, &ldap.server, is_forced).await?.run().await?) }.await;
    let problem = match &result {
        Ok(_) => None,
        Err(SyncError::Cluster(ServiceError::Operation(OperationError::Refused(refusal)))) => Some(refusal.to_string()),
        Err(SyncError::Cluster(_)) => return result.map(Some), // An outage is a problem of its own.
        Err(error) => Some(error.to_string()),
    };
    let changed_at = result.as_ref().is_ok_and(|report: &Report| report.changes > 0).then(now);
    let record = |directory: &mut Directory| {
        if let Some(stored) = directory.ldap.as_mut().filter(|stored| stored.server == ldap.server) {
            stored.problem.clone_from(&problem);
            stored.changed_at = changed_at.or(stored.changed_at);
        }
    };
    service.change_metadata(record).await?;
    result.map(Some)
}

/// The account of the person with this login and password. A new colleague gets it by a sync, which knows their groups.
pub async fn sign_in(
    service: &ClientService,
    server: &Server,
    login: &str,
    password: &str,
) -> Result<Option<UserName>, SyncError> {
    let found = Ldap::connect(server, &service.policy).await?.sign_in(login, password).await?;
    let Some(LdapPerson { id, .. }) = found else { return Ok(None) };
    let listing = async || service.read_as_operator(ReadListings::WithId(Source::Ldap, id.clone())).await;
    if listing().await?.iter().all(|listing| !listing.person.is_active) {
        sync_team(service, false).await?;
    }
    Ok(listing()
        .await?
        .pop()
        .filter(|listing| listing.person.is_active && !listing.is_blocked)
        .map(|listing| listing.user))
}
