//! Gives each user name the id that identifies its person across imports. A name can change, or pass to a newcomer.
//!
//! 1. A known name with its earlier address is the same person.
//! 2. `--user` gives any other name the earlier person of that account. With another account, it declares a newcomer.
//! 3. Without `--user`, a known name keeps its person, and the import stops for the changed address.
//! 4. A new name continues the remaining person who had its address.
//! 5. Everybody else is new.

use super::BulkExport;
use super::profiles;
use super::survey::digest;
use crate::export::split;
use crate::state::people::{address_of, folded};
use lockstep_chat::{EmailAddress, ImportedPerson};
use std::collections::BTreeMap;

/// A user name of the export whose person is not found yet.
struct Open<'a> {
    /// The place in `Survey::people`.
    place: usize,
    /// The ids of the earlier people who first came under this name, oldest first.
    namesakes: Vec<String>,
    address: Option<String>,
    chosen: Option<&'a str>,
}

/// Whether a name continues the earlier person with this id.
type Rule = fn(&Open<'_>, &str, &ImportedPerson) -> bool;

const RULES: [Rule; 4] = [
    |open, id, old| open.has_namesake(id) && open.address == address_of(old),
    |open, _, old| open.chosen == Some(old.user.as_str()),
    |open, id, _| open.has_namesake(id) && open.chosen.is_none(),
    |open, _, old| open.namesakes.is_empty() && open.address.is_some() && open.address == address_of(old),
];

impl Open<'_> {
    fn has_namesake(&self, id: &str) -> bool {
        self.namesakes.iter().any(|namesake| namesake == id)
    }
}

/// `number` counts the earlier people of this name. The cluster stores the result, so it must never change.
fn id_of(name: &str, number: usize) -> String {
    if number == 0 { digest(name) } else { digest(&format!("{name}/{number}")) }
}

impl BulkExport {
    /// Returns whether the server's earlier imports have people with addresses, and this export has none of them.
    pub(super) fn recognize_people(&mut self, people: &[ImportedPerson]) -> bool {
        let own = people.iter().filter(|person| split(&person.source).0 == self.state.report.workspace);
        let known = BTreeMap::from_iter(own.map(|person| (split(&person.source).1, person)));

        let mut all = Vec::new();
        for (place, named) in self.survey.people.iter_mut().enumerate() {
            let ids = (0..=known.len()).map(|number| id_of(&named.name, number));
            let namesakes = Vec::from_iter(ids.take_while(|id| known.contains_key(id.as_str())));
            named.id = id_of(&named.name, namesakes.len());

            let address = profiles::person(named).map(|person| folded(&person.email));
            let address = address.filter(|address| EmailAddress::new(address).is_ok());
            let chosen = self.choices.accounts.iter().find(|(theirs, _)| *theirs == named.name);
            all.push(Open { place, namesakes, address, chosen: chosen.map(|(_, ours)| ours.as_str()) });
        }

        let mut free = known.clone();
        for rule in RULES {
            all.retain(|open| {
                // Its own namesakes come first, so that a repeat of a large import takes no quadratic time.
                let namesakes = open.namesakes.iter().rev().filter_map(|id| free.get_key_value(id.as_str()));
                let Some((&id, _)) = namesakes.chain(&free).find(|(id, old)| rule(open, id, old)) else { return true };

                id.clone_into(&mut self.survey.people[open.place].id);
                free.remove(id);
                false
            });
        }

        let active = free.values().filter(|old| !old.is_disabled);
        let missing = Vec::from_iter(active.map(|old| format!("@{}", old.user))).join(", ");
        if !missing.is_empty() {
            let remedy = "If one has a new name, --user NEW-NAME=ACCOUNT keeps their posts from coming twice";
            self.state.report.notes.push(format!("This export lacks earlier people: {missing}. {remedy}"));
        }

        let [before, after] = [known, free].map(|all| all.values().filter_map(|old| address_of(old)).count());
        before > 0 && before == after
    }
}
