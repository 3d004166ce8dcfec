//! Collects all members of a group: also those of nested groups that no list has, and those whose primary group it is.
//!
//! This is done for groups with the role `guest`. A person's primary group is named by `primaryGroupID` or `gidNumber`.
//! Each member who is not in the team costs one request. A member that the account cannot read, such as one from
//! another domain, stops the sync. Outside Active Directory, a completely hidden group looks like a deleted one, and is
//! skipped.
//!
//! Not here: the requests. The caller reads each entry that `next_unread` names.

use super::entry::{Entry, LdapGroup, LdapPerson, normalized};
use std::collections::BTreeSet;

/// A server must not keep the client in a loop.
const READS_MAX: usize = 100_000;

pub(super) struct WholeGroup<'a> {
    pub(super) group: LdapGroup,
    people: &'a [LdapPerson],
    /// The paths that need no further request. Groups may contain each other.
    seen: BTreeSet<String>,
    unread: Vec<String>,
}

impl<'a> WholeGroup<'a> {
    pub(super) fn new(entry: &Entry, people: &'a [LdapPerson]) -> Result<Self, String> {
        let group = LdapGroup { members: Vec::new(), logins: Vec::new(), ..LdapGroup::of(entry)? };
        let seen = people.iter().map(|person| person.path.clone()).chain([group.path.clone()]).collect();

        let mut whole = Self { group, people, seen, unread: Vec::new() };
        whole.add(entry)?;
        Ok(whole)
    }

    /// The name of a member that may be a group.
    pub(super) fn next_unread(&mut self) -> Option<String> {
        self.unread.pop()
    }

    /// An entry that is no group adds nobody. One that hides even its id is an error.
    pub(super) fn add(&mut self, entry: &Entry) -> Result<(), String> {
        let nested = LdapGroup::of(entry)?;
        self.group.members.extend(nested.members);
        self.group.members.extend(entry.primary_members(self.people));
        self.group.logins.extend(nested.logins);

        for dn in entry.members() {
            if self.seen.insert(normalized(dn)) {
                self.unread.push(dn.to_owned());
            }
        }

        if self.seen.len() > self.people.len() + READS_MAX {
            return Err(format!(
                "{} has over 100,000 members outside of the team; use a smaller group",
                self.group.name
            ));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(dn: &str, attributes: &[(&str, &str)]) -> Entry {
        let mut entry = Entry { dn: dn.to_owned(), ..Entry::default() };
        for (name, value) in attributes.iter().chain(&[("objectGUID", "g"), ("uid", "login")]) {
            entry.attributes.entry(name.to_lowercase()).or_default().push(value.as_bytes().to_vec());
        }
        entry
    }

    fn person(dn: &str, attributes: &[(&str, &str)]) -> LdapPerson {
        LdapPerson::of(&entry(dn, attributes), &["uid"]).expect("an id").expect("a login")
    }

    #[test]
    fn each_unknown_member_is_read_once_in_the_servers_spelling() {
        const NESTED: &str = r"CN=Globex\, Inc,DC=a";
        let people = [person("CN=Kim,DC=a", &[])];
        let mut whole = WholeGroup::new(&entry("CN=Guests,DC=a", &[("member", NESTED)]), &people).expect("an id");
        assert_eq!(whole.next_unread().as_deref(), Some(NESTED));

        whole.add(&entry(NESTED, &[("member", "CN=Kim,DC=a"), ("member", "CN=Guests,DC=a")])).expect("an id");
        assert_eq!(whole.next_unread(), None);
        assert!(whole.group.members.contains(&people[0].path));
        assert!(whole.add(&Entry::default()).is_err(), "a hidden entry");
    }

    #[test]
    fn a_person_is_a_member_of_their_primary_group() {
        let people = [
            person("cn=kim,dc=a", &[("primaryGroupID", "1200")]),
            person("cn=lea,dc=b,dc=a", &[("primaryGroupID", "1200")]),
            person("cn=max,dc=a", &[("gidNumber", "1200")]),
        ];
        let members = |attributes: &[(&str, &str)]| {
            WholeGroup::new(&entry("cn=guests,dc=a", attributes), &people).expect("an id").group.members
        };

        assert_eq!(members(&[("primaryGroupToken", "1200")]), ["cn=kim,dc=a"]);
        assert_eq!(members(&[("objectClass", "posixGroup"), ("gidNumber", "1200")]), ["cn=max,dc=a"]);
        assert!(members(&[("objectClass", "posixAccount"), ("gidNumber", "1200")]).is_empty());
    }
}
