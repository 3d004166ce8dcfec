//! The tools that find messages, conversations and people.

use super::messages::{Brief, Form};
use super::reading::Listed;
use super::{Outcome, Refused, Session, Tool, limit};
use data_encoding::BASE64URL_NOPAD as BASE64;
use jiff::tz::TimeZone;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AccountKind, ChannelAttributes, ChannelName, Details, FindChannels, FindMessages, FindUsers, FoundChannel, Hits,
    Invalid, ListedConversation, Matches, Period, Profile, ReadJoined, ReadMostActive, Refusal, UserFilter, Window,
    activity_order, fold,
};
use lockstep_gateway::actions::search::terms_of;
use lockstep_gateway::endpoint::parameters::Value as _;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::json::Id;
use lockstep_parse::names;
use lockstep_parse::search_terms::Matching;
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::ToSchema;

fn wrong_cursor() -> Invalid {
    Invalid::new("cursor", "must be the `next_cursor` of the previous page; leave it out for the first one")
}

fn window(cursor: Option<&str>, asked: Option<u32>) -> Result<Window, Invalid> {
    let skip = cursor.filter(|text| !text.is_empty()).map_or(Ok(0), str::parse).map_err(|_| wrong_cursor())?;
    Ok(Window { skip, limit: limit(asked) })
}

fn next_cursor(Window { skip, limit }: Window, total: usize) -> Option<String> {
    let next = skip as usize + limit as usize;
    (next < total).then(|| next.to_string())
}

/// Leaves out the fields that say nothing.
pub fn compact(mut object: Value) -> Value {
    let is_empty = |value: &Value| value.is_null() || *value == false || *value == 0 || *value == json!([]);
    object.as_object_mut().into_iter().for_each(|fields| fields.retain(|_, value| !is_empty(value)));
    object
}

/// Finds messages by their words, the newest first. All words must occur, and each matches the beginning of a word.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SearchMessages {
    /// Words. It also takes `"a phrase"`, `-word`, `from:ada`, `in:general`, `has:file`, `before:2026-03-01`,
    /// `after:` and `on:`. It has no OR and no AND. `from:` takes a handle.
    query: String,
    /// The time zone of the days in the query, such as `Europe/Berlin`. The default is UTC.
    time_zone: Option<String>,
    /// The most hits, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

impl Tool for SearchMessages {
    const NAME: &str = "search_messages";
    const TITLE: &str = "Search messages";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let context = &session.context;
        let zone = self.time_zone.as_deref().map_or(Ok(TimeZone::UTC), |name| TimeZone::parse("time_zone", name))?;
        let (terms, period) = terms_of(context, &self.query, &zone, Matching::Prefix).await?;
        let decode = |text: &str| postcard::from_bytes(&BASE64.decode(text.as_bytes()).ok()?).ok();
        let cursor = self.cursor.as_deref().filter(|text| !text.is_empty());
        let resume = cursor.map(|text| decode(text).ok_or_else(wrong_cursor)).transpose()?.unwrap_or_default();
        let read = FindMessages { terms, period, ids: Period::default(), limit: limit(self.limit), resume };
        let Hits { page, next } = context.read(read).await?;
        let next_cursor = next.and_then(|resume| postcard::to_vec(&resume).ok()).map(|bytes| BASE64.encode(&bytes));
        let messages = Brief::all(&context.api.url, &page, Form::Hit);
        Ok(Outcome { words: names::status(&self.query), ..Listed { messages, next_cursor }.outcome() })
    }
}

/// Lists the conversations that you may read: first the person's own, with those that are unread at the top, and then
/// other public channels. Other tools take the `channel` of an entry.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ListConversations {
    /// Only conversations whose name or members have this text.
    query: Option<String>,
    /// The most conversations, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

fn conversation(key: &ChannelName, details: &Details, attributes: &ChannelAttributes) -> Value {
    let kind = match (key.is_direct(), key.is_private(attributes)) {
        (true, _) => "direct",
        (false, true) => "private",
        (false, false) => "public",
    };
    json!({
        "channel": attributes.name.as_ref().unwrap_or(key), "kind": kind, "title": details.title, "topic": details.topic,
        "archived": details.is_archived,
    })
}

fn own(ListedConversation { conversation: one, attributes }: &ListedConversation) -> Value {
    let mut json = conversation(&one.channel.name, &one.details, attributes);
    json["members"] = json!(one.members);
    json["joined"] = json!(true);
    json["unread"] = json!(one.newest > one.read);
    json["mentions"] = json!(one.mentions);
    json["last_read_id"] = json!(one.read.map(Id));
    compact(json)
}

fn has_words(ListedConversation { conversation: one, attributes }: &ListedConversation, words: &str) -> bool {
    let name = attributes.name.as_ref().unwrap_or(&one.channel.name);
    let names =
        one.members.iter().map(|member| member.as_str()).chain(one.details.title.as_ref().map(|title| title.as_str()));
    names.chain((!name.is_generated()).then_some(name.as_str())).any(|name| fold(name).contains(words))
}

