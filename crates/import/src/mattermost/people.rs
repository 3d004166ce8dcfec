//! Gives each user name the id that identifies its person across imports. A name can change, or pass to a newcomer.
//!
//! 1. The author of imported posts is the earlier person who wrote them, under any name and address.
//! 2. Of the others, a known name with its earlier address is the same person.
//! 3. `--user` gives any other name the earlier person of that account, or declares a newcomer with another account.
//! 4. Without it, a known name keeps its person, and a new name continues the remaining person who had its address.
//! 5. Everybody else is new, and the import stops for each person with a changed address until `--user` confirms it.

use super::BulkExport;
use super::order::slot;
use super::profiles;
use super::survey::digest;
use crate::export::{Earlier, split};
use crate::state::people::{address_of, folded};
use lockstep_chat::{EmailAddress, ImportedPerson};
use std::collections::BTreeMap;
use std::io;

/// A user name of the export whose person is not found yet.
struct Open<'a> {
    /// The place in `Survey::people`.
    place: usize,
    /// The ids of the earlier people who first came under this name, oldest first.
    namesakes: Vec<String>,
    address: Option<String>,
    chosen: Option<&'a str>,
    /// The slot under which earlier imports have its posts.
    slot: Option<u64>,
}

/// Whether a name continues the earlier person with this id.
type Rule = fn(&Open<'_>, &str, &ImportedPerson) -> bool;

/// Several people can share a slot, so one who fits in a second way comes first.
const RULES_FOR_AUTHORS: [Rule; 2] = [
    |open, id, old| {
        open.has_posts_of(id) && (open.has_namesake(id) || open.has_address_of(old) || open.is_given_to(old))
    },
    |open, id, _| open.has_posts_of(id) && open.chosen.is_none(),
];

const RULES: [Rule; 4] = [
    |open, id, old| open.has_namesake(id) && open.address == address_of(old),
    |open, _, old| open.is_given_to(old),
    |open, id, _| open.has_namesake(id) && open.chosen.is_none(),
    |open, _, old| open.namesakes.is_empty() && open.has_address_of(old),
];

impl Open<'_> {
    fn has_namesake(&self, id: &str) -> bool {
        self.namesakes.iter().any(|namesake| namesake == id)
    }

    fn has_posts_of(&self, id: &str) -> bool {
        self.slot == Some(slot(id))
    }

    fn has_address_of(&self, old: &ImportedPerson) -> bool {
        self.address.is_some() && self.address == address_of(old)
    }

    fn is_given_to(&self, old: &ImportedPerson) -> bool {
        self.chosen == Some(old.user.as_str())
    }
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

        let mut all = Vec::new();
        for (place, named) in self.survey.people.iter_mut().enumerate() {
            let ids = (0..=known.len()).map(|number| id_of(&named.name, number));
            let namesakes = Vec::from_iter(ids.take_while(|id| known.contains_key(id.as_str())));
            named.id = id_of(&named.name, namesakes.len());

            let address = profiles::person(named).map(|person| folded(&person.email));
            let address = address.filter(|address| EmailAddress::new(address).is_ok());
            let chosen = self.choices.accounts.iter().find(|(theirs, _)| *theirs == named.name);
            let chosen = chosen.map(|(_, ours)| ours.as_str());
            all.push(Open { place, namesakes, address, chosen, slot: slots[place] });
        }

        let mut free = known.clone();
        let mut apply = |rule: Rule, all: &mut Vec<Open<'_>>| {
            all.retain(|open| {
                // Its own namesakes come first, so that a repeat of a large import takes no quadratic time.
                let namesakes = open.namesakes.iter().rev().filter_map(|id| free.get_key_value(id.as_str()));
                let Some((&id, _)) = namesakes.chain(&free).find(|(id, old)| rule(open, id, old)) else { return true };

                id.clone_into(&mut self.survey.people[open.place].id);
                free.remove(id);
                false
            });
        };

        let mut authors = Vec::from_iter(all.extract_if(.., |open| open.slot.is_some()));
        for rule in RULES_FOR_AUTHORS {
            apply(rule, &mut authors);
        }
        all.append(&mut authors);
        for rule in RULES {
            apply(rule, &mut all);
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
