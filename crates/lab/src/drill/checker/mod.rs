//! Checks that a record of calls is linearizable, over all reads and writes at once.
//!
//! **The rule.** The store is one object: channels of messages, each message with its flags: stars, reactions, and
//! whether it is edited. A record passes if its calls have one order with these properties (Herlihy and Wing, 1990):
//!
//! - Each call takes effect between its start and its return.
//! - Every answer shows the store as it is at that point.
//! - Ids grow, across all channels.
//!
//! A write with an unknown outcome may take effect at any time after its start, or never. A refused write never does.
//! The order does not rely on the cluster's receipts (view, index); `receipts.rs` checks them separately.
//!
//! **Why the check is fast.** The problem is NP-hard in general (Gibbons and Korach, 1997), but here the order of the
//! writes is known:
//!
//! - Ids order the posts. A post that no answer showed or acknowledged changes no answer, so it goes last.
//! - Each flag is a register. Only one client writes it, one call at a time, and never after an unknown
//!   outcome. So the order of its versions is known.
//! - So every answer lies between two known writes. A page lies between its newest post and the next post of the
//!   channel. A read of a flag lies between the version that it shows and the next one.
//!
//! These constraints form a graph (`order.rs`). An order exists exactly if the graph has no cycle, and no call must
//! follow a call that began after it returned. The cost is linear in the number of edges.
//!
//! - *Sound*: each edge holds in every order that explains the record.
//! - *Complete*: put each call at the latest start time among itself and all its predecessors. This point is before its
//!   return. The order of these points, with ties broken by the graph, explains every answer.
//!
//! One case needs a search. If a flag was set and cleared during a read, the read may have seen the state before or
//! after. Such choices are narrowed by time, and then tried one by one. This is exponential in their number, but a
//! drill has almost none.
//!
//! **Tests.** `tests.rs` has corrupted records that must each fail for a specific reason. It also compares the checker
//! with Wing and Gong's search (the crate `todc-utils`) on 2,000 random records.
//!
//! Sources: Herlihy, Wing, "Linearizability: A Correctness Condition for Concurrent Objects", 1990; Gibbons, Korach,
//! "Testing Shared Memories", 1997 (known order of writes); Adya, 1999 (reads-from and overwritten-by as edges).

mod contents;
mod explain;
mod flags;
mod graph;
mod order;
mod receipts;
#[cfg(test)]
mod tests;
mod violation;

pub use violation::{Violation, describe};

use super::history::{ClientRequest, End};
use contents::Posts;
use std::collections::BTreeMap;

/// How many violations are listed. One is enough to fail.
const REPORTED_MAX: usize = 20;

#[derive(Debug, Default)]
pub struct Verdict {
    /// The simplest first, at most [`REPORTED_MAX`].
    pub violations: Vec<Violation>,
    /// The number of all violations.
    pub found: usize,
    /// Answered calls, by kind.
    pub judged: BTreeMap<&'static str, u64>,
    /// Calls with an unknown outcome.
    pub unknown: u64,
    pub refused: u64,
    /// Reads that could have seen more than one version of a flag, which were tried.
    pub choices: usize,
}

impl Verdict {
    fn add(&mut self, violations: impl IntoIterator<Item = Violation>) {
        for violation in violations {
            self.found += 1;
            if self.violations.len() < REPORTED_MAX {
                self.violations.push(violation);
            }
        }
    }

    fn count(&mut self, calls: &[ClientRequest]) {
        for call in calls {
            match call.end {
                End::Answered { .. } => *self.judged.entry(call.operation.kind()).or_default() += 1,
                End::Refused { .. } => self.refused += 1,
                End::Unknown { .. } => self.unknown += 1,
            }
        }
    }
}

/// A record that breaks the checker's assumptions. This is never the cluster's fault.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the record was not made by its own rules: {0}")]
pub struct Malformed(pub String);

/// Fails if a call returned before it began, or a client had two concurrent writes to one flag.
pub fn check(calls: &[ClientRequest]) -> Result<Verdict, Malformed> {
    let mut verdict = Verdict::default();
    verdict.count(calls);
    if let Some(place) = calls.iter().position(|call| call.called >= call.ended()) {
        return Err(Malformed(format!("it returned before it was called: {}", describe(place, &calls[place]))));
    }
    let flags = flags::Registers::new(calls)?;
    let posts = Posts::new(calls, &mut verdict);
    verdict.add(receipts::check(calls));
    // The check of the order would only report the same violations again.
    if verdict.found == 0 {
        match order::check(calls, &posts, &flags) {
            Ok(choices) => verdict.choices = choices,
            Err(violation) => verdict.add([*violation]),
        }
    }
    Ok(verdict)
}
