//! Finds the admins. The store has no index of them, so this reads all accounts.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{AccountKind, PAGE_MAX, Profile, ReadAccounts, UserName};

fn is_admin(Profile { account, attributes }: &Profile) -> bool {
    account.is_admin && !account.is_disabled && attributes.kind != Some(AccountKind::Bot)
}

impl ClientService {
    /// The active people with that role.
    pub async fn admins(&self) -> Result<Vec<UserName>, ServiceError> {
        let mut admins = Vec::new();
        let mut after = None;
        loop {
            let page = self.read_as_operator(ReadAccounts { limit: PAGE_MAX, after }).await?;
            after = page.profiles.last().map(|last| last.account.user.clone());
            admins.extend(page.profiles.into_iter().filter(is_admin).map(|admin| admin.account.user));
            if !page.has_more {
                return Ok(admins);
            }
        }
    }
}
