//! Finds admins and unused accounts.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{
    Account, AccountKind, AccountPage, FindUsers, Label, PAGE_MAX, Profile, ReadAccounts, UserFilter, UserName, Window,
};
use lockstep_parse::names::page_of_account;
use lockstep_text::fold;
use std::collections::BTreeSet;

fn is_active_person(Profile { account, attributes }: &Profile) -> bool {
    !account.is_disabled && attributes.kind != Some(AccountKind::Bot)
}

/// Case, accents and the order of the words do not count.
fn name_words(name: &str) -> BTreeSet<String> {
    fold(name).split(|sign: char| !sign.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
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

pub async fn find_account<E>(
    user: &UserName,
    read: impl AsyncFnOnce(ReadAccounts) -> Result<AccountPage, E>,
) -> Result<Option<Account>, E> {
    let page = read(page_of_account(user)).await?;
    Ok(page.profiles.into_iter().map(|profile| profile.account).find(|account| account.user == *user))
}

impl ClientService {
    pub async fn account(&self, user: &UserName) -> Result<Option<Account>, ServiceError> {
        find_account(user, async |read| self.read_as_operator(read).await).await
    }

    /// The active people with that role.
    pub async fn admins(&self) -> Result<Vec<UserName>, ServiceError> {
        let mut admins = BTreeSet::new();
        let mut window = Window { skip: 0, limit: PAGE_MAX };
        loop {
            let find = FindUsers { words: None, names: None, filter: UserFilter::Admins, channel: None, window };
            let page = self.read_as_operator(find).await?;
            let people = page.found.into_iter().map(|found| found.profile).filter(is_active_person);
            admins.extend(people.map(|admin| admin.account.user));

            window.skip += window.limit;
            if window.skip >= page.total {
                return Ok(Vec::from_iter(admins));
            }
        }
    }

    /// The account of a team's only person. Bots and disabled accounts do not count, while they are few.
    pub async fn only_person(&self) -> Result<Option<Account>, ServiceError> {
        let page = self.read_as_operator(ReadAccounts { limit: 10, after: None }).await?;
        let mut people = Vec::from_iter(page.profiles.into_iter().filter(is_active_person));
        Ok(if people.len() == 1 && !page.has_more { people.pop().map(|person| person.account) } else { None })
    }

    /// Whether a person with this full name was added or imported, and has not joined yet.
    pub async fn has_unused_account(&self, name: &str) -> Result<bool, ServiceError> {
        let wanted = name_words(name);
        let is_meant = |Profile { account, .. }: &Profile| {
            let name = account.display_name.as_ref().map_or(account.user.as_str(), Label::as_str);
            !account.was_used() && name_words(name) == wanted
        };

        let all = all_profiles(async |read| self.read_as_operator(read).await).await?;
        Ok(!wanted.is_empty() && all.iter().any(|one| is_active_person(one) && is_meant(one)))
    }
}
