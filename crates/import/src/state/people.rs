//! The users of an archive, and the authors that only its messages name. Finds an account for each of them.
//!
//! A person is known by the id at the source. An equal address, or else an equal handle, proposes an existing account. It goes
//! to the person only if the operator has confirmed that.
//!
//! In a later import, an account keeps its username, and takes a new display name unless it has been given one in
//! Lockstep. A person who has left is disabled only once. A person who is active in the export but disabled in Lockstep
//! stays disabled. An unused account becomes a guest only once, and the report names all other changes between guest
//! and member, with the command for each.

use super::State;
use crate::names::{Names, first, label};
use crate::report::Addresses;
use lockstep_chat::slack::TEAM;
use lockstep_chat::{Account, AccountAttributes, EmailAddress, ImportedPerson, Label, UserName};
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The id of the author of deleted messages.
const NOBODY: &str = "deleted";

/// A person or a bot, as an export lists them. A missing text is empty.
#[derive(Clone, Debug, Default)]
pub struct Person {
    /// Names the person within this export.
    pub id: String,
    /// Names the person in all exports of the workspace.
    pub key: String,
    pub handle: String,
    pub name: String,
    pub email: String,
    pub is_guest: bool,
    pub is_admin: bool,
    pub has_left: bool,
}

/// The people of the cluster, and the choices of the operator.
#[derive(Debug, Default)]
pub struct Directory {
    /// The people of earlier imports, by source.
    pub imported: BTreeMap<Label, ImportedPerson>,
    pub accounts: BTreeMap<UserName, Account>,
    pub attributes: BTreeMap<UserName, AccountAttributes>,
    /// The confirmed addresses of the accounts.
    pub addresses: BTreeMap<UserName, EmailAddress>,
    /// The accounts of guests. `None` if the cluster is open.
    pub guests: Option<BTreeSet<UserName>>,
    /// The key of each group, by its handle.
    pub groups: HashMap<String, UserName>,
    /// The accounts that the operator has chosen, by handle or id at the source.
    pub chosen: BTreeMap<String, UserName>,
    /// Whether a person gets the proposed account, unless it is an admin's or has another address.
    pub matches_handles: bool,
    /// Whether the workspace was imported before cluster version 10, which stored no ids of people.
    pub has_import_without_ids: bool,
    /// Whether a newer archive of the workspace was imported before.
    pub is_outdated: bool,
}

impl Directory {
    fn is_in_use(&self, user: &UserName) -> bool {
        self.accounts.get(user).is_some_and(|account| account.is_admin || account.was_used())
    }
}

#[derive(Debug, Default)]
pub struct People {
    pub(crate) directory: Directory,
    names: Names,
    /// New and changed people that this run has not sent to the cluster yet.
    pub new: Vec<ImportedPerson>,
    /// The people who come as guests. They are sent first.
    pub guests: Vec<ImportedPerson>,
    /// Existing accounts that the import disables.
    pub leavers: Vec<UserName>,
    /// The people whom the operator gives another account now: the id or name at the source, the old account and the new one.
    pub reassigned: Vec<(String, UserName, UserName)>,
}

fn display_name(name: &str, user: &UserName) -> Option<Label> {
    label(name).filter(|name| name.as_str() != user.as_str())
}

/// The present or the former address, in lower case.
pub(crate) fn address_of(person: &ImportedPerson) -> Option<String> {
    person.email.as_ref().or(person.former_email.as_ref()).map(|address| folded(address.as_str()))
}

pub(crate) fn folded(address: &str) -> String {
    address.trim().to_ascii_lowercase()
}

impl State {
    /// The name under which the cluster remembers a person.
    pub(crate) fn source_of(&self, id: &str) -> Option<Label> {
        let workspace = &self.report.workspace;
        let hashed = || Label::new(&format!("{workspace}/{:.32}", blake3::hash(id.as_bytes()).to_hex().as_str()));
        Label::new(&format!("{workspace}/{id}")).or_else(|_| hashed()).ok()
    }

