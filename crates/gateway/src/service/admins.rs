//! Finds the admins. The store has no index of them, so this reads all accounts.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{AccountKind, AccountPage, PAGE_MAX, Profile, ReadAccounts, UserName};

fn is_admin(Profile { account, attributes }: &Profile) -> bool {
    account.is_admin && !account.is_disabled && attributes.kind != Some(AccountKind::Bot)
}

/// Reads all accounts, page by page.
pub async fn all_profiles<E>(read: impl AsyncFn(ReadAccounts) -> Result<AccountPage, E>) -> Result<Vec<Profile>, E> {
    let mut all: Vec<Profile> = Vec::new();
    loop {
        let after = all.last().map(|last| last.account.user.clone());
        let page = read(ReadAccounts { limit: PAGE_MAX, after }).await?;
        all.extend(page.profiles);
        if !page.has_more {
            return Ok(all);
        }
    }
}

impl ClientService {
    /// The active people with that role.
    pub async fn admins(&self) -> Result<Vec<UserName>, ServiceError> {
        let all = all_profiles(async |read| self.read_as_operator(read).await).await?;
        Ok(all.into_iter().filter(is_admin).map(|admin| admin.account.user).collect())
    }
}