impl Tool for ListConversations {
    const NAME: &str = "list_conversations";
    const TITLE: &str = "List conversations";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let context = &session.context;
        let asked = window(self.cursor.as_deref(), self.limit)?;
        let words = self.query.as_deref().and_then(|query| names::status(query.trim_start_matches(['#', '@'])));
        let folded = fold(words.as_ref().map_or("", |words| words.as_str()));
        // One more conversation tells that the page ends among the joined ones.
        let first = ReadMostActive { user: context.me()?, count: asked.skip as usize + asked.limit as usize + 1 };
        let first = if words.is_none() { context.read_if_known(first).await? } else { None };
        let mut joined = match first {
            Some(first) => first,
            None => context.read_own(ReadJoined { user: context.me()? }).await?,
        };
        if words.is_some() {
            let window = Window { skip: 0, limit: 100 };
            let find = FindUsers { words: words.clone(), names: None, filter: UserFilter::All, channel: None, window };
            let named = context.read(find).await?.found;
            let is_named = |member| named.iter().any(|one| one.profile.account.user == member);
            joined.retain(|one| has_words(one, &folded) || one.conversation.members.iter().cloned().any(is_named));
        }
        joined.sort_by_key(|ListedConversation { conversation: one, .. }| activity_order(one.newest, one.read));
        let mut listed = Vec::from_iter(joined.iter().skip(asked.skip as usize).take(asked.limit as usize).map(own));
        // The public channels follow as a second list. It has the joined ones again, so its pages can be short.
        let count = |length: usize| u32::try_from(length).unwrap_or(u32::MAX);
        let window =
            Window { skip: asked.skip.saturating_sub(count(joined.len())), limit: asked.limit - count(listed.len()) };
        let find = FindChannels { words, names: None, is_archived: None, user: context.me()?, window };
        let Matches { found, total } = context.read(find).await?;
        let is_listed = |key: &ChannelName| joined.iter().any(|own| own.conversation.channel.name == *key);
        for FoundChannel { described: one, .. } in
            found.into_iter().filter(|one| !is_listed(&one.described.channel.name))
        {
            listed.push(compact(conversation(&one.channel.name, &one.details.unwrap_or_default(), &one.attributes)));
        }
        let mut result =
            compact(json!({ "you": context.me()?, "next_cursor": next_cursor(asked, joined.len() + total as usize) }));
        result["conversations"] = json!(listed);
        Ok(Outcome { count: listed.len(), ..Outcome::of(&result) })
    }
}

fn person(Profile { account, attributes }: &Profile) -> Value {
    let has_status = attributes.status_until.is_none_or(|until| until > now());
    let status = if has_status { attributes.status.as_ref() } else { None };
    compact(json!({
        "handle": account.user, "name": account.display_name, "title": attributes.title,
        "status": status, "time_zone": attributes.time_zone,
        "bot": attributes.kind == Some(AccountKind::Bot), "left": account.is_disabled,
    }))
}

/// Finds people by their names or handles. Write `@handle` in a message to mention one.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct FindPeople {
    /// Words of a name. Leave it out for everybody.
    query: Option<String>,
    /// The most people, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

impl Tool for FindPeople {
    const NAME: &str = "find_people";
    const TITLE: &str = "Find people";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let window = window(self.cursor.as_deref(), self.limit)?;
        let words = self.query.as_deref().and_then(|query| names::status(query.trim_start_matches('@')));
        let find = FindUsers { words: words.clone(), names: None, filter: UserFilter::Active, channel: None, window };
        let Matches { found, total } = session.context.read(find).await?;
        let mut result = compact(json!({ "next_cursor": next_cursor(window, total as usize) }));
        result["people"] = found.iter().map(|one| person(&one.profile)).collect();
        Ok(Outcome { count: found.len(), words, ..Outcome::of(&result) })
    }
}

/// Reads a person's name, title, status and time zone.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReadPerson {
    /// The `from` of a message, or a `handle`. Leave it out for the person for whom you act.
    handle: Option<String>,
}

impl Tool for ReadPerson {
    const NAME: &str = "read_person";
    const TITLE: &str = "Read a profile";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let named = self
            .handle
            .as_deref()
            .map(|handle| handle.trim().trim_start_matches('@'))
            .filter(|handle| !handle.is_empty());
        let user = match named {
            Some(name) => names::handle(name)?,
            None => session.context.me()?,
        };
        let window = Window { skip: 0, limit: 1 };
        let find =
            FindUsers { words: None, names: Some(vec![user.clone()]), filter: UserFilter::All, channel: None, window };
        let found = session.context.read(find).await?.found.pop();
        let found = found.ok_or_else(|| ServiceError::Operation(Refusal::UserNotFound(user.clone()).into()))?;
        Ok(Outcome { count: 1, words: names::status(user.as_str()), ..Outcome::of(&person(&found.profile)) })
    }
}