    /// Finds an account for each listed person. The report names the handles that need a confirmation.
    pub fn find_accounts(&mut self, all: &[Person], directory: Directory) {
        let prefix = format!("{}/", self.report.workspace);
        let mut taken = BTreeSet::from_iter(directory.chosen.values().cloned());
        // Exports of different clusters share the workspace `TEAM`, so the operator must judge their equal handles.
        if self.report.workspace != TEAM {
            let known = directory.imported.values().filter(|person| person.source.as_str().starts_with(&prefix));
            taken.extend(known.map(|person| person.user.clone()));
        }
        taken.extend([UserName::operator(), UserName::webhook()]);
        let owners = self.owners_of_addresses(all, &directory, &taken);
        for name in
            taken.iter().chain(owners.values()).map(UserName::as_str).chain(directory.groups.keys().map(String::as_str))
        {
            self.people.names.reserve(name);
        }
        self.ids.groups.clone_from(&directory.groups);
        self.report.has_guests = directory.guests.is_some();
        self.people.directory = directory;
        for listed in all {
            // Our exports list the operator as the creator of channels.
            let is_operator = self.report.workspace == TEAM && listed.handle == UserName::operator().as_str();
            if !listed.id.is_empty() && !is_operator && !self.ids.users.contains_key(&listed.id) {
                self.add_listed(listed, owners.get(&listed.id));
            }
        }
    }

    /// For each undecided person, by the id at the source: the free account that has the person's address.
    fn owners_of_addresses(
        &self,
        all: &[Person],
        directory: &Directory,
        taken: &BTreeSet<UserName>,
    ) -> HashMap<String, UserName> {
        let free = directory.addresses.iter().filter(|(user, _)| !taken.contains(*user));
        let mut owners =
            HashMap::<_, _>::from_iter(free.map(|(user, address)| (folded(address.as_str()), user.clone())));
        let is_undecided = |listed: &&Person| {
            let is_chosen = directory.chosen.contains_key(&listed.id) || directory.chosen.contains_key(&listed.handle);
            !is_chosen && self.source_of(&listed.key).is_some_and(|source| !directory.imported.contains_key(&source))
        };
        // The company may have given a leaver's address to somebody else.
        let present = all.iter().filter(is_undecided).filter(|listed| !listed.has_left);
        present.filter_map(|listed| Some((listed.id.clone(), owners.remove(&folded(&listed.email))?))).collect()
    }

    fn add_listed(&mut self, listed: &Person, owner: Option<&UserName>) -> Option<UserName> {
        let Person { is_guest, has_left, is_admin, .. } = *listed;
        let id = listed.id.as_str();
        let handle = listed.handle.as_str();
        let name = listed.name.as_str();
        let source = self.source_of(&listed.key)?;
        let People { directory, names, .. } = &mut self.people;
        let known = directory.imported.get(&source).map(|known| known.user.clone());
        let chosen = directory.chosen.get(id).or(directory.chosen.get(handle)).cloned();
        let is_chosen = chosen.is_some();
        // An export of Lockstep keeps its user names. Names from a cluster without accounts need not be handles, and
        // stay valid.
        let is_for_webhooks = handle == UserName::webhook().as_str() && listed.email.is_empty();
        let is_free = |_: &UserName| self.report.workspace == TEAM && (is_for_webhooks || names.reserve(handle));
        let ours = || UserName::new(handle).ok().filter(is_free);
        let user = match chosen.or(known.clone()).or(owner.cloned()).or_else(ours) {
            Some(user) => user,
            None => names.handle(first(&[handle, name]), id).ok()?,
        };
        let email = EmailAddress::new(listed.email.trim()).ok();
        let (email, former_email) = if has_left { (None, email) } else { (email, None) };
        let person = ImportedPerson {
            source,
            name: display_name(name, &user),
            user,
            is_disabled: has_left || (is_guest && directory.guests.is_none()),
            email,
            former_email,
        };
        if known.as_ref() != Some(&person.user) {
            self.match_account(&person, is_chosen);
            let theirs = if self.report.program.has_ids() { id } else { handle };
            self.people.reassigned.extend(known.map(|old| (theirs.to_owned(), old, person.user.clone())));
        } else if !is_chosen && !self.report.program.has_ids() {
            self.check_namesake(&person);
        }
        self.disable_account(&person, has_left);
        self.note_disabled(&person);
        self.note_kept_address(&person);
        self.follow_reach(&person, is_guest);
        self.report.guests.extend((is_guest && !has_left).then(|| person.user.to_string()));
        self.report.admins.extend((is_admin && !has_left).then(|| person.user.to_string()));
        Some(self.add(id, handle, person))
    }

