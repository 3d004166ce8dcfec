//! The users of an archive, and the authors that only its messages name. Finds an account for each of them.
//!
//! A person is known by the id at Slack. An equal address, or else an equal handle, proposes an existing account. It goes
//! to the person only if the operator has confirmed that.

use super::names::Names;
use super::report::Addresses;
use super::walk::Walk;
use super::{OURS, text};
use crate::methods::TEAM;
use lockstep_chat::{Account, EmailAddress, ImportedPerson, LABEL_CHARS_MAX, Label, UserName};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The id of the author of deleted messages.
const NOBODY: &str = "deleted";

/// The people of the cluster, and the choices of the operator.
#[derive(Debug, Default)]
pub struct Directory {
    /// The people of earlier imports, by source.
    pub imported: BTreeMap<Label, ImportedPerson>,
    pub accounts: BTreeMap<UserName, Account>,
    /// The confirmed addresses of the accounts. Empty before cluster version 11.
    pub addresses: BTreeMap<UserName, EmailAddress>,
    /// The accounts of guests. `None` if the cluster is open, or older than version 11.
    pub guests: Option<BTreeSet<UserName>>,
    /// The key of each group, by its handle.
    pub groups: HashMap<String, UserName>,
    /// The accounts that the operator has chosen, by handle or id at Slack.
    pub chosen: BTreeMap<String, UserName>,
    /// Whether a person gets the proposed account, unless it is an admin's or has another address.
    pub matches_handles: bool,
    /// Whether the workspace was imported before cluster version 10, which stored no ids of people.
    pub has_import_without_ids: bool,
    /// Whether a newer archive of the workspace was imported before.
    pub is_outdated: bool,
}

#[derive(Debug, Default)]
pub struct People {
    directory: Directory,
    names: Names,
    /// Bots of `users.json` by their `bot_id`, and other bots by their names. `author` looks up an id only if the
    /// message gives no name.
    bots: HashMap<String, UserName>,
    /// New and changed people that this run has not sent to the cluster yet.
    pub new: Vec<ImportedPerson>,
    /// The people who come as guests. They are sent first.
    pub guests: Vec<ImportedPerson>,
    /// Existing accounts that the import disables.
    pub leavers: Vec<UserName>,
    /// The people whom the operator gives another account now: the id at Slack, the old account and the new one.
    pub reassigned: Vec<(String, UserName, UserName)>,
}

/// Shortens a text to one line that fits a title or a display name.
pub fn label(text: &str) -> Option<Label> {
    Label::new(&text.trim().replace(char::is_control, " ").chars().take(LABEL_CHARS_MAX).collect::<String>()).ok()
}

/// The first text that is not blank.
fn first<'v>(texts: &[&'v str]) -> &'v str {
    texts.iter().copied().find(|text| !text.trim().is_empty()).unwrap_or_default()
}

/// The name of the bot that wrote a message. Empty if the message names none.
pub(super) fn bot_name(message: &Value) -> &str {
    first(&[text(message, "username"), text(&message["bot_profile"], "name"), text(message, "bot_id")])
}

fn display_name(name: &str, user: &UserName) -> Option<Label> {
    label(name).filter(|name| name.as_str() != user.as_str())
}

fn folded(address: &str) -> String {
    address.trim().to_ascii_lowercase()
}

impl Walk {
    /// The name under which the cluster remembers a person.
    fn source_of(&self, id: &str) -> Option<Label> {
        let workspace = &self.report.workspace;
        let hashed = || Label::new(&format!("{workspace}/{:.32}", blake3::hash(id.as_bytes()).to_hex().as_str()));
        Label::new(&format!("{workspace}/{id}")).or_else(|_| hashed()).ok()
    }

