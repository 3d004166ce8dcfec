//! The members of conversations.
//!
//! Every user can read and post in public channels. A bot sees who has joined one. Other callers see every user as a
//! member.

use super::conversations::{is_archived, users_of};
use super::history::paged;
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use lockstep_chat::{
    AddMember, By, ChannelName, DescribedChannel, FindChannels, FindUsers, FoundUser, LOOKUP_NAMES_MAX, PAGE_MAX,
    ReadAccess, ReadAccounts, ReadMembers, ReadMemberships, RemoveMember, UserFilter, UserName, Window, slack,
};
use serde_json::json;

impl SlackRequest<'_> {
    /// The requested channel, if its members and its name can change.
    pub async fn changeable_channel(&self) -> Result<DescribedChannel, SlackError> {
        match self.described(self.channel()?).await? {
            found if is_archived(&found) => Err(SlackError::new("is_archived")),
            found if found.channel.name.is_direct() => Err(SlackError::new("method_not_supported_for_channel_type")),
            found => Ok(found),
        }
    }

    async fn look_up(&self, channel: &ChannelName, names: Vec<UserName>) -> Result<Vec<FoundUser>, SlackError> {
        let channel = Some(channel.clone());
        let window = Window { skip: 0, limit: PAGE_MAX };
        Ok(self
            .read(FindUsers { words: None, names: Some(names), filter: UserFilter::All, channel, window })
            .await?
            .found)
    }

    /// None for a user without an account.
    async fn is_member(&self, channel: &ChannelName, user: &UserName) -> Result<Option<bool>, SlackError> {
        Ok(self.look_up(channel, vec![user.clone()]).await?.pop().map(|found| found.is_member))
    }

    async fn add(&self, channel: &ChannelName, member: &UserName) -> Result<(), SlackError> {
        self.write_with_key(None, AddMember { channel: channel.clone(), member: member.clone() }).await.map(drop)
    }

    pub async fn join(&self) -> Answer {
        let found = self.described(self.channel()?).await?;
        if is_archived(&found) {
            return Err(SlackError::new("is_archived"));
        }
        let channel = &found.channel.name;
        let mut json = json!({ "channel": self.channel_json(&found).await? });
        if self.is_bot().await? && self.is_member(channel, &self.me).await? == Some(false) {
            self.add(channel, &self.me).await?;
        } else {
            json["warning"] = json!("already_in_channel");
            json["response_metadata"] = json!({ "warnings": [json["warning"]] });
        }
        Ok(json)
    }

    /// Without `force`, one invalid user fails the whole request. Users who are members already are skipped.
    pub async fn invite(&self) -> Answer {
        let list = self.parameters.text("users").ok_or_else(|| SlackError::because("no_user", "send `users`"))?;
        if list.split(',').count() > LOOKUP_NAMES_MAX {
            return Err(SlackError::because(
                "too_many_users",
                format!("invite at most {LOOKUP_NAMES_MAX} users at once"),
            ));
        }
        let channel = self.changeable_channel().await?.channel.name;
        let named = Vec::from_iter(list.split(',').map(|id| (id, users_of(id).ok().and_then(|mut one| one.pop()))));
        let known = self.look_up(&channel, named.iter().filter_map(|(_, user)| user.clone()).collect()).await?;
        let mut new = Vec::new();
        let mut wrong = None;
        for (id, user) in named {
            match known
                .iter()
                .map(|one| (&one.profile.account, one.is_member))
                .find(|(account, _)| Some(&account.user) == user.as_ref())
            {
                Some((account, _)) if account.user == self.me => wrong = Some(SlackError::new("cant_invite_self")),
                Some((account, is_member)) if !account.is_disabled => new.extend((!is_member).then_some(&account.user)),
                _ => wrong = Some(SlackError::because("user_not_found", format!("no active user has the id {id}"))),
            }
        }
        if new.is_empty() || (wrong.is_some() && !self.parameters.is_true("force")) {
            return Err(wrong.unwrap_or_else(|| SlackError::new("already_in_channel")));
        }
        // The caller is added first, because only members may add others. Its `is_member` was true without a join.
        for member in std::iter::once(&self.me).chain(new) {
            self.add(&channel, member).await?;
        }
        self.info().await
    }

    pub async fn kick(&self) -> Answer {
        let channel = self.changeable_channel().await?.channel.name;
        let member = self.named_user()?;
        match self.is_member(&channel, &member).await? {
            _ if member == self.me => Err(SlackError::new("cant_kick_self")),
            None => Err(SlackError::new("user_not_found")),
            Some(false) => Err(SlackError::new("not_in_channel")),
            Some(true) => self.write(RemoveMember { channel, member }).await.map(|_| json!({})),
        }
    }

    pub async fn leave(&self) -> Answer {
        let channel = self.changeable_channel().await?.channel.name;
        if self.is_member(&channel, &self.me).await? == Some(false) {
            return Ok(json!({ "not_in_channel": true }));
        }
        self.write(RemoveMember { channel, member: self.me.clone() }).await.map(|_| json!({}))
    }

    pub(crate) fn named_user(&self) -> Result<UserName, SlackError> {
        slack::user_of(self.parameters.needed("user")?)
            .ok_or_else(|| SlackError::because("user_not_found", "user: must be the id of a user"))
    }

    /// The conversations that a user has joined, among those that the caller sees.
    pub async fn conversations_of_user(&self) -> Answer {
        let user = if self.parameters.text("user").is_some() { self.named_user()? } else { self.me.clone() };
        if user == self.me && !self.is_bot().await? {
            return self.channels(None).await;
        }
        let unknown = || SlackError::because("user_not_found", "no active user has this id");
        if self.read_own(ReadAccess).await?.is_guest() && self.account(&user).await?.is_none() {
            return Err(unknown());
        }
        let read = By::trusted(&user, ReadMemberships { user: user.clone() });
        let joined = self.api.service.read(read).await.map_err(|failure| match failure.is_unauthenticated() {
            true => unknown(),
            false => failure.into(),
        })?;
        self.channels(Some(joined.into_iter().collect())).await
    }

    /// Members, and the cursor of the next page.
    async fn page_of_members(
        &self,
        DescribedChannel { channel, attributes, .. }: &DescribedChannel,
        (limit, after): (u32, Option<UserName>),
    ) -> Result<(Vec<UserName>, Option<UserName>), SlackError> {
        if channel.name.is_private(attributes) || self.is_bot().await? {
            let page = self.read(ReadMembers { channel: channel.name.clone(), limit, after }).await?;
            let last = if page.has_more { page.members.last().cloned() } else { None };
            return Ok((page.members, last));
        }
        let page = self.read(ReadAccounts { limit, after: after.clone() }).await?;
        let mut last = if page.has_more { page.profiles.last().map(|last| last.account.user.clone()) } else { None };
        let active = page.profiles.into_iter().map(|profile| profile.account).filter(|account| !account.is_disabled);
        let mut members = Vec::from_iter(active.map(|account| account.user));
        // In a cluster without accounts, the caller may have no account.
        if after.is_none_or(|after| after < self.me)
            && last.as_ref().is_none_or(|last| self.me <= *last)
            && let Err(index) = members.binary_search(&self.me)
        {
            members.insert(index, self.me.clone());
        }
        if members.len() > limit as usize {
            members.pop();
            last = members.last().cloned();
        }
        Ok((members, last))
    }

    pub async fn count_members(&self, described: &DescribedChannel) -> Result<usize, SlackError> {
        let channel = &described.channel.name;
        if channel.is_private(&described.attributes) || self.is_bot().await? {
            let (names, window) = (Some(vec![channel.clone()]), Window { skip: 0, limit: 1 });
            let read = FindChannels { words: None, names, is_archived: None, user: self.me.clone(), window };
            return Ok(self.read(read).await?.found.pop().map_or(0, |found| found.member_count));
        }

        let window = Window { skip: 0, limit: 0 };
        let active = self
            .read(FindUsers { words: None, names: None, filter: UserFilter::Active, channel: None, window })
            .await?;
        // In a cluster without accounts, the caller may have no account.
        Ok(active.total as usize + usize::from(self.account(&self.me).await?.is_none()))
    }

    pub async fn members(&self) -> Answer {
        let channel = self.described(self.channel()?).await?;
        let page = (self.parameters.limit()?, self.user_before()?);
        let (members, last) = self.page_of_members(&channel, page).await?;
        let ids: Vec<_> = members.iter().map(|member| slack::user_id(member.as_str())).collect();
        Ok(paged(json!({ "members": ids }), last.map(|last| slack::user_id(last.as_str()))))
    }
}
