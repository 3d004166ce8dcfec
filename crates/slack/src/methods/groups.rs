//! `usergroups.*`: groups of people. Only an admin's token changes them.

use super::SECOND_US;
use super::conversations::users_of;
use super::refused::SlackError;
use super::request::{self, SlackRequest};
use super::table::Answer;
use futures_util::future::try_join_all;
use lockstep_chat::slack::{self, TEAM};
use lockstep_chat::{
    AddGroup, Group, GroupChange, GroupOrigin, Label, NewGroup, PeopleRefusal, ReadGroups, Source, UserName,
};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::limits::table::PAGES_MAX;
use lockstep_gateway::provisioning::new_group;
use lockstep_gateway::service::groups::GroupEditor;
use lockstep_parse::names;
use lockstep_parse::names::group_handle;
use serde_json::{Value, json};
use std::collections::BTreeSet;

fn ids(users: &[UserName]) -> Value {
    users.iter().map(|user| slack::user_id(user.as_str())).collect()
}

fn group_json(group: &Group) -> Value {
    let created_s = group.created_at.0 / SECOND_US;
    json!({
        "id": slack::group_id(&group.key), "team_id": TEAM, "is_usergroup": true,
        "name": group.title.as_ref().map_or(group.handle.as_str(), Label::as_str), "description": "",
        "handle": group.handle.as_str(), "is_external": group.origin.source != Source::Admin,
        "date_create": created_s, "date_update": created_s, "date_delete": 0, "auto_type": null,
        "prefs": { "channels": Vec::from_iter(group.channels.iter().map(slack::channel_id)), "groups": [] },
        "user_count": group.member_count,
    })
}

impl SlackRequest<'_> {
    fn editor(&self, group: &UserName) -> GroupEditor<'_> {
        let caller = self.query_caller();
        GroupEditor { service: &self.api.service, caller, source: Source::Admin, group: group.clone() }
    }

    async fn find_group(&self, key: UserName) -> Result<Group, SlackError> {
        let found = self.read_own(ReadGroups::Named(key.clone())).await?.pop();
        Ok(found.ok_or_else(|| ApiError::from(PeopleRefusal::GroupNotFound(key)))?.group)
    }

    async fn named_group(&self) -> Result<Group, SlackError> {
        let key = slack::group_of(self.parameters.needed("usergroup")?);
        self.find_group(key.ok_or_else(|| SlackError::because("no_such_subteam", "no group has this id"))?).await
    }

    pub async fn groups(&self) -> Answer {
        let all = match self.read_own(ReadGroups::All).await {
            Err(refused) if refused.code == "missing_scope" => Vec::new(),
            all => all?,
        };
        let mut claim = self.budget.claim(0);
        let mut groups = Vec::new();
        // Reads that run together share their round trip.
        for some in all.chunks(PAGES_MAX) {
            let members: usize = some.iter().map(|found| found.group.member_count as usize).sum();
            let with_users = self.parameters.is_true("include_users");
            if with_users {
                claim.try_set(claim.bytes() + members * 2 * size_of::<Value>())?;
            }
            groups.extend(try_join_all(some.iter().map(|found| self.listed_group(&found.group, with_users))).await?);
        }
        Ok(json!({ "usergroups": groups }))
    }

    async fn listed_group(&self, group: &Group, with_users: bool) -> Answer {
        let mut json = group_json(group);
        if with_users {
            json["users"] = ids(&self.editor(&group.key).members().await?);
        }
        Ok(json)
    }

    pub async fn group_members(&self) -> Answer {
        Ok(json!({ "users": ids(&self.editor(&self.named_group().await?.key).members().await?) }))
    }

    fn title(&self) -> Result<Option<Label>, SlackError> {
        Ok(names::line("name", self.parameters.text("name"), Label::new)?)
    }

    fn default_channels(&self) -> Result<Option<GroupChange>, SlackError> {
        let names =
            self.parameters.text("channels").unwrap_or_default().split(',').filter(|name| !name.trim().is_empty());
        let channels = names.map(request::channel).collect::<Result<_, _>>()?;
        Ok(self.parameters.0.contains_key("channels").then_some(GroupChange::Channels(channels)))
    }

    async fn change_group(&self, key: UserName, changes: impl IntoIterator<Item = Option<GroupChange>>) -> Answer {
        for change in changes.into_iter().flatten() {
            self.editor(&key).change(change).await?;
        }
        Ok(json!({ "usergroup": group_json(&self.find_group(key).await?) }))
    }

    pub async fn create_group(&self) -> Answer {
        let guessed = new_group(Source::Admin, String::new(), self.parameters.needed("name")?).handle;
        let handle = self.parameters.text("handle").map_or(Ok(guessed), group_handle)?;
        let channels = self.default_channels()?;
        let group = NewGroup { handle: handle.clone(), title: self.title()?, origin: GroupOrigin::admin() };
        self.write(AddGroup { group: group.into() }).await?;
        self.change_group(handle, [channels]).await
    }

    pub async fn update_group(&self) -> Answer {
        let handle = self.parameters.text("handle").map(group_handle).transpose()?.map(GroupChange::Handle);
        let title = self.title()?.map(|title| GroupChange::Describe(Some(title), String::new()));
        self.change_group(self.named_group().await?.key, [handle, title, self.default_channels()?]).await
    }

    /// Lockstep keeps no disabled group, so this removes it.
    pub async fn remove_group(&self) -> Answer {
        let group = self.named_group().await?;
        self.editor(&group.key).change(GroupChange::Remove).await?;
        let mut json = group_json(&group);
        json["date_delete"] = json!(lockstep_actors::wall_clock::now().0 / SECOND_US);
        Ok(json!({ "usergroup": json }))
    }

    pub async fn set_group_members(&self) -> Answer {
        let key = self.named_group().await?.key;
        let wanted = BTreeSet::from_iter(users_of(self.parameters.needed("users")?)?);
        let editor = self.editor(&key);
        editor.set_members(&editor.members().await?, &wanted).await?;
        let mut answer = self.change_group(key, []).await?;
        answer["usergroup"]["users"] = ids(&editor.members().await?);
        Ok(answer)
    }
}