    /// Finds an account for each user of `users.json`. The report names the handles that need a confirmation.
    pub fn read_users(&mut self, directory: Directory) {
        let prefix = format!("{}/", self.report.workspace);
        // Exports of different clusters share the workspace `TEAM`, so the operator must judge their equal handles.
        let known = directory.imported.values().filter(|person| person.source.as_str().starts_with(&prefix));
        let known = known.filter(|_| self.report.workspace != TEAM).map(|person| &person.user);
        let mut taken = BTreeSet::from_iter(known.chain(directory.chosen.values()).cloned());
        taken.extend([UserName::operator(), UserName::webhook()]);
        let owners = self.owners_of_addresses(&directory, &taken);
        for name in
            taken.iter().chain(owners.values()).map(UserName::as_str).chain(directory.groups.keys().map(String::as_str))
        {
            self.people.names.reserve(name);
        }
        self.ids.groups.clone_from(&directory.groups);
        self.report.has_guests = directory.guests.is_some();
        self.people.directory = directory;
        for record in &std::mem::take(&mut self.users) {
            let id = text(record, "id");
            // Our exports list the operator as the creator of channels.
            let is_operator = self.report.workspace == TEAM && text(record, "name") == UserName::operator().as_str();
            if !id.is_empty() && !is_operator && !self.ids.users.contains_key(id) {
                let added = self.add_listed(record, owners.get(id));
                self.people.bots.extend(record["profile"]["bot_id"].as_str().map(str::to_owned).zip(added));
            }
        }
    }

    /// For each undecided person, by the id at Slack: the free account that has the person's address.
    fn owners_of_addresses(&self, directory: &Directory, taken: &BTreeSet<UserName>) -> HashMap<String, UserName> {
        let free = directory.addresses.iter().filter(|(user, _)| !taken.contains(*user));
        let mut owners =
            HashMap::<_, _>::from_iter(free.map(|(user, address)| (folded(address.as_str()), user.clone())));
        let is_undecided = |record: &&Value| {
            let is_chosen = ["id", "name"].iter().any(|field| directory.chosen.contains_key(text(record, field)));
            !is_chosen && self.source_of_listed(record).is_some_and(|source| !directory.imported.contains_key(&source))
        };
        // The company may have given a leaver's address to somebody else.
        let present = self.users.iter().filter(is_undecided).filter(|record| record["deleted"] != true);
        let with_owner = |record: &Value| {
            Some((text(record, "id").to_owned(), owners.remove(&folded(text(&record["profile"], "email")))?))
        };
        present.filter_map(with_owner).collect()
    }

    fn source_of_listed(&self, record: &Value) -> Option<Label> {
        self.source_of(&format!("{}{}", text(record, "id"), text(&record[OURS], "added_at")))
    }

