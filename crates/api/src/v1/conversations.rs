//! Lists the caller's conversations, and begins private ones.

use super::paging::CursorState;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    Channel, ChannelName, Closings, Conversation, Invalid, JoinedFilter, Label, ListedConversation, Opening, PAGE_MAX,
    Purpose, ReadClosings, ReadJoined, ReadJoinedPage, Topic, UserName,
};
use lockstep_gateway::actions::conversations::open_operation;
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::channels::retention_days;
use lockstep_gateway::json::{Id, Instant};
use lockstep_parse::names::{self};
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = ConversationHead)]
pub struct HeadJson<'a> {
    pub name: &'a str,
    pub created_at: Instant,
    pub created_by: &'a str,
    pub private: bool,
    pub direct: bool,
    pub title: Option<&'a str>,
}

impl<'a> HeadJson<'a> {
    fn of(Channel { name, created_at, created_by }: &'a Channel, title: Option<&'a str>, private: bool) -> Self {
        let direct = name.is_direct();
        Self {
            name: name.as_str(),
            created_at: Instant(*created_at),
            created_by: created_by.as_str(),
            private,
            direct,
            title,
        }
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[schema(as = Conversation)]
pub struct ConversationJson<'a> {
    #[serde(flatten)]
    pub head: HeadJson<'a>,
    /// The name to show, after a rename.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub current_name: Option<&'a str>,
    pub topic: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub purpose: Option<&'a str>,
    pub archived: bool,
    /// Only admins and apps post.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub read_only: bool,
    /// Present while the conversation has bookmarks. It changes with them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bookmarked_at: Option<Instant>,
    pub retention_days: Option<u64>,
    /// The members of a direct conversation.
    pub members: Vec<&'a str>,
    /// The newest message.
    pub newest: Option<Id>,
    /// The last message that the caller has read.
    pub read: Option<Id>,
    /// The number of later messages that mention the caller, up to 100. The first 50 users whom a message mentions
    /// count, if they may read it. Mentions that an edit added or removed, and those that the caller has read in their
    /// thread, are left out.
    pub mentions: u32,
    /// The caller has closed this direct conversation, and it has no newer message.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub closed: bool,
}

impl<'a> ConversationJson<'a> {
    pub(super) fn of(listed: &'a ListedConversation, closed: bool) -> Self {
        let Conversation { channel, details, members, newest, read, mentions } = &listed.conversation;
        Self {
            head: HeadJson::of(
                channel,
                details.title.as_ref().map(Label::as_str),
                channel.name.is_private(&listed.attributes),
            ),
            topic: details.topic.as_ref().map(Topic::as_str),
            purpose: listed.attributes.purpose.as_ref().map(Purpose::as_str),
            archived: details.is_archived,
            read_only: listed.attributes.read_only.is_some(),
            bookmarked_at: listed.attributes.bookmarked_at.map(Instant),
            retention_days: retention_days(details),
            members: members.iter().map(UserName::as_str).collect(),
            newest: newest.map(Id),
            read: read.map(Id),
            mentions: *mentions,
            current_name: listed.attributes.name.as_ref().map(ChannelName::as_str),
            closed,
        }
    }
}

parameters! {
    /// Lists the caller's conversations, with what is unread there.
    pub(super) struct ListOwn {
        /// The maximum number of conversations on the page. Without it and without a cursor, the response has all.
        limit: Option<Limit>,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

impl ListOwn {
    /// The conversations. If the caller wants pages, also whether another one follows.
    async fn read(
        self,
        context: &Context<'_>,
        user: &UserName,
    ) -> Result<(Vec<ListedConversation>, Option<bool>), ApiError> {
        let after = self.cursor.decode(|text| {
            if let CursorState::Joined { after } = CursorState::decode(text)? { Some(after) } else { None }
        })?;
        let Some(Limit(limit)) = self.limit.or(after.as_ref().map(|_| Limit(PAGE_MAX))) else {
            return Ok((context.read_own(ReadJoined { user: user.clone() }).await?, None));
        };
        let page = ReadJoinedPage { user: user.clone(), filter: JoinedFilter::All, after, limit };
        let (mut all, receipt) = context.api.service.fetch(context.caller.asks_as(user, page)).await?.with_receipt()?;
        context.keep(receipt);
        let has_more = all.len() > limit as usize;
        all.truncate(limit as usize);
        Ok((all, Some(has_more)))
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct OwnConversations<'a> {
    pub user: &'a str,
    pub conversations: Vec<ConversationJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
    /// Only with `limit` or `cursor`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub has_more: Option<bool>,
}

impl Endpoint for ListOwn {
    const SPEC: Spec = Spec::new("me", Method::GET, "/v1/me", Rights::Read);
    type Body = ();
    type Answer<'a> = OwnConversations<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let user = context.me()?;
        let (all, has_more) = self.read(context, &user).await?;
        let last = if has_more == Some(true) { all.last() } else { None };
        let next = last.and_then(|last| CursorState::Joined { after: last.conversation.channel.name.clone() }.encode());
        let has_direct = all.iter().any(|listed| listed.conversation.channel.name.is_direct());
        let closings = if has_direct { context.read(ReadClosings).await? } else { Closings::default() };
        let is_closed = |one: &Conversation| closings.hides(&one.channel.name, one.newest);
        let conversations =
            all.iter().map(|listed| ConversationJson::of(listed, is_closed(&listed.conversation))).collect();
        Reply::of(&OwnConversations { user: user.as_str(), conversations, next, has_more })
    }
}

parameters! {
    /// Begins a direct conversation or a private channel. The same people always get the same direct conversation.
    ///
    /// The `name` is `G` or `D`, followed by 20 characters of `A-Z2-7`. Private conversations need accounts.
    pub(super) struct Open {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewConversation {
    /// The usernames of the members. The caller is always one.
    #[serde(default)]
    members: Vec<String>,
    /// A conversation with a title is a private channel.
    #[schema(max_length = 80)]
    title: Option<String>,
}

impl JsonBody for NewConversation {
    const EXAMPLE: &str = r#"{"members": ["grace"]}"#;
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct OpenedConversation<'a> {
    #[serde(borrow)]
    pub channel: HeadJson<'a>,
}

impl Endpoint for Open {
    const SPEC: Spec = Spec::new("open_conversation", Method::POST, "/v1/conversations", Rights::All)
        .statuses(&[StatusCode::CREATED, StatusCode::OK])
        .errors(&[Code::UserNotFound, Code::ClusterOpen, Code::TooManyConversations])
        .answer_bytes(0);
    type Body = NewConversation;
    type Answer<'a> = OpenedConversation<'a>;

    async fn handle(self, context: &Context<'_>, new: NewConversation) -> Answered<Self> {
        let members = new
            .members
            .iter()
            .map(|member| Ok(names::handle(member)?))
            .chain([context.me()])
            .collect::<Result<_, _>>()?;
        let title = names::line("title", new.title.as_deref(), Label::new)?;
        if title.is_none() && new.title.is_some() {
            return Err(Invalid::new("title", "is empty; leave it out for a direct conversation").into());
        }
        let written = context.write(open_operation(Opening { title, members })?).await?;
        let channel = HeadJson::of(&written.channel, new.title.as_deref().map(str::trim), true);
        Ok(Reply::of(&OpenedConversation { channel })?.created_if(written.created))
    }
}
