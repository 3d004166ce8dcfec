//! `conversations.*`: channels and private conversations. `members.rs` has their members.

use super::history::paged;
use super::json::unname_direct;
use super::refused::SlackError;
use super::request::SlackRequest;
use super::request::channel;
use super::table::Answer;
use lockstep_chat::{
    AddMember, CHANNEL_BYTES_MAX, ChangeChannel, Channel, ChannelAttribute, ChannelAttributes, ChannelChange,
    ChannelName, CreateChannel, DIRECT_MEMBERS_MAX, DeleteChannel, DescribedChannel, FindChannels, JoinedFilter,
    LOOKUP_NAMES_MAX, Label, ListedConversation, MakePrivate, Opening, PAGE_MAX, Proof, Purpose, ReadChannel,
    ReadChannels, ReadJoinedPage, ReadMembers, SetChannelAttribute, Topic, UserName, Window, slack,
};
use lockstep_gateway::actions::conversations::open_operation;
use lockstep_parse::names;
use lockstep_parse::names::direct_name;
use lockstep_protocol::ids::Index;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Slack's conversation types, each with the JSON field that marks it.
const TYPES: [(&str, &str); 4] =
    [("public_channel", "is_channel"), ("private_channel", "is_group"), ("mpim", "is_mpim"), ("im", "is_im")];

fn check_name(name: &str) -> Result<(), SlackError> {
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    let code = if name.is_empty() {
        "invalid_name_required"
    } else if name.len() > CHANNEL_BYTES_MAX {
        "invalid_name_maxlength"
    } else if name.bytes().all(|byte| byte.is_ascii_punctuation()) {
        "invalid_name_punctuation"
    } else if !name.bytes().all(|byte| is_plain(byte) || b"_-".contains(&byte)) || !is_plain(name.as_bytes()[0]) {
        "invalid_name_specials"
    } else {
        return Ok(());
    };
    Err(SlackError::because(
        code,
        "a channel's name is 1 to 80 of a-z, 0-9, _ and -, and begins with a letter or digit",
    ))
}

pub fn users_of(list: &str) -> Result<Vec<UserName>, SlackError> {
    let user = |id: &str| slack::user_of(id).or_else(|| UserName::new(id.trim_start_matches('@')).ok());
    let users: Option<Vec<_>> = list.split(',').map(|id| user(id.trim())).collect();
    users.ok_or_else(|| SlackError::because("user_not_found", "users: must be ids of users, with commas between them"))
}

fn private_filter(types: &[&str]) -> Option<JoinedFilter> {
    match (types.contains(&"private_channel"), types.contains(&"im") || types.contains(&"mpim")) {
        (true, true) => Some(JoinedFilter::Private),
        (true, false) => Some(JoinedFilter::PrivateChannels),
        (false, true) => Some(JoinedFilter::Direct),
        (false, false) => None,
    }
}

pub fn is_archived(found: &DescribedChannel) -> bool {
    found.details.as_ref().is_some_and(|details| details.is_archived)
}