    /// Reports a known name that has changed, gained or lost its address. It may be somebody else's now.
    fn check_namesake(&mut self, person: &ImportedPerson) {
        let known = self.people.directory.imported.get(&person.source);
        let here = known.and_then(address_of).unwrap_or_default();
        let there = address_of(person).unwrap_or_default();
        // Only an operator can enable the account of a stand-in.
        let is_stand_in = here.is_empty() && known.is_some_and(|known| known.is_disabled);

        if here != there && !is_stand_in {
            self.report.ask_about(&person.user, Addresses { here, there });
        }
    }

    /// Reports a person who is about to get an account that exists already.
    fn match_account(&mut self, person: &ImportedPerson, is_chosen: bool) {
        let directory = &self.people.directory;
        let Some(account) = directory.accounts.get(&person.user) else { return };
        let here = directory.addresses.get(&person.user);
        let pair = here.zip(person.email.as_ref().or(person.former_email.as_ref()));
        let pair =
            pair.map(|(here, there)| Addresses { here: here.as_str().to_owned(), there: there.as_str().to_owned() });
        let differs = pair.as_ref().is_some_and(|pair| !pair.are_equal());
        self.report.addresses.extend(pair.map(|pair| (person.user.to_string(), pair)));
        let list = if is_chosen || directory.matches_handles && !account.is_admin && !differs {
            &mut self.report.matched_users
        } else if directory.has_import_without_ids
            && !account.is_admin
            && !differs
            && account.display_name == person.name
        {
            &mut self.report.earlier_handles
        } else {
            &mut self.report.taken_handles
        };
        list.push(person.user.to_string());
    }

    /// A guest at the source becomes a guest here. Only the operator limits an account in use, or gives a guest more.
    fn follow_reach(&mut self, person: &ImportedPerson, is_guest: bool) {
        let directory = &self.people.directory;
        let user = &person.user;
        let Some(is_guest_here) = directory.guests.as_ref().map(|guests| guests.contains(user)) else { return };
        if directory.is_outdated && directory.imported.contains_key(&person.source) {
            return;
        }
        let note = match (is_guest, is_guest_here) {
            _ if person.is_disabled => None,
            (true, false) if directory.is_in_use(user) => Some(("guest", "member")),
            (false, true) => Some(("member", "guest")),
            _ => None,
        };
        let program = self.report.program;
        self.report.notes.extend(note.map(|(there, here)| {
            format!("@{user} is a {there} at {program}, and a {here} here; `lockstep user {there} {user}` changes that")
        }));
        self.people.guests.extend(is_guest.then(|| person.clone()));
    }

    /// Disables the existing account of a new leaver, and of a new guest in a cluster without guests. That happens once,
    /// so an admin can enable it again.
    fn disable_account(&mut self, person: &ImportedPerson, has_left: bool) {
        let directory = &self.people.directory;
        let user = &person.user;
        let Some(account) = directory.accounts.get(user).filter(|account| !account.is_disabled) else { return };
        let known = directory.imported.get(&person.source);
        if !person.is_disabled || known.is_some_and(|known| known.is_disabled || directory.is_outdated) {
            return;
        }
        if account.is_admin || !has_left && account.has_password {
            let standing = if has_left { "has left" } else { "is a guest at" };
            let standing = format!("{standing} {}", self.report.program);
            let note = format!("@{user} {standing}, but keeps the account; `lockstep user disable {user}` disables it");
            self.report.notes.push(note);
        } else {
            self.report.disabled_users.push(user.to_string());
            self.people.leavers.push(user.clone());
        }
    }

