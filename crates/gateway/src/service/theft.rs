//! Finds the other accounts that the thief of an account may hold. Its reset ends only the links that are still unused.

use super::ClientService;
use super::audit::Filter;
use crate::error::ServiceError;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Account, Timestamp, UserName};
use lockstep_parse::instants::DAY_US;
use std::collections::BTreeSet;

/// A theft may go unnoticed for this long.
pub const THEFT_DAYS: u64 = 30;

impl ClientService {
    /// The active accounts that this user has lately added, made admins, or made a password link for.
    ///
    /// Call it after the reset: the search takes time, and the thief can then add no more.
    pub async fn opened_by(&self, user: &UserName) -> Result<Vec<Account>, ServiceError> {
        let types = ["user_added", "admin_made", "link_created"].map(str::to_owned).to_vec();
        let since = Timestamp(now().0.saturating_sub(THEFT_DAYS * DAY_US));
        let filter = Filter { user: Some(user.clone()), types, since: Some(since), until: None };
        let found = filter.find(None, usize::MAX, usize::MAX, async |page| self.read_as_operator(page).await).await?;

        let mut named = BTreeSet::from_iter(found.entries.iter().filter_map(|entry| entry.change.user()));
        named.remove(user); // The filter also admits the entries about the user, which others have made.
        named.remove(&UserName::webhook()); // The team's first webhook adds it.

        let mut opened = Vec::new();
        for other in named {
            opened.extend(self.account(other).await?.filter(|account| !account.is_disabled));
        }
        Ok(opened)
    }
}