    fn add_listed(&mut self, record: &Value, owner: Option<&UserName>) -> Option<UserName> {
        let id = text(record, "id");
        let handle = text(record, "name");
        let profile = &record["profile"];
        let name = first(&[text(profile, "display_name"), text(profile, "real_name"), text(record, "real_name")]);
        let source = self.source_of_listed(record)?;
        let People { directory, names, .. } = &mut self.people;
        let known = directory.imported.get(&source).map(|known| known.user.clone());
        let chosen = directory.chosen.get(id).or(directory.chosen.get(handle)).cloned();
        let is_chosen = chosen.is_some();
        // An export of Lockstep keeps its user names. Names from an open cluster need not be handles, and stay valid.
        let is_for_webhooks = handle == UserName::webhook().as_str() && text(profile, "email").is_empty();
        let is_free = |_: &UserName| self.report.workspace == TEAM && (is_for_webhooks || names.reserve(handle));
        let ours = || UserName::new(handle).ok().filter(is_free);
        let user = match chosen.or(known.clone()).or(owner.cloned()).or_else(ours) {
            Some(user) => user,
            None => names.handle(first(&[handle, name]), id).ok()?,
        };
        // A stranger comes from another company, through Slack Connect.
        let is_guest = ["is_restricted", "is_ultra_restricted", "is_stranger"].iter().any(|mark| record[mark] == true);
        let has_left = record["deleted"] == true;
        let email = EmailAddress::new(text(profile, "email").trim()).ok();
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
            self.people.reassigned.extend(known.map(|old| (id.to_owned(), old, person.user.clone())));
        }
        self.disable_account(&person, has_left);
        self.follow_reach(&person, is_guest);
        let is_admin = ["is_admin", "is_owner", "is_primary_owner"].iter().any(|role| record[role] == true);
        self.report.guests.extend((is_guest && !has_left).then(|| person.user.to_string()));
        self.report.admins.extend((is_admin && !has_left).then(|| person.user.to_string()));
        Some(self.add(id, handle, person))
    }

    /// Reports a person who is about to get an account that exists already.
    fn match_account(&mut self, person: &ImportedPerson, is_chosen: bool) {
        let directory = &self.people.directory;
        let Some(account) = directory.accounts.get(&person.user) else { return };
        let here = directory.addresses.get(&person.user);
        let pair = here.zip(person.email.as_ref().or(person.former_email.as_ref()));
        let pair =
            pair.map(|(here, slack)| Addresses { here: here.as_str().to_owned(), slack: slack.as_str().to_owned() });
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

    /// A guest at Slack becomes a guest here. Only the operator limits an account in use, or gives a guest more.
    fn follow_reach(&mut self, person: &ImportedPerson, is_guest: bool) {
        let directory = &self.people.directory;
        let user = &person.user;
        let Some(is_guest_here) = directory.guests.as_ref().map(|guests| guests.contains(user)) else { return };
        if directory.is_outdated && directory.imported.contains_key(&person.source) {
            return;
        }
        let is_in_use = directory.accounts.get(user).is_some_and(|account| account.is_admin || account.was_used());
        let note = match (is_guest, is_guest_here) {
            _ if person.is_disabled => None,
            (true, false) if is_in_use => Some(("a guest at Slack, and a member here", "guest")),
            (false, true) => Some(("a member at Slack, and a guest here", "member")),
            _ => None,
        };
        self.report.notes.extend(note.map(|(standing, command)| {
            format!("@{user} is {standing}; `lockstep user {command} {user}` changes that")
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
            let standing = if has_left { "has left Slack" } else { "is a guest at Slack" };
            let note = format!("@{user} {standing}, but keeps the account; `lockstep user disable {user}` disables it");
            self.report.notes.push(note);
        } else {
            self.report.disabled_users.push(user.to_string());
            self.people.leavers.push(user.clone());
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

    /// Adds an author whom `users.json` lacks, with a disabled account. The import may be writing already, so it cannot
    /// ask for a confirmation. Such an author therefore never gets an account that is in use.
    fn add_stand_in(&mut self, (id, key): (&str, &str), (handle, name): (&str, &str)) -> Option<UserName> {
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

    /// The user with this id. A user that `users.json` lacks gets a placeholder, named by `profile` or by the id.
    pub(super) fn user(&mut self, id: &str, profile: &Value, place: &str) -> Option<UserName> {
        if let Some(known) = self.ids.users.get(id) {
            return Some(known.clone());
        }
        let name = first(&[text(profile, "display_name"), text(profile, "real_name")]);
        let user = self.add_stand_in((id, id), (text(profile, "name"), name))?;
        self.report.lose("user that users.json lacks: a disabled account stands in", &format!("@{user} in {place}"));
        Some(user)
    }

    pub(super) fn author(&mut self, message: &Value, place: &str) -> Option<UserName> {
        if let Some(id) = message["user"].as_str().filter(|id| !id.is_empty()) {
            return self.user(id, &message["user_profile"], place);
        }
        let bot = first(&[text(message, "bot_id"), "unknown"]);
        let name = first(&[bot_name(message), bot]);
        if let Some(known) = self.people.bots.get(name) {
            return Some(known.clone());
        }
        // One bot can post under several names.
        let user = self.add_stand_in((bot, &format!("bot {name}")), (name, name))?;
        self.people.bots.insert(name.to_owned(), user.clone());
        Some(user)
    }

    /// The disabled user `deleted-message`, who is the author of Slack's deleted messages and of placeholders.
    pub(super) fn nobody(&mut self) -> Option<UserName> {
        self.ids.users.get(NOBODY).cloned().or_else(|| self.add_stand_in((NOBODY, NOBODY), ("deleted-message", "")))
    }
}
