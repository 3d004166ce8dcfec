//! Limits how many large reads of one user are on their way to the primary.
//!
//! The reads of all users share one queue to a data node. So a user's further reads wait here, where they delay nobody.

use super::pace::Pace;
use crate::guards::places::Places;
use lockstep_protocol::operation::{Proof, Query, UserName};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, sleep};

/// A user has this many pages under way, or a quarter as many long queries.
const PAGES_MAX: usize = 8;
const PAGES_PER_LONG_QUERY: u32 = 4;

#[derive(Debug, Default)]
pub(crate) struct Turns {
    places: Places<UserName, PAGES_MAX>,
    pace: Option<Arc<Mutex<Pace>>>,
}

/// The time until it is dropped counts for its user's pace.
#[derive(Debug)]
pub(crate) struct Turn {
    user: UserName,
    begun: Instant,
    pace: Option<Arc<Mutex<Pace>>>,
    _places: OwnedSemaphorePermit,
}

impl Drop for Turn {
    fn drop(&mut self) {
        if let Some(pace) = &self.pace {
            pace.lock().unwrap_or_else(PoisonError::into_inner).count(self.user.clone(), self.begun, Instant::now());
        }
    }
}

impl Turns {
    pub(super) fn paced() -> Self {
        Self { pace: Some(Arc::default()), ..Self::default() }
    }

    /// Waits until the query may be sent. Keep the result until its answer. Callers without a proof never wait, because
    /// nothing tells them apart.
    pub(crate) async fn take(&self, query: &Query) -> Option<Turn> {
        let caller = query.split().0.filter(|_| query.is_page())?;
        self.take_pages(caller.user.clone(), caller.proof, if query.is_long() { PAGES_PER_LONG_QUERY } else { 1 }).await
    }

    /// For small reads that together cost as much as this many pages.
    pub(crate) async fn take_pages(&self, user: UserName, proof: Proof, pages: u32) -> Option<Turn> {
        if proof == Proof::Claimed {
            return None;
        }
        let pace = self.pace.clone().filter(|_| proof != Proof::Operator);
        let _places = self.places.take(user.clone(), pages).await?;
        let pause =
            pace.as_ref().map(|pace| pace.lock().unwrap_or_else(PoisonError::into_inner).pause(&user, Instant::now()));
        if let Some(pause) = pause.filter(|pause| !pause.is_zero()) {
            sleep(pause).await;
        }
        Some(Turn { user, begun: Instant::now(), pace, _places })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_protocol::operation::{By, Caller, ReadJoined};

    #[test]
    fn the_third_long_query_of_a_user_waits_and_that_of_another_user_does_not() {
        let turns = Turns::default();
        let take = |name| {
            let user = UserName::new(name).expect("a name");
            let caller = Caller { user: user.clone(), proof: Proof::Gateway };
            turns.take(&By { caller, read: ReadJoined { user } }.into()).now_or_never()
        };
        let [first, second, third, other] = ["eve", "eve", "eve", "ada"].map(take);
        assert_eq!([&first, &second, &third, &other].map(Option::is_some), [true, true, false, true]);
        drop(first);
        assert!(take("eve").is_some());
    }
}
