//! Tells a newcomer from a leaver who returns. A directory may find the leaver by the user name, and reuse the entry.
//!
//! The directory may activate the entry first, and rename it afterwards. So the stored user keeps the leaver's name and
//! id until a week after the return. Another name or id in that time *holds* the account, until an admin unblocks it.
//! A new id with the same name passes after an absence of under a week, because a new mapping often mends a wrong run.

use lockstep_chat::{Listing, Person, Timestamp};
use lockstep_gateway::service::admins::name_words;
use lockstep_parse::instants::DAY_US;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const WEEK_US: u64 = 7 * DAY_US;

/// Its place in `meta` of the stored user.
const FIELD: &str = "departure";

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Departure {
    id: String,
    name: BTreeSet<String>,
    /// Zero for a person who was inactive from the start, or before release 0.6.0.
    left_at: Timestamp,
    returned_at: Option<Timestamp>,
    is_held: bool,
}

/// Without the suffix that makes a shared id unique.
fn id_of(person: &Person) -> &str {
    person.id.split('\0').next().unwrap_or_default()
}

fn name_of(person: &Person) -> BTreeSet<String> {
    person.name.as_ref().map(|name| name_words(name.as_str())).unwrap_or_default()
}

fn is_within_a_week(earlier: Timestamp, later: Timestamp) -> bool {
    later.0.saturating_sub(earlier.0) < WEEK_US
}

impl Departure {
    /// Removes it from a stored user, because no directory knows the field.
    pub fn take(user: &mut Value) -> Option<Self> {
        serde_json::from_value(user.get_mut("meta")?.as_object_mut()?.remove(FIELD)?).ok()
    }

    pub fn put(&self, user: &mut Value) {
        user["meta"][FIELD] = json!(self);
    }

    /// The account must be blocked first, because the end of the block counts as an admin's confirmation.
    pub fn held(self) -> Self {
        Self { is_held: true, ..self }
    }

    /// The departure that counts after the listing changes to `new`.
    pub fn after(known: Option<Self>, listing: &Listing, new: &Person, now: Timestamp) -> Option<Self> {
        if known.as_ref().is_some_and(|known| known.is_held) {
            return if listing.is_blocked { known } else { None };
        }

        let old = &listing.person;
        let known = known.filter(|known| known.returned_at.is_none_or(|at| is_within_a_week(at, now)));
        if known.is_none() && old.is_active && new.is_active {
            return None;
        }

        let mut departure = known.unwrap_or_else(|| Self {
            id: id_of(old).to_owned(),
            name: name_of(old),
            left_at: if old.is_active { now } else { Timestamp(0) },
            returned_at: None,
            is_held: false,
        });
        departure.returned_at = new.is_active.then(|| departure.returned_at.unwrap_or(now));
        Some(departure)
    }

    /// Whether somebody else would get the leaver's access. A name may gain or lose words, such as a title.
    pub fn is_replaced_by(&self, person: &Person) -> bool {
        let Some(returned_at) = self.returned_at else { return false };
        let name = name_of(person);
        if !name.is_subset(&self.name) && !name.is_superset(&self.name) {
            return true;
        }

        let is_new_mapping = !name.is_empty() && name == self.name && is_within_a_week(self.left_at, returned_at);
        !self.id.is_empty() && self.id != id_of(person) && !is_new_mapping
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{Label, Source, UserName};

    /// The day, the id, the name, and whether the person is active.
    type Step = (u64, &'static str, &'static str, bool);

    const LEAVES: Step = (100, "1", "John Smith", false);

    /// Whether the last step gives John's account to somebody else.
    fn is_newcomer(steps: &[Step]) -> bool {
        let person = |id: &str, name, is_active| Person {
            id: id.into(),
            name: Label::new(name).ok(),
            is_active,
            ..Person::default()
        };
        let user = UserName::new("jsmith").expect("a name");
        let mut listing =
            Listing { user, source: Source::Scim, person: person("1", "John Smith", true), is_blocked: false };
        let mut departure = None;
        for &(day, id, name, is_active) in steps {
            let new = person(id, name, is_active);
            departure = Departure::after(departure, &listing, &new, Timestamp(day * DAY_US));
            listing.person = new;
        }
        departure.is_some_and(|departure| departure.is_replaced_by(&listing.person))
    }

    #[test]
    fn a_newcomer_is_noticed_in_any_order_of_the_steps() {
        let returns = |day| (day, "1", "John Smith", true);
        for steps in [
            vec![LEAVES, (100, "1", "Jane Smith", true)],
            vec![LEAVES, (100, "1", "Jane Smith", false), (130, "1", "Jane Smith", true)],
            vec![LEAVES, returns(130), (136, "1", "Jane Smith", true)],
            vec![LEAVES, returns(130), (130, "1", "", true), (130, "1", "Jane Smith", true)],
            vec![LEAVES, returns(100), (100, "2", "", true)],
            vec![LEAVES, returns(130), (130, "2", "John Smith", true)],
        ] {
            assert!(is_newcomer(&steps), "{steps:?}");
        }
    }

    #[test]
    fn a_return_a_new_mapping_and_a_later_new_name_are_the_same_person() {
        for steps in [
            vec![(100, "2", "Jane Miller", true)],
            vec![LEAVES, (101, "1", "Former colleague", false)],
            vec![LEAVES, (130, "1", "SMITH, John (Sales)", true)],
            vec![(100, "1", "jsmith@example.org", false), (101, "1", "John Smith", true)],
            vec![LEAVES, (101, "1", "John Smith", true), (101, "2", "John Smith", true)],
            vec![LEAVES, (130, "1", "John Smith", true), (137, "2", "John Miller", true)],
        ] {
            assert!(!is_newcomer(&steps), "{steps:?}");
        }
    }
}
