//! Gives each user name the id that identifies its person across imports. A name can change, or pass to a newcomer.
//!
//! 1. The author of imported posts is the earlier person who wrote them, under any name and address.
//! 2. Of the others, a known name with its earlier address is the same person.
//! 3. `--user` gives any other name the earlier person of that account, or declares a newcomer with another account.
//! 4. Without it, the import stops for a known name with another address, and for a new name with an earlier person's address.
//! 5. Everybody else is new.
//!
//! An account that is in use keeps its email address. For a person without imported posts, `--user NEW=ACCOUNT` is
//! needed again in each import. If such a person has both a new name and a new email address, the preview names the
//! former account as missing.

use super::BulkExport;
use super::order::slot;
use super::profiles;
use super::survey::digest;
use crate::export::{Earlier, split};
use crate::report::Addresses;
use crate::state::people::{address_of, folded};
use lockstep_chat::{EmailAddress, ImportedPerson};
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// A user name of the export.
struct Name<'a> {
    /// The ids of the earlier people who first came under this name, oldest first.
    namesakes: Vec<String>,
    address: Option<String>,
    chosen: Option<&'a str>,
    /// The slot under which earlier imports have its posts.
    slot: Option<u64>,
}

/// The reasons why a name continues an earlier person, the strongest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reason {
    /// Several people can share a slot, so one who fits in a second way comes first.
    PostsAndMore,
    Posts,
    NameAndAddress,
    Choice,
    Name,
    /// Only a proposal for the operator, because an address such as `office@` passes from person to person.
    Address,
}

/// A fact that a name can share with an earlier person, besides the name itself.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Clue<'a> {
    Slot(u64),
    Account(&'a str),
    Address(String),
}

impl Name<'_> {
    fn reason(&self, id: &str, old: &ImportedPerson) -> Option<Reason> {
        let has_posts = self.slot == Some(slot(id));
        let has_name = self.namesakes.iter().any(|namesake| namesake == id);
        let is_same_address = self.address == address_of(old);
        let has_address = is_same_address && self.address.is_some();
        let is_given = self.chosen == Some(old.user.as_str());

        let ranking = [
            (Reason::PostsAndMore, has_posts && (has_name || has_address || is_given)),
            (Reason::Posts, has_posts && self.chosen.is_none()),
            (Reason::NameAndAddress, has_name && is_same_address),
            (Reason::Choice, is_given),
            (Reason::Name, has_name && self.chosen.is_none()),
            (Reason::Address, has_address && self.namesakes.is_empty() && self.chosen.is_none()),
        ];
        ranking.into_iter().find_map(|(reason, holds)| holds.then_some(reason))
    }
}

/// The id of the earlier person whom each name continues. No person has two names.
fn continued<'a>(names: &[Name<'_>], known: &BTreeMap<&'a str, &ImportedPerson>) -> Vec<Option<(&'a str, Reason)>> {
    // Without this index, a repeat of a large import would take quadratic time.
    let mut by_clue = BTreeMap::<_, Vec<&str>>::new();
    for (id, old) in known {
        let clues = [Clue::Slot(slot(id)), Clue::Account(old.user.as_str())];
        for clue in clues.into_iter().chain(address_of(old).map(Clue::Address)) {
            by_clue.entry(clue).or_default().push(id);
        }
    }

    let mut pairs = Vec::new();
    for (place, name) in names.iter().enumerate() {
        let clues =
            [name.slot.map(Clue::Slot), name.chosen.map(Clue::Account), name.address.clone().map(Clue::Address)];
        let others = clues.into_iter().filter_map(|clue| by_clue.get(&clue?)).flatten().copied();
        let candidates = name.namesakes.iter().rev().map(String::as_str).chain(others);

        for (&id, old) in candidates.filter_map(|id| known.get_key_value(id)) {
            pairs.extend(name.reason(id, old).map(|reason| (reason, place, id)));
        }
    }
    // Among equals, a name whose imported posts are another person's comes last.
    pairs.sort_by_key(|&(reason, place, _)| (reason, names[place].slot.is_some()));

    let mut found = vec![None; names.len()];
    let mut taken = BTreeSet::new();
    for (reason, place, id) in pairs {
        if found[place].is_none() && taken.insert(id) {
            found[place] = Some((id, reason));
        }
    }
    found
}

/// `number` counts the earlier people of this name. The cluster stores the result, so it must never change.
fn id_of(name: &str, number: usize) -> String {
    if number == 0 { digest(name) } else { digest(&format!("{name}/{number}")) }
}

impl BulkExport {
    /// Returns whether the server's earlier imports have people with addresses, and this export has none of them.
    pub(super) fn recognize_people(&mut self, earlier: &Earlier) -> io::Result<bool> {
        let slots = self.survey.earlier_slots(&earlier.histories)?;
        let own = earlier.people.iter().filter(|person| split(&person.source).0 == self.state.report.workspace);
        let known = BTreeMap::from_iter(own.map(|person| (split(&person.source).1, person)));

        let mut names = Vec::new();
        for (named, slot) in self.survey.people.iter_mut().zip(slots) {
            let ids = (0..=known.len()).map(|number| id_of(&named.name, number));
            let namesakes = Vec::from_iter(ids.take_while(|id| known.contains_key(id.as_str())));
            named.id = id_of(&named.name, namesakes.len());

            let address = profiles::person(named).map(|person| folded(&person.email));
            let address = address.filter(|address| EmailAddress::new(address).is_ok());
            let chosen = self.choices.accounts.iter().find(|(theirs, _)| *theirs == named.name);
            let chosen = chosen.map(|(_, ours)| ours.as_str());
            names.push(Name { namesakes, address, chosen, slot });
        }

        let mut free = known.clone();
        for (named, found) in self.survey.people.iter_mut().zip(continued(&names, &known)) {
            let Some((id, reason)) = found else { continue };
            id.clone_into(&mut named.id);
            if let Some(old) = free.remove(id)
                && reason == Reason::Address
            {
                let address = address_of(old).unwrap_or_default();
                self.state.report.ask_about(&old.user, Addresses { here: address.clone(), there: address });
            }
        }

        let active = free.values().filter(|old| !old.is_disabled);
        let missing = Vec::from_iter(active.map(|old| format!("@{}", old.user))).join(", ");
        if !missing.is_empty() {
            let remedy = "If one has a new name, --user NEW-NAME=ACCOUNT continues their account";
            self.state.report.notes.push(format!("This export lacks earlier people: {missing}. {remedy}"));
        }

        let [before, after] = [known, free].map(|all| all.values().filter_map(|old| address_of(old)).count());
        Ok(before > 0 && before == after)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Label, UserName};

    #[test]
    fn of_two_names_with_one_address_the_author_of_other_posts_does_not_continue_its_person() {
        let address = "ada@example.org";
        let ada = ImportedPerson {
            source: Label::new("red/ada").expect("a label"),
            user: UserName::new("ada").expect("a name"),
            name: None,
            is_disabled: false,
            email: EmailAddress::new(address).ok(),
            former_email: None,
        };
        let name = |slot| Name { namesakes: Vec::new(), address: Some(address.to_owned()), chosen: None, slot };
        let names = [name(Some(slot("ada") + 1)), name(None)];

        assert_eq!(continued(&names, &BTreeMap::from([("ada", &ada)])), [None, Some(("ada", Reason::Address))]);
    }
}
