//! `users.*`: accounts. In an open cluster every name is a user, and needs no account.

use super::history::paged;
use super::json::user;
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_api::parse::names::page_of_account;
use lockstep_protocol::operation::{Profile, ReadAccounts, UserName, slack};
use serde_json::json;

impl SlackRequest<'_> {
    /// The last user of the previous page.
    pub fn user_before(&self) -> Result<Option<UserName>, SlackError> {
        let Some(cursor) = self.parameters.text("cursor") else { return Ok(None) };
        let wrong = || SlackError::because("invalid_cursor", "use `next_cursor` of the previous page");
        slack::user_of(cursor).map(Some).ok_or_else(wrong)
    }

    pub async fn users(&self) -> Answer {
        let query = ReadAccounts { limit: self.parameters.limit()?, after: self.user_before()? };
        let page = self.read(query).await?;
        let members: Vec<_> = page.profiles.iter().map(|profile| user(&profile.account.user, Some(profile))).collect();
        let next =
            page.profiles.last().filter(|_| page.has_more).map(|last| slack::user_id(last.account.user.as_str()));
        Ok(paged(json!({ "members": members }), next))
    }

    async fn account(&self, name: &UserName) -> Result<Option<Profile>, SlackError> {
        let page = self.read(page_of_account(name)).await?;
        Ok(page.profiles.into_iter().find(|profile| profile.account.user == *name))
    }

    pub async fn user(&self) -> Answer {
        let unknown = || SlackError::because("user_not_found", "there is no user with this id");
        let name = slack::user_of(self.parameters.needed("user")?).ok_or_else(unknown)?;
        let account = self.account(&name).await?;
        if account.is_none() && self.api.service.refresh_is_closed().await {
            return Err(unknown());
        }
        Ok(json!({ "user": user(&name, account.as_ref()) }))
    }
}
