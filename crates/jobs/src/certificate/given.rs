//! The certificates that operators gave to servers. The machines with copies of those files follow them.
//!
//! Not here: the files, and the check of names (`lockstep_setup::certificate`).

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

const REPLACED_KEPT: usize = 8;

/// A chain with its key, in PEM.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Given {
    pub chain: String,
    pub key: String,
    /// In seconds since 1970.
    pub validity: Range<u64>,
}

impl Given {
    fn digest(&self) -> String {
        blake3::hash(self.chain.as_bytes()).to_string()
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Original {
    current: Given,
    /// The digests of the former chains in these files, the newest first.
    replaced: Vec<String>,
}

/// By the gateway that reads the operator's own files.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Originals(BTreeMap<String, Original>);

impl Originals {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Does nothing unless the certificate is valid now.
    pub fn publish(&mut self, gateway: &str, given: &Given, now_s: u64) {
        if !given.validity.contains(&now_s) {
            return;
        }

        let new = || Original { current: given.clone(), replaced: Vec::new() };
        let own = self.0.entry(gateway.to_owned()).or_insert_with(new);
        if own.current != *given {
            own.replaced.insert(0, own.current.digest());
            own.replaced.truncate(REPLACED_KEPT);
            own.current = given.clone();
        }
        self.0.retain(|_, original| now_s < original.current.validity.end);
    }

    /// The certificate that replaces a copy. It may be older, because an operator can take a mistake back.
    pub fn successor(&self, copy: &Given, now_s: u64, fits: impl Fn(&Given) -> bool) -> Option<&Given> {
        let usable = self.0.values().filter(|one| one.current.validity.contains(&now_s) && fits(&one.current));
        let Original { current, replaced } = usable.max_by_key(|one| one.current.validity.start)?;

        let is_newer = (current.validity.start, current.validity.end) > (copy.validity.start, copy.validity.end);
        (current != copy && (is_newer || replaced.contains(&copy.digest()))).then_some(current)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn given(chain: &str, validity: Range<u64>) -> Given {
        Given { chain: chain.into(), key: String::new(), validity }
    }

    fn successor<'a>(all: &'a Originals, copy: &Given, now_s: u64) -> Option<&'a str> {
        all.successor(copy, now_s, |one| one.chain != "foreign").map(|one| one.chain.as_str())
    }

    #[test]
    fn a_copy_takes_the_newest_valid_certificate_that_fits() {
        let mut all = Originals::default();
        let old = given("old", 0..100);
        all.publish("a", &old, 50);
        all.publish("b", &given("new", 10..90), 50);
        all.publish("b", &given("early", 60..200), 50);
        all.publish("c", &given("foreign", 20..200), 50);

        assert_eq!([50, 95].map(|now_s| successor(&all, &old, now_s)), [Some("new"), None]);
        assert_eq!(successor(&all, &given("renewed by hand", 30..200), 50), None);
    }

    #[test]
    fn a_copy_follows_a_correction_and_a_step_back() {
        let mut all = Originals::default();
        let steps = [given("old", 0..100), given("no chain", 10..100), given("whole", 10..100), given("old", 0..100)];
        all.publish("a", &steps[0], 50);

        for (copy, next) in steps.iter().zip(&steps[1..]) {
            all.publish("a", next, 50);
            assert_eq!([copy, next].map(|copy| successor(&all, copy, 50)), [Some(next.chain.as_str()), None]);
        }
    }
}