    /// Names an active person whose account is disabled, such as a former stand-in. An import enables nobody, because
    /// an admin may have meant it.
    fn note_disabled(&mut self, person: &ImportedPerson) {
        let directory = &self.people.directory;
        let user = &person.user;
        let program = self.report.program;
        let is_disabled_here = directory.accounts.get(user).is_some_and(|account| account.is_disabled);

        if is_disabled_here && !person.is_disabled && !directory.is_outdated {
            let note = format!("@{user} is active at {program}, but disabled here");
            self.report.notes.push(format!("{note}; `lockstep user bring-back {user}` enables the account"));
        }
    }

    /// Names an account in use that keeps an address which its person has given up. A password link would go there.
    fn note_kept_address(&mut self, person: &ImportedPerson) {
        let directory = &self.people.directory;
        let user = &person.user;
        let (Some(here), Some(there)) = (directory.addresses.get(user), &person.email) else { return };
        let (here, there) = (folded(here.as_str()), folded(there.as_str()));
        let is_imported = directory.imported.get(&person.source).and_then(address_of).as_ref() == Some(&here);

        if here != there && is_imported && directory.is_in_use(user) && !directory.is_outdated {
            let note =
                format!("@{user} has the email address {there} at {}, but keeps {here} here", self.report.program);
            self.report.notes.push(format!("{note}; `lockstep user change {user} --email ADDRESS` changes that"));
        }
    }

    fn add(&mut self, id: &str, handle: &str, person: ImportedPerson) -> UserName {
        let directory = &self.people.directory;
        let user = person.user.clone();
        if !handle.is_empty() && user.as_str() != handle {
            self.report.renamed.insert(format!("@{handle}"), format!("@{user}"));
        }
        self.ids.users.insert(id.to_owned(), user.clone());
        self.report.users += u64::from(id != NOBODY);
        self.report.known_users.extend(directory.accounts.contains_key(&user).then(|| user.to_string()));
        let known = directory.imported.get(&person.source);
        if known.is_none_or(|known| known.user != user || *known != person && !directory.is_outdated) {
            self.people.new.push(person);
        }
        user
    }

    /// Adds an author whom the export does not list, with a disabled account. The import may be writing already, so it cannot
    /// ask for a confirmation. Such an author therefore never gets an account that is in use.
    pub(crate) fn add_stand_in(&mut self, id: &str, key: &str, (handle, name): (&str, &str)) -> Option<UserName> {
        let source = self.source_of(key)?;
        let People { directory, names, .. } = &mut self.people;
        if let Some(known) = directory.imported.get(&source).cloned() {
            return Some(self.add(id, handle, known));
        }
        let may_share = directory.has_import_without_ids || id == NOBODY;
        let user = loop {
            let user = names.handle(first(&[handle, name]), id).ok()?;
            if directory.accounts.get(&user).is_none_or(|account| may_share && account.is_disabled) {
                break user;
            }
        };
        Some(self.add(
            id,
            handle,
            ImportedPerson {
                source,
                name: display_name(name, &user),
                user,
                is_disabled: true,
                email: None,
                former_email: None,
            },
        ))
    }

    /// The user with this id. A user that the export does not list gets a placeholder, with this handle and name.
    pub(crate) fn user(&mut self, id: &str, names: (&str, &str), place: &str) -> Option<UserName> {
        if let Some(known) = self.ids.users.get(id) {
            return Some(known.clone());
        }

        let user = self.add_stand_in(id, id, names)?;
        let reason = format!("user that {} lacks: a disabled account stands in", self.report.program.users_file());
        self.report.lose(&reason, &format!("@{user} in {place}"));
        Some(user)
    }

    /// The disabled user `deleted-message`, who is the author of deleted messages and of placeholders.
    pub(super) fn nobody(&mut self) -> Option<UserName> {
        self.ids.users.get(NOBODY).cloned().or_else(|| self.add_stand_in(NOBODY, NOBODY, ("deleted-message", "")))
    }
}
