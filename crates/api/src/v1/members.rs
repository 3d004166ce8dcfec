//! The members of a channel.

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{AddMember, ChannelName, MemberPage, ReadMembers, Refusal, RemoveMember, UserName};
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::names;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Lists the members of a channel by name.
    pub(super) struct ListMembers {
        /// The channel's name.
        channel: ChannelName,
        /// The maximum number of members on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct MemberList<'a> {
    pub members: Vec<&'a str>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<&'a str>,
    pub has_more: bool,
}

impl<'a> From<&'a MemberPage> for MemberList<'a> {
    fn from(page: &'a MemberPage) -> Self {
        let members = Vec::from_iter(page.members.iter().map(UserName::as_str));
        let next = if page.has_more { members.last().copied() } else { None };
        Self { members, next, has_more: page.has_more }
    }
}

impl Endpoint for ListMembers {
    const SPEC: Spec = Spec::new("members", Method::GET, "/v1/channels/{channel}/members", Rights::Read)
        .errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = MemberList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let after = self.cursor.decode(|text| UserName::new(text).ok())?;
        let page = context.read(ReadMembers { channel: self.channel, limit: self.limit.0, after }).await?;
        Reply::of(&MemberList::from(&page))
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct Membership<'a> {
    pub channel: &'a str,
    pub member: &'a str,
}

parameters! {
    /// Adds a member to a channel. Members add others, and all users can join a public channel.
    ///
    /// Other users can add a user to 1,000 private and 1,000 public channels, and after that each of them can add the
    /// user to 50 more. Each of them can begin 1,000 group direct messages with that user. A user has at most 10,000
    /// conversations, and a restored channel loses the members who are at their limit.
    pub(super) struct Add {
        /// The channel's name.
        channel: ChannelName,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewMember {
    handle: String,
}

impl JsonBody for NewMember {
    const EXAMPLE: &str = r#"{"handle": "grace"}"#;
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_member", Method::POST, "/v1/channels/{channel}/members", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::UserNotFound,
            Code::MembersFixed,
            Code::ChannelArchived,
            Code::TooManyConversations,
        ])
        .answer_bytes(0);
    type Body = NewMember;
    type Answer<'a> = Membership<'a>;

    async fn handle(self, context: &Context<'_>, new: NewMember) -> Answered<Self> {
        let channel = self.channel;
        let member = names::handle(&new.handle)?;
        match context.write(AddMember { channel: channel.clone(), member: member.clone() }).await {
            Err(ApiError::Operation { error: OperationError::Refused(Refusal::UserNotFound(_)), .. })
                if !channel.is_generated() =>
            {
                Err(ApiError::JoinForOther)
            }
            added => added.and_then(|_| Reply::of(&Membership { channel: channel.as_str(), member: member.as_str() })),
        }
    }
}

parameters! {
    /// Removes a member from a channel. Everybody may leave. The channel's creator and admins also remove others.
    ///
    /// A former member of a private channel gets no later message or event, and a reopened stream also lacks the
    /// channel's earlier events.
    pub(super) struct Remove {
        /// The channel's name.
        channel: ChannelName,
        /// The member to remove.
        user: UserName,
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_member", Method::DELETE, "/v1/channels/{channel}/members", Rights::All)
        .errors(&[Code::ChannelNotFound, Code::UserNotFound, Code::AdminNeeded, Code::MembersFixed])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = Membership<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(RemoveMember { channel: self.channel.clone(), member: self.user.clone() }).await?;
        Reply::of(&Membership { channel: self.channel.as_str(), member: self.user.as_str() })
    }
}
