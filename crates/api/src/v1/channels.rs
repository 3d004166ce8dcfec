//! Creates, reads, changes and removes channels.

use super::paging::CursorState;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    ChangeChannel, ChannelAttribute, ChannelChange, ChannelName, CreateChannel, Invalid, Label, MakePrivate, Purpose,
    ReadChannel, ReadChannels, RemoveChannel, SetChannelAttribute, Topic,
};
use lockstep_gateway::endpoint::bodies::{only_one, present};
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::channels::ChannelJson;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Serialize, Deserialize, ToSchema)]
pub struct OneChannel<'a> {
    #[serde(borrow)]
    pub channel: ChannelJson<'a>,
}

parameters! {
    /// Creates a public channel. Repeating the request is not an error. The response leaves out the channel's title,
    /// topic and purpose.
    ///
    /// A name matches `[a-z0-9_-]{1,80}`, and begins with a letter or a digit. In any path, `General` and `%23general`
    /// also mean `general`.
    pub(super) struct Create {
        /// The channel's name.
        channel: ChannelName,
    }
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_channel", Method::PUT, "/v1/channels/{channel}", Rights::All)
        .statuses(&[StatusCode::CREATED, StatusCode::OK])
        .errors(&[Code::ChannelNotFound, Code::NameTaken])
        .answer_bytes(0)
        .for_any_site();
    type Body = ();
    type Answer<'a> = OneChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let written = context.write(CreateChannel { channel: self.channel }).await?;
        Ok(Reply::of(&OneChannel { channel: ChannelJson::of(&written.channel, None) })?.created_if(written.created))
    }
}

parameters! {
    /// Removes a channel that never had a message. It can be created again.
    pub(super) struct Remove {
        /// The channel's name.
        channel: ChannelName,
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_channel", Method::DELETE, "/v1/channels/{channel}", Rights::All)
        .errors(&[Code::ChannelNotFound, Code::ChannelNotEmpty, Code::AdminNeeded])
        .answer_bytes(0)
        .for_any_site();
    type Body = ();
    type Answer<'a> = OneChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let written = context.write(RemoveChannel { channel: self.channel }).await?;
        Reply::of(&OneChannel { channel: ChannelJson::of(&written.channel, None) })
    }
}

parameters! {
    /// Reads one channel.
    pub(super) struct GetChannel {
        /// The channel's name.
        channel: ChannelName,
    }
}

impl Endpoint for GetChannel {
    const SPEC: Spec = Spec::new("channel", Method::GET, "/v1/channels/{channel}", Rights::Read)
        .errors(&[Code::ChannelNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = OneChannel<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let found = context.read(ReadChannel { channel: self.channel }).await?;
        Reply::of(&OneChannel { channel: (&found).into() })
    }
}

parameters! {
    /// Lists the public channels by name.
    pub(super) struct ListChannels {
        /// The maximum number of channels on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct ChannelList<'a> {
    #[serde(borrow)]
    pub channels: Vec<ChannelJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<String>,
    pub has_more: bool,
}

impl Endpoint for ListChannels {
    const SPEC: Spec = Spec::new("channels", Method::GET, "/v1/channels", Rights::Read);
    type Body = ();
    type Answer<'a> = ChannelList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let after = self.cursor.decode(|text| match CursorState::decode(text)? {
            CursorState::Channels { after } => Some(after),
            _ => None,
        })?;
        context
            .read_shared(ReadChannels { limit: self.limit.0, after }, |page| {
                let last = if page.has_more { page.channels.last() } else { None };
                let next = last.and_then(|last| CursorState::Channels { after: last.channel.name.clone() }.encode());
                Reply::of(&ChannelList {
                    channels: page.channels.iter().map(ChannelJson::from).collect(),
                    next,
                    has_more: page.has_more,
                })
            })
            .await
    }
}

parameters! {
    /// Changes one property of a channel. Any member may set the topic, unless the channel is read-only or archived. In
    /// a cluster with accounts, the other changes need the channel's creator or an admin.
    pub(super) struct Change {
        /// The channel's name.
        channel: ChannelName,
    }
}