impl SlackRequest<'_> {
    pub async fn described(&self, channel: ChannelName) -> Result<DescribedChannel, SlackError> {
        self.read(ReadChannel { channel }).await
    }

    async fn members_of(&self, channel: &ChannelName, limit: u32) -> Result<Vec<UserName>, SlackError> {
        Ok(self.read(ReadMembers { channel: channel.clone(), limit, after: None }).await?.members)
    }

    pub async fn channel_json(&self, found: &DescribedChannel) -> Answer {
        let name = &found.channel.name;
        let members = if name.is_direct() { self.members_of(name, PAGE_MAX).await? } else { Vec::new() };
        let mut json = self.renderer().described(found, &members);
        if name.is_direct() && self.is_bot().await? {
            unname_direct(&mut json);
        }
        Ok(json)
    }

    pub async fn info(&self) -> Answer {
        let found = self.described(self.channel()?).await?;
        let mut json = self.channel_json(&found).await?;
        if self.parameters.is_true("include_num_members") {
            json["num_members"] = json!(self.count_members(&found).await?);
        }
        Ok(json!({ "channel": json }))
    }

    fn new_name(&self) -> Result<&str, SlackError> {
        let name = self.parameters.text("name").unwrap_or_default().trim().trim_start_matches('#');
        check_name(name).map(|()| name)
    }

    async fn require_free_title(&self, title: &str) -> Result<(), SlackError> {
        let is_free = self.titled(self.caller.proof, title).await?.is_empty();
        is_free
            .then_some(())
            .ok_or_else(|| SlackError::because("name_taken", "you are in a private channel of this name"))
    }

    pub async fn rename(&self) -> Answer {
        let name = self.new_name()?;
        let channel = self.changeable_channel().await?.channel.name;
        if channel.is_generated() {
            self.require_free_title(name).await?;
            self.write(ChangeChannel { channel, change: ChannelChange::Title(Some(Label::new(name)?)).into() }).await?;
        } else {
            let attribute = ChannelAttribute::Name(Some(names::channel(name)?)).into();
            self.write(SetChannelAttribute { channel, attribute }).await?;
        }
        self.info().await
    }

    pub async fn create(&self) -> Answer {
        let name = self.new_name()?;
        let written = if self.parameters.is_true("is_private") {
            self.require_free_title(name).await?;
            let opening = Opening { title: Some(Label::new(name)?), members: vec![self.me.clone()] };
            self.write(open_operation(opening)?).await?
        } else {
            self.write(CreateChannel { channel: names::channel(name)? }).await?
        };
        if !written.created {
            return Err(SlackError::because("name_taken", "there is a channel of this name"));
        }
        if self.is_bot().await? {
            self.write_with_key(None, AddMember { channel: written.channel.name.clone(), member: self.me.clone() })
                .await?;
        }
        let found = self.described(written.channel.name).await?;
        Ok(json!({ "channel": self.channel_json(&found).await? }))
    }

    /// The direct conversation of the caller and these users.
    pub async fn open_with(&self, mut members: Vec<UserName>) -> Result<Channel, SlackError> {
        members.push(self.me.clone());
        Ok(self.write_with_key(None, open_operation(Opening { title: None, members })?).await?.channel)
    }

    pub async fn open(&self) -> Answer {
        if self.parameters.text("channel").is_some() {
            return self.info().await;
        }
        if self.parameters.text("users").is_none() && self.is_bot().await? {
            return Err(SlackError::because("users_list_not_supplied", "send `users` or `channel`"));
        }
        let mut users = users_of(self.parameters.needed("users")?)?;
        if users.len() >= DIRECT_MEMBERS_MAX {
            return Err(SlackError::because(
                "too_many_users",
                format!("at most {DIRECT_MEMBERS_MAX} users, with yourself"),
            ));
        }
        let channel = if self.parameters.is_true("prevent_creation") {
            users.push(self.me.clone());
            users.sort_unstable();
            users.dedup();
            self.described(direct_name(&users)).await?.channel
        } else {
            self.open_with(users).await?
        };
        let opened = DescribedChannel { channel, details: None, attributes: ChannelAttributes::default() };
        Ok(json!({ "channel": self.channel_json(&opened).await? }))
    }

    pub async fn archive(&self, on: bool) -> Answer {
        let found = self.described(self.channel()?).await?;
        if is_archived(&found) == on {
            return Err(SlackError::new(if on { "already_archived" } else { "not_archived" }));
        }
        self.write(ChangeChannel { channel: found.channel.name, change: ChannelChange::Archived(on).into() }).await?;
        Ok(json!({}))
    }

    pub async fn set_topic(&self) -> Answer {
        let mut line = self.parameters.text("topic").map(str::to_owned);
        if self.is_bot().await? {
            line = line.map(|text| text.replace(char::is_control, " "));
        }
        let topic = names::line("topic", line.as_deref(), Topic::new)
            .map_err(|_| SlackError::because("too_long", "a topic has at most 250 characters, and no line breaks"))?;
        self.write(ChangeChannel { channel: self.channel()?, change: ChannelChange::Topic(topic).into() }).await?;
        self.info().await
    }

    pub async fn set_purpose(&self) -> Answer {
        let line = self.parameters.text("purpose").map(|text| text.replace(char::is_control, " "));
        let purpose = names::line("purpose", line.as_deref(), Purpose::new);
        let purpose = purpose.map_err(|error| SlackError::from(error).replace_code("invalid_arguments", "too_long"))?;
        self.write(SetChannelAttribute {
            channel: self.channel()?,
            attribute: ChannelAttribute::Purpose(purpose).into(),
        })
        .await?;
        self.info().await
    }

    pub async fn convert_to_private(&self) -> Answer {
        self.write(MakePrivate { channel: channel(self.parameters.needed("channel_id")?)? }).await.map(|_| json!({}))
    }

    pub async fn delete_channel(&self) -> Answer {
        self.write(DeleteChannel { channel: channel(self.parameters.needed("channel_id")?)? }).await.map(|_| json!({}))
    }

    /// Lists the conversations with generated keys, and then the channels that began as public ones. A cursor is the last id of the previous
    /// page. `only` has the keys that may be listed.
    pub async fn channels(&self, only: Option<BTreeSet<ChannelName>>) -> Answer {
        let types = self.parameters.text("types").unwrap_or(TYPES[0].0);
        let types: Vec<_> = types.split(',').map(str::trim).collect();
        if !types.iter().all(|wanted| TYPES.iter().any(|(name, _)| name == wanted)) {
            return Err(SlackError::because("invalid_types", "types: public_channel, private_channel, mpim and im"));
        }
        let leaves_archived_out = self.parameters.is_true("exclude_archived");
        let ids = only.as_ref().map(|keys| BTreeSet::from_iter(keys.iter().map(slack::channel_id)));
        let is_wanted = |json: &Value| {
            let is_of_type = TYPES.iter().any(|(name, field)| types.contains(name) && json[field] == true);
            let is_listed = ids.as_ref().is_none_or(|ids| ids.contains(json["id"].as_str().unwrap_or_default()));
            is_of_type && is_listed && !(leaves_archived_out && json["is_archived"] == true)
        };
        let cursor = self.parameters.text("cursor");
        let after = cursor.map(|id| slack::channel_of(id).ok_or_else(SlackError::invalid_cursor)).transpose()?;
        let limit = self.parameters.limit()? as usize;
        let mut all = Vec::new();
        let size = (self.parameters.limit()? + 1).clamp(100, PAGE_MAX);
        let starts_in_private = after.as_ref().is_none_or(ChannelName::is_generated);
        let filter = if starts_in_private { private_filter(&types) } else { None };
        let page = |filter| ReadJoinedPage { user: self.me.clone(), filter, after: after.clone(), limit: size };
        let mut next = filter.map(page);
        while all.len() <= limit
            && let Some(page) = next.take()
        {
            let (channels, last) = self.private_channels(&page).await?;
            all.extend(channels.into_iter().filter(&is_wanted));
            next = last.map(|last| ReadJoinedPage { after: Some(last), ..page });
        }
        if all.len() <= limit {
            let after = after.filter(|after| !after.is_generated());
            all.extend(self.with_chosen_keys(&types, only.as_ref(), after, is_wanted).await?);
        }
        let has_more = all.len() > limit;
        all.truncate(limit);
        if types.contains(&"im") && self.is_bot().await? {
            all.iter_mut().for_each(unname_direct);
        }
        let last = if has_more { all.last() } else { None };
        let cursor = last.and_then(|last| last["id"].as_str().map(str::to_owned));
        Ok(paged(json!({ "channels": all }), cursor))
    }

    /// The public channels and those that were made private, by key. There are more than the request's limit if more exist.
    async fn with_chosen_keys(
        &self,
        types: &[&str],
        only: Option<&BTreeSet<ChannelName>>,
        after: Option<ChannelName>,
        is_wanted: impl Fn(&Value) -> bool,
    ) -> Result<Vec<Value>, SlackError> {
        let mut made_private = BTreeSet::new();
        if types.contains(&"private_channel") && self.caller.proof != Proof::Claimed {
            made_private.extend(self.api.service.read_restrictions(Index::default()).await?.made_private().cloned());
        }
        let public = types.contains(&"public_channel").then_some(only);
        let private = (!made_private.is_empty()).then_some(Some(&made_private));

        let limit = self.parameters.limit()?;
        let size = (limit + 1).clamp(100, PAGE_MAX);
        let mut by_key = BTreeMap::new();
        for keys in public.into_iter().chain(private) {
            let (mut count, mut next) = (0, Some(after.clone()));
            while count <= limit
                && let Some(after) = next.take()
            {
                let (channels, last) = match keys {
                    Some(keys) => self.named_channels(keys, after, size).await?,
                    None => self.public_channels(after, size).await?,
                };
                for json in channels.into_iter().filter(&is_wanted) {
                    by_key.insert(json["id"].as_str().and_then(slack::channel_of), json);
                    count += 1;
                }
                next = last.map(Some);
            }
        }
        Ok(by_key.into_values().collect())
    }

    /// A page of the caller's private conversations, and the last one if there may be more.
    async fn private_channels(&self, page: &ReadJoinedPage) -> Result<(Vec<Value>, Option<ChannelName>), SlackError> {
        let all = self.api.service.read(self.caller.asks_as(&self.me, page.clone())).await?;
        let last = all.get(page.limit as usize).map(|last| last.conversation.channel.name.clone());
        let json = |ListedConversation { conversation: one, attributes }: &ListedConversation| {
            self.renderer().channel(&one.channel, &one.details, attributes, &one.members)
        };
        Ok((all.iter().map(json).collect(), last))
    }

    /// Like `public_channels`, for those among `keys` that the caller sees.
    async fn named_channels(
        &self,
        keys: &BTreeSet<ChannelName>,
        after: Option<ChannelName>,
        limit: u32,
    ) -> Result<(Vec<Value>, Option<ChannelName>), SlackError> {
        let mut rest = keys.iter().filter(|key| !key.is_generated() && Some(*key) > after.as_ref()).cloned();
        let names = Vec::from_iter(rest.by_ref().take(LOOKUP_NAMES_MAX.min(limit as usize)));
        let last = rest.next().and(names.last().cloned());

        let window = Window { skip: 0, limit };
        let read = FindChannels { words: None, names: Some(names), is_archived: None, user: self.me.clone(), window };
        let mut found = self.read(read).await?.found;
        found.sort_unstable_by(|one, other| one.described.channel.name.cmp(&other.described.channel.name));
        Ok((found.iter().map(|one| self.renderer().described(&one.described, &[])).collect(), last))
    }

    /// A page of public channels, and the last one if there are more.
    async fn public_channels(
        &self,
        after: Option<ChannelName>,
        limit: u32,
    ) -> Result<(Vec<Value>, Option<ChannelName>), SlackError> {
        let page = self.read(ReadChannels { limit, after }).await?;
        let json = |one| self.renderer().described(one, &[]);
        let last = if page.has_more { page.channels.last().map(|last| last.channel.name.clone()) } else { None };
        Ok((page.channels.iter().filter(|one| !one.channel.name.is_generated()).map(json).collect(), last))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_of_a_new_channel_is_refused_with_slacks_codes() {
        for (name, code) in [
            ("", "invalid_name_required"),
            ("Ops", "invalid_name_specials"),
            ("a b", "invalid_name_specials"),
            ("_ops", "invalid_name_specials"),
            ("-_-", "invalid_name_punctuation"),
        ] {
            assert_eq!(check_name(name).expect_err("refused").code, code, "{name}");
        }
        assert_eq!(check_name(&"x".repeat(81)).expect_err("refused").code, "invalid_name_maxlength");
        assert_eq!(check_name("ops-2_x"), Ok(()));
    }
}
