//! `users.*` and `bots.info`: accounts. In a cluster without accounts every name is a user, and needs no account.

use super::history::{PAGE_BYTES_MAX, paged};
use super::json::{bot, user};
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_chat::{EmailAddress, PAGE_MAX, Profile, ReadAccess, ReadAccounts, Referred, UserName, slack};
use lockstep_parse::json_guard;
use lockstep_parse::names::page_of_account;
use serde_json::{Value, json};

impl SlackRequest<'_> {
    /// The last user of the previous page.
    pub fn user_before(&self) -> Result<Option<UserName>, SlackError> {
        let Some(cursor) = self.parameters.text("cursor") else { return Ok(None) };
        slack::user_of(cursor).map(Some).ok_or_else(SlackError::invalid_cursor)
    }

    /// If the caller is a bot, the users include their email addresses.
    async fn users_json(&self, profiles: &[Profile]) -> Result<Vec<Value>, SlackError> {
        let mut known = std::collections::BTreeMap::new();
        if self.is_bot().await? {
            let users = profiles.iter().map(|profile| profile.account.user.clone()).collect();
            known = self.view(Referred { users, ..Referred::default() }).await?.known.users;
        }
        Ok(profiles.iter().map(|one| user(&one.account.user, known.get(&one.account.user).or(Some(one)))).collect())
    }

    /// Without a limit, the page has as many users as fit.
    pub async fn users(&self) -> Answer {
        let limit = self.parameters.limit_or(u32::MAX)?;
        let mut after = self.user_before()?;
        let mut members = Vec::new();
        let mut claim = self.budget.claim(0);
        loop {
            let page = self.read(ReadAccounts { limit: limit.min(PAGE_MAX), after }).await?;
            let more = self.users_json(&page.profiles).await?;
            let bytes: usize = more.iter().map(json_guard::bytes_of).sum();
            claim.try_set(claim.bytes() + bytes)?;
            members.extend(more);
            after = if page.has_more { page.profiles.last().map(|last| last.account.user.clone()) } else { None };
            if after.is_none() || limit <= PAGE_MAX || claim.bytes() + bytes > PAGE_BYTES_MAX {
                return Ok(paged(
                    Value::from_iter([("members", members)]),
                    after.map(|last| slack::user_id(last.as_str())),
                ));
            }
        }
    }

    pub(super) async fn account(&self, name: &UserName) -> Result<Option<Profile>, SlackError> {
        let page = self.read(page_of_account(name)).await?;
        Ok(page.profiles.into_iter().find(|profile| profile.account.user == *name))
    }

    async fn user_with_id(&self, id: &str) -> Answer {
        let unknown = || SlackError::because("user_not_found", "there is no user with this id");
        let name = slack::user_of(id).ok_or_else(unknown)?;
        let account = self.account(&name).await?;
        if account.is_none() && self.api.service.refresh_has_accounts().await {
            return Err(unknown());
        }
        Ok(self.users_json(account.as_slice()).await?.pop().unwrap_or_else(|| user(&name, None)))
    }

    pub async fn user(&self) -> Answer {
        Ok(json!({ "user": self.user_with_id(self.parameters.needed("user")?).await? }))
    }

    pub async fn profile(&self) -> Answer {
        let own = slack::user_id(self.me.as_str());
        Ok(json!({ "profile": self.user_with_id(self.parameters.text("user").unwrap_or(&own)).await?["profile"] }))
    }

    pub async fn user_by_email(&self) -> Answer {
        let has_accounts = self.read_own(ReadAccess).await?.has_accounts;
        let wanted = self.parameters.needed("email")?.trim();
        let view = self.view(Referred { address: EmailAddress::new(wanted).ok(), ..Referred::default() }).await?;
        if !(has_accounts && view.is_exact) {
            return Err(SlackError::because(
                "not_allowed_token_type",
                "only bots in a cluster with accounts see email addresses; use a bot's token",
            ));
        }
        let has_it =
            |one: &&Profile| one.attributes.email.as_ref().is_some_and(|own| own.as_str().eq_ignore_ascii_case(wanted));
        let found = view.known.users.values().find(has_it).filter(|found| !found.account.is_disabled);
        let found = found.ok_or_else(|| {
            SlackError::because("users_not_found", "no active account has confirmed this email address")
        })?;
        Ok(json!({ "user": user(&found.account.user, Some(found)) }))
    }

    /// Any account can have a bot's id, because `auth.test` and webhooks give it one.
    pub async fn bot(&self) -> Answer {
        let unknown = || SlackError::because("bot_not_found", "there is no bot with this id");
        let name =
            lockstep_text::ids::name('B', self.parameters.needed("bot")?).and_then(|name| UserName::new(&name).ok());
        let account = self.account(&name.ok_or_else(unknown)?).await?;
        Ok(json!({ "bot": bot(&account.ok_or_else(unknown)?) }))
    }
}