/// Send exactly one field.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ChannelPatch {
    /// Up to 80 characters. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    title: Option<Option<String>>,
    /// Up to 250 characters. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 250)]
    topic: Option<Option<String>>,
    /// A description of what the channel is for. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 250)]
    purpose: Option<Option<String>>,
    /// An archived channel takes no posts.
    archived: Option<bool>,
    /// Renames a public channel. The key and the Slack id stay. Earlier names keep working in paths, searches, webhooks
    /// and commands, and for the first 100 channels of an event filter. An export has only the key. A private channel
    /// gets another `title` instead.
    #[schema(max_length = 80)]
    name: Option<String>,
    /// Only admins and apps post to a read-only channel. Only an admin may change this.
    read_only: Option<bool>,
    /// `true` makes a public channel private, and the caller a member. It keeps its names. This cannot be undone. For
    /// non-members the channel ceases to exist, but its name stays taken, and an assistant's grant for all public
    /// channels stops covering it. The account `webhook` becomes a member if it has a webhook there. If another
    /// non-member has one, the request gets `channel_in_use`. A user who is not an admin can make at most 1,000
    /// channels private.
    private: Option<bool>,
}

impl JsonBody for ChannelPatch {
    const EXAMPLE: &str = r#"{"topic": "releases"}"#;
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct ChangedChannel<'a> {
    pub channel: &'a str,
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_channel", Method::PATCH, "/v1/channels/{channel}", Rights::All)
        .errors(&[
            Code::ChannelNotFound,
            Code::AdminNeeded,
            Code::MembersFixed,
            Code::NameTaken,
            Code::ChannelInUse,
            Code::ClusterOpen,
            Code::TooManyKept,
            Code::TooManyConversations,
        ])
        .answer_bytes(0);
    type Body = ChannelPatch;
    type Answer<'a> = ChangedChannel<'a>;

    async fn handle(self, context: &Context<'_>, patch: ChannelPatch) -> Answered<Self> {
        let channel = self.channel.clone();
        match patch.edit(&channel)? {
            Edit::Change(change) => context.write(ChangeChannel { channel, change: change.into() }).await?,
            Edit::Attribute(set) => context.write(SetChannelAttribute { channel, attribute: set.into() }).await?,
            Edit::MakePrivate => context.write(MakePrivate { channel }).await?,
        };
        Reply::of(&ChangedChannel { channel: self.channel.as_str() })
    }
}

/// The one thing that a patch changes. Each kind has its own operation.
enum Edit {
    Change(ChannelChange),
    Attribute(ChannelAttribute),
    MakePrivate,
}

impl ChannelPatch {
    fn edit(self, channel: &ChannelName) -> Result<Edit, ApiError> {
        let title = self.title.map(|title| names::line("title", title.as_deref(), Label::new)).transpose()?;
        let topic = self.topic.map(|topic| names::line("topic", topic.as_deref(), Topic::new)).transpose()?;
        let purpose =
            self.purpose.map(|purpose| names::line("purpose", purpose.as_deref(), Purpose::new)).transpose()?;
        let name = self.name.map(|name| new_name(channel, &name)).transpose()?;
        if self.private == Some(false) {
            return Err(Invalid::new("private", "must be true, because a private channel never becomes public").into());
        }

        only_one::<Self, _>([
            title.map(ChannelChange::Title).map(Edit::Change),
            topic.map(ChannelChange::Topic).map(Edit::Change),
            self.archived.map(ChannelChange::Archived).map(Edit::Change),
            purpose.map(ChannelAttribute::Purpose).map(Edit::Attribute),
            name.map(|name| Edit::Attribute(ChannelAttribute::Name(Some(name)))),
            self.read_only.map(|is_on| Edit::Attribute(ChannelAttribute::ReadOnly(is_on.then_some(())))),
            self.private.map(|_| Edit::MakePrivate),
        ])
    }
}

fn new_name(channel: &ChannelName, typed: &str) -> Result<ChannelName, Invalid> {
    if channel.is_generated() {
        return Err(Invalid::new("name", "only a public channel has a name; send `title` for a private one"));
    }
    let name = ChannelName::new(&typed.trim().trim_start_matches('#').to_ascii_lowercase());
    name.map_err(|invalid| Invalid::new("name", invalid.reason))
}
