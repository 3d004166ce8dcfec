//! Limits how many large reads of one user are on their way to the primary.
//!
//! The reads of all users share one queue to a data node. So a user's further reads wait here, where they delay nobody.

use crate::guards::places::Places;
use lockstep_protocol::operation::{Proof, Query, UserName};
use tokio::sync::OwnedSemaphorePermit;

/// A user has this many pages under way, or a quarter as many long queries.
const PAGES_MAX: usize = 8;
const PAGES_PER_LONG_QUERY: u32 = 4;

#[derive(Debug, Default)]
pub(crate) struct Turns(Places<UserName, PAGES_MAX>);

impl Turns {
    /// Waits until the query may be sent. Keep the result until its answer. Callers without a proof never wait, because
    /// nothing tells them apart.
    pub(crate) async fn take(&self, query: &Query) -> Option<OwnedSemaphorePermit> {
        let caller = query.split().0.filter(|caller| caller.proof != Proof::Claimed && query.is_page())?;
        self.0.take(caller.user.clone(), if query.is_long() { PAGES_PER_LONG_QUERY } else { 1 }).await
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
